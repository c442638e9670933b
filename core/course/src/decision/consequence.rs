//! What a wrong answer would cause.
//!
//! The run of the case is played again without a rule. If it reaches the same state, and the server then decides as the
//! student did, a few futures are tried. A harm is reported only if it has happened in one of them.

use std::collections::BTreeMap;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Entry, Fact, Index, Node, NodeId, Payload, RoleName, Rule, Switchable, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Event, EventKind, Machine, NetworkPayload, Status, Target, World};
use mini_raft_sim::scenario::{Scenario, Step};

use super::{Case, Content, Decision};
use crate::moves::election::{leads, round_trip};
use crate::trial::Trial;
use crate::what_if::logs::{log_of, running};

/// The time in which the replies to a message arrive.
const REPLIES: Micros = Micros::from_millis(15);
/// The time in which an election ends, and a leader makes the other logs like its own.
const SETTLING: Micros = Micros::from_millis(400);
/// The time in which a new leader repairs the logs of servers that have just restarted.
const REPAIR: Micros = Micros::from_millis(600);
/// How long the run goes on after the harm.
const TAIL: Micros = Micros::from_millis(5);

/// Maximum number of events in each future. A lesson with busy clients could otherwise block the page.
const FUTURE_EVENTS_MAX: usize = 50_000;

/// What follows if all servers decide as the student did.
#[derive(Clone, Debug, PartialEq)]
pub struct Consequence {
    /// The rule without which they do.
    pub rule: Rule,
    /// What goes wrong. `None` if no future that was tried has a harm.
    pub harm: Option<Harm>,
    /// The servers that crash between the decision and the harm.
    pub crashed: Vec<NodeId>,
    /// The whole run without the rule. It ends just after the harm.
    pub scenario: Scenario,
    /// When the server decides.
    pub decided_at: Micros,
}

/// What goes wrong in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Harm {
    /// A new leader is elected, and a command that was committed is in no log any more.
    Lost {
        /// The leader.
        winner: NodeId,
        /// The entry with the command.
        entry: Entry,
    },
    /// Two servers win the same term.
    TwoLeaders {
        /// The first winner, and the second.
        leaders: [NodeId; 2],
        term: Term,
    },
    /// The server of the case and another one apply different entries at the same index.
    Differs {
        /// The entry that the server of the case applies.
        ours: Entry,
        other: NodeId,
        /// The entry that it applies.
        theirs: Entry,
    },
    /// The candidate loses an election that it wins with the rule.
    NotElected,
}

impl Consequence {
    /// Returns the consequence of an answer to a case. The scenario leads to the case, and has no later steps.
    pub(crate) fn of(
        scenario: &Scenario,
        case: &Case,
        is_answer: &dyn Fn(&Decision) -> bool,
    ) -> Option<Consequence> {
        let right = before(scenario, case);
        let mut harmless = None;
        for rule in rules(&case.content) {
            let mut scenario = scenario.clone();
            scenario.setup.without = vec![*rule];
            let mut wrong = before(&scenario, case);
            // Without the rule, an earlier decision may differ. What follows then is not about this case.
            if !is_same_state(right.run.world(), wrong.run.world()) {
                continue;
            }
            let is_mistake = |decision: &Decision| *decision != case.decision && is_answer(decision);
            let Some(mistake) = decide(&mut wrong, case).filter(is_mistake) else { continue };
            let mut consequence =
                Consequence { rule: *rule, harm: None, crashed: Vec::new(), scenario, decided_at: case.at };
            if let Some((future, harm, at)) = find_harm(&right, &wrong, case, &mistake) {
                consequence.record(&future.run, harm, at + TAIL);
                return Some(consequence);
            }
            harmless.get_or_insert(consequence);
        }
        harmless
    }

    fn record(&mut self, future: &Run, harm: Harm, until: Micros) {
        let steps = future.journal().iter().filter(|(at, _)| *at <= until);
        self.scenario.steps = steps.map(|(at, command)| Step { at: *at, command: command.clone() }).collect();
        let crashed = self.scenario.steps.iter().filter_map(|step| match step.command {
            Command::Crash { node: Target::Node(node) } if step.at > self.decided_at => Some(node),
            _ => None,
        });
        (self.crashed, self.harm, self.scenario.until) = (crashed.collect(), Some(harm), until);
    }
}

