//! Runs that go wrong because rules of Raft are left out.
//!
//! [`explain`] measures where such a run parts from the one with all rules, and what goes wrong in the end. It cannot
//! know how the one leads to the other. Only a [`stored`](stored()) run has a [`card`] that tells this.

mod cards;
mod continuation;
mod search;
mod stored;

pub use cards::{CardStep, card};
pub use search::{passes_with_all_rules, search, shrink};
pub use stored::{name, stored};

use mini_raft_protocol::time::Micros;
use mini_raft_sim::check::Property;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::event::Violation;
use mini_raft_sim::cluster::{Event, EventKind, Setup};
use mini_raft_sim::scenario::{Check, Scenario};
use mini_raft_sim::swarm::{Exercise, Wrong, examine};

/// The properties whose violation somebody sees: state machines differ, or a client was told something false.
const VISIBLE: [Property; 3] =
    [Property::StateMachineSafety, Property::Linearizability, Property::ExactlyOnce];

/// How many events of a run are examined. The page cannot react meanwhile, and a link may hold any run.
const EVENTS_MAX: usize = 20_000;

/// What a counterexample shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Aim {
    /// A property of Raft breaks, or the cluster makes no progress.
    #[default]
    Violation,
    /// The harm is visible: state machines differ, or a client was told something false.
    Harm,
}

/// How a run goes wrong without a rule.
#[derive(Clone, Debug, PartialEq)]
pub struct Explanation {
    /// The moment of the first event that differs from the run with all rules.
    pub parted_at: Micros,
    /// The violation of a property. `None` if the cluster only makes no progress.
    pub broken: Option<Event>,
    /// The expected progress that is missing. `None` if a property breaks.
    pub missing: Option<Check>,
    /// When the property breaks, or when the progress is missed.
    pub at: Micros,
}

impl Explanation {
    /// Returns what the check has found in the event [`broken`](Self::broken).
    pub fn violation(&self) -> Option<&Violation> {
        match &self.broken.as_ref()?.kind {
            EventKind::Violation(violation) => Some(violation),
            _ => None,
        }
    }

    /// Whether somebody sees the harm: state machines differ, or a client was told something false.
    pub fn is_visible(&self) -> bool {
        self.broken.as_ref().is_some_and(|event| is_violation_for(event, Aim::Harm))
    }
}

/// Finds out how this scenario, which leaves out rules, goes wrong. Returns `None` if it does not, or only after
/// too many events.
///
/// It goes wrong if a property breaks. With [`Aim::Violation`], it also does if expected progress is missing.
pub fn explain(scenario: &Scenario, aim: Aim) -> Option<Explanation> {
    let without = play(scenario, scenario.setup.clone(), |event| is_violation_for(event, aim));
    let broken = without.last().filter(|event| is_violation_for(event, aim)).cloned();
    let (at, missing) = match &broken {
        Some(broken) => (broken.at, None),
        None if without.len() >= EVENTS_MAX => return None,
        None if aim == Aim::Harm || scenario.expect.is_empty() => return None,
        None => {
            let found = examine(scenario, &mut Exercise::default());
            let stuck = found.filter(|finding| finding.wrong == Wrong::Stuck)?;
            (stuck.at, unmet_at(scenario, stuck.at))
        }
    };
    // The run with all rules is needed only up to its first different event.
    let differs = |event: &Event| without.get(event.seq as usize) != Some(event);
    let with = play(scenario, kept(&scenario.setup), |event| event.at > at || differs(event));
    let equal = without.iter().zip(&with).take_while(|(ours, theirs)| ours == theirs).count();
    let first_different = [without.get(equal), with.get(equal)].into_iter().flatten();
    let parted_at = first_different.map(|event| event.at).fold(at, Micros::min);
    Some(Explanation { parted_at, broken, missing, at })
}

/// Returns the first expectation for this moment that is not met.
fn unmet_at(scenario: &Scenario, at: Micros) -> Option<Check> {
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
    run.run_until(at, &mut Vec::new());
    let due = scenario.expect.iter().filter(|expect| expect.at.unwrap_or(scenario.until) == at);
    due.flat_map(|expect| &expect.checks).find(|check| check.judge(run.world(), &[]).is_err()).cloned()
}

/// Whether this event is a violation that counts for this aim.
fn is_violation_for(event: &Event, aim: Aim) -> bool {
    match &event.kind {
        EventKind::Violation(violation) => aim == Aim::Violation || is_visible(violation.property),
        _ => false,
    }
}

/// Whether somebody sees a violation of this property.
fn is_visible(property: &str) -> bool {
    VISIBLE.iter().any(|visible| visible.name() == property)
}

/// Returns the setup with all rules.
pub fn kept(setup: &Setup) -> Setup {
    Setup { without: Vec::new(), ..setup.clone() }
}

/// Plays a scenario to its end, or to the first event for which `is_last` is true.
fn play(scenario: &Scenario, setup: Setup, is_last: impl Fn(&Event) -> bool) -> Vec<Event> {
    let mut events = Vec::new();
    let mut run = Run::new(setup, scenario.moments(), &mut events);
    let mut seen = 0;
    while run.next_at().is_some_and(|at| at <= scenario.until) && events.len() < EVENTS_MAX {
        run.step(&mut events);
        if let Some(last) = events[seen..].iter().position(&is_last) {
            events.truncate(seen + last + 1);
            break;
        }
        seen = events.len();
    }
    events
}
