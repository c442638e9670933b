//! Searches for counterexamples with random scenarios.

use mini_raft_protocol::{Index, Rule};
use mini_raft_sim::check::Property;
use mini_raft_sim::scenario::{Check, Expect, Scenario};
use mini_raft_sim::swarm::{self, Exercise, Finding, Wrong, examine, minimize};

use super::continuation::with_random_continuation;
use super::{Aim, is_visible, kept, stored};

/// Runs the random scenario of this seed without the rules. Returns the scenario and its problem, if it shows what the
/// rules prevent.
pub fn search(rules: &[Rule], aim: Aim, seed: u64) -> Option<(Scenario, Finding)> {
    let mut scenario = random_scenario(rules, aim, seed);
    scenario.setup.without = swarm::with_safeguards(rules);
    if aim == Aim::Harm {
        // The run must go on past a violation that nobody sees, until somebody is harmed.
        scenario.expect = vec![Expect { at: None, checks: vec![allow_invisible_violations()] }];
    }
    let finding = examine(&scenario, &mut Exercise::default())?;
    let fits_a_rule = rules.iter().any(|rule| finding.wrong.fits(*rule));
    fits_a_rule.then_some((scenario, finding))
}

/// Returns the scenario that the search tries for this seed.
///
/// Harm is most likely right after a guarantee has broken. So a search for harm takes the stored counterexample of the
/// first rule, and adds random faults and writes to it. Every fourth seed starts from scratch, to find other ways.
fn random_scenario(rules: &[Rule], aim: Aim, seed: u64) -> Scenario {
    if aim == Aim::Harm
        && !seed.is_multiple_of(4)
        && let Some(rule) = rules.first()
        && let Some(counterexample) = stored(*rule, Aim::Violation)
    {
        return with_random_continuation(counterexample, seed);
    }
    swarm::random_scenario(seed)
}

/// Returns the smallest scenario that goes wrong in the same way, after at most `runs_max` runs.
pub fn shrink(found: &(Scenario, Finding), runs_max: u64) -> Scenario {
    let (scenario, finding) = found;
    let mut scenario = minimize(scenario, finding, runs_max).scenario;
    if finding.wrong != Wrong::Stuck {
        scenario.expect.clear();
    }
    scenario
}

/// Whether a run that goes wrong is evidence against its missing rules: with all rules, it does not. Lost disks, for
/// example, can break a guarantee whatever the rules are.
pub fn passes_with_all_rules(scenario: &Scenario) -> bool {
    examine(&Scenario { setup: kept(&scenario.setup), ..scenario.clone() }, &mut Exercise::default())
        .is_none()
}

/// Returns an expectation that is always met, and permits all violations that nobody sees.
fn allow_invisible_violations() -> Check {
    let hidden = Property::ALL.iter().map(|property| property.name()).filter(|name| !is_visible(name));
    Check::Any(vec![
        Check::Violations(hidden.map(str::to_owned).collect()),
        Check::CommittedAtLeast(Index::ZERO),
    ])
}
