//! Why a committed entry survives an election: the servers that have it and those that can vote are two majorities, so
//! some server is in both (§5.4).

use mini_raft_protocol::{EntryId, Log, NodeId};
use mini_raft_sim::cluster::{Status, World};
use mini_raft_sim::servers::{configuration_of, has_lost_disk, log_of};

use super::tally::majority_of;

/// Two groups of voters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Majorities {
    /// The last committed entry.
    pub(crate) entry: EntryId,
    /// The number of all voters.
    pub(crate) voters: usize,
    /// Those that have the entry, even if they are down.
    pub(crate) holders: Vec<NodeId>,
    /// Those that run, and may vote.
    pub(crate) electors: Vec<NodeId>,
    /// Those that run, but may not vote, because they have lost their disks.
    pub(crate) forgetful: Vec<NodeId>,
}

/// Returns the two groups. `None` before the first commit, and while there are two sets of voters.
pub(crate) fn majorities(world: &World) -> Option<Majorities> {
    let entry = world.committed();
    let newest = world.machines().iter().max_by_key(|machine| log_of(machine).last())?;
    let configuration = configuration_of(world, newest);
    if entry == EntryId::ZERO || configuration.is_joint() {
        return None;
    }
    let mut groups = Majorities { entry, voters: configuration.voters().len(), ..Majorities::default() };
    for machine in world.machines().iter().filter(|machine| configuration.is_voter(machine.id())) {
        if has_committed_entry(log_of(machine), entry) {
            groups.holders.push(machine.id());
        }
        if machine.status() != Status::Running {
            continue;
        }
        if has_lost_disk(world, machine) {
            groups.forgetful.push(machine.id());
        } else {
            groups.electors.push(machine.id());
        }
    }
    Some(groups)
}

fn has_committed_entry(log: &Log, entry: EntryId) -> bool {
    log.holds(entry) || log.snapshot_id().index > entry.index
}

impl Majorities {
    pub(crate) fn in_both(&self) -> Vec<NodeId> {
        self.holders.iter().copied().filter(|holder| self.electors.contains(holder)).collect()
    }

    /// Whether the groups are too large to have no server in common.
    pub(crate) fn must_meet(&self) -> bool {
        self.holders.len() + self.electors.len() > self.voters
    }

    /// Whether the running servers without the entry would be a majority, if those that lost their disks could vote.
    pub(crate) fn is_endangered_by_lost_disk(&self) -> bool {
        let running = self.electors.iter().chain(&self.forgetful);
        let without_entry = running.filter(|server| !self.holders.contains(server)).count();
        !self.forgetful.is_empty() && without_entry >= majority_of(self.voters)
    }
}
