//! What a voter checks of a RequestVote, and a candidate of the reply.

use mini_raft_course::decision::Delivery;
use mini_raft_protocol::{EntryId, Fact, NodeId, RoleName, Rule, Term, VoteRefusal, VoteReply};

use super::{Check, PreVoteCheck, ReceiverChecks, Sign, Terms};
use crate::analysis::tally::{Count, counts_of};

#[derive(Clone, Debug)]
pub enum VoteCheck {
    /// The voter has promised a leader to elect nobody else for a while (thesis 6.4.1).
    KeepsLease,
    /// `leader` is the one that the voter has heard within its election timeout, or the voter itself (thesis 4.2.3).
    LeaderIsSilent {
        voter: NodeId,
        leader: Option<NodeId>,
    },
    /// `vote` is the one that the voter had given in this term.
    MayVote {
        voter: NodeId,
        term: Term,
        vote: Option<NodeId>,
        refusal: Option<VoteRefusal>,
    },
    /// The last entries of the two logs.
    UpToDate {
        terms: Terms,
        theirs: EntryId,
        ours: EntryId,
    },
    IsCandidate(RoleName),
    IsNew(Ballot),
    Majority {
        term: Term,
        counts: Vec<Count>,
    },
}

/// What a reply is worth to a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ballot {
    Counted,
    Refused,
    Repeated,
    /// It answers the request of this earlier term.
    Outdated(Term),
    /// It is a vote for the candidate's lost disk, which campaigned in the same term with another log.
    ForAnotherLog,
}

impl ReceiverChecks {
    /// Adds a voter's three lines: the term, whether its vote is still free, and whether the candidate's log, which
    /// ends with `theirs`, is up-to-date. If it withholds its vote without looking at these, the reason comes first.
    pub(super) fn vote_request(&mut self, delivery: &Delivery, theirs: EntryId) {
        let Delivery { message, before, .. } = delivery;
        let term = message.term;
        let refusal = refusal_in(delivery);
        match refusal {
            Some(VoteRefusal::LeaseKept { .. }) => self.add(Check::Vote(VoteCheck::KeepsLease), Sign::Fails),
            Some(VoteRefusal::LeaderAlive { .. }) => self.leader_is_silent(delivery),
            _ => {}
        }
        self.term_of_request(delivery, !matches!(refusal, Some(VoteRefusal::StaleTerm { .. })));

        let vote = if before.current_term() == term { before.voted_for() } else { None };
        // A refusal because of the log belongs to the next line, so this one is passed.
        let goes_on = matches!(refusal, None | Some(VoteRefusal::LogNotUpToDate { .. }));
        let sign = Sign::of(goes_on).by_rule(vote.is_none_or(|candidate| candidate == message.from));
        self.add(Check::Vote(VoteCheck::MayVote { voter: message.to, term, vote, refusal }), sign);

        let ours = before.log().last();
        let sign = Sign::of(refusal.is_none()).by_rule(theirs >= ours);
        self.add(Check::Vote(VoteCheck::UpToDate { terms: Terms::of(delivery), theirs, ours }), sign);
    }

    pub(super) fn leader_is_silent(&mut self, delivery: &Delivery) {
        let leader = match refusal_in(delivery) {
            Some(VoteRefusal::LeaderAlive { leader }) => Some(leader),
            _ => None,
        };
        let check = VoteCheck::LeaderIsSilent { voter: delivery.message.to, leader };
        self.add(Check::Vote(check), Sign::of(leader.is_none()));
    }

    /// Adds a candidate's four lines: the term, its role, whether the vote is new, and whether it now has a majority.
    pub(super) fn vote_reply(&mut self, delivery: &Delivery, reply: &VoteReply) {
        let role = delivery.before.role();
        self.term_of_reply(delivery);
        self.add(Check::Vote(VoteCheck::IsCandidate(role)), Sign::of(role == RoleName::Candidate));

        let ballot = Ballot::of(delivery, reply, delivery.before.current_term());
        self.add(Check::Vote(VoteCheck::IsNew(ballot)), Sign::of(ballot == Ballot::Counted));
        self.majority_of_votes(delivery);
    }

    /// Adds the count of a candidate's votes, or of a pre-candidate's pre-votes.
    pub(super) fn majority_of_votes(&mut self, Delivery { message, before, after, .. }: &Delivery) {
        let counts = counts_of(before, Some(Rule::ElectionMajority), &|voter| {
            voter == message.from || before.votes_granted().any(|granted| granted == voter)
        });
        let has_won = after.role() != before.role();
        let sign = Sign::of(has_won).by_rule(counts.iter().all(Count::is_majority));
        let check = if before.role() == RoleName::PreCandidate {
            Check::PreVote(PreVoteCheck::Majority(counts))
        } else {
            Check::Vote(VoteCheck::Majority { term: before.current_term(), counts })
        };
        self.add(check, sign);
    }
}

impl Ballot {
    /// `campaign_term` is the term that the receiver wants to lead.
    pub(super) fn of(delivery: &Delivery, reply: &VoteReply, campaign_term: Term) -> Ballot {
        // A leader's log has grown since it asked.
        let is_for_another_log = delivery.before.role() == RoleName::Candidate
            && reply.last_log.is_some_and(|last_log| last_log != delivery.before.log().last());
        if delivery.facts.iter().any(|fact| matches!(fact, Fact::VoteCounted { .. })) {
            Ballot::Counted
        } else if reply.campaign_term != campaign_term {
            Ballot::Outdated(reply.campaign_term)
        } else if is_for_another_log {
            Ballot::ForAnotherLog
        } else if reply.vote_granted {
            Ballot::Repeated
        } else {
            Ballot::Refused
        }
    }
}

pub(super) fn refusal_in(delivery: &Delivery) -> Option<VoteRefusal> {
    delivery.facts.iter().find_map(|fact| match fact {
        Fact::VoteRefused { why, .. } => Some(*why),
        _ => None,
    })
}
