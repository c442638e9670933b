//! The voting rule at work: which last entries the servers have compared in the latest election (§5.4.1).

use mini_raft_protocol::{Entry, EntryId, Fact, NodeId, RoleName, Term, VoteRefusal};
use mini_raft_sim::cluster::{EventKind, Machine};
use mini_raft_sim::servers::log_of;

use super::poll::{latest_term, vote_of};
use super::{Analysis, EVENTS_MAX, servers};

/// The ends of all logs, before or during an election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LogEnds {
    pub(crate) term: Term,
    /// The servers that have asked for votes in this term. Empty if none of them is still a candidate or leads.
    pub(crate) candidates: Vec<NodeId>,
    /// For each server, the last entry that counts. The entries that the winner has added since do not.
    pub(crate) last: Vec<EntryId>,
    /// For each server, the comparison that has decided its answer.
    pub(crate) comparisons: Vec<Option<Comparison>>,
}

/// A voter's last entry, a candidate's last entry, and the voter's answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Comparison {
    pub(crate) candidate: NodeId,
    pub(crate) ours: EntryId,
    pub(crate) theirs: EntryId,
    pub(crate) is_granted: bool,
}

impl Analysis<'_> {
    /// Returns the ends of the logs. `None` once the latest leader has committed an entry of its own.
    pub(crate) fn log_ends(self) -> Option<LogEnds> {
        let world = self.world;
        let term = latest_term(world);
        let is_contested = servers(world).any(|node| {
            node.current_term() == term && matches!(node.role(), RoleName::Candidate | RoleName::Leader)
        });
        if is_contested && world.committed().term == term {
            return None;
        }
        let is_won =
            servers(world).any(|node| node.current_term() == term && node.role() == RoleName::Leader);
        let mut ends = LogEnds { term, candidates: Vec::new(), last: Vec::new(), comparisons: Vec::new() };
        for machine in world.machines() {
            let comparison = if is_contested { self.comparison(machine, term) } else { None };
            if is_contested && vote_of(machine) == (term, Some(machine.id())) {
                ends.candidates.push(machine.id());
            }
            ends.last.push(match comparison {
                Some(comparison) => comparison.ours,
                None if is_won => last_before(machine, term),
                None => log_of(machine).last(),
            });
            ends.comparisons.push(comparison);
        }
        Some(ends)
    }

    /// Returns the comparison after which a server gave its vote in this term, or else its last refusal.
    fn comparison(self, machine: &Machine, term: Term) -> Option<Comparison> {
        let (own_term, vote) = vote_of(machine);
        if own_term != term {
            return None;
        }
        let latest = self.past.events.iter().rev().take(EVENTS_MAX);
        let own = latest.filter(|event| event.node == Some(machine.id()));
        // A crash may have undone a vote.
        own.filter_map(|event| comparison_in(&event.kind, term))
            .find(|comparison| vote == comparison.is_granted.then_some(comparison.candidate))
    }
}

fn comparison_in(event: &EventKind, term: Term) -> Option<Comparison> {
    let EventKind::Fact(fact) = event else { return None };
    match *fact {
        Fact::VoteGranted { candidate, campaign_term, pre_vote: false, ours, theirs }
            if campaign_term == term =>
        {
            Some(Comparison { candidate, ours, theirs, is_granted: true })
        }
        Fact::VoteRefused {
            candidate,
            campaign_term,
            pre_vote: false,
            why: VoteRefusal::LogNotUpToDate { ours, theirs },
        } if campaign_term == term => Some(Comparison { candidate, ours, theirs, is_granted: false }),
        _ => None,
    }
}

/// Returns a server's last entry from before this term.
fn last_before(machine: &Machine, term: Term) -> EntryId {
    let log = log_of(machine);
    let earlier = log.iter_from(log.first_index()).map(Entry::id).take_while(|entry| entry.term < term);
    earlier.last().unwrap_or(log.snapshot_id())
}
