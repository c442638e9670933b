//! Server-sent events: the parts that all event streams share.
//!
//! The `id` is the last field of every event. Some clients note it as soon as they read it. If it came first, one that is
//! cut off inside an event would resume after data that it never got.

use std::fmt::Display;
use std::time::Duration;

use axum::http::{HeaderMap, HeaderName, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures_util::stream::{self, Stream, StreamExt};

use super::pieces::{PIECE_BYTES, Turns};
use super::problem::Problem;

/// Interval between the [`position`] events of a stream without other events. They keep the connection alive, too.
pub(super) const POSITION_INTERVAL: Duration = Duration::from_secs(5);
/// Tells nginx, and other proxies that know this header, to pass on each event at once.
pub(super) const BUFFERING: HeaderName = HeaderName::from_static("x-accel-buffering");

/// An encoded event, in pieces that other streams may share.
pub(super) struct Event(Box<dyn Iterator<Item = Bytes> + Send>);

impl Event {
    /// An event with these fields, such as `[("data", "{}"), ("id", "7")]`. Only `data` may have several lines.
    pub(super) fn of(fields: &[(&str, &str)]) -> Event {
        let mut text = String::new();
        for (name, value) in fields {
            for line in value.split('\n') {
                text.extend([name, ": ", line, "\n"]);
            }
        }
        text.push('\n');
        Event::of_pieces(std::iter::once(text.into()))
    }

    /// An event whose data is this one line. A long line is not copied.
    pub(super) fn of_line(id: &str, line: Bytes) -> Event {
        let head = Bytes::from_static(b"data: ");
        let tail = Bytes::from(format!("\nid: {id}\n\n"));
        if line.len() <= PIECE_BYTES {
            return Event::of_pieces(std::iter::once([head, line, tail].concat().into()));
        }
        Event::of_pieces([head, line, tail].into_iter())
    }

    pub(super) fn of_pieces(pieces: impl Iterator<Item = Bytes> + Send + 'static) -> Event {
        Event(Box::new(pieces))
    }
}

/// An answer that lasts for as long as there are events.
pub(super) fn response_of(events: impl Stream<Item = Event> + Send + 'static, turns: &Turns) -> Response {
    let headers =
        [(header::CONTENT_TYPE, "text/event-stream"), (header::CACHE_CONTROL, "no-store"), (BUFFERING, "no")];
    (headers, turns.body_of(events.flat_map(|event| stream::iter(event.0)))).into_response()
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
/// page. Most remember the id and reconnect with it; the others use the id of the last event that had data.
pub(super) fn position(id: impl Display) -> Event {
    Event::of(&[("id", &id.to_string())])
}

/// The error when there are too many streams of one kind. `readers` names their clients, such as `watchers`.
pub(super) fn too_many_streams(readers: &str) -> Problem {
    let detail = format!("this node already has the maximum number of {readers}");
    Problem::not_applied(StatusCode::TOO_MANY_REQUESTS, "overloaded", detail).retry_after_ms(1000)
}
