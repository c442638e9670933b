//! The caption is true at every moment of random runs with faults. A `Witness` that sees only the events judges it.

use std::assert_matches;

use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{
    Body, Configuration, Entry, EntryId, Fact, NodeId, Payload, RoleName, RoleReason, Term,
};
use mini_raft_sim::cluster::event::ClientAnswer;
use mini_raft_sim::cluster::{Command, Endpoint, Event, EventKind, NetworkPayload, Target};
use mini_raft_sim::kv::{Op, Outcome};

use super::narrator::{Line, Narrator};
use super::present_tests::is_next_step;
use super::statement::Statement;
use super::view::CHARS_MAX;
use crate::analysis::data::{command, op_of};
use crate::analysis::news::{CommitKind, DroppedMessage, Handling, News};
use crate::analysis::request_wait::Wait;
use crate::analysis::states::State;
use crate::analysis::votes::NoVote;
use crate::msg::{ClusterMsg, LibraryMsg, Msg, PageMode, PlaybackMsg, is_you};
use crate::session::PageSession;
use crate::test_support::random_runs::witness::{Server, Witness, is_majority};
use crate::test_support::random_runs::{
    FRAME_MS, FRAMES, PAPER, RandomRun, Verdicts, latency, playing, scenario, seeds, set,
};

/// A page with its caption.
pub(super) struct Page {
    pub(super) session: PageSession,
    narrator: Narrator,
    now_ms: f64,
    is_held: bool,
}

impl Page {
    pub(super) fn of(session: PageSession) -> Page {
        Page { session, narrator: Narrator::default(), now_ms: 0.0, is_held: false }
    }

    /// Plays the Raft of the paper with five servers, at this speed.
    fn new(speed: f64) -> Page {
        Page::of(playing(&scenario(1, 5, PAPER), speed))
    }

    /// Plays the Raft of the paper until the caption says that a server leads.
    pub(super) fn led(speed: f64) -> (Page, NodeId) {
        let mut page = Page::new(speed);
        page.play_until(|statement| matches!(statement, Statement::State(State::Leading { .. })));
        let leader = page.session.world().leader().expect("the caption says so");
        (page, leader)
    }

    pub(super) fn frame(&mut self) -> Line {
        self.now_ms += FRAME_MS;
        let playable_ms = self.narrator.playable_ms(&self.session, FRAME_MS, self.now_ms);
        self.session.advance(playable_ms, || false);
        self.narrator.update(&self.session, self.now_ms, self.is_held)
    }

    fn after(&mut self, msg: impl Into<Msg>) -> Statement {
        self.session.update(msg);
        self.frame().statement
    }

    fn play_until(&mut self, is_it: impl Fn(&Statement) -> bool) -> Line {
        (0..3_000).map(|_| self.frame()).find(|line| is_it(&line.statement)).expect("the caption says it")
    }

    pub(super) fn text(&self, line: &Line) -> String {
        line.statement.sentence(self.session.world())
    }
}

