//! The user's requests, as plain values. Components send them as wishes, and need no knowledge of Raft for that.

mod counterexample;
mod course;
mod live;

use mini_raft_core::kv::Op;

pub use self::counterexample::CounterexampleMsg;
pub use self::course::{CourseMsg, Unit};
pub use self::live::ClusterReply;

/// A request of the user, or a message from outside, for the session.
#[derive(Clone, Debug, PartialEq)]
pub enum Msg {
    /// Starts the playback.
    Play,
    /// Pauses the playback.
    Pause,
    /// Starts the playback if it is paused, and pauses it otherwise.
    TogglePlay,
    /// Moves to the next event, and pauses.
    StepForward,
    /// Moves back before the last event, and pauses.
    StepBack,
    /// Sets the playback speed, in simulated seconds for each real second.
    Speed(f64),
    /// Starts the current scenario again with this seed.
    Restart {
        /// The new seed.
        seed: u64,
    },
    /// Loads the scenario at this position of the library. Position 0 is free play.
    LoadScenario(usize),
    /// Selects an object, which the inspector then shows.
    Select(Selection),
    /// Moves the selection to the cause of the selected event, to its effect, or back.
    Follow(Follow),
    /// Selects the next or the previous message in flight. After the last one comes the first.
    SelectMessage(Direction),
    /// Performs the menu item with this letter. The menu is that of the node with the focus, or else that of the
    /// selected message or node.
    Letter {
        /// The letter, in upper case.
        key: char,
        /// The node with the focus.
        focused: Option<u32>,
    },
    /// Closes the menu of the selected node.
    CloseMenu,
    /// Changes the simulated world.
    Act(ClusterMsg),
    /// Reports the size of the stage, in CSS pixels.
    StageSize {
        /// The width.
        width: f64,
        /// The height.
        height: f64,
    },
    /// Sets the columns that the logs show.
    LogWindow {
        /// The first visible log index. `None` follows the end.
        first: Option<u64>,
        /// The number of columns that fit.
        columns: u64,
    },
    /// Sets the time span that the diagram shows.
    DiagramWindow(DiagramWindow),
    /// Moves to this moment, pauses there, and selects an event.
    JumpTo {
        /// The moment, in microseconds of simulated time.
        at_us: u64,
        /// The number of the event to select.
        event: u64,
    },
    /// Moves to this moment, at most to the end of the known part of the run, and pauses there.
    Seek {
        /// The moment, in microseconds of simulated time.
        at_us: u64,
    },
    /// Jumps to this moment, even after the end of the known part of the run, and pauses there.
    Visit {
        /// The moment, in microseconds of simulated time.
        at_us: u64,
    },
    /// Jumps to the next key moment of the scenario, or to the previous one.
    StepMoment(Direction),
    /// Jumps to ten seconds after the end of the known part of the run, and pauses there. On a watched cluster, returns
    /// to the present.
    GoOn,
    /// Sets the time span that the timeline shows, in microseconds. A span longer than the run shows all of it.
    TimelineWindow((u64, u64)),
    /// Compares the current branch with another one. `None` ends the comparison.
    Compare(Option<Comparison>),
    /// Moves to the next or the previous event of the filtered list, and selects it.
    StepEvent(Direction),
    /// Undoes the last action.
    Undo,
    /// Redoes the last undone action.
    Redo,
    /// Switches to the branch with this number.
    SwitchBranch(u32),
    /// Names a branch. An empty name removes the old one.
    NameBranch {
        /// The number of the branch.
        branch: u32,
        /// The new name.
        name: String,
    },
    /// Deletes the branch with this number.
    DeleteBranch(u32),
    /// Creates a branch without the step at this position of the journal.
    LeaveOut(usize),
    /// Removes all later steps of the scenario, and stays at the current moment.
    LeaveOutRest,
    /// Returns to the run that the user changed before another run replaced it.
    ReturnToKept,
    /// Filters the list of events.
    FilterEvents(EventFilter),
    /// Sets the delay for delaying messages, in milliseconds.
    DelayBy(u32),
    /// Replaces the list of break-points.
    Break(Vec<Breakpoint>),
    /// Controls the simulation of possible futures.
    Odds(OddsMsg),
    /// Prepares the link and the files of the current run for the share dialog.
    Share,
    /// Saves the run as a file.
    Save(FileFormat),
    /// Opens a file with a scenario, a trace or a recording.
    OpenFile {
        /// The file's name.
        name: String,
        /// The content.
        text: String,
    },
    /// Says why a file cannot be read as text.
    RefuseFile {
        /// The file's name.
        name: String,
        /// The cause, and how to mend it.
        cause: String,
    },
    /// Runs this edited scenario.
    OpenScript(String),
    /// Starts the tour of the page from the beginning.
    Tour,
    /// Takes part in a lesson.
    Lesson(CourseMsg),
    /// Leaves out rules of Raft.
    Rules(CounterexampleMsg),
    /// Restarts the run with these settings: the texts of the form's fields in their order, and then the names of the rules
    /// to leave out.
    Configure(Vec<String>),
    /// Opens the link with this URL fragment. A fragment without a run has no effect.
    OpenLink(String),
    /// Closes the notice.
    DismissNotice,
    /// Watches the cluster of the node that serves the page.
    Watch {
        /// The node.
        by: String,
        /// Whether the page can crash, pause and isolate the nodes.
        chaos: bool,
    },
    /// Passes on lines of the watched cluster's event stream. An empty text means that the connection is lost.
    Hear(String),
    /// Passes on the result of a request to the watched cluster.
    ClusterReply(ClusterReply),
}

