//! The same reading of Figure 2 in runs that play by themselves, with batches, PreVote, CheckQuorum and leases.

use mini_raft_protocol::{Fact, RequestVote, VoteReply};
use mini_raft_sim::cluster::Setup;
use mini_raft_sim::kv::ClientId;
use mini_raft_sim::scenario::Scenario;
use mini_raft_sweep::{is_sample, sampled};

use super::*;

const SERVERS: usize = 5;

/// What the thesis adds to the state of a server.
#[derive(Clone, Copy, Default)]
struct Contact {
    /// When it last heard from a leader, or else when it started.
    at: Micros,
    /// That leader, and its term.
    leader: Option<(NodeId, u64)>,
}

impl State {
    fn in_memory(world: &World, id: NodeId) -> State {
        let node = world.machine(id).and_then(Machine::node).expect("it runs");
        let on_disk = states(world).swap_remove(id.0 as usize);
        State { term: node.current_term().0, voted_for: node.voted_for(), ..on_disk }
    }

    /// Handles a message by sections 4.2.3, 6.4.1 and 9.6 of the thesis, or else by Figure 2.
    fn receive_by_thesis(&mut self, message: &Message, contact: Contact, world: &World) -> Lines {
        let config = &world.setup().config;
        let is_recent = world.now() < contact.at + config.election_timeout.0;
        // A line names the leader, unless that is the receiver itself.
        let leader = match (self.role, contact.leader) {
            (Some(RoleName::Leader), _) => Some(String::new()),
            (Some(RoleName::Follower), Some((id, term))) if is_recent && term == self.term => {
                Some(id.0.to_string())
            }
            _ => None,
        };
        let mut lines = Lines::default();
        match &message.body {
            Body::RequestVote(_) | Body::PreVote(_) if config.lease_drift_percent.is_some() && is_recent => {
                lines.add(false, "");
            }
            Body::RequestVote(_) if config.check_quorum && message.term.0 > self.term && leader.is_some() => {
                lines.push(false, leader);
            }
            Body::PreVote(request)
                if !config.check_quorum && message.term.0 > self.term && leader.is_some() =>
            {
                lines.add(true, self.proposal(message, request));
                lines.add(true, format!("{} {} {}", message.from.0, message.term, message.to.0));
                self.follow(message.term.0);
                let (is_up_to_date, logs) = self.compare_log(message, request.last_log);
                lines.add(is_up_to_date, logs);
            }
            Body::PreVote(request) => self.pre_vote(message, request, leader, &mut lines),
            Body::PreVoteReply(reply) => self.count_pre_vote(message, reply, &mut lines),
            _ => return self.receive(message, SERVERS, SERVERS).expect("Figure 2 has all other messages"),
        }
        lines
    }

    /// Returns the numbers in the line about the term that a pre-candidate proposes.
    fn proposal(&self, message: &Message, request: &RequestVote) -> String {
        format!("{} {} {} {}", message.from.0, request.campaign_term, message.to.0, self.term)
    }

    fn pre_vote(&self, message: &Message, request: &RequestVote, leader: Option<String>, lines: &mut Lines) {
        let term = request.campaign_term.0;
        if lines.add(term > self.term, self.proposal(message, request))
            && lines.add(leader.is_none(), leader.unwrap_or_default())
        {
            let (is_up_to_date, logs) = self.compare_log(message, request.last_log);
            lines.add(is_up_to_date, logs);
        }
    }

