//! In random lists of small and large moves, each has its effect and no other, and the lines that the page shows after
//! a delivery are those of Figure 2. The reading of Figure 2 here uses neither the core's code nor its facts.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_core::raft::{AppendOutcome, Body, Index, Message, RoleName};
use mini_raft_core::rng::Rng;
use mini_raft_core::run::Run;
use mini_raft_core::sim::event::MessageKind;
use mini_raft_core::sim::{Endpoint, Flight, Machine, NetworkPayload, World};
use mini_raft_course::decision::Delivery;
use mini_raft_course::moves::by_hand::{GAP, next_rest};
use mini_raft_course::moves::{Move, Refusal, SmallMove, leader_for};
use mini_raft_course::what_if::logs::log_of;
use mini_raft_sweep::short_or_full;

use super::by_hand::{after, typed};
use super::*;
use crate::msg::ByHandMsg;
use crate::panels::by_hand::made::Made;
use crate::panels::by_hand::view::by_hand_view;
use crate::text::checked::{Checked, checked};

const STARTS: [&str; 6] = ["1/1/1", "1/1/1/1/1", "455/4666/4666", "124/12/12/1/13", "1/1", "11/1/1/1"];

/// The state of Figure 2. A log is the terms of its entries.
#[derive(Clone, Debug, PartialEq)]
struct State {
    /// `None` while the server is down.
    role: Option<RoleName>,
    term: u64,
    voted_for: Option<NodeId>,
    log: Vec<u64>,
    commit: usize,
    votes: BTreeSet<NodeId>,
    matches: BTreeMap<NodeId, usize>,
}

impl State {
    fn follow(&mut self, term: u64) {
        self.voted_for = self.voted_for.filter(|_| term == self.term);
        (self.role, self.term) = (Some(RoleName::Follower), term);
        (self.votes, self.matches) = Default::default();
    }

    fn term_at(&self, index: usize) -> Option<u64> {
        index.checked_sub(1).map_or(Some(0), |at| self.log.get(at).copied())
    }

    /// Handles a message by Figure 2. Returns the signs of the lines that it reaches, or `None` for another message.
    fn receive(&mut self, message: &Message, servers: usize) -> Option<String> {
        let (from, term, own) = (message.from, message.term.0, self.term);
        if term > own {
            self.follow(term);
        }
        let mut signs = String::new();
        let mut line = |holds: bool| {
            signs.push(if holds { '✓' } else { '✕' });
            holds
        };
        match &message.body {
            Body::RequestVote(request) => {
                let ours = (self.log.last().copied().unwrap_or(0), self.log.len() as u64);
                if line(term >= own)
                    && line(self.voted_for.is_none_or(|it| it == from))
                    && line((request.last_log.term.0, request.last_log.index.0) >= ours)
                {
                    self.voted_for = Some(from);
                }
            }
            Body::RequestVoteReply(reply) => {
                if line(term == own)
                    && line(self.role == Some(RoleName::Candidate))
                    && line(reply.vote_granted && self.votes.insert(from))
                    && line(2 * self.votes.len() > servers)
                {
                    let others = (0..servers as u32).map(NodeId).filter(|it| *it != message.to);
                    (self.role, self.votes) = (Some(RoleName::Leader), BTreeSet::new());
                    self.matches = others.map(|it| (it, 0)).collect();
                    self.log.push(term);
                }
            }
            Body::AppendEntries(request) if line(term >= own) => {
                self.follow(term);
                let previous = request.prev_log.index.0 as usize;
                if line(self.term_at(previous) == Some(request.prev_log.term.0)) {
                    let sent = || (previous..).zip(request.entries.iter().map(|entry| entry.term.0));
                    let conflict = sent().find(|(at, term)| self.log.get(*at).is_some_and(|it| it != term));
                    line(conflict.is_none());
                    self.log.truncate(conflict.map_or(usize::MAX, |it| it.0));
                    let length = self.log.len();
                    self.log.extend(sent().filter(|it| it.0 >= length).map(|it| it.1));
                    let end = previous + request.entries.len();
                    self.commit = self.commit.max(end.min(request.leader_commit.0 as usize));
                    signs.push_str("✓✓");
                }
            }
            Body::AppendEntries(_) => {}
            Body::AppendEntriesReply(reply) => {
                let index = match reply.outcome {
                    AppendOutcome::Success { match_index } => match_index.0 as usize,
                    AppendOutcome::Failure { .. } => 0,
                };
                if line(term == own)
                    && line(self.role == Some(RoleName::Leader))
                    && line(index > self.matches[&from])
                {
                    self.matches.insert(from, index);
                    let copies = |index: usize| 1 + self.matches.values().filter(|it| **it >= index).count();
                    let open = (self.commit + 1..=self.log.len()).rfind(|index| 2 * copies(*index) > servers);
                    if line(open.is_some()) && line(self.term_at(open?) == Some(term)) {
                        self.commit = open?;
                    }
                }
            }
            _ => return None,
        }
        Some(signs)
    }
}

