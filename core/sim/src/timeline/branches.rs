//! Alternative versions of a run. Acting in the past begins a new branch, and the old future stays as another one.
//!
//! A branch is a journal that was cut and continued. Two branches are the same run up to the first step in which their
//! journals differ, and share their checkpoints until there. So there is no tree to maintain, and any branch can be
//! deleted.
//!
//! A *deed* is the commands that a person gives together. Undo and redo go deed by deed.

mod saved;
#[cfg(test)]
mod tests;

use std::ops::Range;

use mini_raft_protocol::time::Micros;

use super::Timeline;
use crate::checked_run::Deed;
use crate::cluster::{Command, Event};

/// Maximum number of branches, including the present one. Beyond it, the branch that was left longest ago is removed,
/// preferably one without a name.
const BRANCHES_MAX: usize = 12;

/// Identifies a branch while the run is open. Numbers are not reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BranchId(pub u32);

/// A branch: its number, name and origin.
#[derive(Clone, Debug, PartialEq)]
pub struct Branch {
    /// The branch's number.
    pub id: BranchId,
    /// The name that a person gave the branch.
    pub name: Option<String>,
    /// How the branch began.
    pub origin: Origin,
}

/// How a branch began.
#[derive(Clone, Debug, PartialEq)]
pub enum Origin {
    /// The branch is the run as it was opened.
    Opened,
    /// Somebody carried out commands in the past of another branch, which may have been deleted since.
    Did {
        /// The other branch.
        from: BranchId,
        /// What was done there to begin this branch.
        deed: Deed,
    },
    /// Somebody undid commands of another branch, or left out some of its steps.
    Undid {
        /// The other branch.
        from: BranchId,
        /// The commands that the new branch lacks.
        deed: Deed,
    },
}

/// The moment to which [`Branches::switch`] goes in another branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// The present moment, or the end of the branch if that is earlier.
    Now,
    /// The end of the branch.
    End,
}

/// All branches of a run, one of which is the present one.
///
/// As with [`Timeline`], the caller gets each event of the present branch once. When another branch becomes the present
/// one, which [`Branches::current`] shows, the caller does not get its past events again: it has kept them, or calls
/// [`Timeline::recall`].
#[derive(Clone, Debug)]
pub struct Branches {
    present: Timeline,
    current: Branch,
    /// The other branches, in the order in which they were left.
    aside: Vec<(Branch, Timeline)>,
    /// What can be redone, the next at the end: each undone deed, followed by the later deeds that went with it.
    undone: Vec<Vec<Deed>>,
    /// Whether undoing or redoing created the present branch.
    is_from_undo: bool,
    /// The branch that began when a step was last left out.
    left_out: Option<BranchId>,
    next_id: u32,
}

impl Branches {
    /// Creates the first branch of a run.
    pub fn new(present: Timeline) -> Branches {
        let current = Branch { id: BranchId(0), name: None, origin: Origin::Opened };
        Branches {
            present,
            current,
            aside: Vec::new(),
            undone: Vec::new(),
            is_from_undo: false,
            left_out: None,
            next_id: 1,
        }
    }

    /// The run of the present branch.
    pub fn timeline(&self) -> &Timeline {
        &self.present
    }

    /// The run of the present branch, for moving in time. To carry out commands, call [`Branches::act`] instead.
    pub fn timeline_mut(&mut self) -> &mut Timeline {
        &mut self.present
    }

    /// The present branch.
    pub fn current(&self) -> &Branch {
        &self.current
    }

    /// The other branches, in the order in which they were left, each at the moment where it was left.
    pub fn others(&self) -> impl Iterator<Item = (&Branch, &Timeline)> {
        self.aside.iter().map(|(branch, timeline)| (branch, timeline))
    }

    /// The run of another branch; `None` if no other branch has this number.
    pub fn other(&self, id: BranchId) -> Option<&Timeline> {
        self.others().find(|(branch, _)| branch.id == id).map(|(_, timeline)| timeline)
    }

    /// Carries out commands now, as one deed: either all of them take effect or none. If the present is not the end of
    /// the branch, the deed begins a new branch, and the old one keeps its future.
    ///
    /// # Errors
    /// Returns the reason if one of the commands is impossible. Then nothing changes.
    pub fn act(&mut self, commands: &[Command], events: &mut Vec<Event>) -> Result<(), String> {
        if !self.present.is_at_end() {
            return self.act_in(self.present.clone(), self.current.id, commands, events);
        }
        self.present.act(commands, events)?;
        self.undone.clear();
        Ok(())
    }

    /// Carries out commands at an earlier moment of a branch, even if the present has moved on. The deed begins a new
    /// branch. `past` is the run of `branch` at that moment.
    ///
    /// # Errors
    /// Returns the reason if one of the commands is impossible. Then nothing changes.
    pub fn act_in(
        &mut self,
        mut past: Timeline,
        branch: BranchId,
        commands: &[Command],
        events: &mut Vec<Event>,
    ) -> Result<(), String> {
        past.act(commands, events)?;
        if let Some(deed) = past.present().last_deed() {
            self.begin(past, Origin::Did { from: branch, deed });
        }
        self.undone.clear();
        Ok(())
    }

