//! The state machine: applies commands, answers reads.

use std::sync::Arc;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::addresses::AddressBook;
use super::command::{StoreCommand, StoreOp};
use super::hash::StoreHasher;
use super::history::{KeyChange, ValueChange};
use super::records::{Record, Records, part_of};
use super::requests::RememberedRequests;
use super::saved::SavedState;
use super::snapshot::{BadSnapshot, Frozen};
use crate::limits::{Limits, RequestLimits};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WriteResult {
    /// The key was created, with this index as its tag.
    Created {
        /// The index of the command.
        mod_index: u64,
    },
    /// The value of the key was replaced. The key has this index as its tag now.
    Replaced {
        /// The index of the command.
        mod_index: u64,
    },
    /// The key does not exist any more.
    Deleted {
        /// Whether the key existed before.
        existed: bool,
    },
    /// The condition does not hold; nothing changed.
    PreconditionFailed {
        /// The index at which the key was last changed; `None` if the key does not exist.
        current: Option<u64>,
    },
    /// Another request with the same `Idempotency-Key` was executed before; nothing changed.
    IdempotencyConflict,
    /// The bytes are not a valid command; nothing changed.
    Malformed,
}

impl WriteResult {
    /// Adds this result to a hash: a number for its kind, then its field. Snapshots store the digest, so the numbers
    /// are fixed.
    pub(super) fn hash(&self, hash: StoreHasher) -> StoreHasher {
        match *self {
            WriteResult::Created { mod_index } => hash.number(1).number(mod_index),
            WriteResult::Replaced { mod_index } => hash.number(2).number(mod_index),
            WriteResult::Deleted { existed } => hash.number(3).number(existed.into()),
            WriteResult::PreconditionFailed { current: None } => hash.number(4),
            WriteResult::PreconditionFailed { current: Some(index) } => hash.number(5).number(index),
            WriteResult::IdempotencyConflict => hash.number(6),
            WriteResult::Malformed => hash.number(7),
        }
    }
}

/// The effect of applying a log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApplyEffect {
    pub outcome: WriteResult,
    /// Whether the request was executed before. The outcome is then the remembered one.
    pub repeated: bool,
    /// The change that the command made, if any.
    pub change: Option<Arc<KeyChange>>,
}

/// The value of a key, with its tag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRecord {
    pub value: Bytes,
    /// The index of the entry that set the value: the key's tag.
    pub mod_index: u64,
}

/// One page of a list of keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordPage {
    /// Keys with their values, in the order of the keys' bytes.
    pub items: Vec<(Arc<str>, KeyRecord)>,
    /// The key after which the next page begins; `None` on the last page.
    pub next: Option<Arc<str>>,
}

impl RecordPage {
    /// About how much memory the page holds, in bytes.
    pub(crate) fn size(&self) -> usize {
        self.items.iter().map(|(key, record)| item_size(key, &record.value)).sum()
    }
}

fn item_size(key: &str, value: &[u8]) -> usize {
    size_of::<(Arc<str>, KeyRecord)>() + key.len() + value.len()
}

/// The state that results from all commands up to some index. Clones share their data.
#[derive(Clone, Debug, Default)]
pub(super) struct StoreState {
    pub(super) records: Records,
    pub(super) requests: RememberedRequests,
    /// The index of the last command.
    pub(super) applied_index: u64,
    /// The latest time stamp of all commands.
    pub(super) time_ms: u64,
    pub(super) addresses: AddressBook,
}

impl StoreState {
    pub(super) fn digest(&self) -> u64 {
        let hash = StoreHasher::new(3).number(self.records.totals().digest).number(self.requests.digest());
        let hash = if self.addresses.exists() { hash.bytes(&self.addresses.encode()) } else { hash };
        hash.number(self.applied_index).number(self.time_ms).finish()
    }
}

/// The state machine of a server.
#[derive(Clone, Debug)]
pub struct Store {
    pub(super) state: StoreState,
    request_limits: RequestLimits,
    page_bytes: usize,
}

impl Default for Store {
    fn default() -> Store {
        Store::new()
    }
}

impl Store {
    pub fn new() -> Store {
        Store::of(StoreState::default())
    }

    pub(super) fn of(state: StoreState) -> Store {
        Store { state, request_limits: Limits::DEFAULT.requests, page_bytes: Limits::DEFAULT.page_bytes }
    }

