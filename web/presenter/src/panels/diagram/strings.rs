//! The texts of the space-time diagram.

use mini_raft_course::experiments::CLIENTS;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::event::ClientError;
use mini_raft_sim::kv::{Op, Outcome};

use crate::history::client_calls::Call;
use crate::history::diagram_data::{DiagramMark, MarkKind, SentMessage};
use crate::text::finding;
use crate::text::labels::op_words;
use crate::text::{moment, op, outcome, plural, span};

/// Returns the short name of a line: for a node, its number.
pub fn short_line(name: &str) -> &str {
    name.trim_prefix("node-")
}

/// Describes a message: its kind, its sender and receiver, and its times.
pub fn message(message: &SentMessage, from: &str, to: &str) -> String {
    let at = |us| moment(Micros(us));
    let way = format!("{} from {from} to {to}, sent at {}", message.kind, at(message.sent.at_us));
    match message.end {
        Some(end) if message.lost => format!("{way}, lost at {}.", at(end.at_us)),
        Some(end) => {
            let took = span(Micros(end.at_us - message.sent.at_us));
            format!("{way}, arrived at {}, {took} later.", at(end.at_us))
        }
        None => format!("{way}, under way."),
    }
}

/// Describes an operation of a client: its request, its result, and why it is not linearizable, if that is so.
pub(super) fn call(call: &Call, client: &str, by_lease: bool) -> String {
    let Call { began, end, .. } = call;
    let who = if CLIENTS.contains(&client) { "You want".to_owned() } else { format!("{client} wants") };
    let asked = format!("{who} to {}, at {}", op(&call.op), moment(Micros(began.at_us)));
    let Some(end) = end else { return format!("{asked}; not answered yet.") };
    let by = end.served_by.map_or_else(String::new, |node| format!(" by {node}"));
    let took = span(Micros(end.at.at_us - began.at_us));
    let text = match &end.result {
        Ok(came_to) => format!("{asked}; answered{by} {took} later: {}.", outcome(came_to)),
        Err(ClientError::Rejected) => format!("{asked}; refused{by} {took} later: it was not done."),
        Err(ClientError::Unknown) if matches!(call.op, Op::Get { .. }) => {
            format!("{asked}; given up {took} later: nothing was read.")
        }
        Err(ClientError::Unknown) => {
            format!("{asked}; given up {took} later: it may or may not have been done.")
        }
    };
    let Some(broken) = &end.broken else { return text };
    let lease = if by_lease { STALE_LEASE } else { "" };
    format!("{text} That is not linearizable.{lease} {}", finding(&broken.why))
}

/// The reason why a read on a lease can be stale.
const STALE_LEASE: &str =
    " It was answered on a lease. A lease is safe only while no clock drifts more than the settings allow.";

/// Returns the short label of an operation, with the value that was read and the one that should have been: `k = new`,
/// `k: old, not new`.
pub(super) fn call_label(call: &Call) -> String {
    let Some(end) = &call.end else { return op_words(&call.op) };
    let label = match (&call.op, &end.result) {
        (Op::Get { key }, Ok(Outcome::Value(value))) => {
            format!("{key}: {}", value.as_deref().unwrap_or("–"))
        }
        (op, _) => op_words(op),
    };
    let expected = end.broken.iter().flat_map(|broken| &broken.expected);
    let expected: Vec<&str> = expected.map(|value| value.as_deref().unwrap_or("nothing")).collect();
    if expected.is_empty() { label } else { format!("{label}, not {}", expected.join(" or ")) }
}

/// Describes a mark: what the node did, and when.
pub(super) fn mark(mark: &DiagramMark, node: &str) -> String {
    let did = match mark.what {
        MarkKind::TimedOut => "has heard from no leader when its election timer runs out",
        MarkKind::Committed => "commits, as the leader",
        MarkKind::Crashed => "crashes",
        MarkKind::Restarted => "starts again",
        MarkKind::Snapshot => "has a new snapshot",
        MarkKind::Broken => "breaks a guarantee",
    };
    format!("{node} {did}, at {}.", moment(Micros(mark.at.at_us)))
}

/// The accessible name of the diagram, with its keys.
pub const NAME: &str = "Space-time diagram. Up and down move through time, plus and minus zoom, left and right go from message to message, Home and End go to the start and to the present.";

/// Explains how to read the diagram, and says how many messages are left out.
pub fn how_to_read(left_out: usize) -> String {
    let read = "Time runs downwards. An arrow is a message: a full head says yes, a flat one no, a cross is a loss. \
                A bar is a client's request, a colour a term, a full band a leader. \
                Drag or scroll to move. Zoom with Ctrl and the wheel, or two fingers. Click anything to go there.";
    if left_out == 0 {
        return read.to_owned();
    }
    let left_out = plural(left_out as u64, "message", "messages");
    format!("{left_out} not drawn, heartbeats first: zoom in to see all. {read}")
}

/// Returns the length of the span in view as text.
pub fn span_in_view(us: u64) -> String {
    format!("{} in view", span(Micros(us)))
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::checked_run::Run;
    use mini_raft_sim::scenario::builtin;

    use super::*;
    use crate::history::client_calls::Calls;

    #[test]
    fn a_stale_read_says_what_it_should_have_seen() {
        let scenario = builtin("read_lease_beyond_drift_bound").expect("it is in the library").scenario();
        let mut calls = Calls::default();
        let mut events = Vec::new();
        let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut events);
        run.run_until(scenario.until, &mut events);
        events.iter().for_each(|event| calls.observe(event));
        let stale = calls.between(0, u64::MAX).nth(2).expect("it was looked at");
        assert_eq!(call_label(stale), "k: old, not new");
    }
}
