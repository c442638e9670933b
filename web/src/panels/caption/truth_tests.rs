//! The caption is true at every moment of random runs with faults. A `Witness` that sees only the events judges it.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{Entry, Fact, NodeId, RoleName, RoleReason, Term};
use mini_raft_core::rng::Rng;
use mini_raft_core::sim::{Command, Event, EventKind, Status, Target};
use mini_raft_core::time::Micros;

use super::narrator::{Line, Narrator};
use super::statement::{News, Quorum, State, Statement};
use super::states::{op_of, states};
use super::strings::{Tense, wording};
use crate::msg::{ClusterMsg, LibraryMsg, Msg, NetworkUpdate, PlaybackMsg};
use crate::session::PageSession;

/// The time between two updates, in real milliseconds.
const FRAME_MS: f64 = 100.0;
/// The number of characters that fit into the caption.
const LENGTH_MAX: usize = 150;
const FIVE: Quorum = Quorum { needed: 3, voters: 5 };

/// A page with its caption.
struct Page {
    session: PageSession,
    narrator: Narrator,
    now_ms: f64,
    is_held: bool,
}

impl Page {
    /// Plays five servers with these fields of `config`, at this speed.
    fn new(seed: u64, config: &str, speed: f64) -> Page {
        let mut session = PageSession::new(speed);
        let text = format!(
            r#"{{"version": 1, "name": "test", "nodes": 5, "steps": [], "seed": {seed}, "config": {{{config}}}, "until_ms": 600000}}"#
        );
        session.update(Msg::OpenFile { name: "test.json".to_owned(), text });
        assert!(!session.run().is_free_play(), "{:?}", session.player.notices.current());
        session.update(PlaybackMsg::SetSpeed(speed));
        session.update(PlaybackMsg::Play);
        Page { session, narrator: Narrator::default(), now_ms: 0.0, is_held: false }
    }

    /// Plays the Raft of the paper until the caption says that a server leads.
    fn led(speed: f64) -> (Page, NodeId) {
        let mut page = Page::new(1, PAPER, speed);
        page.play_until(|statement| matches!(statement, Statement::State(State::Leading { .. })));
        let leader = page.session.world().leader().expect("the caption says so");
        (page, leader)
    }

    fn frame(&mut self) -> Line {
        self.now_ms += FRAME_MS;
        self.session.advance(FRAME_MS, || false);
        self.narrator.update(&self.session, self.now_ms, self.is_held)
    }

    fn after(&mut self, msg: impl Into<Msg>) -> Statement {
        self.session.update(msg);
        self.frame().statement
    }

    fn play_until(&mut self, is_it: impl Fn(&Statement) -> bool) -> Line {
        (0..3_000).map(|_| self.frame()).find(|line| is_it(&line.statement)).expect("the caption says it")
    }

    fn text(&self, line: &Line) -> String {
        wording(&line.statement, line.tense, self.session.world())
    }
}

const PAPER: &str = r#""pre_vote": false, "check_quorum": false, "snapshot_every": 4"#;

fn set(key: &str, value: &str) -> ClusterMsg {
    ClusterMsg::Request { op: Op::Set { key: key.into(), value: value.into() }, to: None, once: false }
}

fn latency(least: f64, most: f64) -> ClusterMsg {
    ClusterMsg::Network(NetworkUpdate { latency_ms: Some((least, most)), ..NetworkUpdate::default() })
}

/// What the events say about a server.
#[derive(Clone, Default)]
struct Server {
    is_down: bool,
    is_paused: bool,
    is_wiped: bool,
    /// `None` for a follower.
    role: Option<RoleName>,
    term: Term,
    has_timed_out: bool,
    granted: BTreeSet<NodeId>,
    denied: BTreeSet<NodeId>,
    commit: u64,
    last: u64,
}

/// What the events say about the cluster.
#[derive(Default)]
struct Witness {
    events: Vec<Event>,
    servers: [Server; 5],
    cuts: BTreeSet<(NodeId, NodeId)>,
    is_slow: bool,
    /// The entries by their terms and indexes.
    entries: BTreeMap<(Term, u64), Entry>,
    /// The first candidate for which each server has voted in each term.
    votes: BTreeMap<(NodeId, Term), NodeId>,
    crashes: Vec<(NodeId, bool)>,
}

fn ids() -> impl Iterator<Item = NodeId> {
    (0..5).map(NodeId)
}

