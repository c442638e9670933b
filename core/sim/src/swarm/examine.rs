//! Runs a scenario until something is wrong.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use mini_raft_protocol::time::Micros;

use super::coverage::Exercise;
use crate::checked_run::Run;
use crate::cluster::{Event, EventKind};
use crate::scenario::{Check, LeaderIs, Scenario};

/// Maximum number of steps and event queue items in a simulated second. A run with more is endless: servers answer each
/// other for ever. Ordinary runs have a hundredth of it.
const ITEMS_A_SECOND_MAX: u64 = 100_000;

/// What is wrong with a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wrong {
    /// A property of Raft was violated. Contains the property's name.
    Broken(&'static str),
    /// The cluster makes no progress: by the end, an expected leader, commit or applied entry is missing.
    Stuck,
    /// Another expectation of the scenario is not met.
    Unexpected,
    /// The run does not advance: too much happens in too little simulated time.
    Endless,
    /// An assertion of the program failed.
    Panic,
}

impl Wrong {
    /// The name of the property, or `liveness`, `expectation`, `endless` or `panic`.
    pub fn name(self) -> &'static str {
        match self {
            Wrong::Broken(property) => property,
            Wrong::Stuck => "liveness",
            Wrong::Unexpected => "expectation",
            Wrong::Endless => "endless",
            Wrong::Panic => "panic",
        }
    }
}

/// The first problem in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The kind of problem.
    pub wrong: Wrong,
    /// The simulated time.
    pub at: Micros,
    /// A description in one sentence.
    pub detail: String,
}

impl Finding {
    /// Whether both findings are the same problem: the same property or expectation, or the same assertion, whatever
    /// numbers its message contains.
    pub(super) fn is_like(&self, other: &Finding) -> bool {
        self.wrong == other.wrong
            && (self.wrong != Wrong::Panic || self.detail_without_digits() == other.detail_without_digits())
    }

    fn detail_without_digits(&self) -> String {
        self.detail.replace(|char: char| char.is_ascii_digit(), "")
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at {}: {}", self.wrong.name(), self.at, self.detail)
    }
}

/// Runs a scenario until something is wrong: a property is violated whose violation the scenario does not expect, or an
/// expectation is not met. Counts in `exercise` what happened in the run.
pub fn examine(scenario: &Scenario, exercise: &mut Exercise) -> Option<Finding> {
    // The run is kept outside the closure, so that it can say when a panic happened.
    let mut begun = None;
    let found = catch_panic(|| {
        let mut events = Vec::new();
        let run = begun.insert(Run::new(scenario.setup.clone(), scenario.moments(), &mut events));
        let checks = scenario.expect.iter().flat_map(|expect| &expect.checks);
        run.watch_for(checks.filter(|check| check.needs_judge()).cloned().collect());
        find(scenario, run, &mut events, exercise)
    });
    exercise.undecided += begun.as_ref().map_or(0, |run| run.checks().undecided());
    found.unwrap_or_else(|detail| {
        let at = begun.map_or(Micros::ZERO, |run| run.now());
        Some(Finding { wrong: Wrong::Panic, at, detail })
    })
}

/// Runs `work`, and returns the message if it panics.
fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|panic| {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("an assertion failed").to_owned()
    })
}

