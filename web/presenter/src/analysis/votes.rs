//! The votes of an election: those that a candidate has, those that it lacks and why, and those with which it won.

use std::collections::BTreeMap;

use mini_raft_course::what_if::ballot::{Ballot, LikelyVote};
use mini_raft_protocol::{
    Body, Fact, Node, NodeId, RoleName, RoleReason, Rule, Rules, Switchable, Term, VoteRefusal,
};
use mini_raft_sim::cluster::{EventKind, NetworkPayload};

use super::poll::vote_of;
use super::role::known;
use super::tally::Quorum;
use super::{Analysis, BRIEFLY};

/// The votes that a candidate or a pre-candidate has now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Votes {
    pub node: NodeId,
    /// Whether it is a pre-candidate.
    pub pre_vote: bool,
    /// The term that it wants to lead.
    pub term: Term,
    /// Each voter of its configuration. A server that is being removed is not among them.
    pub votes: Vec<(NodeId, Vote)>,
    /// How many it needs; of the new voters, if the configuration is joint.
    pub quorum: Quorum,
    /// Whether it also needs a majority of the old voters.
    pub is_joint: bool,
}

/// What a candidate has of one voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vote {
    /// The candidate has counted the vote.
    Counted,
    /// This is its own vote, which counts once it is on its disk.
    NotOnDisk,
    /// It has received a refusal, with this reason if that is remembered.
    Refused(Option<VoteRefusal>),
    /// It has no answer, and the voter is down.
    Down,
    /// It has no answer.
    Awaited,
}

/// Why a candidate lacks the vote of a server. It has no values, so several servers can share it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NoVote {
    MoreUpToDate,
    /// Its log is longer, but less up-to-date. Only a run that compares the lengths alone has this.
    Longer,
    AlreadyVoted,
    LaterTerm,
    HasLeader,
    /// It has promised a leader to ignore candidates for a while, and may no longer know a leader.
    KeepsLease,
    LostDisk,
    /// It has refused, and the reason is no longer remembered.
    Refused,
    Awaited,
    Down,
    Paused,
    CutOff,
}

/// The voters whose votes are missing, by reason.
pub type Missing = BTreeMap<NoVote, Vec<NodeId>>;

/// The election that a leader has won.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Elected {
    /// The servers whose votes it had counted when it won. A vote that arrives later decides nothing.
    pub voters: Vec<NodeId>,
    /// The other servers that have voted for it, and are still in its term.
    pub(crate) spare: Vec<NodeId>,
    /// The number of votes that it needed.
    pub needed: usize,
    /// Whether that is a majority. It is less in a run without that rule.
    pub is_majority: bool,
}

impl From<VoteRefusal> for NoVote {
    fn from(why: VoteRefusal) -> NoVote {
        match why {
            VoteRefusal::LogNotUpToDate { ours, theirs } if ours < theirs => NoVote::Longer,
            VoteRefusal::LogNotUpToDate { .. } => NoVote::MoreUpToDate,
            VoteRefusal::AlreadyVoted { .. } => NoVote::AlreadyVoted,
            VoteRefusal::StaleTerm { .. } => NoVote::LaterTerm,
            VoteRefusal::LeaderAlive { .. } => NoVote::HasLeader,
            VoteRefusal::LeaseKept { .. } => NoVote::KeepsLease,
            VoteRefusal::LostDisk => NoVote::LostDisk,
        }
    }
}

impl NoVote {
    /// Whether the voter itself has said no.
    pub fn is_refusal(self) -> bool {
        !matches!(self, NoVote::Awaited | NoVote::Down | NoVote::Paused | NoVote::CutOff)
    }
}

impl Votes {
    /// Returns the voters whose votes the candidate has counted.
    pub fn counted(&self) -> Vec<NodeId> {
        self.votes.iter().filter(|(_, vote)| *vote == Vote::Counted).map(|(voter, _)| *voter).collect()
    }

    pub fn missing(&self) -> Missing {
        by_reason(&self.votes, |vote| match vote {
            Vote::Counted | Vote::NotOnDisk => None,
            Vote::Refused(why) => Some(why.map_or(NoVote::Refused, NoVote::from)),
            Vote::Down => Some(NoVote::Down),
            Vote::Awaited => Some(NoVote::Awaited),
        })
    }
}

/// Returns the votes that a server would lack if it asked now.
pub fn would_miss(ballot: &Ballot) -> Missing {
    by_reason(&ballot.votes, |vote| match vote {
        LikelyVote::Granted => None,
        LikelyVote::Refused(why) => Some(why.into()),
        LikelyVote::Down => Some(NoVote::Down),
        LikelyVote::Paused => Some(NoVote::Paused),
        LikelyVote::Unreachable => Some(NoVote::CutOff),
    })
}

