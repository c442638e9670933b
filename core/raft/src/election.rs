//! Leader election (§5.2, §5.4.1), in the order in which it happens: a timeout, the request, the vote, the count.
//!
//! The extensions of the thesis follow: PreVote (9.6), the withholding of votes (4.2.3), leadership transfer (3.10).

use super::fact::{Fact, RoleReason, VoteRefusal};
use super::ids::{NodeId, Term};
use super::io::{HardState, Output};
use super::message::{Body, RequestVote, VoteReply};
use super::node::Node;
use super::role::{Campaign, Role};
use super::rules::{Rule, Rules};

impl<R: Rules> Node<R> {
    /// Figure 2, Followers: tries to become leader, after an election timeout without a message from a leader.
    pub(crate) fn election_timed_out(&mut self, out: &mut Output) {
        if self.keeps_lease() {
            // The timer ran out while a leader may still rely on its lease. That happens only after
            // `Input::SetElectionDeadline`, or if the lease is from before a restart.
            self.postpone_election(self.lease_kept_until);
            return;
        }
        let leader = self.leader();
        self.note(out, || Fact::ElectionTimedOut { leader });
        if !self.may_campaign() {
            self.note_abstention(out);
            self.reset_election_timer();
            return;
        }
        if self.config.pre_vote {
            self.start_pre_vote(RoleReason::ElectionTimeout, out);
        } else {
            self.start_election(RoleReason::ElectionTimeout, out);
        }
    }

    /// Begins a new term, votes for this server, and asks all other voters (Rules for Servers, Candidates).
    fn start_election(&mut self, why: RoleReason, out: &mut Output) {
        let current_term = self.hard_state.current_term.next();
        let voted_for = self.rules.keeps(Rule::OwnVoteIsAVote).then_some(self.config.id);
        self.hard_state = HardState { current_term, voted_for, ..self.hard_state };
        self.durability.stage_hard_state();
        self.reset_election_timer();
        self.change_role(Role::Candidate(Campaign::default()), why, out);
        let request = RequestVote {
            campaign_term: current_term,
            last_log: self.log.last(),
            leadership_transfer: matches!(why, RoleReason::TimeoutNow { .. }),
        };
        // These requests wait until the new term is on stable storage. Otherwise, after a restart, this server could
        // ask for votes in the same term again, with a different log.
        for to in self.other_voters() {
            self.send_after_vote(to, Body::RequestVote(request), out);
        }
        self.count_own_vote_when_durable();
    }

    /// Figure 2, RequestVote, Receiver: grants or refuses a vote. A granted vote leaves only when it is on disk.
    pub(crate) fn handle_request_vote(
        &mut self,
        from: NodeId,
        term: Term,
        request: RequestVote,
        out: &mut Output,
    ) {
        // A correct candidate campaigns for its own term, so any other request is ignored.
        if request.campaign_term != term || self.broken_ignores_candidates() {
            return;
        }
        // A leader may still rely on this server's promise to elect nobody else (thesis 6.4.1). The request gets no
        // answer.
        if self.keeps_lease() && !request.leadership_transfer {
            self.note_vote(from, &request, VoteKind::Vote, Some(self.lease_kept()), out);
            return;
        }
        // A server that still hears a leader refuses without adopting the candidate's term.
        let mut refusal = self.vote_withheld(&request);
        if refusal.is_none() {
            if term > self.hard_state.current_term {
                self.become_follower(term, None, self.higher_term(from, term), out);
            }
            refusal = self.vote_refusal(from, &request);
        }
        self.note_vote(from, &request, VoteKind::Vote, refusal, out);
        let vote_granted = refusal.is_none();
        let last_log = vote_granted.then_some(request.last_log);
        let reply = Body::RequestVoteReply(VoteReply { campaign_term: term, vote_granted, last_log });
        if !vote_granted {
            self.answer(from, reply, out);
            return;
        }
        if self.hard_state.voted_for != Some(from) {
            self.hard_state.voted_for = Some(from);
            self.durability.stage_hard_state();
        }
        self.reset_election_timer();
        self.send_after_vote(from, reply, out);
    }

    /// Returns the reason to refuse a vote, or `None` to grant it (Figure 2, RequestVote 1 and 2). This server's term is
    /// already at least the candidate's.
    fn vote_refusal(&self, candidate: NodeId, request: &RequestVote) -> Option<VoteRefusal> {
        let HardState { current_term, voted_for, .. } = self.hard_state;
        if request.campaign_term < current_term {
            Some(VoteRefusal::StaleTerm { current_term })
        } else if self.forgets().is_some() {
            Some(VoteRefusal::LostDisk)
        } else if let Some(voted_for) = voted_for
            && voted_for != candidate
            && self.rules.keeps(Rule::OneVotePerTerm)
        {
            Some(VoteRefusal::AlreadyVoted { voted_for })
        } else {
            self.log_refusal(request)
        }
    }

