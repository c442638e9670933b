//! Directories on which a node must not start, and the messages about them.

use std::fs;
use std::path::Path;

use mini_raft_node::storage::{DirectoryOwner, ProblemKind, Storage, StorageOptions, UnusableDirectory};
use mini_raft_protocol::{NodeId, Persistent};

use super::workload::{command, identity, options};

fn refusal(dir: &Path, identity: &DirectoryOwner) -> UnusableDirectory {
    Storage::open(dir, identity, options()).expect_err("the directory must be refused")
}

fn with_a_log(dir: &Path) -> Persistent {
    let (mut storage, recovered) =
        Storage::open(dir, &identity(), StorageOptions::default()).expect("a new directory");
    assert!(recovered.fresh && !recovered.born, "{recovered:?}");
    let mut persistent = recovered.persistent;
    for index in 1..=3 {
        let write = command(1, index, b"value");
        storage.write(std::slice::from_ref(&write)).expect("it can be written");
        persistent.take(write);
    }
    storage.close().expect("it can be closed");
    persistent
}

/// The storage makes a directory with all its parents. When it is opened again, it holds what was written, and has the
/// same identity.
#[test]
fn a_real_directory_is_made_and_read_back() {
    let dir = tempfile::tempdir().expect("a directory");
    let dir = dir.path().join("new/node-3");
    let persistent = with_a_log(&dir);
    let (mut storage, recovered) =
        Storage::open(&dir, &identity(), StorageOptions::default()).expect("it opens");
    assert_eq!((recovered.persistent, recovered.fresh), (persistent, false));
    assert_eq!(recovered.notes, Vec::<String>::new());
    storage.confirm_first_disk(&[]).expect("it can be written");
    drop(storage);
    let (storage, again) = Storage::open(&dir, &identity(), StorageOptions::default()).expect("it opens");
    assert!(again.born && again.disk_id == recovered.disk_id && storage.disk_id() == recovered.disk_id);
}

/// The directory of another node or another cluster is refused, and the message names both owners.
#[test]
fn a_directory_with_another_owner_is_refused() {
    let dir = tempfile::tempdir().expect("a directory");
    with_a_log(dir.path());
    for other in [
        DirectoryOwner { node: NodeId(4), ..identity() },
        DirectoryOwner { cluster: "other".to_owned(), ..identity() },
    ] {
        let refusal = refusal(dir.path(), &other);
        assert_eq!(refusal.problems[0].kind, ProblemKind::Foreign);
        let text = refusal.to_string();
        let expected = format!("expected the directory of {} of cluster \"{}\"", other.node, other.cluster);
        assert!(text.contains(&expected), "{text}");
        assert!(text.contains("found the directory of node-3 of cluster \"test\""), "{text}");
    }
}

/// If two processes use the same directory, the second is refused, and the message names the first.
#[test]
fn a_directory_in_use_is_refused() {
    let dir = tempfile::tempdir().expect("a directory");
    let (storage, _) = Storage::open(dir.path(), &identity(), options()).expect("it opens");
    let text = refusal(dir.path(), &identity()).to_string();
    assert!(text.contains(&format!("process {}", std::process::id())), "{text}");
    assert!(text.contains(&dir.path().display().to_string()), "{text}");
    drop(storage);
    Storage::open(dir.path(), &identity(), options()).expect("nobody uses it any more");
}

/// A directory with other people's files is refused, and nothing is added to it.
#[test]
fn a_directory_with_other_files_is_refused() {
    let dir = tempfile::tempdir().expect("a directory");
    fs::write(dir.path().join("thesis.tex"), "text").expect("it can be written");
    let refusal = refusal(dir.path(), &identity());
    assert_eq!(refusal.problems[0].kind, ProblemKind::NotOurs);
    assert!(refusal.to_string().contains("thesis.tex"), "{refusal}");
    assert_eq!(fs::read_dir(dir.path()).expect("it can be listed").count(), 1, "nothing was added");
}

/// If the directory cannot be made, the message names the path and the reason.
#[test]
fn a_file_instead_of_a_directory_is_refused() {
    let dir = tempfile::tempdir().expect("a directory");
    let file = dir.path().join("file");
    fs::write(&file, "text").expect("it can be written");
    let below = file.join("data");
    let refusal = refusal(&below, &identity());
    assert_eq!(refusal.problems[0].kind, ProblemKind::NotOurs);
    let text = refusal.to_string();
    assert!(text.contains(&below.display().to_string()) && text.contains("Not a directory"), "{text}");
}

/// Afterwards, it means that the file system of the log is not mounted.
#[test]
fn an_empty_log_folder_is_refused_only_after_the_first_start() {
    let dir = tempfile::tempdir().expect("a directory");
    let log = dir.path().join("log");
    fs::create_dir_all(log.join("lost+found")).expect("a folder");
    with_a_log(dir.path());
    fs::remove_dir_all(&log).and_then(|()| fs::create_dir(&log)).expect("it is emptied");
    assert_eq!(refusal(dir.path(), &identity()).problems[0].kind, ProblemKind::Missing);
}