/// Whether a server was no longer a voter when it won. It voted for itself then, but that did not count (thesis 4.2.2).
pub(super) fn won_as_outsider(leader: &Node<Switchable>) -> bool {
    !leader.configuration().is_voter(leader.id())
        && leader.log().term_at(leader.configuration_index()).is_none_or(|term| term < leader.current_term())
}

fn by_reason<T: Copy>(votes: &[(NodeId, T)], reason: fn(T) -> Option<NoVote>) -> Missing {
    let mut missing = Missing::new();
    for (voter, why) in votes.iter().filter_map(|(voter, vote)| Some((*voter, reason(*vote)?))) {
        missing.entry(why).or_default().push(voter);
    }
    missing
}

impl Analysis<'_> {
    /// Returns the votes of a candidate or a pre-candidate.
    pub fn votes(self, node: &Node<Switchable>) -> Votes {
        let id = node.id();
        let configuration = node.quorum_configuration();
        let pre_vote = node.role() == RoleName::PreCandidate;
        let term = if pre_vote { node.current_term().next() } else { node.current_term() };
        let votes = configuration.all_voters().into_iter().map(|voter| {
            let vote = if node.votes_granted().any(|granted| granted == voter) {
                Vote::Counted
            } else if voter == id {
                Vote::NotOnDisk
            } else if node.votes_denied().any(|denied| denied == voter) {
                Vote::Refused(self.reason_of_refusal(voter, node, term))
            } else if known(self.world, voter).is_some_and(|machine| machine.node().is_none()) {
                Vote::Down
            } else {
                Vote::Awaited
            };
            (voter, vote)
        });
        Votes {
            node: id,
            pre_vote,
            term,
            votes: votes.collect(),
            quorum: Quorum::of(node, Rule::ElectionMajority, configuration.voters()),
            is_joint: configuration.is_joint(),
        }
    }

    /// Returns why a voter has refused the server that wants to lead this term, if that is remembered.
    fn reason_of_refusal(self, voter: NodeId, node: &Node<Switchable>, term: Term) -> Option<VoteRefusal> {
        let is_pre_candidate = node.role() == RoleName::PreCandidate;
        self.past.on_node(voter).rev().find_map(|event| match event.kind {
            EventKind::Fact(Fact::VoteRefused { candidate, campaign_term, pre_vote, why })
                if candidate == node.id() && campaign_term == term && pre_vote == is_pre_candidate =>
            {
                Some(why)
            }
            _ => None,
        })
    }

    /// Whether a vote for a server's present term has just reached it. A leader does not record such votes.
    pub(super) fn has_just_received_vote(self, node: &Node<Switchable>, voter: NodeId) -> bool {
        self.recent(BRIEFLY).any(|event| {
            let EventKind::Deliver { payload, .. } = &event.kind else { return false };
            let NetworkPayload::Peer(message) = &**payload else { return false };
            let Body::RequestVoteReply(reply) = &message.body else { return false };
            message.from == voter
                && message.to == node.id()
                && reply.vote_granted
                && reply.campaign_term == node.current_term()
        })
    }

    /// Returns how a leader was elected. `None` if the server does not lead, or if its votes are no longer remembered.
    pub fn elected(self, node: &Node<Switchable>) -> Option<Elected> {
        let mut voters = Vec::new();
        let mut won = None;
        for event in
            self.past.important.elections(node.id()).filter(|event| event.term == node.current_term())
        {
            match event.kind {
                EventKind::Fact(Fact::VoteCounted { voter, .. }) => voters.push(voter),
                EventKind::Fact(Fact::RoleChanged {
                    why: RoleReason::ElectionWon { votes, needed }, ..
                }) => {
                    won = Some((votes as usize, needed as usize));
                }
                _ => {}
            }
        }
        let (votes, needed) = won?;
        if node.role() != RoleName::Leader || voters.len() < votes {
            return None;
        }
        voters.retain(|voter| *voter != node.id() || !won_as_outsider(node));
        voters.sort_unstable();
        let mut spare = Vec::new();
        for machine in self.world.machines() {
            let is_other = machine.id() != node.id() && !voters.contains(&machine.id());
            if is_other && vote_of(machine) == (node.current_term(), Some(node.id())) {
                spare.push(machine.id());
            }
        }
        Some(Elected { voters, spare, needed, is_majority: node.rules().keeps(Rule::ElectionMajority) })
    }
}
