//! Everything that happens in a simulation test, as a hash: two runs with the same one were the same.

use std::fmt::Arguments;
use std::hash::{DefaultHasher, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

/// The events of a run. Clones share one log.
#[derive(Clone, Debug, Default)]
pub struct EventLog(Arc<Mutex<LogState>>);

#[derive(Debug, Default)]
struct LogState {
    hasher: DefaultHasher,
    events: u64,
    /// The events in words, if somebody wants to read them.
    lines: Option<Vec<String>>,
}

impl EventLog {
    /// Creates a log that keeps its events in words, too.
    pub fn in_words() -> EventLog {
        EventLog(Arc::new(Mutex::new(LogState { lines: Some(Vec::new()), ..LogState::default() })))
    }

    /// Adds an event on a machine. `what` and `numbers` go into the hash, and `words` are for readers.
    pub fn record(&self, at_ms: u64, machine: u64, what: &str, numbers: [u64; 3], words: Arguments<'_>) {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        state.events += 1;
        state.hasher.write(what.as_bytes());
        for number in [at_ms, machine].into_iter().chain(numbers) {
            state.hasher.write_u64(number);
        }
        if let Some(lines) = &mut state.lines {
            lines.push(format!("{at_ms} ms: {words}"));
        }
    }

    /// Adds an event of which only the time and the name go into the hash, such as a fault or an operator's job.
    pub(super) fn record_named(&self, at_ms: u64, name: &str, words: Arguments<'_>) {
        self.record(at_ms, 0, name, [0; 3], words);
    }

    /// Adds words for readers about something that follows from the events.
    pub fn remark(&self, at_ms: u64, words: Arguments<'_>) {
        if let Some(lines) = &mut self.0.lock().unwrap_or_else(PoisonError::into_inner).lines {
            lines.push(format!("{at_ms} ms: {words}"));
        }
    }

    /// The hash of all events so far, and their number.
    pub fn hash(&self) -> (u64, u64) {
        let state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        (state.hasher.finish(), state.events)
    }

    /// Takes the events in words.
    pub fn take_lines(&self) -> Vec<String> {
        let mut state = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        state.lines.as_mut().map(std::mem::take).unwrap_or_default()
    }
}
