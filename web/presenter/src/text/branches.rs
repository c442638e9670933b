//! Texts about branches, the timeline, undo and redo.

use mini_raft_core::sim::Command;
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{Branch, BranchId, Branches, Origin};

use super::{command, moment};
use crate::model::Names;
use crate::msg::Direction;

/// Notice after an action at a past moment, which starts a new branch.
pub const BEGUN: &str = "A new branch begins here. The old future is kept, and you can return to it.";

/// Notice after an action at a moment when the scenario has later steps.
pub const GOES_ON: &str = "The scenario goes on here.";

/// Says how many steps the scenario still has, and describes the first of them.
pub fn steps_follow(count: usize, (at, first): &(Micros, Command)) -> String {
    let (moment, step) = (moment(*at), command(first));
    match count {
        1 => format!("It has 1 more step, the next at {moment}: {step}."),
        _ => format!("It has {} more steps, the next at {moment}: {step}.", super::count(count as u64)),
    }
}

/// Label of the button that removes the scenario's later steps and keeps the run.
pub const GO_ON_ALONE: &str = "Go on without them";

/// Notice when another run replaces one that the user changed.
pub const KEPT: &str = "The run that you changed is kept.";

/// Label of the button that returns to that run.
pub const RETURN: &str = "Return to it";

/// Notice after an undo.
pub const UNDONE: &str = "Undone.";

/// Notice after a redo.
pub const REDONE: &str = "Done again.";

/// The reason why undo is refused.
pub const NOTHING_TO_UNDO: &str = "nothing was done before this moment";

/// The reason why redo is refused.
pub const NOTHING_TO_REDO: &str = "there is nothing to redo: the last action was not an undo";

/// Returns the reason why the page cannot go to the next or previous event.
pub fn no_such_event(direction: Direction) -> &'static str {
    match direction {
        Direction::Next => "no such event happens in the next 20 seconds",
        Direction::Previous => "the page remembers no such event before this one",
    }
}

/// Returns the name of a branch. Without a name from the user, it describes the commands with which the branch began.
pub fn name(branch: &Branch) -> String {
    if let Some(name) = &branch.name {
        return name.clone();
    }
    let done = |commands: &[Command]| match commands {
        [] => String::new(),
        [one] => command(one),
        [first, rest @ ..] => format!("{} and {} more", command(first), rest.len()),
    };
    match &branch.origin {
        Origin::Opened => "first run".to_owned(),
        Origin::Did { deed, .. } => done(&deed.commands),
        Origin::Undid { deed, .. } => format!("without: {}", done(&deed.commands)),
    }
}

/// Returns all branches with their names, the oldest first. Equal names get a number, so that each name is unique.
pub fn names(branches: &Branches) -> Vec<(BranchId, String)> {
    let mut all: Vec<&Branch> =
        branches.others().map(|(branch, _)| branch).chain([branches.current()]).collect();
    // Sorts by a `u64` share their code in the page.
    all.sort_by_cached_key(|branch| u64::from(branch.id.0));
    let mut names: Vec<(BranchId, String)> = Vec::new();
    for branch in all {
        let plain = name(branch);
        let mut name = plain.clone();
        let mut number = 2;
        while names.iter().any(|(_, other)| *other == name) {
            name = format!("{plain} ({number})");
            number += 1;
        }
        names.push((branch.id, name));
    }
    names
}

/// Describes a moment of the run for screen readers: the time and the leader.
pub fn time_and_leader(at_us: u64, leader: Option<(u32, u64)>, names: &Names) -> String {
    let moment = moment(Micros(at_us));
    match leader {
        Some((node, term)) => format!("{moment}, {} leads term {term}", names.node(node)),
        None => format!("{moment}, no leader"),
    }
}
