//! Snapshots (§7, Figure 13): a node compacts its log with one, sends it in chunks to a follower that is too far
//! behind, and installs one from its leader.

use std::sync::Arc;

use super::entry::{Bytes, Snapshot};
use super::fact::Fact;
use super::ids::{EntryId, Index, NodeId, Term};
use super::io::Output;
use super::log::Log;
use super::message::{Body, InstallSnapshot, InstallSnapshotReply};
use super::node::Node;
use super::progress::ProgressState;
use super::rules::{Rule, Rules};

/// An index that no honest log reaches.
const INDEX_MAX: Index = Index(1 << 62);

/// The chunks of a snapshot received so far. They are only in memory, so the transfer begins again after a restart.
#[derive(Clone, Debug)]
pub(crate) struct Incoming {
    /// The leader that sends the snapshot, and its term. Chunks of two leaders are never mixed.
    leader: NodeId,
    term: Term,
    last_included: EntryId,
    data: Vec<u8>,
}

/// How much of a snapshot a follower has after a chunk.
enum Received {
    Whole(Bytes),
    Part { next_offset: u64 },
}

impl<R: Rules> Node<R> {
    /// Replaces the log up to `index` with a snapshot that the driver took after applying that entry.
    pub(crate) fn snapshot_taken(&mut self, index: Index, data: Bytes, out: &mut Output) {
        let Some(term) = self.log.term_at(index) else { return };
        if index <= self.log.snapshot_id().index || index > self.last_applied || !self.knows_voters_at(index)
        {
            return;
        }
        let configuration = if self.rules.keeps(Rule::SnapshotCarriesConfiguration) {
            self.configurations.at(index).clone()
        } else {
            self.broken_snapshot_configuration()
        };
        let last_included = EntryId { term, index };
        let snapshot = Arc::new(Snapshot { last_included, configuration, data });
        self.log.compact(snapshot.clone());
        self.configurations.compacted(index);
        // Unlike a leader's snapshot, this one contradicts no entry, so what is on disk still counts as durable.
        self.durability.stage_snapshot(snapshot, self.log.last().index);
        self.note(out, || Fact::Compacted { last_included });
    }

    /// Returns how many entries a snapshot taken now would replace (§7). That is 0 for a server that joins a cluster,
    /// until it has applied a configuration.
    pub fn entries_to_compact(&self) -> u64 {
        if !self.knows_voters_at(self.last_applied) {
            return 0;
        }
        self.last_applied.0.saturating_sub(self.log.snapshot_id().index.0)
    }

    /// A snapshot must name the voters, because it replaces the configuration of any server that installs it. The log
    /// does not hold the cluster's first configuration, so a server that joins later knows none before the first change.
    fn knows_voters_at(&self, index: Index) -> bool {
        !self.configurations.at(index).voters().is_empty()
    }

    /// Returns `true` if a follower that answers still needs entries that a snapshot taken now would replace.
    ///
    /// Without these entries, the follower would need the snapshot. If clients write faster than the leader sends it,
    /// the follower would need another one afterwards, and so on forever. While this returns `true`, a driver should
    /// compact the log only to avoid running out of room.
    pub fn log_is_needed(&self) -> bool {
        self.progress().any(|(_, follower)| {
            let answers = follower.heard_at + self.config.election_timeout_max > self.now;
            answers && follower.next_index <= self.last_applied
        })
    }

    /// Begins to send the newest snapshot to a follower, because the entry that it needs next is compacted.
    pub(crate) fn send_snapshot(&mut self, to: NodeId, out: &mut Output) {
        let Some(snapshot) = self.log.snapshot().cloned() else { return };
        let Some(progress) = self.progress_of(to) else { return };
        self.note(out, || Fact::SnapshotSent {
            follower: to,
            next_index: progress.next_index,
            last_included: snapshot.last_included,
        });
        let sent_at = self.now;
        if let Some(progress) = self.progress_mut(to) {
            progress.state = ProgressState::Snapshot { snapshot, offset: 0, sent_at, next_round: 0 };
        }
        self.send_chunk(to, out);
    }

