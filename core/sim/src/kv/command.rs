//! The commands of clients to the key-value machine, and their outcomes.

use std::fmt;
use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use serde::{Deserialize, Serialize};

use crate::text::Quoted;

/// The name of a client, for example `c1`. It identifies the client's session (thesis 6.3).
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClientId(pub Arc<str>);

impl ClientId {
    /// Creates the id of the client with this name.
    pub fn new(name: &str) -> ClientId {
        ClientId(Arc::from(name))
    }
}

impl fmt::Display for ClientId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The maximum length in bytes to which a value can grow by appending. Without this limit, a few clients could fill the
/// memory by appending for a while, and every read of the value would repeat all of it in the trace.
pub const APPENDED_BYTES_MAX: usize = 4 << 10;

/// One operation on one key. In traces, the field `op` names the operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "op", rename_all = "kebab-case")]
pub enum Op {
    /// Reads the value. This operation is never in the log: a leader answers it by ReadIndex.
    Get {
        /// A missing key is not an error: the result then has no value.
        key: Arc<str>,
    },
    /// Sets the value, whether the key exists or not.
    Set {
        /// A missing key is created.
        key: Arc<str>,
        /// Replaces any earlier value.
        value: Arc<str>,
    },
    /// Removes the key, if it exists.
    Delete {
        /// A missing key is not an error.
        key: Arc<str>,
    },
    /// Sets the value if the present one is `expected`.
    Cas {
        /// The key whose value is compared with `expected`.
        key: Arc<str>,
        /// Is stored only if the comparison succeeds.
        value: Arc<str>,
        /// The expected value; `None` means that the key must not exist.
        expected: Option<Arc<str>>,
    },
    /// Appends to the present value; a missing key counts as empty. Nothing changes if the result would be longer than
    /// [`APPENDED_BYTES_MAX`].
    Append {
        /// A missing key is created.
        key: Arc<str>,
        /// The text to append.
        value: Arc<str>,
    },
}

impl Op {
    /// Returns the key of this operation.
    pub fn key(&self) -> &Arc<str> {
        match self {
            Op::Get { key }
            | Op::Set { key, .. }
            | Op::Delete { key }
            | Op::Cas { key, .. }
            | Op::Append { key, .. } => key,
        }
    }

    /// Returns the value that this operation brings, if it brings one.
    pub fn value(&self) -> Option<&Arc<str>> {
        match self {
            Op::Get { .. } | Op::Delete { .. } => None,
            Op::Set { value, .. } | Op::Cas { value, .. } | Op::Append { value, .. } => Some(value),
        }
    }
}

/// Returns the value after an append, or `None` if it would be longer than [`APPENDED_BYTES_MAX`].
pub(crate) fn appended(before: Option<&Arc<str>>, more: &Arc<str>) -> Option<Arc<str>> {
    if before.map_or(0, |before| before.len()) + more.len() > APPENDED_BYTES_MAX {
        return None;
    }
    Some(before.map_or_else(|| more.clone(), |before| Arc::from([&**before, &**more].concat())))
}

/// A command in the log: an operation with its client and request number, so that a retried request is applied only
/// once (§8).
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KvCommand {
    /// Names the session in which a repeated request is recognised.
    pub client: ClientId,
    /// The number of the client's request, from 1. A retry has the same number.
    pub request: u64,
    /// The operation; never a `Get`.
    #[serde(flatten)]
    pub op: Op,
    /// The time of the proposal, by which sessions expire. With `None`, sessions are kept forever.
    #[serde(flatten)]
    pub stamp: Option<Stamp>,
}

/// The time of a proposal, by which sessions expire (thesis 6.3).
///
/// The leader that proposes a command stamps it. So every replica forgets the same sessions at the same entry, whatever
/// its own clock says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Stamp {
    /// The time on the leader's clock. The time of the log is the greatest of these so far.
    #[serde(rename = "at_us")]
    pub now: Micros,
    /// The time after which an unused session is forgotten; always greater than 0.
    #[serde(rename = "timeout_us")]
    pub timeout: Micros,
    /// The time of the log that the client last got with [`Outcome::Expired`]; `None` before the first.
    #[serde(rename = "since_us", skip_serializing_if = "Option::is_none")]
    pub since: Option<Micros>,
}

/// The outcome of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The set, delete or append took effect.
    Done,
    /// The value that a get found; `None` if the key does not exist.
    Value(Option<Arc<str>>),
    /// Whether a compare-and-set changed the value.
    Swapped(bool),
    /// The request is older than the last one of its client. Nothing was done, and an earlier outcome of it is
    /// forgotten.
    Stale,
    /// The client has no session, and its request may have been applied before the session expired. Nothing was done.
    ///
    /// The client's next request opens a session if it has this time of the log as [`Stamp::since`], and is applied
    /// within the timeout.
    Expired(Micros),
    /// The entry's bytes are not a command. Nothing was done. This project's clients never send such bytes.
    Malformed,
    /// The append would have made the value longer than [`APPENDED_BYTES_MAX`]. Nothing was done.
    TooLong,
}

impl fmt::Display for Outcome {
    /// Writes the outcome in words, for people.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outcome::Done => f.write_str("done"),
            Outcome::Value(Some(value)) => Quoted(value).fmt(f),
            Outcome::Value(None) => f.write_str("no such key"),
            Outcome::Swapped(true) => f.write_str("swapped"),
            Outcome::Swapped(false) => f.write_str("not swapped"),
            Outcome::Stale => f.write_str("stale"),
            Outcome::Expired(_) => f.write_str("session expired"),
            Outcome::Malformed => f.write_str("malformed"),
            Outcome::TooLong => f.write_str("too long"),
        }
    }
}
