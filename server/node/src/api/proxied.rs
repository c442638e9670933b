//! Writes that come through a proxy, which may have sent them to another node before.
//!
//! For example, a leader replicates a write and dies. nginx repeats the write at a follower, which knows no leader and
//! refuses it. The client sees only that refusal, and then the next leader commits the first attempt. A node cannot tell
//! a first attempt from a later one, so it says `not_applied` only where every attempt gets the same answer.

use axum::http::{HeaderMap, Method, Request, StatusCode};
use axum::response::Response;

use super::{cross_site, idempotency, problem};
use crate::settings::PublicNames;

/// The headers by which a proxy makes itself known.
const PROXY_HEADERS: [&str; 3] = ["x-forwarded-for", "forwarded", "via"];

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
    pub(super) fn of<B>(request: &Request<B>, public: &PublicNames) -> HiddenAttempts {
        // A proxy must not repeat a POST (RFC 9110, 9.2.2).
        let is_write = [Method::PUT, Method::DELETE].contains(request.method());
        if !is_write || !is_proxied(request.headers(), public) {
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

fn is_proxied(headers: &HeaderMap, public: &PublicNames) -> bool {
    PROXY_HEADERS.iter().any(|name| headers.contains_key(*name))
        || cross_site::has_public_host(public, headers)
}
