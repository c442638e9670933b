//! Snapshots that a node takes of its own state while it serves requests.

use bytes::Bytes;
use mini_raft_node::client::ApiRequest;
use mini_raft_node::client::kv::WriteCondition;
use serde_json::Value;

use super::disks::inject;
use super::full_disks::alone;
use super::harness::{TestCluster, eventually};

/// With this fault, syncing a snapshot takes longer than the test. So the snapshot is under way until the process is
/// killed.
const HANGS: &str = r#"[{ "operation": "sync", "file": "snapshot.own", "delay_ms": 600000 }]"#;

/// A large store takes long to write, but no write waits for that. The test shows it with a single node, which
/// acknowledges a write only when its own disk has it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_snapshot_that_hangs_holds_up_no_write_and_a_kill_in_its_middle_loses_none() {
    let (mut test, faults) = alone(&["--snapshot-every", "10"]).await;
    inject(&faults, HANGS);
    for number in 0..40 {
        test.put(&format!("k{number}"), "v").await;
    }
    let status = test.status("node-0").await.expect("a status");
    assert_eq!(status.snapshot_index, 0, "it is still under way");
    assert!(test.data("node-0").join("snapshot.own.json.new").exists(), "it was begun");
    test.kill_by_hand("node-0");
    inject(&faults, "[]");
    let flag = faults.to_str().expect("UTF-8").to_owned();
    test.restart_by_hand("node-0", &["--snapshot-every", "10", "--inject-disk-faults", &flag]).await;
    test.logs("node-0", "removed snapshot.own.json.new, which a crash had left over").await;
    for number in 0..40 {
        assert_eq!(test.get(&format!("k{number}")).await.as_deref(), Some("v"), "k{number} was acknowledged");
    }
    eventually("a snapshot", async || {
        test.put("more", "v").await;
        (test.status("node-0").await.ok()?.snapshot_index > 40).then_some(())
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_is_not_answered_by_an_older_snapshot_that_was_under_way() {
    let (test, faults) = alone(&["--snapshot-every", "10"]).await;
    inject(&faults, &HANGS.replace("600000", "1000"));
    for number in 0..15 {
        test.put(&format!("k{number}"), "v").await;
    }
    let applied = test.status("node-0").await.expect("a status").last_applied;
    let taken =
        eventually("a snapshot", async || test.client().snapshot(&test.url("node-0")).await.ok()).await;
    assert!(taken.index >= applied, "it ends at {} of {applied} entries", taken.index);
}

/// A snapshot contains everything up to the entry that it names, even if it is requested in the middle of many writes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn snapshots_asked_for_under_load_lack_nothing_that_they_cover() {
    let mut test = TestCluster::start(1, &[]).await;
    let take = ApiRequest::post("/v1/snapshot".to_owned(), &Value::Null);
    let mut snapshots = 0;
    for round in 0..3 {
        let clients: Vec<_> = (0..16)
            .map(|client| {
                let mut test = test.client();
                tokio::spawn(async move {
                    for number in 0..40 {
                        let (key, value) = (format!("{round}-{client}-{number}"), Bytes::from("v"));
                        test.set(&key, value, &WriteCondition::Always).await.expect("it is written");
                    }
                })
            })
            .collect();
        while !clients.iter().all(|client| client.is_finished()) {
            // A request may be refused if nothing was written since the last snapshot. Only the last one matters.
            if test.ask("node-0", &take).await.is_ok_and(|reply| reply.status == 200) {
                snapshots += 1;
            }
        }
        for client in clients {
            client.await.expect("it ends");
        }
        test.cluster.kill("node-0").await.expect("it ends");
        test.cluster.spawn("node-0").expect("it starts");
        test.leader().await;
        let page = test.client().list("", 1, None).await;
        assert!(page.is_ok(), "{page:?}");
        assert_eq!(test.status("node-0").await.expect("a status").keys, (round + 1) * 16 * 40);
    }
    assert!(snapshots > 10, "only {snapshots} snapshots");
}
