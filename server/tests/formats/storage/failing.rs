//! Disks that are full, fail, or write less than they were asked to.

use std::assert_matches;
use std::io::ErrorKind;

use mini_raft_node::storage::WriteError;
use mini_raft_protocol::Write;
use mini_raft_tests::short_or_full;

use super::workload::{Model, Step, apply, life, no_write, open};
use mini_raft_harness::simulation::disk::{Failure, Loss, MemoryDisk};

fn steps() -> usize {
    short_or_full(35, 60)
}

/// Applies the steps on a disk where one operation fails. Returns the acknowledged state, and the first error with its
/// step.
fn live(disk: &MemoryDisk, life: &[Step]) -> (Model, Option<(usize, WriteError)>) {
    let (mut storage, _) = open(disk).expect("the disk is new");
    let mut model = Model::default();
    for (number, step) in life.iter().enumerate() {
        match apply(&mut storage, step) {
            Ok(()) => model.take(step),
            Err(error @ WriteError::Failed { .. }) => {
                let operations = disk.operations();
                assert!(apply(&mut storage, &life[0]).is_err(), "it goes on after {error}");
                assert_eq!(disk.operations(), operations, "it touches the disk after {error}");
                return (model, Some((number, error)));
            }
            Err(full) => return (model, Some((number, full))),
        }
    }
    (model, None)
}

/// The numbers of the disk operations in a life, without those that make the directory.
fn operations(life: &[Step]) -> std::ops::Range<usize> {
    let made = MemoryDisk::new();
    open(&made).expect("the disk is new");
    let whole = MemoryDisk::new();
    live(&whole, life);
    made.operations()..whole.operations()
}

/// Whichever operation fails, the storage reports it, and never uses the disk again.
#[test]
fn after_a_failed_operation_nothing_is_done_any_more() {
    let life = life(11, steps());
    let mut failed = 0;
    for operation in operations(&life) {
        let disk = MemoryDisk::new();
        disk.fail_at(operation, Failure::Error(ErrorKind::Other));
        // Operations that only clean up may fail without harm.
        let Some((number, error)) = live(&disk, &life).1 else { continue };
        assert_matches!(error, WriteError::Failed { .. }, "operation {operation}, step {number}");
        failed += 1;
    }
    assert!(failed > 100, "only {failed} operations failed");
}

/// Whenever the disk becomes full, everything that was acknowledged stays, and the refused step has no effect.
/// The same step succeeds when there is space again.
#[test]
fn a_full_disk_refuses_and_goes_on_when_there_is_room() {
    let life = life(12, steps());
    let mut refused = 0;
    for operation in operations(&life) {
        let disk = MemoryDisk::new();
        disk.fail_at(operation, Failure::Full);
        let (mut storage, _) = open(&disk).expect("the disk is new");
        let mut model = Model::default();
        for (number, step) in life.iter().enumerate() {
            let circumstance = format!("operation {operation}, step {number}");
            match apply(&mut storage, step) {
                Ok(()) => {}
                Err(WriteError::Full { .. }) => {
                    refused += 1;
                    for loss in [Loss::Nothing, Loss::All] {
                        let (storage, recovered) =
                            open(&disk.after_power_failure(loss)).expect("it comes back");
                        assert_eq!(Model::of(&storage, &recovered), model, "{circumstance}");
                    }
                    // Only `tidy` may succeed now, because it does not try the same work again on a full disk.
                    let again = apply(&mut storage, step);
                    assert!(again.is_err() || matches!(step, Step::Tidy), "{circumstance}: there is no room");
                    disk.make_room();
                    apply(&mut storage, step).unwrap_or_else(|error| panic!("{circumstance}: {error}"));
                }
                Err(error) => panic!("{circumstance}: {error}"),
            }
            model.take(step);
        }
        let (storage, recovered) = open(&disk.after_power_failure(Loss::All)).expect("it comes back");
        assert_eq!(Model::of(&storage, &recovered), model, "operation {operation}");
    }
    assert!(refused > 100, "only {refused} steps were refused");
}

/// If the file system finds no space although it was reserved, the write is refused as a whole. The process
/// has to end only if the files of a snapshot have been renamed already.
#[test]
fn a_reservation_that_does_not_hold_refuses_the_write_or_ends_the_process() {
    let life = life(14, steps());
    let (mut refused, mut ended) = (0, 0);
    for failure in [Failure::Full, Failure::HalfThenFull] {
        for operation in operations(&life) {
            let disk = MemoryDisk::that_writes_elsewhere();
            disk.fail_at(operation, failure);
            let (mut storage, _) = open(&disk).expect("the disk is new");
            let mut model = Model::default();
            for (number, step) in life.iter().enumerate() {
                let circumstance = format!("{failure:?} at operation {operation}, step {number}");
                let error = apply(&mut storage, step).err();
                if error.is_some() {
                    let mut after = model.clone();
                    after.take(step);
                    for loss in [Loss::Nothing, Loss::All, Loss::Some(operation as u64)] {
                        let (storage, recovered) = open(&disk.after_power_failure(loss))
                            .unwrap_or_else(|refusal| panic!("{circumstance}, {loss:?}: {refusal}"));
                        let found = Model::of(&storage, &recovered);
                        assert!(found == model || found == after, "{circumstance}: {found:?}");
                    }
                }
                match error {
                    None => {}
                    Some(WriteError::Full { .. }) => {
                        refused += 1;
                        disk.make_room();
                        // First writes something shorter, which must not be followed by the remains of the refused
                        // write.
                        let last = model.persistent.entries.last().map(|entry| entry.id());
                        if let (Step::Write(_), Some(last)) = (step, last) {
                            let cut = Write { truncate_from: Some(last.index.next()), ..no_write() };
                            storage.write(&[cut]).unwrap_or_else(|error| panic!("{circumstance}: {error}"));
                            let (storage, recovered) = open(&disk.after_power_failure(Loss::All))
                                .unwrap_or_else(|refusal| panic!("{circumstance}: {refusal}"));
                            assert_eq!(Model::of(&storage, &recovered), model, "{circumstance}");
                        }
                        apply(&mut storage, step).unwrap_or_else(|error| panic!("{circumstance}: {error}"));
                    }
                    Some(missing @ WriteError::Missing { .. }) => panic!("{circumstance}: {missing}"),
                    Some(WriteError::Failed { .. }) => {
                        let has_snapshot = |write: &Write| write.snapshot.is_some();
                        let of_snapshot =
                            matches!(step, Step::Write(writes) if writes.iter().any(has_snapshot));
                        assert!(of_snapshot, "{circumstance}");
                        ended += 1;
                        break;
                    }
                }
                model.take(step);
            }
        }
    }
    assert!(refused > 100 && ended > 0, "{refused} refused, {ended} ended");
}

/// A write that stores only half of its bytes is completed, and an interrupted one is repeated.
#[test]
fn short_and_interrupted_writes_are_completed() {
    let life = life(13, steps());
    for failure in [Failure::Short, Failure::Error(ErrorKind::Interrupted)] {
        for operation in operations(&life) {
            let disk = MemoryDisk::new();
            disk.fail_at(operation, failure);
            let (model, error) = live(&disk, &life);
            if !disk.done(operation).starts_with("write") {
                continue;
            }
            assert!(error.is_none(), "operation {operation}: {error:?}");
            let (storage, recovered) = open(&disk.after_power_failure(Loss::All)).expect("it comes back");
            assert_eq!(Model::of(&storage, &recovered), model, "operation {operation}");
        }
    }
}
