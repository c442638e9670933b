//! A simulated cluster: its nodes, its faults and its clock.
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
use super::fault::{CLIENTS, OLD_DISK, SimulatedFault};
use super::flags::{Flags, Tuning};
use super::machine::{DiskSpeed, Hardware, Processor, SimulatedProcess};
use super::network::{Disturbance, Listening, MachineId, MemoryNetwork, RECORDER};
use super::plan::SimulationPlan;
use super::reference::SharedReference;

/// Parts of the last words of a node whose disk the others refuse: an old copy, or an empty disk that took itself for
/// the node's first.
pub(super) const OLD_COPY: &str = "its data directory is an old copy";
const NOT_THE_FIRST: &str = "knows another disk of this node";
/// A part of all last words.
pub(super) const ANY_CAUSE: &[&str] = &[""];

/// How long a leader takes at most to tell its followers of a write that its disk has completed.
const DISK_REPORT_MS: u64 = 500;

type NodeProcess = SimulatedProcess<anyhow::Result<ExitCode>>;

pub(super) struct SimulatedCluster {
    plan: SimulationPlan,
    /// The time since the start, in milliseconds.
    pub(super) now_ms: u64,
    /// The length of a slice of time, in milliseconds.
    pub(super) slice_ms: u64,
    network: MemoryNetwork,
    event_log: EventLog,
    /// What the nodes have committed.
    pub(super) reference: SharedReference,
    /// Gives the orders of an operator to `orders`.
    pub(super) console: Console,
    orders: mpsc::UnboundedReceiver<Order>,
    /// One for each machine.
    nodes: Vec<SimulatedNode>,
    /// What happens later: by time, in the order in which it was decided.
    agenda: BTreeMap<(u64, u64), Later>,
    decided: u64,
    /// How often each kind of fault has struck.
    pub(super) struck: BTreeMap<&'static str, u64>,
    /// What must not happen, but did.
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
    /// The rate of its clock in thousandths, and what is left over of the last slice.
    rate: u64,
    rest: u64,
    /// What ends the process soon.
    fate: Option<ScheduledAction>,
    /// How long the process stays away when it has ended.
    away_ms: u64,
    /// The reasons for which the others may refuse its disk, if it has lost one. Any other refusal is a fault.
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
            rate: 1000,
            rest: 0,
            fate: None,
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
        matches!(self.fate, Some(ScheduledAction::DiskError(at)) if self.disk.operations() > at)
    }

    fn lose_disk(&mut self) {
        (self.disk, self.refusals) = (new_disk(), &[NOT_THE_FIRST]);
    }
}

#[derive(Clone, Debug)]
enum ScheduledAction {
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
    EndWaiting(usize),
    Start(usize),
    Resume(usize),
    Mend(Vec<(usize, usize)>, Disturbance),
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
    /// Gives a node the copy of its disk, and starts it after so many milliseconds.
    Restore(usize, u64),
}

