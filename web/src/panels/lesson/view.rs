//! What the card of a lesson shows.

use mini_raft_core::judge::Standing;
use mini_raft_core::lesson::Question;
use mini_raft_course::attempt::{Attempt, LessonPart};
use mini_raft_course::progress::LessonProgress;
use mini_raft_course::syllabus::Syllabus;

use super::strings;
use crate::msg::Unit;
use crate::session::{OpenLesson, PageSession, choices};
use crate::text::lesson::log;

/// The card.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct LessonView {
    /// The link to the current step.
    pub(super) link: String,
    /// The position of the lesson in the course, in words.
    pub(super) unit_label: String,
    /// The title of the lesson.
    pub(super) title: String,
    /// Whether the page shows another run than that of the lesson.
    pub(super) shows_other_run: bool,
    /// All steps.
    pub(super) steps: Vec<StepView>,
    /// The position of the current step.
    pub(super) at: usize,
    /// Whether there is a step before it.
    pub(super) can_go_back: bool,
    /// The sentence of the current step.
    pub(super) say: String,
    /// What the judge says about the current step; empty if there is nothing to judge.
    pub(super) state: JudgementView,
    /// The question, until it is answered.
    pub(super) question: Option<QuestionView>,
    /// The prediction, and what the run has shown.
    pub(super) answer: Option<AnswerView>,
    /// What the task does not allow, with the reasons.
    pub(super) rules: Vec<String>,
    /// The hints given so far.
    pub(super) hints: Vec<String>,
    /// Whether there is another hint.
    pub(super) has_hint: bool,
    /// Whether the page can show how the step is done.
    pub(super) can_show: bool,
    /// The name of the button that goes on.
    pub(super) next: &'static str,
}

/// A step in the list of steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StepView {
    /// What it is.
    pub(super) name: String,
    /// The sign on its button.
    pub(super) sign: String,
    /// The value of `data-done`: `true` for a question that is answered or a task that is solved, `missed` for a wrong
    /// answer on a sheet, else `false`.
    pub(super) done: &'static str,
}

/// What the judge says.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct JudgementView {
    /// The value of `data-state`: `done`, `open`, `failed`, or empty.
    pub(super) name: &'static str,
    /// The state in words.
    pub(super) words: &'static str,
}

/// A question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct QuestionView {
    /// The possible answers; none if the answer is a number.
    pub(super) choices: Vec<String>,
    /// Whether several can be true.
    pub(super) many: bool,
    /// Whether the choices are logs.
    pub(super) are_logs: bool,
    /// The log beside which they must be possible.
    pub(super) beside: String,
    /// The name of the button that gives the answer.
    pub(super) submit: &'static str,
}

/// A prediction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct AnswerView {
    /// What the student has said.
    pub(super) said: String,
    /// Whether it was right, once the run has shown it.
    pub(super) is_right: Option<bool>,
    /// What the run did, and why.
    pub(super) explanation: String,
    /// Each wrong or missing mark with the reason, and whether the page can show it.
    pub(super) wrong: Vec<(String, bool)>,
}

/// Returns the card of the open lesson.
pub(super) fn lesson_view(session: &PageSession) -> Option<LessonView> {
    let course = &session.course;
    let (open, syllabus) = (course.open()?, &course.syllabus);
    let (progress, part) = (open.progress(), open.attempt.part());
    let Attempt { lesson, parts, .. } = &open.attempt;
    let task = match part {
        LessonPart::Task(task) => Some(&lesson.tasks[task]),
        _ => None,
    };
    let hints = task.map_or_else(Vec::new, |task| task.hints.clone());
    let is_solved = matches!(part, LessonPart::Task(task) if progress.solved.contains(&task));
    let is_open_question = part == LessonPart::Question && progress.said.is_none();
    let question = &lesson.prediction.answer;
    let (steps, at) = match open.unit {
        Unit::Question { sheet, question } => (questions(syllabus, sheet), question),
        Unit::Practice(_) => (Vec::new(), 0),
        _ => (parts.iter().map(|part| step(*part, progress)).collect(), progress.at),
    };
    let is_standalone = lesson.cards.is_empty();
    Some(LessonView {
        link: course.link(),
        unit_label: unit_label(syllabus, open.unit),
        title: lesson.title.clone(),
        shows_other_run: !session.shows_lesson(),
        steps,
        at,
        can_go_back: progress.at > 0 || open.unit.previous().is_some(),
        say: match part {
            LessonPart::Card(card) => lesson.cards[card].say.clone(),
            LessonPart::Question => lesson.prediction.ask.clone(),
            LessonPart::Task(task) => lesson.tasks[task].say.clone(),
            LessonPart::Idea => lesson.idea.clone(),
        },
        state: course
            .lesson_of(session.run())
            .and_then(|open| open.attempt.standing(session.run().present()))
            // A solved task stays solved, whatever the present run shows.
            .filter(|standing| matches!(standing, Standing::Met(_)) || !is_solved)
            .map(|standing| state(&standing, task.is_some(), open, session))
            .unwrap_or_default(),
        question: is_open_question.then(|| QuestionView {
            choices: choices(question, session.world()),
            many: !matches!(question, Question::Choices(_) | Question::Number { .. }),
            are_logs: matches!(question, Question::Logs(_)),
            beside: match question {
                Question::Logs(logs) => logs.beside.as_deref().map(log).unwrap_or_default(),
                _ => String::new(),
            },
            submit: if is_standalone { strings::ANSWER } else { strings::PREDICTION },
        }),
        answer: answer(open, part, progress),
        rules: task.map_or_else(Vec::new, |task| task.forbid.iter().map(strings::rule).collect()),
        hints: hints.iter().take(open.attempt.state.hints).cloned().collect(),
        has_hint: open.attempt.state.hints < hints.len(),
        can_show: match part {
            LessonPart::Task(task) => !lesson.tasks[task].solution.is_empty(),
            LessonPart::Card(_) => true,
            LessonPart::Question => is_standalone && progress.said.is_some() && !lesson.steps.is_empty(),
            LessonPart::Idea => false,
        },
        next: match (open.unit, syllabus.next(open.unit)) {
            _ if progress.at + 1 < parts.len() => strings::NEXT,
            (_, None) => strings::ALL_LESSONS,
            (_, Some(Unit::Lesson(_))) => strings::NEXT_LESSON,
            (Unit::Lesson(_), Some(_)) => strings::QUESTIONS,
            _ => strings::NEXT_QUESTION,
        },
    })
}

