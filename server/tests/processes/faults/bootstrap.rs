//! How nodes with empty disks begin, and what can be rescued when most disks are lost.

use std::fs::File;
use std::process::Output;

use mini_raft_node::client::view::LostMajority;
use serde_json::Value;

use crate::fixture::{BlockOn, TestCluster, stdout, until};

/// Starts a node with a new process log. Its `--peers` are the first `listed` nodes.
fn start(test: &TestCluster, id: &str, listed: usize, flags: &[&str]) {
    File::create(test.log_file(id)).expect("a log");
    test.spawn_with(id, &[&["--peers", &test.peers(listed)], flags].concat());
}

fn run(test: &TestCluster, id: &str, args: &[&str]) -> Output {
    test.run(&[args, &["--url", test.url(id).as_str(), "--timeout", "60"]].concat())
}

/// Waits until a node has decided how it begins, and returns its voters.
fn voters(test: &TestCluster, id: &str) -> Vec<String> {
    test.until(id, "the end of the bootstrap", |status| status.loading.is_none()).voters
}

/// Waits until `status` at the URLs of these nodes gives this advice.
fn until_advised(test: &TestCluster, ids: &[&str], expected: LostMajority) {
    let urls: Vec<String> = ids.iter().map(|id| test.url(id).to_string()).collect();
    until(&format!("the advice for {expected:?}"), || {
        let status = test.run(&["status", "--url", &urls.join(",")]);
        let words: Vec<String> = stdout(&status).split_whitespace().map(str::to_owned).collect();
        words.join(" ").contains(&expected.advice())
    });
}

/// Makes node-0 a cluster of one with a key, and ends it.
fn write_alone(test: &TestCluster) {
    start(test, "node-0", 1, &[]);
    test.put("city", "Oslo");
    test.kill("node-0");
}

#[test]
fn new_nodes_beside_a_log_wait_to_be_added_whatever_their_flags() {
    for flags in [&[][..], &["--new-cluster"]] {
        let test = TestCluster::unstarted(3);
        write_alone(&test);
        start(&test, "node-0", 3, flags);
        test.leader_of(&test.ids()[..1]);
        ["node-1", "node-2"].iter().for_each(|id| start(&test, id, 3, flags));
        for id in ["node-1", "node-2"] {
            assert_eq!(voters(&test, id), [""; 0], "{id} with {flags:?}");
            test.until_logged(id, &format!("members --add {id}"));
        }
        let added = run(&test, "node-0", &["members", "--add", "node-1", "--add", "node-2"]);
        assert!(added.status.success(), "{added:?}");
        assert_eq!(test.leader().voters, test.ids());
        test.all_equal();
        assert_eq!(test.get("city").as_deref(), Some("Oslo"), "{flags:?}");
    }
}

/// Each of the four new nodes has answers from a majority of the others.
#[test]
fn new_nodes_wait_for_the_one_peer_that_is_down() {
    let test = TestCluster::unstarted(5);
    write_alone(&test);
    let new = &test.ids()[1..];
    new.iter().for_each(|id| start(&test, id, 5, &[]));
    for id in new {
        test.until_logged(id, "start node-0. ");
    }
    start(&test, "node-0", 5, &[]);
    for id in new {
        assert_eq!(voters(&test, id), [""; 0], "{id}");
    }
    test.leader_of(&test.ids()[..1]);
    let read = run(&test, "node-0", &["get", "city"]);
    assert_eq!(read.stdout, b"Oslo", "{read:?}");
}

#[test]
fn a_peer_that_runs_but_keeps_its_status_secret_prevents_a_new_cluster() {
    let test = TestCluster::unstarted(3);
    write_alone(&test);
    test.done(&["secret", "token"]);
    let with_token = ["--client-token-file", "token"];
    start(&test, "node-0", 3, &with_token);
    test.until_logged("node-0", "listening");
    start(&test, "node-1", 3, &["--new-cluster"]);
    start(&test, "node-2", 3, &with_token);
    test.until_logged("node-1", "the same --client-token-file");
    test.until_logged("node-2", "members --add node-2");
    assert!(test.try_status("node-1").is_err(), "it has not begun");
}

/// Compose and Kubernetes start their nodes like this.
#[test]
fn nodes_without_flags_found_a_cluster_when_all_run() {
    let test = TestCluster::unstarted(5);
    test.ids().iter().for_each(|id| start(&test, id, 5, &[]));
    test.put("city", "Oslo");
    for id in test.ids() {
        assert_eq!(test.until(&id, "readiness", |status| status.ready).voters, test.ids(), "{id}");
    }
}

