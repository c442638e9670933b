//! What is said of a log and its entries: their state, their news, and whether they can still be lost.

use mini_raft_course::what_if::repair::Back;
use mini_raft_course::what_if::risk::{Risk, Rival};
use mini_raft_protocol::{EntryId, NodeId};

use super::{clauses, entries, listed, log_end, names, sentences, server, vote};
use crate::analysis::checked::KnownCopies;
use crate::analysis::commit::Fate;
use crate::analysis::difference::Difference;
use crate::analysis::logs::LogNews;
use crate::analysis::tally::{Count, total};
use crate::graphics::entry::{EntryView, Mark};
use crate::i18n::Phrase;
use crate::{phrase, t, tr, trn};

/// Reads out what the picture of an entry in a server's log says. `committed` is the word of the legend.
pub fn state(picture: &EntryView, committed: &str) -> String {
    let known = match picture.mark {
        // Translators: Here and below, {committed} is the word of the legend: "committed" or "final".
        Mark::Committed => tr!("known as {committed}"),
        _ => tr!("not yet known as {committed}"),
    };
    let mut marks = vec![known.as_str()];
    if picture.is_unsynced {
        marks.push(t!("not on disk yet"));
    }
    if let Some(is_safe) = picture.is_safe {
        marks.push(if is_safe { t!("safe") } else { t!("could be lost") });
    }
    if picture.is_skipped {
        marks.push(t!("skipped as a repeat"));
    }
    clauses(marks)
}

/// Tells the news of a server's log in a sentence. `name` names an entry.
pub fn news(node: NodeId, news: &LogNews, name: &dyn Fn(EntryId) -> String) -> String {
    match *news {
        LogNews::Refused { leader, .. } => tr!("{node} lacks this entry of {leader}, and refuses."),
        LogNews::Matched { leader, .. } => tr!("{node} agrees with {leader} here, and accepts."),
        LogNews::Replaced { leader, .. } => tr!("{node} took the entries of {leader} instead."),
        LogNews::Voted { candidate, is_granted, pre_vote, ours, theirs, .. } => {
            vote::comparison(node, candidate, vote::Answer { is_granted, pre_vote }, ours > theirs)
        }
        LogNews::UnsyncedVote(candidate) => {
            tr!("{node} votes for {candidate}, but that is not on disk yet.")
        }
        LogNews::Installed(last) => tr!("{node} installed the leader’s snapshot 1–{last}."),
        LogNews::Skipped(_) => tr!("{node} skips this snapshot: it brings nothing new."),
        LogNews::CommittedLate { entry, successor } => {
            tr!("{node} committed {entry}, after {successor} was elected.", entry = name(entry))
        }
        LogNews::Uncounted { entry, copies } => {
            trn!(
                "{node} cannot commit {entry} yet: it is in 1 log, but from the old term {term}.",
                "{node} cannot commit {entry} yet: it is in {copies} logs, but from the old term {term}.",
                copies,
                entry = name(entry),
                term = entry.term
            )
        }
        LogNews::Rival { entry, back } => {
            let entry = name(entry);
            match back {
                None => tr!("{node} could still replace {entry}."),
                // Translators: {once} is a clause such as "once it is back".
                Some(back) => tr!("{node} could still replace {entry} {once}.", once = once(back)),
            }
        }
        LogNews::LostDisk => server::lost_disks(&[node]),
        LogNews::Lacks { by: Some(by), .. } => tr!("{node} lacks the entry that {by} committed."),
        LogNews::Lacks { by: None, .. } => tr!("{node} lacks the entry that a leader committed."),
        LogNews::Mismatched(entry) => {
            tr!("{node} shares entry {index} with another log, but they differ.", index = entry.index)
        }
    }
}

/// Returns a sentence for a screen reader, to be read after [`news()`]. It names the entries that other users see
/// drawn at the log.
pub fn news_details(news: &LogNews) -> Option<String> {
    // `log_end` suits any entry: "entry 17 of term 3".
    Some(match *news {
        LogNews::Refused { ref tries, .. } => {
            tr!("It lacks {entries}.", entries = listed(tries.iter().map(|id| log_end(*id)).collect()))
        }
        LogNews::Matched { at, .. } if at != EntryId::ZERO => tr!("Both have {entry}.", entry = log_end(at)),
        LogNews::Replaced { first, last, .. } => {
            tr!("It has removed {entries}.", entries = entries(first.index, last))
        }
        LogNews::Voted { ours, theirs, .. } => vote::log_ends(ours, theirs),
        LogNews::Lacks { entry, .. } => tr!("That is {entry}.", entry = log_end(entry)),
        _ => return None,
    })
}

