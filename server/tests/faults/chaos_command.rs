//! `mini-raft chaos`, as a script uses it.

use std::path::Path;
use std::process::{Command, Stdio};

use mini_raft_harness::cluster::manifest::Manifest;
use mini_raft_harness::cluster::process::{OsProcess, Signal};
use serde_json::Value;

use super::harness::PROGRAM;

fn chaos(arguments: &[&str]) -> (Option<i32>, Value, String) {
    let output = Command::new(PROGRAM)
        .args(["chaos", "--format", "json"])
        .args(arguments)
        .stdin(Stdio::null())
        .output()
        .expect("the program runs");
    let report = serde_json::from_slice(&output.stdout).unwrap_or_default();
    (output.status.code(), report, String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
fn a_cluster_of_its_own_suffers_loses_nothing_and_is_gone_afterwards() {
    let (code, report, complaints) = chaos(&["--for", "6s", "--seed", "3"]);
    assert_eq!(code, Some(0), "{report:#} {complaints}");
    assert_eq!(report["ok"], true);
    assert!(report["faults"].as_array().is_some_and(|faults| !faults.is_empty()), "{report:#}");
    assert_eq!(report["seed"], 3);
}

#[test]
fn a_run_in_which_nothing_struck_is_no_good_run() {
    let (code, report, complaints) = chaos(&["--for", "1ms"]);
    assert_eq!(code, Some(1), "{report:#} {complaints}");
    assert_eq!(report["ok"], false);
    let problems = report["problems"].to_string();
    assert!(problems.contains("no fault struck"), "{problems}");
}

/// The cluster in this directory, which ends when this value is dropped.
struct Started<'a>(&'a str);

impl Started<'_> {
    fn three_nodes(dir: &str) -> Started<'_> {
        let started = Started(dir);
        let (code, said) = mini_raft(&["start", "--nodes", "3", "--base-port", "0", "--dir", dir]);
        assert_eq!(code, Some(0), "{said}");
        started
    }
}

impl Drop for Started<'_> {
    fn drop(&mut self) {
        mini_raft(&["stop", "--dir", self.0, "--timeout", "5"]);
    }
}

fn mini_raft(arguments: &[&str]) -> (Option<i32>, String) {
    let output =
        Command::new(PROGRAM).args(arguments).stdin(Stdio::null()).output().expect("the program runs");
    (output.status.code(), String::from_utf8_lossy(&output.stdout).into_owned())
}

/// The command exists to find such nodes. So it reports this as a problem, not as a misuse of the command.
#[test]
fn a_node_that_ends_by_itself_is_a_finding() {
    let scratch = tempfile::tempdir().expect("a directory");
    let dir = scratch.path().join("c");
    let dir = dir.to_str().expect("UTF-8");
    let _started = Started::three_nodes(dir);
    let (code, report, complaints) = std::thread::scope(|scope| {
        let run = scope.spawn(|| chaos(&["--dir", dir, "--for", "60s", "--faults", "pause"]));
        while !mini_raft(&["list", "chaos-", "--limit", "1", "--dir", dir]).1.contains("chaos-") {}
        let victim = Manifest::load(Path::new(dir)).expect("a cluster").nodes.pop().expect("a node");
        victim.process.expect("it runs").signal(Signal::Kill).expect("it can be killed");
        run.join().expect("no panic")
    });
    assert_eq!(code, Some(1), "{report:#} {complaints}");
    let problems = report["problems"].to_string();
    // The second message comes if the node was about to be paused.
    assert!(problems.contains("ended by itself") || problems.contains("does not run"), "{problems}");
}

/// A script's time limit or a closed terminal ends the command in the same way as Ctrl-C.
#[test]
fn whoever_ends_it_early_gets_the_cluster_back_as_it_was() {
    let scratch = tempfile::tempdir().expect("a directory");
    let dir = scratch.path().join("c");
    let dir = dir.to_str().expect("UTF-8");
    let _started = Started::three_nodes(dir);
    let mut run = Command::new(PROGRAM)
        .args(["chaos", "--dir", dir, "--for", "60s", "--faults", "pause"])
        .stdin(Stdio::null())
        .spawn()
        .expect("the program runs");
    while !mini_raft(&["list", "chaos-", "--limit", "1", "--dir", dir]).1.contains("chaos-") {}
    OsProcess::of_pid(run.id()).expect("it runs").signal(Signal::Terminate).expect("it can be asked to end");
    assert_eq!(run.wait().expect("it ends").code(), Some(130));
    let (code, keys) = mini_raft(&["list", "chaos-", "--dir", dir, "--timeout", "60"]);
    assert_eq!((code, keys.as_str()), (Some(0), ""));
    let (_, status) = mini_raft(&["status", "--dir", dir, "--format", "json"]);
    assert_eq!(status.matches("\"reachable\": true").count(), 3, "{status}");
}

/// The cluster keeps running and keeps its keys. Only the keys of the test are removed.
#[test]
fn a_cluster_that_exists_suffers_and_keeps_what_it_had() {
    let scratch = tempfile::tempdir().expect("a directory");
    let dir = scratch.path().join("c");
    let dir = dir.to_str().expect("UTF-8");
    let started = Started::three_nodes(dir);
    mini_raft(&["set", "kept", "value", "--dir", dir, "--timeout", "60"]);
    let (code, report, complaints) = chaos(&["--dir", dir, "--for", "6s"]);
    assert_eq!(code, Some(0), "{report:#} {complaints}");
    assert!(!report["faults"].to_string().contains("partition"), "its links cannot be cut: {report:#}");
    let (code, _, complaints) = chaos(&["--dir", dir, "--faults", "partition"]);
    assert_eq!(code, Some(2), "{complaints}");
    assert!(complaints.contains("-- --enable-chaos"), "{complaints}");
    let (code, keys) = mini_raft(&["list", "--dir", dir, "--timeout", "60", "--format", "json"]);
    assert_eq!(code, Some(0), "{keys}");
    assert!(keys.contains("kept") && !keys.contains("chaos-"), "{keys}");
    drop(started);
}
