//! Changes of the members while a node is dead, and the removal of the leader.

use std::process::Output;

use mini_raft_node::client::admin::MembersChange;
use serde_json::Value;

use crate::fixture::{BlockOn, Launch, STEADY, TestCluster, mini_raft, problem, put_once};

/// Runs `mini-raft members --remove`, as a person types it.
fn remove(test: &TestCluster, id: &str) -> Output {
    members(test, "--remove", id)
}

fn members(test: &TestCluster, change: &str, id: &str) -> Output {
    mini_raft(&["members", "--format", "json", change, id]).env("MINI_RAFT_DIR", test.dir()).run()
}

/// The node that dies is the leader. Its successor has never heard from it, and must not count on it either.
#[test]
fn beside_a_dead_node_only_the_dead_one_can_be_removed() {
    let test = TestCluster::start(3, &[STEADY]);
    let dead = test.leader().id;
    test.kill(&dead);
    let living = test.others(&dead);
    let leader = test.leader_of(&living).id;
    let other = living.iter().find(|id| **id != leader).expect("two are alive");

    let refused = remove(&test, other);
    let why = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(!refused.status.success(), "{refused:?}");
    assert!(
        why.contains(&format!("no majority would be left, and nobody could lead any more: {dead} did")),
        "{why}"
    );
    test.put("color", "green");

    let done = remove(&test, &dead);
    assert!(done.status.success(), "{done:?}");
    let members: Value = serde_json::from_slice(&done.stdout).expect("JSON");
    assert_eq!(members["voters"], serde_json::json!(living));
    test.put("color", "blue");
    assert_eq!(test.get("color").as_deref(), Some("blue"));
}

#[test]
fn health_counts_a_dead_node_of_a_directory_until_it_is_removed() {
    let test = TestCluster::start(3, &[STEADY]);
    let dead = test.others(&test.leader().id).remove(0);
    test.kill(&dead);
    let _other_program = std::net::TcpListener::bind(test.url(&dead).authority()).expect("the port is free");
    let health = || mini_raft(&["health"]).env("MINI_RAFT_DIR", test.dir()).run();
    let failed = health();
    let why = String::from_utf8_lossy(&failed.stderr);
    assert!(!failed.status.success() && why.contains(&format!("{dead} does not run")), "{failed:?}");

    let removed = remove(&test, &dead);
    assert!(removed.status.success(), "{removed:?}");
    let passed = health();
    assert!(passed.status.success(), "{passed:?}");
}

/// The node's last answer is so recent that the leader still takes it for alive.
#[test]
fn a_node_that_died_a_moment_ago_does_not_count_for_a_majority() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader().id;
    let followers = test.others(&leader);
    test.kill(&followers[0]);
    let refused = remove(&test, &followers[1]);
    let why = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(!refused.status.success() && why.contains("no majority would be left"), "{refused:?}");
    test.put("color", "green");
}

/// The other nodes would stand for election only after a minute.
#[test]
fn a_removed_leader_hands_leadership_over() {
    let test = TestCluster::start(3, &[]);
    // Only node-0 will stand for election, so its log must not be behind.
    test.put("color", "green");
    test.all_equal();
    test.kill_together(&test.ids());
    for id in test.ids() {
        let timeout = if id == "node-0" { "5000,5100" } else { "59000,60000" };
        test.spawn_with(&id, &["--election-timeout-ms", timeout]);
    }
    let before = test.leader();
    let change = MembersChange { remove: vec![before.id], ..MembersChange::default() };
    test.client().change_members(&change).block_on().expect("node-0 is removed");
    let after = test.leader_of(&test.others("node-0"));
    assert!(after.term > before.term && after.uptime_ms < 59_000, "{after:?}");
}

/// The leader sends a node no more once it is removed. A learner stands for no election either, so it hears of no later
/// leader.
#[test]
fn a_removed_learner_sends_nobody_to_the_leader_that_it_had() {
    let test = TestCluster::start(3, &[]);
    test.make_leader("node-0");
    for (change, id) in [("--learner", "node-1"), ("--remove", "node-1"), ("--remove", "node-0")] {
        let done = members(&test, change, id);
        assert!(done.status.success(), "{change} {id}: {done:?}");
    }
    test.put("color", "green");
    test.until("node-1", "node-1 names no leader, and is not ready", |status| {
        status.leader.is_none() && !status.ready
    });
    let reply = test.ask("node-1", &put_once("color", "blue"));
    assert_eq!((reply.status.as_u16(), &problem(&reply)["code"]), (503, &"no_leader".into()), "{reply:?}");
}
