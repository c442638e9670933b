//! Disks that are full, slow or broken, simulated by the nodes themselves (`--inject-disk-faults`).

use std::fs;
use std::path::{Path, PathBuf};

use mini_raft_node::client::ApiRequest;

use super::harness::{TestCluster, eventually, problem, put_once, without};

/// Starts three nodes. Returns the cluster, the leader's id, and the file that controls the faults of the leader's
/// disk.
pub(crate) async fn cluster() -> (TestCluster, String, PathBuf) {
    let mut test = TestCluster::start(3, &[]).await;
    let id = test.leader().await.id;
    let faults = test.scratch("faults.json");
    inject(&faults, "[]");
    // Only this node reads the file.
    test.cluster.kill(&id).await.expect("it ends");
    let flag = faults.to_str().expect("UTF-8").to_owned();
    test.restart_by_hand(&id, &["--inject-disk-faults", &flag]).await;
    test.client().transfer(Some(&id)).await.expect("it leads");
    assert_eq!(test.leader().await.id, id);
    (test, id, faults)
}

/// No space for a new segment of the log. A node makes segments in advance, so this is how it first notices a full
/// disk.
const FULL: &str = r#"[{ "operation": "create", "file": "log/", "error": "full" }]"#;

/// A value so large that a few of them need a new segment.
pub(crate) fn large() -> String {
    "v".repeat(512 << 10)
}

/// The leader accepts no more writes, hands leadership over, and still serves requests that need no disk. When there is
/// space again, it goes on by itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_acknowledges_nothing_and_hands_leadership_over() {
    let (test, id, faults) = cluster().await;
    test.put("before", "v").await;
    inject(&faults, FULL);
    let (large, others) = (large(), without(&test.ids(), &id));
    let mut acknowledged = Vec::new();
    eventually("another leader", async || {
        let key = format!("k{}", acknowledged.len());
        // A majority of the other nodes may have stored the write. Then it is acknowledged, and kept. The status is 200
        // if the key exists already, because an earlier attempt with an unknown outcome was done after all.
        match test.ask(&id, &put_once(&key, &large)).await.map(|reply| reply.status.as_u16()) {
            Ok(200 | 201) => acknowledged.push(key),
            Ok(307 | 503 | 504 | 507) | Err(_) => {}
            Ok(status) => panic!("{status}"),
        }
        let status = test.status(&others[0]).await.ok()?;
        (status.leader.is_some() && status.leader.as_deref() != Some(&id)).then_some(())
    })
    .await;
    let live = test.ask(&id, &ApiRequest::get("/livez".to_owned())).await.expect("an answer");
    assert_eq!(live.status, 200);
    let stale = ApiRequest::get("/v1/kv/before?consistency=stale".to_owned());
    assert_eq!(test.ask(&id, &stale).await.expect("an answer").status, 200, "reads go on");
    assert!(!test.status(&id).await.expect("a status").ready);
    test.leader_of(&others).await;
    test.put("meanwhile", "v").await;
    inject(&faults, "[]");
    test.all_equal().await;
    for key in &acknowledged {
        assert_eq!(test.get(key).await.as_ref(), Some(&large), "what was acknowledged is there");
    }
}

/// A node whose disk holds up every write still accepts the connection of a peer that was restarted, and hears from it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_keeps_no_peer_from_connecting_anew() {
    let (mut test, id, faults) = cluster().await;
    let others = without(&test.ids(), &id);
    inject(&faults, FULL);
    let large = large();
    eventually("another leader", async || {
        // Other tests check whether this write is acknowledged.
        let _ = test.ask(&id, &put_once("k", &large)).await;
        let status = test.status(&id).await.ok()?;
        (!status.ready && status.leader.is_some_and(|leader| leader != id)).then_some(())
    })
    .await;
    let leader = test.leader_of(&others).await.id;
    let follower = without(&others, &leader).remove(0);
    test.cluster.kill(&follower).await.expect("it ends");
    test.cluster.spawn(&follower).expect("it starts");
    eventually("a follower with a full disk that hears its leader", async || {
        // This fails until the leader has heard from the follower, and after the follower has become the leader.
        let _ = test.client().transfer(Some(&follower)).await;
        let status = test.status(&id).await.ok()?;
        (status.leader.as_deref() == Some(&follower)).then_some(())
    })
    .await;
    assert!(!test.status(&id).await.expect("a status").ready, "its disk is still full");
    inject(&faults, "[]");
    test.all_equal().await;
}

