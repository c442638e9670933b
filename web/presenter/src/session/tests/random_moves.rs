//! In random lists of small and big moves, each has its effect and no other, and the lines that the page shows after
//! a delivery are those of Figure 2. The reading of Figure 2 here uses neither the core's code nor its facts.

mod free_runs;

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use mini_raft_course::decision::Delivery;
use mini_raft_course::moves::by_hand::{GAP, next_rest};
use mini_raft_course::moves::made::Made;
use mini_raft_course::moves::{Move, Refusal, SmallMove};
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{AppendEntries, AppendOutcome, Body, EntryId, Index, Message, RoleName};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{
    DropReason, Endpoint, Event, EventKind, Flight, Machine, NetworkPayload, Target, World,
};
use mini_raft_sim::servers::log_of;
use mini_raft_sweep::short_or_full;

use super::by_hand::after;
use super::*;
use crate::analysis::checked::{ReceiverChecks, Sign};
use crate::msg::ByHandMsg;
use crate::panels::by_hand::view::{by_hand_view, next_indexes};
use crate::test_support::random_runs::lectures::{STARTS, lecture, random_move, voters};
use crate::text::checked::{Checklist, checklist};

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

    /// Returns whether the sender's log, which ends with `last`, is up-to-date enough, and the values that decide.
    fn compare_log(&self, message: &Message, last: EntryId) -> (bool, String) {
        let (from, to) = (message.from.0, message.to.0);
        let ours = (self.log.last().copied().unwrap_or(0), self.log.len() as u64);
        let theirs = (last.term.0, last.index.0);
        let values = match (theirs, ours) {
            ((0, 0), (0, 0)) => String::new(),
            ((0, 0), _) => format!("{from} {to}"),
            (_, (0, 0)) => format!("{to} {from}"),
            ((term, length), _) if theirs == ours => format!("{length} {term}"),
            ((term, length), (own, own_length)) if term == own => {
                format!("{term} {from} {length} {to} {own_length}")
            }
            ((term, _), (own, _)) => format!("{from} {term} {to} {own}"),
        };
        (theirs >= ours, values)
    }

    /// Handles a message by Figure 2. Returns the lines that it reaches, or `None` for another message.
    fn receive(&mut self, message: &Message, servers: usize, voters: usize) -> Option<Lines> {
        let (from, term, own) = (message.from, message.term.0, self.term);
        let (mut lines, terms) = (Lines::default(), compared_terms(message, own));
        // The line also names a receiver that gives way to the leader of its own term.
        let gives_way = term == own && self.role != Some(RoleName::Follower);
        if term > own {
            self.follow(term);
        }
        match &message.body {
            Body::RequestVote(request) => {
                let (is_up_to_date, logs) = self.compare_log(message, request.last_log);
                let vote = match self.voted_for {
                    Some(vote) if vote == from => from.0.to_string(),
                    Some(vote) if vote != message.to => format!("{} {term}", vote.0),
                    _ => term.to_string(),
                };
                if lines.add(term >= own, terms)
                    && lines.add(self.voted_for.is_none_or(|it| it == from), vote)
                    && lines.add(is_up_to_date, logs)
                {
                    self.voted_for = Some(from);
                }
            }
            Body::RequestVoteReply(reply) => {
                let voter = match reply.campaign_term.0 {
                    earlier if earlier < own => format!("{} {earlier}", from.0),
                    _ => from.0.to_string(),
                };
                if lines.add(term == own, terms)
                    && lines.add(self.role == Some(RoleName::Candidate), "")
                    && lines.add(reply.vote_granted && self.votes.insert(from), voter)
                    && lines.add(2 * self.votes.len() > voters, format!("{} {}", self.votes.len(), voters))
                {
                    let others = (0..servers as u32).map(NodeId).filter(|it| *it != message.to);
                    (self.role, self.votes) = (Some(RoleName::Leader), BTreeSet::new());
                    self.matches = others.map(|it| (it, 0)).collect();
                    self.log.push(term);
                }
            }
            Body::AppendEntries(request) => {
                if lines.add(term >= own, if gives_way { format!("{terms} {}", message.to.0) } else { terms })
                {
                    self.follow(term);
                    self.append(request, &mut lines);
                }
            }
            Body::AppendEntriesReply(reply) => {
                if lines.add(term == own, terms) && lines.add(self.role == Some(RoleName::Leader), "") {
                    self.count(from, reply.outcome, voters, &mut lines);
                }
            }
            _ => return None,
        }
        Some(lines)
    }

    fn append(&mut self, request: &AppendEntries, lines: &mut Lines) {
        let (previous, term) = (request.prev_log.index.0 as usize, request.prev_log.term.0);
        let values = match self.term_at(previous) {
            _ if previous == 0 => String::new(),
            Some(ours) if ours == term => format!("{previous} {term}"),
            Some(ours) => format!("{previous} {ours} {term}"),
            None => previous.to_string(),
        };
        if !lines.add(self.term_at(previous) == Some(term), values) {
            return;
        }
        let sent: Vec<u64> = request.entries.iter().map(|entry| entry.term.0).collect();
        let shared =
            self.log[previous..].iter().zip(&sent).take_while(|(ours, theirs)| ours == theirs).count();
        let first_new = previous + shared + 1;
        let conflict = self.term_at(first_new).zip(sent.get(shared));
        let values = conflict.map(|(ours, theirs)| {
            format!("{first_new} {ours} {theirs} {}", range(first_new, self.log.len()))
        });
        if conflict.is_some() {
            self.log.truncate(first_new - 1);
        }
        self.log.extend(&sent[shared..]);
        // A heartbeat has no lines about entries.
        if !sent.is_empty() {
            lines.add(conflict.is_none(), values.unwrap_or_default());
            lines.add_step(range(first_new, previous + sent.len()));
        }
        let (end, was) = (previous + request.entries.len(), self.commit);
        self.commit = was.max(end.min(request.leader_commit.0 as usize));
        lines.add_step(if self.commit > was { self.commit.to_string() } else { String::new() });
        // A heartbeat only tests the entry before, and an old message matters by what it does not cut off.
        lines.deciding = match sent.first() {
            None => 1,
            Some(_) if conflict.is_some() || end < self.log.len() => 2,
            Some(_) => 3,
        };
    }

    fn copies(&self, index: usize, voters: usize) -> usize {
        1 + self.matches.range(..NodeId(voters as u32)).filter(|it| *it.1 >= index).count()
    }

    fn on_majority(&self, voters: usize) -> usize {
        (1..=self.log.len()).rfind(|index| 2 * self.copies(*index, voters) > voters).unwrap_or(0)
    }

    fn count(&mut self, from: NodeId, outcome: AppendOutcome, voters: usize, lines: &mut Lines) {
        let AppendOutcome::Success { match_index } = outcome else {
            // How far a leader goes back is not in Figure 2. The lecture with the repair tests that.
            return lines.push(false, None);
        };
        let (index, known) = (match_index.0 as usize, self.matches[&from]);
        if !lines
            .add(index > known, if index > 0 { format!("{} {index}", from.0) } else { from.0.to_string() })
        {
            return;
        }
        let was = self.on_majority(voters).max(self.commit);
        self.matches.insert(from, index);
        let open = Some(self.on_majority(voters)).filter(|index| *index > was);
        let values = match open.unwrap_or(index) {
            index if index <= was => index.to_string(),
            index => format!("{index} {} {voters}", self.copies(index, voters)),
        };
        lines.add(open.is_some(), values);
        let Some(open) = open else { return };
        let (term, own) = (self.log[open - 1], self.term);
        if lines.add(
            term == own,
            if term == own { format!("{open} {term}") } else { format!("{open} {term} {own}") },
        ) {
            self.commit = open;
        }
    }
}

