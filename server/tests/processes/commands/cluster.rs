//! A cluster of processes on this machine, as a person or a script uses it.

use std::assert_matches;
use std::net::TcpListener;

use mini_raft_cli::process::OsProcess;
use mini_raft_node::client::ApiRequest;
use mini_raft_node::client::view::LostMajority;
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::fake_nodes::{fake, stranger};
use crate::fixture::{
    BlockOn, Launch, STEADY, TestCluster, code, copy_dir, mini_raft, run, stderr, stdout, until,
};

/// The processes that `mini-raft status` reports.
fn processes(test: &TestCluster) -> Vec<OsProcess> {
    let status = test.json(&["status"]);
    (0..3)
        .filter_map(|number| OsProcess::of_pid(status["nodes"][number]["pid"].as_u64()? as u32).ok())
        .collect()
}

#[test]
fn flags_that_no_node_takes_are_reported_once_and_leave_nothing_behind() {
    let test = TestCluster::new(3);
    let output = test.start_command(&["--", "--bogus"]).run();
    let text = stderr(&output);
    assert_eq!((code(&output), text.matches("--bogus").count()), (2, 1), "{text}");
    assert!(!test.dir().exists(), "a cluster would keep them");
}

#[test]
fn starting_twice_starts_once_and_brings_back_what_was_killed() {
    let test = TestCluster::start(3, &[STEADY]);
    let status = test.json(&["status"]);
    assert_eq!(status["healthy"], true);
    let leader = status["leader"].as_str().expect("a leader");
    for node in status["nodes"].as_array().expect("nodes") {
        assert_eq!(node["reachable"], true);
        assert_eq!(node["role"], if node["id"] == leader { "leader" } else { "follower" });
        assert_eq!(node["term"], status["term"]);
        for number in ["pid", "commit_index", "last_applied", "last_index", "snapshot_index"] {
            assert!(node[number].is_u64(), "{number}");
        }
    }
    let look = test.json(&["watch", "--once"]);
    assert_eq!((&look["leader"], look["time"].is_string()), (&status["leader"], true));
    assert_eq!(test.json(&["start"])["started"], serde_json::json!([]));
    let before = processes(&test);
    test.kill("node-1");
    let status = test.json(&["status"]);
    assert_eq!((&status["healthy"], &status["nodes"][1]["pid"]), (&Value::Bool(false), &Value::Null));
    assert_eq!(status["nodes"][1]["reachable"], false);
    assert_eq!(test.json(&["start"])["started"], serde_json::json!(["node-1"]));
    let after = processes(&test);
    assert_eq!((&after[0], &after[2]), (&before[0], &before[2]), "the others went on");
    assert_ne!(after[1], before[1]);
    let stopped = test.json(&["stop"]);
    assert_eq!(stopped["stopped"].as_array().expect("a list").len(), 3, "{stopped}");
    assert!(after.iter().all(|process| !process.is_running()));
    assert_eq!(test.json(&["stop"])["not_running"].as_array().expect("a list").len(), 3);
}

/// A first start that is interrupted leaves running nodes behind. A disk that one of them loses later is a
/// lost disk, not a new one.
#[test]
fn a_disk_lost_after_a_first_start_that_was_cut_off_is_not_taken_for_new() {
    let test = TestCluster::new(3);
    let start = test.start_command(&[]).launch();
    until("all nodes are started", || {
        let output = test.run(&["status", "--format", "json"]);
        let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        (0..3).all(|number| status["nodes"][number]["reachable"] == true)
    });
    drop(start);
    test.done(&["set", "k", "1"]);
    test.all_equal();
    test.kill("node-2");
    test.wipe("node-2");
    let output = test.run(&["start"]);
    assert_eq!(code(&output), 0, "{}", stderr(&output));
    assert_eq!(test.json(&["status"])["nodes"][2]["lost_disk"], true, "{}", test.json(&["status"]));
}

#[test]
fn stop_ends_a_paused_node_and_skips_a_dead_one() {
    let test = TestCluster::start(3, &[]);
    let processes = processes(&test);
    test.pause("node-0");
    test.kill("node-1");
    test.done(&["stop"]);
    assert!(processes.iter().all(|process| !process.is_running()));
}

