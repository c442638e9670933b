//! The driver of a node in the simulator: passes inputs to the node, and carries out its [`Output`] in order.
//!
//! A world that *waits* holds all messages and timers until a command lets them go; see `waiting.rs`.

use std::mem;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{
    self as raft, Answer, EntryId, HardState, Index, Input, NodeId, Output, Proposal, ProposalId, ReadId,
    Refusal, Rule, Rules, Write,
};

use super::disk::Synced;
use super::event::{ClientAnswer, Endpoint, Event, EventKind, NetworkPayload, SnapshotOrigin};
use super::event_queue::Scheduled;
use super::machine::{self, RequestInProgress, WaitingInput};
use super::setup::LOG_ENTRIES_MAX;
use super::world::{EventOrigin, World};
use crate::kv::{self, Op, Outcome};

impl World {
    /// Starts a process on a server that has none.
    pub(super) fn start(&mut self, id: NodeId, cause: Option<u64>, events: &mut Vec<Event>) {
        let mut out = mem::take(&mut self.output);
        let setup = self.setup.clone();
        let now = self.now;
        self.machine_mut(id).start(&setup, now, &mut out);
        let before = self.commit_and_snapshot(id);
        self.handle_output(id, before, cause, &mut out, events);
        self.output = out;
    }

    /// Passes an input to a node, if its process exists, and carries out the output. `cause` is the event that led to
    /// it.
    pub(super) fn drive(&mut self, id: NodeId, input: Input, cause: Option<u64>, events: &mut Vec<Event>) {
        let before = self.commit_and_snapshot(id);
        let mut out = mem::take(&mut self.output);
        let local_now = self.machines[id.0 as usize].to_local(self.now);
        if let Some(process) = &mut self.machine_mut(id).process {
            process.node.step(local_now, input, &mut out);
        }
        self.handle_output(id, before, cause, &mut out, events);
        self.output = out;
        self.take_snapshot_if_due(id, cause, events);
    }

    /// Passes a client's request to a running server.
    pub(super) fn ask(
        &mut self,
        id: NodeId,
        asked: RequestInProgress,
        cause: Option<u64>,
        events: &mut Vec<Event>,
    ) {
        let session_timeout = self.setup.config.session_timeout;
        let local_now = self.machines[id.0 as usize].to_local(self.now);
        let Some(process) = &mut self.machine_mut(id).process else {
            return;
        };
        let request_id = process.next_request_id();
        let input = if let Op::Get { .. } = asked.op {
            // A leader answers the read itself. A follower asks its leader for the read index.
            Input::ReadHere(ReadId(request_id))
        } else {
            let stamp =
                session_timeout.map(|timeout| kv::Stamp { now: local_now, timeout, since: asked.since });
            let command = kv::KvCommand {
                client: asked.client.clone(),
                request: asked.request,
                op: asked.op.clone(),
                stamp,
            };
            Input::Propose(vec![Proposal { id: ProposalId(request_id), command: command.encode() }])
        };
        process.asked.insert(request_id, asked);
        self.drive(id, input, cause, events);
    }

    /// A node's deadline has come.
    pub(super) fn timer_is_due(&mut self, id: NodeId, events: &mut Vec<Event>) {
        self.machine_mut(id).timer = None;
        self.drive(id, Input::TimerCheck, None, events);
    }

    /// Puts the node's deadline on the event queue, or removes it if the node is paused or crashed, or the world waits.
    pub(super) fn arm_timer(&mut self, id: NodeId) {
        let machine = &self.machines[id.0 as usize];
        let deadline = match machine.node() {
            Some(node) if self.runs(id) && !self.waits => node.deadline(),
            _ => Micros::MAX,
        };
        let due = (deadline < Micros::MAX).then(|| machine.to_world(deadline).max(self.now));
        let armed = machine.timer;
        if armed.map(|slot| slot.at()) == due {
            return;
        }
        if let Some(slot) = armed {
            self.queue.remove(slot);
        }
        self.machine_mut(id).timer = due.map(|at| self.queue.add(at, Scheduled::Timer(id)));
    }

