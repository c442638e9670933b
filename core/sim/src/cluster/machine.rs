//! One simulated server. Its `Machine` has what survives a crash, such as the disk and the clock. Its `Process` has
//! what a crash loses: the Raft node, the key-value state machine, and the clients' open requests.
//!
//! A paused process keeps its state, and its inputs wait until it resumes. A world can also replay a *recording* of
//! real nodes, which may not say everything about a server; `Unknown` says what is missing.

use std::collections::BTreeMap;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{
    ClockDrift, Config, Configuration, HardState, Incarnation, Index, Input, Node, NodeId, Output,
    Switchable, Term,
};

use super::clock::Clock;
use super::disk::{Disk, Synced};
use super::event_queue::QueueSlot;
use super::random_streams::{self, StreamPurpose};
use super::setup::{NodeSetup, Setup};
use crate::kv::{self, ClientId, Op};

/// Whether a server's process is running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// The process is running.
    Running,
    /// The process is suspended and has lost nothing, as after SIGSTOP.
    Paused,
    /// The process has ended; only the disk is left.
    Crashed,
}

impl Status {
    /// The name in messages to people and in traces.
    pub fn as_str(self) -> &'static str {
        match self {
            Status::Running => "running",
            Status::Paused => "paused",
            Status::Crashed => "crashed",
        }
    }
}

/// A simulated server, with its process, disk and clock.
#[derive(Clone, Debug)]
pub struct Machine {
    id: NodeId,
    seed: u64,
    clock: Clock,
    pub(super) disk: Disk,
    /// `None` when crashed.
    pub(super) process: Option<Box<Process>>,
    /// The commit index with which the last process ended. The next process does not know it.
    commit_at_crash: Index,
    /// The highest of these indexes. A process may end before it has heard of any commit.
    highest_commit_at_crash: Index,
    /// How many times the disk was wiped.
    pub(super) wipes: u64,
    /// Durable votes for which the process ended before it could report them.
    pub(super) unreported_votes: Vec<HardState>,
    /// How many times a process has started on this server.
    pub(super) boots: u64,
    /// The node's deadline on the event queue.
    pub(super) timer: Option<QueueSlot>,
    /// The end of the sync under way on the event queue.
    pub(super) sync: Option<QueueSlot>,
    pub(super) unknown: Unknown,
}

/// What a recording has lost track of, until the node reports its whole state again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unknown {
    Nothing,
    /// The node has installed a snapshot, whose content is not recorded.
    Data,
    LogAndData,
}

/// A server's process: everything that a crash loses.
#[derive(Clone, Debug)]
pub(super) struct Process {
    pub(super) node: Node<Switchable>,
    pub(super) kv: kv::KvMachine,
    /// The proposals and reads that have no answer yet, by their ids.
    pub(super) asked: BTreeMap<u64, RequestInProgress>,
    next_ask: u64,
    /// While the process is paused: the inputs that wait for it, the oldest first.
    pub(super) waiting: Option<Vec<WaitingInput>>,
}

/// A client's request that this server is processing.
#[derive(Clone, Debug)]
pub(super) struct RequestInProgress {
    pub(super) client: ClientId,
    pub(super) request: u64,
    pub(super) op: Op,
    pub(super) since: Option<Micros>,
}

/// An input that waits for a paused process.
#[derive(Clone, Debug)]
pub(super) enum WaitingInput {
    /// A message, by its id.
    Message(u64),
    /// Writes that the disk has synced.
    Synced(Synced),
    /// A write that failed.
    WriteFailed,
}

/// The state that a process leaves behind when it ends.
#[derive(Clone, Debug)]
pub(super) struct EndedProcess {
    pub(super) lost: Option<Index>,
    pub(super) term: Term,
    pub(super) waiting: Vec<WaitingInput>,
}

