//! The sentences of a chain of causes.

use crate::history::causes::RootCause;

/// Describes the origin of a chain of causes.
pub(super) fn root(root: RootCause) -> &'static str {
    match root {
        RootCause::Timer => "It began when a timer ran out.",
        RootCause::Client => "It began with a client's request.",
        RootCause::Person => "No server began this. You or the scenario did.",
        RootCause::Silence => "Answers were late or lost. The page knows of no crash or cut behind that.",
        RootCause::Unreported => "How it began is unknown, because the servers did not report its cause.",
        RootCause::Forgotten => "What came before is too long ago to be shown from here.",
    }
}