/// The reads that wait at a leader (thesis 6.4).
#[derive(Default)]
struct Reads {
    /// Whether some have no round yet.
    are_queued: bool,
    /// The round of the leader's last message.
    round: u64,
    /// The last round before the open one, and the followers that have answered a later one.
    open: Option<(u64, BTreeSet<NodeId>)>,
}

impl Reads {
    fn of(world: &World) -> Vec<Reads> {
        let round = |it: &Machine| it.node()?.progress().map(|(_, it)| it.round_answered).max();
        world
            .machines()
            .iter()
            .map(|it| Reads { round: round(it).unwrap_or(0), ..Reads::default() })
            .collect()
    }

    /// Counts a voter's reply in the leader's term, and returns the number of confirmations if it is a new one.
    fn count(&mut self, from: NodeId, round: u64, voters: usize) -> Option<usize> {
        let (_, confirmed) = self.open.as_mut().filter(|(before, _)| round > *before)?;
        let count = confirmed.insert(from).then_some(1 + confirmed.len())?;
        self.open.take_if(|_| 2 * count > voters);
        Some(count)
    }

    fn go_on(&mut self, own: &State) {
        if own.role != Some(RoleName::Leader) {
            *self = Reads::default();
        } else if self.are_queued && self.open.is_none() && own.term_at(own.commit) == Some(own.term) {
            (self.are_queued, self.open) = (false, Some((self.round, BTreeSet::new())));
        }
    }
}

