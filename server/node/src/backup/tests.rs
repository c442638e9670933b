use std::assert_matches;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fs, io};

use mini_raft_protocol::{
    Configuration, Entry, EntryId, HardState, Incarnation, Index, NodeId, Payload, Term, Write, WriteId,
};

use super::format::Decoder;
use super::recovery::beginning;
use super::*;
use crate::storage::{
    Acknowledged, Contradiction, DirectoryOwner, FileHandle, Files, Inspection, ProblemKind, RealFiles,
    Storage, StorageOptions, UnusableDirectory,
};
use crate::store::command::VALUE_MAX;
use crate::store::{
    AddressBook, Condition, Fingerprint, RequestKey, Store, StoreCommand, StoreOp, WriteResult,
};

/// A backup of [`sample`] in format 1. Every later version must read it.
const BACKUP_1: &[u8] = include_bytes!("../../../../tests/data/backup-1.bin");
/// The same in format 2, with [`IDENTITY`].
const BACKUP_2: &[u8] = include_bytes!("../../../../tests/data/backup-2.bin");
const IDENTITY: &str = "0123456789abcdef";
const NODE: NodeId = NodeId(1);

fn put(key: &str, value: &[u8], request: Option<&str>) -> Vec<u8> {
    let request = request.map(|key| RequestKey { key, fingerprint: Fingerprint([7; 16]) });
    StoreCommand { at_ms: 5200, request, op: StoreOp::Put { key, value, condition: Condition::None } }
        .encode()
}

fn sample() -> Store {
    let mut store = Store::new();
    store.apply(2, &put("city", b"Oslo", Some("r1")));
    store.apply(3, &put("bytes", &[0xff, 0], None));
    store
}

fn backup_of(store: Store) -> Vec<u8> {
    Encoder::new("demo", 300, store).flatten().collect()
}

fn open(dir: &Path, cluster: &str) -> Result<(Storage, Option<Store>), UnusableDirectory> {
    let owner = DirectoryOwner { cluster: cluster.to_owned(), node: NODE };
    let (storage, found) = Storage::open(dir, &owner, StorageOptions::default())?;
    Ok((storage, found.persistent.snapshot.map(|it| Store::restore(&it.data).expect("a store"))))
}

/// The store with which the node of the new cluster starts.
fn store_of(recovery: Recovery) -> Store {
    let (dir, cluster) = (tempfile::tempdir().expect("a directory"), recovery.cluster.clone());
    recovery.write_to_path(dir.path(), NODE).expect("it is written");
    open(dir.path(), &cluster).expect("it opens").1.expect("a snapshot")
}

fn keys_of(store: &Store) -> Vec<String> {
    store.list("", None, 100).items.iter().map(|(key, _)| key.to_string()).collect()
}

#[test]
fn a_backup_of_format_1_opens_with_its_keys_and_requests() {
    assert_eq!(backup_of(sample()), BACKUP_1);
    let recovery = Recovery::of_backup(BACKUP_1).expect("a backup");
    assert_eq!((recovery.source.cluster.as_str(), recovery.source.index), ("demo", 300));
    let mut store = store_of(recovery);
    assert_eq!(keys_of(&store), ["bytes", "city"]);
    let repeated = store.apply(store.applied_index() + 1, &put("city", b"Bergen", Some("r1")));
    assert!(repeated.repeated && repeated.outcome == WriteResult::Created { mod_index: 2 });
    assert_eq!(store.get("city").expect("a key").value, "Oslo");
}

#[test]
fn a_backup_of_format_2_has_the_same_store_and_the_identity() {
    for size in 1..=BACKUP_1.len() {
        let mut converter = Converter::new(Some(IDENTITY.to_owned()));
        let mut converted = Vec::new();
        for piece in BACKUP_1.chunks(size) {
            converted.extend(converter.push(piece, |_, _| {}).expect("a backup"));
        }
        let (head, checksum) = converter.finish().expect("a backup");
        converted.extend(checksum);
        assert_eq!(converted, BACKUP_2, "{size}");
        assert_eq!(check(BACKUP_2).expect("it is in memory"), Ok(head));
    }
    let recovery = Recovery::of_backup(BACKUP_2).expect("a backup");
    assert_eq!(recovery.source.identity.as_deref(), Some(IDENTITY));
    assert_eq!(backup_of(recovery.store), BACKUP_1);
}

#[test]
fn every_changed_byte_and_every_cut_is_refused() {
    let is_refused = |bytes: &[u8]| matches!(Recovery::of_backup(bytes), Err(RecoveryError::Backup(_)));
    for backup in [BACKUP_1, BACKUP_2] {
        for offset in 0..backup.len() {
            for change in [1, 2, 3, 4, 8, 16, 32, 64, 128, 255] {
                let mut changed = backup.to_vec();
                changed[offset] ^= change;
                assert!(is_refused(&changed), "byte {offset}, changed by {change}");
            }
            assert!(is_refused(&backup[..offset]), "{offset} bytes");
        }
        assert!(is_refused(&[backup, b"\n"].concat()));
    }
}