    fn count_pre_vote(&mut self, message: &Message, reply: &VoteReply, lines: &mut Lines) {
        let term = message.term.0;
        if !reply.vote_granted && !lines.add(term == self.term, compared_terms(message, self.term)) {
            if term > self.term {
                self.follow(term);
            }
            return;
        }
        let is_current = reply.campaign_term.0 == self.term + 1;
        let voter = message.from.0;
        let values = if is_current { voter.to_string() } else { format!("{voter} {}", reply.campaign_term) };
        if lines.add(self.role == Some(RoleName::PreCandidate), "")
            && lines.add(is_current && reply.vote_granted && self.votes.insert(message.from), values)
            && lines.add(2 * self.votes.len() > SERVERS, format!("{} {SERVERS}", self.votes.len()))
        {
            self.follow(self.term + 1);
            self.role = Some(RoleName::Candidate);
            self.voted_for = Some(message.to);
        }
    }
}

/// Six seeds in a row have all combinations of the settings. Leases need CheckQuorum.
fn setup(seed: u64) -> Setup {
    let mut setup = Setup { seed, ..Setup::default() };
    setup.config.pre_vote = seed.is_multiple_of(2);
    setup.config.check_quorum = !seed.is_multiple_of(3);
    setup.config.lease_drift_percent = (seed % 3 == 2).then_some(10);
    setup.network.latency = (Micros::from_millis(5), Micros::from_millis(50));
    setup.network.duplicate = 0.1;
    // In Figure 2, a leader's own copy counts at once.
    setup.disk.sync = (Micros(1), Micros(1));
    setup
}

fn random_command(world: &World, rng: &mut Rng) -> Command {
    let machine = &world.machines()[rng.between(0, SERVERS as u64 - 1) as usize];
    let node = Target::Node(machine.id());
    if machine.node().is_none() {
        Command::Restart { node }
    } else if rng.chance(0.2) {
        Command::Crash { node }
    } else if rng.chance(0.4) && machine.node().is_some_and(|node| node.role() != RoleName::Leader) {
        Command::Timeout { node }
    } else {
        let client = ClientId::new(&format!("c{}", rng.between(0, 3)));
        let op = Op::Set { key: "city".into(), value: "Oslo".into() };
        Command::Request { client, op, to: world.leader().map_or(node, Target::Node), once: true }
    }
}

/// Asserts that the checks made in advance, and the receiver's state afterwards, are as expected. Returns the checks.
fn check_delivery(before: &World, after: &World, message: &Message, contact: &mut Contact) -> Checklist {
    let mut state = State::in_memory(before, message.to);
    let expected = state.receive_by_thesis(message, *contact, after);
    assert_eq!(State::in_memory(after, message.to), state, "{message:?}");
    if matches!(message.body, Body::AppendEntries(_)) && message.term.0 == state.term {
        *contact = Contact { at: after.now(), leader: Some((message.from, state.term)) };
    }
    let delivery = Delivery::of(before, after.now(), message).expect("the receiver runs");
    let shown = checklist(ReceiverChecks::of(&delivery).unwrap_or_else(|| panic!("{:?}", delivery.facts)));
    expected.assert_shown(&shown);
    assert!(!shown.outcome.is_empty(), "{shown:?}");
    assert_red_means_wrong(&delivery, &shown);
    shown
}

/// Asserts that a refusal is red, and that an answer which says yes in the receiver's term is not.
fn assert_red_means_wrong(Delivery { message, before, facts, .. }: &Delivery, shown: &Checklist) {
    let is_red = shown.lines.iter().any(|line| line.sign == Sign::Fails && !line.is_harmless);
    let refuses =
        facts.iter().any(|fact| matches!(fact, Fact::VoteRefused { .. } | Fact::AppendRefused { .. }));
    let has_old_entry = facts.iter().any(|fact| matches!(fact, Fact::OldTermNotCounted { .. }));
    let says_yes = match &message.body {
        Body::AppendEntriesReply(reply) => matches!(reply.outcome, AppendOutcome::Success { .. }),
        Body::RequestVoteReply(reply) => reply.vote_granted,
        _ => false,
    };
    if refuses {
        assert!(is_red, "{shown:?}");
    } else if says_yes && message.term == before.current_term() && !has_old_entry {
        assert!(!is_red, "{shown:?}");
    }
}

