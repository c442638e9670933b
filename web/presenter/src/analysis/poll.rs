//! Who has voted for whom, as the voters know it. What a candidate has heard of that is in [`votes`](super::votes).

use mini_raft_protocol::{NodeId, RoleName, Term};
use mini_raft_sim::cluster::{Machine, World};

use super::logs::LogNews;
use super::{Analysis, servers};

/// The latest election.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Poll {
    pub term: Term,
    /// What each server has done with its vote.
    pub choices: Vec<Choice>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Choice {
    /// It has not voted in this term.
    Open,
    For(NodeId),
    /// It has voted in an earlier term, for a server that is still a candidate of that term.
    Earlier(NodeId, Term),
    /// It has granted a pre-vote, which binds it to nothing.
    WouldVote(NodeId),
    /// It has refused, because its log is more up-to-date than the candidate's (§5.4.1).
    HasNewerLog,
}

/// Returns the latest election. `news` gives the news of a server's log.
pub fn poll<'a>(world: &World, news: impl Fn(NodeId) -> Option<&'a LogNews>) -> Poll {
    // A pre-vote is about a term in which nobody is yet.
    let asked_for = world.machines().iter().filter_map(|machine| match news(machine.id())? {
        LogNews::Voted { term, .. } => Some(*term),
        _ => None,
    });
    let latest = asked_for.fold(latest_term(world), Term::max);
    let choices = world.machines().iter().map(|machine| choice(world, machine, news(machine.id()), latest));
    Poll { term: latest, choices: choices.collect() }
}

/// Returns what a server has done with its vote in the term `latest`.
fn choice(world: &World, machine: &Machine, news: Option<&LogNews>, latest: Term) -> Choice {
    let (own_term, vote) = vote_of(machine);
    if own_term == latest
        && let Some(candidate) = vote
    {
        return Choice::For(candidate);
    }
    if let Some(&LogNews::Voted { term, candidate, is_granted, pre_vote, .. }) = news
        && term == latest
    {
        if !is_granted {
            return Choice::HasNewerLog;
        }
        if pre_vote {
            return Choice::WouldVote(candidate);
        }
    }
    match vote {
        Some(candidate) if candidates_of(world, own_term).any(|id| id == candidate) => {
            Choice::Earlier(candidate, own_term)
        }
        _ => Choice::Open,
    }
}

/// Whether the latest term has a candidate, and no leader.
pub fn is_election_open(world: &World) -> bool {
    let term = latest_term(world);
    candidates_of(world, term).next().is_some()
        && world.leading().is_none_or(|leader| leader.current_term() < term)
}

impl Analysis<'_> {
    /// Whether the latest election is open, or has just been won by a leader that has committed nothing yet.
    pub fn is_election_news(self) -> bool {
        if is_election_open(self.world) {
            return true;
        }
        let Some(leader) = self.world.leading() else { return false };
        let committed_term = leader.log().term_at(leader.commit_index());
        let has_committed = committed_term.is_some_and(|term| term >= leader.current_term());
        !has_committed && self.vote_tally(leader).is_some()
    }
}

fn candidates_of(world: &World, term: Term) -> impl Iterator<Item = NodeId> {
    servers(world)
        .filter(move |node| node.role() == RoleName::Candidate && node.current_term() == term)
        .map(|node| node.id())
}

pub(super) fn latest_term(world: &World) -> Term {
    world.machines().iter().map(|machine| vote_of(machine).0).max().unwrap_or_default()
}

/// Returns a server's term and its vote in that term. For a crashed server, they come from its disk.
pub(crate) fn vote_of(machine: &Machine) -> (Term, Option<NodeId>) {
    let disk = machine.disk().hard_state();
    machine.node().map_or((disk.current_term, disk.voted_for), |node| (node.current_term(), node.voted_for()))
}
