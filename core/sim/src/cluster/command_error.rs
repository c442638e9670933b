//! Why a command does not take effect: the world refuses it at once, or a server refuses it later.

use mini_raft_protocol::{NodeId, Refusal, TransferFailure};
use serde::{Serialize, Serializer};

/// Why a command is impossible.
#[expect(missing_docs, reason = "the message of each variant describes it")]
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

/// Why a step of a scenario did not take effect. Its JSON form is its message.
#[expect(missing_docs, reason = "the message of each variant describes it")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SkipReason {
    #[error("{0}")]
    Impossible(CommandError),
    #[error("{node} does not change the cluster: {refusal}")]
    ChangeRefused { node: NodeId, refusal: Refusal },
    #[error("{node} does not hand leadership over to {to}: {why}")]
    TransferAborted { node: NodeId, to: NodeId, why: TransferFailure },
    #[error("{0} starts no election: it lost its disk")]
    LostDisk(NodeId),
    #[error("{0} starts no election: it has no vote")]
    NoVote(NodeId),
}

impl Serialize for SkipReason {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.to_string())
    }
}