/// The rules that take part in the decision about such a message. A rule comes before a wider one.
fn rules(content: &Content) -> &'static [Rule] {
    match content {
        Content::Vote { .. } => &[Rule::LogUpToDateTerm, Rule::LogUpToDate, Rule::OneVotePerTerm],
        Content::Entries { .. } => {
            &[Rule::MatchingKept, Rule::ConflictRemoved, Rule::PrevLogChecked, Rule::StaleTermRejected]
        }
        Content::Stored { .. } => &[Rule::CommitOnlyCurrentTerm, Rule::CommitMajority],
    }
}

/// Plays the scenario up to the last microsecond before the case.
fn before(scenario: &Scenario, case: &Case) -> Trial {
    let mut trial = Trial::new(Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new()));
    trial.advance(Micros(case.at.0.saturating_sub(1)));
    trial
}

fn is_same_state(one: &World, other: &World) -> bool {
    let state = |machine: &Machine| {
        let log = log_of(machine);
        let entries: Vec<Entry> = log.iter_from(log.first_index()).cloned().collect();
        (entries, machine.node().map(|node| (node.role(), node.current_term(), node.voted_for())))
    };
    one.committed() == other.committed()
        && one.machines().iter().map(state).eq(other.machines().iter().map(state))
}

/// Delivers the message of the case, and returns the decision. `None` if this run has another case at that moment.
fn decide(trial: &mut Trial, case: &Case) -> Option<Decision> {
    let found =
        Case::next(&mut trial.run, case.at, &|message| message.to == case.server.id, &mut trial.events)?;
    let is_same = found.server == case.server
        && (found.from, found.term, &found.content) == (case.from, case.term, &case.content);
    is_same.then_some(found.decision)
}

/// Returns the first future of the `wrong` run that has a harm, with the harm and its moment.
fn find_harm(right: &Trial, wrong: &Trial, case: &Case, mistake: &Decision) -> Option<(Trial, Harm, Micros)> {
    let future = |of: &Trial, play: &dyn Fn(&mut Trial)| of.future(FUTURE_EVENTS_MAX, play);
    let go_on = |trial: &mut Trial| trial.advance(SETTLING);
    if case.decision == Decision::GrantVote {
        // A refusal breaks nothing, but may cost an election.
        let won_at = |trial: &Trial| {
            let is_win = |(_, node, term): &(Micros, NodeId, Term)| (*node, *term) == (case.from, case.term);
            wins(&trial.events).find(is_win).map(|(at, ..)| at)
        };
        let (at, wrong) = (won_at(&future(right, &go_on)?)?, future(wrong, &go_on)?);
        return won_at(&wrong).is_none().then_some((wrong, Harm::NotElected, at.max(case.at) + REPLIES));
    }
    let harmful = |play: &dyn Fn(&mut Trial)| {
        let future = future(wrong, play)?;
        harm(&future, case, mistake).map(|(harm, at)| (future, harm, at))
    };
    let found = harmful(&go_on).or_else(|| harmful(&reconnect_all));
    if found.is_some() || matches!(case.content, Content::Vote { .. }) {
        return found;
    }
    let servers = wrong.run.world().machines().iter().map(Machine::id);
    servers.flat_map(|id| [(id, Micros(1)), (id, REPLIES)]).find_map(|(next_leader, wait)| {
        harmful(&|trial: &mut Trial| {
            trial.advance(wait);
            replace_leader(trial, next_leader);
        })
    })
}

/// Makes a node the leader while those with more up-to-date logs are down, if they are a minority.
fn replace_leader(trial: &mut Trial, candidate: NodeId) {
    let world = trial.run.world();
    let Some(last) = world.machine(candidate).map(|machine| log_of(machine).last()) else { return };
    let (voters, others): (Vec<&Machine>, Vec<&Machine>) =
        world.machines().iter().partition(|machine| log_of(machine).last() <= last);
    if voters.len() <= others.len() {
        return;
    }
    let up = others.iter().filter(|machine| machine.status() != Status::Crashed);
    let mut commands: Vec<Command> = up.map(|it| Command::Crash { node: it.id().into() }).collect();
    commands.push(Command::Heal { link: None });
    commands.extend(voters.iter().filter_map(|machine| match machine.status() {
        Status::Running => None,
        Status::Paused => Some(Command::Resume { node: machine.id().into() }),
        Status::Crashed => Some(Command::Restart { node: machine.id().into() }),
    }));
    let restarts = others.iter().map(|it| Command::Restart { node: it.id().into() }).collect();
    trial.try_all(commands);
    // It may still lead an old term, until a heartbeat is refused.
    let span = trial.run.world().setup().config.heartbeat + round_trip(trial.run.world());
    let arrives = |_: &World, payload: &NetworkPayload| match payload {
        NetworkPayload::Peer(it) => it.from == candidate || !matches!(it.body, Body::AppendEntries(_)),
        _ => true,
    };
    trial.play(span, &arrives, &|world| !leads(world, candidate));
    trial.make_leader(candidate, &|_| true);
    trial.try_all(restarts);
    trial.advance(REPAIR);
}

