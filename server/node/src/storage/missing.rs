//! Notices that a file of an open directory was deleted, emptied or replaced, and saves the node's state again.
//!
//! A deleted file keeps working for the process that has it open, so no write fails, and only the next start would find
//! the loss. Until then the node has everything in memory. So it writes a new snapshot file and a new log from there.
//!
//! The new log leaves out one segment number. A start refuses a log with such a gap, until `state.json` names the new
//! first segment. So a crash in between cannot leave a directory that looks whole and lacks entries.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use mini_raft_protocol::{Entry, EntryId, Persistent, Write, WriteId};

use super::Storage;
use super::addresses::{ADDRESSES, KnownAddresses};
use super::contradiction::{CONTRADICTION, Contradiction};
use super::error::{FileError, WriteError};
use super::files::{Files, RealFiles};
use super::identity::{IDENTITY, Lineage};
use super::lock::Presence;
use super::log_position::{LogTerms, Position, SnapshotName};
use super::read_directory::{LOG, read_checksummed, segment_name, segment_number};
use super::record;
use super::segment::{SECTOR, SegmentHeader};
use super::snapshot::{self, SNAPSHOT};
use super::state::{STATE, sync_dir};
use super::wal::Wal;
use crate::platform::os;

/// Size after which a record of the new log ends. It bounds the memory for a record, however long the log is.
const RECORD_BYTES: usize = 1 << 20;

/// Looks at the files of a directory on the real file system.
#[derive(Debug)]
pub(super) struct FileWatch {
    root: PathBuf,
    presence: Presence,
    /// The device and the inode number with which each segment was first seen.
    segment_ids: BTreeMap<u64, (u64, u64)>,
    /// What was last saved in the files beside the log; `None` if there is no such file.
    pub(super) addresses: Option<KnownAddresses>,
    pub(super) lineage: Option<Lineage>,
    pub(super) contradiction: Option<Contradiction>,
}

impl FileWatch {
    pub(super) fn of(dir: &Path, contradiction: Option<Contradiction>) -> Result<FileWatch, FileError> {
        let presence = Presence::of(dir).map_err(FileError::at(dir, "finding"))?;
        let files = RealFiles::at(dir);
        Ok(FileWatch {
            root: dir.to_owned(),
            presence,
            segment_ids: BTreeMap::new(),
            addresses: read_checksummed(&files, ADDRESSES)?.ok(),
            lineage: read_checksummed(&files, IDENTITY)?.ok(),
            contradiction,
        })
    }

    fn write_files_beside_log(&self, files: &dyn Files) -> Result<(), WriteError> {
        if let Some(addresses) = &self.addresses {
            addresses.write(files)?;
        }
        if let Some(lineage) = &self.lineage {
            lineage.write(files)?;
        }
        if let Some(contradiction) = &self.contradiction {
            contradiction.write(files)?;
        }
        Ok(())
    }

    /// Whether the directory itself is still this node's. If not, the node ends, and must not write there.
    pub(super) fn has_directory(&self) -> bool {
        !self.presence.has_ended()
    }

    /// Whether the segment is still the same file, with its header and its size.
    pub(super) fn has_segment(&mut self, number: u64) -> bool {
        unless_gone(self.read_segment(number))
    }

    fn read_segment(&mut self, number: u64) -> io::Result<bool> {
        let mut file = File::open(self.root.join(segment_name(LOG, number)))?;
        let metadata = file.metadata()?;
        let id = os::file_id(&metadata);
        let first_id = *self.segment_ids.entry(number).or_insert(id);
        let mut sector = [0; SECTOR];
        file.read_exact(&mut sector)?;
        let has_size = SegmentHeader::decode(&sector).is_ok_and(|header| header.bytes == metadata.len());
        Ok(id == first_id && has_size)
    }

    fn has_file(&self, name: &str) -> bool {
        unless_gone(fs::metadata(self.root.join(name)).map(|metadata| metadata.len() > 0))
    }
}

/// Other errors, such as too many open files, say nothing about the file.
fn unless_gone(is_there: io::Result<bool>) -> bool {
    is_there.unwrap_or_else(|error| !matches!(error.kind(), ErrorKind::NotFound | ErrorKind::UnexpectedEof))
}

impl Storage {
    /// A file that a start would need, and that was found deleted, emptied or replaced. While there is one, the log
    /// takes no writes: call [`save_again`](Self::save_again).
    pub fn missing_file(&self) -> Option<&Path> {
        self.missing.as_deref()
    }

    /// Looks for a [missing file](Self::missing_file). It reads one sector of each segment.
    pub fn look_for_missing_file(&mut self) {
        let Some(watch) = &mut self.watch else { return };
        if self.missing.is_some() {
            return;
        }
        let segments = self.wal.first_segment()..=self.wal.last_segment();
        watch.segment_ids.retain(|number, _| segments.contains(number));
        let mut names = Vec::new();
        for number in segments {
            if !watch.has_segment(number) {
                names.push(segment_name(LOG, number));
            }
        }
        let others = [
            (SNAPSHOT, self.snapshot.is_some()),
            (STATE, true),
            (ADDRESSES, watch.addresses.is_some()),
            (IDENTITY, watch.lineage.is_some()),
            (CONTRADICTION, watch.contradiction.is_some()),
        ];
        for (name, is_needed) in others {
            if is_needed && !watch.has_file(name) {
                names.push(name.to_owned());
            }
        }
        if watch.has_directory() {
            self.missing = names.first().map(|name| watch.root.join(name));
        }
    }