impl Witness {
    fn confirms_state(&self, state: &State) -> bool {
        let count =
            |ids: &[NodeId], holds: &dyn Fn(NodeId) -> bool| ids.iter().filter(|id| holds(**id)).count();
        let nobody_leads = !self.ids().any(|id| self.leads(id));
        let stands_in =
            |id: &NodeId, term| self.is(*id, RoleName::Candidate) && self.server(*id).term == term;
        // Servers may differ about the voters.
        let of_some_voters = |holds: &dyn Fn(&[NodeId]) -> bool| {
            self.ids().map(|id| self.configuration(id)).any(|it| holds(it.voters()) || holds(it.outgoing()))
        };
        let is_wiped = |id| self.server(id).is_wiped;
        match *state {
            State::TooFewRunning { running, voters, has_lost_disks, .. } => {
                let could_return = |it: &Server| !it.is_wiped && (it.is_paused || it.is_down);
                let has_counts = |ids: &[NodeId]| {
                    (running, has_lost_disks)
                        == (count(ids, &|id| self.counts(id)), count(ids, &is_wiped) > 0)
                        && (running == 0 || voters == ids.len())
                };
                nobody_leads
                    && 2 * running <= voters
                    && of_some_voters(&has_counts)
                    && self.servers.iter().any(could_return)
            }
            State::DisksLost { lost, voters, .. } => {
                self.has_too_few_disks()
                    && of_some_voters(&|ids| (lost, voters) == (count(ids, &is_wiped), ids.len()))
            }
            State::Disconnected => {
                nobody_leads
                    && self.links.keys().any(|(from, to)| !self.works(*from, *to))
                    && of_some_voters(&|ids| 2 * count(ids, &|id| self.counts(id)) > ids.len())
            }
            State::TooSlow(slow) => nobody_leads && self.confirms_slow_network(slow),
            State::Candidate { node, is_joint, has_timed_out } => {
                let server = self.server(node);
                self.is(node, RoleName::Candidate)
                    && is_joint == self.configuration(node).is_joint()
                    && has_timed_out == server.has_timed_out
            }
            State::PreCandidate { node } => {
                self.is(node, RoleName::PreCandidate) && self.server(node).has_timed_out
            }
            State::PreVoteRefused { node, has_leader } => {
                let server = self.server(node);
                let may_agree = |id| {
                    server.granted.contains(&id)
                        || (!server.denied.contains(&id)
                            && self.counts(id)
                            && self.works(node, id)
                            && self.works(id, node))
                };
                if has_leader && nobody_leads {
                    return false;
                }
                self.is(node, RoleName::PreCandidate)
                    && !server.denied.is_empty()
                    && !is_majority(&self.configuration(node), may_agree)
            }
            State::PreCandidateCutOff { node } => {
                self.is(node, RoleName::PreCandidate) && !self.has_majority(node)
            }
            State::TooFewVotes { node, term } => {
                let votes = |id| {
                    self.runs(id) && self.server(id).term == term && self.server(id).voted_for == Some(node)
                };
                stands_in(&node, term) && !is_majority(&self.configuration(node), votes)
            }
            State::Reading { leader } => {
                let own = self.events.iter().filter_map(|event| match &event.kind {
                    EventKind::Invoke { client, op: Op::Get { .. }, .. } if is_you(client) => Some(1),
                    EventKind::Return { client, op: Op::Get { .. }, .. } if is_you(client) => Some(-1),
                    _ => None,
                });
                self.leads(leader) && own.sum::<i32>() > 0
            }
            State::Answering(ref read) => self.in_flight.values().any(|payload| {
                let NetworkPayload::Reply { answer: ClientAnswer::Done { outcome, .. }, .. } = &**payload
                else {
                    return false;
                };
                *outcome == Outcome::Value(read.value.clone())
            }),
            State::OldEntries { leader } => {
                let server = self.server(leader);
                self.leads(leader)
                    && self
                        .entry_at(server.last, server.commit.next())
                        .is_some_and(|entry| entry.term < server.term)
            }
            State::Rivals { ref nodes, term } => {
                nodes.len() > 1 && nodes.iter().all(|id| stands_in(id, term))
            }
            State::SplitVote { ref nodes, term } => {
                let has_won = |rival: NodeId| {
                    let votes = |id| {
                        self.runs(id)
                            && (self.server(id).term, self.server(id).voted_for) == (term, Some(rival))
                    };
                    is_majority(&self.configuration(rival), votes)
                };
                nodes.len() > 1 && nodes.iter().all(|id| stands_in(id, term) && !has_won(*id))
            }
            State::Refused { node, why } => {
                let refuses = |voter| {
                    self.server(node).denied.contains(&voter)
                        && why.is_none_or(|why| self.has_refused(voter, node, why))
                };
                self.is(node, RoleName::Candidate)
                    && !is_majority(&self.configuration(node), |id| !refuses(id))
            }
            State::Copying { leader, ref op, is_alone, is_repeat, .. } => {
                let server = self.server(leader);
                let uncommitted = self.entries.range(..=server.last).rev().map(|(_, entry)| entry);
                let mut own = uncommitted.take_while(|it| it.term == server.term && it.index > server.commit);
                self.leads(leader)
                    && !self.configuration(leader).is_joint()
                    && is_alone == (self.configuration(leader).voters() == [leader])
                    && own.any(|entry| {
                        op_of(entry).as_ref() == Some(op) && (!is_repeat || self.is_repeat(entry))
                    })
            }
            State::Joint { leader, old, new } => {
                let configuration = self.configuration(leader);
                self.leads(leader)
                    && (old, new) == (configuration.outgoing().len(), configuration.voters().len())
            }
            State::Recovering { node } => {
                let server = self.server(node);
                let knows_more = |leader| self.leads(leader) && server.commit < self.server(leader).commit;
                self.ids().any(knows_more)
                    && self.crashes.iter().any(|(crashed, _)| *crashed == node)
                    && !server.was_ever_wiped
                    && server.commit < server.last.index
            }
            State::Behind { node, leader } => {
                self.leads(leader) && self.server(node).last.index < self.server(leader).commit
            }
            State::LeaderCutOff { leader } => self.is(leader, RoleName::Leader) && !self.has_majority(leader),
            State::OldLeader { old, new } => {
                self.leads(new)
                    && self.confirms_state(&State::LeaderCutOff { leader: old })
                    && self.server(old).term < self.server(new).term
            }
            State::CandidateCutOff { node, term } => stands_in(&node, term) && !self.has_majority(node),
            State::FollowerCutOff { node, leader } => self.leads(leader) && !self.works(leader, node),
            State::LeaderPaused { leader } => {
                self.server(leader).is_paused && self.server(leader).role == Some(RoleName::Leader)
            }
            State::TwoLeaders { old, new, is_same_term } => {
                [old, new].iter().all(|id| self.is(*id, RoleName::Leader))
                    && self.server(old).term <= self.server(new).term
                    && is_same_term == (self.server(old).term == self.server(new).term)
            }
            State::LateCandidate { node, leader } => {
                self.leads(leader)
                    && self.is(node, RoleName::Candidate)
                    && self.server(node).term <= self.server(leader).term
            }
            State::LaterTerm { node, leader } => {
                self.leads(leader) && self.server(node).term > self.server(leader).term
            }
            State::Conflicting { node, leader } => {
                self.leads(leader) && !self.holds(self.server(leader).last, self.server(node).last)
            }
            State::HeartbeatOverdue { node } => self.runs(node) && self.server(node).role.is_none(),
            State::AnswersLost { node, leader } => self.leads(leader) && !self.works(node, leader),
            // Only a recording loses track of a server.
            State::Untracked { .. } => false,
            State::Uncommitted { leader } => {
                self.leads(leader) && self.server(leader).commit < self.server(leader).last.index
            }
            State::Waiting(wait) => self.confirms_wait(wait),
            State::ScriptedWriteUnconfirmed { ref op } => nobody_leads && self.is_unconfirmed(op),
            State::MissedRemoval { node, .. } => {
                let is_outside = |id| !self.configuration(id).members().contains(&node);
                self.runs(node) && self.configuration(node).is_voter(node) && self.ids().any(is_outside)
            }
            State::NoLeader => self.servers.iter().all(|it| it.role != Some(RoleName::Leader)),
            State::Degraded { leader, running, voters } => {
                let all = self.configuration(leader).all_voters();
                self.leads(leader)
                    && (running, voters) == (count(&all, &|id| self.runs(id)), all.len())
                    && running < voters
            }
            State::Leading { leader } => {
                self.leads(leader)
                    && self.configuration(leader).all_voters().into_iter().all(|id| self.runs(id))
                    && self.ids().all(|id| id == leader || !self.runs(id) || self.server(id).role.is_none())
                    && self.server(leader).commit == self.server(leader).last.index
            }
        }
    }

