//! Puts into words the conditions (`Check`) that a lesson sets for a run, such as the goal of a student's task.
//!
//! `clause` says what a condition asks for: "exactly 3 logs have entry 2". `present` says how things stand instead: "1
//! log has it now." A condition may also wait for an event with certain fields, which `event` describes.

use mini_raft_protocol::{NodeId, RoleName};
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{Flight, Machine, Status, World};
use mini_raft_sim::scenario::{Action, Check, EntryIs, EventLike, LeaderIs, RunningAre};
use mini_raft_sim::servers::{committed_configuration, has_vote};
use serde_json::Value;

use super::{enumerated, listed, names, property, role, sentences, server, span, target};
use crate::{t, tr, trn};

/// Describes a condition as a clause: `node-3 leads`.
pub fn clause(check: &Check) -> String {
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
        Check::Violations(broken) if broken.is_empty() => tr!("every guarantee holds"),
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
        Check::Voter(node) => tr!("condition" => "{node} has a vote"),
        Check::Cut(links) => trn!(
            "at least 1 link from {sender} to {receiver} is cut",
            "at least {count} links from {sender} to {receiver} are cut",
            links.at_least,
            count = links.at_least,
            sender = links.from.map_or_else(|| tr!("a server"), |node| node.to_string()),
            receiver = links.to.map_or_else(|| tr!("a server"), |node| node.to_string())
        ),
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

fn clauses(checks: &[Check]) -> Vec<String> {
    checks.iter().map(clause).collect()
}

/// Says that a condition is not true: `it is not true that entry 2 is committed`.
pub fn opposite(check: &Check) -> String {
    match check {
        Check::Not(check) => clause(check),
        // An old or a paused leader meets this condition, and still wears its crown.
        Check::Leader(LeaderIs::Node(node)) => tr!("{node} is not the newest running leader"),
        Check::Entry(wanted @ EntryIs { on: 0, .. }) => tr!("a log has {entry}", entry = entry(wanted)),
        Check::Event(_) | Check::Then(_) => {
            tr!("it does not happen that {condition}", condition = clause(check))
        }
        _ => tr!("it is not true that {condition}", condition = clause(check)),
    }
}

/// Describes the part of the present state that a condition is about. `None` if one moment cannot tell.
pub fn present(check: &Check, world: &World) -> Option<String> {
    match check {
        Check::Running(_) => Some(absent_servers(world)),
        Check::Leader(_) | Check::Leaders(_) => Some(present_leaders(world)),
        Check::Entry(wanted) => present_copies(wanted, world),
        Check::Voter(node) => present_vote(*node, world),
        // Other messages are sent again and again.
        Check::Event(event) if is_snapshot_delivery(event) => Some(present_snapshot(world)),
        Check::Event(event) if event.ev() == "snapshot" => stopped_snapshot(world),
        Check::Not(check) => present(check, world),
        Check::Any(list) => present(list.first()?, world),
        _ => None,
    }
}

fn absent_servers(world: &World) -> String {
    let down: Vec<NodeId> = with_status(world, Status::Crashed).map(Machine::id).collect();
    let paused: Vec<NodeId> = with_status(world, Status::Paused).map(Machine::id).collect();
    let mut all = Vec::new();
    if !down.is_empty() {
        all.push(server::are_down(&down));
    }
    if !paused.is_empty() {
        all.push(server::are_paused(&paused));
    }
    if all.is_empty() { tr!("All servers are running.") } else { sentences(all) }
}

fn present_leaders(world: &World) -> String {
    let running = with_status(world, Status::Running).filter_map(Machine::node);
    let leaders: Vec<NodeId> =
        running.filter(|node| node.role() == RoleName::Leader).map(|node| node.id()).collect();
    if leaders.is_empty() {
        return tr!("Nobody leads now.");
    }
    trn!("{servers} leads now.", "{servers} lead now.", leaders.len(), servers = names(&leaders))
}

/// Says why a server has no vote, or that this may be about to change.
fn present_vote(node: NodeId, world: &World) -> Option<String> {
    let committed = committed_configuration(world);
    if committed.is_joint() || world.leading().is_some_and(|leader| *leader.configuration() != committed) {
        Some(tr!("A change of the members is not committed yet."))
    } else if has_vote(world, node) {
        None
    } else if committed.learners().contains(&node) {
        Some(tr!("{node} is a learner now, and a learner has no vote."))
    } else if committed.is_voter(node) {
        Some(tr!("{node} has no vote, because it has lost its disk."))
    } else {
        Some(tr!("{node} is not a member now."))
    }
}

fn with_status(world: &World, status: Status) -> impl Iterator<Item = &Machine> {
    world.machines().iter().filter(move |machine| machine.status() == status)
}

/// Says how many logs have the wanted entry now.
fn present_copies(wanted: &EntryIs, world: &World) -> Option<String> {
    // A check only tells whether exactly `on` logs have the entry, so try each number.
    let count = (0..=world.machines().len() as u64)
        .find(|&on| Check::Entry(EntryIs { on, ..wanted.clone() }).judge(world, &[]).is_ok())?;
    Some(match (count, wanted.times) {
        (0, 1) => tr!("No log has it now."),
        (_, 1) => trn!("1 log has it now.", "{count} logs have it now.", count),
        (0, times) => tr!("No log has {times} copies of it now."),
        (_, times) => {
            trn!("1 log has {times} copies of it now.", "{count} logs have {times} copies of it now.", count)
        }
    })
}

fn is_snapshot_delivery(event: &EventLike) -> bool {
    event.ev() == "deliver"
        && event.fields().get("kind").is_some_and(|kind| kind == MessageKind::InstallSnapshot.as_str())
}

fn present_snapshot(world: &World) -> String {
    if let Some(words) = stopped_snapshot(world) {
        words
    } else if snapshots(world).next().is_some() {
        tr!("A snapshot is on its way.")
    } else {
        tr!("No snapshot is on its way.")
    }
}

/// Says why no snapshot moves, although one was sent.
pub(crate) fn stopped_snapshot(world: &World) -> Option<String> {
    if snapshots(world).any(|flight| !flight.held() && !flight.waiting) {
        return None;
    }
    if snapshots(world).any(Flight::held) {
        return Some(tr!("A snapshot is held. To let it go on, select it and choose “Release”."));
    }
    snapshots(world).next().map(|_| tr!("A snapshot waits at a paused server."))
}

/// Returns the snapshots that can still arrive.
fn snapshots(world: &World) -> impl Iterator<Item = &Flight> {
    let is_snapshot = |flight: &Flight| flight.payload.kind() == MessageKind::InstallSnapshot;
    world.flights().filter(move |flight| is_snapshot(flight) && flight.lost.is_none())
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

/// The fields of an awaited event, and which of them a clause has mentioned so far.
struct Fields<'a> {
    event: &'a EventLike,
    used: Vec<&'static str>,
}

impl Fields<'_> {
    fn has(&self, name: &str) -> bool {
        self.event.fields().contains_key(name)
    }

    /// Returns the words for the value of a field, or else `absent`, and marks the field as mentioned.
    fn take(&mut self, name: &'static str, absent: &str) -> String {
        self.used.push(name);
        let Some(wanted) = self.event.fields().get(name) else { return absent.to_owned() };
        match name {
            "op" | "do" => value(wanted, action_name),
            "role" => value(wanted, role_name),
            _ => value(wanted, str::to_owned),
        }
    }
}