    /// Returns this store with other limits than the default ones.
    pub fn with_limits(self, limits: &Limits) -> Store {
        Store { request_limits: limits.requests, page_bytes: limits.page_bytes, ..self }
    }

    /// Whether a leader must not propose this encoded command at this time of the cluster, because there is no room to
    /// remember its request. Repeated requests, and commands without an `Idempotency-Key`, need no room.
    pub fn lacks_room_for(&self, command: &[u8], now_ms: u64) -> bool {
        if !self.state.requests.are_full(now_ms, &self.request_limits) {
            return false;
        }
        let asked = StoreCommand::decode(command).ok().and_then(|command| command.request);
        asked.is_some_and(|asked| self.state.requests.get(asked.key).is_none())
    }

    /// Applies a committed command. The caller applies commands in the order of their indexes, and skips entries that
    /// carry no command.
    ///
    /// # Panics
    /// If the index is not greater than the last command's.
    pub fn apply(&mut self, index: u64, command: &[u8]) -> ApplyEffect {
        self.apply_shared(index, &command.into())
    }

    /// Like [`apply`](Self::apply), but shares the command with the log instead of copying it.
    pub(crate) fn apply_shared(&mut self, index: u64, bytes: &Arc<[u8]>) -> ApplyEffect {
        assert!(index > self.state.applied_index, "entry {index} is applied out of order");
        self.state.applied_index = index;
        let Ok(command) = StoreCommand::decode(bytes) else {
            // The entry holds an address book, or is malformed.
            return ApplyEffect { outcome: self.set_addresses(index, bytes), repeated: false, change: None };
        };
        // The cluster's time never goes back, even if a new leader's clock is behind.
        self.state.time_ms = self.state.time_ms.max(command.at_ms);
        self.state.requests.forget(self.state.time_ms, &self.request_limits);
        let applied = self.run_once(index, &command, bytes);
        self.state.requests.forget(self.state.time_ms, &self.request_limits);
        applied
    }

    /// Executes a command that is not for a key.
    fn set_addresses(&mut self, index: u64, command: &[u8]) -> WriteResult {
        match AddressBook::decode(command) {
            Some(book) if book.version > self.state.addresses.version => {
                self.state.addresses = book;
                WriteResult::Replaced { mod_index: index }
            }
            Some(_) => WriteResult::PreconditionFailed { current: None },
            None => WriteResult::Malformed,
        }
    }

    pub fn addresses(&self) -> &AddressBook {
        &self.state.addresses
    }

    /// Executes the command, which was decoded from `bytes`, unless its request was executed before.
    fn run_once(&mut self, index: u64, command: &StoreCommand<'_>, bytes: &Arc<[u8]>) -> ApplyEffect {
        let Some(asked) = command.request else {
            return self.run(index, &command.op, bytes);
        };
        let applied = match self.state.requests.get(asked.key) {
            Some(done) if done.fingerprint != asked.fingerprint => {
                return ApplyEffect {
                    outcome: WriteResult::IdempotencyConflict,
                    repeated: false,
                    change: None,
                };
            }
            Some(done) => ApplyEffect { outcome: done.outcome, repeated: true, change: None },
            None => self.run(index, &command.op, bytes),
        };
        self.state.requests.remember(asked, applied.outcome.clone(), index, self.state.time_ms);
        applied
    }

    fn run(&mut self, index: u64, op: &StoreOp<'_>, bytes: &Arc<[u8]>) -> ApplyEffect {
        let current = self.record(op.key()).map(|record| record.mod_index);
        if !op.condition().holds(current) {
            let outcome = WriteResult::PreconditionFailed { current };
            return ApplyEffect { outcome, repeated: false, change: None };
        }
        let key: Arc<str> = op.key().into();
        let (outcome, value) = match op {
            StoreOp::Put { value, .. } => {
                let existed = self.state.records.put(&key, index, bytes, value);
                let outcome = if existed {
                    WriteResult::Replaced { mod_index: index }
                } else {
                    WriteResult::Created { mod_index: index }
                };
                (outcome, Some(ValueChange::Put(part_of(bytes, value))))
            }
            StoreOp::Delete { .. } => {
                let existed = self.state.records.delete(&key, index);
                (WriteResult::Deleted { existed }, existed.then_some(ValueChange::Deleted))
            }
        };
        let change = value.map(|value| Arc::new(KeyChange { index, key, value }));
        ApplyEffect { outcome, repeated: false, change }
    }

