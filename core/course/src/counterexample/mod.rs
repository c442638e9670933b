//! Runs that go wrong because rules of Raft are left out, and why they do.
//!
//! [`explain`] plays the same steps twice, without the rules and with them. At the first event that differs, a rule
//! would have said no. From then on, servers make promises that they would not have made with the rule, and sooner or
//! later one of these promises is broken.

mod continuation;
mod search;
mod stored;

pub use search::{search, shrink};
pub use stored::{name, stored};

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{AppendOutcome, Body, Fact, RoleName, VoteRefusal};
use mini_raft_sim::check::Property;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::event::NetworkPayload;
use mini_raft_sim::cluster::{Event, EventKind, Setup};
use mini_raft_sim::scenario::{Check, Scenario};
use mini_raft_sim::swarm::{Exercise, Wrong, examine};

/// The properties whose violation somebody sees: state machines differ, or a client was told something false.
const VISIBLE: [Property; 3] =
    [Property::StateMachineSafety, Property::Linearizability, Property::ExactlyOnce];

/// How long a run may go on, in events: a run without a rule may never come to rest.
const EVENTS_MAX: usize = 200_000;

/// What a counterexample shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Aim {
    /// A property of Raft breaks, or the cluster makes no progress.
    #[default]
    Law,
    /// The harm is visible: state machines differ, or a client was told something false.
    Harm,
}

/// Why a run goes wrong without a rule.
#[derive(Clone, Debug, PartialEq)]
pub struct Explanation {
    /// What a server does because it lacks the rules. `None` if it does nothing.
    pub without: Option<Event>,
    /// What the server does instead with all rules, perhaps later. `None` if it does nothing.
    pub with: Option<Event>,
    /// The first promise that would not have been made with all rules: a vote, an acknowledgement, a commit, or an
    /// answer to a client.
    pub promise: Option<Event>,
    /// The violation of a property. `None` if the cluster only makes no progress.
    pub broken: Option<Event>,
    /// The expected progress that is missing. `None` if a property breaks.
    pub missing: Option<Check>,
    /// When the property breaks, or when the progress is missed.
    pub at: Micros,
}

impl Explanation {
    /// The moment at which the runs with and without the rules part.
    pub fn parted_at(&self) -> Micros {
        let first = [&self.without, &self.with].into_iter().flatten().map(|event| event.at).min();
        first.unwrap_or(self.at)
    }

    /// Whether somebody sees the harm: state machines differ, or a client was told something false.
    pub fn is_visible(&self) -> bool {
        self.broken.as_ref().is_some_and(|event| is_violation_for(event, Aim::Harm))
    }
}

/// Explains why this scenario, which leaves out rules, goes wrong. Returns `None` if it does not.
///
/// It goes wrong if a property breaks. With [`Aim::Law`], it also does if expected progress is missing.
pub fn explain(scenario: &Scenario, aim: Aim) -> Option<Explanation> {
    let without = play(scenario, scenario.setup.clone(), |event| is_violation_for(event, aim));
    let broken = without.last().filter(|event| is_violation_for(event, aim)).cloned();
    let (at, missing) = match &broken {
        Some(broken) => (broken.at, None),
        None if aim == Aim::Harm || scenario.expect.is_empty() => return None,
        None => {
            let found = examine(scenario, &mut Exercise::default());
            let stuck = found.filter(|finding| finding.wrong == Wrong::Stuck)?;
            (stuck.at, unmet_at(scenario, stuck.at))
        }
    };
    let with = play(scenario, kept(&scenario.setup), |event| event.at > at);
    // The runs are equal up to this position. "Ours" is the one without the rules.
    let parting = without
        .iter()
        .zip(&with)
        .take_while(|(ours, theirs)| is_same(ours, theirs) && ours.at == theirs.at)
        .count();
    let (ours, theirs) = match first_opposite_answers(&without[parting..], &with[parting..]) {
        Some((granted, refused)) => (Some(granted), Some(refused)),
        None => first_difference(&without[parting..], &with[parting..]),
    };
    // A cluster that only makes no progress breaks no promise.
    let promise = match ours {
        Some(ours) if broken.is_some() => first_extra_promise(&without, ours, &with[parting..]),
        _ => None,
    };
    Some(Explanation {
        promise: promise.cloned(),
        without: ours.cloned(),
        with: theirs.cloned(),
        broken,
        missing,
        at,
    })
}

/// Returns the first expectation for this moment that is not met.
fn unmet_at(scenario: &Scenario, at: Micros) -> Option<Check> {
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
    run.run_until(at, &mut Vec::new());
    let due = scenario.expect.iter().filter(|expect| expect.at.unwrap_or(scenario.until) == at);
    due.flat_map(|expect| &expect.checks).find(|check| check.judge(run.world(), &[]).is_err()).cloned()
}

/// Returns the first vote or acknowledgement that a server gives without the rules, and refuses with them.
fn first_opposite_answers<'e>(without: &'e [Event], with: &'e [Event]) -> Option<(&'e Event, &'e Event)> {
    let parted_at = without.first()?.at;
    without.iter().find_map(|granted| {
        // Events are in the order of time.
        let from = with.partition_point(|event| event.at < granted.at);
        let mut others = with[from..].iter().take_while(|event| event.at == granted.at);
        let refused = others
            .find(|other| replaces(granted, other) && are_opposite_answers(granted, other, parted_at))?;
        Some((granted, refused))
    })
}

