//! Keys: headers for caches and browsers, conditions, and keys that are not allowed.

use hyper::Method;
use mini_raft_node::client::ApiRequest;

use crate::fixture::{TestCluster, header, problem, put_once};

/// A cache could return a stored answer as the latest one. A browser could take a value for a page.
#[test]
fn no_cache_keeps_an_answer_and_no_browser_guesses_what_it_is() {
    let test = TestCluster::start(1, &[]);
    let put = test.ask("node-0", &put_once("a", "<script>"));
    assert_eq!(put.status, 201);
    let mut answers = vec![put];
    for (status, path, condition) in [
        (200, "/v1/kv/a", "\"no\""),
        (304, "/v1/kv/a", "*"),
        (200, "/v1/kv/a?consistency=stale&forward=true", "\"no\""),
        (404, "/v1/kv/b", "\"no\""),
        (400, "/v1/kv/a?colour=red", "\"no\""),
        (200, "/v1/kv?prefix=a", "\"no\""),
        (200, "/v1/status", "\"no\""),
        (200, "/v1/cluster/node-0/kv/a", "\"no\""),
        (200, "/v1/openapi.json", "\"no\""),
        (200, "/metrics", "\"no\""),
        (200, "/livez", "\"no\""),
        (404, "/nowhere", "\"no\""),
    ] {
        let answer = test.ask("node-0", &ApiRequest::get(path.to_owned()).with("if-none-match", condition));
        assert_eq!(answer.status, status, "{path}");
        answers.push(answer);
    }
    for answer in answers {
        let headers = [header(&answer, "cache-control"), header(&answer, "x-content-type-options")];
        assert_eq!(headers, ["no-store", "nosniff"], "{answer:?}");
    }
}

/// The page of a node can harm the cluster, so no other site may show it in a frame.
#[test]
fn only_the_nodes_own_pages_frame_its_page() {
    let test = TestCluster::start(1, &[]);
    let page = test.fetch("node-0", "/");
    assert_eq!(page.status, 200);
    assert_eq!(header(&page, "content-security-policy"), "frame-ancestors 'self'");
}

#[test]
fn a_reader_may_name_the_versions_that_it_has_or_wants() {
    let test = TestCluster::start(1, &[]);
    let tag = header(&test.ask("node-0", &put_once("a", "1")), "etag").to_owned();
    let weak = format!("W/{tag}");
    for (name, value, status) in [
        ("if-none-match", tag.as_str(), 304),
        ("if-none-match", &weak, 304),
        ("if-none-match", &format!("\"a,b\",, {weak}"), 304),
        ("if-none-match", "\"0\"", 200),
        ("if-match", &tag, 200),
        ("if-match", "*", 200),
        ("if-match", "\"0\"", 412),
        ("if-match", &weak, 412),
    ] {
        let answer = test.ask("node-0", &ApiRequest::get("/v1/kv/a".to_owned()).with(name, value));
        assert_eq!((answer.status.as_u16(), header(&answer, "etag")), (status, &*tag), "{name}: {value}");
    }
    let request = ApiRequest::get("/v1/kv/a".to_owned()).with("if-none-match", "\"0\"");
    assert_eq!(
        test.ask("node-0", &request.with("if-none-match", &*tag)).status,
        304,
        "two lines are one list"
    );
    assert_eq!(
        test.ask("node-0", &ApiRequest::get("/v1/kv/none".to_owned()).with("if-match", "*")).status,
        404
    );
}

#[test]
fn a_repeat_has_the_status_and_the_etag_of_the_first_attempt_but_its_own_index() {
    let test = TestCluster::start(1, &[]);
    test.put("a", "1");
    let create = put_once("a", "2").with("if-none-match", "*");
    let delete = ApiRequest::write_once(Method::DELETE, "/v1/kv/a".to_owned(), Default::default());
    for (request, status) in [(create, 412), (delete, 204)] {
        let request = request.with("idempotency-key", format!("request-{status}"));
        let first = test.ask("node-0", &request);
        test.put("a", "later");
        let repeat = test.ask("node-0", &request);
        assert_eq!([first.status.as_u16(), repeat.status.as_u16()], [status; 2]);
        assert_eq!(header(&repeat, "etag"), header(&first, "etag"));
        assert_ne!(header(&repeat, "raft-index"), header(&first, "raft-index"));
    }
    assert_eq!(test.get("a").as_deref(), Some("later"));
}

/// Many clients resolve `/v1/kv/..` to `/v1/`, even if it is written as `%2E%2E`.
#[test]
fn no_key_is_made_that_many_clients_could_not_read() {
    let test = TestCluster::start(1, &[]);
    for key in [".", "..", "%2E", "%2e%2E"] {
        let refused = test.ask("node-0", &put_once(key, "1"));
        assert_eq!(
            (refused.status.as_u16(), &problem(&refused)["code"]),
            (400, &"unreachable_key".into()),
            "{key}"
        );
    }
    for key in ["...", ".a", "a%2F.."] {
        assert_eq!(test.ask("node-0", &put_once(key, "1")).status, 201, "{key}");
    }
    // Such a key in a stored directory can still be read and deleted: the node looks for it instead
    // of refusing the request.
    for method in [Method::GET, Method::DELETE] {
        let asked = ApiRequest { method, ..ApiRequest::get("/v1/kv/%2E%2E".to_owned()) };
        let answer = test.ask("node-0", &asked);
        assert_eq!((answer.status.as_u16(), &problem(&answer)["code"]), (404, &"not_found".into()));
        assert!(!header(&answer, "raft-index").is_empty(), "the store was asked");
    }
}

/// `curl -C` resumes an upload in this way.
#[test]
fn a_change_of_a_part_is_refused_and_changes_nothing() {
    let test = TestCluster::start(1, &[]);
    test.put("a", "hello world");
    let delete = ApiRequest::write_once(Method::DELETE, "/v1/kv/a".to_owned(), Default::default());
    for request in [put_once("a", "world"), delete] {
        let answer = test.ask("node-0", &request.with("content-range", "bytes 6-10/11"));
        assert!(answer.status == 400 && problem(&answer)["outcome"] == "not_applied", "{answer:?}");
    }
    assert_eq!(test.get("a").as_deref(), Some("hello world"));
}

#[test]
fn no_site_can_show_the_keys_in_a_frame() {
    let test = TestCluster::start(1, &[]);
    test.put("k", "v");
    for path in ["/v1/kv", "/v1/kv/k", "/v1/kv/none", "/v1/status", "/v1/cluster/node-0/kv/k"] {
        assert_eq!(header(&test.fetch("node-0", path), "x-frame-options"), "DENY", "{path}");
    }
    assert!(!test.fetch("node-0", "/").headers.contains_key("x-frame-options"));
}
