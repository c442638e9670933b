//! Whether a server belongs to the cluster, and whether it votes.

use mini_raft_protocol::{Node, NodeId, RoleName, Switchable};
use mini_raft_sim::cluster::{Machine, World};

use super::member_change::leads_change;
use super::servers;

/// The membership of a node in the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MemberKind {
    /// Votes, and counts towards a quorum.
    #[default]
    Voter,
    /// Receives the log, but does not count towards a quorum.
    Learner,
    /// Does not belong to the cluster.
    Outside,
    /// Receives the log, but has no vote: it has lost its disk, and no longer knows for whom it voted.
    Forgetful,
}

/// Returns the membership of a node, according to the leader's configuration, or to its own while nobody leads.
pub(crate) fn member(world: &World, id: NodeId) -> MemberKind {
    let node = world.machine(id).and_then(Machine::node);
    // What the node is if it turns out to be a voter. `forgets` says that it has lost its disk.
    let voter = match node.and_then(Node::forgets) {
        Some(_) => MemberKind::Forgetful,
        None => MemberKind::Voter,
    };
    let own = node.filter(|node| node.forgets().is_none() && world.record().is_none());
    let Some(configuration) = world.leading().or(own).map(Node::configuration) else { return voter };
    if configuration.is_voter(id) || node.is_some_and(|node| is_new_voter_of_its_leader(world, node)) {
        voter
    } else if configuration.learners().contains(&id) {
        MemberKind::Learner
    } else {
        MemberKind::Outside
    }
}

/// Whether a server is not a member and knows it, so that its timer starts no election. A removed server that has
/// missed its removal still asks for votes. A recording does not prove what a server knows.
pub(crate) fn is_idle_outsider(world: &World, node: &Node<Switchable>) -> bool {
    world.record().is_none()
        && node.role() == RoleName::Follower
        && !node.may_campaign()
        && member(world, node.id()) == MemberKind::Outside
}

/// Whether the leader of a node's own term counts it as a new voter. A later leader may know nothing of that change.
fn is_new_voter_of_its_leader(world: &World, node: &Node<Switchable>) -> bool {
    let leader =
        servers(world).find(|other| leads_change(other) && other.current_term() == node.current_term());
    let Some(joint) = leader.map(Node::configuration) else { return false };
    joint.voters().contains(&node.id()) && !joint.outgoing().contains(&node.id())
}
