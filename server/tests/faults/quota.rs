//! A store that reaches its quota, and what it leaves behind when it is emptied.

use bytes::Bytes;
use futures_util::future::join_all;
use mini_raft_node::client::kv::WriteCondition;
use mini_raft_node::client::{ApiRequest, CallFailure, ReportedEffect};

use super::harness::{TestCluster, eventually};

/// The value of a metric of a node.
async fn metric(test: &TestCluster, id: &str, name: &str) -> u64 {
    eventually(name, async || {
        let reply = test.ask(id, &ApiRequest::get("/metrics".to_owned())).await.ok()?;
        let text = String::from_utf8_lossy(&reply.body).into_owned();
        text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok())
    })
    .await
}

/// Writes that arrive together do not exceed the quota together. A store that is larger than a new quota opens, and has
/// room again after deletes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_store_refuses_to_grow_and_can_be_emptied() {
    let mut test = TestCluster::start(1, &["--quota", "10KB"]).await;
    let value = "v".repeat(1000 - 32 - "k00".len());
    let write = async |test: &TestCluster, key: String| {
        test.client().set(&key, Bytes::from(value.clone()), &WriteCondition::Always).await.map(|_| key)
    };
    let mut keys = Vec::new();
    for written in join_all((0..30).map(|number| write(&test, format!("k{number:02}")))).await {
        match written {
            Ok(key) => keys.push(key),
            Err(CallFailure::Refused(problem)) => {
                assert_eq!((problem.status, problem.code.as_str()), (507, "quota_exceeded"));
                assert_eq!(problem.outcome, ReportedEffect::NotApplied);
                assert!(problem.detail.contains("Delete keys") && problem.detail.contains("--quota"));
            }
            Err(failure) => panic!("{failure}"),
        }
    }
    assert_eq!(keys.len(), 10);
    assert_eq!(metric(&test, "node-0", "raft_store_bytes").await, 10_000);
    assert_eq!(metric(&test, "node-0", "raft_quota_bytes").await, 10_000);
    assert!(metric(&test, "node-0", "raft_quota_refusals_total").await >= 20);
    test.logs("node-0", "the store is full").await;

    test.cluster.kill("node-0").await.expect("it ends");
    test.restart_by_hand("node-0", &["--quota", "2KB"]).await;
    test.put(&keys[0], &value.replace('v', "w")).await;
    assert_eq!(test.get(&keys[1]).await.as_ref(), Some(&value));
    for key in &keys[1..] {
        let refused = write(&test, "new".to_owned()).await;
        assert!(
            matches!(&refused, Err(CallFailure::Refused(it)) if it.code == "quota_exceeded"),
            "{refused:?}"
        );
        test.client().delete(key, &WriteCondition::Always).await.expect("a delete needs no room");
    }
    write(&test, "new".to_owned()).await.expect("there is room again");
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_default_quota_follows_the_memory_limit() {
    let mut test = TestCluster::start(2, &[]).await;
    let shared = metric(&test, "node-0", "raft_quota_bytes").await;
    assert_eq!(shared, mini_raft_node::settings::quota_for_one_of(2), "local nodes share the memory");
    test.cluster.kill("node-0").await.expect("it ends");
    let (node, mut command) = (test.node_command("node-0"), std::process::Command::new("sh"));
    command.args(["-c", &format!("ulimit -d {} && exec \"$@\"", (128 + 7 * 20) << 10), "sh"]);
    command.arg(node.get_program()).args(node.get_args()).arg("--data").arg(test.data("node-0"));
    test.spawn_command("node-0", command);
    assert_eq!(metric(&test, "node-0", "raft_quota_bytes").await, 20 << 20);
    let environment =
        std::fs::read(format!("/proc/{}/environ", test.pid_by_hand("node-0"))).expect("it runs");
    let is_tuned = String::from_utf8_lossy(&environment).contains("GLIBC_TUNABLES=");
    assert!(is_tuned || !cfg!(target_env = "gnu"), "glibc would keep the memory of deleted values");
}

/// Nobody asks for these snapshots, and there are far too few entries to count them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_growing_log_brings_a_snapshot_and_deletes_free_the_disk() {
    let test = TestCluster::start(1, &[]).await;
    let bytes = |name: &str| test.data("node-0").join(name).metadata().map_or(0, |file| file.len());
    let (value, keys) = ("v".repeat(1 << 20), (0..18).map(|number| format!("k{number}")));
    for key in keys.clone() {
        test.put(&key, &value).await;
    }
    eventually("a large snapshot", async || (bytes("snapshot.json") > 16 << 20).then_some(())).await;
    assert_eq!(test.get("k0").await, Some(value));
    for key in keys {
        test.client().delete(&key, &WriteCondition::Always).await.expect("it is deleted");
    }
    eventually("small snapshots", async || {
        test.put("more", "v").await;
        (bytes("snapshot.json") + bytes("snapshot.previous.json") < 4 << 20).then_some(())
    })
    .await;
}
