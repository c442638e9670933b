//! The table below the logs: a row for each server, with its values of the keys that were written last.
//!
//! All widths are in multiples of the font's size.

use std::sync::Arc;

use mini_raft_protocol::Index;
use mini_raft_sim::cluster::{Machine, World};

use super::keys::{ranked_keys, written_keys};
use super::view::KEYS_MAX;
use crate::analysis::Analysis;
use crate::analysis::applied::JustApplied;
use crate::analysis::data::{Agreement, value};
use crate::graphics::sizes::MARK_SCALE;
use crate::graphics::text_width::{regular_width, text_width};
use crate::session::PageSession;
use crate::sort::sort_by_key;
use crate::text::short_index;
use crate::{t, tr};

/// The space between the words of two columns.
const GAP: f64 = 0.6;
/// Most words fit this width with their mark, so the columns seldom move.
const KEY_WIDTH_MIN: f64 = 5.4;
/// A longer value gets only the room that the other keys leave.
const KEY_WIDTH_MAX: f64 = 9.5;
/// So many columns share the width from the start, so that a new key moves no other.
const SLOTS_MAX: usize = 4;
/// No column has room for more characters.
const CHARACTERS_MAX: usize = 60;
/// The share of its width that a value needs beside a mark, where it is not bold.
const MARKED_SCALE: f64 = 0.9;

/// How many keys the table shows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Room {
    /// As many as fit this width, and at least one.
    Width(f64),
    /// As many as the tab *Data*. The table scrolls.
    Unlimited,
}

impl Room {
    /// Only the key on the stage.
    pub const ONE_KEY: Room = Room::Width(0.0);
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct DataTable {
    /// The keys, in the order of their columns.
    pub keys: Vec<Arc<str>>,
    /// Whether other keys did not fit.
    pub has_more_keys: bool,
    /// The widths of all columns, as a value for `grid-template-columns`.
    pub columns: String,
    /// The servers, ordered by number.
    pub rows: Vec<DataRow>,
}

/// The data of one server.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DataRow {
    /// How far it has applied: "20", or "13 of 20" if more is committed. Empty while no server has data.
    pub applied: String,
    /// Whether more is committed than it has applied.
    pub lags: bool,
    /// Why it has no data. This takes the place of `applied` and `cells`.
    pub note: Option<&'static str>,
    /// Its values, in the order of [`DataTable::keys`].
    pub cells: Vec<DataCell>,
}

/// The value of one key on one server.
#[derive(Clone, Debug, PartialEq)]
pub struct DataCell {
    pub value: Option<Arc<str>>,
    /// Whether it is known what the server has. A recording that begins late may lack keys.
    pub is_known: bool,
    pub agreement: Agreement,
    /// The term of the entry that has just written it.
    pub lit_term: Option<u64>,
}

impl DataCell {
    /// Returns the value, or the sign for a missing one.
    pub fn text(&self) -> &str {
        self.value.as_deref().unwrap_or(if self.is_known { "–" } else { "?" })
    }
}

/// Returns the word after a value that is not current.
pub fn mark(agreement: Agreement) -> Option<&'static str> {
    match agreement {
        Agreement::Current => None,
        Agreement::Behind => Some(t!("after a value" => "(old)")),
        Agreement::Disagrees(_) => Some("≠"),
    }
}

/// Returns the heading of the column that says how far each server has applied its log.
pub fn applied_heading() -> &'static str {
    t!("heading above log indexes" => "applied")
}

/// Returns the table for the present moment.
pub fn data_table(session: &PageSession, room: Room) -> DataTable {
    let analysis = session.analysis();
    let world = session.world();
    let name_width = name_width(session);
    let applied_width = applied_width(world);
    let (mut keys, has_more_keys) = match room {
        Room::Width(width) => fitting_keys(session, width - name_width - applied_width),
        Room::Unlimited => (ranked_keys(session, KEYS_MAX), false),
    };
    // Which writes the page has seen of a real cluster depends on when it was loaded.
    let written: Vec<_> = if world.record().is_some() { Vec::new() } else { written_keys(session).collect() };
    // The order of the first writes never changes, so the keys that stay keep theirs, also after a reload.
    sort_by_key(&mut keys, |key| {
        (written.iter().position(|other| *other == key).unwrap_or(usize::MAX), key.clone())
    });
    let mut widths: Vec<f64> = keys.iter().map(|key| key_width(world, key)).collect();
    if let Room::Width(width) = room {
        share_width(&mut widths, width - name_width - applied_width);
    }
    let mut columns = format!("{name_width:.2}em {applied_width:.2}em");
    for width in widths {
        columns += &format!(" minmax({width:.2}em, 1fr)");
    }
    let servers = world.machines().iter().zip(analysis.just_applied());
    let mut rows: Vec<DataRow> =
        servers.map(|(machine, applied)| row(analysis, machine, &applied, &keys)).collect();
    if session.hides_brief_states() {
        rows.iter_mut().flat_map(|row| &mut row.cells).for_each(|cell| cell.lit_term = None);
    }
    DataTable { keys, has_more_keys, columns, rows }
}

