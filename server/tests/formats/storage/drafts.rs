//! Snapshots that are written while the log goes on.

use std::sync::Arc;

use mini_raft_protocol::{EntryId, Snapshot, Write};

use super::workload::{command, no_write, open};
use mini_raft_harness::simulation::disk::{Loss, MemoryDisk};

fn snapshot(index: u64, data: &[u8]) -> Arc<Snapshot> {
    let last_included = EntryId::new(7, index);
    Arc::new(Snapshot { last_included, configuration: Arc::default(), data: data.into() })
}

fn with(snapshot: &Arc<Snapshot>) -> Write {
    Write { snapshot: Some(snapshot.clone()), ..no_write() }
}

/// What a start finds after a power failure: the data of the snapshot, the indexes of the entries after it, and the
/// notes.
fn found(disk: &MemoryDisk, loss: Loss) -> (Option<Vec<u8>>, Vec<u64>, Vec<String>) {
    let (_, recovered) = open(&disk.after_power_failure(loss)).expect("it opens");
    let data = recovered.persistent.snapshot.map(|snapshot| snapshot.data.to_vec());
    let entries = recovered.persistent.entries.iter().map(|entry| entry.index.0).collect();
    (data, entries, recovered.notes)
}

/// The log goes on while a snapshot is written. The snapshot counts from the write that names it, and that write need
/// not create the file.
#[test]
fn the_log_goes_on_beside_a_snapshot_which_counts_from_its_write() {
    let disk = MemoryDisk::new();
    let (mut storage, _) = open(&disk).expect("the disk is new");
    storage.write(&[command(7, 1, b"one")]).expect("it is written");
    let permit = storage.draft_lock().try_acquire().expect("nobody has it");
    assert!(storage.draft_lock().try_acquire().is_none(), "drafts have one name");
    storage.write(&[command(7, 2, b"two")]).expect("it is written");
    let own = snapshot(1, b"own");
    let draft = permit.write(own.clone()).expect("it is written");
    let left_over = "removed snapshot.own.json.new, which a crash had left over".to_owned();
    assert_eq!(found(&disk, Loss::Nothing), (None, vec![1, 2], vec![left_over]), "it does not count yet");
    storage.adopt(draft);
    storage.write(&[command(7, 3, b"three")]).expect("it is written");
    assert!(storage.draft_lock().try_acquire().is_none(), "the draft still waits for its write");
    let before = disk.log().len();
    storage.write(&[with(&own)]).expect("it is written");
    let done = disk.log()[before..].join(", ");
    assert!(!done.contains("create"), "the file was there: {done}");
    assert_eq!(found(&disk, Loss::All), (Some(b"own".to_vec()), vec![2, 3], Vec::new()));
    assert!(storage.draft_lock().try_acquire().is_some());
}

/// If a snapshot from the leader comes in the same group of writes, it is the one that counts.
#[test]
fn a_draft_that_was_overtaken_does_not_count_and_is_not_in_the_way() {
    let disk = MemoryDisk::new();
    let (mut storage, _) = open(&disk).expect("the disk is new");
    storage.write(&[command(7, 1, b"one")]).expect("it is written");
    let (own, of_the_leader) = (snapshot(1, b"own"), snapshot(9, b"of the leader"));
    let permit = storage.draft_lock().try_acquire().expect("nobody has it");
    storage.adopt(permit.write(own.clone()).expect("it is written"));
    storage.write(&[with(&own), with(&of_the_leader)]).expect("they are written");
    let (data, entries, _) = found(&disk, Loss::All);
    assert_eq!((data.as_deref(), entries), (Some(&b"of the leader"[..]), Vec::new()));
    let later = snapshot(9, b"own again");
    let permit = storage.draft_lock().try_acquire().expect("the draft is dropped");
    storage.adopt(permit.write(later).expect("it is written"));
    // This snapshot has the same last entry as the draft, but other data. So the draft is not used.
    storage.write(&[with(&of_the_leader)]).expect("it is written");
    assert_eq!(found(&disk, Loss::All).0.as_deref(), Some(&b"of the leader"[..]));
}
