//! Finds out whether a leader can be elected, and what prevents it.

use std::cmp::Reverse;

use mini_raft_course::what_if::ballot::{Ballot, Eligibility, ballot};
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Node, NodeId, RoleName, Switchable};
use mini_raft_sim::cluster::{Machine, Status, World};
use mini_raft_sim::safe_entries::is_elected;
use mini_raft_sim::servers::{configuration_of, has_lost_disk, reaches, voting_node};

/// Returns the ballot of the node that is most likely to be elected. `None` if no node can stand for election.
pub fn best_ballot(world: &World) -> Option<Ballot> {
    let ballots = world.machines().iter().map(|machine| ballot(world, machine));
    let stand = ballots.filter(|ballot| matches!(ballot.standing, Eligibility::Stands | Eligibility::Leads));
    stand.max_by_key(|ballot| (ballot.could_win, ballot.granted().len()))
}

/// Whether some node can win an election, as long as nothing changes.
pub fn can_elect(world: &World) -> bool {
    best_ballot(world).is_some_and(|ballot| ballot.could_win)
}

/// The times of an election in a network that is too slow for the timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlowNetwork {
    /// The mean time until a candidate has the answers of a majority.
    pub round_trip: Micros,
    /// The candidate's mean election timeout, which is shorter.
    pub timeout: Micros,
}

/// Returns the times of the best-placed node, if even its timer usually runs out before the votes arrive. The latencies
/// and the timers of real nodes are unknown, so a recording is never too slow.
pub fn slow_network(world: &World) -> Option<SlowNetwork> {
    if world.record().is_some() {
        return None;
    }
    let times = world.machines().iter().filter_map(|machine| election_times(world, machine));
    let best = times.max_by_key(|times| times.timeout.0 as i64 - times.round_trip.0 as i64)?;
    (best.timeout < best.round_trip).then_some(best)
}

/// Returns the times that this server would have as a candidate. `None` if it cannot vote, or reaches no majority.
fn election_times(world: &World, machine: &Machine) -> Option<SlowNetwork> {
    const NEVER: u64 = u64::MAX;
    let node = voting_node(world, machine.id())?;
    // `reached` finds the highest value that a majority has. Reversed, that is the shortest time in which one answers.
    let Reverse(round_trip) = node.quorum_configuration().reached(
        0,
        |voter| Reverse(mean_round_trip(world, node.id(), voter).unwrap_or(NEVER)),
        Reverse(NEVER),
    );
    if round_trip == NEVER {
        return None;
    }
    let timeout = mean(world.setup().config.election_timeout) as f64 / machine.clock_rate();
    Some(SlowNetwork { round_trip: Micros(round_trip), timeout: Micros(timeout as u64) })
}

/// In microseconds. `None` if the candidate does not reach the voter.
fn mean_round_trip(world: &World, candidate: NodeId, voter: NodeId) -> Option<u64> {
    if voter == candidate {
        return Some(0);
    }
    if !reaches(world, candidate, voter) {
        return None;
    }
    let one_way = |from, to| world.network().link(from, to).map_or(0, |link| mean(link.latency));
    Some(one_way(candidate, voter) + one_way(voter, candidate))
}

fn mean((least, most): (Micros, Micros)) -> u64 {
    (least.0 + most.0) / 2
}

/// Returns the running candidates and pre-candidates.
pub fn candidates(world: &World) -> impl Iterator<Item = &Node<Switchable>> {
    let running = world.machines().iter().filter(|machine| machine.status() == Status::Running);
    let nodes = running.filter_map(Machine::node);
    nodes.filter(|node| matches!(node.role(), RoleName::Candidate | RoleName::PreCandidate))
}

/// Whether so many disks are lost that no node can ever get a majority again.
pub fn lost_too_many_disks(world: &World) -> bool {
    let has_disk = |id| world.machine(id).is_some_and(|machine| !has_lost_disk(world, machine));
    let mut with_disks = world.machines().iter().filter(|machine| has_disk(machine.id()));
    !with_disks.any(|machine| is_elected(world.setup(), &configuration_of(world, machine), &has_disk))
}
