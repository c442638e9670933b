//! Log entries, and the snapshot that replaces compacted entries.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::configuration::Configuration;
use super::ids::{EntryId, Index, Term};
use super::serialization::bytes;

/// Immutable bytes that several owners share: an entry sent to four followers is not copied four times.
pub type Bytes = Arc<[u8]>;

/// One entry of the log (§5.3).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    /// The term of the leader that created the entry.
    pub term: Term,
    /// The position of the entry in the log, from 1.
    pub index: Index,
    /// The content of the entry.
    pub payload: Payload,
}

impl Entry {
    /// Returns the term and index of this entry, which identify it.
    pub fn id(&self) -> EntryId {
        EntryId { term: self.term, index: self.index }
    }

    /// Returns the size of the client's command in bytes, or 0 if the entry has none.
    pub fn command_bytes(&self) -> u64 {
        match &self.payload {
            Payload::Command(bytes) => bytes.len() as u64,
            Payload::Noop | Payload::Configuration(_) => 0,
        }
    }
}

/// The content of a log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Payload {
    /// The empty entry with which a leader begins its term (§8). With it, the leader commits the entries of earlier
    /// terms.
    Noop,
    /// A command for the state machine. Raft does not look into it.
    Command(#[serde(with = "bytes")] Bytes),
    /// The members of the cluster from this entry on (§6). A configuration takes effect when it is appended, not when
    /// it is committed.
    Configuration(Arc<Configuration>),
}

/// The state of the state machine after an entry; it replaces the log up to that entry (§7).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Snapshot {
    /// `last_included_index` and `last_included_term`: the last entry that the snapshot replaces.
    pub last_included: EntryId,
    /// The configuration in use at that entry (§7).
    pub configuration: Arc<Configuration>,
    /// The state, as encoded by the state machine.
    pub data: Bytes,
}
