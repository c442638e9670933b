//! What the list of lessons shows.

use mini_raft_course::lesson::{Lesson, Sheet};
use mini_raft_course::progress::{LessonProgress, Series};
use mini_raft_course::syllabus::{LAST_ESSENTIAL, Syllabus, minutes, subject};

use super::sources::{SourceView, sources};
use crate::i18n::translate;
use crate::msg::Unit;
use crate::session::PageSession;
use crate::{t, tr, trn};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CourseView {
    /// The lessons and the sheets of questions in their order.
    pub items: Vec<UnitView>,
    /// The lesson or the question to begin or to go on with.
    pub next: Unit,
    /// The name of the button that does so.
    pub continue_label: String,
    /// The number of the next random question.
    pub practice: u64,
    /// The number of the next case of *Be the server*.
    pub decision: u64,
    /// The progress, in words.
    pub summary: String,
    /// The title of a teacher's lesson that the student has left. It has no place among the items.
    pub own_title: Option<String>,
}

impl CourseView {
    /// Returns the items of the essentials.
    pub fn essentials(&self) -> &[UnitView] {
        let last = self.items.iter().position(|item| item.unit == Unit::Lesson(LAST_ESSENTIAL));
        &self.items[..last.map_or(0, |last| last + 1)]
    }

    /// Returns the items after the essentials.
    pub fn subjects(&self) -> &[UnitView] {
        &self.items[self.essentials().len()..]
    }
}

/// A lesson, or a sheet of questions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnitView {
    /// Where it begins or goes on.
    pub unit: Unit,
    pub title: String,
    /// What a lesson is about. A sheet says how many questions it has, or how many answers were right.
    pub subject: String,
    /// Its playing time, in words.
    pub time: String,
    /// How far the student has come.
    pub state: UnitState,
    /// Whether the main button leads to it.
    pub is_next: bool,
}

/// How far a student has come in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnitState {
    /// Not begun.
    New,
    Begun,
    /// All tasks are solved.
    Done,
}

impl UnitState {
    /// Returns the value of `data-state`.
    pub fn name(self) -> &'static str {
        match self {
            UnitState::New => "new",
            UnitState::Begun => "begun",
            UnitState::Done => "done",
        }
    }

    pub fn words(self) -> &'static str {
        match self {
            UnitState::New => "",
            UnitState::Begun => t!("lesson" => "begun"),
            UnitState::Done => t!("lesson" => "done"),
        }
    }
}

/// Returns the list of lessons.
pub fn course_view(session: &PageSession) -> CourseView {
    let syllabus = &session.course.syllabus;
    let latest = session.course.latest();
    let latest_unit = syllabus.latest();
    let mut items = Vec::new();
    for (at, (name, lesson)) in syllabus.lessons().iter().enumerate() {
        items.push(lesson_item(name, lesson, &syllabus.progress_in(name), Unit::Lesson(at)));
        let sheets = syllabus.sheets().iter().enumerate().filter(|(_, (_, sheet))| sheet.after == at);
        items.extend(sheets.map(|(position, (_, sheet))| sheet_item(syllabus, position, sheet, latest_unit)));
    }
    let next = next_position(&items, latest_unit, syllabus);
    items[next].is_next = true;
    let lessons = || items.iter().filter(|item| matches!(item.unit, Unit::Lesson(_)));
    let done = lessons().filter(|item| item.state == UnitState::Done).count();
    CourseView {
        continue_label: continue_label(&items[next]),
        next: items[next].unit,
        practice: syllabus.next_practice(Series::Practice),
        decision: syllabus.next_practice(Series::Decisions),
        summary: tr!("{done} of {count} done", count = lessons().count()),
        own_title: latest.filter(|lesson| lesson.unit == Unit::Own).map(|lesson| lesson.title().to_owned()),
        items,
    }
}

