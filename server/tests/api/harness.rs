//! A cluster of one real node for one test.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::path::Path;
use std::time::{Duration, Instant};

use bytes::Bytes;
use hyper::Method;
use mini_raft_harness::cluster::{ClusterShape, LocalCluster, Started};
use mini_raft_node::client::{ApiRequest, Http, NodeUrl, Reply};
use serde_json::Value;
use tempfile::TempDir;

/// Timeout, far longer than any step takes on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);

/// A node without peers. Dropping it ends its process.
pub(crate) struct TestNode {
    cluster: LocalCluster,
    http: Http,
    _dir: TempDir,
}

impl TestNode {
    /// Starts a node with these arguments besides the usual ones, and waits until it is ready.
    pub(crate) async fn start(arguments: &[&str]) -> TestNode {
        let dir = tempfile::tempdir().expect("a directory");
        let flags = arguments.iter().map(|&argument| argument.to_owned()).collect();
        let shape = ClusterShape { nodes: Some(1), base_port: Some(0), flags };
        let program = Path::new(env!("CARGO_BIN_EXE_mini-raft"));
        let cluster =
            LocalCluster::open_or_create(&dir.path().join("c"), &shape, program).expect("a cluster");
        let mut node = TestNode { cluster, http: Http::new(), _dir: dir };
        let started = node.cluster.start(TIMEOUT, &mut |_| {}).await;
        started.and_then(Started::complete).expect("it starts");
        node
    }

    pub(crate) fn url(&self) -> NodeUrl {
        self.cluster.urls().remove(0)
    }

    pub(crate) async fn ask(&self, request: &ApiRequest) -> Reply {
        self.http.ask(&self.url(), request, TIMEOUT).await.expect("an answer")
    }

    /// Sends a `GET` request with these headers.
    pub(crate) async fn get(&self, path: &str, headers: &[(&'static str, &str)]) -> Reply {
        let request = ApiRequest::get(path.to_owned());
        let with = |request: ApiRequest, (name, value): &(&'static str, &str)| request.with(name, *value);
        self.ask(&headers.iter().fold(request, with)).await
    }

    pub(crate) async fn put(&self, path: &str, value: &str) -> Reply {
        let value = Bytes::copy_from_slice(value.as_bytes());
        self.ask(&ApiRequest::write_once(Method::PUT, path.to_owned(), value)).await
    }

    /// Opens an event stream. `headers` has further header lines.
    pub(crate) fn listen(&self, path: &str, headers: &str) -> Listener {
        let mut stream = TcpStream::connect(self.url().authority()).expect("a connection");
        stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
        let head = format!("GET {path} HTTP/1.1\r\nHost: {}\r\n{headers}\r\n", self.url().authority());
        stream.write_all(head.as_bytes()).expect("it is sent");
        let mut listener = Listener { lines: BufReader::new(stream), head: String::new() };
        while !listener.head.ends_with("\r\n\r\n") {
            let line = listener.line();
            listener.head.push_str(&line);
        }
        listener
    }
}

impl Drop for TestNode {
    fn drop(&mut self) {
        self.cluster.kill_own();
    }
}

/// Reads an event stream as a browser does.
pub(crate) struct Listener {
    lines: BufReader<TcpStream>,
    /// The status and the headers of the answer.
    pub(crate) head: String,
}

/// An event as a browser passes it to a page, with the id that the browser then remembers.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Heard {
    pub(crate) id: String,
    pub(crate) name: String,
    pub(crate) data: String,
}

impl Listener {
    fn line(&mut self) -> String {
        let mut line = String::new();
        self.lines.read_line(&mut line).expect("a line, or the end");
        line
    }

    /// Returns the next block of lines, which is an event if it has data.
    pub(crate) fn next(&mut self) -> Heard {
        let mut heard = Heard::default();
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let line = self.line();
            // Keep-alive comments alone do not end the wait.
            assert!(Instant::now() < deadline, "nothing else comes");
            // The lines around a chunk of the body have no colon.
            match line.trim_end().split_once(": ") {
                Some(("id", id)) => heard.id = id.to_owned(),
                Some(("event", name)) => heard.name = name.to_owned(),
                Some(("data", data)) => heard.data = data.to_owned(),
                _ if heard != Heard::default() => return heard,
                _ => assert!(!line.is_empty(), "the stream has ended"),
            }
        }
    }
}

/// The `code` of a problem.
pub(crate) fn code_of(reply: &Reply) -> String {
    let problem: Value = serde_json::from_slice(&reply.body).unwrap_or_default();
    problem["code"].as_str().unwrap_or_default().to_owned()
}

pub(crate) fn header<'a>(reply: &'a Reply, name: &str) -> &'a str {
    reply.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}
