//! A cluster of `mini-raft start --tls`: every command works with it, and mistakes are explained.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Output};
use std::time::{Duration, Instant};

use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::{ApiRequest, ClusterClient, Http, NodeUrl};
use mini_raft_node::settings::tls_files::authorities_in;
use serde_json::Value;
use tempfile::TempDir;
use tokio::runtime::Runtime;

use super::script::{mini_raft, stderr, stdout};

const TIMEOUT: Duration = Duration::from_secs(60);
const CA_FILE: &str = ".mini-raft/tls/ca.pem";

/// A cluster in its own directory. Dropping it ends the cluster.
struct Scene(TempDir);

impl Scene {
    fn new() -> Scene {
        Scene(tempfile::tempdir().expect("a directory"))
    }

    fn run(&self, line: &str) -> Output {
        let args: Vec<&str> = line.split(' ').collect();
        mini_raft(&args).current_dir(self.0.path()).output().expect("the program can be run")
    }

    /// Repeats a command until it succeeds: an election may come at any moment.
    fn done(&self, line: &str) -> String {
        let began = Instant::now();
        loop {
            let output = self.run(line);
            if output.status.success() {
                return stdout(&output);
            }
            assert!(began.elapsed() < TIMEOUT, "{line}: {}", stderr(&output));
        }
    }

    /// Runs a command that must fail, until it does so with these words: on a busy machine, its time may run out first.
    #[track_caller]
    fn assert_refused(&self, line: &str, words: &str) {
        let began = Instant::now();
        loop {
            let output = self.run(line);
            assert!(!output.status.success(), "{line}: {}", stdout(&output));
            if stderr(&output).contains(words) {
                return;
            }
            assert!(began.elapsed() < TIMEOUT, "{line}: {}", stderr(&output));
        }
    }

    fn shell(&self, line: &str) -> String {
        let mut shell = Command::new("bash");
        shell.args(["-c", line]).env("no_proxy", "*").current_dir(self.0.path());
        stdout(&shell.output().expect("bash runs"))
    }

    fn urls(&self) -> Vec<NodeUrl> {
        let status: Value = serde_json::from_str(&self.done("status --format json")).expect("JSON");
        let nodes = status["nodes"].as_array().expect("nodes").iter();
        nodes.map(|node| node["url"].as_str().expect("a URL").parse().expect("a URL")).collect()
    }

    fn http(&self) -> Http {
        Http::with(None, authorities_in(&self.0.path().join(CA_FILE)).expect("the cluster has one"))
    }
}

impl Drop for Scene {
    fn drop(&mut self) {
        self.run("stop");
    }
}

#[tokio::test]
async fn every_command_works_with_a_cluster_that_speaks_tls() {
    let scene = Scene::new();
    let started = scene.done("start --tls --nodes 3 --base-port 0");
    let curl = started.lines().find(|line| line.starts_with("curl ")).expect("a line for curl");
    assert_eq!(
        scene.shell(&format!("{curl} --retry 30 --retry-delay 1")).lines().last(),
        Some("ok"),
        "{started}"
    );
    for key in ["ca.key", "node-0.key"] {
        let metadata = fs::metadata(scene.0.path().join(".mini-raft/tls").join(key)).expect("a key");
        assert_eq!(metadata.permissions().mode() & 0o777, 0o600);
    }
    let urls = scene.urls();
    assert!(urls.iter().all(|url| url.is_tls() && started.contains(url.as_str())), "{started}");
    scene.done("set a 1");
    for line in [
        "watch --once",
        "record --for 200ms --output trace",
        "bench --for 100ms --clients 2",
        "transfer",
        "backup file",
        "members",
        "snapshot",
        "list",
    ] {
        scene.done(line);
    }
    for url in &urls {
        // One of the nodes leads, and the others forward a request with a body, and redirect one without.
        let curl = format!(
            "curl --silent --fail --retry 30 --retry-delay 1 --location --cacert {CA_FILE} {url}/v1/kv/b"
        );
        assert_eq!(scene.shell(&format!("{curl} -X PUT -d {url} -o /dev/null && {curl}")), url.as_str());
        assert_eq!(scene.done(&format!("health --url {url}")), "ok\n");
    }
    let by_url = scene.done(&format!("status --format json --url {} --ca-file {CA_FILE}", urls[0]));
    assert!(
        by_url.contains(urls[2].as_str()),
        "a node is no proxy, so the others are asked directly: {by_url}"
    );

    // The requests of the page.
    let http = scene.http();
    let from = |origin: String| ApiRequest::get("/version".to_owned()).with("origin", origin);
    for (scheme, status) in [("https", 200), ("http", 403)] {
        let request = from(format!("{scheme}://{}", urls[0].authority()));
        assert_eq!(http.ask(&urls[0], &request, TIMEOUT).await.expect("an answer").status, status);
    }
    let of_another_node = async {
        let mut feed = loop {
            if let Ok(feed) = FeedSubscription::open_cluster(&http, &urls[0], None).await {
                break feed;
            }
        };
        let is_of_node_2 = |item| matches!(item, FeedItem::Line { id, .. } if id.contains("node-2="));
        while !is_of_node_2(feed.next().await.expect("it goes on")) {}
    };
    tokio::time::timeout(TIMEOUT, of_another_node).await.expect("the events of another node");

    scene.assert_refused("start --tls=false", "`mini-raft stop --dir ");
    scene.done("stop");
    assert!(scene.done("start").contains(urls[0].as_str()), "the cluster keeps TLS");
    let mut client = ClusterClient::over(http, urls, TIMEOUT);
    client.call(&ApiRequest::get("/v1/kv/a".to_owned())).await.expect("it keeps its authority and its data");
}

