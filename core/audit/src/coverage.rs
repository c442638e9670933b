//! Refuses a log in which unread lines, types or names hide all elections or all replication.
//!
//! A report on such a log would find nothing wrong, only because the judge has seen so little. But a log may also lack
//! elections or entries because its program does not have them yet. So a refusal needs both:
//!
//! 1. The judge has read no message of Raft, no request for a vote, or no entry.
//! 2. There is a *suspect*: something unread that can be what is missing. The refusal names it, and says what to do.
//!
//! For example, a log has heartbeats, but no RequestVote. If a request of the unknown type `campaign`, with a term,
//! comes before them, the user is asked what `campaign` means.

use crate::message::{Message, Position};
use crate::read::{BLANK, Decoded, Mapping, ReadError, printable};
use crate::rules::{Gap, Judge};

/// What the judge has read of Raft, and the suspects for the rest.
#[derive(Debug, Default)]
pub(crate) struct Coverage {
    /// Whether the judge has read any message of Raft.
    has_raft: bool,
    /// Whether it has read a request for a vote.
    has_votes: bool,
    /// Whether the recorder says that the log may lack the first election.
    pub(crate) began_earlier: bool,
    /// The first server outside `nodes` in what may be a request of Raft.
    unlisted_server: Option<Suspect>,
    unknown_types: UnknownTypes,
    replication: Replication,
}

/// A name that the judge does not know, and its line. It names a type, a server, or some fields.
#[derive(Debug)]
struct Suspect {
    line: u64,
    name: String,
}

/// The first requests of a type that the judge does not know, from the weakest suspect to the strongest.
#[derive(Debug, Default)]
struct UnknownTypes {
    /// The first of all.
    any: Option<Suspect>,
    /// The first that may be a request of Figure 2.
    like_raft: Option<Suspect>,
    /// The first of those that also seems to bring entries.
    with_entries: Option<Suspect>,
}

/// What the log shows of replication.
#[derive(Debug, Default)]
struct Replication {
    /// Whether the judge has read an entry in an AppendEntries. Then no suspect matters.
    has_entries: bool,
    first_append: Option<FirstAppend>,
    /// The fields of a request that the judge has not read, and that may hold an entry.
    unread_fields: Option<Suspect>,
    /// Whether a request has since referred to an entry that can have travelled only in unread fields.
    needs_unread_fields: bool,
}

/// The first AppendEntries that the judge has read, with or without entries.
#[derive(Clone, Copy, Debug)]
struct FirstAppend {
    line: u64,
    prev_log: Position,
}

impl Coverage {
    /// Notes a message of the type `name`, before the judge gets it.
    pub(crate) fn observe(&mut self, line: u64, name: &str, decoded: &Decoded<'_>, judge: &Judge) {
        self.has_raft |= decoded.message.is_raft();
        self.unknown_types.observe(line, name, decoded);
        // A vague pre-vote may be a real request for a vote.
        self.has_votes |= matches!(decoded.message, Message::RequestVote(_))
            || (matches!(decoded.message, Message::PreVote(_)) && decoded.details.is_vague);
        self.replication.observe(line, decoded);

        // If the recording began with empty logs, each entry that a request refers to has travelled in it.
        let began_empty = self.has_votes && judge.verdicts.first(Gap::LateStart).is_none();
        // In any recording, so has each entry after those with which it began.
        let has_grown = matches!(
            (self.replication.first_append, decoded.message),
            (Some(first), Message::AppendEntries(append))
                if judge.leader_logs.is_entry(first.prev_log) && append.prev_log.index > first.prev_log.index
        );
        if self.replication.unread_fields.is_some()
            && (has_grown || (began_empty && refers_to_entry(decoded.message, judge)))
        {
            self.replication.needs_unread_fields = true;
        }
    }

    /// Notes a request that seems to be one of Raft, although the first line does not list the server `name`.
    pub(crate) fn observe_unlisted(&mut self, line: u64, name: &str) {
        keep_first(&mut self.unlisted_server, line, name);
    }

    /// Returns whether unread fields may hold all entries. A later readable entry ends that.
    pub(crate) fn may_hide_entries(&self) -> bool {
        self.replication.unread_fields.is_some() && !self.replication.has_entries
    }

    /// Names the unread fields of a log that seems to have no entries.
    pub(crate) fn end(&self, judge: &mut Judge) {
        if let Some(fields) = &self.replication.unread_fields
            && !self.replication.has_entries
        {
            judge.verdicts.gap(Gap::PossibleEntry, fields.line, &fields.name);
        }
    }

    /// Refuses a log whose servers exchange only unknown messages.
    pub(crate) fn check_any_raft(&self, mapping: &Mapping) -> Result<(), ReadError> {
        match self.unknown_types.like_raft_or_any() {
            Some(suspect) if !self.has_raft => Err(ask_for_type(suspect, "message of Raft", BLANK, mapping)),
            _ => Ok(()),
        }
    }