    /// Whether a voter has refused a candidate in its present term for this reason. `Refused` stands for any.
    fn has_refused(&self, voter: NodeId, node: NodeId, reason: NoVote) -> bool {
        self.events.iter().any(|event| {
            let EventKind::Fact(Fact::VoteRefused { candidate, campaign_term, why, .. }) = event.kind else {
                return false;
            };
            (event.node, candidate, campaign_term) == (Some(voter), node, self.server(node).term)
                && [NoVote::Refused, why.into()].contains(&reason)
        })
    }

    fn confirms_wait(&self, wait: Wait) -> bool {
        let attempt =
            self.events.iter().rev().find_map(|event| match &event.kind {
                EventKind::Send {
                    from: Endpoint::Client(client), to: Endpoint::Node(to), payload, ..
                } if is_you(client) => Some((event.seq, *to, payload)),
                _ => None,
            });
        let Some((sent, asked, payload)) = attempt else { return false };
        let NetworkPayload::Request { client, request, .. } = &**payload else { return false };
        let is_own = |entry: &&Entry| {
            command(entry).is_some_and(|command| (&command.client, command.request) == (client, *request))
        };
        let entries: Vec<EntryId> = self.entries.values().filter(is_own).map(Entry::id).collect();
        let is_committed = entries.iter().any(|entry| self.is_committed(*entry));
        let has_write = |id| entries.iter().any(|entry| self.holds(self.server(id).last, *entry));
        match wait {
            Wait::NotRunning(node) => node == asked && !self.runs(node),
            Wait::NoMajority(leader) => leader == asked && self.confirms_state(&State::LeaderCutOff { leader }),
            Wait::NoLeader => self.confirms_state(&State::NoLeader),
            Wait::Lost => self.events[sent as usize..].iter().any(|event| {
                matches!(&event.kind, EventKind::Drop { payload, .. } if !matches!(**payload, NetworkPayload::Peer(_)))
            }),
            Wait::Searching { leader } => self.leads(leader) && !is_committed,
            Wait::Answer(node) => node == asked,
            Wait::Undecided => {
                !is_committed && self.confirms_state(&State::NoLeader) && self.ids().any(|id| self.runs(id) && has_write(id))
            }
            Wait::Inherited { leader } => {
                !is_committed && has_write(leader) && self.confirms_state(&State::OldEntries { leader })
            }
            Wait::Unconfirmed { .. } => is_committed,
            Wait::Gone => !is_committed && !self.ids().any(|id| self.runs(id) && has_write(id)),
        }
    }