fn states(world: &World) -> Vec<State> {
    let state = |machine: &Machine| State {
        role: machine.node().map(|it| it.role()),
        term: machine.disk().hard_state().current_term.0,
        voted_for: machine.disk().hard_state().voted_for,
        log: log_of(machine).iter_from(Index(1)).map(|entry| entry.term.0).collect(),
        commit: machine.node().map_or(0, |it| it.commit_index().0 as usize),
        votes: machine.node().into_iter().flat_map(|it| it.votes_granted()).collect(),
        matches: (machine.node().into_iter().flat_map(|it| it.progress()))
            .map(|(id, it)| (id, it.match_index.0 as usize))
            .collect(),
    };
    world.machines().iter().map(state).collect()
}

fn random_move(world: &World, rng: &mut Rng) -> Move {
    let [node, other] = [(); 2].map(|()| NodeId(rng.below(world.machines().len() as u64) as u32));
    let leader = world.leader().filter(|_| rng.chance(0.8)).unwrap_or(other);
    let waiting: Vec<u64> = world.flights().map(|flight| flight.id).collect();
    // Mostly a recent message, so that exchanges go on.
    let among = if rng.chance(0.7) { 3 } else { waiting.len().max(1) };
    let id = waiting.iter().rev().nth(rng.below(among as u64) as usize).copied().unwrap_or(u64::MAX);
    let fault = |command| Move::Faults(vec![command]);
    let last = log_of(&world.machines()[leader.0 as usize]).last().index;
    Move::Small(match rng.below(40) {
        0..3 => SmallMove::TimeOut(node),
        3..6 => SmallMove::TimeOut(leader),
        6 => SmallMove::Ask { to: leader, op: Op::Append { key: "x".into(), value: "a".into() } },
        7 => SmallMove::Ask { to: node, op: Op::Get { key: "x".into() } },
        8 => SmallMove::Lose(id),
        9 | 10 => SmallMove::Duplicate(id),
        11 => SmallMove::DeliverAll,
        12 | 13 => return Move::Elect(node),
        14 => return Move::Append { leader },
        15..18 => return Move::Copy { to: node, up_to: Index(last.0.saturating_sub(rng.below(2))) },
        18 => return fault(Command::Crash { node: leader.into() }),
        19 | 20 => return fault(Command::Restart { node: node.into() }),
        21 => return fault(Command::Cut { from: node.into(), to: leader.into(), both: rng.chance(0.5) }),
        22 => return fault(Command::Heal { link: None }),
        _ => SmallMove::Deliver(id),
    })
}

fn signs(checked: &Checked) -> String {
    checked.lines.iter().map(|line| line.sign.words()[1]).filter(|sign| *sign != "–").collect()
}

