//! Describes the present situation of the cluster as a list of `State`s, such as "one candidate asks for votes" or "a
//! follower is behind". Several can hold at once. What has just happened is `News` instead.
//!
//! `Analysis::states` distinguishes three cases:
//!
//! 1. A leader reaches a majority. The states say what it is doing, and why any other server does not follow it or lags
//!    behind. If there is nothing to report, one state says that it leads.
//! 2. There is no such leader, and something prevents one: too few voters, lost disks, broken links or a slow network.
//!    That obstacle is the only state.
//! 3. Otherwise, the states describe the election, a leader that is paused or cut off, and a request that waits.
//!
//! The *scripted client* is the one that writes by itself in the mode Play.

use std::cmp::Reverse;
use std::mem::discriminant;

use mini_raft_protocol::{Entry, Fact, Node, NodeId, RoleName, Switchable, Term};
use mini_raft_sim::cluster::{EventKind, Machine, World};
use mini_raft_sim::kv::{KvCommand, Op};
use mini_raft_sim::servers::{has_broken_link, has_lost_disk, reaches, reaches_majority, voting_node, works};

use super::data::command;
use super::election::{SlowNetwork, can_elect, lost_too_many_disks, slow_network};
use super::election_state::election_state;
use super::importance::Importance;
use super::reads::{ReadAnswer, answer_in_flight, is_reading_at};
use super::removed_server::{deposes_leaders, disruptive_server, has_missed_removal};
use super::request_wait::{Wait, request_wait};
use super::sides::joint_configuration;
use super::tally::{Voters, last_old_entry, majority_of};
use super::votes::NoVote;
use super::{Analysis, is_untracked, servers};
use crate::msg::{SCRIPTED_CLIENT, is_you};
use crate::sort::sort_by_key;

type Server = Node<Switchable>;

/// A state of the cluster. A server *reaches* those that run, have their disks, and have working links to and from it.
#[derive(Clone, Debug, PartialEq)]
pub enum State {
    /// Too few voters run with their disks.
    TooFewRunning { running: usize, voters: usize, of: Voters, has_lost_disks: bool },
    /// So many voters have lost their disks that the others are not a majority.
    DisksLost { lost: usize, voters: usize, of: Voters },
    /// Enough voters run, but the links let none of them win an election.
    Disconnected,
    /// No leader reaches a majority, and votes take longer than the timers.
    TooSlow(SlowNetwork),
    /// One candidate asks for votes, and can still win. If its configuration `is_joint`, it needs two majorities.
    Candidate { node: NodeId, is_joint: bool, has_timed_out: bool },
    /// A pre-candidate asks whether it could win.
    PreCandidate { node: NodeId },
    /// A pre-candidate cannot win after the refusals that it has got. `has_leader` if they all name a leader.
    PreVoteRefused { node: NodeId, has_leader: bool },
    /// The only candidate of this term has too few votes, and none of its requests can bring more.
    TooFewVotes { node: NodeId, term: Term },
    /// Several candidates ask for votes in the same term, and one can still win.
    Rivals { nodes: Vec<NodeId>, term: Term },
    /// Several candidates have shared the votes of the servers that they reached, and none has a majority.
    SplitVote { nodes: Vec<NodeId>, term: Term },
    /// So many servers have refused a candidate that the others are not a majority. `why` is the reason of so many, if
    /// they share one.
    Refused { node: NodeId, why: Option<NoVote> },
    /// The leader has not committed this command of its own term. Play's scripted client or
    /// the user may have sent it. It `is_repeat` if an earlier entry has the same request. The only voter
    /// `is_alone`.
    Copying { leader: NodeId, op: Op, is_alone: bool, is_scripted: bool, is_own: bool, is_repeat: bool },
    /// The leader checks that it still leads, before it answers the user's read (§8).
    Reading { leader: NodeId },
    /// The answer to the user's read is on its way.
    Answering(ReadAnswer),
    /// The leader has uncommitted entries of an earlier term, whose copies it does not count (§5.4.2).
    OldEntries { leader: NodeId },
    /// The leader's configuration is joint, with this many old and new voters.
    Joint { leader: NodeId, old: usize, new: usize },
    /// A server has restarted with its log under the present leader, and has not heard from it what is committed.
    Recovering { node: NodeId },
    /// A server that the leader reaches lacks committed entries.
    Behind { node: NodeId, leader: NodeId },
    /// A leader reaches no majority, and has no successor.
    LeaderCutOff { leader: NodeId },
    /// A leader of an earlier term reaches no majority, and another one does.
    OldLeader { old: NodeId, new: NodeId },
    /// Two servers lead in any other way, for example just after their links have healed. `old` has no later term.
    TwoLeaders { old: NodeId, new: NodeId, is_same_term: bool },
    /// A candidate has not heard that the leader has won its term or a later one.
    LateCandidate { node: NodeId, leader: NodeId },
    /// A follower has a later term than the leader.
    LaterTerm { node: NodeId, leader: NodeId },
    /// The leader lacks the last entry of a follower.
    Conflicting { node: NodeId, leader: NodeId },
    /// A follower's timer has run for longer than heartbeats would allow.
    HeartbeatOverdue { node: NodeId },
    /// Only the link from a follower to the leader is cut.
    AnswersLost { node: NodeId, leader: NodeId },
    /// A candidate in this term reaches no majority, and a leader does.
    CandidateCutOff { node: NodeId, term: Term },
    /// The same for a pre-candidate.
    PreCandidateCutOff { node: NodeId },
    /// The link from the leader to a follower is cut.
    FollowerCutOff { node: NodeId, leader: NodeId },
    /// The latest leader is paused, and no other one reaches a majority.
    LeaderPaused { leader: NodeId },
    /// The log and data of a real server are unknown.
    Untracked { node: NodeId },
    /// The user's request waits.
    Waiting(Wait),
    /// No server leads, and this write of Play's scripted client was never confirmed.
    ScriptedWriteUnconfirmed { op: Op },
    /// A server does not know that it was removed. If it `is_disruptive`, its elections depose the leaders.
    MissedRemoval { node: NodeId, is_disruptive: bool },
    /// No server is a leader, and none that reaches a majority asks for votes.
    NoLeader,
    /// No other state holds, but the leader has an uncommitted entry without a command.
    Uncommitted { leader: NodeId },
    /// No other state holds. The leader reaches a majority, although some voters do not run.
    Degraded { leader: NodeId, running: usize, voters: usize },
    /// No other state holds. The leader reaches a majority, and all voters run.
    Leading { leader: NodeId },
}

