//! Processes that are paused, and then go on as if nothing had happened.

use std::io::Write;
use std::time::Duration;

use bytes::Bytes;
use mini_raft_node::client::kv::WriteCondition;
use mini_raft_node::client::{ApiRequest, ReportedRole};
use mini_raft_tests::short_or_full;

use crate::fixture::{BlockOn, STEADY, TestCluster, let_pass, put_once, raw};

/// Number of reads that wait for a paused leader.
const READS: usize = 20;

/// A leader is paused while the others elect a new one, and does not know of that when it goes on. The reads that wait
/// for it were sent after the new leader had acknowledged a write. So they must not return the value from before.
#[test]
fn a_leader_that_was_stopped_gives_no_stale_read_and_steps_down() {
    let test = TestCluster::start(5, &[STEADY]);
    for round in 0..short_or_full(1, 3) {
        let old = test.leader();
        test.put("k", &format!("before {round}"));
        // These reads open connections before the leader is paused, and confirm its leadership.
        let mut readers: Vec<_> = (0..READS).map(|_| raw::connect(&test.url(&old.id))).collect();
        for reader in &mut readers {
            reader.write_all(b"HEAD /v1/kv/k HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n").expect("it is sent");
            assert_eq!(raw::status(reader), 200);
        }
        test.pause(&old.id);
        let others = test.others(&old.id);
        let next = test.leader_of(&others);
        assert!(next.term > old.term);
        let after = format!("after {round}");
        let mut client = test.client();
        client.prefer(&test.url(&next.id));
        client
            .set("k", Bytes::from(after.clone()), &WriteCondition::Always)
            .block_on()
            .expect("it is written");
        // The system keeps these requests for the paused process, which finds them as soon as it goes on.
        let read = b"GET /v1/kv/k HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
        readers.iter_mut().for_each(|reader| reader.write_all(read).expect("it is sent"));
        test.resume(&old.id);
        for reader in &mut readers {
            let (status, body) = (raw::status(reader), raw::until_closed(reader));
            assert!((status == 200 && body == after) || [307, 503, 504].contains(&status), "{status} {body}");
        }
        test.until(&old.id, "its new term", |status| {
            status.role == ReportedRole::Follower && status.term >= next.term
        });
        test.all_equal();
    }
}

/// The node that forwards the request learns of the new leader long before the request times out.
#[test]
fn a_forwarded_request_does_not_wait_for_a_leader_that_stopped_when_another_is_elected() {
    let test = TestCluster::start(3, &[]);
    let old = test.leader();
    let follower = &test.others(&old.id)[0];
    test.pause(&old.id);
    let (write, read) = (put_once("k", "v"), ApiRequest::get("/v1/kv/k?forward=true".to_owned()));
    for asked in [write, read].map(|request| test.ask_in_background(follower, request)) {
        let reply = asked.block_on().expect("an answer");
        assert!(!String::from_utf8_lossy(&reply.body).contains("\"timeout\""), "{reply:?}");
    }
}

/// Such a node still answers the requests that need only its HTTP server.
#[test]
fn a_transfer_avoids_a_node_that_the_page_has_paused() {
    let test = TestCluster::start(3, &[STEADY, "--enable-chaos"]);
    test.make_leader("node-1");
    let pause = ApiRequest::post("/v1/chaos/pause".to_owned(), &serde_json::json!({ "ms": 10_000 }));
    assert_eq!(test.ask("node-0", &pause).status, 204);
    let urls = format!("{},{}", test.url("node-0"), test.url("node-1"));
    let said = test.done(&["transfer", "node-2", "--timeout", "60s", "--url", &urls]);
    assert!(said.contains("node-2 leads"), "{said}");
}

#[test]
fn without_a_follower_that_stopped_the_cluster_goes_on_and_it_catches_up() {
    let test = TestCluster::start(5, &[STEADY]);
    let leader = test.leader();
    let stopped = test.others(&leader.id)[0].clone();
    test.pause(&stopped);
    for number in 0..50 {
        let request = put_once(&format!("k{number}"), "x");
        let reply = test.ask(&leader.id, &request);
        assert_eq!(reply.status, 201, "{reply:?}");
    }
    // Its election timer runs out meanwhile.
    let_pass(Duration::from_secs(2));
    test.resume(&stopped);
    test.all_equal();
    let after = test.leader();
    assert_eq!((after.id, after.term), (leader.id, leader.term), "who comes back deposes nobody");
}

/// Messages wait for the paused follower: first entries, then a snapshot that covers them. It takes them in that order.
#[test]
fn a_follower_that_stopped_takes_the_entries_and_then_the_snapshot_that_waited_for_it() {
    let test = TestCluster::start(3, &[STEADY, "--snapshot-every", "20"]);
    let leader = test.leader();
    let stopped = test.others(&leader.id)[0].clone();
    for round in 0..short_or_full(3, 10) {
        test.pause(&stopped);
        for number in 0..60 {
            let request = put_once(&format!("k{round}-{number}"), "x");
            let reply = test.ask(&leader.id, &request);
            assert_eq!(reply.status, 201, "{reply:?}");
        }
        test.resume(&stopped);
        test.all_equal();
        assert!(test.runs(&stopped));
    }
}

/// The heartbeats that arrived during the pause are still unread. The follower reads them before it asks for votes.
#[test]
fn a_follower_that_stopped_does_not_take_that_for_a_silence_of_its_leader() {
    let test = TestCluster::start(3, &["--election-timeout-ms", "2000,3000"]);
    let leader = test.leader();
    let stopped = test.others(&leader.id)[0].clone();
    let campaigns = |test: &TestCluster| test.log(&stopped).matches("pre-candidate").count();
    let before = campaigns(&test);
    test.pause(&stopped);
    let_pass(std::time::Duration::from_secs(4));
    test.resume(&stopped);
    test.put("k", "v");
    test.all_equal();
    assert_eq!(campaigns(&test), before, "it asked for votes");
}
