//! A sentence about an event, whose details can be left out.

pub(super) struct Sentence {
    /// What happened, without a full stop.
    pub(super) brief: String,
    /// The values behind it. They follow a colon, and bring their own full stop.
    details: Option<String>,
}

impl Sentence {
    pub(super) fn whole(self) -> String {
        match self.details {
            Some(details) => format!("{}: {details}", self.brief),
            None => self.brief + ".",
        }
    }
}

pub(super) fn plain(brief: String) -> Sentence {
    Sentence { brief, details: None }
}

pub(super) fn detailed(brief: String, details: impl Into<String>) -> Sentence {
    Sentence { brief, details: Some(details.into()) }
}