impl State {
    /// Whether both are the same state, perhaps with other counts.
    pub fn is_like(&self, other: &State) -> bool {
        match (self, other) {
            (State::Candidate { node, .. }, State::Candidate { node: other, .. })
            | (State::Refused { node, .. }, State::Refused { node: other, .. })
            | (State::CandidateCutOff { node, .. }, State::CandidateCutOff { node: other, .. }) => {
                node == other
            }
            (State::TooFewRunning { .. }, State::TooFewRunning { .. }) => true,
            _ => self == other,
        }
    }

    /// Whether both say the same, perhaps of other servers.
    pub(crate) fn is_of_same_kind(&self, other: &State) -> bool {
        discriminant(self) == discriminant(other)
    }

    /// Whether nothing can be committed until somebody fixes the cluster.
    pub fn is_deadlock(&self) -> bool {
        matches!(self, State::TooFewRunning { .. } | State::DisksLost { .. } | State::Disconnected)
    }

    /// Whether a server asks for votes or pre-votes.
    pub(crate) fn is_election(&self) -> bool {
        matches!(
            self,
            State::Candidate { .. }
                | State::PreCandidate { .. }
                | State::Rivals { .. }
                | State::SplitVote { .. }
                | State::Refused { .. }
                | State::LateCandidate { .. }
                | State::CandidateCutOff { .. }
                | State::PreCandidateCutOff { .. }
                | State::PreVoteRefused { .. }
                | State::TooFewVotes { .. }
        )
    }

