//! The message log of any Raft program, with its audit.
//!
//! The page plays it as a recording: `record` turns its lines into events, from which the stage, the diagram and the
//! timeline are drawn. The world of that recording has no logs, because messages show only parts of them:
//! `cluster_view/message_log.rs` builds their rows. `proof` says what stands out for a finding.
//!
//! Each line gets a microsecond of its own, so a moment identifies a line, and going to a line is going to a moment.

mod proof;
mod record;

use mini_raft_audit::{Event, EventKind, History, Report};
use mini_raft_protocol::time::Micros;

pub use self::proof::{Proof, ProofStep};
pub use self::record::Conversion;
pub(crate) use self::record::unsigned;
use crate::history::diagram_data::EventTime;

/// A log, as far as the page has read it.
pub struct MessageLog {
    pub file: LogFile,
    /// The findings and hints.
    pub report: Report,
    /// The lines, in the words of Figure 2.
    pub history: History,
    /// The first byte of each line of the text that was read, and then the end of the last one.
    line_starts: Vec<usize>,
    /// For each event of the history, its place in the record.
    times: Vec<EventTime>,
    /// For each message of the history, what became of it.
    routes: Vec<Route>,
    /// The message of each flight in the record. A message has a flight for each delivery.
    flights: Vec<usize>,
}

#[derive(Clone)]
pub struct LogFile {
    pub name: String,
    /// The value of `messages` in the link that opens it. Empty if the user has chosen the file.
    pub link: String,
    pub text: String,
}

/// The way of a message. Events are positions in the history.
#[derive(Clone, Copy, Default)]
struct Route {
    sent: usize,
    /// The first delivery; without one, the loss.
    end: Option<usize>,
    deliveries: u64,
    /// The first message that answers it.
    answer: Option<usize>,
    /// The id of the first flight in the record; `None` if the stage does not show this message.
    flight: Option<u64>,
}

impl MessageLog {
    /// Whether the page has read the whole file.
    pub fn is_whole(&self) -> bool {
        self.line_starts.last() == Some(&self.file.text.len())
    }

    /// Returns a line as it is in the file.
    pub fn json(&self, line: u64) -> &str {
        match self.line_starts.get(line.saturating_sub(1) as usize..) {
            Some([start, end, ..]) => self.file.text[*start..*end].trim(),
            _ => "",
        }
    }

    /// The moments of the lines after the header, in order.
    pub fn moments(&self) -> impl DoubleEndedIterator<Item = Micros> {
        self.times.iter().map(|time| Micros(time.at_us))
    }

    /// Returns the moment of a line; for a line without an event, the moment of the last event before it.
    pub fn moment(&self, line: u64) -> Micros {
        self.position(line).map_or(Micros::ZERO, |position| Micros(self.times[position].at_us))
    }

    /// The events up to and including this moment.
    pub fn events_until(&self, at: Micros) -> &[Event] {
        &self.history.events[..self.times.partition_point(|time| time.at_us <= at.0)]
    }

    /// Returns the number of the last line up to this moment. Before the first event, that is the header.
    pub fn line_at(&self, at: Micros) -> u64 {
        self.events_until(at).last().map_or(1, |event| event.line)
    }

    pub fn event(&self, line: u64) -> Option<&Event> {
        Some(&self.history.events[self.position(line)?])
    }

    /// Returns the time and the number of a line's event in the record.
    pub fn event_time(&self, line: u64) -> Option<EventTime> {
        Some(self.times[self.position(line)?])
    }

    /// Returns the line that sent a message in flight.
    pub fn line_of_flight(&self, flight: u64) -> Option<u64> {
        Some(self.history.messages[*self.flights.get(flight as usize)?].line)
    }

    /// Returns the first delivery of a message; without one, its loss.
    pub fn end_of(&self, message: usize) -> Option<&Event> {
        Some(&self.history.events[self.routes[message].end?])
    }

    /// Returns the first answer to a message.
    pub fn answer_to(&self, message: usize) -> Option<usize> {
        self.routes[message].answer
    }

    /// Returns the server or the client on which an event happened. A loss happens on none.
    pub fn actor(&self, event: &Event) -> Option<usize> {
        match event.kind {
            EventKind::Send(message) => Some(self.history.messages[message].src),
            EventKind::Deliver(message) => Some(self.history.messages[message].dest),
            EventKind::Drop(_) => None,
            EventKind::Crash(node)
            | EventKind::Restart(node)
            | EventKind::Wipe(node)
            | EventKind::Pause(node)
            | EventKind::Resume(node)
            | EventKind::Apply { node, .. } => Some(node),
        }
    }

    /// Returns the position in the history of the last event at or before this line.
    fn position(&self, line: u64) -> Option<usize> {
        self.history.events.partition_point(|event| event.line <= line).checked_sub(1)
    }
}

/// Whether a text is meant to be a message log: it has the header, or the events without it.
pub fn is_message_log(text: &str) -> bool {
    let first = text.trim_start().lines().next().unwrap_or_default();
    let has = |field: &str| first.contains(&format!("\"{field}\""));
    (has("format") && has("raft-messages")) || ["ev", "src", "dest"].into_iter().all(has)
}

/// Returns the message that an event sends, delivers or drops.
pub fn message_of(event: &Event) -> Option<usize> {
    match event.kind {
        EventKind::Send(message) | EventKind::Deliver(message) | EventKind::Drop(message) => Some(message),
        _ => None,
    }
}

/// Finds for each message the event that sent it, its deliveries or its loss, and its first answer.
fn routes(history: &History) -> Vec<Route> {
    let mut routes = vec![Route::default(); history.messages.len()];
    for (position, event) in history.events.iter().enumerate() {
        let Some(route) = message_of(event).map(|message| &mut routes[message]) else { continue };
        match event.kind {
            EventKind::Send(_) => route.sent = position,
            EventKind::Deliver(_) => {
                route.deliveries += 1;
                if route.deliveries == 1 {
                    route.end = Some(position);
                }
            }
            _ => route.end = route.end.or(Some(position)),
        }
    }
    for (answer, sent) in history.messages.iter().enumerate() {
        if let Some(request) = sent.reply_to {
            routes[request].answer.get_or_insert(answer);
        }
    }
    routes
}
