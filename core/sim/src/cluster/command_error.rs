//! Why a world refuses a command.

use mini_raft_protocol::NodeId;

/// Why a command is impossible. Its words are part of traces, so they must not change.
#[doc(hidden)] // For the page only; not promised.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CommandError {
    #[error("this run replays a recording, so nothing can be changed in it")]
    Recording,
    #[error("there is no {0}")]
    NoSuchNode(NodeId),
    #[error("there is no leader")]
    NoLeader,
    #[error("there is no running follower")]
    NoFollower,
    #[error("there is no running candidate")]
    NoCandidate,
    #[error("{0} is down already")]
    AlreadyDown(NodeId),
    #[error("{0} is not down")]
    RestartWhileUp(NodeId),
    #[error("{0} is not down: only a crashed node loses its disk")]
    WipeWhileUp(NodeId),
    /// The node is down or paused.
    #[error("{0} is not running")]
    NotRunning(NodeId),
    #[error("{0} is not paused")]
    NotPaused(NodeId),
    #[error("{0} leads, and has no election timer")]
    LeaderHasNoTimer(NodeId),
    #[error("no election timer is running")]
    NoTimerRunning,
    #[error("{0} leads already")]
    AlreadyLeader(NodeId),
    #[error("{0} leads, but is not running")]
    LeaderPaused(NodeId),
    #[error("{0} has applied nothing since its last snapshot")]
    NothingToSnapshot(NodeId),
    #[error("{0} has not applied a list of members yet, which a snapshot needs")]
    NoConfigurationApplied(NodeId),
    #[error("message {0} is not under way")]
    MessageNotUnderWay(u64),
    #[error("{0} is named twice")]
    NamedTwice(NodeId),
    #[error("{0} has no link to itself")]
    LinkToItself(NodeId),
    #[error("a clock runs at a rate above 0 and at most 100")]
    ClockRateOutOfRange,
}
