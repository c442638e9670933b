//! The bytes of a backup, as `docs/formats.md` describes them. Neither direction holds more than a few keys in memory.
//!
//! ```text
//! "mini-raft backup 2\n" | head | keys … | requests … | SHA-256 of all that
//! ```
//! The head, each key and each request is one record: its length in four bytes, then its fields in postcard.
//! A backup has nothing about the members of its cluster, and no ETags of keys: a recovery takes over neither.
//!
//! Format 1 lacks the last field of the head, the cluster's identity. A node sends that format, and the client makes
//! format 2 of it.

use std::io::{self, BufRead};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::compact;
use crate::store::command::{KEY_MAX, VALUE_MAX, as_bytes};
use crate::store::{SavedRequest, Store};

/// The first line of a backup in each format, and its beginning in all versions.
const FIRST_LINE_1: &[u8] = b"mini-raft backup 1\n";
const FIRST_LINE_2: &[u8] = b"mini-raft backup 2\n";
const MAGIC: &[u8] = b"mini-raft backup ";
const LENGTH_BYTES: usize = 4;
const CHECKSUM_BYTES: usize = 32;
/// Maximum length of a record: the largest key and value, with their lengths.
const RECORD_BYTES_MAX: usize = KEY_MAX + VALUE_MAX + 16;
/// Maximum number of records in one part of the [`Encoder`].
const PART_RECORDS_MAX: usize = 4096;

/// What a backup says about itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupHead {
    pub cluster: String,
    /// The last log entry that it includes.
    pub index: u64,
    /// The cluster's time at that entry, by which remembered requests expire.
    pub time_ms: u64,
    /// The number of keys.
    pub keys: u64,
    /// The number of remembered requests.
    pub requests: u64,
    /// The identity of the cluster, without a branch. `None` in format 1, and if the cluster had none yet.
    #[serde(skip)]
    pub identity: Option<String>,
}

/// Why bytes are not a whole backup.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BadBackup {
    /// They do not begin as one.
    #[error("it is not a backup: it does not begin with \"mini-raft backup\"")]
    NotABackup,
    /// They have another version of the format.
    #[error(
        "its first line names another format than backup 1 or 2: a later mini-raft wrote it, or it is damaged"
    )]
    Version,
    /// They end too early.
    #[error("it is cut off or damaged: it ends after {0} bytes, before its checksum is complete")]
    Cut(u64),
    /// A record is impossible, or something follows the checksum.
    #[error("it is damaged: reading fails in the part that begins at byte {0}")]
    Damaged(u64),
    /// The checksum does not match.
    #[error("it is damaged: its checksum does not match its content")]
    Checksum,
}

/// Whether these bytes begin as a backup of any version does.
pub fn is_backup(bytes: &[u8]) -> bool {
    bytes.starts_with(MAGIC)
}

/// Reads a backup to its end, and returns its head if it is whole.
///
/// # Errors
/// The outer error says that it cannot be read, and the inner one what is wrong with it.
pub fn check(mut backup: impl BufRead) -> io::Result<Result<BackupHead, BadBackup>> {
    let mut decoder = Decoder::default();
    loop {
        let piece = backup.fill_buf()?;
        if piece.is_empty() {
            return Ok(decoder.finish());
        }
        if let Err(bad) = decoder.push(piece, |_| true) {
            return Ok(Err(bad));
        }
        let length = piece.len();
        backup.consume(length);
    }
}

