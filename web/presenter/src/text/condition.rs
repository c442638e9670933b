//! The conditions of lessons in words: what they ask for, and how things stand instead.

use mini_raft_core::raft::{Body, NodeId, RoleName};
use mini_raft_core::scenario::{Check, EntryIs, EventLike, LeaderIs, RunningAre};
use mini_raft_core::sim::{Flight, Machine, NetworkPayload, Status, World};
use serde_json::Value;

use super::{listed, names, property, span, target};

/// Describes a condition as a clause: `node-3 leads`.
pub fn clause(check: &Check) -> String {
    let joined = |list: &[Check], word| list.iter().map(clause).collect::<Vec<_>>().join(word);
    match check {
        Check::Leader(LeaderIs::Someone) => "a server leads".to_owned(),
        Check::Leader(LeaderIs::NoOne) => "nobody leads".to_owned(),
        Check::Leader(LeaderIs::Node(node)) => format!("{node} leads"),
        Check::Leaders(1) => "exactly 1 server leads".to_owned(),
        Check::Leaders(count) => format!("exactly {count} servers lead"),
        Check::Term(term) => format!("the highest term is {term}"),
        Check::TermAtLeast(term) => format!("a server reaches term {term}"),
        Check::CommittedAtLeast(index) => format!("entry {index} is committed"),
        Check::Applied { node, key, value: Some(value) } => format!("{} has {key} = {value}", target(*node)),
        Check::Applied { node, key, value: None } => format!("{} has no value for {key}", target(*node)),
        Check::Role { node, role } => match (target(*node), role) {
            (node, RoleName::Follower) => format!("{node} is a follower"),
            (node, RoleName::PreCandidate) => format!("{node} is a pre-candidate"),
            (node, RoleName::Candidate) => format!("{node} is a candidate"),
            (node, RoleName::Leader) => format!("{node} is the leader"),
        },
        Check::Violations(broken) if broken.is_empty() => "every promise holds".to_owned(),
        Check::Violations(broken) => {
            format!("the run breaks {}", listed(broken.iter().map(|name| property(name)).collect()))
        }
        Check::Running(RunningAre::Count(1)) => "exactly 1 server runs".to_owned(),
        Check::Running(RunningAre::Count(count)) => format!("exactly {count} servers run"),
        Check::Running(RunningAre::These(nodes)) => match &nodes[..] {
            [] => "no server runs".to_owned(),
            [node] => format!("only {node} runs"),
            _ => format!("only {} run", names(nodes)),
        },
        Check::Entry(wanted) => match wanted.on {
            0 => format!("no log has {}", entry(wanted)),
            1 => format!("exactly 1 log has {}", entry(wanted)),
            count => format!("exactly {count} logs have {}", entry(wanted)),
        },
        Check::Event(wanted) => event(wanted),
        Check::Passed(time) => format!("{} pass", span(*time)),
        Check::All(list) => joined(list, " and "),
        Check::Any(list) => joined(list, ", or "),
        Check::Then(list) => joined(list, ", and then "),
        Check::While { guard, check } => format!("{} while {}", clause(check), clause(guard)),
        Check::Not(check) => opposite(check),
    }
}

/// Says that a condition is not true: `node-3 does not lead`.
pub fn opposite(check: &Check) -> String {
    match check {
        Check::Not(check) => clause(check),
        Check::Leader(LeaderIs::Node(node)) => format!("{node} does not lead"),
        Check::Entry(wanted @ EntryIs { on: 0, .. }) => format!("a log has {}", entry(wanted)),
        Check::Event(_) | Check::Then(_) => format!("it does not happen that {}", clause(check)),
        _ => format!("it is not true that {}", clause(check)),
    }
}

/// Says how things stand in the matter of a condition, if one moment can tell.
pub fn present(check: &Check, world: &World) -> Option<String> {
    let those = |is_one: &dyn Fn(&Machine) -> bool| -> Vec<NodeId> {
        world.machines().iter().filter(|machine| is_one(machine)).map(Machine::id).collect()
    };
    let runs = |machine: &Machine| machine.status() == Status::Running;
    Some(match check {
        Check::Running(_) => match &those(&|machine| !runs(machine))[..] {
            [] => "All servers run.".to_owned(),
            [stopped] => format!("{stopped} is stopped."),
            stopped => format!("{} are stopped.", names(stopped)),
        },
        Check::Leader(_) | Check::Leaders(_) => {
            match &those(&|it| runs(it) && it.node().is_some_and(|node| node.role() == RoleName::Leader))[..]
            {
                [] => "Nobody leads now.".to_owned(),
                [leader] => format!("{leader} leads now."),
                leaders => format!("{} lead now.", names(leaders)),
            }
        }
        Check::Entry(wanted) => {
            let is_in =
                |on: &u64| Check::Entry(EntryIs { on: *on, ..wanted.clone() }).judge(world, &[]).is_ok();
            let count = (0..=world.machines().len() as u64).find(is_in)?;
            match (count, wanted.times) {
                (1, 1) => "1 log has it now.".to_owned(),
                (_, 1) => format!("{count} logs have it now."),
                (1, times) => format!("1 log has it {times} times now."),
                (_, times) => format!("{count} logs have it {times} times now."),
            }
        }
        // Other messages are sent again and again.
        Check::Event(event)
            if event.ev() == "deliver"
                && event.fields().get("kind").is_some_and(|kind| kind == "install-snapshot") =>
        {
            let is_snapshot = |flight: &&Flight| matches!(&*flight.payload, NetworkPayload::Peer(it) if matches!(it.body, Body::InstallSnapshot(_)));
            match world.flights().find(is_snapshot) {
                Some(_) => "A snapshot is under way.".to_owned(),
                None => "No snapshot is under way.".to_owned(),
            }
        }
        Check::Not(check) => return present(check, world),
        Check::Any(list) => return present(list.first()?, world),
        _ => return None,
    })
}

