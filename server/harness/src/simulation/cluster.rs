//! The cluster of a simulation test: its nodes, its faults and its clock.
//!
//! Time goes on in short slices. In each, every process runs on its own; then the network delivers what has
//! arrived. Nothing arrives in the slice in which it was sent, so the order of the processes does not matter.

mod books;
mod console;
mod ends;
mod inject;

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::sync::Arc;

use mini_raft_node::node::Directory;
use mini_raft_node::platform::Listener;
use mini_raft_node::storage::{DirectoryOwner, Storage, StorageOptions};
use mini_raft_node::{Environment, serve};
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{EntryId, NodeId};
use tokio::sync::{mpsc, oneshot};

use self::books::SavedBook;
use self::console::Order;
pub(super) use self::console::{Console, Shutdown};
use super::addresses::{authority_of, machine_of};
use super::disk::{DiskMoment, Loss, MemoryDisk};
use super::event_log::EventLog;
use super::fault::{CLIENTS, OLD_DISK, REMOUNTED_DISK, SimulatedFault};
use super::flags::{Flags, Tuning};
use super::machine::{DiskSpeed, Hardware, Processor, SimulatedProcess};
use super::network::{Disturbance, Listening, MachineId, MemoryNetwork, RECORDER};
use super::plan::SimulationPlan;
use super::reference::SharedReference;

/// Parts of the error with which a node ends when the others refuse its disk: an old copy, or an empty disk that took
/// itself for the node's first.
pub(super) const OLD_COPY: &str = "its data directory is an old copy";
const NOT_THE_FIRST: &str = "knows another disk of this node";
/// Every error contains the empty text, so this allows any.
pub(super) const ANY_CAUSE: &[&str] = &[""];

/// How long a leader takes at most to tell its followers of a write that its disk has completed.
const DISK_REPORT_MS: u64 = 500;
/// The rate of a clock that keeps true time, in thousandths.
const TRUE_CLOCK_RATE: u64 = 1000;

type NodeProcess = SimulatedProcess<anyhow::Result<ExitCode>>;

pub(super) struct SimulatedCluster {
    plan: SimulationPlan,
    /// The time since the start, in milliseconds.
    pub(super) now_ms: u64,
    /// The length of a slice of time, in milliseconds.
    pub(super) slice_ms: u64,
    pub(super) network: MemoryNetwork,
    event_log: EventLog,
    /// What the nodes have committed.
    pub(super) reference: SharedReference,
    /// Gives the orders of an operator to `orders`.
    pub(super) console: Console,
    orders: mpsc::UnboundedReceiver<Order>,
    /// One for each machine.
    nodes: Vec<SimulatedNode>,
    /// The scheduled events: by time, and then in the order in which they were scheduled.
    agenda: BTreeMap<(u64, u64), Later>,
    scheduled_count: u64,
    /// How often each kind of fault has struck.
    pub(super) struck: BTreeMap<&'static str, u64>,
    /// The problems found so far. Any of them fails the run.
    pub(super) problems: Vec<String>,
}

struct SimulatedNode {
    /// `None` while the machine is switched off.
    flags: Option<Flags>,
    tuning: Tuning,
    /// The causes for which its flags may be refused. The machine is then off.
    allowed_causes: Vec<&'static str>,
    reference: SharedReference,
    disk: MemoryDisk,
    saved_book: SavedBook,
    disk_speed: DiskSpeed,
    processor: Processor,
    process: Option<NodeProcess>,
    stop: Option<oneshot::Sender<()>>,
    starts: u64,
    is_paused: bool,
    /// Whether its disk is full, which a restart does not change.
    is_full: bool,
    /// The rate of its clock in thousandths, that is, in microseconds for each true millisecond.
    clock_rate: u64,
    /// Its clock advances in whole milliseconds. This is the remainder, which counts towards the next slice.
    clock_rest_us: u64,
    /// A fault that ends the process when its disk reaches a certain operation.
    pending_fault: Option<PendingFault>,
    /// How long the process stays away when it has ended.
    away_ms: u64,
    /// The reasons for which the others may refuse its disk, if it has lost one. Any other refusal is a bug.
    refusals: &'static [&'static str],
    /// The copy of its disk that it gets back.
    copy: Option<MemoryDisk>,
}

