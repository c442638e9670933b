//! Supposes that servers are back: they run, and none of their links is cut.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::command::LinkTargets;
use mini_raft_sim::cluster::{Command, Machine, Status, World};

use super::ballot::{Ballot, ballot};
use super::reach::reaches_majority;

/// Returns the commands that bring all servers back. There are none if nothing has failed.
pub fn repair_all(world: &World) -> Vec<Command> {
    let mut commands: Vec<Command> = world.machines().iter().filter_map(start).collect();
    if world.network().links().any(|(.., link)| link.cut) {
        commands.push(Command::Heal { link: None });
    }
    commands
}

/// Who must be back before a server could win.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Back {
    /// Only the server itself, which is crashed, paused or cut off from a majority.
    Itself,
    /// Some of its voters too.
    All,
}

/// Returns the election that a server would win after a repair. `None` if it could win now, or if no repair helps.
pub fn win_once_back(world: &World, machine: &Machine) -> Option<(Back, Ballot)> {
    if ballot(world, machine).could_win {
        return None;
    }
    let id = machine.id();
    let win_after = |back: Back, commands: Vec<Command>| {
        let mut repaired = (!commands.is_empty()).then(|| world.clone())?;
        commands.iter().try_for_each(|command| repaired.command(command, &mut Vec::new())).ok()?;
        Some((back, ballot(&repaired, repaired.machine(id)?))).filter(|(_, ballot)| ballot.could_win)
    };
    let mut own = Vec::from_iter(start(machine));
    if machine.status() != Status::Running || !reaches_majority(world, id) {
        let link = |other: NodeId| Some(LinkTargets { from: id.into(), to: other.into(), both: true });
        own.extend(cut_off_from(world, id).map(|other| Command::Heal { link: link(other) }));
    }
    win_after(Back::Itself, own).or_else(|| win_after(Back::All, repair_all(world)))
}

fn start(machine: &Machine) -> Option<Command> {
    let node = machine.id().into();
    match machine.status() {
        Status::Crashed => Some(Command::Restart { node }),
        Status::Paused => Some(Command::Resume { node }),
        Status::Running => None,
    }
}

fn cut_off_from(world: &World, id: NodeId) -> impl Iterator<Item = NodeId> {
    let is_cut = |from, to| world.network().link(from, to).is_some_and(|link| link.cut);
    let all = world.machines().iter().map(Machine::id);
    all.filter(move |other| is_cut(id, *other) || is_cut(*other, id))
}
