//! Texts about break-points.

use crate::msg::{BreakPoint, When};

/// The conditions of break-points, each with the end of a sentence whose subject is the node.
pub const WHEN: [(When, &str); 9] = [
    (When::Leads, "becomes the leader"),
    (When::StepsDown, "steps down as leader"),
    (When::TimesOut, "reaches its election timeout"),
    (When::Commits, "commits an entry, as leader"),
    (When::Receives("append-entries"), "receives AppendEntries"),
    (When::Receives("append-entries-reply"), "receives an answer to AppendEntries"),
    (When::Receives("request-vote"), "receives RequestVote"),
    (When::Receives("client-request"), "receives a client's request"),
    (When::Broken, "… any check fails"),
];

/// Describes the condition of a break-point, for use after "when".
pub fn label(point: &BreakPoint) -> String {
    let words = WHEN.iter().find(|(when, _)| *when == point.when).map_or("", |(_, words)| words);
    match point.node {
        _ if point.when == When::Broken => "any check fails".to_owned(),
        Some(node) => format!("node-{node} {words}"),
        None => format!("any node {words}"),
    }
}
