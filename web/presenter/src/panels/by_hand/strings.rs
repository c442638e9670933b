//! The texts of a run by hand. A move is known by its first command.

use mini_raft_core::raft::{NodeId, RoleName};
use mini_raft_core::sim::command::MessageFilter;
use mini_raft_core::sim::{Command, Machine, Target, World};
use mini_raft_course::moves::Refusal;
use mini_raft_course::what_if::ballot::{Ballot, LikelyVote, ballot};
use mini_raft_course::what_if::logs::{is_committed, log_of};
use mini_raft_course::what_if::risk::{Risk, risk};

use crate::text::{capital, listed, of_needed, plural};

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
        (Command::Request { .. } | Command::Delay { .. }, Some(machine)) => last_entry(world, machine),
        _ if world.leader().is_some() => under_way(first),
        _ => {
            let winners = world.machines().iter().filter(|it| ballot(world, it).could_win).map(Machine::id);
            let winners = Some(all(&winners.collect::<Vec<_>>())).filter(|names| !names.is_empty());
            format!(
                "{} {} could win an election now.",
                under_way(first),
                winners.as_deref().unwrap_or("Nobody")
            )
        }
    }
}

fn last_entry(world: &World, machine: &Machine) -> String {
    let (entry, servers) = (log_of(machine).last(), world.machines());
    let holders = servers.iter().filter(|it| log_of(it).holds(entry)).count();
    let fate = match risk(world, machine.id(), entry) {
        Risk::Rival(rival) => {
            format!(
                "{} could still replace it{}",
                rival.node,
                if rival.is_down { " once it is back" } else { "" }
            )
        }
        _ if is_committed(world, entry) => "it is committed".to_owned(),
        _ => "no leader of this run has committed it".to_owned(),
    };
    let servers = plural(servers.len() as u64, "server", "servers");
    format!("Entry {} of term {} is on {holders} of {servers}, and {fate}.", entry.index, entry.term)
}

pub(crate) fn refusal(refusal: Refusal) -> String {
    match refusal {
        Refusal::Leads(node) => format!("{node} leads already."),
        Refusal::CannotWin(ballot) if ballot.votes.is_empty() => {
            format!("{} is down. Restart it first.", ballot.node)
        }
        Refusal::CannotWin(ballot) => lost_election(&ballot),
        Refusal::NotLeader(node) => format!("Only a leader adds entries, and {node} is none."),
        Refusal::NotReached(node) => format!("No leader reaches {node}."),
        Refusal::NothingToCopy => "The leader has nothing new for that place.".to_owned(),
        Refusal::Impossible(why) => format!("{}.", capital(why)),
        Refusal::TooLong => {
            "That does not succeed before a timer runs out. Take a smaller step, or let it run.".to_owned()
        }
    }
}

/// By hand, no disk is lost and no vote withheld, so only its log makes a server refuse.
fn lost_election(ballot: &Ballot) -> String {
    let mut text =
        format!("{} would get {}.", ballot.node, of_needed(ballot.granted().len(), ballot.needed, "votes"));
    for (nodes, one, many) in [
        (
            ballot.refused().map(|(voter, _)| voter).collect(),
            "refuses: its log is more up-to-date",
            "refuse: their logs are more up-to-date",
        ),
        (ballot.voters(LikelyVote::Down), "is down", "are down"),
        (ballot.voters(LikelyVote::Unreachable), "is cut off from it", "are cut off from it"),
    ] {
        if !nodes.is_empty() {
            text += &format!(" {} {}.", all(&nodes), if nodes.len() == 1 { one } else { many });
        }
    }
    text
}

fn all(nodes: &[NodeId]) -> String {
    listed(nodes.iter().map(NodeId::to_string).collect())
}
