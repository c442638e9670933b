//! A way in which logs can have come about, term by term.

use mini_raft_protocol::{NodeId, Term};

use super::search::Leadership;
use super::{TypedLogs, common_length, last, majority};

/// The elections that lead from empty logs to the typed ones. No log ever loses an entry in them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct History {
    pub(super) logs: TypedLogs,
    /// The terms that have a leader, in order. In all others, nobody wins.
    pub elections: Vec<Election>,
}

/// An election, and what its winner does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Election {
    /// The term.
    pub term: Term,
    /// The winner.
    pub leader: NodeId,
    /// The other servers that vote for it.
    pub voters: Vec<NodeId>,
    /// The number of entries that it appends. With none, it only copies old entries.
    pub appends: usize,
    /// The other servers that get entries from it.
    pub receivers: Vec<NodeId>,
    /// The length of each server's log at the end of the term.
    pub lengths: Vec<usize>,
}

impl History {
    pub(super) fn new(typed: &TypedLogs, mut leaderships: Vec<Leadership>) -> History {
        let logs = typed.logs();
        copy_early(&logs, &mut leaderships);
        let (mut term, mut before, mut elections) = (0, vec![0; logs.len()], Vec::new());
        for Leadership { leader, term: of_entries, lengths } in leaderships {
            term = of_entries.unwrap_or(term + 1);
            let others = |servers: Vec<usize>| {
                servers.into_iter().filter(|server| *server != leader).map(|id| NodeId(id as u32)).collect()
            };
            elections.push(Election {
                term: Term(term),
                leader: NodeId(leader as u32),
                voters: others(voters(&logs, &before, leader)),
                appends: lengths[leader] - before[leader],
                receivers: others((0..logs.len()).filter(|other| lengths[*other] > before[*other]).collect()),
                lengths: lengths.clone(),
            });
            before = lengths;
        }
        History { logs: typed.clone(), elections }
    }
}

/// Gives each server its entries as early as the later elections allow. The search gives them as late as possible, so
/// its leaders would hardly ever reach a follower.
fn copy_early(logs: &[Vec<u64>], leaderships: &mut [Leadership]) {
    for now in 0..leaderships.len() {
        for (server, log) in logs.iter().enumerate() {
            let Leadership { leader, lengths, .. } = &leaderships[now];
            let shared = common_length(log, &logs[*leader][..lengths[*leader]]);
            let is_harmless = |length: &usize| {
                leaderships[now..].windows(2).all(|pair| {
                    let (mut before, leader) = (pair[0].lengths.clone(), pair[1].leader);
                    let grows = *length > before[server];
                    before[server] = *length;
                    !grows
                        || (server != leader && voters(logs, &before, leader).len() >= majority(logs.len()))
                })
            };
            let length = (lengths[server] + 1..=shared).rev().find(is_harmless).unwrap_or(0);
            for later in &mut leaderships[now..] {
                later.lengths[server] = later.lengths[server].max(length);
            }
        }
    }
}

/// Returns the servers that vote for a candidate, including itself, while the logs have these lengths.
fn voters(logs: &[Vec<u64>], lengths: &[usize], candidate: usize) -> Vec<usize> {
    let end = |server: usize| last(&logs[server][..lengths[server]]);
    (0..logs.len()).filter(|voter| end(*voter) <= end(candidate)).collect()
}
