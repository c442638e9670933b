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
        // Only recordings have the latter two, and their lines are written already.
        EventKind::Fact(_) | EventKind::Sight { .. } | EventKind::Untracked => return false,
        kind => json::with_commands(kind, command),
    };
    // In a trace, `ev` comes first, then the node, then all other fields. Serde writes the tag `ev` first.
    let (ev, mut rest) = split_after_field(&text[1..text.len() - 1], r#""ev":""#);
    out.push(',');
    out.push_str(ev);
    // A vote is written with its own term: the node may have left that term while its disk was writing.
    if let Some((node, now)) = node {
        let term = if let EventKind::Vote { term, .. } = kind { *term } else { now };
        write!(out, r#","node":"{node}","term":{term}"#).expect("a String takes any text");
    }
    match kind {
        EventKind::Send { payload, .. }
        | EventKind::Deliver { payload, .. }
        | EventKind::Drop { payload, .. } => {
            let term = match &**payload {
                NetworkPayload::Peer(message) => message.term,
                NetworkPayload::Request { .. } | NetworkPayload::Reply { .. } => Term::ZERO,
            };
            // Insert `msg_term` right after the field `kind`.
            let (kind, fields) = split_after_field(rest, r#""kind":""#);
            write!(out, r#"{kind},"msg_term":{term}"#).expect("a String takes any text");
            rest = fields;
        }
        // The line names its node already, so the command's own field `node` is skipped.
        EventKind::Fault(_) if node.is_some() => {
            let (action, fields) = split_after_field(rest, r#""do":""#);
            out.push_str(action);
            rest = fields.strip_prefix(r#","node":""#).map_or(fields, |named| split_after_field(named, "").1);
        }
        _ => {}
    }
    out.push_str(rest);
    true
}

/// Splits an object after the first field that begins with `field` and has a string without quotes as its value. No
/// string before it can contain `field`, because quotes in strings are escaped.
pub(super) fn split_after_field<'t>(text: &'t str, field: &str) -> (&'t str, &'t str) {
    let value = text.find(field).map_or(0, |at| at + field.len());
    text.split_at(text[value..].find('"').map_or(text.len(), |length| value + length + 1))
}

/// Appends a command with its operation and its client, or null if the bytes are not a command.
fn command(out: &mut String, bytes: &[u8]) {
    match kv::KvCommand::decode(bytes) {
        Ok(command) => out.push_str(&json::text(&command)),
        Err(_) => out.push_str("null"),
    }
}

#[cfg(test)]
mod tests;
