//! What a follower checks of an AppendEntries.

use mini_raft_course::decision::Delivery;
use mini_raft_protocol::{AppendEntries, Entry, EntryId, Fact, Index};

use super::{Check, ReceiverChecks, Sign};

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
    /// Whether the message has no entries.
    pub is_heartbeat: bool,
    /// The follower's first conflicting entry, and the leader's entry at the same index.
    pub conflict: Option<(EntryId, EntryId)>,
    pub removed: Option<(Index, Index)>,
    pub added: Option<(Index, Index)>,
    /// The entries that the follower keeps after the last one in the message.
    pub kept: Option<(Index, Index)>,
}

impl ReceiverChecks {
    /// Adds a line for each of the five steps of Figure 2: the term, the previous entry, conflicts, new entries,
    /// and the commit index.
    ///
    /// For example, a follower has the terms `1 1 2`, and gets entry 3 of term 3 after entry 2 of term 1. The first two
    /// lines hold. The third finds the conflict at index 3, and is the deciding one. The follower still goes on to
    /// append the entry.
    pub(super) fn append_request(&mut self, delivery: &Delivery, request: &AppendEntries) {
        let Delivery { message, before, after, facts, .. } = delivery;
        let is_accepted = facts.iter().any(|fact| matches!(fact, Fact::AppendAccepted { .. }));
        let is_refused = facts.iter().any(|fact| matches!(fact, Fact::AppendRefused { .. }));
        let is_ignored = !is_accepted && !is_refused;
        // In a run without the rule, a follower also handles the request of an old term.
        let passes_term_check = message.term >= before.current_term() || !is_ignored;
        self.term_of_request(delivery, passes_term_check);

        // Step 2: does the log have the entry before the new ones?
        let previous_line = self.lines.len();
        let theirs = request.prev_log;
        let ours = match before.log().get(theirs.index) {
            Some(entry) => Some(entry.id()),
            // A snapshot has only committed entries, and those match the leader's.
            None if theirs.index <= before.log().snapshot_id().index => Some(theirs),
            None => None,
        };
        let sign = Sign::of(!is_refused).by_rule(ours == Some(theirs));
        self.add(Check::Append(AppendCheck::Previous { theirs, ours, is_ignored }), sign);
        // The receiver has dropped the request without an answer, so it has not reached the later steps.
        if is_ignored {
            self.decided_at.get_or_insert(previous_line);
        }

        // Step 3: a correct follower removes entries if, and only if, one conflicts.
        let keeps_line = self.lines.len();
        let change = LogChange::of(delivery, request);
        let has_conflict = change.conflict.is_some();
        let removes = change.removed.is_some();
        let keeps = Check::Append(AppendCheck::Keeps(change));
        if has_conflict && removes {
            // Unlike other lines that fail, this one lets the follower go on.
            self.lines.push((keeps, Sign::Fails));
        } else {
            self.add(keeps, Sign::Holds.by_rule(!has_conflict && !removes));
        }

        // Steps 4 and 5 cannot fail.
        let appends_line = self.lines.len();
        self.add(Check::Append(AppendCheck::Appends(change)), Sign::Step);
        let commits = AppendCheck::Commits { from: before.commit_index(), to: after.commit_index() };
        self.add(Check::Append(commits), Sign::Step);

        // If no line has stopped the follower, the one that best explains its new log counts as deciding.
        let main_line = if removes {
            keeps_line
        } else if request.entries.is_empty() {
            previous_line
        } else if change.kept.is_some() {
            keeps_line
        } else {
            appends_line
        };
        self.decided_at.get_or_insert(main_line);
    }
}

impl LogChange {
    /// Compares the follower's log before the delivery with the entries of the request, and with its log afterwards.
    fn of(delivery: &Delivery, request: &AppendEntries) -> LogChange {
        let before = delivery.before.log();
        let after = delivery.after.log();
        let sent = || request.entries.iter().map(Entry::id);
        let last_sent = sent().next_back().unwrap_or(request.prev_log).index;
        let last_before = before.last().index;
        let mut at_same_index = sent().filter_map(|theirs| Some((before.get(theirs.index)?.id(), theirs)));
        let first_at_risk = request.prev_log.index.min(last_before).next().max(before.first_index());
        let first_removed = before.iter_from(first_at_risk).find(|entry| !after.holds(entry.id()));
        let first_added = sent().find(|entry| !before.holds(*entry) && after.holds(*entry));
        let keeps_tail = first_removed.is_none() && last_sent < last_before;
        LogChange {
            is_heartbeat: request.entries.is_empty(),
            conflict: at_same_index.find(|(ours, theirs)| ours != theirs),
            removed: first_removed.map(|first| (first.index, last_before)),
            added: first_added.map(|first| (first.index, last_sent)),
            kept: keeps_tail.then_some((last_sent.next(), last_before)),
        }
    }
}
