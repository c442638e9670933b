//! The faults that a simulation test can inject, and their descriptions.

use std::fmt;

use super::disk::{DiskMoment, Loss};
use super::machine::DiskSpeed;

/// The machine of all clients, among the numbers of the nodes.
pub const CLIENTS: usize = 1000;

/// A duration of a fault that is longer than any run.
pub(super) const FOR_EVER_MS: u64 = 1 << 32;

/// The name of [`SimulatedFault::Restore`] in reports.
pub(super) const OLD_DISK: &str = "old disk";
/// The name in reports for a disk that comes back after [`SimulatedFault::Wipe`].
pub(super) const REMOUNTED_DISK: &str = "remounted disk";
/// The name of [`SimulatedFault::Power`] in reports.
pub(super) const POWER: &str = "power failure";
/// The name of [`SimulatedFault::Crash`] in reports.
pub(super) const CRASH: &str = "crash";
/// The name of [`SimulatedFault::DiskError`] in reports.
pub(super) const DISK_ERROR: &str = "failed disk operation";

/// A fault. Each ends by itself after `for_ms`; nodes are numbers.
#[derive(Clone, Debug)]
pub enum SimulatedFault {
    /// The power of these nodes fails, at a moment in the work of the first one's disk.
    Power {
        nodes: Vec<usize>,
        moment: DiskMoment,
        /// What happens to data that was not synced.
        loss: Loss,
        /// Whether the disk of the first node does not survive.
        breaks_disk: bool,
        /// How long there is no power.
        for_ms: u64,
    },
    /// The process dies at a moment in the work of its disk, and its machine goes on. Then the power fails while the next
    /// process starts, and repairs what the first one has left.
    Crash {
        node: usize,
        /// The moment at which the process dies.
        moment: DiskMoment,
        /// The moment at which the power fails.
        power_moment: DiskMoment,
        /// What happens to data that was not synced.
        loss: Loss,
        /// How long it does not run, each time.
        for_ms: u64,
    },
    /// The process is killed. Its machine goes on.
    Kill {
        node: usize,
        /// How long it does not run.
        for_ms: u64,
    },
    /// The process is told to stop, and started again.
    Restart {
        node: usize,
        /// How long it does not run.
        for_ms: u64,
    },
    /// The process does not run for a while, and does not notice.
    Pause {
        node: usize,
        for_ms: u64,
    },
    /// All connections of this machine break, again and again.
    Reset {
        node: usize,
        /// Whether each is only closed in one direction, as a proxy may do.
        is_half: bool,
        /// How long until the next time.
        pause_ms: u64,
        for_ms: u64,
    },
    /// Nothing gets from the first machine to the second of each pair.
    Cut {
        links: Vec<(usize, usize)>,
        for_ms: u64,
    },
    /// What this machine sends and receives is delayed.
    Delay {
        node: usize,
        /// The greatest delay.
        delay_ms: u64,
        for_ms: u64,
    },
    /// All links between the nodes carry only so much, in each direction.
    NarrowLinks {
        bytes_per_ms: u64,
        for_ms: u64,
    },
    /// An operation of the disk fails after `operations` more. The process ends, and starts again on a system that
    /// believes that everything is on disk.
    DiskError {
        node: usize,
        /// How many operations the disk still does.
        operations: usize,
        /// How long it does not run.
        for_ms: u64,
    },
    FullDisk {
        node: usize,
        for_ms: u64,
    },
    SlowDisk {
        node: usize,
        speed: DiskSpeed,
        for_ms: u64,
    },
    /// Other programs take most of the processor, so the node applies entries more slowly than they are committed.
    Overload {
        node: usize,
        /// The greatest time that an entry takes.
        entry_ms: u64,
        for_ms: u64,
    },
    /// The leader cannot finish the writes that it has begun, so it must not say that they had no effect.
    Stall {
        /// What holds them up.
        cause: StallCause,
        /// When the leader is told to stop meanwhile, if at all.
        stop_after_ms: Option<u64>,
        for_ms: u64,
    },
    /// The clock of the node runs at another rate.
    Clock {
        node: usize,
        /// Its rate, in thousandths.
        rate: u64,
        for_ms: u64,
    },
    /// The clock of the node jumps ahead, as after a virtual machine has moved. A monotonic clock never goes back.
    ClockJump {
        node: usize,
        /// How far.
        by_ms: u64,
    },
    /// The node loses its data directory, and starts again with the same flags.
    Wipe {
        node: usize,
        /// If the disk was only not mounted: how long the node runs without it, before it restarts with it.
        remount_after_ms: Option<u64>,
        /// How long it does not run.
        for_ms: u64,
    },
    /// The node gets back its data directory as it is now.
    Restore {
        node: usize,
        /// The age of the copy when the node gets it.
        age_ms: u64,
        /// How long it does not run.
        for_ms: u64,
    },
}

