//! Which entries in the servers' logs are committed.

use mini_raft_protocol::{Configuration, EntryId, Index, Log, NodeId, Payload};

use super::{has_lost_disk, log_of, running};
use crate::cluster::{Machine, World};

/// Returns the index of the last configuration in a machine's log, up to an index.
type FindChange<'a> = &'a dyn Fn(&Machine, Index) -> Option<Index>;

/// Returns whether this entry is committed. Some node must know of the commit, or have known of it before it crashed.
pub fn is_committed(world: &World, id: EntryId) -> bool {
    if world.committed_term_at(id.index) == Some(id.term) {
        return true;
    }
    // The other tests are needed only in a recording with gaps, and after two entries were committed at one index.
    if running(world).any(|node| node.commit_index() >= id.index && node.log().holds(id)) {
        return true;
    }
    let last = world.committed();
    world.machines().iter().map(log_of).any(|log| {
        // One leader made all entries of a term, so a snapshot that ends in this term covers the earlier ones too.
        let is_compacted = log.snapshot_id().term == id.term && log.snapshot_id().index >= id.index;
        let precedes_last_committed = last.index >= id.index && log.holds(last) && log.holds(id);
        is_compacted || precedes_last_committed
    })
}

/// Returns whether no log can have both this entry and all committed ones.
pub fn is_overruled(world: &World, id: EntryId) -> bool {
    match world.committed_term_at(id.index) {
        Some(term) => term != id.term,
        // Terms never decrease along a log, so the entry cannot follow a committed one of a later term.
        None => world.committed().index < id.index && world.committed().term > id.term,
    }
}

/// Returns the last committed entry of this log. Some node must know of the commit, or have known of it before it
/// crashed.
pub fn committed_up_to(world: &World, log: &Log) -> Index {
    let known = world.committed().index;
    let first = log.snapshot_id().index.0;
    let last = log.last().index.min(known).0;
    // Only the last entries can be uncommitted, from a leader that had no quorum. So the search is short.
    for index in (first..=last).rev().map(Index) {
        if let Some(term) = log.term_at(index)
            && is_committed(world, EntryId { term, index })
        {
            return index;
        }
    }
    Index::ZERO
}

/// Returns the last committed configuration that a log still has.
pub fn committed_configuration(world: &World) -> Configuration {
    committed_configuration_with(world, &last_change)
}

/// Returns whether a server is a voter that has its disk. A change of the members counts once all of it is committed.
pub fn has_vote(world: &World, id: NodeId) -> bool {
    has_vote_with(world, id, &last_change)
}

/// Like [`has_vote`], for a caller that knows where the logs have their configurations.
pub(crate) fn has_vote_with(world: &World, id: NodeId, find_change: FindChange<'_>) -> bool {
    let configuration = committed_configuration_with(world, find_change);
    let voters = if configuration.is_joint() { configuration.outgoing() } else { configuration.voters() };
    voters.contains(&id) && world.machine(id).is_some_and(|machine| !has_lost_disk(world, machine))
}

fn committed_configuration_with(world: &World, find_change: FindChange<'_>) -> Configuration {
    let found = most_committed(world).and_then(|(last, machine)| {
        let log = log_of(machine);
        match find_change(machine, last).and_then(|index| log.get(index)).map(|entry| &entry.payload) {
            Some(Payload::Configuration(configuration)) => Some(&**configuration),
            _ => log.snapshot().map(|snapshot| &*snapshot.configuration),
        }
    });
    found.cloned().unwrap_or_else(|| Configuration::of_size(world.setup().nodes))
}

/// Returns the highest index up to which a log is committed, and the machine with that log.
fn most_committed(world: &World) -> Option<(Index, &Machine)> {
    let machines = world.machines();
    // Usually a log has the newest committed entry. That saves a walk through the uncommitted entries of the others,
    // of which a leader that is cut off collects more and more.
    let index = world.committed().index;
    let has_newest = |machine: &&Machine| {
        log_of(machine).term_at(index).is_some_and(|term| is_committed(world, EntryId { term, index }))
    };
    if let Some(machine) = machines.iter().rfind(has_newest) {
        return Some((index, machine));
    }
    machines
        .iter()
        .map(|machine| (committed_up_to(world, log_of(machine)), machine))
        .max_by_key(|(last, _)| *last)
}

fn last_change(machine: &Machine, last: Index) -> Option<Index> {
    let log = log_of(machine);
    let entries = log.iter_from(log.first_index()).take_while(|entry| entry.index <= last);
    entries.filter(|entry| matches!(entry.payload, Payload::Configuration(_))).last().map(|entry| entry.index)
}
