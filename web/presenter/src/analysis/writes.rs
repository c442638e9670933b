//! Finds out what has become of the user's writes, where a look at the present logs does not tell. A write can be:
//!
//! - *lost*: no log has it, it is not committed, and its client will not send it again;
//! - *resent*: a log has it only because its client has sent it again;
//! - *inherited*: a new leader has committed its entry, which is from an earlier term;
//! - a *repeat*: an earlier entry of the same log has the same request.
//!
//! `history/writes.rs` remembers which entries each write has made.

use mini_raft_protocol::{Entry, EntryId, Index, Log};
use mini_raft_sim::cluster::{Client, Event, World};
use mini_raft_sim::kv::{ClientId, Op};
use mini_raft_sim::servers::log_of;

use super::Analysis;
use super::data::{command, has_earlier_copy};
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

    /// Returns the write that becomes final with this commit, although its entry is from an earlier term.
    pub(super) fn inherited_write_in(self, commit: &Event) -> Option<&'a Op> {
        let is_inherited = |write: &&Write| {
            committed_entry(self.world, write).is_some_and(|entry| {
                entry.term < commit.term && write.deciding_event(entry) == Some(commit.seq)
            })
        };
        self.writes().filter(is_inherited).last().map(|write| &write.op)
    }

    /// Whether an earlier entry of this log has the same request, which may be that of any client.
    pub(super) fn is_repeat(self, log: &Log, entry: &Entry) -> bool {
        // The entries of a real cluster do not say which request they are from.
        if self.world.record().is_some() {
            return false;
        }
        // A snapshot may have replaced the earlier entry.
        let write = command(entry).and_then(|command| self.write_of(&command.client, command.request));
        let first = write.and_then(|write| final_entry(self.world, write));
        first.is_some_and(|first| first.index < entry.index) || has_earlier_copy(log, entry.index)
    }

    /// Returns this request, if it is a write of the visitor.
    pub(super) fn write_of(self, client: &ClientId, request: u64) -> Option<&'a Write> {
        self.writes().find(|write| write.request == request && write.client == *client)
    }

    fn writes(self) -> impl Iterator<Item = &'a Write> {
        self.past.writes.sent_before(self.world.event_count())
    }
}

pub(super) fn is_lost(world: &World, write: &Write) -> bool {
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
    if let Some(committed) = committed_entry(world, write) {
        return (committed != first).then_some(committed);
    }
    entries()
        .find(|entry| world.machines().iter().map(log_of).any(|log| log.holds(*entry) && !log.holds(first)))
}

/// Returns the committed entry with which a write takes effect. `None` if sessions can expire, because an entry that finds
/// no session has no effect.
pub(super) fn final_entry(world: &World, write: &Write) -> Option<EntryId> {
    if world.setup().config.session_timeout.is_some() {
        return None;
    }
    committed_entry(world, write)
}

/// Returns the first of the write's entries that is committed.
pub(super) fn committed_entry(world: &World, write: &Write) -> Option<EntryId> {
    write.entries_before(world.event_count()).find(|entry| is_committed(world, *entry))
}

fn is_committed(world: &World, entry: EntryId) -> bool {
    world.committed_term_at(entry.index) == Some(entry.term)
}
