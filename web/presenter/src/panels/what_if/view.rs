//! The overlays of *What if …*: which nodes could win an election now, which entries are safe whatever fails, and what
//! each node would lose in a crash. All are pure functions of the present state of a world.

use mini_raft_course::what_if::ballot::{Eligibility, ballot};
use mini_raft_course::what_if::repair::{Back, win_once_back};
use mini_raft_course::what_if::safety::{log_guarantees_hold, safe_up_to};
use mini_raft_sim::cluster::{Machine, World};

use super::strings;
use crate::analysis::crash::crash_loss;
use crate::text::clauses;

/// The choice of the overlays that are shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Overlays([bool; 3]);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Overlay {
    /// Who could win an election.
    Elections,
    /// Which entries are safe.
    Entries,
    /// What a crash would lose.
    Crashes,
}

/// The content of the overlays. Overlays that are switched off have none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WhatIfView {
    /// The note at each node.
    pub nodes: Vec<NodeNote>,
    /// The last safe index in the log of each node.
    pub safe: Vec<u64>,
}

/// The overlays' note at a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeNote {
    /// Whether the node could win an election.
    pub chance: Option<Chance>,
    /// What the node would lose in a crash.
    pub loss: Option<LossNote>,
}

/// Whether a node could win an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chance {
    /// The node leads already.
    Leads,
    /// The node could win.
    Yes,
    /// The node could win after a repair.
    OnceBack(Back),
    /// The node could not win.
    No,
}

/// What a node would lose in a crash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LossNote {
    /// Whether the node would lose anything.
    pub any: bool,
    /// The loss, in a few words.
    pub words: String,
}

impl Overlay {
    /// All overlays, in their order on the page.
    pub const ALL: [Overlay; 3] = [Overlay::Elections, Overlay::Entries, Overlay::Crashes];

    /// Returns the overlay's letter, in upper case as in storage. In lower case, it is the overlay's key.
    pub fn letter(self) -> char {
        match self {
            Overlay::Elections => 'V',
            Overlay::Entries => 'F',
            Overlay::Crashes => 'X',
        }
    }
}

impl Overlays {
    /// Returns whether this overlay is shown.
    pub fn shows(self, overlay: Overlay) -> bool {
        self.0[overlay as usize]
    }

    /// Returns this choice with one overlay switched on or off.
    pub fn toggled(mut self, overlay: Overlay) -> Overlays {
        self.0[overlay as usize] ^= true;
        self
    }

    /// Returns the letters of the shown overlays.
    pub fn letters(self) -> String {
        Overlay::ALL.into_iter().filter(|overlay| self.shows(*overlay)).map(Overlay::letter).collect()
    }

    /// Returns the overlays with these letters. Other letters are ignored.
    pub fn of_letters(letters: &str) -> Overlays {
        Overlays(Overlay::ALL.map(|overlay| letters.contains(overlay.letter())))
    }
}

impl NodeNote {
    /// Returns the text that is added to the node's accessible name.
    pub fn spoken(&self) -> String {
        let chance = self.chance.filter(|chance| *chance != Chance::Leads).map(strings::chance);
        let loss = self.loss.as_ref().filter(|loss| loss.any).map(|loss| loss.words.as_str());
        // The empty part stands for the name.
        clauses([""].into_iter().chain(chance).chain(loss))
    }
}

impl Chance {
    /// Returns the value of `data-could-win`, which is about the present moment.
    pub fn name(self) -> &'static str {
        match self {
            Chance::Leads => "leads",
            Chance::Yes => "yes",
            Chance::OnceBack(_) | Chance::No => "no",
        }
    }
}

/// Builds the content of these overlays for a world.
pub fn what_if_view(world: &World, overlays: Overlays) -> WhatIfView {
    // An unknown log looks empty, which would give false verdicts on the other servers too.
    let has_unknown_log = world.machines().iter().any(Machine::is_untracked);
    let overlays = if has_unknown_log { Overlays::default() } else { overlays };
    let nodes = world.machines().iter().map(|machine| NodeNote {
        chance: overlays.shows(Overlay::Elections).then(|| chance(world, machine)),
        loss: overlays.shows(Overlay::Crashes).then(|| loss_note(machine)),
    });
    WhatIfView {
        nodes: nodes.collect(),
        safe: if overlays.shows(Overlay::Entries) { last_safe_indexes(world) } else { Vec::new() },
    }
}

fn last_safe_indexes(world: &World) -> Vec<u64> {
    if !log_guarantees_hold(world) {
        return vec![0; world.machines().len()];
    }
    safe_up_to(world).into_iter().map(|index| index.0).collect()
}

fn chance(world: &World, machine: &Machine) -> Chance {
    let ballot = ballot(world, machine);
    if ballot.standing == Eligibility::Leads {
        Chance::Leads
    } else if ballot.could_win {
        Chance::Yes
    } else if let Some((back, _ballot)) = win_once_back(world, machine) {
        Chance::OnceBack(back)
    } else {
        Chance::No
    }
}

fn loss_note(machine: &Machine) -> LossNote {
    let loss = crash_loss(machine);
    LossNote { any: !loss.is_empty(), words: strings::loss_note(machine.node(), &loss) }
}

#[cfg(test)]
mod tests;
