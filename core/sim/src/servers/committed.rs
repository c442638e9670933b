//! Which entries in the servers' logs are committed.

use mini_raft_protocol::{EntryId, Index, Log};

use super::{log_of, running};
use crate::cluster::World;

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
