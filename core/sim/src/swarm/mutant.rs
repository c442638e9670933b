//! Mutants: runs without one rule of Raft, which show that the search finds the bugs that the rule prevents.

use mini_raft_protocol::Rule;

use super::coverage::Exercise;
use super::examine::{Finding, Wrong, examine};
use crate::scenario::Scenario;

/// Picks the scenario of this seed, and leaves out a rule. The rest of the scenario does not depend on the rule.
pub fn random_scenario_without(rule: Rule, seed: u64) -> Scenario {
    let mut scenario = super::random_scenario(seed);
    scenario.setup.without = with_safeguards(&[rule]);
    scenario
}

/// Returns these rules, and those that must be left out too, because they would hide the harm.
pub fn with_safeguards(rules: &[Rule]) -> Vec<Rule> {
    let mut without = rules.to_vec();
    if rules.contains(&Rule::OneChangeAtATime) && !rules.contains(&Rule::ChangeNeedsMajority) {
        // This additional safeguard refuses most of the changes that do harm without the rule.
        without.push(Rule::ChangeNeedsMajority);
    }
    without
}

/// Runs a scenario that leaves out the rule. Returns the finding if it [fits](Wrong::fits) the rule. Also returns a
/// failed assertion, which proves nothing about the rule, but must not go unnoticed.
pub fn unmask(rule: Rule, scenario: &Scenario) -> Option<Finding> {
    let finding = examine(scenario, &mut Exercise::default())?;
    (finding.wrong.fits(rule) || finding.wrong == Wrong::Panic).then_some(finding)
}

impl Wrong {
    /// Whether this is the kind of failure that the rule prevents: for a rule of safety or of clients a violated
    /// property, for a rule of liveness or pace missing progress.
    pub fn fits(self, rule: Rule) -> bool {
        if rule.breaks().is_guarantee() { matches!(self, Wrong::Broken(_)) } else { self == Wrong::Stuck }
    }
}
