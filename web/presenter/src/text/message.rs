//! Descriptions of messages in the terms of the Raft paper: names and summaries.

use mini_raft_core::raft::{AppendOutcome, Body, Index, Message};
use mini_raft_core::sim::NetworkPayload;
use mini_raft_core::sim::event::ClientAnswer;

use super::labels::full_stop;
use super::{entries, labels, log_end, op, outcome, vote};
use crate::analysis::waiting::AppendAnswer;
use crate::msg::is_you;
use crate::{tr, trn};

/// Returns the short name of a message: `AppendEntries with 2 entries`, `heartbeat`, `vote granted`.
pub fn message_name(payload: &NetworkPayload) -> String {
    match payload {
        NetworkPayload::Peer(message) => peer_name(message),
        NetworkPayload::Request { client, op: asked, .. } if is_you(client) => {
            tr!("your request: {operation}", operation = op(asked))
        }
        NetworkPayload::Request { client, op: asked, .. } => {
            tr!("request of {client}: {operation}", operation = op(asked))
        }
        NetworkPayload::Reply { client, answer, .. } => {
            let client = labels::client(&client.0);
            match answer {
                ClientAnswer::Done { .. } => tr!("answer to {client}"),
                ClientAnswer::NotLeader { .. } => tr!("“not the leader” to {client}"),
                ClientAnswer::Unknown => tr!("“cannot tell” to {client}"),
            }
        }
    }
}

/// Describes the content of a message in a sentence. `meaning` tells why an AppendEntries was refused, if that is known.
pub(crate) fn message(payload: &NetworkPayload, meaning: Option<AppendAnswer>) -> String {
    match payload {
        NetworkPayload::Peer(message) => peer(message, meaning),
        NetworkPayload::Request { client, op: asked, .. } if is_you(client) => {
            full_stop(&tr!("You ask to {operation}", operation = op(asked)))
        }
        NetworkPayload::Request { client, op: asked, .. } => {
            full_stop(&tr!("{client} asks to {operation}", operation = op(asked)))
        }
        NetworkPayload::Reply { client, answer, .. } => {
            let client = labels::client(&client.0);
            match answer {
                ClientAnswer::Done { outcome: returned, index } => {
                    tr!(
                        "Tells {client} that it is done at index {index}: {outcome}.",
                        outcome = outcome(returned)
                    )
                }
                ClientAnswer::NotLeader { leader: Some(leader) } => {
                    tr!("Tells {client} to ask {leader}, the leader.")
                }
                ClientAnswer::NotLeader { leader: None } => {
                    tr!("Tells {client} that no leader is known.")
                }
                ClientAnswer::Unknown => tr!(
                    "Tells {client} that leadership was lost before the entry was committed: it may or may not be applied."
                ),
            }
        }
    }
}

fn peer_name(message: &Message) -> String {
    match &message.body {
        Body::RequestVote(_) => "RequestVote".to_owned(),
        Body::RequestVoteReply(reply) => {
            vote::reply_name(vote::Answer::to_vote(reply.vote_granted)).to_owned()
        }
        Body::PreVote(_) => "PreVote".to_owned(),
        Body::PreVoteReply(reply) => {
            vote::reply_name(vote::Answer::to_pre_vote(reply.vote_granted)).to_owned()
        }
        Body::AppendEntries(append) => match append.entries.len() {
            0 => tr!("heartbeat"),
            count => trn!("AppendEntries with 1 entry", "AppendEntries with {count} entries", count),
        },
        Body::AppendEntriesReply(reply) => match reply.outcome {
            AppendOutcome::Success { .. } => tr!("AppendEntries accepted"),
            AppendOutcome::Failure { .. } => tr!("AppendEntries refused"),
        },
        Body::InstallSnapshot(_) => "InstallSnapshot".to_owned(),
        Body::InstallSnapshotReply(_) => tr!("InstallSnapshot answered"),
        Body::TimeoutNow => "TimeoutNow".to_owned(),
        Body::ReadIndex(_) => "ReadIndex".to_owned(),
        Body::ReadIndexReply(_) => tr!("index to read at"),
    }
}