/// What holds up the writes of a leader.
#[derive(Clone, Copy, Debug)]
pub enum StallCause {
    /// Its entries reach the followers, but their answers do not come back.
    LostAnswers,
    SlowFollowers,
    /// It commits entries, but hardly applies them. Later it is cut off, so a snapshot may replace them.
    SlowStore,
}

impl SimulatedFault {
    /// The name under which reports count it.
    pub fn name(&self) -> &'static str {
        match self {
            SimulatedFault::Power { .. } => POWER,
            SimulatedFault::Crash { .. } => CRASH,
            SimulatedFault::Kill { .. } => "kill",
            SimulatedFault::Restart { .. } => "restart",
            SimulatedFault::Pause { .. } => "pause",
            SimulatedFault::Cut { .. } => "cut",
            SimulatedFault::Delay { .. } => "delay",
            SimulatedFault::NarrowLinks { .. } => "narrow links",
            SimulatedFault::DiskError { .. } => DISK_ERROR,
            SimulatedFault::FullDisk { .. } => "full disk",
            SimulatedFault::SlowDisk { .. } => "slow disk",
            SimulatedFault::Overload { .. } => "overload",
            SimulatedFault::Stall { .. } => "stalled leader",
            SimulatedFault::Clock { .. } => "clock drift",
            SimulatedFault::ClockJump { .. } => "clock jump",
            SimulatedFault::Wipe { .. } => "lost disk",
            SimulatedFault::Restore { .. } => OLD_DISK,
            SimulatedFault::Reset { is_half: false, .. } => "reset",
            SimulatedFault::Reset { is_half: true, .. } => "half close",
        }
    }

    /// Whether the clock of a node goes wrong.
    pub(super) fn upsets_a_clock(&self) -> bool {
        matches!(self, SimulatedFault::Clock { .. } | SimulatedFault::ClockJump { .. })
    }

    /// Whether a node loses data that it has synced.
    pub(super) fn loses_a_disk(&self) -> bool {
        matches!(
            self,
            SimulatedFault::Wipe { .. }
                | SimulatedFault::Restore { .. }
                | SimulatedFault::Power { breaks_disk: true, .. }
        )
    }
}

