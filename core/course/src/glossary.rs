//! The terms that a reader of the page meets, each with one sentence that explains it.
//!
//! The page explains a term wherever [`mentions`] finds it, and a lesson introduces it by its id.

use std::ops::Range;

use crate::words::{is_east_asian, is_part_of_word};

/// A term and its explanation.
#[derive(Debug, PartialEq, Eq)]
pub struct Definition {
    /// The name by which lessons and panels refer to the term, in kebab-case.
    pub id: &'static str,
    /// The forms in which a text has the term, the usual one first. Upper and lower case do not matter.
    pub spellings: &'static [&'static str],
    /// One sentence that explains the term. It uses only terms that come before this one in [`GLOSSARY`].
    pub meaning: &'static str,
}

/// A place where a text uses a term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mention {
    /// The bytes of the text.
    pub range: Range<usize>,
    /// The term.
    pub definition: &'static Definition,
}

/// Returns the term with this id.
pub fn definition(id: &str) -> Option<&'static Definition> {
    GLOSSARY.iter().find(|definition| definition.id == id)
}

/// Returns each use of a term in an English text, in order.
///
/// Only whole words count, and the longest spelling wins: "split vote" is not also a "vote".
pub fn mentions(text: &str) -> Vec<Mention> {
    mentions_with(text, &[])
}

