//! Shows what has just happened to a log, such as a refused append or a replaced entry.
//!
//! The entries with which the server has compared its log are drawn in a line below it, joined to its own by = or ≠. A
//! sentence says what the server did.

use std::ops::RangeInclusive;

use mini_raft_protocol::{Entry, EntryId, Index, NodeId};
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::servers::log_of;

use super::cell::LogCellView;
use super::fit::Fit;
use crate::analysis::Analysis;
use crate::analysis::data::{has_only_term, skipped_indexes};
use crate::analysis::logs::LogNews;
use crate::cluster_view::log::LogRow;
use crate::graphics::entry::{EntryView, Mark};
use crate::text::labels::{entry_words, snapshot_words};
use crate::text::{self, sentences};
use crate::tr;

/// What is drawn at one log, besides its entries.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogNote {
    /// What it shows.
    pub news: Option<LogNews>,
    /// The name of the line below the log: whose entries it has.
    pub name: String,
    /// The entries of that line.
    pub below: Vec<Compared>,
    /// What the server has done, in a sentence.
    pub words: String,
    /// All of this for a screen reader.
    pub sentence: String,
    /// Whether something was refused, removed or lost.
    pub is_bad: bool,
    /// Whether it says what will happen, and so may give the answer to a question away.
    pub is_spoiler: bool,
    /// The index of the log's own entry that is part of a broken guarantee.
    pub wrong: Option<u64>,
    /// The indexes of the entries that a lesson names, or else of the one that counts under the voting rule.
    pub decisive: Vec<u64>,
    /// The indexes of the repeated requests that the server has skipped.
    pub skipped: Vec<u64>,
}

impl LogNote {
    /// Whether the note has nothing to draw or to say.
    pub(super) fn is_blank(&self) -> bool {
        self.words.is_empty() && self.wrong.is_none() && self.skipped.is_empty()
    }

    /// Whether the server has compared its log with that of a candidate.
    pub(crate) fn is_vote(&self) -> bool {
        matches!(self.news, Some(LogNews::Voted { .. }))
    }

    /// Whether both notes report the same thing, at different servers.
    fn is_like(&self, other: &LogNote) -> bool {
        match (&self.news, &other.news) {
            (Some(own), Some(other)) => own.is_like(other),
            _ => false,
        }
    }

    /// Adds what the note says about one of the log's own entries.
    pub fn mark(&self, LogCellView { entry, picture, .. }: &mut LogCellView) {
        picture.is_wrong = self.wrong == Some(entry.index);
        picture.is_decisive = self.decisive.contains(&entry.index);
        picture.is_skipped = self.skipped.contains(&entry.index);
    }

    /// Shortens the line below the log for the columns of folded logs. A removed entry keeps its value, and a compared
    /// one its term.
    pub(super) fn shorten_labels(&mut self) {
        for Compared { entry, .. } in self.below.iter_mut().filter(|other| !other.is_snapshot()) {
            let value = entry.label.split_once(" = ").map_or(&*entry.label, |(_, value)| value);
            entry.label = if entry.mark == Mark::Plain { "" } else { value }.into();
        }
    }

    /// Joins the removed entries into one block, from the first that lies in a fold or is forgotten. Other
    /// entries in a fold are left out, and those below a shrunk column lose their words.
    pub(super) fn fold(&mut self, fit: &Fit) {
        for other in self.below.iter_mut().filter(|other| other.entry.term > 0) {
            if fit.column_at(*other.indexes.start()).is_some_and(|column| column.is_term_only) {
                other.entry.label = "".into();
                other.entry.is_noop = false;
            }
        }
        let is_folded =
            |other: &Compared| !other.is_snapshot() && fit.fold_at(*other.indexes.start()).is_some();
        self.below.retain(|other| other.entry.mark == Mark::Removed || !is_folded(other));
        let is_forgotten = |other: &Compared| other.entry.mark == Mark::Removed && other.entry.term == 0;
        let Some(position) = self.below.iter().position(|other| is_folded(other) || is_forgotten(other))
        else {
            return;
        };
        let joined = self.below.split_off(position);
        self.below.push(removed_block(*joined[0].indexes.start(), *joined[joined.len() - 1].indexes.end()));
    }
}

/// An entry or a snapshot that is not in the log at which it stands.
#[derive(Clone, Debug, PartialEq)]
pub struct Compared {
    /// Its columns.
    pub indexes: RangeInclusive<u64>,
    pub entry: EntryView,
    /// Whether it equals the log's own entry; `None` if the server has not compared them.
    pub agrees: Option<bool>,
}