#[test]
fn a_follower_that_hangs_does_not_use_up_a_short_timeout() {
    let test = TestCluster::start(3, &[]);
    test.make_leader("node-0");
    test.pause("node-2");
    let urls = ["node-0", "node-1", "node-2"].map(|id| test.url(id).to_string()).join(",");
    for command in [&["members"][..], &["snapshot", "node-1"]] {
        test.done(&[command, &["--url", &urls, "--timeout", "2"]].concat());
    }
}

#[test]
fn a_cluster_keeps_its_data_and_its_shape_over_a_stop() {
    let test = TestCluster::start(3, &[]);
    test.done(&["set", "name", "Alice"]);
    test.done(&["stop"]);
    let other_shape = test.run(&["start", "--nodes", "5"]);
    assert_eq!(code(&other_shape), 1);
    assert!(stderr(&other_shape).contains("has 3 nodes from port"), "{}", stderr(&other_shape));
    test.done(&["start"]);
    assert_eq!(stdout(&test.run(&["get", "name"])), "Alice");
}

#[test]
fn a_port_that_is_in_use_is_named_and_nothing_is_left_running() {
    let test = TestCluster::new(2);
    let base = test.ports.first;
    let _taken = TcpListener::bind(("127.0.0.1", base + 1)).expect("it is free");
    let output = test.start_command(&[]).run();
    assert_eq!(code(&output), 1);
    let text = stderr(&output);
    assert!(text.contains(&format!("port {} of node-1 is in use", base + 1)), "{text}");
    assert!(!test.dir().exists(), "nothing is left behind");
}

#[test]
fn a_start_in_another_directory_tells_a_node_from_another_program() {
    let with_tls = TestCluster::new(1);
    assert_eq!(code(&with_tls.start_command(&["--tls"]).run()), 0);
    for test in [TestCluster::start(1, &[]), TestCluster::with_token(1, &[]), with_tls] {
        let text = stderr(&test.start_command(&["--dir", "second"]).run());
        assert!(text.contains("in use by a Mini-Raft node") && text.contains("--dir"), "{text}");
    }
    let (web_server, _) = fake(vec![stranger(200)]).block_on();
    let (_, port) = web_server.authority().split_once(':').expect("a port");
    let text = stderr(&TestCluster::new(1).run(&["start", "--nodes", "1", "--base-port", port]));
    assert!(text.contains("in use by another program"), "{text}");
}

#[test]
fn a_node_whose_port_is_taken_is_left_out_while_the_others_are_a_majority() {
    let test = TestCluster::start(3, &[]);
    let address = |number: usize| test.nodes[number].url.authority();
    test.done(&["stop"]);
    let _taken = TcpListener::bind(address(1)).expect("it is free");
    let output = test.run(&["start"]);
    assert_eq!(code(&output), 0, "{}", stderr(&output));
    let text = stderr(&output);
    assert!(text.contains("warning: node-1 is left out: port ") && text.contains(" is in use"), "{text}");
    test.done(&["stop"]);
    let _also_taken = TcpListener::bind(address(2)).expect("it is free");
    let output = test.run(&["start"]);
    assert_eq!(code(&output), 1, "one of three is not a majority");
    assert!(processes(&test).iter().all(|process| !process.is_running()));
}

/// Users who stop nodes by hand can start the cluster again at once.
#[test]
fn starting_waits_for_a_node_that_is_about_to_end_and_starts_it_again() {
    let test = TestCluster::start(3, &[STEADY]);
    let before = processes(&test);
    test.ids().iter().for_each(|id| test.signal(id, Signal::TERM));
    let output = test.run(&["start"]);
    assert_eq!(code(&output), 0, "{}", stderr(&output));
    let after = processes(&test);
    assert_eq!(after.len(), 3);
    assert!(before.iter().all(|process| !process.is_running() && !after.contains(process)));
    assert_eq!(test.json(&["status"])["healthy"], true);
}