    /// Whether the last request with this operation has no result.
    fn is_unconfirmed(&self, write: &Op) -> bool {
        let last = self.events.iter().rev().find_map(|event| match &event.kind {
            EventKind::Invoke { op, .. } if op == write => Some(true),
            EventKind::Return { op, result, .. } if op == write => Some(result.is_err()),
            _ => None,
        });
        last == Some(true)
    }

    /// Whether the log that ends with this entry has its request twice.
    fn is_repeat(&self, entry: &Entry) -> bool {
        let request = |entry: &Entry| command(entry).map(|command| (command.client, command.request));
        let mut earlier = self.entries.range(..entry.id()).rev().map(|(_, other)| other);
        earlier.any(|other| request(other) == request(entry) && self.holds(entry.id(), other.id()))
    }

    /// Returns the number of the last event that reports this news. `None` if it has never happened.
    fn event_of(&self, news: &News) -> Option<usize> {
        self.events.iter().rposition(|event| self.reports(event, news))
    }

    fn reports(&self, event: &Event, news: &News) -> bool {
        let on = |node, is_it: &dyn Fn(&Event) -> bool| event.node == Some(node) && is_it(event);
        let fact = |node, is_it: &dyn Fn(&Fact) -> bool| {
            on(node, &|it| matches!(&it.kind, EventKind::Fact(fact) if is_it(fact)))
        };
        let any = |is_it: &dyn Fn(&EventKind) -> bool| is_it(&event.kind);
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
            News::Crashed { node, was_leader, .. } => {
                on(node, &|it| matches!(it.kind, EventKind::Crash { .. }))
                    && self.crashes.contains(&(node, was_leader))
            }
            News::Restarted { node, is_empty } => on(
                node,
                &|it| matches!(it.kind, EventKind::Restart { hard_state, .. } if is_empty == (hard_state.current_term == Term::ZERO)),
            ),
            News::Read(ref read) => {
                let EventKind::Return { result, served_by: Some((server, _)), .. } = &event.kind else {
                    return false;
                };
                *server == read.server && *result == Ok(Outcome::Value(read.value.clone()))
            }
            News::Wiped { node } => on(node, &|it| it.kind == EventKind::Wipe),
            News::Paused { node } => on(node, &|it| it.kind == EventKind::Pause),
            News::Resumed { node } => on(node, &|it| it.kind == EventKind::Resume),
            News::Cut { from, to, .. } => {
                done(&|it| matches!(it, Command::Cut { .. }) && names(it, from, to))
            }
            News::Partitioned => done(&|it| matches!(it, Command::Cut { .. } | Command::Partition { .. })),
            News::Healed { link } => done(&|it| {
                matches!(it, Command::Heal { .. }) && link.is_none_or(|(from, to)| names(it, from, to))
            }),
            News::HealedOneWay { from, to } => {
                done(&|it| matches!(it, Command::Heal { .. }) && names(it, from, to))
            }
            News::Dropped(dropped) => {
                let next = self.events.get(event.seq as usize + 1).map(|next| &next.kind);
                let Some(EventKind::Drop { payload, .. }) = next else { return false };
                let is_vote_request = matches!(&**payload, NetworkPayload::Peer(message) if matches!(message.body, Body::RequestVote(_)));
                done(&|it| matches!(it, Command::Drop(_)))
                    && is_vote_request == (dropped == DroppedMessage::VoteRequest)
            }
            News::Handled { message, how } => done(&|it| match (how, it) {
                (Handling::Held, Command::Hold(filter))
                | (Handling::Released, Command::Release(filter))
                | (Handling::Duplicated, Command::Duplicate(filter)) => filter.id == Some(message),
                (Handling::Delayed(span), Command::Delay { filter, by }) => {
                    filter.id == Some(message) && span == *by
                }
                _ => false,
            }),
            News::Transfer { from, to } => fact(from, &|it| *it == Fact::TransferStarted { to }),
            News::ChangeAsked { ref add, ref remove, ref learners } => {
                let targets = |ids: &[NodeId]| ids.iter().copied().map(Target::Node).collect();
                let asked = Command::Members {
                    add: targets(add),
                    remove: targets(remove),
                    learners: targets(learners),
                };
                done(&|it| *it == asked)
            }
            News::ChangeRefused { leader, refusal } => {
                fact(leader, &|it| *it == Fact::ChangeRefused { refusal })
            }
            News::MembersCommitted { leader, voters, learners } => {
                let has_counts = |it: &Configuration| {
                    !it.is_joint() && (it.voters().len(), it.learners().len()) == (voters, learners)
                };
                fact(leader, &|it| matches!(it, Fact::Committed { .. }))
                    && self.entries.values().any(|entry| {
                        matches!(&entry.payload, Payload::Configuration(it) if has_counts(it))
                            && self.is_committed(entry.id())
                            && self.leaders.get(&entry.term) == Some(&leader)
                    })
            }
            News::Retired { node } => stepped_down(node, &|why| matches!(why, RoleReason::Removed { .. })),
            News::Won { node, term, votes } => {
                let voters = self.ids().filter(|id| self.votes.contains(&(*id, term, node))).count();
                fact(
                    node,
                    &|it| matches!(*it, Fact::RoleChanged { to: RoleName::Leader, term: won, .. } if won == term),
                ) && voters >= votes as usize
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
            News::OldLeaderRepaired { node, count } => {
                self.leaders.values().any(|leader| *leader == node)
                    && self.reports(event, &News::Replaced { node, count })
            }
            News::SnapshotTaken { node } => {
                on(node, &|event| matches!(event.kind, EventKind::Snapshot { .. }))
            }
            News::RetryCommitted { leader, ref op } => {
                let mut own = self.entries.values().filter(|entry| op_of(entry).as_ref() == Some(op));
                let commit =
                    News::Committed { leader, op: op.clone(), is_own: true, kind: CommitKind::Direct };
                own.any(|entry| !self.is_committed(entry.id())) && self.reports(event, &commit)
            }
            News::ScriptedWritesDecided { ref survived, ref lost } => {
                let is_committed = |op: &Op| {
                    let mut own = self.entries.values().filter(|entry| op_of(entry).as_ref() == Some(op));
                    own.any(|entry| self.is_committed(entry.id()))
                };
                any(&|kind| matches!(kind, EventKind::Fact(Fact::Committed { .. })))
                    && survived.iter().chain(lost).all(|op| self.is_unconfirmed(op))
                    && survived.iter().all(is_committed)
                    && !lost.iter().any(is_committed)
            }
            News::SnapshotInstalled { node } => {
                fact(node, &|it| matches!(it, Fact::SnapshotInstalled { .. }))
            }
            News::Committed { leader, ref op, is_own, kind } => {
                let EventKind::Apply { entry, .. } = &event.kind else { return false };
                let is_commit = event.node == Some(leader) && self.leaders.get(&event.term) == Some(&leader);
                if !is_commit || op_of(entry).as_ref() != Some(op) {
                    return false;
                }
                match kind {
                    CommitKind::Unchanged => {
                        matches!(event.kind, EventKind::Apply { outcome: Some(Outcome::Swapped(false)), .. })
                    }
                    // Only the visitor's requests are remembered beyond a snapshot.
                    CommitKind::Direct => entry.term == event.term && !(is_own && self.is_repeat(entry)),
                    CommitKind::WithEarlier(count) => {
                        let by_leader =
                            self.events[..event.seq as usize].iter().rev().filter(|it| it.node == event.node);
                        let together = by_leader
                            .take_while(|it| !matches!(it.kind, EventKind::Fact(Fact::Committed { .. })));
                        together.filter(|it| matches!(it.kind, EventKind::Apply { .. })).count() >= count
                    }
                    CommitKind::Repeat => self.is_repeat(entry),
                    CommitKind::Inherited => {
                        let applies = |it: &Event| matches!(&it.kind, EventKind::Apply { entry: other, .. } if other == entry);
                        entry.term < event.term && !self.events[..event.seq as usize].iter().any(applies)
                    }
                }
            }
        }
    }
}