    /// Ends a sync: its writes are durable, or have failed. A paused process learns of this when it resumes; its next
    /// sync begins only then.
    pub(super) fn sync_is_done(&mut self, id: NodeId, events: &mut Vec<Event>) {
        let machine = self.machine_mut(id);
        machine.sync = None;
        if machine.disk.sync_has_failed() {
            let process = self.machine_mut(id).process.as_mut();
            match process.and_then(|process| process.waiting.as_mut()) {
                Some(waiting) => waiting.push(WaitingInput::WriteFailed),
                None => self.write_fails(id, events),
            }
            return;
        }
        let Some(synced) = machine.disk.finish_sync() else {
            return;
        };
        let process = self.machine_mut(id).process.as_mut();
        match process.and_then(|process| process.waiting.as_mut()) {
            Some(waiting) => waiting.push(WaitingInput::Synced(synced)),
            None => self.writes_are_done(id, synced, events),
        }
    }

    /// Tells a process which writes are durable now, and begins the next sync.
    pub(super) fn writes_are_done(&mut self, id: NodeId, synced: Synced, events: &mut Vec<Event>) {
        self.begin_sync(id);
        let mut last_event = synced.cause;
        for (HardState { current_term, voted_for, .. }, cause) in synced.votes {
            if let Some(candidate) = voted_for {
                let kind = EventKind::Vote { candidate, term: current_term };
                last_event = Some(self.emit(self.on(id, cause), kind, events));
            }
        }
        if let Some((last, cause)) = synced.log_end {
            last_event = Some(self.emit(self.on(id, cause), EventKind::Sync { last }, events));
        }
        self.drive(id, Input::WriteDone(synced.last), last_event, events);
    }

    /// Tells a process that a write has failed. The process ends, because the contents of its disk are unknown.
    pub(super) fn write_fails(&mut self, id: NodeId, events: &mut Vec<Event>) {
        self.drive(id, Input::WriteFailed, None, events);
        if self.machines[id.0 as usize].node().is_some_and(|node| node.is_halted()) {
            // The node runs, so it can crash.
            let _ = self.crash(id, events);
        } else {
            // Happens only if this run leaves out the rule that the node must stop: the node continues without what it
            // wrote.
            self.machine_mut(id).disk.lose_failed();
            self.begin_sync(id);
        }
    }

    /// Takes a snapshot of the state machine, unless nothing was applied since the last one.
    pub(super) fn take_snapshot(&mut self, id: NodeId, cause: Option<u64>, events: &mut Vec<Event>) {
        if self.has_applied_since_snapshot(id)
            && let Some(process) = &self.machines[id.0 as usize].process
        {
            let index = process.node.last_applied();
            let data = if process.node.rules().keeps(Rule::SnapshotCarriesSessions) {
                process.kv.snapshot()
            } else {
                process.kv.without_sessions().snapshot()
            };
            self.drive(id, Input::SnapshotTaken { index, data }, cause, events);
        }
    }

    /// Whether the node has applied entries since its last snapshot.
    pub(super) fn has_applied_since_snapshot(&self, id: NodeId) -> bool {
        let node = self.machines[id.0 as usize].node();
        node.is_some_and(|node| node.last_applied() > node.log().snapshot_id().index)
    }

    /// Takes a snapshot after `snapshot_every` applied entries, unless a follower still needs them. After
    /// [`LOG_ENTRIES_MAX`] entries, it takes one in any case.
    fn take_snapshot_if_due(&mut self, id: NodeId, cause: Option<u64>, events: &mut Vec<Event>) {
        let every = self.setup.config.snapshot_every;
        // A node stops for good after a failed write.
        let Some(node) = self.machines[id.0 as usize].node().filter(|node| !node.is_halted()) else {
            return;
        };
        let entries = node.entries_to_compact();
        let is_due = every > 0 && entries >= every && !node.log_is_needed();
        let is_full = entries >= LOG_ENTRIES_MAX;
        if is_due || is_full {
            self.take_snapshot(id, cause, events);
        }
    }

