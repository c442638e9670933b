//! A world that replays a [`Record`]: its servers take over what the record says, and do nothing by themselves.
//!
//! A `RecordedState` is the whole state of a node, as it has reported it. A [`Replay`] sets a node's state to what
//! the record says, without running Raft.

use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{
    self as raft, AppendOutcome, Body, Config, Configuration, EntryId, HardState, InFlight, Index, Message,
    NodeId, RecordedState, Replay, RoleName, Switchable, Write, WriteId,
};

use super::client::{Client, Operation};
use super::command::{Command, LinkTargets, Target};
use super::disk::Disk;
use super::event::{Endpoint, Event, EventKind, NetworkPayload, SnapshotOrigin};
use super::machine::{Machine, Process, Unknown};
use super::network::Flight;
use super::record::Record;
use super::setup::Setup;
use super::world::World;
use crate::kv::{self, ClientId, Op, Outcome};

/// Assumed latency of a message whose arrival is not recorded yet, so that it can be drawn.
const DEFAULT_LATENCY: Micros = Micros(1_000);

/// The position of a world in its record.
#[derive(Clone, Debug)]
pub(super) struct Playback {
    record: Arc<Record>,
    /// The number of the next event in the record.
    next: u64,
    /// For each event that is not in the record, but was added by a check: the number of the recorded event that
    /// follows it.
    added: Vec<u64>,
}

impl Playback {
    pub(super) fn next_at(&self) -> Option<Micros> {
        self.record.event(self.next).map(|event| event.at)
    }

    pub(super) fn until(&self) -> Micros {
        self.record.until()
    }

    /// Counts an added event, which is not in the record.
    pub(super) fn add(&mut self) {
        self.added.push(self.next);
    }

    /// Converts the number of an event in the record to its number in this world, where added events count too.
    fn number(&self, of_record: u64) -> u64 {
        of_record + self.added.iter().filter(|before| **before <= of_record).count() as u64
    }
}

impl World {
    /// A world that replays this record, before its first event.
    pub fn of_record(record: Arc<Record>) -> World {
        let setup = Setup { nodes: 0, ..Setup::default() };
        let mut world = World::new(&setup, &mut Vec::new());
        for id in (0..record.nodes()).map(NodeId) {
            world.machines.push(Machine::new(&setup, id));
            world.network.add_node();
        }
        world.setup = Arc::new(Setup { nodes: record.nodes(), ..setup });
        world.playback = Some(Playback { record, next: 0, added: Vec::new() });
        world
    }

    /// The record that this world replays, if it replays one.
    pub fn record(&self) -> Option<&Arc<Record>> {
        self.playback.as_ref().map(|playback| &playback.record)
    }

    /// How many events of the record the world has replayed.
    pub fn recorded(&self) -> u64 {
        self.playback.as_ref().map_or(0, |playback| playback.next)
    }

    /// Replaces the record by one that continues it.
    pub(crate) fn follow(&mut self, record: &Arc<Record>) {
        if let Some(playback) = &mut self.playback {
            playback.record = record.clone();
        }
    }

    /// Replays the next event of the record. Returns false if there is none.
    pub(super) fn play_back(&mut self, events: &mut Vec<Event>) -> bool {
        let Some(playback) = &mut self.playback else { return false };
        let Some(recorded) = playback.record.event(playback.next) else { return false };
        let cause = recorded.cause.map(|cause| playback.number(cause));
        let event = Event { seq: self.next_event, cause, ..recorded.clone() };
        playback.next += 1;
        self.next_event += 1;
        self.now = event.at;
        // Impossible events were refused when the record was read.
        let _ = self.apply_recorded(&event);
        events.push(event);
        true
    }

    /// Changes the world as this event says.
    ///
    /// # Errors
    /// Returns the reason if the event is impossible in this world, which then stays as it is.
    pub(crate) fn apply_recorded(&mut self, event: &Event) -> Result<(), String> {
        match &event.kind {
            EventKind::Send { message, from, to, payload } => {
                self.replay_sent(event, *message, from, to, payload);
            }
            EventKind::Deliver { message, payload, .. } => {
                self.flights.remove(message);
                self.replay_match_index(payload);
            }
            EventKind::Drop { message, .. } => {
                self.flights.remove(message);
            }
            EventKind::Invoke { client, request, op } => {
                // A record does not say which server was asked, but an operation must name one.
                let to = self.leader().unwrap_or(NodeId(0));
                let operation = Operation::begun(*request, op.clone(), to, event);
                self.client_of(client).operation = Some(operation);
            }
            EventKind::Return { client, .. } => self.client_of(client).operation = None,
            EventKind::Fault(fault) => self.replay_fault(fault),
            kind => {
                if let Some(id) = event.node {
                    self.apply_recorded_on(id, kind)?;
                    self.note_committed(id);
                }
            }
        }
        Ok(())
    }

