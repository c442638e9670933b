//! Server-sent events: the parts that all event streams share.

use std::convert::Infallible;
use std::time::Duration;

use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::sse::{Event, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use futures_util::stream::Stream;

use super::problem::Problem;

/// Interval between the keep-alive comments of a stream without events.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(10);
/// Interval between the [`position`] events of a stream without other events. They keep the connection alive, too.
pub(super) const POSITION_INTERVAL: Duration = Duration::from_secs(5);
/// Tells nginx, and other proxies that know this header, to pass on each event at once.
const BUFFERING: HeaderName = HeaderName::from_static("x-accel-buffering");

/// An answer that lasts for as long as there are events.
pub(super) fn response_of(
    events: impl Stream<Item = Result<Event, Infallible>> + Send + 'static,
) -> Response {
    let sse = Sse::new(events).keep_alive(KeepAlive::new().interval(KEEPALIVE_INTERVAL));
    let mut response = sse.into_response();
    let headers = response.headers_mut();
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(BUFFERING, HeaderValue::from_static("no"));
    response
}

/// The id of the last event that a reconnecting client has received. The stream continues after it.
pub(super) fn last_event_id(headers: &HeaderMap) -> Option<&str> {
    headers.get("last-event-id")?.to_str().ok().filter(|id| !id.is_empty())
}

/// Whether the client accepts nothing but a stream of events, as an `EventSource` does.
pub(super) fn accepts_only_events(headers: &HeaderMap) -> bool {
    headers.get("accept").is_some_and(|types| types == "text/event-stream")
}

/// An event with an id only: the current position in the stream. A browser does not show an event without data to the
/// page, but remembers the id. When it reconnects, the stream continues after that position.
pub(super) fn position(id: impl ToString) -> Event {
    Event::default().id(id.to_string())
}

/// The error when there are too many streams of one kind. `readers` names their clients, such as `watchers`.
pub(super) fn too_many_streams(readers: &str) -> Problem {
    let detail = format!("this node already has the maximum number of {readers}");
    Problem::new(StatusCode::TOO_MANY_REQUESTS, "overloaded", detail).retry_after_ms(1000)
}
