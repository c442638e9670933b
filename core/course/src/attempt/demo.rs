//! Plays a page of a lesson for the student: gives the page's commands at the times that the lesson has for them, and
//! ends when the page is done. For a task, this is *Show me*, which plays the solution.
//!
//! A `Demo` does not own the simulated run. The caller asks `take_step` again and again, and is told to execute a
//! command, to play up to some moment at some speed, or to stop. A run's *journal* lists its commands with their times,
//! and the *script* has those that the lesson prescribes.

use std::collections::VecDeque;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::scenario::Step;

use super::pace::Pace;
use super::{Attempt, Page};
use crate::moves::by_hand::is_for_moves;
use crate::parts::Part;

/// A command may move the run a microsecond past its step, and several commands can share a moment.
const SHIFT_MAX: Micros = Micros(100);
/// The real time in which a student reads about one move of *Show me*, in seconds.
const READING_S: f64 = 2.0;

/// A demonstration in progress.
pub struct Demo {
    /// The steps that it still has to do.
    steps: VecDeque<Step>,
    until: Micros,
    pace: Pace,
    /// When the latest moves were made, and how many. `None` if the card does not name moves.
    named: Option<(Micros, u32)>,
}

/// What a demonstration does next.
#[derive(Clone, Debug, PartialEq)]
pub enum DemoStep {
    Execute(Command),
    Play {
        /// The moment up to which nothing changes for the demonstration.
        until: Micros,
        /// The speed, in simulated seconds for each real second.
        speed: f64,
    },
    End,
}

impl Attempt {
    /// Starts to demonstrate the current page, in the run that [`Attempt::rewind`] has just returned.
    pub fn demonstrate(&mut self, run: &Run) -> Demo {
        self.state.was_shown = matches!(self.page(), Page::Task(_));
        self.state.own_moves.clear();
        let (steps, until) = self.steps_of_page(run.now());
        let mut demo = Demo::new(run, steps, until);
        demo.named = (self.state.was_shown && !is_for_moves(run.world())).then_some((run.now(), 0));
        // The usual pace would hurry past the heartbeats.
        if self.introduced_by(self.page()).has(Part::Heartbeats) {
            demo.pace = Pace::even(run.now(), until);
        }
        demo
    }

    /// The steps that a new demonstration of the current page would do.
    pub fn steps_to_demonstrate(&self) -> Vec<Step> {
        self.steps_of_page(self.start_time()).0
    }

    /// The commands that *Show me* has given last in a run with this journal: all those of one moment.
    pub fn latest_shown_commands(&self, journal: &[(Micros, Command)]) -> Vec<&Command> {
        let script = self.script();
        let made = journal.len().saturating_sub(script.start.scenario.steps.len()).min(script.steps.len());
        let latest = script.steps[..made].chunk_by(|step, next| step.at == next.at).next_back();
        latest.unwrap_or_default().iter().map(|step| &step.command).collect()
    }

    /// Whether a run with this journal has steps that the lesson does not make, or lacks one of an earlier page.
    pub fn is_off_script(&self, journal: &[(Micros, Command)]) -> bool {
        let script = self.script();
        let Some(made) = journal.get(script.start.scenario.steps.len()..) else { return true };
        let (due, _) = script.split_at(self.start_time());
        !(due.len()..=script.steps.len()).contains(&made.len()) || !follows_steps(made, script.steps)
    }

    /// Returns the steps of the current page from this moment on, and the moment at which the page is done.
    pub(super) fn steps_of_page(&self, now: Micros) -> (Vec<Step>, Micros) {
        let script = self.script();
        let done_at = match self.page() {
            Page::Card(page) => self.card_times[page],
            Page::Task(_) => script.times().first().copied().flatten(),
            Page::Question | Page::Answer => self.proof_at.map(|at| at.max(now)),
            Page::Idea => None,
        };
        let until = done_at.unwrap_or(script.until);
        let (_, later) = script.split_at(now);
        (later.iter().filter(|step| step.at <= until).cloned().collect(), until)
    }
}

impl Demo {
    /// Prepares to do these steps in this run, and to play up to this moment.
    pub fn new(run: &Run, steps: Vec<Step>, until: Micros) -> Demo {
        Demo { pace: Pace::of(run, &steps, until), steps: steps.into(), until, named: None }
    }

    /// Whether the run has not passed a step that is still to do, nor the end.
    pub fn can_go_on_at(&self, now: Micros) -> bool {
        now <= self.next_at()
    }

    /// Returns its speed at this moment, in simulated seconds for each real second.
    pub fn speed_at(&self, now: Micros) -> f64 {
        let (speed, _) = self.pace.at(now);
        // The next move waits until the latest ones have been read.
        let Some((since, count @ 1..)) = self.named else { return speed };
        speed.min((self.next_at() - since).as_millis_f64() / 1_000.0 / (READING_S * f64::from(count)))
    }

    /// Returns its speed while there is something to watch.
    pub fn watching_speed(&self) -> f64 {
        self.pace.lowest()
    }

    /// Takes what is to do at this moment.
    pub fn take_step(&mut self, now: Micros) -> DemoStep {
        let next = self.next_at();
        if now < next {
            let (_, changes_at) = self.pace.at(now);
            return DemoStep::Play { until: next.min(changes_at), speed: self.speed_at(now) };
        }
        self.named = self.named.map(|(since, count)| (next, if next == since { count + 1 } else { 1 }));
        self.steps.pop_front().map_or(DemoStep::End, |step| DemoStep::Execute(step.command))
    }

    fn next_at(&self) -> Micros {
        self.steps.front().map_or(self.until, |step| step.at)
    }
}

/// Whether each of these commands is the step at its position, and was given at the time of that step.
pub(super) fn follows_steps(made: &[(Micros, Command)], steps: &[Step]) -> bool {
    let mut pairs = made.iter().zip(steps);
    pairs.all(|((at, command), step)| *command == step.command && at.0.abs_diff(step.at.0) <= SHIFT_MAX.0)
}
