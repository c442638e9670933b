//! Moves in time and between branches, and undoes and redoes actions.

#[cfg(test)]
mod tests;

use std::ops::Range;

use mini_raft_core::sim::{Command, Event};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{BranchId, Place, Timeline};

use super::history::first_wanted;
use super::{GoneMessages, NoticeView, PageSession, Tone};
use crate::model::{TimelineSummary, is_listed};
use crate::msg::{BranchMsg, Comparison, Direction, Msg, PlaybackMsg, Selection};
use crate::text;

/// Time span in which all events are searched. Further away, only the events that are kept for longer are searched.
const SEARCH_SPAN: Micros = Micros::from_millis(20_000);
/// Length of a step while the run continues during a search.
const SEARCH_STEP: Micros = Micros::from_millis(100);
/// Length of a jump beyond the known part of the run. A longer move is a leap.
const LEAP_ON: Micros = Micros::from_millis(10_000);
/// Number of parts of such a jump. The events of a part are processed while the processor's cache still has them.
const LEAP_STRIDES: u64 = 20;
/// Maximum length of a branch's name, in characters.
const NAME_LETTERS_MAX: usize = 40;

impl PageSession {
    /// The comparison of the present branch with another one, if that one still exists.
    pub fn compare(&self) -> Option<Comparison> {
        self.compare.filter(|compare| self.compared(compare.branch).is_some())
    }

    /// The run of another branch, or the same steps with all rules of Raft.
    pub fn compared(&self, branch: u32) -> Option<&Timeline> {
        if branch == Comparison::ALL_RULES {
            self.kept_rules()
        } else {
            self.branches.other(BranchId(branch))
        }
    }

    /// The summary of the present branch, for the timeline.
    pub fn strip(&self) -> &TimelineSummary {
        &self.history.summary().strip
    }

    /// Moves to this moment, at most to the end of the known part of the run, and pauses there.
    pub(super) fn seek(&mut self, at: Micros) {
        self.set_playing(false);
        if at < self.now() {
            self.tour = self.tour.after_going_back();
        }
        if self.notice().tone == Tone::Moment {
            // The notice was about the moment that the user leaves.
            self.dismiss_notice();
        }
        self.go_to(at.min(self.branches.timeline().end()).max(self.earliest));
    }

    /// Jumps beyond the known part of the run. Stops earlier if an event meets a break-point.
    pub(super) fn run_on(&mut self) {
        self.set_playing(false);
        let timeline = self.branches.timeline();
        let known_until = timeline.end();
        let first_new = if timeline.is_at_end() { self.event_count } else { u64::MAX };
        self.jump_count += u64::from(self.now() < known_until);
        let result_was_shown = self.result_was_shown();
        let stop = (1..=LEAP_STRIDES).find_map(|stride| {
            self.move_to(known_until + Micros(LEAP_ON.0 * stride / LEAP_STRIDES));
            let stop = self.first_stop(|event| event.at > known_until || event.seq >= first_new);
            self.process_silently();
            stop
        });
        if let Some((point, event)) = stop {
            self.stop(&point, &event, result_was_shown);
        }
        self.announce_moment();
    }

    /// Moves to this moment. Events on the way are not announced, and do not stop the move.
    pub(super) fn go_to(&mut self, at: Micros) {
        self.move_to(at);
        self.process_silently();
    }

    fn move_to(&mut self, at: Micros) {
        self.jump_count += u64::from(at.0.abs_diff(self.now().0) > LEAP_ON.0);
        self.gone_messages = GoneMessages::default();
        self.remainder_us = 0.0;
        self.speech.forget_committed();
        let timeline = self.branches.timeline_mut();
        match self.history.reaches(at) {
            true => timeline.seek(at, &mut self.fresh),
            false => timeline.revisit(at, &mut self.fresh),
        }
    }