impl Machine {
    /// A server with an empty disk and no process.
    pub(super) fn new(setup: &Setup, id: NodeId) -> Machine {
        Machine {
            id,
            seed: setup.seed,
            clock: Clock::new(),
            disk: Disk::new(setup.seed, id, &setup.disk),
            process: None,
            commit_at_crash: Index::ZERO,
            highest_commit_at_crash: Index::ZERO,
            wipes: 0,
            unreported_votes: Vec::new(),
            boots: 0,
            timer: None,
            sync: None,
            unknown: Unknown::Nothing,
        }
    }

    /// The server's id.
    pub fn id(&self) -> NodeId {
        self.id
    }

    /// Whether the server's process is running.
    pub fn status(&self) -> Status {
        match &self.process {
            None => Status::Crashed,
            Some(process) if process.waiting.is_some() => Status::Paused,
            Some(_) => Status::Running,
        }
    }

    /// The Raft node; `None` when crashed.
    pub fn node(&self) -> Option<&Node<Switchable>> {
        self.process.as_ref().map(|process| &process.node)
    }

    /// Returns what the node would do with this input now. It does nothing. `None` when crashed.
    pub fn would_do(&self, now: Micros, input: Input) -> Option<Output> {
        let mut out = Output::default();
        self.node()?.clone().step(self.to_local(now), input, &mut out);
        Some(out)
    }

    /// The node's commit index; when crashed, the one that it had last.
    pub fn known_commit(&self) -> Index {
        self.node().map_or(self.commit_at_crash, |node| node.commit_index())
    }

    /// The highest commit index that any earlier process of this server had.
    pub fn highest_commit_at_crash(&self) -> Index {
        self.highest_commit_at_crash
    }

    /// Removes the process, if there is one, and notes its commit index.
    pub(super) fn take_process(&mut self) -> Option<Box<Process>> {
        let process = self.process.take()?;
        self.commit_at_crash = process.node.commit_index();
        self.highest_commit_at_crash = self.highest_commit_at_crash.max(self.commit_at_crash);
        Some(process)
    }

    /// Whether a recording has lost track of the log and the data. Both look empty then.
    pub fn is_untracked(&self) -> bool {
        self.unknown == Unknown::LogAndData
    }

    /// Whether a recording lacks something that the node's next `view` would bring.
    pub fn needs_state_line(&self) -> bool {
        self.unknown != Unknown::Nothing
    }

    /// The state machine; `None` when crashed.
    pub fn kv(&self) -> Option<&kv::KvMachine> {
        self.process.as_ref().map(|process| &process.kv)
    }

    /// The disk: durable state, and writes that are not durable yet.
    pub fn disk(&self) -> &Disk {
        &self.disk
    }

    /// How many times a process has started on this server, including the first time.
    pub fn boots(&self) -> u64 {
        self.boots
    }

    /// How many messages and finished syncs wait for a paused process.
    pub fn waiting(&self) -> usize {
        let process = self.process.as_ref();
        process.and_then(|process| process.waiting.as_ref()).map_or(0, Vec::len)
    }

    /// Local seconds in a simulated second; 1.0 is an accurate clock.
    pub fn clock_rate(&self) -> f64 {
        self.clock.rate()
    }

    /// How many times the server has lost its disk.
    pub fn wipes(&self) -> u64 {
        self.wipes
    }

    /// Converts simulated time to what this server's clock shows. `world` must not be before the last change of the
    /// clock's rate.
    pub fn to_local(&self, world: Micros) -> Micros {
        self.clock.local(world)
    }

    /// Converts a time of this server's clock, such as the deadline of its election timer, to simulated time. Assumes
    /// that the clock's rate stays the same.
    pub fn to_world(&self, local: Micros) -> Micros {
        self.clock.world(local)
    }

    pub(super) fn set_clock_rate(&mut self, now: Micros, rate: f64) {
        self.clock.set_rate(now, rate);
    }

    pub(super) fn put_clock_forward(&mut self, by: Micros) {
        self.clock.put_forward(by);
    }

    /// The incarnation of the last disk loss, if nothing has reached the disk since.
    fn lost_disk(&self) -> Option<Incarnation> {
        (self.wipes > 0 && self.disk.is_empty()).then_some(Incarnation(self.wipes))
    }

