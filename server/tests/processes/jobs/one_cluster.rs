//! The mistakes that could make a second cluster: "Two clusters at one address" in `docs/node-reference.md`.

use std::fs;

use crate::fixture::{TestCluster, copy_dir, problem, put_once, stderr, stdout, until};

const IDS: [&str; 3] = ["node-0", "node-1", "node-2"];

/// Starts a node with this directory, its own URL, and only these further flags.
fn start(test: &TestCluster, id: &str, data: &str, flags: &[&str]) {
    start_at(test, id, &[&["--id", id, "--data", data], flags].concat());
}

/// Starts any node at the URL of the node `id`.
fn start_at(test: &TestCluster, id: &str, flags: &[&str]) {
    let mut node = test.command(&["node", "--advertise-url", test.url(id).as_str()]);
    test.spawn_command(id, node.args(flags).arg("--peer-secret-file").arg(test.dir().join("secret")));
}

/// Founds a cluster of three in the directories `PREFIX-node-0` and so on, and returns its identity.
fn found(test: &TestCluster, prefix: &str) -> String {
    IDS.iter().for_each(|id| start(test, id, &format!("{prefix}-{id}"), &["--peers", &test.peers(3)]));
    let [first, others @ ..] = IDS.map(|id| {
        until("the identity on disk", || test.path(&format!("{prefix}-{id}/identity.json")).exists());
        test.status(id).identity.expect("an identity")
    });
    assert!(others.iter().all(|other| *other == first), "{first} {others:?}");
    first
}

/// A running cluster of three with a backup, and a port for a fourth node.
fn backed_up() -> TestCluster {
    let test = TestCluster::unstarted(4);
    found(&test, "old");
    test.put("city", "Oslo");
    test.done(&["backup", "kv.backup", "--url", test.url("node-0").as_str(), "--timeout", "60"]);
    test
}

/// Recovers into a directory with the name of the node, and starts it.
fn recover(test: &TestCluster, id: &str, flags: &[&str]) {
    test.done(&["recover", "kv.backup", "--data", id, "--id", id]);
    start(test, id, id, flags);
}

#[track_caller]
fn assert_held(test: &TestCluster, id: &str, cause: &str) {
    test.until(id, cause, |status| status.conflict.as_ref().is_some_and(|it| it.contains(cause)));
    test.until_logged(id, cause);
    for reply in [test.ask(id, &put_once("k", "v").posted()), test.fetch(id, "/v1/kv/city")] {
        let problem = problem(&reply);
        assert!(problem["outcome"] == "not_applied" && problem.to_string().contains(cause), "{problem}");
    }
    assert_eq!(test.fetch(id, "/readyz").status, 503);
}

#[track_caller]
fn assert_serves(test: &TestCluster, id: &str) {
    until("a write", || test.try_ask(id, &put_once("k", "v")).is_ok_and(|it| it.status.is_success()));
}

#[track_caller]
fn assert_replaced(test: &TestCluster, id: &str) {
    assert!(!test.until_ended(id).success() && test.log(id).contains("has replaced this one"));
    fs::remove_file(test.log_file(id)).expect("a log");
}

#[test]
fn of_nodes_that_were_each_recovered_only_one_that_is_joined_serves() {
    let test = backed_up();
    test.kill_together(&IDS);
    IDS.iter().for_each(|id| recover(&test, id, &["--peers", &test.peers(3)]));
    IDS.iter().for_each(|id| assert_held(&test, id, "on one machine only"));
    test.kill("node-2");
    start(&test, "node-2", "empty", &["--join", test.url("node-0").as_str()]);
    assert_serves(&test, "node-2");
    assert_held(&test, "node-1", "belongs to another cluster");
}

#[test]
fn a_recovered_node_that_is_told_to_join_serves_nobody() {
    let test = backed_up();
    test.kill_together(&IDS);
    let first = test.url("node-0");
    recover(&test, "node-1", &["--join", first.as_str()]);
    assert_held(&test, "node-1", "leave out --join");
    // All pods of a StatefulSet have the same flags.
    recover(&test, "node-0", &["--join", first.as_str()]);
    assert!(!test.until_ended("node-1").success() && test.log("node-1").contains("cannot join"));
    assert_serves(&test, "node-0");
}

