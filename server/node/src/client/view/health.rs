//! Whether a cluster survives the loss of any one node, and why not.

use std::collections::BTreeMap;

use super::{ClusterView, NodeAnswer};
use crate::client::NodeStatus;

/// The verdict on a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterHealth {
    /// It has a leader that is ready, and no [faults](ClusterView::faults).
    Healthy,
    /// It has a leader that is ready, and faults.
    Degraded,
    /// No leader that is ready has answered.
    Down,
    /// This client has no access to the nodes that could tell.
    Unknown,
}

impl ClusterHealth {
    /// The name that users see.
    pub fn name(self) -> &'static str {
        match self {
            ClusterHealth::Healthy => "healthy",
            ClusterHealth::Degraded => "degraded",
            ClusterHealth::Down => "down",
            ClusterHealth::Unknown => "unknown",
        }
    }
}

impl ClusterView {
    /// The verdict. It covers the links between the nodes only if the view is [`checked`](Self::checked).
    pub fn health(&self) -> ClusterHealth {
        if self.has_ready_leader() {
            return if self.faults().is_empty() { ClusterHealth::Healthy } else { ClusterHealth::Degraded };
        }
        let may_lead = |id: &String| {
            self.answers().next().is_none() || self.answers().any(|it| it.leader.as_ref() == Some(id))
        };
        if self.without_access.iter().any(may_lead) { ClusterHealth::Unknown } else { ClusterHealth::Down }
    }

    /// Whether the voters are so many that all but one are a majority.
    pub fn can_spare_a_node(&self) -> bool {
        self.leader().is_some_and(|leader| leader.voters.len() >= 3)
    }

    /// What keeps the cluster from being healthy, besides a missing leader.
    pub fn faults(&self) -> Vec<String> {
        let mut faults: Vec<String> = self.answers().filter_map(|it| self.fault_of(it)).collect();
        if let Some(leader) = self.leader() {
            let is_silent = |id: &&str| self.node(id).is_none_or(|node| node.status.is_err());
            let silent = list(leader.members().into_iter().filter(is_silent));
            faults.extend(silent.map(|ids| format!("there is no status of {ids}")));
            if !leader.outgoing.is_empty() {
                faults.push("a change of the members is in progress".to_owned());
            }
        }
        faults.extend(self.different_clusters());
        faults.extend(self.unguarded_nodes());
        faults.extend(self.failed_checks.iter().cloned());
        faults
    }