impl SimulatedNode {
    /// A machine that is off, with an empty disk.
    fn off(plan: &SimulationPlan, reference: SharedReference) -> SimulatedNode {
        SimulatedNode {
            flags: None,
            tuning: Tuning::usual(plan),
            allowed_causes: Vec::new(),
            reference,
            disk: new_disk(),
            saved_book: SavedBook::default(),
            disk_speed: plan.disk_speed,
            processor: plan.processor,
            process: None,
            stop: None,
            starts: 0,
            is_paused: false,
            is_full: false,
            clock_rate: TRUE_CLOCK_RATE,
            clock_rest_us: 0,
            pending_fault: None,
            away_ms: 0,
            refusals: &[],
            copy: None,
        }
    }

    fn set_full(&mut self, is_full: bool) {
        self.is_full = is_full;
        self.disk.set_full(is_full);
    }

    /// Whether an operation of its disk has failed since the process started.
    fn has_had_disk_error(&self) -> bool {
        matches!(self.pending_fault, Some(PendingFault::DiskError(at)) if self.disk.operations() > at)
    }

    fn lose_disk(&mut self) {
        self.disk = new_disk();
        self.refusals = &[NOT_THE_FIRST];
    }

    /// Asks the process to stop, as SIGTERM does.
    fn request_stop(&mut self) {
        if let Some(stop) = self.stop.take() {
            // This fails only if the process has just ended.
            let _ = stop.send(());
        }
    }
}

