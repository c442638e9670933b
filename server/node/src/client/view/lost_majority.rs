//! Whether so many voters have lost their disks that no leader can come any more, and the way out.
//!
//! A node that lost its disk does not vote until a leader has admitted it again. So waiting does not help, and neither
//! does a restart or `members --add`.

use super::ClusterView;
use crate::client::NodeStatus;

/// What is left of a cluster in which half of the voters have lost their disks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LostMajority {
    /// A node has a log.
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
                "so many nodes have lost their disks that the others are not a majority, and nobody can be elected \
                 any more. Do not empty any data directory. Stop all nodes, and let `mini-raft recover` make a new \
                 cluster from the directory of a survivor, as docs/operations.md says under \"If a majority of the \
                 disks is lost\". That loses the writes which only the lost disks held"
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
                 other voters, nobody can be elected any more. Do not empty any data directory. Start the nodes \
                 that do not answer, and ask again. If they are gone for good, follow docs/operations.md under \
                 \"If a majority of the disks is lost\""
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
        // Without a log, a node knows only the voters of `--peers`, which may be out of date.
        let source = self
            .answers()
            .filter(|status| !status.voters.is_empty())
            .max_by_key(|status| (is_survivor(status), status.last_index))?;
        // During a change of the members, an election needs a majority of the outgoing voters too.
        if !self.have_half_lost_their_disks(&source.voters)
            && !self.have_half_lost_their_disks(&source.outgoing)
        {
            return None;
        }
        if is_survivor(source) {
            return Some(LostMajority::DataLeft);
        }
        let asked = self.nodes.iter().map(|answer| answer.node.id.as_str());
        if !asked.chain(source.members()).all(|id| self.has_reported_its_log(id)) {
            return Some(LostMajority::Unproven);
        }
        let has_data = self.answers().any(|status| status.last_index > 0);
        Some(if has_data { LostMajority::DataLeft } else { LostMajority::NoData })
    }

    /// A node that is joining does not count: a leader has made it a learner, which these voters may not show yet.
    fn have_half_lost_their_disks(&self, voters: &[String]) -> bool {
        let lost = self
            .answers()
            .filter(|status| status.forgetful && !status.joining && voters.contains(&status.id))
            .count();
        lost > 0 && lost * 2 >= voters.len()
    }

    /// A node that is still loading reports an empty log, whatever its disk holds.
    fn has_reported_its_log(&self, id: &str) -> bool {
        self.answers().any(|status| status.id == id && status.loading.is_none())
    }
}

/// Whether this node has a log, and the disk on which it has acknowledged it.
fn is_survivor(status: &NodeStatus) -> bool {
    !status.forgetful && status.last_index > 0
}