#[test]
fn start_says_when_running_nodes_keep_their_old_flags() {
    let test = TestCluster::start(1, &[]);
    let has_note = |flags: &[&str]| {
        let output = test.run(&[&["start", "--timeout", "60", "--"], flags].concat());
        assert_eq!(code(&output), 0, "{output:?}");
        stderr(&output).contains("keep their old flags")
    };
    assert!(!has_note(&[]));
    assert!(has_note(&["--log-format=json"]));
    assert!(has_note(&["--enable-chaos"]));
    test.done(&["stop"]);
    assert!(!has_note(&["--enable-chaos", "--log-format=json"]), "no node ran");
    assert!(!has_note(&["--enable-chaos"]), "the node has this flag");
}

#[test]
fn a_node_reports_its_cuts_and_start_does_not_call_it_failed() {
    let test = TestCluster::start(3, &["--enable-chaos", STEADY]);
    let leader = test.leader().id;
    let follower = &test.others(&leader)[0];
    for (direction, to, from) in [("in", 0, 2), ("out", 2, 0), ("both", 2, 2)] {
        test.ask(follower, &ApiRequest::post("/v1/chaos/cut".to_owned(), &json!({ "direction": direction })));
        let cuts = test.status(follower).cuts;
        assert_eq!((cuts.to.len(), cuts.from.len()), (to, from), "{direction}");
    }
    test.until(follower, "it misses the leader", |status| status.leader.is_none());
    assert_eq!(test.json(&["start"])["failed"], json!([]));
    let said = stderr(&test.run(&["start"]));
    assert!(said.contains(&format!("{follower} runs, but its link with the leader is cut")), "{said}");
}

#[test]
fn a_node_with_a_damaged_disk_is_left_out_while_the_others_are_a_majority() {
    let test = TestCluster::start(3, &[]);
    test.done(&["set", "name", "Alice"]);
    test.done(&["stop"]);
    let damage = |id: &str| {
        let state = test.dir().join(id).join("state.json");
        std::fs::write(state, "{}").expect("it is damaged");
    };
    damage("node-1");
    let output = test.run(&["start", "--format", "json"]);
    assert_eq!(code(&output), 0, "{}", stderr(&output));
    let started: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(started["failed"][0]["id"], "node-1");
    assert!(started["failed"][0]["why"].as_str().is_some_and(|why| why.contains("state.json")), "{started}");
    let again = test.run(&["start"]);
    assert_eq!(code(&again), 0, "{}", stderr(&again));
    assert!(stderr(&again).contains("warning: node-1 is left out"), "{}", stderr(&again));
    assert_eq!(stdout(&test.run(&["get", "name"])), "Alice");
    test.done(&["stop"]);
    damage("node-2");
    let output = test.run(&["start"]);
    assert_eq!(code(&output), 1);
    assert!(
        stderr(&output).contains("node-1: ") && stderr(&output).contains("node-2: "),
        "{}",
        stderr(&output)
    );
    assert!(processes(&test).is_empty(), "nothing is left running");
    let status = test.json(&["status"]);
    assert!(status["term"].is_null() && status["nodes"][0]["member"].is_null(), "nobody tells: {status}");

    // Emptying a damaged directory is right for one node, but wrong for a majority. Users who have done it
    // are told why nothing works.
    assert!(stderr(&output).contains("Do not empty their directories"), "{}", stderr(&output));
    for id in ["node-1", "node-2"] {
        std::fs::remove_dir_all(test.dir().join(id)).expect("it is emptied");
    }
    let output = test.run(&["start", "--timeout", "5"]);
    assert_eq!(code(&output), 1);
    assert!(stderr(&output).contains("so many nodes have lost their disks"), "{}", stderr(&output));
    assert!(!processes(&test).is_empty(), "the node that still has the keys goes on running");
    test.done(&["stop"]);
}

#[test]
fn start_leaves_the_survivor_of_a_lost_majority_running_although_a_node_is_silent() {
    let test = TestCluster::start(5, &[]);
    test.done(&["set", "name", "Alice"]);
    test.all_equal();
    test.done(&["stop"]);
    ["node-1", "node-2", "node-3"].iter().for_each(|id| test.wipe(id));
    let _taken = TcpListener::bind(test.url("node-4").authority()).expect("it is free");
    let output = test.run(&["start", "--timeout", "10"]);
    let text = stderr(&output);
    assert_eq!(code(&output), 1, "{text}");
    assert!(text.contains("node-4: port ") && text.contains(&LostMajority::Unproven.advice()), "{text}");
    assert!(test.runs("node-0"), "its keys can still be copied");
}

