//! Supposes that servers are back: they run, and none of their links is cut.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::command::LinkTargets;
use mini_raft_sim::cluster::{Command, Machine, Status, World};

use super::ballot::{Ballot, ballot};

/// Returns the commands that bring all servers back. There are none if nothing has failed.
pub fn repair_all(world: &World) -> Vec<Command> {
    let mut commands: Vec<Command> = world.machines().iter().filter_map(start).collect();
    if world.network().links().any(|(.., link)| link.cut) {
        commands.push(Command::Heal { link: None });
    }
    commands
}

/// Returns the election that a crashed, paused or cut off server would win once it is back, while the others stay as
/// they are. `None` if it is not away, or would lose.
pub fn win_once_back(world: &World, machine: &Machine) -> Option<Ballot> {
    let id = machine.id();
    let heals = cut_off_from(world, id).map(|other| Command::Heal {
        link: Some(LinkTargets { from: id.into(), to: other.into(), both: true }),
    });
    let commands: Vec<Command> = start(machine).into_iter().chain(heals).collect();
    let mut repaired = (!commands.is_empty()).then(|| world.clone())?;
    commands.iter().try_for_each(|command| repaired.command(command, &mut Vec::new())).ok()?;
    Some(ballot(&repaired, repaired.machine(id)?)).filter(|ballot| ballot.could_win)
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
