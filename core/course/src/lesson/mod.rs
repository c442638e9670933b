//! Lessons: a run, a few sentences about it, a prediction, and tasks that a judge decides.
//!
//! A lesson is a JSON file; [`Lesson::from_json`] names every mistake with its path, and [`library`] holds the lessons
//! that come with the program. Nothing in a lesson is taken on trust: the answer of its prediction is computed from a
//! run, and tests play its solutions and its wrong attempts.
//!
//! A [`Sheet`] has questions between two lessons. Each is a lesson that consists of nothing but its question.

mod about;
mod decides;
#[doc(hidden)] // For the page only; not promised.
pub mod guide;
mod library;
mod logs;
mod read;
mod read_guide;
mod right_answer;
mod simulate_answer;
#[cfg(test)]
mod tests;
mod verify;

pub use library::{BuiltinLesson, builtin, library, sheets};
pub(crate) use library::{INTRODUCTION, SUBJECTS};
pub use logs::Logs;
pub use right_answer::RightAnswer;
pub use simulate_answer::Mark;

pub use crate::decision::Decision;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Event};
use mini_raft_sim::judge::Standing;
use mini_raft_sim::scenario::{Check, EventLike, Mistakes, Scenario, Step};
use mini_raft_sim::scenario_reader::Action;
use mini_raft_sim::timeline::Timeline;

/// A run with cards that guide the student, a question about it, and tasks to solve alone.
#[derive(Clone, Debug, PartialEq)]
pub struct Lesson {
    /// The heading that the student sees.
    pub title: String,
    /// What the student knows afterwards, in one sentence. It is shown at the end.
    pub idea: String,
    /// The run in which it begins.
    pub start: StartingPoint,
    /// What to do and to look at, in this order. A lesson that only asks a question has none.
    pub cards: Vec<Card>,
    /// What is asked on the way.
    pub prediction: Prediction,
    /// What to do without guidance; at least one, unless the lesson only asks a question.
    pub tasks: Vec<Task>,
    /// What the cards ask for, done at good moments. With these steps the run shows what the cards say.
    pub steps: Vec<Step>,
    /// The end of that run.
    pub until: Micros,
    /// How the page presents the cards.
    #[doc(hidden)] // For the page only; not promised.
    pub guide: guide::Guide,
}

/// A run, and the moment at which it is handed to the student.
#[derive(Clone, Debug, PartialEq)]
pub struct StartingPoint {
    /// The scenario, without what it would do after that moment.
    pub scenario: Scenario,
    /// The simulated time up to which the scenario is played before the student takes over.
    pub at: Micros,
}

/// One thing to do or to look at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Card {
    /// What to do or to look at, in one sentence.
    pub say: String,
    /// The condition that is true once the student has done it or can see it; `None` if only the student can tell.
    pub when: Option<Check>,
}

/// A question that the student answers before the run does.
#[derive(Clone, Debug, PartialEq)]
pub struct Prediction {
    /// The number of the card before which it is asked, from 1. The number after the last card's means that it is
    /// asked at the end.
    pub before: usize,
    /// The question in the words that the student reads.
    pub ask: String,
    /// What kind of answer it has.
    pub answer: Question,
    /// Why the answer is right, in one or two sentences. It is shown after the student has answered, and may be empty.
    pub because: String,
}

/// How a question is answered, and how the right answer is found in a run.
///
/// A new kind also needs its reader in `read.rs` and a row in `docs/lessons.md`.
#[derive(Clone, Debug, PartialEq)]
pub enum Question {
    /// The student chooses. Exactly one choice is right.
    Choices(Vec<Choice>),
    /// The student gives a number: how many such events there are.
    Number {
        /// The pattern that an event must match to be counted.
        count: EventLike,
        /// Only events before the first one of this kind.
        before: Option<EventLike>,
    },
    /// The student marks nodes: those on which such an event happens.
    Nodes(EventLike),
    /// The student marks entries: those that this node removes from its log.
    Removed(NodeId),
    /// The student marks nodes: those that could win an election with the logs and links of this moment.
    CouldWin(Micros),
    /// The student marks all choices that are right.
    Several(Vec<Choice>),
    /// The student marks entries of this node: those that another leader can still remove, when the lesson begins.
    CouldBeLost(NodeId),
    /// The student marks what this node would not know any more after a crash, when the lesson begins.
    Forgotten(NodeId),
    /// The student marks the logs that can exist.
    Logs(Logs),
    /// The student is a node, and decides what to do with the next RequestVote, AppendEntries or acknowledgement.
    Decides {
        /// The node whose part the student plays.
        node: NodeId,
        /// The message is the first that arrives from this moment on. `None` for the first one of the lesson.
        from: Option<Micros>,
    },
}

/// One possible answer.
#[derive(Clone, Debug, PartialEq)]
pub struct Choice {
    /// The words that the student reads for this choice.
    pub say: String,
    /// It is right if this is true at the end of the lesson's run.
    pub when: Check,
}

/// Questions between two lessons, each about a run of its own.
#[derive(Clone, Debug, PartialEq)]
pub struct Sheet {
    /// The heading that the student sees.
    pub title: String,
    /// The number of the lesson after which it comes.
    pub after: usize,
    /// The questions, each with a name that no other question has.
    pub questions: Vec<(String, Lesson)>,
}