impl fmt::Display for SimulatedFault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SimulatedFault::Power { nodes, moment, loss, breaks_disk, for_ms } => {
                let names =
                    nodes.iter().map(|node| name_of(*node).to_string()).collect::<Vec<_>>().join(", ");
                write!(f, "the power of {names} fails for {for_ms} ms, {}; ", when(*moment))?;
                write!(f, "of the unsynced data, {}", lost(*loss))?;
                f.write_str(if *breaks_disk { "; the first node loses its disk" } else { "" })
            }
            SimulatedFault::Crash { node, moment, power_moment, loss, for_ms } => {
                write!(f, "node-{node} dies {}, and starts {for_ms} ms later; ", when(*moment))?;
                write!(
                    f,
                    "then its power fails {}; of the unsynced data, {}",
                    when(*power_moment),
                    lost(*loss)
                )
            }
            SimulatedFault::Kill { node, for_ms } => {
                write!(f, "node-{node} is killed, and starts {for_ms} ms later")
            }
            SimulatedFault::Restart { node, for_ms } => {
                write!(f, "node-{node} stops, and starts {for_ms} ms later")
            }
            SimulatedFault::Pause { node, for_ms } => write!(f, "node-{node} is paused for {for_ms} ms"),
            SimulatedFault::Reset { node, is_half, pause_ms, for_ms } => {
                let what = if *is_half { "are half closed" } else { "break" };
                write!(f, "the connections of node-{node} {what} every {pause_ms} ms, for {for_ms} ms")
            }
            SimulatedFault::Cut { links, for_ms } => {
                let links: Vec<String> =
                    links.iter().map(|(from, to)| format!("{} > {}", name_of(*from), name_of(*to))).collect();
                write!(f, "these links are cut for {for_ms} ms: {}", links.join(", "))
            }
            SimulatedFault::Delay { node, delay_ms, for_ms } => {
                write!(f, "the traffic of node-{node} is up to {delay_ms} ms late, for {for_ms} ms")
            }
            SimulatedFault::NarrowLinks { bytes_per_ms, for_ms } => {
                write!(f, "the links between the nodes carry {bytes_per_ms} kB/s, for {for_ms} ms")
            }
            SimulatedFault::DiskError { node, operations, for_ms } => {
                write!(f, "the disk of node-{node} reports an error after {operations} operations; ")?;
                write!(f, "the node starts {for_ms} ms later")
            }
            SimulatedFault::FullDisk { node, for_ms } => {
                write!(f, "the disk of node-{node} is full for {for_ms} ms")
            }
            SimulatedFault::SlowDisk { node, speed: (low, high), for_ms } => {
                write!(f, "each write of node-{node} takes {low} to {high} ms, for {for_ms} ms")
            }
            SimulatedFault::Overload { node, entry_ms, for_ms } => {
                write!(f, "node-{node} takes up to {entry_ms} ms to apply an entry, for {for_ms} ms")
            }
            SimulatedFault::Stall { cause, stop_after_ms, for_ms } => {
                let cause = match cause {
                    StallCause::LostAnswers => "lost answers",
                    StallCause::SlowFollowers => "the disks of its followers",
                    StallCause::SlowStore => "its store",
                };
                write!(f, "the leader is held up by {cause} for {for_ms} ms")?;
                if let Some(ms) = stop_after_ms {
                    write!(f, ", and told to stop after {ms} ms")?;
                }
                Ok(())
            }
            SimulatedFault::Clock { node, rate, for_ms } => {
                write!(f, "the clock of node-{node} runs at {} % for {for_ms} ms", rate / 10)
            }
            SimulatedFault::ClockJump { node, by_ms } => {
                write!(f, "the clock of node-{node} jumps {by_ms} ms ahead")
            }
            SimulatedFault::Wipe { node, remount_after_ms, for_ms } => {
                write!(f, "node-{node} loses its disk, and starts {for_ms} ms later")?;
                if let Some(ms) = remount_after_ms {
                    write!(f, "; after another {ms} ms it restarts with that disk")?;
                }
                Ok(())
            }
            SimulatedFault::Restore { node, age_ms, for_ms } => {
                write!(f, "the disk of node-{node} is copied; {age_ms} ms later the node is killed, ")?;
                write!(f, "and after another {for_ms} ms it starts from the copy")
            }
        }
    }
}

pub(super) fn name_of(machine: usize) -> impl fmt::Display {
    fmt::from_fn(
        move |f| if machine == CLIENTS { f.write_str("clients") } else { write!(f, "node-{machine}") },
    )
}

fn when(moment: DiskMoment) -> String {
    match moment {
        DiskMoment::Operations(count) => format!("after {count} disk operations"),
        DiskMoment::AfterMakingRoom(count) => format!("{count} disk operations after making room"),
        DiskMoment::DirectorySync(count) => format!("before sync {} of a directory", count + 1),
    }
}

fn lost(loss: Loss) -> &'static str {
    match loss {
        Loss::Nothing => "nothing is lost",
        Loss::All => "everything is lost",
        Loss::Names => "the names of files are lost",
        Loss::Bytes => "the contents of files are lost",
        Loss::TailOfLastWrite(_) => "the end of the last write is lost",
        Loss::Some(_) => "some sectors and names are lost",
    }
}