    /// Turns the error of an operation that did not find its file into a [missing file](Self::missing_file).
    pub(super) fn note_if_missing(&mut self, error: WriteError) -> WriteError {
        match error {
            WriteError::Failed { file, source, .. }
                if source.kind() == ErrorKind::NotFound
                    && self.watch.as_ref().is_some_and(FileWatch::has_directory) =>
            {
                self.missing.get_or_insert_with(|| file.clone());
                WriteError::Missing { file }
            }
            other => other,
        }
    }

    /// Fails while there is a [missing file](Self::missing_file).
    pub(super) fn refuse_if_missing(&self) -> Result<(), WriteError> {
        match &self.missing {
            Some(file) => Err(WriteError::Missing { file: file.clone() }),
            None => Ok(()),
        }
    }

    /// Replaces the snapshots and the log by `state`, which must include every write so far, also the refused ones.
    /// After `Full` or `Missing`, the call can be repeated.
    pub fn save_again(&mut self, state: &Persistent) -> Result<(), WriteError> {
        if self.watch.as_ref().is_some_and(|watch| !watch.has_directory()) {
            return Err(WriteError::Missing { file: self.files.root().to_owned() });
        }
        self.unless_failed(|storage| storage.replace_files(state))?;
        self.missing = None;
        self.look_for_missing_file();
        self.refuse_if_missing()
    }

    fn replace_files(&mut self, state: &Persistent) -> Result<(), WriteError> {
        let files = self.files.clone();
        let files = &*files;
        // The write that would have used this draft was refused.
        self.draft = None;
        files.make_dir(LOG).map_err(|error| FileError::with(files, LOG, "making")(error).full_or_fatal())?;
        sync_dir(files, "")?;
        // An earlier attempt may have left segments.
        remove_segments(files, |number| number > self.wal.last_segment())?;
        if let Some(watch) = &self.watch {
            watch.write_files_beside_log(files)?;
        }

        let mut name = None;
        if let Some(snapshot) = &state.snapshot {
            let checksum = snapshot::write(files, snapshot::SNAPSHOT_DRAFT, snapshot, &self.state.cluster)?;
            name = Some(SnapshotName { last_included: snapshot.last_included, checksum });
        }
        let terms = LogTerms::after(name.map_or(EntryId::ZERO, |name| name.last_included));
        let mut position = Position { snapshot: name, terms, ..self.position.clone() };
        let mut wal = self.wal.after_gap(files, &position)?;
        write_log(files, &mut wal, &mut position, state)?;
        if name.is_some() {
            snapshot::put_first(files, None, snapshot::SNAPSHOT_DRAFT)?;
        }

        self.wal = wal;
        self.position = position;
        self.snapshot = name;
        self.previous = name;
        self.catch_up()?;
        snapshot::remove_previous(files)?;
        remove_segments(files, |number| number < self.wal.first_segment())
    }
}

/// Appends the hard state and the entries to an empty log.
fn write_log(
    files: &dyn Files,
    wal: &mut Wal,
    position: &mut Position,
    state: &Persistent,
) -> Result<(), WriteError> {
    let mut rest = &state.entries[..];
    while !rest.is_empty() || position.hard_state != state.hard_state {
        let (entries, later) = rest.split_at(entries_in_record(rest));
        rest = later;
        let write = Write {
            id: WriteId::default(),
            hard_state: Some(state.hard_state),
            snapshot: None,
            truncate_from: None,
            entries: entries.into(),
        };
        let before = position.clone();
        wal.make_room(files, record::bytes_max(&write))?;
        record::put_write(wal.begin(), position, &write, 0);
        wal.append(files, &before)?;
        position.record += 1;
    }
    Ok(())
}

/// Returns how many of the first entries go into one record.
fn entries_in_record(entries: &[Entry]) -> usize {
    let mut bytes = 0;
    for (count, entry) in (1..).zip(entries) {
        bytes += record::entry_bytes(entry);
        if bytes >= RECORD_BYTES {
            return count;
        }
    }
    entries.len()
}

fn remove_segments(files: &dyn Files, is_unused: impl Fn(u64) -> bool) -> Result<(), WriteError> {
    let names = files.list(LOG).map_err(|error| FileError::with(files, LOG, "listing")(error).fatal())?;
    for number in names.unwrap_or_default().iter().filter_map(|name| segment_number(name)) {
        if is_unused(number) {
            let name = segment_name(LOG, number);
            files.remove(&name).map_err(|error| FileError::with(files, &name, "removing")(error).fatal())?;
        }
    }
    Ok(())
}

#[cfg(all(test, unix))]
mod tests {
    use std::sync::Arc;

    use mini_raft_protocol::{Configuration, HardState, Index, NodeId, Payload, Snapshot, Term};

