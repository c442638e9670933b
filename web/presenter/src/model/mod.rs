//! What the page remembers of a run, and what it derives from it. These are plain values for the session and several
//! panels. Pure functions build them from a world and its past, so tests need no browser.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use mini_raft_core::sim::{Machine, World};

pub mod address;
pub mod arrangement;
pub mod causes;
pub mod client_calls;
pub mod diagram_data;
pub mod entry;
pub mod event_filter;
pub mod fragment;
pub mod geometry;
pub mod important_events;
pub mod log;
pub mod menu;
pub mod message_log;
pub mod messages_in_flight;
pub mod names;
pub mod page_view;
pub mod past_events;
mod path;
mod plane;
pub mod related_events;
pub mod run_source;
pub mod speed;
pub mod split;
pub mod stage;
pub mod term_colour;
#[cfg(test)]
pub(crate) mod test_run;
pub mod text_width;
pub mod timeline_summary;
pub mod what_if;

pub use causes::{CausesView, causes_view};
pub use event_filter::is_listed;
pub use geometry::{Geometry, LineSegment, Point, Rectangle, RouteEnd};
pub use important_events::{ImportantEvents, is_branch_milestone};
pub use menu::{MenuItem, MenuView, menu_view, message_items, msg_of_key};
pub use message_log::MessageLog;
pub(crate) use messages_in_flight::ends;
pub use messages_in_flight::{
    MessageShape, MessageStyle, MessageWords, Motion, PlacedFlight, message_style, place_flights,
};
pub use names::Names;
pub use page_view::PageView;
pub use path::PathView;
pub use run_source::RunSource;
pub use speed::{SLIDER_STEPS, SPEED_DEFAULT, clamp_speed, speed_at, speed_before, speed_between, step_of};
pub use stage::{LaneView, NodeState, NodeView, StageView, stage_view};
pub use term_colour::{HUES, hue};
pub use timeline_summary::TimelineSummary;
pub use what_if::{Overlay, Overlays, WhatIfView, what_if_view};

/// Adds an item to a list of at most `most` items. If the list is full, the oldest item is removed.
pub(crate) fn push_bounded<T>(list: &mut VecDeque<T>, item: T, most: usize) {
    if list.len() == most {
        list.pop_front();
    }
    list.push_back(item);
}

/// Returns `part` as a fraction of `whole`, from 0 to 1. If `whole` is 0, the result is 0.
pub fn fraction(part: f64, whole: f64) -> f64 {
    if whole > 0.0 { (part / whole).clamp(0.0, 1.0) } else { 0.0 }
}

/// Returns the smallest round number that is large enough: one of these ascending digits, times a power of ten.
pub fn first_round(digits: &[u64], is_enough: &dyn Fn(u64) -> bool) -> u64 {
    let mut numbers = (0..).flat_map(|power| digits.iter().map(move |digit| digit * 10_u64.pow(power)));
    numbers.find(|number| is_enough(*number)).expect("the numbers have no end")
}

/// Returns the keys that any state machine of these worlds has, in alphabetical order.
pub fn all_keys<'a>(worlds: &[&'a World]) -> BTreeSet<&'a Arc<str>> {
    let machines = worlds.iter().flat_map(|world| world.machines()).filter_map(Machine::kv);
    machines.flat_map(|kv| kv.iter().map(|(key, _)| key)).collect()
}