/// The lines that a receiver reaches.
#[derive(Debug, Default)]
struct Lines {
    signs: String,
    /// The numbers in each line, including those of servers, if Figure 2 fixes them.
    values: Vec<Option<String>>,
    deciding: usize,
}

impl Lines {
    fn add(&mut self, holds: bool, values: impl Into<String>) -> bool {
        self.push(holds, Some(values.into()));
        holds
    }

    fn add_step(&mut self, values: String) {
        self.signs.push('→');
        self.values.push(Some(values));
    }

    fn push(&mut self, holds: bool, values: Option<String>) {
        self.signs.push(if holds { '✓' } else { '✕' });
        self.deciding = self.values.len();
        self.values.push(values);
    }

    /// Adds the count of a read. It takes the place of the lines about the log if the reply has no news for that.
    fn add_read(&mut self, count: usize, voters: usize, has_news: bool) {
        let deciding = self.deciding;
        if !has_news {
            self.signs.pop();
            self.values.pop();
        }
        self.add(2 * count > voters, format!("{count} {voters}"));
        self.deciding = deciding;
    }

    fn assert_shown(&self, shown: &Checklist) {
        let signs = shown.lines.iter().map(|line| line.sign.words()[1]).filter(|sign| *sign != "–");
        assert_eq!((&signs.collect::<String>(), shown.deciding), (&self.signs, self.deciding), "{shown:?}");
        for (line, expected) in shown.lines.iter().filter(|it| it.sign != Sign::NotReached).zip(&self.values)
        {
            let parts = line.values.split(|it: char| !it.is_ascii_digit());
            let values = parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ");
            assert!(expected.as_ref().is_none_or(|it| *it == values), "{expected:?}: {shown:?}");
        }
    }
}

/// Returns the numbers in the line about the term, for a receiver in the term `own`.
fn compared_terms(message: &Message, own: u64) -> String {
    let (term, to) = (message.term.0, message.to.0);
    match term.cmp(&own) {
        Ordering::Less => format!("{term} {to} {own}"),
        Ordering::Equal => term.to_string(),
        Ordering::Greater => format!("{to} {own} {term}"),
    }
}