impl Witness {
    fn catch_up(&mut self, session: &PageSession) {
        let count = session.run().event_count() as usize;
        if count < self.events.len() {
            let events = std::mem::take(self).events;
            events[..count].iter().for_each(|event| self.see(event));
        }
        let past = session.past().events;
        past.range(past.len() - (count - self.events.len())..).for_each(|event| self.see(event));
    }

    fn see(&mut self, event: &Event) {
        self.events.push(event.clone());
        if let EventKind::Fault(command) = &event.kind {
            return self.see_command(command);
        }
        let Some(id) = event.node else { return };
        let server = &mut self.servers[id.0 as usize];
        match &event.kind {
            EventKind::Crash { .. } => {
                self.crashes.push((id, server.role == Some(RoleName::Leader)));
                *server = Server { is_down: true, is_wiped: server.is_wiped, ..Server::default() };
            }
            EventKind::Restart { hard_state, last, .. } => {
                (server.is_down, server.term, server.last) = (false, hard_state.current_term, last.index.0);
            }
            EventKind::Wipe => server.is_wiped = true,
            EventKind::Pause => server.is_paused = true,
            EventKind::Resume => server.is_paused = false,
            EventKind::Commit { index } => server.commit = index.0,
            EventKind::Truncate { from } => server.last = from.0 - 1,
            EventKind::Append { entries } => {
                self.entries.extend(entries.iter().map(|entry| ((entry.term, entry.index.0), entry.clone())));
                server.last = entries.last().map_or(server.last, |entry| entry.index.0);
            }
            EventKind::Fact(Fact::SnapshotInstalled { last_included, kept }) => {
                server.last = last_included.index.0 + kept;
            }
            EventKind::Fact(Fact::RoleChanged { to, term, why, .. }) => {
                (server.role, server.term) = (Some(*to).filter(|to| *to != RoleName::Follower), *term);
                server.has_timed_out = *why == RoleReason::ElectionTimeout;
                (server.granted, server.denied) = (BTreeSet::from([id]), BTreeSet::new());
                if *to == RoleName::Candidate {
                    self.votes.insert((id, *term), id);
                }
            }
            EventKind::Fact(Fact::VoteCounted { voter, .. }) => _ = server.granted.insert(*voter),
            EventKind::Fact(Fact::VoteDenied { voter, .. }) => _ = server.denied.insert(*voter),
            EventKind::Fact(Fact::VoteGranted { candidate, campaign_term, pre_vote: false, .. }) => {
                self.votes.insert((id, *campaign_term), *candidate);
            }
            _ => {}
        }
    }

    fn see_command(&mut self, command: &Command) {
        let directions = |from, to, both| match (from, to) {
            (Target::Node(from), Target::Node(to)) => {
                [(from, to), if both { (to, from) } else { (from, to) }]
            }
            _ => panic!("an event names its nodes"),
        };
        match command {
            Command::Cut { from, to, both } => self.cuts.extend(directions(*from, *to, *both)),
            Command::Heal { link: Some(link) } => {
                self.cuts.retain(|cut| !directions(link.from, link.to, link.both).contains(cut));
            }
            Command::Heal { link: None } => self.cuts.clear(),
            Command::Partition { groups } => {
                let group = |id| groups.iter().position(|group| group.contains(&Target::Node(id)));
                let pairs = ids().flat_map(|from| ids().map(move |to| (from, to)));
                self.cuts = pairs.filter(|(from, to)| group(*from) != group(*to)).collect();
            }
            Command::Network { change, .. } => {
                self.is_slow = change.latency.is_some_and(|(least, _)| least > Micros::from_millis(200));
            }
            _ => {}
        }
    }

    fn server(&self, id: NodeId) -> &Server {
        &self.servers[id.0 as usize]
    }

    fn runs(&self, id: NodeId) -> bool {
        !self.server(id).is_down && !self.server(id).is_paused
    }

    fn counts(&self, id: NodeId) -> bool {
        self.runs(id) && !self.server(id).is_wiped
    }

    fn is(&self, id: NodeId, role: RoleName) -> bool {
        self.runs(id) && self.server(id).role == Some(role)
    }

    fn has_majority(&self, id: NodeId) -> bool {
        let is_linked = |other| !self.cuts.contains(&(id, other)) && !self.cuts.contains(&(other, id));
        self.counts(id) && ids().filter(|other| self.counts(*other) && is_linked(*other)).count() >= 3
    }