    /// Applies a recorded event of one server. Fails if the server is unknown, or the event is impossible in its
    /// state.
    fn apply_recorded_on(&mut self, id: NodeId, kind: &EventKind) -> Result<(), String> {
        let nodes = self.setup.nodes;
        let Some(machine) = self.machines.get_mut(id.0 as usize) else {
            return Err(format!("there is no {id}"));
        };
        match kind {
            EventKind::RecordedState { node, kv } => {
                machine.replay_state(nodes, node, kv);
                machine.unknown = Unknown::Nothing;
            }
            EventKind::Untracked => machine.lose_track(nodes),
            kind if machine.is_untracked() && changes_log_or_data(kind) => {}
            EventKind::Restart { hard_state, last, snapshot_index } => {
                machine.boots += 1;
                machine.replay_state(
                    nodes,
                    &state_after_restart(nodes, *hard_state, *last, *snapshot_index),
                    &kv::KvMachine::new(),
                );
            }
            EventKind::Crash { .. } => {
                machine.replay_crash();
                // A node cuts links only for the lifetime of its process.
                for to in 0..nodes {
                    self.network.set_cut(id, NodeId(to), false);
                }
            }
            EventKind::Wipe if machine.process.is_none() => {
                machine.disk.wipe();
                machine.wipes += 1;
            }
            kind => {
                let Machine { process: Some(process), disk, .. } = machine else {
                    return Err(format!("{id} has not reported its state yet, or is not running"));
                };
                process.apply_recorded(kind, disk)?;
                if let EventKind::Snapshot { origin: SnapshotOrigin::Installed, .. } = kind {
                    process.kv = kv::KvMachine::new();
                    machine.unknown = Unknown::Data;
                }
            }
        }
        Ok(())
    }

    /// Returns the client of this name, and creates it if necessary.
    fn client_of(&mut self, id: &ClientId) -> &mut Client {
        let known = self.clients.iter().position(|client| client.id() == id);
        let position = known.unwrap_or_else(|| {
            self.clients.push(Client::by_hand(self.setup.seed, id.clone()));
            self.clients.len() - 1
        });
        &mut self.clients[position]
    }

    /// Cuts or repairs a link. Real nodes report no other faults.
    fn replay_fault(&mut self, fault: &Command) {
        let (link, cut) = match *fault {
            Command::Cut { from, to, both } => (LinkTargets { from, to, both }, true),
            Command::Heal { link: Some(link) } => (link, false),
            _ => return,
        };
        if let (Target::Node(from), Target::Node(to)) = (link.from, link.to) {
            self.network.set_cut(from, to, cut);
            if link.both {
                self.network.set_cut(to, from, cut);
            }
        }
    }

    /// Updates a leader's `match_index` for a follower, if this message is a reply that contains one.
    fn replay_match_index(&mut self, payload: &NetworkPayload) {
        let NetworkPayload::Peer(Message { from, to, term, body }) = payload else { return };
        let match_index = match body {
            Body::AppendEntriesReply(reply) => match reply.outcome {
                AppendOutcome::Success { match_index } => match_index,
                AppendOutcome::Failure { .. } => return,
            },
            Body::InstallSnapshotReply(reply) => reply.match_index,
            _ => return,
        };
        if let Some(machine) = self.machines.get_mut(to.0 as usize)
            && let Some(process) = &mut machine.process
        {
            Replay::on(&mut process.node).set_match_index(*from, *term, match_index);
        }
    }

    /// Puts a recorded message on its way. If it has entries, the leader's progress for that follower advances too.
    fn replay_sent(
        &mut self,
        event: &Event,
        message: u64,
        from: &Endpoint,
        to: &Endpoint,
        payload: &Arc<NetworkPayload>,
    ) {
        let arrival = self.record().and_then(|record| record.arrival(message));
        let flight = Flight {
            id: message,
            from: from.clone(),
            to: to.clone(),
            payload: payload.clone(),
            sent_at: event.at,
            arrives_at: arrival.unwrap_or(event.at + DEFAULT_LATENCY),
            lost: None,
            held_at: None,
            waiting: false,
            sent_by: event.seq,
            bytes: 0,
            copy_latency: Micros::ZERO,
            slot: None,
        };
        self.flights.insert(message, flight);
        if let NetworkPayload::Peer(Message { from, to, body: Body::AppendEntries(append), .. }) = &**payload
            && let Some(last) = append.entries.last()
            && let Some(machine) = self.machines.get_mut(from.0 as usize)
            && let Some(process) = &mut machine.process
        {
            Replay::on(&mut process.node).note_sent(*to, InFlight { last: last.index, bytes: 0 });
        }
    }
}

