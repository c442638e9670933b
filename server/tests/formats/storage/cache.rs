//! Damage that the system's cache hides.

use std::io;
use std::path::Path;

use mini_raft_harness::simulation::disk::MemoryDisk;
use mini_raft_node::storage::{FileHandle, Files, Storage};

use super::single_faults::snapshot;
use super::workload::{command, identity, options};

/// A disk on which every file has a flipped bit, which shows once the file is no longer in the cache.
struct DamagedBehindCache(MemoryDisk);

impl Files for DamagedBehindCache {
    fn drop_from_cache(&self, name: &str) -> io::Result<()> {
        self.0.change(name, |bytes| bytes[100] ^= 1);
        Ok(())
    }

    fn root(&self) -> &Path {
        self.0.root()
    }

    fn list(&self, dir: &str) -> io::Result<Option<Vec<String>>> {
        self.0.list(dir)
    }

    fn read(&self, name: &str) -> io::Result<Option<Vec<u8>>> {
        self.0.read(name)
    }

    fn create(&self, name: &str) -> io::Result<Box<dyn FileHandle>> {
        self.0.create(name)
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn FileHandle>> {
        self.0.open(name)
    }

    fn make_dir(&self, dir: &str) -> io::Result<()> {
        self.0.make_dir(dir)
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.0.rename(from, to)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.0.remove(name)
    }

    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        self.0.sync_dir(dir)
    }
}

#[test]
fn no_room_is_made_if_the_newest_snapshot_is_whole_only_in_the_cache() {
    let disk = MemoryDisk::new();
    let files = Box::new(DamagedBehindCache(disk.clone()));
    let (mut storage, _) = Storage::open_in(files, &identity(), options()).expect("the disk is new");
    for index in 1..=2 {
        storage.write(&[command(7, index, b"value")]).expect("it is written");
        storage.write(&[snapshot(7, index)]).expect("it is written");
    }
    assert!(!storage.give_up_fallback().expect("it only reads"));
    assert!(disk.paths().contains(&"snapshot.previous.json".to_owned()));
}
