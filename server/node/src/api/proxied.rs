//! `PUT` and `DELETE`, which a proxy or an HTTP library may have sent to another node before.
//!
//! For example, a leader replicates a write and dies. nginx repeats the write at a follower, which knows no leader and
//! refuses it. The client sees only that refusal, and then the next leader commits the first attempt. A node cannot tell
//! a first attempt from a later one, so it says `not_applied` only where every attempt gets the same answer.
//!
//! A client that needs certain refusals sends its write as `POST`. Some of those can be repeated too, and are
//! treated like `PUT` and `DELETE`.

use axum::body::HttpBody;
use axum::http::{HeaderValue, Method, Request, StatusCode, header};
use axum::response::Response;

use super::{idempotency, problem};
use crate::client::RAFT_WRITE;

/// The `PUT` or `DELETE` for which a `POST` stands, if it may have been repeated although HTTP forbids that.
///
/// A browser repeats any request when a reused connection closes without an answer, and sends `Origin` with every `POST`.
/// Proxies written in Go repeat a request that has an `Idempotency-Key` and no body.
pub(super) fn repeatable_post<B: HttpBody>(request: &Request<B>) -> Option<Method> {
    if request.method() != Method::POST {
        return None;
    }
    let headers = request.headers();
    let method = match headers.get(RAFT_WRITE).map(HeaderValue::as_bytes) {
        Some(b"put") => Method::PUT,
        Some(b"delete") => Method::DELETE,
        _ => return None,
    };
    let is_repeatable = headers.contains_key(header::ORIGIN)
        || (request.body().is_end_stream() && headers.contains_key("idempotency-key"));
    is_repeatable.then_some(method)
}

/// Whether a request may have had attempts of which its client does not know.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HiddenAttempts {
    Impossible,
    /// They had the same `Idempotency-Key`, so the store gives them all one result.
    WithKey,
    /// The store executes each of them. A condition may fail just because an earlier one has succeeded.
    WithoutKey,
}

impl HiddenAttempts {
    pub(super) fn of<B: HttpBody>(request: &Request<B>) -> HiddenAttempts {
        // A proxy must not repeat a POST (RFC 9110, 9.2.2).
        if ![Method::PUT, Method::DELETE].contains(request.method()) && repeatable_post(request).is_none() {
            return HiddenAttempts::Impossible;
        }
        match idempotency::key_of(request.headers()) {
            Ok(Some(_)) => HiddenAttempts::WithKey,
            Ok(None) | Err(_) => HiddenAttempts::WithoutKey,
        }
    }

    /// Turns the answer to this attempt into one that is true for all of them.
    pub(super) fn correct(self, answer: Response) -> Response {
        if self == HiddenAttempts::Impossible {
            return answer;
        }
        let holds_for_all = match answer.status() {
            // Every node refuses such a request before it does anything.
            StatusCode::BAD_REQUEST
            | StatusCode::METHOD_NOT_ALLOWED
            | StatusCode::PAYLOAD_TOO_LARGE
            | StatusCode::URI_TOO_LONG => true,
            // These are results of the store.
            StatusCode::NOT_FOUND | StatusCode::PRECONDITION_FAILED | StatusCode::UNPROCESSABLE_ENTITY => {
                self == HiddenAttempts::WithKey
            }
            _ => false,
        };
        if holds_for_all { answer } else { problem::with_earlier_attempt(answer) }
    }
}
