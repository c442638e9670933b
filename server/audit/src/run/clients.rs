//! Clients that read, write and compare-and-set a few keys, as in Maelstrom's workload `lin-kv`.

use std::time::Duration;

use mini_raft_audit::DEFINITE_ERRORS;
use mini_raft_protocol::rng::Rng;
use serde_json::{Value, json};

use super::message::Message;

/// The names of the clients.
pub(super) const CLIENTS: [&str; 5] = ["c1", "c2", "c3", "c4", "c5"];

/// The clients take a new key after this many requests, so that each history is short enough to check.
const KEY_REQUESTS_MAX: u32 = 60;
/// The same for changes without an answer: each of them doubles the possible orders.
const KEY_UNKNOWN_CHANGES_MAX: u32 = 4;

/// A client waits this part of an election time between its requests, on average.
const PAUSE: f64 = 0.08;
/// A client waits this part of an election time for an answer.
const TIMEOUT: f64 = 0.5;

/// All clients of a run.
pub(super) struct Clients {
    rng: Rng,
    clients: [Client; CLIENTS.len()],
    /// The `msg_id` of the last request. It is also the value that the request writes, so all values differ.
    last_id: u64,
    key: Key,
    /// The number of requests that a server has carried out.
    pub(super) served: u64,
}

#[derive(Clone, Copy, Default)]
struct Client {
    /// When it sends its next request.
    next_at: Duration,
    /// The request for whose answer it waits.
    waiting: Option<Request>,
}

#[derive(Clone, Copy)]
struct Request {
    id: u64,
    key: u64,
    is_change: bool,
}

/// The key that the clients change now.
#[derive(Default)]
struct Key {
    number: u64,
    requests: u32,
    unknown_changes: u32,
    /// The last value that a client has seen.
    value: u64,
}

impl Clients {
    pub(super) fn new(rng: Rng) -> Clients {
        Clients { rng, clients: Default::default(), last_id: 0, key: Key::default(), served: 0 }
    }

    /// Returns the next request that is due, to one of `servers`.
    pub(super) fn next_request(
        &mut self,
        now: Duration,
        election_time: Duration,
        servers: &[&str],
    ) -> Option<Message> {
        let number = self.clients.iter().position(|client| client.next_at <= now)?;
        let server = servers.get(self.rng.below(servers.len().max(1) as u64) as usize)?;
        // The client gives up on its last request, which may still take effect.
        if self.clients[number]
            .waiting
            .is_some_and(|request| request.is_change && request.key == self.key.number)
        {
            self.key.unknown_changes += 1;
        }
        if self.key.requests >= KEY_REQUESTS_MAX || self.key.unknown_changes >= KEY_UNKNOWN_CHANGES_MAX {
            self.key = Key { number: self.key.number + 1, ..Key::default() };
        }
        self.key.requests += 1;
        self.last_id += 1;
        let (body, key) = self.random_body(self.last_id);
        let waiting = Some(Request { id: self.last_id, key, is_change: body["type"] != "read" });
        self.clients[number] = Client { next_at: now + election_time.mul_f64(TIMEOUT), waiting };
        Some(Message::request(CLIENTS[number], server, &body))
    }

    /// Returns the body of a request, and its key. Of ten requests, three write, two compare and set, and five read.
    fn random_body(&mut self, id: u64) -> (Value, u64) {
        let key = self.key.number;
        match self.rng.below(10) {
            0..3 => (json!({ "type": "write", "msg_id": id, "key": key, "value": id }), key),
            3..5 => {
                (json!({ "type": "cas", "msg_id": id, "key": key, "from": self.key.value, "to": id }), key)
            }
            // A read of the key before shows a write that was lost later.
            5 if key > 0 => (json!({ "type": "read", "msg_id": id, "key": key - 1 }), key - 1),
            _ => (json!({ "type": "read", "msg_id": id, "key": key }), key),
        }
    }

    /// Takes a message to a client. An answer that comes too late counts only in the log.
    ///
    /// This schedules the client's next request, and notes the key's latest value, which the next compare-and-set
    /// expects.
    pub(super) fn receive(&mut self, now: Duration, election_time: Duration, answer: &Message) {
        let Some(number) = CLIENTS.iter().position(|name| *name == answer.dest) else { return };
        let client = &mut self.clients[number];
        let id = answer.in_reply_to().and_then(Value::as_u64);
        let Some(request) = client.waiting.take_if(|request| Some(request.id) == id) else { return };
        let percent_of_average = self.rng.between(0, 200) as f64;
        client.next_at = now + election_time.mul_f64(PAUSE * percent_of_average / 100.0);
        if answer.kind().ends_with("_ok") {
            self.served += 1;
        }
        if request.key != self.key.number {
            return;
        }
        match (answer.kind(), answer.body.get("code").and_then(Value::as_i64)) {
            ("write_ok" | "cas_ok", _) => self.key.value = request.id,
            ("read_ok", _) => self.key.value = answer.body.get("value").and_then(Value::as_u64).unwrap_or(0),
            (_, Some(code)) if DEFINITE_ERRORS.contains(&code) => {}
            _ => {
                if request.is_change {
                    self.key.unknown_changes += 1;
                }
            }
        }
    }
}
