//! The requests of plain clients, and their form in HTTP.

use bytes::Bytes;
use hyper::Method;

use super::mistakes::Mistake;
use crate::simulation::http::{HttpRequest, percent_encoded};
use crate::simulation::reference::{Precondition, Write};

#[derive(Clone, Debug)]
pub(super) enum Request {
    Write(WriteRequest),
    Read(ReadRequest),
    List(ListRequest),
    Status,
    /// A health check with this target.
    Health(&'static str),
    Mistake(Mistake),
}

#[derive(Clone, Debug)]
pub(super) struct WriteRequest {
    pub(super) key: String,
    /// `None` deletes the key.
    pub(super) value: Option<Bytes>,
    pub(super) conditions: Conditions,
    pub(super) idempotency_key: Option<String>,
    /// The last committed index before the first request with this idempotency key.
    pub(super) first_sent_after: u64,
}

#[derive(Clone, Debug)]
pub(super) struct ReadRequest {
    pub(super) key: String,
    pub(super) conditions: Conditions,
    pub(super) consistency: Option<&'static str>,
    /// `GET` or `HEAD`.
    pub(super) method: Method,
}

#[derive(Clone, Debug)]
pub(super) struct ListRequest {
    pub(super) prefix: Option<&'static str>,
    pub(super) limit: Option<usize>,
    pub(super) cursor: Option<Cursor>,
    pub(super) consistency: Option<&'static str>,
}

/// The `next_cursor` of a page.
#[derive(Clone, Debug)]
pub(super) struct Cursor {
    pub(super) text: String,
    /// The last key of that page.
    pub(super) after: String,
}

/// The conditional headers of a request.
#[derive(Clone, Debug, Default)]
pub(super) struct Conditions {
    pub(super) if_match: Option<Tags>,
    pub(super) if_none_match: Option<Tags>,
}

#[derive(Clone, Debug)]
pub(super) enum Tags {
    /// `*`.
    Any,
    These(Vec<Tag>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tag {
    Strong(u64),
    Weak(u64),
    /// One that no node issues.
    Foreign,
}

impl Request {
    /// A write without conditions and without an idempotency key.
    pub(super) fn put(key: &str, value: Vec<u8>) -> Request {
        Request::Write(WriteRequest {
            key: key.to_owned(),
            value: Some(value.into()),
            conditions: Conditions::default(),
            idempotency_key: None,
            first_sent_after: 0,
        })
    }

    pub(super) fn to_http(&self) -> HttpRequest {
        match self {
            Request::Write(WriteRequest { key, value, conditions, idempotency_key, .. }) => {
                let method = if value.is_some() { Method::PUT } else { Method::DELETE };
                let mut request = conditions.on(HttpRequest::new(method, path_of(key)));
                if let Some(key) = idempotency_key {
                    request = request.with_header("idempotency-key", key);
                }
                HttpRequest { body: value.clone().unwrap_or_default(), ..request }
            }
            Request::Read(ReadRequest { key, conditions, consistency, method }) => conditions
                .on(HttpRequest::new(method.clone(), path_of(key)))
                .with_option("consistency", *consistency),
            Request::List(ListRequest { prefix, limit, cursor, consistency }) => {
                HttpRequest::new(Method::GET, "/v1/kv")
                    .with_option("prefix", *prefix)
                    .with_option("limit", *limit)
                    .with_option("cursor", cursor.as_ref().map(|cursor| &cursor.text))
                    .with_option("consistency", *consistency)
            }
            Request::Status => HttpRequest::new(Method::GET, "/v1/status"),
            Request::Health(target) => HttpRequest::new(Method::GET, *target),
            Request::Mistake(mistake) => mistake.request.clone(),
        }
    }

    /// The consistency that a read or a list names.
    pub(super) fn consistency(&self) -> Option<&'static str> {
        match self {
            Request::Read(ReadRequest { consistency, .. })
            | Request::List(ListRequest { consistency, .. }) => *consistency,
            _ => None,
        }
    }

    /// Whether only the leader can answer it.
    pub(super) fn needs_leader(&self) -> bool {
        matches!(self, Request::Write(_) | Request::Read(_) | Request::List(_))
            && self.consistency() != Some("stale")
    }
}

impl WriteRequest {
    /// The write that this request must put into the log, in the terms of the reference.
    pub(super) fn write(&self) -> Write {
        let condition = match (&self.conditions.if_match, &self.conditions.if_none_match) {
            (None, None) => Precondition::None,
            (None, Some(_)) => Precondition::Absent,
            (Some(Tags::Any), None) => Precondition::Exists,
            (Some(Tags::These(tags)), None) => {
                Precondition::OneOf(tags.iter().filter_map(Tag::strong_index).collect())
            }
            // A key cannot both exist and be absent.
            (Some(_), Some(_)) => Precondition::OneOf(Vec::new()),
        };
        Write {
            idempotency_key: self.idempotency_key.clone(),
            key: self.key.clone(),
            condition,
            value: self.value.clone(),
        }
    }
}

impl ListRequest {
    /// Whether this key has the prefix, and comes after the cursor.
    pub(super) fn asks_for(&self, key: &str) -> bool {
        key.starts_with(self.prefix.unwrap_or_default())
            && self.cursor.as_ref().is_none_or(|cursor| key > cursor.after.as_str())
    }
}

impl Conditions {
    /// The status of a read of a key that has this tag (RFC 9110, 13.2.2).
    pub(super) fn status_of_read(&self, tag: u64) -> u16 {
        match (&self.if_match, &self.if_none_match) {
            (Some(Tags::These(tags)), _) if !tags.contains(&Tag::Strong(tag)) => 412,
            (_, Some(Tags::Any)) => 304,
            (_, Some(Tags::These(tags)))
                if tags.contains(&Tag::Strong(tag)) || tags.contains(&Tag::Weak(tag)) =>
            {
                304
            }
            _ => 200,
        }
    }

    fn on(&self, mut request: HttpRequest) -> HttpRequest {
        for (name, tags) in [("if-match", &self.if_match), ("if-none-match", &self.if_none_match)] {
            request.headers.extend(tags.iter().flat_map(Tags::lines).map(|line| (name, line)));
        }
        request
    }
}

impl Tags {
    /// The lines of the header. A list may take several.
    fn lines(&self) -> Vec<String> {
        match self {
            Tags::Any => vec!["*".to_owned()],
            Tags::These(tags) => {
                tags.chunks(2).map(|line| line.iter().map(Tag::text).collect::<Vec<_>>().join(", ")).collect()
            }
        }
    }
}

impl Tag {
    fn strong_index(&self) -> Option<u64> {
        match self {
            Tag::Strong(index) => Some(*index),
            Tag::Weak(_) | Tag::Foreign => None,
        }
    }

    fn text(&self) -> String {
        match self {
            Tag::Strong(index) => format!("\"{index}\""),
            Tag::Weak(index) => format!("W/\"{index}\""),
            Tag::Foreign => "\"a,b\"".to_owned(),
        }
    }
}

fn path_of(key: &str) -> String {
    format!("/v1/kv/{}", percent_encoded(key))
}