    /// Whether there is something to undo before the present moment.
    pub fn can_undo(&self) -> bool {
        self.present.present().last_deed().is_some() || self.branch_with_left_out_step().is_some()
    }

    /// Returns the branch from which this one differs by the step that was left out last. `None` if something was done
    /// since.
    fn branch_with_left_out_step(&self) -> Option<BranchId> {
        let Origin::Undid { from, deed } = &self.current.origin else { return None };
        let last = self.present.present().last_deed();
        let is_last = last.is_none_or(|last| last.place < deed.place);
        let can_return = self.left_out == Some(self.current.id) && is_last && self.other(*from).is_some();
        can_return.then_some(*from)
    }

    /// Whether something was undone and nothing done since.
    pub fn can_redo(&self) -> bool {
        !self.undone.is_empty()
    }

    /// Undoes the last deed: goes to just before it, in a branch without it. The branch with the deed stays. If a step
    /// was left out last, undoing restores it instead. Returns false if there is nothing to undo.
    pub fn undo(&mut self, events: &mut Vec<Event>) -> bool {
        if let Some(with_it) = self.branch_with_left_out_step() {
            return self.switch(with_it, Place::Now, events);
        }
        let Some(deed) = self.present.present().last_deed() else { return false };
        let undone = self.present.present().deeds_from(deed.place);
        // Avoid piling up branches: return to one that lacks the deed, or reuse the present one if only undoing made
        // it.
        match self.ancestor_without(&deed) {
            Some(id) => {
                let is_disposable = self.is_disposable();
                self.exchange(id, is_disposable);
                self.present.seek_before(deed.place, deed.at, events);
            }
            None if self.is_disposable() => {
                self.present.seek_before(deed.place, deed.at, events);
                self.present.give_up_future();
            }
            None => {
                let mut next = self.present.clone();
                next.seek_before(deed.place, deed.at, events);
                next.give_up_future();
                self.begin(next, Origin::Undid { from: self.current.id, deed });
                self.is_from_undo = true;
            }
        }
        self.undone.push(undone);
        true
    }

    /// Redoes the deed that was undone last, at its old moment, with the future that it had. Returns false if
    /// there is nothing to redo.
    pub fn redo(&mut self, events: &mut Vec<Event>) -> bool {
        let is_disposable = self.is_disposable();
        let deeds = self.undone.pop().unwrap_or_default();
        let Some(deed) = deeds.first().cloned() else { return false };
        let mut again = self.present.clone();
        if !deeds.iter().all(|deed| again.repeat(deed, events)) {
            self.undone.clear();
            return false;
        }
        // The later deeds only restore the future. The present is just after the first.
        if deeds.len() > 1 {
            again.seek_after(&deed, events);
        }
        // If a branch with exactly these steps exists, go there instead of making a second one.
        let known =
            self.others().find(|(_, other)| other.journal() == again.journal()).map(|(branch, _)| branch.id);
        match known {
            Some(id) => {
                self.exchange(id, is_disposable);
                self.present.seek_after(&deed, events);
            }
            None if is_disposable => self.present = again,
            None => {
                self.begin(again, Origin::Did { from: self.current.id, deed });
                self.is_from_undo = true;
            }
        }
        true
    }

    /// Begins a branch without one step of the journal, whether the scenario or a person took it, and goes to just
    /// before that step. The new branch has no later deeds of a person. The branch with the step stays. Returns false
    /// if there is no such step.
    pub fn leave_out(&mut self, position: usize, events: &mut Vec<Event>) -> bool {
        let Some((at, command)) = self.present.journal().get(position).cloned() else { return false };
        let mut next = self.present.clone();
        next.leave_out(position, at, events);
        let deed = Deed { place: position, at, commands: vec![command] };
        self.begin(next, Origin::Undid { from: self.current.id, deed });
        self.left_out = Some(self.current.id);
        self.undone.clear();
        true
    }

    /// Begins a branch without some future steps of the journal, and stays at the present moment. The branch with the
    /// steps stays. If the present branch has only just begun in this way, it loses these steps too, and no new branch
    /// begins. Returns false if there are no such steps.
    pub fn leave_out_later(&mut self, positions: Range<usize>) -> bool {
        let done = self.present.present().done();
        let Some(steps) = self.present.journal().get(positions.clone()) else { return false };
        if positions.start < done || steps.is_empty() {
            return false;
        }
        let left_out: Vec<Command> = steps.iter().map(|(_, command)| command.clone()).collect();
        let is_continued = self.branch_with_left_out_step().is_some() && self.present.is_at_end();
        if let Origin::Undid { deed, .. } = &mut self.current.origin
            && is_continued
        {
            deed.commands.extend(left_out);
            self.present.leave_out_later(positions);
            return true;
        }
        let mut next = self.present.clone();
        next.leave_out_later(positions);
        // Later deeds in the new branch come after this position.
        let deed = Deed { place: done, at: self.present.present().now(), commands: left_out };
        self.begin(next, Origin::Undid { from: self.current.id, deed });
        self.left_out = Some(self.current.id);
        self.undone.clear();
        true
    }

