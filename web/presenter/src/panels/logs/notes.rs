//! The news of a log as a picture: the entries with which it was compared, joined to its own by = or ≠, and a few words.

use std::ops::RangeInclusive;

use mini_raft_core::raft::{Entry, EntryId, Index, NodeId};
use mini_raft_core::sim::World;
use mini_raft_course::what_if::logs::log_of;

use super::cell::LogCellView;
use crate::analysis::Analysis;
use crate::analysis::data::{Repeat, has_only_term, repeat};
use crate::analysis::logs::LogNews;
use crate::cluster_view::log::{LogCell, LogRow};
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
    /// The index of the log's own entry that is part of a broken promise.
    pub wrong: Option<u64>,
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

    /// Adds what the note says about one of the log's own entries.
    pub fn mark(&self, LogCellView { entry, picture, .. }: &mut LogCellView) {
        picture.is_wrong = self.wrong == Some(entry.index);
        picture.is_skipped = self.skipped.contains(&entry.index);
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

/// Returns the note of each server, for logs whose first column has this index.
pub fn log_notes(analysis: Analysis, first: u64) -> Vec<LogNote> {
    let (news, mut notes) = (analysis.log_news(), Vec::<LogNote>::new());
    for (machine, own) in analysis.world.machines().iter().zip(&news) {
        let mut note = own.as_ref().map(|own| note(analysis, machine.id(), own)).unwrap_or_default();
        // Snapshots have a column before the first.
        note.below.retain(|it| *it.indexes.end() >= first || matches!(own, Some(LogNews::Skipped(_))));
        note.wrong = news.iter().flatten().find_map(|any| match any {
            LogNews::Lacks { entry, .. } if Some(any) == own.as_ref() => Some(entry.index.0),
            LogNews::Lacks { by, .. } if *by != Some(machine.id()) => None,
            LogNews::Lacks { entry, .. } | LogNews::Mismatched(entry) => {
                log_of(machine).holds(*entry).then_some(entry.index.0)
            }
            _ => None,
        });
        notes.push(note);
    }
    // Beside a broken promise, ordinary repairs would only distract.
    if notes.iter().any(|note| note.wrong.is_some()) {
        for note in notes.iter_mut().filter(|note| note.wrong.is_none()) {
            *note = LogNote { sentence: std::mem::take(&mut note.sentence), ..LogNote::default() };
        }
    }
    notes
}

/// Finds the repeated requests that a server has skipped.
pub(super) fn mark_skipped(notes: &mut [LogNote], rows: &[LogRow], world: &World) {
    for ((note, row), machine) in notes.iter_mut().zip(rows).zip(world.machines()) {
        for (position, LogCell { index, label, .. }) in row.cells.iter().enumerate() {
            // Comparing labels is cheaper than decoding requests.
            let looks_repeated = || row.cells[..position].iter().any(|earlier| earlier.label == *label);
            if !label.is_empty()
                && looks_repeated()
                && repeat(machine, Index(*index)) == Some(Repeat::Skipped)
            {
                note.skipped.push(*index);
            }
        }
    }
}

/// Returns the words below the logs. They tell only the most important news, or both sides of a danger or an election.
pub(super) fn remark(notes: &[LogNote], named: &[u32]) -> String {
    let told = || (0..).zip(notes).filter(|(_, note)| !note.words.is_empty());
    let is_like = |one: &LogNote, other: &LogNote| {
        one.news.iter().zip(&other.news).any(|(one, other)| one.is_like(other))
    };
    let sentence = |(node, note): (u32, &LogNote)| {
        let same = told().filter(|(other, it)| *other != node && is_like(it, note));
        match &same.map(|(other, _)| NodeId(other)).collect::<Vec<_>>()[..] {
            [] => note.words.clone(),
            same => sentences([&note.words, &tr!("The same at {servers}.", servers = text::names(same))]),
        }
    };
    let first = told()
        .min_by_key(|(node, note)| (note.is_vote(), !named.contains(node), !note.is_bad, note.is_spoiler));
    let Some((node, first)) = first else { return String::new() };
    let other_side = told().find(|(_, note)| match first.is_vote() {
        true => note.is_bad != first.is_bad,
        false => first.is_spoiler && note.is_spoiler && !is_like(note, first),
    });
    match other_side {
        Some(other) => sentences([sentence((node, first)), sentence(other)]),
        None => sentence((node, first)),
    }
}

/// Maximum number of removed entries that are drawn.
const REMOVED_MAX: usize = 12;

/// Returns the note that shows the news of a server's log.
pub(super) fn note(analysis: Analysis, node: NodeId, news: &LogNews) -> LogNote {
    let label = |entry: Option<&Entry>| {
        let entry = entry.filter(|entry| !has_only_term(analysis.world, entry.id()));
        entry.map(|entry| entry_words(&entry.payload)).unwrap_or_default()
    };
    let name = |id: EntryId| {
        Some(label(analysis.entry(id)))
            .filter(|it| !it.is_empty())
            .unwrap_or_else(|| tr!("entry {index}", index = id.index))
    };
    let compared = |id: EntryId, mark, agrees| Compared {
        indexes: id.index.0..=id.index.0,
        entry: EntryView { label: label(analysis.entry(id)).into(), ..EntryView::new(id.term.0, mark) },
        agrees: Some(agrees),
    };
    let words = text::entry::news(node, news, &name);
    let sentence = text::entry::news_details(news)
        .map_or_else(|| words.clone(), |details| sentences([&words, &details]));
    let mut note = LogNote { news: Some(news.clone()), words, sentence, is_bad: true, ..LogNote::default() };
    match *news {
        LogNews::Refused { leader, ref tries } => {
            note.name = tr!("name of a line of entries below a log" => "{leader} has");
            note.below = tries.iter().map(|id| compared(*id, Mark::Plain, false)).collect();
        }
        LogNews::Matched { leader, at } => {
            (note.name, note.is_bad) =
                (tr!("name of a line of entries below a log" => "{leader} has"), false);
            note.below.push(compared(at, Mark::Plain, true));
        }
        LogNews::Replaced { matched, first, last, seq, .. } => {
            note.name = tr!("name of a line of entries below a log" => "it had");
            note.below.extend((matched.index > Index::ZERO).then(|| compared(matched, Mark::Plain, true)));
            let before = analysis.entries_before(seq, node, first.index);
            for index in (first.index.0..=last.0).take(REMOVED_MAX) {
                let (old, is_first) =
                    (before.iter().find(|old| old.index.0 == index), index == first.index.0);
                let term = old.map_or(if is_first { first.term.0 } else { 0 }, |old| old.term.0);
                let entry = EntryView { label: label(old).into(), ..EntryView::new(term, Mark::Removed) };
                note.below.push(Compared {
                    indexes: index..=index,
                    entry,
                    agrees: is_first.then_some(false),
                });
            }
        }
        LogNews::Voted { is_granted, .. } => note.is_bad = !is_granted,
        LogNews::Skipped(last) => {
            (note.name, note.is_bad) = (tr!("name of a line of entries below a log" => "came late"), false);
            let entry =
                EntryView { label: snapshot_words(last.0).into(), is_skipped: true, ..EntryView::default() };
            note.below.push(Compared { indexes: 1..=last.0, entry, agrees: None });
        }
        LogNews::Lacks { entry, .. } => {
            note.name = tr!("name of a line of entries below a log" => "promised");
            note.below.push(compared(entry, Mark::Committed, false));
            note.below[0].entry.is_wrong = true;
        }
        LogNews::Installed(_) | LogNews::CommittedLate { .. } => note.is_bad = false,
        LogNews::Uncounted { .. } | LogNews::Rival { .. } | LogNews::LostDisk => note.is_spoiler = true,
        LogNews::UnsyncedVote(_) | LogNews::Mismatched(_) => {}
    }
    note
}
