//! A sentence about an event, whose details can be left out.

use crate::tr;

/// Neither part has a full stop, because the language chooses the punctuation.
pub(super) struct Sentence {
    /// What happened.
    pub(super) brief: String,
    /// The values behind it.
    details: Option<String>,
}

impl Sentence {
    pub(super) fn whole(self) -> String {
        let event = self.brief;
        match self.details {
            // Translators: For example, "node-1 starts no election" and "it has no vote". Both lack a full stop.
            Some(details) => tr!("{event}: {details}."),
            None => tr!("{event}."),
        }
    }
}

pub(super) fn plain(brief: String) -> Sentence {
    Sentence { brief, details: None }
}

pub(super) fn detailed(brief: String, details: impl Into<String>) -> Sentence {
    Sentence { brief, details: Some(details.into()) }
}
