//! The visitor's writes whose fate the logs do not show: those that are gone, and those that a retry has brought back.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{EntryId, Fact, Index};
use mini_raft_core::sim::{Client, EventKind, World};
use mini_raft_sim::servers::log_of;

use super::Analysis;
use crate::history::writes::Write;

impl<'a> Analysis<'a> {
    /// Returns the writes that are neither committed nor in any log, and that no client will send again.
    pub(crate) fn lost_writes(self) -> Vec<&'a Op> {
        self.writes().filter(|write| is_lost(self.world, write)).map(|write| &write.op).collect()
    }

    /// Whether the request that began with the event `seq` is such a write. Another one may have the same key and value.
    pub(crate) fn is_lost_write(self, seq: u64) -> bool {
        self.writes().any(|write| write.sent.event == seq && is_lost(self.world, write))
    }

    /// Returns the lost write that is the latest thing to tell the visitor: their last request, or one that a log has
    /// removed since that request last moved on.
    pub(crate) fn newly_lost_write(self) -> Option<&'a Op> {
        let latest = self.user_requests().next()?;
        let write = self.writes().filter(|write| is_lost(self.world, write)).last()?;
        let is_new = write.sent.event == latest.number || self.is_removed_after(write, latest.last_event);
        is_new.then_some(&write.op)
    }

    fn is_removed_after(self, write: &Write, seq: u64) -> bool {
        let mut later = self.past.important.milestones().rev().take_while(|event| event.seq > seq);
        later.any(|event| {
            let EventKind::Fact(Fact::ConflictRemoved { ours, last, .. }) = event.kind else { return false };
            write
                .entries_before(event.seq)
                .any(|entry| entry.term >= ours.term && (ours.index..=last).contains(&entry.index))
        })
    }

    /// Returns the writes that a log has only because their client sent them again.
    pub(crate) fn resent_writes(self) -> Vec<&'a Op> {
        let resent = self.writes().filter(|write| replacement(self.world, write).is_some());
        resent.map(|write| &write.op).collect()
    }

    /// Whether the request that began with the event `seq` is such a write.
    pub(crate) fn is_resent_write(self, seq: u64) -> bool {
        self.writes().any(|write| write.sent.event == seq && replacement(self.world, write).is_some())
    }

    /// Returns such a write, if it is among the committed entries after `from`, up to `last`.
    pub(super) fn resent_write_in(self, from: Index, last: EntryId) -> Option<&'a Op> {
        let is_among =
            |entry: EntryId| entry.term == last.term && from < entry.index && entry.index <= last.index;
        let write = self.writes().find(|write| replacement(self.world, write).is_some_and(is_among))?;
        Some(&write.op)
    }

    fn writes(self) -> impl Iterator<Item = &'a Write> {
        self.past.writes.sent_before(self.world.event_count())
    }
}

fn is_lost(world: &World, write: &Write) -> bool {
    let entries = || write.entries_before(world.event_count());
    let is_stored = |entry| world.machines().iter().any(|machine| log_of(machine).holds(entry));
    if entries().any(|entry| is_committed(world, entry) || is_stored(entry)) {
        return false;
    }
    let client = world.clients().find(|client| *client.id() == write.client);
    match client.and_then(Client::operation) {
        // A request without an entry may still be on its way.
        Some(open) if open.request == write.request => open.is_asked_once() && entries().next().is_some(),
        _ => true,
    }
}

/// Returns the entry that a retry has made in a log that lacks the write's first entry.
fn replacement(world: &World, write: &Write) -> Option<EntryId> {
    let entries = || write.entries_before(world.event_count());
    let first = entries().next()?;
    if let Some(committed) = entries().find(|entry| is_committed(world, *entry)) {
        return (committed != first).then_some(committed);
    }
    entries()
        .find(|entry| world.machines().iter().map(log_of).any(|log| log.holds(*entry) && !log.holds(first)))
}

fn is_committed(world: &World, entry: EntryId) -> bool {
    world.committed_term_at(entry.index) == Some(entry.term)
}
