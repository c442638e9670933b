//! Event streams: a client that reconnects misses nothing, or is told that it has.

use mini_raft_node::client::ApiRequest;
use serde_json::{Value, json};

use super::event_stream::{Heard, Listener};
use crate::fixture::{STEADY, TestCluster, header, problem};

/// Starts one node, and waits until the ids of its events have their final form.
fn identified_node() -> TestCluster {
    let test = TestCluster::start(1, &[]);
    test.until("node-0", "an identity", |status| status.identity.is_some());
    test
}

fn resume(test: &TestCluster, path: &str, id: &str) -> Listener {
    Listener::open(test, path, &format!("Last-Event-ID: {id}\r\n"))
}

/// The recipe of `docs/http-api.md`.
#[test]
fn a_watch_from_the_first_page_of_a_list_brings_the_changes_between_the_pages() {
    let test = TestCluster::start(1, &[]);
    test.put_many("k", 2);
    let first = test.fetch("node-0", "/v1/kv?limit=1");
    test.put("k0", "between");
    let page: Value = serde_json::from_slice(&first.body).expect("a page");
    let cursor = page["next_cursor"].as_str().expect("a cursor");
    let last = test.fetch("node-0", &format!("/v1/kv?limit=1&cursor={cursor}"));
    test.put("k1", "after");
    for (page, first_change) in [(first, "between"), (last, "after")] {
        let index: u64 = header(&page, "raft-index").parse().expect("an index");
        let mut watcher = Listener::open(&test, &format!("/v1/watch?from={}", index + 1), "");
        let change = watcher.until("a change", |heard| heard.name == "change");
        assert!(change.data.contains(first_change), "{change:?}");
    }
}