/// Describes an awaited event. The fields for which the clause has no place follow in brackets, so that it hides no
/// demand.
fn event(event: &EventLike) -> String {
    let mut fields = Fields { event, used: vec!["ev"] };
    let mut words = match event.ev() {
        "invoke" | "return" => client_event(&mut fields),
        "send" => {
            let sender = fields.take("from", t!("somebody"));
            let message = fields.take("kind", t!("a message"));
            tr!("condition" => "{sender} sends {message}")
        }
        "deliver" => {
            let receiver = fields.take("to", t!("somebody"));
            let message = fields.take("kind", t!("a message"));
            tr!("condition" => "{receiver} gets {message}")
        }
        "drop" => tr!("{message} gets lost", message = fields.take("kind", t!("a message"))),
        "violation" => tr!("the run breaks {promise}", promise = fields.take("property", t!("a guarantee"))),
        "fault" => tr!("you use {action}", action = fields.take("do", t!("an action"))),
        _ => server_event(&mut fields),
    };
    if fields.has("term") {
        words = tr!("{event} in term {term}", event = words, term = fields.take("term", ""));
    }
    let others = event.fields().iter().filter(|(name, _)| !fields.used.contains(&name.as_str()));
    let others: Vec<String> = others.map(named_value).collect();
    if others.is_empty() {
        words
    } else {
        tr!("{event} ({details})", event = words, details = enumerated(&others))
    }
}

