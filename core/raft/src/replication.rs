//! The leader's side of log replication (§5.3; Figure 2, Rules for Leaders): heartbeats, pipelining, back-tracking.
//!
//! Each message carries the number of a *round*, which its reply repeats. So a leader can tell that a reply answers
//! a message sent after some moment. A follower's *window* is how much may be sent to it without a reply.

use std::sync::Arc;

use super::config::Config;
use super::entry::{Entry, Payload};
use super::fact::Fact;
use super::ids::{EntryId, Incarnation, Index, NodeId, Term};
use super::io::{Answer, Output, Proposal, Refusal};
use super::message::{AppendEntries, AppendEntriesReply, AppendOutcome, Body};
use super::node::Node;
use super::progress::{InFlight, Progress, ProgressState};
use super::role::{Leader, Role};
use super::rules::{Rule, Rules};

impl<R: Rules> Node<R> {
    /// Appends commands to the leader's log and sends them to every follower (Rules for Leaders).
    pub(crate) fn propose(&mut self, proposals: Vec<Proposal>, out: &mut Output) {
        if let Some(refusal) = self.proposal_refusal() {
            self.note(out, || Fact::ProposalRefused { refusal });
            for proposal in proposals {
                out.answers.push(Answer::ProposalRefused { proposal: proposal.id, refusal });
            }
            return;
        }
        if proposals.is_empty() {
            return;
        }
        let Role::Leader(leader) = &mut self.role else { unreachable!("only a leader gets here") };
        let term = self.hard_state.current_term;
        let first = self.log.last().index.next();
        for (index, proposal) in (first.0..).zip(&proposals) {
            leader.proposals.push((Index(index), proposal.id));
            leader.uncommitted_bytes += proposal.command.len() as u64;
        }
        let entries: Arc<[Entry]> = (first.0..)
            .zip(proposals)
            .map(|(index, proposal)| Entry {
                term,
                index: Index(index),
                payload: Payload::Command(proposal.command),
            })
            .collect();
        if !self.config.pipelines() {
            // As in Figure 2, each command is sent at once, even if the last message is unanswered.
            leader.progress.values_mut().for_each(Progress::probe_again);
        }
        self.note(out, || Fact::Proposed { first, count: entries.len() as u64 });
        self.append_own(entries.clone(), out);
        self.replicate_appended(entries, out);
    }

    /// Figure 2, Leaders: after a success, raise the follower's `match_index`; after a refusal, lower its `next_index`
    /// and try again.
    pub(crate) fn handle_append_reply(&mut self, from: NodeId, reply: AppendEntriesReply, out: &mut Output) {
        if !self.heard_from(from, reply.round, reply.forgetful, out) {
            return;
        }
        match reply.outcome {
            AppendOutcome::Success { match_index } => self.matched(from, match_index, out),
            AppendOutcome::Failure { prev_log_index, conflict_term, conflict_index } => {
                self.backtrack(from, prev_log_index, conflict_term, conflict_index, out);
            }
        }
        self.replicate_to(from, out);
        self.check_transfer(out);
    }

    /// Records that a follower has this log up to `match_index` on stable storage (Figure 2, Leaders).
    pub(crate) fn matched(&mut self, from: NodeId, match_index: Index, out: &mut Output) {
        // A follower cannot have more of our log than we have.
        if match_index > self.log.last().index {
            return;
        }
        let pipelines = self.config.pipelines();
        let Some(progress) = self.progress_mut(from) else {
            return;
        };
        let before = progress.match_index;
        let is_new =
            if pipelines { progress.advance(match_index) } else { progress.advance_probe(match_index) };
        if is_new {
            self.note(out, || Fact::MatchAdvanced { follower: from, from: before, to: match_index });
            self.advance_commit(out);
        }
    }

