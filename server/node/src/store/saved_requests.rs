//! Carries remembered requests from one store into another, through a backup.

use serde::{Deserialize, Serialize};

use super::command::{Fingerprint, REQUEST_KEY_MAX, RequestKey};
use super::machine::{Store, StoreState, WriteResult};
use super::requests::RememberedRequest;

/// A remembered request, apart from its position in the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedRequest<'a> {
    key: &'a str,
    fingerprint: Fingerprint,
    outcome: WriteResult,
    used_ms: u64,
}

impl Store {
    /// Returns a store without keys, whose last command had this index and this time.
    pub(crate) fn empty_at(applied_index: u64, time_ms: u64) -> Store {
        Store::of(StoreState { applied_index, time_ms, ..StoreState::default() })
    }

    /// Returns the requests that were last used at index `from` or later, each after that index, in this order.
    pub(crate) fn saved_requests(&self, from: u64) -> impl Iterator<Item = (u64, SavedRequest<'_>)> {
        self.state.requests.used_from(from).map(|(key, request)| {
            let RememberedRequest { fingerprint, outcome, used_index, used_ms } = request;
            (used_index, SavedRequest { key, fingerprint, outcome, used_ms })
        })
    }

    /// Remembers a request as if the next command had repeated it. Returns `false` if no store can have saved it.
    pub(crate) fn remember_saved(&mut self, saved: SavedRequest<'_>) -> bool {
        let SavedRequest { key, fingerprint, outcome, used_ms } = saved;
        let state = &mut self.state;
        let is_possible = (1..=REQUEST_KEY_MAX).contains(&key.len()) && used_ms <= state.time_ms;
        if is_possible {
            state.applied_index += 1;
            state.requests.remember(RequestKey { key, fingerprint }, outcome, state.applied_index, used_ms);
        }
        is_possible
    }
}