    fn leads(&self, id: NodeId) -> bool {
        self.is(id, RoleName::Leader) && self.has_majority(id)
    }

    fn confirms_state(&self, state: &State) -> bool {
        let count = |holds: &dyn Fn(NodeId) -> bool| ids().filter(|id| holds(*id)).count();
        let nobody_leads = count(&|id| self.leads(id)) == 0;
        let stands_in =
            |id: &NodeId, term| self.is(*id, RoleName::Candidate) && self.server(*id).term == term;
        match *state {
            State::TooFewRunning { running, voters, has_lost_disks, missing } => {
                let could_return = |it: &Server| {
                    !it.is_wiped && if missing == Status::Paused { it.is_paused } else { it.is_down }
                };
                (running, voters) == (count(&|id| self.counts(id)), 5)
                    && running < 3
                    && has_lost_disks == self.servers.iter().any(|it| it.is_wiped)
                    && self.servers.iter().any(could_return)
            }
            State::DisksLost { lost, voters } => {
                (lost, voters) == (count(&|id| self.server(id).is_wiped), 5) && lost >= 3
            }
            State::Disconnected => nobody_leads && !self.cuts.is_empty() && count(&|id| self.counts(id)) >= 3,
            State::TooSlow(slow) => {
                nobody_leads && self.is_slow && slow.round_trip == Micros::from_millis(500)
            }
            State::Candidate { node, votes, quorum, has_timed_out } => {
                let server = self.server(node);
                self.is(node, RoleName::Candidate)
                    && (votes, quorum) == (server.granted.len(), FIVE)
                    && (server.has_timed_out || !has_timed_out)
            }
            State::PreCandidate { node } => {
                self.is(node, RoleName::PreCandidate) && self.server(node).has_timed_out
            }
            State::Rivals { ref nodes, term } => {
                nodes.len() > 1 && nodes.iter().all(|id| stands_in(id, term))
            }
            State::SplitVote { ref nodes, term } => {
                let votes =
                    |rival: &NodeId| count(&|id| self.runs(id) && self.votes.get(&(id, term)) == Some(rival));
                nodes.len() > 1 && nodes.iter().all(|id| stands_in(id, term) && votes(id) < 3)
            }
            State::Refused { node } => {
                self.is(node, RoleName::Candidate) && self.server(node).denied.len() >= 3
            }
            State::Copying { leader, ref op, quorum } => {
                let server = self.server(leader);
                let mut uncommitted =
                    self.entries.range((server.term, server.commit + 1)..(server.term.next(), 0));
                self.leads(leader)
                    && quorum == FIVE
                    && uncommitted.any(|(_, entry)| op_of(entry).as_ref() == Some(op))
            }
            State::Behind { node, leader } => {
                self.leads(leader) && self.server(node).last < self.server(leader).commit
            }
            State::LeaderCutOff { leader } => self.is(leader, RoleName::Leader) && !self.has_majority(leader),
            State::OldLeader { old, new } => {
                self.leads(new)
                    && self.confirms_state(&State::LeaderCutOff { leader: old })
                    && self.server(old).term < self.server(new).term
            }
            State::CandidateCutOff { node, term } => stands_in(&node, term) && !self.has_majority(node),
            State::FollowerCutOff { node, leader } => {
                self.leads(leader) && self.cuts.contains(&(leader, node))
            }
            State::LeaderPaused { leader } => {
                self.server(leader).is_paused && self.server(leader).role == Some(RoleName::Leader)
            }
            State::NoLeader => self.servers.iter().all(|it| it.role != Some(RoleName::Leader)),
            State::Degraded { leader, running, voters } => {
                self.leads(leader) && (running, voters) == (count(&|id| self.runs(id)), 5) && running < 5
            }
            State::Leading { leader } => self.leads(leader) && ids().all(|id| self.runs(id)),
        }
    }

