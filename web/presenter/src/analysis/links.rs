//! What keeps servers apart: links that are cut, and links that lose every message.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::World;
use mini_raft_sim::servers::groups;

pub(crate) fn has_cuts(world: &World) -> bool {
    world.network().links().any(|(_, _, link)| link.cut)
}

/// Whether a link loses every message. Healing does not change that.
pub(crate) fn has_total_loss(world: &World) -> bool {
    world.network().links().any(|(_, _, link)| link.loss >= 1.0)
}

/// Returns the servers that cuts have put on another side than this one.
pub(crate) fn beyond_split(world: &World, id: NodeId) -> Vec<NodeId> {
    let network = world.network();
    let others = groups(world).into_iter().filter(|group| !group.contains(&id)).flatten();
    others.filter(|other| network.is_cut(id, *other) || network.is_cut(*other, id)).collect()
}