/// Returns the position of the item to go on with: the first with pages left, counted from where the student has stopped,
/// or else from the first that was begun. Lessons with skipped tasks come last. After the whole course, it begins again.
fn next_position(items: &[UnitView], latest: Option<Unit>, syllabus: &Syllabus) -> usize {
    let left = items.iter().position(|item| latest.is_some_and(|latest| is_same_item(item.unit, latest)));
    let first_begun = items.iter().position(|item| item.state != UnitState::New);
    let start = left.or(first_begun).unwrap_or_default();
    let open =
        (start..items.len()).chain(0..start).filter(|position| items[*position].state != UnitState::Done);
    open.min_by_key(|position| syllabus.is_read_through(items[*position].unit)).unwrap_or_default()
}

/// All questions of a sheet share one item.
fn is_same_item(one: Unit, other: Unit) -> bool {
    match (one, other) {
        (Unit::Question { sheet: one, .. }, Unit::Question { sheet: other, .. }) => one == other,
        _ => one == other,
    }
}

/// What the student has reached, as the end of a lesson shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AchievementView {
    /// Whether each lesson is done.
    pub lessons: Vec<bool>,
    pub words: String,
    pub is_complete: bool,
    /// Where to read more about this lesson.
    pub sources: Vec<SourceView>,
}

/// Returns `None` unless the student is at the end of a lesson of the course.
pub fn achievement_view(session: &PageSession) -> Option<AchievementView> {
    if !session.course.is_at_end_of_lesson() {
        return None;
    }
    let items = course_view(session).items;
    let lessons = items.iter().filter(|item| matches!(item.unit, Unit::Lesson(_)));
    let lessons: Vec<bool> = lessons.map(|item| item.state == UnitState::Done).collect();
    let done = lessons.iter().filter(|is_done| **is_done).count();
    let all = lessons.len();
    let words = if done == all {
        trn!(
            "You have finished the course: 1 lesson. Well done!",
            "You have finished the course: all {all} lessons. Well done!",
            all
        )
    } else {
        tr!("Lessons done: {done} of {all}")
    };
    let name = session.course.syllabus.name(session.course.open()?.unit).unwrap_or_default();
    Some(AchievementView { lessons, words, is_complete: done == all, sources: sources(&name) })
}

fn lesson_item(name: &str, lesson: &Lesson, progress: &LessonProgress, unit: Unit) -> UnitView {
    let state = match progress.solved.len() {
        solved if solved >= lesson.tasks.len() => UnitState::Done,
        0 if *progress == LessonProgress::default() => UnitState::New,
        _ => UnitState::Begun,
    };
    UnitView {
        unit,
        title: translate(&lesson.title).to_owned(),
        subject: translate(subject(name)).to_owned(),
        time: tr!("{minutes} min", minutes = minutes([lesson])),
        state,
        is_next: false,
    }
}

/// Returns the item for a sheet of questions. It leads to the question that was open last, or else to the first without
/// an answer.
fn sheet_item(syllabus: &Syllabus, sheet: usize, of: &Sheet, latest: Option<Unit>) -> UnitView {
    let answers = syllabus.answers(sheet);
    let count = answers.len();
    let answered = answers.iter().filter(|progress| progress.said.is_some()).count();
    let right = answers.iter().filter(|progress| progress.said.is_some() && !progress.missed).count();
    let state = match answered {
        0 => UnitState::New,
        answered if answered == count => UnitState::Done,
        _ => UnitState::Begun,
    };
    let subject = if state == UnitState::New {
        trn!("1 question, no hints", "{count} questions, no hints", count)
    } else {
        tr!("{right} of {answered} answers right")
    };
    let question = match latest {
        Some(Unit::Question { sheet: latest, question }) if latest == sheet && question < count => question,
        _ => answers.iter().position(|progress| progress.said.is_none()).unwrap_or_default(),
    };
    UnitView {
        unit: Unit::Question { sheet, question },
        title: translate(&of.title).to_owned(),
        subject,
        time: tr!("{minutes} min", minutes = minutes(of.questions.iter().map(|(_, question)| question))),
        state,
        is_next: false,
    }
}

fn continue_label(item: &UnitView) -> String {
    match (item.unit, item.state) {
        (Unit::Lesson(number), UnitState::New) => tr!("Begin lesson {number}"),
        (Unit::Lesson(number), _) => tr!("Go on with lesson {number}"),
        (_, UnitState::New) => tr!("Begin the questions"),
        _ => tr!("Go on with the questions"),
    }
}
