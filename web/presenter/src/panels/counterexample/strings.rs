//! The texts of the card.

use mini_raft_core::kv::Outcome;
use mini_raft_core::raft::{AppendOutcome, Body, Fact, Rule};
use mini_raft_core::scenario::{Check, LeaderIs};
use mini_raft_core::sim::{Event, EventKind, NetworkPayload};

use crate::text;

/// The titles of the first two sentences.
pub(super) const TITLES: [&str; 2] = ["Here, the rule would have said no", "So a server made a promise"];

/// The title of the second sentence if no promise is made.
pub(super) const WHAT_FOLLOWS: &str = "What follows from that";

/// Returns the title of the last sentence.
pub(super) fn harm(breaks_a_law: bool, is_visible: bool) -> &'static str {
    match (breaks_a_law, is_visible) {
        (false, _) => "The cluster makes no progress",
        (true, false) => "The promise cannot be kept",
        (true, true) => "The harm becomes visible",
    }
}

/// Says which progress is missing.
pub(super) fn stuck(missing: Option<&Check>) -> String {
    let missing = match missing {
        Some(Check::Leader(LeaderIs::Node(node))) => format!("{node} has not taken over the leadership"),
        Some(Check::Leader(_)) => "nobody leads".to_owned(),
        Some(Check::Applied { node, .. }) => {
            format!("{} has not applied the last write", text::target(*node))
        }
        _ => "a new write is not committed".to_owned(),
    };
    format!("Seconds have passed, but {missing}.")
}

/// The labels of the button that goes on.
pub(super) const BREAK: &str = "See it break";
pub(super) const HARM: &str = "Show a run with harm";
/// The same, if no such run is stored.
pub(super) const SEARCH_FOR_HARM: &str = "Search for harm";
/// The label of the button that plays the run again.
pub const AGAIN: &str = "Once more";

/// What the button for another run does, or why it is disabled.
pub const SEARCH: &str = "Search for another run that goes wrong";
/// The reason why a rule has no search.
pub const NO_SEARCH: &str = "A random search cannot tell this from a slow cluster";

/// Label of what happens without the rule and with it.
pub(super) const WITHOUT: &str = "Without it:";
pub(super) const WITH: &str = "With it:";

/// Stands for the event in a run in which nothing happens at this point.
pub(super) const NOTHING: &str = "nothing happens, or it happens later.";

/// Describes an event with the values that its usual sentence leaves out: two runs may differ only in them.
pub(super) fn in_detail(event: &Event) -> String {
    let detail = match &event.kind {
        EventKind::Send { payload, .. } => match &**payload {
            NetworkPayload::Peer(message) => detail_of(&message.body),
            _ => String::new(),
        },
        EventKind::Fact(Fact::ReadByLease { lease_until, .. }) => {
            format!(" It ends at {}.", text::moment(*lease_until))
        }
        EventKind::Apply { outcome: Some(Outcome::Expired(now)), .. } => {
            format!(" It takes the time to be {now}.")
        }
        EventKind::Apply { digest, .. } => {
            format!(" Its keys and values now have the checksum {:04x}.", digest & 0xffff)
        }
        _ => String::new(),
    };
    text::event(event) + &detail
}

fn detail_of(body: &Body) -> String {
    match body {
        Body::AppendEntries(append) => {
            format!(" It asks whether the log has entry {}.", append.prev_log.index)
        }
        Body::AppendEntriesReply(reply) => match reply.outcome {
            AppendOutcome::Success { match_index } => {
                format!(" It confirms the log up to entry {match_index}.")
            }
            AppendOutcome::Failure { .. } => String::new(),
        },
        Body::InstallSnapshot(install) => format!(" It has {} bytes.", install.data.len()),
        _ => String::new(),
    }
}

/// Describes what happens only later.
pub(super) fn later(event: &Event) -> String {
    format!("only at {}, {}", text::moment(event.at), text::event(event))
}

/// Describes a promise: a vote, an acknowledgement, a commit, or an answer to a client.
pub(super) fn promise(made: &Event) -> String {
    match &made.kind {
        EventKind::Send { payload, .. } => match &**payload {
            NetworkPayload::Peer(message) => match &message.body {
                Body::RequestVoteReply(reply) => {
                    format!(
                        "{} promises {} its vote of term {}.",
                        message.from, message.to, reply.campaign_term
                    )
                }
                Body::AppendEntriesReply(reply) => match reply.outcome {
                    AppendOutcome::Success { match_index } => format!(
                        "{} promises {} that it has the log on disk up to entry {match_index}.",
                        message.from, message.to,
                    ),
                    AppendOutcome::Failure { .. } => text::event(made),
                },
                _ => text::event(made),
            },
            _ => text::event(made),
        },
        EventKind::Fact(Fact::Committed { from, to, .. }) => {
            let committed = text::entries(from.next(), *to);
            format!("{} promises that {committed} will never be lost.", text::or_none(made.node))
        }
        _ => text::event(made),
    }
}

/// Returns the title of the card.
pub fn title(rules: &[Rule]) -> String {
    match rules {
        [rule] => crate::text::rules::question(*rule).to_owned(),
        _ => format!("{} rules are left out", rules.len()),
    }
}

/// Returns the rules, in words.
pub fn rules(rules: &[Rule]) -> String {
    match rules {
        [rule] => format!("The rule says no: {} ({})", rule.about(), rule.section()),
        _ => rules.iter().map(|rule| rule.about()).collect::<Vec<_>>().join(" "),
    }
}

/// Says what the search is doing.
pub fn search(is_shrinking: bool) -> &'static str {
    if is_shrinking { "Found one. Making it small:" } else { "Searching:" }
}
