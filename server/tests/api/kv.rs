//! Keys: headers for caches and browsers, conditions, and keys that are not allowed.

use hyper::Method;
use mini_raft_node::client::ApiRequest;

use super::harness::{TestNode, code_of, header};

/// A cache could return a stored answer as the latest one. A browser could take a value for a page.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_cache_keeps_an_answer_and_no_browser_guesses_what_it_is() {
    let node = TestNode::start(&[]).await;
    let put = node.put("/v1/kv/a", "<script>").await;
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
        let answer = node.get(path, &[("if-none-match", condition)]).await;
        assert_eq!(answer.status, status, "{path}");
        answers.push(answer);
    }
    for answer in answers {
        let told = [header(&answer, "cache-control"), header(&answer, "x-content-type-options")];
        assert_eq!(told, ["no-store", "nosniff"], "{answer:?}");
    }
}

/// The page of a node can harm the cluster, so no other site may show it in a frame.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_nodes_own_pages_frame_its_page() {
    let node = TestNode::start(&[]).await;
    let page = node.get("/", &[]).await;
    assert_eq!(page.status, 200);
    assert_eq!(header(&page, "content-security-policy"), "frame-ancestors 'self'");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reader_may_name_the_versions_that_it_has_or_wants() {
    let node = TestNode::start(&[]).await;
    let tag = header(&node.put("/v1/kv/a", "1").await, "etag").to_owned();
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
        let answer = node.get("/v1/kv/a", &[(name, value)]).await;
        assert_eq!((answer.status.as_u16(), header(&answer, "etag")), (status, &*tag), "{name}: {value}");
    }
    let lines = [("if-none-match", "\"0\""), ("if-none-match", &*tag)];
    assert_eq!(node.get("/v1/kv/a", &lines).await.status, 304, "two lines are one list");
    assert_eq!(node.get("/v1/kv/none", &[("if-match", "*")]).await.status, 404);
}

/// Many clients resolve `/v1/kv/..` to `/v1/`, even if it is written as `%2E%2E`.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_key_is_made_that_many_clients_could_not_read() {
    let node = TestNode::start(&[]).await;
    for key in [".", "..", "%2E", "%2e%2E"] {
        let refused = node.put(&format!("/v1/kv/{key}"), "1").await;
        assert_eq!((refused.status.as_u16(), &*code_of(&refused)), (400, "unreachable_key"), "{key}");
    }
    for key in ["...", ".a", "a%2F.."] {
        assert_eq!(node.put(&format!("/v1/kv/{key}"), "1").await.status, 201, "{key}");
    }
    // Such a key from an earlier version can still be read and deleted: the node looks for it instead
    // of refusing the request.
    for method in [Method::GET, Method::DELETE] {
        let asked = ApiRequest { method, ..ApiRequest::get("/v1/kv/%2E%2E".to_owned()) };
        let answer = node.ask(&asked).await;
        assert_eq!((answer.status.as_u16(), &*code_of(&answer)), (404, "not_found"));
        assert!(!header(&answer, "raft-index").is_empty(), "the store was asked");
    }
}