/// Returns the numbers that name these entries.
fn range(first: usize, last: usize) -> String {
    match first.cmp(&last) {
        Ordering::Less => format!("{first} {last}"),
        Ordering::Equal => first.to_string(),
        Ordering::Greater => String::new(),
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

/// Follows the timeouts and the deliveries of a move by Figure 2, and asserts that the servers have come to the same.
/// Returns the kind and the lines of each message that Figure 2 has.
fn check_servers(
    made: &Move,
    before: &World,
    events: &[Event],
    after: &World,
    reads: &mut [Reads],
) -> Vec<(MessageKind, Lines)> {
    let (mut all, servers, mut lines) = (states(before), before.machines().len(), Vec::new());
    let voters = voters(before);
    let next_index = |world: &World, message: &Message| {
        world
            .machine(message.to)?
            .node()?
            .progress()
            .find(|it| it.0 == message.from)
            .map(|it| it.1.next_index)
    };
    for event in events {
        let Some(node) = event.node else { continue };
        let (own, reads) = (&mut all[node.0 as usize], &mut reads[node.0 as usize]);
        match &event.kind {
            EventKind::Fault(Command::Timeout { .. }) if own.role != Some(RoleName::Leader) => {
                own.follow(own.term + 1);
                (own.role, own.voted_for, own.votes) = (Some(RoleName::Candidate), Some(node), [node].into());
            }
            EventKind::Crash { .. } => {
                own.follow(own.term);
                (own.role, own.commit) = (None, 0);
            }
            EventKind::Restart { .. } => own.follow(own.term),
            EventKind::Deliver { payload, .. } => match &**payload {
                NetworkPayload::Peer(message) => {
                    if let Body::AppendEntries(request) = &message.body {
                        assert!(request.entries.len() <= 1, "a lecture sends no batches");
                    }
                    let mut reached = own.receive(message, servers, voters);
                    match (&message.body, &mut reached) {
                        _ if message.term.0 != own.term || own.role != Some(RoleName::Leader) => {}
                        (Body::ReadIndex(_), _) => reads.are_queued = true,
                        (Body::AppendEntriesReply(reply), Some(lines))
                            if (message.from.0 as usize) < voters
                                && let Some(count) = reads.count(message.from, reply.round, voters) =>
                        {
                            let goes_back = next_index(after, message) < next_index(before, message);
                            lines.add_read(count, voters, lines.values.len() > 3 || goes_back);
                        }
                        _ => {}
                    }
                    lines.extend(reached.map(|it| (payload.kind(), it)));
                }
                NetworkPayload::Request { op: Op::Get { .. }, .. } => reads.are_queued = true,
                NetworkPayload::Request { .. } => {
                    own.log.extend((own.role == Some(RoleName::Leader)).then_some(own.term));
                }
                _ => {}
            },
            _ if let Some((_, request)) = sent_append(event) => reads.round = request.round,
            _ => {}
        }
        reads.go_on(own);
    }
    assert_eq!(states(after), all, "{made:?}");
    check_effect(made, before, events, &all);
    lines
}

fn sent_append(event: &Event) -> Option<(&Message, &AppendEntries)> {
    let EventKind::Send { payload, .. } = &event.kind else { return None };
    let NetworkPayload::Peer(message @ Message { body: Body::AppendEntries(request), .. }) = &**payload
    else {
        return None;
    };
    Some((message, request))
}

/// Asserts that a leader sends the entry at the `next_index` that the page shows, and that sending does not move it. The
/// messages of a read have a later round than the one in `rounds`.
fn check_sent(made: Made, before: &World, events: &[Event], after: &World, rounds: &[u64]) {
    for (message, request) in events
        .iter()
        .filter_map(sent_append)
        .filter(|_| made.is_small() && !matches!(made, Made::Duplicate(_)))
    {
        if request.round > rounds[message.from.0 as usize] {
            continue;
        }
        // A learner gets no entries until the leader has committed in its term.
        let leader = after.machine(message.from).and_then(Machine::node).expect("it runs");
        let has_committed = leader.log().term_at(request.leader_commit) == Some(message.term);
        if !has_committed && !leader.configuration().is_voter(message.to) {
            assert!(request.entries.is_empty(), "{message:?}");
            continue;
        }
        let shown = |world| {
            let mark = next_indexes(world, made).into_iter().find(|it| it.node == message.to.0)?;
            assert!(
                mark.words.starts_with("next_index") || mark.words.starts_with(&message.from.to_string())
            );
            Some(mark.index)
        };
        assert_eq!(request.entries.first().map(|it| it.index.0), shown(after), "{made:?}: {message:?}");
        assert!(!matches!(made, Made::Heartbeat(_)) || shown(before) == shown(after), "{message:?}");
    }
}

/// Asserts that a move has had its effect on the servers, and no other.
fn check_effect(made: &Move, before: &World, events: &[Event], found: &[State]) {
    let mut expected = states(before);
    let at = |node: NodeId| node.0 as usize;
    let logs = |states: &[State]| Vec::from_iter(states.iter().map(|it| it.log.clone()));
    let delivered = Vec::from_iter(events.iter().filter_map(|event| match event.kind {
        EventKind::Deliver { message, .. } => Some(message),
        _ => None,
    }));
    let is_up =
        |flight: &&Flight| !matches!(flight.to, Endpoint::Node(to) if expected[at(to)].role.is_none());
    match *made {
        Move::Small(SmallMove::Deliver(id)) => {
            return assert_eq!(delivered, Vec::from_iter(before.flight(id).filter(is_up).map(|it| it.id)));
        }
        Move::Small(SmallMove::DeliverAll) => {
            assert!(before.flights().filter(is_up).all(|it| delivered.contains(&it.id)));
            let is_forced = |it: &Event| {
                matches!(
                    it.kind,
                    EventKind::Drop { why: DropReason::ByHand, .. }
                        | EventKind::Fault(Command::Timeout { .. })
                )
            };
            return assert!(!events.iter().any(is_forced));
        }
        Move::Small(SmallMove::TimeOut(node)) if expected[at(node)].role != Some(RoleName::Leader) => {
            let own = &mut expected[at(node)];
            own.follow(own.term + 1);
            (own.role, own.voted_for, own.votes) = (Some(RoleName::Candidate), Some(node), [node].into());
        }
        Move::Small(_) => {}
        Move::Append { leader, .. } => {
            let own = &mut expected[at(leader)];
            own.log.push(own.term);
        }
        Move::Elect(node) => {
            expected[at(node)].log.push(found[at(node)].term);
            return assert_eq!(
                (found[at(node)].role, logs(found)),
                (Some(RoleName::Leader), logs(&expected))
            );
        }
        Move::Copy { to, up_to } => {
            let (leader, end) = (source(before, to).expect("it has copied"), up_to.0 as usize);
            let (term, later) = (expected[leader].term, expected[at(to)].term);
            if later > term {
                expected[leader].follow(later);
            } else {
                expected[at(to)].follow(term);
                expected[at(to)].log = expected[leader].log[..end].to_vec();
                expected[leader].matches.insert(to, end);
                // Figure 2 has fixed these, message by message.
                (expected[leader].commit, expected[at(to)].commit) =
                    (found[leader].commit, found[at(to)].commit);
            }
        }
        Move::Faults(ref commands) => match commands[0] {
            Command::Crash { node: Target::Node(node) } => {
                let own = &mut expected[at(node)];
                own.follow(own.term);
                (own.role, own.commit) = (None, 0);
            }
            Command::Restart { node: Target::Node(node) } => {
                expected[at(node)].role = Some(RoleName::Follower)
            }
            _ => {}
        },
    }
    assert_eq!(found, expected, "{made:?}");
}

/// Returns the running servers that can exchange messages with a running server, itself included.
fn peers(world: &World, node: NodeId) -> Vec<usize> {
    let (all, network) = (states(world), world.network());
    let runs = |id: NodeId| all[id.0 as usize].role.is_some();
    let is_peer =
        |id: NodeId| runs(id) && (id == node || !(network.is_cut(node, id) || network.is_cut(id, node)));
    (0..all.len()).filter(|at| runs(node) && is_peer(NodeId(*at as u32))).collect()
}

/// Returns the latest other leader among the peers of a server.
fn source(world: &World, to: NodeId) -> Option<usize> {
    let all = states(world);
    let leads = |at: &usize| *at != to.0 as usize && all[*at].role == Some(RoleName::Leader);
    peers(world, to).into_iter().filter(leads).max_by_key(|at| all[*at].term)
}

fn is_true(refusal: &Refusal, wanted: &Move, world: &World) -> bool {
    use SmallMove::{AskAgain, Deliver, DeliverAll, Duplicate, Lose, TimeOut};
    let all = states(world);
    let of = |node: &NodeId| &all[node.0 as usize];
    let end = |state: &State| (state.log.last().copied(), state.log.len());
    match (wanted, refusal) {
        (Move::Elect(node), Refusal::Leads(_)) => of(node).role == Some(RoleName::Leader),
        (Move::Elect(node), Refusal::CannotWin(_)) => {
            2 * peers(world, *node)
                .iter()
                .filter(|at| **at < voters(world) && end(&all[**at]) <= end(of(node)))
                .count()
                <= voters(world)
        }
        (Move::Append { leader, .. }, Refusal::NotLeader(_)) => of(leader).role != Some(RoleName::Leader),
        (Move::Copy { to, .. }, Refusal::NotReached(_)) => source(world, *to).is_none(),
        (Move::Copy { to, up_to }, Refusal::NothingToCopy) => source(world, *to).is_some_and(|at| {
            all[at].log.get(..up_to.0 as usize).is_none_or(|it| of(to).log.starts_with(it))
        }),
        (Move::Copy { to, .. }, Refusal::LearnerWaits(_)) => source(world, *to).is_some_and(|at| {
            let leader = &all[at];
            to.0 as usize >= voters(world) && !leader.log[..leader.commit].contains(&leader.term)
        }),
        (Move::Faults(commands), Refusal::Impossible(_)) => match &commands[0] {
            Command::Crash { node: Target::Node(node) } => of(node).role.is_none(),
            Command::Restart { node: Target::Node(node) } => of(node).role.is_some(),
            command => matches!(command, Command::Cut { from, to, .. } if from == to),
        },
        (Move::Small(TimeOut(node)), Refusal::Impossible(_)) => of(node).role.is_none(),
        (Move::Small(Deliver(id) | Lose(id) | Duplicate(id)), Refusal::NotWaiting) => {
            world.flight(*id).is_none()
        }
        (Move::Small(DeliverAll), Refusal::NotWaiting) => world.flights().next().is_none(),
        (Move::Small(AskAgain(_)), Refusal::NotWaiting) => world.clients().all(|it| it.operation().is_none()),
        _ => false,
    }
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
            let leads = states(before)[node.0 as usize].role == Some(RoleName::Leader);
            let is_asked = |to: &NodeId| leads || (to.0 as usize) < voters(before);
            let links =
                before.network().links().filter(|(from, to, link)| from == node && is_asked(to) && !link.cut);
            // A follower that becomes a candidate also refuses its open reads.
            let to_servers = new.iter().map(|it| it.to.clone()).filter(|to| matches!(to, Endpoint::Node(_)));
            to_servers.eq(links.map(|it| it.1.into())) && new.iter().all(|it| it.from == (*node).into())
        }
        Move::Small(SmallMove::Ask { to, .. } | SmallMove::AskAgain(to)) => {
            matches!(new[..], [only] if only.to == (*to).into())
        }
        Move::Small(SmallMove::Deliver(id)) => new.iter().all(|it| it.from == old(id).to),
        Move::Small(SmallMove::Duplicate(id)) => matches!(new[..], [copy] if copy.payload == old(id).payload),
        Move::Small(SmallMove::Lose(_) | SmallMove::DeliverAll) | Move::Faults(_) => new.is_empty(),
        _ => new.iter().all(|it| match &it.to {
            Endpoint::Client(id) => before.clients().any(|client| {
                client.id() == id && client.operation().is_some_and(|open| !open.is_asked_once())
            }),
            Endpoint::Node(_) => it.payload.kind() == MessageKind::ReadIndexReply,
        }),
    };
    assert!(is_right, "{made:?}: {new:?}");
}