#[test]
fn a_node_that_dies_while_it_starts_is_named_with_the_end_of_its_log() {
    let test = TestCluster::new(3);
    let cluster = test.dir();
    std::fs::create_dir(&cluster).expect("a directory");
    for id in ["node-0", "node-1"] {
        std::fs::write(cluster.join(id), "no directory").expect("a file in the place of its data");
    }
    let output = test.start_command(&[]).run();
    assert_eq!(code(&output), 1);
    let text = stderr(&output);
    assert!(
        text.contains("has ended; the end of its log") && text.contains("Give an empty directory"),
        "{text}"
    );
    assert!(processes(&test).is_empty());
}

#[test]
fn the_secret_and_the_data_are_private() {
    use std::os::unix::fs::PermissionsExt;
    let test = TestCluster::start(3, &[]);
    let mode = |path: &str| {
        let path = test.dir().join(path);
        path.metadata().expect("it is there").permissions().mode() & 0o777
    };
    assert_eq!((mode("secret"), mode("")), (0o600, 0o700));
    // The nodes create their files with these permissions themselves, also when they are started by hand.
    for (dir, file) in [("node-0", "node-0/state.json"), ("node-0/log", "node-0/LOCK")] {
        assert_eq!((mode(dir), mode(file)), (0o700, 0o600), "{dir}, {file}");
    }
    assert_eq!(mode("node-0/log/0000000000000001.wal"), 0o600);
}

#[test]
fn one_url_is_enough_to_find_all_nodes() {
    let test = TestCluster::start(3, &[STEADY]);
    let url = test.json(&["status"])["nodes"][2]["url"].as_str().expect("a URL").to_owned();
    let status = test.json(&["status", "--url", &url]);
    assert_eq!(status["nodes"].as_array().expect("nodes").len(), 3);
    assert!(status["nodes"][0]["pid"].is_null() && status["healthy"] == true, "{status}");
    test.done(&["set", "a", "1", "--url", &url]);
    assert_eq!(stdout(&test.run(&["get", "a", "--url", &url])), "1");
    test.done(&["health", "--url", &url]);
}

#[test]
fn keys_are_written_read_compared_listed_and_deleted() {
    let test = TestCluster::start(3, &[]);
    let text = |args: &[&str]| stdout(&test.run(args));
    assert!(text(&["set", "a b/ä", "1"]).starts_with("created by entry "));
    assert!(text(&["set", "a b/ä", "2"]).starts_with("replaced by entry "));
    assert_eq!(code(&test.run(&["cas", "a b/ä", "3", "--expect", "1"])), 1);
    test.done(&["cas", "a b/ä", "3", "--expect", "2"]);
    assert_eq!(code(&test.run(&["cas", "a b/ä", "4", "--expect-absent"])), 1);
    test.done(&["cas", "new", "1", "--expect-absent"]);
    assert_eq!(text(&["list", "a"]), "a b/ä\t3\n");
    assert_eq!(test.json(&["list"])[1]["key"], "new");
    assert!(text(&["delete", "new"]).starts_with("deleted by entry "));
    assert_eq!(code(&test.run(&["delete", "new"])), 1);
    assert_eq!(code(&test.run(&["get", "new"])), 1);
    assert_eq!(code(&test.run(&["set", &"k".repeat(5_000), "1"])), 2, "the key is too long");
}

