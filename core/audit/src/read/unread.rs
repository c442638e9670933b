//! A field of a message that has no known meaning, and what its name and value suggest.

use super::guesses::may_name_verdict;
use super::json::Json;
use super::names::{self, mentions, plain};

/// Words in the names of fields that may hold an index.
pub(super) const INDEX_WORDS: &[&str] = &["index", "idx", "len", "match", "next", "ack", "last"];

/// Words with which a follower refuses a request for another reason than its term or its log.
const EXCUSE_WORDS: &[&str] = &["busy", "installing", "stale", "outdated", "duplicate"];

pub(super) struct Unread<'a> {
    pub(super) name: &'a str,
    /// The letters and digits of the name, in lower case.
    pub(super) plain: String,
    pub(super) value: &'a Json<'a>,
}

impl Unread<'_> {
    /// Returns whether the field is something else than the type, a server, an index or a term.
    pub(super) fn may_be_enum(&self) -> bool {
        let name = &*self.plain;
        !(name == "type" || names::is_of_server(name) || mentions(name, INDEX_WORDS) || name.contains("term"))
    }

    /// Returns whether the field can hold an index, a term or entries.
    pub(super) fn may_describe_log(&self) -> bool {
        match self.value {
            Json::Integer(_) | Json::Float(_) => !names::is_of_server(&self.plain),
            Json::List(items) => !items.is_empty(),
            Json::Object(_) => true,
            Json::Null | Json::Bool(_) | Json::Text(_) => false,
        }
    }

    /// Returns whether the field can be the yes or no of an answer.
    pub(super) fn may_be_verdict(&self) -> bool {
        let is_flag = self.value.flag().is_some() && !self.plain.contains("heartbeat");
        is_flag || may_name_verdict(&self.plain)
    }

    /// Returns whether the field can tell a pre-vote from a vote, as `DryRun: true` or `Phase: 1` would.
    pub(super) fn may_mark_pre_vote(&self, message_type: &str) -> bool {
        if self.plain == "type" {
            return self.value.text() != Some(message_type);
        }
        // These mark a transfer of leadership, whose votes are real.
        if mentions(&self.plain, &["transfer", "force", "disrupt"]) {
            return false;
        }
        self.value.flag().is_some()
            || self.value.text().is_some_and(|text| plain(text).starts_with("pre"))
            || mentions(&self.plain, &["pre", "type", "kind", "phase", "mode", "stage", "dry", "trial"])
    }

    pub(super) fn marks_heartbeat(&self) -> bool {
        self.plain.contains("heartbeat") && self.value.flag() == Some(true)
    }

    /// Returns whether the field weakens the answer to an AppendEntries, so that it says nothing sure about the log.
    ///
    /// Examples are `Conflict: true` or `Matched: false` beside a success, and `Busy: true` beside a refusal.
    pub(super) fn weakens_answer(&self, success: bool) -> bool {
        match (success, self.value) {
            (true, Json::Bool(true)) => true,
            (true, Json::Bool(false)) => {
                mentions(&self.plain, &["match", "consistent", "ok", "accept"])
                    && !mentions(&self.plain, &["mis", "inconsistent", "no", "un"])
            }
            (false, Json::Bool(true)) => mentions(&self.plain, EXCUSE_WORDS),
            (false, Json::Text(text)) => mentions(&plain(text), EXCUSE_WORDS),
            _ => false,
        }
    }

    pub(super) fn names_log_end(&self) -> bool {
        matches!(&*self.plain, "index" | "ack" | "ackindex" | "lastindex" | "lastlogindex")
            || mentions(&self.plain, &["nextindex", "nextidx"])
    }

    pub(super) fn may_bring_log(&self) -> bool {
        let is_data = self.value.number().is_none() && mentions(&self.plain, &["entries", "log", "data"]);
        let is_snapshot = mentions(&self.plain, &["snapshot", "include"]);
        !self.value.is_blank() && (is_data || is_snapshot || contains_term(self.value))
    }
}

/// Returns whether a field at any depth is named like a term.
fn contains_term(value: &Json<'_>) -> bool {
    match value {
        Json::List(items) => items.iter().any(contains_term),
        _ => value.fields().iter().any(|(name, value)| plain(name).contains("term") || contains_term(value)),
    }
}
