//! A server of the cluster: the state of Figure 2, and its entry point [`Node::step`].
//!
//! Each file of this folder has an `impl Node` for one subject: `election`, `replication` (the leader's side), `append`
//! (the follower's side), `commit`, `snapshot`, `read`, `transfer`, `membership`, `durability`. This file has what they
//! share: the state, the timers and the handling of terms.

use std::sync::Arc;

use super::config::Config;
use super::configuration_history::Configurations;
use super::durability::Durability;
use super::entry::{Entry, Payload, Snapshot};
use super::fact::{Fact, RoleReason};
use super::ids::{Index, NodeId, Term};
use super::io::{Answer, HardState, Input, Output, Persistent, ReadId, Refusal};
use super::log::Log;
use super::message::{Body, Message};
use super::progress::Progress;
use super::read::Requester;
use super::role::{Campaign, Follower, Role, RoleName};
use super::rules::{Rule, Rules};
use super::snapshot::Incoming;
use crate::rng::Rng;
use crate::time::Micros;

/// A term that no honest cluster reaches.
const TERM_INVALID: Term = Term(1 << 62);

/// The maximum by which one message can raise the term beyond `TERM_INVALID`. This keeps terms for the next
/// elections: an attacker needs more than 2^31 messages to use them up.
const TERM_JUMP_MAX: u64 = 1 << 32;

/// When the election timer was set and when it runs out, in the node's local time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ElectionTimer {
    /// When the timer was last set.
    pub started_at: Micros,
    /// When the node starts an election if nothing resets it.
    pub deadline: Micros,
}

/// A server of a cluster, without I/O. See the [module documentation](super).
#[derive(Clone, Debug)]
pub struct Node<R: Rules> {
    pub(crate) config: Config,
    pub(crate) rules: R,
    pub(crate) hard_state: HardState,
    pub(crate) log: Log,
    pub(crate) configurations: Configurations,
    pub(crate) commit_index: Index,
    pub(crate) last_applied: Index,
    pub(crate) role: Role,
    pub(crate) durability: Durability,
    pub(crate) incoming: Option<Incoming>,
    /// Until this time, the server votes for nobody, even in another role, in another term or after a restart: a leader
    /// may rely on it (thesis 6.4.1). Only an election that the leader asked for is an exception.
    pub(crate) lease_kept_until: Micros,
    /// The id of the last request for an index to read at that this server sent to a leader.
    pub(crate) last_asked: ReadId,
    halted: bool,
    pub(crate) now: Micros,
    election_timer: ElectionTimer,
    timeouts: Rng,
}

impl<R: Rules> Node<R> {
    /// Starts a server as a follower (§5.2), with the content of its stable storage.
    ///
    /// If that includes a snapshot, `out.restore` is set to it, and the state machine begins with it.
    pub fn new(config: Config, rules: R, persistent: Persistent, now: Micros, out: &mut Output) -> Node<R> {
        let Persistent { hard_state, snapshot, entries } = persistent;
        let configuration = match &snapshot {
            Some(snapshot) => snapshot.configuration.clone(),
            None => Arc::new(config.configuration.clone()),
        };
        let base = snapshot.as_ref().map_or(Index::ZERO, |snapshot| snapshot.last_included.index);
        let mut configurations = Configurations::new(base, configuration);
        for entry in &entries {
            configurations.appended(entry);
        }
        let log = Log::new(snapshot.clone(), entries);
        out.restore = snapshot;
        let mut node = Node {
            timeouts: Rng::new(config.seed),
            hard_state,
            configurations,
            commit_index: base,
            last_applied: base,
            durability: Durability::new(log.last().index),
            role: Role::Follower(Follower::default()),
            incoming: None,
            lease_kept_until: Micros::ZERO,
            // Random, so that a reply to a request from before a restart matches no request after it.
            last_asked: ReadId(Rng::stream(config.seed, now.0).next_u64()),
            halted: false,
            election_timer: ElectionTimer { started_at: now, deadline: now },
            now,
            config,
            rules,
            log,
        };
        node.reset_election_timer();
        // The server may have heard from a leader just before it restarted, so it keeps the lease.
        node.keep_lease();
        if node.configuration_index() > Index::ZERO {
            node.configuration_changed(out);
        }
        if node.config.lost_disk.is_some() && node.hard_state.forgetful.is_none() {
            node.hard_state.forgetful = node.config.lost_disk;
            node.durability.stage_hard_state();
            node.flush(out);
        }
        node
    }

