//! Finds out whether a leader can be elected, and what prevents it.

use mini_raft_core::raft::{Node, RoleName, Rule, Switchable, Term};
use mini_raft_core::sim::{Machine, Status, World};
use mini_raft_course::what_if::ballot::{Ballot, Eligibility, ballot};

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

/// Returns the running candidates and pre-candidates.
pub fn candidates(world: &World) -> impl Iterator<Item = &Node<Switchable>> {
    let running = world.machines().iter().filter(|machine| machine.status() == Status::Running);
    let nodes = running.filter_map(Machine::node);
    nodes.filter(|node| matches!(node.role(), RoleName::Candidate | RoleName::PreCandidate))
}

/// Returns whether this machine has lost its disk, and has had no vote since. A machine that is down notices the loss
/// when it starts.
pub fn has_lost_disk(world: &World, machine: &Machine) -> bool {
    let Some(node) = machine.node() else {
        let disk = machine.disk();
        let is_empty = disk.hard_state().current_term == Term::ZERO && disk.log().last().index.0 == 0;
        let has_lost = disk.hard_state().forgetful.is_some() || (is_empty && machine.wipes() > 0);
        return has_lost && !world.setup().without.contains(&Rule::ForgetfulNotCounted);
    };
    node.forgets().is_some()
}
