//! Saves all branches of a run as text, and restores them by playing their journals again.
//!
//! Only the page uses this, so it is hidden from the documentation: the methods and the text are not promised, and any
//! version may change them.

use mini_raft_protocol::time::Micros;
use serde::{Deserialize, Serialize};

use super::{Branch, BranchId, Branches, Origin};
use crate::checked_run::{Deed, Run, StepOrigin};
use crate::cluster::{Command, Event, Setup};
use crate::json;
use crate::scenario::read::Bounds;
use crate::scenario::{Scenario, Step, fields, limits, read_step};
use crate::timeline::Timeline;

#[derive(Serialize, Deserialize)]
struct SavedBranches {
    current: SavedBranch,
    aside: Vec<SavedBranch>,
    undone: Vec<Vec<SavedAction>>,
    is_from_undo: bool,
    left_out: Option<u32>,
    next_id: u32,
}

#[derive(Serialize, Deserialize)]
struct SavedBranch {
    id: u32,
    name: Option<String>,
    origin: SavedOrigin,
    /// The time in microseconds, the command and the origin of each step.
    steps: Vec<(u64, SavedCommand, StepOrigin)>,
    present: SavedPosition,
    end: SavedPosition,
}

#[derive(Serialize, Deserialize)]
enum SavedOrigin {
    Opened,
    Did(u32, SavedAction),
    Undid(u32, SavedAction),
}

#[derive(Serialize, Deserialize)]
struct SavedAction {
    place: usize,
    at_us: u64,
    commands: Vec<SavedCommand>,
}

/// The time alone is not exact: a person can stop between two events of one moment.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct SavedPosition {
    at_us: u64,
    items: u64,
}

/// A command as a step of a scenario at time 0. Each is read alone, because a run may have more steps and last longer
/// than a scenario. No settings apply to it: its own run has accepted it.
#[derive(Serialize, Deserialize)]
struct SavedCommand(String);

impl Branches {
    /// Returns the text from which [`Branches::restore`] makes the same branches. It is for keeping a run for a short
    /// time: another version may be unable to read it.
    #[doc(hidden)] // For the page only; not promised.
    pub fn save(&self) -> String {
        json::text(&SavedBranches {
            current: SavedBranch::of(&self.current, &self.present),
            aside: self.others().map(|(branch, timeline)| SavedBranch::of(branch, timeline)).collect(),
            undone: self.undone.iter().map(|deeds| deeds.iter().map(SavedAction::of).collect()).collect(),
            is_from_undo: self.is_from_undo,
            left_out: self.left_out.map(|id| id.0),
            next_id: self.next_id,
        })
    }

    /// Returns the branches that [`Branches::save`] has saved of a run with this setup, watched by the judges of this
    /// run. Returns `None` if the text is something else.
    ///
    /// Calls `played` with each event of each branch. The present branch ends early after `events_max` events, and the
    /// others share as many. A branch that ends early keeps its later steps.
    #[doc(hidden)] // For the page only; not promised.
    pub fn restore(
        &self,
        setup: &Setup,
        text: &str,
        events_max: u64,
        mut played: impl FnMut(BranchId, &Event),
    ) -> Option<Branches> {
        let saved: SavedBranches = serde_json::from_str(text).ok()?;
        let start = &self.present.old[0];
        let (current, present) = saved.current.play(start, setup, events_max, &mut played)?;
        let mut aside = Vec::new();
        for other in &saved.aside {
            let share = events_max / saved.aside.len() as u64;
            let (branch, mut timeline) = other.play(start, setup, share, &mut played)?;
            timeline.thin_while_inactive();
            aside.push((branch, timeline));
        }
        Some(Branches {
            present,
            current,
            aside,
            undone: saved
                .undone
                .iter()
                .map(|deeds| deeds.iter().map(SavedAction::read).collect())
                .collect::<Option<_>>()?,
            is_from_undo: saved.is_from_undo,
            left_out: saved.left_out.map(BranchId),
            next_id: saved.next_id,
        })
    }
}

