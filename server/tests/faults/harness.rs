//! A cluster of real processes for one test.

use std::fs::OpenOptions;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::Duration;

use bytes::Bytes;
use mini_raft_harness::cluster::manifest::Manifest;
use mini_raft_harness::cluster::{ClusterShape, LocalCluster, Started};
use mini_raft_node::client::kv::{RequestedConsistency, WriteCondition};
use mini_raft_node::client::view::{ClusterView, status_of};
use mini_raft_node::client::{ApiRequest, ClusterClient, Http, NodeStatus, NodeUrl, Reply};
use serde_json::Value;
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

/// Time limit for everything that a test waits for: far longer than it takes on a busy machine.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(60);
/// Delay between two checks of what a test waits for.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Timeout for the answer of one node.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// Number of lines that are shown of each log when a test fails.
const LOG_LINES: usize = 25;

pub(crate) const PROGRAM: &str = env!("CARGO_BIN_EXE_mini-raft");

/// A cluster whose processes end when it is dropped. If its test has failed, the ends of their logs are shown.
pub(crate) struct TestCluster {
    pub(crate) cluster: LocalCluster,
    pub(crate) http: Http,
    dir: TempDir,
    by_hand: Vec<(String, Child)>,
}

impl TestCluster {
    /// Starts this many nodes with these additional flags, and waits until they are ready.
    pub(crate) async fn start(nodes: u16, arguments: &[&str]) -> TestCluster {
        let dir = tempfile::tempdir().expect("a directory");
        let flags = arguments.iter().map(|&argument| argument.to_owned()).collect();
        let shape = ClusterShape { nodes: Some(nodes), base_port: Some(0), flags };
        let mut cluster = LocalCluster::open_or_create(&dir.path().join("c"), &shape, Path::new(PROGRAM))
            .expect("a cluster");
        cluster.start(TIMEOUT, &mut |_| {}).await.and_then(Started::complete).expect("the nodes start");
        TestCluster { cluster, http: Http::new(), dir, by_hand: Vec::new() }
    }

    pub(crate) fn ids(&self) -> Vec<String> {
        self.cluster.nodes().into_iter().map(|node| node.id).collect()
    }

    pub(crate) fn url(&self, id: &str) -> NodeUrl {
        self.cluster.nodes().into_iter().find(|node| node.id == id).expect("a node").url
    }

