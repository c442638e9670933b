//! The terms that a reader of the page meets, each with a short explanation.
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
    /// One or two sentences that explain the term. They use only terms that come before this one in [`GLOSSARY`].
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
    for (start, character) in text.char_indices() {
        let starts_word = is_east_asian(character) || (!is_in_word && is_part_of_word(character));
        is_in_word = is_part_of_word(character);
        if !starts_word || start < end {
            continue;
        }
        let here = phrases
            .clone()
            .filter_map(|(phrase, term)| Some((length_at_start(&text[start..], phrase)?, term)));
        // The longest phrase wins. An everyday phrase has no definition: it only hides the terms inside it.
        if let Some((length, term)) = here.max_by_key(|(length, _)| *length) {
            end = start + length;
            if let Some(definition) = term {
                found.push(Mention { range: start..end, definition });
            }
        }
    }
    found
}

/// Returns how many bytes the phrase takes at the start of the text, if it stands there, in any case, as whole words.
fn length_at_start(text: &str, phrase: &str) -> Option<usize> {
    if phrase.is_empty() {
        return None;
    }
    let mut rest = text.chars();
    for wanted in phrase.chars() {
        let found = rest.next()?;
        if !found.to_lowercase().eq(wanted.to_lowercase()) {
            return None;
        }
    }
    let ends_word = phrase.ends_with(is_east_asian) || !rest.as_str().starts_with(is_part_of_word);
    ends_word.then_some(text.len() - rest.as_str().len())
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
        "split-brain",
        &["split brain"],
        "In a split brain, two groups of servers accept different changes, so their data no longer agrees.",
    ),
    term(
        "consensus",
        &["consensus"],
        "Consensus means that several servers agree on the same changes in the same order, even if some of them fail.",
    ),
    term(
        "majority",
        &["majority", "majorities", "quorum", "quorums"],
        "A majority, or quorum, is more than half of the servers, such as 3 of 5. Any two majorities share a server.",
    ),
    term(
        "minority",
        &["minority"],
        "A minority is a group of servers that is too small to be a majority. It cannot decide anything.",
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
        "A log is a server's list of the changes to the data, in the order that the leader chose.",
    ),
    term("entry", &["entry", "entries"], "An entry is one item of a log, usually one change to the data."),
    term(
        "election",
        &["election", "elections", "elect", "elects", "elected"],
        "In an election, a server asks the others to make it their leader. It wins if a majority agrees.",
    ),
    term(
        "timer",
        &["timer", "timers", "election timer", "election timers", "election timeout", "election timeouts"],
        "A server's timer counts down a random time. If it runs out before the server hears from a leader, the server starts an election.",
    ),
    term(
        "term",
        &["term", "terms"],
        "A term is a numbered period that begins with an election and has at most one leader.",
    ),
    term(
        "vote",
        &["vote", "votes", "voted", "voting"],
        "A vote is a server's choice of a leader. Each server has one vote in each term.",
    ),
    term(
        "candidate",
        &["candidate", "candidates"],
        "A candidate is a server that wants to become the leader, and asks the others for their votes.",
    ),
    term(
        "heartbeat",
        &["heartbeat", "heartbeats"],
        "A heartbeat is a small message from the leader that means “I am still here”. It resets the follower's timer.",
    ),
    term(
        "commit",
        &["commit", "commits", "committed", "committing", "uncommitted"],
        "A committed entry is final. When the leader knows that a majority has stored an entry from its own term, it commits it and all earlier entries.",
    ),
    term(
        "apply",
        &["apply", "applies", "applied", "applying"],
        "To apply a committed entry, a server makes that change in its own copy of the data.",
    ),
    term(
        "no-op",
        &["no-op", "no-ops"],
        "A no-op is an entry that changes no data, drawn with a crown. A new leader adds one so that it can commit the earlier entries.",
    ),
    term(
        "index",
        &["index", "indexes", "indices"],
        "An index is the position of an entry in a log, counted from 1.",
    ),
    term(
        "state-machine",
        &["state machine", "state machines"],
        "The state machine is the part of a server that holds the data. It applies the committed entries in order.",
    ),
    term(
        "partition",
        &["partition", "partitions", "partitioned"],
        "A partition splits the network into groups of servers that cannot reach each other.",
    ),
    term(
        "split-vote",
        &["split vote", "split votes"],
        "In a split vote, several candidates get votes, but none gets a majority. So a new election is needed.",
    ),
    term(
        "step-down",
        &["step down", "steps down", "stepped down", "stepping down"],
        "A leader or a candidate steps down when it becomes a follower again. Usually, it has seen a later term.",
    ),
    term(
        "up-to-date",
        &["up-to-date"],
        "A log is more up-to-date than another if its last entry is from a later term. If the terms are equal, the longer log is more up-to-date.",
    ),
    term(
        "latency",
        &["latency", "latencies"],
        "The latency is the time that a message takes from one server to another.",
    ),
    term(
        "sync",
        &["sync", "syncs", "synced", "unsynced", "fsync"],
        "A sync makes sure that written data is really on the disk, so that it survives a crash.",
    ),
    term(
        "snapshot",
        &["snapshot", "snapshots"],
        "A snapshot is a saved copy of all the data. It replaces the committed entries that made this data.",
    ),
    term(
        "compaction",
        &["compaction", "compacted", "compacts"],
        "Compaction shortens a log by removing the entries that a snapshot replaces.",
    ),
    term(
        "request-vote",
        &["RequestVote"],
        "RequestVote is the message that a candidate sends to ask for a vote.",
    ),
    term(
        "append-entries",
        &["AppendEntries"],
        "AppendEntries is the message that carries entries from the leader to a follower. Without entries, it is a heartbeat.",
    ),
    term(
        "install-snapshot",
        &["InstallSnapshot"],
        "InstallSnapshot is the message that carries the leader's snapshot. A follower gets it if it needs entries that the leader has deleted.",
    ),
    term(
        "commit-index",
        &["commit_index", "commit index"],
        "A server's commit index is the index of the last entry that it knows is committed.",
    ),
    term(
        "next-index",
        &["next_index"],
        "The leader keeps a next_index for each follower: its guess of which entry to send next.",
    ),
    term(
        "match-index",
        &["match_index"],
        "The leader keeps a match_index for each follower. Up to this index, the leader knows that both have the same log.",
    ),
    term(
        "pre-vote",
        &["PreVote", "pre-vote", "pre-votes"],
        "With PreVote, a server first asks the others if they would vote for it. It starts a new term only if a majority says yes.",
    ),
    term(
        "pre-candidate",
        &["pre-candidate", "pre-candidates"],
        "A pre-candidate is a server that asks the others if they would vote for it. It has not started a real election yet.",
    ),
    term(
        "check-quorum",
        &["CheckQuorum"],
        "With CheckQuorum, a leader steps down if no majority answers it within an election timeout. Also, a server that still hears its leader refuses to vote for a new one.",
    ),
    term(
        "transfer",
        &["leadership transfer", "transfer of leadership", "TimeoutNow"],
        "In a leadership transfer, the leader sends a follower all its entries. Then it sends TimeoutNow, and the follower starts an election at once.",
    ),
    term(
        "configuration",
        &["configuration", "configurations"],
        "The configuration is the list of the servers that work together: the cluster. An entry in the log changes it.",
    ),
    term(
        "learner",
        &["learner", "learners"],
        "A learner is a server that gets the log, but does not count for a majority.",
    ),
    term(
        "joint-configuration",
        &["joint configuration", "joint configurations", "joint consensus"],
        "A joint configuration is used while servers join or leave. Each decision then needs a majority of the old servers and a majority of the new servers.",
    ),
    term(
        "read-index",
        &["ReadIndex", "read index"],
        "With ReadIndex, the leader answers a read only after a majority has confirmed that it still leads.",
    ),
    term(
        "lease",
        &["lease", "leases"],
        "A lease is a short time in which the leader answers reads without asking the others. It starts when the leader sends a heartbeat that a majority answers. It needs correct clocks.",
    ),
    term(
        "linearizable",
        &["linearizable", "linearizability"],
        "Answers are linearizable if a single server could have given them. That server must do each request after it is sent, and before it is answered.",
    ),
    term(
        "session",
        &["session", "sessions"],
        "A session is what the servers remember about a client's requests. With it, a request that is sent twice is applied only once.",
    ),
    term(
        "seed",
        &["seed", "seeds"],
        "The seed is the number that decides all random choices of a simulation. The same seed gives the same run.",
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
