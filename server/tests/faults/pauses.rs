//! Processes that are paused, and then go on as if nothing had happened.

use bytes::Bytes;
use mini_raft_harness::cluster::process::Signal;
use mini_raft_node::client::ApiRequest;
use mini_raft_node::client::kv::WriteCondition;

use super::harness::{TIMEOUT, TestCluster, eventually, put_once, without};

/// Number of reads that wait for a paused leader.
const READS: usize = 20;

/// A leader is paused while the others elect a new one, and does not know of that when it goes on. The reads that wait
/// for it were sent after the new leader had acknowledged a write. So they must not return the value from before.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_was_stopped_gives_no_stale_read_and_steps_down() {
    let mut test = TestCluster::start(5, &[]).await;
    for round in 0..3 {
        let old = test.leader().await;
        test.put("k", &format!("before {round}")).await;
        // These reads open connections before the leader is paused, and confirm its leadership.
        reads(&test, &old.id).await;
        test.cluster.signal(&old.id, Signal::Stop).expect("it stops");
        let others = without(&test.ids(), &old.id);
        let next = test.leader_of(&others).await;
        assert!(next.term > old.term);
        let after = format!("after {round}");
        let mut client = test.client();
        client.prefer(&test.url(&next.id));
        client.set("k", Bytes::from(after.clone()), &WriteCondition::Always).await.expect("it is written");
        let (http, url) = (test.http.clone(), test.url(&old.id));
        let waiting: Vec<_> = (0..READS)
            .map(|_| {
                let (http, url) = (http.clone(), url.clone());
                tokio::spawn(async move {
                    let request = ApiRequest::get("/v1/kv/k".to_owned());
                    http.ask(&url, &request, TIMEOUT).await
                })
            })
            .collect();
        // The requests must be under way when the leader goes on.
        tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        test.cluster.signal(&old.id, Signal::Continue).expect("it goes on");
        for read in waiting {
            let reply = read.await.expect("the task ends").expect("an answer");
            let fresh = reply.status.is_success() && reply.body == after.as_bytes();
            let refused = reply.status == 503 || reply.status == 504 || reply.status == 307;
            assert!(fresh || refused, "{reply:?}");
        }
        eventually("its new term", async || {
            let status = test.status(&old.id).await.ok()?;
            (status.role == "follower" && status.term >= next.term).then_some(())
        })
        .await;
        test.all_equal().await;
    }
}

/// The node that forwards the request learns of the new leader long before the request times out.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_forwarded_request_does_not_wait_for_a_leader_that_stopped_when_another_is_elected() {
    let mut test = TestCluster::start(3, &[]).await;
    let old = test.leader().await;
    let url = test.url(&without(&test.ids(), &old.id)[0]);
    test.cluster.signal(&old.id, Signal::Stop).expect("it stops");
    let (write, read) = (put_once("k", "v"), ApiRequest::get("/v1/kv/k?forward=true".to_owned()));
    let (written, read) =
        tokio::join!(test.http.ask(&url, &write, TIMEOUT), test.http.ask(&url, &read, TIMEOUT));
    test.cluster.signal(&old.id, Signal::Continue).expect("it goes on");
    for reply in [written.expect("an answer"), read.expect("an answer")] {
        assert!(!String::from_utf8_lossy(&reply.body).contains("\"timeout\""), "{reply:?}");
    }
}

async fn reads(test: &TestCluster, id: &str) {
    for _ in 0..READS {
        let reply = test.ask(id, &ApiRequest::get("/v1/kv/k".to_owned())).await.expect("an answer");
        assert!(reply.status.is_success(), "{reply:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_follower_that_stopped_the_cluster_goes_on_and_it_catches_up() {
    let mut test = TestCluster::start(5, &[]).await;
    let leader = test.leader().await;
    let stopped = without(&test.ids(), &leader.id)[0].clone();
    test.cluster.signal(&stopped, Signal::Stop).expect("it stops");
    for number in 0..50 {
        let request = put_once(&format!("k{number}"), "x");
        let reply = test.ask(&leader.id, &request).await.expect("an answer");
        assert_eq!(reply.status, 201, "{reply:?}");
    }
    test.cluster.signal(&stopped, Signal::Continue).expect("it goes on");
    test.all_equal().await;
    let after = test.leader().await;
    assert_eq!((after.id, after.term), (leader.id, leader.term), "who comes back deposes nobody");
}

/// Messages wait for the paused follower: first entries, then a snapshot that covers them. It takes them in that order.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_that_stopped_takes_the_entries_and_then_the_snapshot_that_waited_for_it() {
    let mut test = TestCluster::start(3, &["--snapshot-every", "20"]).await;
    let leader = test.leader().await;
    let stopped = without(&test.ids(), &leader.id)[0].clone();
    for round in 0..10 {
        test.cluster.signal(&stopped, Signal::Stop).expect("it stops");
        for number in 0..60 {
            let request = put_once(&format!("k{round}-{number}"), "x");
            let reply = test.ask(&leader.id, &request).await.expect("an answer");
            assert_eq!(reply.status, 201, "{reply:?}");
        }
        test.cluster.signal(&stopped, Signal::Continue).expect("it goes on");
        test.all_equal().await;
        assert!(test.cluster.runs(&stopped));
    }
}

/// The heartbeats that arrived during the pause are still unread. The follower reads them before it asks for votes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_that_stopped_does_not_take_that_for_a_silence_of_its_leader() {
    let mut test = TestCluster::start(3, &["--election-timeout-ms", "2000,3000"]).await;
    let leader = test.leader().await;
    let stopped = without(&test.ids(), &leader.id)[0].clone();
    let campaigns = |test: &TestCluster| test.log(&stopped).matches("pre-candidate").count();
    let before = campaigns(&test);
    test.cluster.signal(&stopped, Signal::Stop).expect("it stops");
    tokio::time::sleep(std::time::Duration::from_secs(4)).await;
    test.cluster.signal(&stopped, Signal::Continue).expect("it goes on");
    test.put("k", "v").await;
    test.all_equal().await;
    assert_eq!(campaigns(&test), before, "it asked for votes");
}