/// Returns the name of a statement's variant.
fn kind(statement: &Statement) -> String {
    format!("{statement:?}").split(['(', ')', ' ']).nth(1).unwrap_or_default().to_owned()
}

#[test]
fn every_statement_is_reached_and_is_true_and_fits() {
    let mut verdicts = Verdicts::default();
    for seed in seeds() {
        let mut run = RandomRun::new(seed);
        let mut narrator = Narrator::default();
        let mut user = Rng::new(!seed);
        let mut last = None;
        let mut shown_since_ms = 0.0;
        for frame in 0..FRAMES {
            if user.chance(0.003) {
                run.session.update(ClusterMsg::Request {
                    op: Op::Get { key: "city".into() },
                    to: None,
                    once: false,
                });
                run.witness.catch_up(&run.session);
            }
            run.frame();
            if user.chance(0.02) {
                run.session.update(PlaybackMsg::Pause);
            }
            let now_ms = frame as f64 * FRAME_MS;
            let line = narrator.update(&run.session, now_ms, false);
            if last.replace(line.clone()).as_ref() != Some(&line) {
                shown_since_ms = now_ms;
            }
            for state in run.session.analysis().states() {
                verdicts.judge(&run, "State", &state, run.witness.confirms_state(&state));
            }
            let sentence = line.statement.sentence(run.session.world());
            let fits = sentence.chars().count() <= CHARS_MAX;
            match &line.statement {
                Statement::News(news) => {
                    let event = run.witness.event_of(news);
                    verdicts.judge(&run, "News", news, event.is_some() && fits);
                    if sentence.contains("the leader still has a majority") {
                        let has_majority = run.witness.ids().any(|id| run.witness.leads(id));
                        verdicts.judge(&run, "Majority", news, has_majority);
                    }
                    let mut later = run.witness.events.iter().skip(event.unwrap_or_default() + 1);
                    let is_over = later.any(|event| is_next_step(news, event));
                    let is_being_read = run.session.player.is_playing()
                        && now_ms - shown_since_ms
                            < 1_000.0 + FRAME_MS + line.statement.reading_ms(run.session.world());
                    verdicts.judge(&run, "Present", news, !is_over || is_being_read);
                }
                Statement::State(state) => {
                    verdicts.judge(&run, "Shown", state, run.witness.confirms_state(state) && fits);
                }
            }
        }
    }
    let states = "Behind Candidate CandidateCutOff Copying Degraded Disconnected DisksLost FollowerCutOff \
                  LeaderCutOff LeaderPaused Leading NoLeader OldLeader PreCandidate Refused Rivals SplitVote \
                  TooFewRunning TooSlow Waiting \
                  Answering PreCandidateCutOff PreVoteRefused Reading TooFewVotes";
    let news = "Read ChangeAsked Committed Crashed Cut Deposed Dropped Healed MembersCommitted Partitioned \
                Paused Replaced Requested Resigned Restarted Resumed Retired SnapshotInstalled Transfer Wiped Won";
    verdicts.assert_true_and_reached(&[
        ("Shown", states),
        ("State", "Joint OldEntries Recovering TwoLeaders LateCandidate LaterTerm Conflicting HeartbeatOverdue AnswersLost Uncommitted"),
        ("News", news),
        ("Majority", "Crashed"),
    ]);
}