    pub fn get(&self, key: &str) -> Option<KeyRecord> {
        self.record(key).map(|record| self.share(record))
    }

    /// Like [`get`](Self::get), without a copy.
    pub(super) fn record<'a>(&'a self, key: &'a str) -> Option<Record<'a>> {
        self.state.records.get(key)
    }

    fn share(&self, record: Record<'_>) -> KeyRecord {
        KeyRecord { value: self.state.records.share(record), mod_index: record.mod_index }
    }

    /// Returns up to `limit` keys that have this prefix and come after `after`.
    pub fn list(&self, prefix: &str, after: Option<&str>, limit: usize) -> RecordPage {
        self.list_within(prefix, after, limit, usize::MAX)
    }

    /// Like [`list`](Self::list), for a page of at most this [size](RecordPage::size), or of one key.
    pub(crate) fn list_within(
        &self,
        prefix: &str,
        after: Option<&str>,
        limit: usize,
        size_max: usize,
    ) -> RecordPage {
        let start = after.filter(|after| *after > prefix).unwrap_or(prefix);
        let records = self.state.records.with_prefix(prefix, start);
        let matching = records.skip_while(|record| after.is_some_and(|after| record.key <= after));
        let mut items: Vec<(Arc<str>, KeyRecord)> = Vec::new();
        let mut value_bytes = 0;
        let mut size = 0;
        for record in matching {
            value_bytes += record.value.len();
            size += item_size(record.key, record.value);
            let is_full = value_bytes > self.page_bytes || size > size_max;
            if items.len() == limit || (is_full && !items.is_empty()) {
                let next = items.last().map(|(key, _)| Arc::clone(key));
                return RecordPage { items, next };
            }
            items.push((record.key.into(), self.share(record)));
        }
        RecordPage { items, next: None }
    }

    /// The number of keys.
    pub fn len(&self) -> usize {
        self.state.records.totals().count
    }

    /// Whether the store has no keys.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The size that counts towards a quota, in bytes: keys, values, and the memory that each key takes besides.
    pub fn size(&self) -> u64 {
        self.state.records.totals().size
    }

    /// The cluster's time at the last use of this `Idempotency-Key`, if the store remembers it.
    pub(super) fn last_use_ms(&self, request: &str) -> Option<u64> {
        Some(self.state.requests.get(request)?.used_ms)
    }

    /// Whether a request that was used at `used_ms` is certainly remembered at `now_ms`, after `more` new ones.
    pub(super) fn will_remember(&self, used_ms: u64, now_ms: u64, more: usize) -> bool {
        let RequestLimits { kept_ms, remembered_ms, count, .. } = self.request_limits;
        let span_ms = if self.requests_len() + more > count { kept_ms } else { remembered_ms };
        now_ms < used_ms.saturating_add(span_ms)
    }

    /// The number of remembered requests.
    pub fn requests_len(&self) -> usize {
        self.state.requests.len()
    }

    /// The index of the last command that was applied.
    pub fn applied_index(&self) -> u64 {
        self.state.applied_index
    }

    /// The latest time of the cluster that a command has carried, in milliseconds.
    pub fn time_ms(&self) -> u64 {
        self.state.time_ms
    }

    /// A hash of the state. It is the same for replicas that have applied the same commands, and differs for others.
    pub fn digest(&self) -> u64 {
        self.state.digest()
    }

    /// Returns the current state. Any thread can encode it, while the store goes on changing.
    pub fn freeze(&self) -> Frozen {
        Frozen::of(self.state.clone())
    }

    /// Lets go of the older snapshot, and of the commands that this newer snapshot of the store replaces. Returns them,
    /// because freeing them takes a while.
    pub(crate) fn rebase(&mut self, saved: SavedState) -> impl Send + use<> {
        let saved = Arc::new(saved);
        let records = self.state.records.based_on(&saved);
        let requests = self.state.requests.based_on(&saved);
        let old_records = std::mem::replace(&mut self.state.records, records);
        let old_requests = std::mem::replace(&mut self.state.requests, requests);
        (old_records, old_requests)
    }

    /// Restores a store from a snapshot, whose bytes it shares.
    pub fn restore(snapshot: &Arc<[u8]>) -> Result<Store, BadSnapshot> {
        super::snapshot::decode(snapshot).map(Store::of)
    }
}
