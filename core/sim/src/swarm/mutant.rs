//! Mutants: runs without one rule of Raft, which show that the search finds the bugs that the rule prevents.

use mini_raft_protocol::{Breaks, Rule};

use super::coverage::Exercise;
use super::examine::{Finding, Wrong, examine};
use crate::scenario::Scenario;

/// Draws the scenario of this seed, and leaves out a rule. The rest of the scenario does not depend on the rule.
pub fn draw_without(rule: Rule, seed: u64) -> Scenario {
    let mut scenario = super::draw(seed);
    scenario.setup.without = vec![rule];
    if rule == Rule::OneChangeAtATime {
        // This additional safeguard refuses most of the changes that do harm without the rule.
        scenario.setup.without.push(Rule::ChangeNeedsMajority);
    }
    scenario
}

/// Runs the scenario of this seed without the rule. Returns the finding if it is of the kind that the rule prevents:
/// for a rule of safety or of clients a violated property, for a rule of liveness or pace missing progress after the
/// repair. Also returns a failed assertion, which proves nothing about the rule.
pub fn unmask(rule: Rule, seed: u64) -> Option<Finding> {
    let finding = examine(&draw_without(rule, seed), &mut Exercise::default())?;
    let is_it = match rule.breaks() {
        Breaks::Safety | Breaks::Client => matches!(finding.wrong, Wrong::Broken(_) | Wrong::Panic),
        Breaks::Liveness | Breaks::Pace => matches!(finding.wrong, Wrong::Stuck | Wrong::Panic),
    };
    is_it.then_some(finding)
}
