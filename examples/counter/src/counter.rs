//! The state machine. Raft sees its commands and its snapshots only as bytes.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Add {
    /// The client numbers its requests from 1, and repeats each one until it succeeds.
    pub(crate) request: u64,
    pub(crate) amount: u64,
}

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Counter {
    pub(crate) value: u64,
    /// With several clients, the counter would need such a number for each (§8 of the Raft paper).
    last_request: u64,
}

impl Counter {
    pub(crate) fn apply(&mut self, command: Add) {
        // A repeated request can be in the log twice, and must count once.
        if command.request > self.last_request {
            self.last_request = command.request;
            self.value += command.amount;
        }
    }
}
