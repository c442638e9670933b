//! Writes that come through a proxy, which may have sent them to another node before.
//!
//! For example, a leader replicates a write and dies. nginx repeats the write at a follower, which knows no leader and
//! refuses it. The client sees only that refusal, and then the next leader commits the first attempt. A node cannot tell
//! a first attempt from a later one, so it says `not_applied` only where every attempt gets the same answer.

use axum::http::{HeaderMap, HeaderName, Method, Request, StatusCode, Version, header};
use axum::response::Response;

use super::{cross_site, idempotency, problem};
use crate::settings::{NodeSettings, PublicNames};

/// Recognises requests that come through a proxy. A proxy that leaves no trace passes for a client.
#[derive(Clone, Debug)]
pub(super) struct ProxyDetector {
    public: PublicNames,
    listen_port: u16,
    /// The port in the node's own URL, to which its peers forward requests. `None` if that URL is not known.
    advertised_port: Option<u16>,
    /// The port that a `Host` without one stands for.
    default_port: u16,
}

impl ProxyDetector {
    /// `advertised` is the `HOST:PORT` of the node's own URL.
    pub(super) fn new(settings: &NodeSettings, advertised: Option<String>) -> ProxyDetector {
        ProxyDetector {
            public: settings.public_names.clone(),
            listen_port: settings.listen.port(),
            advertised_port: advertised.as_deref().and_then(port_in),
            default_port: if settings.tls.is_some() { 443 } else { 80 },
        }
    }

    pub(super) fn is_proxied(&self, version: Version, headers: &HeaderMap) -> bool {
        headers.keys().any(is_proxy_header)
            || self.has_host_of_proxy(version, headers)
            || cross_site::has_public_host(&self.public, headers)
    }

    /// A client names the port to which it connects. nginx drops that port with `Host $host`, and passes on its own
    /// with `Host $http_host`.
    ///
    /// Another port alone proves nothing: a container's mapped port or a tunnel has one too, and never repeats a
    /// request. Their clients speak HTTP/1.1, so HTTP/1.0 shows a proxy, such as nginx before 1.29.7. Later versions
    /// speak HTTP/1.1 by default. With `Host $http_host`, no header tells them from a mapped port, so the manual asks
    /// for `X-Forwarded-For`.
    fn has_host_of_proxy(&self, version: Version, headers: &HeaderMap) -> bool {
        let Some(host) = headers.get(header::HOST) else { return false };
        match host.to_str().ok().and_then(port_in) {
            Some(port) => version == Version::HTTP_10 && !self.is_own_port(port),
            None => !self.is_own_port(self.default_port),
        }
    }

    fn is_own_port(&self, port: u16) -> bool {
        port == self.listen_port || Some(port) == self.advertised_port
    }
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
    pub(super) fn of<B>(request: &Request<B>, detector: &ProxyDetector) -> HiddenAttempts {
        // A proxy must not repeat a POST (RFC 9110, 9.2.2).
        let is_write = [Method::PUT, Method::DELETE].contains(request.method());
        if !is_write || !detector.is_proxied(request.version(), request.headers()) {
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

fn is_proxy_header(name: &HeaderName) -> bool {
    let name = name.as_str();
    matches!(name, "forwarded" | "via" | "x-real-ip") || name.starts_with("x-forwarded-")
}

fn port_in(authority: &str) -> Option<u16> {
    let (_host, port) = authority.rsplit_once(':')?;
    port.parse().ok()
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;

    use super::*;

    fn is_proxied(version: Version, host: &'static str, listen_port: u16) -> bool {
        let public = PublicNames::default();
        let detector = ProxyDetector { public, listen_port, advertised_port: Some(9000), default_port: 80 };
        let mut headers = HeaderMap::new();
        headers.insert(header::HOST, HeaderValue::from_static(host));
        detector.is_proxied(version, &headers)
    }

    #[test]
    fn a_host_without_a_port_shows_a_proxy_unless_the_node_has_the_default_port() {
        for host in ["localhost", "[::1]", "[::8000]"] {
            assert!(is_proxied(Version::HTTP_11, host, 8000), "{host}");
            assert!(!is_proxied(Version::HTTP_11, host, 80), "{host}");
        }
    }

    #[test]
    fn another_port_shows_a_proxy_only_with_http_1_0() {
        for host in ["localhost:18000", "[::1]:18000", "10.0.0.1:80"] {
            assert!(!is_proxied(Version::HTTP_11, host, 8000), "{host}");
            assert!(is_proxied(Version::HTTP_10, host, 8000), "{host}");
        }
        for host in ["localhost:8000", "[::1]:8000", "10.0.0.1:9000"] {
            assert!(!is_proxied(Version::HTTP_11, host, 8000), "{host}");
            assert!(!is_proxied(Version::HTTP_10, host, 8000), "{host}");
        }
    }
}
