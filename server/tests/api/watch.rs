//! Event streams: a client that reconnects misses nothing, or is told that it has.

use super::harness::{Heard, TestNode, code_of};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whoever_is_cut_off_before_the_first_change_misses_none() {
    let node = TestNode::start(&[]).await;
    node.put("/v1/kv/before", "1").await;
    let first = node.listen("/v1/watch?prefix=a", "").next();
    assert!(!first.id.is_empty() && first.data.is_empty(), "a place, and no event: {first:?}");
    node.put("/v1/kv/a", "missed").await;
    let mut back = node.listen("/v1/watch?prefix=a", &format!("Last-Event-ID: {}\r\n", first.id));
    assert_eq!(back.next(), first, "it says again where it is");
    let missed = back.next();
    assert!(missed.name == "change" && missed.data.contains(r#""value":"missed""#), "{missed:?}");
}

/// A browser gives up at any status but 200, and does not show that status to the page.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_browser_that_comes_back_too_late_is_told_so_in_the_stream() {
    let node = TestNode::start(&[]).await;
    // More than a node remembers.
    let value = "v".repeat(1 << 20);
    for _ in 0..34 {
        assert!(node.put("/v1/kv/a", &value).await.status.is_success());
    }

    let mut back = node.listen("/v1/watch", "Last-Event-ID: 1\r\n");
    assert!(back.head.starts_with("HTTP/1.1 200 "), "{}", back.head);
    let lagged = back.next();
    assert!(lagged.name == "lagged" && lagged.data.starts_with(r#"{"from":2,"oldest":"#), "{lagged:?}");
    node.put("/v1/kv/a", "3").await;
    let change = back.next();
    assert!(change.data.contains(r#""value":"3""#), "it goes on: {change:?}");
    let again = node.listen("/v1/watch", &format!("Last-Event-ID: {}\r\n", lagged.id)).next();
    assert_eq!(again, Heard { id: lagged.id, ..Heard::default() }, "told once");

    let first_visit = node.listen("/v1/watch?from=2", "Accept: text/event-stream\r\n").next();
    assert!(first_visit.name == "lagged" && first_visit.data.starts_with(r#"{"from":2,"#), "{first_visit:?}");

    let plain = node.get("/v1/watch?from=2", &[]).await;
    assert_eq!((plain.status.as_u16(), &*code_of(&plain)), (410, "compacted"));
}

/// The cluster was created anew, and the browser still has an id of the old one. Otherwise it would wait until the new
/// cluster has as many entries.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whoever_has_seen_changes_of_another_cluster_is_told_so_and_sees_those_of_this_one() {
    let node = TestNode::start(&[]).await;
    let mut back = node.listen("/v1/watch", "Last-Event-ID: 1000000\r\n");
    let lagged = std::iter::repeat_with(|| back.next()).find(|heard| !heard.name.is_empty());
    let lagged = lagged.expect("a stream has no end");
    assert!(lagged.name == "lagged" && lagged.data.starts_with(r#"{"from":1,"#), "{lagged:?}");
    node.put("/v1/kv/a", "1").await;
    let change = back.next();
    assert!(change.data.contains(r#""value":"1""#), "{change:?}");

    let foreign = node.listen("/v1/watch", "Last-Event-ID: ab.3\r\n").next();
    assert_eq!(foreign.name, "lagged");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_stream_says_where_it_is_and_passes_proxies_at_once() {
    let node = TestNode::start(&[]).await;
    for path in ["/v1/watch", "/v1/events", "/v1/events?from=start", "/v1/cluster/events"] {
        let mut listener = node.listen(path, "");
        let head = listener.head.to_ascii_lowercase();
        for header in ["content-type: text/event-stream", "cache-control: no-store", "x-accel-buffering: no"]
        {
            assert!(head.contains(header), "{path}: {head}");
        }
        while listener.next().id.is_empty() {}
    }
}

/// A watcher also passes changes of other keys. Otherwise its position would become so old that it would be
/// told of missing changes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_quiet_stream_moves_on_with_the_store() {
    let node = TestNode::start(&[]).await;
    let mut watcher = node.listen("/v1/watch?prefix=a", "");
    let index = |heard: Heard| heard.id.parse::<u64>().expect("an index");
    let first = index(watcher.next());
    node.put("/v1/kv/b", "1").await;
    let last = std::iter::repeat_with(|| index(watcher.next())).find(|now| *now > first);
    assert!(last.is_some());
}
