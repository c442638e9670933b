//! A student's way through one lesson: the current step, the run that it needs, and whether its task is solved.

mod begin_run;
mod demo;
mod judge_task;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::Step;
use serde::{Deserialize, Serialize};

pub use self::begin_run::NewRun;
pub use self::demo::DemoStep;
use crate::lesson::Lesson;
use crate::progress::LessonProgress;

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

/// A lesson that a student has opened. The caller owns the run: it gets one from [`Attempt::begin_run`], and shows it to
/// [`Attempt::judge`] whenever it has moved.
pub struct Attempt {
    /// The lesson.
    pub lesson: Lesson,
    /// Its parts, in their order. The position of a part is the number of a step.
    pub parts: Vec<LessonPart>,
    /// Where the student is.
    pub state: AttemptState,
    /// When the current card or task came true, if it has.
    met_at: Option<Micros>,
    /// The steps that a demonstration still has to do.
    demo_steps: Vec<Step>,
    /// The end of a demonstration for which there is no judge.
    demo_until: Option<Micros>,
}

/// Where a student is in a lesson, apart from the run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct AttemptState {
    /// The step, the answer and the solved tasks.
    pub progress: LessonProgress,
    /// The number of hints that were given for this step.
    pub hints: usize,
    /// Whether the solution of this step was demonstrated. The task then does not count as solved.
    pub was_shown: bool,
    /// Whether this step tells the answer of the prediction, because the student has skipped the card that shows it.
    pub tells_late: bool,
    /// The task to which the run belongs, if the task has a run of its own.
    own_run_of: Option<usize>,
    /// The task for which the run was begun.
    begun_for: Option<usize>,
}

impl Attempt {
    /// Opens a lesson with the progress that the student has in it.
    pub fn new(lesson: Lesson, progress: LessonProgress) -> Attempt {
        let mut parts: Vec<LessonPart> = (0..lesson.cards.len()).map(LessonPart::Card).collect();
        parts.insert(answer_card(&lesson), LessonPart::Question);
        parts.extend((0..lesson.tasks.len()).map(LessonPart::Task));
        // A question that stands alone gives its reason with the answer.
        parts.extend((!lesson.cards.is_empty()).then_some(LessonPart::Idea));
        let state = AttemptState { progress, ..AttemptState::default() };
        Attempt { lesson, parts, state, met_at: None, demo_steps: Vec::new(), demo_until: None }
    }

    /// The current part. Stored progress may name a step that the lesson does not have; that counts as the last one.
    pub fn part(&self) -> LessonPart {
        self.parts[self.state.progress.at.min(self.parts.len() - 1)]
    }

    /// Goes to this step, or to the last one.
    pub fn go_to(&mut self, step: usize) {
        self.stop_demo();
        let state = &mut self.state;
        if std::mem::take(&mut state.was_shown) {
            // A task that was demonstrated begins again for the student.
            state.begun_for = None;
        }
        let progress = &mut state.progress;
        progress.at = step.min(self.parts.len() - 1);
        // The card that shows the answer is the step after the question.
        state.tells_late =
            progress.at > self.lesson.prediction.before && progress.said.is_some() && !progress.seen;
        progress.seen |= state.tells_late;
        state.hints = 0;
    }

    /// Whether the student has not answered the question yet, nor skipped it.
    pub fn is_unanswered(&self) -> bool {
        let progress = &self.state.progress;
        progress.said.is_none() && progress.at <= answer_card(&self.lesson)
    }

    /// Whether the question is the current step, and has no answer. The run must wait for it.
    pub fn waits_for_answer(&self) -> bool {
        self.is_unanswered() && self.part() == LessonPart::Question
    }

    /// Takes the student's answer. `right` is the right one, in the same words.
    pub fn answer(&mut self, said: String, right: &str) {
        let card = self.lesson.cards.get(answer_card(&self.lesson));
        let progress = &mut self.state.progress;
        // Without a card that shows the answer, it is told at once.
        progress.seen = card.is_none_or(|card| card.when.is_none());
        progress.missed = said != right;
        progress.said = Some(said);
    }
}

/// Returns the position of the card that shows the answer of the prediction. The question is the step before it.
fn answer_card(lesson: &Lesson) -> usize {
    lesson.prediction.before - 1
}
