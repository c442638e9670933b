//! A command that waits says why, outlasts its terminal under `nohup`, and dies by Ctrl-C.

use std::os::unix::process::ExitStatusExt;
use std::process::{Command, Stdio};

use mini_raft_node::client::NodeUrl;
use rustix::process::Signal;

use crate::fake_nodes::{Act, fake, ok};
use crate::fixture::{BlockOn, Launch, PROGRAM, Ports, TestCluster, code, mini_raft, stderr, until};

#[test]
fn a_command_whose_only_node_is_dead_says_so_while_it_waits() {
    let port = Ports::claim(1);
    let url = NodeUrl::local(port.first);
    let launch = |args: &[&str]| mini_raft(args).args(["--url", url.as_str()]).launch();
    let mut for_a_program = launch(&["get", "k", "--timeout", "4", "--format", "json"]);
    for command in [launch(&["members", "--remove", "node-0"]), launch(&["get", "k", "--timeout", "60"])] {
        let note = command.stderr.first_line();
        assert!(
            note.starts_with("note: waiting") && note.contains("refused") && note.contains("--url"),
            "{note}"
        );
    }
    let output = for_a_program.output();
    assert_eq!(code(&output), 3);
    serde_json::from_str::<serde_json::Value>(&stderr(&output)).expect("one JSON object");
}

#[test]
fn a_backup_under_nohup_outlasts_a_hangup_and_dies_by_ctrl_c() {
    let (url, leader) = fake(vec![ok(r#"{"items":[]}"#), Act::Hang]).block_on();
    let dir = tempfile::tempdir().expect("a directory");
    let mut command = Command::new("nohup");
    command.args([PROGRAM, "backup", "kv.backup", "--timeout", "10m", "--url", url.as_str()]);
    let mut backup = command.current_dir(&dir).stdin(Stdio::null()).launch();
    until("the request", || leader.asked().len() == 2);
    backup.signal(Signal::HUP);
    backup.stderr.until_printed("waiting for a backup from");
    backup.signal(Signal::INT);
    assert_eq!(backup.exit_status().signal(), Some(Signal::INT.as_raw()));
    assert_eq!(std::fs::read_dir(&dir).expect("a directory").count(), 0, "no draft stays");
}

/// The test's own time limit is far shorter than the command's.
#[test]
fn a_node_that_hangs_does_not_hold_back_the_error_about_a_missing_token() {
    let test = TestCluster::with_token(3, &[]);
    test.pause("node-2");
    let urls = ["node-0", "node-1", "node-2"].map(|id| test.url(id).to_string()).join(",");
    for command in ["members", "snapshot"] {
        let output = mini_raft(&[command, "--url", &urls, "--timeout", "60m"]).run();
        assert!(stderr(&output).contains("--client-token-file"), "{output:?}");
    }
}

#[test]
fn a_snapshot_goes_to_the_successor_of_a_leader_that_hangs() {
    let test = TestCluster::start(3, &[]);
    test.make_leader("node-0");
    test.pause("node-0");
    assert_ne!(test.json(&["snapshot", "--timeout", "60"])["node"], "node-0");
}
