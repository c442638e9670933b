//! The picture of a log entry. Every panel draws entries from this model, so a mark means the same everywhere.

use std::sync::Arc;

use super::change::Change;
use super::term_colour::hue;

/// What the border and the fill of an entry say.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Mark {
    /// Pale: nothing is said about its commit, as in a message or in the choices of a question.
    #[default]
    Plain,
    /// Dashed: the server knows of no commit.
    Open,
    /// Filled: the server knows that it is committed.
    Committed,
    /// Struck out: it gives way to the log of a leader.
    Removed,
    /// Without a border: no message has brought it. It is only named or inferred.
    Implied,
}

impl Mark {
    /// The name in `data-look`.
    pub fn name(self) -> &'static str {
        match self {
            Mark::Plain => "plain",
            Mark::Open => "open",
            Mark::Committed => "committed",
            Mark::Removed => "removed",
            Mark::Implied => "implied",
        }
    }
}

/// An attribute of an element. One without a value is left out.
pub type Attribute = (&'static str, Option<String>);

/// An entry as it is drawn.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EntryView {
    /// Its term, which gives it its colour; 0 if that is unknown.
    pub term: u64,
    /// Its content. Without one, the entry shows only its term.
    pub label: Arc<str>,
    /// Whether it is a no-op. Scripts and screen readers get its label, but it shows a crown.
    pub is_noop: bool,
    /// Its border and fill.
    pub mark: Mark,
    /// Dotted, with the tag "RAM" where that matters: it is not on the server's disk yet.
    pub is_unsynced: bool,
    /// The tag "skipped": it brings nothing new, like a repeated request.
    pub is_skipped: bool,
    /// A bar if it can no longer be lost, hatching if it can; `None` if nobody asks.
    pub is_safe: Option<bool>,
    /// A red ring: it contradicts a rule or another entry.
    pub is_wrong: bool,
    /// A dark ring: a lesson names it, or voters compare it because it is the last one of its log.
    pub is_decisive: bool,
    /// A ring in its colour: the server has just applied it. The value that it has changed gets the same.
    pub is_just_applied: bool,
    /// Whether its label is drawn as [`key_and_value`], which may take two lines.
    pub is_split: bool,
    /// Whether the key of that label is only for scripts.
    pub is_value_only: bool,
    /// The motion with which it has come to this look and place.
    pub change: Option<Change>,
    /// Further attributes, for screen readers and scripts. An element keeps their names and their order.
    pub hooks: Vec<Attribute>,
}

impl EntryView {
    /// An entry that shows only its term.
    pub fn new(term: u64, mark: Mark) -> EntryView {
        EntryView { term, mark, ..EntryView::default() }
    }

    /// The number of the term. The style sheet puts a `t` before it.
    pub fn term_text(&self) -> String {
        match self.term {
            0 if self.label.is_empty() => "?".to_owned(),
            0 => String::new(),
            term => term.to_string(),
        }
    }

    /// Returns the attributes of the entry's element. A flag is an empty attribute if it is set, and absent otherwise.
    pub fn attributes(&self) -> Vec<Attribute> {
        let mut attributes = vec![
            ("data-hue", hue(self.term).map(|hue| hue.to_string())),
            ("data-look", Some(self.mark.name().to_owned())),
            ("data-noop", self.is_noop.then(String::new)),
            ("data-empty", (!self.is_noop && self.label.is_empty()).then(String::new)),
            ("data-value-only", self.is_value_only.then(String::new)),
            ("data-unsynced", self.is_unsynced.then(String::new)),
            ("data-skipped", self.is_skipped.then(String::new)),
            ("data-safe", self.is_safe.map(|is_safe| if is_safe { "yes" } else { "no" }.to_owned())),
            ("class", Some(self.class().to_owned())),
            ("data-wrong", self.is_wrong.then(String::new)),
        ];
        attributes.extend_from_slice(&self.hooks);
        attributes
    }

    fn class(&self) -> &'static str {
        if self.is_decisive {
            "entry decisive"
        } else if self.is_just_applied {
            "entry just-applied"
        } else {
            "entry"
        }
    }
}

/// Splits a label before its value, or else after its first word: `name = ` and `Alice`. A single word is a value.
pub fn key_and_value(label: &str) -> (&str, &str) {
    let at = [" = ", " += ", " "].into_iter().find_map(|sign| Some(label.find(sign)? + sign.len()));
    label.split_at(at.unwrap_or(0))
}
