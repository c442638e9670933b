//! A file system in memory. In a crash it forgets what was not synced, and it fails where a test tells it to.
//!
//! After a failed sync it behaves like Linux (Rebello et al., "Can Applications Recover from fsync Failures?", ATC
//! 2020): readers still see what was written, later syncs succeed without writing it, and a power failure takes it
//! away.

mod files;
mod sectors;

use std::collections::BTreeMap;
use std::fmt::Arguments;
use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex, MutexGuard};

use mini_raft_node::storage::Files;
use mini_raft_protocol::rng::Rng;

use self::sectors::{coin, put, put_some_sectors};

/// The error code of a bad sector: `ERROR_CRC` on Windows, and `EIO` elsewhere.
pub const BAD_SECTOR: i32 = if cfg!(windows) { 23 } else { 5 };

/// What a power failure takes away of the data that was not synced.
#[derive(Clone, Copy, Debug)]
pub enum Loss {
    /// Nothing: all of it reached the disk.
    Nothing,
    /// Everything: none of it reached the disk.
    All,
    /// All new names, but no new bytes.
    Names,
    /// All new bytes, but no new names.
    Bytes,
    /// Only the end of the last write to each file. This many sixteenths of that write reached the disk.
    TailOfLastWrite(usize),
    /// Random sectors and names, with this seed.
    Some(u64),
}

#[derive(Clone, Copy, Debug)]
pub enum DiskMoment {
    /// After this many further operations.
    Operations(usize),
    /// Just before a directory is synced, after this many further syncs of directories. Names of files are not durable
    /// then, and the order of changes matters most. Such moments are too rare to hit them by counting operations.
    DirectorySync(usize),
    /// This many operations after the node has removed its previous snapshot, which then ends a full disk.
    AfterMakingRoom(usize),
}

/// A disk. All clones share it.
#[derive(Clone, Default)]
pub struct MemoryDisk(Arc<Mutex<DiskState>>);

/// How an operation of the disk fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The process dies: neither this operation nor any later one is done.
    Death,
    /// This operation fails, and no part of it is done.
    Error(ErrorKind),
    /// The disk is full from this operation on: everything that needs space fails.
    Full,
    /// Like `Full`, but if this operation is a write, it still stores half of its bytes.
    HalfThenFull,
    /// If this operation is a write, it stores only half of its bytes. Other operations succeed.
    Short,
}

#[derive(Clone, Default)]
struct DiskState {
    nodes: Vec<Inode>,
    operations: usize,
    failure: Option<(usize, Failure)>,
    /// How many syncs of directories are still done before the process dies.
    directory_syncs_left: Option<usize>,
    /// How many operations are still done, once the previous snapshot is removed, before the process dies.
    operations_after_making_room: Option<usize>,
    /// The files that the disk cannot read, by their numbers in `nodes`, each with the system's error code.
    unreadable: BTreeMap<usize, i32>,
    dead: bool,
    full: bool,
    /// Whether bytes need new space when they are overwritten.
    writes_elsewhere: bool,
    log: Vec<Arc<str>>,
    is_log_disabled: bool,
}

#[derive(Clone)]
enum Inode {
    /// `given_up` are the changes that a failed sync did not write. A directory is written as a whole, so the next
    /// change of its names brings them back.
    Dir {
        durable: Names,
        now: Names,
        pending: Vec<NameChange>,
        given_up: Vec<NameChange>,
    },
    File {
        durable: Vec<u8>,
        now: Vec<u8>,
        pending: Vec<(usize, Vec<u8>)>,
    },
}

type Names = BTreeMap<String, usize>;

#[derive(Clone)]
enum NameChange {
    Set(String, usize),
    Unset(String),
    Rename(String, String, usize),
}

const ROOT: usize = 0;

impl MemoryDisk {
    /// Makes an empty disk.
    pub fn new() -> MemoryDisk {
        let root = Inode::empty_dir();
        MemoryDisk(Arc::new(Mutex::new(DiskState { nodes: vec![root], ..DiskState::default() })))
    }

    /// A disk on which every write needs new space, as if none had been reserved.
    pub fn that_writes_elsewhere() -> MemoryDisk {
        let disk = MemoryDisk::new();
        disk.state().writes_elsewhere = true;
        disk
    }

    pub fn files(&self) -> Box<dyn Files> {
        Box::new(self.clone())
    }

    /// Returns another disk with the same content.
    pub fn copy(&self) -> MemoryDisk {
        MemoryDisk(Arc::new(Mutex::new(self.state().clone())))
    }

    /// Makes the operation with this number fail. The first operation has the number 0.
    pub fn fail_at(&self, operation: usize, failure: Failure) {
        self.state().failure = Some((operation, failure));
    }

