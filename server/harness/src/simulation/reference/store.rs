//! A plain model of the store, as docs/http-api.md describes it. It keeps every version of every key.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use bytes::Bytes;
use mini_raft_node::limits::RequestLimits;

/// Bytes of the quota that a key takes besides its name and its value.
const KEY_OVERHEAD: u64 = 32;

/// A request to change a key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::simulation) struct Write {
    pub(in crate::simulation) idempotency_key: Option<String>,
    pub(in crate::simulation) key: String,
    pub(in crate::simulation) condition: Precondition,
    /// `None` deletes the key.
    pub(in crate::simulation) value: Option<Bytes>,
}

/// What a write demands of its key.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::simulation) enum Precondition {
    None,
    Exists,
    Absent,
    /// The key has one of these tags.
    OneOf(Vec<u64>),
}

/// The status and the `ETag` of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::simulation) struct Verdict {
    pub(in crate::simulation) status: u16,
    pub(in crate::simulation) etag: Option<u64>,
}

/// A change of a key, which is also a version of that key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::simulation) struct Change {
    pub(in crate::simulation) index: u64,
    pub(in crate::simulation) key: String,
    /// `None` if the key was deleted.
    pub(in crate::simulation) value: Option<Bytes>,
}

/// The state after each entry of the log.
#[derive(Debug)]
pub(in crate::simulation) struct ReferenceStore {
    limits: RequestLimits,
    changes: Vec<Change>,
    versions: BTreeMap<String, Vec<Change>>,
    /// The bytes that count towards the quota.
    size: u64,
    time_ms: u64,
    /// The remembered requests, the least recently used first.
    requests: Vec<Remembered>,
    /// The idempotency keys of the requests that were forgotten.
    forgotten: BTreeSet<String>,
}

#[derive(Debug)]
struct Remembered {
    write: Write,
    verdict: Verdict,
    used_ms: u64,
}

impl ReferenceStore {
    pub(super) fn new(limits: RequestLimits) -> ReferenceStore {
        ReferenceStore {
            limits,
            changes: Vec::new(),
            versions: BTreeMap::new(),
            size: 0,
            time_ms: 0,
            requests: Vec::new(),
            forgotten: BTreeSet::new(),
        }
    }

    /// Applies a write that a leader has stamped with this time, and returns what its client must be told.
    ///
    /// A remembered idempotency key gives the first result again, or 422 if it came with another write.
    pub(super) fn apply(&mut self, index: u64, at_ms: u64, write: &Write) -> Verdict {
        self.time_ms = self.time_ms.max(at_ms);
        self.forget();
        let Some(key) = &write.idempotency_key else { return self.execute(index, write) };
        let known = self.requests.iter().rposition(|known| known.write.idempotency_key.as_ref() == Some(key));
        let verdict = match known {
            Some(position) if self.requests[position].write != *write => {
                return Verdict { status: 422, etag: None };
            }
            Some(position) => self.requests.remove(position).verdict,
            None => self.execute(index, write),
        };
        self.requests.push(Remembered { write: write.clone(), verdict, used_ms: self.time_ms });
        verdict
    }

    /// Forgets the least recently used requests: those that have expired, and those old enough to go if there are too
    /// many.
    fn forget(&mut self) {
        let RequestLimits { kept_ms, remembered_ms, count, .. } = self.limits;
        while let Some(oldest) = self.requests.first() {
            let age_ms = self.time_ms - oldest.used_ms;
            let has_expired = age_ms >= remembered_ms;
            let must_make_room = age_ms >= kept_ms && self.requests.len() > count;
            if !has_expired && !must_make_room {
                break;
            }
            self.forgotten.extend(self.requests.remove(0).write.idempotency_key);
        }
    }

    /// Carries out a write if its condition holds, and returns the HTTP status and ETag of its answer.
    fn execute(&mut self, index: u64, write: &Write) -> Verdict {
        let before = self.get(&write.key, index);
        let tag = before.map(|(tag, _)| tag);
        let freed = before.map_or(0, |(_, old)| cost(&write.key, old.len()));
        let holds = match &write.condition {
            Precondition::None => true,
            Precondition::Exists => tag.is_some(),
            Precondition::Absent => tag.is_none(),
            Precondition::OneOf(tags) => tags.iter().any(|named| Some(*named) == tag),
        };
        if !holds {
            return Verdict { status: 412, etag: tag };
        }
        let (status, etag) = match (&write.value, tag) {
            (None, None) => return Verdict { status: 404, etag: None },
            (None, Some(_)) => (204, None),
            (Some(_), None) => (201, Some(index)),
            (Some(_), Some(_)) => (200, Some(index)),
        };
        self.size = self.size - freed + write.value.as_ref().map_or(0, |new| cost(&write.key, new.len()));
        let change = Change { index, key: write.key.clone(), value: write.value.clone() };
        self.versions.entry(write.key.clone()).or_default().push(change.clone());
        self.changes.push(change);
        Verdict { status, etag }
    }

    /// The requests that a repetition would still find, each with its first result.
    pub(in crate::simulation) fn into_requests(mut self) -> BTreeMap<Write, Verdict> {
        self.forget();
        self.requests.into_iter().map(|request| (request.write, request.verdict)).collect()
    }

    /// The keys that exist, with their values.
    pub(in crate::simulation) fn keys(&self) -> BTreeMap<String, Bytes> {
        self.all_at(u64::MAX)
            .filter_map(|version| Some((version.key.clone(), version.value.clone()?)))
            .collect()
    }

