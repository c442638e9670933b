//! SIGTERM: the node hands leadership over, answers the requests that are under way, and exits with code 0.

use std::io::Write;
use std::sync::Arc;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use rustix::process::{Pid, Signal, kill_process};

use mini_raft_harness::cluster::process;
use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::{ApiRequest, Http};

use super::harness::{TIMEOUT, TestCluster, eventually, problem, put_once, without};
use super::raw;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_told_to_end_hands_over_and_answers_and_exits_0() {
    let mut test = TestCluster::start(5, &[]).await;
    // The leader must be a child of this test, so that the test can see how it ends.
    let id = test.leader().await.id;
    test.cluster.kill(&id).await.expect("it ends");
    test.restart_by_hand(&id, &[]).await;
    test.client().transfer(Some(&id)).await.expect("it leads");
    let leader = test.leader().await;
    assert_eq!(leader.id, id);

    let written = Arc::new(Mutex::new(Vec::new()));
    let stop = Arc::new(AtomicBool::new(false));
    let writers: Vec<_> = (0..8)
        .map(|writer| {
            let (http, url) = (test.http.clone(), test.url(&id));
            let (written, stop) = (written.clone(), stop.clone());
            tokio::spawn(async move {
                for number in 0.. {
                    if stop.load(Ordering::Relaxed) {
                        return;
                    }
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
    eventually("some writes", async || (written.lock().expect("no writer fails").len() > 50).then_some(()))
        .await;
    let pid = i32::try_from(test.pid_by_hand(&id)).ok().and_then(Pid::from_raw).expect("a pid");
    kill_process(pid, Signal::TERM).expect("it can be told");
    let status = eventually("its end", async || test.ended_by_hand(&id)).await;
    assert_eq!(status.code(), Some(0));
    let next = test.leader_of(&without(&test.ids(), &id)).await;
    assert_eq!(next.term, leader.term + 1, "leadership was handed over: no election went before");
    stop.store(true, Ordering::Relaxed);
    for writer in writers {
        writer.await.expect("no writer fails");
    }
    let written = written.lock().expect("no writer fails").clone();
    for key in &written {
        assert_eq!(test.get(key).await.as_ref(), Some(key), "what was acknowledged is there");
    }
}

/// A client has asked for a certain next leader, but another node takes over because this one ends. The client is told
/// before this node is gone.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_transfer_that_is_overtaken_by_the_end_of_the_leader_is_told_of_it() {
    let mut test = TestCluster::start(3, &[]).await;
    let leader = test.leader().await;
    let wanted = without(&test.ids(), &leader.id)[0].clone();
    test.cluster.signal(&wanted, process::Signal::Stop).expect("it stops");
    let (http, url) = (test.http.clone(), test.url(&leader.id));
    let transfer = ApiRequest::post("/v1/transfer".to_owned(), &serde_json::json!({ "to": &wanted }));
    let asked = tokio::spawn(async move { http.ask(&url, &transfer, TIMEOUT).await });
    eventually("the transfer", async || {
        let reply = test.ask(&leader.id, &put_once("k", "v")).await.ok()?;
        (reply.status == 503 && problem(&reply)["code"] == "transferring").then_some(())
    })
    .await;
    test.cluster.signal(&leader.id, process::Signal::Terminate).expect("it can be told");
    let reply = asked.await.expect("no panic").expect("an answer");
    assert_eq!((reply.status.as_u16(), &problem(&reply)["code"]), (409, &"transfer_failed".into()));
    test.cluster.signal(&wanted, process::Signal::Continue).expect("it goes on");
    test.leader_of(&without(&test.ids(), &leader.id)).await;
}

/// Streams without an end would keep the node from ending. So each one gets a message about the end, or is closed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_told_to_end_ends_its_streams_and_hands_over() {
    let mut test = TestCluster::start(3, &[]).await;
    let leader = test.leader().await;
    let url = test.url(&leader.id);
    let mut feed = FeedSubscription::open(&Http::new(), &url, None).await.expect("a feed");
    let mut watch = raw::connect(&url);
    let request = format!("GET /v1/watch HTTP/1.1\r\nHost: {}\r\n\r\n", url.authority());
    watch.write_all(request.as_bytes()).expect("it is sent");
    assert_eq!(raw::status(&mut watch), 200);
    let mut idle = raw::connect(&url);
    test.cluster.signal(&leader.id, process::Signal::Terminate).expect("it can be told");
    while feed.next().await.expect("it says that it ends, and does not break off") != FeedItem::End {}
    raw::until_closed(&mut watch);
    raw::until_closed(&mut idle);
    let id = leader.id.clone();
    eventually("its end", async || (!test.cluster.runs(&id)).then_some(())).await;
    let next = test.leader_of(&without(&test.ids(), &leader.id)).await;
    assert_eq!(next.term, leader.term + 1, "leadership was handed over: no election went before");
}
