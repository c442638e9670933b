//! What a voter checks of a PreVote, and a pre-candidate of the reply (thesis 9.6).

use mini_raft_course::decision::Delivery;
use mini_raft_protocol::{EntryId, RequestVote, RoleName, Term, VoteRefusal, VoteReply};

use super::vote::refusal_in;
use super::{Ballot, Check, ReceiverChecks, Sign, Terms, VoteCheck};
use crate::analysis::tally::Count;

#[derive(Clone, Debug)]
pub enum PreVoteCheck {
    /// `theirs` is the term that the sender would begin.
    LaterTerm {
        theirs: Term,
        ours: Term,
    },
    /// Without CheckQuorum, the sender's own term has shown the voter that its leader, or the voter itself, is deposed.
    LeaderIsDeposed(Terms),
    /// The term that the sender would begin, and the last entries of the two logs.
    UpToDate {
        term: Term,
        theirs: EntryId,
        ours: EntryId,
    },
    IsPreCandidate(RoleName),
    IsNew(Ballot),
    Majority(Vec<Count>),
}

impl ReceiverChecks {
    /// Adds a voter's three lines: the term, its leader, and the logs. A lease or a lost disk gets a line if it decides.
    pub(super) fn pre_vote_request(&mut self, delivery: &Delivery, request: &RequestVote) {
        let Delivery { message, before, .. } = delivery;
        let term = request.campaign_term;
        let refusal = refusal_in(delivery);
        if matches!(refusal, Some(VoteRefusal::LeaseKept { .. })) {
            self.add(Check::Vote(VoteCheck::KeepsLease), Sign::Fails);
        }

        let is_stale = matches!(refusal, Some(VoteRefusal::StaleTerm { .. }));
        let later_term = PreVoteCheck::LaterTerm { theirs: term, ours: before.current_term() };
        self.add(Check::PreVote(later_term), Sign::of(!is_stale));
        let terms = Terms::of(delivery);
        if terms.is_adopted {
            self.add(Check::PreVote(PreVoteCheck::LeaderIsDeposed(terms)), Sign::Holds);
        } else {
            self.leader_is_silent(delivery);
        }
        if refusal == Some(VoteRefusal::LostDisk) {
            let may_vote = VoteCheck::MayVote { voter: message.to, term, vote: None, refusal };
            self.add(Check::Vote(may_vote), Sign::Fails);
        }

        let theirs = request.last_log;
        let ours = before.log().last();
        let sign = Sign::of(refusal.is_none()).by_rule(theirs >= ours);
        self.add(Check::PreVote(PreVoteCheck::UpToDate { term, theirs, ours }), sign);
    }

    /// Adds the same lines as for a vote, except that a granted pre-vote counts whatever the term of its sender is.
    pub(super) fn pre_vote_reply(&mut self, delivery: &Delivery, reply: &VoteReply) {
        if !reply.vote_granted {
            self.term_of_reply(delivery);
        }
        let ballot = Ballot::of(delivery, reply, delivery.before.current_term().next());
        let is_counted = ballot == Ballot::Counted;
        let role = delivery.before.role();
        let is_asking = role == RoleName::PreCandidate;
        let sign = Sign::of(is_asking || is_counted).by_rule(is_asking);
        self.add(Check::PreVote(PreVoteCheck::IsPreCandidate(role)), sign);
        self.add(Check::PreVote(PreVoteCheck::IsNew(ballot)), Sign::of(is_counted));
        self.majority_of_votes(delivery);
    }
}