/// Whether one event grants the request that the other refuses, in a way that the missing rules can explain.
fn are_opposite_answers(granted: &Event, refused: &Event, parted_at: Micros) -> bool {
    match (&granted.kind, &refused.kind) {
        (
            EventKind::Fact(Fact::VoteGranted { candidate: ours, campaign_term: our_term, pre_vote, .. }),
            EventKind::Fact(Fact::VoteRefused {
                candidate: theirs,
                campaign_term: their_term,
                pre_vote: other,
                why,
            }),
        ) => {
            // A rule about comparing logs shows in the first difference. Later, the logs differ because of another rule.
            !matches!(why, VoteRefusal::LogNotUpToDate { .. })
                && (ours, our_term, pre_vote) == (theirs, their_term, other)
        }
        (
            EventKind::Fact(Fact::AppendAccepted { leader: ours, prev_log: our_log, .. }),
            EventKind::Fact(Fact::AppendRefused { leader: theirs, prev_log: their_log, .. }),
        ) => {
            // Later, the logs of the two runs differ anyway, so a refusal says nothing about the rule.
            granted.at == parted_at && (ours, our_log) == (theirs, their_log)
        }
        _ => false,
    }
}

/// Returns the first event that only one of the runs has, and what happens in its place in the other one.
///
/// Both lists begin where the runs part. The result is the event without the rules, and then the one with them.
fn first_difference<'e>(without: &'e [Event], with: &'e [Event]) -> (Option<&'e Event>, Option<&'e Event>) {
    match (without.first(), with.first()) {
        (Some(ours), Some(theirs)) if replaces(ours, theirs) => (Some(ours), Some(theirs)),
        (ours, Some(theirs)) if ours.is_none_or(|ours| theirs.at < ours.at) => {
            // Perhaps it only happens later.
            (without.iter().find(|event| is_same(event, theirs)), Some(theirs))
        }
        (Some(ours), _) => (Some(ours), with.iter().find(|event| is_same(event, ours))),
        (None, _) => (None, None),
    }
}

/// Whether one event takes the place of the other in a run with other rules.
fn replaces(one: &Event, other: &Event) -> bool {
    one.at == other.at && one.node == other.node
}

/// Returns the first promise that follows from this event and is not made with all rules. If none follows from it,
/// returns the first such promise after it.
///
/// A promise is something that others rely on, such as a vote or a commit. `events` is the run without the rules,
/// `parting` its first event that differs, and `with` the rest of the run with all rules.
fn first_extra_promise<'e>(events: &'e [Event], parting: &Event, with: &[Event]) -> Option<&'e Event> {
    let root = parting.cause.unwrap_or(parting.seq);
    let later = events.iter().filter(|event| event.seq >= parting.seq && is_promise(event));
    let mut broken =
        later.filter(|event| !with.iter().any(|other| other.at <= event.at && is_same(other, event)));
    let first = broken.clone().next();
    broken.find(|event| follows_from(events, event, root)).or(first)
}

/// Whether the chain of an event's causes leads back to the event with the number `root`.
fn follows_from(events: &[Event], event: &Event, root: u64) -> bool {
    let mut seq = event.seq;
    while seq > root {
        let Some(cause) = events[seq as usize].cause else { return false };
        seq = cause;
    }
    seq == root
}

/// Whether this event is a violation that counts for this aim.
fn is_violation_for(event: &Event, aim: Aim) -> bool {
    match &event.kind {
        EventKind::Violation(violation) => aim == Aim::Law || is_visible(violation.property),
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

/// Whether somebody may rely on what this event says.
fn is_promise(event: &Event) -> bool {
    match &event.kind {
        EventKind::Send { payload, .. } => match &**payload {
            NetworkPayload::Peer(message) => match &message.body {
                Body::RequestVoteReply(reply) => reply.vote_granted,
                Body::AppendEntriesReply(reply) => matches!(reply.outcome, AppendOutcome::Success { .. }),
                _ => false,
            },
            _ => false,
        },
        EventKind::Fact(Fact::Committed { .. } | Fact::RoleChanged { to: RoleName::Leader, .. }) => true,
        EventKind::Return { result, .. } => result.is_ok(),
        _ => false,
    }
}

/// Whether both events say the same, perhaps at other times. Messages have other numbers in other runs.
fn is_same(one: &Event, other: &Event) -> bool {
    let is_same = match (&one.kind, &other.kind) {
        (
            EventKind::Send { to: ours, payload: our, .. },
            EventKind::Send { to: theirs, payload: their, .. },
        ) => ours == theirs && our == their,
        (
            EventKind::Fact(Fact::Committed { to: ours, .. }),
            EventKind::Fact(Fact::Committed { to: theirs, .. }),
        ) => ours == theirs,
        (ours, theirs) => ours == theirs,
    };
    is_same && one.node == other.node
}
