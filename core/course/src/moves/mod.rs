//! Turns moves, such as "S1 leads" or "it copies its entry to S2", into ordinary commands to the simulator.
//!
//! Nothing sets the state of a server. A move lets a timer run out or a client ask, and loses every message that does
//! not belong to it. `Trial::make_leader` plays every election, and `Trial::replicate` every copy. The witnesses of
//! *What if* call them in any run. Runs [`by_hand`] and the histories of typed logs call them in a `rehearsal`, which
//! gives all commands of a move one time. A [`SmallMove`] loses nothing: its messages wait.
//!
//! A world that *waits* holds all messages and timers until a command lets them go.

pub mod by_hand;
pub(crate) mod election;
pub mod made;
mod rehearsal;
mod small;
mod split_vote;
#[cfg(test)]
mod tests;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, EntryId, Index, Node, NodeId, RoleName, Switchable, Term};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, CommandError, Machine, NetworkPayload, World};
use mini_raft_sim::kv::{ClientId, Op};
use mini_raft_sim::servers::{are_connected, log_of, reaches, running};

use self::by_hand::{GAP, WAIT, span_max};
use self::election::leads;
use self::rehearsal::RESTART_TIMERS;
pub use self::small::{SmallMove, unanswered_client};
pub use self::split_vote::split_vote;
use crate::trial::Trial;
use crate::what_if::ballot::{Ballot, ballot};

/// From this moment on, every move makes the world wait. A client would soon give up otherwise.
const TIMERS_RUN_UNTIL: Micros = Micros::from_millis(9_000);

/// What a teacher does in a run by hand.
#[derive(Clone, Debug, PartialEq)]
pub enum Move {
    /// The server wins the next term that it can win. It appends the empty entry of §8, and no other log changes.
    Elect(NodeId),
    /// A client's request reaches the disk of a leader, and no other.
    Append {
        leader: NodeId,
        /// The request. `None` sets `x` to the index of the entry.
        op: Option<Op>,
    },
    /// A log gets the entries of [its leader](leader_for), which commits what it may. If the server is in a later
    /// term, it refuses them, and that leader steps down.
    Copy {
        /// The follower.
        to: NodeId,
        /// The last entry that it gets.
        up_to: Index,
    },
    /// Crashes, restarts, cuts or repairs, of which no server hears.
    Faults(Vec<Command>),
    /// A step of one timer or one message. The other moves leave the messages alone that wait after it.
    Small(SmallMove),
}

/// Why a move is impossible.
#[derive(Clone, Debug, PartialEq)]
pub enum Refusal {
    /// The server leads already.
    Leads(NodeId),
    /// The server would lose this election.
    CannotWin(Ballot),
    /// The server is not a leader.
    NotLeader(NodeId),
    /// The server is down, or no leader is connected to it.
    NotReached(NodeId),
    /// The follower has the entry, or the leader does not.
    NothingToCopy,
    /// This learner gets no entries until its leader has committed in its term.
    LearnerWaits(NodeId),
    /// The message does not wait, or none does.
    NotWaiting,
    /// The simulator refuses a command, for this reason.
    Impossible(CommandError),
    /// The move does not reach its goal within the time or the messages of one move.
    TooLong,
}

impl Move {
    /// Returns the commands of this move. All are to be given [`by_hand::GAP`] after the present of the run, which is
    /// [at rest](by_hand::next_rest) and has no later steps.
    ///
    /// # Errors
    /// Returns why the move is impossible.
    pub fn commands(&self, run: &Run) -> Result<Vec<Command>, Refusal> {
        let mut trial = Trial::new(run.clone());
        if !run.world().waits() && (matches!(self, Move::Small(_)) || run.now() + GAP > TIMERS_RUN_UNTIL) {
            trial.try_command(WAIT);
        }
        trial.make(self)?;
        Ok(trial.steps.into_iter().map(|step| step.command).collect())
    }
}

/// Returns the leader from which a server takes entries: the latest other one that reaches it.
///
/// # Errors
/// Returns why there is none.
pub fn leader_for(world: &World, follower: NodeId) -> Result<&Node<Switchable>, Refusal> {
    running(world)
        .filter(|node| node.role() == RoleName::Leader && node.id() != follower)
        .filter(|leader| reaches(world, leader.id(), follower))
        .max_by_key(|leader| leader.current_term())
        .ok_or(Refusal::NotReached(follower))
}

impl Trial {
    pub(crate) fn make(&mut self, wanted: &Move) -> Result<(), Refusal> {
        match *wanted {
            Move::Elect(node) => self.make_election(node),
            Move::Append { leader, ref op } => self.make_append(leader, op.clone()),
            Move::Copy { to, up_to } => self.make_copy(to, up_to),
            Move::Faults(ref commands) => self.perform(commands.clone(), &|_| true),
            Move::Small(ref wanted) => self.make_small(wanted),
        }
    }

    /// Lets a node win the first term that is new to all servers that it reaches. It times out once for each term up
    /// to that one, and only its last requests for votes arrive.
    fn make_election(&mut self, node: NodeId) -> Result<(), Refusal> {
        if leads(self.run.world(), node) {
            return Err(Refusal::Leads(node));
        }
        // Votes that wait stay where they are, so they do not count.
        let without_messages = self.without_messages();
        let world = without_messages.run.world();
        let ballot = ballot(world, world.machine(node).ok_or(Refusal::NotReached(node))?);
        if !ballot.could_win {
            return Err(Refusal::CannotWin(ballot));
        }
        let voters = running(world).filter(|voter| are_connected(world, node, voter.id()));
        let term = voters.map(Node::current_term).max().unwrap_or_default().next();
        let mut commands = timeouts(world, node, term);
        if world.waits() {
            // A lone timeout would look like a heartbeat in the journal.
            commands.push(RESTART_TIMERS);
        }
        self.perform(commands, &|trial| trial.make_leader(node, &|request| request.term == term))
    }

