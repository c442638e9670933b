//! What a voter checks of a RequestVote, and a candidate of the reply.

use mini_raft_core::raft::{EntryId, Fact, NodeId, RoleName, Rule, Term, VoteRefusal, VoteReply};
use mini_raft_course::decision::Delivery;

use super::{Check, Checked, Sign, Terms};
use crate::analysis::tally::{Count, counts_of};

#[derive(Clone, Debug)]
pub enum VoteCheck {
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
}

impl Checked {
    /// Adds a voter's three lines: the term, whether its vote is still free, and whether the candidate's log, which
    /// ends with `theirs`, is up-to-date.
    pub(super) fn vote_request(&mut self, delivery: &Delivery, theirs: EntryId) {
        let Delivery { message, before, facts, .. } = delivery;
        let term = message.term;
        let refusal = facts.iter().find_map(|fact| match fact {
            Fact::VoteRefused { why, .. } => Some(*why),
            _ => None,
        });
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

    /// Adds a candidate's four lines: the term, its role, whether the vote is new, and whether it now has a majority.
    pub(super) fn vote_reply(&mut self, delivery: &Delivery, reply: &VoteReply) {
        let Delivery { message, before, after, facts } = delivery;
        let role = before.role();
        let term = before.current_term();
        self.term_of_reply(delivery);
        self.add(Check::Vote(VoteCheck::IsCandidate(role)), Sign::of(role == RoleName::Candidate));

        let ballot = if facts.iter().any(|fact| matches!(fact, Fact::VoteCounted { .. })) {
            Ballot::Counted
        } else if reply.campaign_term != term {
            Ballot::Outdated(reply.campaign_term)
        } else if reply.vote_granted {
            Ballot::Repeated
        } else {
            Ballot::Refused
        };
        self.add(Check::Vote(VoteCheck::IsNew(ballot)), Sign::of(ballot == Ballot::Counted));

        let counts = counts_of(before, Some(Rule::ElectionMajority), &|voter| {
            voter == message.from || before.votes_granted().any(|granted| granted == voter)
        });
        let sign = Sign::of(after.role() == RoleName::Leader).by_rule(counts.iter().all(Count::is_majority));
        self.add(Check::Vote(VoteCheck::Majority { term, counts }), sign);
    }
}
