//! Remembers the requests that were executed, and their results. A retry gets the remembered answer and is not executed
//! again.
//!
//! A request is forgotten ten minutes after its last use, or one minute after it if a hundred thousand others were used
//! since. These times are in the cluster's time. Both rules depend on the log alone, so all replicas forget the same
//! requests.
//!
//! No request is forgotten within a minute of its last use, however fast requests arrive, because a retry would then be
//! executed twice. Instead, a leader proposes no new request while those of the last minute take all the memory that is
//! allowed.
//!
//! Like records, requests are read from the last snapshot, unless they were used since.

use std::sync::Arc;

use mini_raft_map::SharedMap;
use serde::{Deserialize, Serialize};

use super::command::{Fingerprint, RequestKey};
use super::hash::StoreHasher;
use super::machine::WriteResult;
use super::saved::SavedState;
use crate::limits::{Limits, RequestLimits};

/// Minimum time for which a request is remembered after its last use, in milliseconds of the cluster's time. That time
/// never runs faster than a client's clock, so clients can safely retry for this long.
pub const REQUEST_KEPT_MS: u64 = Limits::DEFAULT.requests.kept_ms;

/// Approximate memory that a request takes besides its key, in bytes: its entries in two maps and its
/// outcome, or its copies in two snapshots.
pub(crate) const REQUEST_BYTES: usize = 200;

/// What is remembered about a request. In a snapshot, it follows the request's key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct RememberedRequest {
    pub(super) fingerprint: Fingerprint,
    pub(super) outcome: WriteResult,
    /// The index of the last log entry with this request. No two requests have the same index.
    pub(super) used_index: u64,
    /// The cluster's time at that entry.
    pub(super) used_ms: u64,
}

impl RememberedRequest {
    fn digest(&self, key: &str) -> u64 {
        let hash = StoreHasher::new(2).bytes(key.as_bytes()).bytes(&self.fingerprint.0);
        self.outcome.hash(hash).number(self.used_index).number(self.used_ms).finish()
    }
}

/// All remembered requests. Clones share their data.
#[derive(Clone, Debug, Default)]
pub(super) struct RememberedRequests {
    saved: Arc<SavedState>,
    /// How many of the oldest requests in that snapshot are forgotten, or were used since. The next one is neither.
    passed: usize,
    /// The requests that were used since that snapshot.
    by_key: SharedMap<Arc<str>, RememberedRequest>,
    by_use: SharedMap<u64, Arc<str>>,
    /// Requests that were last used before this index are forgotten.
    forgotten_before: u64,
    len: usize,
    digest: u64,
    /// Approximate memory that the requests take, in bytes.
    bytes: usize,
}

impl RememberedRequests {
    pub(super) fn of(saved: &Arc<SavedState>) -> RememberedRequests {
        let mut requests = RememberedRequests { saved: Arc::clone(saved), ..RememberedRequests::default() };
        for (key, request) in saved.requests_from(0) {
            requests.count_in(key, &request);
        }
        requests
    }

    /// The same requests, based on a newer snapshot of them.
    ///
    /// Only the requests that were used after that snapshot stay in the two maps. All others are read from its bytes.
    pub(super) fn based_on(&self, saved: &Arc<SavedState>) -> RememberedRequests {
        let mut by_key = SharedMap::default();
        let mut by_use = SharedMap::default();
        for (index, key) in self.by_use.from(&(saved.applied_index + 1)) {
            by_use.insert(*index, Arc::clone(key));
            by_key.insert(Arc::clone(key), self.by_key.get(key).expect("both maps have it").clone());
        }
        let passed = saved.requests_before(self.forgotten_before);
        let mut requests = RememberedRequests { saved: Arc::clone(saved), passed, by_key, by_use, ..*self };
        requests.pass_outdated();
        requests
    }

