//! Answers whether logs can exist: first by the plain rules, then by a search for their history.

use mini_raft_protocol::{Index, NodeId, Term};
use mini_raft_sim::sim::{Initial, InitialError};

use super::search::{Failure, LostElection, Overwritten, search};
use super::{History, SERVERS_MAX, TypedLogs};

/// Whether logs can exist in a cluster whose members do not change, and that loses no disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Existence {
    /// They can: this history leads to them.
    Yes(History),
    /// They cannot, because some of them break a plain rule.
    BreaksRules {
        /// A rule for each of these logs.
        broken: Vec<BrokenRule>,
        /// All other servers, if a history was found for their logs. Otherwise empty.
        possible_others: Vec<NodeId>,
    },
    /// They cannot, because they need the winner of this election.
    NoWinner {
        /// The election.
        election: LostElection,
        /// The smallest larger cluster in which some servers can have these logs, if one was found.
        possible_among: Option<usize>,
    },
    /// No history was found among those in which no entry is overwritten, and [`STEPS_MAX`](super::STEPS_MAX) tries have
    /// not ruled out the others.
    Undecided,
}

/// A rule that a log breaks alone, or beside an earlier log that breaks none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BrokenRule {
    /// The server with this log.
    pub node: NodeId,
    /// The first entry that is wrong. `None` if the server's current term is.
    pub index: Option<Index>,
    /// The rule.
    pub error: InitialError,
}

impl TypedLogs {
    /// Finds out whether these logs can exist. The current terms only have to follow the plain rules.
    pub fn existence(&self) -> Existence {
        let broken = self.broken_rules();
        let mut logs = self.logs();
        if !broken.is_empty() {
            broken.iter().for_each(|rule| logs[rule.node.0 as usize].clear());
            let is_possible = search(&logs, Overwritten::Never).is_ok();
            let others =
                (0..logs.len() as u32).map(NodeId).filter(|id| broken.iter().all(|rule| rule.node != *id));
            let possible_others = if is_possible { others.collect() } else { Vec::new() };
            return Existence::BreaksRules { broken, possible_others };
        }
        let election = match search(&logs, Overwritten::Never) {
            Ok(leaderships) => return Existence::Yes(History::new(self, leaderships)),
            Err(Failure::Lost(election)) => election,
            Err(Failure::OutOfSteps) => return Existence::Undecided,
        };
        if !matches!(search(&logs, Overwritten::Perhaps), Err(Failure::Lost(_))) {
            return Existence::Undecided;
        }
        let is_possible = |size: &usize| {
            let mut more = logs.clone();
            more.resize(*size, Vec::new());
            search(&more, Overwritten::Never).is_ok()
        };
        Existence::NoWinner { election, possible_among: (logs.len() + 1..=SERVERS_MAX).find(is_possible) }
    }

    /// Returns one broken rule for each wrong log. A wrong log is not held against later ones, so that each follower
    /// below a leader gets its own verdict.
    pub(super) fn broken_rules(&self) -> Vec<BrokenRule> {
        let (mut logs, mut broken) = (Vec::new(), Vec::new());
        for (id, server) in (0..).zip(&self.servers) {
            let node = NodeId(id);
            logs.push(server.log.clone());
            let mut initial = Initial::of_terms(&logs);
            if let Some((disk, term)) = initial.disks.get_mut(&node).zip(server.term) {
                disk.term = Term(term);
            }
            if let Some(error) = initial.errors(id + 1).into_iter().next() {
                broken.push(BrokenRule { node, index: index_of(&error, node), error });
                logs[id as usize].clear();
            }
        }
        broken
    }
}

fn index_of(error: &InitialError, node: NodeId) -> Option<Index> {
    match error {
        InitialError::TermOutOfRange { index, .. } => *index,
        InitialError::TermDecreases { index, .. } => Some(*index),
        InitialError::LogMatching { entry, .. } => Some(entry.index),
        InitialError::TermBeginsTwice { nodes, indexes, .. } => Some(indexes[usize::from(nodes[1] == node)]),
        _ => None,
    }
}
