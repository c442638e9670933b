//! `LOCK`, the file that keeps two processes from using the same data directory.
//!
//! Somebody may delete the file, so its holder also locks the directory itself. Windows and some network file systems
//! cannot do that: there, only the file counts.

use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::Duration;

use anyhow::bail;

use super::error::{FileError, ProblemKind, StorageProblem, UnusableDirectory, WriteError};
use super::files::if_there;
use super::read_directory::LOCK;
use crate::platform::os;

/// How long a node waits before it tries a lock again. [`has_unnamed_holder`] holds a free lock for an instant.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// The exclusive right to use a data directory, held until this value is dropped.
#[derive(Debug)]
pub(crate) struct Lock {
    file: File,
    dir: PathBuf,
    /// The directory, if it can be locked.
    dir_file: Option<File>,
    /// The device and the inode number of the directory.
    dir_id: (u64, u64),
}

impl Lock {
    /// Locks the directory, which must exist.
    pub(super) fn take(dir: &Path) -> Result<Lock, UnusableDirectory> {
        let dir_id = os::file_id(&dir.metadata().map_err(FileError::at(dir, "finding"))?);
        // The directory comes first, so that a refused process leaves no file of its own to the holder.
        let dir_file = match File::open(dir).map(|file| try_twice(&file).map(|()| file)) {
            Ok(Err(TryLockError::WouldBlock)) => return Err(in_use(dir).into()),
            locked => locked.ok().and_then(Result::ok),
        };
        Ok(Lock { file: take_file(dir)?, dir: dir.to_owned(), dir_file, dir_id })
    }

    /// Takes a new lock if the file was deleted or replaced. Fails if the node must end, because another process has
    /// or may have the file that is there now, or the directory is gone.
    pub(crate) fn renew(&mut self) -> anyhow::Result<()> {
        let (dir, path) = (self.dir.display(), self.dir.join(LOCK));
        if is_gone(&self.dir, self.dir_id) {
            bail!("{dir} was removed or moved: nothing that this node writes would be there after a restart");
        }
        if self.file.metadata().is_ok_and(|own| is_gone(&path, os::file_id(&own))) {
            match take_file(&self.dir) {
                Ok(file) => self.file = file,
                Err(refusal) if refusal.problems[0].kind == ProblemKind::InUse => return Err(refusal.into()),
                Err(refusal) if self.dir_file.is_none() && path.exists() => return Err(refusal.into()),
                // The disk may be full, for example. The next call tries again.
                Err(_) => return Ok(()),
            }
            tracing::warn!("the {LOCK} of {dir} was deleted or replaced, so this node has taken a new one");
        }
        Ok(())
    }
}

/// Locks the file, and writes the id of this process into it.
fn take_file(dir: &Path) -> Result<File, UnusableDirectory> {
    let path = dir.join(LOCK);
    let opened = os::private_file().read(true).write(true).create(true).truncate(false).open(&path);
    let mut file = opened.map_err(FileError::at(&path, "opening"))?;
    try_twice(&file).map_err(|error| match error {
        TryLockError::WouldBlock => in_use(dir),
        TryLockError::Error(source) => {
            let advice = "Put the directory on a local disk: this file system cannot lock files";
            StorageProblem { advice, ..FileError::at(&path, "locking")(source).into() }
        }
    })?;
    let id = format!("{}\n", std::process::id());
    let written = file.set_len(0).and_then(|()| file.write_all(id.as_bytes()));
    match written.map_err(FileError::at(&path, "writing")).map_err(FileError::full_or_fatal) {
        // A node must start on a full disk. The lock works without the id, which only names its holder.
        Ok(()) | Err(WriteError::Full { .. }) => Ok(file),
        Err(error) => Err(FileError::from(error).into()),
    }
}

fn try_twice(file: &File) -> Result<(), TryLockError> {
    file.try_lock().or_else(|_| {
        #[expect(clippy::disallowed_methods, reason = "to wait for the lock could take for ever")]
        thread::sleep(RETRY_DELAY);
        file.try_lock()
    })
}

/// Whether this path leads to no file, or to another one. Other errors say nothing about that.
fn is_gone(path: &Path, id: (u64, u64)) -> bool {
    if_there(path.metadata()).is_ok_and(|found| found.is_none_or(|found| os::file_id(&found) != id))
}

impl Drop for Lock {
    fn drop(&mut self) {
        // Nobody uses the directory any more, so the process id in the file is out of date.
        let _ = self.file.set_len(0);
        // Closing is not enough: a child process that is just starting has a copy of the file, and so of the lock.
        let _ = self.file.unlock();
        let _ = self.dir_file.as_ref().map(File::unlock);
    }
}

/// Keeps nodes from starting with a data directory while it is read. It writes nothing.
#[derive(Debug)]
pub(crate) struct ReadLock {
    _files: [Option<File>; 2],
}

