//! The whole cluster through one node, as the node's page watches it. The page receives the events of all nodes in one
//! order, and can send requests to all of them.

use std::sync::Arc;

use axum::http::{Method, StatusCode};
use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::view::ClusterView;
use mini_raft_node::client::{ApiRequest, Http, NodeUrl};
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, NodeId};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::Status;
use mini_raft_sim::trace_reader::Reader;
use serde_json::{Value, json};

use crate::fixture::{BlockOn, Deadline, STEADY, TIMEOUT, TestCluster};

/// A reader of the cluster's feed, and what it has read.
struct Watcher {
    feed: FeedSubscription,
    last_id: String,
    reader: Reader,
}

impl Watcher {
    fn of(http: &Http, node: &NodeUrl) -> Watcher {
        let feed = FeedSubscription::open_cluster(http, node, None).block_on().expect("a feed");
        Watcher { feed, last_id: String::new(), reader: Reader::new() }
    }

    /// Reads up to the end of the batch with a line that `is_last` accepts.
    fn until_line(&mut self, what: &str, is_last: impl Fn(&Value) -> bool) {
        Deadline::after(TIMEOUT, what).repeat(|| {
            let Ok(FeedItem::Line { line: lines, .. }) = self.feed.next().block_on() else {
                panic!("the feed has ended");
            };
            for line in lines.lines() {
                self.reader.line(line).unwrap_or_else(|problem| panic!("{problem}: {line}"));
            }
            lines.lines().any(|line| is_last(&serde_json::from_str(line).expect("JSON"))).then_some(())
        });
    }

    /// Reads until all `up` running nodes have this value.
    fn until_all_hold(&mut self, key: &str, value: &str, up: usize) -> Run {
        Deadline::after(TIMEOUT, &format!("{key} = {value} on {up} nodes")).repeat(|| {
            match self.feed.next().block_on() {
                Ok(FeedItem::Line { id, line: lines }) => {
                    self.last_id = id;
                    for line in lines.lines() {
                        self.reader.line(line).unwrap_or_else(|problem| panic!("{problem}: {line}"));
                    }
                }
                other => panic!("{other:?} is not expected here"),
            }
            let mut run = Run::of_record(Arc::new(self.reader.record().clone()));
            run.run_until(Micros::MAX, &mut Vec::new());
            let stores = run.world().machines().iter().filter_map(|machine| machine.kv());
            if stores.filter(|kv| kv.get(key).as_deref() == Some(value)).count() != up {
                return None;
            }
            assert_eq!(run.checks().violations(), []);
            Some(run)
        })
    }
}

#[test]
fn the_cluster_feed_shows_all_nodes_and_resumes_after_a_break() {
    let test = TestCluster::start(3, &[STEADY]);
    let id = test.leader().id;
    let leader = test.nodes.iter().position(|node| node.id == id).expect("a node");
    let (by, other) = ((leader + 1) % 3, (leader + 2) % 3);
    test.put("a", "1");
    let mut watcher = Watcher::of(&Http::new(), &test.nodes[by].url);
    watcher.until_all_hold("a", "1", 3);
    test.put("b", "2");
    let run = watcher.until_all_hold("b", "2", 3);
    assert_eq!(run.world().leader(), Some(NodeId(leader as u32)));

    // After a lost connection, the watcher misses nothing: neither writes, nor the crash of the leader.
    let seen = watcher.reader.record().next();
    test.kill(&id);
    test.put("c", "3");
    watcher.feed = FeedSubscription::open_cluster(&Http::new(), &test.nodes[by].url, Some(&watcher.last_id))
        .block_on()
        .expect("a feed");
    let run = watcher.until_all_hold("c", "3", 2);
    let is_up = |node: usize| run.world().machines()[node].status() == Status::Running;
    assert_eq!((is_up(leader), is_up(by), is_up(other)), (false, true, true));
    assert!(watcher.reader.record().next() > seen + 10);

    // The watcher's state of each node agrees with the node's own status.
    let view = ClusterView::of(&Http::new(), &test.nodes, TIMEOUT).block_on();
    for (node, machine) in view.nodes.iter().zip(run.world().machines()) {
        let replayed = machine.node().map(|node| (node.current_term().0, node.log().last().index));
        let said = node.status.as_ref().ok().map(|status| (status.term, Index(status.last_index)));
        assert_eq!(replayed, said, "{}", node.node.id);
    }
}

