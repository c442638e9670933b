//! The conditions of lessons in words: what they ask for, and how things stand instead.

use mini_raft_core::raft::{Body, NodeId, RoleName};
use mini_raft_core::scenario::{Check, EntryIs, EventLike, LeaderIs, RunningAre};
use mini_raft_core::sim::{Flight, Machine, NetworkPayload, Status, World};
use serde_json::Value;

use super::{enumerated, listed, names, property, role, sentences, server, span, target};
use crate::{t, tr, trn};

/// Describes a condition as a clause: `node-3 leads`.
pub fn clause(check: &Check) -> String {
    let clauses = |list: &[Check]| Vec::from_iter(list.iter().map(clause));
    match check {
        Check::Leader(LeaderIs::Someone) => tr!("a server leads"),
        Check::Leader(LeaderIs::NoOne) => tr!("nobody leads"),
        Check::Leader(LeaderIs::Node(node)) => tr!("{node} leads"),
        Check::Leaders(count) => trn!("exactly 1 server leads", "exactly {count} servers lead", *count),
        Check::Term(term) => tr!("the highest term is {term}"),
        Check::TermAtLeast(term) => tr!("a server reaches term {term}"),
        Check::CommittedAtLeast(index) => tr!("entry {index} is committed"),
        Check::Applied { node, key, value: Some(value) } => {
            tr!("{node} has {key} = {value}", node = target(*node))
        }
        Check::Applied { node, key, value: None } => {
            tr!("{node} has no value for {key}", node = target(*node))
        }
        Check::Role { node, role: wanted } => {
            tr!("condition" => "{node} is {role}", node = target(*node), role = role(*wanted))
        }
        Check::Violations(broken) if broken.is_empty() => tr!("every promise holds"),
        Check::Violations(broken) => {
            tr!(
                "the run breaks {promise}",
                promise = listed(broken.iter().map(|name| property(name)).collect())
            )
        }
        Check::Running(RunningAre::Count(count)) => {
            trn!("exactly 1 server is running", "exactly {count} servers are running", *count)
        }
        Check::Running(RunningAre::These(nodes)) if nodes.is_empty() => tr!("no server is running"),
        Check::Running(RunningAre::These(nodes)) => {
            trn!(
                "only {servers} is running",
                "only {servers} are running",
                nodes.len(),
                servers = names(nodes)
            )
        }
        Check::Entry(wanted) => match (wanted.on, entry(wanted)) {
            (0, entry) => tr!("no log has {entry}"),
            (count, entry) => trn!("exactly 1 log has {entry}", "exactly {count} logs have {entry}", count),
        },
        Check::Event(wanted) => event(wanted),
        // Translators: A condition. The time is, for example, “1.20 s”.
        Check::Passed(time) => tr!("{time} pass", time = span(*time)),
        Check::All(list) => {
            joined(clauses(list), |first, second| tr!("conditions" => "{first} and {second}"))
        }
        Check::Any(list) => {
            joined(clauses(list), |first, second| tr!("conditions" => "{first}, or {second}"))
        }
        Check::Then(list) => {
            joined(clauses(list), |first, second| tr!("conditions" => "{first}, and then {second}"))
        }
        Check::While { guard, check } => {
            // Translators: Both are conditions. The guard must stay true until the goal is reached.
            tr!("{goal} while {guard}", goal = clause(check), guard = clause(guard))
        }
        Check::Not(check) => opposite(check),
    }
}

/// Says that a condition is not true: `node-3 does not lead`.
pub fn opposite(check: &Check) -> String {
    match check {
        Check::Not(check) => clause(check),
        Check::Leader(LeaderIs::Node(node)) => tr!("{node} does not lead"),
        Check::Entry(wanted @ EntryIs { on: 0, .. }) => tr!("a log has {entry}", entry = entry(wanted)),
        Check::Event(_) | Check::Then(_) => {
            tr!("it does not happen that {condition}", condition = clause(check))
        }
        _ => tr!("it is not true that {condition}", condition = clause(check)),
    }
}

