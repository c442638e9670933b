//! `mini-raft chaos`, as a script uses it.

use rustix::process::Signal;
use serde_json::Value;

use crate::fixture::{Launch, Process, TestCluster, exclusive_load, mini_raft, stdout, until};

fn chaos(arguments: &[&str]) -> (Option<i32>, Value, String) {
    report(&mut start_chaos(arguments))
}

/// The report of a run that must find nothing wrong.
fn good_run(arguments: &[&str]) -> Value {
    let (code, report, complaints) = chaos(&[arguments, &["--for", "12s", "--seed", "3"]].concat());
    assert_eq!(code, Some(0), "{report:#} {complaints}");
    report
}

fn start_chaos(arguments: &[&str]) -> Process {
    mini_raft(&["chaos", "--format", "json"]).args(arguments).launch()
}

/// Starts a long run on this cluster, and waits until its clients write.
fn start_pauses(test: &TestCluster) -> Process {
    let run = start_chaos(&[
        "--dir",
        test.dir().to_str().expect("UTF-8"),
        "--for",
        "60s",
        "--faults",
        "pause",
        "--seed",
        "3",
    ]);
    until("a key of the run", || stdout(&test.run(&["list", "chaos-", "--limit", "1"])).contains("chaos-"));
    run
}

fn report(run: &mut Process) -> (Option<i32>, Value, String) {
    let output = run.output();
    let report = serde_json::from_slice(&output.stdout).unwrap_or_default();
    (output.status.code(), report, String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
fn chaos_on_a_temporary_cluster_loses_nothing_and_cleans_up() {
    let _load = exclusive_load();
    let report = good_run(&[]);
    assert_eq!(report["ok"], true);
    assert!(report["faults"].as_array().is_some_and(|faults| !faults.is_empty()), "{report:#}");
    assert_eq!(report["seed"], 3);
}

#[test]
fn a_chaos_run_without_faults_fails() {
    let (code, report, complaints) = chaos(&["--for", "1ms"]);
    assert_eq!(code, Some(1), "{report:#} {complaints}");
    assert_eq!(report["ok"], false);
    let problems = report["problems"].to_string();
    assert!(problems.contains("no fault struck"), "{problems}");
}

/// The command exists to find such nodes. So it reports this as a problem, not as a misuse of the command.
#[test]
fn a_node_that_ends_by_itself_is_a_finding() {
    let _load = exclusive_load();
    let test = TestCluster::start(3, &[]);
    let mut run = start_pauses(&test);
    test.kill("node-2");
    let (code, report, complaints) = report(&mut run);
    assert_eq!(code, Some(1), "{report:#} {complaints}");
    let problems = report["problems"].to_string();
    // The second message comes if the node was about to be paused.
    assert!(problems.contains("ended by itself") || problems.contains("does not run"), "{problems}");
}

/// A script's time limit or a closed terminal ends the command in the same way as Ctrl-C.
#[test]
fn an_interrupted_chaos_run_undoes_its_faults() {
    let _load = exclusive_load();
    let test = TestCluster::start(3, &[]);
    let mut run = start_pauses(&test);
    run.signal(Signal::TERM);
    assert_eq!(run.exit_status().code(), Some(130));
    assert_eq!(test.done(&["list", "chaos-", "--timeout", "60"]), "");
    let status = stdout(&test.run(&["status", "--format", "json"]));
    assert_eq!(status.matches("\"reachable\": true").count(), 3, "{status}");
}

/// The cluster keeps running and keeps its keys. Only the keys of the test are removed.
#[test]
fn chaos_on_an_existing_cluster_keeps_its_data() {
    let _load = exclusive_load();
    let test = TestCluster::start(3, &[]);
    let dir = &test.dir().display().to_string();
    test.put("kept", "value");
    let report = good_run(&["--dir", dir]);
    assert!(!report["faults"].to_string().contains("partition"), "its links cannot be cut: {report:#}");
    let (code, _, complaints) = chaos(&["--dir", dir, "--faults", "partition"]);
    assert_eq!(code, Some(2), "{complaints}");
    assert!(complaints.contains("-- --enable-chaos"), "{complaints}");
    let keys = test.done(&["list", "--timeout", "60", "--format", "json"]);
    assert!(keys.contains("kept") && !keys.contains("chaos-"), "{keys}");
}
