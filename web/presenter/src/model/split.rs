//! The split of the network that one click makes, and whom to ask on each side of a split.

use mini_raft_core::raft::{NodeId, RoleName};
use mini_raft_core::sim::{Machine, World};
use mini_raft_course::what_if::reach::{groups, has_broken_link, reaches_majority, voting_node};

pub fn is_split(world: &World) -> bool {
    has_broken_link(world) && groups(world).len() > 1
}

/// Returns the small side of the split that shows most: the leader in the largest minority. Servers that are down join it
/// first, so that the others can elect a leader. Empty if there is a split already, or only one server.
pub fn small_side(world: &World) -> Vec<u32> {
    let count = world.machines().len() as u32;
    if count < 2 || is_split(world) {
        return Vec::new();
    }
    let first = world.leader().map_or(0, |leader| leader.0);
    // Neighbours on the ring keep their seats.
    let mut side: Vec<u32> = (0..count).map(|step| (first + step) % count).collect();
    side[1..].sort_by_key(|node| voting_node(world, NodeId(*node)).is_some());
    side.truncate(((count as usize - 1) / 2).max(1));
    side
}

/// Returns the leader of the majority, and a running server that is split from it: a leader, if there is one.
pub(crate) fn servers_to_ask(world: &World) -> Option<(NodeId, NodeId)> {
    let running = || world.machines().iter().map(Machine::id).filter_map(|id| voting_node(world, id));
    let leaders = running().filter(|it| it.role() == RoleName::Leader && reaches_majority(world, it.id()));
    let leader = leaders.max_by_key(|it| it.current_term()).filter(|_| has_broken_link(world))?.id();
    let large = groups(world).into_iter().find(|group| group.contains(&leader))?;
    let other =
        running().filter(|it| !large.contains(&it.id())).max_by_key(|it| it.role() == RoleName::Leader)?;
    Some((leader, other.id()))
}
