//! Everything that can be asked of the session, as plain values, with a file for each of its parts. Components send
//! these messages, and need no knowledge of Raft for that.

mod branch;
mod by_hand;
mod cluster;
mod counterexample;
mod course;
mod library;
mod live;
mod message_log;
mod odds;
mod page_mode;
mod playback;
mod run_slot;
mod selection;
mod settings;
mod share;
mod view;

pub use mini_raft_course::syllabus::Unit;
use mini_raft_sim::scenario::Scenario;

use mini_raft_protocol::Figure2Rule;

pub use self::branch::{BranchMsg, Comparison};
pub use self::by_hand::ByHandMsg;
pub(crate) use self::cluster::SCRIPTED_CLIENT;
pub use self::cluster::{ClusterMsg, MemberChange, NetworkUpdate, YOU, is_you};
pub use self::counterexample::CounterexampleMsg;
pub use self::course::CourseMsg;
pub use self::library::LibraryMsg;
pub use self::live::{ClusterReply, LiveMsg, Outage};
pub use self::message_log::MessageLogMsg;
pub use self::odds::OddsMsg;
pub use self::page_mode::{Embedding, PageMode, Projector, Regions};
pub use self::playback::PlaybackMsg;
pub use self::run_slot::RunSlot;
pub use self::selection::{FieldName, Follow, NodeField, Selection, SelectionMsg};
pub use self::settings::TypedSettings;
pub use self::share::{FileFormat, ShareMsg};
pub use self::view::{DiagramWindow, EventFilter, EventsAbout, ViewMsg};
use crate::i18n::Phrase;

/// A request of the user, or news from outside, for the session.
#[derive(Clone, Debug, PartialEq)]
pub enum Msg {
    /// Plays, pauses, or moves in time.
    Playback(PlaybackMsg),
    Selection(SelectionMsg),
    /// Does something to the simulated or the live cluster.
    Cluster(ClusterMsg),
    /// Begins or steers a run by hand.
    ByHand(ByHandMsg),
    /// Changes branches, undoes or redoes.
    Branch(BranchMsg),
    /// Chooses the run on the screen.
    Library(LibraryMsg),
    /// Changes what a panel shows.
    View(ViewMsg),
    /// Takes part in a lesson.
    Course(CourseMsg),
    /// Leaves out rules of Raft.
    Counterexample(CounterexampleMsg),
    /// Controls the simulation of possible futures.
    Odds(OddsMsg),
    /// Shares, saves or edits the run.
    Share(ShareMsg),
    /// Comes from the connection to a real cluster.
    Live(LiveMsg),
    /// Opens a message log, or moves in it.
    MessageLog(MessageLogMsg),
    /// Performs the menu item with this letter. The menu belongs to the node with the focus, or else to the
    /// selected message or node.
    MenuKey {
        /// The letter, in upper case.
        key: char,
        /// The node with the focus.
        focused: Option<u32>,
    },
    /// Reports the size of the stage, in CSS pixels.
    StageSize {
        width: f64,
        height: f64,
    },
    /// Opens a file with a scenario, a trace, a recording or a message log.
    OpenFile {
        /// The file's name.
        name: String,
        text: String,
    },
    /// Says why a file cannot be read as text.
    RefuseFile {
        /// The file's name.
        name: String,
        /// The cause, and how to fix it.
        cause: String,
    },
    /// Plays this scenario in the laboratory, or in Play if it is a run by hand.
    OpenScenario(Box<Scenario>),
    /// Opens the link with this URL fragment. A fragment without a run has no effect.
    OpenLink(String),
    /// Shows the run in this mode, at the same moment.
    SwitchMode(PageMode),
    /// Shows the home of Learn, which lists the lessons.
    ShowCourse,
    /// Chooses a rule of Figure 2, and goes to a moment at which a server applies it.
    ShowRule(Figure2Rule),
    SetProjector(Projector),
    ToggleProjector,
    SetEmbedding(Embedding),
    /// Shows only these regions, or the whole page.
    ShowRegions(Option<Regions>),
    /// Opens or closes the card *Try this*.
    ShowExperiments(bool),
    /// Restarts the run with these settings.
    ApplySettings(TypedSettings),
    /// Tells what the fields for the timers of a task show now. The run uses that as soon as it is to go on.
    TypeTimers(TypedSettings),
    /// Shows this problem as a notice.
    Warn(Phrase),
    DismissNotice,
    /// Says that the page is about to change its language.
    LeaveLanguage,
    /// Says that the page cannot load the language that was asked for.
    LanguageMissing,
    /// Passes on a part of the worker's output.
    WorkerOutput(String),
}

/// Lets a component send the message of a part without wrapping it.
macro_rules! wrap_in_msg {
    ($($variant:ident($part:ty)),* $(,)?) => {$(
        impl From<$part> for Msg {
            fn from(msg: $part) -> Msg {
                Msg::$variant(msg)
            }
        }
    )*};
}

wrap_in_msg!(
    Playback(PlaybackMsg),
    Selection(SelectionMsg),
    Cluster(ClusterMsg),
    ByHand(ByHandMsg),
    Branch(BranchMsg),
    Library(LibraryMsg),
    View(ViewMsg),
    Course(CourseMsg),
    Counterexample(CounterexampleMsg),
    Odds(OddsMsg),
    Share(ShareMsg),
    Live(LiveMsg),
    MessageLog(MessageLogMsg),
);

/// The direction of a step through a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Next,
    Previous,
}