    /// Sends a follower the next chunk of its snapshot. If there is a newer snapshot, the leader begins with that one
    /// instead: the log no longer has the entries after the older one.
    pub(crate) fn resume_snapshot(&mut self, to: NodeId, out: &mut Output) {
        let newest = self.log.snapshot_id().index;
        let is_outdated = self.progress_of(to).is_some_and(|progress| match &progress.state {
            ProgressState::Snapshot { snapshot, .. } => snapshot.last_included.index < newest,
            _ => false,
        });
        if is_outdated { self.send_snapshot(to, out) } else { self.send_chunk(to, out) }
    }

    /// Sends a follower the next chunk of the snapshot that it is receiving.
    fn send_chunk(&mut self, to: NodeId, out: &mut Output) {
        let now = self.now;
        let heartbeat_at = self.now + self.config.heartbeat_interval;
        let chunk_bytes = self.config.snapshot_chunk_bytes.max(1) as usize;
        let Some(leader) = self.leader_mut() else { return };
        let Some(progress) = leader.progress.get_mut(&to) else { return };
        let ProgressState::Snapshot { snapshot, offset, sent_at, next_round } = &mut progress.state else {
            return;
        };
        let round = leader.reads.round;
        *sent_at = now;
        // Later messages carry a higher round, so `chunk_is_lost` can tell that a reply belongs to one of them.
        *next_round = leader.reads.increment_round();
        progress.heartbeat_at = heartbeat_at;
        let start = (*offset as usize).min(snapshot.data.len());
        let end = (start + chunk_bytes).min(snapshot.data.len());
        let whole = start == 0 && end == snapshot.data.len();
        let data = if whole { snapshot.data.clone() } else { Arc::from(&snapshot.data[start..end]) };
        let chunk = InstallSnapshot {
            last_included: snapshot.last_included,
            configuration: snapshot.configuration.clone(),
            offset: start as u64,
            data,
            done: end == snapshot.data.len(),
            round,
        };
        self.send(to, Body::InstallSnapshot(chunk), out);
    }

    /// Handles a chunk of a snapshot (Figure 13, Receiver implementation).
    pub(crate) fn handle_install_snapshot(
        &mut self,
        from: NodeId,
        request: InstallSnapshot,
        out: &mut Output,
    ) {
        if !is_well_formed(request.last_included, self.hard_state.current_term) || !self.follow(from, out) {
            return;
        }
        let last_included = request.last_included;
        let commit_index = self.commit_index;
        let round = request.round;
        // The snapshot brings nothing new. The reply says how much is committed and on disk here, so the leader can
        // go on.
        if last_included.index <= commit_index && self.rules.keeps(Rule::SnapshotNeverGoesBack) {
            self.incoming = None;
            self.note(out, || Fact::SnapshotIgnored { last_included, commit_index });
            let reply = self.install_reply(round, commit_index.min(self.durable_index()), 0);
            self.answer(from, reply, out);
            return;
        }
        let configuration = request.configuration.clone();
        match self.receive_chunk(from, request) {
            Received::Whole(data) => {
                let snapshot = Snapshot { last_included, configuration, data };
                let received = snapshot.data.len() as u64;
                self.install(Arc::new(snapshot), out);
                let reply = self.install_reply(round, last_included.index, received);
                self.send_when_durable(from, reply);
            }
            Received::Part { next_offset } => {
                self.note(out, || Fact::SnapshotPartReceived { last_included, received: next_offset });
                let reply = self.install_reply(round, Index::ZERO, next_offset);
                self.answer(from, reply, out);
            }
        }
    }

    /// Drops the chunks received so far if the term of their leader has ended, or if the snapshot covers only committed
    /// entries.
    pub(crate) fn forget_incoming(&mut self) {
        let Some(incoming) = &self.incoming else { return };
        let is_useful =
            incoming.term == self.hard_state.current_term && incoming.last_included.index > self.commit_index;
        if !is_useful {
            self.incoming = None;
        }
    }

