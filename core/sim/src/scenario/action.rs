//! The actions of steps, with their names in the scenario format.

use crate::cluster::Command;
use crate::kv::Op;

named_enum! {
/// The action of a step: its field `do`.
pub enum Action {
    Crash = "crash",
    Restart = "restart",
    Wipe = "wipe",
    Pause = "pause",
    Resume = "resume",
    Cut = "cut",
    Heal = "heal",
    Partition = "partition",
    Network = "network",
    Disk = "disk",
    Clock = "clock",
    Timeout = "timeout",
    Timers = "timers",
    Chance = "chance",
    Set = "set",
    Get = "get",
    Delete = "delete",
    Cas = "cas",
    Append = "append",
    Transfer = "transfer",
    Members = "members",
    Snapshot = "snapshot",
    Drop = "drop",
    Hold = "hold",
    Release = "release",
    Duplicate = "duplicate",
    Delay = "delay",
}
}

impl Action {
    /// Returns the action of a command.
    pub fn of(command: &Command) -> Action {
        match command {
            Command::Crash { .. } => Action::Crash,
            Command::Restart { .. } => Action::Restart,
            Command::Wipe { .. } => Action::Wipe,
            Command::Pause { .. } => Action::Pause,
            Command::Resume { .. } => Action::Resume,
            Command::Cut { .. } => Action::Cut,
            Command::Heal { .. } => Action::Heal,
            Command::Partition { .. } => Action::Partition,
            Command::Network { .. } => Action::Network,
            Command::Disk { .. } => Action::Disk,
            Command::Clock { .. } => Action::Clock,
            Command::Timeout { .. } => Action::Timeout,
            Command::Timers { .. } => Action::Timers,
            Command::Chance { .. } => Action::Chance,
            Command::Request { op, .. } => Action::of_op(op),
            Command::Transfer { .. } => Action::Transfer,
            Command::Members { .. } => Action::Members,
            Command::Snapshot { .. } => Action::Snapshot,
            Command::Drop(_) => Action::Drop,
            Command::Hold(_) => Action::Hold,
            Command::Release(_) => Action::Release,
            Command::Duplicate(_) => Action::Duplicate,
            Command::Delay { .. } => Action::Delay,
        }
    }

    /// Returns the action of a client request with this operation.
    pub(crate) fn of_op(op: &Op) -> Action {
        match op {
            Op::Get { .. } => Action::Get,
            Op::Set { .. } => Action::Set,
            Op::Delete { .. } => Action::Delete,
            Op::Cas { .. } => Action::Cas,
            Op::Append { .. } => Action::Append,
        }
    }
}