/// Plays a run up to its first problem: an unexpected violation, an unmet expectation, or events without end.
fn find(
    scenario: &Scenario,
    run: &mut Run,
    events: &mut Vec<Event>,
    exercise: &mut Exercise,
) -> Option<Finding> {
    let expected = scenario.expect.iter().flat_map(|expect| {
        let at = expect.at.unwrap_or(scenario.until).min(scenario.until);
        expect.checks.iter().map(move |check| (at, check))
    });
    // Expected violations are judged after the whole run, all other checks at their moments.
    let (of_run, mut of_moments): (Vec<_>, Vec<_>) =
        expected.partition(|(_, check)| matches!(check, Check::Violations(_)));
    of_moments.sort_by_cached_key(|(at, _)| *at);

    let mut broken: Vec<&'static str> = Vec::new();
    let items_max = (scenario.until.0 / 1_000_000 + 1) * ITEMS_A_SECOND_MAX;
    let mut of_moments = of_moments.into_iter().peekable();
    loop {
        let next = of_moments.peek().map(|(at, _)| *at);
        let until = next.unwrap_or(scenario.until);
        while run.next_at().is_some_and(|at| at <= until) {
            run.step(events);
            for event in events.drain(..) {
                exercise.count(&event);
                if let EventKind::Violation(violation) = event.kind {
                    if !may_break(scenario, violation.property) {
                        let wrong = Wrong::Broken(violation.property);
                        return Some(Finding { wrong, at: event.at, detail: violation.detail });
                    }
                    if !broken.contains(&violation.property) {
                        broken.push(violation.property);
                    }
                }
            }
            if run.items() > items_max {
                let detail = format!("{items_max} things have happened, and it is only {}.", run.now());
                return Some(Finding { wrong: Wrong::Endless, at: run.now(), detail });
            }
        }
        run.run_until(until, events);
        let Some((at, check)) = of_moments.next() else { break };
        if let Err(unmet) = run.result(check) {
            let wrong = if is_progress(check) { Wrong::Stuck } else { Wrong::Unexpected };
            return Some(Finding { wrong, at, detail: unmet.to_string() });
        }
    }
    broken.sort_unstable();
    of_run.into_iter().find_map(|(at, check)| {
        let detail = check.judge(run.world(), &broken).err()?.to_string();
        Some(Finding { wrong: Wrong::Unexpected, at, detail })
    })
}

fn may_break(scenario: &Scenario, property: &str) -> bool {
    scenario.expect.iter().flat_map(|expect| &expect.checks).any(|check| check.permits(property))
}

/// Whether a working cluster must fulfil this expectation sooner or later.
fn is_progress(check: &Check) -> bool {
    let of_leader = matches!(check, Check::Leader(LeaderIs::Someone | LeaderIs::Node(_)));
    of_leader || matches!(check, Check::Applied { .. } | Check::CommittedAtLeast(_))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A failed assertion is a finding, and does not end the search.
    #[test]
    fn the_message_of_a_failed_assertion_is_kept() {
        assert_eq!(catch_panic(|| 7), Ok(7));
        assert_eq!(catch_panic(|| panic!("seed {}", 7)), Err::<(), _>("seed 7".to_owned()));
    }

    /// The run is judged as `mini-raft sim` judges it.
    #[test]
    fn conditions_on_the_course_of_a_run_are_judged() {
        let finding = |expect: &str| {
            let text = format!(r#"{{"version":1,"nodes":3,"until_ms":1000,"expect":[{expect}]}}"#);
            let scenario = Scenario::from_json(&text).expect("it is right");
            examine(&scenario, &mut Exercise::default()).map(|finding| finding.wrong)
        };
        assert_eq!(finding(r#"{"event":{"ev":"role","role":"leader"}}"#), None);
        assert_eq!(finding(r#"{"event":{"ev":"crash"}}"#), Some(Wrong::Unexpected));
        assert_eq!(finding(r#"{"any":[{"violations":["durability"]},{"violations":[]}]}"#), None);
    }

    /// Minimizing a scenario does not mistake one bug for another.
    #[test]
    fn different_assertions_count_as_different_failures() {
        let finding = |wrong, detail: &str| Finding { wrong, at: Micros::ZERO, detail: detail.to_owned() };
        let panic = finding(Wrong::Panic, "entry 7 is gone");
        assert!(panic.is_like(&finding(Wrong::Panic, "entry 12 is gone")));
        assert!(!panic.is_like(&finding(Wrong::Panic, "no leader")));
        assert!(finding(Wrong::Stuck, "a").is_like(&finding(Wrong::Stuck, "b")));
    }
}
