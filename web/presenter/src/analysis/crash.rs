//! Finds out what a node would lose if it crashed now: the state that it has not synced yet.

use mini_raft_protocol::{HardState, Index, NodeId, Term};
use mini_raft_sim::cluster::Machine;

/// The part of a node's persistent state that a crash would lose. The disk may still keep some of the oldest unsynced
/// writes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CrashLoss {
    /// The first and the last log entry that are only in memory.
    pub entries: Option<(Index, Index)>,
    /// The node's vote, if it is not on disk: the candidate and the term.
    pub vote: Option<(NodeId, Term)>,
    /// The node's term, if it is not on disk, and the term that is on disk.
    pub term: Option<(Term, Term)>,
    /// The first and the last of the entries whose removal is not on disk. After a crash, they would be in the log
    /// again.
    pub returns: Option<(Index, Index)>,
}

impl CrashLoss {
    /// Returns whether nothing would be lost.
    pub fn is_empty(&self) -> bool {
        *self == CrashLoss::default()
    }
}

/// Returns what this node would lose. This is nothing while it is down.
pub fn crash_loss(machine: &Machine) -> CrashLoss {
    let Some(node) = machine.node() else { return CrashLoss::default() };
    let HardState { current_term, voted_for, .. } = machine.disk().hard_state();
    let last = node.log().last().index;
    let last_on_disk = machine.disk().log().last().index;
    let first_lost = machine.disk().first_unsynced().unwrap_or(last.next());
    let removed = machine.disk().pending().filter_map(|write| write.truncate_from).min();
    let is_vote_on_disk = node.current_term() == current_term && node.voted_for() == voted_for;
    let lost_vote = if is_vote_on_disk { None } else { node.voted_for() };
    CrashLoss {
        entries: (first_lost <= last).then_some((first_lost, last)),
        vote: lost_vote.map(|candidate| (candidate, node.current_term())),
        term: (node.current_term() != current_term).then_some((node.current_term(), current_term)),
        returns: removed.filter(|first| *first <= last_on_disk).map(|first| (first, last_on_disk)),
    }
}
