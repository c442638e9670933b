//! The scenario with which Play opens: the Raft of the paper, with requests that people can read.

use std::sync::LazyLock;

use mini_raft_core::kv::{ClientId, Op};
use mini_raft_core::raft::{NodeId, RoleName};
use mini_raft_core::scenario::{Scenario, Step};
use mini_raft_core::sim::{Client, Command, EventKind, Target, World};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{Branches, Timeline};
use mini_raft_course::experiments::CLIENTS;
use mini_raft_course::what_if::reach::{reaches_majority, voting_node};

use super::branches::Edit;
use super::player::Player;
use super::run::ActiveRun;
use crate::analysis::requests::SCRIPTED_CLIENT;
use crate::i18n::{Phrase, translate};
use crate::links::fragment::ScriptedRequests;
use crate::{phrase, stored_english, t, tr};

const NAME: Phrase = phrase!("Five servers keep the same data");
const NAME_WITHOUT_COUNT: Phrase = phrase!("Servers keep the same data");
/// The name that [`TypedLogs::by_hand`](mini_raft_course::typed_logs::TypedLogs::by_hand) gives.
const BY_HAND: Phrase = phrase!("By hand");

/// A client waits 500 ms for a crashed server. In a network as slow as this one, that is no longer than an election.
const SETUP: &str = r#"{
    "version": 1, "nodes": 5, "seed": 1, "until_ms": 3600000,
    "config": { "election_timeout_ms": [400, 900], "heartbeat_ms": 200, "pre_vote": false, "check_quorum": false },
    "network": { "latency_ms": [68, 82] }
}"#;
/// The scenario without its texts and its client.
static EMPTY: LazyLock<Scenario> =
    LazyLock::new(|| Scenario::from_json(SETUP).expect("the scenario of Play is valid"));

