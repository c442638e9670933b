//! Reads the expectations of a scenario from JSON.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, NodeId, RoleName, Term};
use serde_json::Value;

use super::descent::{Found, Object};
use super::read::{ANY_SPAN, Frame};
use super::{Check, EntryIs, EventLike, Expect, LeaderIs, RunningAre, limits, read_step};
use crate::sim::Target;

/// The properties that `violations` may list, with their names in traces.
const PROPERTIES: [&str; 11] = [
    "election-safety",
    "leader-append-only",
    "log-matching",
    "leader-completeness",
    "state-machine-safety",
    "vote-once",
    "term-monotonic",
    "commit-monotonic",
    "durability",
    "linearizability",
    "exactly-once",
];

const ROLES: [RoleName; 4] =
    [RoleName::Follower, RoleName::PreCandidate, RoleName::Candidate, RoleName::Leader];

type ReadCheck = fn(&Found<'_>, &Frame) -> Option<Check>;

/// The fields that are checks, each with its reader.
const CHECKS: [(&str, ReadCheck); 16] = [
    ("leader", |found, frame| leader(found, frame).map(Check::Leader)),
    ("term", |found, _| found.whole(0..=u64::MAX).map(Term).map(Check::Term)),
    ("term_at_least", |found, _| found.whole(0..=u64::MAX).map(Term).map(Check::TermAtLeast)),
    ("committed_at_least", |found, _| found.whole(0..=u64::MAX).map(Index).map(Check::CommittedAtLeast)),
    ("applied", applied),
    ("role", role),
    ("violations", |found, _| violations(found)),
    ("leaders", |found, _| found.whole(0..=u64::from(limits::NODES)).map(Check::Leaders)),
    ("running", |found, frame| running(found, frame).map(Check::Running)),
    ("entry", |found, _| entry(found).map(Check::Entry)),
    ("event", |found, frame| EventLike::read(found, frame).map(Check::Event)),
    ("for_ms", |found, _| found.millis(ANY_SPAN).map(Check::Passed)),
    ("all", |found, frame| parts(found, frame).map(Check::All)),
    ("any", |found, frame| parts(found, frame).map(Check::Any)),
    ("not", |found, frame| part(found, frame).map(Box::new).map(Check::Not)),
    ("then", |found, frame| parts(found, frame).map(Check::Then)),
];

/// Reads a list of expectations.
pub(super) fn expectations(found: &Found<'_>, frame: &Frame) -> Vec<Expect> {
    let items = found.list(limits::EXPECTATIONS).unwrap_or_default();
    let expect: Vec<Expect> = items.iter().filter_map(|found| expectation(found, frame)).collect();
    let judged = expect.iter().flat_map(|expect| &expect.checks).filter(|check| check.needs_judge());
    refuse_too_many(judged.map(Check::count).sum(), found);
    expect
}

/// A judge looks at every part of a condition after every event.
fn refuse_too_many(parts: usize, found: &Found<'_>) {
    if parts > limits::EXPECTATIONS {
        found.refuse(format!("{parts} conditions, at most {} are allowed", limits::EXPECTATIONS));
    }
}

fn expectation(found: &Found<'_>, frame: &Frame) -> Option<Expect> {
    let object = found.object()?;
    let at = object.optional("at_ms").millis((Micros::ZERO, frame.until));
    Some(Expect { at, checks: checks(&object, frame)? })
}

/// Reads a condition: an object with one or more checks, all of which must be true.
pub fn condition(found: &Found<'_>, frame: &Frame) -> Option<Check> {
    let condition = part(found, frame)?;
    refuse_too_many(condition.count(), found);
    Some(condition)
}

fn part(found: &Found<'_>, frame: &Frame) -> Option<Check> {
    checks(&found.object()?, frame).map(all_of)
}

/// Reads the checks of an object, which may have no other fields besides those that were looked for.
fn checks(object: &Object<'_>, frame: &Frame) -> Option<Vec<Check>> {
    let given: Vec<_> = CHECKS.iter().filter_map(|(name, read)| Some((object.given(name)?, read))).collect();
    let guard = object.given("while");
    object.refuse_others();
    if given.is_empty() {
        let names = CHECKS.map(|(name, _)| name);
        object.refuse(format!("nothing is expected: give one of {}", names.join(", ")));
        return None;
    }
    let checks: Vec<Check> = given.iter().filter_map(|(found, read)| read(found, frame)).collect();
    let Some(guard) = guard else { return Some(checks) };
    let guard = part(&guard, frame)?;
    Some(vec![Check::While { guard: Box::new(guard), check: Box::new(all_of(checks)) }])
}

fn parts(found: &Found<'_>, frame: &Frame) -> Option<Vec<Check>> {
    found.one_or_more(limits::CONDITIONS, |found| part(found, frame))
}

fn all_of(mut checks: Vec<Check>) -> Check {
    match checks.pop() {
        Some(only) if checks.is_empty() => only,
        last => Check::All(checks.into_iter().chain(last).collect()),
    }
}

fn running(found: &Found<'_>, frame: &Frame) -> Option<RunningAre> {
    if !found.value.is_array() {
        return found.whole(0..=u64::from(frame.nodes)).map(RunningAre::Count);
    }
    let mut nodes: Vec<NodeId> = Vec::new();
    for found in found.list(frame.nodes as usize)? {
        match read_step::target(&found, frame)? {
            Target::Node(id) if !nodes.contains(&id) => nodes.push(id),
            Target::Node(id) => return found.wrong(format!("{id} appears twice")),
            _ => return found.wrong_type("a node by its id"),
        }
    }
    nodes.sort_unstable();
    Some(RunningAre::These(nodes))
}

fn entry(found: &Found<'_>) -> Option<EntryIs> {
    let object = found.object()?;
    let number = |name, least| object.optional(name).whole(least..=u64::MAX);
    let (index, term) = (number("index", 1).map(Index), number("term", 1).map(Term));
    let times = number("times", 1).unwrap_or(1);
    let text = |name, most| object.optional(name).text(0..=most).map(str::to_owned);
    let (key, value) = (text("key", limits::KEY_BYTES), text("value", limits::VALUE_BYTES));
    let on = object.required("on").whole(0..=u64::from(limits::NODES));
    object.refuse_others();
    Some(EntryIs { index, term, key, value, times, on: on? })
}

fn leader(found: &Found<'_>, frame: &Frame) -> Option<LeaderIs> {
    match found.value {
        Value::Bool(true) => return Some(LeaderIs::Someone),
        Value::Bool(false) => return Some(LeaderIs::NoOne),
        Value::String(_) => {}
        _ => return found.wrong_type("true, false or a node"),
    }
    match read_step::target(found, frame)? {
        Target::Node(id) => Some(LeaderIs::Node(id)),
        _ => found.wrong_type("true, false or a node by its id"),
    }
}

fn applied(found: &Found<'_>, frame: &Frame) -> Option<Check> {
    let object = found.object()?;
    let node = read_step::target(&object.required("node"), frame);
    let key = object.required("key").text(1..=limits::KEY_BYTES);
    // An expected value may be longer than the values of single requests, because appends make values grow.
    let value = object.required("value").text_or_null();
    object.refuse_others();
    Some(Check::Applied { node: node?, key: key?.to_owned(), value: value?.map(str::to_owned) })
}

fn role(found: &Found<'_>, frame: &Frame) -> Option<Check> {
    let object = found.object()?;
    let node = read_step::target(&object.required("node"), frame);
    let names = ROLES.map(|role| (role.as_str(), role));
    let role = object.required("role").choice("role", names);
    object.refuse_others();
    Some(Check::Role { node: node?, role: role? })
}

fn violations(found: &Found<'_>) -> Option<Check> {
    let properties = found.choices("property", &PROPERTIES.map(|name| (name, name)))?;
    Some(Check::Violations(properties.into_iter().map(str::to_owned).collect()))
}
