//! What the logs on a handout do not show, in sentences. Paper has no stage, but an answer may depend on any of it.

use std::collections::BTreeMap;

use mini_raft_course::lesson::Question;
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Configuration, NodeId, Term};
use mini_raft_sim::cluster::{Machine, Status, World};
use mini_raft_sim::servers::{configuration_of, has_lost_disk, works};

use crate::analysis::crash::crash_loss;
use crate::analysis::poll::vote_of;
use crate::session::OpenLesson;
use crate::text::labels::{endpoint, plain_words};
use crate::text::{self, Names, enumerated};
use crate::tr;

/// Says what decides who can form a majority: links, lost disks, members and rules.
pub(super) fn of_cluster(world: &World) -> Vec<String> {
    let mut sentences = cut_links(world);
    for machine in world.machines().iter().filter(|machine| has_lost_disk(world, machine)) {
        sentences.push(tr!("{node} has lost its disk.", node = machine.id()));
    }
    sentences.extend(members(world));
    for rule in &world.setup().without {
        let question = text::rules::question(*rule);
        sentences.push(tr!("A rule is left out. These servers say yes to: “{question}”"));
    }
    sentences
}

/// Says what else the answer to this question may depend on.
pub(super) fn of_question(open: &OpenLesson, names: &Names) -> Vec<String> {
    let world = open.world_of_question();
    let lesson = &open.attempt.lesson;
    let mut sentences = Vec::new();
    if !open.attempt.could_sites_be_the_answer() {
        for site in &lesson.start.sites {
            let servers = all_names(&site.servers);
            sentences.push(tr!("The site “{site}” has {servers}.", site = open.words(&site.name)));
        }
    }
    match lesson.prediction.answer {
        // These ask about all futures, whatever their timing.
        Question::CouldWin { .. } | Question::CouldBeLost(_) => {}
        Question::Forgotten(node) => sentences.extend(world.machine(node).and_then(stored_vote)),
        _ => {
            sentences.extend(timers(world));
            sentences.extend(latencies(world));
            sentences.extend(open_votes(world));
            sentences.extend(messages(world, names));
            sentences.extend(extensions(world));
            sentences.extend(world.machines().iter().flat_map(|machine| timing(world, machine)));
        }
    }
    sentences
}

fn cut_links(world: &World) -> Vec<String> {
    let mut both_ways = Vec::new();
    let mut one_way = Vec::new();
    for (from, to, _) in world.network().links().filter(|(from, to, _)| !works(world, *from, *to)) {
        if works(world, to, from) {
            one_way.push(format!("{from} → {to}"));
        } else if from < to {
            both_ways.push(format!("{from} – {to}"));
        }
    }
    let mut sentences = Vec::new();
    if !both_ways.is_empty() {
        sentences.push(tr!("Cut links: {links}.", links = enumerated(&both_ways)));
    }
    if !one_way.is_empty() {
        sentences.push(tr!("Links that are cut in one direction: {links}.", links = enumerated(&one_way)));
    }
    sentences
}

/// Names the voters as each server knows them, unless it takes all servers for voters.
fn members(world: &World) -> Vec<String> {
    let mut by_voters: BTreeMap<String, Vec<NodeId>> = BTreeMap::new();
    for machine in world.machines() {
        let configuration = configuration_of(world, machine);
        if configuration.is_joint() || configuration.voters().len() != world.machines().len() {
            by_voters.entry(voters(&configuration)).or_default().push(machine.id());
        }
    }
    let mut sentences = Vec::new();
    for (voters, servers) in by_voters {
        sentences.push(tr!("Voters according to {servers}: {voters}.", servers = all_names(&servers)));
    }
    sentences
}

fn voters(configuration: &Configuration) -> String {
    let new = all_names(configuration.voters());
    if configuration.is_joint() {
        tr!("{old} (old); {new} (new)", old = all_names(configuration.outgoing()))
    } else {
        new
    }
}

fn stored_vote(machine: &Machine) -> Option<String> {
    let node = machine.id();
    let candidate = machine.node()?.voted_for()?;
    Some(if crash_loss(machine).vote.is_some() {
        tr!("The vote of {node} for {candidate} is not on its disk yet.")
    } else {
        tr!("The vote of {node} for {candidate} is on its disk.")
    })
}