/// Returns what the open lesson or question is.
fn unit_label(syllabus: &Syllabus, unit: Unit) -> String {
    match unit {
        Unit::Lesson(position) => format!("Lesson {} of {}", position + 1, syllabus.lessons().len()),
        Unit::Question { sheet, question } => {
            format!("Question {} of {}", question + 1, syllabus.questions(sheet).len())
        }
        Unit::Practice(number) => format!("Practice {number}"),
        Unit::Own => "A lesson from elsewhere".to_owned(),
    }
}

/// Returns the questions of a sheet as steps.
fn questions(syllabus: &Syllabus, sheet: usize) -> Vec<StepView> {
    let question = |(position, progress): (usize, LessonProgress)| {
        let (state, done) = match progress {
            LessonProgress { said: None, .. } => ("", "false"),
            LessonProgress { missed: true, .. } => (", missed", "missed"),
            _ => (", right", "true"),
        };
        let number = (position + 1).to_string();
        StepView { name: format!("{} {number}{state}", strings::QUESTION), sign: number, done }
    };
    syllabus.answers(sheet).into_iter().enumerate().map(question).collect()
}

fn step(part: LessonPart, progress: &LessonProgress) -> StepView {
    let (name, sign, is_done) = match part {
        LessonPart::Card(card) => (format!("Sentence {}", card + 1), (card + 1).to_string(), false),
        LessonPart::Question => (strings::QUESTION.to_owned(), "?".to_owned(), progress.said.is_some()),
        LessonPart::Task(task) => (strings::TASK.to_owned(), "★".to_owned(), progress.solved.contains(&task)),
        LessonPart::Idea => (strings::IDEA.to_owned(), "!".to_owned(), false),
    };
    let (state, done) = if is_done { (", done", "true") } else { ("", "false") };
    StepView { name: name + state, sign, done }
}

/// Returns the state of a card or a task, but not what is missing, because the student should find that out.
fn state(standing: &Standing, is_task: bool, open: &OpenLesson, session: &PageSession) -> JudgementView {
    let is_untouched = || session.run().timeline().present().last_deed().is_none();
    let (name, words) = match standing {
        // A card that is true from the start asks only to look. But a student may also act at that very moment.
        Standing::Met(at) if !is_task && *at <= open.attempt.lesson.start.at && is_untouched() => {
            return JudgementView::default();
        }
        Standing::Met(_) if open.attempt.state.was_shown => ("done", strings::SHOWN),
        Standing::Met(_) => ("done", if is_task { strings::SOLVED } else { strings::DONE }),
        // A card says what to do.
        _ if !is_task => return JudgementView::default(),
        Standing::Open(_) => ("open", strings::OPEN),
        Standing::Failed(_) => ("failed", strings::FAILED),
    };
    JudgementView { name, words }
}

/// Returns the prediction, on the question and on the card that shows the answer, or after it if that was skipped.
fn answer(open: &OpenLesson, part: LessonPart, progress: &LessonProgress) -> Option<AnswerView> {
    let prediction = &open.attempt.lesson.prediction;
    let is_here = part == LessonPart::Question
        || part == LessonPart::Card(prediction.before - 1)
        || open.attempt.state.tells_late;
    let said = progress.said.clone().filter(|_| is_here)?;
    if !progress.seen {
        return Some(AnswerView { said, explanation: strings::WATCH.to_owned(), ..AnswerView::default() });
    }
    let is_right = said == open.right;
    let is_standalone = open.attempt.lesson.cards.is_empty();
    let explanation = strings::explanation(is_right, is_standalone, &open.right, &prediction.because);
    let wrong = open.wrong.iter().map(|wrong| (strings::wrong(wrong), !wrong.steps.is_empty())).collect();
    Some(AnswerView { said, is_right: Some(is_right), explanation, wrong })
}