    pub fn importance(&self) -> Importance {
        match self {
            State::Waiting(wait) => wait.importance(),
            State::NoLeader | State::Uncommitted { .. } | State::Degraded { .. } | State::Leading { .. } => {
                Importance::Background
            }
            State::LateCandidate { .. }
            | State::Conflicting { .. }
            | State::HeartbeatOverdue { .. }
            | State::AnswersLost { .. }
            | State::FollowerCutOff { .. }
            | State::Behind { .. }
            | State::Untracked { .. }
            | State::OldEntries { .. } => Importance::Delay,
            State::Copying { is_own: false, .. } => Importance::Routine,
            State::CandidateCutOff { .. }
            | State::PreCandidateCutOff { .. }
            | State::LaterTerm { .. }
            | State::MissedRemoval { is_disruptive: false, .. }
            | State::PreVoteRefused { .. } => Importance::Server,
            State::OldLeader { .. }
            | State::TwoLeaders { .. }
            | State::LeaderCutOff { .. }
            | State::LeaderPaused { .. }
            | State::MissedRemoval { is_disruptive: true, .. } => Importance::Leader,
            State::Copying { .. } | State::Reading { .. } | State::ScriptedWriteUnconfirmed { .. } => {
                Importance::Request
            }
            State::TooFewRunning { .. }
            | State::DisksLost { .. }
            | State::Disconnected
            | State::TooSlow(_)
            | State::Candidate { .. }
            | State::PreCandidate { .. }
            | State::TooFewVotes { .. }
            | State::Rivals { .. }
            | State::SplitVote { .. }
            | State::Refused { .. }
            | State::Answering(_)
            | State::Joint { .. }
            | State::Recovering { .. } => Importance::Change,
        }
    }
}

impl Analysis<'_> {
    /// Returns the states that will hold in a world a moment after the present one.
    pub(crate) fn states_in(self, world: &World) -> Vec<State> {
        Analysis { world, ..self }.states()
    }

    /// Returns the states that hold now, the most important first. There is at least one.
    pub fn states(self) -> Vec<State> {
        let mut states = self.unsorted_states();
        sort_by_key(&mut states, |state| Reverse(state.importance()));
        states
    }

    fn unsorted_states(self) -> Vec<State> {
        let world = self.world;
        if let Some(leader) = working_leader(world) {
            return with_leader(self, leader);
        }
        if let Some(obstacle) = deadlock(world).or_else(|| slow_network(world).map(State::TooSlow)) {
            return vec![obstacle];
        }
        // The visitor's own request matters more than that of the scripted client.
        let waiting = match request_wait(self, None) {
            Some(wait) => Some(State::Waiting(wait)),
            None => {
                self.undecided_scripted_write().map(|op| State::ScriptedWriteUnconfirmed { op: op.clone() })
            }
        };
        let removed = disruptive_server(world).map(|node| State::MissedRemoval { node, is_disruptive: true });
        let states = [election_state(self, None), hindered_leader(world), waiting, removed];
        let states: Vec<State> = states.into_iter().flatten().collect();
        if states.is_empty() { vec![State::NoLeader] } else { states }
    }
}

/// Returns the latest of the leaders that reach a majority.
pub(crate) fn working_leader(world: &World) -> Option<&Server> {
    let leaders = servers(world).filter(|node| node.role() == RoleName::Leader);
    leaders.filter(|node| reaches_majority(world, node.id())).max_by_key(|node| node.current_term())
}

/// Returns the states while this leader reaches a majority.
fn with_leader(analysis: Analysis, leader: &Server) -> Vec<State> {
    let world = analysis.world;
    let id = leader.id();
    if is_untracked(world, id) {
        return vec![State::Untracked { node: id }];
    }
    let configuration = leader.configuration();
    let mut states = Vec::new();
    states.extend(election_state(analysis, Some(leader)));
    states.extend(answer_in_flight(world).map(State::Answering));
    if leader.round_of_read().is_some() && is_reading_at(world, id) {
        states.push(State::Reading { leader: id });
    }
    if last_old_entry(leader).is_some() {
        states.push(State::OldEntries { leader: id });
    }
    // In a joint configuration, it matters more that each entry needs two majorities.
    if configuration.is_joint() {
        let old = configuration.outgoing().len();
        let new = configuration.voters().len();
        states.push(State::Joint { leader: id, old, new });
    } else if let Some((entry, KvCommand { op, client, .. })) = command_to_describe(leader) {
        states.push(State::Copying {
            leader: id,
            op,
            is_alone: configuration.voters() == [id],
            is_scripted: &*client.0 == SCRIPTED_CLIENT,
            is_own: is_you(&client),
            is_repeat: analysis.is_repeat(leader.log(), entry),
        });
    }
    states.extend(request_wait(analysis, Some(id)).map(State::Waiting));
    let others = servers(world).filter(|node| node.id() != id && world.runs(node.id()));
    states.extend(others.filter_map(|node| why_not_following(analysis, leader, node)));
    if states.is_empty() {
        states.push(calm_state(world, leader));
    }
    states
}

