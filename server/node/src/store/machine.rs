//! The state machine: applies commands, answers reads.

use std::sync::Arc;

use bytes::Bytes;
use mini_raft_map::SharedMap;
use serde::{Deserialize, Serialize};

use super::command::{StoreCommand, StoreOp};
use super::hash::StoreHasher;
use super::history::{KeyChange, ValueChange};
use super::requests::{REQUESTS_BYTES_MAX, REQUESTS_MAX, RememberedRequests};
use super::snapshot::{BadSnapshot, Frozen};

/// Maximum size of the values on one page of a list, in bytes. A single larger value still gets a page.
pub const PAGE_BYTES_MAX: usize = 4 << 20;

/// The result of a command.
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
    /// The result of the command.
    pub outcome: WriteResult,
    /// Whether the request was executed before. The outcome is then the remembered one.
    pub repeated: bool,
    /// The change that the command made, if any.
    pub change: Option<Arc<KeyChange>>,
}

/// The value of a key, with its tag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyRecord {
    /// The value.
    pub value: Bytes,
    /// The index of the entry that set the value: the key's tag.
    pub mod_index: u64,
}

impl KeyRecord {
    pub(super) fn digest(&self, key: &str) -> u64 {
        StoreHasher::new(1).bytes(key.as_bytes()).number(self.mod_index).bytes(&self.value).finish()
    }
}

/// One page of a list of keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordPage {
    /// Keys with their values, in the order of the keys' bytes.
    pub items: Vec<(Arc<str>, KeyRecord)>,
    /// The key after which the next page begins; `None` on the last page.
    pub next: Option<Arc<str>>,
}

/// The state that results from all commands up to some index. Clones share their data.
#[derive(Clone, Debug, Default)]
pub(super) struct StoreState {
    pub(super) records: SharedMap<Arc<str>, KeyRecord>,
    pub(super) requests: RememberedRequests,
    /// The index of the last command.
    pub(super) applied_index: u64,
    /// The latest time stamp of all commands.
    pub(super) time_ms: u64,
    /// The sum of the hashes of all records.
    pub(super) records_digest: u64,
}

impl StoreState {
    pub(super) fn digest(&self) -> u64 {
        let hash = StoreHasher::new(3).number(self.records_digest).number(self.requests.digest());
        hash.number(self.applied_index).number(self.time_ms).finish()
    }

    pub(super) fn put(&mut self, key: Arc<str>, record: KeyRecord) -> Option<KeyRecord> {
        self.records_digest = self.records_digest.wrapping_add(record.digest(&key));
        let before = self.records.insert(Arc::clone(&key), record)?;
        self.records_digest = self.records_digest.wrapping_sub(before.digest(&key));
        Some(before)
    }

    fn delete(&mut self, key: &str) -> Option<KeyRecord> {
        let before = self.records.remove(key)?;
        self.records_digest = self.records_digest.wrapping_sub(before.digest(key));
        Some(before)
    }
}

/// The state machine of a server.
#[derive(Clone, Debug)]
pub struct Store {
    state: StoreState,
    requests_max: usize,
    requests_bytes_max: usize,
}

impl Default for Store {
    fn default() -> Store {
        Store::new()
    }
}

impl Store {
    /// Returns an empty store.
    pub fn new() -> Store {
        Store::of(StoreState::default())
    }

    pub(super) fn of(state: StoreState) -> Store {
        Store { state, requests_max: REQUESTS_MAX, requests_bytes_max: REQUESTS_BYTES_MAX }
    }

    #[cfg(test)]
    pub(super) fn remembering(requests_max: usize, requests_bytes_max: usize) -> Store {
        Store { requests_max, requests_bytes_max, ..Store::new() }
    }

    /// Whether a leader must not propose this encoded command at this time of the cluster, because there is no room to
    /// remember its request. Repeated requests, and commands without an `Idempotency-Key`, need no room.
    pub fn lacks_room_for(&self, command: &[u8], now_ms: u64) -> bool {
        let is_new = || {
            let asked = StoreCommand::decode(command).ok().and_then(|command| command.request);
            asked.is_some_and(|asked| self.state.requests.get(asked.key).is_none())
        };
        self.state.requests.are_full(now_ms, self.requests_bytes_max) && is_new()
    }

