//! Plays saved branches again in small parts, so that the caller can do other work in between.

use mini_raft_protocol::time::Micros;

use super::saved::SavedPosition;
use super::{BranchId, Branches};
use crate::checked_run::Run;
use crate::cluster::Event;
use crate::timeline::Timeline;

/// Maximum number of items that one call of [`Restoration::advance`] plays towards the end of a branch.
const ITEMS_AT_ONCE: u64 = 256;

/// Branches that are being restored; see [`Branches::restore`].
#[derive(Debug)]
pub struct Restoration {
    branches: Branches,
    /// The route of the present branch, and then those of the others.
    routes: Vec<Route>,
    /// The number of branches that are complete.
    done: usize,
    /// The number of items that have been played, or left out because their branch ends early.
    items_done: u64,
}

/// A branch is played to its end, and then goes back to its present.
#[derive(Debug)]
pub(super) struct Route {
    pub(super) end: SavedPosition,
    pub(super) present: SavedPosition,
    /// The branch ends early when it has this many events.
    pub(super) events_max: u64,
    /// The events that the caller has not got yet.
    pub(super) events: Vec<Event>,
}

impl Restoration {
    pub(super) fn new(branches: Branches, routes: Vec<Route>) -> Restoration {
        Restoration { branches, routes, done: 0, items_done: 0 }
    }

    /// The moment at which the present branch will stand.
    pub fn moment(&self) -> Micros {
        self.routes.first().map_or(Micros::ZERO, |route| Micros(route.present.at_us))
    }

    /// Plays the next part, and calls `played` with each of its events. Returns the branches, once, when all of them
    /// are complete.
    pub fn advance(&mut self, mut played: impl FnMut(BranchId, &Event)) -> Option<Branches> {
        let route = self.routes.get_mut(self.done)?;
        let state = match self.done.checked_sub(1) {
            None => &mut self.branches.present,
            Some(position) => &mut self.branches.aside[position],
        };
        let timeline = &mut state.timeline;
        let items_before = timeline.present.items();
        let has_ended = route.play_towards(route.end, ITEMS_AT_ONCE, timeline);
        for event in route.events.drain(..) {
            played(state.branch.id, &event);
        }
        let items = if has_ended { route.end.items } else { timeline.present.items() };
        self.items_done = self.items_done.saturating_add(items.saturating_sub(items_before));
        if !has_ended {
            return None;
        }

        let checkpoint = timeline.last_checkpoint(|run| run.items() <= route.present.items);
        timeline.present = Run::clone(checkpoint).with_steps_of(&timeline.present);
        route.play_towards(route.present, u64::MAX, timeline);
        if self.done > 0 {
            timeline.thin_while_inactive();
        }
        self.done += 1;
        (self.done == self.routes.len()).then(|| self.branches.clone())
    }

    /// The share of the work that is done, from 0 to 1.
    pub fn share_done(&self) -> f64 {
        let items: f64 = self.routes.iter().map(|route| route.end.items as f64).sum();
        self.items_done as f64 / items.max(1.0)
    }
}

impl Route {
    /// Plays at most `items_max` items towards a position. Returns whether the branch is there, or ends early.
    fn play_towards(&mut self, position: SavedPosition, items_max: u64, timeline: &mut Timeline) -> bool {
        let at = Micros(position.at_us);
        let last_item = timeline.present.items().saturating_add(items_max);
        while timeline.present.items() < position.items
            && timeline.present.next_at().is_some_and(|next| next <= at)
        {
            if timeline.event_count() >= self.events_max {
                return true;
            }
            if timeline.present.items() >= last_item {
                return false;
            }
            timeline.step(&mut self.events);
        }
        timeline.present.wait_until(at);
        timeline.extend_end();
        true
    }
}