    fn commit_and_snapshot(&self, id: NodeId) -> CommitAndSnapshot {
        let node = self.machines[id.0 as usize].node();
        node.map_or_else(CommitAndSnapshot::default, |node| CommitAndSnapshot {
            commit_index: node.commit_index(),
            snapshot: node.log().snapshot_id(),
        })
    }

    /// Carries out a node's output, in the order that [`Output`] prescribes, and leaves `out` empty.
    fn handle_output(
        &mut self,
        id: NodeId,
        before: CommitAndSnapshot,
        cause: Option<u64>,
        out: &mut Output,
        events: &mut Vec<Event>,
    ) {
        let origin = self.on(id, cause);
        for fact in out.facts.drain(..) {
            self.emit(origin, EventKind::Fact(fact), events);
        }
        for write in out.writes.drain(..) {
            self.write(id, origin, write, events);
        }
        self.begin_sync(id);
        for message in out.messages.drain(..) {
            let from = Endpoint::Node(message.from);
            let to = Endpoint::Node(message.to);
            self.send(from, to, NetworkPayload::Peer(message), origin, events);
        }
        let origin = self.handle_snapshot_and_commit(id, before, origin, out, events);
        let applied = self.apply(id, origin, out, events);
        for answer in out.answers.drain(..) {
            self.answer(id, answer, &applied, origin, events);
        }
        out.clear();
        self.arm_timer(id);
    }

    /// Hands a write to the disk, and emits the events of its truncation and its new entries.
    fn write(&mut self, id: NodeId, origin: EventOrigin, write: Write, events: &mut Vec<Event>) {
        let mut cause = origin.cause;
        if let Some(from) = write.truncate_from {
            cause = Some(self.emit(origin, EventKind::Truncate { from }, events));
        }
        if !write.entries.is_empty() {
            let entries = write.entries.clone();
            cause = Some(self.emit(origin, EventKind::Append { entries }, events));
        }
        self.machine_mut(id).disk.write(write, cause);
    }

    fn begin_sync(&mut self, id: NodeId) {
        let now = self.now;
        if let Some(at) = self.machine_mut(id).disk.begin_sync(now) {
            self.machine_mut(id).sync = Some(self.queue.add(at, Scheduled::Sync(id)));
        }
    }

    /// Emits the events of a new snapshot and a new commit index. Returns the origin for the events of applied entries:
    /// their cause is the commit, if there is one.
    ///
    /// A snapshot from the leader also replaces the state machine here.
    fn handle_snapshot_and_commit(
        &mut self,
        id: NodeId,
        before: CommitAndSnapshot,
        origin: EventOrigin,
        out: &mut Output,
        events: &mut Vec<Event>,
    ) -> EventOrigin {
        let after = self.commit_and_snapshot(id);
        let mut origin = origin;
        let taken = (before.snapshot != after.snapshot).then_some((after.snapshot, SnapshotOrigin::Taken));
        let installed = out.restore.take().map(|snapshot| {
            if let Some(process) = &mut self.machine_mut(id).process {
                process.kv = machine::restored(&snapshot.data);
            }
            (snapshot.last_included, SnapshotOrigin::Installed)
        });
        if let Some((last_included, how)) = installed.or(taken) {
            let kind = EventKind::Snapshot { last_included, origin: how };
            self.emit(origin, kind, events);
        }
        if before.commit_index != after.commit_index {
            let index = after.commit_index;
            self.note_committed(id);
            origin.cause = Some(self.emit(origin, EventKind::Commit { index }, events));
        }
        origin
    }

    /// Applies entries to the state machine. Returns the outcome of each command.
    fn apply(
        &mut self,
        id: NodeId,
        origin: EventOrigin,
        out: &mut Output,
        events: &mut Vec<Event>,
    ) -> Vec<(EntryId, Outcome)> {
        let mut applied = Vec::new();
        let local_now = self.machines[id.0 as usize].to_local(self.now);
        for entry in out.apply.drain(..) {
            let Some(process) = &mut self.machine_mut(id).process else { break };
            let outcome = match &entry.payload {
                raft::Payload::Noop | raft::Payload::Configuration(_) => None,
                raft::Payload::Command(command) => {
                    let rules = process.node.rules();
                    let once = rules.keeps(Rule::RequestAppliedOnce);
                    // A run that leaves out a rule about the expiry of sessions changes the times in the command.
                    let restamped = restamped(command, local_now, rules);
                    Some(process.kv.apply_with(restamped.as_ref().unwrap_or(command), once))
                }
            };
            let digest = process.kv.digest();
            if let Some(outcome) = &outcome {
                applied.push((entry.id(), outcome.clone()));
            }
            self.emit(origin, EventKind::Apply { entry, outcome, digest }, events);
        }
        applied
    }

