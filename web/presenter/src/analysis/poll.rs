//! Who has voted for whom, as the voters know it. What a candidate has heard of that is in [`votes`](super::votes).

use mini_raft_core::raft::{NodeId, RoleName, Term};
use mini_raft_core::sim::{Machine, World};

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
    let choice = |machine: &Machine| match (vote_of(machine), news(machine.id())) {
        ((term, Some(candidate)), _) if term == latest => Choice::For(candidate),
        (_, Some(&LogNews::Voted { term, is_granted: false, .. })) if term == latest => Choice::HasNewerLog,
        (_, Some(&LogNews::Voted { term, candidate, pre_vote: true, .. })) if term == latest => {
            Choice::WouldVote(candidate)
        }
        ((term, Some(candidate)), _) if candidates_of(world, term).any(|it| it == candidate) => {
            Choice::Earlier(candidate, term)
        }
        _ => Choice::Open,
    };
    Poll { term: latest, choices: world.machines().iter().map(choice).collect() }
}

/// Whether the latest term has a candidate, and no leader.
pub fn is_election_open(world: &World) -> bool {
    let term = latest_term(world);
    candidates_of(world, term).next().is_some() && world.leading().is_none_or(|it| it.current_term() < term)
}

impl Analysis<'_> {
    /// Whether the latest election is open, or has just been won by a leader that has committed nothing yet.
    pub fn is_election_news(self) -> bool {
        is_election_open(self.world)
            || self.world.leading().is_some_and(|it| {
                it.log().term_at(it.commit_index()) < Some(it.current_term()) && self.vote_tally(it).is_some()
            })
    }
}

fn candidates_of(world: &World, term: Term) -> impl Iterator<Item = NodeId> {
    servers(world)
        .filter(move |it| it.role() == RoleName::Candidate && it.current_term() == term)
        .map(|it| it.id())
}

fn latest_term(world: &World) -> Term {
    world.machines().iter().map(|machine| vote_of(machine).0).max().unwrap_or_default()
}

/// Returns a server's term and its vote in that term. A crashed one has those of its disk.
fn vote_of(machine: &Machine) -> (Term, Option<NodeId>) {
    let disk = machine.disk().hard_state();
    machine.node().map_or((disk.current_term, disk.voted_for), |node| (node.current_term(), node.voted_for()))
}
