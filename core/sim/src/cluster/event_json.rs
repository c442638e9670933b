//! The JSON form of events in traces, where it differs from the fields of [`EventKind`](super::EventKind).

use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Entry, EntryId, HardState, Index, Message, NodeId, Payload, Term};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::event::{ClientAnswer, ClientError, MessageKind, NetworkPayload};
use crate::kv::{ClientId, Op, Outcome};

pub(crate) mod message;
pub(crate) mod store;

/// Defines forms of [`EntryId`], which differ in the names of the fields for index and term.
macro_rules! entry_ids {
    ($($form:ident = $index:literal, $term:literal;)*) => {
        $(
            #[derive(Serialize, Deserialize)]
            #[serde(remote = "EntryId")]
            pub(crate) struct $form {
                #[serde(rename = $index)]
                index: Index,
                #[serde(rename = $term)]
                term: Term,
            }
        )*
    };
}

entry_ids! {
    Plain = "index", "entry_term";
    OfSnapshot = "index", "snapshot_term";
    Last = "last_index", "last_term";
    LastLog = "last_log_index", "last_log_term";
    PrevLog = "prev_log_index", "prev_log_term";
    LastIncluded = "last_included_index", "last_included_term";
}

/// Term and vote that a node found on its disk. Writing leaves the term out: the line has it already.
#[derive(Serialize, Deserialize)]
#[serde(remote = "HardState")]
pub(crate) struct OnDisk {
    #[serde(rename = "term", skip_serializing)]
    current_term: Term,
    voted_for: Option<NodeId>,
    #[serde(skip)]
    forgetful: Option<mini_raft_protocol::Incarnation>,
}

/// An applied entry. `command` is null if the entry carries none.
pub(crate) mod applied {
    use super::*;

    #[derive(Serialize, Deserialize)]
    struct Applied {
        #[serde(flatten, with = "Plain")]
        id: EntryId,
        command: Option<store::CommandBytes>,
    }

    pub(crate) fn serialize<S: Serializer>(entry: &Entry, serializer: S) -> Result<S::Ok, S::Error> {
        let command = match &entry.payload {
            Payload::Command(bytes) => Some(store::CommandBytes(bytes.clone())),
            Payload::Noop | Payload::Configuration(_) => None,
        };
        Applied { id: entry.id(), command }.serialize(serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Entry, D::Error> {
        let Applied { id: EntryId { term, index }, command } = Applied::deserialize(deserializer)?;
        let payload = command.map_or(Payload::Noop, |store::CommandBytes(bytes)| Payload::Command(bytes));
        Ok(Entry { term, index, payload })
    }
}

/// The outcome of an operation: a string or null for a get, true or false for a compare-and-set, an object if the
/// session expired or the value would be too long, otherwise null.
#[derive(Serialize)]
#[serde(untagged)]
enum OutcomeForm<'a> {
    Value(&'a str),
    Swapped(bool),
    Expired { expired_us: Micros },
    TooLong { too_long: bool },
    Nothing,
}

impl OutcomeForm<'_> {
    fn of(outcome: Option<&Outcome>) -> OutcomeForm<'_> {
        match outcome {
            Some(Outcome::Value(Some(value))) => OutcomeForm::Value(value),
            Some(Outcome::Swapped(swapped)) => OutcomeForm::Swapped(*swapped),
            Some(Outcome::Expired(now)) => OutcomeForm::Expired { expired_us: *now },
            Some(Outcome::TooLong) => OutcomeForm::TooLong { too_long: true },
            Some(Outcome::Value(None) | Outcome::Done | Outcome::Stale | Outcome::Malformed) | None => {
                OutcomeForm::Nothing
            }
        }
    }
}

/// The outcome of an applied command.
pub(crate) mod outcome {
    use super::*;

    pub(crate) fn serialize<S: Serializer>(
        outcome: &Option<Outcome>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Form<'a> {
            result: OutcomeForm<'a>,
        }
        Form { result: OutcomeForm::of(outcome.as_ref()) }.serialize(serializer)
    }

    /// Reads the outcome that a real node reports.
    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<Outcome>, D::Error> {
        #[derive(Deserialize)]
        struct Form {
            result: Option<bool>,
            left_out: Option<String>,
        }
        let Form { result, left_out } = Form::deserialize(deserializer)?;
        Ok(Some(match (left_out.as_deref(), result) {
            (Some("malformed"), _) => Outcome::Malformed,
            // The command was a repetition, or conflicted with an earlier one.
            (Some(_), _) => Outcome::Stale,
            (None, Some(held)) => Outcome::Swapped(held),
            (None, None) => Outcome::Done,
        }))
    }
}

/// A digest, as 16 hexadecimal digits.
pub(crate) mod digits {
    use super::*;

