//! A log that cannot be written neither blocks nor ends a node, and neither does SIGHUP.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, PipeReader, PipeWriter, Write};
use std::os::unix::process::ExitStatusExt;

use mini_raft_node::client::ApiRequest;
use mini_raft_node::storage::{RealFiles, Remembered};
use rustix::io::ioctl_fionbio;
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::fixture::{Launch, TestCluster, stderr, until};

const ID: &str = "node-0";

/// A pipe that accepts no more bytes until somebody reads the line breaks in it.
fn full_pipe() -> (PipeReader, PipeWriter) {
    let (reader, mut writer) = io::pipe().expect("a pipe");
    ioctl_fionbio(&writer, true).expect("it is ours");
    while writer.write(b"\n").is_ok() {}
    ioctl_fionbio(&writer, false).expect("it is ours");
    (reader, writer)
}

fn serves_and_stops(test: &TestCluster) {
    test.leader();
    test.put("k", "v");
    test.signal(ID, Signal::TERM);
    assert_eq!(test.until_ended(ID).code(), Some(0));
}

#[test]
fn a_node_whose_pipe_is_closed_serves_and_stops() {
    let test = TestCluster::unstarted(1);
    let (_, writer) = io::pipe().expect("a pipe");
    test.spawn_logging_to(ID, &mut test.node_command(ID, &[]), writer);
    serves_and_stops(&test);
}

#[test]
fn a_node_whose_pipe_is_full_serves_and_stops() {
    let test = TestCluster::unstarted(1);
    let (_reader, writer) = full_pipe();
    test.spawn_logging_to(ID, &mut test.node_command(ID, &[]), writer);
    serves_and_stops(&test);
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "only Linux has /dev/full")]
fn a_node_whose_log_is_on_a_full_disk_serves_and_stops() {
    let test = TestCluster::unstarted(1);
    test.spawn_logging_to(
        ID,
        &mut test.node_command(ID, &[]),
        File::options().write(true).open("/dev/full").expect("a device"),
    );
    serves_and_stops(&test);
}

#[test]
fn a_node_whose_pipe_is_full_exits_after_an_error_and_when_it_aborts() {
    let test = TestCluster::unstarted(1);
    let (_reader, writer) = full_pipe();
    test.spawn_logging_to(
        ID,
        &mut test.node_command(ID, &["--enable-chaos"]),
        writer.try_clone().expect("a copy"),
    );
    test.leader();
    test.try_ask(ID, &ApiRequest::post("/v1/chaos/crash".to_owned(), &json!({}))).expect_err("no answer");
    assert_eq!(test.until_ended(ID).signal(), Some(Signal::ABORT.as_raw()));

    test.spawn_logging_to(ID, &mut test.node_command(ID, &[]), writer);
    // A write that finds no directory would abort the node, so those of its start must be over.
    let data = RealFiles::at(&test.data(ID));
    until("the identity", || Remembered::read(&data).is_ok_and(|it| it.lineage.identity.is_some()));
    test.put("k", "v");
    fs::rename(test.data(ID), test.path("moved")).expect("it is ours");
    assert_eq!(test.until_ended(ID).code(), Some(1));
}

#[test]
fn dropped_lines_are_reported_in_the_format_of_the_log() {
    let test = TestCluster::unstarted(1);
    let (reader, writer) = full_pipe();
    // Writes now fail instead of waiting.
    ioctl_fionbio(&writer, true).expect("it is ours");
    test.spawn_logging_to(ID, &mut test.node_command(ID, &["--log-format", "json"]), writer);
    test.leader();
    test.put("k", "v");
    let mut lines = BufReader::new(reader).lines().map(|line| line.expect("text"));
    // The node has nothing new to log, and reports all the same.
    let first = std::thread::spawn(move || lines.find(|line| !line.is_empty()));
    until("a line", || first.is_finished());
    let report: Value =
        serde_json::from_str(&first.join().expect("no panic").expect("a line")).expect("JSON");
    assert!(report["level"] == "WARN" && report["fields"]["dropped"].as_u64() > Some(0), "{report}");
}

#[test]
fn a_node_logs_sighup_and_sigxfsz_does_not_end_it() {
    let test = TestCluster::unstarted(1);
    test.spawn(ID);
    test.leader();
    test.signal(ID, Signal::XFSZ);
    test.signal(ID, Signal::HUP);
    test.until_logged(ID, "SIGHUP");
    serves_and_stops(&test);
    assert!(test.log(ID).ends_with("stopped\n"), "the last line is written: {}", test.log(ID));
}

#[test]
fn a_filter_selects_the_lines_of_a_module() {
    let test = TestCluster::unstarted(1);
    test.spawn_with(ID, &["--log-filter", "off,mini_raft_node::node=info"]);
    serves_and_stops(&test);
    assert!(test.log(ID).ends_with("stopped\n"), "{}", test.log(ID));
}

#[test]
fn nodes_and_clients_warn_of_a_mistyped_variable() {
    let test = TestCluster::unstarted(1);
    let (mistyped, warning) = ("MINI_RAFT_TOKEN", "did you mean MINI_RAFT_CLIENT_TOKEN_FILE?");
    test.spawn_command(ID, test.node_command(ID, &[]).env(mistyped, "token"));
    test.until_logged(ID, warning);
    assert!(stderr(&test.command(&["status"]).env(mistyped, "token").run()).contains(warning));
}
