//! The state machine that every server runs: keys and values, and the sessions of clients.

use std::collections::BTreeMap;
use std::sync::Arc;

use mini_raft_map::SharedMap;
use mini_raft_protocol::Bytes;
use mini_raft_protocol::time::Micros;

use super::codec::{CommandReader, DecodeError, Encoder};
use super::command::{ClientId, KvCommand, Op, Outcome, Stamp, appended};
use crate::hash::FieldHasher;

/// The keys, values and sessions after a prefix of the log.
///
/// A clone shares its memory with the original. A later change copies only the keys near the changed one, and the
/// sessions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KvMachine {
    values: SharedMap<Arc<str>, Arc<str>>,
    sessions: Arc<BTreeMap<ClientId, Session>>,
    /// The time of the log: the greatest time of all stamps. It stays 0 if sessions are kept forever.
    time: Micros,
    /// The sum of the hashes of all keys with their values.
    digest: u64,
}

/// The last request of a client with its outcome, so that the request is applied only once, however often it is sent
/// (thesis 6.3).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session {
    /// The number of the client's last applied request.
    pub request: u64,
    /// The outcome of that request.
    pub outcome: Outcome,
    /// The time of the log when that request was applied.
    pub used_at: Micros,
}

impl KvMachine {
    /// Creates a machine without keys and sessions.
    pub fn new() -> KvMachine {
        KvMachine::default()
    }

    /// Applies a committed command, once for each request of a client (§8).
    ///
    /// In these cases, the keys and values stay the same:
    ///
    /// - The client's last request, sent again, returns the same outcome again.
    /// - An older request returns [`Outcome::Stale`].
    /// - A request that may have been applied before its session expired returns [`Outcome::Expired`].
    /// - Bytes that are not a command return [`Outcome::Malformed`].
    pub fn apply(&mut self, command: &[u8]) -> Outcome {
        self.apply_with(command, true)
    }

    /// Does the same as [`apply`](KvMachine::apply) if `remember` is `true`. Otherwise, it ignores sessions and applies
    /// a retried request again, for runs without the rule `request-applied-once`.
    pub(crate) fn apply_with(&mut self, command: &[u8], remember: bool) -> Outcome {
        let Ok(KvCommand { client, request, op, stamp }) = KvCommand::decode(command) else {
            return Outcome::Malformed;
        };
        if !remember {
            return self.run(op);
        }
        if let Some(stamp) = stamp {
            self.forget_sessions(stamp);
        }
        match self.sessions.get(&client) {
            Some(session) if request == session.request => return session.outcome.clone(),
            Some(session) if request < session.request => return Outcome::Stale,
            None if stamp.is_some_and(|stamp| self.may_have_forgotten(stamp)) => {
                return Outcome::Expired(self.time);
            }
            _ => {}
        }
        let outcome = self.run(op);
        let session = Session { request, outcome: outcome.clone(), used_at: self.time };
        Arc::make_mut(&mut self.sessions).insert(client, session);
        outcome
    }

    /// Returns the value of a key.
    pub fn get(&self, key: &str) -> Option<Arc<str>> {
        self.values.get(key).cloned()
    }