    /// §5.4.1: the candidate's log must be at least as up-to-date as ours, or it might lack a committed entry. The last
    /// entries decide: `EntryId` compares first their terms, then their indexes.
    fn log_refusal(&self, request: &RequestVote) -> Option<VoteRefusal> {
        if !self.rules.keeps(Rule::LogUpToDate) {
            return None;
        }
        let ours = self.log.last();
        let theirs = request.last_log;
        let is_up_to_date =
            if self.rules.keeps(Rule::LogUpToDateTerm) { theirs >= ours } else { theirs.index >= ours.index };
        if is_up_to_date { None } else { Some(VoteRefusal::LogNotUpToDate { ours, theirs }) }
    }

    /// Counts a vote only in the election for which it was given: a late one says nothing about this term.
    pub(crate) fn handle_vote_reply(&mut self, from: NodeId, reply: VoteReply, out: &mut Output) {
        // A server that lost its disk may campaign again in a term in which its former disk did. A vote for that disk
        // is void if the voter has lost its disk too, because the voter can then vote again. The two campaigns differ in
        // their logs: only the later one has the entry that admitted the new disk.
        let is_for_another_log = reply.last_log.is_some_and(|last_log| last_log != self.log.last());
        if is_for_another_log && !self.broken_counts_votes_for_any_log() {
            return;
        }
        let current = reply.campaign_term == self.hard_state.current_term;
        let counts = current || !self.rules.keeps(Rule::VotesOfCurrentTerm);
        match &mut self.role {
            Role::Candidate(_) if counts && reply.vote_granted => self.count_vote(from, out),
            Role::Candidate(campaign) if current => {
                campaign.denied.insert(from);
                self.note(out, || Fact::VoteDenied { voter: from, pre_vote: false });
            }
            _ => {}
        }
    }

    pub(crate) fn own_vote_is_durable(&mut self, term: Term, out: &mut Output) {
        if term == self.hard_state.current_term && matches!(self.role, Role::Candidate(_)) {
            self.count_vote(self.config.id, out);
        }
    }

    /// Figure 2, Candidates: with the votes of a majority, become leader. Each voter counts once.
    fn count_vote(&mut self, voter: NodeId, out: &mut Output) {
        let pre_vote = matches!(self.role, Role::PreCandidate(_));
        let (Role::PreCandidate(campaign) | Role::Candidate(campaign)) = &mut self.role else {
            return;
        };
        if !campaign.granted.insert(voter) {
            return;
        }
        let votes = campaign.granted.len() as u32;
        let needed = self.votes_needed();
        self.note(out, || Fact::VoteCounted { voter, pre_vote, votes, needed });
        if !self.has_majority_of_votes() {
            return;
        }
        if pre_vote {
            self.start_election(RoleReason::PreVoteWon { votes, needed }, out);
        } else {
            self.become_leader(RoleReason::ElectionWon { votes, needed }, out);
        }
    }

    fn has_majority_of_votes(&self) -> bool {
        self.configuration().elects(&self.rules, |voter| self.votes_granted().any(|granted| granted == voter))
    }

    /// Returns how many votes this server needs; in a joint configuration, how many of the new voters.
    pub fn votes_needed(&self) -> u32 {
        let slack = self.quorum_slack(Rule::ElectionMajority);
        self.quorum_configuration().quorum().saturating_sub(slack).max(1) as u32
    }

    fn send_after_vote(&mut self, to: NodeId, body: Body, out: &mut Output) {
        if self.rules.keeps(Rule::VoteIsDurable) {
            self.send_when_durable(to, body)
        } else {
            self.send(to, body, out)
        }
    }

    fn other_voters(&self) -> Vec<NodeId> {
        // A learner may have been promoted without this server knowing, but its vote would not count here.
        let mut voters = self.configuration().all_voters();
        voters.retain(|id| *id != self.config.id);
        voters
    }

    /// Asks all other voters if they would vote for this server in the next term. Nobody begins that term yet.
    fn start_pre_vote(&mut self, why: RoleReason, out: &mut Output) {
        self.reset_election_timer();
        self.change_role(Role::PreCandidate(Campaign::default()), why, out);
        let request = RequestVote {
            campaign_term: self.hard_state.current_term.next(),
            last_log: self.log.last(),
            leadership_transfer: false,
        };
        for to in self.other_voters() {
            self.send(to, Body::PreVote(request), out);
        }
        self.count_vote(self.config.id, out);
    }

