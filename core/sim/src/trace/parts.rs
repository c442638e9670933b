//! Writes messages, configurations and log entries as parts of a line.
//!
//! The format does not depend on the driver of the core. The simulator uses these parts for its traces. A real server,
//! which has other commands, uses them for the lines of its own events.

use mini_raft_protocol::{Body, Configuration, Entry, Message, Term};
use serde::Serialize;

pub use super::line::add_event;
use crate::cluster::event::MessageKind;
use crate::cluster::event_json::message;
use crate::json;
pub use crate::json::CommandForm;

/// Adds a message to a JSON object that already has fields: `kind`, `msg_term` and the message's own fields.
pub fn add_message(out: &mut String, message: &Message, command: CommandForm) {
    #[derive(Serialize)]
    struct Parts<'a> {
        kind: MessageKind,
        msg_term: Term,
        #[serde(flatten, serialize_with = "message::body_fields")]
        body: &'a Body,
    }
    let parts = Parts { kind: MessageKind::of(&message.body), msg_term: message.term, body: &message.body };
    add_fields(out, &json::with_commands(&parts, command));
}

/// Adds a configuration to a JSON object that already has fields: `voters`, `learners`, `outgoing`, and `admitted` if
/// it admits any server.
pub fn add_configuration(out: &mut String, configuration: &Configuration) {
    #[derive(Serialize)]
    struct Parts<'a>(#[serde(with = "message::configuration")] &'a Configuration);
    add_fields(out, &json::text(&Parts(configuration)));
}

/// Appends an entry of a log, an object.
pub fn entry(out: &mut String, entry: &Entry, command: CommandForm) {
    out.push_str(&json::with_commands(&message::entries::Borrowed(entry), command));
}

/// Adds the fields of another, non-empty object to a JSON object that already has fields.
fn add_fields(out: &mut String, object: &str) {
    out.push(',');
    out.push_str(&object[1..object.len() - 1]);
}
