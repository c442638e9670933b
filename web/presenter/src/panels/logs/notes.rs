//! The news of a log as a picture: the entries with which it was compared, joined to its own by = or ≠, and a few words.

use std::cmp::Ordering;
use std::ops::RangeInclusive;

use mini_raft_core::check::Checks;
use mini_raft_core::raft::{EntryId, Index, NodeId};
use mini_raft_core::sim::{EventKind, Machine, World};
use mini_raft_course::what_if::logs::log_of;
use mini_raft_course::what_if::repair::win_once_back;

use super::cell::LogCellView;
use super::news::{LogNews, entries_before, log_news};
use crate::model::entry::{EntryView, Mark};
use crate::model::log::{LogCell, LogRow, has_only_term};
use crate::model::past_events::Past;
use crate::model::what_if::strings::once;
use crate::panels::stage::servers::has_skipped;
use crate::text::{self, labels::entry_words};

/// What is drawn at one log, besides its entries.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogNote {
    /// The name of the line below the log: whose entries it has.
    pub name: String,
    /// The entries of that line.
    pub below: Vec<Compared>,
    /// The answer to a candidate, which stands after the log.
    pub vote: Option<String>,
    /// What the server has done, in words that follow its name.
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
pub fn log_notes(world: &World, past: Past, checks: &Checks, first: u64) -> Vec<LogNote> {
    let (news, mut notes) = (log_news(world, past, checks), Vec::<LogNote>::new());
    for (machine, own) in world.machines().iter().zip(&news) {
        let mut note = own.as_ref().map(|own| note(machine.id(), own, world, past)).unwrap_or_default();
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
            if !label.is_empty() && looks_repeated() && has_skipped(machine, Index(*index)) {
                note.skipped.push(*index);
            }
        }
    }
}

/// Returns the words below the logs. They tell only the most important news, or both sides of a danger or an election.
pub(super) fn remark(notes: &[LogNote], named: &[u32]) -> String {
    let told = || (0..).zip(notes).filter(|(_, note)| !note.words.is_empty());
    let sentence = |(node, note): (u32, &LogNote)| {
        let same = told().filter(|(other, it)| *other != node && it.words == note.words);
        match &same.map(|(other, _)| NodeId(other)).collect::<Vec<_>>()[..] {
            [] => format!("{} {}.", NodeId(node), note.words),
            same => format!("{} {}; the same at {}.", NodeId(node), note.words, text::names(same)),
        }
    };
    let first = told().min_by_key(|(node, note)| {
        (note.vote.is_some(), !named.contains(node), !note.is_bad, note.is_spoiler)
    });
    let Some((node, first)) = first else { return String::new() };
    let other_side = told().find(|(_, note)| match first.vote {
        Some(_) => note.is_bad != first.is_bad,
        None => first.is_spoiler && note.is_spoiler && note.words != first.words,
    });
    match other_side {
        Some(other) => format!("{} {}", sentence((node, first)), sentence(other)),
        None => sentence((node, first)),
    }
}

/// Returns the note that the vote of a server is only in its memory, if it is.
pub(super) fn unsynced_vote(machine: &Machine) -> Option<LogNote> {
    let (node, on_disk) = (machine.node()?, machine.disk().hard_state());
    let vote = node
        .voted_for()
        .filter(|vote| (Some(*vote), node.current_term()) != (on_disk.voted_for, on_disk.current_term))?;
    let words = format!("votes for {vote}, but that is not on disk yet");
    Some(LogNote {
        sentence: format!("{}: {words}.", machine.id()),
        words,
        is_bad: true,
        ..LogNote::default()
    })
}

/// Maximum number of removed entries that are drawn.
const REMOVED_MAX: usize = 12;