    /// Thesis 9.6: says whether this server would vote for the sender in the next term. The answer promises nothing.
    pub(crate) fn handle_pre_vote(
        &mut self,
        from: NodeId,
        term: Term,
        request: RequestVote,
        out: &mut Output,
    ) {
        if request.campaign_term != term.next() || self.broken_ignores_candidates() {
            return;
        }
        if self.keeps_lease() {
            self.note_vote(from, &request, VoteKind::PreVote, Some(self.lease_kept()), out);
            return;
        }
        // The sender's own term shows that our leader is deposed. Without CheckQuorum, that leader may never notice: it
        // sends nothing to a server that joined later. It and its followers would then refuse pre-votes for ever.
        if !self.config.check_quorum && term > self.hard_state.current_term && self.leader_alive().is_some() {
            self.become_follower(term, None, self.higher_term(from, term), out);
        }
        let refusal = self.pre_vote_refusal(&request);
        let is_stale = matches!(refusal, Some(VoteRefusal::StaleTerm { .. }));
        if is_stale && !self.rules.keeps(Rule::StalePreVoteAnswered) {
            return;
        }
        self.note_vote(from, &request, VoteKind::PreVote, refusal, out);
        let reply = VoteReply {
            campaign_term: request.campaign_term,
            vote_granted: refusal.is_none(),
            last_log: None,
        };
        self.answer(from, Body::PreVoteReply(reply), out);
        if !self.rules.keeps(Rule::PreVoteSetsNoTimer) {
            self.reset_election_timer();
        }
    }

    /// Returns the reason to refuse a pre-vote, or `None` to grant it. An earlier vote does not matter: the request is
    /// for a term that this server has not reached.
    fn pre_vote_refusal(&self, request: &RequestVote) -> Option<VoteRefusal> {
        let current_term = self.hard_state.current_term;
        if request.campaign_term <= current_term {
            Some(VoteRefusal::StaleTerm { current_term })
        } else if let Some(leader) = self.leader_alive() {
            Some(VoteRefusal::LeaderAlive { leader })
        } else if self.forgets().is_some() {
            Some(VoteRefusal::LostDisk)
        } else {
            self.log_refusal(request)
        }
    }

    pub(crate) fn pre_vote_granted(&mut self, from: NodeId, reply: VoteReply, out: &mut Output) {
        let asked_for = match self.role {
            Role::PreCandidate(_) => self.hard_state.current_term.next(),
            Role::Candidate(_) if !self.rules.keeps(Rule::PreVoteIsNoVote) => self.hard_state.current_term,
            _ => return,
        };
        if reply.campaign_term == asked_for {
            self.count_vote(from, out);
        }
    }

    pub(crate) fn pre_vote_denied(&mut self, from: NodeId, out: &mut Output) {
        if let Role::PreCandidate(campaign) = &mut self.role {
            campaign.denied.insert(from);
            self.note(out, || Fact::VoteDenied { voter: from, pre_vote: true });
        }
    }

    /// Thesis 4.2.3: a server that hears a leader refuses a candidate, and does not even adopt its higher term.
    fn vote_withheld(&self, request: &RequestVote) -> Option<VoteRefusal> {
        let withholds = self.config.check_quorum
            && self.rules.keeps(Rule::VotesWithheld)
            && !request.leadership_transfer
            && request.campaign_term > self.hard_state.current_term;
        if !withholds {
            return None;
        }
        let leader = self.leader_alive()?;
        Some(VoteRefusal::LeaderAlive { leader })
    }

    /// Returns the leader, if this server heard from it within the minimum election timeout, so that no election is
    /// needed (thesis 4.2.3). A leader returns itself.
    fn leader_alive(&self) -> Option<NodeId> {
        match &self.role {
            Role::Leader(_) => Some(self.config.id),
            Role::Follower(follower) => {
                let heard_at = follower.leader_heard_at?;
                let is_recent = self.now < heard_at + self.config.election_timeout_min;
                if is_recent { follower.leader } else { None }
            }
            Role::PreCandidate(_) | Role::Candidate(_) => None,
        }
    }

    fn lease_kept(&self) -> VoteRefusal {
        VoteRefusal::LeaseKept { until: self.lease_kept_until }
    }

    /// Starts an election because the leader asked for it (thesis 3.10), without PreVote.
    pub(crate) fn campaign_on_transfer(&mut self, leader: NodeId, out: &mut Output) {
        if self.rules.keeps(Rule::TransferSkipsPreVote) || !self.config.pre_vote {
            self.start_election(RoleReason::TimeoutNow { leader }, out);
        } else {
            self.start_pre_vote(RoleReason::TimeoutNow { leader }, out);
        }
    }

    pub(crate) fn note_abstention(&self, out: &mut Output) {
        self.note(out, || Fact::ElectionNotStarted { lost_disk: self.forgets().is_some() });
    }

    /// Records the fact that a vote or a pre-vote was refused for this reason, or granted if there is none.
    fn note_vote(
        &self,
        candidate: NodeId,
        request: &RequestVote,
        kind: VoteKind,
        refusal: Option<VoteRefusal>,
        out: &mut Output,
    ) {
        let campaign_term = request.campaign_term;
        let pre_vote = kind == VoteKind::PreVote;
        self.note(out, || match refusal {
            Some(why) => Fact::VoteRefused { candidate, campaign_term, pre_vote, why },
            None => {
                let ours = self.log.last();
                let theirs = request.last_log;
                Fact::VoteGranted { candidate, campaign_term, pre_vote, ours, theirs }
            }
        });
    }
}

#[derive(Clone, Copy, PartialEq)]
enum VoteKind {
    Vote,
    PreVote,
}
