//! The split of the network that one click makes.

use crate::sort::sort_by_key;
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::World;
use mini_raft_sim::servers::{groups, has_broken_link, voting_node};

fn is_split(world: &World) -> bool {
    has_broken_link(world) && groups(world).len() > 1
}

/// Returns the small side of the split that shows most: the leader in the largest minority. Servers that are down join it
/// first, so that the others can elect a leader. Empty if there is a split already, or only one server.
pub fn small_side(world: &World) -> Vec<u32> {
    let count = world.machines().len() as u32;
    if count < 2 || is_split(world) {
        return Vec::new();
    }
    let leader = world.leader().map_or(0, |leader| leader.0);
    let size = ((count - 1) / 2).max(1);
    // Neighbours on the ring keep their seats. Those on its left or its right half have a client's corner on their side.
    let first = if leader > count / 2 { count - size } else { leader.min(1) };
    let mut side: Vec<u32> = (0..count).map(|step| (first + step) % count).collect();
    // `false` sorts first: the leader, then the servers that cannot vote, then the rest in the order of the ring.
    sort_by_key(&mut side, |node| (*node != leader, voting_node(world, NodeId(*node)).is_some()));
    side.truncate(size as usize);
    side
}
