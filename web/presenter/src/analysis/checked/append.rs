//! What a follower checks of an AppendEntries.

use mini_raft_core::raft::{AppendEntries, Entry, EntryId, Fact, Index};
use mini_raft_course::decision::Delivery;

use super::{Check, Checked, Sign};

#[derive(Clone, Copy, Debug)]
pub enum AppendCheck {
    /// `ours` is the follower's entry at the index of the one before the new entries.
    Previous {
        theirs: EntryId,
        ours: Option<EntryId>,
        /// Whether it gives no answer: it leads this term too, or would have to remove a committed entry.
        is_ignored: bool,
    },
    Keeps(LogChange),
    Appends(LogChange),
    Commits {
        from: Index,
        to: Index,
    },
}

/// What a message does to a log. Each range is a first and a last index.
#[derive(Clone, Copy, Debug)]
pub struct LogChange {
    /// The first entry of the follower that conflicts, and that of the leader.
    pub conflict: Option<(EntryId, EntryId)>,
    pub removed: Option<(Index, Index)>,
    pub added: Option<(Index, Index)>,
    /// The entries after those of the message that stay.
    pub kept: Option<(Index, Index)>,
}

impl Checked {
    pub(super) fn append_request(&mut self, delivery: &Delivery, request: &AppendEntries) {
        let Delivery { message, before, after, facts } = delivery;
        let is_accepted = facts.iter().any(|fact| matches!(fact, Fact::AppendAccepted { .. }));
        let is_refused = facts.iter().any(|fact| matches!(fact, Fact::AppendRefused { .. }));
        let is_ignored = !is_accepted && !is_refused;
        self.term_of_request(delivery, message.term >= before.current_term() || !is_ignored);

        let (theirs, previous_at) = (request.prev_log, self.lines.len());
        let is_in_snapshot = theirs.index <= before.log().snapshot_id().index;
        let ours = before.log().get(theirs.index).map(Entry::id).or(is_in_snapshot.then_some(theirs));
        let sign = Sign::of(!is_refused).by_rule(ours == Some(theirs));
        self.add(Check::Append(AppendCheck::Previous { theirs, ours, is_ignored }), sign);
        self.decided_at = self.decided_at.or(is_ignored.then_some(previous_at));

        let (change, keeps_at) = (LogChange::of(delivery, request), self.lines.len());
        let (has_conflict, removes) = (change.conflict.is_some(), change.removed.is_some());
        let keeps = Check::Append(AppendCheck::Keeps(change));
        if has_conflict && removes {
            // Unlike other lines that fail, this one lets the follower go on.
            self.lines.push((keeps, Sign::Fails));
        } else {
            self.add(keeps, Sign::Holds.by_rule(!has_conflict && !removes));
        }
        let (from, to, appends_at) = (before.commit_index(), after.commit_index(), self.lines.len());
        self.add(Check::Append(AppendCheck::Appends(change)), Sign::Holds);
        self.add(Check::Append(AppendCheck::Commits { from, to }), Sign::Holds);
        self.decided_at.get_or_insert(match change.kept {
            _ if removes => keeps_at,
            _ if request.entries.is_empty() => previous_at,
            Some(_) => keeps_at,
            None => appends_at,
        });
    }
}

impl LogChange {
    fn of(delivery: &Delivery, request: &AppendEntries) -> LogChange {
        let (before, after) = (delivery.before.log(), delivery.after.log());
        let sent = || request.entries.iter().map(Entry::id);
        let (end, last) = (sent().next_back().unwrap_or(request.prev_log).index, before.last().index);
        let mut pairs = sent().filter_map(|theirs| Some((before.get(theirs.index)?.id(), theirs)));
        let removed = before.iter_from(before.first_index()).find(|entry| !after.holds(entry.id()));
        LogChange {
            conflict: pairs.find(|(ours, theirs)| ours != theirs),
            removed: removed.map(|first| (first.index, last)),
            added: sent().find(|it| !before.holds(*it) && after.holds(*it)).map(|first| (first.index, end)),
            kept: (removed.is_none() && end < last).then_some((end.next(), last)),
        }
    }
}
