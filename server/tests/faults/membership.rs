//! Changes of the members while a node is dead, and the removal of the leader.

use std::process::{Command, Output, Stdio};

use mini_raft_node::client::admin::MembersChange;
use serde_json::Value;

use super::harness::{PROGRAM, TestCluster, eventually, problem, put_once, without};

/// Runs `mini-raft members --remove`, as a person types it.
fn remove(test: &TestCluster, id: &str) -> Output {
    members(test, "--remove", id)
}

fn members(test: &TestCluster, change: &str, id: &str) -> Output {
    let mut command = Command::new(PROGRAM);
    command.args(["members", "--format", "json", change, id]).env("MINI_RAFT_DIR", test.cluster.dir());
    command.stdin(Stdio::null()).output().expect("the program runs")
}

/// The node that dies is the leader. Its successor has never heard from it, and must not count on it either.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn beside_a_dead_node_only_the_dead_one_can_be_removed() {
    let mut test = TestCluster::start(3, &[]).await;
    let dead = test.leader().await.id;
    test.cluster.kill(&dead).await.expect("it ends");
    let living = without(&test.ids(), &dead);
    let leader = test.leader_of(&living).await.id;
    let other = living.iter().find(|id| **id != leader).expect("two are alive");

    let refused = remove(&test, other);
    let why = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(!refused.status.success(), "{refused:?}");
    assert!(
        why.contains(&format!("no majority would be left, and nobody could lead any more: {dead} did")),
        "{why}"
    );
    test.put("color", "green").await;

    let done = remove(&test, &dead);
    assert!(done.status.success(), "{done:?}");
    let members: Value = serde_json::from_slice(&done.stdout).expect("JSON");
    assert_eq!(members["voters"], serde_json::json!(living));
    test.put("color", "blue").await;
    assert_eq!(test.get("color").await.as_deref(), Some("blue"));
}

/// The node's last answer is so recent that the leader still takes it for alive.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_died_a_moment_ago_does_not_count_for_a_majority() {
    let mut test = TestCluster::start(3, &[]).await;
    let leader = test.leader().await.id;
    let followers = without(&test.ids(), &leader);
    test.cluster.kill(&followers[0]).await.expect("it ends");
    let refused = remove(&test, &followers[1]);
    let why = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(!refused.status.success() && why.contains("no majority would be left"), "{refused:?}");
    test.put("color", "green").await;
}

/// The other nodes would stand for election only after a minute.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_leader_hands_leadership_over() {
    let mut test = TestCluster::start(3, &[]).await;
    // Only node-0 will stand for election, so its log must not be behind.
    test.put("color", "green").await;
    test.all_equal().await;
    test.cluster.kill_together(&test.ids()).await.expect("they end");
    for id in test.ids() {
        let timeout = if id == "node-0" { "5000,5100" } else { "59000,60000" };
        test.spawn_by_hand(&id, &["--election-timeout-ms", timeout]);
    }
    let before = test.leader().await;
    let change = MembersChange { remove: vec![before.id], ..MembersChange::default() };
    test.client().change_members(&change).await.expect("node-0 is removed");
    let after = test.leader_of(&without(&test.ids(), "node-0")).await;
    assert!(after.term > before.term && after.uptime_ms < 59_000, "{after:?}");
}

/// The leader sends a node no more once it is removed. A learner stands for no election either, so it hears of no later
/// leader.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_learner_sends_nobody_to_the_leader_that_it_had() {
    let test = TestCluster::start(3, &[]).await;
    test.leader().await;
    test.client().transfer(Some("node-0")).await.expect("it leads");
    for (change, id) in [("--learner", "node-1"), ("--remove", "node-1"), ("--remove", "node-0")] {
        let done = members(&test, change, id);
        assert!(done.status.success(), "{change} {id}: {done:?}");
    }
    test.put("color", "green").await;
    eventually("node-1 names no leader, and is not ready", async || {
        let status = test.status("node-1").await.ok()?;
        (status.leader.is_none() && !status.ready).then_some(())
    })
    .await;
    let reply = test.ask("node-1", &put_once("color", "blue")).await.expect("an answer");
    assert_eq!((reply.status.as_u16(), &problem(&reply)["code"]), (503, &"no_leader".into()), "{reply:?}");
}
