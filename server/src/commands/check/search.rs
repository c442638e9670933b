//! Many runs on several threads. The result does not depend on the number of threads.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::mpsc::Receiver;

use mini_raft_protocol::Rule;
use mini_raft_sim::scenario::Scenario;
use mini_raft_sim::swarm::{Exercise, Finding, examine};

use crate::{parallel, random_run};

pub(super) struct Search {
    /// The scenarios with their names. If there are none, a random scenario is drawn from each seed.
    pub(super) scenarios: Vec<(String, Scenario)>,
    pub(super) seeds: Range<u64>,
    pub(super) without: Vec<Rule>,
}

impl Search {
    /// The number of runs: every scenario with every seed.
    pub(super) fn runs(&self) -> u64 {
        (self.seeds.end - self.seeds.start).saturating_mul(self.scenarios.len().max(1) as u64)
    }

    /// Whether a run tested nothing. A scenario from a file may be about elections only, so a change
    /// of role is enough there.
    pub(super) fn is_idle(&self, exercise: &Exercise) -> bool {
        if self.scenarios.is_empty() { exercise.is_idle() } else { exercise.roles.is_empty() }
    }

    /// Returns the scenario of a run, and its index in `scenarios`. All runs with the same seed follow each other.
    fn scenario(&self, run: u64) -> (Option<usize>, Scenario) {
        let count = self.scenarios.len().max(1) as u64;
        let seed = self.seeds.start + run / count;
        let scenario_index = (run % count) as usize;
        let (scenario_index, mut scenario) = match self.scenarios.get(scenario_index) {
            Some((_, scenario)) => (Some(scenario_index), scenario.clone()),
            None => (None, random_run::scenario(seed)),
        };
        scenario.setup.seed = seed;
        let more = self.without.iter().filter(|rule| !scenario.setup.without.contains(rule));
        let more: Vec<Rule> = more.copied().collect();
        scenario.setup.without.extend(more);
        (scenario_index, scenario)
    }
}

#[derive(Default)]
pub(super) struct SearchResult {
    /// The number of runs, up to the first that failed.
    pub(super) runs: u64,
    /// The number of runs that tested nothing.
    pub(super) idle: u64,
    /// The indexes in `Search::scenarios` of the scenarios that tested something with any seed.
    pub(super) busy: BTreeSet<usize>,
    /// What happened in all these runs.
    pub(super) exercise: Exercise,
    /// The first run that failed.
    pub(super) failure: Option<FailedRun>,
}

pub(super) struct FailedRun {
    /// The index in `Search::scenarios`; `None` for a random scenario.
    pub(super) scenario_index: Option<usize>,
    pub(super) seed: u64,
    pub(super) scenario: Scenario,
    /// What went wrong.
    pub(super) finding: Finding,
}

/// The result of one run.
struct Done {
    scenario_index: Option<usize>,
    exercise: Exercise,
    failure: Option<FailedRun>,
}

/// Does the runs on `jobs` threads, until one fails. If several fail, the one with the lowest number counts, whichever
/// thread was first, and the result covers the runs up to it. Calls `progress` with the number of runs that are done.
pub(super) fn run(search: &Search, jobs: usize, progress: impl FnMut(u64)) -> anyhow::Result<SearchResult> {
    let work = |run| examine_run(search, run);
    parallel::run(0..search.runs(), jobs, || false, work, |results| collect(search, results, progress))
}

/// Collects the results of the threads in the order of the runs. Returning drops the receiver, which ends the threads.
///
/// A result waits in `early` until those of all earlier runs have come. So the reported failure is always the first.
fn collect(search: &Search, receiver: Receiver<(u64, Done)>, mut progress: impl FnMut(u64)) -> SearchResult {
    let mut outcome = SearchResult::default();
    let mut early = BTreeMap::new();
    for (run, done) in receiver {
        early.insert(run, done);
        while let Some(Done { scenario_index, exercise, failure }) = early.remove(&outcome.runs) {
            outcome.runs += 1;
            if search.is_idle(&exercise) {
                outcome.idle += 1;
            } else {
                outcome.busy.extend(scenario_index);
            }
            outcome.exercise.add(&exercise);
            if failure.is_some() {
                return SearchResult { failure, ..outcome };
            }
        }
        progress(outcome.runs);
    }
    outcome
}

fn examine_run(search: &Search, run: u64) -> Done {
    let (scenario_index, scenario) = search.scenario(run);
    let mut exercise = Exercise::default();
    let found = examine(&scenario, &mut exercise);
    let seed = scenario.setup.seed;
    let failure = found.map(|finding| FailedRun { scenario_index, seed, scenario, finding });
    Done { scenario_index, exercise, failure }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first failing seed and all counts are the same, however many threads there are.
    #[test]
    fn the_number_of_threads_does_not_change_the_result() {
        let search = Search { scenarios: Vec::new(), seeds: 10..300, without: vec![Rule::LogUpToDateTerm] };
        let [one, many] = [1, 4].map(|jobs| run(&search, jobs, |_| {}).expect("threads"));
        assert_eq!((one.runs, one.idle, one.exercise), (many.runs, many.idle, many.exercise));
        let seed = |failure: Option<FailedRun>| failure.map(|failure| (failure.seed, failure.finding));
        let (one, many) = (seed(one.failure), seed(many.failure));
        assert!(one.is_some() && one == many);
    }
}
