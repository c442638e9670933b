//! Nodes with much to read and to apply when they start. Meanwhile they report their progress, take part in the
//! cluster, and end when they are told to.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use mini_raft_node::client::ApiRequest;
use mini_raft_node::storage::{Acknowledged, DirectoryOwner, Storage, StorageOptions};
use mini_raft_node::store::{Condition, StoreCommand, StoreOp};
use mini_raft_protocol::{Entry, HardState, Index, NodeId, Payload, Term, Write, WriteId};
use mini_raft_tests::short_or_full;
use rustix::process::Signal;
use serde_json::Value;

use super::disks::{FAULTY_DISK, inject};
use crate::fixture::{Deadline, STEADY, TIMEOUT, TestCluster, eventually, exclusive_load, let_pass};

/// Number of log entries: far more than a node applies in one turn.
fn log_length() -> u64 {
    short_or_full(100_000, 200_000)
}
/// Number of keys that have a value in the end.
const KEYS: u64 = 1_000;

/// Writes the log that a node would have after [`log_length`] commands of clients in term 1.
fn write_log(dir: &Path, cluster: &str, node: NodeId, voters: &[NodeId]) {
    let identity = DirectoryOwner { cluster: cluster.to_owned(), node };
    let (mut storage, _) = Storage::open(dir, &identity, StorageOptions::default()).expect("a directory");
    storage.confirm_first_disk(voters).expect("it is written");
    let entry = |index: u64| {
        let (key, value) = (format!("key-{}", index % KEYS), index.to_string());
        let op = StoreOp::Put { key: &key, value: value.as_bytes(), condition: Condition::None };
        let command = StoreCommand { at_ms: index, request: None, op }.encode();
        Entry { term: Term(1), index: Index(index), payload: Payload::Command(command.into()) }
    };
    let hard_state = HardState { current_term: Term(1), voted_for: Some(NodeId(0)), forgetful: None };
    for (number, first) in (1..).zip((1..=log_length()).step_by(10_000)) {
        let entries = (first..first + 10_000).map(entry).collect();
        let id = WriteId(number);
        let write = Write { id, hard_state: Some(hard_state), snapshot: None, truncate_from: None, entries };
        storage.write(&[write]).expect("it is written");
    }
    storage.close().expect("it is written");
}

fn status(test: &TestCluster, id: &str) -> Option<Value> {
    let reply = test.try_ask(id, &ApiRequest::get("/v1/status".to_owned())).ok()?;
    serde_json::from_slice(&reply.body).ok().filter(|status: &Value| status["id"] == id)
}

#[test]
fn nodes_answer_while_they_apply_a_long_log_and_reads_wait_for_it() {
    let _load = exclusive_load();
    let test = TestCluster::unstarted(3);
    let ids = test.ids();
    let cluster = test.name();
    let voters = [NodeId(0), NodeId(1), NodeId(2)];
    for (id, node) in ids.iter().zip(voters) {
        write_log(&test.data(id), &cluster, node, &voters);
    }
    for id in &ids {
        test.spawn_with(id, &["--snapshot-every", "1000000", STEADY]);
    }

    // A node may be done before it is first asked. That proves nothing, but is not a failure: the speed depends on the
    // machine.
    let (mut seen_in_the_middle, mut done) = (BTreeSet::new(), BTreeSet::new());
    Deadline::after(5 * TIMEOUT, "all nodes at the ends of their logs").repeat(|| {
        let_pass(Duration::from_millis(10));
        for id in &ids {
            let Some(status) = status(&test, id) else { continue };
            if status["loading"]["doing"] == "applying" {
                assert_eq!(status["ready"], false);
                assert!(status["last_applied"].as_u64() < Some(log_length()), "{status}");
                seen_in_the_middle.insert(id.clone());
            } else if status["last_applied"].as_u64() >= Some(log_length()) {
                done.insert(id.clone());
            }
        }
        (done.len() == ids.len()).then_some(())
    });
    assert!(!seen_in_the_middle.is_empty(), "no node answered while it applied its log");
    let last = log_length().to_string();
    assert_eq!(test.get("key-0"), Some(last), "a read waits for what was committed before it");
    test.all_equal();
    assert_eq!(test.leader().keys, KEYS);
}

#[test]
fn a_stale_read_shows_no_state_from_the_middle_of_the_log_that_a_node_starts_with() {
    let _load = exclusive_load();
    let test = TestCluster::unstarted(3);
    let dir = test.data("node-0");
    let owner = DirectoryOwner { cluster: test.name(), node: NodeId(0) };
    write_log(&dir, &owner.cluster, owner.node, &[NodeId(0), NodeId(1), NodeId(2)]);
    let (storage, _) = Storage::open(&dir, &owner, StorageOptions::default()).expect("a directory");
    let committed = Acknowledged { term: Term(1), index: Index(log_length()) };
    storage.peer_acks().lock().expect("no panic").insert(owner.node, committed);
    storage.close().expect("it is written");

    test.spawn("node-0");
    let read = ApiRequest::get("/v1/kv/key-0?consistency=stale".to_owned());
    let first = eventually("an answer of the store", || {
        test.try_ask("node-0", &read).ok().filter(|reply| !reply.status.is_server_error())
    });
    assert_eq!(first.body, log_length().to_string());
}

/// The disk hangs while the directory is opened. This stands for a directory that takes minutes to read.
#[test]
fn a_node_that_reads_its_directory_says_so_and_ends_on_sigterm() {
    let test = TestCluster::start(3, &[]);
    let id = "node-0".to_owned();
    test.kill(&id);
    inject(&test, r#"[{"operation": "sync", "delay_ms": 3600000}]"#);
    test.spawn_with(&id, &[FAULTY_DISK]);

    let status = eventually("a node that reads", || {
        status(&test, &id).filter(|status| status["loading"]["done"].as_u64() > Some(0))
    });
    assert_eq!((&status["loading"]["doing"], &status["ready"]), (&"reading".into(), &false.into()));
    let answer = |path: &str| {
        let reply = test.fetch(&id, path);
        (reply.status.as_u16(), String::from_utf8(reply.body.to_vec()).expect("UTF-8"))
    };
    assert_eq!(answer("/livez"), (200, "ok\n".to_owned()));
    for path in ["/readyz", "/readyz?verbose"] {
        let (status, text) = answer(path);
        assert!(status == 503 && text.contains("reading its data"), "{path}: {status} {text}");
    }
    let (status, text) = answer("/v1/kv/k");
    assert!(status == 503 && text.contains("reading its data"), "{status} {text}");

    test.signal(&id, Signal::TERM);
    let ended = test.until_ended(&id);
    assert_eq!(ended.code(), Some(0));
}
