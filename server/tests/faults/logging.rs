//! A log that cannot be written neither blocks nor ends a node, and neither does SIGHUP.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, PipeReader, PipeWriter, Write};
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;

use mini_raft_node::client::ApiRequest;
use rustix::io::ioctl_fionbio;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use super::harness::{TestCluster, eventually};

const ID: &str = "node-0";

/// A cluster of one node, which does not run.
async fn stopped() -> TestCluster {
    let mut test = TestCluster::start(1, &[]).await;
    test.cluster.kill(ID).await.expect("it ends");
    test
}

/// A pipe that accepts no more bytes until somebody reads the line breaks in it.
fn full_pipe() -> (PipeReader, PipeWriter) {
    let (reader, mut writer) = io::pipe().expect("a pipe");
    ioctl_fionbio(&writer, true).expect("it is ours");
    while writer.write(b"\n").is_ok() {}
    ioctl_fionbio(&writer, false).expect("it is ours");
    (reader, writer)
}

fn signal(test: &TestCluster, signal: Signal) {
    let pid = i32::try_from(test.pid_by_hand(ID)).ok().and_then(Pid::from_raw).expect("a pid");
    kill_process(pid, signal).expect("it runs");
}

async fn exit_status(test: &mut TestCluster) -> ExitStatus {
    eventually("its end", async || test.ended_by_hand(ID)).await
}

async fn serves_and_stops(test: &mut TestCluster) {
    test.leader().await;
    test.put("k", "v").await;
    signal(test, Signal::TERM);
    assert_eq!(exit_status(test).await.code(), Some(0));
}

#[tokio::test]
async fn a_node_whose_pipe_is_closed_serves_and_stops() {
    let mut test = stopped().await;
    let (_, writer) = io::pipe().expect("a pipe");
    test.spawn_logging_to(ID, &[], writer);
    serves_and_stops(&mut test).await;
}

#[tokio::test]
async fn a_node_whose_pipe_is_full_serves_and_stops() {
    let mut test = stopped().await;
    let (_reader, writer) = full_pipe();
    test.spawn_logging_to(ID, &[], writer);
    serves_and_stops(&mut test).await;
}

#[tokio::test]
#[cfg_attr(not(target_os = "linux"), ignore = "only Linux has /dev/full")]
async fn a_node_whose_log_is_on_a_full_disk_serves_and_stops() {
    let mut test = stopped().await;
    test.spawn_logging_to(ID, &[], File::options().write(true).open("/dev/full").expect("a device"));
    serves_and_stops(&mut test).await;
}

#[tokio::test]
async fn a_node_whose_pipe_is_full_exits_after_an_error_and_when_it_aborts() {
    let mut test = stopped().await;
    let (_reader, writer) = full_pipe();
    test.spawn_logging_to(ID, &["--enable-chaos"], writer.try_clone().expect("a copy"));
    test.leader().await;
    test.ask(ID, &ApiRequest::post("/v1/chaos/crash".to_owned(), &json!({}))).await.expect_err("no answer");
    assert_eq!(exit_status(&mut test).await.signal(), Some(Signal::ABORT.as_raw()));
    test.kill_by_hand(ID);

    test.spawn_logging_to(ID, &[], writer);
    test.leader().await;
    fs::rename(test.data(ID), test.scratch("moved")).expect("it is ours");
    assert_eq!(exit_status(&mut test).await.code(), Some(1));
}

#[tokio::test]
async fn dropped_lines_are_reported_in_the_format_of_the_log() {
    let mut test = stopped().await;
    let (reader, writer) = full_pipe();
    // Writes now fail instead of waiting.
    ioctl_fionbio(&writer, true).expect("it is ours");
    test.spawn_logging_to(ID, &["--log-format", "json"], writer);
    test.leader().await;
    test.put("k", "v").await;
    let mut lines = BufReader::new(reader).lines().map(|line| line.expect("text"));
    // The node has nothing new to log, and reports all the same.
    let first = tokio::task::spawn_blocking(move || lines.find(|line| !line.is_empty()));
    eventually("a line", async || first.is_finished().then_some(())).await;
    let report: Value = serde_json::from_str(&first.await.expect("no panic").expect("a line")).expect("JSON");
    assert!(report["level"] == "WARN" && report["fields"]["dropped"].as_u64() > Some(0), "{report}");
}

#[tokio::test]
async fn a_node_logs_sighup_and_sigxfsz_does_not_end_it() {
    let mut test = stopped().await;
    test.restart_by_hand(ID, &[]).await;
    signal(&test, Signal::XFSZ);
    signal(&test, Signal::HUP);
    test.logs(ID, "SIGHUP").await;
    serves_and_stops(&mut test).await;
    assert!(test.log(ID).ends_with("stopped\n"), "the last line is written: {}", test.log(ID));
}

#[tokio::test]
async fn a_filter_of_a_released_version_selects_the_same_lines() {
    let mut test = stopped().await;
    test.restart_by_hand(ID, &["--log-filter", "off,mini_raft_server::node=info"]).await;
    serves_and_stops(&mut test).await;
    assert!(test.log(ID).ends_with("stopped\n"), "{}", test.log(ID));
}
