//! What a node says after a restart, before it has heard a leader.

use mini_raft_node::client::ApiRequest;

use super::event_stream::Listener;
use crate::fixture::{STEADY, TestCluster, problem, until};

const STALE_READS: [&str; 2] = ["/v1/kv/city?consistency=stale", "/v1/kv?consistency=stale"];

/// A cluster in which `node-0` has applied a write, and has noted that on its disk.
fn with_a_noted_write() -> TestCluster {
    let test = TestCluster::start(3, &[STEADY]);
    test.put("city", "Oslo");
    test.all_equal();
    let applied = test.status("node-0").last_applied;
    until("the commit index on disk", || {
        test.state("node-0")["promises"]["node-0"]["index"].as_u64() >= Some(applied)
    });
    test
}

fn start_alone(test: &TestCluster) {
    test.spawn("node-0");
    test.until("node-0", "its log", |status| status.last_index > 0);
}

/// Opens a watch without a position, brings a majority back, and writes. The first change must be that write. Returns
/// whether `lagged` came before it.
fn watch_until_a_new_write(test: &TestCluster) -> bool {
    let mut watcher = Listener::open(test, "/v1/watch", "Accept: text/event-stream\r\n");
    assert_eq!(watcher.next().name, "position");
    // Without a leader for long, node-0 would end the stream. So the other node is the first to stand for election.
    test.spawn_with("node-1", &[]);
    test.put("city", "Bergen");
    let mut heard = watcher.until("an event", |heard| !heard.name.is_empty());
    let has_lagged = heard.name == "lagged";
    if has_lagged {
        heard = watcher.until("a change", |heard| heard.name == "change");
    }
    assert!(heard.data.contains("Bergen"), "{heard:?}");
    has_lagged
}

#[test]
fn a_restarted_node_serves_what_it_had_applied_and_does_not_call_it_new() {
    let test = with_a_noted_write();
    test.kill_together(&test.ids());
    start_alone(&test);
    for path in STALE_READS {
        let reply = test.fetch("node-0", path);
        assert!(String::from_utf8_lossy(&reply.body).contains("Oslo"), "{reply:?}");
    }
    let checklist = test.fetch("node-0", "/readyz?verbose");
    assert!(checklist.body.starts_with(b"[-] what was committed"), "only a leader can tell: {checklist:?}");
    assert!(!watch_until_a_new_write(&test), "no change was left out");
}

#[test]
fn a_node_that_has_applied_nothing_refuses_stale_reads_but_no_stream() {
    let test = with_a_noted_write();
    test.kill_together(&test.ids());
    test.ids().iter().for_each(|id| test.forget_commit_index(id));
    start_alone(&test);
    for path in STALE_READS {
        let reply = test.fetch("node-0", path);
        assert!(reply.status == 503 && problem(&reply)["code"] == "nothing_applied", "{reply:?}");
    }
    for path in ["/v1/events", "/v1/cluster/events"] {
        assert!(Listener::open(&test, path, "").head.starts_with("HTTP/1.1 200 "), "{path}");
    }
    let mut resumed = Listener::open(&test, "/v1/watch", "Last-Event-ID: 1\r\n");
    assert!(watch_until_a_new_write(&test), "a change was left out");
    assert!(resumed.until("an event", |heard| !heard.name.is_empty()).data.contains("Oslo"));
}

#[test]
fn a_write_that_a_node_has_missed_while_it_was_down_is_not_new() {
    let test = with_a_noted_write();
    test.kill("node-0");
    test.put("city", "Bodø");
    test.kill_together(&test.others("node-0"));
    start_alone(&test);
    assert!(watch_until_a_new_write(&test), "a change was left out");
}

#[test]
fn a_node_without_the_flag_for_chaos_says_so() {
    let test = TestCluster::start(1, &[]);
    for path in ["/v1/chaos/crash", "/v1/cluster/node-0/chaos/crash"] {
        let reply = test.ask("node-0", &ApiRequest::post(path.to_owned(), &serde_json::json!({})));
        assert_eq!(reply.status, 404);
        assert!(
            String::from_utf8_lossy(&reply.body).contains("node-0 runs without --enable-chaos"),
            "{reply:?}"
        );
    }
}