#[test]
fn a_client_is_told_its_mistake() {
    let (scene, other) = (Scene::new(), Scene::new());
    other.done("start --nodes 1 --base-port 0");
    let plain = other.urls().remove(0);
    other.assert_refused(
        &format!("get a --url {} --ca-file none", plain.clone().with_tls()),
        "cannot be read",
    );
    scene.assert_refused("start -- --tls-cert-file a", "give --tls to `mini-raft start`");
    scene.done("secret token");
    scene.done("start --tls --nodes 1 --base-port 0 --client-token-file token");
    let url = scene.urls().remove(0);
    let without_tls = format!("http://{}", url.authority());
    for command in ["get a", "set a 1", "status", "health"] {
        scene.assert_refused(&format!("{command} --url {without_tls}"), "begin the URL with https://");
    }
    assert!(scene.shell(&format!("curl --silent {without_tls}")).contains("tls_required"));
    let line = format!("get a --url {} --ca-file {CA_FILE}", plain.with_tls());
    scene.assert_refused(&line, "it does not speak TLS; begin its URL with http://");
    scene.assert_refused(&format!("get a --url {url}"), "it answers only clients that show its token");
    let sign_in =
        format!("curl -si -X POST --cacert {CA_FILE} --oauth2-bearer $(cat token) {url}/v1/session");
    assert!(scene.shell(&sign_in).contains("; Secure"));

    other.done("set a 1");
    other.done("stop");
    other.done("start --tls");
    assert_eq!(other.done("get a"), "1", "a cluster keeps its data when it gets TLS");
    other.assert_refused(&format!("get a --url {url} --ca-file {CA_FILE}"), "not trusted here");
}

#[test]
fn handshakes_use_slots_for_a_while_and_clients_keep_no_health_check_out() {
    let scene = Scene::new();
    scene.done("start --tls --nodes 1 --base-port 0 -- --max-connections 8");
    let url = scene.urls().remove(0);
    let began = Instant::now();
    let mut slow = Vec::new();
    // A machine may be so busy that the first ones have ended before the client comes.
    while slow.is_empty() || scene.run("get a --timeout 200ms").status.code() != Some(3) {
        assert!(began.elapsed() < TIMEOUT, "handshakes count against no limit");
        slow = [&b""[..], b"", b"\x16", b"\x16\x03\x01\x02\x00\x01"]
            .into_iter()
            .map(|first_bytes| {
                let mut stream = TcpStream::connect(url.authority()).expect("a connection");
                stream.write_all(first_bytes).expect("it is sent");
                stream
            })
            .collect();
    }
    for mut stream in slow {
        stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
        let end = stream.read_to_end(&mut Vec::new()).map_err(|error| error.kind());
        assert!(matches!(end, Ok(_) | Err(std::io::ErrorKind::ConnectionReset)), "it stays open: {end:?}");
    }
    scene.done("set a 1");

    // Watchers keep their slots, so only a reserved one is left.
    let (runtime, http, mut watchers) = (Runtime::new().expect("a runtime"), scene.http(), Vec::new());
    let began = Instant::now();
    while watchers.len() < 4 {
        assert!(began.elapsed() < TIMEOUT, "a slot is not free again");
        watchers.extend(runtime.block_on(FeedSubscription::watch(&http, &url, "", None)));
    }
    assert_eq!(scene.run("get a --timeout 200ms").status.code(), Some(3));
    assert_eq!(scene.done(&format!("health --url {url}")), "ok\n");
}