/// A node that has no successor answers 507, which says that the write was not done. With space again, it goes on by
/// itself.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_disk_without_a_successor_refuses_with_507_and_goes_on_when_there_is_room() {
    let mut test = TestCluster::start(1, &[]).await;
    let faults = test.scratch("faults.json");
    inject(&faults, "[]");
    test.cluster.kill("node-0").await.expect("it ends");
    let flag = faults.to_str().expect("UTF-8").to_owned();
    test.restart_by_hand("node-0", &["--inject-disk-faults", &flag]).await;
    test.put("before", "v").await;
    inject(&faults, FULL);
    let large = large();
    let mut acknowledged = Vec::new();
    let refusal = eventually("a refusal", async || {
        let key = format!("k{}", acknowledged.len());
        let reply = test.ask("node-0", &put_once(&key, &large)).await.ok()?;
        match reply.status.as_u16() {
            200 | 201 => acknowledged.push(key),
            // The first write that finds no space waits for some, and its outcome is unknown.
            504 => assert_eq!(problem(&reply)["outcome"], "unknown"),
            507 => return Some(reply),
            status => panic!("{status}: {reply:?}"),
        }
        None
    })
    .await;
    assert_eq!(problem(&refusal)["outcome"], "not_applied");
    let live = test.ask("node-0", &ApiRequest::get("/livez".to_owned())).await.expect("an answer");
    assert_eq!(live.status, 200);
    inject(&faults, "[]");
    eventually("service", async || {
        let reply = test.ask("node-0", &put_once("afterwards", "v")).await.ok()?;
        reply.status.is_success().then_some(())
    })
    .await;
    assert_eq!(test.get("before").await.as_deref(), Some("v"));
    for key in &acknowledged {
        assert_eq!(test.get(key).await.as_ref(), Some(&large), "what was acknowledged is there");
    }
}

/// Sends a write to the leader, which must end by itself at once. The other nodes must have everything that it
/// acknowledged, including the key `before`.
pub(super) async fn a_write_ends_it_and_nothing_is_lost(test: &mut TestCluster, id: &str) {
    // The other nodes may have stored the write. Then it is acknowledged, and kept.
    let written = test.ask(id, &put_once("in-doubt", "v")).await.is_ok_and(|reply| reply.status == 201);
    eventually("its end", async || test.ended_by_hand(id)).await;
    test.leader_of(&without(&test.ids(), id)).await;
    assert_eq!(test.get("before").await.as_deref(), Some("v"));
    if written {
        assert_eq!(test.get("in-doubt").await.as_deref(), Some("v"));
    }
}

/// After a failed sync it is unknown what is on the disk. The process ends at once, and the other nodes have everything
/// that it acknowledged.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sync_that_fails_ends_the_process_at_once_and_loses_nothing() {
    let (mut test, id, faults) = cluster().await;
    test.put("before", "v").await;
    inject(&faults, r#"[{ "operation": "sync", "error": "io" }]"#);
    a_write_ends_it_and_nothing_is_lost(&mut test, &id).await;
    test.put("afterwards", "v").await;
    // The disk works again. The node checks what is on it, and goes on.
    inject(&faults, "[]");
    test.cluster.spawn(&id).expect("it starts");
    test.leader().await;
    test.all_equal().await;
}

/// Heartbeats do not wait for the disk. A leader that cannot write hands leadership over once, not again and again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_slow_disk_costs_the_leadership_and_starts_no_storm_of_elections() {
    let (test, id, faults) = cluster().await;
    let term = test.leader().await.term;
    inject(&faults, r#"[{ "operation": "sync", "delay_ms": 2500 }]"#);
    let _ = test.ask(&id, &put_once("slow", "v")).await;
    let next = eventually("another leader", async || {
        let leader = test.leader().await;
        (leader.id != id).then_some(leader)
    })
    .await;
    for number in 0..20 {
        test.put(&format!("k{number}"), "v").await;
    }
    let after = test.leader().await;
    assert_eq!((&after.id, after.term), (&next.id, next.term), "one change is enough");
    assert!(after.term <= term + 2, "{} after {term}", after.term);
    inject(&faults, "[]");
    test.all_equal().await;
}

/// If work that can wait hangs, it holds up the writes after it. So such a disk counts as slow, too.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_disk_that_hangs_while_it_tidies_up_costs_the_leadership_too() {
    let (test, id, faults) = cluster().await;
    inject(&faults, r#"[{ "operation": "sync", "file": "state.json", "delay_ms": 2500 }]"#);
    test.put("k", "v").await;
    eventually("another leader", async || (test.leader().await.id != id).then_some(())).await;
    inject(&faults, "[]");
    test.all_equal().await;
}

/// Writes that are cut short or interrupted are completed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn short_and_interrupted_writes_are_completed() {
    let (test, id, faults) = cluster().await;
    let both = r#"[{ "operation": "write", "error": "short", "times": 50 },
                   { "operation": "write", "error": "interrupted", "skip": 60, "times": 3 }]"#;
    inject(&faults, both);
    for number in 0..100 {
        let reply = test.ask(&id, &put_once(&format!("k{number}"), "v")).await.expect("an answer");
        assert_eq!(reply.status, 201, "{reply:?}");
    }
    inject(&faults, "[]");
    test.all_equal().await;
}

/// Replaces the faults of a disk. The file changes atomically, because the node may read it at any moment.
pub(crate) fn inject(faults: &Path, text: &str) {
    let draft = faults.with_extension("new");
    fs::write(&draft, text).expect("it is written");
    fs::rename(&draft, faults).expect("it gets its name");
}
