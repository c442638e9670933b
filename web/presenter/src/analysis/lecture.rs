//! What the last move of a run by hand has led to.

use std::collections::BTreeSet;

use mini_raft_core::raft::{EntryId, Fact, Index, Node, NodeId, RoleName};
use mini_raft_core::sim::{DropReason, Endpoint, Event, EventKind, Flight};
use mini_raft_course::what_if::logs::{log_of, running};
use mini_raft_course::what_if::reach::reaches;

use super::Analysis;
use super::checked::KnownCopies;
use super::data::{Repeat, repeat};
use super::tally::{Answer, Count};
use super::votes::NoVote;

/// An entry of an old term that its leader knows to be on a majority.
pub struct OldEntry {
    pub leader: NodeId,
    pub copies: KnownCopies,
    /// Only a run without the rule of §5.4.2 commits it.
    pub is_committed: bool,
}

/// After Figure 8 (c): a voter whose copy of an old entry would complete a majority, if the leader knew of it.
pub struct Unasked {
    pub leader: NodeId,
    pub follower: NodeId,
    pub known: KnownCopies,
}

/// Why the candidates of the latest term have not won.
pub enum LostElection {
    Split { candidates: Vec<NodeId>, needed: usize },
    TooFew { candidate: NodeId, count: Count },
    OldLog { candidate: NodeId, refused_by: Vec<NodeId> },
}

impl<'a> Analysis<'a> {
    /// Returns the last entry that a server has applied in this move although it repeats a request.
    pub fn repeated_entry(self) -> Option<(NodeId, Index, Repeat)> {
        self.of_move().find_map(|event| {
            let (EventKind::Apply { entry, .. }, Some(node)) = (&event.kind, event.node) else { return None };
            Some((node, entry.index, repeat(self.world.machine(node)?, entry.index)?))
        })
    }

    /// Returns the event with which a leader has released a read in this move.
    pub fn released_read(self) -> Option<&'a Event> {
        self.of_move().find(|it| matches!(it.kind, EventKind::Fact(Fact::ReadConfirmed { .. })))
    }

    /// Returns the event that says most about a delivery: the last rule that the receiver applied, or else the delivery.
    pub fn result_of_delivery(self, message: u64) -> Option<&'a Event> {
        self.of_move().find(|it| matches!(it.kind, EventKind::Fact(_))).or(self.past.end_of(message))
    }

    /// Whether no message waits because a cut has lost them in this move.
    pub fn is_all_cut_off(self) -> bool {
        let is_cut = |event: &Event| matches!(event.kind, EventKind::Drop { why: DropReason::Cut, .. });
        self.world.waits() && !self.world.flights().any(Flight::held) && self.of_move().any(is_cut)
    }

    /// Returns the receivers of the messages that this move has lost.
    pub fn missed_receivers(self) -> BTreeSet<&'a Endpoint> {
        let lost =
            |event: &'a Event| if let EventKind::Drop { to, .. } = &event.kind { Some(to) } else { None };
        self.of_move().filter_map(lost).collect()
    }

    /// Returns the entry that a leader has counted last in this move, if it is of an old term and this voter has it.
    pub fn old_entry_on_majority(self, voter: NodeId) -> Option<OldEntry> {
        let (leader, index) = self.of_move().find_map(|event| match event.kind {
            EventKind::Fact(
                Fact::OldTermNotCounted { entry: EntryId { index, .. }, .. }
                | Fact::Committed { to: index, .. },
            ) => Some((self.node(event.node?)?, index)),
            _ => None,
        })?;
        let entry = leader.log().get(index).filter(|it| it.term < leader.current_term())?.id();
        let counts = self.copies(leader, index, Answer::Yes);
        counts.iter().any(|it| it.answers.contains(&(voter, Answer::Yes))).then(|| OldEntry {
            leader: leader.id(),
            copies: KnownCopies { entry, counts },
            is_committed: leader.commit_index() >= index,
        })
    }

    pub fn unasked_follower(self) -> Option<Unasked> {
        let (world, leader) = (self.world, self.world.leading()?);
        let open = leader.log().iter_from(leader.commit_index().next());
        let entry = open.take_while(|entry| entry.term < leader.current_term()).last()?.id();
        let counts = self.copies(leader, entry.index, Answer::Yes);
        let [count] = &counts[..] else { return None };
        let (follower, _) = leader.progress().find(|(id, progress)| {
            !progress.answered
                && count.answers.contains(&(*id, Answer::Open))
                && reaches(world, leader.id(), *id)
                && world.machine(*id).is_some_and(|it| log_of(it).last() == entry)
        })?;
        let is_everywhere = world.machines().iter().all(|it| log_of(it).holds(entry));
        (count.yes() + 1 == count.needed && !is_everywhere).then(|| Unasked {
            leader: leader.id(),
            follower,
            known: KnownCopies { entry, counts },
        })
    }

    /// Assumes that all answers are in.
    pub fn lost_election(self) -> Option<LostElection> {
        let term = running(self.world).map(Node::current_term).max()?;
        let those =
            |role| running(self.world).filter(move |it| (it.current_term(), it.role()) == (term, role));
        let first = those(RoleName::Candidate).next().filter(|_| those(RoleName::Leader).next().is_none())?;
        let count = self.vote_tally(first)?.counts.into_iter().find(|it| !it.is_enough())?;
        let (candidate, candidates) = (first.id(), Vec::from_iter(those(RoleName::Candidate).map(Node::id)));
        Some(match self.votes(first).missing().remove(&NoVote::MoreUpToDate) {
            _ if candidates.len() > 1 => LostElection::Split { candidates, needed: count.needed },
            Some(refused_by) => LostElection::OldLog { candidate, refused_by },
            None => LostElection::TooFew { candidate, count },
        })
    }

    /// Returns the events of the move, the latest first.
    fn of_move(self) -> impl Iterator<Item = &'a Event> {
        self.past
            .events
            .iter()
            .rev()
            .take_while(move |event| self.move_began_at.is_some_and(|at| event.at >= at))
    }
}
