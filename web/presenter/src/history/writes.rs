//! The writes of a whole branch: which entries each write of the visitor or of Play's scripted client has made, and
//! which keys were written first. The logs cannot tell that once entries have been removed or compacted.

use std::collections::VecDeque;
use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Entry, EntryId, Fact, Index};
use mini_raft_sim::cluster::{Event, EventKind};
use mini_raft_sim::kv::{ClientId, KvCommand, Op};

use super::diagram_data::EventTime;
use super::push_bounded;
use crate::msg::{SCRIPTED_CLIENT, is_you};

/// Maximum number of writes. The oldest are forgotten.
const WRITES_MAX: usize = 200;
/// Maximum number of keys. Later ones are ignored.
const KEYS_MAX: usize = 60;

/// The writes of a branch, including those after the present moment.
#[derive(Clone, Debug, Default)]
pub struct WriteHistory {
    writes: VecDeque<Write>,
    /// Each key, with the first entry for it that was applied.
    first_keys: Vec<(EventTime, EntryId, Arc<str>)>,
}

/// A write of the visitor or of the scripted client.
#[derive(Clone, Debug)]
pub(crate) struct Write {
    pub(crate) client: ClientId,
    pub(crate) request: u64,
    pub(crate) op: Op,
    pub(crate) sent: EventTime,
    /// Each attempt that reaches a leader makes an entry.
    entries: Vec<WriteEntry>,
}

/// An entry that a write has made.
#[derive(Clone, Debug)]
struct WriteEntry {
    id: EntryId,
    appended: EventTime,
    /// When a leader first committed its index, with this entry or with another one.
    decided: Option<EventTime>,
}

impl WriteHistory {
    /// Processes an event. Events come in order, but may come again.
    pub(crate) fn observe(&mut self, event: &Event) {
        let time = EventTime::of(event);
        match &event.kind {
            EventKind::Invoke { client, request, op } if is_followed(client) => {
                let is_new = self.writes.back().is_none_or(|last| last.sent.event < event.seq);
                if is_new && !matches!(op, Op::Get { .. }) {
                    let write = Write {
                        client: client.clone(),
                        request: *request,
                        op: op.clone(),
                        sent: time,
                        entries: Vec::new(),
                    };
                    push_bounded(&mut self.writes, write, WRITES_MAX);
                }
            }
            EventKind::Append { entries } if !self.writes.is_empty() => {
                for entry in entries.iter() {
                    self.observe_appended(entry, time);
                }
            }
            EventKind::Fact(Fact::Committed { to, .. }) => self.observe_commit(*to, time),
            EventKind::Apply { entry, .. } if self.first_keys.len() < KEYS_MAX => {
                self.observe_applied(entry, time)
            }
            _ => {}
        }
    }

    /// Forgets everything from this moment on, because the run continues differently.
    pub(crate) fn cut(&mut self, from: Micros) {
        self.first_keys.retain(|(applied, ..)| applied.at_us < from.0);
        self.writes.retain(|write| write.sent.at_us < from.0);
        for write in &mut self.writes {
            write.entries.retain(|entry| entry.appended.at_us < from.0);
            for entry in &mut write.entries {
                entry.decided.take_if(|decided| decided.at_us >= from.0);
            }
        }
    }

    /// Returns the writes that the visitor has sent before the event `seq`, in order.
    pub(crate) fn sent_before(&self, seq: u64) -> impl Iterator<Item = &Write> {
        self.writes.iter().filter(move |write| write.sent.event < seq && is_you(&write.client))
    }

    /// The same for the scripted client.
    pub(crate) fn scripted_before(&self, seq: u64) -> impl DoubleEndedIterator<Item = &Write> {
        self.writes.iter().filter(move |write| write.sent.event < seq && !is_you(&write.client))
    }

    /// Returns the keys that were written before the event `seq`, in the order of their first writes, each with its entry.
    pub(crate) fn keys_before(&self, seq: u64) -> impl Iterator<Item = (EntryId, &Arc<str>)> {
        let past = self.first_keys.iter().filter(move |(applied, ..)| applied.event < seq);
        past.map(|(_, entry, key)| (*entry, key))
    }

    fn observe_appended(&mut self, entry: &Entry, time: EventTime) {
        let Some(command) = command(entry).filter(|command| is_followed(&command.client)) else { return };
        let write = self
            .writes
            .iter_mut()
            .rfind(|write| write.request == command.request && write.client == command.client);
        if let Some(write) = write
            && write.entries.iter().all(|known| known.id != entry.id())
        {
            write.entries.push(WriteEntry { id: entry.id(), appended: time, decided: None });
        }
    }

    fn observe_commit(&mut self, to: Index, time: EventTime) {
        for entry in self.writes.iter_mut().flat_map(|write| &mut write.entries) {
            if entry.id.index <= to && entry.appended.event < time.event {
                entry.decided.get_or_insert(time);
            }
        }
    }

    fn observe_applied(&mut self, entry: &Entry, time: EventTime) {
        let Some(command) = command(entry) else { return };
        let key = command.op.key();
        if self.first_keys.iter().all(|(.., known)| known != key) {
            self.first_keys.push((time, entry.id(), key.clone()));
        }
    }
}

impl Write {
    /// Returns the entries that the write has made before the event `seq`, in order.
    pub(crate) fn entries_before(&self, seq: u64) -> impl Iterator<Item = EntryId> {
        self.entries.iter().filter(move |entry| entry.appended.event < seq).map(|entry| entry.id)
    }

    /// Returns the number of the first commit that reached the index of this entry.
    pub(crate) fn deciding_event(&self, id: EntryId) -> Option<u64> {
        Some(self.entries.iter().find(|entry| entry.id == id)?.decided?.event)
    }
}

fn is_followed(client: &ClientId) -> bool {
    is_you(client) || &*client.0 == SCRIPTED_CLIENT
}

/// Returns the request in an entry.
pub fn command(entry: &Entry) -> Option<KvCommand> {
    KvCommand::of_payload(&entry.payload)
}
