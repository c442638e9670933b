//! `status` says healthy only of a cluster that survives the loss of any one node.

use mini_raft_node::client::ApiRequest;
use serde_json::json;

use super::disks::{inject, restart_with_faulty_disk};
use crate::fixture::{STEADY, TestCluster, put_once, stderr, stdout, until};

/// Waits until `status` with these arguments prints all these words.
#[track_caller]
pub(super) fn until_status(test: &TestCluster, args: &[&str], words: &[&str]) {
    until(&format!("a status with {words:?}"), || {
        let text = stdout(&test.run(&[&["status"], args].concat()));
        eprint!("{text}");
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        words.iter().all(|word| text.contains(word))
    });
}

#[test]
fn the_json_has_the_verdict_of_the_text() {
    let test = TestCluster::start(3, &[]);
    for (verdict, next_to_fail) in [("healthy", "node-2"), ("degraded", "node-1"), ("down", "node-0")] {
        until_status(&test, &[], &[&format!(": {verdict},")]);
        until(verdict, || test.json(&["status"])["health"] == verdict);
        test.kill(next_to_fail);
    }
}

#[test]
fn a_node_at_the_address_of_a_dead_one_does_not_pass_for_it() {
    let test = TestCluster::start(3, &[]);
    test.kill_together(&["node-1", "node-2"]);
    let url = test.url("node-2");
    test.spawn_with("node-1", &["--listen", url.authority()]);
    until_status(
        &test,
        &["--url", test.url("node-0").as_str()],
        &["node-2 unreachable", "node-1 answers in its place"],
    );
    let output = test.run(&["snapshot", "node-2", "--url", test.url("node-0").as_str()]);
    assert!(!output.status.success(), "the command has reached node-1: {output:?}");
    assert_eq!(test.json(&["status"])["healthy"], false);
}

#[test]
fn status_is_degraded_if_two_ready_followers_cannot_reach_each_other() {
    let test = TestCluster::start(3, &[STEADY, "--enable-chaos"]);
    test.make_leader("node-0");
    let link = json!({ "peers": ["node-2"], "direction": "out" });
    test.ask("node-1", &ApiRequest::post("/v1/chaos/cut".to_owned(), &link));
    until_status(&test, &[], &[": degraded,", "node-1 cannot reach node-2"]);
    until("a ready node", || test.fetch("node-1", "/readyz").status == 200);
    test.ask("node-1", &ApiRequest::post("/v1/chaos/heal".to_owned(), &link));
    until_status(&test, &[], &[": healthy,"]);

    let nobody = TestCluster::new(1);
    let mistyped = test.peers(3).replace(test.url("node-2").as_str(), nobody.url("node-0").as_str());
    test.kill("node-1");
    test.spawn_with("node-1", &[STEADY, "--peers", &mistyped]);
    until_status(&test, &[], &[": degraded,", "their --peers differ"]);
}

