//! The few words that a message carries on the stage, and an entry in the logs of Play and Learn.

use mini_raft_course::experiments::CLIENTS;
use mini_raft_course::parts::{Part, Parts};
use mini_raft_protocol::{AppendOutcome, Body, Entry, Payload};
use mini_raft_sim::cluster::event::ClientAnswer;
use mini_raft_sim::cluster::{Endpoint, NetworkPayload, World};
use mini_raft_sim::kv::{KvCommand, Op, Outcome};

use super::Names;
use crate::analysis::data::{command, has_only_term};
use crate::graphics::text_width::fitted;
use crate::i18n::Phrase;
use crate::{phrase, t, tr, trn};

/// Maximum number of characters of an operation or a value.
const LETTERS_MAX: usize = 18;
/// Maximum width of a value that stands alone on a message, in multiples of the font's size.
const VALUE_WIDTH_MAX: f64 = 6.0;

/// Returns what a message says, for somebody who has not read the paper: `vote for me?`, `city = Oslo`, `got it`.
pub fn plain_words(world: &World, names: &Names, payload: &NetworkPayload) -> String {
    let body = match payload {
        NetworkPayload::Peer(message) => &message.body,
        NetworkPayload::Request { request, op, .. } => return names.request(*request, shorten(op_words(op))),
        NetworkPayload::Reply { request, answer, .. } => {
            return names.request(*request, answer_words(answer, names));
        }
    };
    // Translators: these words fly on a message between two servers. Keep them as short as you can.
    let words = match body {
        Body::RequestVote(request) if names.has_last_entries && request.last_log.term.0 > 0 => {
            return tr!("vote? my last: t{term}", term = request.last_log.term);
        }
        Body::RequestVote(_) => t!("vote for me?"),
        Body::PreVote(_) => t!("would you vote?"),
        Body::RequestVoteReply(reply) if reply.vote_granted => super::vote::GRANTED.get(),
        Body::PreVoteReply(reply) if reply.vote_granted => t!("I would"),
        Body::RequestVoteReply(_) | Body::PreVoteReply(_) => super::vote::REFUSED.get(),
        Body::AppendEntries(append) => return entries_words(world, names, &append.entries),
        Body::AppendEntriesReply(reply) if matches!(reply.outcome, AppendOutcome::Failure { .. }) => {
            t!("refused")
        }
        Body::InstallSnapshotReply(reply) if reply.match_index.0 == 0 && reply.next_offset == 0 => {
            t!("refused")
        }
        Body::AppendEntriesReply(_) | Body::InstallSnapshotReply(_) => t!("got it"),
        Body::InstallSnapshot(_) => t!("snapshot"),
        Body::TimeoutNow => t!("take over"),
        Body::ReadIndex(_) => t!("may I read?"),
        Body::ReadIndexReply(reply) if reply.read_index.is_some() => t!("you may"),
        Body::ReadIndexReply(_) => t!("not leader"),
    };
    words.to_owned()
}

/// Returns the value that a message writes, if it carries exactly one write. The eye can follow this one word from the
/// client through the logs into the data.
pub(crate) fn written_value(world: &World, names: &Names, payload: &NetworkPayload) -> Option<String> {
    let (request, op) = match payload {
        NetworkPayload::Request { request, op, .. } => (*request, op.clone()),
        NetworkPayload::Peer(message) => {
            let Body::AppendEntries(append) = &message.body else { return None };
            let [entry] = &*append.entries else { return None };
            if has_only_term(world, entry.id()) {
                return None;
            }
            let command = command(entry)?;
            (command.request, command.op)
        }
        NetworkPayload::Reply { .. } => return None,
    };
    value_alone(names, request, &op)
}

/// Returns the value of a Set, unless it is blank. Any other operation would be misread without its whole words.
pub(crate) fn value_alone(names: &Names, request: u64, op: &Op) -> Option<String> {
    let Op::Set { value, .. } = op else { return None };
    (!value.trim().is_empty()).then(|| names.request(request, fitted(value, VALUE_WIDTH_MAX)))
}

/// Returns what an entry changes: `city = Oslo`. A no-op changes nothing, and has no words.
pub fn entry_words(payload: &Payload) -> String {
    match payload {
        Payload::Noop => String::new(),
        // Translators: an entry of a log that names both the old and the new members.
        Payload::Configuration(members) if members.is_joint() => tr!("old + new"),
        // Such an entry precedes "old + new", so "new members" would suggest that the change is over.
        Payload::Configuration(members) if !members.learners().is_empty() => {
            let count = members.learners().len();
            trn!("1 learner", "{count} learners", count)
        }
        Payload::Configuration(_) => tr!("new members"),
        Payload::Command(bytes) if super::are_addresses(bytes) => tr!("the addresses"),
        Payload::Command(bytes) => {
            KvCommand::decode(bytes).map_or(tr!("a change"), |command| op_words(&command.op))
        }
    }
}

/// The same with the number of its request, if it has one: `#7 city = Oslo`.
pub(crate) fn numbered_entry_words(payload: &Payload) -> String {
    let command = KvCommand::of_payload(payload);
    command.map_or_else(|| entry_words(payload), |command| numbered(command.request, &op_words(&command.op)))
}

