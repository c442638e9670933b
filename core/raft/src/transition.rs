//! Changes of role (Figure 4) and of term (§5.1).

use std::collections::BTreeMap;
use std::sync::Arc;

use super::entry::{Entry, Payload};
use super::fact::{Fact, RoleReason};
use super::ids::{NodeId, Term};
use super::io::{Answer, HardState, Output};
use super::node::Node;
use super::progress::Progress;
use super::read::{Reads, Requester};
use super::role::{Follower, Leader, Role, RoleName};
use super::rules::{Rule, Rules};

impl<R: Rules> Node<R> {
    /// Makes this candidate the leader. The volatile state of leaders is reset in each term (Figure 2).
    pub(crate) fn become_leader(&mut self, why: RoleReason, out: &mut Output) {
        let id = self.config.id;
        assert!(matches!(self.role, Role::Candidate(_)), "only a candidate becomes leader");
        let votes_once = self.rules.keeps(Rule::OneVotePerTerm) && self.rules.keeps(Rule::OwnVoteIsAVote);
        assert!(self.hard_state.voted_for == Some(id) || !votes_once, "leader did not vote for itself");
        let last = self.log.last().index;
        let others = self.others().into_iter();
        let mut progress: BTreeMap<_, _> =
            others.map(|other| (other, Progress::new(last, self.now, 0))).collect();
        if !self.rules.keeps(Rule::MatchIsProven) {
            self.broken_assume_logs_match(&mut progress);
        }
        let leader = Leader {
            progress,
            proposals: Vec::new(),
            reads: Reads::default(),
            first_of_term: last.next(),
            check_quorum_at: self.now + self.config.election_timeout_min,
            transfer: None,
            timeout_now_sent: false,
            change: None,
            uncommitted_bytes: self.log.iter_from(self.commit_index.next()).map(Entry::command_bytes).sum(),
        };
        self.change_role(Role::Leader(Box::new(leader)), why, out);
        // §8: a leader begins its term with an empty entry, since only entries of its own term are committed by
        // counting (§5.4.2), and reads wait until such an entry is committed.
        let noop = Entry { term: self.hard_state.current_term, index: last.next(), payload: Payload::Noop };
        self.append_own(Arc::from([noop]), out);
        self.replicate_to_all(out);
        self.advance_commit(out);
    }

    /// Becomes a follower of `leader`, or of nobody yet, in `term`. If that term is higher, the server adopts it and
    /// may vote again.
    pub(crate) fn become_follower(
        &mut self,
        term: Term,
        leader: Option<NodeId>,
        why: RoleReason,
        out: &mut Output,
    ) {
        let current_term = self.hard_state.current_term;
        assert!(term >= current_term, "the current term never decreases");
        if term > current_term {
            self.hard_state = HardState { current_term: term, voted_for: None, ..self.hard_state };
            self.durability.stage_hard_state();
            self.forget_incoming();
        } else if !self.rules.keeps(Rule::VoteKeptForTerm) {
            self.broken_forget_vote();
        }
        let was_leader = matches!(self.role, Role::Leader(_));
        self.abandon_requests(leader, out);
        self.refuse_follower_reads(leader, out);
        let leader_heard_at = leader.map(|_| self.now);
        let follower = Follower { leader, leader_heard_at, ..Follower::default() };
        self.change_role(Role::Follower(follower), why, out);
        // A leader has had no election timer. Any other server keeps its running one: a new term alone does not
        // restart it.
        if was_leader {
            self.reset_election_timer();
        }
    }

    /// Answers all clients that wait for this server as their leader, because it steps down. The outcome of a proposal
    /// is unknown: the next leader may still commit it.
    fn abandon_requests(&mut self, next_leader: Option<NodeId>, out: &mut Output) {
        let Role::Leader(leader) = &mut self.role else { return };
        for (_, proposal) in leader.proposals.drain(..) {
            out.answers.push(Answer::ProposalUnknown { proposal });
        }
        if let Some(change) = leader.change.take() {
            out.answers.push(Answer::ProposalUnknown { proposal: change.proposal });
        }
        if let Some(transfer) = leader.transfer.take() {
            out.answers.push(Answer::TransferEnded { to: transfer.to, failure: None });
        }
        let requesters: Vec<Requester> = leader.reads.drain().collect();
        for requester in requesters {
            self.refuse_read(requester, next_leader, out);
        }
    }

    /// Returns the reason for adopting a higher term. If this leader was handing over leadership, the reason names the
    /// server that it told to take over.
    pub(crate) fn higher_term(&self, from: NodeId, term: Term) -> RoleReason {
        let handed_to = match &self.role {
            Role::Leader(leader) => leader.transfer.filter(|transfer| transfer.timeout_now_sent_at.is_some()),
            _ => None,
        };
        RoleReason::HigherTerm { from, term, handed_to: handed_to.map(|transfer| transfer.to) }
    }

    /// Replaces the role, and records the change as a fact.
    pub(crate) fn change_role(&mut self, role: Role, why: RoleReason, out: &mut Output) {
        // Only a follower keeps reads that wait for its leader's index, so a change of role refuses them.
        self.refuse_follower_reads(None, out);
        let from = self.role();
        self.role = role;
        let to = self.role();
        let term = self.hard_state.current_term;
        // A pre-candidate that asks again changes neither its role nor its term (thesis 9.6).
        let asks_again = from == RoleName::PreCandidate && to == from;
        if !asks_again {
            self.note(out, || Fact::RoleChanged { from, to, term, why });
        }
    }
}