/// Something to achieve.
#[derive(Clone, Debug, PartialEq)]
pub struct Task {
    /// What to achieve.
    pub say: String,
    /// It is achieved when this is true for the first time.
    pub when: Check,
    /// The run in which it begins, if that is not the lesson's run.
    pub start: Option<StartingPoint>,
    /// Acts that are not allowed, because they would miss the point.
    pub forbid: Vec<Forbidden>,
    /// Up to three hints, each of which says more than the one before.
    pub hints: Vec<String>,
    /// Steps that achieve it.
    pub solution: Vec<Step>,
    /// Attempts that look good and do not achieve it.
    pub wrong: Vec<WrongAttempt>,
    /// The end of the runs with the solution, which has achieved the task by then, and with the wrong attempts.
    pub until: Micros,
}

/// An attempt that looks good and does not achieve its task.
#[derive(Clone, Debug, PartialEq)]
pub struct WrongAttempt {
    /// What the student does.
    pub steps: Vec<Step>,
    /// What to tell a student who makes this mistake, with these steps or with others.
    pub remark: Option<Remark>,
}

/// What a task says about a mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The remark is shown while this holds, so it must be true in every such run.
    pub when: Check,
    /// The words that the student reads.
    pub say: String,
}

/// An act that is not allowed in a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forbidden {
    /// The act, as `do` of a step names it.
    pub act: &'static str,
    /// The reason, in one sentence.
    pub why: String,
}

impl Lesson {
    /// The version of the form that this program reads.
    pub const VERSION: u64 = 1;

    /// Reads a lesson.
    ///
    /// # Errors
    /// Returns every mistake that could be found, each with its path.
    pub fn from_json(text: &str) -> Result<Lesson, Mistakes> {
        read::lesson(text)
    }

    /// Returns the run at the moment at which the lesson begins. From that moment on judges watch it, now, after every
    /// move in time and in every branch: see [`Lesson::card`] and [`Lesson::task`].
    pub fn begin(&self, events: &mut Vec<Event>) -> Timeline {
        self.start.begin(self.checks(), events)
    }

    /// How a card stands, in a run that [`Lesson::begin`] began; `None` if only the student knows.
    pub fn card(&self, position: usize, run: &Run) -> Option<Standing> {
        run.standing(self.judge_of_card(position)?)
    }

    /// The position of a card's judge in such a run.
    pub fn judge_of_card(&self, position: usize) -> Option<usize> {
        self.cards.get(position)?.when.as_ref()?;
        Some(self.cards[..position].iter().filter(|card| card.when.is_some()).count())
    }

    /// How a task stands, in a run that [`Lesson::begin`] began, or [`Lesson::begin_task`] if the task has a start of its
    /// own.
    pub fn task(&self, position: usize, run: &Run) -> Option<Standing> {
        run.standing(self.judge_of_task(position)?)
    }

    /// The position of a task's judge in such a run.
    pub fn judge_of_task(&self, position: usize) -> Option<usize> {
        Some(match self.tasks.get(position)?.start {
            Some(_) => 0,
            None => self.cards.iter().filter(|card| card.when.is_some()).count() + position,
        })
    }

    /// The run at the moment at which a task begins; see [`Lesson::task`].
    pub fn begin_task(&self, position: usize, events: &mut Vec<Event>) -> Option<Timeline> {
        let task = self.tasks.get(position)?;
        Some(match &task.start {
            Some(start) => start.begin(vec![task.when.clone()], events),
            None => self.begin(events),
        })
    }

    /// The checks of the cards that have one, then the checks of all tasks.
    fn checks(&self) -> Vec<Check> {
        let cards = self.cards.iter().filter_map(|card| card.when.clone());
        cards.chain(self.tasks.iter().map(|task| task.when.clone())).collect()
    }
}

impl Sheet {
    /// Reads a sheet.
    ///
    /// # Errors
    /// Returns every mistake that could be found, each with its path.
    pub fn from_json(text: &str) -> Result<Sheet, Mistakes> {
        read::sheet(text)
    }
}

impl StartingPoint {
    /// The steps of the scenario, and then these.
    pub(crate) fn moments(&self, steps: &[Step]) -> Vec<(Micros, Command)> {
        self.scenario.steps.iter().chain(steps).map(|step| (step.at, step.command.clone())).collect()
    }

    pub(crate) fn begin(&self, checks: Vec<Check>, events: &mut Vec<Event>) -> Timeline {
        let mut timeline = Timeline::new(self.scenario.setup.clone(), self.scenario.moments(), events);
        timeline.watch_from(self.at, checks);
        timeline.seek(self.at, events);
        timeline
    }
}

impl Task {
    /// The remarks on its wrong attempts, in their order.
    pub fn remarks(&self) -> impl Iterator<Item = &Remark> {
        self.wrong.iter().filter_map(|attempt| attempt.remark.as_ref())
    }

    /// Why this command is not allowed in the task; `None` if it is.
    pub fn forbids(&self, command: &Command) -> Option<&str> {
        let act = Action::of(command).as_str();
        self.forbid.iter().find(|forbidden| forbidden.act == act).map(|forbidden| forbidden.why.as_str())
    }
}
