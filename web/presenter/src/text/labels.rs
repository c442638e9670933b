//! The few words that a message carries on the stage, and an entry in the logs of Play and Learn.

use mini_raft_core::kv::{KvCommand, Op, Outcome};
use mini_raft_core::raft::{AppendOutcome, Body, Entry, Payload};
use mini_raft_core::sim::event::ClientAnswer;
use mini_raft_core::sim::{NetworkPayload, World};
use mini_raft_course::parts::{Part, Parts};

use crate::model::Names;
use crate::model::log::has_only_term;

/// Maximum number of characters of an operation or a value.
const LETTERS_MAX: usize = 18;

/// Returns what a message says, for somebody who has not read the paper: `vote for me?`, `city = Oslo`, `got it`.
pub fn plain_words(world: &World, names: &Names, payload: &NetworkPayload) -> String {
    let body = match payload {
        NetworkPayload::Peer(message) => &message.body,
        NetworkPayload::Request { request, op, .. } => return names.request(*request, shorten(op_words(op))),
        NetworkPayload::Reply { request, answer, .. } => {
            return names.request(*request, answer_words(answer, names));
        }
    };
    let words = match body {
        Body::RequestVote(_) => "vote for me?",
        Body::PreVote(_) => "would you vote?",
        Body::RequestVoteReply(reply) if reply.vote_granted => super::vote::GRANTED.get(),
        Body::PreVoteReply(reply) if reply.vote_granted => "I would",
        Body::RequestVoteReply(_) | Body::PreVoteReply(_) => super::vote::REFUSED.get(),
        Body::AppendEntries(append) => return entries_words(world, names, &append.entries),
        Body::AppendEntriesReply(reply) if matches!(reply.outcome, AppendOutcome::Failure { .. }) => {
            "refused"
        }
        Body::AppendEntriesReply(_) | Body::InstallSnapshotReply(_) => "got it",
        Body::InstallSnapshot(_) => "snapshot",
        Body::TimeoutNow => "take over",
        Body::ReadIndex(_) => "may I read?",
        Body::ReadIndexReply(reply) if reply.read_index.is_some() => "you may",
        Body::ReadIndexReply(_) => "not leader",
    };
    words.to_owned()
}

/// Returns what a message says in the words of the paper: `RequestVote`, `AppendEntries (2)`, `success`.
pub fn paper_words(world: &World, names: &Names, payload: &NetworkPayload) -> String {
    let NetworkPayload::Peer(message) = payload else { return plain_words(world, names, payload) };
    match &message.body {
        Body::AppendEntries(append) => format!("AppendEntries ({})", append.entries.len()),
        Body::AppendEntriesReply(reply) => match reply.outcome {
            AppendOutcome::Success { .. } => "success".to_owned(),
            AppendOutcome::Failure { .. } => "failure".to_owned(),
        },
        Body::InstallSnapshotReply(_) => "success".to_owned(),
        Body::ReadIndexReply(reply) => {
            reply.read_index.map_or("not leader".to_owned(), |index| format!("read at {index}"))
        }
        _ => super::message_name(payload),
    }
}

/// Returns what an entry changes: `city = Oslo`. A no-op changes nothing, and has no words.
pub fn entry_words(payload: &Payload) -> String {
    match payload {
        Payload::Noop => String::new(),
        Payload::Configuration(members) if members.is_joint() => "old + new".to_owned(),
        Payload::Configuration(_) => "new members".to_owned(),
        Payload::Command(bytes) if super::are_addresses(bytes) => "the addresses".to_owned(),
        Payload::Command(bytes) => {
            KvCommand::decode(bytes).map_or("a change".to_owned(), |command| op_words(&command.op))
        }
    }
}

/// The same with the number of its request, if it has one: `#7 city = Oslo`.
pub(crate) fn numbered_entry_words(payload: &Payload) -> String {
    let command = if let Payload::Command(bytes) = payload { KvCommand::decode(bytes).ok() } else { None };
    command.map_or_else(|| entry_words(payload), |command| numbered(command.request, &op_words(&command.op)))
}

pub(crate) fn numbered(request: u64, words: &str) -> String {
    format!("#{request} {words}")
}

/// Returns the word for a committed entry. The first lesson, which has no terms yet, says "final".
pub fn committed_word(parts: Parts) -> &'static str {
    if parts.has(Part::Terms) { "committed" } else { "final" }
}

/// The label of a message whose only entry is a no-op.
pub(super) const NOOP_WORDS: &str = "I am the leader";

/// Names the first change among these entries, and counts the others. A no-op changes nothing.
fn entries_words(world: &World, names: &Names, entries: &[Entry]) -> String {
    if entries.len() > 1 && entries.iter().all(|entry| entry.payload == Payload::Noop) {
        return format!("{} entries", entries.len());
    }
    let mut changes = entries.iter().filter(|entry| entry.payload != Payload::Noop);
    let first =
        changes.next().map_or(NOOP_WORDS.to_owned(), |entry| match has_only_term(world, entry.id()) {
            true => format!("entry {}", entry.index),
            false => shorten(names.entry_words()(&entry.payload)),
        });
    match changes.count() {
        0 => first,
        more => format!("{first}, {more} more"),
    }
}

/// Returns what a request asks for: `city = Oslo`.
pub fn op_words(op: &Op) -> String {
    match op {
        Op::Get { key } => format!("{key}?"),
        Op::Set { key, value } => format!("{key} = {value}"),
        Op::Delete { key } => format!("delete {key}"),
        Op::Cas { key, value, .. } => format!("{key} = {value} if …"),
        Op::Append { key, value } => format!("{key} += {value}"),
    }
}

fn answer_words(answer: &ClientAnswer, names: &Names) -> String {
    match answer {
        ClientAnswer::Done { outcome, .. } => match outcome {
            Outcome::Value(Some(value)) => shorten(format!("= {value}")),
            Outcome::Value(None) => "= nothing".to_owned(),
            Outcome::Swapped(false) => "not swapped".to_owned(),
            Outcome::Malformed => "malformed".to_owned(),
            Outcome::Expired(_) => "session expired".to_owned(),
            Outcome::TooLong => "too long".to_owned(),
            Outcome::Done | Outcome::Swapped(true) | Outcome::Stale => "done".to_owned(),
        },
        ClientAnswer::NotLeader { leader: Some(leader) } => format!("ask {}", names.node(leader.0)),
        ClientAnswer::NotLeader { leader: None } => "no leader".to_owned(),
        ClientAnswer::Unknown => "unknown".to_owned(),
    }
}

fn shorten(words: String) -> String {
    if words.chars().count() <= LETTERS_MAX {
        return words;
    }
    words.chars().take(LETTERS_MAX - 1).chain(['…']).collect()
}
