//! Tells the cluster at the user's URLs from *strangers*: nodes of other clusters, which say nothing about this one.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;

use super::{ClusterView, NoStatus, NodeAnswer, ask};
use crate::client::{Http, NodeStatus, NodeUrl, ReportedPeer};

impl ClusterView {
    /// An empty view that will not ask at these URLs, whose processes do not use the cluster's directory.
    pub fn avoiding(taken: Vec<NodeUrl>) -> ClusterView {
        ClusterView { taken, ..ClusterView::default() }
    }

    /// Asks these nodes, the other members, and whoever answers at the URLs that the user has `given`.
    #[must_use]
    pub async fn with_cluster(
        mut self,
        http: &Http,
        nodes: &[ReportedPeer],
        given: &[NodeUrl],
        within: Duration,
    ) -> ClusterView {
        self.given = given.to_vec();
        self.add(http, nodes, within).await;
        self.ask_others(http, given, within).await;
        let at_given = given.iter().filter_map(|url| self.answers_by_url().find(|(at, _)| *at == url));
        let own = representative(at_given).or_else(|| representative(self.answers_by_url()));
        let Some(own) = own.map(|(_, status)| status.clone()) else { return self };
        self.keep_to_cluster_of(&own);
        self = self.with_other_members(http, within).await;
        self.keep_to_cluster_of(&own);

        // Without an identity, only a second leader shows a second cluster.
        let direct = self
            .answers_by_url()
            .filter(|(url, it)| !http.is_proxy(url) && !are_of_different_clusters(it, &own));
        let known = self.leader().and_then(|it| it.leader_url.as_ref());
        let leaders = direct.filter_map(|(_, it)| it.leader_url.clone());
        let leaders: Vec<NodeUrl> = leaders.filter(|url| known.is_some_and(|known| known != url)).collect();
        self.ask_others(http, &leaders, within).await;
        self
    }

    /// The answers that come from another cluster.
    pub fn strangers(&self) -> impl Iterator<Item = &NodeAnswer> {
        let is_stranger = |other: &NodeStatus| self.answers().any(|it| are_of_different_clusters(it, other));
        self.others.iter().filter(move |other| other.status.as_ref().is_ok_and(is_stranger))
    }

    /// Whether a process that is no part of this cluster runs at this URL.
    pub fn has_stranger_at(&self, url: &NodeUrl) -> bool {
        self.taken.contains(url) || self.strangers().any(|it| it.node.url == *url)
    }

    /// Whether a stranger or another member runs at the URL of a node that has not answered.
    pub fn has_another_at(&self, url: &NodeUrl) -> bool {
        self.taken.contains(url) || self.others.iter().any(|it| it.node.url == *url && it.status.is_ok())
    }

    fn answers_by_url(&self) -> impl Iterator<Item = (&NodeUrl, &NodeStatus)> {
        self.nodes.iter().chain(&self.others).filter_map(|it| Some((&it.node.url, it.status.as_ref().ok()?)))
    }

    /// Sets the answers of strangers aside. A node without an answer at its address gets the one from a given URL.
    fn keep_to_cluster_of(&mut self, own: &NodeStatus) {
        for answer in &mut self.nodes {
            let ReportedPeer { id, url } = answer.node.clone();
            if let Ok(status) = &answer.status
                && are_of_different_clusters(status, own)
            {
                let conflict = status.conflict.as_ref().map(|it| format!(": {it}")).unwrap_or_default();
                self.others.push(answer.clone());
                answer.status = Err(format!("a node of another cluster answers at {url}{conflict}"));
            }
            let is_meant = |it: &NodeStatus| it.id == id && !are_of_different_clusters(it, own);
            let mut given = self.others.iter().filter(|it| self.given.contains(&it.node.url));
            if let Err(why) = &answer.status
                && let Some(found) = given.find(|it| it.status.as_ref().is_ok_and(is_meant))
            {
                self.misplaced.push(format!(
                    "{id} answers at {}, but not at its advertised URL: {why}",
                    found.node.url
                ));
                (answer.node.url, answer.status) = (found.node.url.clone(), found.status.clone());
            }
        }
    }

