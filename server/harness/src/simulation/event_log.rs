//! Everything that happens in a simulated cluster, as a hash: two runs with the same one were the same.

use std::fmt::Arguments;
use std::hash::{DefaultHasher, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

/// What has happened. Clones are the same log.
#[derive(Clone, Debug, Default)]
pub struct EventLog(Arc<Mutex<Told>>);

#[derive(Debug, Default)]
struct Told {
    hasher: DefaultHasher,
    events: u64,
    /// The events in words, if somebody wants to read them.
    lines: Option<Vec<String>>,
}

impl EventLog {
    /// Creates a log that keeps its events in words, too.
    pub fn in_words() -> EventLog {
        EventLog(Arc::new(Mutex::new(Told { lines: Some(Vec::new()), ..Told::default() })))
    }

    /// Adds an event on a machine. `what` and `numbers` go into the hash, and `words` are for readers.
    pub fn tell(&self, at_ms: u64, place: u64, what: &str, numbers: [u64; 3], words: Arguments<'_>) {
        let mut told = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        told.events += 1;
        told.hasher.write(what.as_bytes());
        for number in [at_ms, place].into_iter().chain(numbers) {
            told.hasher.write_u64(number);
        }
        if let Some(lines) = &mut told.lines {
            lines.push(format!("{at_ms} ms: {words}"));
        }
    }

    /// Adds words for readers about something that follows from the events.
    pub fn remark(&self, at_ms: u64, words: Arguments<'_>) {
        if let Some(lines) = &mut self.0.lock().unwrap_or_else(PoisonError::into_inner).lines {
            lines.push(format!("{at_ms} ms: {words}"));
        }
    }

    /// The hash of all events so far, and their number.
    pub fn hash(&self) -> (u64, u64) {
        let told = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        (told.hasher.finish(), told.events)
    }

    /// Takes the events in words.
    pub fn take_lines(&self) -> Vec<String> {
        let mut told = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        told.lines.as_mut().map(std::mem::take).unwrap_or_default()
    }
}