#[test]
fn a_watcher_that_disconnects_before_the_first_change_misses_none() {
    let test = identified_node();
    test.put("before", "1");
    let first = Listener::open(&test, "/v1/watch?prefix=a", "").next();
    assert!(!first.id.is_empty() && first.data.is_empty(), "a position, and no event: {first:?}");
    test.put("a", "missed");
    let mut back = Listener::open(&test, "/v1/watch?prefix=a", &format!("Last-Event-ID: {}\r\n", first.id));
    assert_eq!(back.next(), first, "it says again where it is");
    let missed = back.next();
    assert!(missed.name == "change" && missed.data.contains(r#""value":"missed""#), "{missed:?}");
}

/// Firefox ignores an `id` without data.
#[test]
fn an_event_source_without_a_position_gets_its_first_one_with_data() {
    const ACCEPT: &str = "Accept: text/event-stream\r\n";
    let test = identified_node();
    test.put("before", "1");
    let first = Listener::open(&test, "/v1/watch", ACCEPT).next();
    assert_eq!(first.name, "position");
    assert_eq!(first.data, format!(r#"{{"index":{}}}"#, first.index()));
    test.put("a", "missed");

    let index = first.index();
    let resumed = Listener::open(&test, "/v1/watch", &format!("{ACCEPT}Last-Event-ID: {index}\r\n"));
    let with_from = Listener::open(&test, &format!("/v1/watch?from={}", index + 1), ACCEPT);
    for mut watcher in [resumed, with_from] {
        assert_eq!(watcher.next(), Heard { id: first.id.clone(), ..Heard::default() });
        assert!(watcher.next().data.contains(r#""value":"missed""#));
    }
}

/// A browser gives up at any status but 200, and does not show that status to the page.
#[test]
fn a_browser_that_comes_back_too_late_is_notified_in_the_stream() {
    let test = identified_node();
    // More than a node remembers.
    let value = "v".repeat(1 << 20);
    for _ in 0..34 {
        test.put("a", &value);
    }

    let mut back = Listener::open(&test, "/v1/watch", "Last-Event-ID: 1\r\n");
    assert!(back.head.starts_with("HTTP/1.1 200 "), "{}", back.head);
    let lagged = back.next();
    assert!(lagged.name == "lagged" && lagged.data.starts_with(r#"{"from":2,"oldest":"#), "{lagged:?}");
    let position = back.next();
    assert_eq!(lagged.id, position.index().to_string(), "a plain index, like Raft-Index");
    test.put("a", "3");
    let change = back.next();
    assert!(change.data.contains(r#""value":"3""#), "it goes on: {change:?}");
    let again = Listener::open(&test, "/v1/watch", &format!("Last-Event-ID: {}\r\n", lagged.id)).next();
    assert_eq!(again, position, "told once");

    let first_visit = Listener::open(&test, "/v1/watch?from=2", "Accept: text/event-stream\r\n").next();
    assert!(first_visit.name == "lagged" && first_visit.data.starts_with(r#"{"from":2,"#), "{first_visit:?}");

    let plain = test.fetch("node-0", "/v1/watch?from=2");
    assert_eq!((plain.status.as_u16(), &problem(&plain)["code"]), (410, &"compacted".into()));
}

/// The cluster was recreated, and the browser still has an id of the old one. Otherwise it would wait until the new
/// cluster has as many entries.
#[test]
fn a_watcher_from_another_cluster_gets_lagged_and_then_new_changes() {
    let test = TestCluster::start(1, &[]);
    let mut back = Listener::open(&test, "/v1/watch", "Last-Event-ID: 1000000\r\n");
    let lagged = back.until("an event", |heard| !heard.name.is_empty());
    assert!(lagged.name == "lagged" && lagged.data.starts_with(r#"{"from":1,"#), "{lagged:?}");
    test.put("a", "1");
    let change = back.until("an event", |heard| !heard.name.is_empty());
    assert!(change.data.contains(r#""value":"1""#), "{change:?}");

    let foreign = Listener::open(&test, "/v1/watch", "Last-Event-ID: ab.3\r\n").next();
    assert_eq!(foreign.name, "lagged");
}

#[test]
fn no_id_of_a_cluster_resumes_at_its_successor_which_has_passed_that_index() {
    let test = identified_node();
    let mut watcher = Listener::open(&test, "/v1/watch", "Accept: text/event-stream\r\n");
    let first = watcher.next();
    test.put("a", "old");
    let change = watcher.until("the change", |heard| heard.name == "change");
    let mut lagging = resume(&test, "/v1/watch", "nonsense");
    assert_eq!(lagging.next().name, "lagged");
    let after_lagged = lagging.next();

    test.kill("node-0");
    test.spawn("node-0");
    test.put("a", "after a restart");
    let next = resume(&test, "/v1/watch", &change.id).until("an event", |heard| !heard.name.is_empty());
    assert!(next.data.contains("after a restart"), "the same cluster goes on: {next:?}");

    test.kill("node-0");
    test.wipe("node-0");
    test.spawn("node-0");
    test.put_many("new", 5);
    for old in [first, change, after_lagged] {
        // A browser keeps the query of its first request.
        let mut back = resume(&test, "/v1/watch?from=1", &old.id);
        assert_eq!(back.next().name, "lagged", "{old:?}");
        test.put("a", &old.id);
        let next = back.until("an event", |heard| !heard.name.is_empty());
        assert!(next.name == "change" && next.data.contains(&old.id), "{next:?}");
    }
}

#[test]
fn every_stream_says_where_it_is_and_passes_proxies_at_once() {
    let test = TestCluster::start(1, &[]);
    for path in ["/v1/watch", "/v1/events", "/v1/events?from=start", "/v1/cluster/events"] {
        let mut listener = Listener::open(&test, path, "");
        let head = listener.head.to_ascii_lowercase();
        for header in ["content-type: text/event-stream", "cache-control: no-store", "x-accel-buffering: no"]
        {
            assert!(head.contains(header), "{path}: {head}");
        }
        listener.until("a position", |heard| !heard.id.is_empty());
    }
}

/// A watcher also passes changes of other keys. Otherwise its position would become so old that it would be
/// told of missing changes.
#[test]
fn a_stream_without_matching_changes_still_advances_its_position() {
    let test = TestCluster::start(1, &[]);
    let mut watcher = Listener::open(&test, "/v1/watch?prefix=a", "");
    let first = watcher.next().index();
    test.put("b", "1");
    watcher.until("a later position", |heard| heard.index() > first);
}

#[test]
fn a_stream_outlasts_an_election_and_ends_with_its_position_when_its_node_is_cut_off() {
    let test = TestCluster::start(3, &[STEADY, "--enable-chaos"]);
    test.make_leader("node-1");
    let mut watcher = Listener::open(&test, "/v1/watch", "");
    test.kill("node-1");
    test.put("a", "1");
    let change = watcher.until("the change", |heard| heard.name == "change");
    test.ask("node-0", &ApiRequest::post("/v1/chaos/cut".to_owned(), &json!({})));
    let id = watcher.until_ended().expect("a position");
    assert_eq!(Heard { id, ..Heard::default() }.index(), change.index());
}

#[test]
fn a_stream_ends_when_its_node_hears_the_leader_but_gets_no_entries() {
    let test = TestCluster::start(3, &["--enable-chaos"]);
    test.make_leader("node-1");
    let mut watcher = Listener::open(&test, "/v1/watch", "");
    test.ask("node-0", &ApiRequest::post("/v1/chaos/cut".to_owned(), &json!({})));
    // More than one message carries: a new leader repeats its first message until it gets an answer.
    for key in ["a", "b", "c"] {
        test.put(key, &"v".repeat(1 << 20));
    }
    // The leader never learns what the node lacks.
    test.ask("node-0", &ApiRequest::post("/v1/chaos/cut".to_owned(), &json!({ "direction": "out" })));
    assert!(watcher.until_ended().is_some());
}
