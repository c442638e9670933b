//! The leader's side of log replication (§5.3; Figure 2, Rules for Leaders): heartbeats, pipelining, back-tracking.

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
            let refused = proposals
                .into_iter()
                .map(|proposal| Answer::ProposalRefused { proposal: proposal.id, refusal });
            return out.answers.extend(refused);
        }
        if proposals.is_empty() {
            return;
        }
        let Role::Leader(leader) = &mut self.role else { unreachable!("only a leader gets here") };
        let (term, first) = (self.hard_state.current_term, self.log.last().index.next());
        let entries: Arc<[Entry]> = (first.0..)
            .zip(proposals)
            .map(|(index, proposal)| {
                leader.proposals.push((Index(index), proposal.id));
                leader.uncommitted_bytes += proposal.command.len() as u64;
                Entry { term, index: Index(index), payload: Payload::Command(proposal.command) }
            })
            .collect();
        if !self.config.pipelines() {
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
        let (last, pipelines) = (self.log.last().index, self.config.pipelines());
        let Some(progress) = self.progress_mut(from).filter(|_| match_index <= last) else {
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
    fn backtrack(
        &mut self,
        from: NodeId,
        prev_log_index: Index,
        conflict_term: Option<Term>,
        conflict_index: Index,
        out: &mut Output,
    ) {
        let ours = conflict_term.and_then(|term| self.log.last_index_of_term(term, prev_log_index));
        let first_index = self.log.first_index();
        let Some(progress) = self.progress_mut(from) else {
            return;
        };
        let current = match progress.state {
            ProgressState::Probe { .. } => prev_log_index == progress.next_index.prev(),
            ProgressState::Replicate { .. } => {
                // For entries that the snapshot covers, `send_append` names the last of them instead.
                prev_log_index > progress.match_index && prev_log_index < progress.next_index.max(first_index)
            }
            ProgressState::Snapshot { .. } => false,
        };
        if !current {
            return;
        }
        let (before, was_probing) =
            (progress.next_index, matches!(progress.state, ProgressState::Probe { .. }));
        // If we have the follower's conflicting term too, our logs may match at our last entry of it.
        let hinted = ours.map_or(conflict_index, Index::next);
        progress.probe_from(hinted.min(prev_log_index).max(Index(1)));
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

    fn replicate_sharing(&mut self, to: NodeId, shared: &mut SharedEntries, out: &mut Output) {
        while let Some(progress) = self.progress_of(to) {
            let next_index = progress.next_index;
            if next_index > self.log.last().index || !progress.may_send(&self.config) {
                return;
            }
            if next_index < self.log.first_index() {
                if self.withholds_snapshot() {
                    return;
                }
                return self.send_snapshot(to, out);
            }
            self.send_entries(to, next_index, shared, out);
        }
    }

    /// Returns whether followers get no snapshot because no entry follows it. This happens only without
    /// [`Rule::SnapshotForLackingStart`].
    fn withholds_snapshot(&self) -> bool {
        !self.rules.keeps(Rule::SnapshotForLackingStart) && self.log.last() == self.log.snapshot_id()
    }

    /// Sends the heartbeats that are due. A message with entries counts as one.
    pub(crate) fn send_due_heartbeats(&mut self, out: &mut Output) {
        let (now, leases) = (self.now, self.config.lease_reads.is_some() && self.config.check_quorum);
        let answered = if leases { self.round_of_quorum() } else { 0 };
        let Some(leader) = self.leader_mut() else { return };
        let due = |(id, progress): (&NodeId, &Progress)| (progress.heartbeat_at <= now).then_some(*id);
        let due: Vec<NodeId> = leader.progress.iter().filter_map(due).collect();
        if leases && !due.is_empty() {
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
        let (now, answered) = (self.now, self.round_of_quorum());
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
            let (prev_index, heartbeat_at) = (progress.match_index, progress.heartbeat_at);
            self.send_append(to, prev_index, Arc::from([]), out);
            // This message does not reveal lost entries, so it must not replace the heartbeat, which does. Otherwise, a
            // steady stream of reads would keep a full window full forever.
            if let Some(progress) = self.progress_mut(to) {
                progress.heartbeat_at = heartbeat_at;
            }
        }
    }

    fn send_heartbeat(&mut self, to: NodeId, out: &mut Output) {
        let (chunk_is_lost, notices_loss) =
            (self.chunk_is_lost(to), self.rules.keeps(Rule::LostAppendNoticed));
        let first_index = if self.withholds_snapshot() { self.log.first_index() } else { Index::ZERO };
        let Some(progress) = self.progress_mut(to) else {
            return;
        };
        match &mut progress.state {
            // The probe or its reply may be lost, so it is sent again.
            ProgressState::Probe { sent } => {
                *sent = false;
                let next_index = progress.next_index;
                if (first_index..=self.log.last().index).contains(&next_index) {
                    return self.replicate_to(to, out);
                }
                self.send_append(to, next_index.prev(), Arc::from([]), out);
            }
            // The heartbeat names the last entry that was sent. If the follower refuses it, a message was lost.
            ProgressState::Replicate { .. } => {
                let sent_to = progress.next_index.prev();
                let prev_index = if notices_loss { sent_to } else { progress.match_index };
                // The window was full for so long that the next entries are compacted away. A refusal at a later entry
                // would look like an outdated reply, so the follower gets the snapshot.
                if sent_to < self.log.snapshot_id().index {
                    return self.send_snapshot(to, out);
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
        let Some(progress) = self.progress_of(to).filter(|progress| !progress.may_send(&self.config)) else {
            return;
        };
        if let ProgressState::Replicate { inflight } = &progress.state {
            let (messages, bytes) = (inflight.len() as u64, inflight.iter().map(|it| it.bytes).sum());
            self.note(out, || Fact::WindowFull { follower: to, messages, bytes });
        }
    }

    /// Returns the entries of one message, starting at `from`: at least one, and no more than its limits allow.
    fn next_batch(&self, from: Index) -> Arc<[Entry]> {
        let max_entries = u64::from(self.config.max_entries_per_append.max(1));
        let mut room = self.config.max_bytes_per_append;
        let fits = |entry: &&Entry| {
            let fits = entry.index == from || entry.command_bytes() <= room;
            room = room.saturating_sub(entry.command_bytes());
            fits
        };
        let count = self.log.iter_from(from).take(max_entries as usize).take_while(fits).count();
        self.log.slice(from, count as u64)
    }

    /// Sends an AppendEntries with the entry at `prev_index` as `prev_log`. If the snapshot covers that entry, the last
    /// one that it covers takes its place.
    fn send_append(&mut self, to: NodeId, prev_index: Index, entries: Arc<[Entry]>, out: &mut Output) {
        let prev_index = prev_index.max(self.log.snapshot_id().index);
        let prev_term = self.log.term_at(prev_index).unwrap_or(Term::ZERO);
        let (leader_commit, heartbeat_at) = (self.commit_index, self.now + self.config.heartbeat_interval);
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
    /// left and rejoined the cluster, or has lost its disk.
    pub(crate) fn heard_from(
        &mut self,
        from: NodeId,
        round: u64,
        forgetful: Option<Incarnation>,
        out: &mut Output,
    ) -> bool {
        let (now, last) = (self.now, self.log.last().index);
        let admitted = self.configurations.latest().1.admitted();
        let counts_anew = self.rules.keeps(Rule::AnswersOfThisMembership);
        let Role::Leader(leader) = &mut self.role else { return false };
        let newest_round = leader.reads.round;
        let is_old = |progress: &Progress| {
            // The follower has already confirmed its admission, so a reply without it is outdated.
            let is_late = progress.forgetful.is_none()
                && progress.match_index > Index::ZERO
                && forgetful.is_some_and(|incarnation| admitted.contains(&(from, incarnation)));
            is_late || (counts_anew && round < progress.joined_in_round)
        };
        let Some(progress) = leader.progress.get_mut(&from).filter(|progress| !is_old(progress)) else {
            self.note(out, || Fact::OldAnswerIgnored { from });
            return false;
        };
        if let Some(incarnation) = forgetful.filter(|_| progress.forgetful != forgetful) {
            // The follower has lost all entries that it acknowledged. Its progress starts anew, and replies from before
            // the loss do not count.
            let round = leader.reads.next_round(now);
            *progress = Progress { forgetful, ..Progress::new(last, now, round) };
            self.note(out, || Fact::DiskLossNoticed { follower: from, incarnation });
            return false;
        }
        progress.forgetful = forgetful;
        (progress.heard_at, progress.answered) = (now, true);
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
        SharedEntries(entries.first().filter(|_| is_one_message).map(|entry| (entry.index, entries.clone())))
    }
}
