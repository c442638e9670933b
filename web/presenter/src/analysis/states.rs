//! The states in which a cluster can be, and which of them hold now.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::{Node, NodeId, RoleName, Rule, Switchable, Term};
use mini_raft_core::sim::{Machine, Status, World};
use mini_raft_course::what_if::reach::{has_broken_link, works};

use super::data::op_of;
use super::election::{
    SlowNetwork, can_elect, candidates, has_lost_disk, lost_too_many_disks, reaches, reaches_majority,
    slow_network, voting_node,
};
use super::sides::joint_configuration;
use super::tally::Quorum;
use super::{Analysis, servers};
use crate::msg::YOU;

type Server = Node<Switchable>;

/// A state of the cluster. A server *reaches* those that run, have their disks, and have working links to and from it.
#[derive(Clone, Debug, PartialEq)]
pub enum State {
    /// Too few voters run with their disks.
    TooFewRunning { running: usize, voters: usize, has_lost_disks: bool },
    /// So many voters have lost their disks that the others are no majority.
    DisksLost { lost: usize, voters: usize },
    /// Enough voters run, but the links let none of them win an election.
    Disconnected,
    /// No leader reaches a majority, and votes take longer than the timers.
    TooSlow(SlowNetwork),
    /// One candidate asks for votes, and can still win. `votes` includes its own, once that is on its disk. In a joint
    /// configuration, there is no single `quorum`.
    Candidate { node: NodeId, votes: usize, quorum: Option<Quorum>, has_timed_out: bool },
    /// A pre-candidate asks whether it could win.
    PreCandidate { node: NodeId },
    /// Several candidates ask for votes in the same term, and one can still win.
    Rivals { nodes: Vec<NodeId>, term: Term },
    /// Several candidates have shared the votes of the running servers, and none has a majority.
    SplitVote { nodes: Vec<NodeId>, term: Term },
    /// So many servers have refused a candidate that the others are no majority.
    Refused { node: NodeId },
    /// This is the oldest command of the leader's own term that it has not committed.
    Copying { leader: NodeId, op: Op, quorum: Quorum },
    /// The leader's configuration is joint, with so many old and new voters.
    Joint { leader: NodeId, old: usize, new: usize },
    /// A server that the leader reaches lacks committed entries.
    Behind { node: NodeId, leader: NodeId },
    /// A leader reaches no majority, and has no successor.
    LeaderCutOff { leader: NodeId },
    /// A leader of an earlier term reaches no majority, and another one does.
    OldLeader { old: NodeId, new: NodeId },
    /// A candidate in this term reaches no majority, and a leader does.
    CandidateCutOff { node: NodeId, term: Term },
    /// The link from the leader to a follower is cut.
    FollowerCutOff { node: NodeId, leader: NodeId },
    /// The latest leader is paused, and no other one reaches a majority.
    LeaderPaused { leader: NodeId },
    /// The user's request waits for the answer of a server that does not run.
    Unanswered { by: NodeId },
    /// No server is a leader, and none that reaches a majority asks for votes.
    NoLeader,
    /// The leader reaches a majority, although some voters do not run.
    Degraded { leader: NodeId, running: usize, voters: usize },
    /// The leader reaches a majority, and all voters run.
    Leading { leader: NodeId },
}

impl State {
    /// Whether both are the same state, perhaps with other counts.
    pub fn is_like(&self, other: &State) -> bool {
        match (self, other) {
            (State::Candidate { node, .. }, State::Candidate { node: other, .. })
            | (State::CandidateCutOff { node, .. }, State::CandidateCutOff { node: other, .. }) => {
                node == other
            }
            (State::TooFewRunning { .. }, State::TooFewRunning { .. }) => true,
            _ => self == other,
        }
    }

    /// Whether nothing can be committed until somebody mends the cluster.
    pub fn is_deadlock(&self) -> bool {
        matches!(self, State::TooFewRunning { .. } | State::DisksLost { .. } | State::Disconnected)
    }

    /// Whether a server asks for votes or pre-votes.
    pub(super) fn is_election(&self) -> bool {
        matches!(
            self,
            State::Candidate { .. }
                | State::PreCandidate { .. }
                | State::Rivals { .. }
                | State::SplitVote { .. }
                | State::Refused { .. }
                | State::CandidateCutOff { .. }
        )
    }

    /// Whether this is worth telling only because nothing else happens.
    pub fn is_background(&self) -> bool {
        matches!(self, State::NoLeader | State::Degraded { .. } | State::Leading { .. })
    }

