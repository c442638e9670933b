//! Leaders whose followers are busy storing what they were sent.

use std::time::Duration;

use super::harness::{TIMEOUT, TestCluster, put_once, without};

/// Followers acknowledge entries when the entries are on their disks. Even if that takes longer than an election
/// timeout, and the leader sends new entries all the time, the leader still hears from its followers.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn followers_with_slow_disks_cost_no_leadership_while_entries_go_out() {
    let mut test = TestCluster::start(3, &["--election-timeout-ms", "1000,2000"]).await;
    let before = test.leader().await;
    let faults = test.scratch("faults.json");
    std::fs::write(&faults, "[]").expect("a file");
    for id in without(&test.ids(), &before.id) {
        test.cluster.kill(&id).await.expect("it ends");
        test.restart_by_hand(&id, &["--inject-disk-faults", faults.to_str().expect("UTF-8")]).await;
    }
    let leader = test.leader().await;
    std::fs::write(&faults, r#"[{"operation": "sync", "file": "log/", "delay_ms": 1500}]"#).expect("a file");
    let mut writes = Vec::new();
    for number in 0..100 {
        let (http, url) = (test.http.clone(), test.url(&leader.id));
        let request = put_once(&format!("k{number}"), "v");
        writes.push(tokio::spawn(async move { http.ask(&url, &request, TIMEOUT).await }));
        // More often than the leader sends heartbeats.
        tokio::time::sleep(Duration::from_millis(60)).await;
    }
    for write in writes {
        let reply = write.await.expect("no panic").expect("an answer");
        assert_eq!(reply.status, 201, "{reply:?}");
    }
    let after = test.leader().await;
    assert_eq!((after.id, after.term), (leader.id, leader.term));
}
