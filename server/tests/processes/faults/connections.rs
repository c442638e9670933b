//! Connections that are slow, idle, too many, or given up by their clients.

use std::io::Write;
use std::net::TcpStream;

use mini_raft_tests::short_or_full;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::fixture::raw::{connect, status, status_of, until_closed};
use crate::fixture::{STEADY, TestCluster, eventually, exclusive_load, put_once, until};

#[test]
fn headers_and_bodies_that_do_not_come_are_not_waited_for() {
    let test = TestCluster::start(1, &[]);
    let url = test.url("node-0");
    let mut headers = connect(&url);
    headers.write_all(b"GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Slow: ").expect("it is sent");
    let mut behind_another = connect(&url);
    behind_another.write_all(b"GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\nGET /li").expect("it is sent");
    let mut body = connect(&url);
    body.write_all(b"PUT /v1/kv/a HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 1000\r\n\r\nx")
        .expect("it is sent");
    let mut cut_off = connect(&url);
    cut_off
        .write_all(b"PUT /v1/kv/b HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 1000\r\n\r\nx")
        .expect("it is sent");
    cut_off.shutdown(std::net::Shutdown::Write).expect("it is open");
    until_closed(&mut headers);
    until_closed(&mut behind_another);
    until_closed(&mut cut_off);
    assert_eq!(status(&mut body), 408);
    assert_eq!(test.get("a"), None);
    assert_eq!(test.get("b"), None);
}

/// Peers and health checks have slots of their own. So a crowd of idle connections neither cuts the leader off from its
/// followers nor makes health checks fail.
#[test]
fn a_crowd_of_idle_connections_keeps_neither_peers_nor_health_checks_out() {
    // The beginning of a request, so that the node expects more of it.
    crowd_that_sends("GET /v1/status HTTP/1.1\r\n");
}

/// The slots for peers are not for clients that ask for a peer's path and then send nothing.
#[test]
fn a_crowd_that_only_claims_to_be_peers_gets_no_slot_of_theirs() {
    let head = "POST /raft/v1/stream HTTP/1.1\r\nHost: 127.0.0.1\r\nTransfer-Encoding: chunked\r\n\r\n";
    crowd_that_sends(head);
}