/// What the scripted client writes. Links only count its requests, so a released script must never change.
struct Script {
    key: &'static str,
    values: [&'static str; 5],
    /// Whether the client never repeats a request. A late repetition could overwrite the visitor's value.
    once: bool,
    about: &'static str,
    about_without_count: &'static str,
}

/// The script of `demo=` in a link. It writes the key that the form offers.
const CITIES: Script = Script {
    key: "city",
    values: ["Lima", "Cairo", "Tokyo", "Quito", "Delhi"],
    once: true,
    about: "Five servers run Raft as the paper describes it, without PreVote and CheckQuorum. A client changes a city \
            until you step in.",
    about_without_count: "Servers run Raft as the paper describes it, without PreVote and CheckQuorum. A client \
                          changes a city until you step in.",
};
/// The script of `app=` in a link.
const NAMES: Script = Script {
    key: "name",
    values: ["Ann", "Bo", "Eve", "Kim", "Lee"],
    once: false,
    about: "Five servers run Raft as the paper describes it, without PreVote and CheckQuorum. A client changes a name \
            until you send a request.",
    about_without_count: "Servers run Raft as the paper describes it, without PreVote and CheckQuorum. A client \
                          changes a name until you send a request.",
};

// Both scripts have the following constants, so these must never change either.
/// When the first request is sent, in milliseconds. It reaches the first leader between two heartbeats.
const FIRST_MS: u64 = 780;
const EVERY_MS: u64 = 1_000;
/// The number of requests. They last a quarter of an hour of playback.
const REQUESTS: usize = 90;

/// Longer than a client retries a request.
const LOOK_AHEAD: Micros = Micros::from_millis(11_000);

/// A client that has not repeated its request after this time asks only once.
const RETRY_AFTER: Micros = Micros::from_millis(500);

/// The real time in which a message arrives, in milliseconds.
const FLIGHT_MS: f64 = 1_125.0;

pub(super) fn new() -> Scenario {
    unabridged(EMPTY.clone(), ScriptedRequests::Cities(REQUESTS)).expect("the client has so many requests")
}

/// Whether this is that scenario, also with the steps that somebody has added and shared. It is known by a request of its
/// client, or by its timers and its network if the visitor has stopped the client before the first.
pub(super) fn is(scenario: &Scenario) -> bool {
    let (setup, own) = (&scenario.setup, &EMPTY.setup);
    let is_in_script = |step: &Step| {
        let number = step.at.0.saturating_sub(FIRST_MS * 1_000) / (EVERY_MS * 1_000);
        is_scripted(&step.command) && [CITIES, NAMES].iter().any(|it| *step == it.request(number as usize))
    };
    setup.without.is_empty()
        && ((setup.config == own.config && setup.network == own.network)
            || scenario.steps.iter().any(is_in_script))
}

/// Returns the name or the description of a run, without the number of servers if its settings or steps change that.
pub(crate) fn without_old_count(run: &ActiveRun, words: &str) -> String {
    let has_other_count = || {
        run.scenario.setup.nodes != EMPTY.setup.nodes
            || run.timeline().journal().iter().any(|(_, command)| matches!(command, Command::Members { .. }))
    };
    match words {
        _ if words == NAME.0 && has_other_count() => NAME_WITHOUT_COUNT.0,
        _ if words == CITIES.about && has_other_count() => CITIES.about_without_count,
        _ if words == NAMES.about && has_other_count() => NAMES.about_without_count,
        _ => words,
    }
    .to_owned()
}

/// Returns the name of a run as the page shows it. Only a name that the page has given is translated.
pub(super) fn run_name(run: &ActiveRun) -> String {
    if run.library_index.is_some() || run.faq_entry.is_some() {
        return translate(&run.scenario.name).to_owned();
    }
    let name = without_old_count(run, &run.scenario.name);
    let shown = |own: Phrase| match name == own.0 {
        true => Some(own.to_string()),
        false => (name == stored_english::changed_name(own.0)).then(|| tr!("{name}, changed", name = own)),
    };
    [NAME, NAME_WITHOUT_COUNT, BY_HAND].into_iter().find_map(shown).unwrap_or(name)
}

/// Returns the speed at which the scenario opens. Older links have it with a faster network.
pub(super) fn speed(scenario: &Scenario) -> f64 {
    let (least, most) = scenario.setup.network.latency;
    (least + most).as_millis_f64() / 2.0 / FLIGHT_MS
}

/// Whether the client must send nothing new. Once the visitor has acted, the cluster is theirs: after a fault, the
/// client's requests would pile up, and later overwrite theirs.
fn should_stop_client(run: &ActiveRun) -> bool {
    is(&run.scenario) && run.present().last_deed().is_some()
}

/// Drops the client's later requests if it should stop.
pub(super) fn stop_client_if_needed(run: &mut ActiveRun) {
    if should_stop_client(run) {
        run.edit(|branches, _| drop_later_requests(branches.timeline_mut()));
    }
}

/// Runs a change of the branches. If that undoes or redoes what stopped the client, the client resumes or stops again.
pub(super) fn keep_client_in_step(player: &mut Player, change: impl FnOnce(&mut Player) -> Option<Edit>) {
    let was_stopped = should_stop_client(&player.run);
    match change(player) {
        Some(Edit::Undone) if was_stopped => resume_client(&mut player.run),
        Some(Edit::Redone) if should_stop_client(&player.run) => {
            stop_client_if_needed(&mut player.run);
            delete_twin(&mut player.run);
        }
        _ => return,
    }
    player.enter_branch(player.run.now());
}

/// Deletes the branch that an undo has left behind, if the present one has become the same run.
fn delete_twin(run: &mut ActiveRun) {
    let journal = run.timeline().journal();
    let twin = run.branches().others().find(|(it, other)| it.name.is_none() && other.journal() == journal);
    if let Some(id) = twin.map(|(branch, _)| branch.id) {
        run.delete_branch(id);
    }
}

/// Gives the client its later requests back, if what has just been undone was what stopped it.
fn resume_client(run: &mut ActiveRun) {
    // A branch with a known future has all the requests that belong to that future.
    if should_stop_client(run) || !run.timeline().is_at_end() {
        return;
    }
    let kept = run.timeline().journal().iter().filter(|(_, command)| is_scripted(command)).count();
    let scripted = run.scenario.moments().into_iter().filter(|(_, command)| is_scripted(command));
    let dropped: Vec<_> = scripted.skip(kept).collect();
    if run.later_steps().is_empty()
        && dropped.first().is_some_and(|(at, _)| *at > run.now())
        && let Some(timeline) = with_later_steps(run.timeline(), &dropped)
    {
        run.edit(|branches, _| *branches.timeline_mut() = timeline);
    }
}

/// Returns the first of the visitor's clients that is not stuck with a request that it sends only once.
pub(crate) fn free_client(world: &World) -> Option<&'static str> {
    let is_stuck = |client: &Client| {
        client.operation().is_some_and(|it| it.attempts == 1 && world.now() > it.started_at + RETRY_AFTER)
    };
    CLIENTS.into_iter().find(|name| !world.clients().any(|it| &*it.id().0 == *name && is_stuck(it)))
}