#[test]
fn in_play_each_step_is_told_while_it_happens_and_stays_to_be_read() {
    let mut page = Page::of(PageSession::in_mode(PageMode::Play, 0.02));
    let frames: Vec<_> =
        (0..600).map(|_| (kind(&page.frame().statement), page.session.world().committed())).collect();
    let lines: Vec<_> = frames.chunk_by(|one, other| one.0 == other.0).collect();
    let reported: Vec<&str> = lines.iter().map(|line| &*line[0].0).collect();
    assert_eq!(reported[..7], ["NoLeader", "Candidate", "Won", "Copying", "Committed", "Leading", "Copying"]);
    for pair in lines.windows(2) {
        let (before, after) = (&pair[0][pair[0].len() - 1], &pair[1][0]);
        assert!(pair[0].len() as f64 * FRAME_MS >= 2_000.0, "{before:?} is too short");
        assert_eq!(after.0 == "Committed", before.1 != after.1, "a commit is told in its frame");
    }
}

#[test]
fn without_a_rule_the_caption_promises_nothing_and_reports_the_violation() {
    let mut page = Page::new(0.1);
    let position = page.session.library.scenarios().iter().position(|it| !it.setup.without.is_empty());
    page.session.update(LibraryMsg::Load(position.expect("the library has one")));
    let has_violation = (0..3_000).any(|_| {
        page.session.update(PlaybackMsg::Play);
        let line = page.frame();
        assert!(
            !page.text(&line).contains("final")
                && !page.text(&line).contains("nothing")
                && !page.text(&line).contains("uncommitted"),
            "{line:?}"
        );
        line.statement == Statement::News(News::Violation)
    });
    assert!(has_violation);
}