/// A health check has its slot for one answer only. A client that keeps the connection open takes no slot from a peer,
/// nor from the next health check.
#[test]
fn many_open_health_check_connections_block_neither_peers_nor_other_checks() {
    crowd_that_sends("GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
}

/// Raises the number of files that this process may open as far as the system allows.
fn make_room_for_the_crowd() {
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    // If that fails, the test reports which connection it could not open.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
}

fn crowd_that_sends(bytes: &str) {
    let _load = exclusive_load();
    make_room_for_the_crowd();
    // The leader is busy while it accepts the crowd. Only a crowd that keeps peers out may cause an election,
    // and it must do so before the node drops idle connections.
    let test = TestCluster::start(3, &["--election-timeout-ms=2000,2500", "--max-connections", "100"]);
    let leader = test.leader();
    let url = test.url(&leader.id);
    let mut crowd: Vec<TcpStream> = Vec::new();
    for _ in 0..short_or_full(300, 2_000) {
        let mut stream = connect(&url);
        // The node may have refused the connection already.
        let _ = stream.write_all(bytes.as_bytes());
        crowd.push(stream);
    }
    // When the node has answered the last connection, or closed it, it has assigned slots to all of them.
    status(crowd.last_mut().expect("a crowd"));
    assert_eq!(status_of(&url, b"GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"), 200);
    // A peer connects again while the crowd is there.
    let follower = test.others(&leader.id)[0].clone();
    test.kill(&follower);
    test.spawn(&follower);
    let after = test.leader();
    assert_eq!((after.id, after.term), (leader.id.clone(), leader.term), "the leader stayed");
    drop(crowd);
    test.put("afterwards", "v");
}

/// Whether or not these writes are done, their slots become free again. Otherwise a few impatient clients would fill a
/// node.
#[test]
fn clients_that_go_away_in_the_middle_leave_nothing_behind() {
    let test = TestCluster::start(3, &[STEADY, "--max-proposals", "8"]);
    let leader = test.leader();
    let url = test.url(&leader.id);
    for number in 0..short_or_full(50, 200) {
        let mut stream = connect(&url);
        let head =
            format!("PUT /v1/kv/k{number} HTTP/1.1\r\nHost: 127.0.0.1\r\nIdempotency-Key: i{number}\r\n");
        stream.write_all(format!("{head}Content-Length: 1\r\n\r\nv").as_bytes()).expect("it is sent");
        drop(stream);
    }
    for number in 0..short_or_full(50, 200) {
        let key = format!("k{number}");
        // This repeats the request under the same `Idempotency-Key`. If it was done, it is not done again; if not, it
        // is done now.
        let request = put_once(&key, "v").with("idempotency-key", format!("i{number}"));
        let reply = eventually("an answer", || {
            let reply = test.try_ask(&leader.id, &request).ok()?;
            (reply.status != 409 && reply.status != 429).then_some(reply)
        });
        assert_eq!(reply.status, 201, "{reply:?}");
    }
    let read = test.fetch(&leader.id, "/v1/kv/k49");
    assert_eq!(read.status, 200);
}

/// A client that watches for changes but never reads is disconnected. It costs the node a limited number of bytes, and
/// a slot for a while.
#[test]
fn a_watcher_that_does_not_read_loses_its_slot() {
    let test = TestCluster::start(1, &["--max-watchers", "1"]);
    let url = test.url("node-0");
    let watch = || {
        let mut watcher = connect(&url);
        watcher.write_all(b"GET /v1/watch HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n").expect("it is sent");
        let status = status(&mut watcher);
        (watcher, status)
    };
    let (_unread, first) = watch();
    assert_eq!((first, watch().1), (200, 429));
    // A few such values fill the buffers that the system has for a connection.
    let value = "v".repeat(512 << 10);
    until("a free slot", || {
        test.put("k", &value);
        watch().1 == 200
    });
}

/// As `nc -N` and socat do.
#[test]
fn a_client_that_closes_its_sending_side_gets_its_answer_but_does_not_keep_a_stream() {
    let test = TestCluster::start(1, &["--max-watchers", "1"]);
    let ask = |line: &str, rest: &str| {
        let mut stream = connect(&test.url("node-0"));
        write!(stream, "{line} HTTP/1.1\r\nHost: 127.0.0.1\r\n{rest}").expect("it is sent");
        stream.shutdown(std::net::Shutdown::Write).expect("a socket");
        until_closed(&mut stream)
    };
    let value = "v".repeat(1 << 20);
    let written = ask("PUT /v1/kv/k", &format!("Content-Length: {}\r\n\r\n{value}", value.len()));
    assert!(written.starts_with("HTTP/1.1 201 "), "{written}");
    let cut_short = ask("PUT /v1/kv/k", "Content-Length: 2\r\n\r\nx");
    assert!(cut_short.starts_with("HTTP/1.1 400 "), "{cut_short}");
    assert!(ask("GET /v1/kv/k", "\r\n").ends_with(&value));
    assert!(ask("GET /v1/kv", "\r\n").ends_with("\r\n0\r\n\r\n"), "the list has its last chunk");
    // The second watcher needs the slot of the first.
    for path in ["/readyz", "/v1/watch", "/v1/watch", "/v1/events", "/v1/cluster/events"] {
        let answer = ask(&format!("GET {path}"), "\r\n");
        assert!(answer.starts_with("HTTP/1.1 200 "), "{path}: {answer}");
    }
}

/// The leader waits for an election timeout before it begins a change.
#[test]
fn a_waiting_change_of_the_members_ends_with_its_client() {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader().id;
    let follower = &test.others(&leader)[0];
    let body = format!(r#"{{"remove":["{follower}"]}}"#);
    let head = "POST /v1/members HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json";
    let request = format!("{head}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    let relayed = request.replace("/v1/", &format!("/v1/cluster/{leader}/"));
    for request in [&request, &relayed] {
        let mut abandoned = connect(&test.url(&leader));
        abandoned.write_all(request.as_bytes()).expect("it is sent");
        abandoned.shutdown(std::net::Shutdown::Write).expect("a socket");
        assert_eq!(until_closed(&mut abandoned), "");
    }

    let mut repeated = connect(&test.url(&leader));
    repeated.write_all(request.as_bytes()).expect("it is sent");
    assert_eq!(status(&mut repeated), 200, "the follower was still a member");
}
