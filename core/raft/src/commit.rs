//! Commits entries (§5.3, §5.4.2; Figure 2), and passes them to the driver.

use super::entry::Entry;
use super::fact::Fact;
use super::ids::{EntryId, Index, NodeId};
use super::io::{Answer, Output};
use super::node::Node;
use super::role::Role;
use super::rules::{Rule, Rules};

impl<R: Rules> Node<R> {
    /// Figure 2, Leaders: "If there exists an N such that N > commitIndex, a majority of matchIndex[i] ≥ N, and
    /// log[N].term == currentTerm: set commitIndex = N."
    pub(crate) fn advance_commit(&mut self, out: &mut Output) {
        let Some(entry) = self.newly_on_majority() else { return };
        let current_term = self.hard_state.current_term;
        if entry.term != current_term && self.rules.keeps(Rule::CommitOnlyCurrentTerm) {
            // §5.4.2, Figure 8: a server whose log ends with a later term can still win an election, and replace this
            // entry. The entry is committed later, together with the first one of this leader's term.
            self.note(out, || Fact::OldTermNotCounted { entry, current_term });
            return;
        }
        self.note(out, || self.commit_fact(entry.index));
        self.set_commit_index(entry.index);
    }

    /// Figure 2, AppendEntries 5: a follower commits what the leader has committed, as far as its own log is known to
    /// match.
    pub(crate) fn learn_commit(&mut self, leader_commit: Index, verified: Index, out: &mut Output) {
        let bounded = self.rules.keeps(Rule::FollowerCommitBounded);
        let bound = if bounded { verified } else { self.log.last().index };
        let from = self.commit_index;
        let to = leader_commit.min(bound);
        if to > from {
            self.set_commit_index(to);
            self.forget_incoming();
            self.note(out, || Fact::CommitLearnt { from, to, leader_commit, verified });
            self.check_admission(out);
        }
    }

    /// Adds the entries that are committed but not applied yet to `out.apply` (Figure 2, All Servers), and answers
    /// their proposals.
    pub(crate) fn apply_committed(&mut self, out: &mut Output) {
        if self.last_applied >= self.commit_index {
            return;
        }
        let count = self.commit_index.0 - self.last_applied.0;
        self.log.copy_to(&mut out.apply, self.last_applied.next(), count);
        self.last_applied = self.commit_index;
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        let mut answered = 0;
        for &(index, proposal) in &leader.proposals {
            let is_applied = index <= self.last_applied;
            if !is_applied {
                break;
            }
            let Some(entry) = self.log.get(index) else { break };
            out.answers.push(Answer::Applied { proposal, entry: entry.id() });
            answered += 1;
        }
        leader.proposals.drain(..answered);
    }

    /// Commits the log up to `index`, or to its end if it is shorter, and adds the entries to `out.apply`.
    ///
    /// A server forgets its commit index at a restart. This is for a driver that stored it, and cannot wait for a
    /// leader. `index` must be an earlier [`commit_index`](Self::commit_index) of this server, and the entries up to it
    /// must have been on stable storage. If they admit this server after the loss of its disk, `out` also gets a write.
    pub fn restore_commit_index(&mut self, index: Index, out: &mut Output) {
        self.set_commit_index(index.min(self.log.last().index).max(self.commit_index));
        self.apply_committed(out);
        if !self.halted {
            self.check_admission(out);
            self.flush(out);
        }
    }

    /// Returns the last entry that a majority has on disk, if this server leads and has not committed it yet.
    fn newly_on_majority(&self) -> Option<EntryId> {
        let is_all_committed = self.commit_index >= self.log.last().index;
        if !matches!(self.role, Role::Leader(_)) || is_all_committed {
            return None;
        }
        let voters = self.quorum_configuration();
        let slack = self.commit_slack();
        // Most replies commit nothing. This check notices that without sorting every `match_index`.
        if !voters.decides(slack, |voter| self.match_index_of(voter) > self.commit_index) {
            return None;
        }
        let index = voters.reached(slack, |voter| self.match_index_of(voter), Index::ZERO);
        Some(EntryId { term: self.log.term_at(index)?, index })
    }

    /// Returns how far a voter's disk counts for a commit: not at all if the voter has lost a disk and is not
    /// admitted again.
    fn match_index_of(&self, voter: NodeId) -> Index {
        if voter == self.config.id {
            self.own_match_index()
        } else if let Some(progress) = self.progress_of(voter)
            && progress.forgetful.is_none()
        {
            progress.match_index
        } else {
            Index::ZERO
        }
    }

    fn set_commit_index(&mut self, to: Index) {
        let from = std::mem::replace(&mut self.commit_index, to);
        let count = to.0 - from.0;
        if let Role::Leader(leader) = &mut self.role {
            let committed = self.log.iter_from(from.next()).take(count as usize);
            let bytes = committed.map(Entry::command_bytes).sum();
            leader.uncommitted_bytes = leader.uncommitted_bytes.saturating_sub(bytes);
        }
    }

    fn commit_fact(&self, to: Index) -> Fact {
        let voters = self.quorum_configuration();
        let needed = voters.quorum().saturating_sub(self.quorum_slack(Rule::CommitMajority)).max(1) as u32;
        let mut holders = voters.all_voters();
        holders.retain(|id| self.match_index_of(*id) >= to);
        if self.broken_counts_removed_leader() {
            holders.push(self.config.id);
        }
        Fact::Committed { from: self.commit_index, to, holders, needed }
    }

    /// Returns the number of voters by which a commit may miss a majority: 0, unless a rule is left out.
    pub fn commit_slack(&self) -> usize {
        self.quorum_slack(Rule::CommitMajority) + usize::from(self.broken_counts_removed_leader())
    }
}
