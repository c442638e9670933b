//! Divides the condition of a task into parts, and finds out how each stands.

use std::ops::Range;

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::World;
use mini_raft_sim::scenario::Check;
use serde_json::json;

use super::begin_run::RunOf;
use super::out_of_reach::{Obstacle, obstacle};
use super::{Attempt, Page};

/// How far advice looks ahead: enough for an election and a client's second try.
const LOOK_AHEAD: Micros = Micros::from_millis(1_500);
const LOOK_AHEAD_STEP: Micros = Micros::from_millis(50);

/// A part of a condition. All parts together are the condition.
#[derive(Clone, Debug)]
pub struct Requirement<'c> {
    /// What must be true.
    pub check: &'c Check,
    /// Whether it counts only after the parts before it.
    pub is_later: bool,
    /// Whether it must stay true during the next parts.
    pub is_guard: bool,
    /// Its place in the condition.
    path: Vec<usize>,
    /// The places of the guards during which it must come true.
    guards: Vec<Vec<usize>>,
}

/// How a part stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// It is true, and counts.
    Done,
    /// It has never been true.
    Open,
    /// It has been true, but that does not count now.
    WasTrue,
    /// It forbids something that has happened.
    Broken,
    /// It can no longer come true.
    OutOfReach(Obstacle),
}

impl Status {
    /// Whether the task is lost with it.
    pub fn is_failed(self) -> bool {
        matches!(self, Status::Broken | Status::OutOfReach(_))
    }
}

impl Requirement<'_> {
    /// Since when it is true in the run of its task, if it is.
    pub fn true_since(&self, run: &Run) -> Option<Micros> {
        run.judges().first()?.true_since(&self.path)
    }

    /// Whether it forbids something that cannot be undone. Within `while`, everything gets another chance.
    pub fn is_ban(&self) -> bool {
        !self.is_guard
            && self.guards.is_empty()
            && matches!(self.check, Check::Not(banned) if stays_true(banned))
    }
}

impl Attempt {
    /// The parts of the current task, and how each stands in the lesson's run. Empty on other pages.
    pub fn checklist(&self, run: &Run) -> Vec<(Requirement<'_>, Status)> {
        match self.page() {
            Page::Task(task) if self.state.run_of == RunOf::Task(task) => {
                checklist(&self.lesson.tasks[task].when, run)
            }
            _ => Vec::new(),
        }
    }

    /// Whether these parts of the [`Attempt::checklist`] are soon done if the student only plays on, and no part fails.
    pub fn is_waiting_enough(&self, run: &Run, parts: Range<usize>) -> bool {
        let mut future = run.clone();
        let mut events = Vec::new();
        while future.now() < run.now() + LOOK_AHEAD {
            future.run_until(future.now() + LOOK_AHEAD_STEP, &mut events);
            events.clear();
            let list = self.checklist(&future);
            if list.iter().any(|(_, status)| status.is_failed()) {
                return false;
            }
            if let Some(awaited) = list.get(parts.clone())
                && awaited.iter().all(|(_, status)| *status == Status::Done)
            {
                return true;
            }
        }
        false
    }
}

/// Returns the parts of a condition: what `all`, `then` and `while` consist of. Bans come last.
pub(crate) fn requirements(check: &Check) -> Vec<Requirement<'_>> {
    let mut parts = Vec::new();
    let whole = Requirement { check, is_later: false, is_guard: false, path: Vec::new(), guards: Vec::new() };
    divide(whole, &mut parts);
    let (bans, mut parts): (Vec<_>, Vec<_>) = parts.into_iter().partition(Requirement::is_ban);
    parts.extend(bans);
    parts
}

/// Returns the checks for the judges of a task: its condition, and each part alone. Those tell what came too early.
pub(super) fn checks(when: &Check) -> Vec<Check> {
    [when].into_iter().chain(requirements(when).iter().map(|part| part.check)).cloned().collect()
}

