//! Moves the selection from an event to its cause, to its effects, and back.

mod field;
#[cfg(test)]
mod tests;

use mini_raft_core::raft::NodeId;

use self::field::last_change;
use super::PageSession;
use crate::model::past_events::Past;
use crate::model::related_events::{EFFECT, reason, related};
use crate::msg::{Follow, Selection};

/// Maximum number of selections to which the user can go back.
const TRAIL_MAX: usize = 100;
/// Number of known future events among which effects are searched.
const EFFECTS_WITHIN: usize = 500;

const NO_CAUSE: &str = "Nothing that is remembered led to it: it begins here.";
const NO_EFFECT: &str = "Nothing has come of it yet.";
const FORGOTTEN_FIELD: &str =
    "This changed last longer ago than is remembered, or has not changed since the beginning.";

impl PageSession {
    /// The remembered events up to the present moment.
    pub fn past(&self) -> Past<'_> {
        Past { events: self.history.past(), important: self.history.important() }
    }

    /// Calls `look` with the remembered events. If an event is selected and playback is paused, these include the next
    /// known events, because the selected event may have led to them.
    pub fn with_all_known<T>(&self, look: impl FnOnce(Past<'_>) -> T) -> T {
        let (past, future) = (self.past(), self.history.future());
        if self.playing || future.is_empty() || !matches!(self.selection, Selection::Event(_)) {
            return look(past);
        }
        let events = past.events.iter().chain(future.iter().take(EFFECTS_WITHIN)).cloned().collect();
        look(Past { events: &events, ..past })
    }

    pub(super) fn follow(&mut self, follow: Follow) {
        self.refusal = None;
        let found = match follow {
            Follow::Cause => self.find_from_its_moment(PageSession::cause).ok_or(NO_CAUSE),
            Follow::Effect => self.find_from_its_moment(PageSession::effect).ok_or(NO_EFFECT),
            Follow::Field(field) => {
                let event = last_change(self.world(), self.past(), field);
                event.map(|event| event.seq).ok_or(FORGOTTEN_FIELD)
            }
            Follow::Back => {
                if let Some(before) = self.trail.pop() {
                    self.select(before);
                }
                return;
            }
        };
        match found {
            Ok(event) => {
                let selection = Selection::Event(event);
                self.leave_a_trail(selection);
                self.reach_event(event);
                self.select(selection);
            }
            Err(why) => self.refusal = Some(why.to_owned()),
        }
    }

    /// Moves to the moment of this event if it is in the known future.
    pub(super) fn reach_event(&mut self, event: u64) {
        let comes = self.history.future().iter().find(|later| later.seq == event);
        if let Some(at) = comes.map(|event| event.at) {
            self.seek(at);
        }
    }

    /// Returns the event that caused the selected one, or that explains the state of the selected node. If
    /// nothing is selected, it explains the state of the leader.
    fn cause(&self) -> Option<u64> {
        let node = match self.selection {
            Selection::Nothing => self.world().leader()?,
            Selection::Node(node) => NodeId(node),
            _ => return self.first_related(|how| how != EFFECT),
        };
        reason(self.world(), self.past(), self.world().machine(node)?).map(|event| event.seq)
    }

    /// Returns the first effect of the selection.
    fn effect(&self) -> Option<u64> {
        self.first_related(|how| how == EFFECT)
    }

    fn first_related(&self, is_wanted: impl Fn(&str) -> bool) -> Option<u64> {
        self.with_all_known(|past| {
            let related = related(self.world(), past, self.selection);
            related.into_iter().find(|(how, _)| is_wanted(how)).map(|(_, event)| event.seq)
        })
    }

    /// Returns the event that `what` finds for the selection: its cause or its effect. If the selected event is so old
    /// that the events around it are forgotten, moves back to its moment to search there.
    fn find_from_its_moment(&mut self, what: fn(&PageSession) -> Option<u64>) -> Option<u64> {
        if let known @ Some(_) = what(self) {
            return known;
        }
        let Selection::Event(event) = self.selection else { return None };
        let first = self.history.past().front().map_or(0, |event| event.seq);
        let at = self.history.important().event(event).filter(|_| event < first)?.at;
        let here = self.now();
        self.seek(at);
        let found = what(self);
        if found.is_none() {
            self.seek(here);
        }
        found
    }

    /// Remembers the current selection if an event is selected next.
    pub(super) fn leave_a_trail(&mut self, next: Selection) {
        match next {
            Selection::Event(_) if next != self.selection => {
                if self.trail.len() == TRAIL_MAX {
                    self.trail.remove(0);
                }
                self.trail.push(self.selection);
            }
            Selection::Event(_) => {}
            // Selecting anything other than an event ends the trail.
            _ => self.trail.clear(),
        }
    }
}
