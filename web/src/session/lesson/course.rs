//! The lessons and the questions between them in their order, and the student's progress.

use std::cell::OnceCell;

use mini_raft_core::lesson::{self, Lesson, Sheet};
use mini_raft_core::scenario::Step;
use mini_raft_core::scenario::link::text_to_link;
use mini_raft_core::time::Micros;

use super::marks::{WrongMark, in_words, wrong_marks};
use super::progress::{LessonProgress, Saved};
use crate::model::fragment::lesson_link;
use crate::model::practice;
use crate::msg::Unit;
use crate::session::Download;
use crate::text::lesson as strings;

/// Number of new random questions after which one that was answered wrong comes again.
const MISSED_EVERY: u64 = 3;

/// The lessons, the student's progress in each, and the open one.
#[derive(Default)]
pub struct Course {
    /// The lessons with their names. They are read when somebody looks at them.
    lessons: OnceCell<Vec<(&'static str, Lesson)>>,
    /// The sheets of questions with their names.
    sheets: OnceCell<Vec<(&'static str, Sheet)>>,
    saved: Saved,
    /// The progress when it was last merged with the browser's storage.
    synced: Saved,
    /// The progress in an open lesson that is not part of the course.
    passing: LessonProgress,
    /// The file of the last lesson that somebody has made.
    own_file: String,
    /// That file, packed for a link. Empty if it is too long.
    packed: String,
    open: Option<OpenLesson>,
    /// Whether the student has left the open lesson. The run and the step stay as they are.
    is_left: bool,
}

/// A part of a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonPart {
    /// Something to do or to look at.
    Card(usize),
    /// The question before the run shows the answer.
    Question,
    /// Something to achieve.
    Task(usize),
    /// What the student knows now.
    Idea,
}

/// The open lesson.
pub struct OpenLesson {
    /// Its position in the course.
    pub unit: Unit,
    /// The lesson itself.
    pub lesson: Lesson,
    /// Its parts, in their order. The position of a part is the number of a step.
    pub parts: Vec<LessonPart>,
    /// The number of hints that were given for this step.
    pub hints: usize,
    /// The right answer of the prediction, in words.
    pub right: String,
    /// What was wrong in the answer to a question that stands alone.
    pub wrong: Vec<WrongMark>,
    /// Whether the page has shown how this step is done.
    pub was_shown: bool,
    /// Whether this step tells the answer of the prediction, because the student has skipped the card that shows it.
    pub tells_late: bool,
    /// The number of the run that belongs to the lesson.
    pub(super) run_number: u64,
    /// The task to which the run belongs, if the task has a run of its own.
    pub(super) own_run_of: Option<usize>,
    /// The task for which the run was begun.
    pub(super) begun_for: Option<usize>,
    /// When the current card or task came true, if it has.
    pub(super) met_at: Option<Micros>,
    /// Whether it has only just come true, while the run plays.
    pub(super) is_news: bool,
    /// What the page still has to do to show how the step is done.
    pub(super) to_do: Vec<Step>,
    /// When the page stops showing something for which there is no judge.
    pub(super) shown_until: Option<Micros>,
}

impl Course {
    /// The lessons with their names, in the order of the course.
    pub fn lessons(&self) -> &[(&'static str, Lesson)] {
        self.lessons.get_or_init(|| {
            lesson::library().iter().map(|builtin| (builtin.stem, builtin.lesson())).collect()
        })
    }

    /// The sheets of questions with their names, in the order of the course.
    pub fn sheets(&self) -> &[(&'static str, Sheet)] {
        self.sheets.get_or_init(lesson::sheets)
    }

    /// The questions of a sheet with their names: its own, and those of earlier sheets that were missed.
    pub fn questions(&self, sheet: usize) -> Vec<&(String, Lesson)> {
        let (earlier, later) = self.sheets().split_at(sheet.min(self.sheets().len()));
        let Some((_, own)) = later.first() else { return Vec::new() };
        let was_missed = |(name, _): &&(String, Lesson)| {
            let said = |(stem, _): &(&str, Sheet)| {
                Some(self.progress_in(&question_name(stem, name))).filter(|progress| progress.said.is_some())
            };
            earlier.iter().rev().find_map(said).is_some_and(|progress| progress.missed)
        };
        let missed = earlier.iter().flat_map(|(_, sheet)| &sheet.questions).filter(was_missed);
        own.questions.iter().chain(missed).collect()
    }

    /// The progress in each question of a sheet.
    pub fn answers(&self, sheet: usize) -> Vec<LessonProgress> {
        let stem = self.sheets()[sheet].0;
        self.questions(sheet).iter().map(|(name, _)| self.progress_in(&question_name(stem, name))).collect()
    }

    /// The number of the next random question.
    pub fn next_practice(&self) -> u64 {
        self.practice_after(self.saved.practice)
    }

    /// The number of the random question after this one. After some new ones comes one that was missed.
    fn practice_after(&self, number: u64) -> u64 {
        let newest = self.saved.practice.max(number);
        let missed = self.saved.practice_missed.iter().find(|missed| **missed != number);
        match missed {
            Some(missed) if number == newest && newest.is_multiple_of(MISSED_EVERY) => *missed,
            _ => newest.saturating_add(1),
        }
    }

    /// The progress in the lesson with this name.
    pub fn progress_in(&self, name: &str) -> LessonProgress {
        self.saved.lessons.get(name).cloned().unwrap_or_default()
    }

    /// The open lesson.
    pub fn open(&self) -> Option<&OpenLesson> {
        self.open.as_ref().filter(|_| !self.is_left)
    }

    pub(super) fn open_mut(&mut self) -> Option<&mut OpenLesson> {
        self.open.as_mut()
    }

    /// The progress in the open lesson.
    pub fn progress(&self) -> LessonProgress {
        self.name().map_or_else(|| self.passing.clone(), |name| self.progress_in(&name))
    }

    /// The link to the current step of the open lesson.
    pub fn link(&self) -> String {
        self.open().map(|open| lesson_link(open.unit, &self.packed, self.progress().at)).unwrap_or_default()
    }

    /// The current part of the open lesson.
    pub fn part(&self) -> Option<LessonPart> {
        self.open()?.parts.get(self.progress().at).copied()
    }

    /// Whether the student is at the last step of a lesson of the course.
    pub fn is_at_end_of_lesson(&self) -> bool {
        self.part() == Some(LessonPart::Idea) && self.name().is_some()
    }

    /// The name of the open lesson in the progress. None if its progress is not kept.
    fn name(&self) -> Option<String> {
        match self.open.as_ref()?.unit {
            Unit::Lesson(position) => Some(self.lessons()[position].0.to_owned()),
            Unit::Question { sheet, question } => {
                Some(question_name(self.sheets()[sheet].0, &self.questions(sheet).get(question)?.0))
            }
            Unit::Practice(_) | Unit::Own => None,
        }
    }

    /// What comes after the open lesson or question.
    pub fn next(&self) -> Option<Unit> {
        let lesson = |position| (position < self.lessons().len()).then_some(Unit::Lesson(position));
        match self.open.as_ref()?.unit {
            Unit::Lesson(position) => {
                let sheet = self.sheets().iter().position(|(_, sheet)| sheet.after == position + 1);
                sheet.map(|sheet| Unit::Question { sheet, question: 0 }).or(lesson(position + 1))
            }
            Unit::Question { sheet, question } if question + 1 < self.questions(sheet).len() => {
                Some(Unit::Question { sheet, question: question + 1 })
            }
            Unit::Question { sheet, .. } => lesson(self.sheets()[sheet].1.after),
            Unit::Practice(number) => Some(Unit::Practice(self.practice_after(number))),
            Unit::Own => None,
        }
    }

    /// The question before the open one.
    pub fn previous(&self) -> Option<Unit> {
        match self.open.as_ref()?.unit {
            Unit::Question { sheet, question } => {
                Some(Unit::Question { sheet, question: question.checked_sub(1)? })
            }
            Unit::Practice(number) if number > 1 => Some(Unit::Practice(number - 1)),
            _ => None,
        }
    }

    /// The lesson or the question; `None` if there is none.
    fn lesson_at(&self, unit: Unit) -> Option<Lesson> {
        match unit {
            Unit::Lesson(position) => self.lessons().get(position).map(|(_, lesson)| lesson.clone()),
            Unit::Question { sheet, question } => {
                self.questions(sheet).get(question).map(|(_, lesson)| lesson.clone())
            }
            Unit::Practice(number) => Some(practice::question(number)),
            Unit::Own => None,
        }
    }

    /// Changes the progress in the open lesson.
    pub(super) fn note(&mut self, change: impl FnOnce(&mut LessonProgress)) {
        match self.name() {
            Some(name) => change(self.saved.lessons.entry(name).or_default()),
            None => change(&mut self.passing),
        }
    }

    /// Opens a lesson or a question. Returns false if it was open, so that its run exists.
    pub(super) fn enter(&mut self, unit: Unit) -> bool {
        self.is_left = false;
        if self.open.as_ref().is_some_and(|open| open.unit == unit) {
            return false;
        }
        let Some(lesson) = self.lesson_at(unit) else { return false };
        self.open_lesson(unit, lesson);
        true
    }

    /// Opens a lesson that somebody has made, from the beginning.
    pub(super) fn enter_own(&mut self, lesson: Lesson, file: &str) {
        (self.is_left, self.own_file) = (false, file.to_owned());
        self.packed = text_to_link(file).unwrap_or_default();
        self.open_lesson(Unit::Own, lesson);
    }

    /// The file of the last lesson that somebody has made.
    pub(in crate::session) fn own_file(&self) -> &str {
        &self.own_file
    }

    /// Takes over the progress that the open lesson had before a reload, if the course does not keep it.
    pub(super) fn resume(&mut self, progress: &LessonProgress) {
        if self.name().is_none() {
            self.passing = progress.clone();
            if progress.said.is_some() {
                self.find_out();
            }
        }
    }

    fn open_lesson(&mut self, unit: Unit, lesson: Lesson) {
        // The run of the previous lesson now belongs to this one, so it is replaced and not kept.
        let run_number = self.open.as_ref().map_or(0, |open| open.run_number);
        self.passing = LessonProgress::default();
        self.open = Some(OpenLesson {
            unit,
            right: String::new(),
            wrong: Vec::new(),
            parts: parts(&lesson),
            lesson,
            hints: 0,
            was_shown: false,
            tells_late: false,
            run_number,
            own_run_of: None,
            begun_for: None,
            met_at: None,
            is_news: false,
            to_do: Vec::new(),
            shown_until: None,
        });
        if self.progress().said.is_some() {
            self.find_out();
        }
    }

    /// Notes that a run has a new number.
    pub(in crate::session) fn follow_run(&mut self, old: u64, new: u64) {
        let open = self.open.iter_mut().filter(|open| open.run_number == old);
        open.for_each(|open| open.run_number = new);
    }

    pub(in crate::session) fn leave(&mut self) {
        self.is_left = true;
    }

    pub(super) fn go_to(&mut self, step: usize) {
        let progress = self.progress();
        let Some(open) = &mut self.open else { return };
        if open.was_shown {
            // A task that the page has solved begins again for the student.
            open.begun_for = None;
        }
        (open.hints, open.was_shown, open.to_do, open.shown_until) = (0, false, Vec::new(), None);
        let at = step.min(open.parts.len() - 1);
        // The card that shows the answer is the step after the question.
        let tells_late = at > open.lesson.prediction.before && progress.said.is_some() && !progress.seen;
        open.tells_late = tells_late;
        self.note(|progress| (progress.at, progress.seen) = (at, progress.seen || tells_late));
    }

    /// The student acts: the page stops showing how it is done.
    pub(in crate::session) fn forget_to_show(&mut self) {
        if let Some(open) = &mut self.open {
            (open.to_do, open.shown_until) = (Vec::new(), None);
        }
    }

    pub(super) fn give_hint(&mut self) {
        self.open.iter_mut().for_each(|open| open.hints += 1);
    }

    /// Takes the prediction.
    pub(super) fn answer(&mut self, said: &[String]) {
        let has_card = self.open.as_ref().is_some_and(|open| {
            let card = open.lesson.cards.get(open.lesson.prediction.before - 1);
            card.is_some_and(|card| card.when.is_some())
        });
        self.note(|progress| {
            // Without a card that shows the answer, it is told at once.
            (progress.said, progress.seen) = (Some(strings::answer(said)), !has_card);
        });
        self.find_out();
        let Some(open) = &self.open else { return };
        let (unit, right) = (open.unit, open.right.clone());
        self.note(|progress| progress.missed = progress.said.as_ref() != Some(&right));
        if let Unit::Practice(number) = unit {
            self.saved.practice = self.saved.practice.max(number);
            self.saved.practice_missed.retain(|missed| *missed != number);
            self.saved.practice_missed.extend(self.passing.missed.then_some(number));
        }
    }

    /// Finds the right answer, in the lesson's own run, and what was wrong.
    fn find_out(&mut self) {
        let said = self.progress().said.unwrap_or_default();
        let Some(open) = &mut self.open else { return };
        let lesson = &open.lesson;
        let question = &lesson.prediction.answer;
        let right = lesson.answer().map(|right| in_words(question, &right)).unwrap_or_default();
        open.right = strings::answer(&right);
        if lesson.cards.is_empty() && said != open.right {
            open.wrong = wrong_marks(lesson, &said, &right);
        }
    }

    /// The progress as a file.
    pub(super) fn download(&self) -> Download {
        let text = self.saved.to_json();
        Download { name: "mini-raft-progress.json".to_owned(), kind: "application/json", text }
    }

    /// Whether the student has opened a lesson or answered a question.
    pub fn is_begun(&self) -> bool {
        self.saved != Saved::default()
    }

    /// Whether the student has answered a question or solved a task.
    pub fn has_results(&self) -> bool {
        let has_result = |lesson: &LessonProgress| lesson.said.is_some() || !lesson.solved.is_empty();
        self.saved.practice > 0 || self.saved.lessons.values().any(has_result)
    }

    /// The progress, if it has changed since the last [`Course::sync`].
    pub fn unsynced(&self) -> Option<String> {
        (self.saved != self.synced).then(|| self.saved.to_json())
    }

    /// Merges the progress with the text in the browser's storage, which another tab may have changed. Returns the text
    /// to store, unless the storage has it already.
    pub fn sync(&mut self, stored: &str) -> Option<String> {
        let stored = Saved::from_json(stored).and_then(Result::ok).unwrap_or_default();
        let mut merged = stored.clone();
        merged.add_changes(&self.synced, &self.saved);
        let text = (merged != stored).then(|| merged.to_json());
        // Another tab does not turn the pages of this one.
        if let Some(open) = self.name().and_then(|name| merged.lessons.get_mut(&name)) {
            open.at = self.progress().at;
        }
        self.synced = merged.clone();
        self.replace_progress(merged);
        text
    }

    /// Adds the progress of a file. Returns `None` if the text is another kind of file, and an error if it is damaged.
    pub(in crate::session) fn merge_file(&mut self, text: &str) -> Option<Result<(), String>> {
        Some(Saved::from_json(text)?.map(|file| {
            let mut merged = self.saved.clone();
            merged.add_file(&file);
            self.replace_progress(merged);
        }))
    }

    fn replace_progress(&mut self, saved: Saved) {
        let (name, before) = (self.name(), self.progress());
        self.saved = saved;
        let after = self.progress();
        if self.name() != name || after.at != before.at {
            // The run on the screen belongs to another step, or to a question that has moved in its sheet.
            self.open = None;
        } else if after.said != before.said {
            self.find_out();
        }
    }
}

/// Returns the parts of a lesson, in their order.
fn parts(lesson: &Lesson) -> Vec<LessonPart> {
    let mut parts: Vec<LessonPart> = (0..lesson.cards.len()).map(LessonPart::Card).collect();
    parts.insert(lesson.prediction.before - 1, LessonPart::Question);
    parts.extend((0..lesson.tasks.len()).map(LessonPart::Task));
    // A question that stands alone gives its reason with the answer.
    parts.extend((!lesson.cards.is_empty()).then_some(LessonPart::Idea));
    parts
}

/// Returns the name of a question in the progress.
fn question_name(sheet: &str, name: &str) -> String {
    format!("{sheet}.{name}")
}
