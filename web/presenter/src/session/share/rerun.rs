//! Simulates a scenario again, event by event, so that the work can be spread over many frames.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::Event;
use mini_raft_sim::scenario::Scenario;

/// Number of events that are written as text between two checks of the frame's time budget.
pub(in crate::session) const EVENTS_AT_ONCE: usize = 128;

/// A run from the start of a scenario to its end, apart from the run on the screen.
pub(in crate::session) struct Rerun {
    run: Run,
    until: Micros,
    /// The events of the last step. One step may have thousands, such as when a server applies its whole log.
    events: Vec<Event>,
    /// How many of `events` were handed out.
    taken: usize,
}

impl Rerun {
    pub(in crate::session) fn new(scenario: &Scenario) -> Rerun {
        let mut events = Vec::new();
        let run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
        Rerun { run, until: scenario.until, events, taken: 0 }
    }

    /// Returns the next event, or `None` at the end of the scenario.
    pub(in crate::session) fn next_event(&mut self) -> Option<&Event> {
        while self.taken == self.events.len() {
            if self.run.next_at()? > self.until {
                return None;
            }
            self.events.clear();
            self.taken = 0;
            self.run.step(&mut self.events);
        }
        self.taken += 1;
        self.events.get(self.taken - 1)
    }
}
