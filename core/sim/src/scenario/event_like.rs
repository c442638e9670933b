//! An event that a check looks for, described by fields of its line in a trace.

use std::fmt;

use mini_raft_protocol::NodeId;
use serde::Serialize;
use serde_json::{Map, Value};

use super::fields::Field;
use super::read::Bounds;

/// Fields of an event's line in a trace. An event matches if its line has all of them.
///
/// A list stands for any of its items, and an object matches if all of its fields do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct EventLike {
    fields: Map<String, Value>,
}

/// Maximum length of the JSON of one field. It is compared with each event of this kind.
const VALUE_BYTES: usize = 1_000;

/// The fields of the lines about messages.
const MESSAGE: &str = "id from to kind msg_term why \
    client request op key value expected ok result error leader index \
    campaign_term last_log_index last_log_term leadership_transfer vote_granted \
    prev_log_index prev_log_term leader_commit round success match_index conflict_index conflict_term \
    forgetful incarnation \
    last_included_index last_included_term offset next_offset data_bytes done read read_index";

/// The fields of the lines about clients' operations.
const OPERATION: &str = "client request op key value expected ok result error served_by served_index";

/// The events that a check can look for, each with its fields besides `ev`, `node` and `term`.
const EVENTS: &[(&str, &str)] = &[
    ("role", "role why"),
    ("vote", "for"),
    ("truncate", "from"),
    ("sync", "index entry_term"),
    ("commit", "index"),
    ("apply", "index entry_term command result"),
    ("snapshot", "index snapshot_term how"),
    ("config", "index"),
    ("send", MESSAGE),
    ("deliver", MESSAGE),
    ("drop", MESSAGE),
    ("crash", "lost"),
    ("restart", "voted_for last_index last_term snapshot_index"),
    ("wipe", ""),
    ("pause", ""),
    ("resume", ""),
    ("fault", "do from to both kind count id by_ms rate loss duplicate fails how seed"),
    ("invoke", OPERATION),
    ("return", OPERATION),
    ("violation", "property"),
];

impl EventLike {
    /// The name of the event: `ev` in its line.
    pub fn ev(&self) -> &str {
        self.fields.get("ev").and_then(Value::as_str).unwrap_or_default()
    }

    /// The fields that an event must have.
    pub fn fields(&self) -> &Map<String, Value> {
        &self.fields
    }

    /// Whether an event matches, by its whole line in a trace.
    pub fn matches(&self, line: &Value) -> bool {
        self.fields.iter().all(|(name, wanted)| line.get(name).is_some_and(|field| fits(wanted, field)))
    }

    /// Reads a pattern such as `{"ev": "commit", "index": 2}`. It may have only fields that this kind of event has.
    pub fn read(field: &Field<'_>, bounds: &Bounds) -> Option<EventLike> {
        let object = field.object()?;
        let events = EVENTS.iter().map(|(name, fields)| (*name, (*name, *fields)));
        let (ev, fields) = object.required("ev").choice("event", events)?;
        let mut known = Map::new();
        known.insert("ev".to_owned(), ev.into());
        for name in ["node", "term"].into_iter().chain(fields.split_whitespace()) {
            let Some(field) = object.given(name) else { continue };
            if ["node", "for"].contains(&name) {
                nodes(&field, bounds);
            }
            if field.value.to_string().len() > VALUE_BYTES {
                field.refuse(format!("longer than {VALUE_BYTES} bytes"));
            }
            known.insert(name.to_owned(), field.value.clone());
        }
        object.refuse_others();
        Some(EventLike { fields: known })
    }
}

/// Adds a mistake if this is neither a node nor a list of nodes.
fn nodes(field: &Field<'_>, bounds: &Bounds) {
    let names = field.value.as_array().map_or(std::slice::from_ref(field.value), Vec::as_slice);
    if !names.iter().all(|name| is_node(name, bounds)) {
        let last = NodeId(bounds.nodes - 1);
        field.wrong_type::<()>(&format!("nodes from {} to {last}", NodeId(0)));
    }
}

fn is_node(name: &Value, bounds: &Bounds) -> bool {
    let id = name.as_str().and_then(|name| name.parse::<NodeId>().ok());
    id.is_some_and(|id| id.0 < bounds.nodes)
}

fn fits(wanted: &Value, field: &Value) -> bool {
    match wanted {
        Value::Array(any) => any.iter().any(|wanted| fits(wanted, field)),
        Value::Object(fields) => {
            fields.iter().all(|(name, wanted)| field.get(name).is_some_and(|field| fits(wanted, field)))
        }
        _ => wanted == field,
    }
}

/// Writes the event in words that can follow "an" or "no": `event commit (index: 2, node: "node-0")`.
impl fmt::Display for EventLike {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "event {}", self.ev())?;
        let others = self.fields.iter().filter(|(name, _)| *name != "ev");
        let others: Vec<String> = others.map(|(name, value)| format!("{name}: {value}")).collect();
        if others.is_empty() { Ok(()) } else { write!(f, " ({})", others.join(", ")) }
    }
}
