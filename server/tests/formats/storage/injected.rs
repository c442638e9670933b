//! The disk faults that can be simulated for a real process.

use std::assert_matches;
use std::fs;
use std::sync::Arc;

use mini_raft_node::storage::{
    DiskFault, Faults, FileOperation, InjectedError, Storage, StorageOptions, WriteError,
};

use super::workload::{command, identity};

fn fault(operation: FileOperation, file: &str, error: InjectedError) -> DiskFault {
    DiskFault { operation, file: file.to_owned(), skip: 0, times: None, delay_ms: 0, error: Some(error) }
}

fn with(faults: &Arc<Faults>) -> StorageOptions {
    StorageOptions { faults: Some(faults.clone()), ..StorageOptions::default() }
}

/// A failed sync is reported, and the real files still hold everything that was acknowledged.
#[test]
fn a_failed_sync_of_a_real_file_is_reported() {
    let dir = tempfile::tempdir().expect("a directory");
    let faults = Arc::new(Faults::default());
    let (mut storage, _) = Storage::open(dir.path(), &identity(), with(&faults)).expect("a new directory");
    storage.write(&[command(1, 1, b"a")]).expect("the disk is whole");
    faults.set(vec![fault(FileOperation::Sync, "log/", InjectedError::Io)]);
    let error = storage.write(&[command(1, 2, b"b")]).expect_err("the sync fails");
    assert_matches!(error, WriteError::Failed { operation: "syncing", .. });
    faults.set(Vec::new());
    storage.write(&[command(1, 2, b"b")]).expect_err("it is never tried again");
    drop(storage);
    let (_, recovered) = Storage::open(dir.path(), &identity(), with(&faults)).expect("it comes back");
    let entries = recovered.persistent.entries;
    assert_eq!(entries[0], command(1, 1, b"a").entries[0], "what was acknowledged is there");
}

/// With real files, a full disk is recognised, and half a write or one that a signal interrupts is completed.
#[test]
fn a_full_disk_is_recognized_and_short_writes_are_completed() {
    let dir = tempfile::tempdir().expect("a directory");
    let faults = Arc::new(Faults::new(vec![
        DiskFault { times: Some(1), ..fault(FileOperation::Write, "log/", InjectedError::Short) },
        DiskFault { times: Some(1), ..fault(FileOperation::Write, "log/", InjectedError::Interrupted) },
    ]));
    let (mut storage, _) = Storage::open(dir.path(), &identity(), with(&faults)).expect("a new directory");
    storage.write(&[command(1, 1, b"a")]).expect("the writes are completed");
    faults.set(vec![fault(FileOperation::Create, "state.json", InjectedError::Full)]);
    assert_matches!(storage.confirm_first_disk(&[]), Err(WriteError::Full { .. }));
    faults.set(Vec::new());
    storage.confirm_first_disk(&[]).expect("there is room again");
    storage.write(&[command(1, 2, b"b")]).expect("it goes on");
    drop(storage);
    let (_, recovered) = Storage::open(dir.path(), &identity(), with(&faults)).expect("it comes back");
    assert_eq!((recovered.persistent.entries.len(), recovered.born), (2, true));
}

/// The file with the faults may appear, change and disappear while the process runs.
#[test]
fn faults_come_and_go_with_their_file() {
    let dir = tempfile::tempdir().expect("a directory");
    let (data, file) = (dir.path().join("data"), dir.path().join("faults.json"));
    let faults = Arc::new(Faults::from_file(&file).expect("a missing file injects nothing"));
    let (mut storage, _) = Storage::open(&data, &identity(), with(&faults)).expect("a new directory");
    let json = r#"[{ "operation": "create", "file": "state", "skip": 1, "times": 1, "error": "full" }]"#;
    fs::write(&file, json).expect("it can be written");
    let results: Vec<bool> = (0..3).map(|_| storage.confirm_first_disk(&[]).is_ok()).collect();
    assert_eq!(results, [true, false, true]);
    fs::write(&file, json).expect("it can be written");
    storage.confirm_first_disk(&[]).expect("the same text again is not a new fault");
    fs::remove_file(&file).expect("it can be removed");
    storage.confirm_first_disk(&[]).expect("a missing file injects nothing");
    fs::write(&file, "nonsense").expect("it can be written");
    let error = storage.confirm_first_disk(&[]).expect_err("a bad file must not be ignored").to_string();
    assert!(error.contains("faults.json"), "{error}");
}