    /// Lets the process die at this moment.
    pub fn die_at(&self, moment: DiskMoment) {
        let mut state = self.state();
        state.failure = None;
        state.directory_syncs_left = None;
        state.operations_after_making_room = None;
        match moment {
            DiskMoment::Operations(count) => state.failure = Some((state.operations + count, Failure::Death)),
            DiskMoment::DirectorySync(count) => state.directory_syncs_left = Some(count),
            DiskMoment::AfterMakingRoom(count) => state.operations_after_making_room = Some(count),
        }
    }

    /// Lets all further operations fail: the process that uses the disk has ended.
    pub fn freeze(&self) {
        self.state().dead = true;
    }

    /// Whether the process that uses the disk has ended.
    pub fn is_dead(&self) -> bool {
        self.state().dead
    }

    /// Takes all free space away, or gives it back.
    pub fn set_full(&self, is_full: bool) {
        self.state().full = is_full;
    }

    /// Stops recording the list of operations.
    pub fn disable_log(&self) {
        self.state().is_log_disabled = true;
    }

    /// Frees space on a full disk.
    pub fn make_room(&self) {
        let mut state = self.state();
        state.full = false;
        state.failure = None;
    }

    /// How many operations it has done.
    pub fn operations(&self) -> usize {
        self.state().operations
    }

    /// All operations so far, in words.
    pub fn log(&self) -> Vec<Arc<str>> {
        self.state().log.clone()
    }

    /// The operation with this number, in words.
    pub fn done(&self, operation: usize) -> Arc<str> {
        self.state().log[operation].clone()
    }

    /// Returns the disk after the process was killed, while the system goes on: nothing is lost, and nothing is synced.
    pub fn after_kill(&self) -> MemoryDisk {
        let disk = self.copy();
        let mut state = disk.state();
        state.dead = false;
        state.full = false;
        state.failure = None;
        state.directory_syncs_left = None;
        state.operations_after_making_room = None;
        drop(state);
        disk
    }

    /// Returns the disk after a power failure: all that was synced, and what `loss` leaves of the rest.
    pub fn after_power_failure(&self, loss: Loss) -> MemoryDisk {
        let disk = self.after_kill();
        let mut rng = Rng::new(if let Loss::Some(seed) = loss { seed } else { 0 });
        for node in &mut disk.state().nodes {
            match node {
                Inode::Dir { durable, now, pending, given_up } => {
                    given_up.clear();
                    for change in pending.drain(..) {
                        let stays = match loss {
                            Loss::Nothing | Loss::Bytes | Loss::TailOfLastWrite(_) => true,
                            Loss::All | Loss::Names => false,
                            Loss::Some(_) => coin(&mut rng),
                        };
                        if stays {
                            change.apply(durable);
                        }
                    }
                    now.clone_from(durable);
                }
                Inode::File { durable, now, pending } => {
                    let last = pending.len().saturating_sub(1);
                    for (position, (offset, bytes)) in pending.drain(..).enumerate() {
                        match loss {
                            Loss::Nothing | Loss::Names => put(durable, offset, &bytes),
                            Loss::All | Loss::Bytes => {}
                            Loss::TailOfLastWrite(sixteenths) if position == last => {
                                put(durable, offset, &bytes[..bytes.len() * sixteenths / 16]);
                            }
                            Loss::TailOfLastWrite(_) => put(durable, offset, &bytes),
                            Loss::Some(_) => put_some_sectors(durable, offset, &bytes, &mut rng),
                        }
                    }
                    now.clone_from(durable);
                }
            }
        }
        disk
    }

    /// The paths of all files, sorted.
    pub fn paths(&self) -> Vec<String> {
        let state = self.state();
        let mut paths = Vec::new();
        let mut dirs = vec![(String::new(), ROOT)];
        while let Some((prefix, dir)) = dirs.pop() {
            let Inode::Dir { now, .. } = &state.nodes[dir] else {
                unreachable!("only directories are pushed")
            };
            for (name, id) in now {
                match &state.nodes[*id] {
                    Inode::Dir { .. } => dirs.push((format!("{prefix}{name}/"), *id)),
                    Inode::File { .. } => paths.push(format!("{prefix}{name}")),
                }
            }
        }
        paths.sort();
        paths
    }

    /// The content of a file, which must exist.
    pub fn bytes(&self, path: &str) -> Vec<u8> {
        self.read(path).expect("the disk reads").expect("the file is there")
    }

    /// Changes a file without the knowledge of the storage that uses it.
    pub fn change(&self, path: &str, change: impl FnOnce(&mut Vec<u8>)) {
        let mut state = self.state();
        let id = state.find(path).expect("the file is there");
        let Inode::File { durable, now, pending } = &mut state.nodes[id] else {
            panic!("{path} is a directory")
        };
        change(now);
        durable.clone_from(now);
        pending.clear();
    }

