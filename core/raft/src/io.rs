//! The inputs and outputs of a node, and the content of its stable storage.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::configuration::MembershipChange;
use super::entry::{Bytes, Entry, Snapshot};
use super::fact::{Fact, TransferFailure};
use super::ids::{EntryId, Incarnation, Index, NodeId, Term};
use super::message::Message;
use super::servers::Servers;
use crate::time::Micros;

/// An event that a driver passes to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// The time of [`Node::deadline`](super::Node::deadline) has come. Checking too early does no harm.
    TimerCheck,
    /// A message has arrived.
    Message(Message),
    /// Commands of clients for the log. The node appends, writes and sends them together.
    Propose(Vec<Proposal>),
    /// A linearizable read, which only the leader answers (ReadIndex or a lease, thesis 6.4).
    Read(ReadId),
    /// A linearizable read that this server answers, even if it is a follower: then it asks its leader for an index
    /// (thesis 6.4).
    ReadHere(ReadId),
    /// This write and all earlier ones are on stable storage.
    WriteDone(WriteId),
    /// A write failed. The content of stable storage is now unknown, so this server stops for good.
    WriteFailed,
    /// The driver took a snapshot of the state machine, after applying the entry at `index`. A server that joins a
    /// cluster ignores it if it had not applied a configuration by then.
    SnapshotTaken {
        /// The last entry that the snapshot covers.
        index: Index,
        /// The state, as encoded by the state machine.
        data: Bytes,
    },
    /// A requested change of the cluster's members (§6). The node answers when the new configuration is committed.
    ChangeMembership {
        /// The driver's id for the request, which the [`Answer`] repeats.
        id: ProposalId,
        /// The requested change.
        change: MembershipChange,
    },
    /// A request to hand leadership over to this server (thesis 3.10). Each gets one [`Answer::TransferEnded`].
    TransferLeadership(NodeId),
    /// Makes a leader ask every follower for a reply that waits for no disk. A driver passes this if followers are
    /// silent because they are still writing earlier entries.
    AskFollowers,
    /// Sets the time at which the election timer expires. A simulator can force an election with it, and a driver can
    /// postpone one. A leader has no such timer and ignores it.
    SetElectionDeadline(Micros),
}

/// A client's command for the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proposal {
    /// The driver's id for the request, which the [`Answer`] repeats.
    pub id: ProposalId,
    /// The state machine's command.
    pub command: Bytes,
}

/// A driver's id for a proposal. It is used only once in the life of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProposalId(pub u64);

/// A driver's id for a read. It is used only once in the life of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ReadId(pub u64);

/// The id of a write. Each id is greater than the one before.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct WriteId(pub u64);

/// What a driver must do after a step, in the order of the fields.
///
/// A driver can reuse one `Output` for all steps: the node adds to it, and the driver drains it, after each step or
/// after several. If a snapshot arrives meanwhile, it replaces the entries in `apply`, and their answers become
/// [`Answer::ProposalUnknown`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Output {
    /// The writes for stable storage, in this order. After the sync, the driver reports them with [`Input::WriteDone`].
    pub writes: Vec<Write>,
    /// The messages to send at once. The node itself holds back those that must wait for a write.
    pub messages: Vec<Message>,
    /// The snapshot that replaces the state of the state machine, before `apply`.
    pub restore: Option<Arc<Snapshot>>,
    /// The committed entries to apply, in this order. The node already counts them as applied.
    pub apply: Vec<Entry>,
    /// The answers to proposals, reads and transfers, to be handled after `apply`.
    pub answers: Vec<Answer>,
    /// The rules that fired and why, in order; empty unless [`Config::facts`](super::Config::facts) is set.
    pub facts: Vec<Fact>,
}

impl Output {
    /// Empties all fields, and keeps their allocated memory for reuse.
    pub fn clear(&mut self) {
        self.writes.clear();
        self.messages.clear();
        self.restore = None;
        self.apply.clear();
        self.answers.clear();
        self.facts.clear();
    }

    /// Sets `restore`. The snapshot includes the entries that earlier steps have left in `apply`, so the driver must not
    /// apply them, and gets no results for their proposals.
    pub(crate) fn restore_from(&mut self, snapshot: Arc<Snapshot>) {
        self.restore = Some(snapshot);
        let Some(first_dropped) = self.apply.first().map(|entry| entry.index) else { return };
        self.apply.clear();
        for answer in &mut self.answers {
            if let Answer::Applied { proposal, entry } = *answer
                && entry.index >= first_dropped
            {
                *answer = Answer::ProposalUnknown { proposal };
            }
        }
    }
}

/// A write to stable storage.
///
/// A driver applies the parts in the order of the fields. They become durable together or not at all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Write {
    /// The id to report with [`Input::WriteDone`].
    pub id: WriteId,
    /// The new hard state, if it changed.
    pub hard_state: Option<HardState>,
    /// The new snapshot, if there is one. The log up to `last_included` is discarded.
    pub snapshot: Option<Arc<Snapshot>>,
    /// The index at which the log is truncated, if it is: this entry and all after it are discarded.
    pub truncate_from: Option<Index>,
    /// The new entries. The first follows the last one in the log.
    pub entries: Arc<[Entry]>,
}