    /// Whether the diagram shows less of the past than after playing, because the user has jumped to this moment.
    pub fn is_shallow(&self) -> bool {
        !self.playing && self.history.shallow().is_some()
    }

    /// Completes the past in the diagram. This takes longer than a frame, so it must wait until the page is idle.
    pub fn deepen(&mut self) {
        if let Some(first) = self.history.shallow() {
            self.fill(first);
            self.revision += 1;
        }
    }

    /// Moves to the next or the previous event of the filtered list, and selects it.
    pub(super) fn step_event(&mut self, turn: Direction) {
        let filter = self.event_filter;
        if let Some(event) = self.step_to(turn, |event| is_listed(event, filter)) {
            let sentence = self.past().event(event).map(text::event);
            sentence.into_iter().for_each(|sentence| self.speech.say(sentence));
        }
    }

    /// Moves to the next or the previous event for which `is_wanted` returns true, and selects it. Returns its number.
    pub(super) fn step_to(&mut self, turn: Direction, is_wanted: impl Fn(&Event) -> bool) -> Option<u64> {
        self.refusal = None;
        self.set_playing(false);
        let (started_at, known_until) = (self.now(), self.branches.timeline().end());
        // The search may pass the end of the scenario, whose result must not be shown yet.
        let (result_was_shown, notice) = (self.result_was_shown(), std::mem::take(&mut self.notice));
        let found = match turn {
            Direction::Next => self.next_wanted(&is_wanted),
            Direction::Previous => self.previous_wanted(&is_wanted),
        };
        if found.is_none() {
            self.forget_after(known_until);
            self.go_to(started_at);
        }
        self.hide_result(result_was_shown);
        self.notice = notice;
        let Some((at, event)) = found else {
            self.refusal = Some(text::branches::no_such_event(turn).to_owned());
            return None;
        };
        self.go_to(at);
        self.select(Selection::Event(event));
        Some(event)
    }

    /// Discards the part of a simulation that only a search has reached, so that the timeline does not show it.
    fn forget_after(&mut self, known_until: Micros) {
        if self.branches.timeline().end() > known_until && !self.is_record() {
            self.go_to(known_until);
            self.branches.timeline_mut().give_up_future();
            self.enter_branch(known_until);
        }
    }

    fn next_wanted(&mut self, is_wanted: &impl Fn(&Event) -> bool) -> Option<(Micros, u64)> {
        let after = match self.selected_event() {
            Some(event) => event + 1,
            None => self.event_count,
        };
        let until = self.now() + SEARCH_SPAN;
        loop {
            let known = self.history.past().iter().chain(self.history.future());
            let found = known.filter(|event| event.seq >= after).find(|event| is_wanted(event));
            if let Some(event) = found {
                return Some((event.at, event.seq));
            }
            let here = self.now();
            if here < until {
                self.go_to(here + SEARCH_STEP);
            }
            // The run has reached the limit of the search, or the end of its record.
            if self.now() == here {
                // Only the events that are kept for the whole branch are left to search.
                let is_it = |event: &&Event| event.seq >= after && is_wanted(event);
                return self.history.summary().lasting.iter().find(is_it).map(|event| (event.at, event.seq));
            }
        }
    }

    fn previous_wanted(&mut self, is_wanted: &impl Fn(&Event) -> bool) -> Option<(Micros, u64)> {
        let before = self.selected_event().unwrap_or(self.event_count);
        let since = Micros(self.now().0.saturating_sub(SEARCH_SPAN.0));
        loop {
            let past = self.history.past();
            let found = past.iter().rev().filter(|event| event.seq < before).find(|event| is_wanted(event));
            if let Some(event) = found {
                return Some((event.at, event.seq));
            }
            // Moving to the first kept event fills in the events before it. Of the distant past, only important events
            // are kept.
            let Some(first) = past.front().filter(|event| event.seq > 0 && event.at > since) else {
                let is_it = |event: &&Event| event.seq < before && is_wanted(event);
                let milestone = self.history.important().milestones().rev().find(is_it);
                let lasting = self.history.summary().lasting.iter().rev().find(is_it);
                let found = milestone.into_iter().chain(lasting).max_by_key(|event| event.seq)?;
                return Some((found.at, found.seq));
            };
            self.go_to(first.at);
        }
    }