    /// Handles `input` at the local time `now`, and adds what the driver must do to `out`.
    ///
    /// If `now` is earlier than in a previous call, the latest time so far applies.
    pub fn step(&mut self, now: Micros, input: Input, out: &mut Output) {
        if self.halted {
            return;
        }
        self.now = self.now.max(now);
        match input {
            Input::TimerCheck => self.check_timers(out),
            Input::Message(message) => self.receive(message, out),
            Input::Propose(proposals) => self.propose(proposals, out),
            Input::Read(read) => self.read(Requester::Here(read), out),
            Input::ReadHere(read) => self.follower_read(read, out),
            Input::WriteDone(id) => self.write_done(id, out),
            Input::WriteFailed => self.write_failed(out),
            Input::SnapshotTaken { index, data } => self.snapshot_taken(index, data, out),
            Input::ChangeMembership { id, change } => self.change_membership(id, change, out),
            Input::TransferLeadership(to) => self.transfer_leadership(to, out),
            Input::AskFollowers => self.ask_followers(out),
            Input::SetElectionDeadline(deadline) => {
                self.election_timer = ElectionTimer { started_at: self.now, deadline };
            }
        }
        self.advance_membership(out);
        self.apply_committed(out);
        self.serve_reads(out);
        self.serve_follower_reads(out);
        self.flush(out);
    }

    /// Returns the local time at which [`Input::TimerCheck`] is due next. Every step may change it.
    pub fn deadline(&self) -> Micros {
        match &self.role {
            _ if self.halted => Micros::MAX,
            Role::Leader(leader) => leader
                .progress
                .values()
                .map(|progress| progress.heartbeat_at)
                .chain(leader.transfer.map(|transfer| transfer.give_up_at))
                .chain(self.change_deadline())
                .chain(self.config.check_quorum.then_some(leader.check_quorum_at))
                .min()
                .unwrap_or(Micros::MAX),
            Role::Follower(follower) => {
                self.election_timer.deadline.min(follower.reads.give_up_at().unwrap_or(Micros::MAX))
            }
            Role::PreCandidate(_) | Role::Candidate(_) => self.election_timer.deadline,
        }
    }

    /// Returns `true` if a write failed. This server then ignores all input, and its process should end.
    pub fn is_halted(&self) -> bool {
        self.halted
    }

    /// Returns the id of this server.
    pub fn id(&self) -> NodeId {
        self.config.id
    }

    /// Returns the settings of this server.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Turns the recording of facts on or off: see [`Config::facts`].
    pub fn record_facts(&mut self, wanted: bool) {
        self.config.facts = wanted;
    }

    /// Sets the seed for later election timeouts, without changing the running one. Only simulators use this.
    pub fn reseed(&mut self, seed: u64) {
        self.timeouts = Rng::new(seed);
    }

    /// Returns the rules that this server follows.
    pub fn rules(&self) -> &R {
        &self.rules
    }

    /// Returns `current_term` of Figure 2.
    pub fn current_term(&self) -> Term {
        self.hard_state.current_term
    }

    /// Returns `voted_for` of Figure 2.
    pub fn voted_for(&self) -> Option<NodeId> {
        self.hard_state.voted_for
    }

    /// Returns `commit_index` of Figure 2.
    pub fn commit_index(&self) -> Index {
        self.commit_index
    }

    /// Returns `last_applied` of Figure 2.
    pub fn last_applied(&self) -> Index {
        self.last_applied
    }

    /// Returns `log[]` of Figure 2.
    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Shares the memory of entries that this server's log has in common with `other`.
    #[doc(hidden)] // Only for the disks of the simulator, so not promised.
    pub fn share_log_with(&mut self, other: &Log) {
        self.log.share_with(other);
    }