/// Names the entry that a condition asks for.
fn entry(wanted: &EntryIs) -> String {
    let entry = match (wanted.index, wanted.term) {
        (Some(index), Some(term)) => format!("entry {index} of term {term}"),
        (Some(index), None) => format!("entry {index}"),
        (None, Some(term)) => format!("an entry of term {term}"),
        (None, None) => "an entry".to_owned(),
    };
    let entry = match (&wanted.key, &wanted.value) {
        (Some(key), Some(value)) => format!("{entry} with {key} = {value}"),
        (Some(word), None) | (None, Some(word)) => format!("{entry} with {word}"),
        (None, None) => entry,
    };
    if wanted.times == 1 { entry } else { format!("{entry} {} times", wanted.times) }
}

/// The fields for which the clause has no place follow in brackets, so that it hides no demand.
fn event(event: &EventLike) -> String {
    let mut used = vec!["ev"];
    let mut field = |name: &'static str, absent: &str| {
        used.push(name);
        event.fields().get(name).map_or(absent.to_owned(), value)
    };
    let has = |name| event.fields().contains_key(name);
    let mut words = match event.ev() {
        ev @ ("invoke" | "return") => {
            let (op, key) = (field("op", "a request for"), field("key", "any key"));
            let request = if has("value") {
                format!("{op} {key} = {}", field("value", ""))
            } else {
                format!("{op} {key}")
            };
            match (ev == "return").then(|| field("ok", "")).as_deref() {
                None => format!("a client sends {request}"),
                Some("true") => format!("a client is done with {request}"),
                Some("false") => format!("a client fails with {request}"),
                Some(_) => format!("a client ends {request}"),
            }
        }
        "send" => format!("{} sends {}", field("from", "somebody"), field("kind", "a message")),
        "deliver" => format!("{} gets {}", field("to", "somebody"), field("kind", "a message")),
        "drop" => format!("{} gets lost", field("kind", "a message")),
        "violation" => format!("the run breaks {}", field("property", "a promise")),
        "fault" => format!("you use {}", field("do", "an action")),
        ev => {
            let node = field("node", "a server");
            match ev {
                "role" if has("role") => format!("{node} becomes {}", field("role", "")),
                "role" => format!("{node} changes its role or its term"),
                "vote" => format!("{node} votes for {}", field("for", "a candidate")),
                "append" => format!("{node} appends"),
                "truncate" => format!("{node} removes entries"),
                "sync" => format!("{node} writes to its disk"),
                "commit" => format!("{node} commits an entry"),
                "apply" => format!("{node} applies an entry"),
                "snapshot" => format!("{node} has a new snapshot"),
                "config" => format!("{node} hears of new members"),
                "crash" => format!("{node} crashes"),
                "wipe" => format!("{node} loses its disk"),
                "restart" => format!("{node} restarts"),
                "pause" => format!("{node} pauses"),
                "resume" => format!("{node} resumes"),
                other => format!("{node} has the event “{other}”"),
            }
        }
    };
    if has("term") {
        words = format!("{words} in term {}", field("term", ""));
    }
    let others = event.fields().iter().filter(|(name, _)| !used.contains(&name.as_str()));
    let others: Vec<String> = others.map(named_value).collect();
    if others.is_empty() { words } else { format!("{words} ({})", others.join(", ")) }
}

fn named_value((name, wanted): (&String, &Value)) -> String {
    if wanted.is_object() { value(wanted) } else { format!("{name}: {}", value(wanted)) }
}

fn value(wanted: &Value) -> String {
    match wanted {
        Value::String(text) => text.clone(),
        Value::Array(any) => any.iter().map(value).collect::<Vec<_>>().join(" or "),
        Value::Object(fields) => fields.iter().map(named_value).collect::<Vec<_>>().join(", "),
        other => other.to_string(),
    }
}