#[derive(Clone, Debug)]
enum PendingFault {
    /// The power of these nodes fails.
    Power { nodes: Vec<usize>, loss: Loss, breaks_disk: bool, for_ms: u64 },
    /// The process dies, and the power fails at this moment of the next one.
    Crash { power_moment: DiskMoment, loss: Loss, for_ms: u64 },
    /// This operation of the disk fails.
    DiskError(usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Later {
    ScheduledFault(usize),
    /// A power failure or a crash strikes, although its moment has not come.
    TriggerPendingFault(usize),
    Start(usize),
    Resume(usize),
    RepairLinks(Vec<(usize, usize)>, Disturbance),
    MakeRoom(usize),
    SpeedUp(usize),
    Relieve(usize),
    SetClock(usize),
    /// Breaks all connections of a node, and does so again until this time.
    Reset {
        node: usize,
        is_half: bool,
        pause_ms: u64,
        until_ms: u64,
    },
    /// Like `Restore`, but a leader first gets the time to tell its followers that it has more than the copy.
    PrepareRestore(usize, u64),
    /// Gives a node the copy of its disk. The second number is the time until it starts, in milliseconds.
    Restore(usize, u64),
    /// Restarts a node with the disk that it has lost.
    Remount(usize),
}

impl SimulatedCluster {
    /// Builds the machines of a plan, schedules its faults, and starts the founding nodes. The other machines stay
    /// off.
    pub(super) fn start(plan: SimulationPlan, event_log: EventLog) -> SimulatedCluster {
        let network = MemoryNetwork::new(plan.seed, plan.travel_ms, event_log.clone());
        let reference = SharedReference::new(&plan);
        let (console, orders) = mpsc::unbounded_channel();
        let mut nodes = Vec::new();
        for machine in 0..plan.machines {
            let mut node = SimulatedNode::off(&plan, reference.clone());
            if machine < plan.nodes {
                node.flags = Some(Flags::of_founder(&plan, machine));
            }
            nodes.push(node);
        }
        let mut cluster = SimulatedCluster {
            now_ms: 0,
            slice_ms: 1,
            network,
            event_log,
            reference,
            console: Console(console),
            orders,
            nodes,
            agenda: BTreeMap::new(),
            scheduled_count: 0,
            struck: BTreeMap::new(),
            problems: Vec::new(),
            plan,
        };
        for number in 0..cluster.plan.strikes.len() {
            cluster.schedule(cluster.plan.strikes[number].at_ms, Later::ScheduledFault(number));
        }
        for node in 0..cluster.nodes.len() {
            match cluster.plan.late_start {
                Some((late, at_ms)) if late == node => cluster.schedule(at_ms, Later::Start(node)),
                _ => cluster.start_node(node),
            }
        }
        let SimulationPlan { quota_bytes, limits, .. } = &cluster.plan;
        cluster.event_log.remark(0, format_args!("they have a quota of {quota_bytes} bytes, and {limits:?}"));
        cluster
    }

    fn schedule(&mut self, at_ms: u64, later: Later) {
        self.scheduled_count += 1;
        self.agenda.insert((at_ms, self.scheduled_count), later);
    }

    fn schedule_in(&mut self, span_ms: u64, later: Later) {
        self.schedule(self.now_ms + span_ms, later);
    }

    /// Schedules the end of a fault, and cancels the same end of an earlier fault, which would cut the new one short.
    fn reschedule_in(&mut self, span_ms: u64, later: Later) {
        self.agenda.retain(|_, earlier| *earlier != later);
        self.schedule_in(span_ms, later);
    }

    /// Lets a slice of time pass: carries out the operator's orders and the events that are due, runs each process
    /// for as long as the slice lasts on its own clock, and lets the network deliver.
    pub(super) fn advance(&mut self) {
        while let Ok(order) = self.orders.try_recv() {
            order(self);
        }
        while let Some(entry) = self.agenda.first_entry()
            && entry.key().0 <= self.now_ms
        {
            let later = entry.remove();
            self.carry_out(later);
        }
        for number in 0..self.nodes.len() {
            let node = &mut self.nodes[number];
            let Some(process) = &mut node.process else { continue };
            let span_us = node.clock_rest_us + node.clock_rate * self.slice_ms;
            let span_ms = span_us / 1000;
            node.clock_rest_us = span_us % 1000;
            if node.is_paused {
                process.pause_for(span_ms);
            } else {
                process.run_for(span_ms);
            }
            if let Some(end) = process.ended() {
                self.handle_exit(number, end);
            } else {
                self.check_book(number);
            }
        }
        self.now_ms += self.slice_ms;
        self.network.go_on_until(self.now_ms);
    }

    /// Carries out a scheduled event: the beginning of a fault, its next step, or its end.
    fn carry_out(&mut self, later: Later) {
        match later {
            Later::ScheduledFault(number) => self.strike(self.plan.strikes[number].fault.clone()),
            Later::TriggerPendingFault(node) => self.trigger_pending_fault(node),
            Later::Start(node) => self.start_node(node),
            Later::Resume(node) => self.nodes[node].is_paused = false,
            Later::RepairLinks(links, fault) => {
                for (from, to) in links {
                    self.network.repair(from as MachineId, to as MachineId, fault);
                }
            }
            Later::MakeRoom(node) => self.nodes[node].set_full(false),
            Later::SpeedUp(node) => self.set_disk_speed(node, self.plan.disk_speed),
            Later::Relieve(node) => self.set_processor(node, self.plan.processor),
            Later::SetClock(node) => self.nodes[node].clock_rate = TRUE_CLOCK_RATE,
            Later::Reset { node, is_half, pause_ms, until_ms } => {
                if is_half {
                    self.network.close_half(node as MachineId);
                } else {
                    self.network.reset(node as MachineId);
                }
                if self.now_ms + pause_ms < until_ms {
                    self.schedule_in(pause_ms, Later::Reset { node, is_half, pause_ms, until_ms });
                }
            }
            Later::PrepareRestore(node, for_ms) => {
                // Nobody notices a copy that lacks only the writes of a leader's last moment (docs/operations.md).
                if self.term_led_by(node).is_some() && self.is_ahead_of_its_copy(node) {
                    let wait_ms = self.slowest_write_ms(node) + DISK_REPORT_MS;
                    self.schedule_in(wait_ms, Later::Restore(node, for_ms));
                } else {
                    self.carry_out(Later::Restore(node, for_ms));
                }
            }
            Later::Remount(node) => {
                if let Some(disk) = self.nodes[node].copy.take()
                    && self.is_up(node)
                {
                    self.end_process(node);
                    self.nodes[node].disk = disk;
                    *self.struck.entry(REMOUNTED_DISK).or_default() += 1;
                    self.schedule_in(1, Later::Start(node));
                }
            }
            // The node is killed, and later starts from an old copy of its disk, which its peers may refuse.
            Later::Restore(node, for_ms) => {
                if let Some(copy) = self.nodes[node].copy.take()
                    && self.is_up(node)
                {
                    self.end_process(node);
                    self.nodes[node].disk = copy.after_kill();
                    // A copy from before the first start is an empty disk.
                    self.nodes[node].refusals = &[OLD_COPY, NOT_THE_FIRST];
                    *self.struck.entry(OLD_DISK).or_default() += 1;
                    self.schedule_in(for_ms, Later::Start(node));
                }
            }
        }
    }

    /// Whether the process runs, and nothing is about to end it.
    fn is_up(&self, node: usize) -> bool {
        self.nodes[node].process.is_some() && self.nodes[node].pending_fault.is_none()
    }

    /// The term of the node, if it has voted for itself: it is, or may be, the leader of that term.
    fn term_led_by(&self, node: usize) -> Option<u64> {
        let state = self.nodes[node].disk.files().read("state.json").ok()??;
        let state: serde_json::Value = serde_json::from_slice(&state).ok()?;
        if state["voted_for"] != state["node"] {
            return None;
        }
        Some(state["current_term"].as_u64().expect("a state has a term"))
    }

    /// Whether the log on the node's disk has grown since the copy was made.
    fn is_ahead_of_its_copy(&self, node: usize) -> bool {
        let SimulatedNode { disk, copy, .. } = &self.nodes[node];
        self.last_entry_on(disk, node) > copy.as_ref().and_then(|copy| self.last_entry_on(copy, node))
    }

    /// The last entry in the log or the snapshot on a disk of this node.
    fn last_entry_on(&self, disk: &MemoryDisk, node: usize) -> Option<EntryId> {
        let cluster = Flags::of_founder(&self.plan, node).cluster.expect("runs with old copies name it");
        let owner = DirectoryOwner { cluster, node: NodeId(node as u32) };
        let options =
            StorageOptions { segment_bytes: self.plan.limits.segment_bytes, ..StorageOptions::default() };
        let (_, found) = Storage::open_in(disk.after_kill().files(), &owner, options).ok()?;
        let covered = found.persistent.snapshot.map(|snapshot| snapshot.last_included);
        found.persistent.entries.last().map(|entry| entry.id()).or(covered)
    }

    /// The longest time that a write of this node takes in this run.
    fn slowest_write_ms(&self, number: usize) -> u64 {
        let slowed = self.plan.strikes.iter().filter_map(|strike| match strike.fault {
            SimulatedFault::SlowDisk { node, speed, .. } if node == number => Some(speed.1),
            _ => None,
        });
        slowed.fold(self.plan.disk_speed.1, u64::max)
    }

    fn set_disk_speed(&mut self, node: usize, speed: DiskSpeed) {
        self.nodes[node].disk_speed = speed;
        if let Some(process) = &self.nodes[node].process {
            process.host.disk_speed.set(speed);
        }
    }

    pub(super) fn set_processor(&mut self, node: usize, processor: Processor) {
        self.nodes[node].processor = processor;
        if let Some(process) = &self.nodes[node].process {
            process.host.processor.set(processor);
        }
    }

    /// Starts a process on this machine, unless the machine is switched off or has one.
    fn start_node(&mut self, number: usize) {
        let node = &mut self.nodes[number];
        if node.process.is_some() {
            return;
        }
        let Some(flags) = &mut node.flags else { return };
        node.starts += 1;
        node.saved_book = SavedBook::on(&node.disk);
        // A node that is meant for another cluster may join the first one by mistake.
        for reference in [&node.reference, &self.reference] {
            reference.lock().places.insert((flags.id, authority_of(number as MachineId)));
        }
        let may_be_misplaced = !node.allowed_causes.is_empty();
        let settings = flags.settings(
            &self.plan,
            node.tuning,
            may_be_misplaced.then_some(number),
            &node.disk,
            node.starts,
        );
        if !self.plan.keeps_new_cluster {
            flags.new_cluster = false;
        }

        let machine = number as MachineId;
        let (to, arriving) = mpsc::unbounded_channel();
        let muted = Arc::default();
        self.network.listen(machine, Listening { to, muted: Arc::clone(&muted) });
        node.disk.set_full(node.is_full);
        let (stop, stopped) = oneshot::channel::<()>();
        node.stop = Some(stop);
        let environment = Environment {
            page: |_| None,
            listener: Listener::Simulated(arriving),
            directory: Directory::Simulated(node.disk.files()),
            stop: async move {
                if stopped.await.is_err() {
                    std::future::pending().await
                }
            },
        };
        // Each start on each machine has its own random stream.
        let stream = ((machine + 1) << 32) | node.starts;
        let parts = Hardware {
            machine,
            network: self.network.clone(),
            find: machine_of,
            disk: node.disk.clone(),
            disk_speed: node.disk_speed,
            processor: node.processor,
            seed: Rng::stream(self.plan.seed, stream).next_u64(),
            event_log: self.event_log.clone(),
            reference: node.reference.clone(),
        };
        self.event_log.record(
            self.now_ms,
            machine,
            "start",
            [node.starts, 0, 0],
            format_args!("node-{number} starts"),
        );
        let main = async move { serve(settings?, environment).await };
        node.process = Some(SimulatedProcess::start(parts, muted, main));
    }

    /// Ends all faults. Nodes that are down start soon.
    pub(super) fn end_faults(&mut self) {
        // Events that would begin a fault are dropped, and those that end one happen now. `heal` repairs all links.
        let waiting = std::mem::take(&mut self.agenda);
        for later in waiting.into_values() {
            match later {
                Later::ScheduledFault(_) | Later::RepairLinks(..) | Later::Reset { .. } => {}
                Later::PrepareRestore(..) | Later::Restore(..) | Later::Remount(_) => {}
                later => self.schedule_in(0, later),
            }
        }
        self.network.heal();
        // An error that has happened may still end its process.
        for number in 0..self.nodes.len() {
            let node = &self.nodes[number];
            if matches!(node.pending_fault, Some(PendingFault::DiskError(_))) && !node.has_had_disk_error() {
                node.disk.make_room();
                self.cancel_pending_fault(number);
            }
        }
    }

    /// Whether all nodes run that are switched on, and no fault is to come.
    pub(super) fn is_whole(&self) -> bool {
        self.agenda.is_empty() && self.nodes.iter().all(|node| node.process.is_some() || node.flags.is_none())
    }

    pub(super) fn client_machine(&self) -> Hardware {
        self.hardware_of(CLIENTS as MachineId)
    }

    /// The parts of a machine that records the run.
    pub(super) fn recording_machine(&self) -> Hardware {
        self.hardware_of(RECORDER)
    }

    /// The parts of a machine without a node.
    fn hardware_of(&self, machine: MachineId) -> Hardware {
        Hardware {
            machine,
            network: self.network.clone(),
            find: machine_of,
            disk: MemoryDisk::new(),
            disk_speed: (0, 0),
            processor: Processor::IDLE,
            seed: Rng::stream(self.plan.seed, machine).next_u64(),
            event_log: self.event_log.clone(),
            reference: self.reference.clone(),
        }
    }
}

fn new_disk() -> MemoryDisk {
    let disk = MemoryDisk::new();
    disk.disable_log();
    disk
}