    /// Lets every read of this file fail, as with a bad sector.
    pub fn make_unreadable(&self, path: &str) {
        self.fail_reads(path, BAD_SECTOR);
    }

    /// Lets every read of this file fail with this error code of the system.
    pub fn fail_reads(&self, path: &str, code: i32) {
        let mut state = self.state();
        let id = state.find(path).expect("the file is there");
        state.unreadable.insert(id, code);
    }

    /// Removes a file, or a directory with everything in it, without the knowledge of the storage that uses it.
    pub fn take_away(&self, path: &str) {
        let (dir, name) = split(path);
        let mut state = self.state();
        let dir = state.find(dir).expect("the directory is there");
        let Inode::Dir { durable, now, .. } = &mut state.nodes[dir] else { panic!("{path} is in a file") };
        now.remove(name).expect("it is there");
        durable.remove(name);
    }

    fn state(&self) -> MutexGuard<'_, DiskState> {
        self.0.lock().expect("no test panics with the disk in its hand")
    }
}

impl DiskState {
    fn find(&self, path: &str) -> Option<usize> {
        let mut id = ROOT;
        for name in path.split('/').filter(|name| !name.is_empty()) {
            let Inode::Dir { now, .. } = &self.nodes[id] else { return None };
            id = *now.get(name)?;
        }
        Some(id)
    }

    /// Begins an operation. Returns its error, or the failure that the caller has to simulate.
    fn begin(&mut self, what: Arguments<'_>, needs_room: bool) -> io::Result<Option<Failure>> {
        let failure = self.failure.filter(|(at, _)| *at == self.operations).map(|(_, failure)| failure);
        self.operations += 1;
        if !self.is_log_disabled {
            self.log.push(what.to_string().into());
        }
        match failure {
            Some(Failure::Death) => self.dead = true,
            Some(Failure::Full) => self.full = true,
            Some(Failure::Error(kind)) => return Err(kind.into()),
            Some(Failure::HalfThenFull) => {
                self.full = true;
                return Ok(failure);
            }
            Some(Failure::Short) | None => {}
        }
        if self.dead {
            return Err(io::Error::other("the process is gone"));
        }
        if self.full && needs_room {
            return Err(ErrorKind::StorageFull.into());
        }
        Ok(failure)
    }

    fn note_removal(&mut self, path: &str) {
        if path == "snapshot.previous.json"
            && let Some(count) = self.operations_after_making_room.take()
        {
            self.full = false;
            self.failure = Some((self.operations + count, Failure::Death));
        }
    }

    fn count_directory_sync(&mut self) {
        if self.directory_syncs_left == Some(0) {
            self.dead = true;
        }
        self.directory_syncs_left = self.directory_syncs_left.and_then(|left| left.checked_sub(1));
    }

    /// Begins to sync the file or directory with this number. If that fails, later syncs do not write what this one
    /// left out.
    fn begin_sync(&mut self, what: Arguments<'_>, id: usize) -> io::Result<()> {
        let operation = self.operations as u64;
        let needs_room = false;
        let Err(error) = self.begin(what, needs_room) else { return Ok(()) };
        if !self.dead {
            match &mut self.nodes[id] {
                Inode::Dir { pending, given_up, .. } => given_up.append(pending),
                Inode::File { durable, pending, .. } => {
                    // Some of the sectors may have reached the disk.
                    let mut rng = Rng::new(operation);
                    for (offset, bytes) in pending.drain(..) {
                        put_some_sectors(durable, offset, &bytes, &mut rng);
                    }
                }
            }
        }
        Err(error)
    }

    fn change_name(&mut self, dir: &str, change: NameChange) -> io::Result<()> {
        let dir = self.find(dir).ok_or(ErrorKind::NotFound)?;
        let Inode::Dir { now, pending, given_up, .. } = &mut self.nodes[dir] else {
            return Err(ErrorKind::NotADirectory.into());
        };
        change.apply(now);
        pending.append(given_up);
        pending.push(change);
        Ok(())
    }

    fn add(&mut self, path: &str, node: Inode) -> io::Result<usize> {
        let id = self.nodes.len();
        self.nodes.push(node);
        let (dir, name) = split(path);
        self.change_name(dir, NameChange::Set(name.to_owned(), id))?;
        Ok(id)
    }
}

impl Inode {
    fn empty_dir() -> Inode {
        Inode::Dir { durable: Names::new(), now: Names::new(), pending: Vec::new(), given_up: Vec::new() }
    }
}

impl NameChange {
    fn apply(&self, names: &mut Names) {
        match self {
            NameChange::Set(name, id) => {
                names.insert(name.clone(), *id);
            }
            NameChange::Unset(name) => {
                names.remove(name);
            }
            NameChange::Rename(from, to, id) => {
                names.remove(from);
                names.insert(to.clone(), *id);
            }
        }
    }
}

fn split(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}