    /// Goes back after a refusal at `prev_log_index`, to find where the follower's log matches (§5.3).
    ///
    /// The follower names the term of its conflicting entry, and the index at which that term begins in its log. So the
    /// leader can skip the whole term. For example, with the terms of the entries, after a refusal at index 5:
    ///
    /// ```text
    /// index       1 2 3 4 5
    /// leader      1 1 4 4 4
    /// follower A  1 1 1 1 1   next_index = 3, after the leader's last entry of term 1
    /// follower B  1 2 2 2 2   next_index = 2, where term 2 begins, which the leader lacks
    /// follower C  1 1 4       next_index = 4, after the end of the follower's log
    /// ```
    fn backtrack(
        &mut self,
        from: NodeId,
        prev_log_index: Index,
        conflict_term: Option<Term>,
        conflict_index: Index,
        out: &mut Output,
    ) {
        let our_last_of_term =
            conflict_term.and_then(|term| self.log.last_index_of_term(term, prev_log_index));
        let first_index = self.log.first_index();
        let Some(progress) = self.progress_mut(from) else {
            return;
        };
        // A refusal may be late or duplicated. It counts only if the leader still waits for the reply to that request.
        let is_awaited = match progress.state {
            ProgressState::Probe { .. } => prev_log_index == progress.next_index.prev(),
            ProgressState::Replicate { .. } => {
                // For entries that the snapshot covers, `send_append` names the last of them instead.
                prev_log_index > progress.match_index && prev_log_index < progress.next_index.max(first_index)
            }
            ProgressState::Snapshot { .. } => false,
        };
        if !is_awaited {
            return;
        }
        let before = progress.next_index;
        let was_probing = matches!(progress.state, ProgressState::Probe { .. });
        // If we have the follower's conflicting term too, our logs may match at our last entry of it.
        let retry_from = our_last_of_term.map_or(conflict_index, Index::next);
        progress.probe_from(retry_from.min(prev_log_index).max(Index(1)));
        if was_probing && progress.next_index == before {
            // The follower refuses an entry that it acknowledged. Without this wait for the next heartbeat, leader and
            // follower would repeat the request and the refusal as fast as messages travel.
            progress.state = ProgressState::Probe { sent: true };
        }
        let to = progress.next_index;
        self.note(out, || Fact::NextIndexBacked { follower: from, from: before, to, conflict_term });
    }

    fn proposal_refusal(&self) -> Option<Refusal> {
        match &self.role {
            Role::Leader(leader) if leader.uncommitted_bytes >= self.config.max_uncommitted_bytes => {
                Some(Refusal::TooMuchUncommitted)
            }
            Role::Leader(leader) => leader.transfer.map(|transfer| Refusal::Transferring { to: transfer.to }),
            _ => Some(Refusal::NotLeader { leader: self.leader() }),
        }
    }

    /// Sends every follower the entries that it lacks, as far as its window allows.
    pub(crate) fn replicate_to_all(&mut self, out: &mut Output) {
        self.replicate_to_all_sharing(SharedEntries::default(), out);
    }

    /// Does the same as `replicate_to_all`, just after these entries were appended.
    pub(crate) fn replicate_appended(&mut self, entries: Arc<[Entry]>, out: &mut Output) {
        self.replicate_to_all_sharing(SharedEntries::appended(entries, &self.config), out);
    }

    fn replicate_to_all_sharing(&mut self, mut shared: SharedEntries, out: &mut Output) {
        for to in self.followers() {
            self.replicate_sharing(to, &mut shared, out);
        }
    }

    /// Sends one follower the entries that it lacks: none while a probe is unanswered or the window is full.
    pub(crate) fn replicate_to(&mut self, to: NodeId, out: &mut Output) {
        // After most replies, there is nothing to send.
        if self.progress_of(to).is_none_or(|progress| progress.next_index > self.log.last().index) {
            return;
        }
        self.replicate_sharing(to, &mut SharedEntries::default(), out);
    }