    /// Whether this happens all the time in a healthy cluster.
    pub fn is_routine(&self) -> bool {
        self.is_background() || matches!(self, State::Copying { .. })
    }
}

impl Analysis<'_> {
    /// Returns the states that hold now, the most important first. There is at least one.
    pub fn states(self) -> Vec<State> {
        let world = self.world;
        let leaders = servers(world).filter(|node| node.role() == RoleName::Leader);
        let working = leaders.filter(|node| reaches_majority(world, node.id()));
        if let Some(leader) = working.max_by_key(|node| node.current_term()) {
            return with_leader(self, leader);
        }
        if let Some(obstacle) = deadlock(world).or_else(|| slow_network(world).map(State::TooSlow)) {
            return vec![obstacle];
        }
        let states = [election(self, None), hindered_leader(world), unanswered(world)];
        let states: Vec<State> = states.into_iter().flatten().collect();
        if states.is_empty() { vec![State::NoLeader] } else { states }
    }
}

fn runs(world: &World, id: NodeId) -> bool {
    world.machine(id).is_some_and(|machine| machine.status() == Status::Running)
}

/// Returns the states while this leader reaches a majority.
fn with_leader(analysis: Analysis, leader: &Server) -> Vec<State> {
    let (world, id) = (analysis.world, leader.id());
    let mut states = Vec::from_iter(election(analysis, Some(leader)));
    let (old, new) = (leader.configuration().outgoing().len(), leader.configuration().voters().len());
    states.extend((old > 0).then_some(State::Joint { leader: id, old, new }));
    // Counting commits only entries of the leader's own term (§5.4.2). During a change of members, two majorities count.
    let uncommitted = leader.log().iter_from(leader.commit_index().next());
    let op = uncommitted.filter(|entry| entry.term == leader.current_term()).find_map(op_of);
    let op = op.filter(|_| !leader.configuration().is_joint());
    let quorum = Quorum::of(leader, Rule::CommitMajority, leader.configuration().voters());
    states.extend(op.map(|op| State::Copying { leader: id, op, quorum }));
    states.extend(unanswered(world));
    let others = servers(world).filter(|node| node.id() != id && runs(world, node.id()));
    states.extend(others.filter_map(|node| trouble(world, leader, node)));
    let voters = leader.configuration().all_voters();
    states.push(match voters.iter().filter(|voter| runs(world, **voter)).count() {
        running if running < voters.len() => State::Degraded { leader: id, running, voters: voters.len() },
        _ => State::Leading { leader: id },
    });
    states
}

/// Returns what keeps a running server from following the leader.
fn trouble(world: &World, leader: &Server, server: &Server) -> Option<State> {
    let (node, term) = (server.id(), server.current_term());
    let is_cut_off = || !reaches_majority(world, node);
    let is_behind = || {
        let index = leader.commit_index();
        server.commit_index() < index && server.log().last().index < index
    };
    match server.role() {
        RoleName::Leader if term < leader.current_term() && is_cut_off() => {
            Some(State::OldLeader { old: node, new: leader.id() })
        }
        RoleName::Candidate if is_cut_off() => Some(State::CandidateCutOff { node, term }),
        RoleName::PreCandidate if is_cut_off() => Some(State::PreCandidate { node }),
        RoleName::Follower if !leader.configuration().is_voter(node) => None,
        RoleName::Follower if !works(world, leader.id(), node) => {
            Some(State::FollowerCutOff { node, leader: leader.id() })
        }
        RoleName::Follower if reaches(world, leader.id(), node) && is_behind() => {
            Some(State::Behind { node, leader: leader.id() })
        }
        _ => None,
    }
}

/// Returns why the user's request waits. A recording does not say which server was asked.
fn unanswered(world: &World) -> Option<State> {
    let operation = world.clients().find(|client| &*client.id().0 == YOU)?.operation()?;
    let is_silent = operation.awaiting && !runs(world, operation.to) && world.record().is_none();
    is_silent.then_some(State::Unanswered { by: operation.to })
}

/// Returns the state of the latest leader, while no leader reaches a majority.
fn hindered_leader(world: &World) -> Option<State> {
    let leader = world.leader()?;
    Some(if runs(world, leader) { State::LeaderCutOff { leader } } else { State::LeaderPaused { leader } })
}