    /// Lets a client send a request to this leader, and ends the move when the entry is in the leader's log.
    fn make_append(&mut self, leader: NodeId, op: Option<Op>) -> Result<(), Refusal> {
        let world = self.run.world();
        if !leads(world, leader) {
            return Err(Refusal::NotLeader(leader));
        }
        let index = last_index(world, leader).next();
        let op = op.unwrap_or(Op::Set { key: "x".into(), value: index.to_string().into() });
        let request = Command::Request { client: idle_client(world), op, to: leader.into(), once: true };
        let is_appended = |world: &World| last_index(world, leader) == index;
        self.perform(vec![request], &|trial| trial.play(span_max(), &is_client_message, &is_appended))
    }

    /// Copies entries to a server from the leader that reaches it. A server in a later term deposes that leader
    /// instead.
    fn make_copy(&mut self, to: NodeId, up_to: Index) -> Result<(), Refusal> {
        let world = self.run.world();
        let node = leader_for(world, to)?;
        let leader = node.id();
        if term_of(world, to) <= term_of(world, leader) {
            let has_committed = node.log().term_at(node.commit_index()) == Some(node.current_term());
            let is_learner =
                node.configuration().learners().contains(&to) && !node.configuration().is_voter(to);
            return match self.copy(leader, &[(to, up_to)]) {
                Err(Refusal::TooLong) if is_learner && !has_committed => Err(Refusal::LearnerWaits(to)),
                result => result,
            };
        }
        // The server will refuse, so the move ends when the leader has stepped down.
        self.perform(heartbeat(world, leader), &|trial| {
            trial.replicate(leader, span_max(), &|_, receiver| receiver == to, &|world| !leads(world, leader))
        })
    }

    /// Lets a leader fill each of these logs up to its index. A message has one entry, so none goes too far.
    pub(crate) fn copy(&mut self, leader: NodeId, goals: &[(NodeId, Index)]) -> Result<(), Refusal> {
        let log = self.run.world().machine(leader).map(log_of).ok_or(Refusal::NotLeader(leader))?;
        let goals: Vec<(NodeId, EntryId)> =
            goals.iter().filter_map(|(to, index)| Some((*to, log.get(*index)?.id()))).collect();
        let is_done = |world: &World| !goals.iter().any(|&(to, entry)| lacks(world, to, entry));
        if is_done(self.run.world()) {
            return Err(Refusal::NothingToCopy);
        }
        let receives =
            |world: &World, node| goals.iter().any(|&(to, entry)| to == node && lacks(world, to, entry));
        let commands = heartbeat(self.run.world(), leader);
        self.perform(commands, &|trial| trial.replicate(leader, span_max(), &receives, &is_done))
    }

    /// Lets a leader send its log to some servers while all other messages are lost, until the goal is reached, the
    /// leader steps down, or the span ends. Returns whether the goal is reached.
    pub(crate) fn replicate(
        &mut self,
        leader: NodeId,
        span: Micros,
        receives: &dyn Fn(&World, NodeId) -> bool,
        is_reached: &dyn Fn(&World) -> bool,
    ) -> bool {
        let term = term_of(self.run.world(), leader);
        let arrives = |world: &World, payload: &NetworkPayload| match payload {
            // Answers always reach the leader, even those that depose it. Other messages must be from a receiver in
            // its term.
            NetworkPayload::Peer(message) if message.to == leader => {
                matches!(message.body, Body::AppendEntriesReply(_) | Body::InstallSnapshotReply(_))
                    || (message.term == term && receives(world, message.from))
            }
            NetworkPayload::Peer(message) => message.from == leader && receives(world, message.to),
            _ => false,
        };
        self.play(span, &arrives, &|world| is_reached(world) || !leads(world, leader));
        is_reached(self.run.world())
    }
}

/// Returns the timeouts that take a node to this term. Each begins a term, and ends the one before without a winner.
pub(crate) fn timeouts(world: &World, node: NodeId, term: Term) -> Vec<Command> {
    (term_of(world, node).0..term.0).map(|_| Command::Timeout { node: node.into() }).collect()
}

/// Returns the commands without which a leader would send nothing: none while its timer runs.
fn heartbeat(world: &World, leader: NodeId) -> Vec<Command> {
    if world.waits() { vec![Command::Timeout { node: leader.into() }] } else { Vec::new() }
}

fn is_client_message(_: &World, payload: &NetworkPayload) -> bool {
    !matches!(payload, NetworkPayload::Peer(_))
}

fn lacks(world: &World, node: NodeId, entry: EntryId) -> bool {
    world.machine(node).is_some_and(|machine| !log_of(machine).holds(entry))
}

fn term_of(world: &World, node: NodeId) -> Term {
    world.machine(node).and_then(Machine::node).map(Node::current_term).unwrap_or_default()
}

fn last_index(world: &World, node: NodeId) -> Index {
    world.machine(node).map(|machine| log_of(machine).last().index).unwrap_or_default()
}

/// A client waits until its entry is committed, so the next entry may need a new one.
fn idle_client(world: &World) -> ClientId {
    match world.clients().find(|client| client.operation().is_none()) {
        Some(idle) => idle.id().clone(),
        None => ClientId::new(&format!("c{}", world.clients().count() + 1)),
    }
}