#[test]
fn one_recovered_node_never_takes_over_from_a_cluster_that_it_has_seen_working() {
    let test = backed_up();
    recover(&test, "node-3", &["--peers", &test.peers(4)]);
    assert_held(&test, "node-3", "belongs to another cluster");
    test.kill("node-2");
    assert_serves(&test, "node-0");
    recover(&test, "node-2", &["--peers", &test.peers(3)]);
    assert_held(&test, "node-2", "belongs to another cluster");
    let record = test.path("node-2/identity.json");
    until("a record", || fs::read_to_string(&record).is_ok_and(|it| it.contains(r#""yielded_to": ""#)));
    test.kill_together(&IDS);
    start(&test, "node-2", "node-2", &[]);
    assert_held(&test, "node-2", "belongs to another cluster");
    IDS[..2].iter().for_each(|id| start(&test, id, &format!("old-{id}"), &[]));
    assert_serves(&test, "node-1");
}

#[test]
fn a_recovered_node_that_has_served_elsewhere_replaces_the_old_cluster_only_by_a_new_recovery() {
    let test = backed_up();
    test.done(&["recover", "kv.backup", "--data", "node-2", "--id", "node-2"]);
    start_at(&test, "node-3", &["--id", "node-2", "--data", "node-2"]);
    let record = test.path("node-2/identity.json");
    until("a record", || fs::read_to_string(&record).is_ok_and(|it| it.contains(r#""identity": ""#)));
    test.kill_together(&["node-2", "node-3"]);
    assert_serves(&test, "node-0");
    start(&test, "node-2", "node-2", &[]);
    assert_held(&test, "node-2", "belongs to another cluster");
    assert_serves(&test, "node-1");

    until("a record", || fs::read_to_string(&record).is_ok_and(|it| it.contains(r#""yielded_to": ""#)));
    test.kill_together(&IDS);
    test.done(&["recover", "node-2", "--data", "again", "--id", "node-2"]);
    start(&test, "node-2", "again", &[]);
    assert_serves(&test, "node-2");
    start(&test, "node-0", "old-node-0", &[]);
    assert_replaced(&test, "node-0");
    assert_serves(&test, "node-2");
    test.kill("node-2");
    start(&test, "node-0", "old-node-0", &[]);
    assert_replaced(&test, "node-0");

    fs::remove_file(test.path("old-node-0/identity.json")).expect("the way back");
    IDS[..2].iter().for_each(|id| start(&test, id, &format!("old-{id}"), &[]));
    assert_serves(&test, "node-0");
}

#[test]
fn a_working_cluster_ends_only_when_its_successor_has_grown_into_its_addresses() {
    let test = backed_up();
    recover(&test, "node-3", &[]);
    assert_serves(&test, "node-3");
    assert_serves(&test, "node-0");
    test.kill("node-2");
    start(&test, "node-2", "empty", &["--join", test.url("node-3").as_str()]);
    IDS[..2].iter().for_each(|id| assert_replaced(&test, id));
    assert_serves(&test, "node-2");
}

#[test]
fn a_second_founding_has_another_identity_and_outlasts_a_node_of_the_first() {
    let test = TestCluster::unstarted(3);
    let first = found(&test, "old");
    // With this longer log, the old node would take the new ones for old copies, or win their votes.
    test.put_many("k", 10);
    test.kill_together(&IDS);
    assert_ne!(found(&test, "new"), first);
    test.kill("node-2");
    start(&test, "node-2", "old-node-2", &[]);
    assert_held(&test, "node-2", "belongs to another cluster");
    assert_serves(&test, "node-0");
    assert_eq!(test.status("node-0").cluster, test.status("node-2").cluster);
    let status = test.run(&["status", "--url", &format!("{},{}", test.url("node-0"), test.url("node-2"))]);
    assert!(status.status.success() && !stdout(&status).contains(": healthy"), "{status:?}");
}

#[test]
fn a_second_founding_outlasts_a_node_that_has_no_identity() {
    let test = TestCluster::unstarted(3);
    found(&test, "old");
    // Each leader remembers what its followers have acknowledged.
    test.done(&["transfer", "node-2", "--url", test.url("node-0").as_str(), "--timeout", "60"]);
    test.put_many("k", 10);
    test.kill_together(&IDS);
    fs::remove_file(test.path("old-node-2/identity.json")).expect("the node has stored an identity");
    found(&test, "new");
    let status = || stdout(&test.run(&["status", "--url", test.url("node-0").as_str()]));
    until("all nodes have met", || status().contains(": healthy"));
    test.kill_together(&IDS);

    start(&test, "node-2", "old-node-2", &[]);
    test.until("node-2", "its log", |status| status.loading.is_none());
    IDS[..2].iter().for_each(|id| start(&test, id, &format!("new-{id}"), &[]));
    test.until_logged("node-2", "another founding");
    IDS[..2].iter().for_each(|id| assert_serves(&test, id));
    let stray = test.status("node-2");
    assert_eq!((stray.leader, stray.identity), (None, None));
    until("the fault in the status", || status().contains("another cluster of the same name"));
}

#[test]
fn a_copy_that_is_told_to_join_its_original_ends() {
    let test = TestCluster::unstarted(2);
    start(&test, "node-0", "original", &["--peers", &test.peers(1)]);
    assert_serves(&test, "node-0");
    test.pause("node-0");
    copy_dir(&test.path("original"), &test.path("copy"));
    test.resume("node-0");
    start_at(&test, "node-1", &["--id", "node-0", "--data", "copy", "--join", test.url("node-0").as_str()]);
    assert!(!test.until_ended("node-1").success() && test.log("node-1").contains("cannot join"));
    assert_serves(&test, "node-0");
}

#[test]
fn an_unfinished_recovery_is_named_whatever_the_flags() {
    let test = TestCluster::unstarted(2);
    test.done(&["secret", "secret"]);
    fs::create_dir(test.path("half")).expect("a directory");
    fs::write(test.path("half/RECOVERING"), "").expect("what a killed recovery leaves");
    let (own, other, peers) = (test.url("node-0"), test.url("node-1"), test.peers(2));
    for flags in [
        &[][..],
        &["--advertise-url", own.as_str()],
        &["--peers", &peers],
        &["--peers", &peers, "--join", other.as_str()],
    ] {
        let node = ["node", "--id", "node-0", "--data", "half", "--peer-secret-file", "secret"];
        let said = stderr(&test.run(&[&node, flags].concat()));
        assert!(said.contains("`mini-raft recover` has not finished") && !said.contains("--peers"), "{said}");
    }
}