/// Lets an election end, and then lets the leader reach all servers.
fn reconnect_all(trial: &mut Trial) {
    trial.advance(REPLIES + REPLIES);
    let world = trial.run.world();
    // A server does not remove what it knows to be committed. It forgets that in a crash.
    let would_refuse = |node: &&Node<Switchable>| {
        let known = node.log().get(node.commit_index());
        known.zip(world.leading()).is_some_and(|(entry, leader)| !leader.log().holds(entry.id()))
    };
    let crashes = running(world).filter(would_refuse).map(|node| Command::Crash { node: node.id().into() });
    let restarts = world.machines().iter().map(|machine| Command::Restart { node: machine.id().into() });
    let commands: Vec<Command> = crashes.chain(restarts).chain([Command::Heal { link: None }]).collect();
    for command in commands {
        trial.try_command(command);
    }
    trial.advance(SETTLING);
}

/// Returns what has gone wrong in this future, and when. After a vote, only what its candidate does counts.
fn harm(future: &Trial, case: &Case, mistake: &Decision) -> Option<(Harm, Micros)> {
    let is_vote = matches!(case.content, Content::Vote { .. });
    let wins: Vec<(Micros, NodeId, Term)> = wins(&future.events).collect();
    let mut winners = wins.iter().filter(|(at, node, _)| *at >= case.at && (!is_vote || *node == case.from));
    for (at, second, term) in winners.clone() {
        if let Some((other_at, first, _)) = wins.iter().find(|win| win.2 == *term && win.1 != *second) {
            return Some((Harm::TwoLeaders { leaders: [*first, *second], term: *term }, *at.max(other_at)));
        }
    }
    let applied = || {
        future.events.iter().filter_map(|event| match &event.kind {
            EventKind::Apply { entry, .. } => Some((event.at, event.node?, entry)),
            _ => None,
        })
    };
    let is_command = |entry: &Entry| matches!(entry.payload, Payload::Command(_));
    let world = future.run.world();
    // A client may have sent the command again.
    let is_anywhere = |entry: &Entry| {
        let mut logs = world.machines().iter().map(log_of);
        logs.any(|log| log.iter_from(log.first_index()).any(|other| other.payload == entry.payload))
    };
    // The leader may repeat the mistake with later entries, but the student has not committed those.
    let is_later = |entry: &Entry| matches!(mistake, Decision::CommitIndex(index) if entry.index > *index);
    let is_lost = |entry: &&Entry| {
        is_command(entry) && !is_later(entry) && future.is_lost(entry.id()) && !is_anywhere(entry)
    };
    if let Some((_, winner, _)) = winners.next_back().filter(|win| world.leader() == Some(win.1))
        && let Some(entry) = applied().map(|(.., entry)| entry).find(is_lost)
    {
        let is_removal =
            |event: &&Event| matches!(event.kind, EventKind::Truncate { from } if from <= entry.index);
        let at = future.events.iter().rfind(is_removal)?.at;
        return Some((Harm::Lost { winner: *winner, entry: entry.clone() }, at));
    }
    if !matches!(case.content, Content::Entries { .. }) {
        return None;
    }
    let others: BTreeMap<Index, _> =
        applied().rev().filter(|it| it.1 != case.server.id).map(|it| (it.2.index, it)).collect();
    applied().filter(|(at, node, _)| *at >= case.at && *node == case.server.id).find_map(|(at, _, ours)| {
        let (other_at, other, theirs) = *others.get(&ours.index)?;
        let harm = || Harm::Differs { ours: ours.clone(), other, theirs: theirs.clone() };
        (ours.payload != theirs.payload).then(|| (harm(), at.max(other_at)))
    })
}

/// Who has won which term, and when.
fn wins(events: &[Event]) -> impl Iterator<Item = (Micros, NodeId, Term)> {
    events.iter().filter_map(|event| match event.kind {
        EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, term, .. }) => {
            Some((event.at, event.node?, term))
        }
        _ => None,
    })
}
