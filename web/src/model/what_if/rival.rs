//! Finds a node that could remove an entry: the node lacks the entry and could be elected.

use mini_raft_core::raft::{EntryId, NodeId};
use mini_raft_core::sim::{Machine, World};
use mini_raft_course::what_if::logs::{log_of, running};

use crate::model::election::has_lost_disk;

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

/// Returns the rival with the most up-to-date log, or `None` if no node in its present state could remove this entry.
pub fn rival(world: &World, id: EntryId) -> Option<Rival> {
    let latest = running(world).max_by_key(|node| node.configuration_index())?;
    let configuration = latest.configuration();
    let may_vote =
        |machine: &&Machine| configuration.is_voter(machine.id()) && !has_lost_disk(world, machine);
    let lacks_it = |machine: &&Machine| {
        let log = log_of(machine);
        !log.holds(id) && log.snapshot_id().index < id.index
    };
    let voters = || world.machines().iter().filter(may_vote);
    let rivals = voters().filter(lacks_it).filter_map(|machine| {
        let (node, last) = (machine.id(), log_of(machine).last());
        let others = voters().filter(|other| other.id() != node && log_of(other).last() <= last);
        let voters: Vec<NodeId> = others.map(Machine::id).collect();
        let wins = configuration.decides(0, |voter| voter == node || voters.contains(&voter));
        wins.then(|| (last, Rival { node, is_down: machine.node().is_none(), voters }))
    });
    rivals.max_by_key(|(last, _)| *last).map(|(_, rival)| rival)
}