    pub(crate) fn serialize<S: Serializer>(number: &u64, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{number:016x}"))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
        let digits = String::deserialize(deserializer)?;
        u64::from_str_radix(&digits, 16).map_err(serde::de::Error::custom)
    }
}

/// How a client's operation ended.
pub(crate) fn ended<S: Serializer>(
    ended: &Result<Outcome, ClientError>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    #[serde(untagged)]
    enum Form<'a> {
        Done { ok: bool, result: OutcomeForm<'a> },
        Failed { ok: bool, error: ClientError },
    }
    match ended {
        Ok(outcome) => Form::Done { ok: true, result: OutcomeForm::of(Some(outcome)) },
        Err(error) => Form::Failed { ok: false, error: *error },
    }
    .serialize(serializer)
}

/// The node that answered a client, and the log index of the state from which it answered.
pub(crate) fn served_by<S: Serializer>(
    served_by: &Option<(NodeId, Index)>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Form {
        served_by: NodeId,
        served_index: Index,
    }
    // A flattened `None` adds no fields.
    served_by.map(|(served_by, served_index)| Form { served_by, served_index }).serialize(serializer)
}

/// The content of a message. Sender and receiver are fields of the event.
pub(crate) mod payload {
    use super::*;

    #[derive(Serialize)]
    struct Request<'a> {
        client: &'a ClientId,
        request: u64,
        #[serde(flatten)]
        op: &'a Op,
        #[serde(skip_serializing_if = "Option::is_none")]
        since_us: Option<Micros>,
    }

    #[derive(Serialize)]
    struct Reply<'a> {
        client: &'a ClientId,
        request: u64,
        #[serde(flatten)]
        answer: AnswerForm<'a>,
    }

    #[derive(Serialize)]
    #[serde(untagged)]
    enum AnswerForm<'a> {
        Done { ok: bool, result: OutcomeForm<'a>, index: Index },
        Expired { ok: bool, error: &'static str, expired_us: Micros, index: Index },
        TooLong { ok: bool, error: &'static str, index: Index },
        NotLeader { ok: bool, error: &'static str, leader: Option<NodeId> },
        Unknown { ok: bool, error: &'static str },
    }

    impl AnswerForm<'_> {
        fn of(answer: &ClientAnswer) -> AnswerForm<'_> {
            match *answer {
                ClientAnswer::Done { outcome: Outcome::Expired(now), index } => {
                    AnswerForm::Expired { ok: false, error: "session-expired", expired_us: now, index }
                }
                ClientAnswer::Done { outcome: Outcome::TooLong, index } => {
                    AnswerForm::TooLong { ok: false, error: "too-long", index }
                }
                ClientAnswer::Done { ref outcome, index } => {
                    AnswerForm::Done { ok: true, result: OutcomeForm::of(Some(outcome)), index }
                }
                ClientAnswer::NotLeader { leader } => {
                    AnswerForm::NotLeader { ok: false, error: "not-leader", leader }
                }
                ClientAnswer::Unknown => AnswerForm::Unknown { ok: false, error: "unknown" },
            }
        }
    }

    pub(crate) fn serialize<S: Serializer>(
        payload: &Arc<NetworkPayload>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Form<'a> {
            kind: MessageKind,
            msg_term: Term,
            #[serde(flatten, serialize_with = "fields")]
            payload: &'a NetworkPayload,
        }
        let msg_term = match &**payload {
            NetworkPayload::Peer(message) => message.term,
            NetworkPayload::Request { .. } | NetworkPayload::Reply { .. } => Term::ZERO,
        };
        Form { kind: payload.kind(), msg_term, payload }.serialize(serializer)
    }

    /// Writes the fields that follow the `kind` and the term.
    fn fields<S: Serializer>(payload: &NetworkPayload, serializer: S) -> Result<S::Ok, S::Error> {
        match payload {
            NetworkPayload::Peer(Message { from: _, to: _, term: _, body }) => {
                message::body_fields(body, serializer)
            }
            NetworkPayload::Request { client, request, op, since } => {
                Request { client, request: *request, op, since_us: *since }.serialize(serializer)
            }
            NetworkPayload::Reply { client, request, answer } => {
                Reply { client, request: *request, answer: AnswerForm::of(answer) }.serialize(serializer)
            }
        }
    }

    /// Reads a message between servers: real nodes report no others.
    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Arc<NetworkPayload>, D::Error> {
        #[derive(Deserialize)]
        struct Form {
            msg_term: Term,
            #[serde(flatten, with = "message::BodyForm")]
            body: Body,
        }
        let Form { msg_term: term, body } = Form::deserialize(deserializer)?;
        Ok(Arc::new(NetworkPayload::Peer(Message { from: NodeId(0), to: NodeId(0), term, body })))
    }
}
