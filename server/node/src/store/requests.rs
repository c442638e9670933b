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

use std::sync::Arc;

use mini_raft_map::SharedMap;

use super::command::{Fingerprint, RequestKey};
use super::hash::StoreHasher;
use super::machine::WriteResult;

/// How long a request is remembered after its last use, in milliseconds of the cluster's time.
pub const REQUEST_REMEMBERED_MS: u64 = 10 * 60 * 1000;

/// Minimum time for which a request is remembered after its last use, in milliseconds of the cluster's time. That time
/// never runs faster than a client's clock, so clients can safely retry for this long.
pub const REQUEST_KEPT_MS: u64 = 60 * 1000;

/// Maximum number of requests that are remembered for longer than [`REQUEST_KEPT_MS`].
pub const REQUESTS_MAX: usize = 100_000;

/// Approximate memory limit for the requests of the last [`REQUEST_KEPT_MS`], in bytes. More than a million requests
/// fit.
pub const REQUESTS_BYTES_MAX: usize = 256 << 20;

/// Approximate memory that a request takes besides its key, in bytes: its entries in two maps, and its outcome.
const REQUEST_BYTES: usize = 200;

/// What is remembered about a request.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    by_key: SharedMap<Arc<str>, RememberedRequest>,
    by_use: SharedMap<u64, Arc<str>>,
    digest: u64,
    /// Approximate memory that the requests take, in bytes.
    bytes: usize,
}

impl RememberedRequests {
    /// Returns what is remembered about the request with this key.
    pub(super) fn get(&self, key: &str) -> Option<&RememberedRequest> {
        self.by_key.get(key)
    }

    pub(super) fn len(&self) -> usize {
        self.by_key.len()
    }

    /// The sum of the hashes of all requests.
    pub(super) fn digest(&self) -> u64 {
        self.digest
    }

    /// Returns all requests, the least recently used first.
    pub(super) fn by_use(&self) -> impl Iterator<Item = (&str, &RememberedRequest)> {
        self.by_use.iter().filter_map(|(_, key)| Some((&**key, self.by_key.get(key)?)))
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
        self.put(asked.key.into(), request);
    }

    pub(super) fn put(&mut self, key: Arc<str>, request: RememberedRequest) {
        self.digest = self.digest.wrapping_add(request.digest(&key));
        self.by_use.insert(request.used_index, Arc::clone(&key));
        self.bytes += REQUEST_BYTES + key.len();
        if let Some(before) = self.by_key.insert(Arc::clone(&key), request) {
            self.by_use.remove(&before.used_index);
            self.bytes -= REQUEST_BYTES + key.len();
            self.digest = self.digest.wrapping_sub(before.digest(&key));
        }
    }

    /// Whether the requests take at least `bytes_max` of memory, and none of them may be forgotten yet.
    pub(super) fn are_full(&self, now_ms: u64, bytes_max: usize) -> bool {
        self.bytes >= bytes_max && self.oldest().is_some_and(|(_, used_ms)| is_kept(used_ms, now_ms))
    }

    /// Forgets requests that were not used for a long time. If there are more than `most`, forgets the least recently
    /// used ones.
    pub(super) fn forget(&mut self, now_ms: u64, most: usize) {
        while let Some(key) = self.first_to_forget(now_ms, most) {
            if let Some(gone) = self.by_key.remove(&key) {
                self.by_use.remove(&gone.used_index);
                self.bytes -= REQUEST_BYTES + key.len();
                self.digest = self.digest.wrapping_sub(gone.digest(&key));
            }
        }
    }

    fn first_to_forget(&self, now_ms: u64, most: usize) -> Option<Arc<str>> {
        let (key, used_ms) = self.oldest()?;
        let expired = used_ms.saturating_add(REQUEST_REMEMBERED_MS) <= now_ms;
        let is_one_too_many = self.by_key.len() > most && !is_kept(used_ms, now_ms);
        (expired || is_one_too_many).then(|| Arc::clone(key))
    }

    /// The least recently used request, and the time of its last use.
    fn oldest(&self) -> Option<(&Arc<str>, u64)> {
        let (_, key) = self.by_use.first()?;
        Some((key, self.by_key.get(key)?.used_ms))
    }
}

fn is_kept(used_ms: u64, now_ms: u64) -> bool {
    used_ms.saturating_add(REQUEST_KEPT_MS) > now_ms
}