/// Says how things stand in the matter of a condition, if one moment can tell.
pub fn present(check: &Check, world: &World) -> Option<String> {
    let those = |is_one: &dyn Fn(&Machine) -> bool| -> Vec<NodeId> {
        world.machines().iter().filter(|machine| is_one(machine)).map(Machine::id).collect()
    };
    let runs = |machine: &Machine| machine.status() == Status::Running;
    Some(match check {
        Check::Running(_) => {
            let with = |status| Some(those(&|it| it.status() == status)).filter(|nodes| !nodes.is_empty());
            let down = with(Status::Crashed).map(|nodes| server::are_down(&nodes));
            match [down, with(Status::Paused).map(|nodes| server::are_paused(&nodes))] {
                [None, None] => tr!("All servers are running."),
                absent => sentences(absent.into_iter().flatten()),
            }
        }
        Check::Leader(_) | Check::Leaders(_) => {
            match &those(&|it| runs(it) && it.node().is_some_and(|node| node.role() == RoleName::Leader))[..]
            {
                [] => tr!("Nobody leads now."),
                leaders => trn!(
                    "{servers} leads now.",
                    "{servers} lead now.",
                    leaders.len(),
                    servers = names(leaders)
                ),
            }
        }
        Check::Entry(wanted) => {
            let is_in =
                |on: &u64| Check::Entry(EntryIs { on: *on, ..wanted.clone() }).judge(world, &[]).is_ok();
            let count = (0..=world.machines().len() as u64).find(is_in)?;
            match (count, wanted.times) {
                (0, 1) => tr!("No log has it now."),
                (_, 1) => trn!("1 log has it now.", "{count} logs have it now.", count),
                (0, times) => tr!("No log has {times} such entries now."),
                (_, times) => {
                    trn!(
                        "1 log has {times} such entries now.",
                        "{count} logs have {times} such entries now.",
                        count
                    )
                }
            }
        }
        // Other messages are sent again and again.
        Check::Event(event)
            if event.ev() == "deliver"
                && event.fields().get("kind").is_some_and(|kind| kind == "install-snapshot") =>
        {
            let is_snapshot = |flight: &&Flight| matches!(&*flight.payload, NetworkPayload::Peer(it) if matches!(it.body, Body::InstallSnapshot(_)));
            match world.flights().find(is_snapshot) {
                Some(_) => tr!("A snapshot is on its way."),
                None => tr!("No snapshot is on its way."),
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
        (Some(index), Some(term)) => tr!("entry {index} of term {term}"),
        (Some(index), None) => tr!("entry {index}"),
        (None, Some(term)) => tr!("an entry of term {term}"),
        (None, None) => tr!("an entry"),
    };
    let entry = match (&wanted.key, &wanted.value) {
        (Some(key), Some(value)) => tr!("{entry} with {key} = {value}"),
        (Some(word), None) | (None, Some(word)) => tr!("{entry} with {word}"),
        (None, None) => entry,
    };
    if wanted.times == 1 {
        entry
    } else {
        trn!("{entry} once", "{entry} {count} times", wanted.times, count = wanted.times)
    }
}

/// The fields for which the clause has no place follow in brackets, so that it hides no demand.
fn event(event: &EventLike) -> String {
    let mut used = vec!["ev"];
    let mut field = |name: &'static str, absent: &str| {
        used.push(name);
        let word = match name {
            "op" | "do" => action,
            "role" => role_name,
            _ => str::to_owned,
        };
        event.fields().get(name).map_or(absent.to_owned(), |wanted| value(wanted, word))
    };
    let has = |name| event.fields().contains_key(name);
    let mut words = match event.ev() {
        ev @ ("invoke" | "return") => {
            let (op, key) = (field("op", ""), field("key", t!("any key")));
            let subject = if has("value") { format!("{key} = {}", field("value", "")) } else { key };
            let request = if has("op") { format!("{op} {subject}") } else { tr!("a request for {subject}") };
            match (ev == "return").then(|| field("ok", "")).as_deref() {
                None => tr!("a client sends {request}"),
                Some("true") => tr!("a client succeeds with {request}"),
                Some("false") => tr!("a client fails with {request}"),
                Some(_) => tr!("a client stops waiting for {request}"),
            }
        }
        "send" => {
            tr!("condition" => "{sender} sends {message}", sender = field("from", t!("somebody")), message = field("kind", t!("a message")))
        }
        "deliver" => {
            tr!("condition" => "{receiver} gets {message}", receiver = field("to", t!("somebody")), message = field("kind", t!("a message")))
        }
        "drop" => tr!("{message} gets lost", message = field("kind", t!("a message"))),
        "violation" => tr!("the run breaks {promise}", promise = field("property", t!("a promise"))),
        "fault" => tr!("you use {action}", action = field("do", t!("an action"))),
        ev => {
            let node = field("node", t!("a server"));
            match ev {
                "role" if has("role") => tr!("{node} becomes {role}", role = field("role", "")),
                "role" => tr!("{node} changes its role or its term"),
                "vote" => tr!("{node} votes for {candidate}", candidate = field("for", t!("a candidate"))),
                "append" => tr!("{node} appends an entry"),
                "truncate" => tr!("{node} removes entries"),
                "sync" => tr!("{node} writes to its disk"),
                "commit" => tr!("{node} commits an entry"),
                "apply" => tr!("{node} applies an entry"),
                "snapshot" => tr!("{node} has a new snapshot"),
                "config" => tr!("{node} hears of new members"),
                "crash" => tr!("{node} crashes"),
                "wipe" => tr!("{node} loses its disk"),
                "restart" => tr!("{node} restarts"),
                "pause" => tr!("{node} pauses"),
                "resume" => tr!("{node} resumes"),
                other => tr!("{node} has the event “{other}”"),
            }
        }
    };
    if has("term") {
        words = tr!("{event} in term {term}", event = words, term = field("term", ""));
    }
    let others = event.fields().iter().filter(|(name, _)| !used.contains(&name.as_str()));
    let others: Vec<String> = others.map(named_value).collect();
    if others.is_empty() {
        words
    } else {
        tr!("{event} ({details})", event = words, details = enumerated(&others))
    }
}

fn named_value((name, wanted): (&String, &Value)) -> String {
    let words = value(wanted, str::to_owned);
    if wanted.is_object() { words } else { tr!("{name}: {words}") }
}

fn value(wanted: &Value, word: fn(&str) -> String) -> String {
    match wanted {
        Value::String(text) => word(text),
        Value::Array(any) => {
            joined(any.iter().map(|it| value(it, word)).collect(), |first, second| tr!("{first} or {second}"))
        }
        Value::Object(fields) => enumerated(&Vec::from_iter(fields.iter().map(named_value))),
        other => other.to_string(),
    }
}

fn joined(items: Vec<String>, join: fn(String, String) -> String) -> String {
    items.into_iter().reduce(join).unwrap_or_default()
}

fn role_name(name: &str) -> String {
    let all = [RoleName::Follower, RoleName::PreCandidate, RoleName::Candidate, RoleName::Leader];
    all.into_iter().find(|it| it.as_str() == name).map_or_else(|| name.to_owned(), |it| role(it).to_owned())
}

/// Names an action, which is given as `do` of a step names it. An action with a button has the button's name.
pub fn action(name: &str) -> String {
    let button = match name {
        "crash" => t!("action on a server" => "Crash"),
        "restart" => t!("action on a server" => "Restart"),
        "wipe" => t!("Wipe disk"),
        "pause" => t!("action on a server" => "Pause"),
        "resume" => t!("action on a server" => "Resume"),
        "heal" => t!("action on a server" => "Heal"),
        "timeout" => t!("action on a server" => "Time out"),
        "transfer" => t!("Transfer leadership"),
        "snapshot" => t!("Take snapshot"),
        "drop" => t!("action on a message" => "Drop"),
        "hold" => t!("action on a message" => "Hold"),
        "release" => t!("action on a message" => "Release"),
        "duplicate" => t!("action on a message" => "Duplicate"),
        "delay" => t!("action on a message" => "Delay"),
        _ => return action_without_button(name).to_owned(),
    };
    format!("“{button}”")
}

fn action_without_button(name: &str) -> &str {
    match name {
        "cut" => t!("action" => "cut"),
        "partition" => t!("action" => "partition"),
        "network" => t!("action" => "network"),
        "disk" => t!("action" => "disk"),
        "clock" => t!("action" => "clock"),
        "timers" => t!("action" => "timers"),
        "chance" => t!("action" => "chance"),
        "set" => t!("action" => "set"),
        "get" => t!("action" => "get"),
        "delete" => t!("action" => "delete"),
        "append" => t!("action" => "append"),
        "members" => t!("action" => "members"),
        _ => name,
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::sim::{Command, Target};

    use super::*;
    use crate::test_support::test_run::TestRun;

    #[test]
    fn a_note_counts_the_logs_with_an_entry_and_says_none_in_words() {
        let (mut sample, _) = TestRun::with_entry();
        let note = |sample: &TestRun, value: &str, times| {
            let wanted =
                EntryIs { index: None, term: None, key: None, value: Some(value.to_owned()), times, on: 5 };
            present(&Check::Entry(wanted), sample.world()).expect("a moment can tell")
        };
        assert_eq!(note(&sample, "Rome", 1), "No log has it now.");
        assert_eq!(note(&sample, "Oslo", 1), "5 logs have it now.");
        assert_eq!(note(&sample, "Oslo", 2), "No log has 2 such entries now.");
        sample.set("city", "Oslo");
        sample.run_for(300);
        assert_eq!(note(&sample, "Oslo", 2), "5 logs have 2 such entries now.");
    }

    #[test]
    fn a_note_tells_servers_that_are_down_from_paused_ones() {
        let (mut sample, _) = TestRun::with_leader();
        sample.crash(NodeId(0));
        sample.crash(NodeId(1));
        sample.command(Command::Pause { node: Target::Node(NodeId(2)) });
        let note = present(&Check::Running(RunningAre::Count(5)), sample.world());
        assert_eq!(note.as_deref(), Some("node-0 and node-1 are down. node-2 is paused."));
    }
}
