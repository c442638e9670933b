//! The lines of an AppendEntries.

use mini_raft_core::raft::{EntryId, Index};

use super::{Ends, Words};
use crate::analysis::checked::{AppendCheck, LogChange, Sign};
use crate::text::labels::full_stop;
use crate::text::{entries, log_end};
use crate::{t, tr};

/// Returns the question of a follower's check, the values that it has compared, and the outcome if this check decides.
pub(super) fn words(check: AppendCheck, sign: Sign, ends @ (leader, follower): Ends) -> Words {
    match check {
        AppendCheck::Previous { theirs, ours, is_ignored } => {
            let EntryId { index, term } = theirs;
            let values = if index == Index::ZERO {
                tr!("no entry comes before")
            } else {
                match ours {
                    Some(ours) if ours == theirs => tr!("both have entry {index} of t{term}"),
                    Some(ours) => differs(ours, theirs),
                    None => tr!("it has no entry {index}"),
                }
            };
            let outcome = if sign == Sign::Fails {
                tr!("{follower} refuses {leader}: it does not have {entry}.", entry = log_end(theirs))
            } else if is_ignored {
                tr!("{follower} ignores {leader}: a correct leader never sends this message.")
            } else {
                tr!("{follower} accepts the heartbeat of {leader}.")
            };
            (t!("Same entry before?"), values, outcome)
        }
        AppendCheck::Keeps(change) => {
            let values = match (change.conflict, change.removed.map(range)) {
                (Some((ours, theirs)), Some(_)) => tr!(
                    "its entry {index} is t{own_term}, not t{other_term}, so it removes all from there",
                    index = ours.index,
                    own_term = ours.term,
                    other_term = theirs.term
                ),
                (Some((ours, theirs)), None) => differs(ours, theirs),
                (None, Some(removed)) => tr!("none conflicts, but it removes {removed}"),
                (None, None) => tr!("it removes nothing"),
            };
            (t!("Can it keep its entries?"), values, changed(change, ends))
        }
        AppendCheck::Appends(change) => {
            let values = change.added.map_or_else(|| tr!("appended" => "nothing"), range);
            (t!("What does it append?"), values, changed(change, ends))
        }
        AppendCheck::Commits { from: was, to: is } => {
            let values = if is > was { format!("{was} → {is}") } else { tr!("it stays {is}") };
            (t!("How far does it commit?"), values, String::new())
        }
    }
}

/// Says what an accepted message has done to the follower's log.
fn changed(change: LogChange, (leader, follower): Ends) -> String {
    let added = change.added.map(range);
    if let Some(removed) = change.removed.map(range) {
        match added {
            Some(new) => tr!("{follower} removes its {removed}, and takes {new} of {leader}."),
            None => full_stop(&tr!("{node} removes {entries}", node = follower, entries = removed)),
        }
    } else if let Some(new) = added {
        tr!("{follower} accepts {new} from {leader}.")
    } else if let Some(entries) = change.kept.map(range) {
        tr!("{follower} finds nothing new and no conflict, so it keeps {entries}.")
    } else {
        tr!("{follower} finds nothing new in the message of {leader}, and accepts it.")
    }
}

fn differs(ours: EntryId, theirs: EntryId) -> String {
    let EntryId { index, term: own_term } = ours;
    let other_term = theirs.term;
    tr!("its entry {index} is t{own_term}, not t{other_term}")
}

fn range((first, last): (Index, Index)) -> String {
    entries(first, last)
}