    /// Returns all keys and their values, in the order of the keys.
    pub fn iter(&self) -> impl Iterator<Item = (&Arc<str>, &Arc<str>)> {
        self.values.iter()
    }

    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.values.len()
    }

    /// Returns `true` if there are no keys.
    pub fn is_empty(&self) -> bool {
        self.values.is_empty()
    }

    /// Returns a hash of all keys and values, without the sessions. The machine keeps it up to date, so this call is
    /// cheap. Machines with equal keys and values have equal digests, and others hardly ever do.
    pub fn digest(&self) -> u64 {
        self.digest
    }

    /// Returns the session of this client, if it has one.
    pub fn session(&self, client: &ClientId) -> Option<&Session> {
        self.sessions.get(client)
    }

    /// Returns the session of each client, in the order of the clients' names.
    pub fn sessions(&self) -> impl Iterator<Item = (&ClientId, &Session)> {
        self.sessions.iter()
    }

    /// Returns a machine with the same keys and values, but without sessions, for runs without the rule
    /// `snapshot-carries-sessions`.
    pub(crate) fn without_sessions(&self) -> KvMachine {
        KvMachine { sessions: Arc::default(), ..self.clone() }
    }

    /// Returns the whole state as bytes. Equal states give equal bytes.
    pub fn snapshot(&self) -> Bytes {
        let mut writer = Encoder::new();
        writer.number(self.values.len() as u64);
        for (key, value) in self.values.iter() {
            writer.text(key);
            writer.text(value);
        }
        writer.number(self.sessions.len() as u64);
        for (client, session) in self.sessions.iter() {
            writer.text(&client.0);
            writer.number(session.request);
            writer.outcome(&session.outcome);
        }
        // The time of the log stays 0 if sessions never expire. The times are then left out.
        if self.time > Micros::ZERO {
            writer.number(self.time.0);
            for session in self.sessions.values() {
                writer.number(session.used_at.0);
            }
        }
        writer.into_bytes()
    }

    /// Creates a machine from the bytes of its [`snapshot`](KvMachine::snapshot).
    ///
    /// # Errors
    ///
    /// Returns an error if the bytes are not a valid snapshot.
    pub fn restore(snapshot: &[u8]) -> Result<KvMachine, DecodeError> {
        let mut reader = CommandReader::new(snapshot)?;
        let mut values: SharedMap<Arc<str>, _> = SharedMap::default();
        for _ in 0..reader.number()? {
            let key = reader.text()?;
            comes_after(values.last().map(|(last, _)| last), &key)?;
            values.insert(key, reader.text()?);
        }
        let mut sessions = BTreeMap::new();
        for _ in 0..reader.number()? {
            let client = ClientId(reader.text()?);
            let request = reader.number()?;
            let outcome = reader.outcome()?;
            comes_after(sessions.last_key_value().map(|(last, _): (&ClientId, &Session)| last), &client)?;
            sessions.insert(client, Session { request, outcome, used_at: Micros::ZERO });
        }
        let mut time = Micros::ZERO;
        if !reader.is_at_end() {
            time = Micros(reader.number()?);
            for session in sessions.values_mut() {
                session.used_at = Micros(reader.number()?);
            }
            // A snapshot has times only if the time of the log is greater than 0.
            comes_after(Some(&Micros::ZERO), &time)?;
        }
        reader.finish()?;
        Ok(KvMachine {
            digest: values.iter().fold(0, |sum: u64, (key, value)| sum.wrapping_add(hash(key, value))),
            values,
            sessions: Arc::new(sessions),
            time,
        })
    }

    /// Advances the time of the log, and forgets expired sessions. The time never goes back, even if another leader's
    /// clock is behind.
    fn forget_sessions(&mut self, stamp: Stamp) {
        self.time = self.time.max(stamp.now);
        let time = self.time;
        let is_kept = |session: &Session| session.used_at + stamp.timeout > time;
        if !self.sessions.values().all(is_kept) {
            Arc::make_mut(&mut self.sessions).retain(|_, session| is_kept(session));
        }
    }

    /// Returns whether a request of a client without a session may have been applied before. This is impossible if the
    /// client learned the time of the log so recently that a session used since then would still exist.
    fn may_have_forgotten(&self, stamp: Stamp) -> bool {
        stamp.since.is_none_or(|since| since + stamp.timeout <= self.time)
    }

    /// Runs an operation, without regard to sessions.
    pub(crate) fn run(&mut self, op: Op) -> Outcome {
        match op {
            Op::Get { key } => Outcome::Value(self.get(&key)),
            Op::Set { key, value } => {
                self.insert(key, value);
                Outcome::Done
            }
            Op::Delete { key } => {
                self.remove(&key);
                Outcome::Done
            }
            Op::Cas { key, expected, value } => {
                let swapped = self.values.get(&key) == expected.as_ref();
                if swapped {
                    self.insert(key, value);
                }
                Outcome::Swapped(swapped)
            }
            Op::Append { key, value } => match appended(self.values.get(&key), &value) {
                Some(longer) => {
                    self.insert(key, longer);
                    Outcome::Done
                }
                None => Outcome::TooLong,
            },
        }
    }

    fn insert(&mut self, key: Arc<str>, value: Arc<str>) {
        if let Some(before) = self.values.get(&key) {
            self.digest = self.digest.wrapping_sub(hash(&key, before));
        }
        self.digest = self.digest.wrapping_add(hash(&key, &value));
        self.values.insert(key, value);
    }

    fn remove(&mut self, key: &str) {
        if let Some(value) = self.values.remove(key) {
            self.digest = self.digest.wrapping_sub(hash(key, &value));
        }
    }
}

fn hash(key: &str, value: &str) -> u64 {
    FieldHasher::new().field(key.as_bytes()).field(value.as_bytes()).finish()
}

/// Checks that the keys of a snapshot are in order, each once.
fn comes_after<K: Ord>(last: Option<&K>, key: &K) -> Result<(), DecodeError> {
    if last.is_some_and(|last| last >= key) { Err(DecodeError::Order) } else { Ok(()) }
}

#[cfg(test)]
mod tests;
