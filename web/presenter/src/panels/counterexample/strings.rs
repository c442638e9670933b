//! The texts of the card.

use mini_raft_core::kv::Outcome;
use mini_raft_core::raft::{AppendOutcome, Body, Fact, Index, Rule};
use mini_raft_core::scenario::{Check, LeaderIs};
use mini_raft_core::sim::{Event, EventKind, NetworkPayload};

use crate::i18n::{Phrase, translate};
use crate::text;
use crate::{phrase, t, tr, trn};

/// Returns the title of the last sentence.
pub(super) fn harm(breaks_a_law: bool, is_visible: bool) -> &'static str {
    match (breaks_a_law, is_visible) {
        (false, _) => t!("The cluster makes no progress"),
        (true, false) => t!("The promise cannot be kept"),
        (true, true) => t!("The harm becomes visible"),
    }
}

/// Says which progress is missing.
pub(super) fn stuck(missing: Option<&Check>) -> String {
    match missing {
        Some(Check::Leader(LeaderIs::Node(node))) => {
            tr!("Seconds have passed, but {node} has not taken over the leadership.")
        }
        Some(Check::Leader(_)) => tr!("Seconds have passed, but nobody leads."),
        Some(Check::Applied { node, .. }) => {
            tr!("Seconds have passed, but {node} has not applied the last write.", node = text::target(*node))
        }
        _ => tr!("Seconds have passed, but a new write is not committed."),
    }
}

/// Stands for the event in a run in which nothing happens at this point.
pub(super) const NOTHING: Phrase = phrase!("Nothing happens, or it happens later.");

/// Describes an event with the values that its usual sentence leaves out: two runs may differ only in them.
pub(super) fn in_detail(event: &Event) -> String {
    let detail = match &event.kind {
        EventKind::Send { payload, .. } => match &**payload {
            NetworkPayload::Peer(message) => detail_of(&message.body),
            _ => String::new(),
        },
        EventKind::Fact(Fact::ReadByLease { lease_until, .. }) => {
            tr!("The lease ends at {moment}.", moment = text::moment(*lease_until))
        }
        EventKind::Apply { outcome: Some(Outcome::Expired(now)), .. } => {
            tr!("It thinks that the time is {now}.")
        }
        EventKind::Apply { digest, .. } => {
            tr!(
                "Its keys and values now have the checksum {checksum}.",
                checksum = format!("{:04x}", digest & 0xffff)
            )
        }
        _ => String::new(),
    };
    text::sentences([text::event(event), detail])
}

fn detail_of(body: &Body) -> String {
    match body {
        Body::AppendEntries(append) if append.prev_log.index == Index::ZERO => {
            tr!("The message begins at the start of the log.")
        }
        Body::AppendEntries(append) => {
            tr!("The message builds on entry {index}.", index = append.prev_log.index)
        }
        Body::AppendEntriesReply(reply) => match reply.outcome {
            AppendOutcome::Success { match_index } if match_index > Index::ZERO => {
                tr!("The message confirms the log up to entry {match_index}.")
            }
            _ => String::new(),
        },
        Body::InstallSnapshot(install) => {
            trn!(
                "The message has 1 byte.",
                "The message has {count} bytes.",
                install.data.len(),
                count = install.data.len()
            )
        }
        _ => String::new(),
    }
}

/// Describes what happens only later.
pub(super) fn later(event: &Event) -> String {
    text::sentences([
        text::event(event),
        tr!("But that happens only later, at {moment}.", moment = text::moment(event.at)),
    ])
}

/// Describes a promise: a vote, an acknowledgement, a commit, or an answer to a client.
pub(super) fn promise(made: &Event) -> String {
    match &made.kind {
        EventKind::Send { payload, .. } => match &**payload {
            NetworkPayload::Peer(message) => match &message.body {
                Body::RequestVoteReply(reply) => {
                    tr!(
                        "{voter} promises {candidate} its vote in term {term}.",
                        voter = message.from,
                        candidate = message.to,
                        term = reply.campaign_term
                    )
                }
                Body::AppendEntriesReply(reply) => match reply.outcome {
                    AppendOutcome::Success { match_index } if match_index > Index::ZERO => tr!(
                        "{follower} promises {leader} that it has the log on disk up to entry {match_index}.",
                        follower = message.from,
                        leader = message.to
                    ),
                    _ => text::event(made),
                },
                _ => text::event(made),
            },
            _ => text::event(made),
        },
        EventKind::Fact(Fact::Committed { from, to, .. }) => {
            let entries = text::entries(from.next(), *to);
            tr!("{leader} promises that {entries} will never be lost.", leader = text::or_none(made.node))
        }
        _ => text::event(made),
    }
}

/// Returns the rules, in words.
pub fn rules(rules: &[Rule]) -> String {
    match rules {
        [rule] => {
            tr!("No. {rule} ({section})", rule = translate(rule.about()), section = translate(rule.section()))
        }
        _ => text::sentences(rules.iter().map(|rule| translate(rule.about()))),
    }
}

/// Says what the search is doing.
pub fn search(is_shrinking: bool) -> &'static str {
    if is_shrinking { t!("Found one. Making it small:") } else { t!("Searching:") }
}