    fn confirms_news(&self, news: &News) -> bool {
        let on = |node, is_it: &dyn Fn(&Event) -> bool| {
            self.events.iter().rev().any(|it| it.node == Some(node) && is_it(it))
        };
        let fact = |node, is_it: &dyn Fn(&Fact) -> bool| {
            on(node, &|it| matches!(&it.kind, EventKind::Fact(fact) if is_it(fact)))
        };
        let any = |is_it: &dyn Fn(&EventKind) -> bool| self.events.iter().rev().any(|it| is_it(&it.kind));
        let done =
            |is_it: &dyn Fn(&Command) -> bool| any(&|kind| matches!(kind, EventKind::Fault(it) if is_it(it)));
        let names = |command: &Command, from, to| command.targets() == [Target::Node(from), Target::Node(to)];
        let stepped_down = |node, is_it: &dyn Fn(RoleReason) -> bool| {
            fact(
                node,
                &|it| matches!(*it, Fact::RoleChanged { from: RoleName::Leader, why, .. } if is_it(why)),
            )
        };
        match *news {
            News::Violation => any(&|kind| matches!(kind, EventKind::Violation(_))),
            News::Requested { ref op } => {
                any(&|kind| matches!(kind, EventKind::Invoke { op: sent, .. } if sent == op))
            }
            News::Crashed { node, was_leader } => self.crashes.contains(&(node, was_leader)),
            News::Restarted { node, is_empty } => on(
                node,
                &|it| matches!(it.kind, EventKind::Restart { hard_state, .. } if is_empty == (hard_state.current_term == Term::ZERO)),
            ),
            News::Wiped { node } => self.server(node).is_wiped,
            News::Paused { node } => on(node, &|it| it.kind == EventKind::Pause),
            News::Resumed { node } => on(node, &|it| it.kind == EventKind::Resume),
            News::Cut { from, to, .. } => {
                done(&|it| matches!(it, Command::Cut { .. }) && names(it, from, to))
            }
            News::Partitioned => done(&|it| matches!(it, Command::Cut { .. } | Command::Partition { .. })),
            News::Healed { link } => done(&|it| {
                matches!(it, Command::Heal { .. }) && link.is_none_or(|(from, to)| names(it, from, to))
            }),
            News::Dropped => done(&|it| matches!(it, Command::Drop(_))),
            News::Transfer { from, to } => fact(from, &|it| *it == Fact::TransferStarted { to }),
            News::Won { node, term, votes } => {
                let voters = ids().filter(|id| self.votes.get(&(*id, term)) == Some(&node)).count();
                votes == 3 && voters >= 3
            }
            News::Deposed { node, by, term } => stepped_down(
                node,
                &|why| matches!(why, RoleReason::HigherTerm { from, term: heard, .. } if (from, heard) == (by, term)),
            ),
            News::Resigned { node } => {
                stepped_down(node, &|why| matches!(why, RoleReason::QuorumLost { .. }))
            }
            News::Replaced { node, count } => {
                count > 0 && on(node, &|it| matches!(it.kind, EventKind::Truncate { .. }))
            }
            News::SnapshotInstalled { node } => {
                fact(node, &|it| matches!(it, Fact::SnapshotInstalled { .. }))
            }
            News::Committed { leader, ref op, holders } => {
                let applies = |it: &Event| matches!(&it.kind, EventKind::Apply { entry, .. } if op_of(entry).as_ref() == Some(op));
                holders >= 3 && on(leader, &applies)
            }
        }
    }
}

/// Returns something that a user may do now. The session refuses what is impossible.
fn random_action(rng: &mut Rng, session: &PageSession, may_wipe: bool) -> Msg {
    let world = session.world();
    let (node, other) = (rng.below(5) as u32, rng.below(5) as u32);
    let leader = world.leader().map_or(node, |leader| leader.0);
    let first =
        |status| world.machines().iter().find(|it| it.status() == status).map_or(node, |it| it.id().0);
    Msg::Cluster(match rng.below(32) {
        0 => ClusterMsg::Crash(node),
        1 => ClusterMsg::Crash(leader),
        20..=25 if may_wipe && world.machines()[node as usize].node().is_some() => ClusterMsg::Crash(node),
        20..=31 if may_wipe => ClusterMsg::WipeDisk(node),
        2..=6 => ClusterMsg::Restart(first(Status::Crashed)),
        7 => ClusterMsg::Pause(leader),
        8..=10 => ClusterMsg::Resume(first(Status::Paused)),
        11 => ClusterMsg::Isolate(node),
        12 => ClusterMsg::Isolate(leader),
        13 => ClusterMsg::Cut { from: leader, to: other },
        14 => ClusterMsg::Heal { from: leader, to: other },
        15 => ClusterMsg::Partition(vec![node, (node + 1) % 5]),
        16..=18 => ClusterMsg::HealAll,
        19 => ClusterMsg::SplitVote { without: leader },
        20 => ClusterMsg::TimeOut(node),
        21 => ClusterMsg::TransferTo(node),
        22 => ClusterMsg::Drop(world.flights().next().map_or(0, |flight| flight.id)),
        23 if rng.chance(0.3) => latency(250.0, 250.0),
        23..=25 => latency(5.0, 15.0),
        26 => return PlaybackMsg::Seek { at_us: world.now().0.saturating_sub(rng.below(300_000)) }.into(),
        _ => set("city", &rng.below(1_000_000).to_string()),
    })
}

