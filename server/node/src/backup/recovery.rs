//! Makes the data directory of a new cluster of one node, with the keys of an old cluster.
//!
//! Nothing that identifies the old cluster, or a moment in it, may fit the new one:
//!
//! - **The name is new and random.** Every frame between nodes names its cluster, so old nodes are refused even with
//!   the same secret and addresses. The cursors of lists contain the name's digits.
//! - **The log begins at a random index far above the old one, and every key is written again there.** ETags and
//!   watch positions are indexes. The old cluster may have gone on after the source, and the source may be recovered
//!   twice, so the next index would not do.
//!
//! Remembered requests stay. A client that never got its answer repeats the write, and must not have it done twice.
//! It gets the first result, whose ETag is an old one.

use std::io::{self, Read};
use std::path::Path;
use std::sync::Arc;

use mini_raft_protocol::{Configuration, EntryId, NodeId, Snapshot};

use super::format::{BackupHead, BadBackup, Decoder, Record, SavedKey};
use super::survivor::{self, Survivor};
use crate::storage::{self, DirectoryOwner, Files, Lineage, UnusableDirectory};
use crate::store::{Condition, Store, StoreCommand, StoreOp, WriteResult};
use crate::{platform, recovered_name};

/// Minimum distance from the source's last index to the new log: a year of 35,000 writes a second.
const GAP: u64 = 1 << 40;
/// The number of indexes from which the beginning of the new log is drawn.
const CHOICES: u64 = 1 << 44;
/// The new log begins below this index, which leaves it as many before 2^53, where JavaScript begins to round.
const BEGINNING_MAX: u64 = 1 << 52;
/// Size of the pieces in which a backup is read.
const PIECE_BYTES: usize = 256 << 10;

/// The state of a new cluster, before it is written.
#[derive(Debug)]
pub struct Recovery {
    /// What the source holds.
    pub source: BackupHead,
    /// The name of the new cluster.
    pub cluster: String,
    pub(super) store: Store,
}

/// Why there is nothing to recover.
#[derive(Debug, thiserror::Error)]
pub enum RecoveryError {
    /// The backup is not whole.
    #[error(transparent)]
    Backup(#[from] BadBackup),
    /// The directory is not a data directory, is damaged, or is in use.
    #[error(transparent)]
    Directory(#[from] UnusableDirectory),
    /// The snapshot in the data directory cannot be decoded.
    #[error(transparent)]
    Snapshot(#[from] crate::store::BadSnapshot),
    /// The data directory has neither a snapshot nor an entry.
    #[error("its node has not received any entry: use the directory of another node, or a backup")]
    NoEntry,
    /// The system failed to read the backup, or to give random numbers.
    #[error(transparent)]
    Io(#[from] io::Error),
}

impl Recovery {
    /// Reads a backup.
    ///
    /// # Errors
    /// If it cannot be read, or is not whole.
    pub fn of_backup(mut backup: impl Read) -> Result<Recovery, RecoveryError> {
        Recovery::of_pieces(std::iter::from_fn(|| {
            let mut piece = Vec::with_capacity(PIECE_BYTES);
            match backup.by_ref().take(PIECE_BYTES as u64).read_to_end(&mut piece) {
                Ok(0) => None,
                Ok(_) => Some(Ok(piece)),
                Err(error) => Some(Err(error)),
            }
        }))
    }

    /// Reads a data directory that no node uses, and changes nothing in it.
    ///
    /// # Errors
    /// If no node could start from it, or it is empty.
    pub fn of_directory(files: &dyn Files) -> Result<(Recovery, Survivor), RecoveryError> {
        let (backup, survivor) = survivor::read(files)?;
        Ok((Recovery::of_pieces(backup.map(Ok))?, survivor))
    }

    /// Like [`of_directory`](Self::of_directory), on the real file system.
    ///
    /// # Errors
    /// Also if a node uses the directory.
    pub fn of_path(dir: &Path) -> Result<(Recovery, Survivor), RecoveryError> {
        let _no_node_starts = storage::ReadLock::take(dir)?;
        Recovery::of_directory(&storage::RealFiles::at(dir))
    }

    /// Builds the store of the new cluster from the bytes of a backup, which come in pieces. A key that comes twice
    /// makes the backup invalid.
    fn of_pieces(pieces: impl Iterator<Item = io::Result<Vec<u8>>>) -> Result<Recovery, RecoveryError> {
        let cluster = recovered_name::of(platform::random_u64()?);
        let choice = platform::random_u64()?;
        let mut decoder = Decoder::default();
        let mut store = Store::new();
        for piece in pieces {
            decoder.push(&piece?, |record| match record {
                Record::Head(head) => {
                    store = Store::empty_at(beginning(head.index, choice), head.time_ms);
                    true
                }
                Record::Key(SavedKey { key, value }) => {
                    let op = StoreOp::Put { key, value, condition: Condition::None };
                    let command = StoreCommand { at_ms: 0, request: None, op }.encode();
                    let effect = store.apply(store.applied_index() + 1, &command);
                    matches!(effect.outcome, WriteResult::Created { .. })
                }
                Record::Request(request) => store.remember_saved(request),
            })?;
        }
        Ok(Recovery { source: decoder.finish()?, cluster, store })
    }

    /// The index after which the log of the new cluster begins.
    pub fn index(&self) -> u64 {
        self.store.applied_index()
    }

    /// Makes the data directory of this node, the only voter of the new cluster, in an empty directory. Until that is
    /// complete, no node starts from it.
    ///
    /// # Errors
    /// If the directory is not empty, or cannot be written.
    pub fn write(self, files: Box<dyn Files>, node: NodeId) -> Result<(), UnusableDirectory> {
        let (owner, lineage, snapshot) = self.into_contents(node);
        storage::make_recovered(files, &owner, &lineage, snapshot)
    }

    /// Like [`write`](Self::write), on the real file system. Creates the directory if there is none.
    ///
    /// # Errors
    /// Like `write`. Then this removes what it has made.
    pub fn write_to_path(self, dir: &Path, node: NodeId) -> Result<(), UnusableDirectory> {
        let (owner, lineage, snapshot) = self.into_contents(node);
        storage::make_recovered_at(dir, &owner, &lineage, snapshot)
    }

    fn into_contents(self, node: NodeId) -> (DirectoryOwner, Lineage, Snapshot) {
        let snapshot = Snapshot {
            last_included: EntryId::new(1, self.index()),
            configuration: Arc::new(Configuration::new([node])),
            data: self.store.freeze().encode(),
        };
        let lineage = Lineage { replaces: Some(self.source.cluster), ..Lineage::default() };
        (DirectoryOwner { cluster: self.cluster, node }, lineage, snapshot)
    }
}

/// The index at which the keys of a source with this last index are written again. After hundreds of recoveries in a
/// row there is no room above, and the indexes begin low again.
pub(super) fn beginning(last_index: u64, random: u64) -> u64 {
    let above = if last_index < BEGINNING_MAX - GAP - CHOICES { last_index } else { 0 };
    above + GAP + random % CHOICES
}