/// The persistent state of Figure 2, except the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HardState {
    /// The latest term that this server has seen.
    pub current_term: Term,
    /// The candidate for which this server voted in that term.
    pub voted_for: Option<NodeId>,
    /// The incarnation of this server, if it lost its stable storage and may have broken promises. It then neither
    /// votes nor campaigns, and its acknowledgements do not count. This ends when the server learns that a
    /// configuration is committed that admits it in this incarnation.
    pub forgetful: Option<Incarnation>,
}

/// The content of stable storage when a node starts. The default is an empty disk.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Persistent {
    /// The term and the vote.
    pub hard_state: HardState,
    /// The newest snapshot.
    pub snapshot: Option<Arc<Snapshot>>,
    /// The log after the snapshot, without gaps.
    pub entries: Vec<Entry>,
}

impl Persistent {
    /// Applies a write. This is for drivers that keep the stable storage of a node in memory.
    pub fn take(&mut self, write: Write) {
        self.hard_state = write.hard_state.unwrap_or(self.hard_state);
        if let Some(snapshot) = write.snapshot {
            self.entries.retain(|entry| entry.index > snapshot.last_included.index);
            self.snapshot = Some(snapshot);
        }
        if let Some(from) = write.truncate_from {
            self.entries.retain(|entry| entry.index < from);
        }
        self.entries.extend(write.entries.iter().cloned());
    }
}

/// The outcome of a proposal, a read or a transfer of leadership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The command was applied as this entry. Its result comes from applying the entry in [`Output::apply`].
    Applied {
        /// The id that the driver gave to the command or the change of membership.
        proposal: ProposalId,
        /// The entry with the command.
        entry: EntryId,
    },
    /// This node did not append the command, and will not. If it refuses a change of membership, the voters stay the
    /// same, but servers that were being added stay learners.
    ProposalRefused {
        /// The id that the driver gave to the command or the change of membership.
        proposal: ProposalId,
        /// The reason, and what the client can do.
        refusal: Refusal,
    },
    /// This node lost leadership with the command in its log. Another leader may or may not commit it. Or a
    /// snapshot replaced the command's entry before the driver applied it, so its result is unknown.
    ProposalUnknown {
        /// The id that the driver gave to the command or the change of membership.
        proposal: ProposalId,
    },
    /// The driver can answer the read from the state machine, after `apply`.
    ReadReady {
        /// The id from [`Input::Read`] or [`Input::ReadHere`].
        read: ReadId,
        /// The commit index when the read arrived, or a later one. The state machine has reached it.
        read_index: Index,
    },
    /// The read cannot be answered here.
    ReadRefused {
        /// The id from [`Input::Read`] or [`Input::ReadHere`].
        read: ReadId,
        /// The reason, and what the client can do.
        refusal: Refusal,
    },
    /// This node no longer tries to hand leadership over.
    TransferEnded {
        /// The server from [`Input::TransferLeadership`].
        to: NodeId,
        /// Why this node refused or gave up. `None` if it has stopped leading, usually because `to` has begun its
        /// election. Another server may still win that: [`Node::leader`](super::Node::leader) names the winner later.
        failure: Option<TransferFailure>,
    },
}

/// Why a node refused a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "reason", rename_all = "kebab-case")]
pub enum Refusal {
    /// Only the leader can do this. Ask `leader`, if it is known.
    NotLeader {
        /// The leader that this node follows.
        leader: Option<NodeId>,
    },
    /// The leader is handing over leadership. Ask again soon.
    Transferring {
        /// The server that takes over.
        to: NodeId,
    },
    /// Too many bytes of commands wait to be committed. Ask again later.
    TooMuchUncommitted,
    /// Another change of the configuration is under way (thesis 4.1), or the leader has not committed an entry of its
    /// own term yet. Ask again later.
    ChangeUnderWay,
    /// The change would change nothing, names a server twice, or would leave no voter.
    BadChange,
    /// A server to be added did not catch up in time (thesis 4.2.1).
    CatchUpTooSlow,
    /// The change needs a majority of the current voters and a majority of the new ones, and one of the two does not
    /// answer. Start the missing servers first, or remove them instead of others.
    MajorityMissing {
        /// The voters that have not answered recently, or that lost their disks. Old recordings do not have this field.
        #[serde(default)]
        missing: Servers,
    },
}

impl fmt::Display for Refusal {
    /// Writes the reason as words that can follow a colon.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Refusal::NotLeader { leader: Some(leader) } => return write!(f, "{leader} is the leader"),
            Refusal::NotLeader { leader: None } => "no leader is known",
            Refusal::Transferring { to } => return write!(f, "leadership is being handed to {to}"),
            Refusal::TooMuchUncommitted => "too much waits to be committed",
            Refusal::ChangeUnderWay => {
                "another change is under way, or the leader has committed nothing in its term yet"
            }
            Refusal::BadChange => "it changes nothing, names a server twice, or leaves no voter",
            Refusal::CatchUpTooSlow => "the new servers did not catch up in time",
            Refusal::MajorityMissing { missing } => {
                return write!(f, "there would be no majority: {missing} did not answer, or lost the disk");
            }
        })
    }
}