/// Returns how each part stands in a run that has the judges of [`checks`].
///
/// The judge of the whole condition knows whether a part counts now. The judge of the part alone knows whether it has
/// ever been true, perhaps too early.
pub(super) fn checklist<'c>(when: &'c Check, run: &Run) -> Vec<(Requirement<'c>, Status)> {
    let Some((whole, judges_of_parts)) = run.judges().split_first() else { return Vec::new() };
    let holds = |path: &[usize]| whole.true_since(path).is_some();
    let mut list: Vec<(Requirement<'c>, Status)> = Vec::new();
    let parts = requirements(when);
    let mut bans = Vec::new();
    for part in &parts {
        if let Check::Not(banned) = part.check
            && part.is_ban()
            && !part.is_later
        {
            bans.push(&**banned);
        }
    }
    for (part, alone) in parts.into_iter().zip(judges_of_parts) {
        let has_its_turn = !part.is_later || list.iter().all(|(_, status)| *status == Status::Done);
        let is_true = holds(&part.path) || (has_its_turn && is_cut_for(part.check, run.world()));
        let counts = is_true && part.guards.iter().all(|guard| holds(guard));
        // A condition may ask for the same event twice. An event that counts for an earlier part was not too early.
        let was_true = alone.met_at().is_some()
            && !list.iter().any(|(earlier, _)| {
                are_events_of_same_kind(earlier.check, part.check)
                    && whole.true_since(&earlier.path) == alone.met_at()
            });
        let status = if whole.met_at().is_some() || counts {
            Status::Done
        } else if part.is_ban() {
            // In a sequence, a ban may not have begun yet. So ask about the check inside its `not`.
            let banned = [&part.path[..], &[0]].concat();
            if holds(&banned) { Status::Broken } else { Status::Open }
        } else if let Some(obstacle) = obstacle(part.check, &bans, run.world()) {
            Status::OutOfReach(obstacle)
        } else if was_true {
            Status::WasTrue
        } else {
            Status::Open
        };
        list.push((part, status));
    }
    list
}

/// Whether a check waits for any message to be lost at a cut link, and such a link is cut. The student has then done
/// all that it asks for, even while time stands still.
fn is_cut_for(check: &Check, world: &World) -> bool {
    let Check::Event(event) = check else { return false };
    let loss_on = |from: NodeId, to: NodeId| json!({"ev": "drop", "why": "cut", "from": from, "to": to});
    event.ev() == "drop"
        && world.network().links().any(|(from, to, link)| link.cut && event.matches(&loss_on(from, to)))
}

fn are_events_of_same_kind(one: &Check, other: &Check) -> bool {
    matches!((one, other), (Check::Event(one), Check::Event(other)) if one.ev() == other.ev())
}

/// Adds the smallest parts of a requirement to `parts`, in their order.
fn divide<'c>(whole: Requirement<'c>, parts: &mut Vec<Requirement<'c>>) {
    match whole.check {
        Check::All(list) | Check::Then(list) => {
            for (position, check) in list.iter().enumerate() {
                divide(part_of(&whole, position, check), parts);
            }
        }
        Check::While { guard, check } => {
            let guard = part_of(&whole, 0, guard);
            let mut within = part_of(&whole, 1, check);
            within.guards.push(guard.path.clone());
            divide(Requirement { is_guard: true, ..guard }, parts);
            divide(within, parts);
        }
        _ => parts.push(whole),
    }
}

/// Returns the requirement for the check at this position within `whole`.
fn part_of<'c>(whole: &Requirement<'c>, position: usize, check: &'c Check) -> Requirement<'c> {
    let is_sequence = !matches!(whole.check, Check::All(_));
    let is_later = if position == 0 { whole.is_later } else { is_sequence };
    let path = [&whole.path[..], &[position]].concat();
    Requirement { check, is_later, path, ..whole.clone() }
}

/// Whether a check is true for ever once it has been.
fn stays_true(check: &Check) -> bool {
    match check {
        Check::Event(_) | Check::Passed(_) | Check::Then(_) | Check::While { .. } => true,
        Check::All(list) | Check::Any(list) => list.iter().all(stays_true),
        _ => false,
    }
}
