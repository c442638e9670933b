//! Supposes that servers are back: they run, and none of their links is cut.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::command::LinkTargets;
use mini_raft_sim::cluster::{Command, Machine, Status, World};
use mini_raft_sim::servers::reaches_majority;

use super::ballot::{Ballot, ballot};

/// Returns the commands that bring all servers back. There are none if nothing has failed.
pub fn repair_all(world: &World) -> Vec<Command> {
    let mut commands: Vec<Command> = world.machines().iter().filter_map(start).collect();
    if world.network().links().any(|(.., link)| link.cut) {
        commands.push(Command::Heal { link: None });
    }
    commands
}

/// What must be back before a server could win.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Back {
    /// Only links that are cut. The server and enough of its voters run.
    Links,
    /// Only the server itself, which is crashed or paused, with its own links.
    Itself,
    /// Some of its voters, and perhaps the server too.
    All,
}

/// Returns the election that a server would win after a repair. `None` if it could win now, or if no repair helps.
pub fn win_once_back(world: &World, machine: &Machine) -> Option<(Back, Ballot)> {
    if ballot(world, machine).could_win {
        return None;
    }
    let id = machine.id();
    let mut own_repairs: Vec<Command> = start(machine).into_iter().collect();
    if machine.status() != Status::Running || !reaches_majority(world, id) {
        for other in cut_off_from(world, id) {
            let link = LinkTargets { from: id.into(), to: other.into(), both: true };
            own_repairs.push(Command::Heal { link: Some(link) });
        }
    }
    if let Some(ballot) = win_after(world, id, &own_repairs) {
        let back = if machine.status() == Status::Running { Back::Links } else { Back::Itself };
        return Some((back, ballot));
    }
    if let Some(ballot) = win_after(world, id, &[Command::Heal { link: None }]) {
        return Some((Back::Links, ballot));
    }
    let ballot = win_after(world, id, &repair_all(world))?;
    Some((Back::All, ballot))
}

/// Returns the election that a server would win after these repairs. `None` if there are none, or if it would lose.
fn win_after(world: &World, id: NodeId, repairs: &[Command]) -> Option<Ballot> {
    if repairs.is_empty() {
        return None;
    }
    let mut repaired = world.clone();
    for command in repairs {
        repaired.command(command, &mut Vec::new()).ok()?;
    }
    let ballot = ballot(&repaired, repaired.machine(id)?);
    ballot.could_win.then_some(ballot)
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