    /// Applies a committed command. The caller applies commands in the order of their indexes, and skips entries that
    /// carry no command.
    ///
    /// # Panics
    /// If the index is not greater than that of the last command.
    pub fn apply(&mut self, index: u64, command: &[u8]) -> ApplyEffect {
        assert!(index > self.state.applied_index, "entry {index} is applied out of order");
        self.state.applied_index = index;
        let Ok(command) = StoreCommand::decode(command) else {
            return ApplyEffect { outcome: WriteResult::Malformed, repeated: false, change: None };
        };
        // The cluster's time never goes back, even if a new leader's clock is behind.
        self.state.time_ms = self.state.time_ms.max(command.at_ms);
        self.state.requests.forget(self.state.time_ms, self.requests_max);
        let applied = self.once(index, &command);
        self.state.requests.forget(self.state.time_ms, self.requests_max);
        applied
    }

    /// Executes the command, unless its request was executed before.
    fn once(&mut self, index: u64, command: &StoreCommand<'_>) -> ApplyEffect {
        let Some(asked) = command.request else {
            return self.run(index, &command.op);
        };
        let applied = match self.state.requests.get(asked.key) {
            Some(done) if done.fingerprint != asked.fingerprint => {
                return ApplyEffect {
                    outcome: WriteResult::IdempotencyConflict,
                    repeated: false,
                    change: None,
                };
            }
            Some(done) => ApplyEffect { outcome: done.outcome.clone(), repeated: true, change: None },
            None => self.run(index, &command.op),
        };
        self.state.requests.remember(asked, applied.outcome.clone(), index, self.state.time_ms);
        applied
    }

    fn run(&mut self, index: u64, op: &StoreOp<'_>) -> ApplyEffect {
        let current = self.get(op.key()).map(|record| record.mod_index);
        if !op.condition().holds(current) {
            let outcome = WriteResult::PreconditionFailed { current };
            return ApplyEffect { outcome, repeated: false, change: None };
        }
        let key: Arc<str> = op.key().into();
        let (outcome, value) = match op {
            StoreOp::Put { value, .. } => {
                let value = Bytes::copy_from_slice(value);
                let record = KeyRecord { value: value.clone(), mod_index: index };
                let outcome = match self.state.put(Arc::clone(&key), record) {
                    None => WriteResult::Created { mod_index: index },
                    Some(_) => WriteResult::Replaced { mod_index: index },
                };
                (outcome, Some(ValueChange::Put(value)))
            }
            StoreOp::Delete { .. } => {
                let existed = self.state.delete(&key).is_some();
                (WriteResult::Deleted { existed }, existed.then_some(ValueChange::Deleted))
            }
        };
        let change = value.map(|value| Arc::new(KeyChange { index, key, value }));
        ApplyEffect { outcome, repeated: false, change }
    }

    /// Returns the value of a key.
    pub fn get(&self, key: &str) -> Option<&KeyRecord> {
        self.state.records.get(key)
    }

    /// Returns up to `limit` keys that have this prefix and come after `after`.
    pub fn list(&self, prefix: &str, after: Option<&str>, limit: usize) -> RecordPage {
        let start = after.filter(|after| *after > prefix).unwrap_or(prefix);
        let mut matching = self
            .state
            .records
            .from(start)
            .skip_while(|(key, _)| after.is_some_and(|after| &***key <= after))
            .take_while(|(key, _)| key.starts_with(prefix))
            .peekable();
        let (mut items, mut bytes) = (Vec::new(), 0);
        while let Some((key, record)) = matching.peek() {
            bytes += record.value.len();
            if items.len() == limit || (bytes > PAGE_BYTES_MAX && !items.is_empty()) {
                let next = items.last().map(|(key, _): &(Arc<str>, KeyRecord)| Arc::clone(key));
                return RecordPage { items, next };
            }
            items.push((Arc::clone(key), (*record).clone()));
            matching.next();
        }
        RecordPage { items, next: None }
    }

    /// The number of keys.
    pub fn len(&self) -> usize {
        self.state.records.len()
    }

    /// Whether the store has no keys.
    pub fn is_empty(&self) -> bool {
        self.state.records.is_empty()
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

    /// Restores a store from a snapshot.
    pub fn restore(snapshot: &[u8]) -> Result<Store, BadSnapshot> {
        super::snapshot::decode(snapshot).map(Store::of)
    }
}