    async fn ask_others(&mut self, http: &Http, urls: &[NodeUrl], within: Duration) {
        let mut new: Vec<&NodeUrl> = Vec::new();
        for url in urls {
            if !new.contains(&url) && self.nodes.iter().chain(&self.others).all(|it| it.node.url != *url) {
                new.push(url);
            }
        }
        let answers =
            join_all(new.iter().map(|url| ask::<NodeStatus>(http, url, "/v1/status", within))).await;
        for (url, answer) in new.into_iter().zip(answers) {
            if let Err(why @ (NoStatus::Unauthorized(_) | NoStatus::Mistrusted(_))) = &answer {
                self.failed_checks
                    .push(format!("a node that may belong to another cluster runs at {url}: {why}"));
                continue;
            }
            let status = answer.map_err(|why| why.to_string());
            let id = status.as_ref().map(|it| it.id.clone()).unwrap_or_default();
            self.others.push(NodeAnswer { node: ReportedPeer { id, url: url.clone() }, status });
        }
    }

    pub(super) fn different_clusters(&self) -> Option<String> {
        // The machine of a removed node is free for other uses, unless clients are still sent there.
        let is_free = |url: &NodeUrl| {
            !self.given.contains(url)
                && self.nodes.iter().any(|it| it.node.url == *url && self.is_removed(&it.node.id))
        };
        let others = self
            .strangers()
            .filter(|it| !is_free(&it.node.url))
            .filter_map(|it| Some((it.node.url.as_str(), it.status.as_ref().ok()?)));
        let all: Vec<_> = self.answers().map(|it| (it.id.as_str(), it)).chain(others).collect();
        all.iter().find(|(_, one)| all.iter().any(|(_, other)| are_of_different_clusters(one, other)))?;
        let has_one_name = all.iter().all(|(_, it)| it.cluster == all[0].1.cluster);
        let has_one_identity = all.iter().all(|(_, it)| it.identity == all[0].1.identity);
        let has_one_branch = all.iter().all(|(_, it)| it.branch == all[0].1.branch);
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
        let has_own_address = |it: &NodeAnswer| {
            self.nodes.iter().all(|own| own.node.url != it.node.url || self.is_removed(&own.node.id))
        };
        let is_only_given = self.strangers().any(|it| self.given.contains(&it.node.url))
            && self.strangers().all(has_own_address);
        let mend = if is_only_given {
            "name only one of them in --url"
        } else if has_one_name && !has_one_branch {
            "their --peers differ, so restart all with one list, and let a node that is still refused join with an \
             empty directory. If some are copies, stop those"
        } else {
            "stop the wrong ones"
        };
        Some(format!(
            "these nodes belong to different clusters ({}): {mend}, or clients may write to both",
            each.join("; ")
        ))
    }
}

/// The answer that stands for the cluster. Of several clusters, it is the one with the most answers, or else the first.
pub(super) fn representative<'a>(
    answers: impl Iterator<Item = (&'a NodeUrl, &'a NodeStatus)>,
) -> Option<(&'a NodeUrl, &'a NodeStatus)> {
    let answers = Vec::from_iter(answers);
    answers.iter().copied().min_by_key(|(_, one)| {
        let fellows = answers.iter().filter(|(_, other)| !are_of_different_clusters(one, other)).count();
        (one.conflict.is_some(), Reverse(fellows), one.identity.is_none())
    })
}

fn are_of_different_clusters(one: &NodeStatus, other: &NodeStatus) -> bool {
    if one.cluster != other.cluster {
        return true;
    }
    if one.branch != other.branch && one.last_index > 0 && other.last_index > 0 {
        return true;
    }
    let are_two_leaders = one.is_leader() && other.is_leader() && one.leader_url != other.leader_url;
    if let (Some(first), Some(second)) = (&one.identity, &other.identity) {
        // A copy of a directory has the identity of its original. But no cluster has a node twice, or two leaders in a
        // term.
        let own_url = |it: &NodeStatus| Some(it.peers.iter().find(|peer| peer.id == it.id)?.url.clone());
        let runs_twice =
            one.id == other.id && own_url(one).zip(own_url(other)).is_some_and(|(here, there)| here != there);
        return first != second
            || runs_twice
            || are_two_leaders && (one.id == other.id || one.term == other.term);
    }
    // Older versions have no identity. A deposed leader is still known to its successor, and has a lower term.
    let knows = |one: &NodeStatus, other: &NodeStatus| {
        one.term > other.term && one.members().contains(other.id.as_str()) && one.id != other.id
    };
    are_two_leaders && !knows(one, other) && !knows(other, one)
}
