//! One event as one line.

use std::fmt::Write;

use mini_raft_protocol::{Configuration, Fact, Index, NodeId, RoleName, Term};
use serde::Serialize;

use super::parts::CommandForm;
use crate::cluster::event_json::message;
use crate::cluster::{Event, EventKind, NetworkPayload};
use crate::json;
use crate::kv;

/// The facts that have lines in a trace. All other facts are left out.
#[derive(Serialize)]
#[serde(tag = "ev", rename_all = "kebab-case")]
enum FactLine<'a> {
    Role {
        role: RoleName,
        why: &'static str,
    },
    Config {
        #[serde(flatten, serialize_with = "message::configuration::serialize")]
        configuration: &'a Configuration,
        index: Index,
    },
}

/// Appends the event as a JSON object. Returns false and appends nothing if traces leave out this event.
pub(super) fn event(event: &Event, out: &mut String) -> bool {
    let begin = out.len();
    write!(out, r#"{{"t_us":{}"#, event.at.0).expect("a String takes any text");
    let is_written = add_event(out, event.node.map(|node| (node, event.term)), &event.kind, command);
    if is_written {
        out.push('}');
    } else {
        out.truncate(begin);
    }
    is_written
}

/// Adds an event to a JSON object that already has fields: `ev`, the node and its term, and the event's own fields.
/// Returns false and adds nothing if traces leave out this event.
pub fn add_event(
    out: &mut String,
    node: Option<(NodeId, Term)>,
    kind: &EventKind,
    command: CommandForm,
) -> bool {
    let text = match kind {
        EventKind::Fact(Fact::RoleChanged { to, why, .. }) => {
            json::text(&FactLine::Role { role: *to, why: why.slug() })
        }
        EventKind::Fact(Fact::ConfigurationInUse { index, configuration }) => {
            json::text(&FactLine::Config { configuration, index: *index })
        }
        // Sights are of records, which have lines already.
        EventKind::Fact(_) | EventKind::Sight { .. } => return false,
        kind => json::with_commands(kind, command),
    };
    // In a trace, `ev` comes first, then the node, then all other fields. Serde writes the tag `ev` first.
    let (ev, mut rest) = behind(&text[1..text.len() - 1], r#""ev":""#);
    let mut add = |fields: std::fmt::Arguments<'_>| out.write_fmt(fields).expect("a String takes any text");
    add(format_args!(",{ev}"));
    if let Some((node, now)) = node {
        let term = if let EventKind::Vote { term, .. } = kind { *term } else { now };
        add(format_args!(r#","node":"{node}","term":{term}"#));
    }
    match kind {
        EventKind::Send { payload, .. }
        | EventKind::Deliver { payload, .. }
        | EventKind::Drop { payload, .. } => {
            let term = match &**payload {
                NetworkPayload::Peer(message) => message.term,
                NetworkPayload::Request { .. } | NetworkPayload::Reply { .. } => Term::ZERO,
            };
            let (kind, fields) = behind(rest, r#""kind":""#);
            add(format_args!(r#"{kind},"msg_term":{term}"#));
            rest = fields;
        }
        // The node that it is done to has been named.
        EventKind::Fault(_) if node.is_some() => {
            let (action, fields) = behind(rest, r#""do":""#);
            add(format_args!("{action}"));
            rest = fields.strip_prefix(r#","node":""#).map_or(fields, |named| behind(named, "").1);
        }
        _ => {}
    }
    out.push_str(rest);
    true
}

/// Splits an object after the first field that begins with `field` and has a string without quotes as its value. No
/// string before it can contain `field`, because quotes in strings are escaped.
pub(super) fn behind<'t>(text: &'t str, field: &str) -> (&'t str, &'t str) {
    let value = text.find(field).map_or(0, |at| at + field.len());
    text.split_at(text[value..].find('"').map_or(text.len(), |length| value + length + 1))
}

/// Appends a command with its operation and its client, or null if the bytes are no command.
fn command(out: &mut String, bytes: &[u8]) {
    match kv::KvCommand::decode(bytes) {
        Ok(command) => out.push_str(&json::text(&command)),
        Err(_) => out.push_str("null"),
    }
}

#[cfg(test)]
mod tests;
