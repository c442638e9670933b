//! Linearizable reads without a log write: ReadIndex (§8, thesis 6.4).
//!
//! A read takes the commit index as its `read_index`, and waits until a majority has answered a round of messages that
//! began after the read arrived. These replies prove that this node was still the leader when the read arrived. So all
//! entries committed before then are at or below `read_index`. During a lease, the promises of an earlier round still
//! hold, and the leader asks nobody: see `lease.rs`.

use super::fact::Fact;
use super::ids::{Index, NodeId};
use super::io::{Answer, Output, ReadId, Refusal};
use super::message::{Body, ReadIndexReply};
use super::node::Node;
use super::role::{Leader, Role};
use super::rules::{Rule, Rules};
use crate::time::Micros;

/// The origin of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Requester {
    /// A client of this node.
    Here(ReadId),
    /// A follower, with its id for the read.
    There(NodeId, ReadId),
}

/// The reads that a leader has not answered yet, and the rounds of its messages.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reads {
    /// The newest round that any message carries.
    pub(crate) round: u64,
    /// The rounds that no majority has answered yet, and the newest one that a majority has answered, with their start
    /// times. The oldest is first.
    begun: Vec<(u64, Micros)>,
    /// Reads that no round covers yet: the leader has not committed in its term, or a round is under way.
    unstarted: Vec<Requester>,
    /// Reads that wait for replies to their round, in the order of rounds.
    waiting: Vec<UnconfirmedRead>,
}

#[derive(Clone, Copy, Debug)]
struct UnconfirmedRead {
    requester: Requester,
    read_index: Index,
    round: u64,
}

/// A read that a majority has confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Confirmed {
    pub(crate) requester: Requester,
    pub(crate) read_index: Index,
}

impl Reads {
    /// Adds a new read. The next [`Reads::start_round`] includes it.
    pub(crate) fn add(&mut self, requester: Requester) {
        self.unstarted.push(requester);
    }

    /// Returns whether a round should begin: reads wait for one, and no round for earlier reads is under way.
    pub(crate) fn wants_round(&self) -> bool {
        !self.unstarted.is_empty() && self.waiting.is_empty()
    }

    /// Increases the round number, so that replies to messages from now on can be told from replies to earlier ones.
    pub(crate) fn increment_round(&mut self) -> u64 {
        self.round += 1;
        self.round
    }

    /// Begins a round, with or without reads, and returns its number.
    pub(crate) fn next_round(&mut self, now: Micros) -> u64 {
        let round = self.increment_round();
        self.begun.push((round, now));
        round
    }

    /// Begins a round that will confirm all reads that have arrived so far.
    pub(crate) fn start_round(&mut self, commit_index: Index, now: Micros) {
        let round = self.next_round(now);
        for requester in self.unstarted.drain(..) {
            self.waiting.push(UnconfirmedRead { requester, read_index: commit_index, round });
        }
    }

    /// Returns the reads that are confirmed because a majority has answered `round`, and removes them.
    pub(crate) fn confirm(&mut self, round: u64) -> Vec<Confirmed> {
        self.forget_begun_before(round);
        let count = self.waiting.iter().take_while(|waiting| waiting.round <= round).count();
        self.waiting
            .drain(..count)
            .map(|read| Confirmed { requester: read.requester, read_index: read.read_index })
            .collect()
    }

    /// Returns the start time of the newest round that a majority has answered, which is `round`.
    pub(crate) fn began_at(&self, round: u64) -> Option<Micros> {
        self.begun.iter().take_while(|(begun, _)| *begun <= round).last().map(|(_, at)| *at)
    }

    /// Forgets the start times of all rounds up to `round`, which a majority has answered, except the newest.
    pub(crate) fn forget_begun_before(&mut self, round: u64) {
        let answered = self.begun.iter().take_while(|(begun, _)| *begun <= round).count();
        self.begun.drain(..answered.saturating_sub(1));
    }

    /// Returns whether any read is not answered yet.
    pub(crate) fn any(&self) -> bool {
        !self.waiting.is_empty() || !self.unstarted.is_empty()
    }

    /// Returns whether any read waits for a majority to answer.
    pub(crate) fn any_waiting(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// Removes and returns all unanswered reads.
    pub(crate) fn drain(&mut self) -> impl Iterator<Item = Requester> {
        self.unstarted.drain(..).chain(self.waiting.drain(..).map(|waiting| waiting.requester))
    }
}

impl<R: Rules> Node<R> {
    /// Handles a read of a client, or of a follower for its client.
    ///
    /// A leader with a lease answers at once. Otherwise the read waits until `serve_reads` finds it confirmed by a
    /// majority.
    pub(crate) fn read(&mut self, requester: Requester, out: &mut Output) {
        let commit_index = self.commit_index;
        if !matches!(self.role, Role::Leader(_)) {
            self.refuse_read(requester, self.leader(), out);
            return;
        }
        if !self.rules.keeps(Rule::ReadNeedsQuorum) {
            self.serve_read(requester, commit_index, out);
            return;
        }
        if let Some(lease_until) = self.lease_until() {
            self.note(out, || Fact::ReadByLease { read_index: commit_index, lease_until });
            self.serve_read(requester, commit_index, out);
            return;
        }
        if !self.knows_commit_index() {
            self.note(out, || Fact::ReadWaitsForCommit { commit_index });
        }
        if let Some(leader) = self.leader_mut() {
            leader.reads.add(requester);
        }
    }