    /// Returns what is remembered about the request with this key.
    pub(super) fn get(&self, key: &str) -> Option<RememberedRequest> {
        if let Some(request) = self.by_key.get(key) {
            return Some(request.clone());
        }
        self.saved.request(key).filter(|request| request.used_index >= self.forgotten_before)
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// The sum of the hashes of all requests.
    pub(super) fn digest(&self) -> u64 {
        self.digest
    }

    /// Returns the requests that were last used at this index or later, the least recently used first.
    pub(super) fn used_from(&self, index: u64) -> impl Iterator<Item = (&str, RememberedRequest)> {
        let saved = self.saved.requests_from(self.saved.requests_before(index).max(self.passed));
        let since =
            self.by_use.from(&index).filter_map(|(_, key)| Some((&**key, self.by_key.get(key)?.clone())));
        saved.filter(|(key, _)| self.by_key.get(*key).is_none()).chain(since)
    }

    /// Remembers the result of a request, or that the request was repeated.
    pub(super) fn remember(
        &mut self,
        asked: RequestKey<'_>,
        outcome: WriteResult,
        used_index: u64,
        used_ms: u64,
    ) {
        let request = RememberedRequest { fingerprint: asked.fingerprint, outcome, used_index, used_ms };
        if let Some(before) = self.get(asked.key) {
            self.remove(asked.key, &before);
        }
        self.count_in(asked.key, &request);
        let key: Arc<str> = asked.key.into();
        self.by_use.insert(used_index, Arc::clone(&key));
        self.by_key.insert(key, request);
        self.pass_outdated();
    }

    /// Whether the requests take all their memory, and none of them may be forgotten yet.
    pub(super) fn are_full(&self, now_ms: u64, limits: &RequestLimits) -> bool {
        self.bytes >= limits.bytes
            && self.oldest().is_some_and(|(_, oldest)| is_kept(oldest.used_ms, now_ms, limits))
    }

    /// Forgets requests that were not used for a long time. If there are too many, forgets the least recently
    /// used ones.
    pub(super) fn forget(&mut self, now_ms: u64, limits: &RequestLimits) {
        while let Some((key, gone)) = self.first_to_forget(now_ms, limits) {
            self.remove(&key, &gone);
            self.forgotten_before = gone.used_index + 1;
            self.pass_outdated();
        }
    }

    fn first_to_forget(&self, now_ms: u64, limits: &RequestLimits) -> Option<(String, RememberedRequest)> {
        let (key, oldest) = self.oldest()?;
        let used_ms = oldest.used_ms;
        let expired = used_ms.saturating_add(limits.remembered_ms) <= now_ms;
        let is_one_too_many = self.len > limits.count && !is_kept(used_ms, now_ms, limits);
        (expired || is_one_too_many).then(|| (key.to_owned(), oldest))
    }

    /// The least recently used request.
    fn oldest(&self) -> Option<(&str, RememberedRequest)> {
        self.saved.requests_from(self.passed).next().or_else(|| {
            let (_, key) = self.by_use.first()?;
            Some((&**key, self.by_key.get(key)?.clone()))
        })
    }

    fn count_in(&mut self, key: &str, request: &RememberedRequest) {
        self.len += 1;
        self.bytes += REQUEST_BYTES + key.len();
        self.digest = self.digest.wrapping_add(request.digest(key));
    }

    fn remove(&mut self, key: &str, request: &RememberedRequest) {
        self.by_key.remove(key);
        self.by_use.remove(&request.used_index);
        self.len -= 1;
        self.bytes -= REQUEST_BYTES + key.len();
        self.digest = self.digest.wrapping_sub(request.digest(key));
    }

    /// Advances `passed` over the requests of the snapshot that are forgotten, or were used again since.
    fn pass_outdated(&mut self) {
        for (key, request) in self.saved.requests_from(self.passed) {
            let is_outdated = request.used_index < self.forgotten_before || self.by_key.get(key).is_some();
            if !is_outdated {
                break;
            }
            self.passed += 1;
        }
    }
}

fn is_kept(used_ms: u64, now_ms: u64, limits: &RequestLimits) -> bool {
    used_ms.saturating_add(limits.kept_ms) > now_ms
}
