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
    /// All nodes answer, none has a log, and one of them still has its first disk.
    NoData,
    /// Nodes that do not answer, or that were not asked, may have the only data, or know of further voters.
    Unproven,
}

/// A node with `--join` on an empty mount point retires its real disk as soon as there is a leader again.
const KEEP_THE_DISKS: &str = "Do not empty any data directory. If disks are merely not mounted, stop all of their \
    nodes before you mount the first one";

impl LostMajority {
    /// Explains it to users, with what they can do and what that loses.
    pub fn advice(self) -> String {
        match self {
            LostMajority::DataLeft => format!(
                "so many nodes have lost their disks that the others are not a majority. Unless the cluster has \
                 voters that these nodes do not know, nobody can be elected any more. {KEEP_THE_DISKS}. Start every \
                 node that still has its disk, and ask again. If nobody leads even then, stop all nodes, and let \
                 `mini-raft recover` make a new cluster from the directory of a survivor, as docs/operations.md says \
                 under \"If a majority of the disks is lost\". That loses every write which that survivor lacks"
            ),
            LostMajority::NoData => format!(
                "so many nodes have lost their disks that the others are not a majority, and nobody can be elected \
                 any more. None of these nodes has any data. If the cluster never took a write, stop all nodes, move \
                 all their data directories aside, and only then start them again as at their first start. If it \
                 did, find its disks, its other nodes or a backup instead, as docs/operations.md says under \"If a \
                 majority of the disks is lost\". {KEEP_THE_DISKS}"
            ),
            LostMajority::Unproven => format!(
                "at least half of the voters that these nodes know have lost their disks. Unless the cluster has \
                 other voters, nobody can be elected any more. {KEEP_THE_DISKS}. Start any nodes that do not answer, \
                 and ask again with the URLs of all your nodes in --url. If no more are left, follow \
                 docs/operations.md under \"If a majority of the disks is lost\", or under \"If a new cluster elects \
                 nobody\" if the cluster never took a write"
            ),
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
        if self.answers().any(|status| status.last_index > 0) {
            return Some(LostMajority::DataLeft);
        }
        // Nodes that have all lost their disks have also forgotten who joined later, and has the data now.
        let are_all_lost = self.answers().all(|status| status.forgetful);
        Some(if are_all_lost { LostMajority::Unproven } else { LostMajority::NoData })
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

    /// A voter that has begun to join again counts too: without a leader, its join never ends.
    fn is_lost_voter(&self, id: &str) -> bool {
        self.waits_to_join(id) || self.answers().any(|status| status.id == id && status.forgetful)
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
