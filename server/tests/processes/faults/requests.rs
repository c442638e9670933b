//! Requests that are malformed, too large, too many, or not allowed.

use std::io::Write;

use crate::fixture::raw::{connect, status_of};
use crate::fixture::{BlockOn, Deadline, STEADY, TIMEOUT, TestCluster, eventually, problem, put_once};

use mini_raft_node::client::ApiRequest;

/// Each of these requests is refused with a 4xx status or by closing the connection, and the node goes on.
#[test]
fn malformed_and_oversize_requests_are_refused_and_never_a_fault_of_the_server() {
    let test = TestCluster::start(1, &[]);
    let url = test.url("node-0");
    let before = test.status("node-0");
    let host = url.authority();
    let put = |path: &str, headers: &str, body: &[u8]| {
        let length = body.len();
        let head =
            format!("PUT {path} HTTP/1.1\r\nHost: {host}\r\nContent-Length: {length}\r\n{headers}\r\n");
        [head.as_bytes(), body].concat()
    };
    let get = |path: &str| format!("GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n").into_bytes();
    let post = |path: &str, body: &str| {
        let length = body.len();
        let head = format!("POST {path} HTTP/1.1\r\nHost: {host}\r\nContent-Length: {length}\r\n\r\n");
        (head + body).into_bytes()
    };
    let large = vec![b'x'; (1 << 20) + 1];
    let cases: Vec<(&str, Vec<u8>, &[u16])> = vec![
        ("no HTTP at all", b"\x00\xff\x16\x03\x01 nonsense\r\n\r\n".to_vec(), &[400, 0]),
        (
            "a method that nobody knows",
            b"BREW / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".to_vec(),
            &[400, 404, 405],
        ),
        ("no Host", b"GET /v1/status HTTP/1.1\r\n\r\n".to_vec(), &[400, 403]),
        ("headers too large", get(&format!("/v1/kv/a HTTP/1.1\r\nX: {}", "x".repeat(20 << 10))), &[400, 431]),
        ("too many headers", get(&format!("/ HTTP/1.1{}", "\r\nX: y".repeat(500))), &[400, 431]),
        ("a key too long", put(&format!("/v1/kv/{}", "k".repeat(1025)), "", b"v"), &[414]),
        ("an empty key", put("/v1/kv/", "", b"v"), &[400, 405]),
        ("a key that is not UTF-8", put("/v1/kv/%ff", "", b"v"), &[400]),
        ("a broken escape", put("/v1/kv/%4", "", b"v"), &[400]),
        ("a value too large", put("/v1/kv/a", "", &large), &[413]),
        ("an unknown option", put("/v1/kv/a?colour=red", "", b"v"), &[400]),
        ("a malformed tag", put("/v1/kv/a", "If-Match: nonsense\r\n", b"v"), &[400]),
        (
            "a key of a request too long",
            put("/v1/kv/a", &format!("Idempotency-Key: {}\r\n", "k".repeat(2000)), b"v"),
            &[400],
        ),
        ("an unknown consistency", get("/v1/kv/a?consistency=hopeful"), &[400]),
        ("a limit too large", get("/v1/kv?limit=1000000"), &[400]),
        ("a limit that is not a number", get("/v1/kv?limit=many"), &[400]),
        ("a cursor of nobody", get("/v1/kv?cursor=%21%21"), &[400]),
        ("a number that overflows", get("/v1/watch?from=99999999999999999999"), &[400]),
        ("JSON cut off", post("/v1/members", "{\"add\":[\"node-0\""), &[400]),
        ("JSON of another type", post("/v1/members", "[1,2,3]"), &[400]),
        ("JSON too deep", post("/v1/members", &"[".repeat(60_000)), &[400]),
        ("JSON too large", post("/v1/transfer", &format!("{{\"to\":\"{}\"}}", "x".repeat(70_000))), &[413]),
        ("a node that cannot be", post("/v1/members", "{\"remove\":[\"node-4294967296\"]}"), &[400]),
        ("no frame", post("/raft/v1/append-entries", "nonsense"), &[401]),
        ("a stream of nobody", post("/raft/v1/stream", "nonsense, and more of it"), &[401]),
        ("an oversized hello", post("/raft/v1/hello", &"x".repeat(2000)), &[413]),
        ("a path that is not there", get("/v2/kv/a"), &[404]),
        ("a path that climbs", get("/../../etc/passwd"), &[400, 404]),
        // The body never arrives, and the node does not wait for it.
        (
            "a value that is announced as too large",
            format!("PUT /v1/kv/a HTTP/1.1\r\nHost: {host}\r\nContent-Length: 99999999999\r\n\r\n")
                .into_bytes(),
            &[413],
        ),
    ];
    for (what, bytes, expected) in cases {
        let status = status_of(&url, &bytes);
        assert!(expected.contains(&status), "{what}: {status}, not one of {expected:?}");
    }
    let after = test.status("node-0");
    assert_eq!(
        (after.term, after.last_index),
        (before.term, before.last_index),
        "nothing of it is in the log"
    );
    assert!(!test.log("node-0").contains("panicked"));
    test.put("a", "v");
    let post = |path: &str| ApiRequest::post(path.to_owned(), &serde_json::json!({}));
    for (status, request) in
        [(200, ApiRequest::get("/".to_owned())), (405, post("/")), (405, post("/index.html"))]
    {
        let reply = test.ask("node-0", &request);
        let allowed = reply.headers.get("allow").map_or("", |allowed| allowed.to_str().expect("text"));
        assert_eq!((reply.status.into(), allowed.contains("GET")), (status, status == 405), "{reply:?}");
    }
}