    /// Returns the newest snapshot.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.log.snapshot()
    }

    /// Returns the last index of the log that is known to be on stable storage.
    pub fn durable_index(&self) -> Index {
        self.durability.index()
    }

    /// Returns `true` if a write is not complete yet.
    pub fn waits_for_disk(&self) -> bool {
        self.durability.is_pending()
    }

    /// Returns the current role.
    pub fn role(&self) -> RoleName {
        match self.role {
            Role::Follower(_) => RoleName::Follower,
            Role::PreCandidate(_) => RoleName::PreCandidate,
            Role::Candidate(_) => RoleName::Candidate,
            Role::Leader(_) => RoleName::Leader,
        }
    }

    /// Returns the leader of the current term, if this server knows it. A leader returns its own id.
    pub fn leader(&self) -> Option<NodeId> {
        match &self.role {
            Role::Leader(_) => Some(self.config.id),
            Role::Follower(follower) => follower.leader,
            Role::PreCandidate(_) | Role::Candidate(_) => None,
        }
    }

    /// Returns the running election timer. A leader has none, and that of a recorded node is unknown.
    pub fn election_timer(&self) -> Option<ElectionTimer> {
        let runs = !matches!(self.role, Role::Leader(_)) && self.election_timer.deadline < Micros::MAX;
        runs.then_some(self.election_timer)
    }

    /// Returns the servers that granted their vote or pre-vote in the current election; empty outside one.
    pub fn votes_granted(&self) -> impl Iterator<Item = NodeId> {
        self.campaign_state().into_iter().flat_map(|campaign| campaign.granted.iter().copied())
    }

    /// Returns the servers that refused their vote or pre-vote in the current election; empty outside one.
    pub fn votes_denied(&self) -> impl Iterator<Item = NodeId> {
        self.campaign_state().into_iter().flat_map(|campaign| campaign.denied.iter().copied())
    }

    /// Returns what a leader knows of each other member, by id; empty for any other server.
    pub fn progress(&self) -> impl Iterator<Item = (NodeId, &Progress)> {
        let leader = match &self.role {
            Role::Leader(leader) => Some(leader),
            _ => None,
        };
        leader.into_iter().flat_map(|leader| leader.progress.iter().map(|(id, progress)| (*id, progress)))
    }

    /// Returns the server to which this leader is handing over leadership.
    pub fn transferring_to(&self) -> Option<NodeId> {
        match &self.role {
            Role::Leader(leader) => leader.transfer.map(|transfer| transfer.to),
            _ => None,
        }
    }

    fn campaign_state(&self) -> Option<&Campaign> {
        match &self.role {
            Role::PreCandidate(campaign) | Role::Candidate(campaign) => Some(campaign),
            Role::Follower(_) | Role::Leader(_) => None,
        }
    }

    fn check_timers(&mut self, out: &mut Output) {
        match self.role {
            Role::Leader(_) => {
                self.check_quorum(out);
                self.check_transfer(out);
                self.send_due_heartbeats(out);
            }
            _ => {
                self.expire_follower_reads(out);
                if self.now >= self.election_timer.deadline {
                    self.election_timed_out(out);
                }
            }
        }
    }

    /// Stops this server. The content of its stable storage is unknown, so it must neither rely on it nor send the
    /// messages that wait for it.
    fn write_failed(&mut self, out: &mut Output) {
        if !self.rules.keeps(Rule::WriteFailureStops) {
            return;
        }
        self.note(out, || Fact::Halted);
        if matches!(self.role, Role::Leader(_)) {
            self.become_follower(self.hard_state.current_term, None, RoleReason::WriteFailed, out);
        }
        self.durability.abandon();
        self.halted = true;
    }

    /// Handles a message: first its term (§5.1), then its content.
    fn receive(&mut self, message: Message, out: &mut Output) {
        let Message { from, to, term, body } = message;
        if to != self.config.id || from == to {
            return;
        }
        let highest = Term(self.hard_state.current_term.max(TERM_INVALID).0.saturating_add(TERM_JUMP_MAX));
        if term > highest {
            // The server raises its term as far as allowed, and ignores the content. So two servers whose terms a
            // forged message has driven apart meet again.
            if !matches!(body, Body::PreVote(_) | Body::RequestVote(_)) {
                let why = self.higher_term(from, highest);
                self.become_follower(highest, None, why, out);
            }
            return;
        }
        match body {
            // These two handle the term themselves: a request for a vote or a pre-vote need not disturb a server that
            // hears from a leader (thesis 4.2.3, 9.6).
            Body::PreVote(request) => return self.handle_pre_vote(from, term, request, out),
            Body::RequestVote(request) => return self.handle_request_vote(from, term, request, out),
            // A grant of a pre-vote may come from a server whose term is behind ours.
            Body::PreVoteReply(reply) if reply.vote_granted => {
                return self.pre_vote_granted(from, reply, out);
            }
            _ => {}
        }
        let is_reply = matches!(
            body,
            Body::RequestVoteReply(_)
                | Body::PreVoteReply(_)
                | Body::AppendEntriesReply(_)
                | Body::InstallSnapshotReply(_)
                | Body::ReadIndexReply(_)
        );
        if term > self.hard_state.current_term && (self.rules.keeps(Rule::HigherTermAdopted) || !is_reply) {
            self.become_follower(term, None, self.higher_term(from, term), out);
        } else if term < self.hard_state.current_term {
            let current_term = self.hard_state.current_term;
            self.note(out, || Fact::StaleTermIgnored { from, message_term: term, current_term });
            let rule = if is_reply { Rule::VotesOfCurrentTerm } else { Rule::StaleTermRejected };
            let is_of_leader = matches!(body, Body::AppendEntries(_) | Body::InstallSnapshot(_));
            if is_of_leader && !self.rules.keeps(Rule::TermNeverDecreases) {
                self.revert_term(term, from, out);
            } else if self.rules.keeps(rule) {
                return self.answer_stale(from, &body, out);
            }
        }
        match body {
            Body::RequestVoteReply(reply) => self.handle_vote_reply(from, reply, out),
            Body::PreVoteReply(_) => self.pre_vote_denied(from, out),
            Body::AppendEntries(request) => self.handle_append_entries(from, term, request, out),
            Body::AppendEntriesReply(reply) if term == self.hard_state.current_term => {
                self.handle_append_reply(from, reply, out)
            }
            Body::InstallSnapshot(request) => self.handle_install_snapshot(from, request, out),
            Body::InstallSnapshotReply(reply) if term == self.hard_state.current_term => {
                self.handle_install_reply(from, reply, out)
            }
            Body::TimeoutNow => self.timeout_now(from, out),
            Body::ReadIndex(request) => self.handle_read_index(from, request, out),
            Body::ReadIndexReply(reply) => self.handle_read_index_reply(reply, out),
            Body::AppendEntriesReply(_) | Body::InstallSnapshotReply(_) => {}
            Body::PreVote(_) | Body::RequestVote(_) => unreachable!("vote requests are handled above"),
        }
    }

    /// Appends commands to the leader's log and sends them to every follower (Rules for Leaders).
    fn propose(&mut self, proposals: Vec<super::io::Proposal>, out: &mut Output) {
        let refusal = match &self.role {
            Role::Leader(leader) if leader.uncommitted_bytes >= self.config.max_uncommitted_bytes => {
                Some(Refusal::TooMuchUncommitted)
            }
            Role::Leader(leader) => leader.transfer.map(|transfer| Refusal::Transferring { to: transfer.to }),
            _ => Some(Refusal::NotLeader { leader: self.leader() }),
        };
        if let Some(refusal) = refusal {
            self.note(out, || Fact::ProposalRefused { refusal });
            let refused = proposals
                .into_iter()
                .map(|proposal| Answer::ProposalRefused { proposal: proposal.id, refusal });
            return out.answers.extend(refused);
        }
        if proposals.is_empty() {
            return;
        }
        let Role::Leader(leader) = &mut self.role else { unreachable!("only a leader gets here") };
        let (term, first) = (self.hard_state.current_term, self.log.last().index.next());
        let entries: Arc<[Entry]> = (first.0..)
            .zip(proposals)
            .map(|(index, proposal)| {
                leader.proposals.push((Index(index), proposal.id));
                leader.uncommitted_bytes += proposal.command.len() as u64;
                Entry { term, index: Index(index), payload: Payload::Command(proposal.command) }
            })
            .collect();
        self.note(out, || Fact::Proposed { first, count: entries.len() as u64 });
        self.append_own(entries.clone(), out);
        self.replicate_appended(entries, out);
    }

    /// Appends entries to the log, and adds them to the write of this step.
    pub(crate) fn append_own(&mut self, entries: Arc<[Entry]>, out: &mut Output) {
        self.append_to_log(&entries, out);
        self.durability.stage_entries(entries);
    }

    /// Draws a new election timeout (§5.2) and starts it now.
    pub(crate) fn reset_election_timer(&mut self) {
        let timeout = self.timeouts.span(self.config.election_timeout_min, self.config.election_timeout_max);
        self.election_timer = ElectionTimer { started_at: self.now, deadline: self.now + timeout };
    }

    /// Sets the time at which the running election timer expires.
    pub(crate) fn postpone_election(&mut self, deadline: Micros) {
        self.election_timer.deadline = deadline;
    }

    /// The number of voters by which a decision may miss a majority: 0, or 1 if `rule` is left out.
    pub(crate) fn quorum_slack(&self, rule: Rule) -> usize {
        usize::from(!self.rules.keeps(rule))
    }

    pub(crate) fn send(&self, to: NodeId, body: Body, out: &mut Output) {
        out.messages.push(self.message(to, body));
    }

    pub(crate) fn message(&self, to: NodeId, body: Body) -> Message {
        Message { from: self.config.id, to, term: self.hard_state.current_term, body }
    }

    /// Records a fact, if facts are turned on.
    pub(crate) fn note(&self, out: &mut Output, fact: impl FnOnce() -> Fact) {
        if self.records_facts() {
            out.facts.push(fact());
        }
    }

    pub(crate) fn records_facts(&self) -> bool {
        R::FACTS && self.config.facts
    }
}
