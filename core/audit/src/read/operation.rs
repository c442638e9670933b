//! The requests of clients and their answers, in Maelstrom's protocol for a key-value store.
//!
//! `delete` and `append` are not Maelstrom's; the simulator writes them.

use std::sync::Arc;

use mini_raft_sim::kv::Op;

use super::guesses::{NO_WORDS, may_name_verdict};
use super::json::Json;
use super::names::{is_of_server, mentions, plain};
use super::printable;

/// The codes of Maelstrom's errors which promise that the request had no effect.
pub const DEFINITE_ERRORS: [i64; 9] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

// The codes of Maelstrom's errors that the judge or the writer tells apart.
pub(crate) const TEMPORARILY_UNAVAILABLE: i64 = 11;
pub(crate) const RESULT_UNKNOWN: i64 = 13;
pub(crate) const NO_SUCH_KEY: i64 = 20;
pub(crate) const PRECONDITION_FAILED: i64 = 22;

/// A request for one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Operation {
    /// Its `type`.
    pub(crate) name: &'static str,
    pub(crate) op: Op,
    /// What the client asks for, in words: `write 3 to key 1`.
    pub(crate) text: String,
}

/// What a server tells a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    /// The request of this `type` succeeded. A read has its value, also in words.
    Ok {
        name: &'static str,
        value: Option<Arc<str>>,
        text: String,
    },
    Error {
        code: i64,
    },
}

const NAMES: [&str; 5] = ["read", "write", "cas", "delete", "append"];

impl Operation {
    /// Reads a request such as `{"type": "write", "key": 1, "value": 3}`. Returns `None` for any other message.
    pub(crate) fn read(body: &Json<'_>) -> Option<Operation> {
        let name = NAMES.into_iter().find(|name| body.get("type").and_then(Json::text) == Some(name))?;
        let key: Arc<str> = body.get("key")?.to_string().into();
        let shown_key = printable(&key);
        let value = body.get("value");
        let (op, text) = match name {
            "read" => (Op::Get { key }, format!("read key {shown_key}")),
            "write" => {
                let op = Op::Set { key, value: stored(value?) };
                (op, format!("write {} to key {shown_key}", in_words(value)))
            }
            // The store of the check has no cas that also creates a missing key.
            "cas" if body.get("create_if_not_exists").is_none_or(Json::is_blank) => {
                if stand_in_for("from", body).is_some() {
                    return None;
                }
                let from = body.get("from");
                let to = body.get("to");
                let op = Op::Cas { key, value: stored(to?), expected: from.map(stored) };
                (op, format!("change key {shown_key} from {} to {}", in_words(from), in_words(to)))
            }
            "delete" => (Op::Delete { key }, format!("delete key {shown_key}")),
            "append" => {
                let op = Op::Append { key, value: value?.text()?.into() };
                (op, format!("append {} to key {shown_key}", in_words(value)))
            }
            _ => return None,
        };
        Some(Operation { name, op, text })
    }

    /// Returns the request that a server passes on: the message itself, or one of its fields.
    pub(crate) fn forwarded(body: &Json<'_>) -> Option<Operation> {
        Operation::read(body)
            .or_else(|| body.fields().iter().find_map(|(_, field)| Operation::forwarded(field)))
    }
}

impl Answer {
    pub(crate) fn read(body: &Json<'_>) -> Option<Answer> {
        let name = body.get("type")?.text()?;
        if name == "error" {
            return Some(Answer::Error { code: body.get("code")?.number()? });
        }
        let name = NAMES.into_iter().find(|known| name.strip_suffix("_ok") == Some(known))?;
        let value = body.get("value");
        Some(Answer::Ok { name, value: value.map(stored), text: in_words(value) })
    }

    /// Returns the name of a field that may hold the real result, such as `result: 1` or `swapped: false`.
    pub(crate) fn unread_result<'a>(&self, body: &'a Json<'a>) -> Option<&'a str> {
        let Answer::Ok { name: operation, .. } = *self else { return None };
        if operation == "read"
            && let Some(name) = stand_in_for("value", body)
        {
            return Some(name);
        }
        let (name, _) = extra_fields(body).find(|(name, value)| {
            let name = plain(name);
            if name.starts_with("err") {
                return !value.is_blank() && value.text().is_none_or(|text| plain(text) != "ok");
            }
            // `failed: false` agrees with the type of the answer.
            if mentions(&name, NO_WORDS) {
                return false;
            }
            value.flag() == Some(false) && (operation == "cas" || name == "found" || may_name_verdict(&name))
        })?;
        Some(name)
    }
}

/// Returns the fields of a message that Maelstrom's protocol does not have, and that may hold a value or a result.
fn extra_fields<'a>(body: &'a Json<'a>) -> impl Iterator<Item = (&'a str, &'a Json<'a>)> {
    const KNOWN: [&str; 6] = ["type", "in_reply_to", "key", "value", "create_if_not_exists", "term"];
    let fields = body.fields().iter().map(|(name, value)| (&**name, value));
    fields.filter(|(name, _)| !KNOWN.contains(name) && !is_of_server(&plain(name)))
}

/// If a message lacks the field `wanted`, returns the name of another that may take its place.
fn stand_in_for<'a>(wanted: &str, body: &'a Json<'a>) -> Option<&'a str> {
    if body.fields().iter().any(|(name, _)| name == wanted) {
        return None;
    }
    extra_fields(body).map(|(name, _)| name).next()
}

/// Returns a value as the store of the check holds it. Only a string is itself, so 1 differs from "1".
fn stored(value: &Json<'_>) -> Arc<str> {
    value.text().map_or_else(|| format!("\0{value}").into(), Arc::from)
}

fn in_words(value: Option<&Json<'_>>) -> String {
    value.map_or_else(|| "nothing".to_owned(), |value| printable(&value.to_string()))
}
