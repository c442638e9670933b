//! A sentence about an event, whose details can be left out.

use super::sentences;
use crate::tr;

pub(super) struct Sentence {
    /// What happened. It has no full stop, because the language chooses the punctuation.
    pub(super) brief: String,
    /// The values behind it, in whole sentences. It may be empty.
    pub(super) details: String,
}

impl Sentence {
    pub(super) fn whole(self) -> String {
        sentences([tr!("{event}.", event = self.brief), self.details])
    }
}

pub(super) fn plain(brief: String) -> Sentence {
    detailed(brief, String::new())
}

pub(super) fn detailed(brief: String, details: String) -> Sentence {
    Sentence { brief, details }
}

/// Joins what happened to its reason, which is a clause.
pub(super) fn because(event: String, reason: &str) -> Sentence {
    // Translators: For example, "node-1 starts no election" and "it lost its disk". Both lack a full stop.
    plain(tr!("{event}, because {reason}"))
}
