//! Requests that every node must refuse, whatever its state.

use bytes::Bytes;
use hyper::Method;
use mini_raft_node::store::command::{KEY_MAX, REQUEST_KEY_MAX, TAGS_MAX, VALUE_MAX};

use crate::simulation::http::{Delivery, HttpRequest};
use crate::simulation::reference::ANNOUNCED_PREFIX;

/// A wrong request, and the status and the code of its answer.
#[derive(Clone, Debug)]
pub(super) struct Mistake {
    pub(super) request: HttpRequest,
    pub(super) refusal: (u16, &'static str),
}

/// All mistakes that are refused at once.
pub(super) fn all() -> Vec<Mistake> {
    let bad_requests = [
        put().with_header("if-match", "7"),
        put().with_header("if-match", "\"7\" \"8\""),
        put().with_header("if-match", vec!["\"7\""; TAGS_MAX + 1].join(",")),
        put().with_header("if-none-match", "\"7\""),
        put().with_header("idempotency-key", ""),
        put().with_header("idempotency-key", "k".repeat(REQUEST_KEY_MAX + 1)),
        put().with_option("consistency", Some("stale")),
        on_key(Method::DELETE, "").with_header("if-match", "W/7"),
        HttpRequest { method: Method::DELETE, ..put() },
        HttpRequest { method: Method::DELETE, ..put() }.posted(),
        HttpRequest { method: Method::POST, ..put() },
        on_key(Method::GET, "").with_header("if-none-match", "\"7"),
        on_key(Method::GET, "?consistency=strong"),
        on_key(Method::GET, "%FF"),
        list("?limit=0"),
        list("?limit=1001"),
        list("?cursor=!"),
        list("?after=a"),
        HttpRequest::new(Method::GET, "/v1/watch?from=now"),
        HttpRequest::new(Method::GET, "/v1/events?from=now"),
    ];
    let too_large = put().with_header("content-length", (VALUE_MAX + 1).to_string());
    let others = [
        (HttpRequest { target: "/v1/kv/%2E%2E".to_owned(), ..put() }, (400, "unreachable_key")),
        (put().with_header("origin", "http://elsewhere.example"), (403, "forbidden")),
        (list("").with_header("sec-fetch-site", "cross-site"), (403, "forbidden")),
        (HttpRequest::new(Method::GET, "/v1/keys"), (404, "not_found")),
        (on_key(Method::PATCH, ""), (405, "method_not_allowed")),
        (HttpRequest { delivery: Delivery::Stalled, ..too_large }, (413, "too_large")),
        (on_key(Method::DELETE, &"a".repeat(KEY_MAX - ANNOUNCED_PREFIX.len())), (414, "key_too_long")),
    ];
    let bad_requests = bad_requests.into_iter().map(|request| (request, (400, "bad_request")));
    bad_requests.chain(others).map(|(request, refusal)| Mistake { request, refusal }).collect()
}

/// A write whose client goes away before the end of the body.
pub(super) fn broken_off() -> Mistake {
    Mistake { request: HttpRequest { delivery: Delivery::BrokenOff, ..put() }, refusal: (400, "bad_request") }
}

/// A write whose body never ends.
pub(super) fn stalled() -> Mistake {
    Mistake { request: HttpRequest { delivery: Delivery::Stalled, ..put() }, refusal: (408, "body_too_slow") }
}

/// A write that no client announces, so it must never be in the log.
fn put() -> HttpRequest {
    let request = HttpRequest::new(Method::PUT, format!("/v1/kv/{ANNOUNCED_PREFIX}a"));
    HttpRequest { body: Bytes::from_static(b"a mistake"), ..request }
}

/// A request for a valid key, with `suffix` appended to its path.
fn on_key(method: Method, suffix: &str) -> HttpRequest {
    HttpRequest::new(method, format!("/v1/kv/{ANNOUNCED_PREFIX}a{suffix}"))
}

fn list(query: &str) -> HttpRequest {
    HttpRequest::new(Method::GET, format!("/v1/kv{query}"))
}