/// Like [`mentions`], with the further spellings of another language.
pub fn mentions_with(text: &str, further: &[(&str, &'static Definition)]) -> Vec<Mention> {
    let english =
        GLOSSARY.iter().flat_map(|term| term.spellings.iter().map(move |spelling| (*spelling, term)));
    let terms = english.chain(further.iter().copied()).map(|(spelling, term)| (spelling, Some(term)));
    let phrases = terms.chain(EVERYDAY_PHRASES.iter().map(|phrase| (*phrase, None)));
    let mut found = Vec::new();
    let mut end = 0;
    let mut is_in_word = false;
    for (start, sign) in text.char_indices() {
        let starts_word = is_east_asian(sign) || (!is_in_word && is_part_of_word(sign));
        is_in_word = is_part_of_word(sign);
        if !starts_word || start < end {
            continue;
        }
        let here = phrases
            .clone()
            .filter_map(|(phrase, term)| Some((length_at_start(&text[start..], phrase)?, term)));
        if let Some((length, term)) = here.max_by_key(|(length, _)| *length) {
            end = start + length;
            found.extend(term.map(|definition| Mention { range: start..end, definition }));
        }
    }
    found
}

/// Returns how many bytes the phrase takes at the start of the text, if it stands there, in any case, as whole words.
fn length_at_start(text: &str, phrase: &str) -> Option<usize> {
    let mut rest = text.chars();
    let is_there = phrase
        .chars()
        .all(|wanted| rest.next().is_some_and(|it| it.to_lowercase().eq(wanted.to_lowercase())));
    let is_whole = || phrase.ends_with(is_east_asian) || !rest.as_str().starts_with(is_part_of_word);
    (is_there && !phrase.is_empty() && is_whole()).then(|| text.len() - rest.as_str().len())
}

/// Phrases in which the spelling of a term has its everyday meaning.
const EVERYDAY_PHRASES: &[&str] = &[
    "in terms of",
    "in sync",
    "log in",
    "log out",
    "rule applies",
    "rules apply",
    "not apply to",
    "applies a rule",
    "applied a rule",
];

const fn term(id: &'static str, spellings: &'static [&'static str], meaning: &'static str) -> Definition {
    Definition { id, spellings, meaning }
}

/// All terms, from the basic to the advanced.
pub const GLOSSARY: &[Definition] = &[
    term(
        "client",
        &["client", "clients"],
        "A client is a program that asks the servers to read or change the data.",
    ),
    term(
        "majority",
        &["majority", "majorities", "quorum", "quorums"],
        "A majority, or quorum, is more than half of the servers, such as 3 of 5, so any two majorities share a server.",
    ),
    term(
        "minority",
        &["minority"],
        "A minority is a group of servers that is too small to be a majority, so it can decide nothing.",
    ),
    term(
        "leader",
        &["leader", "leaders", "leadership"],
        "The leader is the server that puts all changes in order and sends them to the others.",
    ),
    term(
        "follower",
        &["follower", "followers"],
        "A follower is a server that copies what the leader sends, or waits to hear from a leader.",
    ),
    term(
        "log",
        &["log", "logs"],
        "A log is a server's list of the changes to the data, in the order that the leader gave them.",
    ),
    term("entry", &["entry", "entries"], "An entry is one item of a log, usually one change to the data."),
    term(
        "election",
        &["election", "elections", "elect", "elects", "elected"],
        "In an election, a server asks the others to choose it as their leader, and it wins if a majority does.",
    ),
    term(
        "timer",
        &["timer", "timers", "election timer", "election timers", "election timeout", "election timeouts"],
        "A server's timer counts down a random time, and if it runs out before a leader is heard, the server asks to lead.",
    ),
    term(
        "term",
        &["term", "terms"],
        "A term is a numbered period that begins with an election and has at most one leader.",
    ),
    term(
        "vote",
        &["vote", "votes", "voted", "voting"],
        "A vote is a server's choice of a leader, and each server gives at most one in each term.",
    ),
    term(
        "candidate",
        &["candidate", "candidates"],
        "A candidate is a server that asks the others for their votes, to become the leader.",
    ),
    term(
        "heartbeat",
        &["heartbeat", "heartbeats"],
        "A heartbeat is a small message by which the leader says “I am still here”, and it restarts the follower's timer.",
    ),
    term(
        "commit",
        &["commit", "commits", "committed", "committing", "uncommitted"],
        "A committed entry is final: the leader commits an entry of its own term, and all before it, once a majority has stored it.",
    ),
    term(
        "apply",
        &["apply", "applies", "applied", "applying"],
        "A server applies a committed entry by making its change to the server's own copy of the data.",
    ),
    term(
        "no-op",
        &["no-op", "no-ops"],
        "A no-op, drawn with a crown, is an entry that changes no data, which a new leader adds so that it can commit the entries before it.",
    ),
    term(
        "index",
        &["index", "indexes", "indices"],
        "An index is the position of an entry in a log, counted from 1.",
    ),
    term(
        "state-machine",
        &["state machine", "state machines"],
        "The state machine is a server's copy of the data, which it builds by applying the committed entries in order.",
    ),
    term(
        "partition",
        &["partition", "partitions", "partitioned"],
        "A partition splits the network into groups of servers that cannot reach each other.",
    ),
    term(
        "split-vote",
        &["split vote", "split votes"],
        "In a split vote, several candidates share the votes so that none gets a majority, and a new election is needed.",
    ),
    term(
        "step-down",
        &["step down", "steps down", "stepped down", "stepping down"],
        "A leader or a candidate steps down when it becomes a follower again, usually because it has heard of a later term.",
    ),
    term(
        "up-to-date",
        &["up-to-date"],
        "Of two logs, the one whose last entry has the later term is more up-to-date, and with equal terms the longer one is.",
    ),
    term(
        "latency",
        &["latency", "latencies"],
        "The latency is the time that a message takes from one server to another.",
    ),
    term(
        "sync",
        &["sync", "syncs", "synced", "unsynced", "fsync"],
        "A sync makes sure that what a server wrote is really on its disk, where it survives a crash.",
    ),
    term(
        "snapshot",
        &["snapshot", "snapshots"],
        "A snapshot is a saved copy of all the data, which replaces the committed entries that led to it.",
    ),
    term(
        "compaction",
        &["compaction", "compacted", "compacts"],
        "Compaction shortens a log by removing the entries that a snapshot replaces.",
    ),
    term(
        "request-vote",
        &["RequestVote"],
        "RequestVote is the message by which a candidate asks a server for its vote.",
    ),
    term(
        "append-entries",
        &["AppendEntries"],
        "AppendEntries is the message by which the leader sends entries to a follower, or none as a heartbeat.",
    ),
    term(
        "install-snapshot",
        &["InstallSnapshot"],
        "InstallSnapshot is the message by which the leader sends its snapshot to a follower that needs entries which it has removed.",
    ),
    term(
        "commit-index",
        &["commit_index", "commit index"],
        "The commit index is the position of the last entry that a server knows to be committed.",
    ),
    term(
        "next-index",
        &["next_index"],
        "For each follower, next_index is the leader's guess of the first entry that it still has to send there.",
    ),
    term(
        "match-index",
        &["match_index"],
        "For each follower, match_index is the last entry up to which the leader knows that their logs are the same.",
    ),
    term(
        "pre-vote",
        &["PreVote", "pre-vote", "pre-votes"],
        "With PreVote, a server first asks whether it would get the votes, and begins a new term only if a majority says yes.",
    ),
    term(
        "pre-candidate",
        &["pre-candidate", "pre-candidates"],
        "A pre-candidate is a server that asks whether it would get the votes, before it begins a real election.",
    ),
    term(
        "check-quorum",
        &["CheckQuorum"],
        "With CheckQuorum, a leader steps down when it has not heard from a majority for an election timeout.",
    ),
    term(
        "transfer",
        &["leadership transfer", "transfer of leadership", "TimeoutNow"],
        "In a leadership transfer, the leader sends a follower all its entries, and then TimeoutNow, which makes it begin an election at once.",
    ),
    term(
        "configuration",
        &["configuration", "configurations"],
        "The configuration is the list of the servers that belong to the cluster, and an entry in the log changes it.",
    ),
    term(
        "learner",
        &["learner", "learners"],
        "A learner is a server that gets the log, but counts towards no majority.",
    ),
    term(
        "joint-configuration",
        &["joint configuration", "joint configurations", "joint consensus"],
        "While servers join or leave, a joint configuration demands a majority of the old servers and a majority of the new ones.",
    ),
    term(
        "read-index",
        &["ReadIndex", "read index"],
        "With ReadIndex, the leader answers a read only after a majority has confirmed that it still leads.",
    ),
    term(
        "lease",
        &["lease", "leases"],
        "A lease is a short time after hearing from a majority in which the leader trusts the clocks, and answers reads alone.",
    ),
    term(
        "linearizable",
        &["linearizable", "linearizability"],
        "Answers are linearizable if one single copy of the data could have given them, doing each request between its start and its answer.",
    ),
    term(
        "session",
        &["session", "sessions"],
        "A session is what the servers remember of a client's requests, so that a request that is sent twice is applied once.",
    ),
    term(
        "seed",
        &["seed", "seeds"],
        "The seed is the number that decides all random choices of a simulation, so the same seed gives the same run.",
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    fn found(text: &str) -> Vec<(&str, &str)> {
        mentions(text).into_iter().map(|mention| (&text[mention.range], mention.definition.id)).collect()
    }

    #[test]
    fn whole_words_are_found_in_any_case_and_the_longest_spelling_wins() {
        assert_eq!(
            found("Split votes: the leader's “commit index”, é next_index."),
            [
                ("Split votes", "split-vote"),
                ("leader", "leader"),
                ("commit index", "commit-index"),
                ("next_index", "next-index"),
            ]
        );
        assert_eq!(found("a pre-vote, a vote"), [("pre-vote", "pre-vote"), ("vote", "vote")]);
    }

    #[test]
    fn parts_of_words_and_everyday_phrases_are_not_terms() {
        for text in
            ["", "Select the dialog", "please", "logé", "long-term", "--seed", "In terms of time", "lo城"]
        {
            assert_eq!(found(text), [], "{text}");
        }
    }

    #[test]
    fn each_id_and_each_spelling_leads_to_its_own_term() {
        for term in GLOSSARY {
            assert_eq!(definition(term.id), Some(term));
            for spelling in term.spellings {
                assert_eq!(found(spelling), [(*spelling, term.id)]);
            }
        }
    }

    #[test]
    fn a_meaning_uses_no_later_term() {
        for (position, term) in GLOSSARY.iter().enumerate() {
            for used in mentions(term.meaning) {
                assert!(
                    GLOSSARY[..=position].contains(used.definition),
                    "{} uses {}",
                    term.id,
                    used.definition.id
                );
            }
        }
    }
}
