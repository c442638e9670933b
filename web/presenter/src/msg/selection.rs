//! Messages about the selection.

use super::Direction;

/// A message that changes the selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SelectionMsg {
    /// Selects an object, which the inspector then shows.
    Select(Selection),
    /// Moves the selection to the cause of the selected event, to its effect, or back.
    Follow(Follow),
    /// Selects the next or the previous message in flight. After the last one comes the first.
    StepMessage(Direction),
    /// Opens the strip for the messages that wait on the link with this name, in a run by hand.
    ShowWaiting(String),
    /// Says that the user has chosen one of the strip's actions.
    LeaveStrip,
    /// Moves to this moment, pauses there, and selects an event.
    JumpToEvent {
        /// The moment, in microseconds of simulated time.
        at_us: u64,
        /// The number of the event to select.
        event: u64,
    },
    /// Moves to the next or the previous event of the filtered list, and selects it.
    StepEvent(Direction),
    /// Moves to the next event that begins or ends an arrow or a bar of the diagram, and selects it.
    NextInDiagram,
}

/// The object that the inspector shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Selection {
    #[default]
    Nothing,
    /// A node, by its number.
    Node(u32),
    /// A message in flight, by its id.
    Message(u64),
    /// One direction of a link.
    Link { from: u32, to: u32 },
    /// An event, by its number in the run.
    Event(u64),
    /// A log entry of a node.
    Entry { node: u32, index: u64 },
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
    pub node: u32,
    pub name: FieldName,
}

/// The fields whose last change can be shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldName {
    CurrentTerm,
    VotedFor,
    Log,
    /// The end of the log on disk.
    Synced,
    CommitIndex,
    LastApplied,
    /// The leader's `next_index` for this follower.
    NextIndex(u32),
    /// The leader's `match_index` for this follower.
    MatchIndex(u32),
}
