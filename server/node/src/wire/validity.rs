//! Detects messages that no server of this cluster can have sent, even if they are authentic.
//!
//! The core stays safe whatever it receives. This check comes first, so that an impossible message is answered with an
//! error.

use mini_raft_protocol::{AppendEntries, Body, EntryId, Index, InstallSnapshot, Message, Payload, Term};

/// The greatest number that is accepted. No cluster gets there: at a million entries a second it takes two thousand
/// years. Sums of smaller numbers do not overflow.
const GREATEST: u64 = 1 << 56;

/// Returns what is impossible in the message; `None` if nothing is.
pub(super) fn find_invalid(message: &Message) -> Option<String> {
    check(message).err()
}

/// Says what is impossible about a message, such as a number out of range, or an election in term 0.
fn check(message: &Message) -> Result<(), String> {
    if message.from == message.to {
        return Err(format!("{} speaks to itself", message.from));
    }
    check_number("term", message.term.0)?;
    match &message.body {
        Body::RequestVote(vote) => {
            check_real_term("term", message.term)?;
            if vote.campaign_term != message.term {
                return Err("campaign_term is not the term of the request".to_owned());
            }
            check_entry("last_log", vote.last_log)
        }
        Body::PreVote(vote) => {
            if vote.campaign_term != message.term.next() {
                return Err("campaign_term is not the term after the request's term".to_owned());
            }
            check_entry("last_log", vote.last_log)
        }
        Body::RequestVoteReply(reply) | Body::PreVoteReply(reply) => {
            if reply.last_log.is_some() {
                return Err("a vote has no last_log in this version".to_owned());
            }
            check_real_term("campaign_term", reply.campaign_term)
        }
        Body::AppendEntries(append) => check_append_entries(message.term, append),
        Body::AppendEntriesReply(reply) => check_append_outcome(&reply.outcome),
        Body::InstallSnapshot(install) => check_install_snapshot(message.term, install),
        Body::InstallSnapshotReply(reply) => {
            check_number("next_offset", reply.next_offset)?;
            check_number("match_index", reply.match_index.0)
        }
        Body::TimeoutNow => check_real_term("term", message.term),
        Body::ReadIndex(_) => Ok(()),
        Body::ReadIndexReply(reply) => check_number("read_index", reply.read_index.unwrap_or_default().0),
    }
}

/// Checks that the entries follow `prev_log` without a gap, and that their terms neither fall nor exceed the
/// leader's.
fn check_append_entries(leader_term: Term, append: &AppendEntries) -> Result<(), String> {
    check_real_term("term", leader_term)?;
    check_entry("prev_log", append.prev_log)?;
    check_number("leader_commit", append.leader_commit.0)?;
    let mut before = append.prev_log;
    for (position, entry) in append.entries.iter().enumerate() {
        if entry.index != before.index.next() {
            return Err(format!("entries[{position}].index is {}, after {}", entry.index, before.index));
        }
        if entry.term < before.term || entry.term == Term::ZERO || entry.term > leader_term {
            return Err(format!("entries[{position}].term is {}, after {}", entry.term, before.term));
        }
        if let Payload::Configuration(configuration) = &entry.payload
            && configuration.voters().is_empty()
        {
            return Err(format!("entries[{position}] is a configuration in which nobody votes"));
        }
        before = entry.id();
    }
    check_not_after("prev_log", append.prev_log, leader_term)?;
    check_number("the last entry's index", before.index.0)
}

fn check_append_outcome(outcome: &mini_raft_protocol::AppendOutcome) -> Result<(), String> {
    use mini_raft_protocol::AppendOutcome::{Failure, Success};
    match *outcome {
        Success { match_index } => check_number("match_index", match_index.0),
        Failure { prev_log_index, conflict_term, conflict_index } => {
            check_number("prev_log_index", prev_log_index.0)?;
            check_number("conflict_term", conflict_term.unwrap_or_default().0)?;
            check_number("conflict_index", conflict_index.0)
        }
    }
}

fn check_install_snapshot(leader_term: Term, install: &InstallSnapshot) -> Result<(), String> {
    check_real_term("term", leader_term)?;
    check_entry("last_included", install.last_included)?;
    check_not_after("last_included", install.last_included, leader_term)?;
    if install.last_included.index == Index::ZERO {
        return Err("last_included.index is 0".to_owned());
    }
    if install.configuration.voters().is_empty() {
        return Err("nobody votes in the configuration".to_owned());
    }
    check_number("offset", install.offset)
}

fn check_number(name: &str, value: u64) -> Result<(), String> {
    if value > GREATEST { Err(format!("{name} is {value}, beyond {GREATEST}")) } else { Ok(()) }
}

fn check_real_term(name: &str, term: Term) -> Result<(), String> {
    if term == Term::ZERO { Err(format!("{name} is 0")) } else { check_number(name, term.0) }
}

/// An entry has a term and an index, or neither.
fn check_entry(name: &str, id: EntryId) -> Result<(), String> {
    check_number(name, id.index.0)?;
    check_number(name, id.term.0)?;
    if (id.term == Term::ZERO) != (id.index == Index::ZERO) {
        return Err(format!("{name} has index {} and term {}", id.index, id.term));
    }
    Ok(())
}

fn check_not_after(name: &str, id: EntryId, leader_term: Term) -> Result<(), String> {
    if id.term > leader_term {
        return Err(format!("{name}.term is {}, after the leader's {leader_term}", id.term));
    }
    Ok(())
}