/// Asserts that a move has had its effect on the servers and no other. After a delivery, returns the kind of the
/// message and the signs of Figure 2.
fn check_servers(made: &Move, before: &World, after: &World) -> Option<(MessageKind, String)> {
    let (mut expected, found, mut lines) = (states(before), states(after), None);
    let at = |node: NodeId| node.0 as usize;
    let logs = |states: &[State]| Vec::from_iter(states.iter().map(|it| it.log.clone()));
    match *made {
        Move::Small(SmallMove::TimeOut(node)) if expected[at(node)].role != Some(RoleName::Leader) => {
            let own = &mut expected[at(node)];
            own.follow(own.term + 1);
            (own.role, own.voted_for, own.votes) = (Some(RoleName::Candidate), Some(node), [node].into());
        }
        Move::Small(SmallMove::Deliver(id)) => {
            let flight = before.flight(id).expect("it has waited");
            let Endpoint::Node(to) = flight.to else { return assert_same(&found, &expected, made) };
            let own = &mut expected[at(to)];
            match &*flight.payload {
                NetworkPayload::Peer(message) if own.role.is_some() => {
                    lines = own.receive(message, found.len()).map(|signs| (flight.payload.kind(), signs));
                }
                NetworkPayload::Request { op, .. } if !matches!(op, Op::Get { .. }) => {
                    own.log.extend((own.role == Some(RoleName::Leader)).then_some(own.term));
                }
                _ => {}
            }
        }
        Move::Small(SmallMove::DeliverAll) => return None,
        Move::Small(_) => {}
        Move::Append { leader } => {
            let own = &mut expected[at(leader)];
            own.log.push(own.term);
        }
        Move::Elect(node) => {
            expected[at(node)].log.push(found[at(node)].term);
            assert_eq!((found[at(node)].role, logs(&found)), (Some(RoleName::Leader), logs(&expected)));
            return None;
        }
        Move::Copy { to, up_to } => {
            let leader = at(leader_for(before, to).expect("it has copied").id());
            if expected[at(to)].term > expected[leader].term {
                let later = expected[at(to)].term;
                expected[leader].follow(later);
            } else {
                assert_eq!(found[at(to)].log, expected[leader].log[..up_to.0 as usize]);
                assert_eq!(found[leader].matches[&to], up_to.0 as usize);
                assert_eq!(found[leader].log, expected[leader].log);
                (expected[leader], expected[at(to)]) = (found[leader].clone(), found[at(to)].clone());
            }
        }
        Move::Faults(ref commands) => {
            let mut world = before.clone();
            world.command(&commands[0], &mut Vec::new()).expect("the move was made");
            expected = states(&world);
        }
    }
    assert_same(&found, &expected, made).or(lines)
}

fn assert_same<T>(found: &[State], expected: &[State], made: &Move) -> Option<T> {
    assert_eq!(found, expected, "{made:?}");
    None
}

/// Asserts that all messages wait, and that only those of the move have come or gone.
fn check_messages(made: &Move, before: &World, after: &World) {
    assert!(after.flights().all(Flight::held) && !after.awaits_messages(), "{made:?}");
    let is_cut = |it: &Flight| matches!(&*it.payload, NetworkPayload::Peer(it) if after.network().is_cut(it.from, it.to));
    for flight in before.flights() {
        let is_gone = match made {
            Move::Small(SmallMove::Deliver(id) | SmallMove::Lose(id)) => flight.id == *id,
            Move::Small(SmallMove::DeliverAll) => true,
            _ => is_cut(flight),
        };
        assert_eq!(after.flight(flight.id).is_none(), is_gone, "{made:?}: {flight:?}");
    }
    let new: Vec<&Flight> = after.flights().filter(|it| before.flight(it.id).is_none()).collect();
    let old = |id: &u64| before.flight(*id).expect("it has waited");
    let is_right = match made {
        Move::Small(SmallMove::TimeOut(node)) => {
            let links = before.network().links().filter(|(from, _, link)| from == node && !link.cut);
            // A follower that becomes a candidate also refuses its open reads.
            let to_servers = new.iter().map(|it| it.to.clone()).filter(|to| matches!(to, Endpoint::Node(_)));
            to_servers.eq(links.map(|it| it.1.into())) && new.iter().all(|it| it.from == (*node).into())
        }
        Move::Small(SmallMove::Ask { to, .. }) => matches!(new[..], [only] if only.to == (*to).into()),
        Move::Small(SmallMove::Deliver(id)) => new.iter().all(|it| it.from == old(id).to),
        Move::Small(SmallMove::Duplicate(id)) => matches!(new[..], [copy] if copy.payload == old(id).payload),
        Move::Small(SmallMove::Lose(_) | SmallMove::DeliverAll) | Move::Faults(_) => new.is_empty(),
        _ => new
            .iter()
            .all(|it| matches!(it.payload.kind(), MessageKind::ClientReply | MessageKind::ReadIndexReply)),
    };
    assert!(is_right, "{made:?}: {new:?}");
}

