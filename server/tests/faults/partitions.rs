//! Links that are cut between running processes.

use std::time::Duration;

use mini_raft_harness::chaos::nemesis::{ChaosFault, PartitionShape};
use mini_raft_node::client::{ApiRequest, NodeStatus};

use super::harness::{TestCluster, eventually, problem, put_once, without};

/// Duration of a fault: long enough for several elections, if there were any.
const HELD: Duration = Duration::from_secs(3);

/// Returns a cluster, its leader, and the ids of all nodes, beginning with the leader's.
async fn cluster() -> (TestCluster, NodeStatus, Vec<String>) {
    let test = TestCluster::start(5, &["--enable-chaos"]).await;
    let leader = test.leader().await;
    let mut order = without(&test.ids(), &leader.id);
    order.insert(0, leader.id.clone());
    (test, leader, order)
}

/// Heals the links. Checks that all nodes follow one leader, that a write succeeds, and that all nodes have the same
/// state.
async fn heal(test: &mut TestCluster, fault: &ChaosFault) -> NodeStatus {
    let http = test.http.clone();
    fault.undo(&mut test.cluster, &http).await.expect("links heal");
    let leader = test.leader().await;
    test.put("after", "healing").await;
    test.all_equal().await;
    leader
}

/// A leader with a minority steps down, and answers 503, which says that the write was not done. The other nodes go on
/// without it. When it comes back, it does not disturb them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_cut_off_with_a_minority_refuses_and_the_others_go_on() {
    let (mut test, leader, order) = cluster().await;
    let fault = ChaosFault::partition(PartitionShape::Halves, &order, HELD);
    let http = test.http.clone();
    fault.strike(&mut test.cluster, &http).await.expect("links are cut");
    let (few, many) = order.split_at(2);
    let next = test.leader_of(many).await;
    assert!(next.term > leader.term);
    for id in few {
        let refusal = eventually("a refusal of the minority", async || {
            let reply = test.ask(id, &put_once("lost", "x")).await.ok()?;
            (reply.status == 503).then_some(reply)
        })
        .await;
        assert_eq!(problem(&refusal)["outcome"], "not_applied");
        // A follower may redirect readers to the old leader until it notices that it hears from nobody.
        eventually("a refused read: there is no majority", async || {
            let read = test.ask(id, &ApiRequest::get("/v1/kv/any".to_owned())).await.ok()?;
            assert!(!read.status.is_success(), "no read without a majority: {read:?}");
            read.status.is_server_error().then_some(())
        })
        .await;
        let stale = ApiRequest::get("/v1/kv/any?consistency=stale".to_owned());
        assert_eq!(test.ask(id, &stale).await.expect("an answer").status, 404, "stale reads go on");
    }
    let written = test.ask(&next.id, &put_once("kept", "y")).await.expect("an answer");
    assert_eq!(written.status, 201);
    let after = heal(&mut test, &fault).await;
    assert_eq!((after.id, after.term), (next.id, next.term), "who comes back deposes nobody");
    assert_eq!(test.get("kept").await.as_deref(), Some("y"));
}

/// PreVote: a node that hears from nobody asks for votes in vain, and does not raise its term (thesis 9.6).
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_minority_that_is_cut_off_raises_no_term() {
    let (mut test, leader, mut order) = cluster().await;
    order.rotate_left(1);
    let fault = ChaosFault::partition(PartitionShape::Halves, &order, HELD);
    let http = test.http.clone();
    fault.strike(&mut test.cluster, &http).await.expect("links are cut");
    for id in &order[..2] {
        eventually("a node that knows no leader", async || {
            test.status(id).await.ok()?.leader.is_none().then_some(())
        })
        .await;
    }
    tokio::time::sleep(fault.lasts).await;
    for id in &order[..2] {
        assert_eq!(test.status(id).await.expect("a status").term, leader.term, "{id}");
    }
    let after = heal(&mut test, &fault).await;
    assert_eq!((after.id, after.term), (leader.id, leader.term), "who comes back deposes nobody");
}

/// CheckQuorum: a leader that hears from nobody steps down, although all other nodes hear it (thesis 6.2).
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_hears_nobody_steps_down() {
    one_way(PartitionShape::Deaf).await;
}

/// The other nodes elect another leader, and the old one notices.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_nobody_hears_is_replaced() {
    one_way(PartitionShape::Mute).await;
}

async fn one_way(shape: PartitionShape) {
    let (mut test, leader, order) = cluster().await;
    let fault = ChaosFault::partition(shape, &order, HELD);
    let http = test.http.clone();
    fault.strike(&mut test.cluster, &http).await.expect("links are cut");
    let next = test.leader_of(&order[1..]).await;
    assert_ne!(next.id, leader.id);
    eventually("the old leader's end", async || {
        (!test.status(&leader.id).await.ok()?.is_leader()).then_some(())
    })
    .await;
    test.put("meanwhile", "x").await;
    heal(&mut test, &fault).await;
    assert_eq!(test.get("meanwhile").await.as_deref(), Some("x"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_ring_goes_on_and_keeps_its_terms() {
    goes_on(PartitionShape::Ring, 0).await;
}

/// The leader is the one that both sides hear.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_bridge_goes_on_and_keeps_its_terms() {
    goes_on(PartitionShape::Bridge, 2).await;
}

/// The leader, at this place in the order, still hears a majority. So it stays the leader, although some nodes do not
/// hear it any more.
async fn goes_on(shape: PartitionShape, place: usize) {
    let (mut test, leader, mut order) = cluster().await;
    order.swap(0, place);
    let fault = ChaosFault::partition(shape, &order, HELD);
    let http = test.http.clone();
    fault.strike(&mut test.cluster, &http).await.expect("links are cut");
    for number in 0..20 {
        let reply = test.ask(&leader.id, &put_once(&format!("k{number}"), "x")).await.expect("an answer");
        assert!(reply.status.is_success(), "{reply:?}");
    }
    tokio::time::sleep(fault.lasts).await;
    let status = test.status(&leader.id).await.expect("a status");
    assert!(status.is_leader() && status.term == leader.term, "{status:?}");
    let after = heal(&mut test, &fault).await;
    assert_eq!((after.id, after.term), (leader.id, leader.term), "who comes back deposes nobody");
}

/// Late messages only make everything slower.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_links_delay_and_lose_nothing() {
    let (test, _, order) = cluster().await;
    for id in &order {
        let slow = ApiRequest::post("/v1/chaos/delay".to_owned(), &serde_json::json!({ "ms": 30 }));
        assert_eq!(test.ask(id, &slow).await.expect("an answer").status, 204);
    }
    for number in 0..10 {
        test.put(&format!("k{number}"), "x").await;
    }
    test.all_equal().await;
    assert_eq!(test.client().list("k", 100, None).await.expect("a list").items.len(), 10);
}

/// In a storm of faults, the next one may strike before a node that was killed listens again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn links_of_a_node_that_is_still_starting_are_cut_as_soon_as_it_can_be_told() {
    let (mut test, leader, order) = cluster().await;
    test.cluster.kill(&leader.id).await.expect("it runs");
    test.cluster.spawn(&leader.id).expect("it starts");
    let (fault, http) = (ChaosFault::partition(PartitionShape::Deaf, &order, HELD), test.http.clone());
    fault.strike(&mut test.cluster, &http).await.expect("links are cut");
    heal(&mut test, &fault).await;
}
