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
fn the_log_and_the_status_say_why_the_leader_uses_no_lease() {
    let leases = [&LEASES[..], &[STEADY]].concat();
    let test = TestCluster::start(3, &leases);
    let warnings = || test.json(&["status"])["warnings"].to_string();
    let read = "/v1/kv/city?consistency=lease&forward=true";
    test.put("city", "Oslo");
    test.restart_with("node-2", &[STEADY]);
    test.make_leader("node-0");
    let reason = "node-2 did not promise to wait 1500 ms";
    until("a warning about the follower", || warnings().contains(reason));
    assert_eq!(test.fetch("node-2", read).body, "Oslo", "a follower does not speak for its leader");
    assert_eq!(test.fetch("node-2", "/v1/kv/city?consistency=lease&forward=false").status, 307);

    test.make_leader("node-2");
    until("a warning about the leader", || warnings().contains("off at the leader node-2"));
    assert_eq!(test.fetch("node-0", read).status, 409);
    assert_eq!(test.log("node-0").matches(reason).count(), 1);

    test.restart_with("node-2", &leases);
    test.make_leader("node-0");
    until("no warning", || warnings() == "[]");
}

/// A library that hides as many milliseconds from the monotonic clock as the file `slept` has bytes.
#[cfg(target_os = "linux")]
const SLEEPING_CLOCK: &str = r#"
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    struct stat slept;
    int has_slept = clock == CLOCK_MONOTONIC && stat("slept", &slept) == 0;
    int result = syscall(SYS_clock_gettime, clock, time);
    if (has_slept) {
        long long ns = time->tv_sec * 1000000000LL + time->tv_nsec - slept.st_size * 1000000LL;
        time->tv_sec = ns / 1000000000;
        time->tv_nsec = ns % 1000000000;
    }
    return result;
}
"#;

#[cfg(target_os = "linux")]
#[test]
fn a_leader_whose_machine_has_slept_reads_no_old_value() {
    let leases = [&LEASES[..], &[STEADY]].concat();
    let test = TestCluster::start(3, &leases);
    std::fs::write(test.path("clock.c"), SLEEPING_CLOCK).expect("a file");
    let mut compiler = std::process::Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-o", "clock.so", "clock.c"]).current_dir(test.path(""));
    assert!(compiler.status().expect("Rust links with cc").success());
    test.kill("node-0");
    test.spawn_command("node-0", test.node_command("node-0", &leases).env("LD_PRELOAD", "./clock.so"));
    test.make_leader("node-0");
    test.put("city", "old");
    // The first replies came before the promises, and have suspended the lease for one timeout.
    let_pass(Duration::from_secs(3));
    test.partition(PartitionShape::Halves, &test.ids());

    test.pause("node-0");
    let paused_at = std::time::Instant::now();
    until("a write at a new leader", || {
        let leader = test.leader_of(&test.others("node-0")).id;
        test.try_ask(&leader, &put_once("city", "new")).is_ok_and(|reply| reply.status.is_success())
    });
    std::fs::write(test.path("slept"), vec![0; paused_at.elapsed().as_millis() as usize]).expect("a file");
    test.resume("node-0");
    let read = test.fetch("node-0", "/v1/kv/city");
    assert!(!read.status.is_success(), "{read:?}");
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

/// The longer list replaces an address only at node-3, which still has a mistyped one. If node-0 followed it because
/// they have the same list, the voters would be split two and two.
#[test]
fn a_longer_list_takes_no_node_from_the_serving_ones_and_heals() {
    let test = founded(4);
    let spare = TestCluster::unstarted(1);
    let mistyped = test.peers(4).replace(test.url("node-0").as_str(), spare.url("node-0").as_str());
    test.kill_together(&test.ids());
    for id in test.ids() {
        test.spawn_with(&id, &[STEADY, "--peers", &mistyped, "--listen", test.url(&id).authority()]);
    }
    test.leader_of(&test.others("node-0"));
    let longer = format!("{},node-4={}", test.peers(4), spare.url("node-0"));
    for id in test.others("node-0") {
        until("a confirmed branch", || remembered(&test, &id).addresses.before_branch.is_none());
    }
    let serving = test.others("node-3");
    for id in &serving {
        test.kill(id);
        test.spawn_with(id, &[STEADY]);
    }
    let branch = test.leader_of(&serving).branch.unwrap_or_default();
    until("a stored branch", || {
        let is_stored = |known: KnownAddresses| known.before_branch.is_none() && known.branch == branch;
        serving.iter().all(|id| is_stored(remembered(&test, id).addresses))
    });
    for id in ["node-3", "node-0"] {
        test.kill(id);
        test.spawn_with(id, &[STEADY, "--peers", &longer]);
        test.until(id, "its log", |status| status.loading.is_none());
    }
    test.leader();
    test.put("city", "Oslo");
    for id in ["node-1", "node-2"] {
        test.restart_with(id, &[STEADY, "--peers", &longer]);
    }
}

/// Two nodes move with a new list, and come back. Their book has node-2 at an address that it has never had.
#[test]
fn a_node_that_has_never_stopped_corrects_its_address_after_an_abandoned_move() {
    let test = founded(3);
    let away = TestCluster::unstarted(3);
    let movers = test.others("node-2");
    for place in [&away, &test] {
        test.kill_together(&movers);
        for id in &movers {
            test.spawn_with(
                id,
                &[STEADY, "--peers", &place.peers(3), "--advertise-url", place.url(id).as_str()],
            );
        }
        until("a book with the addresses of the list", || {
            movers.iter().all(|id| {
                let book = remembered(&test, id).addresses.book;
                let stored = book.nodes.values().map(|address| address.authority.as_str());
                stored.eq(place.nodes.iter().map(|node| node.url.authority()))
            })
        });
    }
    test.leader();
}
