//! Who reaches whom. A link that loses every message is as broken as one that is cut.

use mini_raft_protocol::{Node, NodeId, Switchable};

use crate::cluster::{Machine, Status, World};

/// Whether the link from one node to another delivers any messages.
pub fn works(world: &World, from: NodeId, to: NodeId) -> bool {
    world.network().link(from, to).is_some_and(|link| !link.cut && link.loss < 1.0)
}

/// Whether some link delivers nothing.
pub fn has_broken_link(world: &World) -> bool {
    world.network().links().any(|(from, to, _)| !works(world, from, to))
}

/// Whether the links between two nodes work in both directions. A node is connected to itself.
pub fn are_connected(world: &World, one: NodeId, other: NodeId) -> bool {
    one == other || (works(world, one, other) && works(world, other, one))
}

/// Returns the groups of nodes that are connected, directly or through others, by id. Without a partition, there is one.
pub fn groups(world: &World) -> Vec<Vec<NodeId>> {
    let mut groups: Vec<Vec<NodeId>> = Vec::new();
    let mut ungrouped: Vec<NodeId> = world.machines().iter().map(Machine::id).collect();
    while !ungrouped.is_empty() {
        // A group begins with the lowest node that is left. Each member brings in those that it is connected to.
        let mut group = vec![ungrouped.remove(0)];
        let mut visited = 0;
        while let Some(&member) = group.get(visited) {
            group.extend(ungrouped.extract_if(.., |other| are_connected(world, member, *other)));
            visited += 1;
        }
        let by_id = world.machines().iter().map(Machine::id).filter(|id| group.contains(id));
        groups.push(by_id.collect());
    }
    groups
}

/// Returns the node with this id, if it runs and has not lost its disk.
pub fn voting_node(world: &World, id: NodeId) -> Option<&Node<Switchable>> {
    let machine = world.machine(id).filter(|machine| machine.status() == Status::Running)?;
    machine.node().filter(|node| node.forgets().is_none())
}

/// Whether a node can get an answer that counts from this voter, which may be the node itself.
pub fn reaches(world: &World, node: NodeId, voter: NodeId) -> bool {
    voting_node(world, voter).is_some() && are_connected(world, node, voter)
}

/// Whether a node runs, and [`reaches`] a majority of the voters that it counts.
pub fn reaches_majority(world: &World, id: NodeId) -> bool {
    voting_node(world, id)
        .is_some_and(|node| node.quorum_configuration().decides(0, |voter| reaches(world, id, voter)))
}
