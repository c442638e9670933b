//! The fields that each kind of line has after its time, its name, and its node and term.
//!
//! Recordings are read back as [`EventKind`], so the names here must match its serde names. A test checks that.

use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Configuration, Entry, Fact, Index, NodeId, RoleName, Term};
use serde::Serialize;

use crate::cluster::event::{ClientError, MessageKind, SnapshotOrigin, Violation};
use crate::cluster::event_json::{self, message};
use crate::cluster::{Command, DropReason, Endpoint, EventKind, NetworkPayload};
use crate::json::some_millis_range;
use crate::kv::{ClientId, Op, Outcome};

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum Fields<'a> {
    Role {
        role: RoleName,
        why: &'static str,
    },
    Config {
        #[serde(flatten, with = "message::configuration")]
        configuration: &'a Configuration,
        index: Index,
    },
    Vote {
        r#for: NodeId,
    },
    Append {
        #[serde(with = "message::entries")]
        entries: &'a Arc<[Entry]>,
    },
    Truncate {
        from: Index,
    },
    Sync {
        index: Index,
        entry_term: Term,
    },
    Commit {
        index: Index,
    },
    Apply {
        #[serde(flatten, with = "event_json::applied")]
        entry: &'a Entry,
        #[serde(flatten, with = "event_json::outcome")]
        outcome: &'a Option<Outcome>,
        #[serde(with = "event_json::digits")]
        digest: u64,
    },
    Snapshot {
        index: Index,
        snapshot_term: Term,
        how: SnapshotOrigin,
    },
    Message {
        id: u64,
        from: &'a Endpoint,
        to: &'a Endpoint,
        kind: MessageKind,
        msg_term: Term,
        #[serde(flatten, serialize_with = "event_json::payload::fields")]
        payload: &'a NetworkPayload,
        /// Only a lost message has it.
        #[serde(skip_serializing_if = "Option::is_none")]
        why: Option<DropReason>,
    },
    Crash {
        #[serde(skip_serializing_if = "Option::is_none")]
        lost: Option<Index>,
    },
    Restart {
        voted_for: Option<NodeId>,
        last_index: Index,
        last_term: Term,
        snapshot_index: Index,
    },
    Fault(&'a Command),
    FaultOnNode(CommandOnNode),
    Invoke {
        client: &'a ClientId,
        request: u64,
        #[serde(flatten)]
        op: &'a Op,
    },
    Return {
        client: &'a ClientId,
        request: u64,
        #[serde(flatten)]
        op: &'a Op,
        #[serde(flatten, serialize_with = "event_json::ended")]
        result: &'a Result<Outcome, ClientError>,
        #[serde(flatten, serialize_with = "event_json::served_by")]
        served_by: Option<(NodeId, Index)>,
    },
    Skipped {
        step: usize,
        why: &'a str,
    },
    Violation(&'a Violation),
    Nothing,
}

impl<'a> Fields<'a> {
    /// Returns the fields of an event. `node` is the node that its line names.
    pub(super) fn of(kind: &'a EventKind, node: Option<NodeId>) -> Fields<'a> {
        match kind {
            EventKind::Fact(Fact::RoleChanged { to, why, .. }) => Fields::Role { role: *to, why: why.slug() },
            EventKind::Fact(Fact::ConfigurationInUse { index, configuration }) => {
                Fields::Config { configuration, index: *index }
            }
            EventKind::Vote { candidate, .. } => Fields::Vote { r#for: *candidate },
            EventKind::Append { entries } => Fields::Append { entries },
            EventKind::Truncate { from } => Fields::Truncate { from: *from },
            EventKind::Sync { last } => Fields::Sync { index: last.index, entry_term: last.term },
            EventKind::Commit { index } => Fields::Commit { index: *index },
            EventKind::Apply { entry, outcome, digest } => Fields::Apply { entry, outcome, digest: *digest },
            EventKind::Snapshot { last_included, origin } => Fields::Snapshot {
                index: last_included.index,
                snapshot_term: last_included.term,
                how: *origin,
            },
            EventKind::Send { message, from, to, payload }
            | EventKind::Deliver { message, from, to, payload } => {
                Fields::of_message(*message, from, to, payload, None)
            }
            EventKind::Drop { message, from, to, payload, why } => {
                Fields::of_message(*message, from, to, payload, Some(*why))
            }
            EventKind::Crash { lost } => Fields::Crash { lost: *lost },
            EventKind::Restart { hard_state, last, snapshot_index } => Fields::Restart {
                voted_for: hard_state.voted_for,
                last_index: last.index,
                last_term: last.term,
                snapshot_index: *snapshot_index,
            },
            EventKind::Fault(command) => match CommandOnNode::of(command) {
                Some(command) if node.is_some() => Fields::FaultOnNode(command),
                _ => Fields::Fault(command),
            },
            EventKind::Invoke { client, request, op } => Fields::Invoke { client, request: *request, op },
            EventKind::Return { client, request, op, result, served_by } => {
                Fields::Return { client, request: *request, op, result, served_by: *served_by }
            }
            EventKind::Skipped { step, why } => Fields::Skipped { step: *step, why },
            EventKind::Violation(violation) => Fields::Violation(violation),
            EventKind::Wipe | EventKind::Pause | EventKind::Resume => Fields::Nothing,
            // These have no line.
            EventKind::Fact(_) | EventKind::Sight { .. } | EventKind::Untracked => Fields::Nothing,
        }
    }

    fn of_message(
        id: u64,
        from: &'a Endpoint,
        to: &'a Endpoint,
        payload: &'a NetworkPayload,
        why: Option<DropReason>,
    ) -> Fields<'a> {
        let msg_term = match payload {
            NetworkPayload::Peer(message) => message.term,
            NetworkPayload::Request { .. } | NetworkPayload::Reply { .. } => Term::ZERO,
        };
        Fields::Message { id, from, to, kind: payload.kind(), msg_term, payload, why }
    }
}

/// A [`Command`] without its field `node`, for a line that names the node already.
#[derive(Serialize)]
#[serde(tag = "do", rename_all = "kebab-case")]
pub(super) enum CommandOnNode {
    Crash,
    Restart,
    Wipe,
    Pause,
    Resume,
    Disk {
        #[serde(serialize_with = "some_millis_range", skip_serializing_if = "Option::is_none")]
        sync_ms: Option<(Micros, Micros)>,
        #[serde(skip_serializing_if = "std::ops::Not::not")]
        fails: bool,
    },
    Clock {
        rate: f64,
    },
    Timeout,
    Snapshot,
}

impl CommandOnNode {
    /// Returns `None` if the command has no field `node`.
    fn of(command: &Command) -> Option<CommandOnNode> {
        Some(match *command {
            Command::Crash { node: _ } => CommandOnNode::Crash,
            Command::Restart { node: _ } => CommandOnNode::Restart,
            Command::Wipe { node: _ } => CommandOnNode::Wipe,
            Command::Pause { node: _ } => CommandOnNode::Pause,
            Command::Resume { node: _ } => CommandOnNode::Resume,
            Command::Disk { node: _, sync, fails } => CommandOnNode::Disk { sync_ms: sync, fails },
            Command::Clock { node: _, rate } => CommandOnNode::Clock { rate },
            Command::Timeout { node: _ } => CommandOnNode::Timeout,
            Command::Snapshot { node: _ } => CommandOnNode::Snapshot,
            _ => return None,
        })
    }
}
