//! Links that are cut between running processes.

use std::time::Duration;

use mini_raft_harness::chaos::nemesis::{ChaosFault, PartitionShape};
use mini_raft_node::client::{ApiRequest, NodeStatus};

use crate::fixture::{BlockOn, STEADY, TestCluster, eventually, let_pass, problem, put_once};

/// Duration of a fault: long enough for several election timeouts of every node.
const HELD: Duration = Duration::from_secs(6);

/// Returns a cluster, its leader, and the ids of all nodes, beginning with the leader's.
fn cluster() -> (TestCluster, NodeStatus, Vec<String>) {
    let test = TestCluster::start(5, &[STEADY, "--enable-chaos"]);
    let leader = test.leader();
    let mut order = test.others(&leader.id);
    order.insert(0, leader.id.clone());
    (test, leader, order)
}

/// Heals the links. Checks that all nodes follow one leader, that a write succeeds, and that all nodes have the same
/// state.
fn heal(test: &TestCluster, fault: &ChaosFault) -> NodeStatus {
    test.heal(fault);
    let leader = test.leader();
    test.put("after", "healing");
    test.all_equal();
    leader
}

/// A leader with a minority steps down, and answers 503, which says that the write was not done. The other nodes go on
/// without it. When it comes back, it does not disturb them.
#[test]
fn a_leader_cut_off_with_a_minority_refuses_and_the_others_go_on() {
    let (test, leader, order) = cluster();
    test.until(&order[1], "an applied entry", |status| status.last_applied > 0);
    let fault = test.partition(PartitionShape::Halves, &order);
    let (few, many) = order.split_at(2);
    let next = test.leader_of(many);
    assert!(next.term > leader.term);
    for id in few {
        let refusal = eventually("a refusal of the minority", || {
            let reply = test.try_ask(id, &put_once("lost", "x").posted()).ok()?;
            (reply.status == 503).then_some(reply)
        });
        assert_eq!(problem(&refusal)["outcome"], "not_applied");
        // A follower may forward reads to the old leader until it notices that it hears from nobody.
        eventually("a refused read: there is no majority", || {
            let read = test.try_ask(id, &ApiRequest::get("/v1/kv/any".to_owned())).ok()?;
            assert!(!read.status.is_success(), "no read without a majority: {read:?}");
            read.status.is_server_error().then_some(())
        });
        let stale = ApiRequest::get("/v1/kv/any?consistency=stale".to_owned());
        assert_eq!(test.ask(id, &stale).status, 404, "stale reads go on");
    }
    let written = test.ask(&next.id, &put_once("kept", "y"));
    assert_eq!(written.status, 201);
    let after = heal(&test, &fault);
    assert_eq!((after.id, after.term), (next.id, next.term), "who comes back deposes nobody");
    assert_eq!(test.get("kept").as_deref(), Some("y"));
}

/// PreVote: a node that hears from nobody asks for votes in vain, and does not raise its term (thesis 9.6).
#[test]
fn a_minority_that_is_cut_off_raises_no_term() {
    let (test, leader, mut order) = cluster();
    order.rotate_left(1);
    let fault = test.partition(PartitionShape::Halves, &order);
    for id in &order[..2] {
        test.until(id, "a node that knows no leader", |status| status.leader.is_none());
    }
    let_pass(HELD);
    for id in &order[..2] {
        assert_eq!(test.status(id).term, leader.term, "{id}");
    }
    let after = heal(&test, &fault);
    assert_eq!((after.id, after.term), (leader.id, leader.term), "who comes back deposes nobody");
}

/// CheckQuorum: a leader that hears from nobody steps down, although all other nodes hear it (thesis 6.2).
#[test]
fn a_leader_that_hears_nobody_steps_down() {
    one_way(PartitionShape::Deaf);
}

/// The other nodes elect another leader, and the old one notices.
#[test]
fn a_leader_that_nobody_hears_is_replaced() {
    one_way(PartitionShape::Mute);
}

fn one_way(shape: PartitionShape) {
    let (test, leader, order) = cluster();
    let fault = test.partition(shape, &order);
    let next = test.leader_of(&order[1..]);
    assert_ne!(next.id, leader.id);
    test.until(&leader.id, "the old leader's end", |status| !status.is_leader());
    test.put("meanwhile", "x");
    heal(&test, &fault);
    assert_eq!(test.get("meanwhile").as_deref(), Some("x"));
}

#[test]
fn a_cluster_partitioned_into_a_ring_serves_and_keeps_its_terms() {
    goes_on(PartitionShape::Ring, 0);
}

/// The leader is the one that both sides hear.
#[test]
fn a_partition_with_a_bridge_node_serves_and_keeps_its_terms() {
    goes_on(PartitionShape::Bridge, 2);
}

/// The leader, at this position in the order, still hears a majority. So it stays the leader, although some nodes do not
/// hear it any more.
fn goes_on(shape: PartitionShape, position: usize) {
    let (test, leader, mut order) = cluster();
    order.swap(0, position);
    let fault = test.partition(shape, &order);
    for number in 0..20 {
        let reply = test.ask(&leader.id, &put_once(&format!("k{number}"), "x"));
        assert!(reply.status.is_success(), "{reply:?}");
    }
    let_pass(HELD);
    let status = test.status(&leader.id);
    assert!(status.is_leader() && status.term == leader.term, "{status:?}");
    let after = heal(&test, &fault);
    assert_eq!((after.id, after.term), (leader.id, leader.term), "who comes back deposes nobody");
}

/// Late messages only make everything slower.
#[test]
fn slow_links_delay_and_lose_nothing() {
    let (test, _, order) = cluster();
    for id in &order {
        let slow = ApiRequest::post("/v1/chaos/delay".to_owned(), &serde_json::json!({ "ms": 30 }));
        assert_eq!(test.ask(id, &slow).status, 204);
    }
    test.put_many("k", 10);
    test.all_equal();
    assert_eq!(test.client().list("k", 100, None).block_on().expect("a list").items.len(), 10);
}

/// In a storm of faults, the next one may strike before a node that was killed listens again.
#[test]
fn links_of_a_node_that_is_still_starting_are_cut_as_soon_as_it_listens() {
    let (test, leader, order) = cluster();
    test.kill(&leader.id);
    test.spawn(&leader.id);
    let fault = test.partition(PartitionShape::Deaf, &order);
    heal(&test, &fault);
}