/// Returns what is left to say about a leader when no other state holds.
fn calm_state(world: &World, leader: &Server) -> State {
    let id = leader.id();
    let voters = leader.configuration().all_voters();
    let running = voters.iter().filter(|voter| world.runs(**voter)).count();
    if leader.commit_index() < leader.log().last().index {
        State::Uncommitted { leader: id }
    } else if running < voters.len() {
        State::Degraded { leader: id, running, voters: voters.len() }
    } else {
        State::Leading { leader: id }
    }
}

/// Returns the user's oldest uncommitted command, or else anybody's. Of the scripted client's it takes the latest, because
/// that client has given up the others. It skips the entries of earlier terms: counting their copies does not commit them
/// (§5.4.2).
fn command_to_describe(leader: &Server) -> Option<(&Entry, KvCommand)> {
    let uncommitted = leader.log().iter_from(leader.commit_index().next());
    let of_its_term = uncommitted.filter(|entry| entry.term == leader.current_term());
    let commands = of_its_term.filter_map(|entry| Some((entry, command(entry)?)));
    commands.min_by_key(|(entry, command)| {
        let is_scripted = &*command.client.0 == SCRIPTED_CLIENT;
        (!is_you(&command.client), is_scripted.then_some(Reverse(entry.index)))
    })
}

/// Returns why a running server does not follow the leader, or lags behind it. `None` if there is nothing to report.
fn why_not_following(analysis: Analysis, leader: &Server, server: &Server) -> Option<State> {
    let world = analysis.world;
    let node = server.id();
    let term = server.current_term();
    let is_cut_off = || !reaches_majority(world, node);
    let committed = leader.commit_index();
    let is_behind = server.commit_index() < committed && server.log().last().index < committed;
    if has_missed_removal(world, server) {
        return Some(State::MissedRemoval { node, is_disruptive: deposes_leaders(world, node) });
    }
    match server.role() {
        RoleName::Leader if term < leader.current_term() && is_cut_off() => {
            Some(State::OldLeader { old: node, new: leader.id() })
        }
        RoleName::Leader => {
            let (old, new) =
                if term > leader.current_term() { (leader.id(), node) } else { (node, leader.id()) };
            Some(State::TwoLeaders { old, new, is_same_term: term == leader.current_term() })
        }
        // `election_state` reports the candidates that can still replace the leader.
        RoleName::Candidate if is_cut_off() => Some(State::CandidateCutOff { node, term }),
        RoleName::Candidate if term <= leader.current_term() => {
            Some(State::LateCandidate { node, leader: leader.id() })
        }
        RoleName::PreCandidate if is_cut_off() => Some(State::PreCandidateCutOff { node }),
        // A server outside the cluster matters only if it has not heard of its removal, and will ask for votes.
        RoleName::Follower if !leader.configuration().members().contains(&node) => {
            let will_stand = server.configuration().is_voter(node) && world.record().is_none();
            (will_stand && is_heartbeat_overdue(world, server)).then_some(State::HeartbeatOverdue { node })
        }
        RoleName::Follower if !works(world, leader.id(), node) => {
            Some(State::FollowerCutOff { node, leader: leader.id() })
        }
        RoleName::Follower if term > leader.current_term() => {
            Some(State::LaterTerm { node, leader: leader.id() })
        }
        RoleName::Follower if !works(world, node, leader.id()) => {
            Some(State::AnswersLost { node, leader: leader.id() })
        }
        RoleName::Follower if is_untracked(world, node) => Some(State::Untracked { node }),
        RoleName::Follower if is_recovering(analysis, leader, server) => Some(State::Recovering { node }),
        RoleName::Follower if is_behind && reaches(world, leader.id(), node) => {
            Some(State::Behind { node, leader: leader.id() })
        }
        // A recording has no timers, and a follower's report may come before its leader's.
        RoleName::Follower if world.record().is_some() => None,
        RoleName::Follower if has_conflict(leader, server) => {
            Some(State::Conflicting { node, leader: leader.id() })
        }
        RoleName::Follower if is_heartbeat_overdue(world, server) => Some(State::HeartbeatOverdue { node }),
        _ => None,
    }
}

fn has_conflict(leader: &Server, follower: &Server) -> bool {
    let last = follower.log().last();
    last.index >= leader.log().first_index() && !leader.log().holds(last)
}