#[test]
fn the_lines_are_true_with_batches_pre_votes_check_quorum_and_leases() {
    let mut seen = BTreeSet::new();
    for seed in 0..sampled(short_or_full(24, 120)) {
        let mut rng = Rng::new(seed);
        let mut run = Run::new(setup(seed), Vec::new(), &mut Vec::new());
        let mut contacts = [Contact::default(); SERVERS];
        for _ in 0..2_000 {
            let before = run.world().clone();
            let mut events = Vec::new();
            // A command first finishes the events of this microsecond, so it would mix its effects with a delivery's.
            let is_event_due = run.next_at() == Some(run.now());
            let acts = rng.chance(0.06) && !is_event_due;
            if acts || !run.step(&mut events) {
                run.command(random_command(&before, &mut rng), &mut events).expect("it is possible");
            }
            for event in &events {
                let Some(node) = event.node else { continue };
                let contact = &mut contacts[node.0 as usize];
                if matches!(event.kind, EventKind::Restart { .. }) {
                    *contact = Contact { at: event.at, leader: None };
                }
                let EventKind::Deliver { payload, .. } = &event.kind else { continue };
                let NetworkPayload::Peer(message) = &**payload else { continue };
                let shown = check_delivery(&before, run.world(), message, contact);
                let is_batch =
                    matches!(&message.body, Body::AppendEntries(append) if append.entries.len() > 1);
                let kind = if is_batch { "batch" } else { payload.kind().as_str() };
                let line = &shown.lines[shown.deciding];
                seen.insert(format!("{kind}: {} {}", line.sign.words()[1], line.rule));
            }
        }
    }
    assert!(!seen.is_empty(), "no message was delivered");
    if is_sample() {
        return;
    }
    for decision in [
        "request-vote: ✕ Has the lease run out?",
        "request-vote: ✕ Is it without a leader?",
        "pre-vote: ✕ Has the lease run out?",
        "pre-vote: ✕ Is the proposed term new to it?",
        "pre-vote: ✕ Is it without a leader?",
        "pre-vote: ✕ Is the log up-to-date enough?",
        "pre-vote: ✓ Is the log up-to-date enough?",
        "pre-vote-reply: ✕ Are the terms the same?",
        "pre-vote-reply: ✕ Is it still asking for pre-votes?",
        "pre-vote-reply: ✕ Does this bring a new pre-vote?",
        "pre-vote-reply: ✕ Does this complete a majority?",
        "pre-vote-reply: ✓ Does this complete a majority?",
        "batch: ✕ Does it have the previous entry?",
        "batch: ✕ Can it keep its entries?",
        "batch: → ",
    ] {
        assert!(seen.contains(decision), "{decision} is not in {seen:#?}");
    }
}

#[test]
fn the_lines_say_that_a_deposed_leader_steps_down_for_a_pre_vote() {
    let json = include_str!("../../../../../../tests/scenarios/prevote_deposed_leader_steps_down.json");
    let scenario = Scenario::from_json(json).expect("a scenario");
    let mut run = Run::new(scenario.setup.clone(), scenario.moments(), &mut Vec::new());
    run.run_until(Micros::from_millis(4_100), &mut Vec::new());
    let last_log = log_of(&run.world().machines()[3]).last();
    let request = RequestVote { campaign_term: last_log.term.next(), last_log, leadership_transfer: false };
    let message =
        Message { from: NodeId(3), to: NodeId(0), term: last_log.term, body: Body::PreVote(request) };
    let delivery = Delivery::of(run.world(), run.now(), &message).expect("the receiver runs");
    let shown = checklist(ReceiverChecks::of(&delivery).expect("a pre-vote has checks"));
    assert!(shown.lines.iter().all(|line| line.sign == Sign::Holds), "{shown:?}");
    assert_eq!(shown.lines[1].values, format!("node-3 is in term {}, so node-0 steps down.", last_log.term));
}
