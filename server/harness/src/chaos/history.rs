//! What clients did and saw, in the order of time.
//!
//! The start of an operation is noted before its request is sent, and its end after the answer has arrived. So the
//! noted interval contains the real one, and an order that explains the real operations explains the noted ones, too.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::kv::{Op, Outcome};

/// An operation begins or ends.
#[derive(Clone, Debug)]
pub enum HistoryEvent {
    /// This client begins an operation.
    Begins {
        /// The client, which does one operation at a time.
        client: u32,
        op: Op,
    },
    /// The operation that began at this position of the history ends.
    Ends { begun: usize, result: Result<Outcome, ClientError> },
}

/// An operation with its beginning and its end, both as positions in the history of its key.
#[derive(Clone, Debug)]
pub struct RecordedOperation {
    pub client: u32,
    /// What it does.
    pub op: Op,
    /// When it began.
    pub begins: usize,
    /// When it ended, and its result; `None` if it has not ended.
    pub ends: Option<(usize, Result<Outcome, ClientError>)>,
}

/// Records what all clients of a run do.
#[derive(Debug, Default)]
pub struct HistoryRecorder {
    events: Mutex<Vec<HistoryEvent>>,
    clients: AtomicU32,
}

/// An operation that has begun.
#[derive(Debug)]
pub struct Begun(usize);

impl HistoryRecorder {
    /// Returns a name that no client had before.
    pub fn new_client(&self) -> u32 {
        self.clients.fetch_add(1, Ordering::Relaxed)
    }

    /// Records that an operation begins now.
    pub fn begin(&self, client: u32, op: Op) -> Begun {
        let mut events = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        events.push(HistoryEvent::Begins { client, op });
        Begun(events.len() - 1)
    }

    /// Records that the operation ends now.
    pub fn end(&self, Begun(begun): Begun, result: Result<Outcome, ClientError>) {
        let mut events = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        events.push(HistoryEvent::Ends { begun, result });
    }

    /// All operations so far, by key, each key's in the order in which they began.
    pub fn by_key(&self) -> BTreeMap<Arc<str>, Vec<RecordedOperation>> {
        let events = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        let mut results = BTreeMap::new();
        for (position, event) in events.iter().enumerate() {
            if let HistoryEvent::Ends { begun, result } = event {
                results.insert(*begun, (position, result.clone()));
            }
        }
        let mut keys: BTreeMap<Arc<str>, Vec<RecordedOperation>> = BTreeMap::new();
        for (begins, event) in events.iter().enumerate() {
            if let HistoryEvent::Begins { client, op } = event {
                let ends = results.remove(&begins);
                let operation = RecordedOperation { client: *client, op: op.clone(), begins, ends };
                keys.entry(op.key().clone()).or_default().push(operation);
            }
        }
        keys
    }
}
