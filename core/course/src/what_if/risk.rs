//! Finds out whether an entry can still be lost, and which node could remove it.

use mini_raft_protocol::{EntryId, NodeId, Rule};
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::safe_entries::{is_elected, is_up_to_date};
use mini_raft_sim::servers::{configuration_of, has_lost_disk, is_committed, log_of};

use super::safety::{guarantees_hold, is_durability_guaranteed, log_guarantees_hold, safe_up_to};

/// Whether an entry can still be lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// Every later leader has it, unless a disk is lost.
    Safe,
    /// It would be safe, but this run leaves out a rule, has lost a disk, or began in a state that cannot exist.
    NotGuaranteed,
    /// Its index is decided, but a recording does not show how.
    Hidden,
    /// This node could remove it.
    Rival(Rival),
    /// No node could remove it as the logs are, but one could after crashes or another leader.
    Unproven,
    /// It is not known to be safe, but may be: the nodes use different configurations, or Raft guarantees nothing.
    Undecided,
}

/// A node that lacks an entry and could still be elected, if all nodes ran and reached each other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rival {
    pub node: NodeId,
    /// Whether it is down at the moment.
    pub is_down: bool,
    /// The other nodes that would vote for it.
    pub voters: Vec<NodeId>,
}

/// Returns whether this entry of a node's log can still be lost.
///
/// A *rival* is a node that lacks the entry and could still be elected. Raft's guarantees hold unless the run
/// leaves out a rule or begins in an impossible state.
pub fn risk(world: &World, node: NodeId, id: EntryId) -> Risk {
    if safe_up_to(world).get(node.0 as usize).is_some_and(|safe| id.index <= *safe) {
        return if log_guarantees_hold(world) { Risk::Safe } else { Risk::NotGuaranteed };
    }
    let is_committed = is_committed(world, id);
    let is_in_a_snapshot =
        world.machines().iter().any(|machine| log_of(machine).snapshot_id().index >= id.index);
    if is_in_a_snapshot && !is_committed && world.committed_term_at(id.index).is_none() {
        // A snapshot proves that some entry is committed at this index, but not which one.
        Risk::Hidden
    } else if let Some(rival) = rival(world, id)
        && (guarantees_hold(world) || can_repair(world, rival.node))
    {
        Risk::Rival(rival)
    } else if is_committed {
        // A committed entry would have been found safe above, unless the guarantees do not apply to it.
        Risk::NotGuaranteed
    } else if members_differ(world) || !is_durability_guaranteed(world) {
        Risk::Undecided
    } else {
        Risk::Unproven
    }
}

/// Whether a new leader could surely make the other logs like its own. Where Raft is broken, it may lack what their
/// snapshots hold, or share its term with another leader, so that nobody sees a conflict.
fn can_repair(world: &World, leader: NodeId) -> bool {
    let Some(machine) = world.machine(leader) else { return false };
    let log = log_of(machine);
    let mut snapshots = world.machines().iter().map(|other| log_of(other).snapshot_id());
    !world.setup().without.contains(&Rule::ElectionMajority)
        && snapshots.all(|last| last.index <= log.snapshot_id().index || log.holds(last))
}

fn members_differ(world: &World) -> bool {
    world
        .machines()
        .windows(2)
        .any(|pair| configuration_of(world, &pair[0]) != configuration_of(world, &pair[1]))
}

/// Returns the rival with the most up-to-date log, or `None` if no node in its present state could remove this entry.
fn rival(world: &World, id: EntryId) -> Option<Rival> {
    let candidates = machines_with_disks(world).filter(|machine| lacks(machine, id));
    let rivals = candidates.filter_map(|machine| Some((log_of(machine).last(), as_rival(world, machine)?)));
    rivals.max_by_key(|(last, _)| *last).map(|(_, rival)| rival)
}

/// Returns this node with its voters, if it would be elected with all nodes running and connected.
fn as_rival(world: &World, machine: &Machine) -> Option<Rival> {
    let node = machine.id();
    let last = log_of(machine).last();
    // A candidate counts by the configuration in its own log.
    let configuration = configuration_of(world, machine);
    if !configuration.is_voter(node) {
        return None;
    }
    let voters: Vec<NodeId> = machines_with_disks(world)
        .filter(|other| is_up_to_date(world.setup(), last, log_of(other).last()))
        .map(Machine::id)
        .filter(|id| *id != node && configuration.is_voter(*id))
        .collect();
    let wins = is_elected(world.setup(), &configuration, &|voter| voter == node || voters.contains(&voter));
    wins.then(|| Rival { node, is_down: machine.node().is_none(), voters })
}

fn machines_with_disks(world: &World) -> impl Iterator<Item = &Machine> {
    world.machines().iter().filter(|machine| !has_lost_disk(world, machine))
}

/// Whether this entry is neither in a node's log nor covered by its snapshot.
pub(super) fn lacks(machine: &Machine, id: EntryId) -> bool {
    let log = log_of(machine);
    !log.holds(id) && log.snapshot_id().index < id.index
}
