//! The whole cluster through one node, as the node's page watches it. The page receives the events of all nodes in one
//! order, and can send requests to all of them.

use std::sync::Arc;
use std::time::Duration;

use axum::http::{Method, StatusCode};
use mini_raft_core::raft::{Index, NodeId};
use mini_raft_core::replay::Reader;
use mini_raft_core::run::Run;
use mini_raft_core::sim::Status;
use mini_raft_core::time::Micros;
use mini_raft_harness::cluster::process::Signal;
use mini_raft_harness::cluster::{ClusterShape, LocalCluster, Started};
use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::kv::WriteCondition;
use mini_raft_node::client::view::ClusterView;
use mini_raft_node::client::{ApiRequest, Http, NodeUrl, Reply};
use serde_json::{Value, json};

/// Timeout, far longer than any step takes.
const LONG: Duration = Duration::from_secs(60);

struct Scene {
    cluster: LocalCluster,
    _dir: tempfile::TempDir,
}

impl Scene {
    async fn started(flags: &[&str]) -> Scene {
        let dir = tempfile::tempdir().expect("a directory");
        let flags = flags.iter().map(|flag| (*flag).to_owned()).collect();
        let shape = ClusterShape { nodes: Some(3), base_port: Some(0), flags };
        let program = env!("CARGO_BIN_EXE_mini-raft").as_ref();
        let mut cluster = LocalCluster::open_or_create(dir.path(), &shape, program).expect("a cluster");
        cluster.start(LONG, &mut |_| {}).await.and_then(Started::complete).expect("it starts");
        Scene { cluster, _dir: dir }
    }

    fn url(&self, node: usize) -> NodeUrl {
        self.cluster.urls()[node].clone()
    }

    /// Connections with the token of the cluster, if it has one.
    fn http(&self) -> Http {
        self.cluster.http().expect("a token")
    }

    async fn leader(&self) -> usize {
        loop {
            let view = ClusterView::of(&self.http(), &self.cluster.nodes(), LONG).await;
            if let Some(leader) = view.leader() {
                return self.cluster.nodes().iter().position(|node| node.id == leader.id).expect("a node");
            }
        }
    }

    async fn set(&self, key: &str, value: &str) {
        let mut client = self.cluster.client(LONG).expect("a client");
        client.set(key, value.to_owned().into(), &WriteCondition::Always).await.expect("it is written");
    }

    async fn ask(&self, node: usize, request: ApiRequest) -> Reply {
        Http::new().ask(&self.url(node), &request, LONG).await.expect("an answer")
    }
}

impl Drop for Scene {
    fn drop(&mut self) {
        for node in self.cluster.nodes() {
            // This fails for a node that the test has ended.
            let _ = self.cluster.signal(&node.id, Signal::Kill);
        }
    }
}

/// A reader of the cluster's feed, and what it has read.
struct Watcher {
    feed: FeedSubscription,
    last_id: String,
    reader: Reader,
}

impl Watcher {
    async fn of(http: &Http, node: &NodeUrl) -> Watcher {
        let feed = FeedSubscription::open_cluster(http, node, None).await.expect("a feed");
        Watcher { feed, last_id: String::new(), reader: Reader::new() }
    }

    /// Reads until `is_so` returns true for the state of the nodes.
    async fn until(&mut self, is_so: impl Fn(&Run) -> bool) -> Run {
        loop {
            match tokio::time::timeout(LONG, self.feed.next()).await.expect("it says something") {
                Ok(FeedItem::Line { id, line: lines }) => {
                    self.last_id = id;
                    for line in lines.lines() {
                        self.reader.line(line).unwrap_or_else(|problem| panic!("{problem}: {line}"));
                    }
                }
                other => panic!("{other:?} is no part of what happens"),
            }
            let mut run = Run::of_record(Arc::new(self.reader.record().clone()));
            run.run_until(Micros::MAX, &mut Vec::new());
            if is_so(&run) {
                assert_eq!(run.checks().violations(), []);
                return run;
            }
        }
    }
}

/// Whether all `up` running nodes have this value.
fn all_hold(run: &Run, key: &str, value: &str, up: usize) -> bool {
    let machines = run.world().machines().iter().filter_map(|machine| machine.kv());
    machines.filter(|kv| kv.get(key).as_deref() == Some(value)).count() == up
}

