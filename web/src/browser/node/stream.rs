//! Receives the events of the node's cluster.

use js_sys::{Date, encode_uri_component};
use leptos::prelude::*;
use leptos::task::spawn_local;
use mini_raft_presenter::msg::{LiveMsg, Outage};
use wasm_bindgen::JsCast;
use web_sys::{EventSource, MessageEvent};

use super::lag::Lag;
use super::{Connection, UNAUTHORIZED};
use crate::browser::http::{fetch, options};
use crate::browser::{delay, listen};

const PATH: &str = "v1/cluster/events";
/// The HTTP status with which a node refuses a further stream.
const TOO_MANY_REQUESTS: u16 = 429;
/// Time without a message after which the connection counts as lost, in seconds. Even a cluster in which nothing happens
/// sends many messages a second. A browser reports no error if the node hangs, or if the network drops all packets.
const SILENCE_S_MAX: u32 = 7;
/// How often that time may double.
const DOUBLINGS_MAX: u32 = 4;
/// Delay before the page opens the stream again after an error, in milliseconds. The browser's own retries would end
/// after a response that is not an event stream.
const RETRY_MS: i32 = 500;
/// Maximum number of messages that a hidden page receives before it closes the stream. It would have to store them,
/// because it processes them only when it draws.
const BACKLOG_MAX: u32 = 1_000;

#[derive(Default)]
pub(super) struct Stream {
    /// The latest source, which may be closed. `None` while the page does not watch the cluster.
    source: Option<EventSource>,
    /// The id of the last message, after which a new source continues. Empty for the present.
    last_event_id: String,
    lag: Lag,
    /// Number of messages since the page was last visible.
    backlog: u32,
    /// Seconds since the last message, or since the source was opened.
    silent_s: u32,
    /// Number of sources in a row that were open, but silent. Each doubles the wait for the next one, because its first
    /// message has the state of all nodes, and may take long on a slow network.
    silent_sources: u32,
}

impl Connection {
    /// Starts or stops receiving the cluster's events. They arrive as `Msg`s.
    pub fn watch(self, on: bool) {
        self.stream.write_value().last_event_id.clear();
        if on { self.open_stream() } else { self.replace_source(None) }
    }

    /// Skips the events that have not arrived yet, and continues with a fresh `view` of each node.
    pub fn skip_to_present(self) {
        self.stream.update_value(|stream| stream.last_event_id = beyond_all_lines(&stream.last_event_id));
        self.open_stream();
    }

    /// Opens a stream that was closed while the page was hidden, whenever the page becomes visible.
    pub(super) fn resume_when_visible(self) {
        let resume = move |_| {
            let is_closed = self.source().is_some_and(|source| source.ready_state() == EventSource::CLOSED);
            if is_closed && !document().hidden() {
                self.stream.write_value().backlog = 0;
                self.open_stream();
            }
        };
        listen(&document(), "visibilitychange", Box::new(resume));
    }

    pub(super) fn source(self) -> Option<EventSource> {
        self.stream.read_value().source.clone()
    }

    /// Opens a source in place of the present one.
    pub(super) fn open_stream(self) {
        let last_event_id = String::from(encode_uri_component(&self.stream.read_value().last_event_id));
        // This fails only for an invalid URL.
        let Ok(source) = EventSource::new(&format!("{PATH}?from={last_event_id}")) else { return };
        listen(&source, "message", Box::new(move |event| self.receive(event.unchecked_ref())));
        listen(&source, "error", Box::new(move |_| self.recover()));
        self.replace_source(Some(source.clone()));
        self.stream.write_value().silent_s = 0;
        spawn_local(self.replace_when_silent(source));
    }

    /// Reports the loss of the connection and opens another source, if this one stays silent for too long.
    ///
    /// This counts seconds instead of reading a clock: while the page is busy or asleep, messages wait as the timer does.
    async fn replace_when_silent(self, source: EventSource) {
        loop {
            let _ = delay(1_000).await;
            let mut stream = self.stream.write_value();
            if stream.source.as_ref() != Some(&source) {
                return;
            }
            let is_closed_on_purpose = self.is_locked.get_untracked() || stream.backlog > BACKLOG_MAX;
            if is_closed_on_purpose && source.ready_state() == EventSource::CLOSED {
                return;
            }
            stream.silent_s += 1;
            if stream.silent_s > SILENCE_S_MAX << stream.silent_sources.min(DOUBLINGS_MAX) {
                stream.silent_sources += u32::from(source.ready_state() == EventSource::OPEN);
                break;
            }
        }
        self.dispatcher.send(LiveMsg::Lost(Outage::NoAnswer));
        self.open_stream();
    }

    /// A closed source sends no more events, so all events come from the latest one.
    fn replace_source(self, source: Option<EventSource>) {
        if let Some(before) = std::mem::replace(&mut self.stream.write_value().source, source) {
            before.close();
        }
    }

    /// Passes the lines of one message of the stream on to the session. Reopens the stream if the page has fallen
    /// behind, and closes it if a hidden page has collected too many messages.
    fn receive(self, message: &MessageEvent) {
        let lines = message.data().as_string().unwrap_or_default();
        let mut stream = self.stream.write_value();
        stream.silent_s = 0;
        stream.silent_sources = 0;
        if stream.lag.is_too_late(&lines, Date::now() as i64) {
            drop(stream);
            self.skip_to_present();
            return;
        }
        stream.last_event_id = message.last_event_id();
        stream.backlog = if document().hidden() { stream.backlog + 1 } else { 0 };
        if stream.backlog > BACKLOG_MAX
            && let Some(source) = &stream.source
        {
            source.close();
        }
        self.set_locked(false);
        self.dispatcher.send(LiveMsg::Lines(lines));
    }

    /// After an error, reports that the connection is lost. Then asks for a token, or tries again.
    fn recover(self) {
        let Some(source) = self.source() else { return };
        // The browser closes a source if the server has refused it. After a network error, it would reconnect.
        let was_refused = source.ready_state() == EventSource::CLOSED;
        source.close();
        spawn_local(async move {
            // The browser does not reveal the status of a refused stream, so this sends another request.
            let refusal = if was_refused { fetch(PATH, &options("HEAD", None)).await } else { None };
            let status = refusal.map(|answer| answer.status);
            // Meanwhile, the page may have stopped watching, or opened a new source.
            let is_latest = || self.source().as_ref() == Some(&source);
            if !is_latest() {
                return;
            }
            let is_full = status == Some(TOO_MANY_REQUESTS);
            self.dispatcher.send(LiveMsg::Lost(if is_full {
                Outage::TooManyViewers
            } else {
                Outage::NoAnswer
            }));
            if status == Some(UNAUTHORIZED) {
                self.set_locked(true);
                return;
            }
            let _ = delay(RETRY_MS).await;
            if is_latest() {
                self.open_stream();
            }
        });
    }
}

/// Changes an id such as `node-0=4eec.26,node-1=07af.31` to lines that no node has, to which each answers with a `view`.
/// Unlike an empty id, this one still names the processes, so the stream reports those that have ended meanwhile.
fn beyond_all_lines(id: &str) -> String {
    let processes = id.split(',').filter_map(|part| part.split_once('.'));
    processes.map(|(process, _)| format!("{process}.{}", i64::MAX)).collect::<Vec<_>>().join(",")
}