    /// Returns the selected event if the run is at its moment.
    fn selected_event(&self) -> Option<u64> {
        let Selection::Event(event) = self.selection else { return None };
        let is_here = |known: &&Event| known.at == self.now() || known.seq + 1 == self.event_count;
        let happened = self.past().event(event).filter(is_here);
        happened.map(|known| known.seq)
    }

    /// Carries out several commands as one action. In the past, this begins a branch. Returns the notice about the
    /// consequences, if there is one.
    pub(super) fn carry_out(&mut self, commands: &[Command]) -> Option<NoticeView> {
        let here = self.branches.current().id;
        if let Err(why) = self.branches.act(commands, &mut self.fresh) {
            self.refusal = Some(why);
            return None;
        }
        let begins = self.branches.current().id != here;
        if begins {
            for event in &self.fresh {
                self.gone_messages.note(event, &self.placed);
                self.speech.note(event);
            }
            self.speech.say(text::branches::BEGUN.to_owned());
            self.enter_branch(self.last_deed_at());
        } else {
            self.process_events();
        }
        self.news_of_deed(begins && !self.playing)
    }

    /// Returns a notice if an action begins a branch. Once in each branch, the notice also says that the later steps of
    /// the scenario will follow, and offers to leave them out.
    fn news_of_deed(&mut self, begins: bool) -> Option<NoticeView> {
        let title = if begins { text::branches::BEGUN } else { text::branches::GOES_ON };
        let rest = &self.branches.timeline().journal()[self.rest()];
        let follows = rest.first().map(|first| text::branches::steps_follow(rest.len(), first));
        let lines: Vec<String> = follows.into_iter().filter(|_| self.is_rest_news()).collect();
        let goes_on = !lines.is_empty();
        let notice = (begins || goes_on).then(|| NoticeView::new(Tone::Plain, title, lines))?;
        let go_on = text::branches::GO_ON_ALONE.to_owned();
        Some(if goes_on {
            notice
                .offering(go_on, vec![Msg::Branch(BranchMsg::LeaveOutRest), Msg::Playback(PlaybackMsg::Play)])
        } else {
            notice
        })
    }

    /// The positions of the future steps in the journal.
    fn rest(&self) -> Range<usize> {
        let timeline = self.branches.timeline();
        timeline.present().journal().len()..timeline.journal().len()
    }

    /// Undoes the last action, and moves to just before it.
    pub(super) fn undo(&mut self) {
        self.refusal = None;
        self.set_playing(false);
        if self.branches.undo(&mut self.fresh) {
            self.after_a_change_of_the_past(self.now());
            self.speech.say(text::branches::UNDONE.to_owned());
            self.announce_moment();
        } else if self.has_kept() {
            // The last action was to start this run.
            self.return_to_kept();
        } else {
            self.refusal = Some(text::branches::NOTHING_TO_UNDO.to_owned());
        }
    }

    /// Redoes the last undone action.
    pub(super) fn redo(&mut self) {
        self.refusal = None;
        self.set_playing(false);
        if self.branches.redo(&mut self.fresh) {
            self.after_a_change_of_the_past(self.last_deed_at());
            self.speech.say(text::branches::REDONE.to_owned());
            self.announce_moment();
        } else {
            self.refusal = Some(text::branches::NOTHING_TO_REDO.to_owned());
        }
    }

    /// Leaves out all future steps.
    pub(super) fn leave_out_rest(&mut self) {
        if self.branches.leave_out_later(self.rest()) {
            self.enter_branch(self.now());
            if !self.playing {
                self.show_left_out();
            }
        }
    }

