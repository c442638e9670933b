//! Whether a cluster survives the loss of any one node, and why not.

use super::ClusterView;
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
    /// This client cannot ask the nodes that could tell.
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
        let is_hidden = self.without_access.iter().any(may_lead) || self.unseen_leader().is_some();
        if is_hidden { ClusterHealth::Unknown } else { ClusterHealth::Down }
    }

    /// A leader that a node follows in the latest term, but that gives this client no status.
    fn unseen_leader(&self) -> Option<&str> {
        let latest = self.undisputed().filter(|it| Some(it.term) == self.term());
        latest.filter_map(|it| it.leader.as_deref()).find(|leader| self.answers().all(|it| it.id != *leader))
    }

    /// What the answers show, if none of them is a leader's.
    pub fn instead_of_leader(&self) -> String {
        let voters = self.best_informed().map_or(&[][..], |it| &it.voters);
        let answering = self.answers().filter(|it| voters.contains(&it.id)).count();
        match self.unseen_leader() {
            Some(leader) => format!("no status of the leader {leader}"),
            None if answering > 0 && answering * 2 >= voters.len() => "nobody leads".to_owned(),
            None => "no leader answers".to_owned(),
        }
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
        let mut warnings = self.misplaced.clone();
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

    fn unguarded_nodes(&self) -> Option<String> {
        let asks = |it: &NodeStatus| {
            it.client_tokens.map(|count| count > 0).or(self.asks_for_token.get(&it.id).copied())
        };
        let refuses_us = self.asks_for_token.iter().any(|(id, asks)| *asks && !self.is_removed(id));
        if !refuses_us && self.answers().all(|it| asks(it) != Some(true)) {
            return None;
        }
        let ids = self.nodes_that(|it| asks(it) == Some(false))?;
        Some(format!("anybody has access through {ids} without a token: give every node --client-token-file"))
    }

    fn nodes_that(&self, is_meant: impl Fn(&NodeStatus) -> bool) -> Option<String> {
        list(self.answers().filter(|it| is_meant(it)).map(|it| it.id.as_str()))
    }
}

/// `None` if there are no ids.
fn list<'a>(ids: impl Iterator<Item = &'a str>) -> Option<String> {
    Some(ids.collect::<Vec<_>>().join(", ")).filter(|ids| !ids.is_empty())
}
