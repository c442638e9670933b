//! Chooses the keys for the table below the logs. The work is bounded, however many entries and keys there are.

use std::sync::Arc;

use mini_raft_protocol::{Entry, Index};
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::servers::log_of;

use super::view::KEYS_MAX;
use crate::analysis::data::{LOOK_BACK, has_only_term, op_of, stored_keys};
use crate::panels::stage::scene::key_on_stage;
use crate::session::{Feature, PageSession};

/// Whether the page shows the table without a click: always in a free run, and from the second key on in a figure,
/// a lecture or a counterexample.
pub fn has_table(session: &PageSession) -> bool {
    let screen = session.screen();
    if !screen.has(Feature::AllKeys) || !screen.has(Feature::Column) {
        return false;
    }
    if screen.has(Feature::Slots) {
        return true;
    }
    let world = session.world();
    // The past keeps the table in place when a key is deleted, or all servers are down.
    let mut keys =
        written_keys(session).chain(stored_keys(world, KEYS_MAX)).cloned().chain(committed_keys(world));
    let Some(first) = keys.next() else { return false };
    keys.any(|key| key != first)
}

/// Returns the keys that were written so far, in the order of their first writes.
pub(crate) fn written_keys(session: &PageSession) -> impl Iterator<Item = &Arc<str>> {
    let world = session.world();
    let written = session.past().writes.keys_before(world.event_count());
    written.filter(|(entry, _)| !has_only_term(world, *entry)).map(|(_, key)| key)
}

/// Returns up to `count` keys, the most important first: the key on the stage, the keys written last, and then others.
pub(super) fn ranked_keys(session: &PageSession, count: usize) -> Vec<Arc<str>> {
    let world = session.world();
    // A snapshot removes the latest writes from the log, but the events still have them.
    let applied = session.analysis().applied_entries().take(LOOK_BACK * world.machines().len());
    let candidates = key_on_stage(session)
        .into_iter()
        .chain(committed_keys(world))
        .chain(applied.filter_map(|entry| written_key(world, entry)))
        .chain(stored_keys(world, KEYS_MAX).cloned());
    let mut keys = Vec::new();
    for key in candidates {
        if keys.len() == count {
            break;
        }
        if !keys.contains(&key) {
            keys.push(key);
        }
    }
    keys
}

/// Returns the keys of the last few committed entries, the latest first.
fn committed_keys(world: &World) -> impl Iterator<Item = Arc<str>> {
    let newest = world.machines().iter().max_by_key(|machine| machine.known_commit());
    let indexes = 1..=newest.map_or(Index::ZERO, Machine::known_commit).0;
    let entries = indexes.rev().take(LOOK_BACK).filter_map(move |index| log_of(newest?).get(Index(index)));
    entries.filter_map(|entry| written_key(world, entry))
}

fn written_key(world: &World, entry: &Entry) -> Option<Arc<str>> {
    if has_only_term(world, entry.id()) {
        return None;
    }
    op_of(entry).map(|op| op.key().clone())
}