    /// What an operator should know even of a healthy cluster.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        if self.leader().is_some() && !self.can_spare_a_node() {
            warnings.push("with fewer than three voters, the cluster can spare none".to_owned());
        }
        for status in self.answers() {
            warnings.extend(status.expiring.iter().map(|what| format!("{}: {what}", status.id)));
        }
        warnings.extend(self.nodes_that(|it| it.client_tokens == Some(2)).map(|ids| {
            format!("two client tokens are valid at {ids}: remove the old one when all nodes and clients have the new")
        }));
        warnings.extend(self.nodes_that(|it| it.client_tokens.is_none()).map(|ids| {
            format!("not checked, because of an older version: whom {ids} can reach, and the dates of certificates")
        }));
        let closed = list(self.without_access.iter().map(String::as_str));
        warnings.extend(closed.map(|ids| format!("not checked, because this client has no access: {ids}")));
        let silent = self.others.iter().filter_map(|other| other.status.as_ref().err());
        warnings.extend(silent.map(|why| format!("not checked for another cluster: {why}")));
        warnings
    }

    /// The answers at [other URLs](Self::with_other_urls) that come from another cluster.
    pub fn strangers(&self) -> impl Iterator<Item = &NodeAnswer> {
        let is_stranger = |other: &NodeStatus| self.answers().any(|it| are_of_different_clusters(it, other));
        self.others.iter().filter(move |other| other.status.as_ref().is_ok_and(is_stranger))
    }

    /// The gravest fault that a node reports of itself.
    pub(super) fn fault_of(&self, status: &NodeStatus) -> Option<String> {
        let id = &status.id;
        if let Some(why) = status.contradiction.as_ref().or(status.conflict.as_ref()) {
            return Some(format!("{id}: {why}"));
        }
        if self.leader().is_some() && !self.is_member(id) && !status.forgetful {
            return None;
        }
        Some(match status {
            NodeStatus { expired: Some(what), .. } => format!("{id}: {what}"),
            NodeStatus { disk_full: true, .. } => {
                format!("the disk of {id} is full: the node stores no new entries until there is room")
            }
            NodeStatus { loading: Some(loading), .. } => format!("{id} is {}", loading.in_words()),
            NodeStatus { stopping: true, .. } => format!("{id} is about to end"),
            NodeStatus { forgetful: true, .. } => {
                format!("{id} does not count until a leader has admitted it")
            }
            _ if self.leader().is_some() && !self.follows(status) => {
                format!("{id} does not follow the leader")
            }
            _ => return None,
        })
    }

    fn different_clusters(&self) -> Option<String> {
        let others = self.strangers().filter_map(|it| Some((it.node.url.as_str(), it.status.as_ref().ok()?)));
        let all: Vec<_> = self.answers().map(|it| (it.id.as_str(), it)).chain(others).collect();
        all.iter().find(|(_, one)| all.iter().any(|(_, other)| are_of_different_clusters(one, other)))?;
        let has_one_name = all.iter().all(|(_, it)| it.cluster == all[0].1.cluster);
        let has_one_identity = all.iter().all(|(_, it)| it.identity == all[0].1.identity);
        let mut clusters = BTreeMap::<_, Vec<_>>::new();
        for (node, status) in all {
            let name = match (&status.identity, &status.leader_url) {
                (Some(identity), _) if has_one_name && !has_one_identity => format!("identity {identity}"),
                (_, Some(leader)) if has_one_name => format!("led by {leader}"),
                _ => status.cluster.clone(),
            };
            clusters.entry(name).or_default().push(node);
        }
        let each: Vec<_> =
            clusters.iter().map(|(name, nodes)| format!("{name}: {}", nodes.join(", "))).collect();
        Some(format!(
            "these nodes belong to different clusters ({}): stop the wrong ones, or clients may write to them",
            each.join("; ")
        ))
    }

    fn unguarded_nodes(&self) -> Option<String> {
        let asks = |it: &NodeStatus| self.asks_for_token.get(&it.id).copied();
        self.asks_for_token.values().find(|asks| **asks)?;
        let ids = self.nodes_that(|it| asks(it) == Some(false))?;
        Some(format!("anybody has access through {ids} without a token: give every node --client-token-file"))
    }

    fn nodes_that(&self, is_meant: impl Fn(&NodeStatus) -> bool) -> Option<String> {
        list(self.answers().filter(|it| is_meant(it)).map(|it| it.id.as_str()))
    }
}

fn are_of_different_clusters(one: &NodeStatus, other: &NodeStatus) -> bool {
    if one.cluster != other.cluster {
        return true;
    }
    let are_two_leaders = one.is_leader() && other.is_leader() && one.leader_url != other.leader_url;
    if let (Some(first), Some(second)) = (&one.identity, &other.identity) {
        // A copy of a directory has the identity of its original. But no cluster has a leader twice, or two in a term.
        return first != second || are_two_leaders && (one.id == other.id || one.term == other.term);
    }
    // Older versions have no identity. A deposed leader is still known to its successor, and has a lower term.
    let knows = |one: &NodeStatus, other: &NodeStatus| {
        one.term > other.term && one.members().contains(other.id.as_str()) && one.id != other.id
    };
    are_two_leaders && !knows(one, other) && !knows(other, one)
}

/// `None` if there are no ids.
fn list<'a>(ids: impl Iterator<Item = &'a str>) -> Option<String> {
    Some(ids.collect::<Vec<_>>().join(", ")).filter(|ids| !ids.is_empty())
}
