//! The smallest known counterexamples of each rule, found or written by hand: `stored.jsonl`, with a scenario in each line.

use mini_raft_protocol::Rule;
use mini_raft_sim::scenario::Scenario;

use super::Aim;

const STORED: &str = include_str!("stored.jsonl");

/// Returns the stored counterexample of a rule. One of harm exists only if nobody sees the broken property, and harm is
/// possible.
pub fn stored(rule: Rule, aim: Aim) -> Option<Scenario> {
    // Names are unique, and `to_json` writes them first. To read all scenarios would take too long.
    let start = format!(r#"{{"version":1,"name":"{}","#, name(&[rule], aim));
    let line = STORED.lines().find(|line| line.starts_with(&start))?;
    Some(Scenario::from_json(line).unwrap_or_else(|mistakes| panic!("{rule}: {mistakes}")))
}

/// Returns the name of a counterexample without these rules.
pub fn name(rules: &[Rule], aim: Aim) -> String {
    let [first, more @ ..] = rules else { return String::new() };
    let more = if more.is_empty() { String::new() } else { format!(" and {} more", more.len()) };
    let harm = if aim == Aim::Harm { ": somebody is harmed" } else { "" };
    format!("Without {first}{more}{harm}")
}