impl SavedBranch {
    fn of(branch: &Branch, timeline: &Timeline) -> SavedBranch {
        let run = timeline.present();
        let steps = run.steps().iter().zip(run.origins());
        SavedBranch {
            id: branch.id.0,
            name: branch.name.clone(),
            origin: match &branch.origin {
                Origin::Opened => SavedOrigin::Opened,
                Origin::Did { from, deed } => SavedOrigin::Did(from.0, SavedAction::of(deed)),
                Origin::Undid { from, deed } => SavedOrigin::Undid(from.0, SavedAction::of(deed)),
            },
            steps: steps.map(|((at, command), origin)| (at.0, SavedCommand::of(command), *origin)).collect(),
            present: SavedPosition { at_us: run.now().0, items: run.items() },
            end: SavedPosition { at_us: timeline.end.at.0, items: timeline.end.items },
        }
    }

    /// Plays the branch to its end, and goes back to its present.
    fn play(
        &self,
        start: &Run,
        setup: &Setup,
        events_max: u64,
        played: &mut impl FnMut(BranchId, &Event),
    ) -> Option<(Branch, Timeline)> {
        let origin = match &self.origin {
            SavedOrigin::Opened => Origin::Opened,
            SavedOrigin::Did(from, deed) => Origin::Did { from: BranchId(*from), deed: deed.read()? },
            SavedOrigin::Undid(from, deed) => Origin::Undid { from: BranchId(*from), deed: deed.read()? },
        };
        let id = BranchId(self.id);
        let mut steps = Vec::new();
        for (at, command, origin) in &self.steps {
            steps.push(((Micros(*at), command.read()?), *origin));
        }
        let mut events = Vec::new();
        let mut timeline = Timeline::of_run(start.restarted(setup.clone(), steps, &mut events));
        for event in &events {
            played(id, event);
        }
        self.end.reach(&mut timeline, events_max, |event| played(id, event));
        let checkpoint = timeline.last_checkpoint(|run| run.items() <= self.present.items);
        timeline.present = Run::clone(checkpoint).with_steps_of(&timeline.present);
        self.present.reach(&mut timeline, events_max, |_| ());
        Some((Branch { id, name: self.name.clone(), origin }, timeline))
    }
}

impl SavedPosition {
    /// Plays forward to this position, or until the run has `events_max` events.
    fn reach(self, timeline: &mut Timeline, events_max: u64, mut played: impl FnMut(&Event)) {
        let at = Micros(self.at_us);
        let mut events = Vec::new();
        while timeline.present.items() < self.items
            && timeline.present.next_at().is_some_and(|next| next <= at)
        {
            if timeline.event_count() >= events_max {
                return;
            }
            timeline.step(&mut events);
            for event in events.drain(..) {
                played(&event);
            }
        }
        timeline.present.wait_until(at);
        timeline.extend_end();
    }
}

impl SavedAction {
    fn of(deed: &Deed) -> SavedAction {
        SavedAction {
            place: deed.place,
            at_us: deed.at.0,
            commands: deed.commands.iter().map(SavedCommand::of).collect(),
        }
    }

    fn read(&self) -> Option<Deed> {
        let commands = self.commands.iter().map(SavedCommand::read).collect::<Option<_>>()?;
        Some(Deed { place: self.place, at: Micros(self.at_us), commands })
    }
}

impl SavedCommand {
    fn of(command: &Command) -> SavedCommand {
        SavedCommand(json::text(&Step { at: Micros::ZERO, command: command.clone() }))
    }

    fn read(&self) -> Option<Command> {
        let file =
            fields::parse(&format!(r#"{{"version":{},"steps":[{}]}}"#, Scenario::VERSION, self.0)).ok()?;
        let step = fields::file(&file, Scenario::VERSION, |file| {
            read_step::steps(&file.required("steps"), &Bounds { nodes: limits::NODES, until: Micros::ZERO })
                .pop()
        });
        Some(step.ok()?.command)
    }
}
