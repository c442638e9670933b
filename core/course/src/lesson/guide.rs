//! How the page leads a student through a lesson: the pages of its cards, their buttons, and what they introduce.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, NodeId};
use mini_raft_sim::scenario::{Check, Step};

use super::StartingPoint;
pub use super::about::{About, NamedEntries};
use crate::parts::Parts;
use crate::reason::Reason;
use crate::sites::Site;

/// The pages of a lesson's cards, and what the lesson introduces.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Guide {
    /// The pages of all cards, in their order.
    pub cards: Vec<CardPage>,
    /// The runs of the pages that have one of their own.
    pub scenes: Vec<Scene>,
    /// What each task introduces.
    pub tasks: Vec<Introduced>,
    /// For each task, the author's names for the parts of its condition, if it has any. A part without a name belongs
    /// to the one before it.
    pub part_names: Vec<Vec<Option<String>>>,
    /// For each choice of the prediction, the author's reason why it is right or wrong.
    pub reasons: Vec<Option<String>>,
    /// Whether a question about who could win supposes that all servers run and all links work.
    pub all_back: bool,
    /// If the question is not in a file: its words with `{node}` in place of a server, and that server.
    pub ask_template: Option<(&'static str, NodeId)>,
    /// What the page of the question is about.
    pub question_about: About,
    /// The same for the page of the answer.
    pub answer_about: About,
    /// The same for the last page.
    pub idea_about: About,
    /// The same for each task. Its names are never unknown: what happened just before a task began is not its subject.
    pub tasks_about: Vec<About>,
    /// The picture on the page of the answer.
    pub answer_shows: Option<Reason>,
    /// The picture of each task.
    pub tasks_show: Vec<Option<Reason>>,
    /// Whether each task forbids the big moves of a run by hand.
    pub only_small_moves: Vec<bool>,
    /// The parts of earlier lessons that this one does not need.
    pub hides: Parts,
    /// The sites of the lesson's run.
    pub sites: Vec<Site>,
    /// The sites of each task that has a run of its own.
    pub tasks_sites: Vec<Option<Vec<Site>>>,
}

/// One screen of a card: its text, and what the student sees and does there.
#[derive(Clone, Debug, PartialEq)]
pub struct CardPage {
    /// The position of its card in the lesson.
    pub card: usize,
    /// The position of its run in [`Guide::scenes`]; `None` for the run of the lesson.
    pub scene: Option<usize>,
    /// What the student reads. An empty line begins a paragraph, and `**term**` is bold.
    pub say: String,
    /// What the text is about.
    pub about: About,
    /// The picture that shows why it happens.
    pub shows: Option<Reason>,
    /// The button plays the run until this is true.
    pub when: Option<Check>,
    /// The name of the button; `None` for the default one.
    pub button: Option<String>,
    /// What appears with this page.
    pub introduces: Introduced,
    /// What the button selects, so that the inspector explains it.
    pub select: Option<Select>,
    /// Whether the answer to the prediction follows this page.
    pub reveals: bool,
}

/// A run, with what the cards do in it.
#[derive(Clone, Debug, PartialEq)]
pub struct Scene {
    /// Where it begins.
    pub start: StartingPoint,
    /// What the cards ask for.
    pub steps: Vec<Step>,
    /// The simulated time at which this run ends.
    pub until: Micros,
    /// Where its servers stand.
    pub sites: Vec<Site>,
}

/// What a page or a task introduces.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Introduced {
    /// Panels, marks and actions.
    pub parts: Parts,
    /// Terms, by their ids in the glossary.
    pub terms: Vec<&'static str>,
}

/// Something that the inspector can explain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Select {
    /// The server that leads.
    Leader,
    /// A fixed server, whatever its role is.
    Node(NodeId),
    /// The entry at this index in the log of this server.
    Entry(NodeId, Index),
}

impl Guide {
    /// Returns the parts that the cards and the tasks introduce.
    pub fn introduced(&self) -> Parts {
        let all = self.cards.iter().map(|page| &page.introduces).chain(&self.tasks);
        all.fold(Parts::default(), |parts, introduced| parts.union(introduced.parts))
    }
}