    /// Refuses a log without elections or replication, if it has a suspect for them.
    pub(crate) fn check(&self, judge: &Judge, mapping: &Mapping) -> Result<(), ReadError> {
        if let Some(Suspect { line, name }) = &self.unlisted_server
            && (!self.has_votes || self.replication.first_append.is_none())
        {
            let missing = if self.has_votes { "AppendEntries" } else { "RequestVote" };
            let problem = format!(
                "\"{name}\" is not among the \"nodes\" of the first line, and the judge finds no {missing} between \
                 those; give each server the same name in \"nodes\", \"src\" and \"dest\""
            );
            return Err(ReadError::at(*line, problem));
        }
        if !self.began_earlier {
            self.check_first_election(judge, mapping)?;
        }
        self.replication.check(&self.unknown_types, mapping)
    }

    /// Refuses a log that lacks the first election, or in which an unknown type may hide it.
    fn check_first_election(&self, judge: &Judge, mapping: &Mapping) -> Result<(), ReadError> {
        // An election comes before its leader's first message.
        if let Some(append) = self.replication.first_append
            && let Some(suspect) = self.unknown_types.like_raft_or_any()
            && suspect.line < append.line
            && !self.has_votes
        {
            return Err(ask_for_type(suspect, "RequestVote", BLANK, mapping));
        }
        let problem = "the log lacks the first election of empty servers; begin it when the servers start, or \
             write \"began_earlier\":true into its first line";
        judge.verdicts.first(Gap::LateStart).map_or(Ok(()), |(line, _)| Err(ReadError::at(line, problem)))
    }
}

impl UnknownTypes {
    fn observe(&mut self, line: u64, name: &str, decoded: &Decoded<'_>) {
        if !decoded.is_unknown_request {
            return;
        }
        keep_first(&mut self.any, line, name);
        if decoded.resembles_raft {
            keep_first(&mut self.like_raft, line, name);
            if decoded.gaps.iter().any(|(gap, _)| *gap == Gap::HiddenLog) {
                keep_first(&mut self.with_entries, line, name);
            }
        }
    }

    fn like_raft_or_any(&self) -> Option<&Suspect> {
        self.like_raft.as_ref().or(self.any.as_ref())
    }
}

impl Replication {
    fn observe(&mut self, line: u64, decoded: &Decoded<'_>) {
        if let Message::AppendEntries(append) = decoded.message {
            self.first_append.get_or_insert(FirstAppend { line, prev_log: append.prev_log });
            self.has_entries |= append.entries() > 0;
        }
        // A heartbeat may have unread fields too, but a request with an entry has more.
        if decoded.possible_entry.len() > self.unread_fields.as_ref().map_or(0, |fields| fields.name.len()) {
            self.unread_fields = Some(Suspect { line, name: decoded.possible_entry.clone() });
        }
    }

    /// Refuses a log without entries, if an unknown type or unread fields may hide them.
    fn check(&self, types: &UnknownTypes, mapping: &Mapping) -> Result<(), ReadError> {
        if self.has_entries {
            return Ok(());
        }
        if let Some(suspect) = &types.with_entries {
            return Err(ask_for_type(suspect, "entries", "append_entries", mapping));
        }
        if let Some(suspect) = types.like_raft.as_ref().filter(|_| self.first_append.is_none()) {
            return Err(ask_for_type(suspect, "AppendEntries", BLANK, mapping));
        }
        match &self.unread_fields {
            Some(suspect) if self.needs_unread_fields => Err(ask_for_entries(suspect)),
            _ => Ok(()),
        }
    }
}

/// Makes this name the suspect, unless there is one already.
fn keep_first(first: &mut Option<Suspect>, line: u64, name: &str) {
    first.get_or_insert_with(|| Suspect { line, name: printable(name) });
}

/// Returns whether a request shows that its sender has an entry.
fn refers_to_entry(message: Message, judge: &Judge) -> bool {
    let logs = &judge.leader_logs;
    match message {
        Message::RequestVote(vote) => logs.is_entry(vote.last_log),
        Message::AppendEntries(append) => {
            logs.is_entry(append.prev_log) || append.leader_commit > logs.origin().max(0)
        }
        _ => false,
    }
}

fn ask_for_entries(Suspect { line, name }: &Suspect) -> ReadError {
    let problem = format!(
        "the servers have entries, but the judge finds none in any message, and has not read \"{name}\" here; \
         log the entries of an AppendEntries as a list \"entries\" of objects with \"term\" and \"command\", \
         or list a field that holds no entry under \"ignore\" in a mapping file"
    );
    ReadError::at(*line, problem)
}

/// Asks what a type means, and proposes `kind`.
fn ask_for_type(Suspect { line, name }: &Suspect, missing: &str, kind: &str, mapping: &Mapping) -> ReadError {
    let reason = format!("cannot read this message, and the judge finds no {missing} in the log");
    if name.is_empty() {
        return ReadError::at(
            *line,
            format!("{reason}; give each request a \"type\", such as \"AppendEntries\""),
        );
    }
    let problem = format!(
        "{reason}. Say in a mapping file whether \"{name}\" means request_vote, pre_vote, append_entries, \
         install_snapshot or other: {}",
        mapping.to_json(Some((name, kind)))
    );
    ReadError { line: *line, problem, needs_mapping: true }
}
