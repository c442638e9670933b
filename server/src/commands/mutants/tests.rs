//! Leaving out a rule of Raft violates a property, and a random search finds the violation. This proves that the checks
//! and the random faults work.
//!
//! For each rule, `tests/data/mutants.json` has the first seed that shows the violation. `make mutants` found it,
//! without any hint where to search. These tests run each seed again: without the rule, the run fails as before, and
//! with all rules, nothing is wrong.

use mini_raft_sim::swarm::{Exercise, examine};
use mini_raft_tests::mutants::{Row, rows};
use mini_raft_tests::search::filter_map;

use super::*;

/// The maximum number of seeds that the search may need.
const SEEDS_MAX: u64 = 3_000;

#[test]
fn the_table_has_every_rule_that_can_be_found() {
    let rows: Vec<_> = rows().into_iter().map(|row| (row.rule, row.section)).collect();
    let can_be_found = Rule::ALL.iter().filter(|rule| rule.breaks() != Breaks::Pace);
    let rules: Vec<_> =
        can_be_found.map(|rule| (rule.name().to_owned(), rule.section().to_owned())).collect();
    assert_eq!(rows, rules, "run `make mutants`");
}

#[test]
fn every_rule_left_out_is_found_where_the_table_says() {
    let wrong = filter_map(&rows(), |Row { rule, seed, wrong, .. }| {
        let seed = seed.filter(|seed| *seed < SEEDS_MAX);
        let Some(seed) = seed else { return Some(format!("{rule} is not found in {SEEDS_MAX} runs")) };
        let rule: Rule = rule.parse().expect("a rule");
        let finding = unmask(rule, &scenario_without(rule, seed));
        let found = finding.map_or("nothing", |finding| finding.wrong.name());
        (found != wrong).then(|| format!("without {rule}, seed {seed} shows {found}, not {wrong}"))
    });
    assert!(wrong.is_empty(), "run `make mutants`:\n{}", wrong.join("\n"));
}

#[test]
fn the_same_seeds_pass_with_all_rules() {
    let found = filter_map(&rows(), |row| {
        Some((row.seed, examine(&random_run::scenario(row.seed?), &mut Exercise::default())?))
    });
    assert_eq!(found, []);
}