/// Describes the beginning or the end of a request.
fn client_event(fields: &mut Fields) -> String {
    let op = fields.take("op", "");
    let key = fields.take("key", t!("any key"));
    let subject = if fields.has("value") { format!("{key} = {}", fields.take("value", "")) } else { key };
    let request = if fields.has("op") { format!("{op} {subject}") } else { tr!("a request for {subject}") };
    if fields.event.ev() == "invoke" {
        return tr!("a client sends {request}");
    }
    match fields.take("ok", "").as_str() {
        "true" => tr!("a client succeeds with {request}"),
        "false" => tr!("a client fails with {request}"),
        _ => tr!("a client stops waiting for {request}"),
    }
}

/// Describes an awaited event on a server as a clause, and marks the fields that it mentions.
fn server_event(fields: &mut Fields) -> String {
    let node = fields.take("node", t!("a server"));
    match fields.event.ev() {
        "role" if fields.has("role") => tr!("{node} becomes {role}", role = fields.take("role", "")),
        "role" => tr!("{node} changes its role or its term"),
        "vote" => tr!("{node} votes for {candidate}", candidate = fields.take("for", t!("a candidate"))),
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

fn named_value((name, wanted): (&String, &Value)) -> String {
    let words = value(wanted, str::to_owned);
    if wanted.is_object() { words } else { tr!("{name}: {words}") }
}

/// Describes what a field must be. An array lists alternatives, and `word` gives the words for a string.
fn value(wanted: &Value, word: fn(&str) -> String) -> String {
    match wanted {
        Value::String(text) => word(text),
        Value::Array(any) => {
            let alternatives = any.iter().map(|alternative| value(alternative, word)).collect();
            joined(alternatives, |first, second| tr!("{first} or {second}"))
        }
        Value::Object(fields) => enumerated(&fields.iter().map(named_value).collect::<Vec<_>>()),
        other => other.to_string(),
    }
}

fn joined(items: Vec<String>, join: fn(String, String) -> String) -> String {
    items.into_iter().reduce(join).unwrap_or_default()
}

fn role_name(name: &str) -> String {
    let all = [RoleName::Follower, RoleName::PreCandidate, RoleName::Candidate, RoleName::Leader];
    match all.into_iter().find(|known| known.as_str() == name) {
        Some(known) => role(known).to_owned(),
        None => name.to_owned(),
    }
}

/// Returns the words for an action that is given by its keyword in a scenario or a trace.
fn action_name(keyword: &str) -> String {
    let known = Action::ALL.iter().find(|known| known.as_str() == keyword);
    known.map_or_else(|| keyword.to_owned(), |known| action(*known))
}

/// Names an action. An action with a button has the button's name, in quotes.
pub fn action(action: Action) -> String {
    let button = match action {
        Action::Crash => t!("action on a server" => "Crash"),
        Action::Restart => t!("action on a server" => "Restart"),
        Action::Wipe => t!("Wipe disk"),
        Action::Pause => t!("action on a server" => "Pause"),
        Action::Resume => t!("action on a server" => "Resume"),
        Action::Heal => t!("action on a server" => "Heal"),
        Action::Timeout => t!("action on a server" => "Time out"),
        Action::Transfer => t!("Transfer leadership"),
        Action::Snapshot => t!("Take snapshot"),
        Action::Drop => t!("action on a message" => "Drop"),
        Action::Hold => t!("action on a message" => "Hold"),
        Action::Release => t!("action on a message" => "Release"),
        Action::Duplicate => t!("action on a message" => "Duplicate"),
        Action::Delay => t!("action on a message" => "Delay"),
        Action::Cut => return t!("action" => "cut").to_owned(),
        Action::Partition => return t!("action" => "partition").to_owned(),
        Action::Network => return t!("action" => "network").to_owned(),
        Action::Disk => return t!("action" => "disk").to_owned(),
        Action::Clock => return t!("action" => "clock").to_owned(),
        Action::Timers => return t!("action" => "timers").to_owned(),
        Action::Chance => return t!("action" => "chance").to_owned(),
        Action::Set => return t!("action" => "set").to_owned(),
        Action::Get => return t!("action" => "get").to_owned(),
        Action::Delete => return t!("action" => "delete").to_owned(),
        Action::Append => return t!("action" => "append").to_owned(),
        Action::Members => return t!("action" => "members").to_owned(),
        Action::Cas => return action.as_str().to_owned(),
    };
    format!("“{button}”")
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::cluster::{Command, Target};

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
        assert_eq!(note(&sample, "Oslo", 2), "No log has 2 copies of it now.");
        sample.set("city", "Oslo");
        sample.run_for(300);
        assert_eq!(note(&sample, "Oslo", 2), "5 logs have 2 copies of it now.");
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