    /// Adds a chunk to those received so far, if it is the next one. A chunk of another snapshot discards them.
    fn receive_chunk(&mut self, leader: NodeId, chunk: InstallSnapshot) -> Received {
        let InstallSnapshot { last_included, offset, data, done, .. } = chunk;
        if offset == 0 && done {
            self.incoming = None;
            return Received::Whole(data);
        }
        let term = self.hard_state.current_term;
        let mut received = Vec::new();
        if let Some(begun) = self.incoming.take()
            && (begun.leader, begun.term) == (leader, term)
            && begun.last_included == last_included
        {
            received = begun.data;
        }
        if offset == received.len() as u64 {
            received.extend_from_slice(&data);
            if done {
                return Received::Whole(Arc::from(received));
            }
        }
        let next_offset = received.len() as u64;
        self.incoming = Some(Incoming { leader, term, last_included, data: received });
        Received::Part { next_offset }
    }

    fn install(&mut self, snapshot: Arc<Snapshot>, out: &mut Output) {
        let last_included = snapshot.last_included;
        let kept = self.replace_log(&snapshot);
        self.commit_index = last_included.index;
        self.last_applied = last_included.index;
        out.restore_from(snapshot);
        self.note(out, || Fact::SnapshotInstalled { last_included, kept });
        self.configuration_changed(out);
        self.check_admission(out);
    }

    /// Replaces the log with a snapshot. If the log matches the snapshot, the entries after it stay (Figure 13, rules 6
    /// and 7). Returns how many stay.
    fn replace_log(&mut self, snapshot: &Arc<Snapshot>) -> u64 {
        let last_included = snapshot.last_included;
        let mut keep = self.log.holds(last_included);
        if self.broken_inverts_log_retention(keep) {
            keep = !keep;
        }
        // If the log is discarded, only its committed entries are sure to agree with the snapshot.
        let valid_to = if keep { self.log.last().index } else { self.commit_index };
        self.durability.stage_snapshot(snapshot.clone(), valid_to);
        let configuration = if self.rules.keeps(Rule::SnapshotCarriesConfiguration) {
            snapshot.configuration.clone()
        } else {
            self.broken_snapshot_configuration()
        };
        self.configurations.installed(last_included.index, configuration, keep);
        if keep {
            return self.log.compact(snapshot.clone());
        }
        let has_suffix = self.log.last().index > last_included.index;
        self.log = Log::new(Some(snapshot.clone()), Vec::new());
        if has_suffix {
            self.durability.stage_truncation(last_included.index.next());
        }
        0
    }

    pub(crate) fn install_reply(&self, round: u64, match_index: Index, next_offset: u64) -> Body {
        let forgetful = self.forgets();
        Body::InstallSnapshotReply(InstallSnapshotReply { round, forgetful, match_index, next_offset })
    }

    /// Goes on after a follower's reply to a chunk: with the chunk that it asks for, or with entries once it has the
    /// whole snapshot.
    pub(crate) fn handle_install_reply(
        &mut self,
        from: NodeId,
        reply: InstallSnapshotReply,
        out: &mut Output,
    ) {
        if !self.heard_from(from, reply.round, reply.forgetful, out) {
            return;
        }
        self.matched(from, reply.match_index, out);
        let Some(progress) = self.progress_mut(from) else { return };
        if let ProgressState::Snapshot { snapshot, offset, .. } = &mut progress.state {
            // A duplicated reply must not cause a second copy of the chunk that is under way.
            let wants_other_chunk =
                reply.next_offset != *offset && reply.next_offset < snapshot.data.len() as u64;
            if wants_other_chunk {
                *offset = reply.next_offset;
                self.resume_snapshot(from, out);
            }
        }
        self.replicate_to(from, out);
        self.check_transfer(out);
    }

    /// Returns whether the last chunk or its reply seems to be lost: the follower has replied to a later message, and
    /// an election timeout has passed.
    ///
    /// A follower that replies to nothing is down, or its link is slow. Copies of the chunk would then only delay the
    /// messages that it needs.
    pub(crate) fn chunk_is_lost(&self, to: NodeId) -> bool {
        self.progress_of(to).is_some_and(|progress| match progress.state {
            ProgressState::Snapshot { sent_at, next_round, .. } => {
                progress.round_answered >= next_round
                    && sent_at + self.config.election_timeout_min <= self.now
            }
            _ => false,
        })
    }
}

/// Returns whether a correct leader can have sent a snapshot that ends with this entry: its term is not later than the
/// current one, and its index leaves enough indexes for later entries.
fn is_well_formed(last_included: EntryId, current_term: Term) -> bool {
    last_included.term <= current_term && last_included.index <= INDEX_MAX
}