/// The file formats for saving a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileFormat {
    /// A scenario, which the page and the command line can open.
    Scenario,
    /// A Rust test.
    RustTest,
    /// A log for ShiViz, up to the current moment.
    ShiViz,
    /// A trace, up to the current moment.
    Trace,
}

/// The time span that the space-time diagram shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiagramWindow {
    /// The end of the span, in microseconds of simulated time. `None` follows the current moment.
    pub end_us: Option<u64>,
    /// The length of the span, in microseconds.
    pub span_us: u64,
}

impl Default for DiagramWindow {
    /// Returns a span of a few heartbeats that ends at the current moment.
    fn default() -> DiagramWindow {
        DiagramWindow { end_us: None, span_us: 250_000 }
    }
}

/// The other side of a comparison with the current branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The other branch.
    pub branch: u32,
    /// Whether the page compares the ends of both branches, instead of their states at the current moment.
    pub at_ends: bool,
}

impl Comparison {
    /// In place of a branch: the same steps with all rules of Raft.
    pub const ALL_RULES: u32 = u32::MAX;
}

/// A request about the possible futures of a moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OddsMsg {
    /// Starts to simulate futures.
    Ask,
    /// Stops the simulation of futures.
    Stop,
    /// Passes on a part of the worker's answer.
    Hear(String),
    /// Opens the future with this seed as a branch.
    Open(u64),
}

/// The filter of the list of events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EventFilter {
    /// Lists only events of this node. `None` lists those of all nodes.
    pub node: Option<u32>,
    /// The subject of the listed events.
    pub about: EventsAbout,
}

/// Subjects of events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EventsAbout {
    /// The most important events: elections, commits, faults, answers to clients, violations.
    #[default]
    Milestones,
    /// Votes and role changes.
    Elections,
    /// Log entries that are appended, replicated, committed and applied.
    Logs,
    /// Messages that are sent, delivered and dropped.
    Messages,
    /// All events.
    All,
}

/// A condition that pauses the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Breakpoint {
    /// The condition.
    pub when: BreakCondition,
    /// The node that must meet the condition. `None` means any node.
    pub node: Option<u32>,
    /// Whether the break-point is enabled.
    pub on: bool,
}

/// The condition of a break-point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BreakCondition {
    /// A safety check fails, on any node.
    Broken,
    /// A node becomes the leader.
    Leads,
    /// A leader steps down.
    StepsDown,
    /// An election timer runs out.
    TimesOut,
    /// A leader commits an entry.
    Commits,
    /// A message of this kind arrives. The kind has its name in traces.
    Receives(&'static str),
}

/// A move of the selection from one event to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Follow {
    /// To the cause of the event.
    Cause,
    /// To the first effect of the event.
    Effect,
    /// Back to the previous selection.
    Back,
    /// To the event that last changed this field of a node.
    Field(NodeField),
}

/// A field of a node whose last change the user wants to see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeField {
    /// The node.
    pub node: u32,
    /// The field.
    pub name: FieldName,
}

