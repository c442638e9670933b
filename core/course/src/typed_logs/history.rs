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
    pub term: Term,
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
    /// `None` if a server would take part in a term after the current one that is given for it.
    pub(super) fn new(typed: &TypedLogs, mut leaderships: Vec<Leadership>) -> Option<History> {
        copy_early(typed, &mut leaderships);
        let servers = typed.servers.len();
        let (mut before, mut elections) = (vec![0; servers], Vec::new());
        for Leadership { leader, term, lengths } in leaderships {
            let voters = voters(typed, &before, leader, term);
            let receivers: Vec<usize> =
                (0..servers).filter(|other| lengths[*other] > before[*other]).collect();
            let takes_part = |server: &usize| typed.servers[*server].may_have_reached(term);
            if voters.len() < majority(servers) || !receivers.iter().chain([&leader]).all(takes_part) {
                return None;
            }
            let others = |servers: Vec<usize>| {
                servers.into_iter().filter(|server| *server != leader).map(|id| NodeId(id as u32)).collect()
            };
            elections.push(Election {
                term: Term(term),
                leader: NodeId(leader as u32),
                voters: others(voters),
                appends: lengths[leader] - before[leader],
                receivers: others(receivers),
                lengths: lengths.clone(),
            });
            before = lengths;
        }
        Some(History { logs: typed.clone(), elections })
    }
}

/// Gives each server its entries as early as the later elections allow. The search gives them as late as possible, so
/// its leaders would hardly ever reach a follower.
fn copy_early(typed: &TypedLogs, leaderships: &mut [Leadership]) {
    let servers = &typed.servers;
    for now in 0..leaderships.len() {
        for server in 0..servers.len() {
            let Leadership { leader, lengths, .. } = &leaderships[now];
            let shared = common_length(&servers[server].log, &servers[*leader].log[..lengths[*leader]]);
            let is_harmless = |length: &usize| {
                leaderships[now..].windows(2).all(|pair| {
                    let (mut before, Leadership { leader, term, .. }) = (pair[0].lengths.clone(), &pair[1]);
                    let grows = *length > before[server];
                    before[server] = *length;
                    let wins = || voters(typed, &before, *leader, *term).len() >= majority(servers.len());
                    !grows || (server != *leader && wins())
                })
            };
            let length = (lengths[server] + 1..=shared).rev().find(is_harmless).unwrap_or(0);
            for later in &mut leaderships[now..] {
                later.lengths[server] = later.lengths[server].max(length);
            }
        }
    }
}

/// Returns the servers that vote for a candidate of this term, including itself, while the logs have these lengths.
fn voters(typed: &TypedLogs, lengths: &[usize], candidate: usize, term: u64) -> Vec<usize> {
    let end = |server: usize| last(&typed.servers[server].log[..lengths[server]]);
    let votes = |voter: &usize| typed.servers[*voter].may_have_reached(term) && end(*voter) <= end(candidate);
    (0..lengths.len()).filter(votes).collect()
}
