//! Settings and lists that change at one node after the other.

use std::time::Duration;

use mini_raft_harness::chaos::nemesis::PartitionShape;
use mini_raft_node::client::ApiRequest;
use mini_raft_node::storage::{KnownAddresses, RealFiles, Remembered};

use crate::fixture::{STEADY, TestCluster, let_pass, put_once, until};

const LEASES: [&str; 3] = ["--enable-chaos", "--lease-reads-drift-percent", "10"];

fn remembered(test: &TestCluster, id: &str) -> Remembered {
    Remembered::read(&RealFiles::at(&test.data(id))).expect("a directory")
}

/// A cluster whose nodes have stored its identity.
fn founded(nodes: u16) -> TestCluster {
    let test = TestCluster::start(nodes, &[STEADY]);
    until("the identity", || test.ids().iter().all(|id| remembered(&test, id).lineage.identity.is_some()));
    test
}

#[test]
fn a_leader_with_a_longer_timeout_than_its_followers_reads_no_old_value() {
    let test = TestCluster::start(3, &LEASES);
    test.restart_with("node-0", &[&LEASES[..], &["--election-timeout-ms", "20000,21000"]].concat());
    test.make_leader("node-0");
    test.put("city", "old");
    test.partition(PartitionShape::Halves, &test.ids());
    until("a write at a new leader", || {
        let leader = test.leader_of(&test.others("node-0")).id;
        test.try_ask(&leader, &put_once("city", "new")).is_ok_and(|reply| reply.status.is_success())
    });
    let read = test.fetch("node-0", "/v1/kv/city");
    assert!(!read.status.is_success(), "{read:?}");
}

#[test]
fn a_leader_whose_followers_have_promised_enough_reads_without_them() {
    let test = TestCluster::start(3, &[&LEASES[..], &["--election-timeout-ms", "2000,3000"]].concat());
    test.put("city", "Oslo");
    until("a read by the lease", || {
        let leader = test.leader().id;
        // The first replies came before the promises, and have suspended the lease for one timeout.
        let_pass(Duration::from_secs(3));
        let cut =
            test.partition(PartitionShape::Halves, &[vec![leader.clone()], test.others(&leader)].concat());
        let read = test.try_ask(&leader, &ApiRequest::get("/v1/kv/city".to_owned()));
        test.heal(&cut);
        read.is_ok_and(|reply| reply.status.is_success())
    });
}

#[test]
fn each_node_is_back_after_a_list_that_moves_no_member() {
    let test = founded(5);
    test.kill("node-4");
    let members = test.others("node-4");
    until("a removal", || {
        test.run(&["members", "--remove", "node-4"]);
        test.leader_of(&members).voters == members
    });
    let spare = TestCluster::unstarted(1);
    let with_successor = format!("{},node-4={}", test.peers(4), spare.url("node-0"));
    let with_names = with_successor.replace("127.0.0.1", "localhost");
    for (list, ids) in [(test.peers(3), &members[..3]), (with_successor, &members), (with_names, &members)] {
        for id in ids {
            test.kill(id);
            test.spawn_with(id, &[STEADY, "--peers", &list, "--listen", test.url(id).authority()]);
            test.leader_of(&members);
            assert!(test.status(id).peers.iter().any(|peer| peer.id == "node-3"));
            test.put("city", id);
        }
    }
}

/// The longer list replaces an address only at node-2, which still has a mistyped one.
#[test]
fn a_longer_list_takes_no_node_from_the_serving_ones_and_heals() {
    let (test, spare) = (founded(3), TestCluster::unstarted(1));
    let mistyped = test.peers(3).replace(test.url("node-0").as_str(), spare.url("node-0").as_str());
    test.kill_together(&test.ids());
    for id in test.ids() {
        test.spawn_with(&id, &[STEADY, "--peers", &mistyped, "--listen", test.url(&id).authority()]);
    }
    test.leader_of(&test.others("node-0"));
    let longer = format!("{},node-3={}", test.peers(3), spare.url("node-0"));
    for id in ["node-1", "node-2"] {
        until("a confirmed branch", || remembered(&test, id).addresses.before_branch.is_none());
    }
    for id in ["node-0", "node-1"] {
        test.kill(id);
        test.spawn_with(id, &[STEADY]);
    }
    let branch = test.leader_of(&test.others("node-2")).branch.unwrap_or_default();
    until("a stored branch", || {
        let is_stored = |it: KnownAddresses| it.before_branch.is_none() && it.branch == branch;
        test.others("node-2").iter().all(|id| is_stored(remembered(&test, id).addresses))
    });
    for id in ["node-2", "node-0"] {
        test.kill(id);
        test.spawn_with(id, &[STEADY, "--peers", &longer]);
    }
    test.put("city", "Oslo");
    test.restart_with("node-1", &[STEADY, "--peers", &longer]);
}