#[test]
fn a_follower_whose_disk_hangs_cannot_stand_in() {
    let test = TestCluster::start(3, &[STEADY]);
    let id = test.others(&test.leader().id).remove(0);
    restart_with_faulty_disk(&test, &id, &[STEADY]);
    inject(&test, r#"[{ "operation": "sync", "file": "log/", "delay_ms": 120000 }]"#);
    test.put("a", "1");
    until_status(&test, &[], &[": degraded,", &format!("{id} has not caught up")]);

    // It applies entries from its memory, until the leader's window is full.
    test.put_many("k", 50);
    test.put("a", "2");
    until("a node that is not ready", || test.fetch(&id, "/readyz").status == 503);
    let stale_get = |urls: &str| test.run(&["get", "a", "--consistency", "stale", "--url", urls]);
    let alone = stale_get(test.url(&id).as_str());
    assert!(stderr(&alone).contains("keys may be missing or old"), "{alone:?}");
    let with_leader = stale_get(&format!("{},{}", test.url(&id), test.url(&test.leader().id)));
    assert_eq!(stdout(&with_leader).trim(), "2");
}

/// The followers answer each heartbeat, and have all that is committed.
#[test]
fn status_is_degraded_while_writes_wait_for_their_commit() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader().id;
    for id in test.others(&leader) {
        restart_with_faulty_disk(&test, &id, &[STEADY]);
    }
    test.make_leader(&leader);
    until_status(&test, &[], &[": healthy,"]);
    inject(&test, r#"[{ "operation": "sync", "file": "log/", "delay_ms": 120000 }]"#);
    assert_eq!(test.ask(&leader, &put_once("a", "1")).status, 504);
    until_status(&test, &[], &[": degraded,", "writes wait too long"]);
}

#[test]
fn status_warns_of_the_quota_until_there_is_room() {
    let test = TestCluster::start(1, &["--quota", "10KB"]);
    let value = "v".repeat(6000);
    test.put("a", &value);
    assert!(!test.done(&["status"]).contains("quota"));
    assert_eq!(test.ask("node-0", &put_once("b", &value)).status, 507);
    until_status(&test, &[], &[": healthy,", "the quota refuses writes"]);
    test.put("a", "small");
    assert!(!test.done(&["status"]).contains("quota"));
    test.put("a", &"v".repeat(9500));
    test.restart_with("node-0", &["--quota", "10KB"]);
    until_status(&test, &[], &[": healthy,", "no room left in its quota"]);
}

#[test]
fn status_names_a_missing_token_of_the_command_or_of_a_node() {
    let test = TestCluster::with_token(3, &[]);
    test.done(&["secret", "other"]);
    until_status(&test, &["--client-token-file", "other"], &[": unknown,", "does not accept the token"]);
    assert_eq!(test.json(&["status", "--client-token-file", "other"])["health"], "unknown");
    test.restart_with("node-1", &[]);
    until_status(&test, &[], &[": degraded,", "through node-1 without a token"]);
}

#[test]
fn a_second_cluster_of_the_same_name_is_found_at_any_url() {
    let tests = [(); 2].map(|()| TestCluster::unstarted(1));
    let urls = tests.each_ref().map(|test| test.url("node-0").to_string());
    for (test, url) in tests.iter().zip(&urls) {
        test.spawn("node-0");
        until_status(test, &["--url", url], &[": healthy,", "can spare none"]);
    }
    until_status(&tests[0], &["--url", &urls.join(",")], &[": degraded,", "different clusters"]);
}

#[test]
fn a_node_that_answers_at_the_given_url_is_shown_although_it_advertises_another() {
    let test = TestCluster::unstarted(2);
    let (real, mistyped) = (test.url("node-0"), test.url("node-1"));
    test.spawn_with("node-0", &["--listen", real.authority(), "--peers", &format!("node-0={mistyped}")]);
    let mistake = format!("but not at its advertised URL {mistyped}");
    until_status(&test, &["--url", real.as_str()], &["node-0 leads", &mistake]);
}

#[test]
fn a_stranger_is_a_fault_only_at_a_given_url_or_in_the_place_of_a_member() {
    let test = TestCluster::start(3, &[STEADY]);
    test.make_leader("node-0");
    test.kill("node-2");
    let [first, second, reused] = ["node-0", "node-1", "node-2"].map(|id| test.url(id).to_string());
    test.spawn_with(
        "node-2",
        &["--data", "other", "--cluster", "other", "--peers", &format!("node-2={reused}")],
    );
    until_status(&test, &["--url", &first], &[": degraded,", "node-2 stranger", "stop the wrong ones"]);
    until("a stranger in `watch`", || stdout(&test.run(&["watch", "--once"])).contains("STRANGER"));

    test.done(&["members", "--remove", "node-2"]);
    until_status(&test, &["--url", &first], &[": healthy,", "node-2 stranger"]);
    let all = [reused, first, second].join(",");
    until_status(&test, &["--url", &all], &[": degraded,", "node-2 stranger", "one of them in --url"]);
    assert_eq!(test.json(&["members", "--url", &all])["voters"], json!(["node-0", "node-1"]));
}