/// Limits long values to the room that the other keys leave, and adds the empty columns.
fn share_width(widths: &mut Vec<f64>, room: f64) {
    let needed: f64 = widths.iter().map(|width| width.min(KEY_WIDTH_MAX)).sum();
    let mut spare = (room - needed).max(0.0);
    for width in widths.iter_mut().filter(|width| **width > KEY_WIDTH_MAX) {
        *width = width.min(KEY_WIDTH_MAX + spare);
        spare -= *width - KEY_WIDTH_MAX;
    }
    widths.resize(slot_count(room), 0.0);
}

fn slot_count(width: f64) -> usize {
    ((width / KEY_WIDTH_MIN) as usize).clamp(1, SLOTS_MAX)
}

fn has_data(machine: &Machine) -> bool {
    machine.kv().is_some_and(|kv| !kv.is_empty())
}

/// Returns the most important keys that fit this width, and whether there are others.
fn fitting_keys(session: &PageSession, width: f64) -> (Vec<Arc<str>>, bool) {
    let count_max = slot_count(width);
    let mut keys = Vec::new();
    let mut used = 0.0;
    for key in ranked_keys(session, count_max + 1) {
        used += key_width(session.world(), &key).min(KEY_WIDTH_MAX);
        if keys.len() == count_max || (used > width && !keys.is_empty()) {
            return (keys, true);
        }
        keys.push(key);
    }
    (keys, false)
}

fn row(analysis: Analysis, machine: &Machine, just_applied: &JustApplied, keys: &[Arc<str>]) -> DataRow {
    let Some(node) = machine.node() else {
        let note = if machine.boots() > 0 { t!("down") } else { t!("value of a key" => "not reported") };
        return DataRow { note: Some(note), ..DataRow::default() };
    };
    if machine.is_untracked() {
        return DataRow { note: Some("?"), ..DataRow::default() };
    }
    let applied = node.last_applied();
    let has_any_data = analysis.world.machines().iter().any(has_data);
    if applied == Index::ZERO && has_any_data {
        return DataRow { note: Some(t!("nothing applied yet")), ..DataRow::default() };
    }
    let committed = analysis.world.committed().index;
    DataRow {
        applied: if !has_any_data {
            String::new()
        } else if applied < committed {
            progress(applied, committed)
        } else {
            short_index(applied.0)
        },
        lags: has_any_data && applied < committed,
        note: None,
        cells: keys.iter().map(|key| cell(analysis, machine, just_applied, key)).collect(),
    }
}

fn cell(analysis: Analysis, machine: &Machine, just_applied: &JustApplied, key: &str) -> DataCell {
    let known = value(analysis.world, machine, key);
    DataCell {
        is_known: known.is_some(),
        value: known.flatten(),
        agreement: analysis.agreement(machine, key).unwrap_or(Agreement::Current),
        lit_term: just_applied.term_of_write(machine, key).map(|term| term.0),
    }
}

fn progress(applied: Index, committed: Index) -> String {
    tr!("{applied} of {committed}", applied = short_index(applied.0), committed = short_index(committed.0))
}

fn name_width(session: &PageSession) -> f64 {
    let names = session.names();
    let widths = session.world().machines().iter().map(|machine| text_width(&names.node(machine.id().0)));
    widths.fold(text_width(t!("Data")), f64::max).min(KEY_WIDTH_MAX) + GAP
}

/// Leaves room for a server that is behind, and for two digits, so that the columns stay in place.
fn applied_width(world: &World) -> f64 {
    let committed = world.committed().index.max(Index(10));
    text_width(&progress(committed, committed)).max(text_width(applied_heading())) + GAP
}

/// Leaves room for a mark after each value, for the same reason.
fn key_width(world: &World, key: &str) -> f64 {
    let values = world.machines().iter().filter_map(|machine| machine.kv()?.get(key));
    let value_width = values.map(|value| bounded_width(&value)).fold(0.0, f64::max);
    let mark_width = MARK_SCALE * mark(Agreement::Behind).map_or(0.0, regular_width);
    let width = (MARKED_SCALE * value_width + mark_width).max(value_width).max(bounded_width(key)) + GAP;
    width.max(KEY_WIDTH_MIN)
}

/// Measures only the beginning of a text, which may be very long.
fn bounded_width(text: &str) -> f64 {
    let end = text.char_indices().nth(CHARACTERS_MAX).map_or(text.len(), |(position, _)| position);
    text_width(&text[..end])
}
