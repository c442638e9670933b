//! What to expect while there is no leader.

use mini_raft_course::what_if::ballot::Ballot;
use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::{Status, World};
use mini_raft_sim::servers::has_lost_disk;

use super::Analysis;
use super::election::{SlowNetwork, best_ballot, candidates, lost_too_many_disks, slow_network};
use super::links::{has_cuts, has_total_loss};
use super::votes::Votes;

/// The prospect of a cluster without a leader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outlook {
    /// A server could win, but the votes usually take longer than its timer.
    TooSlow(SlowNetwork),
    /// A server could win, and none that runs asks for votes yet.
    Waiting {
        /// The server whose timer runs out first, of those that may ask. The timers of real servers are unknown.
        first: Option<NodeId>,
    },
    /// These servers ask for votes.
    Election(Vec<Votes>),
    /// No server can win until somebody fixes the cluster.
    Stuck(Stuck),
}

/// What prevents all elections.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stuck {
    /// The ballot with the most votes. `None` if no server may stand for election.
    pub best: Option<Ballot>,
    /// The servers that are down, and have their disks.
    pub down: Vec<NodeId>,
    /// The servers that are paused, and have their disks.
    pub paused: Vec<NodeId>,
    /// The servers that have no vote, since they lost their disks.
    pub lost_disks: Vec<NodeId>,
    /// Whether a link is cut.
    pub has_cuts: bool,
    /// Whether a link loses every message.
    pub has_total_loss: bool,
    /// Whether so many disks are lost that nothing helps.
    pub is_final: bool,
}

impl Analysis<'_> {
    /// Returns the prospect of a cluster that has no leader.
    pub fn outlook(self) -> Outlook {
        let world = self.world;
        let best = best_ballot(world);
        let can_elect = best.as_ref().is_some_and(|ballot| ballot.could_win);
        if !can_elect {
            return Outlook::Stuck(stuck(world, best));
        }
        let asking: Vec<Votes> = candidates(world).map(|node| self.votes(node)).collect();
        match slow_network(world) {
            Some(slow) => Outlook::TooSlow(slow),
            None if asking.is_empty() => Outlook::Waiting { first: first_to_time_out(world) },
            None => Outlook::Election(asking),
        }
    }
}

/// Collects the faults that keep the cluster from electing a leader. `best` is the ballot with the most votes.
fn stuck(world: &World, best: Option<Ballot>) -> Stuck {
    let mut down = Vec::new();
    let mut paused = Vec::new();
    let mut lost_disks = Vec::new();
    for machine in world.machines() {
        if has_lost_disk(world, machine) {
            lost_disks.push(machine.id());
        } else if machine.status() == Status::Crashed {
            down.push(machine.id());
        } else if machine.status() == Status::Paused {
            paused.push(machine.id());
        }
    }
    Stuck {
        best,
        down,
        paused,
        lost_disks,
        has_cuts: has_cuts(world),
        has_total_loss: has_total_loss(world),
        is_final: lost_too_many_disks(world),
    }
}

fn first_to_time_out(world: &World) -> Option<NodeId> {
    let running = world.machines().iter().filter(|machine| machine.status() == Status::Running);
    let deadlines = running.filter_map(|machine| {
        let timer = machine.node().filter(|node| node.may_campaign())?.election_timer()?;
        Some((machine.to_world(timer.deadline), machine.id()))
    });
    deadlines.min().map(|(_, id)| id)
}