/// Describes a message between two servers in a sentence.
fn peer(message: &Message, meaning: Option<AppendAnswer>) -> String {
    let Message { from, to, .. } = *message;
    match &message.body {
        Body::RequestVote(request) => tr!(
            "{from} asks for a vote in term {term}; its log ends with {entry}.",
            term = request.campaign_term,
            entry = log_end(request.last_log)
        ),
        Body::PreVote(request) => tr!(
            "{from} asks whether it would get a vote in term {term}; its log ends with {entry}.",
            term = request.campaign_term,
            entry = log_end(request.last_log)
        ),
        Body::RequestVoteReply(reply) => {
            full_stop(&vote::answer(from, to, reply.campaign_term, vote::Answer::to_vote(reply.vote_granted)))
        }
        Body::PreVoteReply(reply) => full_stop(&vote::answer(
            from,
            to,
            reply.campaign_term,
            vote::Answer::to_pre_vote(reply.vote_granted),
        )),
        Body::AppendEntries(append) => match (append.entries.first(), append.entries.last()) {
            (Some(first), Some(last)) => tr!(
                "{from} sends {entries}. The entry before is {entry}.",
                entries = entries(first.index, last.index),
                entry = log_end(append.prev_log)
            ),
            _ => tr!(
                "{from} says that it leads term {term} and has committed {index}.",
                term = message.term,
                index = append.leader_commit
            ),
        },
        Body::AppendEntriesReply(reply) => match reply.outcome {
            AppendOutcome::Success { match_index: Index::ZERO } => {
                tr!("{from} confirms that {to} still leads.")
            }
            AppendOutcome::Success { match_index } => {
                tr!("{from} confirms the leader's log up to entry {index}.", index = match_index)
            }
            AppendOutcome::Failure { .. } if meaning == Some(AppendAnswer::OldTerm) => {
                tr!(
                    "{from} refuses a request of an old term: it is in term {term} already.",
                    term = message.term
                )
            }
            AppendOutcome::Failure { .. } if meaning.is_none() => {
                tr!("{from} refuses an AppendEntries of {to}.")
            }
            AppendOutcome::Failure { prev_log_index, conflict_index, .. } => tr!(
                "The log of {from} does not match at {prev_log_index}: the leader should try from {conflict_index}."
            ),
        },
        Body::InstallSnapshot(install) => tr!(
            "{from} sends its state up to {entry}, in place of entries that it no longer has.",
            entry = log_end(install.last_included)
        ),
        Body::InstallSnapshotReply(reply) if reply.match_index == Index::ZERO => match reply.next_offset {
            0 => tr!("{from} has taken nothing of the snapshot. It is in term {term}.", term = message.term),
            offset => tr!("{from} asks for the rest of the snapshot, from byte {offset}."),
        },
        Body::InstallSnapshotReply(reply) => {
            tr!("{from} confirms the leader's log up to entry {index}.", index = reply.match_index)
        }
        Body::ReadIndex(_) => {
            full_stop(&tr!("{node} asks {leader} from which index it may read", node = from, leader = to))
        }
        Body::ReadIndexReply(reply) => match reply.read_index {
            Some(index) => tr!("{from} still leads: read at {index} or later."),
            None => tr!("{from} does not lead: ask another."),
        },
        Body::TimeoutNow => tr!("{from} hands leadership over: start an election at once."),
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::raft::{AppendEntries, Entry, EntryId, Index, NodeId, Payload, Term};

    use super::*;

    fn append(entries: Vec<Entry>) -> NetworkPayload {
        NetworkPayload::Peer(Message {
            from: NodeId(1),
            to: NodeId(2),
            term: Term(4),
            body: Body::AppendEntries(AppendEntries {
                prev_log: EntryId::new(3, 12),
                entries: entries.into(),
                leader_commit: Index(12),
                round: 9,
            }),
        })
    }

    #[test]
    fn an_append_without_entries_is_a_heartbeat() {
        let heartbeat = append(Vec::new());
        assert_eq!(message_name(&heartbeat), "heartbeat");
        assert_eq!(message(&heartbeat, None), "node-1 says that it leads term 4 and has committed 12.");
    }

    #[test]
    fn an_append_names_its_entries() {
        let payload = append(vec![Entry { term: Term(4), index: Index(13), payload: Payload::Noop }]);
        assert_eq!(message_name(&payload), "AppendEntries with 1 entry");
        assert_eq!(message(&payload, None), "node-1 sends entry 13. The entry before is entry 12 of term 3.");
    }
}
