//! The latest changes, for clients that watch keys.
//!
//! The history is not part of the replicated state. A server that starts from a snapshot has none, and one replica may
//! remember more than another.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;

use crate::limits::Limits;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyChange {
    /// The index of the log entry that made the change.
    pub index: u64,
    pub key: Arc<str>,
    /// What happened to the key.
    pub value: ValueChange,
}

/// What a change did to a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ValueChange {
    /// The key has this value now.
    Put(Bytes),
    /// The key was removed.
    Deleted,
}

/// The error for a request for changes that the history no longer has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the changes before index {oldest} are forgotten")]
pub struct Compacted {
    /// The first index from which all changes are known.
    pub oldest: u64,
}

impl KeyChange {
    fn weight(&self) -> usize {
        let value = match &self.value {
            ValueChange::Put(value) => value.len(),
            ValueChange::Deleted => 0,
        };
        self.key.len() + value
    }
}

/// Some consecutive changes of the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangeBatch {
    pub changes: Vec<Arc<KeyChange>>,
    /// The index from which the next part continues.
    pub next: u64,
}

/// The latest changes, in the order of their indexes.
#[derive(Clone, Debug)]
pub struct ChangeHistory {
    changes: VecDeque<Arc<KeyChange>>,
    bytes: usize,
    /// The index from which on the history has all changes.
    oldest: u64,
    limits: Limits,
}

impl ChangeHistory {
    /// Starts an empty history, which does not know the changes before `oldest`.
    pub fn beginning_at(oldest: u64, limits: &Limits) -> ChangeHistory {
        ChangeHistory { changes: VecDeque::new(), bytes: 0, oldest, limits: *limits }
    }

    /// Forgets all changes, and goes on as a history that does not know those before `oldest`.
    pub fn reset_at(&mut self, oldest: u64) {
        *self = ChangeHistory::beginning_at(oldest, &self.limits);
    }

    /// Adds a change, whose index must be greater than those before. Removes the oldest changes if the history is too
    /// large.
    pub fn push(&mut self, change: Arc<KeyChange>) {
        self.bytes += change.weight();
        self.changes.push_back(change);
        let Limits { history_changes, history_bytes, .. } = self.limits;
        while self.changes.len() > history_changes || (self.bytes > history_bytes && self.changes.len() > 1) {
            let Some(forgotten) = self.changes.pop_front() else { break };
            self.bytes -= forgotten.weight();
            self.oldest = forgotten.index + 1;
        }
    }

    /// The index after the last change.
    pub fn end(&self) -> u64 {
        self.changes.back().map_or(self.oldest, |last| last.index + 1)
    }

    /// Returns the first changes from index `from` on, of keys with this prefix, as many as fit into one part.
    ///
    /// # Errors
    /// If the history may have lost some of these changes.
    pub fn since(&self, from: u64, prefix: &str) -> Result<ChangeBatch, Compacted> {
        if from < self.oldest {
            return Err(Compacted { oldest: self.oldest });
        }
        let mut part = ChangeBatch { changes: Vec::new(), next: from };
        let mut bytes = 0;
        let first = self.changes.partition_point(|change| change.index < from);
        for change in self.changes.range(first..) {
            if part.changes.len() == self.limits.watch_batch_changes || bytes > self.limits.watch_batch_bytes
            {
                break;
            }
            if change.key.starts_with(prefix) {
                bytes += change.weight();
                part.changes.push(Arc::clone(change));
            }
            part.next = change.index + 1;
        }
        Ok(part)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(index: u64, key: &str, length: usize) -> Arc<KeyChange> {
        Arc::new(KeyChange { index, key: key.into(), value: ValueChange::Put(vec![0; length].into()) })
    }

    fn since(history: &ChangeHistory, from: u64, prefix: &str) -> Vec<u64> {
        let part = history.since(from, prefix).expect("known");
        part.changes.iter().map(|change| change.index).collect()
    }

    #[test]
    fn changes_are_reported_from_an_index_on() {
        let mut history = ChangeHistory::beginning_at(5, &Limits::DEFAULT);
        assert_eq!(history.end(), 5);
        for (index, key) in [(5, "a/1"), (8, "b"), (9, "a/2"), (12, "b/3")] {
            history.push(change(index, key, 1));
        }
        assert_eq!(history.end(), 13);
        assert_eq!(since(&history, 5, ""), [5, 8, 9, 12]);
        assert_eq!(since(&history, 6, "a/"), [9]);
        assert_eq!(history.since(6, "a/").expect("known").next, 13, "what does not matter is behind it");
        assert_eq!(
            history.since(20, ""),
            Ok(ChangeBatch { changes: vec![], next: 20 }),
            "it is not there yet"
        );
        assert_eq!(history.since(4, ""), Err(Compacted { oldest: 5 }));
    }

    #[test]
    fn changes_come_in_bounded_parts_without_gaps() {
        let mut history = ChangeHistory::beginning_at(0, &Limits::DEFAULT);
        for index in 0..100 {
            history.push(change(index, "k", 1));
        }
        let part = history.since(0, "").expect("known");
        assert_eq!((part.changes.len(), part.next), (Limits::DEFAULT.watch_batch_changes, 64));
        for index in 100..104 {
            history.push(change(index, "k", Limits::DEFAULT.watch_batch_bytes));
        }
        assert_eq!(since(&history, 100, ""), [100]);
    }

    #[test]
    fn dropped_changes_are_reported_as_compacted() {
        let mut history = ChangeHistory::beginning_at(0, &Limits::DEFAULT);
        for index in 1..=Limits::DEFAULT.history_changes as u64 + 3 {
            history.push(change(index, "k", 1));
        }
        assert_eq!(history.since(3, ""), Err(Compacted { oldest: 4 }));
        assert_eq!(since(&history, 4, "")[0], 4);
        for index in 0..40 {
            history.push(change(1 << 20 | index, "k", 1 << 20));
        }
        assert_eq!(since(&history, 1 << 20 | 39, ""), [1 << 20 | 39]);
        assert_eq!(history.since(1 << 20, ""), Err(Compacted { oldest: 1 << 20 | 9 }), "32 MiB of the last");
    }
}
