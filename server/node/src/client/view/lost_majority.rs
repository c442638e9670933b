//! Whether so many voters have lost their disks that no leader can come any more, and the way out.
//!
//! A node that lost its disk does not vote until a leader has admitted it again. So waiting does not help, and neither
//! does a restart or `members --add`.

use super::ClusterView;
use crate::client::{NodeStatus, NodeUrl};

/// What is left of a cluster in which half of the voters have lost their disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LostMajority {
    /// All nodes answer, and one has a log. Its voters may still be out of date.
    DataLeft,
    /// All nodes answer, and none has a log.
    NoData,
    /// The nodes that do not answer may have the only data, or know of further voters.
    Unproven,
}

impl LostMajority {
    /// Explains it to users, with what they can do and what that loses.
    pub fn advice(self) -> &'static str {
        match self {
            LostMajority::DataLeft => {
                "so many nodes have lost their disks that the others are not a majority. Unless the cluster has \
                 voters that these nodes do not know, nobody can be elected any more. Do not empty any data \
                 directory. First check that each disk is mounted, start every node that still has its disk, and \
                 ask again. If nobody leads even then, stop all nodes, and let `mini-raft recover` make a new \
                 cluster from the directory of a survivor, as docs/operations.md says under \"If a majority of the \
                 disks is lost\". That loses every write which that survivor lacks"
            }
            LostMajority::NoData => {
                "so many nodes have lost their disks that the others are not a majority, and nobody can be elected \
                 any more. No node has any data. Stop all nodes, move all their data directories aside, and only \
                 then start them again as at their first start. The new cluster is empty, which loses nothing if \
                 this one never took a write. If it did, find its disks or a backup instead, as docs/operations.md \
                 says under \"If a majority of the disks is lost\""
            }
            LostMajority::Unproven => {
                "at least half of the voters that these nodes know have lost their disks. Unless the cluster has \
                 other voters, nobody can be elected any more. Do not empty any data directory. Check that each \
                 disk is mounted, start the nodes that do not answer, and ask again. If they are gone for good, \
                 follow docs/operations.md under \"If a majority of the disks is lost\""
            }
        }
    }
}

impl ClusterView {
    /// `None` unless the answers show that the voters with intact disks are not a majority.
    pub fn lost_majority(&self) -> Option<LostMajority> {
        if self.answers().any(|status| status.leader.is_some()) {
            return None;
        }
        let sources = self.may_know_the_voters();
        // During a change of the members, an election needs a majority of the outgoing voters too.
        let mut majorities = sources.iter().flat_map(|source| [&source.voters, &source.outgoing]);
        if !majorities.any(|voters| self.have_half_lost_their_disks(voters)) {
            return None;
        }
        let asked = self.nodes.iter().map(|answer| answer.node.id.as_str());
        let members = sources.iter().flat_map(|source| source.members());
        let are_all_known = asked.chain(members).all(|id| self.has_reported_its_log(id));
        if !are_all_known || !self.given.iter().all(|url| self.is_accounted_for(url)) {
            return Some(LostMajority::Unproven);
        }
        let has_data = self.answers().any(|status| status.last_index > 0);
        Some(if has_data { LostMajority::DataLeft } else { LostMajority::NoData })
    }

    /// The nodes whose voters may be the latest. A status does not show which log is the newest: the longest may be that
    /// of a deposed leader, and a crash sets the commit index back.
    fn may_know_the_voters(&self) -> Vec<&NodeStatus> {
        let with_voters = self.answers().filter(|status| !status.voters.is_empty());
        // Without a log, a node knows only the voters of `--peers`, which may be out of date.
        let (survivors, others): (Vec<_>, Vec<_>) = with_voters.partition(|status| is_survivor(status));
        if survivors.is_empty() { others } else { survivors }
    }

    fn have_half_lost_their_disks(&self, voters: &[String]) -> bool {
        let lost = voters.iter().filter(|id| self.is_lost_voter(id)).count();
        lost > 0 && lost * 2 >= voters.len()
    }

    /// A node that is joining does not count: a leader has made it a learner, which the voters may not show yet.
    fn is_lost_voter(&self, id: &str) -> bool {
        self.waits_to_join(id)
            || self.answers().any(|status| status.id == id && status.forgetful && !status.joining)
    }

    /// Whether a node with an empty directory and `--join` runs at the address of this member.
    fn waits_to_join(&self, id: &str) -> bool {
        self.node(id).is_some_and(|answer| self.waiting_to_join.contains(&answer.node.url))
    }

    /// A node that is still loading reports an empty log, whatever its disk holds.
    fn has_reported_its_log(&self, id: &str) -> bool {
        self.waits_to_join(id) || self.answers().any(|status| status.id == id && status.loading.is_none())
    }

    /// Whether the node at this URL is empty, or is one of those whose logs are known. Any other may be a voter that was
    /// added while they were down.
    fn is_accounted_for(&self, url: &NodeUrl) -> bool {
        self.waiting_to_join.contains(url)
            || self.answers_by_url().any(|(at, status)| at == url && self.has_reported_its_log(&status.id))
    }
}

/// Whether this node has a log, and the disk on which it has acknowledged it.
fn is_survivor(status: &NodeStatus) -> bool {
    !status.forgetful && status.last_index > 0
}
