//! Decides which commands a leader may propose without growing the store beyond its quota.
//!
//! The state machine itself knows no quota, so replicas with different quotas stay equal.

use std::collections::BTreeMap;

use super::command::{Condition, StoreCommand, StoreOp};
use super::machine::Store;

/// Memory that a key takes besides its own bytes and its value: its tag, two lengths, and its position in a snapshot.
const KEY_OVERHEAD: u64 = 32;

/// How much of the quota a key with a value of this length takes, in bytes.
pub(super) fn cost(key: &str, value_bytes: usize) -> u64 {
    (key.len() + value_bytes) as u64 + KEY_OVERHEAD
}

/// The most that this encoded command can add to the size of a store.
pub(crate) fn growth_max(command: &[u8]) -> u64 {
    command.len() as u64 + KEY_OVERHEAD
}

/// The size that a store may reach with the commands that it has not applied yet. A delete makes room only when it is
/// applied, because its condition may fail.
pub(crate) struct Forecast<'a> {
    store: &'a Store,
    /// The greatest size, in bytes.
    size: u64,
    /// For each key that the commands name: its least cost after them, and the greatest that it has had.
    costs: BTreeMap<&'a str, (u64, u64)>,
    /// The new `Idempotency-Key`s of the commands, each with the time of its first use.
    requests: BTreeMap<&'a str, u64>,
    /// The cluster's time after the commands, in milliseconds.
    time_ms: u64,
}

impl<'a> Forecast<'a> {
    /// Begins with the store, and the encoded commands that it will apply next.
    pub(crate) fn of(store: &'a Store, commands: impl Iterator<Item = &'a [u8]>) -> Forecast<'a> {
        let mut forecast = Forecast {
            store,
            size: store.size(),
            costs: BTreeMap::new(),
            requests: BTreeMap::new(),
            time_ms: store.time_ms(),
        };
        for command in commands {
            forecast.admit(command, u64::MAX);
        }
        forecast
    }

    /// Adds this encoded command, and returns `true`, unless it may grow the store beyond the quota.
    ///
    /// It is not always known whether a waiting command will take effect, so each key has a least and a greatest cost,
    /// and the size counts the greatest. For example, a key costs 100, and a delete of it waits. A put that costs 150
    /// then adds 50. A command that certainly does not enlarge its key is admitted even beyond the quota.
    pub(crate) fn admit(&mut self, command: &'a [u8], quota: u64) -> bool {
        // An entry that cannot be decoded does not change any key.
        let Ok(StoreCommand { at_ms, request, op }) = StoreCommand::decode(command) else { return true };
        let request = request.map(|request| request.key);
        self.time_ms = self.time_ms.max(at_ms);
        let used_ms =
            request.and_then(|key| self.requests.get(key).copied().or_else(|| self.store.last_use_ms(key)));
        // A retry changes nothing, and its client must learn what became of the first attempt. But a request that the
        // store has forgotten by then is a new one.
        let is_retry = used_ms
            .is_some_and(|used_ms| self.store.will_remember(used_ms, self.time_ms, self.requests.len()));
        if is_retry {
            return true;
        }
        let key = op.key();
        let stored = self.store.record(key);
        let pending = self.costs.get(key).copied();
        let stored_cost = stored.map_or(0, |record| cost(key, record.value.len()));
        let (least, greatest) = pending.unwrap_or((stored_cost, stored_cost));
        // The condition can be checked in advance only if no waiting command may change the key.
        let will_fail = pending.is_none() && !op.condition().holds(stored.map(|record| record.mod_index));
        let after = match op {
            StoreOp::Put { value, .. } if !will_fail => cost(key, value.len()),
            _ => 0,
        };
        let growth = after.saturating_sub(greatest);
        // An earlier leader may have given the room that a waiting command frees to another key.
        if after > least && self.size + growth > quota {
            return false;
        }
        self.size += growth;
        if !will_fail {
            // The command is certain to run if it cannot be a retry, and its condition cannot fail. Otherwise the key
            // may also keep its earlier cost.
            let will_run = used_ms.is_none() && (pending.is_none() || *op.condition() == Condition::None);
            let least = if will_run { after } else { least.min(after) };
            self.costs.insert(key, (least, greatest.max(after)));
        }
        // A retry of this command may arrive before it is applied, and must be recognised too.
        if used_ms.is_none()
            && let Some(request) = request
        {
            self.requests.insert(request, self.time_ms);
        }
        true
    }
}
