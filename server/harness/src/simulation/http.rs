//! Plain HTTP, without the project's client: a new connection for each request, and bodies in pieces.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use futures_util::{StreamExt, stream};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, StreamBody};
use hyper::body::{Frame, Incoming};
use hyper::client::conn::http1::handshake;
use hyper::{Method, Request, Response};
use hyper_util::rt::TokioIo;
use mini_raft_node::platform::connect;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::addresses::authority_of;
use super::network::MachineId;

/// How long a connection may be silent.
pub(super) const SILENCE_MAX: Duration = Duration::from_secs(2);

#[derive(Clone, Debug)]
pub(super) struct HttpRequest {
    pub(super) method: Method,
    /// The path and the query.
    pub(super) target: String,
    pub(super) headers: Vec<(&'static str, String)>,
    pub(super) body: Bytes,
    pub(super) delivery: Delivery,
}

/// How the body of a request is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delivery {
    /// At once, with its length.
    Whole,
    /// In up to this many chunks, with a pause after each.
    Pieces { count: usize, pause_ms: u64 },
    /// The client goes away instead of ending the body.
    BrokenOff,
    /// The client stays, but never ends the body.
    Stalled,
}

/// Why a request got no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NoAnswer {
    NotSent,
    MaybeSent,
}

/// An answer whose body is still to come. Dropping it closes the connection.
pub(super) struct OpenAnswer {
    pub(super) response: Response<Incoming>,
    _connection: JoinSet<hyper::Result<()>>,
}

impl HttpRequest {
    /// A request without a body.
    pub(super) fn new(method: Method, target: impl Into<String>) -> HttpRequest {
        HttpRequest {
            method,
            target: target.into(),
            headers: Vec::new(),
            body: Bytes::new(),
            delivery: Delivery::Whole,
        }
    }

    pub(super) fn with_header(mut self, name: &'static str, value: impl Into<String>) -> HttpRequest {
        self.headers.push((name, value.into()));
        self
    }

    /// Turns a `PUT` or a `DELETE` into the same write as a `POST`.
    pub(super) fn posted(self) -> HttpRequest {
        let write = self.method.as_str().to_ascii_lowercase();
        HttpRequest { method: Method::POST, ..self }.with_header("raft-write", write)
    }

    /// Adds a parameter to the query, if it has a value.
    pub(super) fn with_option(mut self, name: &str, value: Option<impl ToString>) -> HttpRequest {
        if let Some(value) = value {
            let separator = if self.target.contains('?') { '&' } else { '?' };
            self.target += &format!("{separator}{name}={}", percent_encoded(&value.to_string()));
        }
        self
    }

    /// Sends the request, and waits for the head of the answer.
    pub(super) async fn open(&self, node: MachineId) -> Result<OpenAnswer, NoAnswer> {
        let authority = authority_of(node);
        let stream = connect(&authority, SILENCE_MAX).await.map_err(|_| NoAnswer::NotSent)?;
        let (mut sender, connection) =
            handshake(TokioIo::new(stream)).await.map_err(|_| NoAnswer::NotSent)?;
        let mut task = JoinSet::new();
        task.spawn(connection);
        let mut head = Request::builder().method(&self.method).uri(&self.target).header("host", authority);
        for (name, value) in &self.headers {
            head = head.header(*name, value);
        }
        let request = head.body(self.body()).expect("clients draw only what HTTP can carry");
        let response = sender.send_request(request).await.map_err(|_| NoAnswer::MaybeSent)?;
        Ok(OpenAnswer { response, _connection: task })
    }

    /// Sends the request, and waits this long for the whole answer.
    pub(super) async fn exchange(
        &self,
        node: MachineId,
        within: Duration,
    ) -> Result<Response<Bytes>, NoAnswer> {
        let answer = async { self.open(node).await?.whole().await };
        timeout(within, answer).await.unwrap_or(Err(NoAnswer::MaybeSent))
    }

    /// The body as `self.delivery` sends it: whole, in pieces with pauses, or followed by an error or by endless
    /// silence.
    fn body(&self) -> UnsyncBoxBody<Bytes, io::Error> {
        const SHORT_PAUSE_MS: u64 = 5;
        let (count, pause_ms) = match self.delivery {
            Delivery::Whole => {
                return Full::new(self.body.clone()).map_err(|never| match never {}).boxed_unsync();
            }
            Delivery::Pieces { count, pause_ms } => (count, pause_ms),
            Delivery::BrokenOff | Delivery::Stalled => (1, SHORT_PAUSE_MS),
        };
        let pause = Duration::from_millis(pause_ms);
        let piece_bytes = self.body.len().div_ceil(count).max(1);
        let pieces: Vec<Bytes> =
            self.body.chunks(piece_bytes).map(|piece| self.body.slice_ref(piece)).collect();
        let frames = stream::iter(pieces).then(move |piece| async move {
            sleep(pause).await;
            Ok(Frame::data(piece))
        });
        let end = match self.delivery {
            Delivery::Whole | Delivery::Pieces { .. } => stream::empty().boxed(),
            Delivery::Stalled => stream::pending().boxed(),
            Delivery::BrokenOff => stream::once(async move {
                sleep(pause).await;
                Err(io::Error::other("the client goes away"))
            })
            .boxed(),
        };
        StreamBody::new(frames.chain(end)).boxed_unsync()
    }
}

impl OpenAnswer {
    /// Reads the body.
    pub(super) async fn whole(self) -> Result<Response<Bytes>, NoAnswer> {
        let (head, body) = self.response.into_parts();
        Ok(Response::from_parts(head, body.collect().await.map_err(|_| NoAnswer::MaybeSent)?.to_bytes()))
    }
}

pub(super) fn header<'a>(answer: &'a Response<Bytes>, name: &str) -> Option<&'a str> {
    answer.headers().get(name)?.to_str().ok()
}

/// The body of this answer as JSON; null if it is not JSON.
pub(super) fn json_of(answer: &Response<Bytes>) -> Value {
    serde_json::from_slice(answer.body()).unwrap_or_default()
}

/// Encodes all bytes but letters and digits.
pub(super) fn percent_encoded(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string()
}