    use super::*;
    use crate::storage::{DirectoryOwner, StorageOptions};

    /// An open directory with several segments, and what a node would have in memory.
    struct Bench {
        dir: tempfile::TempDir,
        storage: Storage,
        memory: Persistent,
    }

    fn open(dir: &Path) -> (Storage, Persistent) {
        let owner = DirectoryOwner { cluster: "test".to_owned(), node: NodeId(0) };
        let options = StorageOptions { segment_bytes: 4096, ..StorageOptions::default() };
        let (storage, recovered) = Storage::open(dir, &owner, options).expect("it opens");
        (storage, recovered.persistent)
    }

    impl Bench {
        fn new(snapshots_at: &[u64]) -> Bench {
            let dir = tempfile::tempdir().expect("a directory");
            let (storage, memory) = open(dir.path());
            let mut bench = Bench { dir, storage, memory };
            for index in 1..=12 {
                bench.write(index, 1000, snapshots_at.contains(&index)).expect("it is written");
            }
            bench.storage.look_for_missing_file();
            assert_eq!(bench.storage.missing_file(), None);
            bench
        }

        /// Appends an entry, perhaps with a snapshot up to the entry before it.
        fn write(&mut self, index: u64, bytes: usize, has_snapshot: bool) -> Result<(), WriteError> {
            let snapshot = Snapshot {
                last_included: EntryId::new(1, index - 1),
                configuration: Arc::new(Configuration::of_size(1)),
                data: Arc::from(index.to_le_bytes()),
            };
            let payload = Payload::Command(vec![7; bytes].into());
            let write = Write {
                id: WriteId(index),
                hard_state: Some(HardState { current_term: Term(index), ..HardState::default() }),
                snapshot: has_snapshot.then(|| Arc::new(snapshot)),
                truncate_from: None,
                entries: [Entry { term: Term(1), index: Index(index), payload }].into(),
            };
            self.memory.take(write.clone());
            self.storage.write(&[write])
        }

        fn segment(&self, number: u64) -> PathBuf {
            self.dir.path().join(segment_name(LOG, number))
        }

        fn last_segment(&self) -> PathBuf {
            self.segment(self.storage.wal.last_segment())
        }

        /// Saves the state again, writes one more entry, and checks what a start finds after a crash.
        fn assert_recovers(mut self, next_index: u64) {
            self.storage.save_again(&self.memory).expect("it is saved");
            assert_eq!(self.storage.missing_file(), None);
            self.write(next_index, 10, false).expect("it is written");
            drop(self.storage);
            assert!(open(self.dir.path()).1 == self.memory);
        }
    }

    #[test]
    fn a_deleted_emptied_or_replaced_file_is_noticed_and_saved_again() {
        let accidents: [fn(&Bench) -> io::Result<()>; 7] = [
            |bench| fs::remove_file(bench.last_segment()),
            |bench| fs::remove_file(bench.segment(bench.storage.wal.first_segment())),
            |bench| fs::remove_dir_all(bench.dir.path().join(LOG)),
            |bench| fs::remove_file(bench.dir.path().join(STATE)),
            |bench| fs::write(bench.last_segment(), ""),
            // The node's own writes can bring an emptied file back to its size.
            |bench| fs::write(bench.last_segment(), [0; 4096]),
            |bench| {
                let copy = bench.dir.path().join("copy");
                fs::copy(bench.last_segment(), &copy)?;
                fs::rename(&copy, bench.last_segment())
            },
        ];
        for (number, accident) in accidents.into_iter().enumerate() {
            for snapshots_at in [&[][..], &[6, 9]] {
                let mut bench = Bench::new(snapshots_at);
                accident(&bench).expect("the file is there");
                bench.storage.look_for_missing_file();
                for index in 13..=15 {
                    let refused = bench.write(index, RECORD_BYTES / 2, false);
                    assert!(matches!(refused, Err(WriteError::Missing { .. })), "{number}: {refused:?}");
                }
                bench.assert_recovers(16);
            }
        }
    }

    #[test]
    fn a_write_that_misses_its_file_before_the_next_look_is_not_fatal() {
        let mut bench = Bench::new(&[]);
        fs::remove_dir_all(bench.dir.path().join(LOG)).expect("it is there");
        assert!(matches!(bench.write(13, 5000, false), Err(WriteError::Missing { .. })));
        bench.assert_recovers(14);

        let mut bench = Bench::new(&[6]);
        fs::remove_file(bench.dir.path().join(SNAPSHOT)).expect("it is there");
        assert!(matches!(bench.write(13, 10, true), Err(WriteError::Missing { .. })));
        bench.assert_recovers(14);
    }

    #[test]
    fn nothing_is_saved_into_a_directory_that_was_emptied() {
        let mut bench = Bench::new(&[]);
        fs::remove_dir_all(bench.dir.path()).expect("it is there");
        fs::create_dir(bench.dir.path()).expect("it is made");
        assert!(matches!(bench.storage.save_again(&bench.memory), Err(WriteError::Missing { .. })));
        assert_eq!(fs::read_dir(bench.dir.path()).expect("a directory").count(), 0);
    }
}
