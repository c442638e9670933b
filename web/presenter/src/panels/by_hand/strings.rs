//! The texts of a run by hand. A move is known by its first command.

use mini_raft_core::raft::RoleName;
use mini_raft_core::sim::command::MessageFilter;
use mini_raft_core::sim::{Command, Machine, Target, World};
use mini_raft_course::moves::Refusal;
use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::logs::log_of;

use crate::account::commit::fate;
use crate::text::{capital, entry, listed, tally};

pub(crate) const ELECT: &str = "Make it the leader";
pub(crate) const LET_IT_RUN: &str = "Let it run";
pub(crate) const WOULD_LOSE: &str = "it would lose: see why";
pub(crate) const NO_LEADER: &str = "Only a leader adds entries. Click a server, and make it the leader.";
pub(crate) const NO_MOVE: &str = "That needs the timers and the heartbeats. Let it run first.";

pub(crate) fn name(first: &Command) -> String {
    match first {
        Command::Timeout { node } => format!("{node} leads"),
        Command::Request { to, .. } => format!("{to} adds"),
        Command::Delay { filter: MessageFilter { to: Some(to), .. }, .. } => format!("copy to {to}"),
        Command::Crash { node } => format!("{node} crashes"),
        Command::Restart { node } => format!("{node} restarts"),
        Command::Cut { .. } | Command::Partition { .. } => "cut".to_owned(),
        Command::Heal { .. } => "heal".to_owned(),
        _ => "it runs".to_owned(),
    }
}

pub(super) fn opening(world: &World, has_moves: bool) -> String {
    match world.leading() {
        _ if has_moves => "The run waits. Page Down plays the next move.".to_owned(),
        Some(leader) => format!(
            "{} leads term {}. Click a + in the logs to add or copy an entry.",
            leader.id(),
            leader.current_term()
        ),
        None => "Nothing happens until you say so. Click a server, and make it the leader.".to_owned(),
    }
}

pub(super) fn under_way(first: &Command) -> String {
    match first {
        Command::Timeout { node } => format!("{node} asks for votes."),
        Command::Request { to, .. } => format!("A client asks {to} for a change."),
        Command::Delay { filter: MessageFilter { from: Some(from), to: Some(to), .. }, .. } => {
            format!("{from} sends its entries to {to}, from where their logs agree.")
        }
        Command::Cut { .. } | Command::Partition { .. } => {
            "The network breaks, and nobody is told.".to_owned()
        }
        Command::Heal { .. } => "The network heals, but no message has crossed it yet.".to_owned(),
        _ => format!("{}.", name(first)),
    }
}

pub(super) fn result(first: &Command, world: &World) -> String {
    let subject = first.targets().pop().and_then(|target| world.machine(world.find(target).ok()?));
    match (first, subject) {
        (Command::Timeout { node }, Some(machine)) => {
            format!(
                "{node} wins term {}, and begins it with an entry of its own.",
                log_of(machine).last().term
            )
        }
        (
            Command::Delay { filter: MessageFilter { from: Some(Target::Node(from)), .. }, .. },
            Some(machine),
        ) if world.machine(*from).and_then(Machine::node).is_some_and(|it| it.role() != RoleName::Leader) => {
            format!("{} is in a later term, and refuses. So {from} steps down.", machine.id())
        }
        (Command::Request { .. } | Command::Delay { .. }, Some(machine)) => {
            entry::fate(&fate(world, machine.id(), log_of(machine).last()), world.machines().len())
        }
        _ if world.leader().is_some() => under_way(first),
        _ => {
            let winners = world.machines().iter().filter(|it| ballot(world, it).could_win);
            let winners =
                Some(listed(winners.map(|it| it.id().to_string()).collect())).filter(|it| !it.is_empty());
            match winners {
                Some(winners) => format!("{} {winners} could win an election now.", under_way(first)),
                None => format!("{} Nobody could win an election now.", under_way(first)),
            }
        }
    }
}

pub(crate) fn refusal(refusal: Refusal) -> String {
    match refusal {
        Refusal::Leads(node) => format!("{node} leads already."),
        Refusal::CannotWin(ballot) if ballot.votes.is_empty() => {
            format!("{} is down. Restart it first.", ballot.node)
        }
        Refusal::CannotWin(ballot) => tally::ballot(&ballot),
        Refusal::NotLeader(node) => format!("Only a leader adds entries, and {node} is none."),
        Refusal::NotReached(node) => format!("No leader reaches {node}."),
        Refusal::NothingToCopy => "The leader has nothing new for that place.".to_owned(),
        Refusal::Impossible(why) => format!("{}.", capital(why)),
        Refusal::TooLong => {
            "That does not succeed before a timer runs out. Take a smaller step, or let it run.".to_owned()
        }
    }
}
