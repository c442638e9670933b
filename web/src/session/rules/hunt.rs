//! The search for a counterexample in the page's worker, and the texts between the two.

use mini_raft_core::counterexample::{self, Aim, name, shrink};
use mini_raft_core::raft::Rule;
use mini_raft_core::scenario::Scenario;

/// The first word of a question to the worker.
pub const SEARCH: &str = "search";

/// Maximum number of runs in a search.
const RUNS_MAX: u64 = 20_000;
/// Number of runs after which the worker reports.
const TOLD_AT_ONCE: u64 = 5;
/// Maximum number of runs to make a counterexample small.
const SHRINK_RUNS_MAX: u64 = 600;
/// Number of times that the worker may end in a failed assertion, which a missing rule can cause.
const FAILURES_MAX: u32 = 20;

/// A search for a counterexample.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Search {
    /// The rules that are left out.
    pub rules: Vec<Rule>,
    /// What the counterexample must show.
    pub aim: Aim,
    /// How many runs were tried.
    pub runs: u64,
    /// Whether the worker searches.
    pub is_running: bool,
    /// Whether it has found something, and makes it small.
    pub is_shrinking: bool,
    /// Why there is no result. Otherwise empty.
    pub error: String,
    /// The seed of the next run.
    pub(super) next: u64,
    /// How often the worker has ended in a failed assertion.
    pub(super) failures: u32,
}

impl Search {
    /// Begins a search with this seed.
    pub(super) fn from(next: u64, rules: Vec<Rule>, aim: Aim) -> Search {
        Search { rules, aim, next, is_running: true, ..Search::default() }
    }

    /// Writes the question for the worker.
    pub(super) fn question(&self) -> String {
        let names: Vec<&str> = self.rules.iter().map(|rule| rule.name()).collect();
        let aim = if self.aim == Aim::Harm { "harm" } else { "law" };
        format!("{SEARCH} {aim} {} {} {}", self.next, RUNS_MAX.saturating_sub(self.runs), names.join(","))
    }
}

/// In the worker: answers the question. Calls `tell` with each part of the answer.
pub fn search(question: &str, tell: &mut dyn FnMut(&str)) {
    let words: Vec<&str> = question.split(' ').collect();
    let [_, aim, first, count, names] = words[..] else { return tell("!no question\n") };
    let aim = if aim == "harm" { Aim::Harm } else { Aim::Law };
    let rules: Vec<Rule> = names.split(',').filter_map(|name| name.parse().ok()).collect();
    let (first, count) = (first.parse().unwrap_or(0), count.parse().unwrap_or(0));
    for (done, seed) in (1..=count).zip(first..) {
        if let Some(found) = counterexample::search(&rules, aim, seed) {
            tell(&format!("found {}\n", seed + 1));
            let mut scenario = shrink(&found, SHRINK_RUNS_MAX);
            scenario.name = name(&rules, aim);
            scenario.about.clear();
            return tell(&format!("{}\n", scenario.to_json()));
        }
        if done % TOLD_AT_ONCE == 0 {
            tell(&format!("{}\n", seed + 1));
        }
    }
    tell("none\n");
}

/// In the page: takes a part of the answer. Returns the counterexample if it is there.
pub(super) fn hear(told: &str, hunt: &mut Search) -> Option<Scenario> {
    for line in told.lines() {
        if line.starts_with('{') {
            (hunt.is_running, hunt.is_shrinking) = (false, false);
            return Scenario::from_json(line).ok();
        }
        if line == "none" {
            hunt.is_running = false;
            hunt.error = format!("Nothing went wrong in {} runs.", hunt.runs);
        } else if let Some(error) = line.strip_prefix('!') {
            hunt.failures += 1;
            hunt.is_shrinking = false;
            if hunt.failures > FAILURES_MAX {
                hunt.is_running = false;
                hunt.error = error.to_owned();
            } else {
                // The run in which the assertion failed is one of those before the next report.
                hunt.next += TOLD_AT_ONCE;
            }
        } else if let Ok(next) = line.trim_start_matches("found ").parse::<u64>() {
            hunt.is_shrinking = line.starts_with('f');
            hunt.runs += next.saturating_sub(hunt.next);
            hunt.next = next;
        }
    }
    None
}
