//! Processes new events, and pauses the run at break-points.

mod stops;
#[cfg(test)]
mod tests;

use mini_raft_core::check::Checks;
use mini_raft_core::sim::{Event, EventKind};
use mini_raft_core::time::Micros;

use self::stops::stops;
use super::{NoticeView, PageSession, Tone};
use crate::msg::{BreakCondition, Breakpoint, Selection};
use crate::text;

/// The default break-point: a safety check fails.
pub(super) const AT_FIRST: Breakpoint = Breakpoint { when: BreakCondition::Broken, node: None, on: true };

impl PageSession {
    /// Processes the new events, and updates everything that depends on the present moment. If playback is running, it
    /// pauses at the first event that meets a break-point.
    pub(super) fn process_events(&mut self) {
        let mut stop = None;
        let count = self.extend_history();
        let is_record = self.is_record();
        let points = if self.playing { self.points_in_force() } else { Vec::new() };
        let checks = self.branches.timeline().present().checks();
        self.history.move_to(count, |event| {
            self.gone_messages.note(event, &self.placed);
            if is_record {
                self.gone_messages.note_arrival(event, &self.placed);
            }
            self.speech.note(event);
            if stop.is_none() && !is_repeated(event, checks) {
                let point = points.iter().find(|point| stops(point, event));
                stop = point.map(|point| (*point, event.clone()));
            }
        });
        self.update_present(count);
        let result_was_shown = self.result_was_shown();
        self.show_result();
        self.stop_where_it_came_true();
        if let Some((point, event)) = stop {
            self.stop(&point, &event, result_was_shown);
        }
    }

    /// Returns the first new event that meets a break-point, among those for which `is_new` returns true.
    pub(super) fn first_stop(&self, is_new: impl Fn(&Event) -> bool) -> Option<(Breakpoint, Event)> {
        let (checks, points) = (self.checks(), self.points_in_force());
        let point_of = |event| points.iter().find(|point| stops(point, event));
        let counts = |event| is_new(event) && !is_repeated(event, checks);
        let event = self.fresh.iter().find(|event| point_of(event).is_some() && counts(event))?;
        Some((*point_of(event)?, event.clone()))
    }

    /// Returns the break-points that can pause this run. A lesson judges its run itself, and in some, a student has to
    /// break a law.
    fn points_in_force(&self) -> Vec<Breakpoint> {
        let is_judged = self.shows_lesson();
        self.breaks
            .iter()
            .copied()
            .filter(|point| !(is_judged && point.when == BreakCondition::Broken))
            .collect()
    }

    /// Pauses just after this event, which is in the past.
    fn stop_at(&mut self, event: &Event) {
        self.set_playing(false);
        let is_new = self.branches.timeline().is_at_end() && !self.is_record();
        if event.seq + 1 < self.event_count || event.at < self.now() {
            self.go_to(Micros(event.at.0.saturating_sub(1)));
            while self.event_count <= event.seq && self.branches.timeline_mut().step_forward(&mut self.fresh)
            {
                self.process_silently();
            }
            if is_new {
                // Playback has already simulated some later events. Nobody has seen them, so they are discarded, and an
                // action here begins no branch.
                self.branches.timeline_mut().give_up_future();
                self.enter_branch(self.now());
            }
        }
        self.select(Selection::Event(event.seq));
    }

    /// Pauses at the event that has met a break-point, and says so. If the run has just passed the end of its scenario,
    /// the result is shown when it gets there again.
    pub(super) fn stop(&mut self, point: &Breakpoint, event: &Event, result_was_shown: bool) {
        self.stop_at(event);
        self.hide_result(result_was_shown);
        let tone = if point.when == BreakCondition::Broken { Tone::Bad } else { Tone::Plain };
        let title = format!("Paused by a break-point: when {}.", text::breakpoints::label(point));
        self.show_pause_reason(NoticeView::new(tone, title, vec![text::event(event)]));
    }
}

/// Returns whether this is a violation of a property that was violated before. Only the first violation pauses the run.
fn is_repeated(event: &Event, checks: &Checks) -> bool {
    let EventKind::Violation(violation) = &event.kind else { return false };
    let mut broken = checks.violations().iter().map(|(_, broken)| broken);
    broken.find(|broken| broken.property == violation.property).is_some_and(|first| first != violation)
}
