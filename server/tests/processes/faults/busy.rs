//! Leaders whose followers are busy storing what they were sent.

use std::time::Duration;

use mini_raft_tests::short_or_full;

use super::disks::{inject, restart_with_faulty_disk};
use crate::fixture::{BlockOn, TestCluster, let_pass, put_once};

/// Followers acknowledge entries when the entries are on their disks. Even if that takes longer than an election
/// timeout, and the leader sends new entries all the time, the leader still hears from its followers.
#[test]
fn followers_with_slow_disks_cost_no_leadership_while_entries_go_out() {
    let flags = ["--election-timeout-ms", "1000,2000"];
    let test = TestCluster::start(3, &flags);
    let before = test.leader();
    for id in test.others(&before.id) {
        restart_with_faulty_disk(&test, &id, &flags);
    }
    test.make_leader(&before.id);
    let leader = test.leader();
    inject(&test, r#"[{"operation": "sync", "file": "log/", "delay_ms": 1500}]"#);
    let mut writes = Vec::new();
    for number in 0..short_or_full(50, 100) {
        writes.push(test.ask_in_background(&leader.id, put_once(&format!("k{number}"), "v")));
        // More often than the leader sends heartbeats.
        let_pass(Duration::from_millis(60));
    }
    for write in writes {
        let reply = write.block_on().expect("an answer");
        assert_eq!(reply.status, 201, "{reply:?}");
    }
    let after = test.leader();
    assert_eq!((after.id, after.term), (leader.id, leader.term));
}