#[test]
fn a_voter_that_starts_late_takes_the_voters_of_the_cluster_and_not_its_peers() {
    let test = TestCluster::unstarted(5);
    ["node-0", "node-1"].iter().for_each(|id| start(&test, id, 3, &["--new-cluster"]));
    test.put("city", "Oslo");
    start(&test, "node-2", 5, &[]);
    assert_eq!(voters(&test, "node-2"), test.ids()[..3]);
}

/// Two new nodes get each other's `--id`, and then empty directories. The third remembers their first disks.
#[test]
fn status_tells_a_new_cluster_that_can_elect_nobody_how_to_begin_again() {
    let test = TestCluster::unstarted(3);
    start(&test, "node-0", 3, &["--new-cluster"]);
    for (id, place) in [("node-1", "node-2"), ("node-2", "node-1")] {
        start(&test, id, 3, &["--new-cluster", "--listen", test.url(place).authority()]);
    }
    test.until_logged("node-0", "--id");
    until("two known disks", || {
        test.state("node-0")["peer_disks"].as_object().is_some_and(|disks| disks.len() == 2)
    });
    test.kill_together(&["node-1", "node-2"]);
    for id in ["node-1", "node-2"] {
        test.wipe(id);
        start(&test, id, 3, &["--new-cluster"]);
    }
    until_advised(&test, &["node-0"], LostMajority::NoData);

    test.kill_together(&test.ids());
    test.ids().iter().for_each(|id| test.wipe(id));
    test.ids().iter().for_each(|id| start(&test, id, 3, &["--new-cluster"]));
    test.put("city", "Oslo");
}

#[test]
fn voters_that_wait_to_join_are_lost_but_a_silent_url_leaves_that_unproven() {
    let test = TestCluster::unstarted(4);
    for id in ["node-0", "node-1", "node-2"] {
        start(&test, id, 3, &["--new-cluster"]);
    }
    test.until("node-0", "a committed entry", |status| status.commit_index > 0);
    test.kill_together(&["node-1", "node-2"]);
    test.until("node-0", "the loss of the leader", |status| status.leader.is_none());
    for id in ["node-1", "node-2"] {
        test.wipe(id);
        test.spawn_with(
            id,
            &["--advertise-url", test.url(id).as_str(), "--join", test.url("node-0").as_str()],
        );
    }
    until_advised(&test, &["node-0", "node-1", "node-2"], LostMajority::DataLeft);
    // For all that node-0 knows, node-3 became a voter while node-0 was down.
    until_advised(&test, &["node-0", "node-3"], LostMajority::Unproven);
}

#[test]
fn the_rescue_export_fails_or_says_what_it_lacks() {
    let test = TestCluster::start(3, &[]);
    let export = |test: &TestCluster, id: &str| {
        let output = run(test, id, &["list", "--consistency", "stale", "--format", "json"]);
        let keys = serde_json::from_slice::<Vec<Value>>(&output.stdout).ok().map(|keys| keys.len());
        (output.status.code(), keys, String::from_utf8_lossy(&output.stderr).into_owned())
    };
    test.put("early", "v");
    test.all_equal();
    let snapshot = test.client().snapshot(&test.url("node-0")).block_on().expect("a snapshot").index;
    test.put("late", "v");
    test.all_equal();
    test.until("node-0", "readiness", |status| status.ready);
    assert_eq!(export(&test, "node-0"), (Some(0), Some(2), String::new()));

    test.kill_together(&test.ids());
    // A crash may come before a node has noted its commit index.
    test.forget_commit_index("node-0");
    test.forget_commit_index("node-1");
    test.wipe("node-2");
    test.spawn("node-0");
    test.spawn("node-2");
    test.until("node-2", "word of the loss", |status| status.forgetful);
    let (code, keys, said) = export(&test, "node-2");
    assert!((code, keys) == (Some(3), None) && said.contains("lost its disk"), "{code:?} {keys:?} {said}");
    let read = run(&test, "node-2", &["get", "early", "--consistency", "stale"]);
    assert_eq!(read.status.code(), Some(3), "it must not say that there is no such key: {read:?}");

    let (code, keys, said) = export(&test, "node-0");
    assert_eq!((code, keys), (Some(0), Some(1)), "{said}");
    assert!(said.contains(&format!("has not applied entries {} to", snapshot + 1)), "{said}");
    for (key, code) in [("early", 0), ("late", 3)] {
        let read = run(&test, "node-0", &["get", key, "--consistency", "stale"]);
        assert_eq!(read.status.code(), Some(code), "{read:?}");
    }

    test.kill("node-0");
    test.spawn("node-1");
    test.until("node-1", "a log", |status| status.last_index > 0);
    let (code, keys, said) = export(&test, "node-1");
    assert!((code, keys) == (Some(3), None) && said.contains("entries 1 to"), "{code:?} {keys:?} {said}");
}
