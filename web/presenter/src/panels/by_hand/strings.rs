//! The names of the moves, and why one is refused.

use mini_raft_core::raft::Rule;
use mini_raft_core::sim::Command;
use mini_raft_core::sim::command::MessageFilter;
use mini_raft_core::sim::event::MessageKind;
use mini_raft_course::moves::Refusal;

use super::made::Made;
use crate::text::{capital, tally};

pub(crate) const ELECT: &str = "Make it the leader";
pub(crate) const HEARTBEAT: &str = "Heartbeat";
pub(crate) const ASK_AGAIN: &str = "Ask again here";
pub(crate) const LET_IT_RUN: &str = "Let it run";
pub(crate) const WOULD_LOSE: &str = "it would lose: see why";
pub(crate) const NO_LEADER: &str = "Nobody leads. Choose the server to ask, or make one the leader.";
pub(crate) const NO_MOVE: &str = "That is no move of a run by hand. Let it run first.";

pub(crate) const REPLACED: &str = "This move replaces the later ones. Undo brings them back.";
pub(crate) const TOO_LATE: &str =
    "a link could not replay so long a run by hand; go back to an earlier moment first";

/// `is_shorter` says whether moves are gone.
pub(crate) fn rule_switched(rule: Rule, is_back: bool, is_shorter: bool) -> String {
    let switched = match is_back {
        true => format!("This rule holds again: {}", rule.about()),
        false => left_out(rule),
    };
    match is_shorter {
        true => format!("{switched} The lecture ends before the first move in which that matters."),
        false => switched,
    }
}

pub(crate) fn left_out(rule: Rule) -> String {
    format!("This lecture leaves out a rule: {}", rule.about())
}

pub(crate) fn name(made: Made) -> String {
    match made {
        Made::Elect(node) => format!("{node} leads"),
        Made::Append(to) => format!("{to} adds"),
        Made::Copy { to, .. } => format!("copy to {to}"),
        Made::TimeOut(node) => format!("{node} times out"),
        Made::Heartbeat(node) => format!("{node} sends"),
        Made::Ask(Command::Request { client, .. }) => format!("{client} sends"),
        Made::Deliver(MessageFilter { kind, from, to, .. }) => match (from, to) {
            (Some(from), Some(to)) if kind.is_some_and(is_answer) => format!("{from} answers {to}"),
            (Some(from), Some(to)) => format!("{from} asks {to}"),
            (Some(from), None) => format!("{from} answers a client"),
            (None, Some(to)) => format!("a client asks {to}"),
            (None, None) => "deliver".to_owned(),
        },
        Made::Lose(_) => "lose".to_owned(),
        Made::Duplicate(_) => "duplicate".to_owned(),
        Made::DeliverAll => "all delivered".to_owned(),
        Made::Resume => "by hand".to_owned(),
        Made::Fault(Command::Crash { node }) => format!("{node} crashes"),
        Made::Fault(Command::Restart { node }) => format!("{node} restarts"),
        Made::Fault(Command::Resume { node }) => format!("{node} resumes"),
        Made::Fault(Command::Cut { .. } | Command::Partition { .. }) => "cut".to_owned(),
        Made::Fault(Command::Heal { .. }) => "heal".to_owned(),
        Made::LetRun | Made::Ask(_) | Made::Fault(_) => "it runs".to_owned(),
    }
}

fn is_answer(kind: MessageKind) -> bool {
    use MessageKind::{AppendEntriesReply, InstallSnapshotReply, ReadIndexReply, RequestVoteReply};
    matches!(kind, RequestVoteReply | AppendEntriesReply | InstallSnapshotReply | ReadIndexReply)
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
        Refusal::NotWaiting => "No such message waits.".to_owned(),
        Refusal::Impossible(why) => format!("{}.", capital(why)),
        Refusal::TooLong => "That is too much for one move. Take a smaller step, or let it run.".to_owned(),
    }
}