fn is_named_as(named: Made, made: &Move, before: &World) -> bool {
    match (named, made) {
        (Made::TimeOut(_) | Made::Heartbeat(_), Move::Small(SmallMove::TimeOut(node))) => {
            matches!(named, Made::Heartbeat(_))
                == (states(before)[node.0 as usize].role == Some(RoleName::Leader))
        }
        (Made::Ask(_), Move::Small(SmallMove::Ask { .. }))
        | (Made::Deliver(_), Move::Small(SmallMove::Deliver(_)))
        | (Made::Lose(_), Move::Small(SmallMove::Lose(_)))
        | (Made::Duplicate(_), Move::Small(SmallMove::Duplicate(_)))
        | (Made::DeliverAll, Move::Small(SmallMove::DeliverAll))
        | (Made::Elect(_), Move::Elect(_))
        | (Made::Append(_), Move::Append { .. })
        | (Made::Copy { .. }, Move::Copy { .. })
        | (Made::Fault(_), Move::Faults(_)) => true,
        _ => false,
    }
}

#[test]
fn each_move_has_its_effect_and_no_other_and_the_lines_are_those_of_figure_2() {
    let starts = STARTS.map(|text| typed(text).run().present().clone());
    let mut seen = BTreeSet::new();
    for seed in 0..short_or_full(400, 3_000) {
        let (mut rng, mut run) = (Rng::new(seed), starts[seed as usize % starts.len()].clone());
        for _ in 0..30 {
            let wanted = random_move(run.world(), &mut rng);
            let commands = match wanted.commands(&run) {
                Ok(commands) => commands,
                Err(Refusal::TooLong) => panic!("seed {seed}: {wanted:?} does not end"),
                Err(_) => continue,
            };
            let (before, steps) = (run.world().clone(), run.journal().len());
            run.run_until(run.now() + GAP, &mut Vec::new());
            run.act(&commands, &mut Vec::new()).expect("the move was planned");
            run.run_until(next_rest(&run), &mut Vec::new());
            assert!(
                is_named_as(Made::of(&run.journal()[steps..]), &wanted, &before),
                "seed {seed}: {commands:?}"
            );
            check_messages(&wanted, &before, run.world());
            if let (Some((kind, expected)), Move::Small(SmallMove::Deliver(id))) =
                (check_servers(&wanted, &before, run.world()), &wanted)
                && let Some(NetworkPayload::Peer(message)) = before.flight(*id).map(|it| &*it.payload)
            {
                let shown =
                    Delivery::of(&before, before.now(), message).as_ref().and_then(checked).expect("lines");
                assert_eq!(signs(&shown), expected, "seed {seed}: {shown:?}");
                assert_eq!(
                    expected.chars().position(|it| it == '✕').unwrap_or(shown.deciding),
                    shown.deciding
                );
                seen.insert((kind.as_str(), expected));
            }
        }
        let mut replay = Run::new(run.world().setup().clone(), run.journal().to_vec(), &mut Vec::new());
        replay.run_until(run.now(), &mut Vec::new());
        assert_eq!(states(replay.world()), states(run.world()), "seed {seed}");
        assert!(replay.checks().violations().is_empty(), "seed {seed}");
    }
    // Each line of the four messages has decided, and each message has passed all its lines.
    assert_eq!(seen.len(), 4 + 5 + 4 + 6, "{seen:?}");
}

#[test]
fn the_page_shows_these_lines_after_each_delivery() {
    for seed in 0..short_or_full(12, 60) {
        let (mut rng, mut session) = (Rng::new(seed), typed(STARTS[seed as usize % STARTS.len()]));
        for _ in 0..30 {
            let (before, wanted) = (session.world().clone(), random_move(session.world(), &mut rng));
            after(&mut session, ByHandMsg::Make(wanted.clone()));
            let view = by_hand_view(&session);
            assert!(view.waits && !view.caption.is_empty(), "seed {seed}: {wanted:?}");
            if session.refused_move().is_none()
                && let Some((_, expected)) = check_servers(&wanted, &before, session.world())
            {
                assert_eq!(view.checked.as_ref().map(signs), Some(expected), "seed {seed}");
            }
        }
    }
}