#[test]
fn without_a_majority_the_exit_code_says_that_nothing_was_done_or_that_nobody_knows() {
    let test = TestCluster::start(3, &[]);
    test.done(&["set", "a", "1"]);
    test.all_equal();
    test.kill_together(&["node-0", "node-1"]);
    let output = test.run(&["set", "a", "2", "--timeout", "1"]);
    assert_matches!(code(&output), 3 | 4, "{}", stderr(&output));
    let output = test.run(&["get", "a", "--timeout", "1"]);
    assert_eq!(code(&output), 3);
    let text = stderr(&output);
    assert!(text.contains("of 3 nodes 1 can be reached, and a majority is needed"), "{text}");
    let output = test.run(&["get", "a", "--timeout", "1", "--format", "json"]);
    let error: Value = serde_json::from_str(&stderr(&output)).expect("one JSON object");
    assert_eq!((code(&output), &error["exit"], &error["outcome"]), (3, &3.into(), &"not_applied".into()));
    let url = test.json(&["status"])["nodes"][2]["url"].as_str().expect("a URL").to_owned();
    assert_eq!(stdout(&test.run(&["get", "a", "--consistency", "stale", "--url", &url])), "1");
    assert_eq!(stdout(&test.run(&["list", "--consistency", "stale", "--url", &url])), "a\t1\n");
}

#[test]
fn the_leadership_is_handed_over_and_a_snapshot_is_taken() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader().id;
    let to = if leader == "node-0" { "node-1" } else { "node-0" };
    assert_eq!(test.json(&["transfer", to])["leader"], to);
    test.done(&["set", "a", "1"]);
    let snapshot = test.json(&["snapshot"]);
    assert!(snapshot["node"] == to && snapshot["index"].as_u64() >= Some(2), "{snapshot}");
    test.all_equal();
    assert_eq!(test.json(&["snapshot", "node-2"])["node"], "node-2");
    assert_eq!(code(&test.run(&["snapshot", "node-7"])), 2);
}

#[test]
fn a_member_is_removed_and_comes_back() {
    let test = TestCluster::start(3, &[STEADY]);
    let voters = test.json(&["members"])["voters"].clone();
    assert_eq!(voters, serde_json::json!(["node-0", "node-1", "node-2"]));
    let leader = test.leader().id;
    let other = if leader == "node-2" { "node-1" } else { "node-2" };
    let left = test.json(&["members", "--remove", other])["voters"].clone();
    assert_eq!(left.as_array().expect("voters").len(), 2, "{left}");
    let membership = || {
        let status = test.json(&["status"]);
        let mut nodes = status["nodes"].as_array().expect("nodes").clone();
        nodes.retain(|node| node["id"] == other);
        nodes[0]["member"].clone()
    };
    assert_eq!(membership(), "removed");
    assert_eq!(test.json(&["members", "--learner", other])["learners"][0], other);
    assert_eq!(membership(), "learner");
    // The next change follows at once, even if the previous one is still in progress.
    assert_eq!(test.json(&["members", "--add", other])["voters"], voters);
    let nothing = test.run(&["members", "--add", other]);
    assert_eq!(code(&nothing), 2, "{}", stderr(&nothing));
}

#[test]
fn a_member_that_does_not_run_or_that_nobody_knows_is_not_added() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader().id;
    let number = if leader == "node-2" { 1 } else { 2 };
    let other = format!("node-{number}");
    test.done(&["members", "--remove", &other]);
    test.kill(&other);
    let down = test.run(&["members", "--add", &other]);
    assert_eq!(code(&down), 3, "{}", stderr(&down));
    let text = stderr(&down);
    assert!(text.contains(&format!("{other} is at http://")) && text.contains("does not answer"), "{text}");
    for unknown in [
        &["members", "--add", "node-7"][..],
        &["members", "--learner", "node-7"],
        &["members", "--remove", "node-7"],
        &["transfer", "node-7"],
    ] {
        let output = test.run(unknown);
        assert_eq!(code(&output), 2, "{unknown:?}: {}", stderr(&output));
        assert!(stderr(&output).contains("no node node-7"), "{}", stderr(&output));
    }
}

#[test]
fn one_frame_of_the_dashboard_is_text() {
    let test = TestCluster::start(3, &[STEADY]);
    let output = test.command(&["watch", "--once", "--interval", "100ms"]).env("LC_ALL", "C.UTF-8").run();
    let text = stdout(&output);
    for part in ["Total Nodes:        3", "✓ HEALTHY", "👑 LEADER", "👤 FOLLOWER", "leads in term"] {
        assert!(text.contains(part), "no {part:?} in\n{text}");
    }
    assert!(!text.contains('\u{1b}'), "no colour");
    let without_terminal = test.run(&["watch"]);
    assert_eq!(code(&without_terminal), 2);
    assert!(stderr(&without_terminal).contains("--once"));
}

