//! Followers that need a snapshot, and requests that are repeated after they were done.

use std::io::Write;
use std::time::Duration;

use mini_raft_harness::chaos::nemesis::PartitionShape;
use mini_raft_node::client::ApiRequest;
use serde_json::{Value, json};

use super::disks::{inject, restart_with_faulty_disk};
use super::snapshots::start_writers;
use crate::fixture::raw::{connect, status, status_of, until_closed};
use crate::fixture::{BlockOn, STEADY, TestCluster, eventually, let_pass, put_once};

/// The follower is killed again and again while the snapshot arrives. It always has the old state or the new one, and
/// in the end the new one.
#[test]
fn a_follower_far_behind_gets_the_snapshot_though_it_crashes_while_it_comes() {
    let test = TestCluster::start(3, &["--snapshot-every", "20"]);
    let leader = test.leader();
    let behind = test.others(&leader.id)[0].clone();
    test.put("first", "x");
    test.all_equal();
    test.kill(&behind);
    let large = "v".repeat(200_000);
    for number in 0..60 {
        test.put(&format!("k{number}"), &large);
    }
    let last_index = test.status(&leader.id).last_index;
    test.until(&leader.id, "a snapshot that the log has given way to", |status| status.snapshot_index > 20);
    for pause_ms in [0, 40, 80, 160, 320] {
        test.spawn(&behind);
        let_pass(Duration::from_millis(pause_ms));
        test.kill(&behind);
    }
    test.spawn(&behind);
    test.all_equal();
    let status = test.status(&behind);
    assert!(status.snapshot_index > 20 && status.last_index >= last_index, "{status:?}");
    assert!(!test.log(&behind).contains("ERROR"), "{}", test.log(&behind));
}

/// Until the snapshot is on its disk, the follower has its earlier log, with the entries that it acknowledged. If it
/// connects to a peer again in that time, the peer must not take its directory for an old copy.
#[test]
fn a_follower_that_reconnects_while_a_snapshot_is_written_is_not_an_old_copy() {
    // With such long timeouts, the term outlasts a restart of the leader.
    let flags = ["--snapshot-every", "20", "--enable-chaos", STEADY];
    let test = TestCluster::start(3, &flags);
    let leader = test.leader().id;
    let behind = test.others(&leader)[0].clone();
    restart_with_faulty_disk(&test, &behind, &flags);
    assert_eq!(test.leader().id, leader);
    let links = |what: &str| ApiRequest::post(format!("/v1/chaos/{what}"), &json!({ "direction": "in" }));
    let indexes = |test: &TestCluster| {
        let reply = test.try_ask(&behind, &ApiRequest::get("/v1/status".to_owned())).ok()?;
        let status: Value = serde_json::from_slice(&reply.body).ok()?;
        Some((status["durable_index"].as_u64()?, status["commit_index"].as_u64()?))
    };
    eventually("a cut after an acknowledgement, and before the word that it is committed", || {
        let writers = start_writers(&test, "k", 8, 8);
        // This cuts the links in the middle of the writes.
        test.put("k", "v");
        assert_eq!(test.ask(&behind, &links("cut")).status, 204);
        writers.block_on().expect("all is written");
        let (durable, committed) = indexes(&test)?;
        if durable > committed {
            return Some(());
        }
        test.try_ask(&behind, &links("heal")).ok().and(None)
    });
    let (acknowledged, _) = indexes(&test).expect("a status");
    eventually("a snapshot that the log has given way to", || {
        test.put_many("missed", 10);
        (test.try_status(&leader).ok()?.snapshot_index > acknowledged + 20).then_some(())
    });
    inject(&test, r#"[{ "operation": "sync", "file": "snapshot.json.new", "delay_ms": 3000 }]"#);
    test.ask(&behind, &links("heal"));
    eventually("a snapshot on its way to the disk", || {
        let (durable, committed) = indexes(&test)?;
        (durable < acknowledged && committed > acknowledged).then_some(())
    });
    test.kill(&leader);
    test.spawn(&leader);
    test.all_equal();
    assert!(test.runs(&behind), "{}", test.log(&behind));
}

/// A snapshot contains the state, not the changes that led to it. So a client that watches must be told that it has
/// missed changes.
#[test]
fn a_watcher_at_a_follower_that_gets_a_snapshot_learns_that_it_has_missed_changes() {
    // With short election timeouts, the stream could end during the partition.
    let test = TestCluster::start(
        3,
        &["--election-timeout-ms=3000,6000", "--snapshot-every", "20", "--enable-chaos"],
    );
    let leader = test.leader();
    let behind = test.others(&leader.id)[0].clone();
    let mut watcher = connect(&test.url(&behind));
    watcher
        .write_all(b"GET /v1/watch HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n")
        .expect("it is sent");
    assert_eq!(status(&mut watcher), 200);
    test.put("seen", "v");
    test.all_equal();
    let seen = test.status(&behind).last_index;
    let order: Vec<String> = std::iter::once(behind.clone()).chain(test.others(&behind)).collect();
    let fault = test.partition(PartitionShape::Halves, &order);
    eventually("a snapshot that the log has given way to", || {
        test.put_many("missed", 10);
        (test.try_status(&leader.id).ok()?.snapshot_index > seen + 20).then_some(())
    });
    test.heal(&fault);
    let events = until_closed(&mut watcher);
    assert!(events.contains(r#""key":"seen""#) && events.contains("event: lagged"), "{events}");
    // The client lists the keys, then watches from the index of that answer on. The follower may have nothing older
    // than its snapshot.
    let list = ApiRequest::get("/v1/kv?consistency=stale".to_owned());
    let listed = test.ask(&behind, &list);
    let index = listed.headers.get("raft-index").and_then(|index| index.to_str().ok()?.parse::<u64>().ok());
    let next = index.expect("an index") + 1;
    let again = format!("GET /v1/watch?from={next} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
    assert_eq!(status_of(&test.url(&behind), again.as_bytes()), 200);
}

/// A request with an `Idempotency-Key` is done once, whichever node leads when it is repeated.
#[test]
fn a_request_repeated_after_the_leaders_death_is_done_once() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader();
    let request = put_once("k", "first").with("idempotency-key", "only-once");
    let first = test.ask(&leader.id, &request);
    assert_eq!(first.status, 201);
    test.put("k", "second");
    test.kill(&leader.id);
    let others = test.others(&leader.id);
    let next = test.leader_of(&others);
    let again = test.ask(&next.id, &request);
    assert_eq!((again.status, again.headers.get("etag")), (first.status, first.headers.get("etag")));
    assert_eq!(test.get("k").as_deref(), Some("second"), "what came later stays");
    let other = put_once("k", "third").with("idempotency-key", "only-once");
    assert_eq!(test.ask(&next.id, &other).status, 422);
    assert_eq!(test.get("k").as_deref(), Some("second"));
}
