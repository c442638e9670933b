//! A cluster of `mini-raft start --tls`: every command works with it, and mistakes are explained.

use std::fs;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Output};

use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::{ApiRequest, ClusterClient, NodeUrl};

use crate::fixture::{
    BlockOn, Deadline, Launch, TIMEOUT, TestCluster, code, eventually, raw, stderr, stdout, until,
};

const CA_FILE: &str = ".mini-raft/tls/ca.pem";

fn run(test: &TestCluster, line: &str) -> Output {
    test.run(&line.split(' ').collect::<Vec<_>>())
}

/// Repeats a command until it succeeds: an election may come at any moment.
#[track_caller]
fn done(test: &TestCluster, line: &str) -> String {
    eventually(&format!("the success of `{line}`"), || {
        let output = run(test, line);
        eprint!("{}", stderr(&output));
        output.status.success().then(|| stdout(&output))
    })
}

/// Runs a command that must fail, until it does so with these words: on a busy machine, its time may run out first.
#[track_caller]
fn assert_refused(test: &TestCluster, line: &str, words: &str) {
    until(&format!("{words:?} from `{line}`"), || {
        let output = run(test, line);
        eprint!("{}", stderr(&output));
        assert!(!output.status.success(), "{line}: {}", stdout(&output));
        stderr(&output).contains(words)
    });
}

fn shell(test: &TestCluster, line: &str) -> String {
    stdout(&Command::new("bash").args(["-c", line]).env("no_proxy", "*").current_dir(test.path("")).run())
}

/// Starts the cluster with TLS and these arguments. Returns what the command prints, and the URLs in `status`.
fn start(test: &TestCluster, args: &[&str]) -> (String, Vec<NodeUrl>) {
    let output = test.start_command(&["--tls"]).args(args).run();
    assert!(output.status.success(), "{output:?}");
    let status = test.json(&["status"]);
    let nodes = status["nodes"].as_array().expect("nodes").iter();
    (
        stdout(&output),
        nodes.map(|node| node["url"].as_str().expect("a URL").parse().expect("a URL")).collect(),
    )
}

#[test]
fn every_command_works_with_a_cluster_that_speaks_tls() {
    let test = TestCluster::new(3);
    let (started, urls) = start(&test, &[]);
    let curl = started.lines().find(|line| line.starts_with("curl ")).expect("a line for curl");
    assert_eq!(
        shell(&test, &format!("{curl} --retry 30 --retry-delay 1")).lines().last(),
        Some("ok"),
        "{started}"
    );
    for key in ["ca.key", "node-0.key"] {
        let metadata = fs::metadata(test.path(".mini-raft/tls").join(key)).expect("a key");
        assert_eq!(metadata.permissions().mode() & 0o777, 0o600);
    }
    assert!(urls.iter().all(|url| url.is_tls() && started.contains(url.as_str())), "{started}");
    done(&test, "set a 1");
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
        done(&test, line);
    }
    for url in &urls {
        // One of the nodes leads, and the others forward the requests.
        let curl =
            format!("curl --silent --fail --retry 30 --retry-delay 1 --cacert {CA_FILE} {url}/v1/kv/b");
        assert_eq!(shell(&test, &format!("{curl} -X PUT -d {url} -o /dev/null && {curl}")), url.as_str());
        assert_eq!(done(&test, &format!("health --url {url}")), "ok\n");
    }
    let by_url = done(&test, &format!("status --format json --url {} --ca-file {CA_FILE}", urls[0]));
    assert!(
        by_url.contains(urls[2].as_str()),
        "a node is not a proxy, so the others are asked directly: {by_url}"
    );

    // The requests of the page.
    let http = test.local().http().expect("an authority");
    let from = |origin: String| ApiRequest::get("/version".to_owned()).with("origin", origin);
    for (scheme, status) in [("https", 200), ("http", 403)] {
        let request = from(format!("{scheme}://{}", urls[0].authority()));
        assert_eq!(http.ask(&urls[0], &request, TIMEOUT).block_on().expect("an answer").status, status);
    }
    let mut feed =
        eventually("a feed", || FeedSubscription::open_cluster(&http, &urls[0], None).block_on().ok());
    Deadline::after(TIMEOUT, "the events of another node").repeat(|| {
        let item = feed.next().block_on().expect("it goes on");
        matches!(item, FeedItem::Line { id, .. } if id.contains("node-2=")).then_some(())
    });

    assert_refused(&test, "start --tls=false", "`mini-raft stop --dir ");
    done(&test, "stop");
    assert!(done(&test, "start").contains(urls[0].as_str()), "the cluster keeps TLS");
    let mut client = ClusterClient::over(http, urls, TIMEOUT);
    client
        .call(&ApiRequest::get("/v1/kv/a".to_owned()))
        .block_on()
        .expect("it keeps its authority and its data");
}

#[test]
fn the_mistake_of_a_client_is_explained() {
    let (test, other) = (TestCluster::new(1), TestCluster::start(1, &[]));
    let plain = other.url("node-0");
    assert_refused(
        &other,
        &format!("get a --url {} --ca-file none", plain.clone().with_tls()),
        "cannot be read",
    );
    assert_refused(&test, "start -- --tls-cert-file a", "give --tls to `mini-raft start`");
    done(&test, "secret token");
    let url = start(&test, &["--client-token-file", "token"]).1.remove(0);
    let without_tls = format!("http://{}", url.authority());
    for command in ["get a", "set a 1", "status", "health"] {
        assert_refused(&test, &format!("{command} --url {without_tls}"), "begin the URL with https://");
    }
    assert!(shell(&test, &format!("curl --silent {without_tls}")).contains("tls_required"));
    let line = format!("get a --url {} --ca-file {CA_FILE}", plain.with_tls());
    assert_refused(&test, &line, "it does not speak TLS; begin its URL with http://");
    assert_refused(&test, &format!("get a --url {url}"), "it answers only clients that show its token");

    done(&other, "set a 1");
    done(&other, "stop");
    done(&other, "start --tls");
    assert_eq!(done(&other, "get a"), "1", "a cluster keeps its data when it gets TLS");
    assert_refused(&other, &format!("get a --url {url} --ca-file {CA_FILE}"), "not trusted here");
}

#[test]
fn handshakes_use_slots_for_a_while_and_clients_do_not_block_health_checks() {
    let test = TestCluster::new(1);
    let url = start(&test, &["--", "--max-connections", "8"]).1.remove(0);
    // A machine may be so busy that the first ones have ended before the client comes.
    let slow = eventually("handshakes that use all slots", || {
        let slow = [&b""[..], b"", b"\x16", b"\x16\x03\x01\x02\x00\x01"].map(|first_bytes| {
            let mut stream = raw::connect(&url);
            stream.write_all(first_bytes).expect("it is sent");
            stream
        });
        (code(&run(&test, "get a --timeout 200ms")) == 3).then_some(slow)
    });
    for mut stream in slow {
        raw::until_closed(&mut stream);
    }
    done(&test, "set a 1");

    // Watchers keep their slots, so only a reserved one is left.
    let http = test.local().http().expect("an authority");
    let watch = || FeedSubscription::watch(&http, &url, "", None).block_on().ok();
    let _watchers: Vec<_> = (0..4).map(|_| eventually("a free slot", watch)).collect();
    assert_eq!(run(&test, "get a --timeout 200ms").status.code(), Some(3));
    assert_eq!(done(&test, &format!("health --url {url}")), "ok\n");
}