/// The same without the key of a write: `#7 Oslo`.
pub(crate) fn numbered_value_words(payload: &Payload) -> String {
    match KvCommand::of_payload(payload) {
        Some(KvCommand { request, op: Op::Set { value, .. }, .. }) => numbered(request, &value),
        _ => numbered_entry_words(payload),
    }
}

/// Only the number of a request: `#7`.
pub(crate) fn request_number_words(payload: &Payload) -> String {
    let command = KvCommand::of_payload(payload);
    command.map_or_else(|| entry_words(payload), |command| format!("#{}", command.request))
}

pub(crate) fn numbered(request: u64, words: &str) -> String {
    format!("#{request} {words}")
}

/// Returns the word for a committed entry. The first lesson, which has no terms yet, says "final".
pub fn committed_word(parts: Parts) -> &'static str {
    // Translators: what an entry is. The first lesson says "final" in place of "committed".
    if parts.has(Part::Terms) { t!("committed") } else { t!("final") }
}

/// The label of a message whose only entry is a no-op.
pub(super) const NOOP_WORDS: Phrase = phrase!("I am the leader");

/// Names the first change among these entries, and counts the others. A no-op changes nothing.
fn entries_words(world: &World, names: &Names, entries: &[Entry]) -> String {
    if entries.len() > 1 && entries.iter().all(|entry| entry.payload == Payload::Noop) {
        return trn!("1 entry", "{count} entries", entries.len(), count = entries.len());
    }
    let mut changes = entries.iter().filter(|entry| entry.payload != Payload::Noop);
    let first = match changes.next() {
        None => NOOP_WORDS.to_string(),
        Some(entry) if has_only_term(world, entry.id()) => tr!("entry {index}", index = entry.index),
        Some(entry) => shorten(names.entry_words()(&entry.payload)),
    };
    match changes.count() {
        0 => first,
        count => trn!("{change}, 1 more", "{change}, {count} more", count, change = first),
    }
}

/// Returns what a request asks for: `city = Oslo`.
pub fn op_words(op: &Op) -> String {
    match op {
        Op::Get { key } => format!("{key}?"),
        Op::Set { key, value } => format!("{key} = {value}"),
        Op::Delete { key } => tr!("delete {key}"),
        Op::Cas { key, value, .. } => tr!("{key} = {value} if …"),
        Op::Append { key, value } => format!("{key} += {value}"),
    }
}

fn answer_words(answer: &ClientAnswer, names: &Names) -> String {
    match answer {
        ClientAnswer::Done { outcome, .. } => match outcome {
            Outcome::Value(Some(value)) => shorten(format!("= {value}")),
            Outcome::Value(None) => tr!("= nothing"),
            Outcome::Stale => tr!("request" => "done"),
            other => outcome_words(other).to_owned(),
        },
        ClientAnswer::NotLeader { leader: Some(leader) } => {
            tr!("ask {leader}", leader = names.node(leader.0))
        }
        ClientAnswer::NotLeader { leader: None } => tr!("no leader"),
        ClientAnswer::Unknown => tr!("unknown"),
    }
}

/// Returns how a request has ended, without the value that it has read.
pub(crate) fn outcome_words(outcome: &Outcome) -> &'static str {
    match outcome {
        Outcome::Done | Outcome::Swapped(true) | Outcome::Value(_) => t!("request" => "done"),
        Outcome::Swapped(false) => t!("not swapped"),
        Outcome::Stale => t!("stale"),
        Outcome::Malformed => t!("malformed"),
        Outcome::Expired(_) => t!("session expired"),
        Outcome::TooLong => t!("too long"),
    }
}

/// Returns the name of the client with this id.
pub(crate) fn client(id: &str) -> &str {
    if CLIENTS.contains(&id) { t!("name of the user's client" => "you") } else { id }
}

/// Returns the finding of a check, in which each of the user's clients is called "you". A finding is always in English.
pub(crate) fn finding(detail: &str) -> String {
    // Keys and values are quoted, and come after the client. They stay as the user wrote them.
    let (words, quoted) = detail.split_at(detail.find('"').unwrap_or(detail.len()));
    // The checks cannot change their words, which are part of a trace's hash. But that leader may be down by now, and the
    // first time may have been at another server.
    let words = words
        .replace(" leads term ", " won term ")
        .replace(" a second time, as entry ", ", which the cluster had applied before, as entry ");
    let mut finding = String::new();
    for word in words.split_inclusive(' ') {
        let name = word.trim_end_matches([' ', ',']);
        if CLIENTS.contains(&name) {
            finding += if finding.is_empty() { "You" } else { "you" };
            finding += &word[name.len()..];
        } else {
            finding += word;
        }
    }
    finding + quoted
}

/// Returns the name of a sender or a receiver, for a sentence.
pub(crate) fn endpoint(endpoint: &Endpoint) -> String {
    match endpoint {
        Endpoint::Node(id) => id.to_string(),
        Endpoint::Client(id) => client(&id.0).to_owned(),
    }
}

/// Returns the words on a snapshot of all entries up to this one.
pub fn snapshot_words(last: u64) -> String {
    tr!("snapshot 1–{last}")
}

/// Makes a sentence of words that can stand alone.
pub(crate) fn full_stop(words: &str) -> String {
    tr!("{words}.")
}

fn shorten(words: String) -> String {
    if words.chars().count() <= LETTERS_MAX {
        return words;
    }
    words.chars().take(LETTERS_MAX - 1).chain(['…']).collect()
}
