//! Writes a run as a trace in JSON Lines. A trace contains enough information for an independent program to check it.
//!
//! The first line is `start`, with the scenario without its key moments. The last line is `end`. Each line is an object
//! that begins with `t_us` (simulated microseconds) and `ev`. If the event happened on a node, `node` and its `term`
//! follow. The fields have a fixed order, so that equal runs give equal bytes. Some details:
//!
//! - A `vote` has the term in which it was given, even if the node's term is higher when the vote is durable.
//! - `sync` has `entry_term` beside `index`: the last entry on stable storage; `restart` has `last_term`.
//! - `apply` has `digest`, which is the same on any two nodes whose state machines are equal.
//! - The fields of messages between servers have the names of the paper (`prev_log_index`, `leader_commit`, …). The
//!   reply that refuses an AppendEntries also has `conflict_index` and `conflict_term`. Messages from and to clients
//!   have the `msg_term` 0.
//! - `events` counts the lines before `end`. `hash` is the FNV-1a hash (64 bits, 16 hexadecimal digits) of all their
//!   bytes, including the newline of each line: start with 14695981039346656037; for every byte, exclusive-or it in,
//!   then multiply by 1099511628211, modulo 2^64.
//!
//! Two traces with equal hashes describe equal runs.

pub mod parts;

mod line;

use mini_raft_protocol::time::Micros;

pub(crate) use self::line::event_name;
use crate::cluster::Event;
use crate::hash::Fnv1a;
use crate::json;
use crate::scenario::Scenario;

/// The version of the form that is written.
pub const VERSION: u64 = 1;

/// Returns the line of an event as a JSON value; `None` if traces leave out this event.
pub(crate) fn line_of(event: &Event) -> Option<serde_json::Value> {
    let mut line = String::new();
    if !line::event(event, &mut line) {
        return None;
    }
    json::read::parse(&line).ok()
}

/// Converts the events of a run to the lines of a trace.
///
/// Each method appends its lines, with their newlines, to a string of the caller. The caller may empty this string
/// between the calls.
#[derive(Clone, Debug)]
pub struct TraceWriter {
    hash: Fnv1a,
    lines: u64,
}

/// The number and the hash of a trace's lines. Equal runs have equal summaries, and different runs hardly ever do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Summary {
    /// How many lines come before `end`.
    pub events: u64,
    /// Equal traces have equal hashes, so this identifies the run.
    pub hash: u64,
}

impl TraceWriter {
    /// Begins a trace with the line `start`. The line leaves out the key moments, which do not affect the run, so that
    /// equal runs have equal traces.
    pub fn start(scenario: &Scenario, out: &mut String) -> TraceWriter {
        let mut writer = TraceWriter { hash: Fnv1a::default(), lines: 0 };
        let begin = out.len();
        let scenario = Scenario { key_moments: Vec::new(), ..scenario.clone() }.to_json();
        let start = format!(r#"{{"t_us":0,"ev":"start","version":{VERSION},"scenario":{scenario}}}"#);
        out.push_str(&start);
        writer.end_line(begin, out);
        writer
    }

    /// Adds an event: one line, or none if it is not part of the form.
    pub fn event(&mut self, event: &Event, out: &mut String) {
        let begin = out.len();
        if line::event(event, out) {
            self.end_line(begin, out);
        }
    }

    /// Ends the trace of a run that ended at `at`: the line `end`.
    pub fn end(self, at: Micros, out: &mut String) -> Summary {
        let summary = self.summary();
        let at = at.0;
        let events = summary.events;
        let hash = summary.hash_digits();
        out.push_str(&format!(r#"{{"t_us":{at},"ev":"end","events":{events},"hash":"{hash}"}}"#));
        out.push('\n');
        summary
    }

    /// The summary of the lines so far.
    pub fn summary(&self) -> Summary {
        Summary { events: self.lines, hash: self.hash.finish() }
    }

    fn end_line(&mut self, begin: usize, out: &mut String) {
        out.push('\n');
        self.lines += 1;
        self.hash = self.hash.bytes(&out.as_bytes()[begin..]);
    }
}

impl Summary {
    /// The hash as it stands in the trace: 16 hexadecimal digits.
    pub fn hash_digits(&self) -> String {
        format!("{:016x}", self.hash)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{Command, EventKind, Target};
    use mini_raft_protocol::{NodeId, Term};

    fn line_of(node: Option<NodeId>, term: u64, kind: EventKind) -> String {
        let mut out = String::new();
        let event = Event { seq: 0, at: Micros(1_500), cause: None, node, term: Term(term), kind };
        assert_eq!(line::event(&event, &mut out), !out.is_empty());
        out
    }

    #[test]
    fn a_vote_has_the_term_in_which_it_was_given() {
        let kind = EventKind::Vote { candidate: NodeId(2), term: Term(4) };
        assert_eq!(
            line_of(Some(NodeId(1)), 5, kind),
            r#"{"t_us":1500,"ev":"vote","node":"node-1","term":4,"for":"node-2"}"#
        );
    }

    /// If a name were in an object twice, readers could disagree on its value. The first `node` is the event's own.
    #[test]
    fn a_fault_names_its_node_once() {
        let kind = EventKind::Fault(Command::Clock { node: Target::Node(NodeId(1)), rate: 0.5 });
        assert_eq!(
            line_of(Some(NodeId(1)), 5, kind),
            r#"{"t_us":1500,"ev":"fault","node":"node-1","term":5,"do":"clock","rate":0.5}"#
        );
        let kind = EventKind::Fault(Command::Transfer { to: Target::Node(NodeId(2)) });
        assert_eq!(
            line_of(Some(NodeId(1)), 5, kind),
            r#"{"t_us":1500,"ev":"fault","node":"node-1","term":5,"do":"transfer","to":"node-2"}"#
        );
    }

    #[test]
    fn a_trace_omits_all_facts_but_changes_of_role() {
        let kind = EventKind::Fact(mini_raft_protocol::Fact::ElectionTimedOut { leader: None });
        assert_eq!(line_of(Some(NodeId(0)), 1, kind), "");
    }

    #[test]
    fn key_moments_are_not_part_of_a_trace() {
        let start = |fields: &str| {
            let text = format!(r#"{{"version":1,"nodes":1,"until_ms":9{fields}}}"#);
            let mut out = String::new();
            TraceWriter::start(&Scenario::from_json(&text).expect("a scenario"), &mut out);
            out
        };
        assert_eq!(start(r#","moments":[{"at_ms":1,"title":"Look"}]"#), start(""));
    }

    /// The hash is of the lines before `end`, however the caller keeps them.
    #[test]
    fn the_hash_does_not_depend_on_the_buffer() {
        let scenario = Scenario::from_json(r#"{"version":1,"nodes":1,"until_ms":1}"#).expect("a scenario");
        let wipe = Event {
            seq: 0,
            at: Micros(9),
            cause: None,
            node: Some(NodeId(0)),
            term: Term(0),
            kind: EventKind::Wipe,
        };
        let mut kept = String::from("something before\n");
        let mut writer = TraceWriter::start(&scenario, &mut kept);
        writer.event(&wipe, &mut kept);
        let mut emptied = String::new();
        let mut other = TraceWriter::start(&scenario, &mut emptied);
        emptied.clear();
        other.event(&wipe, &mut emptied);
        assert_eq!(writer.summary(), other.summary());
        assert_eq!(writer.summary().events, 2);
        let body = kept.trim_start_matches("something before\n");
        assert_eq!(writer.summary().hash, Fnv1a::default().bytes(body.as_bytes()).finish());
    }
}