impl Compared {
    /// Whether it is a snapshot that came late.
    pub fn is_snapshot(&self) -> bool {
        self.entry.is_skipped
    }
}

/// Returns the note of each server, for logs whose first column has this index.
pub fn log_notes(analysis: Analysis, first: u64) -> Vec<LogNote> {
    let news = analysis.log_news();
    let mut notes = Vec::new();
    for (machine, own) in analysis.world.machines().iter().zip(&news) {
        let mut note = own.as_ref().map(|own| note(analysis, machine.id(), own)).unwrap_or_default();
        // Snapshots have a column before the first.
        if !matches!(own, Some(LogNews::Skipped(_))) {
            note.below.retain(|compared| *compared.indexes.end() >= first);
        }
        note.wrong = news.iter().flatten().find_map(|any| wrong_index(machine, any, own.as_ref()));
        notes.push(note);
    }
    // Beside a broken guarantee, ordinary repairs would only distract.
    if notes.iter().any(|note| note.wrong.is_some()) {
        for note in notes.iter_mut().filter(|note| note.wrong.is_none()) {
            *note = LogNote { sentence: std::mem::take(&mut note.sentence), ..LogNote::default() };
        }
    }
    notes
}

/// If `news` of any log reports a broken guarantee that involves this machine, returns the index to mark in its log.
/// `own` is the machine's own news.
///
/// A missing entry is marked at the server that lacks it, and at the first that applied it. A mismatched entry is
/// marked at every server that has it.
fn wrong_index(machine: &Machine, news: &LogNews, own: Option<&LogNews>) -> Option<u64> {
    let (entry, is_involved) = match news {
        LogNews::Lacks { entry, by, .. } => {
            let has_applied = *by == Some(machine.id()) && log_of(machine).holds(*entry);
            (entry, own == Some(news) || has_applied)
        }
        LogNews::Mismatched(entry) => (entry, log_of(machine).holds(*entry)),
        _ => return None,
    };
    is_involved.then_some(entry.index.0)
}

/// Adds to each note the indexes of the repeated requests that its server has skipped.
pub(super) fn mark_skipped(notes: &mut [LogNote], rows: &[LogRow], world: &World) {
    for ((note, row), machine) in notes.iter_mut().zip(rows).zip(world.machines()) {
        if let Some((first, last)) = row.cells.first().zip(row.cells.last()) {
            note.skipped = skipped_indexes(machine, first.index..=last.index);
        }
    }
}

/// Returns the words below the logs. They tell only the most important news, or both sides of a danger or an election.
pub(super) fn remark(notes: &[LogNote], named: &[u32]) -> String {
    // `false` sorts first. So votes come last, and before them the order is: named servers, bad news, no spoilers.
    let most_important = with_words(notes)
        .min_by_key(|(node, note)| (note.is_vote(), !named.contains(node), !note.is_bad, note.is_spoiler));
    let Some((node, first)) = most_important else { return String::new() };
    let other_side = with_words(notes).find(|(_, note)| {
        if first.is_vote() {
            note.is_bad != first.is_bad
        } else {
            first.is_spoiler && note.is_spoiler && !note.is_like(first)
        }
    });
    let words = remark_on(node, first, notes);
    match other_side {
        Some((other, note)) => sentences([words, remark_on(other, note, notes)]),
        None => words,
    }
}

/// Returns the notes that say something, each with the number of its server. A lost disk has its mark on the stage.
fn with_words(notes: &[LogNote]) -> impl Iterator<Item = (u32, &LogNote)> {
    (0..).zip(notes).filter(|(_, note)| !note.words.is_empty() && note.news != Some(LogNews::LostDisk))
}

/// Returns the words of a server's note, and names the other servers at which the same has happened.
fn remark_on(node: u32, note: &LogNote, notes: &[LogNote]) -> String {
    let same: Vec<NodeId> = with_words(notes)
        .filter(|(other, other_note)| *other != node && other_note.is_like(note))
        .map(|(other, _)| NodeId(other))
        .collect();
    if same.is_empty() {
        return note.words.clone();
    }
    sentences([&note.words, &tr!("The same at {servers}.", servers = text::names(&same))])
}

/// Maximum number of removed entries that are drawn one by one.
const REMOVED_MAX: usize = 12;