#[derive(Debug)]
pub(crate) enum Record<'a> {
    Head(&'a BackupHead),
    Key(SavedKey<'a>),
    Request(SavedRequest<'a>),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SavedKey<'a> {
    pub(super) key: &'a str,
    #[serde(serialize_with = "as_bytes")]
    pub(super) value: &'a [u8],
}

/// The backup of a store in format 1, in parts of a few megabytes at most.
#[derive(Debug)]
pub(crate) struct Encoder {
    store: Store,
    next: NextPart,
    hash: Sha256,
}

#[derive(Debug)]
enum NextPart {
    Head(BackupHead),
    Keys { after: Option<Arc<str>> },
    Requests { from: u64 },
    Checksum,
    Nothing,
}

impl Encoder {
    /// Begins the backup of a store that has applied the log of this cluster up to `index`.
    pub(crate) fn new(cluster: &str, index: u64, store: Store) -> Encoder {
        let head = BackupHead {
            cluster: cluster.to_owned(),
            index,
            time_ms: store.time_ms(),
            keys: store.len() as u64,
            requests: store.requests_len() as u64,
            identity: None,
        };
        Encoder { store, next: NextPart::Head(head), hash: Sha256::new() }
    }
}

impl Iterator for Encoder {
    type Item = Vec<u8>;

    /// Encodes the next part of the backup: the head, a page of keys, a batch of requests, or the checksum.
    fn next(&mut self) -> Option<Vec<u8>> {
        let mut part = Vec::new();
        self.next = match &self.next {
            NextPart::Head(head) => {
                part.extend_from_slice(FIRST_LINE_1);
                append(&mut part, head);
                NextPart::Keys { after: None }
            }
            NextPart::Keys { after } => {
                let page = self.store.list("", after.as_deref(), PART_RECORDS_MAX);
                for (key, record) in &page.items {
                    append(&mut part, &SavedKey { key, value: &record.value });
                }
                match page.next {
                    Some(last) => NextPart::Keys { after: Some(last) },
                    None => NextPart::Requests { from: 0 },
                }
            }
            NextPart::Requests { from } => {
                let mut requests = self.store.saved_requests(*from);
                for (_, request) in requests.by_ref().take(PART_RECORDS_MAX) {
                    append(&mut part, &request);
                }
                match requests.next() {
                    Some((from, _)) => NextPart::Requests { from },
                    None => NextPart::Checksum,
                }
            }
            NextPart::Checksum => {
                part.extend_from_slice(&self.hash.clone().finalize());
                NextPart::Nothing
            }
            NextPart::Nothing => return None,
        };
        self.hash.update(&part);
        Some(part)
    }
}

/// Checks a backup that comes in pieces, and returns it in format 2, with the identity of its cluster.
#[derive(Debug)]
pub(crate) struct Converter {
    identity: Option<String>,
    decoder: Decoder,
    hash: Sha256,
}

impl Converter {
    pub(crate) fn new(identity: Option<String>) -> Converter {
        Converter { identity, decoder: Decoder::default(), hash: Sha256::new() }
    }

    /// Reads the next bytes, and returns the records that they complete. `each_key` sees their keys and values.
    pub(crate) fn push(
        &mut self,
        bytes: &[u8],
        mut each_key: impl FnMut(&str, &[u8]),
    ) -> Result<Vec<u8>, BadBackup> {
        let mut part = Vec::new();
        self.decoder.push(bytes, |record| {
            match record {
                Record::Head(head) => {
                    part.extend_from_slice(FIRST_LINE_2);
                    append(&mut part, &(head, &self.identity));
                }
                Record::Key(key) => {
                    each_key(key.key, key.value);
                    append(&mut part, &key);
                }
                Record::Request(request) => append(&mut part, &request),
            }
            true
        })?;
        self.hash.update(&part);
        Ok(part)
    }

    /// See [`Decoder::progress`].
    pub(crate) fn progress(&self) -> Option<(u64, u64)> {
        self.decoder.progress()
    }

    /// Checks that the backup has come whole. Returns its head, and the checksum with which format 2 ends.
    pub(crate) fn finish(self) -> Result<(BackupHead, [u8; CHECKSUM_BYTES]), BadBackup> {
        let head = BackupHead { identity: self.identity, ..self.decoder.finish()? };
        Ok((head, self.hash.finalize().into()))
    }
}

fn append(part: &mut Vec<u8>, record: &impl Serialize) {
    let start = part.len();
    part.extend_from_slice(&[0; LENGTH_BYTES]);
    compact::append(part, record);
    let length =
        u32::try_from(part.len() - start - LENGTH_BYTES).expect("a record has about a megabyte at most");
    part[start..start + LENGTH_BYTES].copy_from_slice(&length.to_be_bytes());
}

/// Reads and checks a backup that comes in pieces of any size.
#[derive(Debug, Default)]
pub(crate) struct Decoder {
    /// The bytes that have come, and are not a whole record yet.
    pending: Vec<u8>,
    /// The number of bytes before those.
    offset: u64,
    is_format_2: bool,
    head: Option<BackupHead>,
    /// The number of keys and requests that were read.
    records: u64,
    hash: Sha256,
}

impl Decoder {
    /// Reads the next bytes, and passes each record that they complete to `take`. If that returns `false`, the backup
    /// counts as damaged. The records count only when [`finish`](Self::finish) has succeeded.
    pub(crate) fn push(
        &mut self,
        bytes: &[u8],
        mut take: impl FnMut(Record<'_>) -> bool,
    ) -> Result<(), BadBackup> {
        let mut pending = std::mem::take(&mut self.pending);
        pending.extend_from_slice(bytes);
        let mut used = 0;
        while let Some(length) = self.read(&pending[used..], &mut take)? {
            used += length;
            self.offset += length as u64;
        }
        self.hash.update(&pending[..used]);
        pending.drain(..used);
        self.pending = pending;
        Ok(())
    }

    /// The number of keys that were read, and the total; `None` before the head.
    pub(crate) fn progress(&self) -> Option<(u64, u64)> {
        self.head.as_ref().map(|head| (self.records.min(head.keys), head.keys))
    }

    /// Checks that the backup has come whole.
    pub(crate) fn finish(self) -> Result<BackupHead, BadBackup> {
        let is_whole = self.has_all_records() && self.pending.len() == CHECKSUM_BYTES;
        match self.head {
            Some(head) if is_whole && self.hash.finalize()[..] == self.pending[..] => Ok(head),
            Some(_) if is_whole => Err(BadBackup::Checksum),
            _ => Err(BadBackup::Cut(self.offset + self.pending.len() as u64)),
        }
    }

    fn has_all_records(&self) -> bool {
        self.head.as_ref().is_some_and(|head| self.records == head.keys.saturating_add(head.requests))
    }

    /// Reads the first line or the record with which these bytes begin, and returns its length; `None` if it is not
    /// whole yet, or if only the checksum is left.
    fn read(
        &mut self,
        bytes: &[u8],
        take: &mut impl FnMut(Record<'_>) -> bool,
    ) -> Result<Option<usize>, BadBackup> {
        if self.offset == 0 {
            self.is_format_2 = bytes.starts_with(FIRST_LINE_2);
            return read_first_line(bytes);
        }
        let damaged = BadBackup::Damaged(self.offset);
        if self.has_all_records() {
            let after_checksum = BadBackup::Damaged(self.offset + CHECKSUM_BYTES as u64);
            return if bytes.len() > CHECKSUM_BYTES { Err(after_checksum) } else { Ok(None) };
        }
        let Some((length, rest)) = bytes.split_first_chunk() else { return Ok(None) };
        let length = u32::from_be_bytes(*length) as usize;
        if length > RECORD_BYTES_MAX {
            return Err(damaged);
        }
        let Some(fields) = rest.get(..length) else { return Ok(None) };
        let record = match self.head.as_ref().map(|head| head.keys) {
            None => {
                self.head = if self.is_format_2 {
                    parse(fields).map(|(head, identity)| BackupHead { identity, ..head })
                } else {
                    parse(fields)
                };
                self.head.as_ref().map(Record::Head)
            }
            Some(keys) => {
                self.records += 1;
                if self.records <= keys {
                    parse(fields).map(Record::Key)
                } else {
                    parse(fields).map(Record::Request)
                }
            }
        };
        if record.is_some_and(take) { Ok(Some(LENGTH_BYTES + length)) } else { Err(damaged) }
    }
}

/// Checks the line with which a backup begins, and returns its length; `None` if more bytes are needed.
fn read_first_line(bytes: &[u8]) -> Result<Option<usize>, BadBackup> {
    let lines = [FIRST_LINE_1, FIRST_LINE_2];
    if let Some(line) = lines.iter().find(|line| bytes.starts_with(line)) {
        Ok(Some(line.len()))
    } else if lines.iter().any(|line| line.starts_with(bytes)) {
        Ok(None)
    } else if is_backup(bytes) {
        Err(BadBackup::Version)
    } else {
        Err(BadBackup::NotABackup)
    }
}

fn parse<'a, T: Deserialize<'a>>(fields: &'a [u8]) -> Option<T> {
    compact::decode(fields).ok()
}