/// Returns the name of a statement's variant.
fn kind(statement: &Statement) -> String {
    format!("{statement:?}").split(['(', ')', ' ']).nth(1).unwrap_or_default().to_owned()
}

#[test]
fn every_statement_is_reached_and_true_and_fits() {
    let mut shown = BTreeSet::new();
    for seed in 0..40 {
        let mut rng = Rng::new(seed);
        let config = if seed % 4 == 0 { r#""pre_vote": true, "check_quorum": true"# } else { PAPER };
        let mut page = Page::new(seed, config, [0.02, 0.05, 0.1][seed as usize % 3]);
        let (mut witness, mut last) = (Witness::default(), None);
        for _ in 0..1_500 {
            if rng.chance(if page.session.player.is_playing() { 0.03 } else { 0.0 }) {
                page.session.update(random_action(&mut rng, &page.session, seed % 5 == 1));
                witness.catch_up(&page.session);
            } else if rng.chance(0.2) {
                page.session.update(PlaybackMsg::Play);
            }
            let line = page.frame();
            witness.catch_up(&page.session);
            let place = || format!("seed {seed} at {}", page.session.world().now());
            for state in states(page.session.world(), page.session.past()) {
                assert!(witness.confirms_state(&state), "{state:?}, {}", place());
            }
            let is_true = match (&line.statement, line.tense) {
                (Statement::State(state), Tense::Present) => witness.confirms_state(state),
                // It was shown in the present tense before, and judged then.
                (ended, Tense::Past) => last.as_ref().is_some_and(|last: &Line| last.statement == *ended),
                (Statement::News(news), Tense::Present) => witness.confirms_news(news),
            };
            assert!(is_true, "{line:?}, {}", place());
            if last.as_ref() != Some(&line) {
                assert!(page.text(&line).chars().count() <= LENGTH_MAX, "{}", page.text(&line));
                shown.insert(kind(&line.statement));
            }
            last = Some(line);
        }
    }
    let all = "Behind Candidate CandidateCutOff Committed Copying Crashed Cut Degraded Deposed Disconnected DisksLost \
               Dropped FollowerCutOff Healed LeaderCutOff LeaderPaused Leading NoLeader OldLeader Partitioned Paused \
               PreCandidate Refused Replaced Requested Resigned Restarted Resumed Rivals SnapshotInstalled SplitVote \
               TooFewRunning TooSlow Transfer Wiped Won";
    assert_eq!(all.split(' ').filter(|kind| !shown.contains(*kind)).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn without_a_rule_the_caption_promises_nothing_and_reports_the_violation() {
    let mut page = Page::new(1, PAPER, 0.1);
    let position = page.session.library.scenarios().iter().position(|it| !it.setup.without.is_empty());
    page.session.update(LibraryMsg::Load(position.expect("the library has one")));
    let has_violation = (0..3_000).any(|_| {
        page.session.update(PlaybackMsg::Play);
        let line = page.frame();
        assert!(!page.text(&line).contains("undo") && !page.text(&line).contains("never"), "{line:?}");
        line.statement == Statement::News(News::Violation)
    });
    assert!(has_violation);
}

#[test]
fn an_action_is_answered_at_once_and_stays_to_be_read_even_at_high_speed() {
    let (mut page, leader) = Page::led(1.0);
    let crash = Statement::News(News::Crashed { node: leader, was_leader: true });
    assert_eq!(page.after(ClusterMsg::Crash(leader.0)), crash);
    assert!((0..30).all(|_| page.frame().statement == crash));
    let next = page.play_until(|statement| *statement != crash);
    assert!(matches!(next.statement, Statement::News(News::Won { .. })), "{next:?}");
}

#[test]
fn a_state_that_ends_before_it_is_read_turns_into_the_past_tense() {
    let mut page = Page::new(1, PAPER, 0.02);
    let asking = page.play_until(|statement| matches!(statement, Statement::State(State::Candidate { .. })));
    assert!(page.text(&asking).contains("asks for votes"));
    while page.session.world().leader().is_none() {
        page.frame();
    }
    let asked = page.frame();
    assert!(page.text(&asked).contains("asked for votes"), "{asked:?}");
}

#[test]
fn an_election_is_narrated_as_soon_as_it_begins() {
    let mut page = Page::new(1, PAPER, 0.02);
    // The run opens just before the first timer runs out.
    assert_eq!(page.after(PlaybackMsg::Pause), Statement::State(State::NoLeader));
    page.session.update(PlaybackMsg::Play);
    let first = page.play_until(|statement| kind(statement) != "NoLeader");
    assert!(matches!(&*kind(&first.statement), "Candidate" | "Rivals"), "{first:?}");
}

#[test]
fn a_held_caption_changes_only_when_it_is_false() {
    let (mut page, leader) = Page::led(0.1);
    page.is_held = true;
    let leading = page.after(set("city", "Oslo"));
    assert_eq!(leading, Statement::State(State::Leading { leader }));
    assert!((0..100).all(|_| page.frame().statement == leading));
    assert_ne!(page.after(ClusterMsg::Crash(leader.0)), leading);
}

#[test]
fn after_going_back_the_caption_is_about_that_moment() {
    let (mut page, leader) = Page::led(0.1);
    let at_us = page.session.world().now().0 - 1;
    page.after(ClusterMsg::Crash(leader.0));
    assert_eq!(page.after(PlaybackMsg::Seek { at_us }), Statement::State(State::Leading { leader }));
    assert_eq!(page.after(PlaybackMsg::Seek { at_us: 0 }), Statement::State(State::NoLeader));
}

#[test]
fn a_cluster_that_is_called_stuck_elects_nobody() {
    let crashes = (0..3).map(ClusterMsg::Crash).collect();
    let cuts = (0..3).map(ClusterMsg::Isolate).collect();
    for (actions, expected) in
        [(crashes, "TooFewRunning"), (cuts, "Disconnected"), (vec![latency(250.0, 250.0)], "TooSlow")]
    {
        let mut page = Page::new(1, PAPER, 0.5);
        Vec::into_iter(actions).for_each(|action| page.session.update(action));
        for _ in 0..100 {
            assert_eq!(kind(&page.frame().statement), expected);
            assert_eq!(page.session.world().leader(), None);
        }
    }
}

#[test]
fn a_screen_reader_hears_once_that_the_cluster_is_stuck() {
    let heard = |actions: Vec<ClusterMsg>| {
        let (mut page, mut heard) = (Page::new(1, PAPER, 1.0), Vec::new());
        for action in actions {
            page.session.update(action);
            for _ in 0..200 {
                page.frame();
                heard.push(page.narrator.announcement());
            }
        }
        heard.dedup();
        heard.iter().map(|sentence| !sentence.is_empty()).collect::<Vec<_>>()
    };
    let crashes = (0..4).map(ClusterMsg::Crash).chain((0..2).map(ClusterMsg::Restart));
    assert_eq!(heard(crashes.collect()), [false, true, false]);
    // At this latency, a server sometimes wins.
    assert_eq!(heard(vec![latency(100.0, 150.0), latency(5.0, 15.0)]), [true, false]);
}

#[test]
fn a_long_key_with_spaces_is_quoted_and_shortened() {
    let (mut page, _) = Page::led(0.02);
    let line = Line { statement: page.after(set("the leader of all", "a”b")), tense: Tense::Present };
    assert!(page.text(&line).starts_with("You sent “the leader o… = a\"b”."), "{}", page.text(&line));
}

#[test]
fn a_recording_is_narrated() {
    let mut page = Page::new(1, PAPER, 0.02);
    let text = include_str!("../../../../tests/data/recorded.jsonl").to_owned();
    page.session.update(Msg::OpenFile { name: "recorded.jsonl".to_owned(), text });
    page.session.read_recording(|| false);
    assert!(page.session.run().is_recording());
    page.session.update(PlaybackMsg::SetSpeed(0.02));
    page.session.update(PlaybackMsg::Play);
    let line = page.play_until(|statement| matches!(statement, Statement::State(State::Leading { .. })));
    assert_eq!(
        Some(line.statement),
        page.session.world().leader().map(|leader| Statement::State(State::Leading { leader }))
    );
}