/// Returns the note that shows the news of a server's log.
pub(super) fn note(analysis: Analysis, node: NodeId, news: &LogNews) -> LogNote {
    let words = text::entry::news(node, news, &|id| entry_name(analysis, id));
    let sentence = match text::entry::news_details(news) {
        Some(details) => sentences([&words, &details]),
        None => words.clone(),
    };
    let mut note = LogNote { news: Some(news.clone()), words, sentence, is_bad: true, ..LogNote::default() };
    match *news {
        LogNews::Refused { leader, ref tries } => {
            note.name = tr!("name of a line of entries below a log" => "{leader} has");
            note.below = tries.iter().map(|id| differing(analysis, *id, Mark::Plain)).collect();
        }
        LogNews::Matched { leader, at } => {
            note.name = tr!("name of a line of entries below a log" => "{leader} has");
            note.is_bad = false;
            note.below.push(agreeing(analysis, at));
        }
        LogNews::Replaced { matched, first, last, seq, .. } => {
            note.name = tr!("name of a line of entries below a log" => "it had");
            if matched.index > Index::ZERO {
                note.below.push(agreeing(analysis, matched));
            }
            let before = analysis.entries_before(seq, node, first.index);
            for index in (first.index.0..=last.0).take(REMOVED_MAX) {
                let old = before.iter().find(|old| old.index.0 == index);
                note.below.push(removed(analysis.world, index, old, first));
            }
            let rest = first.index.0 + REMOVED_MAX as u64;
            if rest <= last.0 {
                note.below.push(removed_block(rest, last.0));
            }
        }
        LogNews::Voted { is_granted, .. } => note.is_bad = !is_granted,
        LogNews::Skipped(last) => {
            note.name = tr!("name of a line of entries below a log" => "came late");
            note.is_bad = false;
            let entry =
                EntryView { label: snapshot_words(last.0).into(), is_skipped: true, ..EntryView::default() };
            note.below.push(Compared { indexes: 1..=last.0, entry, agrees: None });
        }
        LogNews::Lacks { entry, .. } => {
            note.name = tr!("name of a line of entries below a log" => "promised");
            let mut promised = differing(analysis, entry, Mark::Committed);
            promised.entry.is_wrong = true;
            note.below.push(promised);
        }
        LogNews::Installed(_) | LogNews::CommittedLate { .. } => note.is_bad = false,
        LogNews::Uncounted { .. } | LogNews::Rival { .. } | LogNews::LostDisk => note.is_spoiler = true,
        LogNews::UnsyncedVote(_) | LogNews::Mismatched(_) => {}
    }
    note
}

/// Returns an entry that differs from the log's own at its index.
fn differing(analysis: Analysis, id: EntryId, mark: Mark) -> Compared {
    let label = label(analysis.world, analysis.entry(id)).into();
    Compared {
        indexes: id.index.0..=id.index.0,
        entry: EntryView { label, ..EntryView::new(id.term.0, mark) },
        agrees: Some(false),
    }
}

fn agreeing(analysis: Analysis, id: EntryId) -> Compared {
    Compared { agrees: Some(true), ..differing(analysis, id, Mark::Plain) }
}

/// Returns the entry that was removed at this index. `old` is `None` if the page no longer remembers it. The server has
/// compared only the `first` of the entries that it removed.
pub(super) fn removed(world: &World, index: u64, old: Option<&Entry>, first: EntryId) -> Compared {
    let is_first = index == first.index.0;
    let term = match old {
        Some(old) => old.term.0,
        None if is_first => first.term.0,
        None => 0,
    };
    Compared {
        indexes: index..=index,
        entry: EntryView { label: label(world, old).into(), ..EntryView::new(term, Mark::Removed) },
        agrees: if is_first { Some(false) } else { None },
    }
}

fn removed_block(first: u64, last: u64) -> Compared {
    let label = format!("×{}", last - first + 1).into();
    Compared {
        indexes: first..=last,
        entry: EntryView { label, ..EntryView::new(0, Mark::Removed) },
        agrees: None,
    }
}

/// Returns the content of an entry in a few words. Empty if that is unknown.
fn label(world: &World, entry: Option<&Entry>) -> String {
    match entry {
        Some(entry) if !has_only_term(world, entry.id()) => entry_words(&entry.payload),
        _ => String::new(),
    }
}

fn entry_name(analysis: Analysis, id: EntryId) -> String {
    let label = label(analysis.world, analysis.entry(id));
    if label.is_empty() { tr!("entry {index}", index = id.index) } else { label }
}