#[test]
fn an_action_is_answered_at_once_and_stays_to_be_read_even_at_high_speed() {
    let (mut page, leader) = Page::led(1.0);
    let crash = Statement::News(News::Crashed { node: leader, was_leader: true, had_successor: false });
    assert_eq!(page.after(ClusterMsg::Crash(leader.0)), crash);
    assert!((0..11).all(|_| page.frame().statement == crash));
    let next = page.play_until(|statement| *statement != crash);
    assert_matches!(next.statement, Statement::News(News::Won { .. }), "{next:?}");
}

#[test]
fn a_state_that_ends_before_it_is_read_gives_way_to_its_result() {
    let mut page = Page::new(0.02);
    let mut line = page.play_until(|statement| kind(statement) == "Candidate");
    while page.session.world().leader().is_none() {
        line = page.frame();
    }
    assert_eq!(kind(&line.statement), "Won");
}

#[test]
fn an_election_is_narrated_as_soon_as_it_begins() {
    let mut page = Page::new(0.02);
    // The run opens just before the first timer runs out.
    assert_eq!(page.after(PlaybackMsg::Pause), Statement::State(State::NoLeader));
    page.session.update(PlaybackMsg::Play);
    let first = page.play_until(|statement| kind(statement) != "NoLeader");
    assert_matches!(&*kind(&first.statement), "Candidate" | "Rivals", "{first:?}");
}