/// Returns the latest election among the servers that reach a majority, unless this leader has won it or a later one.
fn election(analysis: Analysis, leader: Option<&Server>) -> Option<State> {
    let world = analysis.world;
    let connected = || candidates(world).filter(|node| reaches_majority(world, node.id()));
    let is_open = |node: &&Server| {
        node.role() == RoleName::Candidate
            && leader.is_none_or(|leader| leader.current_term() < node.current_term())
    };
    let Some(term) = connected().filter(is_open).map(Server::current_term).max() else {
        let asking = connected().find(|node| node.role() == RoleName::PreCandidate);
        return asking.map(|node| State::PreCandidate { node: node.id() });
    };
    let rivals: Vec<&Server> =
        connected().filter(is_open).filter(|node| node.current_term() == term).collect();
    let nodes = rivals.iter().map(|node| node.id()).collect();
    Some(match rivals[..] {
        [only] => candidacy(analysis, only),
        _ if rivals.iter().any(|rival| has_votes_left(world, rival)) => State::Rivals { nodes, term },
        _ => State::SplitVote { nodes, term },
    })
}

fn candidacy(analysis: Analysis, candidate: &Server) -> State {
    let node = candidate.id();
    if !candidate.configuration().decides(0, |voter| candidate.votes_denied().all(|denied| denied != voter)) {
        return State::Refused { node };
    }
    let votes = analysis.votes(candidate);
    State::Candidate {
        node,
        votes: votes.counted().len(),
        quorum: (!votes.is_joint).then_some(votes.quorum),
        has_timed_out: analysis.has_timed_out(node),
    }
}

/// Whether a majority has voted for this candidate, or runs and has not voted in its term.
fn has_votes_left(world: &World, candidate: &Server) -> bool {
    let term = candidate.current_term();
    candidate.configuration().decides(0, |voter| {
        let Some(machine) = world.machine(voter) else { return false };
        let on_disk = machine.disk().hard_state();
        let (its_term, vote) = machine
            .node()
            .map_or((on_disk.current_term, on_disk.voted_for), |it| (it.current_term(), it.voted_for()));
        let is_free = its_term < term || (its_term == term && vote.is_none());
        (is_free && runs(world, voter))
            || (its_term == term && vote == Some(candidate.id()))
            || candidate.votes_granted().any(|granted| granted == voter)
    })
}

/// Returns why no server can become the leader of a majority.
fn deadlock(world: &World) -> Option<State> {
    let is_connected = world.machines().iter().any(|machine| reaches_majority(world, machine.id()));
    // With broken links, or during a change of members, the only servers that reach a majority may have old logs.
    let may_be_old = has_broken_link(world) || joint_configuration(world).is_some();
    if is_connected && (!may_be_old || can_elect(world)) {
        return None;
    }
    let all: Vec<NodeId> = world.machines().iter().map(Machine::id).collect();
    let counts = |voter| voting_node(world, voter).is_some();
    let latest = servers(world).max_by_key(|node| node.log().last()).map(Server::configuration);
    // A new server that waits to be added knows no voters.
    let voters = latest.filter(|it| !it.voters().is_empty()).map_or(&all[..], |it| it.undecided(counts));
    let machines = || voters.iter().filter_map(|voter| world.machine(*voter));
    let running = voters.iter().filter(|voter| counts(**voter)).count();
    if voters.is_empty() || running * 2 > voters.len() {
        return (!is_connected || has_broken_link(world)).then_some(State::Disconnected);
    }
    let lost = machines().filter(|machine| has_lost_disk(world, machine)).count();
    let can_return = machines().any(|machine| !counts(machine.id()) && !has_lost_disk(world, machine));
    Some(match can_return && !lost_too_many_disks(world) {
        true => State::TooFewRunning { running, voters: voters.len(), has_lost_disks: lost > 0 },
        false => State::DisksLost { lost, voters: voters.len() },
    })
}

#[cfg(test)]
mod tests {
    use mini_raft_core::sim::command::NetworkChange;
    use mini_raft_core::sim::{Command, Initial, Setup};

    use super::*;
    use crate::test_support::test_run::TestRun;

    /// Only node-0 reaches the others, and its log is the oldest.
    #[test]
    fn links_that_lose_every_message_can_prevent_all_elections() {
        let initial = Initial::of_terms(&[vec![], vec![1], vec![1], vec![1], vec![1]]);
        let mut run = TestRun::new(Setup { initial, ..Setup::default() });
        let centre = Some(NodeId(0).into());
        for (from, to, loss) in [(None, None, 1.0), (centre, None, 0.0), (None, centre, 0.0)] {
            let change = NetworkChange { loss: Some(loss), ..NetworkChange::default() };
            run.command(Command::Network { from, to, change });
        }
        run.run_for(1_000);
        assert!(matches!(deadlock(run.world()), Some(State::Disconnected)));
    }
}