impl ReadLock {
    /// Fails if a node uses the directory.
    pub(crate) fn take(dir: &Path) -> Result<ReadLock, UnusableDirectory> {
        let path = dir.join(LOCK);
        let file = if_there(File::open(&path)).map_err(FileError::at(&path, "opening"))?;
        let files = [File::open(dir).ok(), file];
        // Other errors do not matter: no node runs on a file system that cannot lock the file.
        if files.iter().flatten().any(is_held) {
            return Err(StorageProblem { advice: "Stop that node first", ..in_use(dir) }.into());
        }
        Ok(ReadLock { _files: files })
    }
}

/// The process that uses a data directory. `find` returns the running process with a pid.
pub fn holder_of<P>(dir: &Path, find: impl FnOnce(u32) -> Option<P>) -> Option<P> {
    let file = File::open(dir.join(LOCK)).ok()?;
    // The pid comes first, because trying a free lock could keep a starting node from taking it. The pid alone proves
    // nothing: a copy of the directory has it too.
    let pid = io::read_to_string(&file).ok()?.trim().parse().ok()?;
    let process = find(pid)?;
    is_held(&file).then_some(process)
}

/// Whether a process uses a data directory, but found no room for its pid.
pub fn has_unnamed_holder(dir: &Path) -> bool {
    let Ok(file) = File::open(dir.join(LOCK)) else { return false };
    file.metadata().is_ok_and(|metadata| metadata.len() == 0) && is_held(&file)
}

/// Takes a shared lock, unless somebody holds the exclusive one.
fn is_held(lock: &File) -> bool {
    matches!(lock.try_lock_shared(), Err(TryLockError::WouldBlock))
}

/// The problem with a directory that another process has locked.
fn in_use(dir: &Path) -> StorageProblem {
    // The id of the other process only makes the message more helpful.
    let found = match fs::read_to_string(dir.join(LOCK)).unwrap_or_default().trim() {
        "" => "another process that uses it".to_owned(),
        id => format!("process {id}, which uses it"),
    };
    StorageProblem::new(ProblemKind::InUse, dir.to_owned(), "a directory that nobody uses", found)
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_copy_of_the_file_in_a_starting_child_does_not_keep_the_lock() {
        let dir = tempfile::tempdir().expect("a directory");
        let lock = Lock::take(dir.path()).expect("nobody uses it");
        let _copy = lock.file.try_clone().expect("a copy, as `fork` makes it");
        let _dir_copy = lock.dir_file.as_ref().map(File::try_clone);
        drop(lock);
        Lock::take(dir.path()).expect("nobody uses it any more");
    }

    #[test]
    fn the_directory_stays_locked_without_the_file() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join(LOCK);
        let reader = ReadLock::take(dir.path()).expect("nobody uses it");
        Lock::take(dir.path()).expect_err("it is being read");
        drop(reader);
        let mut lock = Lock::take(dir.path()).expect("nobody uses it");
        for _ in 0..2 {
            fs::remove_file(&path).expect("it is there");
            for refusal in [Lock::take(dir.path()).err(), ReadLock::take(dir.path()).err()] {
                assert_eq!(refusal.expect("it is in use").problems[0].kind, ProblemKind::InUse);
            }
            assert!(!path.exists(), "a refused process leaves no file");
            lock.renew().expect("nobody else has it");
        }
    }

    #[test]
    fn a_removed_moved_or_replaced_directory_is_detected() {
        let home = tempfile::tempdir().expect("a directory");
        let data = home.path().join("data");
        let begin = || {
            fs::create_dir(&data).expect("it is made");
            Lock::take(&data).expect("nobody uses it")
        };
        let has_ended =
            |lock: &mut Lock| lock.renew().is_err_and(|why| why.to_string().contains("removed or moved"));
        let mut removed = begin();
        removed.renew().expect("nothing has happened");
        fs::remove_dir_all(&data).expect("it goes");
        assert!(has_ended(&mut removed));
        let mut moved = begin();
        assert!(has_ended(&mut removed), "another one is in its place");
        moved.renew().expect("nothing has happened");
        fs::rename(&data, home.path().join("elsewhere")).expect("it is moved");
        assert!(has_ended(&mut moved));
    }

    #[test]
    fn a_deleted_or_replaced_lock_is_taken_again_unless_another_process_has_it() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join(LOCK);
        let mut lock = Lock::take(dir.path()).expect("nobody uses it");
        for is_replaced in [false, true] {
            fs::remove_file(&path).expect("it is there");
            if is_replaced {
                fs::write(&path, "").expect("it is written");
            }
            lock.renew().expect("nobody else has it");
            assert_eq!(holder_of(dir.path(), Some), Some(std::process::id()));
        }

        // Nobody can open this one.
        fs::remove_file(&path).and_then(|()| fs::create_dir(&path)).expect("it is replaced");
        lock.renew().expect("the lock of the directory keeps others out");
        lock.dir_file = None;
        assert!(lock.renew().is_err_and(|why| why.to_string().contains("while opening")));

        fs::remove_dir(&path).expect("it is there");
        let _other = take_file(dir.path()).expect("it is faster, and ignores the lock of the directory");
        assert!(lock.renew().is_err_and(|why| why.to_string().contains("which uses it")));
    }
}
