//! Files that released versions wrote, in `tests/data/released`. It has a folder for each version, named by its commit,
//! with the disks of a cluster, their keys, and links. Some also have a recording, a backup, a given state, a message
//! log, a teacher's lesson, a progress file or a browser's storage.

use std::fs;
use std::io::Read;
use std::path::PathBuf;

use lzma_rust2::XzReader;

use crate::files::root;

/// Returns the folders of all released versions.
///
/// # Panics
/// If there is none.
pub fn versions() -> Vec<PathBuf> {
    let folder = root().join("tests/data/released");
    let entries = fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut versions: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
    versions.sort();
    assert!(!versions.is_empty(), "{} is empty", folder.display());
    versions
}

/// Returns the contents of an `.xz` file.
///
/// # Panics
/// If it cannot be read.
pub fn unpacked(file: PathBuf) -> Vec<u8> {
    let packed = fs::File::open(&file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    let mut bytes = Vec::new();
    let read = XzReader::new(packed, true).read_to_end(&mut bytes);
    read.unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    bytes
}