#[test]
fn a_backup_may_come_in_pieces_of_any_size() {
    for size in 1..=BACKUP_1.len() {
        let (mut decoder, mut records) = (Decoder::default(), 0);
        for piece in BACKUP_1.chunks(size) {
            let count = |_: format::Record<'_>| {
                records += 1;
                true
            };
            decoder.push(piece, count).expect("a backup");
        }
        assert_eq!((records, decoder.finish().map(|head| head.keys)), (4, Ok(2)), "{size}");
    }
}

#[test]
fn a_large_store_goes_in_small_parts_and_shows_a_single_moment() {
    let mut store = Store::new();
    for index in 1..=5000 {
        let value = vec![1; if index <= 6 { VALUE_MAX } else { 0 }];
        store.apply(index, &put(&format!("{index:04}"), &value, Some(&index.to_string())));
    }
    let mut backup = Vec::new();
    for (index, part) in (5001..).zip(Encoder::new("demo", 5000, store.clone())) {
        assert!(part.len() < 5 << 20, "{}", part.len());
        backup.extend(part);
        store.apply(index, &put(&format!("later{index}"), b"", Some("later")));
    }
    let recovered = Recovery::of_backup(&backup[..]).expect("a backup").store;
    assert_eq!((recovered.len(), recovered.requests_len()), (5000, 5000));
}

#[test]
fn no_two_recoveries_share_a_name_or_an_index() {
    let of = |bytes: &[u8]| Recovery::of_backup(bytes).expect("a backup");
    let (first, second) = (of(BACKUP_1), of(BACKUP_1));
    assert!(first.cluster != second.cluster && first.index() != second.index());
    let tag = |store: &Store| store.get("city").expect("a key").mod_index;
    let first = store_of(first);
    assert!(tag(&first) > 1 << 40 && tag(&first) != tag(&store_of(second)));
    let again: Vec<u8> = Encoder::new("demo", first.applied_index(), first.clone()).flatten().collect();
    assert!(tag(&store_of(of(&again))) > tag(&first) + (1 << 40));
    assert!(store_of(of(&backup_of(Store::new()))).applied_index() > 300, "also without a key");
}

#[test]
fn the_addresses_of_the_old_cluster_stay_behind() {
    let mut store = sample();
    store.apply(4, &AddressBook { version: 1, ..AddressBook::default() }.encode());
    assert!(store.addresses().exists());
    assert!(!Recovery::of_backup(&backup_of(store)[..]).expect("a backup").store.addresses().exists());
}

#[test]
fn indexes_stay_exact_in_javascript_after_any_number_of_recoveries() {
    let mut index = u64::MAX;
    for _ in 0..1000 {
        index = beginning(index, u64::MAX);
        assert!((1 << 40..1 << 52).contains(&index), "{index}");
    }
}

/// A data directory without a snapshot, whose entries 1 to 4 set `a`, `b` and `c`, and delete `a`, each in its own
/// record. The node has noted the first two as committed.
fn survivor(voters: &[NodeId], forgetful: Option<Incarnation>) -> (tempfile::TempDir, Storage) {
    let dir = tempfile::tempdir().expect("a directory");
    let (mut storage, _) = open(dir.path(), "old").expect("it is made");
    storage.confirm_first_disk(voters).expect("it is written");
    let delete = StoreOp::Delete { key: "a", condition: Condition::None };
    let delete = StoreCommand { at_ms: 0, request: None, op: delete }.encode();
    let commands = [put("a", b"1", None), put("b", b"2", None), put("c", &[3; 2000], None), delete];
    for (index, command) in (1..).zip(commands) {
        let entry = Entry { term: Term(1), index: Index(index), payload: Payload::Command(command.into()) };
        let hard_state = Some(HardState { current_term: Term(1), voted_for: None, forgetful });
        let entries = Arc::new([entry]);
        let write = Write { id: WriteId(index), hard_state, snapshot: None, truncate_from: None, entries };
        storage.write(&[write]).expect("it is written");
        if index == 2 {
            let committed = Acknowledged { term: Term(1), index: Index(2) };
            storage.peer_acks().lock().expect("no panic").insert(NODE, committed);
            storage.save_progress().expect("it is written");
        }
    }
    (dir, storage)
}

fn files_in(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths = fs::read_dir(dir).expect("a directory").map(|entry| entry.expect("an entry").path());
    let content = |path: PathBuf| match path.is_dir() {
        true => files_in(&path),
        false => BTreeMap::from([(path.clone(), fs::read(path).expect("a file"))]),
    };
    paths.flat_map(content).collect()
}