    /// Goes to another branch. Returns false if no other branch has this number.
    pub fn switch(&mut self, id: BranchId, moment: Place, events: &mut Vec<Event>) -> bool {
        let now = self.present.present().now();
        let drops_present = false;
        if !self.exchange(id, drops_present) {
            return false;
        }
        self.undone.clear();
        let end = self.present.end();
        self.present.seek(if moment == Place::Now { now.min(end) } else { end }, events);
        true
    }

    /// Renames a branch; `None` removes its name. Returns false if no branch has this number.
    pub fn rename(&mut self, id: BranchId, name: Option<String>) -> bool {
        let mut all = self.aside.iter_mut().map(|(branch, _)| branch).chain([&mut self.current]);
        let Some(branch) = all.find(|branch| branch.id == id) else { return false };
        branch.name = name;
        true
    }

    /// Deletes a branch. Returns false if no other branch has this number; the present branch cannot be deleted.
    pub fn delete(&mut self, id: BranchId) -> bool {
        let count = self.aside.len();
        self.aside.retain(|(branch, _)| branch.id != id);
        self.aside.len() < count
    }

    /// Whether the present branch is only an intermediate stage of undoing: nothing new was done in it, and it has no
    /// name.
    fn is_disposable(&self) -> bool {
        self.is_from_undo && !self.undone.is_empty() && self.current.name.is_none()
    }

    /// Searches the branches from which this one descends for the run as it was before the deed. Only the branch in
    /// whose past the deed was done may have later deeds: those of any other branch were undone or replaced.
    fn ancestor_without(&self, deed: &Deed) -> Option<BranchId> {
        if self.left_out == Some(self.current.id) {
            // The other branch has steps that are left out here.
            return None;
        }
        let mut origin = &self.current.origin;
        let before = &self.present.journal()[..deed.place];
        let with = &self.present.journal()[..deed.place + deed.commands.len()];
        // The loop ends: a branch never descends from itself or from a later one.
        while let Origin::Did { from, .. } | Origin::Undid { from, .. } = origin {
            let (branch, timeline) = self.others().find(|(branch, _)| branch.id == *from)?;
            let journal = timeline.journal();
            let lacks_it = journal.starts_with(before) && !journal.starts_with(with);
            let was_done_there = matches!(origin, Origin::Did { deed: first, .. } if first == deed);
            if lacks_it
                && timeline.end() >= deed.at
                && (was_done_there || timeline.present().deeds_from(deed.place).is_empty())
            {
                return Some(*from);
            }
            origin = &branch.origin;
        }
        None
    }

    /// Makes a new branch the present one.
    fn begin(&mut self, next: Timeline, origin: Origin) {
        let branch = Branch { id: BranchId(self.next_id), name: None, origin };
        self.next_id += 1;
        self.switch_to(next, branch);
        if self.aside.len() >= BRANCHES_MAX {
            let unnamed = self.aside.iter().position(|(branch, _)| branch.name.is_none());
            self.aside.remove(unnamed.unwrap_or(0));
        }
    }

    /// Makes another branch the present one. The old one is dropped if `drops` is true, and otherwise stays. Returns
    /// false if no other branch has this number.
    fn exchange(&mut self, id: BranchId, drops: bool) -> bool {
        let Some(position) = self.aside.iter().position(|(branch, _)| branch.id == id) else { return false };
        let (branch, timeline) = self.aside.remove(position);
        self.switch_to(timeline, branch);
        if drops {
            self.aside.pop();
        }
        true
    }

    fn switch_to(&mut self, next: Timeline, branch: Branch) {
        self.is_from_undo = false;
        let mut left = std::mem::replace(&mut self.present, next);
        left.thin_while_inactive();
        self.aside.push((std::mem::replace(&mut self.current, branch), left));
    }
}

/// The first difference between two branches.
#[derive(Clone, Debug, PartialEq)]
pub struct Parting<'a> {
    /// The time of the difference: before it, both branches are the same run.
    pub at: Micros,
    /// The command that only the other branch has at that time; `None` if only the first branch has one.
    pub did: Option<&'a Command>,
}

/// Returns the first difference of `other` from `one`; `None` if their journals are equal.
pub fn parting<'a>(one: &Timeline, other: &'a Timeline) -> Option<Parting<'a>> {
    let shared = one.journal().iter().zip(other.journal()).take_while(|(our, their)| our == their).count();
    let our_next = one.journal().get(shared);
    let their_next = other.journal().get(shared);
    let at = [our_next, their_next].into_iter().flatten().map(|(at, _)| *at).min()?;
    let did = match their_next {
        Some((their_at, command)) if *their_at == at => Some(command),
        _ => None,
    };
    Some(Parting { at, did })
}