/// A client that sends long messages slowly has not proved to be a peer. It must not keep the short messages of a
/// leader out.
#[test]
fn slow_unauthenticated_messages_do_not_block_short_ones() {
    let test = TestCluster::start(1, &[]);
    let url = test.url("node-0");
    let post = |length: usize| {
        let host = url.authority();
        format!("POST /raft/v1/append-entries HTTP/1.1\r\nHost: {host}\r\nContent-Length: {length}\r\n\r\n")
    };
    let long = post(5000) + &"x".repeat(5000);
    let mut slow = Vec::new();
    Deadline::after(TIMEOUT, "the refusal of a long message").repeat(|| {
        let mut stream = connect(&url);
        stream.write_all(post(5000).as_bytes()).expect("it is sent");
        slow.push(stream);
        (status_of(&url, long.as_bytes()) == 429).then_some(())
    });
    assert_eq!(status_of(&url, (post(8) + "nonsense").as_bytes()), 401);
}

/// Another site's page in a browser cannot reach the node (DNS rebinding, cross-site requests).
#[test]
fn hosts_and_origins_of_others_are_refused() {
    let test = TestCluster::start(1, &[]);
    let url = test.url("node-0");
    let put = |headers: &str| {
        format!("PUT /v1/kv/a HTTP/1.1\r\n{headers}\r\nContent-Length: 1\r\n\r\nv").into_bytes()
    };
    let own = url.authority();
    assert_eq!(status_of(&url, &put("Host: evil.example")), 403);
    assert_eq!(status_of(&url, &put(&format!("Host: 127.0.0.1.evil.example:{}", 80))), 403);
    assert_eq!(status_of(&url, &put(&format!("Host: {own}\r\nOrigin: http://evil.example"))), 403);
    assert_eq!(status_of(&url, &put(&format!("Host: {own}\r\nOrigin: null"))), 403);
    assert_eq!(test.get("a"), None, "none of them was done");
    assert_eq!(status_of(&url, &put(&format!("Host: {own}\r\nOrigin: http://{own}"))), 201);
    let page = |host: &str| format!("GET / HTTP/1.1\r\nHost: {host}\r\n\r\n").into_bytes();
    assert_eq!((status_of(&url, &page("evil.example")), status_of(&url, &page(own))), (403, 200));
}

/// An error names the leader even if it has nothing to do with the leader, so that a client can go on from there.
#[test]
fn every_problem_names_the_leader_and_where_it_is() {
    let test = TestCluster::start(3, &[STEADY, "--enable-chaos"]);
    let leader = test.leader();
    let follower = test.others(&leader.id)[0].clone();
    test.until(&follower, "an applied entry", |status| status.last_applied > 0);
    for (status, request) in [
        (404, ApiRequest::get("/v1/kv/nothing?consistency=stale".to_owned())),
        (404, ApiRequest::get("/nowhere".to_owned())),
        (400, ApiRequest::get("/v1/kv/a?colour=red".to_owned())),
        (405, ApiRequest::post("/v1/status".to_owned(), &serde_json::json!({}))),
        (307, put_once("a?forward=false", "v")),
        (400, ApiRequest::post("/v1/chaos/crash".to_owned(), &serde_json::json!({ "when": "never" }))),
    ] {
        let reply = test.ask(&follower, &request);
        assert_eq!(reply.status, status, "{reply:?}");
        let problem = problem(&reply);
        assert_eq!(problem["leader"], leader.id, "{problem}");
        assert_eq!(problem["leader_url"], test.url(&leader.id).as_str(), "{problem}");
        assert_eq!((&problem["node"], &problem["term"]), (&follower.clone().into(), &leader.term.into()));
    }
    // The answer keeps its other headers.
    test.put("a", "v");
    let again = put_once("a", "w").with("if-none-match", "*");
    let reply = test.ask(&leader.id, &again);
    assert!(reply.status == 412 && reply.headers.contains_key("etag"), "{reply:?}");
    assert_eq!(problem(&reply)["leader"], leader.id, "{reply:?}");
}

#[test]
fn chaos_routes_exist_only_with_their_flag() {
    let test = TestCluster::start(1, &[]);
    for what in ["cut", "heal", "delay", "pause", "crash"] {
        let request = ApiRequest::post(format!("/v1/chaos/{what}"), &serde_json::json!({ "ms": 1 }));
        assert_eq!(test.ask("node-0", &request).status, 404, "{what}");
    }
    test.put("a", "v");
}

/// A node accepts only a limited number of writes that wait for their outcome. It tells other clients to try again
/// later.
#[test]
fn too_many_writes_at_once_are_refused_with_429() {
    let test = TestCluster::start(3, &["--enable-chaos", "--max-proposals", "4"]);
    let refusals = eventually("more than four writes within one pause", || {
        let leader = test.leader().id;
        // During the pause the leader does nothing, so the writes that it accepts have to wait.
        let pause = ApiRequest::post("/v1/chaos/pause".to_owned(), &serde_json::json!({ "ms": 300 }));
        assert_eq!(test.ask(&leader, &pause).status, 204);
        let writes: Vec<_> =
            (0..40).map(|_| test.ask_in_background(&leader, put_once("k", "v").posted())).collect();
        let replies = writes.into_iter().map(|write| write.block_on().expect("an answer"));
        let refusals: Vec<_> = replies.filter(|reply| reply.status == 429).collect();
        (!refusals.is_empty()).then_some(refusals)
    });
    for reply in refusals {
        assert!(reply.headers.contains_key("retry-after"), "{reply:?}");
        assert_eq!(problem(&reply)["outcome"], "not_applied");
    }
    test.put("afterwards", "v");
}
