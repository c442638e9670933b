//! Nodes with much to read and to apply when they start. Meanwhile they report their progress, take part in the
//! cluster, and end when they are told to.

use std::collections::BTreeSet;
use std::path::Path;

use mini_raft_core::raft::{Entry, HardState, Index, NodeId, Payload, Term, Write, WriteId};
use mini_raft_harness::cluster::manifest::Manifest;
use mini_raft_node::client::ApiRequest;
use mini_raft_node::storage::{DirectoryOwner, Storage, StorageOptions};
use mini_raft_node::store::{Condition, StoreCommand, StoreOp};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use super::harness::{TestCluster, eventually};

/// Number of log entries: far more than a node applies in one turn.
const ENTRIES: u64 = 200_000;
/// Number of keys that have a value in the end.
const KEYS: u64 = 1_000;

/// Writes the log that a node would have after [`ENTRIES`] commands of clients in term 1.
fn write_log(dir: &Path, cluster: &str, node: NodeId, voters: &[NodeId]) {
    let identity = DirectoryOwner { cluster: cluster.to_owned(), node };
    let (mut storage, _) = Storage::open(dir, &identity, StorageOptions::default()).expect("a directory");
    storage.born(voters).expect("it is written");
    let entry = |index: u64| {
        let (key, value) = (format!("key-{}", index % KEYS), index.to_string());
        let op = StoreOp::Put { key: &key, value: value.as_bytes(), condition: Condition::None };
        let command = StoreCommand { at_ms: index, request: None, op }.encode();
        Entry { term: Term(1), index: Index(index), payload: Payload::Command(command.into()) }
    };
    let hard_state = HardState { current_term: Term(1), voted_for: Some(NodeId(0)), forgetful: None };
    for (number, first) in (1..).zip((1..=ENTRIES).step_by(10_000)) {
        let entries = (first..first + 10_000).map(entry).collect();
        let id = WriteId(number);
        let write = Write { id, hard_state: Some(hard_state), snapshot: None, truncate_from: None, entries };
        storage.write(&[write]).expect("it is written");
    }
    storage.close().expect("it is written");
}

async fn status(test: &TestCluster, id: &str) -> Option<Value> {
    let reply = test.ask(id, &ApiRequest::get("/v1/status".to_owned())).await.ok()?;
    serde_json::from_slice(&reply.body).ok().filter(|status: &Value| status["id"] == id)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_answer_while_they_apply_a_long_log_and_reads_wait_for_it() {
    let mut test = TestCluster::start(3, &["--snapshot-every", "1000000"]).await;
    let ids = test.ids();
    test.cluster.kill_together(&ids).await.expect("they end");
    let cluster = Manifest::load(test.cluster.dir()).expect("a manifest").cluster;
    let voters = [NodeId(0), NodeId(1), NodeId(2)];
    for (id, node) in ids.iter().zip(voters) {
        std::fs::remove_dir_all(test.data(id)).expect("nobody uses it");
        write_log(&test.data(id), &cluster, node, &voters);
    }
    for id in &ids {
        test.cluster.spawn(id).expect("it starts");
    }

    // A node may be done before it is first asked. That proves nothing, but is no failure: the speed depends on the
    // machine.
    let (mut seen_in_the_middle, mut done) = (BTreeSet::new(), BTreeSet::new());
    eventually("all nodes at the ends of their logs", async || {
        for id in &ids {
            let Some(status) = status(&test, id).await else { continue };
            if status["loading"]["doing"] == "applying" {
                assert_eq!(status["ready"], false);
                assert!(status["last_applied"].as_u64() < Some(ENTRIES), "{status}");
                seen_in_the_middle.insert(id.clone());
            } else if status["last_applied"].as_u64() >= Some(ENTRIES) {
                done.insert(id.clone());
            }
        }
        (done.len() == ids.len()).then_some(())
    })
    .await;
    assert!(!seen_in_the_middle.is_empty(), "no node answered while it applied {ENTRIES} entries");
    let last = ENTRIES.to_string();
    assert_eq!(test.get("key-0").await, Some(last), "a read waits for what was committed before it");
    test.all_equal().await;
    assert_eq!(test.leader().await.keys, KEYS);
}

/// The disk hangs while the directory is opened. This stands for a directory that takes minutes to read.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_reads_its_directory_says_so_and_ends_when_it_is_told_to() {
    let mut test = TestCluster::start(3, &[]).await;
    let id = "node-0".to_owned();
    test.cluster.kill(&id).await.expect("it ends");
    let faults = test.scratch("faults.json");
    std::fs::write(&faults, r#"[{"operation": "sync", "delay_ms": 3600000}]"#).expect("a file");
    test.spawn_by_hand(&id, &["--inject-disk-faults", faults.to_str().expect("UTF-8")]);

    let status = eventually("a node that reads", async || {
        status(&test, &id).await.filter(|status| status["loading"]["done"].as_u64() > Some(0))
    })
    .await;
    assert_eq!((&status["loading"]["doing"], &status["ready"]), (&"reading".into(), &false.into()));
    let answer = async |path: &str| {
        let reply = test.ask(&id, &ApiRequest::get(path.to_owned())).await.expect("an answer");
        (reply.status.as_u16(), String::from_utf8(reply.body.to_vec()).expect("UTF-8"))
    };
    assert_eq!(answer("/livez").await, (200, "ok\n".to_owned()));
    for path in ["/readyz", "/readyz?verbose"] {
        let (status, text) = answer(path).await;
        assert!(status == 503 && text.contains("reading its data"), "{path}: {status} {text}");
    }
    let (status, text) = answer("/v1/kv/k").await;
    assert!(status == 503 && text.contains("reading its data"), "{status} {text}");

    let pid = i32::try_from(test.pid_by_hand(&id)).ok().and_then(Pid::from_raw).expect("a pid");
    kill_process(pid, Signal::TERM).expect("it can be told");
    let ended = eventually("its end", async || test.ended_by_hand(&id)).await;
    assert_eq!(ended.code(), Some(0));
}