    /// Sends a follower messages until it has been sent the whole log, or must reply first. If the entries that it
    /// needs are compacted, it gets the snapshot.
    fn replicate_sharing(&mut self, to: NodeId, shared: &mut SharedEntries, out: &mut Output) {
        if self.sends_only_heartbeats_to(to) {
            return;
        }
        while let Some(progress) = self.progress_of(to) {
            let next_index = progress.next_index;
            if next_index > self.log.last().index || !progress.may_send(&self.config) {
                return;
            }
            if next_index < self.log.first_index() {
                if self.broken_withholds_snapshot() {
                    return;
                }
                self.send_snapshot(to, out);
                return;
            }
            self.send_entries(to, next_index, shared, out);
        }
    }

    /// Returns whether `to` is a learner, and this leader has not committed in its term yet.
    ///
    /// Another server may have an uncommitted configuration in which the learner votes. If only the learner got this
    /// term's entries, it would refuse that server for its older log, but never campaign itself: nobody might win. Once
    /// a majority of the voters has an entry of this term, one of them can win without the learner.
    ///
    /// This does not prevent every stall: see `tests/scenarios/limit_learner_that_led_blocks_elections.json`.
    fn sends_only_heartbeats_to(&self, to: NodeId) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        self.commit_index < leader.first_of_term
            && !self.quorum_configuration().is_voter(to)
            && !self.broken_sends_to_learners_at_once()
    }

    /// Sends the heartbeats that are due. A message with entries counts as one.
    pub(crate) fn send_due_heartbeats(&mut self, out: &mut Output) {
        let now = self.now;
        let uses_leases = self.config.uses_leases();
        let answered = if uses_leases { self.round_of_quorum() } else { 0 };
        let Some(leader) = self.leader_mut() else { return };
        let due: Vec<NodeId> = leader
            .progress
            .iter()
            .filter(|(_, progress)| progress.heartbeat_at <= now)
            .map(|(follower, _)| *follower)
            .collect();
        if uses_leases && !due.is_empty() {
            // A lease begins with a round, so the heartbeats begin one to renew it.
            leader.reads.forget_begun_before(answered);
            leader.reads.next_round(now);
        }
        for to in due {
            self.send_heartbeat(to, out);
        }
    }

    /// Asks all followers for a reply at once, independently of reads.
    pub(crate) fn ask_followers(&mut self, out: &mut Output) {
        let now = self.now;
        let answered = self.round_of_quorum();
        let Some(leader) = self.leader_mut() else { return };
        leader.reads.forget_begun_before(answered);
        leader.reads.next_round(now);
        self.send_round(out);
    }

    /// Sends every follower an empty AppendEntries at once. The replies confirm this leader (thesis 6.4).
    pub(crate) fn send_round(&mut self, out: &mut Output) {
        for to in self.followers() {
            let Some(progress) = self.progress_of(to) else {
                continue;
            };
            // The logs certainly match at `match_index`. So a follower does not refuse this message, even if it
            // overtakes others.
            let prev_index = progress.match_index;
            let heartbeat_at = progress.heartbeat_at;
            self.send_append(to, prev_index, Arc::from([]), out);
            // This message does not reveal lost entries, so it must not replace the heartbeat, which does. Otherwise, a
            // steady stream of reads would keep a full window full forever.
            if let Some(progress) = self.progress_mut(to) {
                progress.heartbeat_at = heartbeat_at;
            }
        }
    }

    /// Sends a follower its heartbeat, which also recovers from lost messages.
    fn send_heartbeat(&mut self, to: NodeId, out: &mut Output) {
        if self.sends_only_heartbeats_to(to)
            && let Some(progress) = self.progress_of(to)
        {
            self.send_append(to, progress.next_index.prev(), Arc::from([]), out);
            return;
        }
        let chunk_is_lost = self.chunk_is_lost(to);
        let notices_loss = self.rules.keeps(Rule::LostAppendNoticed);
        // The lowest `next_index` for which `replicate_to` sends anything: 0, unless a rule is left out.
        let first_sendable =
            if self.broken_withholds_snapshot() { self.log.first_index() } else { Index::ZERO };
        let Some(progress) = self.progress_mut(to) else {
            return;
        };
        match &mut progress.state {
            // The probe or its reply may be lost, so it is sent again.
            ProgressState::Probe { sent } => {
                *sent = false;
                let next_index = progress.next_index;
                if (first_sendable..=self.log.last().index).contains(&next_index) {
                    self.replicate_to(to, out);
                } else {
                    self.send_append(to, next_index.prev(), Arc::from([]), out);
                }
            }
            // The heartbeat names the last entry that was sent. If the follower refuses it, a message was lost.
            ProgressState::Replicate { .. } => {
                let sent_to = progress.next_index.prev();
                let prev_index = if notices_loss { sent_to } else { progress.match_index };
                // The window was full for so long that the next entries are compacted away. A refusal at a later entry
                // would look like an outdated reply, so the follower gets the snapshot.
                if sent_to < self.log.snapshot_id().index {
                    self.send_snapshot(to, out);
                    return;
                }
                self.send_append(to, prev_index, Arc::from([]), out);
            }
            ProgressState::Snapshot { .. } if chunk_is_lost => self.resume_snapshot(to, out),
            ProgressState::Snapshot { .. } => {
                let prev_index = progress.match_index;
                self.send_append(to, prev_index, Arc::from([]), out);
            }
        }
    }

    /// Sends a follower one message with the entries from `next_index` on. If the last message began there too, both
    /// share their entries.
    fn send_entries(&mut self, to: NodeId, next_index: Index, shared: &mut SharedEntries, out: &mut Output) {
        let entries = match &shared.0 {
            Some((first, entries)) if *first == next_index => entries.clone(),
            _ => self.next_batch(next_index),
        };
        shared.0 = Some((next_index, entries.clone()));
        let bytes = entries.iter().map(Entry::command_bytes).sum();
        let message = InFlight { last: next_index.prev().plus(entries.len() as u64), bytes };
        self.send_append(to, next_index.prev(), entries, out);
        if let Some(progress) = self.progress_mut(to) {
            progress.sent_entries(message);
        }
        if self.records_facts() {
            self.note_full_window(to, out);
        }
    }

    fn note_full_window(&self, to: NodeId, out: &mut Output) {
        if let Some(progress) = self.progress_of(to)
            && !progress.may_send(&self.config)
            && let ProgressState::Replicate { inflight } = &progress.state
        {
            let messages = inflight.len() as u64;
            let bytes = inflight.iter().map(|message| message.bytes).sum();
            self.note(out, || Fact::WindowFull { follower: to, messages, bytes });
        }
    }

    /// Returns the entries of one message, starting at `from`: at least one, and no more than its limits allow.
    fn next_batch(&self, from: Index) -> Arc<[Entry]> {
        let max_entries = self.config.max_entries_per_append.max(1) as usize;
        let mut bytes_left = self.config.max_bytes_per_append;
        let mut count = 0;
        for entry in self.log.iter_from(from).take(max_entries) {
            let fits = count == 0 || entry.command_bytes() <= bytes_left;
            if !fits {
                break;
            }
            bytes_left = bytes_left.saturating_sub(entry.command_bytes());
            count += 1;
        }
        self.log.slice(from, count)
    }

    /// Sends an AppendEntries with the entry at `prev_index` as `prev_log`. If the snapshot covers that entry, the last
    /// one that it covers takes its place.
    fn send_append(&mut self, to: NodeId, prev_index: Index, entries: Arc<[Entry]>, out: &mut Output) {
        let prev_index = prev_index.max(self.log.snapshot_id().index);
        let prev_term = self.log.term_at(prev_index).unwrap_or(Term::ZERO);
        let leader_commit = self.commit_index;
        let heartbeat_at = self.now + self.config.heartbeat_interval;
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        let round = leader.reads.round;
        if let Some(progress) = leader.progress.get_mut(&to) {
            progress.heartbeat_at = heartbeat_at;
        }
        let prev_log = EntryId { term: prev_term, index: prev_index };
        self.send(to, Body::AppendEntries(AppendEntries { prev_log, entries, leader_commit, round }), out);
    }

    /// Records a reply of the current term. Returns `false` if the reply does not count, because the follower has since
    /// left and rejoined the cluster, has lost its disk, or has regained its vote.
    pub(crate) fn heard_from(
        &mut self,
        from: NodeId,
        round: u64,
        forgetful: Option<Incarnation>,
        out: &mut Output,
    ) -> bool {
        let now = self.now;
        let last = self.log.last().index;
        let Role::Leader(leader) = &mut self.role else { return false };
        let newest_round = leader.reads.round;
        let Some(progress) = leader.progress.get_mut(&from) else {
            self.note(out, || Fact::OldAnswerIgnored { from });
            return false;
        };
        if round < progress.joined_in_round && self.rules.keeps(Rule::AnswersOfThisMembership) {
            self.note(out, || Fact::OldAnswerIgnored { from });
            return false;
        }
        if progress.forgetful != forgetful {
            // What one disk has acknowledged says nothing about another. That holds in both directions: a follower that
            // no longer reports a loss may have been admitted, or may be back on its former disk. So its progress begins
            // again, and a new round keeps the late replies of the other disk out. If this reply is itself late, the
            // follower's next one corrects it.
            let next_round = leader.reads.next_round(now);
            // An admitted server may still be catching up, so the guess of what it needs next stays.
            let probe_at = if forgetful.is_none() { progress.next_index.prev() } else { last };
            *progress = Progress { forgetful, ..Progress::new(probe_at, now, next_round) };
            if let Some(incarnation) = forgetful {
                self.note(out, || Fact::DiskLossNoticed { follower: from, incarnation });
                return false;
            }
        }
        progress.heard_at = now;
        progress.answered = true;
        // No reply can answer a round that has not begun.
        progress.round_answered = progress.round_answered.max(round.min(newest_round));
        true
    }

    /// Returns the servers to which this leader sends its log, by id.
    fn followers(&self) -> Vec<NodeId> {
        match &self.role {
            Role::Leader(leader) => leader.progress.keys().copied().collect(),
            _ => Vec::new(),
        }
    }

    pub(crate) fn progress_of(&self, id: NodeId) -> Option<&Progress> {
        match &self.role {
            Role::Leader(leader) => leader.progress.get(&id),
            _ => None,
        }
    }

    pub(crate) fn progress_mut(&mut self, id: NodeId) -> Option<&mut Progress> {
        self.leader_mut()?.progress.get_mut(&id)
    }

    pub(crate) fn leader_mut(&mut self) -> Option<&mut Leader> {
        match &mut self.role {
            Role::Leader(leader) => Some(leader),
            _ => None,
        }
    }
}

/// The entries sent to one follower, and their first index. The next follower that needs the same entries shares them.
#[derive(Default)]
struct SharedEntries(Option<(Index, Arc<[Entry]>)>);

impl SharedEntries {
    /// Starts with the entries that were just appended, if they fit into one message: most followers need exactly
    /// these.
    fn appended(entries: Arc<[Entry]>, config: &Config) -> SharedEntries {
        let bytes: u64 = entries.iter().map(Entry::command_bytes).sum();
        let is_one_message = entries.len() as u64 <= u64::from(config.max_entries_per_append.max(1))
            && (bytes <= config.max_bytes_per_append || entries.len() == 1);
        if is_one_message && let Some(first) = entries.first() {
            SharedEntries(Some((first.index, entries)))
        } else {
            SharedEntries(None)
        }
    }
}
