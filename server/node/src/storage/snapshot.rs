//! `snapshot.json`, and the snapshot before it, `snapshot.previous.json`.
//!
//! A snapshot counts as soon as a record of the log names it, with its checksum. So everything else in the same write,
//! such as a truncation and a new term, becomes durable together with the snapshot or not at all.

use std::io::ErrorKind;
use std::sync::Arc;

use data_encoding::BASE64;
use mini_raft_protocol::{Configuration, EntryId, Incarnation, NodeId, Snapshot};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use super::checksummed_json::{Corruption, parse, with_checksum};
use super::error::{FileError, WriteError};
use super::files::Files;
use super::log_position::SnapshotName;
use super::segment::FORMAT;
use super::snapshot_data;
use super::state::{Hex, StoredEntryId, rename, sync_dir};

pub(super) const SNAPSHOT: &str = "snapshot.json";
pub(super) const PREVIOUS: &str = "snapshot.previous.json";
/// Temporary name of a snapshot that is written in order with the log.
pub(super) const SNAPSHOT_DRAFT: &str = "snapshot.json.new";

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Form {
    format: u32,
    cluster: String,
    last_included: StoredEntryId,
    voters: Vec<NodeId>,
    outgoing: Vec<NodeId>,
    learners: Vec<NodeId>,
    admitted: Vec<(NodeId, Hex)>,
    /// The state machine's data in its own encoding, as base64. It must be the last member (`snapshot_data.rs`).
    data: String,
    #[serde(rename = "checksum", default, skip_serializing)]
    _checksum: IgnoredAny,
}

/// Writes and syncs the file that holds this snapshot under a temporary name, and returns its checksum.
pub(super) fn write(
    files: &dyn Files,
    draft: &str,
    snapshot: &Snapshot,
    cluster: &str,
) -> Result<u32, WriteError> {
    let configuration = &snapshot.configuration;
    let admitted = configuration.admitted().iter().map(|(id, incarnation)| (*id, Hex(incarnation.0)));
    let (outline, _) = with_checksum(&Form {
        format: FORMAT,
        cluster: cluster.to_owned(),
        last_included: snapshot.last_included.into(),
        voters: configuration.voters().to_vec(),
        outgoing: configuration.outgoing().to_vec(),
        learners: configuration.learners().to_vec(),
        admitted: admitted.collect(),
        data: String::new(),
        _checksum: IgnoredAny,
    });
    snapshot_data::write(files, draft, &outline, &snapshot.data)
}

/// Decodes the snapshot in a file whose checksum was verified.
pub(super) fn decode(bytes: &[u8]) -> Result<Arc<Snapshot>, Corruption> {
    let form: Form = parse(bytes)?;
    let data = BASE64.decode(form.data.as_bytes()).map_err(|error| Corruption {
        offset: 0,
        expected: "data in base64".to_owned(),
        found: error.to_string(),
    })?;
    let admitted = form.admitted.into_iter().map(|(id, Hex(number))| (id, Incarnation(number)));
    let configuration = Configuration::from_parts(form.voters, form.outgoing, form.learners);
    Ok(Arc::new(Snapshot {
        last_included: EntryId::from(form.last_included),
        configuration: Arc::new(configuration.with_admitted(admitted)),
        data: data.into(),
    }))
}

/// Removes `snapshot.previous.json`, and returns whether it existed. The removal need not be durable: the file does no
/// harm if a power failure brings it back.
pub(super) fn remove_previous(files: &dyn Files) -> Result<bool, WriteError> {
    match files.remove(PREVIOUS) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        Err(error) => Err(FileError::with(files, PREVIOUS, "removing")(error).full_or_fatal()),
    }
}

/// Renames a durable draft to `snapshot.json`. The snapshot that was there moves to `snapshot.previous.json`, because
/// it still counts until the log names the new one.
pub(super) fn put_first(
    files: &dyn Files,
    current: Option<SnapshotName>,
    draft: &str,
) -> Result<(), WriteError> {
    if current.is_some() {
        rename(files, SNAPSHOT, PREVIOUS)?;
        // Without this sync, only the second renaming may be durable after a crash. The snapshot that still counts
        // would then have no name.
        sync_dir(files, "")?;
    }
    rename(files, draft, SNAPSHOT)?;
    sync_dir(files, "")
}
