//! A message of Maelstrom's protocol.

use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Map, Value, json};

/// A message between servers or clients.
#[derive(Clone, Debug)]
pub(super) struct Message {
    /// Who has really sent it.
    pub(super) src: String,
    /// The sender that it names. A forwarded request names the client.
    pub(super) named_src: Option<String>,
    pub(super) dest: String,
    /// The whole message, as its receiver gets it.
    pub(super) line: String,
    /// The body as its sender wrote it.
    pub(super) body_text: String,
    pub(super) body: Map<String, Value>,
}

impl Message {
    /// Reads a line that `src` has printed.
    pub(super) fn parse(src: &str, line: &str) -> serde_json::Result<Message> {
        #[derive(Deserialize)]
        #[serde(expecting = "an object with src, dest and body")]
        struct Envelope<'a> {
            src: Option<String>,
            dest: String,
            #[serde(borrow)]
            body: &'a RawValue,
        }
        let Envelope { src: named_src, dest, body } = serde_json::from_str(line)?;
        Ok(Message {
            src: src.to_owned(),
            named_src,
            dest,
            line: line.to_owned(),
            body_text: body.get().to_owned(),
            body: serde_json::from_str(body.get())?,
        })
    }

    /// A request of a client. `body` must be an object.
    pub(super) fn request(src: &str, dest: &str, body: &Value) -> Message {
        let line = json!({ "src": src, "dest": dest, "body": body }).to_string();
        Message::parse(src, &line).expect("the body is an object")
    }

    /// The `type` of the body.
    pub(super) fn kind(&self) -> &str {
        self.body.get("type").and_then(Value::as_str).unwrap_or_default()
    }

    pub(super) fn in_reply_to(&self) -> Option<&Value> {
        self.body.get("in_reply_to").filter(|id| !id.is_null())
    }

    /// Whether this is certainly one of Raft's own messages, which must be harmless if they arrive twice. A forwarded
    /// write is not.
    pub(super) fn is_of_raft(&self) -> bool {
        let kind = self.kind().to_lowercase();
        ["vote", "append", "snapshot"].iter().any(|word| kind.contains(word)) && self.term().is_some()
    }

    /// The term of the sender, if this looks like a leader's message. The guess only aims the faults; no verdict rests
    /// on it.
    pub(super) fn term_of_leader(&self) -> Option<u64> {
        let mut names = self.body.keys().map(|name| name.to_lowercase());
        let is_append = names.any(|name| name.contains("entries") || name.contains("commit"));
        if is_append && self.in_reply_to().is_none() { self.term() } else { None }
    }

    fn term(&self) -> Option<u64> {
        for wanted in ["term", "currentterm", "leaderterm", "candidateterm"] {
            for (name, value) in &self.body {
                if name.replace(['_', '-'], "").eq_ignore_ascii_case(wanted) {
                    return value.as_u64();
                }
            }
        }
        None
    }
}