    /// A path for a file or directory that goes away with the cluster.
    pub(crate) fn scratch(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    pub(crate) fn data(&self, id: &str) -> PathBuf {
        self.cluster.dir().join(id)
    }

    /// The whole log of a node.
    pub(crate) fn log(&self, id: &str) -> String {
        std::fs::read_to_string(self.cluster.log_file(id)).expect("a log")
    }

    /// Waits until the log of a node contains this text. A thread of its own writes the log, so it may lag behind.
    pub(crate) async fn logs(&self, id: &str, text: &str) {
        eventually(&format!("\"{text}\" in the log of {id}"), async || {
            self.log(id).contains(text).then_some(())
        })
        .await;
    }

    /// `mini-raft node` as the cluster starts it, but without `--data`. The test can read its error output.
    pub(crate) fn node_command(&self, id: &str) -> Command {
        self.node_command_of(id, &Manifest::load(self.cluster.dir()).expect("a manifest").cluster)
    }

    /// Like [`node_command`](Self::node_command), but for a cluster with this name.
    pub(crate) fn node_command_of(&self, id: &str, cluster: &str) -> Command {
        let manifest = Manifest::load(self.cluster.dir()).expect("a manifest");
        let peers: Vec<String> =
            manifest.nodes.iter().map(|member| format!("{}={}", member.id, member.url())).collect();
        let mut command = Command::new(PROGRAM);
        command.args(["node", "--id", id, "--peers", &peers.join(","), "--cluster", cluster]);
        command.arg("--peer-secret-file").arg(self.cluster.dir().join("secret"));
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
        command
    }

    /// Starts a node that does not run, as a child of this test and with additional flags. Waits until all nodes follow
    /// a leader.
    pub(crate) async fn restart_by_hand(&mut self, id: &str, flags: &[&str]) {
        self.spawn_by_hand(id, flags);
        self.leader().await;
    }

    /// Like [`restart_by_hand`](Self::restart_by_hand), but without waiting.
    pub(crate) fn spawn_by_hand(&mut self, id: &str, flags: &[&str]) {
        let log = OpenOptions::new().append(true).open(self.cluster.log_file(id)).expect("a log");
        self.spawn_logging_to(id, flags, log);
    }

    /// Like [`spawn_by_hand`](Self::spawn_by_hand), but with this standard error.
    pub(crate) fn spawn_logging_to(&mut self, id: &str, flags: &[&str], log: impl Into<Stdio>) {
        let mut command = self.node_command(id);
        command.args(flags).arg("--data").arg(self.data(id)).stderr(log);
        self.by_hand.push((id.to_owned(), command.spawn().expect("it starts")));
    }

    /// Like [`spawn_by_hand`](Self::spawn_by_hand), but with this whole command.
    pub(crate) fn spawn_command(&mut self, id: &str, mut command: Command) {
        let log = OpenOptions::new().append(true).open(self.cluster.log_file(id)).expect("a log");
        self.by_hand.push((id.to_owned(), command.stderr(log).spawn().expect("it starts")));
    }

    /// Returns how a node that was started by hand has ended, or `None` while it runs.
    pub(crate) fn ended_by_hand(&mut self, id: &str) -> Option<ExitStatus> {
        let (_, child) =
            self.by_hand.iter_mut().find(|(other, _)| other == id).expect("it was started by hand");
        child.try_wait().expect("it is this test's child")
    }

    /// The process id of a node that was started by hand.
    pub(crate) fn pid_by_hand(&self, id: &str) -> u32 {
        self.by_hand.iter().find(|(other, _)| other == id).expect("it was started by hand").1.id()
    }

    /// Kills a node that was started by hand, and forgets it.
    pub(crate) fn kill_by_hand(&mut self, id: &str) {
        let place = self.by_hand.iter().position(|(other, _)| other == id).expect("it was started by hand");
        let (_, mut child) = self.by_hand.swap_remove(place);
        child.kill().expect("it runs");
        child.wait().expect("it is this test's child");
    }

    /// A client with a long timeout.
    pub(crate) fn client(&self) -> ClusterClient {
        ClusterClient::new(self.cluster.urls(), TIMEOUT)
    }

    pub(crate) async fn put(&self, key: &str, value: &str) {
        let value = Bytes::copy_from_slice(value.as_bytes());
        let written = self.client().set(key, value, &WriteCondition::Always).await;
        written.unwrap_or_else(|error| panic!("{key} was not written: {error}"));
    }

    pub(crate) async fn get(&self, key: &str) -> Option<String> {
        let found = self.client().get(key, RequestedConsistency::Linearizable).await;
        let found = found.unwrap_or_else(|error| panic!("{key} was not read: {error}"));
        found.map(|found| String::from_utf8(found.value.to_vec()).expect("UTF-8"))
    }

    /// Returns one node's answer to one request, whatever the answer says.
    pub(crate) async fn ask(&self, id: &str, request: &ApiRequest) -> Result<Reply, String> {
        self.http.ask(&self.url(id), request, ANSWER_TIMEOUT).await
    }

    pub(crate) async fn status(&self, id: &str) -> Result<NodeStatus, String> {
        status_of(&self.http, &self.url(id), ANSWER_TIMEOUT).await
    }

    /// Waits until these nodes agree on a leader that is one of them, and returns its status.
    pub(crate) async fn leader_of(&self, ids: &[String]) -> NodeStatus {
        eventually("a leader", async || {
            let mut statuses = Vec::new();
            for id in ids {
                statuses.push(self.status(id).await.ok()?);
            }
            let leader = statuses.iter().find(|status| status.is_leader() && status.ready)?;
            let agreed = |status: &NodeStatus| {
                status.term == leader.term && status.leader.as_ref() == Some(&leader.id)
            };
            statuses.iter().all(agreed).then(|| leader.clone())
        })
        .await
    }

    /// Waits until all nodes agree on a leader, and returns its status.
    pub(crate) async fn leader(&self) -> NodeStatus {
        self.leader_of(&self.ids()).await
    }

    /// Waits until all nodes have applied the same entries and have the same state.
    pub(crate) async fn all_equal(&self) {
        let nodes = self.cluster.nodes();
        eventually("equal stores on all nodes", async || {
            let view = ClusterView::of(&self.http, &nodes, ANSWER_TIMEOUT).await;
            let states: Vec<_> = view.answers().map(|it| (it.last_applied, it.digest.clone())).collect();
            let equal = states.len() == nodes.len() && states.iter().all(|state| *state == states[0]);
            equal.then_some(())
        })
        .await;
    }
}

impl Drop for TestCluster {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for id in self.ids() {
                eprintln!("--- the end of the log of {id}:\n{}", self.cluster.end_of_log(&id, LOG_LINES));
            }
        }
        for (_, child) in &mut self.by_hand {
            // A process that has ended already causes an error, which does not matter.
            let _ = child.kill();
            let _ = child.wait();
        }
        self.cluster.kill_own();
    }
}

/// Calls `look` until it finds something, and returns that. Panics after the time limit.
pub(crate) async fn eventually<T>(what: &str, mut look: impl AsyncFnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        if let Some(found) = look().await {
            return found;
        }
        assert!(Instant::now() < deadline, "{what} did not come within {} s", TIMEOUT.as_secs());
        sleep(POLL_INTERVAL).await;
    }
}

/// All nodes except this one.
pub(crate) fn without(ids: &[String], id: &str) -> Vec<String> {
    ids.iter().filter(|other| *other != id).cloned().collect()
}

/// The fields of a problem document.
pub(crate) fn problem(reply: &Reply) -> Value {
    serde_json::from_slice(&reply.body).unwrap_or_else(|_| panic!("no problem document: {reply:?}"))
}

/// A write to one node, without an `Idempotency-Key`.
pub(crate) fn put_once(key: &str, value: &str) -> ApiRequest {
    let value = Bytes::copy_from_slice(value.as_bytes());
    ApiRequest::write_once(hyper::Method::PUT, format!("/v1/kv/{key}"), value)
}