    /// Sends a client the answer to its request.
    ///
    /// `applied` has the outcomes of the commands that this step has applied.
    fn answer(
        &mut self,
        id: NodeId,
        answer: Answer,
        applied: &[(EntryId, Outcome)],
        origin: EventOrigin,
        events: &mut Vec<Event>,
    ) {
        let Some(process) = &mut self.machine_mut(id).process else {
            return;
        };
        let (asked, answer) = match answer {
            Answer::Applied { proposal, entry } => {
                let outcome = applied.iter().find(|(id, _)| *id == entry);
                let answer = match outcome {
                    Some((_, outcome)) => ClientAnswer::Done { outcome: outcome.clone(), index: entry.index },
                    // Happens only if this run leaves out a rule: another entry was applied instead.
                    None => ClientAnswer::Unknown,
                };
                (process.asked.remove(&proposal.0), answer)
            }
            Answer::ProposalRefused { proposal, refusal } => {
                (process.asked.remove(&proposal.0), refused(refusal))
            }
            Answer::ProposalUnknown { proposal } => {
                (process.asked.remove(&proposal.0), ClientAnswer::Unknown)
            }
            Answer::ReadReady { read, read_index: _ } => {
                let asked = process.asked.remove(&read.0);
                let value = match asked.as_ref().map(|asked| &asked.op) {
                    Some(Op::Get { key }) => process.kv.get(key),
                    _ => None,
                };
                let answer =
                    ClientAnswer::Done { outcome: Outcome::Value(value), index: process.node.last_applied() };
                (asked, answer)
            }
            Answer::ReadRefused { read, refusal } => (process.asked.remove(&read.0), refused(refusal)),
            // No client waits for a transfer.
            Answer::TransferEnded { .. } => return,
        };
        if let Some(RequestInProgress { client, request, .. }) = asked {
            let to = Endpoint::Client(client.clone());
            let reply = NetworkPayload::Reply { client, request, answer };
            self.send(Endpoint::Node(id), to, reply, origin, events);
        }
    }
}

/// The parts of a node's state that are compared before and after a step.
#[derive(Clone, Copy, Default)]
struct CommitAndSnapshot {
    commit_index: Index,
    snapshot: EntryId,
}

/// Returns a changed command if this run leaves out a rule about the expiry of sessions. Without
/// [`Rule::SessionsExpireByLog`], the replica's clock replaces the log's clock; without
/// [`Rule::ExpiredRequestRefused`], a client that once had a session is never refused.
fn restamped(command: &raft::Bytes, now: Micros, rules: &impl Rules) -> Option<raft::Bytes> {
    let by_log = rules.keeps(Rule::SessionsExpireByLog);
    let refused = rules.keeps(Rule::ExpiredRequestRefused);
    if by_log && refused {
        return None;
    }
    let mut command = kv::KvCommand::decode(command).ok()?;
    let stamp = command.stamp.as_mut()?;
    if !by_log {
        stamp.now = now;
    }
    if !refused {
        stamp.since = stamp.since.map(|_| Micros::MAX);
    }
    Some(command.encode())
}

/// Turns any refusal into "not the leader", after which a client tries again.
fn refused(refusal: Refusal) -> ClientAnswer {
    let leader = match refusal {
        Refusal::NotLeader { leader } => leader,
        // The next leader is not known yet, or this node will accept the request later.
        Refusal::Transferring { .. }
        | Refusal::TooMuchUncommitted
        | Refusal::ChangeUnderWay
        | Refusal::BadChange
        | Refusal::CatchUpTooSlow
        | Refusal::MajorityMissing { .. } => None,
    };
    ClientAnswer::NotLeader { leader }
}
