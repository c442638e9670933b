//! Hands leadership over (thesis 3.10), because a client asked for it or because this node's disk is full or hangs.
//! Answers the requests for that when the outcome is known.

use std::time::Duration;

use mini_raft_protocol::{Input, NodeId, Refusal, RoleName, Term};

use super::Actor;
use crate::node::handle::request::{Rejection, Responder};

/// A leader whose disk takes longer than this for one sync hands leadership over.
pub(super) const STALL_MAX: Duration = Duration::from_millis(1000);

/// The outcome of a transfer: the new leader and its term.
type Transferred = Result<(NodeId, Term), Rejection>;

/// The requests for another leader that wait for an answer.
pub(super) type Transfers = Vec<(Transfer, Responder<Transferred>)>;

/// A request for another leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    /// The leader that the request names; `None` if any other node will do.
    wanted: Option<NodeId>,
    /// A TimeoutNow cannot be taken back: a paused node acts on it when it resumes.
    has_sent_timeout_now: bool,
}

impl Transfer {
    fn to(wanted: Option<NodeId>) -> Transfer {
        Transfer { wanted, has_sent_timeout_now: false }
    }

    /// The answer if this node gives the transfer up.
    pub(super) fn failure(self, why: &str) -> Rejection {
        if self.has_sent_timeout_now {
            Rejection::TransferInDoubt(why.into())
        } else {
            Rejection::TransferFailed(why.into())
        }
    }
}

/// The leader, as this node sees it, and the node to which it is handing leadership.
#[derive(Clone, Copy, Debug)]
struct LeaderSeen {
    role: RoleName,
    term: Term,
    leader: Option<NodeId>,
    transferring_to: Option<NodeId>,
}

impl Actor {
    /// Begins to hand leadership to `to`, or without it to the best successor. `answer` gets the leader and its term
    /// when the outcome is known.
    pub(super) fn transfer(&mut self, to: Option<NodeId>, answer: Responder<Transferred>) {
        if self.node.role() != RoleName::Leader {
            let refusal = Refusal::NotLeader { leader: self.leader() };
            answer.tell(Err(Rejection::Refused(refusal)));
            return;
        }
        if to == Some(self.node.id()) {
            answer.tell(Ok((self.node.id(), self.node.current_term())));
            return;
        }
        if let Some(learner) = to.filter(|to| !self.node.configuration().voters().contains(to)) {
            answer.tell(Err(Rejection::TransferFailed(
                format!("{learner} has no vote, so it cannot lead").into(),
            )));
            return;
        }
        let Some(successor) = to.or_else(|| self.successor()) else {
            answer.tell(Err(Rejection::TransferFailed("there is no other voter".into())));
            return;
        };
        self.waiting.transfers.push((Transfer::to(to), answer));
        self.step(Input::TransferLeadership(successor));
    }

    /// The other voter that has most of the log.
    pub(super) fn successor(&self) -> Option<NodeId> {
        let voters = self.node.configuration().voters();
        let candidates = self.node.progress().filter(|(id, _)| voters.contains(id));
        candidates.max_by_key(|(_, progress)| (progress.match_index, progress.heard_at)).map(|(id, _)| id)
    }

    /// Notes that a TimeoutNow goes to this node.
    pub(super) fn note_timeout_now(&mut self, to: NodeId) {
        for (transfer, _) in &mut self.waiting.transfers {
            if transfer.wanted.is_none_or(|wanted| wanted == to) {
                transfer.has_sent_timeout_now = true;
            }
        }
    }

    /// Answers the requests for another leader whose outcome is known.
    pub(super) fn answer_ended_transfers(&mut self) {
        let seen = LeaderSeen {
            role: self.node.role(),
            term: self.node.current_term(),
            leader: self.node.leader(),
            transferring_to: self.node.transferring_to(),
        };
        for (transfer, answer) in std::mem::take(&mut self.waiting.transfers) {
            match outcome(transfer, seen) {
                Some(transferred) => answer.tell(transferred),
                None => self.waiting.transfers.push((transfer, answer)),
            }
        }
    }

    /// Hands leadership over if this leader's disk is full or hangs: all clients would have to wait for it.
    pub(super) fn transfer_if_disk_stalls(&mut self) {
        let gauge = self.disk.gauge();
        let is_full = gauge.is_full();
        let busy = gauge.busy_for();
        let stalled = is_full || busy > STALL_MAX;
        if !stalled || self.node.role() != RoleName::Leader || self.node.transferring_to().is_some() {
            return;
        }
        if let Some(to) = self.successor() {
            let why = if is_full {
                "the disk is full".to_owned()
            } else {
                format!("one sync of the disk has taken {} ms already", busy.as_millis())
            };
            tracing::warn!(%to, "{why}: leadership is handed over to {to}");
            self.step(Input::TransferLeadership(to));
        }
    }
}

/// The outcome of a transfer; `None` while it is not known.
fn outcome(transfer: Transfer, seen: LeaderSeen) -> Option<Transferred> {
    let wanted = transfer.wanted;
    let why_failed = if seen.role == RoleName::Leader {
        match seen.transferring_to {
            Some(to) if wanted.is_none_or(|wanted| wanted == to) => return None,
            Some(to) => format!("a later request is transferring leadership to {to}"),
            None => {
                let whom = wanted.map_or("the other node".to_owned(), |wanted| wanted.to_string());
                format!(
                    "leadership stayed here: {whom} did not answer, did not get the whole log in time, or lost its disk and its vote"
                )
            }
        }
    } else {
        let leader = seen.leader?;
        if wanted.is_none_or(|wanted| wanted == leader) {
            return Some(Ok((leader, seen.term)));
        }
        format!("{leader} was elected in its place, and leads in term {}", seen.term)
    };
    Some(Err(transfer.failure(&why_failed)))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: NodeId = NodeId(1);
    const TWO: NodeId = NodeId(2);

    fn leading(transferring_to: Option<NodeId>) -> LeaderSeen {
        LeaderSeen { role: RoleName::Leader, term: Term(3), leader: Some(NodeId(0)), transferring_to }
    }

    fn following(leader: Option<NodeId>) -> LeaderSeen {
        LeaderSeen { role: RoleName::Follower, term: Term(4), leader, transferring_to: None }
    }

    fn has_failed(outcome: Option<Transferred>) -> bool {
        matches!(outcome, Some(Err(Rejection::TransferFailed(_))))
    }

    #[test]
    fn a_transfer_succeeds_only_if_its_target_leads() {
        assert_eq!(outcome(Transfer::to(Some(ONE)), following(Some(ONE))), Some(Ok((ONE, Term(4)))));
        assert!(has_failed(outcome(Transfer::to(Some(ONE)), following(Some(TWO)))));
        assert_eq!(
            outcome(Transfer::to(None), following(Some(TWO))),
            Some(Ok((TWO, Term(4)))),
            "anybody was asked for"
        );
    }

    #[test]
    fn an_undecided_transfer_gets_no_answer_yet() {
        assert_eq!(outcome(Transfer::to(Some(ONE)), leading(Some(ONE))), None);
        assert_eq!(outcome(Transfer::to(None), leading(Some(ONE))), None);
        assert_eq!(outcome(Transfer::to(Some(ONE)), following(None)), None);
    }

    #[test]
    fn a_transfer_fails_if_the_leader_abandons_it_or_begins_another() {
        assert!(has_failed(outcome(Transfer::to(Some(ONE)), leading(None))));
        assert!(has_failed(outcome(Transfer::to(Some(ONE)), leading(Some(TWO)))));
    }
}