#[test]
fn a_survivor_gives_its_whole_log_and_says_which_writes_are_uncertain() {
    let (dir, storage) = survivor(&[NodeId(0), NODE], None);
    let Err(RecoveryError::Directory(in_use)) = Recovery::of_path(dir.path()) else {
        panic!("a node uses it")
    };
    assert_eq!(in_use.problems[0].kind, ProblemKind::InUse);
    drop(storage);
    let (recovery, found) = Recovery::of_path(dir.path()).expect("it is whole");
    let write = |index, key: &str, deleted| UncertainWrite { index, key: key.into(), deleted };
    assert_eq!(found.uncertain, [write(3, "c", false), write(4, "a", true)]);
    assert_eq!((found.certain_index, found.last, found.role), (2, EntryId::new(1, 4), SurvivorRole::Voter));
    assert_eq!(keys_of(&store_of(recovery)), ["b", "c"]);
}

#[test]
fn a_torn_record_is_left_out_and_the_source_stays_as_it_is() {
    let (dir, _) = survivor(&[NODE], None);
    fs::remove_file(dir.path().join("LOCK")).expect("it goes");
    let segment = dir.path().join("log/0000000000000001.wal");
    let mut bytes = fs::read(&segment).expect("the log");
    let value = bytes.windows(8).position(|it| it == [3; 8]).expect("the third entry");
    bytes[value.next_multiple_of(512) + 512..].fill(0);
    fs::write(&segment, bytes).expect("it is written");
    let before = files_in(dir.path());
    let (recovery, found) = Recovery::of_path(dir.path()).expect("a node would start");
    assert!(found.notes[0].contains("torn") && found.uncertain.is_empty(), "{found:?}");
    assert_eq!(keys_of(&store_of(recovery)), ["a", "b"]);
    assert!(files_in(dir.path()) == before);
}

#[test]
fn learners_and_forgetful_and_contradicted_nodes_are_named_as_such() {
    let found = |dir: &Path| Recovery::of_directory(&RealFiles::at(dir)).expect("it is whole").1;
    assert_eq!(found(survivor(&[], None).0.path()).role, SurvivorRole::NonVoter);
    assert_eq!(found(survivor(&[NODE], Some(Incarnation(7))).0.path()).role, SurvivorRole::Forgetful);
    let (dir, mut storage) = survivor(&[NODE], None);
    let contradiction =
        Contradiction { leader: NodeId(0), term: Term(2), index: Index(1), committed: Index(3) };
    storage.record_contradiction(contradiction).expect("it is written");
    let contradicted = found(dir.path());
    assert!(contradicted.certain_index == 3 && contradicted.notes[0].contains("contradicted"));
}

#[test]
fn recovery_refuses_an_empty_or_damaged_source_and_a_used_target() {
    let empty = tempfile::tempdir().expect("a directory");
    assert_matches!(Recovery::of_path(empty.path()), Err(RecoveryError::Directory(_)));
    drop(open(empty.path(), "old"));
    assert_matches!(Recovery::of_path(empty.path()), Err(RecoveryError::NoEntry));
    let (dir, _) = survivor(&[NODE], None);
    let before = files_in(dir.path());
    assert!(Recovery::of_backup(BACKUP_1).expect("a backup").write_to_path(dir.path(), NODE).is_err());
    assert!(files_in(dir.path()) == before);
    fs::remove_file(dir.path().join("log/0000000000000001.wal")).expect("it goes");
    assert_matches!(Recovery::of_path(dir.path()), Err(RecoveryError::Directory(_)));
}

/// A directory whose process ends after this many changes.
struct Ending(RealFiles, AtomicUsize);

impl Ending {
    fn change(&self) -> io::Result<&RealFiles> {
        let left = self.1.try_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1));
        left.map(|_| &self.0).map_err(|_| io::Error::other("the process has ended"))
    }
}

impl Files for Ending {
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
        self.change()?.create(name)
    }
    fn open(&self, name: &str) -> io::Result<Box<dyn FileHandle>> {
        self.change()?.open(name)
    }
    fn make_dir(&self, dir: &str) -> io::Result<()> {
        self.change()?.make_dir(dir)
    }
    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.change()?.rename(from, to)
    }
    fn remove(&self, name: &str) -> io::Result<()> {
        self.change()?.remove(name)
    }
    fn sync_dir(&self, _: &str) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn no_node_starts_from_a_recovery_that_was_killed() {
    for changes in 1.. {
        let dir = tempfile::tempdir().expect("a directory");
        let recovery = Recovery::of_backup(BACKUP_1).expect("a backup");
        let cluster = recovery.cluster.clone();
        if recovery.write(Box::new(Ending(RealFiles::at(dir.path()), changes.into())), NODE).is_ok() {
            let configuration = Inspection::of(dir.path()).expect("it is whole").configuration;
            assert_eq!(*configuration.expect("members").1, Configuration::new([NODE]));
            assert!(changes > 5, "{changes}");
            break;
        }
        let refused = open(dir.path(), &cluster).expect_err("it is half made");
        assert!(refused.to_string().contains("has not finished"), "after {changes} changes: {refused}");
    }
}