    /// Whether the store has ever forgotten a request with the idempotency key of this one.
    pub(super) fn has_forgotten(&self, write: &Write) -> bool {
        write.idempotency_key.as_ref().is_some_and(|key| self.forgotten.contains(key))
    }

    /// The bytes that count towards the quota.
    pub(in crate::simulation) fn size(&self) -> u64 {
        self.size
    }

    /// All changes of this key, the oldest first.
    pub(in crate::simulation) fn versions(&self, key: &str) -> &[Change] {
        self.versions.get(key).map_or(&[], Vec::as_slice)
    }

    /// The tag and the value that this key had after the entry with this index.
    pub(in crate::simulation) fn get(&self, key: &str, index: u64) -> Option<(u64, &Bytes)> {
        let version = self.versions(key).iter().rfind(|version| version.index <= index)?;
        Some((version.index, version.value.as_ref()?))
    }

    /// The keys that existed after the entry with this index, in order, each as its last change.
    pub(in crate::simulation) fn all_at(&self, index: u64) -> impl Iterator<Item = &Change> {
        let last =
            self.versions.values().filter_map(move |all| all.iter().rfind(|version| version.index <= index));
        last.filter(|version| version.value.is_some())
    }

    pub(in crate::simulation) fn changes_after(&self, index: u64) -> &[Change] {
        &self.changes[self.changes.partition_point(|change| change.index <= index)..]
    }
}

/// How much of the quota a key with a value of this length takes, in bytes.
pub(in crate::simulation) fn cost(key: &str, value_bytes: usize) -> u64 {
    (key.len() + value_bytes) as u64 + KEY_OVERHEAD
}

impl Change {
    /// Reads an item of a list, or an event of a watch. `index_name` is its member with the index.
    pub(in crate::simulation) fn of_json(json: &serde_json::Value, index_name: &str) -> Option<Change> {
        let value = match (json["value"].as_str(), json["value_base64"].as_str(), json["deleted"] == true) {
            (Some(text), None, false) => Some(text.as_bytes().to_vec()),
            (None, Some(base64), false) => Some(data_encoding::BASE64.decode(base64.as_bytes()).ok()?),
            (None, None, true) => None,
            _ => return None,
        };
        let index = json[index_name].as_u64()?;
        let key = json["key"].as_str()?.to_owned();
        Some(Change { index, key, value: value.map(Bytes::from) })
    }
}

/// The beginning of a key or a value, for reports.
pub(in crate::simulation) fn excerpt(bytes: &[u8]) -> String {
    const SHOWN: usize = 40;
    if bytes.len() > SHOWN {
        format!("\"{}…\" ({} bytes)", bytes[..SHOWN].escape_ascii(), bytes.len())
    } else {
        format!("\"{}\"", bytes.escape_ascii())
    }
}

impl fmt::Display for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = excerpt(self.key.as_bytes());
        match &self.value {
            Some(value) => write!(f, "the write of {} to {key}", excerpt(value))?,
            None => write!(f, "the deletion of {key}")?,
        }
        match &self.condition {
            Precondition::None => {}
            Precondition::Exists => f.write_str(" if it exists")?,
            Precondition::Absent => f.write_str(" if it is absent")?,
            Precondition::OneOf(tags) => write!(f, " if its tag is one of {tags:?}")?,
        }
        if let Some(key) = &self.idempotency_key {
            write!(f, " (Idempotency-Key {})", excerpt(key.as_bytes()))?;
        }
        Ok(())
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.etag {
            Some(tag) => write!(f, "{} with the ETag {tag}", self.status),
            None => write!(f, "{} without an ETag", self.status),
        }
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = self.value.as_deref().map_or_else(|| "nothing".to_owned(), excerpt);
        write!(f, "{} = {value} at index {}", excerpt(self.key.as_bytes()), self.index)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn create(idempotency_key: &str) -> Write {
        let (key, value) = ("k".to_owned(), Some(Bytes::from_static(b"v")));
        Write {
            idempotency_key: Some(idempotency_key.to_owned()),
            key,
            condition: Precondition::Absent,
            value,
        }
    }

    #[test]
    fn a_repeated_request_gets_its_first_result_until_it_is_forgotten() {
        let mut store =
            ReferenceStore::new(RequestLimits { kept_ms: 10, remembered_ms: 100, count: 2, bytes: 1 });
        let delete = Write { value: None, condition: Precondition::None, ..create("c") };
        let (created, unmet) =
            (Verdict { status: 201, etag: Some(1) }, Verdict { status: 412, etag: Some(1) });
        assert_eq!(store.apply(1, 0, &create("a")), created);
        assert_eq!(store.apply(2, 0, &create("b")), unmet);
        assert_eq!(store.apply(3, 0, &delete).status, 204);
        assert_eq!(store.apply(4, 9, &create("b")), unmet, "although the key is gone");
        assert_eq!(store.apply(5, 9, &create("c")).status, 422);
        assert_eq!(store.apply(6, 10, &create("a")).etag, Some(6), "it was the oldest of too many");
        assert_eq!(store.apply(7, 109, &create("b")).etag, Some(6), "it has expired");
        assert_eq!(
            [2, 3, 6].map(|index| store.get("k", index).map(|(tag, _)| tag)),
            [Some(1), None, Some(6)]
        );
    }
}