#[tokio::test]
async fn whoever_watches_by_way_of_one_node_sees_all_of_them_and_goes_on_after_a_break() {
    let mut scene = Scene::started(&[]).await;
    let leader = scene.leader().await;
    let (by, other) = ((leader + 1) % 3, (leader + 2) % 3);
    scene.set("a", "1").await;
    let mut watcher = Watcher::of(&Http::new(), &scene.url(by)).await;
    watcher.until(|run| all_hold(run, "a", "1", 3)).await;
    scene.set("b", "2").await;
    let run = watcher.until(|run| all_hold(run, "b", "2", 3)).await;
    assert_eq!(run.world().leader(), Some(NodeId(leader as u32)));

    // After a lost connection, the watcher misses nothing: neither writes, nor the crash of the leader.
    let nodes = scene.cluster.nodes();
    let seen = watcher.reader.record().next();
    scene.cluster.kill(&nodes[leader].id).await.expect("it is killed");
    scene.set("c", "3").await;
    watcher.feed = FeedSubscription::open_cluster(&Http::new(), &scene.url(by), Some(&watcher.last_id))
        .await
        .expect("a feed");
    let run = watcher.until(|run| all_hold(run, "c", "3", 2)).await;
    let is_up = |node: usize| run.world().machines()[node].status() == Status::Running;
    assert_eq!((is_up(leader), is_up(by), is_up(other)), (false, true, true));
    assert!(watcher.reader.record().next() > seen + 10);

    // The watcher's state of each node agrees with the node's own status.
    let view = ClusterView::of(&Http::new(), &nodes, LONG).await;
    for (node, machine) in view.nodes.iter().zip(run.world().machines()) {
        let told = machine.node().map(|node| (node.current_term().0, node.log().last().index));
        let said = node.status.as_ref().ok().map(|status| (status.term, Index(status.last_index)));
        assert_eq!(told, said, "{}", node.node.id);
    }
}

/// All nodes require the token, also from the node that gathers their feeds.
#[tokio::test]
async fn a_cluster_that_asks_for_a_token_is_seen_whole_by_way_of_one_node() {
    let dir = tempfile::tempdir().expect("a directory");
    let token = dir.path().join("token");
    std::fs::write(&token, "a-token-of-32-characters-or-more").expect("it is written");
    let scene = Scene::started(&["--client-token-file", token.to_str().expect("UTF-8")]).await;
    let refused = FeedSubscription::open_cluster(&Http::new(), &scene.url(0), None).await;
    assert!(refused.is_err(), "it is seen without the token");
    let mut watcher = Watcher::of(&scene.http(), &scene.url(0)).await;
    scene.set("a", "1").await;
    watcher.until(|run| all_hold(run, "a", "1", 3)).await;
}

#[tokio::test]
async fn a_node_asks_another_one_only_what_its_page_may_ask() {
    let scene = Scene::started(&["--enable-chaos"]).await;
    let leader = scene.leader().await;
    let by = (leader + 1) % 3;
    let relayed = |path: &str| format!("/v1/cluster/node-{leader}/{path}");
    let write = ApiRequest::write(Method::PUT, relayed("kv/a%2Fb"), "1".into());
    let reply = scene.ask(by, write).await;
    assert_eq!(reply.status, StatusCode::CREATED);
    assert_eq!(reply.headers["served-by"], format!("node-{leader}"));
    let read = scene.ask(by, ApiRequest::get(relayed("kv/a%2Fb?consistency=stale"))).await;
    assert_eq!(&read.body[..], b"1");
    let status: Value =
        serde_json::from_slice(&scene.ask(by, ApiRequest::get(relayed("status"))).await.body).expect("JSON");
    assert_eq!(status["id"], format!("node-{leader}"));

    for path in ["watch", "openapi.json", "cluster/node-0/status", "../livez", "statuses", "chaos"] {
        assert_eq!(
            scene.ask(by, ApiRequest::get(relayed(path))).await.status,
            StatusCode::NOT_FOUND,
            "{path}"
        );
    }
    for stranger in ["node-7", "127.0.0.1:80", "node-00"] {
        let reply = scene.ask(by, ApiRequest::get(format!("/v1/cluster/{stranger}/status"))).await;
        assert_eq!(reply.status, StatusCode::NOT_FOUND, "{stranger}");
    }
    let from_elsewhere = ApiRequest::get(relayed("status")).with("origin", "http://evil.example");
    assert_eq!(scene.ask(by, from_elsewhere).await.status, StatusCode::FORBIDDEN);

    let heal = ApiRequest::post(relayed("chaos/heal"), &json!({}));
    assert_eq!(scene.ask(by, heal).await.status, StatusCode::NO_CONTENT);
}

#[tokio::test]
async fn without_chaos_nobody_is_harmed_by_way_of_another() {
    let scene = Scene::started(&[]).await;
    let reply = scene.ask(0, ApiRequest::post("/v1/cluster/node-1/chaos/heal".to_owned(), &json!({}))).await;
    assert_eq!(reply.status, StatusCode::NOT_FOUND);
    let page = scene.ask(0, ApiRequest::get("/".to_owned())).await;
    assert_eq!(page.headers["served-by"], "node-0");
    assert!(!page.headers.contains_key("raft-chaos"));
}
