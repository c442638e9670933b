//! Writes a command of the store, and its result, in the form of a trace.

use serde::{Serialize, Serializer};

use crate::store::{ApplyEffect, Condition, StoreCommand, StoreOp, WriteResult};

/// A command. HTTP clients have no names of their own, so the client is always `http`.
#[derive(Serialize)]
struct FeedCommand<'a> {
    client: &'static str,
    /// The `Idempotency-Key`. Without one, a repeated request cannot be told from a new one.
    request: Option<&'a str>,
    op: &'static str,
    key: &'a str,
    #[serde(flatten)]
    value: Option<FeedValue<'a>>,
    /// Only with `set-if` and `delete-if`.
    #[serde(rename = "if", skip_serializing_if = "Option::is_none")]
    condition: Option<FeedCondition<'a>>,
    at_ms: u64,
}

/// Maximum size of a value that is written in full. The actor writes the lines, and long ones would delay its
/// heartbeats.
const VALUE_BYTES_MAX: usize = 4 << 10;

/// A value: text if it is UTF-8, else base64. Of a large value, only its size and its checksum are written.
#[derive(Clone, Copy)]
pub(super) struct FeedValue<'a>(pub(super) &'a [u8]);

#[derive(Serialize)]
#[serde(rename_all = "snake_case")]
enum FeedCondition<'a> {
    /// The key must have been last changed at one of these indexes. Without indexes, which is written `*`, it must
    /// exist.
    Match(#[serde(serialize_with = "tags")] Option<&'a [u64]>),
    /// The key must not exist, which is written `*`.
    NoneMatch(&'static str),
}

/// Appends the command; `null` if the bytes are not a command.
pub(super) fn write(out: &mut String, bytes: &[u8]) {
    let Ok(command) = StoreCommand::decode(bytes) else {
        out.push_str("null");
        return;
    };
    let condition = match command.op.condition() {
        Condition::None => None,
        Condition::IfMatchAny => Some(FeedCondition::Match(None)),
        Condition::IfMatch(tags) => Some(FeedCondition::Match(Some(tags))),
        Condition::IfNoneMatchAny => Some(FeedCondition::NoneMatch("*")),
    };
    let (op, value) = match (&command.op, &condition) {
        (StoreOp::Put { value, .. }, None) => ("set", Some(FeedValue(value))),
        (StoreOp::Put { value, .. }, Some(_)) => ("set-if", Some(FeedValue(value))),
        (StoreOp::Delete { .. }, None) => ("delete", None),
        (StoreOp::Delete { .. }, Some(_)) => ("delete-if", None),
    };
    let request = command.request.map(|request| request.key);
    let key = command.op.key();
    let asked = FeedCommand { client: "http", request, op, key, value, condition, at_ms: command.at_ms };
    out.push_str(&serde_json::to_string(&asked).expect("a command has texts for keys"));
}

/// The `result` of a command: whether its condition held; null if it has none.
pub(super) fn result(bytes: &[u8], applied: &ApplyEffect) -> Option<bool> {
    let command = StoreCommand::decode(bytes).ok()?;
    let conditional = *command.op.condition() != Condition::None;
    match applied.outcome {
        WriteResult::Created { .. } | WriteResult::Replaced { .. } | WriteResult::Deleted { .. } => {
            conditional.then_some(true)
        }
        WriteResult::PreconditionFailed { .. } => Some(false),
        WriteResult::IdempotencyConflict | WriteResult::Malformed => None,
    }
}

/// Why an applied command had no effect, if that was not because of its condition; `None` for any other command.
pub(super) fn left_out(applied: &ApplyEffect) -> Option<&'static str> {
    if applied.repeated {
        return Some("repeated");
    }
    match applied.outcome {
        WriteResult::IdempotencyConflict => Some("conflict"),
        WriteResult::Malformed => Some("malformed"),
        _ => None,
    }
}

impl Serialize for FeedValue<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use serde::ser::SerializeMap;
        let mut map = serializer.serialize_map(Some(1))?;
        if self.0.len() > VALUE_BYTES_MAX {
            // Readers compare replicas by this text: it must be the same for the same value, but need not contain all
            // of it.
            let named = format!("({} bytes, CRC-32C {:08x})", self.0.len(), crc32c::crc32c(self.0));
            map.serialize_entry("value", &named)?;
            return map.end();
        }
        match std::str::from_utf8(self.0) {
            Ok(text) => map.serialize_entry("value", text)?,
            Err(_) => map.serialize_entry("value_base64", &data_encoding::BASE64.encode(self.0))?,
        }
        map.end()
    }
}

fn tags<S: Serializer>(tags: &Option<&[u64]>, serializer: S) -> Result<S::Ok, S::Error> {
    match tags {
        Some(tags) => tags.serialize(serializer),
        None => serializer.serialize_str("*"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{Fingerprint, RequestKey, Store};

    fn put(value: &[u8], condition: Condition, key: Option<&'static str>) -> Vec<u8> {
        let op = StoreOp::Put { key: "k", value, condition };
        let request = key.map(|key| RequestKey { key, fingerprint: Fingerprint::of(&op) });
        StoreCommand { at_ms: 7, request, op }.encode()
    }

    fn json_of(bytes: &[u8]) -> String {
        let mut out = String::new();
        write(&mut out, bytes);
        out
    }

    #[test]
    fn a_command_is_reported_with_its_condition_and_its_request() {
        let cases = [
            (
                put(b"v", Condition::None, Some("r-1")),
                r#"{"client":"http","request":"r-1","op":"set","key":"k","value":"v","at_ms":7}"#,
            ),
            (
                put(&[0xff], Condition::IfMatch(vec![3, 4]), None),
                r#"{"client":"http","request":null,"op":"set-if","key":"k","value_base64":"/w==","if":{"match":[3,4]},"at_ms":7}"#,
            ),
            (
                put(b"", Condition::IfNoneMatchAny, None),
                r#"{"client":"http","request":null,"op":"set-if","key":"k","value":"","if":{"none_match":"*"},"at_ms":7}"#,
            ),
        ];
        for (bytes, expected) in cases {
            assert_eq!(json_of(&bytes), expected);
        }
        let op = StoreOp::Delete { key: "k", condition: Condition::IfMatchAny };
        let delete = StoreCommand { at_ms: 7, request: None, op }.encode();
        let expected =
            r#"{"client":"http","request":null,"op":"delete-if","key":"k","if":{"match":"*"},"at_ms":7}"#;
        assert_eq!(json_of(&delete), expected);
        assert_eq!(json_of(b"no command"), "null");
    }

    #[test]
    fn a_result_says_whether_a_condition_held_and_a_repetition_says_that_it_is_one() {
        let mut store = Store::new();
        let mut apply = |index, bytes: &[u8]| {
            let applied = store.apply(index, bytes);
            (result(bytes, &applied), left_out(&applied))
        };
        assert_eq!(apply(1, &put(b"v", Condition::None, Some("r"))), (None, None));
        assert_eq!(apply(2, &put(b"v", Condition::None, Some("r"))), (None, Some("repeated")));
        assert_eq!(apply(3, &put(b"w", Condition::None, Some("r"))), (None, Some("conflict")));
        assert_eq!(apply(4, &put(b"w", Condition::IfMatch(vec![1]), None)), (Some(true), None));
        assert_eq!(apply(5, &put(b"w", Condition::IfMatch(vec![1]), None)), (Some(false), None));
        assert_eq!(apply(6, b"no command"), (None, Some("malformed")));
    }
}
