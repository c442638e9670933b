//! The state machine. Raft sees its commands and its snapshots only as bytes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Add {
    pub(crate) client: u64,
    /// The client numbers its requests from 1, and repeats each one until it succeeds.
    pub(crate) request: u64,
    pub(crate) amount: u64,
}

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Counter {
    pub(crate) value: u64,
    /// The last request of each client (§8 of the Raft paper). A real service would let old clients expire.
    last_requests: BTreeMap<u64, u64>,
}

impl Counter {
    pub(crate) fn apply(&mut self, command: Add) {
        // A repeated request can be in the log twice, and must count once.
        let last_request = self.last_requests.entry(command.client).or_default();
        if command.request > *last_request {
            *last_request = command.request;
            self.value += command.amount;
        }
    }
}
