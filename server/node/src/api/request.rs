//! Reading a request: its path, its query, its body, each within its limits.

use std::time::Duration;

use axum::body::Body;
use axum::extract::{Query, Request};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use bytes::{Bytes, BytesMut};
use http_body_util::BodyExt;
use hyper::body::Body as _;
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::problem::Problem;

/// How long a body may take to come in.
const BODY_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads the whole body; an error if it is too large or too slow.
pub(super) async fn read_body(body: Body, bytes_max: usize) -> Result<Bytes, Problem> {
    read_body_within(body, bytes_max, BODY_TIMEOUT).await
}

/// Reads the whole body; an error if it has more bytes or takes longer.
pub(super) async fn read_body_within(
    body: Body,
    bytes_max: usize,
    span_max: Duration,
) -> Result<Bytes, Problem> {
    if body.is_end_stream() {
        return Ok(Bytes::new());
    }
    let too_large = || {
        Problem::not_applied(
            StatusCode::PAYLOAD_TOO_LARGE,
            "too_large",
            format!("the body is larger than {bytes_max} bytes"),
        )
    };
    // A Content-Length that is too large is refused at once.
    if body.size_hint().lower() > bytes_max as u64 {
        return Err(too_large());
    }
    let collect = async {
        let mut body = body;
        let mut first = Bytes::new();
        let mut rest = BytesMut::new();
        while let Some(frame) = body.frame().await {
            let frame = frame.map_err(|_| Problem::bad_request("the body did not come whole"))?;
            let Ok(data) = frame.into_data() else { continue };
            if first.len() + rest.len() + data.len() > bytes_max {
                return Err(too_large());
            }
            // Most bodies arrive in one piece, which need not be copied.
            if first.is_empty() && rest.is_empty() {
                first = data;
            } else {
                rest.extend_from_slice(&std::mem::take(&mut first));
                rest.extend_from_slice(&data);
            }
        }
        Ok(if rest.is_empty() { first } else { rest.freeze() })
    };
    match tokio::time::timeout(span_max, collect).await {
        Ok(body) => body,
        Err(_) => Err(Problem::not_applied(
            StatusCode::REQUEST_TIMEOUT,
            "body_too_slow",
            format!("the body did not come within {} s", span_max.as_secs()),
        )),
    }
}

/// Refuses a request that is meant for a part of its target (RFC 9110, 14.5). It would be applied to all of it.
pub(super) fn refuse_range(headers: &HeaderMap) -> Result<(), Problem> {
    if headers.contains_key(header::CONTENT_RANGE) {
        return Err(Problem::bad_request(
            "a change cannot be made in parts: send all of it, without Content-Range",
        ));
    }
    Ok(())
}

/// Refuses a request with a body.
pub(super) async fn without_body(body: Body) -> Result<(), Problem> {
    match read_body(body, 0).await {
        Ok(_) => Ok(()),
        Err(_) => Err(Problem::bad_request("this request takes no body")),
    }
}

/// The query of a request that only the leader can serve, and that has no other options.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ForwardOnly {
    /// Read by [`forward`](super::forward).
    #[serde(default, rename = "forward")]
    _forward: bool,
}

/// Parses the query.
pub(super) fn options_of<T: DeserializeOwned + Default>(uri: &Uri) -> Result<T, Problem> {
    if uri.query().is_none() {
        return Ok(T::default());
    }
    Query::try_from_uri(uri)
        .map(|Query(options)| options)
        .map_err(|error| Problem::bad_request(format!("the query after the ? is wrong: {}", cause(&error))))
}

fn cause(error: &dyn std::error::Error) -> String {
    error.source().map_or_else(|| error.to_string(), ToString::to_string)
}

/// Parses a JSON body of at most 64 KiB. An empty one means `{}`.
pub(super) async fn json_of<T: DeserializeOwned>(request: Request) -> Result<T, Problem> {
    let (head, body) = request.into_parts();
    refuse_range(&head.headers)?;
    let kind = head.headers.get(header::CONTENT_TYPE).map(|kind| kind.to_str().unwrap_or_default());
    if kind.is_some_and(|kind| !kind.starts_with("application/json")) {
        let detail = "the body must be JSON, with Content-Type: application/json";
        return Err(Problem::not_applied(StatusCode::UNSUPPORTED_MEDIA_TYPE, "wrong_type", detail));
    }
    let body = read_body(body, 64 << 10).await?;
    let body = if body.is_empty() { Bytes::from_static(b"{}") } else { body };
    serde_json::from_slice(&body).map_err(|error| Problem::bad_request(format!("the body is wrong: {error}")))
}

/// Decodes the `%xx` in a part of a path; `None` if the result is not UTF-8, or a `%` lacks its two hex digits.
pub(super) fn percent_decoded(encoded: &str) -> Option<String> {
    // The library would keep a malformed escape as it is, so `a%` and `a%25` would name the same key.
    for after_percent in encoded.split('%').skip(1) {
        let digits = after_percent.as_bytes().get(..2)?;
        if !digits.iter().all(u8::is_ascii_hexdigit) {
            return None;
        }
    }
    let decoded = percent_decode_str(encoded).decode_utf8().ok()?;
    Some(decoded.into_owned())
}

/// The path and query of a request, to be appended to the URL of another node.
pub(super) fn path_and_query(uri: &Uri) -> &str {
    uri.path_and_query().map_or("/", |path| path.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_is_decoded_or_refused() {
        assert_eq!(percent_decoded("a%2Fb%20c").as_deref(), Some("a/b c"));
        assert_eq!(percent_decoded("%C3%A4").as_deref(), Some("ä"));
        assert_eq!(percent_decoded("%ff"), None);
        assert_eq!(percent_decoded("%4"), None);
        assert_eq!(percent_decoded("%+4"), None);
        assert_eq!(percent_decoded("%%41"), None);
        assert_eq!(percent_decoded("%2541+%2f").as_deref(), Some("%41+/"));
    }

    #[tokio::test]
    async fn a_body_of_many_pieces_comes_whole_and_within_its_limit() {
        let pieces = || {
            let pieces = ["ab", "cd", "e"].map(|piece| Ok::<_, std::io::Error>(Bytes::from(piece)));
            Body::from_stream(futures_util::stream::iter(pieces))
        };
        assert_eq!(read_body(pieces(), 5).await.ok().as_deref(), Some(&b"abcde"[..]));
        assert!(read_body(pieces(), 4).await.is_err());
    }

    #[tokio::test]
    async fn a_body_that_is_announced_as_too_large_is_refused_before_it_comes() {
        struct Announced(u64);
        impl hyper::body::Body for Announced {
            type Data = Bytes;
            type Error = std::io::Error;
            fn poll_frame(
                self: std::pin::Pin<&mut Self>,
                _: &mut std::task::Context<'_>,
            ) -> std::task::Poll<Option<Result<hyper::body::Frame<Bytes>, std::io::Error>>> {
                panic!("it is waited for")
            }
            fn size_hint(&self) -> hyper::body::SizeHint {
                hyper::body::SizeHint::with_exact(self.0)
            }
        }
        assert!(read_body(Body::new(Announced(99_999_999_999)), 5).await.is_err());
    }
}