    /// Leaves out a step. If it is in the past, moves to just before it.
    pub(super) fn leave_out(&mut self, place: usize) {
        self.set_playing(false);
        if self.rest().contains(&place) {
            if self.branches.leave_out_later(place..place + 1) {
                self.enter_branch(self.now());
                self.show_left_out();
            }
        } else if self.branches.leave_out(place, &mut self.fresh) {
            self.after_a_change_of_the_past(self.now());
            self.show_left_out();
        }
    }

    /// Shows that a branch has begun without some steps, and names them.
    fn show_left_out(&mut self) {
        let title = format!("The run {}. Press play.", text::branches::name(self.branches.current()));
        let lines = vec![text::branches::BEGUN.to_owned()];
        self.show_notice_until_play(NoticeView::new(Tone::Plain, title, lines));
    }

    /// Switches to another branch, at the present moment, or at the end of that branch if it is earlier.
    pub(super) fn switch_branch(&mut self, id: BranchId) {
        self.set_playing(false);
        if self.branches.switch(id, Place::Now, &mut self.fresh) {
            self.dismiss_pause_notice();
            self.after_a_change_of_the_past(self.now());
            self.announce_moment();
        }
    }

    pub(super) fn name_branch(&mut self, id: BranchId, name: &str) {
        let name: String = name.trim().chars().take(NAME_LETTERS_MAX).collect();
        self.branches.rename(id, (!name.is_empty()).then_some(name));
    }

    /// Deletes a branch, unless it is the present one.
    pub(super) fn delete_branch(&mut self, id: BranchId) {
        self.branches.delete(id);
        self.forget_lost_branches();
    }

    pub(super) fn after_a_change_of_the_past(&mut self, parted_at: Micros) {
        self.gone_messages = GoneMessages::default();
        self.remainder_us = 0.0;
        // Numbers of events and messages mean something else in another branch.
        if !matches!(self.selection, Selection::Node(_) | Selection::Link { .. }) {
            self.select(Selection::Nothing);
        }
        self.trail.clear();
        self.enter_branch(parted_at);
    }

    pub(super) fn last_deed_at(&self) -> Micros {
        self.branches.timeline().present().last_deed().map_or(self.now(), |deed| deed.at)
    }

    /// Updates the history after a switch to another branch, or after a change of this one from `parted_at` on.
    pub(super) fn enter_branch(&mut self, parted_at: Micros) {
        let first = self.history.enter(self.branches.current().id, parted_at);
        self.forget_lost_branches();
        self.fresh.clear();
        self.fill(first);
    }

    fn forget_lost_branches(&mut self) {
        let others: Vec<BranchId> = self.branches.others().map(|(branch, _)| branch.id).collect();
        self.history.retain(|id| others.contains(&id));
    }

    /// Processes the new events without announcing them, and updates everything that depends on the present moment.
    pub(super) fn process_silently(&mut self) {
        self.history.skim(&mut self.fresh, self.branches.timeline().event_count());
        let count = self.extend_history();
        self.history.move_to(count, |_| ());
        self.update_present(count);
        self.show_result();
    }

    /// Adds the new events to the history, and replays those that are missing. Returns the number of past events.
    pub(super) fn extend_history(&mut self) -> u64 {
        self.history.extend(self.fresh.drain(..));
        let count = self.branches.timeline().event_count();
        self.history.close_gap(count);
        if let Some(first) = self.history.gap(count) {
            self.fill(first);
        }
        count
    }

    /// Replays the past, from this event on or from an earlier one.
    fn fill(&mut self, first: u64) {
        let count = self.branches.timeline().event_count();
        let first = first.min(first_wanted(count));
        let mut again: Vec<Event> = std::mem::take(&mut self.fresh);
        self.branches.timeline_mut().recall(first, &mut again);
        self.history.fill(first, count, again.drain(..));
        self.fresh = again;
        self.update_present(count);
    }
}