/// Says why a difference between servers does no harm.
pub fn difference(difference: Difference) -> String {
    match difference {
        Difference::OldLeader(node) => tr!("{node} leads an old term, so no new request commits there."),
        Difference::Conflict(node) => tr!("{node} has entries in conflict, but none is committed."),
        Difference::Behind(node) => tr!("{node} is only behind. It has committed nothing different."),
    }
}

/// Says on how many of the voters an entry is, and what may yet become of it.
pub fn fate(fate: &Fate, holders: &[Count]) -> String {
    let EntryId { index, term } = fate.entry;
    // Translators: {voters} is a count such as "2 of 5 voters".
    let place = tr!("Entry {index} of term {term} is on {voters}.", voters = super::tally::share(holders));
    let future = if let Risk::Rival(rival) = &fate.risk {
        threat(rival.node, fate.back)
    } else if fate.is_committed {
        tr!("It is committed.")
    } else if fate.risk == Risk::Safe {
        tr!("It can no longer be lost, although no leader knows that yet.")
    } else {
        tr!("No leader of this run has committed it.")
    };
    sentences([place, future])
}

/// Says that a leader commits an entry.
pub fn counted(leader: &str, known: &KnownCopies) -> String {
    let index = known.entry.index;
    let copies = total(&known.counts);
    trn!(
        "{leader} knows of 1 copy of entry {index}, and commits it.",
        "{leader} knows of {copies} copies of entry {index}, and commits it.",
        copies
    )
}

/// Says that a leader does not commit an entry of an old term, although it knows of these copies.
pub fn not_counted(leader: &str, known: &KnownCopies) -> String {
    let EntryId { index, term } = known.entry;
    let copies = total(&known.counts);
    trn!(
        "{leader} knows of 1 copy of entry {index}, but does not commit it, because it is from the old term {term}.",
        "{leader} knows of {copies} copies of entry {index}, but does not commit it, because it is from the old term {term}.",
        copies
    )
}

/// Why a safe entry cannot be lost.
pub const WHY_SAFE: Phrase = phrase!(
    "Every majority includes a server with this entry. That server votes only for logs that have the entry, so every \
     later leader has it."
);

/// Answers whether an entry can still be lost.
pub fn risk(fate: &Fate) -> String {
    let answer = match &fate.risk {
        Risk::Safe => return sentences([t!("No, as long as no disk is lost."), WHY_SAFE.get()]),
        Risk::NotGuaranteed => t!("Normally not, but here nothing is certain."),
        Risk::Hidden => {
            t!("An entry is committed at this index, but the recording does not show which one.")
        }
        Risk::Rival(Rival { node, voters, .. }) => {
            let threat = threat(*node, fate.back);
            return match voters.len() {
                // Translators: Here and below, {threat} is a whole sentence: "node-2 could still replace it."
                0 => tr!("Yes. {threat} {node} does not have the entry, and its own vote is enough."),
                _ => tr!(
                    "Yes. {threat} {voters} would vote for {node}, which does not have the entry.",
                    voters = names(voters)
                ),
            };
        }
        Risk::Undecided => {
            t!("Perhaps. The page cannot be sure.")
        }
        Risk::Unproven => {
            t!(
                "Yes. A server without it may still be elected. Too few disks have it, or a log without it is \
                 up-to-date enough."
            )
        }
    };
    answer.to_owned()
}

/// Like [`risk`], for the card of a lesson.
pub fn risk_briefly(fate: &Fate) -> String {
    match &fate.risk {
        Risk::Safe => tr!("Every server that can still win has it."),
        Risk::Rival(rival) => threat(rival.node, fate.back),
        // A lesson asks about such an entry only if a run shows its loss.
        Risk::Undecided => tr!("A server without it can still be elected, and replace it."),
        _ => risk(fate),
    }
}

/// Returns the clause that names the repair after which a server could win.
pub fn once(back: Back) -> &'static str {
    match back {
        Back::Links => t!("once the links heal"),
        Back::Itself => t!("once it is back"),
        Back::ItselfAndLinks => t!("once it is back and its links heal"),
        Back::Servers => t!("once enough servers are back"),
        Back::ServersAndLinks => t!("once enough servers are back and the links heal"),
    }
}

/// Says that a rival could replace the entry of which the sentence before speaks.
fn threat(rival: NodeId, back: Option<Back>) -> String {
    match back {
        None => tr!("{rival} could still replace it."),
        Some(back) => tr!("{rival} could still replace it {once}.", once = once(back)),
    }
}
