//! Reads a message log: bytes become `lines`, a line becomes `json` and then a `record`, and `decode` finds the fields of
//! Figure 2 in a message by their `names`, or by a `mapping`. `guesses` reads answers in other words, and
//! `proposal` drafts the mapping for a log that needs one. `amounts` and `markers` learn what `unread` fields may mean.

mod amounts;
mod decode;
mod guesses;
mod json;
mod lines;
mod mapping;
mod markers;
mod names;
mod operation;
mod proposal;
mod record;
mod seen;
mod unread;

pub(crate) use decode::{Asked, Decoded, Details, Entry, Link, decode};
pub(crate) use guesses::Guesses;
pub(crate) use json::Json;
pub(crate) use lines::Lines;
pub(crate) use mapping::BLANK;
pub use mapping::Mapping;
pub use operation::DEFINITE_ERRORS;
pub(crate) use operation::{
    Answer, NO_SUCH_KEY, Operation, PRECONDITION_FAILED, RESULT_UNKNOWN, TEMPORARILY_UNAVAILABLE,
};
pub(crate) use record::{Header, Record, SendRecord};
pub(crate) use seen::SeenFields;

use mini_raft_sim::text::steers;

const SHOWN_CHARS_MAX: usize = 60;

/// Why a log cannot be read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct ReadError {
    /// The line, from 1.
    pub line: u64,
    /// What is wrong, and how to fix it.
    pub problem: String,
    /// Whether a [`Mapping`] can fix it. The problem then shows what to write.
    pub needs_mapping: bool,
}

impl ReadError {
    pub(crate) fn at(line: u64, problem: impl Into<String>) -> ReadError {
        ReadError { line, problem: problem.into(), needs_mapping: false }
    }
}

/// Returns a text from the log as a report may show it: short, and without characters that control a terminal.
pub(crate) fn printable(text: &str) -> String {
    printable_up_to(SHOWN_CHARS_MAX, text)
}

/// Like [`printable`], but cuts the text after `chars_max` characters.
pub(crate) fn printable_up_to(chars_max: usize, text: &str) -> String {
    let mut chars = text.chars().map(|char| if steers(char) { char::REPLACEMENT_CHARACTER } else { char });
    let mut short: String = chars.by_ref().take(chars_max).collect();
    if chars.next().is_some() {
        short.push('…');
    }
    short
}
