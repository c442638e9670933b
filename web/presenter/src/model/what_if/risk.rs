//! Finds out whether an entry can still be lost, and which node could remove it.

use mini_raft_core::raft::{EntryId, NodeId};
use mini_raft_core::sim::{Machine, World};
use mini_raft_course::what_if::logs::log_of;
use mini_raft_course::what_if::safety::{keeps_promises, safe_up_to};

use crate::model::claims::commit::{Commit, commit_of};
use crate::model::election::{configuration_of, has_lost_disk};

/// Whether an entry can still be lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// Every later leader has it, unless a disk is lost.
    Safe,
    /// It would be safe, but this run leaves out a rule, has lost a disk, or began in a state that cannot exist.
    NotGuaranteed,
    /// Its index is decided, but a recording does not show how: see [`Commit::Hidden`].
    Hidden,
    /// This node could remove it.
    Rival(Rival),
    /// It is not committed, and not known to be safe.
    Unproven,
}

/// A node that lacks an entry and could still be elected, if all nodes ran and reached each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rival {
    /// The node.
    pub node: NodeId,
    /// Whether it is down at the moment.
    pub is_down: bool,
    /// The other nodes that would vote for it, since their logs are no more up-to-date than its own.
    pub voters: Vec<NodeId>,
}

/// Returns whether this entry of a node's log can still be lost.
pub fn risk(world: &World, node: NodeId, id: EntryId) -> Risk {
    if safe_up_to(world).get(node.0 as usize).is_some_and(|safe| id.index <= *safe) {
        return if keeps_promises(world) { Risk::Safe } else { Risk::NotGuaranteed };
    }
    match (commit_of(world, id), rival(world, id)) {
        (Commit::Hidden, _) => Risk::Hidden,
        (_, Some(rival)) => Risk::Rival(rival),
        (Commit::Committed { .. }, None) => Risk::NotGuaranteed,
        (_, None) => Risk::Unproven,
    }
}

/// Returns the rival with the most up-to-date log, or `None` if no node in its present state could remove this entry.
fn rival(world: &World, id: EntryId) -> Option<Rival> {
    let with_disks = || world.machines().iter().filter(|machine| !has_lost_disk(world, machine));
    let lacks_it = |machine: &&Machine| {
        let log = log_of(machine);
        !log.holds(id) && log.snapshot_id().index < id.index
    };
    let rivals = with_disks().filter(lacks_it).filter_map(|machine| {
        // A candidate counts by the configuration in its own log.
        let (node, last, configuration) =
            (machine.id(), log_of(machine).last(), configuration_of(world, machine));
        let others = with_disks().filter(|other| other.id() != node && log_of(other).last() <= last);
        let voters: Vec<NodeId> = others.map(Machine::id).filter(|id| configuration.is_voter(*id)).collect();
        let wins = configuration.decides(0, |voter| voter == node || voters.contains(&voter));
        (wins && configuration.is_voter(node))
            .then(|| (last, Rival { node, is_down: machine.node().is_none(), voters }))
    });
    rivals.max_by_key(|(last, _)| *last).map(|(_, rival)| rival)
}