    /// Answers the reads that are confirmed, and begins a round for those that need one, at the end of a step.
    pub(crate) fn serve_reads(&mut self, out: &mut Output) {
        if !matches!(&self.role, Role::Leader(leader) if leader.reads.any()) {
            return;
        }
        self.confirm_reads(out);
        let now = self.now;
        let commit_index = self.commit_index;
        let knows_commit_index = self.knows_commit_index();
        let Some(leader) = self.leader_mut() else { return };
        if leader.reads.wants_round() && knows_commit_index {
            leader.reads.start_round(commit_index, now);
            self.send_round(out);
            // A leader that is the only voter needs no reply.
            self.confirm_reads(out);
        }
    }

    /// Tells a client, or the follower that asked for it, that this server does not lead.
    pub(crate) fn refuse_read(&self, requester: Requester, leader: Option<NodeId>, out: &mut Output) {
        self.note(out, || Fact::ReadRefused { leader });
        match requester {
            Requester::Here(read) => {
                out.answers.push(Answer::ReadRefused { read, refusal: Refusal::NotLeader { leader } });
            }
            Requester::There(follower, read) => {
                self.send(follower, Body::ReadIndexReply(ReadIndexReply { read, read_index: None }), out);
            }
        }
    }

    fn serve_read(&self, requester: Requester, read_index: Index, out: &mut Output) {
        match requester {
            Requester::Here(read) => out.answers.push(Answer::ReadReady { read, read_index }),
            Requester::There(follower, read) => {
                let reply = ReadIndexReply { read, read_index: Some(read_index) };
                self.send(follower, Body::ReadIndexReply(reply), out);
            }
        }
    }

    /// §8: only after committing in its own term does a leader know which entries are committed.
    pub(crate) fn knows_commit_index(&self) -> bool {
        match &self.role {
            Role::Leader(leader) => {
                self.commit_index >= leader.first_of_term || !self.rules.keeps(Rule::ReadNeedsOwnTermCommit)
            }
            _ => false,
        }
    }

    /// Answers the reads to whose round a majority has replied.
    fn confirm_reads(&mut self, out: &mut Output) {
        if !matches!(&self.role, Role::Leader(leader) if leader.reads.any_waiting()) {
            return;
        }
        let mut round = self.round_of_quorum();
        if !self.rules.keeps(Rule::ReadNeedsLaterRound) {
            // Without the rule, replies to the round before a read confirm it too.
            round += 1;
        }
        let Some(leader) = self.leader_mut() else { return };
        for Confirmed { requester, read_index } in leader.reads.confirm(round) {
            self.serve_read(requester, read_index, out);
            self.note(out, || {
                let answered = self.progress().filter(|(_, progress)| progress.round_answered >= round);
                let confirmed_by = answered.map(|(follower, _)| follower).collect();
                Fact::ReadConfirmed { read_index, confirmed_by }
            });
        }
    }

    /// Returns the newest round that a majority has answered.
    pub(crate) fn round_of_quorum(&self) -> u64 {
        let Role::Leader(leader) = &self.role else { return 0 };
        self.quorum_configuration().reached(0, |voter| self.round_answered_by(voter, leader), 0)
    }

    /// Returns the newest round that a voter has answered, or 0 if its answers do not count.
    fn round_answered_by(&self, voter: NodeId, leader: &Leader) -> u64 {
        if let Some(progress) = leader.progress.get(&voter) {
            if progress.forgetful.is_some() { 0 } else { progress.round_answered }
        } else if voter == self.config.id {
            leader.reads.round
        } else {
            0
        }
    }

    #[cfg(test)]
    pub(crate) fn rounds_remembered(&self) -> usize {
        match &self.role {
            Role::Leader(leader) => leader.reads.begun.len(),
            _ => 0,
        }
    }

    /// Returns the round that a majority must answer for the oldest waiting read.
    pub fn round_of_read(&self) -> Option<u64> {
        let Role::Leader(leader) = &self.role else { return None };
        leader.reads.waiting.first().map(|read| read.round)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: Requester = Requester::Here(ReadId(1));
    const OTHER: Requester = Requester::There(NodeId(2), ReadId(1));

    #[test]
    fn only_a_round_that_began_after_the_read_confirms_it() {
        let mut reads = Reads::default();
        assert!(!reads.wants_round(), "nobody reads");
        reads.add(FIRST);
        reads.start_round(Index(4), Micros(40));
        reads.add(OTHER);
        assert!(!reads.wants_round(), "one is under way");
        assert_eq!(reads.confirm(0), []);
        assert_eq!(reads.confirm(1), [Confirmed { requester: FIRST, read_index: Index(4) }]);
        assert!(reads.wants_round(), "the second read needs a round of its own");
        reads.start_round(Index(6), Micros(60));
        assert_eq!(reads.confirm(2), [Confirmed { requester: OTHER, read_index: Index(6) }]);
    }

    #[test]
    fn a_later_round_confirms_earlier_reads() {
        let mut reads = Reads::default();
        reads.add(FIRST);
        reads.start_round(Index(4), Micros(40));
        reads.start_round(Index(4), Micros(40));
        assert_eq!(reads.confirm(2).len(), 1);
        assert!(!reads.any_waiting());
    }

    #[test]
    fn a_lease_counts_from_when_the_answered_round_began() {
        let mut reads = Reads::default();
        reads.next_round(Micros(10));
        reads.next_round(Micros(20));
        reads.next_round(Micros(30));
        assert_eq!(reads.began_at(0), None);
        assert_eq!(reads.began_at(2), Some(Micros(20)));
        assert_eq!(reads.began_at(3), Some(Micros(30)));
    }

    /// Otherwise, memory would grow with every round of reads.
    #[test]
    fn rounds_that_are_answered_are_forgotten() {
        let mut reads = Reads::default();
        for read in 1..=100 {
            reads.add(FIRST);
            reads.start_round(Index(4), Micros(read));
            reads.confirm(read);
        }
        assert_eq!(reads.begun.len(), 1);
        assert_eq!(reads.began_at(100), Some(Micros(100)));
    }
}