/// The fields whose last change can be shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldName {
    /// `current_term`.
    CurrentTerm,
    /// `voted_for`.
    VotedFor,
    /// The log.
    Log,
    /// The end of the log on disk.
    Synced,
    /// The role.
    State,
    /// `commit_index`.
    CommitIndex,
    /// `last_applied`.
    LastApplied,
    /// The leader's `next_index` for this follower.
    NextIndex(u32),
    /// The leader's `match_index` for this follower.
    MatchIndex(u32),
}

/// The direction of a step through a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// The next one.
    Next,
    /// The previous one.
    Previous,
}

/// The object that the inspector shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Selection {
    /// Nothing.
    #[default]
    Nothing,
    /// A node, by its number.
    Node(u32),
    /// A message in flight, by its id.
    Message(u64),
    /// One direction of a link.
    Link {
        /// The sender.
        from: u32,
        /// The receiver.
        to: u32,
    },
    /// An event, by its number in the run.
    Event(u64),
    /// A log entry of a node.
    Entry {
        /// The node.
        node: u32,
        /// The index of the entry.
        index: u64,
    },
}

/// An action that changes the simulated world, or the watched cluster. Nodes have numbers, and messages have ids.
#[derive(Clone, Debug, PartialEq)]
pub enum ClusterMsg {
    /// Crashes a node.
    Crash(u32),
    /// Restarts a crashed node.
    Restart(u32),
    /// Pauses a node, which keeps its memory.
    Pause(u32),
    /// Resumes a paused node.
    Resume(u32),
    /// Lets the election timer of a node run out now.
    TimeOut(u32),
    /// Makes the leader transfer leadership to this node.
    TransferTo(u32),
    /// Makes a node take a snapshot.
    TakeSnapshot(u32),
    /// Wipes the disk of a crashed node.
    WipeDisk(u32),
    /// Cuts all links from and to a node.
    Isolate(u32),
    /// Heals all links from and to a node.
    Rejoin(u32),
    /// Cuts one direction of a link.
    Cut {
        /// The sender.
        from: u32,
        /// The receiver.
        to: u32,
    },
    /// Heals one direction of a link.
    Heal {
        /// The sender.
        from: u32,
        /// The receiver.
        to: u32,
    },
    /// Heals all links.
    HealAll,
    /// Moves the election timers apart.
    SpreadTimers,
    /// Lets all election timers run out at the same moment.
    AlignTimers,
    /// Cuts all links of the leader, and lets the other nodes' election timers run out at the same moment.
    SplitVote {
        /// The leader.
        without: u32,
    },
    /// Drops a message.
    Drop(u64),
    /// Holds a message back.
    Hold(u64),
    /// Delivers a message that was held back.
    Release(u64),
    /// Duplicates a message.
    Duplicate(u64),
    /// Delays a message.
    Delay {
        /// The id of the message.
        message: u64,
        /// The additional delay, in milliseconds.
        ms: u32,
    },
    /// Cuts the links between these nodes and all others, and heals all other links.
    Partition(Vec<u32>),
    /// Sets the clock rate of a node. A rate of 1 is true time.
    Clock {
        /// The node.
        node: u32,
        /// The rate.
        rate: f64,
    },
    /// Sets how long the disk of a node takes for a sync, in milliseconds. `None` restores the setting of the run.
    Disk {
        /// The node.
        node: u32,
        /// The minimum and the maximum.
        sync_ms: Option<(f64, f64)>,
    },
    /// Changes the membership of a node. If the node has the next free number, it is created first.
    Member {
        /// The node.
        node: u32,
        /// The change.
        change: MemberChange,
    },
    /// Sends a client request.
    Request {
        /// The operation.
        op: Op,
        /// The first node that the client asks. `None` means the leader.
        to: Option<u32>,
        /// Whether the client asks no other node after a refusal or a timeout.
        once: bool,
    },
    /// Changes the settings of the network.
    Network(NetworkUpdate),
}

/// A change of a node's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberChange {
    /// The node becomes a voter.
    Add,
    /// The node becomes a learner.
    Learn,
    /// The node leaves the cluster.
    Remove,
}

/// New settings of the network. Settings with `None` stay as they are.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct NetworkUpdate {
    /// The sender and the receiver of one direction of a link. `None` means the whole network.
    pub link: Option<(u32, u32)>,
    /// The minimum and the maximum latency, in milliseconds.
    pub latency_ms: Option<(f64, f64)>,
    /// The probability that a message is lost, from 0 to 1.
    pub loss: Option<f64>,
    /// The probability that a message arrives twice, from 0 to 1.
    pub duplicate: Option<f64>,
}
