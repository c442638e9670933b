//! Followers that need a snapshot, and requests that are repeated after they were done.

use std::io::Write;
use std::time::Duration;

use futures_util::future::join_all;
use mini_raft_harness::chaos::nemesis::{ChaosFault, PartitionShape};
use mini_raft_node::client::ApiRequest;
use serde_json::{Value, json};

use super::disks::inject;
use super::harness::{TestCluster, eventually, put_once, without};
use super::raw::{connect, status, status_of, text_until_closed};

/// The follower is killed again and again while the snapshot arrives. It always has the old state or the new one, and
/// in the end the new one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_far_behind_gets_the_snapshot_though_it_crashes_while_it_comes() {
    let mut test = TestCluster::start(3, &["--snapshot-every", "20"]).await;
    let leader = test.leader().await;
    let behind = without(&test.ids(), &leader.id)[0].clone();
    test.put("first", "x").await;
    test.all_equal().await;
    test.cluster.kill(&behind).await.expect("it ends");
    let large = "v".repeat(200_000);
    for number in 0..60 {
        test.put(&format!("k{number}"), &large).await;
    }
    let last_index = test.status(&leader.id).await.expect("a status").last_index;
    eventually("a snapshot that the log has given way to", async || {
        (test.status(&leader.id).await.ok()?.snapshot_index > 20).then_some(())
    })
    .await;
    for pause_ms in [0, 40, 80, 160, 320] {
        test.cluster.spawn(&behind).expect("it starts");
        tokio::time::sleep(std::time::Duration::from_millis(pause_ms)).await;
        test.cluster.kill(&behind).await.expect("it did not end by itself");
    }
    test.cluster.spawn(&behind).expect("it starts");
    test.all_equal().await;
    let status = test.status(&behind).await.expect("a status");
    assert!(status.snapshot_index > 20 && status.last_index >= last_index, "{status:?}");
    assert!(!test.log(&behind).contains("ERROR"), "{}", test.log(&behind));
}

/// Until the snapshot is on its disk, the follower has its earlier log, with the entries that it acknowledged. If it
/// connects to a peer again in that time, the peer must not take its directory for an old copy.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_that_connects_anew_while_a_snapshot_is_written_is_no_old_copy() {
    // With such long timeouts, the term outlasts a restart of the leader.
    let flags = ["--snapshot-every", "20", "--enable-chaos", "--election-timeout-ms", "1000,2000"];
    let mut test = TestCluster::start(3, &flags).await;
    let leader = test.leader().await.id;
    let behind = without(&test.ids(), &leader)[0].clone();
    let faults = test.scratch("faults.json");
    inject(&faults, "[]");
    test.cluster.kill(&behind).await.expect("it ends");
    let injected = faults.to_str().expect("UTF-8").to_owned();
    test.restart_by_hand(&behind, &[&flags[..], &["--inject-disk-faults", &injected]].concat()).await;
    assert_eq!(test.leader().await.id, leader);
    let links = |what: &str| ApiRequest::post(format!("/v1/chaos/{what}"), &json!({ "direction": "in" }));
    let indexes = async |test: &TestCluster| {
        let reply = test.ask(&behind, &ApiRequest::get("/v1/status".to_owned())).await.ok()?;
        let status: Value = serde_json::from_slice(&reply.body).ok()?;
        Some((status["durable_index"].as_u64()?, status["commit_index"].as_u64()?))
    };
    eventually("a cut after an acknowledgement, and before the word that it is committed", async || {
        let write = async || test.put("k", "v").await;
        let writes = join_all((0..8).map(async |_| {
            for _ in 0..8 {
                write().await;
            }
        }));
        // This cuts the links in the middle of the writes.
        let cut = async {
            write().await;
            test.ask(&behind, &links("cut")).await
        };
        let (_, cut) = tokio::join!(writes, cut);
        assert_eq!(cut.ok()?.status, 204);
        let (durable, committed) = indexes(&test).await?;
        if durable > committed {
            return Some(());
        }
        test.ask(&behind, &links("heal")).await.ok().and(None)
    })
    .await;
    let (acknowledged, _) = indexes(&test).await.expect("a status");
    eventually("a snapshot that the log has given way to", async || {
        test.put("missed", "v").await;
        (test.status(&leader).await.ok()?.snapshot_index > acknowledged + 20).then_some(())
    })
    .await;
    inject(&faults, r#"[{ "operation": "sync", "file": "snapshot.json.new", "delay_ms": 3000 }]"#);
    test.ask(&behind, &links("heal")).await.expect("an answer");
    eventually("a snapshot on its way to the disk", async || {
        let (durable, committed) = indexes(&test).await?;
        (durable < acknowledged && committed > acknowledged).then_some(())
    })
    .await;
    test.cluster.kill(&leader).await.expect("it ends");
    test.cluster.spawn(&leader).expect("it starts");
    test.all_equal().await;
    assert_eq!(test.ended_by_hand(&behind), None, "{}", test.log(&behind));
}

