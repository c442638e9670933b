//! The keys and values of a store: those of its last snapshot, and the changes since.
//!
//! Raft keeps the last snapshot and the log in memory. The records refer to those bytes, and have no copy of them.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use mini_raft_map::SharedMap;
use serde::{Deserialize, Serialize};

use super::command::as_bytes;
use super::hash::StoreHasher;
use super::quota::cost;
use super::saved::{SavedState, offset_in};

/// A key with its value and its tag, as a snapshot holds it.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Record<'a> {
    pub(super) key: &'a str,
    pub(super) mod_index: u64,
    #[serde(serialize_with = "as_bytes")]
    pub(super) value: &'a [u8],
}

/// All records of a store. Clones share their data.
#[derive(Clone, Debug, Default)]
pub(super) struct Records {
    saved: Arc<SavedState>,
    /// The last change of each key since that snapshot.
    changes: SharedMap<Arc<str>, Change>,
    totals: Totals,
}

/// Sums over all records.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Totals {
    pub(super) count: usize,
    /// What counts towards a quota, in bytes.
    pub(super) size: u64,
    pub(super) digest: u64,
}

#[derive(Clone, Debug)]
struct Change {
    index: u64,
    /// The command that set the value, and where the value is in it; `None` if the key was deleted.
    value: Option<(Arc<[u8]>, Range<u32>)>,
}

impl Records {
    /// The records of a snapshot, which have these totals.
    pub(super) fn of(saved: &Arc<SavedState>, totals: Totals) -> Records {
        Records { saved: Arc::clone(saved), changes: SharedMap::default(), totals }
    }

    pub(super) fn totals(&self) -> Totals {
        self.totals
    }

    pub(super) fn get<'a>(&'a self, key: &'a str) -> Option<Record<'a>> {
        match self.changes.get(key) {
            Some(change) => change.record(key),
            None => self.saved.records_from(key).next().filter(|record| record.key == key),
        }
    }

    /// The records with this prefix, in order, from `start` on, which is not before the prefix.
    ///
    /// This merges two sorted lists: the records of the snapshot, and the changes since. Where both have a key, the
    /// change counts. So the snapshot `a b c` with the changes "delete `b`" and "put `d`" gives `a c d`.
    pub(super) fn with_prefix<'a>(
        &'a self,
        prefix: &'a str,
        start: &str,
    ) -> impl Iterator<Item = Record<'a>> + use<'a> {
        let saved = self.saved.records_from(start).take_while(move |record| record.key.starts_with(prefix));
        // The changes end with the prefix too, or every list would pass over the deleted keys that follow it.
        let changes = self.changes.from(start).take_while(move |(key, _)| key.starts_with(prefix));
        let mut saved = saved.peekable();
        let mut changes = changes.peekable();
        std::iter::from_fn(move || {
            loop {
                let saved_key = saved.peek().map(|record| record.key);
                let Some(&(key, change)) = changes.peek() else { return saved.next() };
                let key: &str = key;
                if saved_key.is_some_and(|saved_key| saved_key < key) {
                    return saved.next();
                }
                changes.next();
                if saved_key == Some(key) {
                    saved.next();
                }
                if let Some(record) = change.record(key) {
                    return Some(record);
                }
            }
        })
    }

    /// The value of one of these records, for a reader who may keep it for a long time.
    pub(super) fn share(&self, record: Record<'_>) -> Bytes {
        match self.changes.get(record.key).and_then(|change| change.value.as_ref()) {
            Some((command, _)) => part_of(command, record.value),
            None => self.saved.copy(record.value),
        }
    }

    /// Sets a key to `value`, which is a part of `command`. Returns whether the key existed.
    pub(super) fn put(&mut self, key: &Arc<str>, index: u64, command: &Arc<[u8]>, value: &[u8]) -> bool {
        let start = offset_in(command, value) as u32;
        let range = start..start + value.len() as u32;
        self.change(key, Change { index, value: Some((Arc::clone(command), range)) })
    }

    /// Removes a key. Returns whether it existed.
    pub(super) fn delete(&mut self, key: &Arc<str>, index: u64) -> bool {
        if self.get(key).is_none() {
            return false;
        }
        // The change stays even for a key that no snapshot has yet: one that is under way may have it.
        self.change(key, Change { index, value: None })
    }

    /// Notes a change, and updates the totals. Returns whether the key existed.
    fn change(&mut self, key: &Arc<str>, change: Change) -> bool {
        let mut totals = self.totals;
        let before = self.get(key);
        let existed = before.is_some();
        if let Some(before) = before {
            totals.remove(before);
        }
        if let Some(after) = change.record(key) {
            totals.add(after);
        }
        self.totals = totals;
        self.changes.insert(Arc::clone(key), change);
        existed
    }

    /// The same records, based on a newer snapshot of them.
    pub(super) fn based_on(&self, saved: &Arc<SavedState>) -> Records {
        let mut changes = SharedMap::default();
        for (key, change) in self.changes.iter().filter(|(_, change)| change.index > saved.applied_index) {
            changes.insert(Arc::clone(key), change.clone());
        }
        Records { saved: Arc::clone(saved), changes, totals: self.totals }
    }
}

/// Returns a part of a command without copying it.
pub(super) fn part_of(command: &Arc<[u8]>, part: &[u8]) -> Bytes {
    Bytes::from_owner(Arc::clone(command)).slice_ref(part)
}

impl Totals {
    pub(super) fn add(&mut self, record: Record<'_>) {
        self.count += 1;
        self.size += cost(record.key, record.value.len());
        self.digest = self.digest.wrapping_add(record.digest());
    }

    fn remove(&mut self, record: Record<'_>) {
        self.count -= 1;
        self.size -= cost(record.key, record.value.len());
        self.digest = self.digest.wrapping_sub(record.digest());
    }
}

impl Record<'_> {
    fn digest(&self) -> u64 {
        StoreHasher::new(1).bytes(self.key.as_bytes()).number(self.mod_index).bytes(self.value).finish()
    }
}

impl Change {
    fn record<'a>(&'a self, key: &'a str) -> Option<Record<'a>> {
        let (command, Range { start, end }) = self.value.as_ref()?;
        Some(Record { key, mod_index: self.index, value: &command[*start as usize..*end as usize] })
    }
}
