//! Reads the expectations of a scenario from JSON.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, NodeId, RoleName, Term};
use serde_json::Value;

use super::fields::{Field, Object};
use super::read::{ANY_SPAN, Bounds};
use super::{Check, CutLinks, EntryIs, EventLike, Expect, LeaderIs, RunningAre, limits, read_step};
use crate::cluster::Target;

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

type ReadCheck = fn(&Field<'_>, &Bounds) -> Option<Check>;

/// The fields that are checks, each with its reader.
const CHECKS: [(&str, ReadCheck); 18] = [
    ("leader", |field, bounds| leader(field, bounds).map(Check::Leader)),
    ("term", |field, _| field.whole(0..=u64::MAX).map(Term).map(Check::Term)),
    ("term_at_least", |field, _| field.whole(0..=u64::MAX).map(Term).map(Check::TermAtLeast)),
    ("committed_at_least", |field, _| field.whole(0..=u64::MAX).map(Index).map(Check::CommittedAtLeast)),
    ("applied", applied),
    ("role", role),
    ("violations", |field, _| violations(field)),
    ("leaders", |field, _| field.whole(0..=u64::from(limits::NODES)).map(Check::Leaders)),
    ("running", |field, bounds| running(field, bounds).map(Check::Running)),
    ("entry", |field, _| entry(field).map(Check::Entry)),
    // The node may be one that joins later.
    ("voter", |field, bounds| node(field, &Bounds { nodes: limits::NODES, ..*bounds }).map(Check::Voter)),
    ("cut", |field, bounds| cut(field, bounds).map(Check::Cut)),
    ("event", |field, bounds| EventLike::read(field, bounds).map(Check::Event)),
    ("for_ms", |field, _| field.millis(ANY_SPAN).map(Check::Passed)),
    ("all", |field, bounds| parts(field, bounds).map(Check::All)),
    ("any", |field, bounds| parts(field, bounds).map(Check::Any)),
    ("not", |field, bounds| part(field, bounds).map(Box::new).map(Check::Not)),
    ("then", |field, bounds| parts(field, bounds).map(Check::Then)),
];

/// Reads a list of expectations.
pub(super) fn expectations(field: &Field<'_>, bounds: &Bounds) -> Vec<Expect> {
    let items = field.list(limits::EXPECTATIONS).unwrap_or_default();
    let expect: Vec<Expect> = items.iter().filter_map(|field| expectation(field, bounds)).collect();
    let judged = expect.iter().flat_map(|expect| &expect.checks).filter(|check| check.needs_judge());
    refuse_too_many(judged.map(Check::count).sum(), field);
    expect
}

/// A judge looks at every part of a condition after every event.
fn refuse_too_many(parts: usize, field: &Field<'_>) {
    if parts > limits::EXPECTATIONS {
        field.refuse(format!("{parts} conditions, at most {} are allowed", limits::EXPECTATIONS));
    }
}

fn expectation(field: &Field<'_>, bounds: &Bounds) -> Option<Expect> {
    let object = field.object()?;
    let at = object.optional("at_ms").millis((Micros::ZERO, bounds.until));
    Some(Expect { at, checks: checks(&object, bounds)? })
}

/// Reads a condition: an object with one or more checks, all of which must be true.
pub fn condition(field: &Field<'_>, bounds: &Bounds) -> Option<Check> {
    let condition = part(field, bounds)?;
    refuse_too_many(condition.count(), field);
    Some(condition)
}

fn part(field: &Field<'_>, bounds: &Bounds) -> Option<Check> {
    checks(&field.object()?, bounds).map(all_of)
}

/// Reads the checks of an object, which may have no other fields besides those that were looked for.
fn checks(object: &Object<'_>, bounds: &Bounds) -> Option<Vec<Check>> {
    let given: Vec<_> = CHECKS.iter().filter_map(|(name, read)| Some((object.given(name)?, read))).collect();
    let guard = object.given("while");
    object.refuse_others();
    if given.is_empty() {
        let names = CHECKS.map(|(name, _)| name);
        object.refuse(format!("nothing is expected: give one of {}", names.join(", ")));
        return None;
    }
    let checks: Vec<Check> = given.iter().filter_map(|(field, read)| read(field, bounds)).collect();
    let Some(guard) = guard else { return Some(checks) };
    let guard = part(&guard, bounds)?;
    Some(vec![Check::While { guard: Box::new(guard), check: Box::new(all_of(checks)) }])
}

fn parts(field: &Field<'_>, bounds: &Bounds) -> Option<Vec<Check>> {
    field.one_or_more(limits::CONDITIONS, |field| part(field, bounds))
}

fn all_of(mut checks: Vec<Check>) -> Check {
    match checks.pop() {
        Some(only) if checks.is_empty() => only,
        last => Check::All(checks.into_iter().chain(last).collect()),
    }
}

/// Reads which nodes must run: their number, or a list of their ids.
fn running(field: &Field<'_>, bounds: &Bounds) -> Option<RunningAre> {
    if !field.value.is_array() {
        return field.whole(0..=u64::from(bounds.nodes)).map(RunningAre::Count);
    }
    let mut nodes: Vec<NodeId> = Vec::new();
    for field in field.list(bounds.nodes as usize)? {
        let id = node(&field, bounds)?;
        if nodes.contains(&id) {
            return field.wrong(format!("{id} appears twice"));
        }
        nodes.push(id);
    }
    nodes.sort_unstable();
    Some(RunningAre::These(nodes))
}

fn node(field: &Field<'_>, bounds: &Bounds) -> Option<NodeId> {
    match read_step::target(field, bounds)? {
        Target::Node(id) => Some(id),
        _ => field.wrong_type("a node by its id"),
    }
}

fn cut(field: &Field<'_>, bounds: &Bounds) -> Option<CutLinks> {
    let object = field.object()?;
    let from = object.given("from").and_then(|field| node(&field, bounds));
    let to = object.given("to").and_then(|field| node(&field, bounds));
    let at_least = object.optional("at_least").whole(1..=u64::MAX).unwrap_or(1);
    object.refuse_others();
    Some(CutLinks { from, to, at_least })
}

fn entry(field: &Field<'_>) -> Option<EntryIs> {
    let object = field.object()?;
    let index = object.optional("index").whole(1..=u64::MAX).map(Index);
    let term = object.optional("term").whole(1..=u64::MAX).map(Term);
    let times = object.optional("times").whole(1..=u64::MAX).unwrap_or(1);
    let key = object.optional("key").text(0..=limits::KEY_BYTES).map(str::to_owned);
    let value = object.optional("value").text(0..=limits::VALUE_BYTES).map(str::to_owned);
    let on = object.required("on").whole(0..=u64::from(limits::NODES));
    object.refuse_others();
    Some(EntryIs { index, term, key, value, times, on: on? })
}

/// Reads who must lead: `true` for anybody, `false` for nobody, or the id of a node.
fn leader(field: &Field<'_>, bounds: &Bounds) -> Option<LeaderIs> {
    match field.value {
        Value::Bool(true) => return Some(LeaderIs::Someone),
        Value::Bool(false) => return Some(LeaderIs::NoOne),
        Value::String(_) => {}
        _ => return field.wrong_type("true, false or a node"),
    }
    match read_step::target(field, bounds)? {
        Target::Node(id) => Some(LeaderIs::Node(id)),
        _ => field.wrong_type("true, false or a node by its id"),
    }
}

fn applied(field: &Field<'_>, bounds: &Bounds) -> Option<Check> {
    let object = field.object()?;
    let node = read_step::target(&object.required("node"), bounds);
    let key = object.required("key").text(1..=limits::KEY_BYTES);
    // An expected value may be longer than the values of single requests, because appends make values grow.
    let value = object.required("value").text_or_null();
    object.refuse_others();
    Some(Check::Applied { node: node?, key: key?.to_owned(), value: value?.map(str::to_owned) })
}

fn role(field: &Field<'_>, bounds: &Bounds) -> Option<Check> {
    let object = field.object()?;
    let node = read_step::target(&object.required("node"), bounds);
    let names = ROLES.map(|role| (role.as_str(), role));
    let role = object.required("role").choice("role", names);
    object.refuse_others();
    Some(Check::Role { node: node?, role: role? })
}

fn violations(field: &Field<'_>) -> Option<Check> {
    let properties = field.choices("property", &PROPERTIES.map(|name| (name, name)))?;
    Some(Check::Violations(properties.into_iter().map(str::to_owned).collect()))
}
