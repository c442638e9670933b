//! The operations of a file system on a disk in memory.

use std::io::{self, ErrorKind};
use std::path::Path;

use mini_raft_node::storage::{FileHandle, Files};

use super::sectors::put;
use super::{Failure, Inode, MemoryDisk, NameChange, split};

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
        if let Some(code) = state.find(name).and_then(|id| state.unreadable.get(&id)) {
            return Err(io::Error::from_raw_os_error(*code));
        }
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
        let (dir, from) = split(from);
        let (to_dir, to) = split(to);
        assert_eq!(dir, to_dir, "a file moves to another directory");
        state.change_name(dir, NameChange::Rename(from.to_owned(), to.to_owned(), id))
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let mut state = self.state();
        state.begin(format_args!("remove {name}"), false)?;
        state.find(name).ok_or(ErrorKind::NotFound)?;
        state.note_removal(name);
        let (dir, name) = split(name);
        state.change_name(dir, NameChange::Unset(name.to_owned()))
    }

    /// Makes the changed names in a directory durable.
    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        let mut state = self.state();
        let id = state.find(dir).ok_or(ErrorKind::NotFound)?;
        state.count_directory_sync();
        state.begin_sync(format_args!("sync directory {dir:?}"), id)?;
        let Inode::Dir { durable, pending, .. } = &mut state.nodes[id] else {
            return Err(ErrorKind::NotADirectory.into());
        };
        for change in pending.drain(..) {
            change.apply(durable);
        }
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

    /// Writes bytes, which readers see at once, but which are durable only after a sync. A full disk refuses only a
    /// write that needs new space. On a copy-on-write disk (`writes_elsewhere`), overwriting needs that too.
    fn write_at(&mut self, bytes: &[u8], offset: u64) -> io::Result<usize> {
        let mut state = self.disk.state();
        let offset = offset as usize;
        let end = offset + bytes.len();
        let Inode::File { now, pending, .. } = &state.nodes[self.id] else {
            unreachable!("a handle is of a file")
        };
        let has_room = if state.writes_elsewhere {
            // Bytes that wait to be written have their space already.
            pending.iter().any(|(at, waiting)| *at <= offset && end <= at + waiting.len())
        } else {
            end <= now.len()
        };
        let failure = state
            .begin(format_args!("write {} bytes at {offset} of {}", bytes.len(), self.name), !has_room)?;
        let count = match failure {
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
        for (offset, bytes) in pending.drain(..) {
            put(durable, offset, &bytes);
        }
        Ok(())
    }
}
