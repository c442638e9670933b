//! How nodes with empty disks begin, and what can be rescued when most disks are lost.

use std::fs::{self, File};
use std::process::{Child, Command, Output, Stdio};

use mini_raft_node::client::NodeStatus;
use serde_json::Value;

use super::harness::{PROGRAM, TestCluster, eventually};

/// A node that a test starts with its own peers and flags. It ends when this value is dropped.
struct Node(Child);

impl Drop for Node {
    fn drop(&mut self) {
        // A process that has ended already causes an error, which does not matter.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Addresses and a secret for this many nodes, none of which runs or has data.
async fn unused(nodes: u16) -> TestCluster {
    let mut test = TestCluster::start(nodes, &[]).await;
    test.cluster.kill_together(&test.ids()).await.expect("they end");
    test.ids().iter().for_each(|id| fs::remove_dir_all(test.data(id)).expect("it is wiped"));
    test
}

/// Starts a node with a new process log. Its `--peers` are the first `listed` nodes.
fn start(test: &TestCluster, id: &str, listed: usize, flags: &[&str]) -> Node {
    let peers: Vec<String> = test.ids()[..listed].iter().map(|id| format!("{id}={}", test.url(id))).collect();
    let mut command = Command::new(PROGRAM);
    command.args(["node", "--id", id, "--cluster", "bootstrap", "--peers", &peers.join(",")]).args(flags);
    command.arg("--peer-secret-file").arg(test.cluster.dir().join("secret")).arg("--data").arg(test.data(id));
    command.stdin(Stdio::null()).stdout(Stdio::null());
    Node(command.stderr(File::create(test.cluster.log_file(id)).expect("a log")).spawn().expect("it starts"))
}

fn run(test: &TestCluster, id: &str, args: &[&str]) -> Output {
    let mut command = Command::new(PROGRAM);
    command.args(args).args(["--url", &test.url(id).to_string(), "--timeout", "60"]);
    command.stdin(Stdio::null()).output().expect("the program runs")
}

async fn status_when(test: &TestCluster, id: &str, is_so: impl Fn(&NodeStatus) -> bool) -> NodeStatus {
    eventually("the expected status", async || test.status(id).await.ok().filter(&is_so)).await
}

/// Waits until a node has decided how it begins, and returns its voters.
async fn voters(test: &TestCluster, id: &str) -> Vec<String> {
    status_when(test, id, |status| status.loading.is_none()).await.voters
}

/// Makes node-0 a cluster of one with a key, and ends it.
async fn write_alone(test: &TestCluster) {
    let _alone = start(test, "node-0", 1, &[]);
    test.put("city", "Oslo").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_nodes_beside_a_log_wait_to_be_added_whatever_their_flags() {
    for flags in [&[][..], &["--new-cluster"]] {
        let test = unused(3).await;
        write_alone(&test).await;
        let _old = start(&test, "node-0", 3, flags);
        test.leader_of(&test.ids()[..1]).await;
        let _new = ["node-1", "node-2"].map(|id| start(&test, id, 3, flags));
        for id in ["node-1", "node-2"] {
            assert_eq!(voters(&test, id).await, [""; 0], "{id} with {flags:?}");
            test.logs(id, &format!("members --add {id}")).await;
        }
        let added = run(&test, "node-0", &["members", "--add", "node-1", "--add", "node-2"]);
        assert!(added.status.success(), "{added:?}");
        assert_eq!(test.leader().await.voters, test.ids());
        test.all_equal().await;
        assert_eq!(test.get("city").await.as_deref(), Some("Oslo"), "{flags:?}");
    }
}

/// Each of the four new nodes has answers from a majority of the others.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_nodes_wait_for_the_one_peer_that_is_down() {
    let test = unused(5).await;
    write_alone(&test).await;
    let new = &test.ids()[1..];
    let _new: Vec<Node> = new.iter().map(|id| start(&test, id, 5, &[])).collect();
    for id in new {
        test.logs(id, "start node-0. ").await;
    }
    let _old = start(&test, "node-0", 5, &[]);
    for id in new {
        assert_eq!(voters(&test, id).await, [""; 0], "{id}");
    }
    test.leader_of(&test.ids()[..1]).await;
    let read = run(&test, "node-0", &["get", "city"]);
    assert_eq!(read.stdout, b"Oslo", "{read:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_that_runs_but_keeps_its_status_secret_prevents_a_new_cluster() {
    let test = unused(3).await;
    write_alone(&test).await;
    let token = test.scratch("token");
    assert!(Command::new(PROGRAM).arg("secret").arg(&token).output().expect("it runs").status.success());
    let with_token = ["--client-token-file", token.to_str().expect("UTF-8")];
    let _old = start(&test, "node-0", 3, &with_token);
    test.logs("node-0", "listening").await;
    let _without = start(&test, "node-1", 3, &["--new-cluster"]);
    let _with = start(&test, "node-2", 3, &with_token);
    test.logs("node-1", "the same --client-token-file").await;
    test.logs("node-2", "members --add node-2").await;
    assert!(test.status("node-1").await.is_err(), "it has not begun");
}

/// Compose and Kubernetes start their nodes like this.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_without_flags_found_a_cluster_when_all_run() {
    let test = unused(5).await;
    let _nodes: Vec<Node> = test.ids().iter().map(|id| start(&test, id, 5, &[])).collect();
    test.put("city", "Oslo").await;
    for id in test.ids() {
        assert_eq!(status_when(&test, &id, |status| status.ready).await.voters, test.ids(), "{id}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_voter_that_starts_late_takes_the_voters_of_the_cluster_and_not_its_peers() {
    let test = unused(5).await;
    let _founders = ["node-0", "node-1"].map(|id| start(&test, id, 3, &["--new-cluster"]));
    test.put("city", "Oslo").await;
    let _late = start(&test, "node-2", 5, &[]);
    assert_eq!(voters(&test, "node-2").await, test.ids()[..3]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_rescue_export_fails_or_says_what_it_lacks() {
    let mut test = TestCluster::start(3, &[]).await;
    let export = |test: &TestCluster, id: &str| {
        let output = run(test, id, &["list", "--consistency", "stale", "--format", "json"]);
        let keys = serde_json::from_slice::<Vec<Value>>(&output.stdout).ok().map(|keys| keys.len());
        (output.status.code(), keys, String::from_utf8_lossy(&output.stderr).into_owned())
    };
    test.put("early", "v").await;
    test.all_equal().await;
    let snapshot = test.client().snapshot(&test.url("node-0")).await.expect("a snapshot").index;
    test.put("late", "v").await;
    test.all_equal().await;
    status_when(&test, "node-0", |status| status.ready).await;
    assert_eq!(export(&test, "node-0"), (Some(0), Some(2), String::new()));

    test.cluster.kill_together(&test.ids()).await.expect("they end");
    fs::remove_dir_all(test.data("node-2")).expect("it is wiped");
    test.cluster.spawn("node-0").expect("it starts");
    test.cluster.spawn("node-2").expect("it starts");
    status_when(&test, "node-2", |status| status.forgetful).await;
    let (code, keys, said) = export(&test, "node-2");
    assert!((code, keys) == (Some(3), None) && said.contains("lost its disk"), "{code:?} {keys:?} {said}");
    let read = run(&test, "node-2", &["get", "early", "--consistency", "stale"]);
    assert_eq!(read.status.code(), Some(3), "it must not say that there is no such key: {read:?}");

    let (code, keys, said) = export(&test, "node-0");
    assert_eq!((code, keys), (Some(0), Some(1)), "{said}");
    assert!(said.contains(&format!("has not applied entries {} to", snapshot + 1)), "{said}");

    test.cluster.kill("node-0").await.expect("it ends");
    test.cluster.spawn("node-1").expect("it starts");
    status_when(&test, "node-1", |status| status.last_index > 0).await;
    let (code, keys, said) = export(&test, "node-1");
    assert!((code, keys) == (Some(3), None) && said.contains("entries 1 to"), "{code:?} {keys:?} {said}");
}