fn note(node: NodeId, news: &LogNews, world: &World, past: Past) -> LogNote {
    let compared = |id: EntryId, mark, agrees| Compared {
        indexes: id.index.0..=id.index.0,
        entry: EntryView { label: label(id, world, past).into(), ..EntryView::new(id.term.0, mark) },
        agrees,
    };
    let mut note = LogNote { is_bad: true, is_spoiler: *news == LogNews::LostDisk, ..LogNote::default() };
    let name = |id: EntryId| {
        Some(label(id, world, past))
            .filter(|it| !it.is_empty())
            .unwrap_or_else(|| format!("entry {}", id.index))
    };
    let mut details = String::new();
    note.words = match *news {
        LogNews::Refused { leader, ref tries } => {
            note.name = format!("{leader} has");
            note.below = tries.iter().map(|id| compared(*id, Mark::Plain, Some(false))).collect();
            details =
                format!(" It lacks {}.", text::listed(tries.iter().map(|id| text::log_end(*id)).collect()));
            format!("lacks this entry of {leader}, and refuses")
        }
        LogNews::Matched { leader, at } => {
            (note.name, note.is_bad) = (format!("{leader} has"), false);
            note.below.push(compared(at, Mark::Plain, Some(true)));
            details = format!(" Both have {}.", text::log_end(at));
            format!("agrees with {leader} here, and accepts")
        }
        LogNews::Replaced { leader, matched, first, last, seq } => {
            note.name = "it had".to_owned();
            note.below
                .extend((matched.index > Index::ZERO).then(|| compared(matched, Mark::Plain, Some(true))));
            let old = entries_before(seq, node, first.index, world, past);
            for index in (first.index.0..=last.0).take(REMOVED_MAX) {
                let is_first = index == first.index.0;
                let mut entry = EntryView::new(if is_first { first.term.0 } else { 0 }, Mark::Removed);
                if let Some(old) = old.iter().find(|old| old.index.0 == index) {
                    entry.term = old.term.0;
                    if !has_only_term(world, old.id()) {
                        entry.label = entry_words(&old.payload).into();
                    }
                }
                note.below.push(Compared {
                    indexes: index..=index,
                    entry,
                    agrees: is_first.then_some(false),
                });
            }
            details = format!(" It has removed {}.", text::entries(first.index, last));
            format!("took the entries of {leader} instead")
        }
        LogNews::Voted { candidate, ours, theirs, is_granted, pre_vote, .. } => {
            let vote = match (is_granted, pre_vote) {
                (true, true) => "would vote for",
                (true, false) => "voted for",
                (false, _) => "refused",
            };
            let answer = if is_granted { "yes" } else { "no" };
            note.is_bad = !is_granted;
            let has_two_terms = ours.term != theirs.term && ours.index.min(theirs.index) > Index::ZERO;
            note.vote = Some(match ours.index.cmp(&theirs.index) {
                _ if has_two_terms => {
                    let sign = if ours.term < theirs.term { '<' } else { '>' };
                    format!("{answer}: {} {sign} {}", ours.term.0, theirs.term.0)
                }
                Ordering::Less => format!("{answer}: has less"),
                Ordering::Equal => format!("{answer}: same"),
                Ordering::Greater => format!("{answer}: has more"),
            });
            details = format!(
                " That log ends with {}, its own with {}.",
                text::log_end(theirs),
                text::log_end(ours)
            );
            // The winner's log has grown since.
            format!("{vote} {candidate}, whose log was then {}", rank(theirs, ours))
        }
        LogNews::Installed(last) => {
            note.is_bad = false;
            format!("caught up with the leader’s snapshot 1–{last}")
        }
        LogNews::Skipped(last) => {
            (note.name, note.is_bad) = ("came late".to_owned(), false);
            let entry = EntryView {
                label: format!("snapshot 1–{last}").into(),
                is_skipped: true,
                ..EntryView::new(0, Mark::Plain)
            };
            note.below.push(Compared { indexes: 1..=last.0, entry, agrees: None });
            "skips this snapshot: it brings nothing new".to_owned()
        }
        LogNews::CommittedLate { index, successor } => {
            note.is_bad = false;
            let entry = world.machine(node).and_then(|machine| log_of(machine).get(index));
            let words = entry.map(|entry| entry_words(&entry.payload)).filter(|words| !words.is_empty());
            format!(
                "committed {}, after {successor} was elected",
                words.unwrap_or_else(|| format!("entry {index}"))
            )
        }
        LogNews::Uncounted { entry, copies } => {
            note.is_spoiler = true;
            format!(
                "cannot commit {} yet: it is in {copies} logs, but from the old term {}",
                name(entry),
                entry.term.0
            )
        }
        LogNews::Rival(entry) => {
            note.is_spoiler = true;
            let later = world.machine(node).and_then(|machine| win_once_back(world, machine));
            let when = later.map(|(back, _)| format!(" {},", once(back))).unwrap_or_default();
            format!("could win{when} and erase {}", name(entry))
        }
        LogNews::LostDisk => "lost its disk: its copies do not count".to_owned(),
        LogNews::Lacks { entry, by } => {
            note.name = "promised".to_owned();
            let mut promised = compared(entry, Mark::Committed, Some(false));
            promised.entry.is_wrong = true;
            note.below.push(promised);
            details = format!(" That is {}.", text::log_end(entry));
            format!(
                "lacks the entry that {} committed",
                by.map_or("a leader".to_owned(), |by| by.to_string())
            )
        }
        LogNews::Mismatched(entry) => {
            format!("shares entry {} with a log that differs up to there", entry.index)
        }
    };
    note.sentence = format!("{node}: {}.{details}", note.words);
    note
}

/// Says how the end of a candidate's log compares with that of the voter (§5.4.1).
fn rank(theirs: EntryId, ours: EntryId) -> &'static str {
    match (theirs.term.cmp(&ours.term), theirs.index.cmp(&ours.index)) {
        (Ordering::Less, _) => "older",
        (Ordering::Greater, _) => "newer",
        (_, Ordering::Less) => "shorter",
        (_, Ordering::Greater) => "longer",
        _ => "the same",
    }
}

/// Returns the content of an entry that some log has, or that some server has applied.
fn label(id: EntryId, world: &World, past: Past) -> String {
    let held = world.machines().iter().filter_map(|machine| log_of(machine).get(id.index));
    let applied = past.entry_events().filter_map(|event| match &event.kind {
        EventKind::Apply { entry, .. } => Some(entry),
        _ => None,
    });
    held.chain(applied)
        .find(|entry| entry.id() == id && !has_only_term(world, id))
        .map(|entry| entry_words(&entry.payload))
        .unwrap_or_default()
}
