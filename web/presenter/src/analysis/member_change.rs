//! The latest change of the voters: who they were, who they become, and whose majorities a decision needs (§6).

use std::collections::BTreeSet;

use mini_raft_protocol::{Configuration, Node, NodeId, Payload, RoleName, Switchable};
use mini_raft_sim::servers::committed_up_to;

use super::{Analysis, servers};

/// A change, as the log of one server has it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct MemberChange {
    /// That server.
    pub(crate) seen_by: NodeId,
    pub(crate) old: Vec<NodeId>,
    pub(crate) new: Vec<NodeId>,
    /// The members that are in neither group.
    pub(crate) learners: Vec<NodeId>,
    /// The former voters whose removal is committed, by this change or an earlier one.
    pub(crate) removed: Vec<NodeId>,
    pub(crate) phase: Phase,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Phase {
    /// The server leads, and counts who has confirmed the joint configuration.
    Counting,
    /// The server would need both majorities, but does not lead. Others may lack the change.
    Joint,
    /// The server counts only the new voters. That is not committed, so others may still need the old ones.
    Ending,
    /// Only the new voters count.
    Over,
}

impl Analysis<'_> {
    /// Returns the change that a leader is making, even a deposed one, or else the last one in the most up-to-date log.
    pub(crate) fn member_change(self) -> Option<MemberChange> {
        let node = servers(self.world).max_by_key(|node| (leads_change(node), node.log().last()))?;
        let joint = joint_configurations(node).last()?;
        let current = node.configuration();
        Some(MemberChange {
            seen_by: node.id(),
            old: joint.outgoing().to_vec(),
            new: current.voters().to_vec(),
            learners: current.learners().iter().copied().filter(|id| !current.is_voter(*id)).collect(),
            removed: self.removed(node),
            phase: self.phase(node)?,
        })
    }

    fn removed(self, node: &Node<Switchable>) -> Vec<NodeId> {
        let mut members = node.configuration().members();
        if node.configuration_index() > committed_up_to(self.world, node.log()) {
            members.extend(node.applied_configuration().members());
        }
        let former: BTreeSet<NodeId> =
            joint_configurations(node).flat_map(Configuration::outgoing).copied().collect();
        former.into_iter().filter(|id| !members.contains(id)).collect()
    }

    /// `None` if the run leaves out the rule that a joint configuration needs both majorities.
    fn phase(self, node: &Node<Switchable>) -> Option<Phase> {
        if !node.configuration().is_joint() {
            let is_committed = node.configuration_index() <= committed_up_to(self.world, node.log());
            return Some(if is_committed { Phase::Over } else { Phase::Ending });
        }
        let phase = if leads_change(node) { Phase::Counting } else { Phase::Joint };
        node.quorum_configuration().is_joint().then_some(phase)
    }
}

pub(super) fn leads_change(node: &Node<Switchable>) -> bool {
    node.role() == RoleName::Leader && node.configuration().is_joint()
}

/// Returns the joint configurations that a server still has, the oldest first. The present one may be in its snapshot.
fn joint_configurations(node: &Node<Switchable>) -> impl Iterator<Item = &Configuration> {
    let log = node.log();
    let in_entries = log.iter_from(log.first_index()).filter_map(|entry| match &entry.payload {
        Payload::Configuration(configuration) => Some(&**configuration),
        _ => None,
    });
    in_entries.chain([node.configuration()]).filter(|configuration| configuration.is_joint())
}