/// A snapshot contains the state, not the changes that led to it. So a client that watches must be told that it has
/// missed changes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_watcher_at_a_follower_that_gets_a_snapshot_is_told_that_it_has_missed_changes() {
    let mut test = TestCluster::start(3, &["--snapshot-every", "20", "--enable-chaos"]).await;
    let leader = test.leader().await;
    let behind = without(&test.ids(), &leader.id)[0].clone();
    let mut watcher = connect(&test.url(&behind));
    watcher
        .write_all(b"GET /v1/watch HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n")
        .expect("it is sent");
    assert_eq!(status(&mut watcher), 200);
    test.put("seen", "v").await;
    test.all_equal().await;
    let seen = test.status(&behind).await.expect("a status").last_index;
    let order: Vec<String> = std::iter::once(behind.clone()).chain(without(&test.ids(), &behind)).collect();
    let fault = ChaosFault::partition(PartitionShape::Halves, &order, Duration::from_secs(1));
    let http = test.http.clone();
    fault.strike(&mut test.cluster, &http).await.expect("links are cut");
    eventually("a snapshot that the log has given way to", async || {
        test.put("missed", "v").await;
        (test.status(&leader.id).await.ok()?.snapshot_index > seen + 20).then_some(())
    })
    .await;
    fault.undo(&mut test.cluster, &http).await.expect("links heal");
    let told = text_until_closed(&mut watcher);
    assert!(told.contains(r#""key":"seen""#) && told.contains("event: lagged"), "{told}");
    // The client lists the keys, then watches from the index of that answer on. The follower may have nothing older
    // than its snapshot.
    let list = ApiRequest::get("/v1/kv?consistency=stale".to_owned());
    let listed = test.ask(&behind, &list).await.expect("an answer");
    let index = listed.headers.get("raft-index").and_then(|index| index.to_str().ok()?.parse::<u64>().ok());
    let next = index.expect("an index") + 1;
    let again = format!("GET /v1/watch?from={next} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
    assert_eq!(status_of(&test.url(&behind), again.as_bytes()), 200);
}

/// A request with an `Idempotency-Key` is done once, whichever node leads when it is repeated.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_repeated_after_the_leaders_death_is_done_once() {
    let mut test = TestCluster::start(3, &[]).await;
    let leader = test.leader().await;
    let request = put_once("k", "first").with("idempotency-key", "only-once");
    let first = test.ask(&leader.id, &request).await.expect("an answer");
    assert_eq!(first.status, 201);
    test.put("k", "second").await;
    test.cluster.kill(&leader.id).await.expect("it ends");
    let others = without(&test.ids(), &leader.id);
    let next = test.leader_of(&others).await;
    let again = test.ask(&next.id, &request).await.expect("an answer");
    assert_eq!((again.status, again.headers.get("etag")), (first.status, first.headers.get("etag")));
    assert_eq!(test.get("k").await.as_deref(), Some("second"), "what came later stays");
    let other = put_once("k", "third").with("idempotency-key", "only-once");
    assert_eq!(test.ask(&next.id, &other).await.expect("an answer").status, 422);
    assert_eq!(test.get("k").await.as_deref(), Some("second"));
}
