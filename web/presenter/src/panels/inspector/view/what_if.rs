//! Questions about possible events: whether a node could win an election, what it would lose in a crash, and whether an
//! entry can still be lost.

use mini_raft_course::what_if::ballot::ballot;
use mini_raft_course::what_if::risk::Risk;
use mini_raft_course::what_if::safety::{log_guarantees_hold, ruled_out_by};
use mini_raft_protocol::{Clause, EntryId, NodeId};
use mini_raft_sim::cluster::{Machine, World};

use super::Why;
use super::entry::{STAYS, why_no_guarantee};
use super::event::STABLE;
use crate::analysis::commit::{Commit, fate};
use crate::analysis::crash::crash_loss;
use crate::text;
use crate::text::what_if;

const UP_TO_DATE: Clause = Clause { section: "§5.4.1", rule: text::vote::RULE };

/// Answers whether this node could win an election now.
pub(super) fn could_win(world: &World, machine: &Machine) -> Why {
    let answer = why_unknown(world).unwrap_or_else(|| {
        text::sentences([what_if::ballot(&ballot(world, machine)), what_if::once_back(world, machine)])
    });
    what_if_question(what_if::could_win(machine.id()), answer, UP_TO_DATE)
}

/// Answers what this node would lose if it crashed now.
pub(super) fn would_lose(world: &World, machine: &Machine) -> Why {
    let question = format!("What would {} lose if it crashed now?", machine.id());
    what_if_question(question, what_if::crash_loss(&crash_loss(machine), log_guarantees_hold(world)), STABLE)
}

/// Answers whether this entry of a node's log can still be lost, or why it cannot. `None` if the answer about its
/// `commit` has said as much.
pub(super) fn can_be_lost(world: &World, node: NodeId, id: EntryId, commit: &Commit) -> Option<Why> {
    let answer = if let Some(why) = why_unknown(world) {
        why
    } else if ruled_out_by(world, id).is_some() {
        "Yes. Nothing can save it, whichever server is elected.".to_owned()
    } else {
        let fate = fate(world, node, id);
        let doubt = why_no_guarantee(world);
        match (&fate.risk, commit) {
            (Risk::Safe, Commit::Committed { .. }) if doubt.is_none() => {
                let answer = format!("{} This holds as long as no disk is lost.", text::entry::WHY_SAFE);
                return Some(what_if_question(
                    format!("Why can entry {} not be lost?", id.index),
                    answer,
                    UP_TO_DATE,
                ));
            }
            (Risk::NotGuaranteed, Commit::Committed { .. }) | (Risk::Hidden, Commit::Hidden) => return None,
            (Risk::NotGuaranteed | Risk::Undecided, _) => {
                let reason = doubt.unwrap_or("The servers disagree about the members.");
                text::sentences([&text::entry::risk(&fate), reason])
            }
            _ => text::entry::risk(&fate),
        }
    };
    Some(what_if_question(format!("Could entry {} still be lost?", id.index), answer, STAYS))
}

fn what_if_question(question: String, answer: String, rule: Clause) -> Why {
    Why { is_what_if: true, ..Why::new(question, answer, rule) }
}

/// Says why there is no answer to a question that depends on all logs.
fn why_unknown(world: &World) -> Option<String> {
    let untracked = world.machines().iter().find(|machine| machine.is_untracked())?;
    Some(format!("That is unknown, because the page has lost track of the log of {}.", untracked.id()))
}
