//! The library of scenarios, and the start of a run: shortly before the first election, so that nobody has to wait for
//! it.

use mini_raft_core::scenario::{self, Scenario};
use mini_raft_core::sim::{Event, Setup};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{Branches, Timeline};

use super::gone_messages::GoneMessages;
use super::history::EventHistory;
use super::speech::Speech;
use super::{PageSession, halt};
use crate::msg::Selection;

/// Real time between the opening of a scenario and the first election timeout, in seconds.
const LEAD_S: f64 = 0.05;
/// Maximum simulated time between the two, in milliseconds.
const LEAD_MS_MAX: f64 = 20.0;

/// Returns the scenarios of the library. The page opens with the first one.
pub(super) fn library() -> Vec<Scenario> {
    scenario::library().iter().map(|builtin| builtin.scenario()).collect()
}

impl PageSession {
    /// Starts a scenario. The previous run is kept if the user has changed it.
    pub(super) fn load(&mut self, place: usize, seed: u64) {
        self.keep_run();
        self.start(place, seed, place != self.current);
    }

    /// Starts a scenario, after the previous run has been kept. If it is another scenario than before, it begins with
    /// its own speed and break-points.
    pub(super) fn start(&mut self, place: usize, seed: u64, is_other: bool) {
        if is_other {
            self.breaks = vec![halt::AT_FIRST];
            self.play_as_fast(self.own_speed(place));
        }
        self.current = place;
        if place < self.library_count {
            self.scenarios.truncate(self.library_count);
        }
        self.seed = seed;
        let mut events = Vec::new();
        let timeline = open(&self.scenarios[place], seed, self.speed, &mut events);
        self.begin(timeline, events);
    }

    /// Plays another run. `events` are its events so far.
    pub(super) fn begin(&mut self, timeline: Timeline, events: Vec<Event>) {
        self.show(Branches::new(timeline), EventHistory::default());
        self.fresh = events;
        self.set_playing(true);
        self.process_events();
        self.speech = Speech::default();
    }

    /// Replaces the run on the screen, and resets what the user has selected in the old one.
    pub(super) fn show(&mut self, branches: Branches, history: EventHistory) {
        // Otherwise, the result of a search would later replace this run.
        self.end_hunt();
        self.reset_run_info();
        (self.recording, self.live) = (None, None);
        self.gone_messages = GoneMessages::default();
        self.event_filter.node = None;
        self.diagram_window.end_us = None;
        self.timeline_window = None;
        self.compare = None;
        self.refusal = None;
        self.select(Selection::Nothing);
        self.trail.clear();
        // A record has no states from before the first reports of its nodes.
        let run = branches.timeline().present();
        self.earliest = if run.world().record().is_some() { run.now() } else { Micros::ZERO };
        (self.branches, self.history) = (branches, history);
        self.measure();
    }
}

/// Creates the run of a scenario, and advances it to shortly before the first election timeout or the first step.
pub(super) fn open(scenario: &Scenario, seed: u64, speed: f64, events: &mut Vec<Event>) -> Timeline {
    let setup = Setup { seed, ..scenario.setup.clone() };
    let mut timeline = Timeline::new(setup, scenario.moments(), events);
    let machines = timeline.present().world().machines();
    let first_timeout = machines
        .iter()
        .filter_map(|machine| Some(machine.to_world(machine.node()?.election_timer()?.deadline)))
        .min();
    let first_step = scenario.steps.iter().map(|step| step.at).min();
    let lead = Micros::from_millis_f64((LEAD_S * 1_000.0 * speed).min(LEAD_MS_MAX));
    if let Some(at) = [first_timeout, first_step].into_iter().flatten().min() {
        timeline.seek(at - lead, events);
    }
    timeline
}

#[cfg(test)]
mod tests {
    use super::*;

    /// At the initial speed, the page shows the election of a leader within two seconds of real time.
    #[test]
    fn first_sight_shows_an_election_within_two_seconds() {
        let speed = crate::model::SPEED_DEFAULT;
        let mut events = Vec::new();
        let scenario = &library()[0];
        let mut timeline = open(scenario, scenario.setup.seed, speed, &mut events);
        assert!(timeline.present().world().leader().is_none(), "it opens after the election");
        let started_at = timeline.present().now();
        timeline.seek(started_at + Micros((2_000_000.0 * speed) as u64), &mut events);
        assert!(timeline.present().world().leader().is_some(), "no leader within two seconds");
    }
}