fn is_named_as(named: Made, made: &Move, before: &World) -> bool {
    match (named, made) {
        (Made::TimeOut(_) | Made::Heartbeat(_), Move::Small(SmallMove::TimeOut(node))) => {
            matches!(named, Made::Heartbeat(_))
                == (states(before)[node.0 as usize].role == Some(RoleName::Leader))
        }
        (Made::Ask(_), Move::Small(SmallMove::Ask { .. } | SmallMove::AskAgain(_)))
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
    let starts = Vec::from_iter((0..STARTS).map(|seed| lecture(seed).run().present().clone()));
    let mut seen = BTreeSet::new();
    for seed in 0..short_or_full(400, 3_000) {
        let (mut rng, mut run) = (Rng::new(seed), starts[seed as usize % starts.len()].clone());
        let mut reads = Reads::of(run.world());
        for _ in 0..30 {
            let wanted = random_move(run.world(), &mut rng);
            let commands = match wanted.commands(&run) {
                Ok(commands) => commands,
                Err(why) => {
                    assert!(is_true(&why, &wanted, run.world()), "seed {seed}: {wanted:?}: {why:?}");
                    continue;
                }
            };
            let (before, steps, mut events) = (run.world().clone(), run.journal().len(), Vec::new());
            run.run_until(run.now() + GAP, &mut events);
            run.act(&commands, &mut events).expect("the move was planned");
            run.run_until(next_rest(&run), &mut events);
            assert!(
                is_named_as(Made::of(&run.journal()[steps..]), &wanted, &before),
                "seed {seed}: {commands:?}"
            );
            check_messages(&wanted, &before, run.world());
            let rounds = Vec::from_iter(reads.iter().map(|it| it.round));
            check_sent(Made::of(&run.journal()[steps..]), &before, &events, run.world(), &rounds);
            if let (Some((kind, expected)), Move::Small(SmallMove::Deliver(id))) =
                (check_servers(&wanted, &before, &events, run.world(), &mut reads).pop(), &wanted)
                && let Some(NetworkPayload::Peer(message)) = before.flight(*id).map(|it| &*it.payload)
            {
                let shown = Delivery::of(&before, before.now(), message)
                    .as_ref()
                    .and_then(ReceiverChecks::of)
                    .map(checklist);
                let shown = shown.expect("lines");
                expected.assert_shown(&shown);
                seen.insert((
                    kind.as_str(),
                    shown.lines[shown.deciding].rule,
                    shown.lines[shown.deciding].sign.words()[1],
                ));
            }
        }
        let mut replay = Run::new(run.world().setup().clone(), run.journal().to_vec(), &mut Vec::new());
        replay.run_until(run.now(), &mut Vec::new());
        assert_eq!(states(replay.world()), states(run.world()), "seed {seed}");
        assert!(replay.checks().violations().is_empty(), "seed {seed}");
    }
    // Each line of the four messages has decided, and each message has passed all its lines.
    assert_eq!(seen.len(), 4 + 5 + 6 + 8, "{seen:?}");
}

#[test]
fn the_page_shows_these_lines_after_each_delivery() {
    for seed in 0..short_or_full(12, 60) {
        let (mut rng, mut session) = (Rng::new(seed), lecture(seed));
        let mut reads = Reads::of(session.world());
        for _ in 0..30 {
            let (before, wanted) = (session.world().clone(), random_move(session.world(), &mut rng));
            after(&mut session, ByHandMsg::Make(wanted.clone()));
            let view = by_hand_view(&session);
            assert!(view.waits && !view.caption.is_empty(), "seed {seed}: {wanted:?}");
            if session.refused_move().is_some() {
                assert_eq!(states(session.world()), states(&before), "seed {seed}");
                continue;
            }
            let events = session.past().events.iter().filter(|it| it.at > before.now());
            let events: Vec<Event> = events.cloned().collect();
            let lines = check_servers(&wanted, &before, &events, session.world(), &mut reads).pop();
            let arrives = events.iter().any(|it| matches!(it.kind, EventKind::Deliver { .. }));
            let is_delivery = arrives && matches!(wanted, Move::Small(SmallMove::Deliver(_)));
            assert_eq!(view.checked.is_some(), is_delivery, "seed {seed}: {wanted:?}");
            if let Some((shown, (_, expected))) = view.checked.zip(lines) {
                expected.assert_shown(&shown);
            }
        }
    }
}