#[test]
fn a_follower_that_waits_for_its_election_timeout_is_paused_only_while_it_does_not_answer() {
    let test = TestCluster::start(3, &[STEADY]);
    test.make_leader("node-0");
    for id in ["node-1", "node-2"] {
        test.restart_with(id, &["--enable-chaos", "--election-timeout-ms=59000,60000"]);
    }
    test.put("a", "1");
    let mut watcher = Watcher::of(&Http::new(), &test.url("node-1"));
    watcher.until_all_hold("a", "1", 3);
    test.kill("node-0");
    watcher.until_line("the crash", |line| line["ev"] == "crash");
    let pause = ApiRequest::post("/v1/chaos/pause".to_owned(), &json!({ "ms": 5000 }));
    assert_eq!(test.ask("node-2", &pause).status, StatusCode::NO_CONTENT);
    watcher.until_line("the pause", |line| line["ev"] == "pause" && line["node"] == "node-2");
    watcher.until_line("its end", |line| line["ev"] == "resume" && line["node"] == "node-2");

    // Neither follower has anything to report, and yet both run.
    let quiet_until_us = watcher.reader.record().until().0 + 3_000_000;
    watcher.until_line("a quiet time", |line| line["t_us"].as_u64() > Some(quiet_until_us));
    let run = watcher.until_all_hold("a", "1", 2);
    let statuses: Vec<Status> = run.world().machines().iter().map(|machine| machine.status()).collect();
    assert_eq!(statuses[1..], [Status::Running; 2]);
}

/// All nodes require the token, also from the node that gathers their feeds.
#[test]
fn the_cluster_feed_needs_the_token_and_then_shows_all_nodes() {
    let test = TestCluster::with_token(3, &[]);
    let refused = FeedSubscription::open_cluster(&Http::new(), &test.url("node-0"), None).block_on();
    assert!(refused.is_err(), "it is seen without the token");
    let mut watcher = Watcher::of(&test.http, &test.url("node-0"));
    test.put("a", "1");
    watcher.until_all_hold("a", "1", 3);
}

#[test]
fn a_node_relays_only_the_requests_that_its_page_needs() {
    let test = TestCluster::start(3, &[STEADY, "--enable-chaos"]);
    let leader = test.leader().id;
    let by = &test.others(&leader)[0];
    let relayed = |path: &str| format!("/v1/cluster/{leader}/{path}");
    let write = ApiRequest::write(Method::PUT, relayed("kv/a%2Fb"), "1".into());
    let reply = test.ask(by, &write);
    assert_eq!(reply.status, StatusCode::CREATED);
    assert_eq!(reply.headers["served-by"], leader);
    let read = test.fetch(by, &relayed("kv/a%2Fb?consistency=stale"));
    assert_eq!(&read.body[..], b"1");
    let status: Value = serde_json::from_slice(&test.fetch(by, &relayed("status")).body).expect("JSON");
    assert_eq!(status["id"], leader);

    for path in ["watch", "openapi.json", "cluster/node-0/status", "../livez", "statuses", "chaos"] {
        assert_eq!(test.fetch(by, &relayed(path)).status, StatusCode::NOT_FOUND, "{path}");
    }
    for stranger in ["node-7", "127.0.0.1:80", "node-00"] {
        let reply = test.fetch(by, &format!("/v1/cluster/{stranger}/status"));
        assert_eq!(reply.status, StatusCode::NOT_FOUND, "{stranger}");
    }
    let from_elsewhere = ApiRequest::get(relayed("status")).with("origin", "http://evil.example");
    assert_eq!(test.ask(by, &from_elsewhere).status, StatusCode::FORBIDDEN);

    let heal = ApiRequest::post(relayed("chaos/heal"), &json!({}));
    assert_eq!(test.ask(by, &heal).status, StatusCode::NO_CONTENT);
}

#[test]
fn chaos_requests_are_not_relayed_unless_chaos_is_enabled() {
    let test = TestCluster::start(3, &[]);
    let reply = test.ask("node-0", &ApiRequest::post("/v1/cluster/node-1/chaos/heal".to_owned(), &json!({})));
    assert_eq!(reply.status, StatusCode::NOT_FOUND);
    let page = test.ask("node-0", &ApiRequest::get("/".to_owned()));
    assert_eq!(page.headers["served-by"], "node-0");
    assert!(!page.headers.contains_key("raft-chaos"));
}
