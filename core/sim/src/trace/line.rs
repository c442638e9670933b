//! One event as one line.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Fact, NodeId, Term};
use serde::Serialize;

use super::fields::Fields;
use crate::cluster::{Event, EventKind};
use crate::json;
use crate::kv;

/// The fields of a line, in the order in which they are written.
#[derive(Serialize)]
pub(super) struct Line<'a> {
    /// `None` if the caller writes the time itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    t_us: Option<Micros>,
    ev: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    node: Option<NodeId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    term: Option<Term>,
    #[serde(flatten)]
    fields: Fields<'a>,
}

impl<'a> Line<'a> {
    /// Returns the line of an event, without its time; `None` if traces leave out this event.
    pub(super) fn of(node: Option<(NodeId, Term)>, kind: &'a EventKind) -> Option<Line<'a>> {
        let ev = event_name(kind)?;
        let (node, mut term) = node.unzip();
        // A vote is written with its own term: the node may have left that term while its disk was writing.
        if let EventKind::Vote { term: term_of_vote, .. } = kind
            && node.is_some()
        {
            term = Some(*term_of_vote);
        }
        Some(Line { t_us: None, ev, node, term, fields: Fields::of(kind, node) })
    }
}

/// Appends the event as a JSON object. Returns false and appends nothing if traces leave out this event.
pub(super) fn event(event: &Event, out: &mut String) -> bool {
    let node = event.node.map(|node| (node, event.term));
    let Some(mut line) = Line::of(node, &event.kind) else { return false };
    line.t_us = Some(event.at);
    out.push_str(&json::with_commands(&line, command));
    true
}

/// Returns the `ev` of an event's line; `None` if traces leave out this event.
pub(crate) fn event_name(kind: &EventKind) -> Option<&'static str> {
    Some(match kind {
        EventKind::Fact(Fact::RoleChanged { .. }) => "role",
        EventKind::Fact(Fact::ConfigurationInUse { .. }) => "config",
        // Only recordings have `Sight` and `Untracked`, and their lines are written already.
        EventKind::Fact(_) | EventKind::Sight { .. } | EventKind::Untracked => return None,
        EventKind::Vote { .. } => "vote",
        EventKind::Append { .. } => "append",
        EventKind::Truncate { .. } => "truncate",
        EventKind::Sync { .. } => "sync",
        EventKind::Commit { .. } => "commit",
        EventKind::Apply { .. } => "apply",
        EventKind::Snapshot { .. } => "snapshot",
        EventKind::Send { .. } => "send",
        EventKind::Deliver { .. } => "deliver",
        EventKind::Drop { .. } => "drop",
        EventKind::Crash { .. } => "crash",
        EventKind::Restart { .. } => "restart",
        EventKind::Wipe => "wipe",
        EventKind::Pause => "pause",
        EventKind::Resume => "resume",
        EventKind::Fault(_) => "fault",
        EventKind::Invoke { .. } => "invoke",
        EventKind::Return { .. } => "return",
        EventKind::Skipped { .. } => "skipped",
        EventKind::Violation(_) => "violation",
    })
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
