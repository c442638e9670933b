//! Supposes that faults are repaired: servers run again, and links that are cut heal.

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Command, Machine, Status, World};

use super::ballot::{Ballot, ballot};

/// Returns the commands that bring all servers back. There are none if nothing has failed.
pub fn repair_all(world: &World) -> Vec<Command> {
    world.machines().iter().filter_map(start).chain(heal(world)).collect()
}

/// What must be back before a server could win.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Back {
    /// Only links that are cut. The server and enough of its voters run.
    Links,
    /// Only the server itself, which is crashed or paused.
    Itself,
    /// The server itself, and links that are cut.
    ItselfAndLinks,
    /// Some of its voters, and perhaps the server too.
    Servers,
    /// Those servers, and links that are cut.
    ServersAndLinks,
}

/// Returns the election that a server would win after the smallest of these repairs. `None` if it could win now, or if
/// no repair helps.
pub fn win_once_back(world: &World, machine: &Machine) -> Option<(Back, Ballot)> {
    if ballot(world, machine).could_win {
        return None;
    }
    let links = heal(world);
    let itself = start(machine);
    let servers: Vec<Command> = world.machines().iter().filter_map(start).collect();
    let repairs: [(Back, [&[Command]; 2]); 5] = [
        (Back::Links, [links.as_slice(), &[]]),
        (Back::Itself, [itself.as_slice(), &[]]),
        (Back::ItselfAndLinks, [itself.as_slice(), links.as_slice()]),
        (Back::Servers, [&servers, &[]]),
        (Back::ServersAndLinks, [&servers, links.as_slice()]),
    ];
    let mut tried = vec![Vec::new()];
    for (back, commands) in repairs {
        let commands = commands.concat();
        // Each try copies the world, and most of them are the same if little has failed.
        if tried.contains(&commands) {
            continue;
        }
        if let Some(ballot) = win_after(world, machine.id(), &commands) {
            return Some((back, ballot));
        }
        tried.push(commands);
    }
    None
}

/// Returns the election that a server would win after these repairs. `None` if it would lose.
fn win_after(world: &World, id: NodeId, repairs: &[Command]) -> Option<Ballot> {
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

fn heal(world: &World) -> Option<Command> {
    let has_cut = world.network().links().any(|(.., link)| link.cut);
    has_cut.then_some(Command::Heal { link: None })
}