#[test]
fn the_demo_runs_its_three_acts_and_reports_their_results() {
    let output = run(&["demo", "--auto", "--format", "json"]);
    assert_eq!(code(&output), 0, "{}{}", stdout(&output), stderr(&output));
    let event_log: Value = serde_json::from_str(&stdout(&output)).expect("JSON");
    let acts: Vec<&str> =
        event_log["acts"].as_array().expect("acts").iter().filter_map(|act| act["name"].as_str()).collect();
    assert_eq!(acts, ["Leader election", "Log replication", "Fault tolerance"]);
    let facts = event_log["acts"][2]["facts"].as_array().expect("facts");
    assert!(facts.iter().any(|fact| fact["measured"]["ms_without_leader"].is_u64()), "{event_log:#}");
    assert!(facts.iter().any(|fact| fact["measured"]["kept"].as_u64() >= Some(100)), "{event_log:#}");
}

#[test]
fn a_demo_that_is_ended_leaves_nothing_behind() {
    let temporary = tempfile::tempdir().expect("a directory");
    let mut demo = mini_raft(&["demo", "--auto"]).env("TMPDIR", temporary.path()).launch();
    let of_nodes = || -> Vec<OsProcess> {
        let manifest = std::fs::read_dir(temporary.path())
            .expect("the directory")
            .filter_map(|entry| std::fs::read(entry.ok()?.path().join("cluster/cluster.json")).ok())
            .find_map(|text| serde_json::from_slice::<Value>(&text).ok());
        let nodes = manifest.as_ref().and_then(|manifest| manifest["nodes"].as_array());
        let processes = nodes.into_iter().flatten();
        processes.filter_map(|node| serde_json::from_value(node["process"].clone()).ok()).collect()
    };
    until("all nodes have been started", || of_nodes().len() == 5);
    let nodes = of_nodes();
    demo.signal(Signal::TERM);
    let output = demo.output();
    assert_eq!(code(&output), 130, "{}", stderr(&output));
    assert!(nodes.iter().all(|process| !process.is_running()));
    let left = std::fs::read_dir(temporary.path()).expect("the directory").count();
    assert_eq!(left, 0, "files were left");
}

#[test]
fn commands_for_a_copied_directory_leave_the_original_alone() {
    let test = TestCluster::start(1, &[]);
    test.put("city", "Oslo");
    test.pause("node-0");
    copy_dir(&test.dir(), &test.path("copy"));
    test.resume("node-0");
    for command in [&["set", "city", "Rome"][..], &["snapshot", "node-0"], &["members"], &["start"]] {
        let output = test.run(&[command, &["--dir", "copy"]].concat());
        assert!(!output.status.success(), "{command:?}: {output:?}");
    }
    assert_eq!(test.json(&["status", "--dir", "copy"])["nodes"][0]["reachable"], false);
    assert_eq!(test.json(&["stop", "--dir", "copy"])["not_running"][0], "node-0");
    assert_eq!(test.get("city").as_deref(), Some("Oslo"));
}

#[test]
fn a_write_does_not_follow_the_last_node_to_a_port_that_another_cluster_has_taken() {
    let test = TestCluster::start(3, &[]);
    test.make_leader("node-1");
    test.kill_together(&["node-1", "node-2"]);
    let taken = test.url("node-1");
    test.spawn_with(
        "node-1",
        &["--data", "other", "--cluster", "other", "--peers", &format!("node-1={taken}")],
    );
    let at_other = |args: &[&str]| test.done(&[args, &["--url", taken.as_str(), "--timeout", "60"]].concat());
    at_other(&["set", "city", "Oslo"]);
    assert!(!test.run(&["set", "city", "Rome", "--timeout", "2"]).status.success());
    assert_eq!(at_other(&["get", "city"]), "Oslo");
}