impl SimulatedCluster {
    pub(super) fn start(plan: SimulationPlan, event_log: EventLog) -> SimulatedCluster {
        let network = MemoryNetwork::new(plan.seed, plan.travel_ms, event_log.clone());
        let (reference, (console, orders)) = (SharedReference::new(&plan), mpsc::unbounded_channel());
        let node = |machine| SimulatedNode {
            flags: (machine < plan.nodes).then(|| Flags::of_founder(&plan, machine)),
            ..SimulatedNode::off(&plan, reference.clone())
        };
        let nodes = (0..plan.machines).map(node).collect();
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
            decided: 0,
            struck: BTreeMap::new(),
            problems: Vec::new(),
            plan,
        };
        for number in 0..cluster.plan.strikes.len() {
            cluster.decide(cluster.plan.strikes[number].at_ms, Later::ScheduledFault(number));
        }
        for node in 0..cluster.nodes.len() {
            match cluster.plan.late_start {
                Some((late, at_ms)) if late == node => cluster.decide(at_ms, Later::Start(node)),
                _ => cluster.start_node(node),
            }
        }
        let SimulationPlan { quota_bytes, limits, .. } = &cluster.plan;
        cluster.event_log.remark(0, format_args!("they have a quota of {quota_bytes} bytes, and {limits:?}"));
        cluster
    }

    fn decide(&mut self, at_ms: u64, later: Later) {
        self.decided += 1;
        self.agenda.insert((at_ms, self.decided), later);
    }

    fn decide_in(&mut self, span_ms: u64, later: Later) {
        self.decide(self.now_ms + span_ms, later);
    }

    /// Decides this in place of the same for an earlier fault, which would cut the new one short.
    fn decide_instead_in(&mut self, span_ms: u64, later: Later) {
        self.agenda.retain(|_, earlier| *earlier != later);
        self.decide_in(span_ms, later);
    }

    /// Lets a slice of time pass.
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
            let due = node.rest + node.rate * self.slice_ms;
            node.rest = due % 1000;
            match node.is_paused {
                true => process.pause_for(due / 1000),
                false => process.run_for(due / 1000),
            }
            if let Some(end) = process.ended() {
                self.after(number, end);
            } else {
                self.check_book(number);
            }
        }
        self.now_ms += self.slice_ms;
        self.network.go_on_until(self.now_ms);
    }

    fn carry_out(&mut self, later: Later) {
        match later {
            Later::ScheduledFault(number) => self.strike(self.plan.strikes[number].fault.clone()),
            Later::EndWaiting(node) => self.end_waiting(node),
            Later::Start(node) => self.start_node(node),
            Later::Resume(node) => self.nodes[node].is_paused = false,
            Later::Mend(links, fault) => {
                for (from, to) in links {
                    self.network.mend(from as MachineId, to as MachineId, fault);
                }
            }
            Later::MakeRoom(node) => self.nodes[node].set_full(false),
            Later::SpeedUp(node) => self.set_disk_speed(node, self.plan.disk_speed),
            Later::Relieve(node) => self.set_processor(node, self.plan.processor),
            Later::SetClock(node) => self.nodes[node].rate = 1000,
            Later::Reset { node, is_half, pause_ms, until_ms } => {
                match is_half {
                    true => self.network.close_half(node as MachineId),
                    false => self.network.reset(node as MachineId),
                }
                if self.now_ms + pause_ms < until_ms {
                    self.decide_in(pause_ms, Later::Reset { node, is_half, pause_ms, until_ms });
                }
            }
            Later::PrepareRestore(node, for_ms) => {
                // Nobody notices a copy that lacks only the writes of a leader's last moment (docs/operations.md).
                if self.term_led_by(node).is_some() && self.is_ahead_of_its_copy(node) {
                    let wait_ms = self.slowest_write_ms(node) + DISK_REPORT_MS;
                    self.decide_in(wait_ms, Later::Restore(node, for_ms));
                } else {
                    self.carry_out(Later::Restore(node, for_ms));
                }
            }
            Later::Restore(node, for_ms) => {
                if let Some(copy) = self.nodes[node].copy.take().filter(|_| self.is_up(node)) {
                    self.end_process(node);
                    self.nodes[node].disk = copy.after_kill();
                    // A copy from before the first start is an empty disk.
                    self.nodes[node].refusals = &[OLD_COPY, NOT_THE_FIRST];
                    *self.struck.entry(OLD_DISK).or_default() += 1;
                    self.decide_in(for_ms, Later::Start(node));
                }
            }
        }
    }

    /// Whether the process runs, and nothing is about to end it.
    fn is_up(&self, node: usize) -> bool {
        self.nodes[node].process.is_some() && self.nodes[node].fate.is_none()
    }

    /// The term of the node, if it has voted for itself: it is, or may be, the leader of that term.
    fn term_led_by(&self, node: usize) -> Option<u64> {
        let state = self.nodes[node].disk.files().read("state.json").ok()??;
        let state: serde_json::Value = serde_json::from_slice(&state).ok()?;
        (state["voted_for"] == state["node"])
            .then(|| state["current_term"].as_u64().expect("a state has a term"))
    }

    /// Whether the log on the node's disk has grown since the copy was made.
    fn is_ahead_of_its_copy(&self, node: usize) -> bool {
        let cluster = Flags::of_founder(&self.plan, node).cluster.expect("runs with old copies name it");
        let owner = DirectoryOwner { cluster, node: NodeId(node as u32) };
        let options =
            StorageOptions { segment_bytes: self.plan.limits.segment_bytes, ..StorageOptions::default() };
        let log_end = |disk: &MemoryDisk| -> Option<EntryId> {
            let (_, found) = Storage::open_in(disk.after_kill().files(), &owner, options.clone()).ok()?;
            let covered = found.persistent.snapshot.map(|snapshot| snapshot.last_included);
            found.persistent.entries.last().map(|entry| entry.id()).or(covered)
        };
        log_end(&self.nodes[node].disk) > self.nodes[node].copy.as_ref().and_then(log_end)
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

    fn set_processor(&mut self, node: usize, processor: Processor) {
        self.nodes[node].processor = processor;
        if let Some(process) = &self.nodes[node].process {
            process.host.processor.set(processor);
        }
    }

    fn start_node(&mut self, number: usize) {
        let node = &mut self.nodes[number];
        let (Some(flags), None) = (&mut node.flags, &node.process) else { return };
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
        flags.new_cluster &= self.plan.keeps_new_cluster;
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
        let parts = Hardware {
            machine,
            network: self.network.clone(),
            find: machine_of,
            disk: node.disk.clone(),
            disk_speed: node.disk_speed,
            processor: node.processor,
            seed: Rng::stream(self.plan.seed, (machine + 1) << 32 | node.starts).next_u64(),
            event_log: self.event_log.clone(),
            reference: node.reference.clone(),
        };
        self.event_log.tell(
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
        let waiting = std::mem::take(&mut self.agenda);
        for later in waiting.into_values() {
            match later {
                Later::ScheduledFault(_) | Later::Mend(..) | Later::Reset { .. } => {}
                Later::PrepareRestore(..) | Later::Restore(..) => {}
                later => self.decide_in(0, later),
            }
        }
        self.network.heal();
        // An error that has happened may still end its process.
        for number in 0..self.nodes.len() {
            let node = &self.nodes[number];
            if matches!(node.fate, Some(ScheduledAction::DiskError(_))) && !node.has_had_disk_error() {
                node.disk.make_room();
                self.end_fate(number);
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
    disk.keep_no_log();
    disk
}
