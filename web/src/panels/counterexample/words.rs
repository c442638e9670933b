//! The texts of the card.

use mini_raft_core::raft::{AppendOutcome, Body, Fact, Rule};
use mini_raft_core::sim::{Event, EventKind, Payload};

use crate::text;

/// The titles of the first two sentences.
pub(super) const TITLES: [&str; 2] = ["Here, the rule would have said no", "So a server made a promise"];

/// Returns the title of the last sentence.
pub(super) fn harm(breaks_a_law: bool, is_visible: bool) -> &'static str {
    match (breaks_a_law, is_visible) {
        (false, _) => "The cluster makes no progress",
        (true, false) => "The promise cannot be kept",
        (true, true) => "The harm becomes visible",
    }
}

/// Says what is missing although all faults are over.
pub(super) fn stuck(missing: &str) -> String {
    format!("All faults are over, but the cluster does not recover: {missing}.")
}

/// The labels of the button that goes on.
pub(super) const BREAK: &str = "See it break";
pub(super) const HARM: &str = "Go on to the harm";
/// The same, if no such run is stored.
pub(super) const SEARCH_FOR_HARM: &str = "Search for harm";
pub(super) const AGAIN: &str = "Once more";

/// Label of what happens without the rule and with it.
pub(super) const WITHOUT: &str = "Without it:";
pub(super) const WITH: &str = "With it:";

/// Stands for the event in a run in which nothing happens at this point.
pub(super) const NOTHING: &str = "nothing happens, or it happens later.";

/// Describes what happens only later.
pub(super) fn later(event: &Event) -> String {
    format!("only at {}, {}", text::moment(event.at), text::event(event))
}

/// Describes a promise: a vote, an acknowledgement, a commit, or an answer to a client.
pub(super) fn promise(made: &Event) -> String {
    match &made.kind {
        EventKind::Send { payload, .. } => match &**payload {
            Payload::Peer(message) => match &message.body {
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
            format!("{} promises that {committed} will never be lost.", text::node_or_none(made.node))
        }
        _ => text::event(made),
    }
}

/// Returns the title of the card.
pub(super) fn title(rules: &[Rule]) -> String {
    match rules {
        [rule] => crate::text::rules::question(*rule).to_owned(),
        _ => format!("{} rules are left out", rules.len()),
    }
}

/// Returns the rules, in words.
pub(super) fn rules(rules: &[Rule]) -> String {
    match rules {
        [rule] => format!("The rule says no: {} ({})", rule.about(), rule.section()),
        _ => rules.iter().map(|rule| rule.about()).collect::<Vec<_>>().join(" "),
    }
}

/// Says what the search is doing.
pub(super) fn search(is_shrinking: bool) -> &'static str {
    if is_shrinking { "Found one. Making it small:" } else { "Searching:" }
}
