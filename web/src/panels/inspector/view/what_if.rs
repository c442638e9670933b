//! Questions about possible events: whether a node could win an election, what it would lose in a crash, and whether an
//! entry can still be lost.

use mini_raft_core::raft::{Clause, EntryId, Index, NodeId};
use mini_raft_core::sim::{Machine, World};
use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::logs::log_of;
use mini_raft_course::what_if::safety::safe_up_to;

use super::Why;
use super::event::STABLE;
use crate::model::what_if::crash::crash_loss;
use crate::model::what_if::rival::rival;
use crate::model::what_if::strings;

const UP_TO_DATE: Clause = Clause {
    section: "§5.4.1",
    rule: "A candidate must get a majority, and a voter denies its vote if its own log is more up-to-date.",
};
const COMPLETE: Clause = Clause {
    section: "§5.4.3",
    rule: "What is committed is in the log of the leaders of all later terms (Leader Completeness).",
};

/// Answers whether this node could win an election now.
pub(super) fn could_win(world: &World, machine: &Machine) -> Why {
    Why::new(strings::could_win(machine.id()), strings::ballot(&ballot(world, machine)), UP_TO_DATE)
}

/// Answers what this node would lose if it crashed now.
pub(super) fn would_lose(machine: &Machine) -> Why {
    let question = format!("What would {} lose if it crashed now?", machine.id());
    Why::new(question, strings::crash_loss(&crash_loss(machine)), STABLE)
}

/// Answers whether this entry of a node's log can still be lost.
pub(super) fn can_be_lost(world: &World, node: NodeId, index: Index) -> Why {
    let safe = safe_up_to(world).get(node.0 as usize).copied().unwrap_or(Index::ZERO);
    let term = world.machine(node).and_then(|machine| log_of(machine).term_at(index));
    let rival = term.and_then(|term| rival(world, EntryId { term, index }));
    let answer = strings::safe(index <= safe, !world.setup().without.is_empty(), rival.as_ref());
    Why::new(format!("Could entry {index} still be lost?"), answer, COMPLETE)
}
