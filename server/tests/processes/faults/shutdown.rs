//! SIGTERM: the node hands leadership over, answers the requests that are under way, and exits with code 0.

use std::io::Write;
use std::sync::Arc;
use std::sync::Mutex;

use rustix::process::Signal;

use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::{ApiRequest, Http};

use crate::fixture::{
    BlockOn, Deadline, RUNTIME, STEADY, TIMEOUT, TestCluster, eventually, problem, put_once, raw, until,
};

#[test]
fn a_terminated_leader_hands_over_and_answers_and_exits_0() {
    let test = TestCluster::start(5, &[STEADY]);
    // The leader must be a child of this test, so that the test can see how it ends.
    let id = test.others(&test.leader().id).remove(0);
    test.restart_with(&id, &[STEADY]);
    test.make_leader(&id);
    let leader = test.leader();

    let written = Arc::new(Mutex::new(Vec::new()));
    let writers: Vec<_> = (0..8)
        .map(|writer| {
            let (http, url) = (test.http.clone(), test.url(&id));
            let written = written.clone();
            RUNTIME.spawn(async move {
                for number in 0.. {
                    let key = format!("w{writer}-{number}");
                    // After the node has ended there is no answer, and nothing more to ask.
                    let Ok(reply) = http.ask(&url, &put_once(&key, &key), TIMEOUT).await else { return };
                    let status = reply.status.as_u16();
                    assert!([201, 307, 503, 504].contains(&status), "{reply:?}");
                    if status == 201 {
                        written.lock().expect("no writer fails").push(key);
                    }
                }
            })
        })
        .collect();
    until("some writes", || written.lock().expect("no writer fails").len() > 50);
    test.signal(&id, Signal::TERM);
    let status = test.until_ended(&id);
    assert_eq!(status.code(), Some(0));
    let next = test.leader_of(&test.others(&id));
    assert_eq!(next.term, leader.term + 1, "leadership was handed over: no election went before");
    for writer in writers {
        writer.block_on().expect("no writer fails");
    }
    let written = written.lock().expect("no writer fails").clone();
    for key in &written {
        assert_eq!(test.get(key).as_ref(), Some(key), "what was acknowledged is there");
    }
}

/// A client has asked for a certain next leader, but another node takes over because this one ends. The client is told
/// before this node is gone.
#[test]
fn a_transfer_that_is_overtaken_by_the_end_of_the_leader_gets_an_answer() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader();
    let wanted = test.others(&leader.id)[0].clone();
    test.pause(&wanted);
    let transfer = ApiRequest::post("/v1/transfer".to_owned(), &serde_json::json!({ "to": &wanted }));
    let asked = test.ask_in_background(&leader.id, transfer);
    eventually("the transfer", || {
        let reply = test.try_ask(&leader.id, &put_once("k", "v")).ok()?;
        (reply.status == 503 && problem(&reply)["code"] == "transferring").then_some(())
    });
    test.signal(&leader.id, Signal::TERM);
    let reply = asked.block_on().expect("an answer");
    assert_eq!((reply.status.as_u16(), &problem(&reply)["code"]), (409, &"transfer_failed".into()));
    test.resume(&wanted);
    test.leader_of(&test.others(&leader.id));
}

/// Streams without an end would keep the node from ending. So each one gets a message about the end, or is closed.
#[test]
fn a_terminated_leader_ends_its_streams_and_hands_over() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader();
    let url = test.url(&leader.id);
    let mut feed = FeedSubscription::open(&Http::new(), &url, None).block_on().expect("a feed");
    let mut watch = raw::connect(&url);
    let request = format!("GET /v1/watch HTTP/1.1\r\nHost: {}\r\n\r\n", url.authority());
    watch.write_all(request.as_bytes()).expect("it is sent");
    assert_eq!(raw::status(&mut watch), 200);
    let mut idle = raw::connect(&url);
    test.signal(&leader.id, Signal::TERM);
    Deadline::after(TIMEOUT, "the end of the feed")
        .repeat(|| (feed.next().block_on().expect("it does not break off") == FeedItem::End).then_some(()));
    raw::until_closed(&mut watch);
    raw::until_closed(&mut idle);
    let id = leader.id.clone();
    until("its end", || !test.runs(&id));
    let next = test.leader_of(&test.others(&leader.id));
    assert_eq!(next.term, leader.term + 1, "leadership was handed over: no election went before");
}

#[test]
fn a_terminated_leader_tries_another_successor_if_the_first_does_not_take_over() {
    let test = TestCluster::start(3, &["--election-timeout-ms=3000,4000"]);
    let leader = test.leader().id;
    let others = test.others(&leader);
    // The leader chooses the follower with the longer log first.
    test.pause(&others[1]);
    assert_eq!(test.ask(&leader, &put_once("k", "v")).status, 201);
    test.pause(&others[0]);
    test.signal(&leader, Signal::TERM);
    test.until_logged(&leader, "handing leadership over before the end");
    test.resume(&others[1]);
    test.until_logged(&leader, &format!("leadership was handed over to {}", others[1]));
}

/// Three nodes whose leader, node-0, would wait a minute for a successor, and two for its own end.
fn cluster_with_slow_leader() -> TestCluster {
    let test = TestCluster::start(3, &[STEADY]);
    test.make_leader("node-1");
    test.restart_with("node-0", &["--election-timeout-ms=59000,60000"]);
    test.make_leader("node-0");
    test
}

#[test]
fn a_terminated_leader_waits_neither_for_a_successor_nor_for_a_commit_once_the_others_have_ended() {
    let test = cluster_with_slow_leader();
    test.pause("node-1");
    test.pause("node-2");
    let before = test.status("node-0").last_index;
    let write = test.ask_in_background("node-0", put_once("k", "v"));
    test.until("node-0", "the entry of the write", |status| status.last_index > before);
    test.signal("node-0", Signal::TERM);
    test.until_logged("node-0", "handing leadership over before the end");
    test.kill_together(&["node-1", "node-2"]);
    assert_eq!(test.until_ended("node-0").code(), Some(0));
    assert_eq!(problem(&write.block_on().expect("an answer"))["outcome"], "unknown");
    assert!(!test.log("node-0").contains("lost the leadership"), "it has waited for an election timeout");
}

#[test]
fn a_terminated_leader_turns_to_another_successor_when_the_first_ends() {
    let test = cluster_with_slow_leader();
    // The leader chooses the follower with the longer log first.
    test.pause("node-2");
    assert_eq!(test.ask("node-0", &put_once("k", "v")).status, 201);
    test.pause("node-1");
    test.signal("node-0", Signal::TERM);
    test.until_logged("node-0", "handing leadership over before the end");
    test.kill("node-1");
    // node-2 is still silent, so after an election timeout the leader would step down instead.
    test.until_logged("node-0", "before the end to=node-2");
    test.resume("node-2");
    test.until_logged("node-0", "leadership was handed over to node-2");
}
