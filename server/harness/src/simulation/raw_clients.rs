//! Clients that share nothing with ours: they write plain HTTP with a new connection for each request, send bodies in
//! pieces, and try again on any node, with the same idempotency key.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::Context;
use bytes::Bytes;
use http_body_util::channel::Channel;
use http_body_util::combinators::BoxBody;
use http_body_util::{BodyExt, Empty};
use hyper::client::conn::http1::handshake;
use hyper::{Method, Request, StatusCode};
use hyper_util::rt::TokioIo;
use mini_raft_node::client::NodeUrl;
use mini_raft_node::platform::connect;
use mini_raft_protocol::rng::Rng;
use mini_raft_sim::kv::{Op, Outcome};
use mini_raft_sim::sim::event::ClientError;
use tokio::time::{sleep, timeout};

use crate::chaos::history::HistoryRecorder;

/// How long a connection may be silent.
const SILENCE_MAX: Duration = Duration::from_secs(2);
/// How often a write with an idempotency key is tried before its client gives up.
const TRIES: u64 = 6;
/// Number of operations after which the clients take a new key, as those of `chaos::workload` do.
const OPERATIONS_PER_KEY: u64 = 200;

/// The key that plain clients share. They take a new one after a while, and after each unknown outcome.
#[derive(Debug, Default)]
pub(super) struct PlainKey {
    operations: AtomicU64,
    doubts: AtomicU64,
}

/// One of these clients.
pub(super) struct PlainClient {
    pub(super) nodes: Vec<NodeUrl>,
    pub(super) prefix: &'static str,
    pub(super) pause_ms: (u64, u64),
    pub(super) turn: Arc<PlainKey>,
    pub(super) recorder: Arc<HistoryRecorder>,
    pub(super) rng: Rng,
}

impl PlainClient {
    /// Reads and writes until it is dropped.
    pub(super) async fn run(mut self) {
        let mut id = self.recorder.new_client();
        for number in 0.. {
            let turn = self.turn.doubts.load(Ordering::Relaxed)
                + self.turn.operations.fetch_add(1, Ordering::Relaxed) / OPERATIONS_PER_KEY;
            let key: Arc<str> = format!("{}plain-{turn}", self.prefix).into();
            let result = match self.rng.below(10) {
                0..=3 => self.read(id, &key).await,
                4 => self.break_off(id, &key, number).await,
                _ => self.write(id, &key, number).await,
            };
            if result == Err(ClientError::Unknown) {
                // The write may still be done later.
                self.turn.doubts.fetch_add(1, Ordering::Relaxed);
                id = self.recorder.new_client();
            }
            sleep(Duration::from_millis(self.rng.between(self.pause_ms.0, self.pause_ms.1))).await;
        }
    }

    async fn read(&mut self, id: u32, key: &Arc<str>) -> Result<Outcome, ClientError> {
        let begun = self.recorder.begin(id, Op::Get { key: key.clone() });
        let result = match self.ask(Method::GET, key, "", &[]).await {
            Ok((StatusCode::OK, value)) => {
                Ok(Outcome::Value(Some(String::from_utf8_lossy(&value).into_owned().into())))
            }
            Ok((StatusCode::NOT_FOUND, _)) => Ok(Outcome::Value(None)),
            _ => Err(ClientError::Rejected),
        };
        self.recorder.end(begun, result.clone());
        result
    }

    async fn write(&mut self, id: u32, key: &Arc<str>, number: u64) -> Result<Outcome, ClientError> {
        let (value, pieces) = self.draw_value(id, number);
        let begun = self.recorder.begin(id, Op::Set { key: key.clone(), value });
        let (idempotency_key, tries) = match self.rng.chance(0.5) {
            true => (format!("plain {id} {number}"), TRIES),
            false => (String::new(), 1),
        };
        let mut result = Err(ClientError::Unknown);
        for _ in 0..tries {
            match self.ask(Method::PUT, key, &idempotency_key, &pieces).await {
                Ok((status, _)) if status.is_success() => {
                    result = Ok(Outcome::Done);
                    break;
                }
                // After several tries, the answer to the last one does not speak for all.
                Ok((_, problem)) if tries == 1 && says_not_applied(&problem) => {
                    result = Err(ClientError::Rejected);
                }
                _ => sleep(Duration::from_millis(self.rng.between(1, 500))).await,
            }
        }
        self.recorder.end(begun, result.clone());
        result
    }