#[test]
fn status_advises_start_only_for_the_nodes_of_its_directory() {
    let (test, other) = (TestCluster::start(3, &[]), TestCluster::unstarted(1));
    let mut joiner = other.command(&["node", "--id", "node-3", "--data", "joined"]);
    joiner.args(["--advertise-url", other.url("node-0").as_str(), "--join", test.url("node-0").as_str()]);
    other.spawn_command("node-3", joiner.arg("--peer-secret-file").arg(test.dir().join("secret")));
    other.until_logged("node-3", "the join is over");
    other.kill("node-3");
    test.kill("node-2");
    let status = test.done(&["status"]);
    assert!(status.contains("node-3") && status.contains("to start node-2\n"), "{status}");
}

#[test]
fn the_demo_kills_the_node_that_leads_after_its_pause() {
    let (ports, (keyboard, mut keys)) = (TestCluster::new(5), std::io::pipe().expect("a pipe"));
    // The demo pauses only at a terminal.
    let mut terminal = std::process::Command::new("python3");
    terminal.args(["-c", "import pty, sys; pty.spawn(sys.argv[1:])", crate::fixture::PROGRAM, "demo"]);
    terminal.args(["--base-port", &ports.ports.first.to_string()]).env("NO_COLOR", "1");
    let mut demo = terminal.stdin(keyboard).launch();
    let mut pass_pauses =
        |count| std::io::Write::write_all(&mut keys, &b"\n".repeat(count)).expect("the demo runs");
    // The first two acts have five pauses, and the third has four.
    pass_pauses(5);
    demo.stdout.until_printed("SIGKILL");
    let moved = ports.json(&["transfer", "--url", ports.url("node-0").as_str(), "--timeout", "60"]);
    pass_pauses(4);
    let (text, leader) = (stdout(&demo.output()), moved["leader"].as_str().expect("a leader"));
    assert!(text.contains(&format!("kill -9 {leader}, after")) && text.contains("That is Raft"), "{text}");
}

#[test]
fn bench_leaves_the_keys_as_they_were() {
    let test = TestCluster::start(1, &[]);
    test.put("bench-0", "mine");
    for work in ["read", "write", "mixed"] {
        let before = test.status("node-0").commit_index;
        test.done(&["bench", "--work", work, "--for", "10ms", "--clients", "2", "--keys", "40"]);
        let after = test.status("node-0");
        assert_eq!((after.keys, test.get("bench-0").as_deref()), (1, Some("mine")), "{work}");
        if work == "read" {
            assert!(after.commit_index >= before + 80, "each key was written and deleted");
        }
    }

    let mut bench = test.command(&["bench", "--for", "10m", "--keys", "40"]).launch();
    test.until("node-0", "the keys of the run", |status| status.keys > 1);
    bench.signal(rustix::process::Signal::TERM);
    assert_eq!(code(&bench.output()), 130);
    assert_eq!(test.status("node-0").keys, 1);
}

#[test]
fn node_says_that_it_outlives_its_terminal() {
    let test = TestCluster::new(0);
    assert!(test.done(&["node", "--help"]).contains("closing its terminal does not end"));
}

#[test]
fn start_refuses_if_the_next_commands_would_go_to_another_cluster() {
    let (test, other) = (TestCluster::new(1), TestCluster::new(1));
    let (own, other) = (test.url("node-0").to_string(), other.url("node-0").to_string());
    let start = |urls: &str, args: &[&str]| {
        test.start_command(args).env("MINI_RAFT_URL", urls).env("MINI_RAFT_DIR", test.dir()).run()
    };
    for exists in [false, true] {
        for urls in [&other, &format!("{own},{other}")] {
            let refused = start(urls, &[]);
            assert!(
                refused.status.code() == Some(2) && stderr(&refused).contains("MINI_RAFT_URL"),
                "{refused:?}"
            );
            assert_eq!(test.dir().exists(), exists);
        }
        let started = start(&own, &[]);
        assert!(started.status.success(), "{started:?}");
    }
    assert!(start(&own.replace("127.0.0.1", "localhost"), &[]).status.success());
    assert!(start(&other, &["--dir", ".mini-raft"]).status.success());
}
