//! Snapshots that a node takes of its own state while it serves requests.

use futures_util::future::join_all;
use mini_raft_node::client::ApiRequest;
use mini_raft_node::client::kv::WriteCondition;
use mini_raft_tests::short_or_full;
use serde_json::Value;
use tokio::task::JoinHandle;

use super::disks::{alone, inject};
use crate::fixture::{BlockOn, Deadline, RUNTIME, TIMEOUT, TestCluster, eventually, until};

/// With this fault, syncing a snapshot takes longer than the test. So the snapshot is under way until the process is
/// killed.
const HANGS: &str = r#"[{ "operation": "sync", "file": "snapshot.own", "delay_ms": 600000 }]"#;

/// A large store takes long to write, but no write waits for that. The test shows it with a single node, which
/// acknowledges a write only when its own disk has it.
#[test]
fn a_snapshot_that_hangs_holds_up_no_write_and_a_kill_in_its_middle_loses_none() {
    let test = alone(&["--snapshot-every", "10"]);
    inject(&test, HANGS);
    test.put_many("k", 40);
    let status = test.status("node-0");
    assert_eq!(status.snapshot_index, 0, "it is still under way");
    until("the beginning of a snapshot", || test.data("node-0").join("snapshot.own.json.new").exists());
    test.restart_with("node-0", &["--snapshot-every", "10"]);
    test.until_logged("node-0", "removed snapshot.own.json.new, which a crash had left over");
    for number in 0..40 {
        assert_eq!(test.get(&format!("k{number}")).as_deref(), Some("v"), "k{number} was acknowledged");
    }
    eventually("a snapshot", || {
        test.put("more", "v");
        (test.try_status("node-0").ok()?.snapshot_index > 40).then_some(())
    });
}

#[test]
fn a_request_is_not_answered_by_an_older_snapshot_that_was_under_way() {
    let test = alone(&["--snapshot-every", "10"]);
    inject(&test, &HANGS.replace("600000", "1000"));
    test.put_many("k", 15);
    let applied = test.status("node-0").last_applied;
    let taken = eventually("a snapshot", || test.client().snapshot(&test.url("node-0")).block_on().ok());
    assert!(taken.index >= applied, "it ends at {} of {applied} entries", taken.index);
}

/// A snapshot contains everything up to the entry that it names, even if it is requested in the middle of many writes.
#[test]
fn snapshots_asked_for_under_load_lack_nothing_that_they_cover() {
    let test = TestCluster::start(1, &[]);
    let take = ApiRequest::post("/v1/snapshot".to_owned(), &Value::Null);
    let (mut snapshots, mut rounds) = (0, 0);
    until("more than ten snapshots under load", || {
        rounds += 1;
        let writers = start_writers(&test, &rounds.to_string(), 16, 40);
        Deadline::after(TIMEOUT, "the end of the writes").repeat(|| {
            // A request may be refused if nothing was written since the last snapshot. Only the last one matters.
            snapshots += u32::from(test.try_ask("node-0", &take).is_ok_and(|reply| reply.status == 200));
            writers.is_finished().then_some(())
        });
        writers.block_on().expect("all is written");
        test.kill("node-0");
        test.spawn("node-0");
        test.leader();
        let page = test.client().list("", 1, None).block_on();
        assert!(page.is_ok(), "{page:?}");
        assert_eq!(test.status("node-0").keys, rounds * 16 * 40);
        snapshots > 10 && rounds >= short_or_full(1, 3)
    });
}

/// Starts clients that each write this many keys of their own.
pub(super) fn start_writers(
    test: &TestCluster,
    prefix: &str,
    clients: u32,
    keys: u32,
) -> JoinHandle<Vec<()>> {
    RUNTIME.spawn(join_all((0..clients).map(|number| {
        let (mut client, prefix) = (test.client(), format!("{prefix}-{number}"));
        async move {
            for key in (0..keys).map(|number| format!("{prefix}-{number}")) {
                client.set(&key, "v".into(), &WriteCondition::Always).await.expect("it is written");
            }
        }
    })))
}
