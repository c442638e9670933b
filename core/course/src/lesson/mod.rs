//! Lessons: a run, a few sentences about it, a prediction, and tasks that a judge decides.
//!
//! A lesson is a JSON file; [`Lesson::from_json`] names every mistake with its path, and [`library`] holds the lessons
//! that come with the program. Nothing in a lesson is taken on trust: the answer of its prediction is computed from a
//! run, and tests play its solutions and its wrong attempts.
//!
//! A [`Sheet`] has questions between two lessons. Each is a lesson that consists of nothing but its question.

mod about;
mod card;
mod decides;
mod library;
mod logs;
mod read;
mod read_cards;
mod right_answer;
mod simulate_answer;
#[cfg(test)]
mod tests;
mod verify;

pub use about::{About, NamedEntries};
pub use card::{CardPage, Introduced, Scene, Select};
pub(crate) use library::SUBJECTS;
pub use library::{BuiltinLesson, library, sheets};
pub use logs::Logs;
pub use simulate_answer::Mark;

pub use crate::decision::Decision;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{Command, Event};
use mini_raft_sim::scenario::{Action, Check, EventLike, Mistakes, Scenario, Step};
use mini_raft_sim::timeline::Timeline;

use crate::illustration::Illustration;
use crate::parts::Parts;
use crate::sites::Site;

/// A run with cards that guide the student, a question about it, and tasks to solve alone.
#[derive(Clone, Debug, PartialEq)]
pub struct Lesson {
    /// The heading that the student sees.
    pub title: String,
    /// What the student knows afterwards, in one sentence. It is shown at the end.
    pub idea: String,
    /// What that sentence is about.
    pub idea_about: About,
    /// The run in which it begins.
    pub start: StartingPoint,
    /// The pages of all cards, in their order. A lesson that only asks a question has none.
    pub card_pages: Vec<CardPage>,
    /// The runs of the pages that have one of their own.
    pub scenes: Vec<Scene>,
    /// What is asked on the way.
    pub prediction: Prediction,
    /// What to do without guidance; at least one, unless the lesson only asks a question.
    pub tasks: Vec<Task>,
    /// What the cards ask for, done at good moments. With these steps the run shows what the cards say.
    pub steps: Vec<Step>,
    /// The end of that run.
    pub until: Micros,
    /// The parts of earlier lessons that this one does not need.
    pub hides: Parts,
}

/// A run, and the moment at which it is handed to the student.
#[derive(Clone, Debug, PartialEq)]
pub struct StartingPoint {
    /// The scenario, without what it would do after that moment.
    pub scenario: Scenario,
    /// The simulated time up to which the scenario is played before the student takes over.
    pub at: Micros,
    /// Where its servers stand. Most runs have no sites.
    pub sites: Vec<Site>,
}

/// A question that the student answers before the run does.
#[derive(Clone, Debug, PartialEq)]
pub struct Prediction {
    /// The number of the card before which it is asked, from 1. The number after the last card's means that it is
    /// asked at the end.
    pub before: usize,
    /// The question in the words that the student reads.
    pub ask: String,
    /// If the question is not in a file: its words with `{node}` in place of a server, and that server.
    pub ask_template: Option<(&'static str, NodeId)>,
    /// What the page of the question is about.
    pub ask_about: About,
    /// What kind of answer it has.
    pub answer: Question,
    /// Why the answer is right, in one or two sentences. It is shown after the student has answered, and may be empty.
    pub because: String,
    /// What the page of the answer is about.
    pub answer_about: About,
    /// The picture on the page of the answer.
    pub shows: Option<Illustration>,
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
    /// The student marks nodes: those that could win an election with the logs and links of one moment.
    CouldWin {
        /// That moment.
        at: Micros,
        /// Whether the question supposes that all servers run and all links work.
        all_back: bool,
    },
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
    /// The author's reason why it is right or wrong.
    pub why: Option<String>,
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
    /// What it is about. The names are never unknown: what happened just before a task began is not its subject.
    pub about: About,
    /// The picture that shows why something happens in it.
    pub shows: Option<Illustration>,
    /// What appears with this task.
    pub introduces: Introduced,
    /// It is achieved when this is true for the first time.
    pub when: Check,
    /// The author's names for the parts of that condition, if any. A part without a name belongs to the one before it.
    pub part_names: Vec<Option<String>>,
    /// The run in which it begins, if that is not the lesson's run.
    pub start: Option<StartingPoint>,
    /// Acts that are not allowed, because they would miss the point.
    pub forbid: Vec<Forbidden>,
    /// Whether it forbids letting a run by hand go on by itself.
    pub only_moves: bool,
    /// Whether it forbids the other big moves too.
    pub only_small_moves: bool,
    /// Up to three hints, each of which says more than the one before.
    pub hints: Vec<String>,
    /// Steps that achieve it.
    pub solution: Vec<Step>,
    /// The election timeout with which the solution begins the task, if it needs another one.
    pub solution_timeout: Option<(Micros, Micros)>,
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
    /// The action that the student must not use.
    pub action: Action,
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

    /// Returns a lesson that consists of nothing but this question, and has no steps.
    pub(crate) fn of_question(
        title: String,
        start: StartingPoint,
        prediction: Prediction,
        until: Micros,
    ) -> Lesson {
        Lesson {
            title,
            idea: prediction.because.clone(),
            idea_about: About::default(),
            start,
            card_pages: Vec::new(),
            scenes: Vec::new(),
            prediction,
            tasks: Vec::new(),
            steps: Vec::new(),
            until,
            hides: Parts::default(),
        }
    }

    /// Whether it consists of nothing but its question.
    pub fn is_only_question(&self) -> bool {
        self.card_pages.is_empty()
    }

    /// The number of its cards, however many pages each has.
    pub fn card_count(&self) -> usize {
        card::count(&self.card_pages)
    }

    /// Returns the parts that the cards and the tasks introduce.
    pub fn introduced(&self) -> Parts {
        let of_cards = self.card_pages.iter().map(|page| page.introduces.parts);
        let of_tasks = self.tasks.iter().map(|task| task.introduces.parts);
        of_cards.chain(of_tasks).fold(Parts::default(), Parts::union)
    }
}

impl Prediction {
    /// Returns a question that comes before the first card, and points at nothing.
    pub(crate) fn new(ask: String, answer: Question, because: String) -> Prediction {
        Prediction {
            before: 1,
            ask,
            ask_template: None,
            ask_about: About::default(),
            answer,
            because,
            answer_about: About::default(),
            shows: None,
        }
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
    /// Returns the start of a run without sites.
    pub(crate) fn new(scenario: Scenario, at: Micros) -> StartingPoint {
        StartingPoint { scenario, at, sites: Vec::new() }
    }

    /// Returns the same start with this election timeout, if one is given.
    pub(crate) fn with_timeout(&self, timeout: Option<(Micros, Micros)>) -> StartingPoint {
        let mut start = self.clone();
        let config = &mut start.scenario.setup.config;
        config.election_timeout = timeout.unwrap_or(config.election_timeout);
        start
    }

    /// The steps of the scenario, and then these.
    pub(crate) fn moments(&self, steps: &[Step]) -> Vec<(Micros, Command)> {
        self.scenario.steps.iter().chain(steps).map(|step| (step.at, step.command.clone())).collect()
    }

    /// Returns the run at its starting moment. From there on, a judge watches each of these checks.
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
        let action = Action::of(command);
        self.forbid
            .iter()
            .find(|forbidden| forbidden.action == action)
            .map(|forbidden| forbidden.why.as_str())
    }
}