/// Makes a request easy to follow in Play. A leader that cannot commit is asked only once, because each repetition would
/// add an entry. Its client then waits long, so the next request is a guest's.
pub(super) fn simplify_request(command: &mut Command, world: &World) {
    let Command::Request { client, to, once, .. } = command else { return };
    *once |= world.find(*to).is_ok_and(|id| leads_in_vain(world, id));
    *client = ClientId::new(free_client(world).unwrap_or(CLIENTS[0]));
}

/// Does the same for the requests that were under way when their leader lost its majority.
pub(super) fn simplify_open_requests(run: &mut ActiveRun) {
    for name in CLIENTS {
        if let Some(timeline) = with_request_asked_once(run.timeline(), name) {
            run.edit(|branches, _| *branches.timeline_mut() = timeline);
        }
    }
}

/// Plays the latest actions again, with this client's open request sent only once. The client has not repeated it yet,
/// so the past stays the same. `None` if the request needs no change.
fn with_request_asked_once(timeline: &Timeline, name: &str) -> Option<Timeline> {
    let (present, mut events) = (timeline.present(), Vec::new());
    let client = present.world().clients().find(|client| &*client.id().0 == name)?;
    let open = client.operation().filter(|it| it.attempts == 1 && it.awaiting && !it.is_asked_once())?;
    if !leads_in_vain(present.world(), open.to) {
        return None;
    }
    let is_own = |command: &Command| matches!(command, Command::Request { client, .. } if &*client.0 == name);
    let own = present.journal().iter().enumerate().filter(|(_, (_, command))| is_own(command));
    let (place, _) = own.rev().nth(client.queued())?;
    let (mut earlier, mut deeds) = (Branches::new(timeline.clone()), Vec::new());
    while let Some(deed) = earlier.timeline().present().last_deed().filter(|deed| deed.place >= place) {
        earlier.undo(&mut events);
        deeds.push(deed);
    }
    // A request that came with a link is no action of the visitor.
    let request = deeds.last_mut().filter(|deed| deed.place == place)?;
    let [Command::Request { once, .. }] = &mut request.commands[..] else { return None };
    *once = true;
    let mut again = earlier.timeline().clone();
    for deed in deeds.iter().rev() {
        again.seek(deed.at, &mut events);
        again.act(&deed.commands, &mut events).ok()?;
    }
    (again.event_count() == timeline.event_count()).then_some(again)
}

fn leads_in_vain(world: &World, id: NodeId) -> bool {
    voting_node(world, id).is_some_and(|it| it.role() == RoleName::Leader) && !reaches_majority(world, id)
}

/// Returns the moment from which a request of these commands cannot overtake the client's, if that is still to come.
pub(super) fn end_of_race(run: &ActiveRun, commands: &[Command]) -> Option<Micros> {
    let (least, most) = run.world().network().default_setup().latency;
    let at = client(run)?.operation()?.started_at + (most - least) + Micros(1);
    (at > run.now() && commands.iter().any(|it| matches!(it, Command::Request { .. }))).then_some(at)
}

