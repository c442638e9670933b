//! Writes a snapshot's file on another thread, while the storage goes on writing the log.
//!
//! A large snapshot takes seconds to write. The thread writes and syncs it as a draft, a file that has no effect on a
//! restart. Only renaming the draft has to happen in order with the writes of the log
//! ([`Storage::write`](super::Storage::write)).

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use mini_raft_protocol::Snapshot;

use super::error::WriteError;
use super::files::Files;
use super::snapshot::write;

/// File name of the draft that a [`DraftPermit`] writes.
pub(super) const OWN_DRAFT: &str = "snapshot.own.json.new";

/// Hands out the right to write drafts of snapshots into a data directory. All clones share that one right.
#[derive(Clone)]
pub struct DraftLock {
    pub(super) files: Arc<dyn Files>,
    pub(super) cluster: String,
    /// Shared with the storage: set when a failed write leaves the content of stable storage unknown.
    pub(super) failed: Arc<AtomicBool>,
    /// Whether the permit is taken.
    pub(super) busy: Arc<AtomicBool>,
}

impl fmt::Debug for DraftLock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DraftLock").field("root", &self.files.root()).finish_non_exhaustive()
    }
}

/// The right to write a draft. There is only one, because all drafts have the same file name.
#[derive(Debug)]
pub struct DraftPermit {
    draft_lock: DraftLock,
}

/// A snapshot whose file is on stable storage but has no effect yet. It holds the permit, so the next draft can begin only
/// when this one has replaced `snapshot.json` or is dropped.
#[derive(Debug)]
pub struct SnapshotDraft {
    snapshot: Arc<Snapshot>,
    pub(super) checksum: u32,
    _pen: DraftPermit,
}

impl DraftLock {
    /// Takes the permit. Returns `None` while it is taken.
    pub fn try_acquire(&self) -> Option<DraftPermit> {
        let was_busy = self.busy.swap(true, Ordering::AcqRel);
        (!was_busy).then(|| DraftPermit { draft_lock: self.clone() })
    }
}

impl DraftPermit {
    /// Writes the file of this snapshot and makes it durable. The time this takes grows with the size of the snapshot.
    pub fn write(self, snapshot: Arc<Snapshot>) -> Result<SnapshotDraft, WriteError> {
        let DraftLock { files, cluster, failed, .. } = &self.draft_lock;
        super::unless_failed(&**files, failed, || write(&**files, OWN_DRAFT, &snapshot, cluster))
            .map(|checksum| SnapshotDraft { snapshot, checksum, _pen: self })
    }
}

impl Drop for DraftPermit {
    fn drop(&mut self) {
        self.draft_lock.busy.store(false, Ordering::Release);
    }
}

impl SnapshotDraft {
    /// The snapshot that the file holds.
    pub fn snapshot(&self) -> &Arc<Snapshot> {
        &self.snapshot
    }

    /// Whether the file holds this snapshot.
    pub(super) fn is_of(&self, other: &Snapshot) -> bool {
        let Snapshot { last_included, configuration, data } = &*self.snapshot;
        *last_included == other.last_included
            && *configuration == other.configuration
            // Compares pointers, because comparing the bytes of a large snapshot takes a while.
            && Arc::ptr_eq(data, &other.data)
    }
}
