//! A file system in memory. In a crash it forgets what was not synced, and it fails where a test tells it to.
//!
//! After a failed sync it behaves like Linux (Rebello et al., "Can Applications Recover from fsync Failures?", ATC
//! 2020): readers still see what was written, later syncs succeed without writing it, and a power failure takes it
//! away.

mod sectors;

use std::collections::BTreeMap;
use std::fmt::Arguments;
use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};

use mini_raft_node::storage::{FileHandle, Files};
use mini_raft_protocol::rng::Rng;

use self::sectors::{coin, put, put_some_sectors};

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
    dead: bool,
    full: bool,
    /// Whether bytes need new space when they are overwritten.
    writes_elsewhere: bool,
    log: Vec<Arc<str>>,
    keeps_no_log: bool,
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

    /// Its file system.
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

    /// Keeps no list of operations from now on.
    pub fn keep_no_log(&self) {
        self.state().keeps_no_log = true;
    }

    /// Frees space on a full disk.
    pub fn make_room(&self) {
        let mut state = self.state();
        (state.full, state.failure) = (false, None);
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
        (state.dead, state.full, state.failure) = (false, false, None);
        drop(state);
        disk
    }

    /// Returns the disk after a power failure.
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
                    for (place, (offset, bytes)) in pending.drain(..).enumerate() {
                        match loss {
                            Loss::Nothing | Loss::Names => put(durable, offset, &bytes),
                            Loss::All | Loss::Bytes => {}
                            Loss::TailOfLastWrite(parts) if place == last => {
                                put(durable, offset, &bytes[..bytes.len() * parts / 16]);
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

    /// The paths of all files.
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
        path.split('/').filter(|part| !part.is_empty()).try_fold(ROOT, |id, part| match &self.nodes[id] {
            Inode::Dir { now, .. } => now.get(part).copied(),
            Inode::File { .. } => None,
        })
    }

    /// Begins an operation. Returns its error, or the failure that the caller has to simulate.
    fn begin(&mut self, what: Arguments<'_>, needs_room: bool) -> io::Result<Option<Failure>> {
        let failure = self.failure.filter(|(at, _)| *at == self.operations).map(|(_, failure)| failure);
        self.operations += 1;
        if !self.keeps_no_log {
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

    /// Begins to sync the file or directory with this number. If that fails, later syncs do not write what this one
    /// left out.
    fn begin_sync(&mut self, what: Arguments<'_>, id: usize) -> io::Result<()> {
        let operation = self.operations as u64;
        let Err(error) = self.begin(what, false) else { return Ok(()) };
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

impl Files for MemoryDisk {
    fn root(&self) -> &Path {
        Path::new("/disk")
    }

    fn list(&self, dir: &str) -> io::Result<Option<Vec<String>>> {
        let state = self.state();
        Ok(state.find(dir).and_then(|id| match &state.nodes[id] {
            Inode::Dir { now, .. } => Some(now.keys().cloned().collect()),
            Inode::File { .. } => None,
        }))
    }

    fn read(&self, name: &str) -> io::Result<Option<Vec<u8>>> {
        let state = self.state();
        Ok(state.find(name).and_then(|id| match &state.nodes[id] {
            Inode::File { now, .. } => Some(now.clone()),
            Inode::Dir { .. } => None,
        }))
    }

    fn create(&self, name: &str) -> io::Result<Box<dyn FileHandle>> {
        let mut state = self.state();
        state.begin(format_args!("create {name}"), true)?;
        // An emptied file is modelled as a new one. Its old bytes never come back after a crash, but no test needs
        // that.
        let id = state.add(name, Inode::File { durable: vec![], now: vec![], pending: vec![] })?;
        Ok(Box::new(Handle { disk: self.clone(), id, name: name.to_owned() }))
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn FileHandle>> {
        let id = self.state().find(name).ok_or(ErrorKind::NotFound)?;
        Ok(Box::new(Handle { disk: self.clone(), id, name: name.to_owned() }))
    }

    fn make_dir(&self, dir: &str) -> io::Result<()> {
        let mut state = self.state();
        state.begin(format_args!("make {dir}"), true)?;
        if state.find(dir).is_none() {
            state.add(dir, Inode::empty_dir())?;
        }
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let mut state = self.state();
        state.begin(format_args!("rename {from} {to}"), false)?;
        let id = state.find(from).ok_or(ErrorKind::NotFound)?;
        let ((dir, from), (to_dir, to)) = (split(from), split(to));
        assert_eq!(dir, to_dir, "a file moves to another directory");
        state.change_name(dir, NameChange::Rename(from.to_owned(), to.to_owned(), id))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let mut state = self.state();
        state.begin(format_args!("remove {name}"), false)?;
        state.find(name).ok_or(ErrorKind::NotFound)?;
        let (dir, name) = split(name);
        state.change_name(dir, NameChange::Unset(name.to_owned()))
    }

    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        let mut state = self.state();
        let id = state.find(dir).ok_or(ErrorKind::NotFound)?;
        state.begin_sync(format_args!("sync directory {dir:?}"), id)?;
        let Inode::Dir { durable, pending, .. } = &mut state.nodes[id] else {
            return Err(ErrorKind::NotADirectory.into());
        };
        pending.drain(..).for_each(|change| change.apply(durable));
        Ok(())
    }
}

struct Handle {
    disk: MemoryDisk,
    id: usize,
    name: String,
}

impl FileHandle for Handle {
    fn reserve(&mut self, _bytes: u64) -> io::Result<()> {
        Ok(())
    }

    fn write_at(&mut self, bytes: &[u8], offset: u64) -> io::Result<usize> {
        let mut state = self.disk.state();
        let (at, offset) = (offset, offset as usize);
        let Inode::File { now, pending, .. } = &state.nodes[self.id] else {
            unreachable!("a handle is of a file")
        };
        // Bytes that wait to be written have their space already.
        let waits =
            |(at, waiting): &(usize, Vec<u8>)| *at <= offset && offset + bytes.len() <= at + waiting.len();
        let needs_room = match state.writes_elsewhere {
            true => !pending.iter().any(waits),
            false => offset + bytes.len() > now.len(),
        };
        let count = match state
            .begin(format_args!("write {} bytes at {at} of {}", bytes.len(), self.name), needs_room)?
        {
            Some(Failure::Short | Failure::HalfThenFull) => bytes.len().div_ceil(2),
            _ => bytes.len(),
        };
        let Inode::File { now, pending, .. } = &mut state.nodes[self.id] else {
            unreachable!("a handle is of a file")
        };
        put(now, offset, &bytes[..count]);
        pending.push((offset, bytes[..count].to_vec()));
        Ok(count)
    }

    fn sync(&mut self) -> io::Result<()> {
        let mut state = self.disk.state();
        state.begin_sync(format_args!("sync {}", self.name), self.id)?;
        let Inode::File { durable, pending, .. } = &mut state.nodes[self.id] else {
            unreachable!("a handle is of a file")
        };
        pending.drain(..).for_each(|(offset, bytes)| put(durable, offset, &bytes));
        Ok(())
    }
}

fn split(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}
