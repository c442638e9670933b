//! Judges what the page says about the servers' data.

use std::collections::BTreeMap;
use std::sync::Arc;

use mini_raft_protocol::{Index, NodeId, Payload};
use mini_raft_sim::cluster::EventKind;
use mini_raft_sim::cluster::event::SnapshotOrigin;
use mini_raft_sim::kv::KvMachine;

use super::witness::Witness;

/// The data after each index, and how far each server has come, from the events alone.
#[derive(Default)]
pub(crate) struct Data {
    after: BTreeMap<Index, KvMachine>,
    applied: BTreeMap<NodeId, Index>,
    seen: usize,
    rewinds: usize,
}

impl Data {
    /// Returns how far a server has applied its log; zero while it is down.
    pub(crate) fn applied(&self, id: NodeId) -> Index {
        self.applied.get(&id).copied().unwrap_or(Index::ZERO)
    }

    pub(crate) fn value_at(&self, index: Index, key: &str) -> Option<Arc<str>> {
        self.after.get(&index)?.get(key)
    }

    /// Returns the value on the server that has applied most.
    pub(crate) fn newest_value(&self, key: &str) -> Option<Arc<str>> {
        self.value_at(*self.applied.values().max()?, key)
    }

    pub(crate) fn catch_up(&mut self, witness: &Witness) {
        if self.rewinds != witness.rewinds {
            *self = Data { rewinds: witness.rewinds, ..Data::default() };
        }
        for event in &witness.events[std::mem::replace(&mut self.seen, witness.events.len())..] {
            let Some(id) = event.node else { continue };
            let applied = match &event.kind {
                EventKind::Apply { entry, .. } => {
                    let mut kv = self.after.get(&entry.index.prev()).cloned().unwrap_or_default();
                    if let Payload::Command(command) = &entry.payload {
                        kv.apply(command);
                    }
                    self.after.insert(entry.index, kv);
                    entry.index
                }
                EventKind::Snapshot { last_included, origin: SnapshotOrigin::Installed } => {
                    last_included.index
                }
                EventKind::Restart { snapshot_index, .. } => *snapshot_index,
                EventKind::Crash { .. } => Index::ZERO,
                _ => continue,
            };
            self.applied.insert(id, applied);
        }
    }
}