    /// Restarts the server's random numbers from this seed.
    pub(super) fn reseed(&mut self, seed: u64) {
        self.seed = seed;
        self.disk.reseed(seed, self.id);
        if let Some(process) = &mut self.process {
            process.node.reseed(election_seed(seed, self.id, self.boots - 1));
        }
    }

    /// Starts a process from the contents of the disk.
    pub(super) fn start(&mut self, setup: &Setup, now: Micros, out: &mut Output) {
        let NodeSetup {
            election_timeout,
            heartbeat,
            pre_vote,
            check_quorum,
            max_entries_per_append,
            max_inflight,
            ref bytes,
            lease_drift_percent,
            snapshot_every: _,
            session_timeout: _,
        } = setup.config;
        // A server that joins later begins with an empty configuration, and waits to be added.
        let first_configuration = if self.id.0 < setup.nodes {
            Configuration::of_size(setup.nodes)
        } else {
            Configuration::new([])
        };
        let config = Config {
            election_timeout_min: election_timeout.0,
            election_timeout_max: election_timeout.1,
            heartbeat_interval: heartbeat,
            pre_vote,
            check_quorum,
            max_entries_per_append,
            max_inflight,
            max_bytes_per_append: bytes.max_per_append.into(),
            max_inflight_bytes: bytes.max_inflight.into(),
            max_uncommitted_bytes: bytes.max_uncommitted.into(),
            snapshot_chunk_bytes: bytes.snapshot_chunk,
            lease_reads: lease_drift_percent.map(|percent| ClockDrift { percent }),
            facts: true,
            lost_disk: self.lost_disk(),
            ..Config::new(self.id, first_configuration, election_seed(self.seed, self.id, self.boots))
        };
        self.boots += 1;
        let rules = Switchable::without(setup.without.iter().copied());
        let node = Node::new(config, rules, self.disk.persistent(), self.to_local(now), out);
        let kv = out.restore.take().map_or_else(kv::KvMachine::new, |snapshot| restored(&snapshot.data));
        self.process = Some(Box::new(Process::new(node, kv)));
    }

    /// Ends the process, if there is one. Writes that were not synced are lost, except those that
    /// [`DiskSetup::keep`](super::DiskSetup::keep) lets survive.
    pub(super) fn end(&mut self) -> Option<EndedProcess> {
        let process = self.take_process()?;
        let survivors = self.disk.keep_unsynced_prefix();
        let lost = self.disk.first_unsynced();
        self.disk.lose_pending();
        let term = process.node.current_term();
        let waiting = process.waiting.unwrap_or_default();
        // Votes may be on the disk without an event: those synced during a pause, and those in the surviving writes.
        // The restart reports them.
        for input in &waiting {
            if let WaitingInput::Synced(synced) = input {
                self.unreported_votes.extend(synced.votes.iter().map(|(vote, _)| *vote));
            }
        }
        self.unreported_votes.extend(survivors);
        Some(EndedProcess { lost, term, waiting })
    }
}

impl Process {
    /// A running process without requests.
    pub(super) fn new(node: Node<Switchable>, kv: kv::KvMachine) -> Process {
        Process { node, kv, asked: BTreeMap::new(), next_ask: 0, waiting: None }
    }

    /// Returns an id that no earlier proposal or read of this process has.
    pub(super) fn next_request_id(&mut self) -> u64 {
        self.next_ask += 1;
        self.next_ask
    }
}

/// The seed of a node's election timeouts. Each start of the node has another one.
fn election_seed(seed: u64, id: NodeId, boot: u64) -> u64 {
    random_streams::node(seed, StreamPurpose::Election, id, boot).next_u64()
}

/// Restores the state machine from a snapshot that a server of this world has taken.
pub(super) fn restored(snapshot: &[u8]) -> kv::KvMachine {
    kv::KvMachine::restore(snapshot).expect("a snapshot is what a state machine wrote")
}
