//! Searches random runs for a *counterexample*: a run that violates a guarantee because rules of Raft are left out.
//!
//! The search runs in a web worker, which exchanges lines of text with the page. This file has both ends: the page
//! writes a `Search::request`, the worker runs `search`, and the page follows its progress with `read_output`.

use mini_raft_course::counterexample::{self, Aim, name, passes_with_all_rules, shrink};
use mini_raft_protocol::Rule;
use mini_raft_sim::scenario::Scenario;
use mini_raft_sim::swarm::Wrong;

/// The first word of a request to the worker.
pub const SEARCH: &str = "search";

/// Maximum number of runs in a search.
const RUNS_MAX: u64 = 20_000;
/// Number of runs after which the worker reports.
const BATCH: u64 = 5;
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
    /// Whether it has tried all its runs in vain.
    pub found_nothing: bool,
    /// Why the worker has failed. Otherwise empty.
    pub error: String,
    /// The seed of the next run.
    pub(in crate::session) next: u64,
    /// How often the worker has ended in a failed assertion.
    pub(super) failures: u32,
}

impl Search {
    /// Begins a search with this seed.
    pub(super) fn new(next: u64, rules: Vec<Rule>, aim: Aim) -> Search {
        Search { rules, aim, next, is_running: true, ..Search::default() }
    }

    /// Writes the request for the worker.
    pub(super) fn request(&self) -> String {
        let names: Vec<&str> = self.rules.iter().map(|rule| rule.name()).collect();
        let aim = if self.aim == Aim::Harm { "harm" } else { "violation" };
        format!("{SEARCH} {aim} {} {} {}", self.next, RUNS_MAX.saturating_sub(self.runs), names.join(","))
    }
}

/// In the worker: works on the request. Calls `send` with each part of the answer.
///
/// A request reads `search violation 10000 500 rule-a,rule-b`: the aim, the first seed, the number of runs, and the rules.
/// The answer has the next seed after each batch, and after `found` while a run is made small. It ends with a scenario,
/// or with `none`.
pub fn search(request: &str, send: &mut dyn FnMut(&str)) {
    let words: Vec<&str> = request.split(' ').collect();
    let [_, aim, first, count, names] = words[..] else {
        send("!no question\n");
        return;
    };
    let aim = if aim == "harm" { Aim::Harm } else { Aim::Violation };
    let rules: Vec<Rule> = names.split(',').filter_map(|name| name.parse().ok()).collect();
    let first = first.parse().unwrap_or(0);
    let count = count.parse().unwrap_or(0);
    for (done, seed) in (1..=count).zip(first..) {
        let found = counterexample::search(&rules, aim, seed);
        if let Some(found) = found.filter(|(_, finding)| matches!(finding.wrong, Wrong::Broken(_))) {
            send(&format!("found {}\n", seed + 1));
            let mut scenario = shrink(&found, SHRINK_RUNS_MAX);
            scenario.name = name(&rules, aim);
            scenario.about.clear();
            if passes_with_all_rules(&scenario) {
                send(&format!("{}\n", scenario.to_json()));
                return;
            }
        }
        if done % BATCH == 0 {
            send(&format!("{}\n", seed + 1));
        }
    }
    send("none\n");
}

/// In the page: takes a part of the answer. Returns the counterexample if it is there.
///
/// A line is a scenario in JSON, `none` after the last run, `!` with an error, or the next seed. `found` before the
/// seed says that the worker is now making a counterexample small.
pub(super) fn read_output(output: &str, search: &mut Search) -> Option<Scenario> {
    for line in output.lines() {
        if line.starts_with('{') {
            search.is_running = false;
            search.is_shrinking = false;
            return Scenario::from_json(line).inspect_err(|error| search.error = error.to_string()).ok();
        }
        if line == "none" {
            search.is_running = false;
            search.found_nothing = true;
        } else if let Some(error) = line.strip_prefix('!') {
            search.failures += 1;
            search.is_shrinking = false;
            if search.failures > FAILURES_MAX {
                search.is_running = false;
                search.error = error.to_owned();
            } else {
                // The run in which the assertion failed is one of those before the next report.
                search.next += BATCH;
            }
        } else if let Ok(next) = line.trim_start_matches("found ").parse::<u64>() {
            search.is_shrinking = line.starts_with("found ");
            search.runs += next.saturating_sub(search.next);
            search.next = next;
        }
    }
    None
}