fn timers(world: &World) -> Option<String> {
    let mut timers = Vec::new();
    for machine in world.machines().iter().filter(|machine| machine.status() == Status::Running) {
        if let Some(timer) = machine.node().and_then(|node| node.election_timer()) {
            let left = machine.to_world(timer.deadline) - world.now();
            timers.push(format!("{} ({})", machine.id(), text::span(left)));
        }
    }
    (!timers.is_empty())
        .then(|| tr!("Time left on the election timers: {timers}.", timers = enumerated(&timers)))
}

/// Says how long messages take. That decides whether a request for votes arrives before the next timer runs out.
fn latencies(world: &World) -> Vec<String> {
    let usual = world.network().default_setup().latency;
    let mut unusual: BTreeMap<(Micros, Micros), Vec<String>> = BTreeMap::new();
    for (from, to, link) in world.network().links() {
        if link.latency != usual {
            unusual.entry(link.latency).or_default().push(format!("{from} → {to}"));
        }
    }
    let mut sentences = vec![tr!("A message takes {time}.", time = text::span_range(usual))];
    for (latency, links) in unusual {
        sentences.push(tr!(
            "On these links, a message takes {time}: {links}.",
            time = text::span_range(latency),
            links = enumerated(&links)
        ));
    }
    sentences
}

/// Names the votes in the terms after the leader's.
fn open_votes(world: &World) -> Option<String> {
    let decided = world.leading().map_or(Term::ZERO, |leader| leader.current_term());
    let mut votes = Vec::new();
    for machine in world.machines() {
        if let (term, Some(candidate)) = vote_of(machine)
            && term > decided
        {
            votes.push(format!("{} → {candidate}", machine.id()));
        }
    }
    (!votes.is_empty())
        .then(|| tr!("Votes, each in the term of its voter: {votes}.", votes = enumerated(&votes)))
}

/// Names the messages on their way. Those with the same words share a sentence.
fn messages(world: &World, names: &Names) -> Vec<String> {
    let mut by_words: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for flight in world.flights().filter(|flight| flight.lost.is_none()) {
        let link = format!("{} → {}", endpoint(&flight.from), endpoint(&flight.to));
        by_words.entry(plain_words(world, names, &flight.payload)).or_default().push(link);
    }
    let mut sentences = Vec::new();
    for (words, links) in by_words {
        sentences.push(tr!("The message “{words}” is on its way: {links}.", links = enumerated(&links)));
    }
    sentences
}

fn extensions(world: &World) -> Option<String> {
    let config = &world.setup().config;
    let mut used = Vec::new();
    if config.pre_vote {
        used.push("PreVote".to_owned());
    }
    if config.check_quorum {
        used.push("CheckQuorum".to_owned());
    }
    (!used.is_empty()).then(|| tr!("The servers use {extensions}.", extensions = text::listed(used)))
}

/// Tells of a wrong clock, a lease and an unusual disk.
fn timing(world: &World, machine: &Machine) -> Vec<String> {
    let node = machine.id();
    let mut sentences = Vec::new();
    if machine.clock_rate() != 1.0 {
        sentences.push(tr!(
            "The clock of {node} runs at {rate} of the true speed.",
            rate = text::percent(machine.clock_rate())
        ));
    }
    let local_now = machine.to_local(world.now());
    if let Some(lease) = machine.node().and_then(|server| server.lease())
        && lease.end > local_now
    {
        sentences.push(tr!(
            "By its own clock, the lease of {node} lasts another {time}.",
            time = text::span(lease.end - local_now)
        ));
    }
    if machine.disk().sync_range() != world.setup().disk.sync {
        let (_, longest) = machine.disk().sync_range();
        sentences.push(tr!("The disk of {node} takes up to {time} for a write.", time = text::span(longest)));
    }
    sentences
}

/// Unlike [`text::names`], this never shortens a long list.
fn all_names(nodes: &[NodeId]) -> String {
    if nodes.is_empty() {
        return tr!("nobody");
    }
    text::listed(nodes.iter().map(NodeId::to_string).collect())
}