#[test]
fn a_held_caption_changes_only_when_it_is_false() {
    let (mut page, leader) = Page::led(0.1);
    page.session.update(set("city", "Oslo"));
    let commit = page.play_until(|statement| kind(statement) == "Committed").statement;
    page.is_held = true;
    assert_eq!(page.after(set("city", "Rome")), commit);
    assert!((0..100).all(|_| page.frame().statement == commit));
    assert_ne!(page.after(ClusterMsg::Crash(leader.0)), commit);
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
        let mut page = Page::new(0.5);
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
        let (mut page, mut heard) = (Page::new(1.0), Vec::new());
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
    let line = Line { statement: page.after(set("the leader of all", "a”b")), event: None };
    assert!(page.text(&line).starts_with("You send “the leader o… = a\"b”."), "{}", page.text(&line));
}

#[test]
fn a_recording_is_narrated() {
    let mut page = Page::new(0.02);
    let text = include_str!("../../../../../tests/data/recorded.jsonl").to_owned();
    page.session.update(Msg::OpenFile { name: "recorded.jsonl".to_owned(), text });
    page.session.finish_work();
    assert!(page.session.run().is_recording());
    page.session.update(PlaybackMsg::SetSpeed(0.02));
    page.session.update(PlaybackMsg::Play);
    let line = page.play_until(|statement| matches!(statement, Statement::State(State::Leading { .. })));
    assert_eq!(
        Some(line.statement),
        page.session.world().leader().map(|leader| Statement::State(State::Leading { leader }))
    );
}

#[test]
fn the_caption_says_how_many_servers_run_and_how_many_must() {
    for (down, fact) in [(3, "Only 2 of 5"), (4, "Only 1 of 5"), (5, "No server")] {
        let mut page = Page::new(0.5);
        (0..down).for_each(|node| page.session.update(ClusterMsg::Crash(node)));
        let line = page.frame();
        let text = page.text(&line);
        assert!(text.starts_with(fact) && text.ends_with("a majority, which is 3."), "{text}");
    }
}

/// The witness judges statements. This test has their words, in the story that every visitor sees.
#[test]
fn the_captions_tell_of_an_election_a_write_a_crash_and_a_restart() {
    let mut page = Page::new(0.005);
    let mut reported = Vec::new();
    let mut watch = |page: &mut Page| {
        for _ in 0..FRAMES {
            let line = page.frame();
            reported.push(page.text(&line));
            if matches!(line.statement, Statement::State(State::Leading { .. })) {
                break;
            }
        }
    };
    watch(&mut page);
    let leader = page.session.world().leader().expect("the caption says so").0;
    let actions: [Msg; 3] =
        [set("city", "Oslo").into(), ClusterMsg::Crash(leader).into(), ClusterMsg::Restart(leader).into()];
    for action in actions {
        page.session.update(action);
        watch(&mut page);
    }
    reported.dedup();
    let expected = [
        "There is no leader. Each ring is a server’s timer.",
        "node-1 times out and asks for votes.",
        "node-1 becomes the leader of term 1 with a majority.",
        "node-1 is the leader, and its heartbeats restart the timers.",
        "You send city = Oslo.",
        "node-1 copies city = Oslo to the others.",
        "node-1 commits city = Oslo: a majority has it, so it is final.",
        "node-1 is the leader, and its heartbeats restart the timers.",
        "The leader, node-1, has crashed, so its heartbeats stop.",
        "There is no leader. Each ring is a server’s timer.",
        "node-3 times out and asks for votes.",
        "node-3 becomes the leader of term 2 with a majority.",
        "node-3 leads, and 4 of 5 servers are still a majority.",
        "node-1 restarts with its log.",
        "node-1 kept its log, but must rebuild its data.",
        "node-3 is the leader, and its heartbeats restart the timers.",
    ];
    assert_eq!(reported, expected);
}