/// The state of a node that has just started, as far as the restart event contains it.
fn state_after_restart(
    nodes: u32,
    hard_state: HardState,
    last: EntryId,
    snapshot_index: Index,
) -> RecordedState {
    RecordedState {
        hard_state,
        role: RoleName::Follower,
        leader: None,
        commit_index: snapshot_index,
        last_applied: snapshot_index,
        durable_index: last.index,
        before: last,
        entries: Arc::from([]),
        configuration: (Index::ZERO, Arc::new(Configuration::of_size(nodes))),
        votes_granted: Vec::new(),
        progress: Vec::new(),
    }
}

impl Machine {
    fn replay_state(&mut self, nodes: u32, recorded: &RecordedState, kv: &kv::KvMachine) {
        let config = Config::new(self.id(), Configuration::of_size(nodes), u64::from(self.id().0));
        let node = recorded.to_node(config, Switchable::without([]));
        self.disk.replay_state(recorded.hard_state, node.log().clone(), recorded.durable_index);
        self.process = Some(Box::new(Process::new(node, kv.clone())));
        self.boots = self.boots.max(1);
    }

    /// Forgets the log and the data. The role, the term and the vote stay, because later events still keep them right.
    fn lose_track(&mut self, nodes: u32) {
        self.unknown = Unknown::LogAndData;
        let Some(node) = self.node() else { return };
        let hard_state = HardState {
            current_term: node.current_term(),
            voted_for: node.voted_for(),
            forgetful: node.forgets(),
        };
        let recorded = RecordedState {
            role: node.role(),
            leader: node.leader(),
            configuration: (node.configuration_index(), Arc::new(node.configuration().clone())),
            votes_granted: node.votes_granted().collect(),
            ..state_after_restart(nodes, hard_state, EntryId::ZERO, Index::ZERO)
        };
        self.replay_state(nodes, &recorded, &kv::KvMachine::new());
    }

    fn replay_crash(&mut self) {
        if let Some(process) = self.take_process() {
            // A node sends no message of a term before the term is durable.
            self.disk.replay_hard_state(process.node.current_term(), process.node.voted_for());
            self.disk.lose_pending();
        }
    }
}

impl Process {
    /// Updates the process and its disk as this event says.
    fn apply_recorded(&mut self, kind: &EventKind, disk: &mut Disk) -> Result<(), String> {
        let node = &mut self.node;
        let id = node.id();
        match kind {
            EventKind::Fact(fact) => Replay::on(node).apply(fact),
            EventKind::Vote { candidate, term } => disk.replay_hard_state(*term, Some(*candidate)),
            EventKind::Append { entries } => {
                if !Replay::on(node).append(entries) {
                    let last = node.log().last();
                    return Err(format!(
                        "the entries that {id} appends do not follow the end of its log, {last}"
                    ));
                }
                disk.write(log_write(None, entries.clone()), None);
            }
            EventKind::Truncate { from } => {
                if !Replay::on(node).truncate(*from) {
                    return Err(format!("{id} removes its log from entry {from} on, which is unknown"));
                }
                disk.write(log_write(Some(*from), Arc::from([])), None);
            }
            EventKind::Sync { last } => {
                Replay::on(node).set_durable_index(last.index);
                disk.replay_synced(*last);
            }
            EventKind::Commit { index } => Replay::on(node).set_commit_index(*index),
            EventKind::Apply { entry, outcome, .. } => {
                Replay::on(node).set_last_applied(entry.index);
                if let raft::Payload::Command(command) = &entry.payload
                    && let Some(op) = change(command, outcome.as_ref())
                {
                    self.kv.run(op);
                }
            }
            EventKind::Snapshot { last_included, .. } => {
                Replay::on(node).compact(*last_included);
                disk.replay_snapshot(node.log().clone());
            }
            EventKind::Pause => self.waiting = Some(Vec::new()),
            EventKind::Resume => self.waiting = None,
            _ => {}
        }
        Ok(())
    }
}

fn changes_log_or_data(kind: &EventKind) -> bool {
    matches!(
        kind,
        EventKind::Append { .. }
            | EventKind::Truncate { .. }
            | EventKind::Sync { .. }
            | EventKind::Commit { .. }
            | EventKind::Apply { .. }
            | EventKind::Snapshot { .. }
    )
}

/// Returns a write that changes only the log. Recordings have no ids of writes.
fn log_write(truncate_from: Option<Index>, entries: Arc<[raft::Entry]>) -> Write {
    Write { id: WriteId(0), hard_state: None, snapshot: None, truncate_from, entries }
}

/// Returns the operation that reproduces a command's effect on the keys; `None` if it had none or its outcome is
/// unknown.
fn change(command: &[u8], outcome: Option<&Outcome>) -> Option<Op> {
    let op = kv::KvCommand::decode(command).ok()?.op;
    match (op, outcome?) {
        (op, Outcome::Done) => Some(op),
        (Op::Cas { key, value, .. }, Outcome::Swapped(true)) => Some(Op::Set { key, value }),
        (op, Outcome::Swapped(true)) => Some(op),
        _ => None,
    }
}
