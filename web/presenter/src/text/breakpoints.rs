//! Texts about break-points.

use crate::msg::{BreakCondition, Breakpoint};

/// The conditions of break-points, each with the end of a sentence whose subject is the node.
pub const WHEN: [(BreakCondition, &str); 9] = [
    (BreakCondition::Leads, "becomes the leader"),
    (BreakCondition::StepsDown, "steps down as leader"),
    (BreakCondition::TimesOut, "reaches its election timeout"),
    (BreakCondition::Commits, "commits an entry, as leader"),
    (BreakCondition::Receives("append-entries"), "receives AppendEntries"),
    (BreakCondition::Receives("append-entries-reply"), "receives an answer to AppendEntries"),
    (BreakCondition::Receives("request-vote"), "receives RequestVote"),
    (BreakCondition::Receives("client-request"), "receives a client's request"),
    (BreakCondition::Broken, "… any check fails"),
];

/// Describes the condition of a break-point, for use after "when".
pub fn label(point: &Breakpoint) -> String {
    if point.when == BreakCondition::Broken {
        return "any check fails".to_owned();
    }
    let words = WHEN.iter().find(|(when, _)| *when == point.when).map_or("", |(_, words)| words);
    match point.node {
        Some(node) => format!("node-{node} {words}"),
        None => format!("any node {words}"),
    }
}
