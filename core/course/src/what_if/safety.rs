//! Which entries are safe: those that [`proven_safe`] finds, and those that are committed.

use mini_raft_protocol::Index;
use mini_raft_sim::cluster::World;
use mini_raft_sim::safe_entries::proven_safe;
use mini_raft_sim::servers::{committed_up_to, log_of};

/// Returns the last safe index in the log of each node, by id. For a crashed node, this is the log on its disk.
pub fn safe_up_to(world: &World) -> Vec<Index> {
    let committed = world.machines().iter().map(|machine| committed_up_to(world, log_of(machine)));
    let proven: Vec<Index> = proven_safe(world).iter().map(|safe| safe.index).collect();
    // A committed entry is safe in every log, even if snapshots hide that the other logs agree. After the loss of a disk,
    // that holds only as far as it is proven for some log.
    let limit = if is_durability_guaranteed(world) {
        world.committed().index
    } else if guarantees_hold(world) {
        committed
            .clone()
            .zip(&proven)
            .map(|(committed, proven)| committed.min(*proven))
            .max()
            .unwrap_or_default()
    } else {
        Index::ZERO
    };
    committed.zip(&proven).map(|(committed, proven)| committed.min(limit).max(*proven)).collect()
}

/// Returns whether Raft's guarantees hold in this run: no rule is left out, and no term of a given entry can be won
/// again.
pub fn guarantees_hold(world: &World) -> bool {
    let setup = world.setup();
    setup.without.is_empty() && setup.initial.term_without_election(setup.nodes).is_none()
}

/// Returns whether committed entries are sure to stay: Raft's guarantees hold, and no disk was lost.
pub fn is_durability_guaranteed(world: &World) -> bool {
    guarantees_hold(world) && world.machines().iter().all(|machine| machine.wipes() == 0)
}

#[cfg(test)]
mod tests;