    /// Breaks a write off before its body ends, so it must never take effect.
    async fn break_off(&mut self, id: u32, key: &Arc<str>, number: u64) -> Result<Outcome, ClientError> {
        let (value, mut pieces) = self.draw_value(id, number);
        let begun = self.recorder.begin(id, Op::Set { key: key.clone(), value });
        pieces.push(Bytes::new());
        let _ = self.ask(Method::PUT, key, "", &pieces).await;
        self.recorder.end(begun, Err(ClientError::Rejected));
        Err(ClientError::Rejected)
    }

    /// Draws a value that nobody else writes, in pieces.
    fn draw_value(&mut self, id: u32, number: u64) -> (Arc<str>, Vec<Bytes>) {
        let filling = if self.rng.chance(0.2) { self.rng.below(6000) as usize } else { 0 };
        let value = format!("p{id}-{number}{}", ".".repeat(filling));
        let piece = value.len().div_ceil(self.rng.between(1, 3) as usize);
        let pieces = value.as_bytes().chunks(piece).map(Bytes::copy_from_slice).collect();
        (value.into(), pieces)
    }

    /// Sends a request to a random node, the body in these pieces. An empty piece breaks it off.
    async fn ask(
        &mut self,
        method: Method,
        key: &str,
        idempotency_key: &str,
        pieces: &[Bytes],
    ) -> anyhow::Result<(StatusCode, Bytes)> {
        let node = self.nodes[self.rng.below(self.nodes.len() as u64) as usize].clone();
        let pause = Duration::from_millis(self.rng.between(0, 20));
        // A node that forwards a request waits for the leader for up to 5 s.
        let time_limit = Duration::from_millis(self.rng.between(500, 6000));
        let mut request =
            Request::builder().method(method).uri(format!("/v1/kv/{}?forward=true", key.replace('/', "%2F")));
        request = request.header("host", node.authority());
        if !idempotency_key.is_empty() {
            request = request.header("idempotency-key", idempotency_key);
        }
        let exchange = async {
            let stream = connect(node.authority(), SILENCE_MAX).await?;
            let (mut sender, connection) =
                handshake::<_, BoxBody<Bytes, Infallible>>(TokioIo::new(stream)).await?;
            let connection = async move {
                // The error is that of the request, too.
                let _ = connection.await;
                std::future::pending().await
            };
            let (mut body, received) = Channel::<Bytes>::new(1);
            let send = async move {
                for piece in pieces {
                    if piece.is_empty() {
                        anyhow::bail!("the client goes away");
                    }
                    // The node may answer before it has read everything.
                    let _ = body.send_data(piece.clone()).await;
                    sleep(pause).await;
                }
                Ok(())
            };
            let answer = async {
                let body = if pieces.is_empty() { Empty::new().boxed() } else { received.boxed() };
                let response = sender.send_request(request.body(body)?).await?;
                let status = response.status();
                anyhow::Ok((status, response.into_body().collect().await?.to_bytes()))
            };
            tokio::select! {
                biased;
                both = async { tokio::try_join!(send, answer) } => both.map(|((), answer)| answer),
                never = connection => never,
            }
        };
        timeout(time_limit, exchange).await.context("no answer")?
    }
}

/// Shortens the dots that make some values long.
pub(super) fn without_filling(text: &str) -> String {
    text.chars().fold(String::new(), |mut short, next| {
        if next != '.' || !short.ends_with("...") {
            short.push(next);
        }
        short
    })
}

/// Whether a problem document says that the request certainly had no effect.
fn says_not_applied(problem: &[u8]) -> bool {
    serde_json::from_slice::<serde_json::Value>(problem)
        .is_ok_and(|problem| problem["outcome"] == "not_applied")
}