/// Whether a follower's timer has run for one and a half heartbeat intervals, or for most of the shortest timeout.
fn is_heartbeat_overdue(world: &World, follower: &Server) -> bool {
    let Some(machine) = world.machine(follower.id()) else { return false };
    let Some(timer) = follower.election_timer() else { return false };
    let config = &world.setup().config;
    let (shortest_timeout, _) = config.election_timeout;
    let silence = machine.to_local(world.now()) - timer.started_at;
    silence.0 > config.heartbeat.0 / 2 * 3 || silence.0 > shortest_timeout.0 / 4 * 3
}

/// The commit index is only in memory. After a restart, a server has entries but none of their data, until it hears it.
fn is_recovering(analysis: Analysis, leader: &Server, server: &Server) -> bool {
    let world = analysis.world;
    let known = server.commit_index();
    known == server.log().snapshot_id().index
        && known < server.log().last().index.min(leader.commit_index())
        && world.machine(server.id()).is_some_and(|machine| machine.boots() > 1 && machine.wipes() == 0)
        && reaches(world, leader.id(), server.id())
        && has_just_restarted_with_log(analysis, server.id())
}

/// Whether the server found entries on its disk, and neither a snapshot nor an election has come since. A new snapshot
/// also ends at the commit index, but the server has its data. After an election, the restart is old news.
fn has_just_restarted_with_log(analysis: Analysis, server: NodeId) -> bool {
    for event in analysis.past.important.major_events().rev() {
        let is_own = event.node == Some(server);
        match event.kind {
            EventKind::Restart { last, .. } if is_own => return last.index.0 > 0,
            EventKind::Snapshot { .. } if is_own => return false,
            EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, .. }) => return false,
            _ => {}
        }
    }
    false
}

/// Returns the state of the latest leader, while no leader reaches a majority.
fn hindered_leader(world: &World) -> Option<State> {
    let leader = world.leader()?;
    Some(if world.runs(leader) { State::LeaderCutOff { leader } } else { State::LeaderPaused { leader } })
}

/// Whether a server is paused, and would reach a majority if it resumed.
pub(crate) fn is_only_paused(world: &World, id: NodeId) -> bool {
    let Some(server) = world.machine(id).and_then(Machine::node) else { return false };
    let would_answer = |voter| voter == id || reaches(world, id, voter);
    !world.runs(id) && server.quorum_configuration().decides(0, would_answer)
}

/// Returns why no server can become the leader of a majority.
fn deadlock(world: &World) -> Option<State> {
    let is_connected = world.machines().iter().any(|machine| reaches_majority(world, machine.id()));
    // With broken links, or during a change of members, the only servers that reach a majority may have old logs.
    let may_be_old = has_broken_link(world) || joint_configuration(world).is_some();
    if (is_connected && !may_be_old) || can_elect(world) {
        return None;
    }

    // Find the set of voters that lacks a majority, according to the server with the newest log.
    let all: Vec<NodeId> = world.machines().iter().map(Machine::id).collect();
    let can_vote = |voter| voting_node(world, voter).is_some();
    let newest = servers(world).max_by_key(|node| node.log().last());
    // A new server that waits to be added knows no voters.
    let configuration = newest.map(Server::configuration).filter(|known| !known.voters().is_empty());
    let voters = configuration.map_or(&all[..], |configuration| configuration.undecided(can_vote));
    let of = match configuration.filter(|configuration| configuration.is_joint()) {
        Some(joint) if joint.outgoing() == voters => Voters::Old,
        Some(_) => Voters::New,
        None => Voters::All,
    };
    let running = voters.iter().filter(|voter| can_vote(**voter)).count();
    if voters.is_empty() || running >= majority_of(voters.len()) {
        // Enough voters run, so only the links can be the cause.
        return (!is_connected || has_broken_link(world)).then_some(State::Disconnected);
    }

    // Too few can vote. Restarting or resuming servers fixes that only if enough of them still have their disks.
    let machines = || voters.iter().filter_map(|voter| world.machine(*voter));
    let lost = machines().filter(|machine| has_lost_disk(world, machine)).count();
    let can_return = machines().any(|machine| !can_vote(machine.id()) && !has_lost_disk(world, machine));
    if can_return && !lost_too_many_disks(world) {
        Some(State::TooFewRunning { running, voters: voters.len(), of, has_lost_disks: lost > 0 })
    } else {
        Some(State::DisksLost { lost, voters: voters.len(), of })
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use mini_raft_sim::cluster::command::NetworkChange;
    use mini_raft_sim::cluster::{Command, Initial, Setup};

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
        assert_matches!(deadlock(run.world()), Some(State::Disconnected));
    }
}
