//! The key moments of a scenario. Playback slows down before each, pauses there once, and shows its title. The titles
//! describe the run of the unchanged scenario, so the moments after a change do not count.

#[cfg(test)]
mod tests;

use mini_raft_core::raft::{Fact, RoleName};
use mini_raft_core::scenario::KeyMoment;
use mini_raft_core::sim::{Event, EventKind};
use mini_raft_core::time::Micros;

use super::scenario::is_as_written;
use super::{NoticeView, PageSession, Tone};
use crate::msg::Direction;
use crate::text;

impl PageSession {
    /// The key moments of the run, as far as it is the one that the scenario describes.
    fn key_moments(&self) -> impl Iterator<Item = &KeyMoment> {
        let (scenario, timeline) = (&self.scenarios[self.current], self.branches.timeline());
        scenario.key_moments.iter().filter(move |moment| is_as_written(scenario, timeline, moment.at))
    }

    /// Returns the next key moment at which playback will pause.
    pub(super) fn next_pause(&self) -> Option<Micros> {
        let (now, seen) = (self.now(), &self.run_info.seen_moments);
        // The comparison with the scenario is the expensive part, so only the next moment is compared.
        let ahead = self.scenarios[self.current].key_moments.iter().map(|moment| moment.at);
        let next = ahead.filter(|at| *at > now && !seen.contains(at)).min()?;
        is_as_written(&self.scenarios[self.current], self.branches.timeline(), next).then_some(next)
    }

    /// If there is a key moment now, pauses and shows its title.
    pub(super) fn pause_at_moment(&mut self) {
        let now = self.now();
        let Some(title) = self.key_moments().find(|moment| moment.at == now).map(|it| it.title.clone())
        else {
            return;
        };
        self.run_info.seen_moments.push(now);
        self.set_playing(false);
        // The panels must show the notice even if no event happened at this moment.
        self.revision += 1;
        let line = format!("A key moment, at {}. Press play to go on.", text::moment(now));
        self.show_pause_reason(NoticeView::new(Tone::Moment, title, vec![line]));
    }

    /// Jumps to a moment of the run, even after the end of its known part, and pauses there.
    pub(super) fn visit(&mut self, at: Micros) {
        self.refusal = None;
        self.seek(at);
        if self.now() < at && !self.is_record() && !self.run_to(at) {
            self.refusal = Some(text::moments::TOO_FAR.to_owned());
        }
        self.pause_at_moment();
        self.announce_moment();
    }

    /// Jumps to the next or the previous key moment, and stays at the last one. If the run has no key moments, jumps to
    /// the next or the previous event that changes its course.
    pub(super) fn step_moment(&mut self, turn: Direction) {
        let now = self.now();
        let moments = self.key_moments().map(|moment| moment.at);
        let found = match turn {
            Direction::Next => moments.filter(|at| *at > now).min(),
            Direction::Previous => moments.filter(|at| *at < now).max(),
        };
        match found {
            Some(at) => self.visit(at),
            None if turn == Direction::Next && self.has_passed_last_moment() => {
                let here = self.key_moments().find(|moment| moment.at == now).map(|it| it.title.clone());
                let lines = here.into_iter().collect();
                self.show_notice_until_play(NoticeView::new(Tone::Moment, text::moments::LAST, lines));
            }
            None => self.step_to_turn(turn),
        }
    }

    /// Whether the run is the one that the scenario describes, and has come to the last key moment.
    fn has_passed_last_moment(&self) -> bool {
        let (scenario, now) = (&self.scenarios[self.current], self.now());
        let last = scenario.key_moments.iter().map(|moment| moment.at).max();
        last.is_some_and(|last| last <= now) && is_as_written(scenario, self.branches.timeline(), now)
    }

    /// Jumps to the next or the previous event that changes the course of the run, and describes it.
    fn step_to_turn(&mut self, turn: Direction) {
        let Some(event) = self.step_to(turn, is_turn) else {
            // This is no fault of the user, so it is not shown as a refusal.
            self.refusal = None;
            let title = text::moments::nothing_happens(turn);
            return self.show_notice_until_play(NoticeView::short(Tone::Plain, title));
        };
        if let Some(sentence) = self.past().event(event).map(text::event) {
            self.show_pause_reason(NoticeView::short(Tone::Moment, text::capital(sentence)));
        }
    }
}

/// Returns whether this event changes the course of the run: a new leader, a crash, a restart or a violation.
fn is_turn(event: &Event) -> bool {
    matches!(
        event.kind,
        EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, .. })
            | EventKind::Crash { .. }
            | EventKind::Restart { .. }
            | EventKind::Violation(_)
    )
}