/// Returns why the visitor must wait with these commands: a request that the client has yet to send or to repeat would
/// overwrite their value. With [`CITIES`], that takes other settings, such as a network that loses messages.
pub(super) fn forbids(run: &ActiveRun, commands: &[Command]) -> Option<&'static str> {
    let [.., Command::Request { op, .. }] = commands else { return None };
    let client = client(run)?;
    let key = client.operation()?.op.key();
    if matches!(op, Op::Get { .. }) || op.key() != key || (&**key == CITIES.key && client.queued() == 0) {
        return None;
    }
    let (mut trial, mut events) = (run.timeline().clone(), Vec::new());
    trial.act(commands, &mut events).ok()?;
    drop_later_requests(&mut trial);
    trial.seek(run.now() + LOOK_AHEAD, &mut events);
    let ends = events.iter().filter_map(|event| match &event.kind {
        EventKind::Return { client, op, served_by, .. } if op.key() == key => {
            let is_scripted = &*client.0 == SCRIPTED_CLIENT;
            // A request that finds no majority now may get through at any time after a repair.
            Some((served_by.map_or(u64::MAX, |(_, index)| index.0), is_scripted))
        }
        _ => None,
    });
    let (_, is_scripted_last) = ends.max()?;
    // Translators: "app" is the name of a client.
    is_scripted_last.then(|| t!("app is still trying to change this key, and could overwrite your value: wait for its answer, or use another key"))
}

/// Returns what a link needs: the scenario without its texts and its client's requests, and the number of these. `None`
/// unless [`unabridged`] makes the same run of that, with the same name.
pub(super) fn abridged(scenario: &Scenario) -> Option<(Scenario, ScriptedRequests)> {
    let mut rest = Scenario { name: String::new(), about: String::new(), ..scenario.clone() };
    rest.steps.retain(|step| !is_scripted(&step.command));
    let count = scenario.steps.len() - rest.steps.len();
    let gives_it = |requests: &ScriptedRequests| {
        let whole = is(scenario).then(|| unabridged(rest.clone(), *requests)).flatten();
        whole.is_some_and(|whole| whole.name == scenario.name && whole.steps == scenario.steps)
    };
    let requests =
        [ScriptedRequests::Cities(count), ScriptedRequests::Names(count)].into_iter().find(gives_it)?;
    Some((rest, requests))
}

/// Adds the texts, and these first requests of the client. `None` if it has fewer before the end of the run.
pub(super) fn unabridged(mut scenario: Scenario, requests: ScriptedRequests) -> Option<Scenario> {
    let (script, count) = match requests {
        ScriptedRequests::Cities(count) => (CITIES, count),
        ScriptedRequests::Names(count) => (NAMES, count),
    };
    for number in 0..count {
        let request = script.request(number);
        if number == REQUESTS || request.at > scenario.until {
            return None;
        }
        scenario.steps.insert(scenario.steps.partition_point(|step| step.at < request.at), request);
    }
    Some(Scenario { name: NAME.0.to_owned(), about: script.about.to_owned(), ..scenario })
}

impl Script {
    /// Returns the request with this number, counted from 0.
    fn request(&self, number: usize) -> Step {
        let op = Op::Set { key: self.key.into(), value: self.values[number % self.values.len()].into() };
        let command = Command::Request {
            client: ClientId::new(SCRIPTED_CLIENT),
            op,
            to: Target::Leader,
            once: self.once,
        };
        Step { at: Micros::from_millis(FIRST_MS + number as u64 * EVERY_MS), command }
    }
}

fn client(run: &ActiveRun) -> Option<&Client> {
    run.world().clients().find(|client| &*client.id().0 == SCRIPTED_CLIENT).filter(|_| is(&run.scenario))
}

pub(super) fn is_scripted(command: &Command) -> bool {
    matches!(command, Command::Request { client, .. } if &*client.0 == SCRIPTED_CLIENT)
}

fn drop_later_requests(timeline: &mut Timeline) {
    for position in (timeline.present().journal().len()..timeline.journal().len()).rev() {
        if is_scripted(&timeline.journal()[position].1) {
            timeline.leave_out_later(position..position + 1);
        }
    }
}

/// Plays a run without actions of the visitor again up to its present, with more steps to come. `None` if that gives
/// another past, as when a step shares its microsecond with the present.
fn with_later_steps(timeline: &Timeline, later: &[(Micros, Command)]) -> Option<Timeline> {
    let (present, mut events) = (timeline.present(), Vec::new());
    let mut again =
        Timeline::new(present.world().setup().clone(), [timeline.journal(), later].concat(), &mut events);
    again.seek(present.now(), &mut events);
    (again.present().journal() == present.journal()).then_some(again)
}
