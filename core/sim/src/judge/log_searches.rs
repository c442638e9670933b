//! Where the logs have the entries that a check asks about.
//!
//! A judge looks at the world after every step. To search all logs each time would make a run take quadratic time, so
//! a search continues where it has stopped, and goes back only when a log loses entries.

use mini_raft_protocol::{Entry, Index, Log, NodeId, Payload};

use crate::cluster::{Event, EventKind, World};
use crate::scenario::{Check, EntryIs};
use crate::servers::{has_vote_with, log_of};

/// The searches of one judge. They belong to no part of its check, because `while` restarts its parts at any time.
#[derive(Clone, Debug, Default)]
pub(super) struct LogSearches(Vec<Search>);

#[derive(Clone, Debug)]
struct Search {
    /// The entries to find. `None` stands for those that change the members.
    wanted: Option<EntryIs>,
    /// By node.
    logs: Vec<Searched>,
    #[cfg(test)]
    entries_read: u64,
}

/// The result of a search in one log so far.
#[derive(Clone, Debug, Default)]
struct Searched {
    /// The first entry that has not been read.
    next: Index,
    /// In ascending order.
    found: Vec<Index>,
}

impl LogSearches {
    /// Creates the searches that a check needs. They have read nothing yet.
    pub(super) fn of(check: &Check) -> LogSearches {
        let mut searches = LogSearches::default();
        searches.add(check);
        searches
    }

    fn add(&mut self, check: &Check) {
        let wanted = match check {
            Check::Entry(entry) => Some(entry),
            Check::Voter(_) => None,
            _ => {
                for part in check.parts() {
                    self.add(part);
                }
                return;
            }
        };
        if self.results(wanted).is_none() {
            self.0.push(Search {
                wanted: wanted.cloned(),
                logs: Vec::new(),
                #[cfg(test)]
                entries_read: 0,
            });
        }
    }

    /// Brings the searches up to date. `events` must be all events since the last call.
    pub(super) fn update(&mut self, world: &World, events: &[Event]) {
        for search in &mut self.0 {
            search.logs.resize(world.machines().len(), Searched::default());
            for event in events {
                if let Some(searched) = event.node.and_then(|node| search.logs.get_mut(node.0 as usize)) {
                    searched.forget_lost_entries(&event.kind);
                }
            }
            for (position, machine) in world.machines().iter().enumerate() {
                search.read_on(position, log_of(machine));
            }
        }
    }

    /// Whether [`Check::Entry`] is true.
    pub(super) fn has_entry(&self, wanted: &EntryIs) -> bool {
        let logs = self.results(Some(wanted)).unwrap_or_default();
        logs.iter().filter(|log| log.found.len() as u64 >= wanted.times).count() as u64 == wanted.on
    }

    /// Whether [`Check::Voter`] is true.
    pub(super) fn has_vote(&self, world: &World, id: NodeId) -> bool {
        has_vote_with(world, id, &|machine, last| {
            let changes = &self.results(None)?.get(machine.id().0 as usize)?.found;
            changes.iter().rfind(|index| **index <= last).copied()
        })
    }

    fn results(&self, wanted: Option<&EntryIs>) -> Option<&[Searched]> {
        self.0.iter().find(|search| search.wanted.as_ref() == wanted).map(|search| &search.logs[..])
    }

    #[cfg(test)]
    pub(super) fn entries_read(&self) -> u64 {
        self.0.iter().map(|search| search.entries_read).sum()
    }
}

impl Search {
    /// Reads the new entries in the log of the node at this position, until it has found enough.
    fn read_on(&mut self, position: usize, log: &Log) {
        let searched = &mut self.logs[position];
        let enough = self.wanted.as_ref().map_or(u64::MAX, |wanted| wanted.times);
        for entry in log.iter_from(searched.next) {
            if searched.found.len() as u64 >= enough {
                return;
            }
            #[cfg(test)]
            {
                self.entries_read += 1;
            }
            if self.wanted.as_ref().map_or_else(|| changes_members(entry), |wanted| wanted.matches(entry)) {
                searched.found.push(entry.index);
            }
            searched.next = entry.index.next();
        }
    }
}

impl Searched {
    /// Forgets the entries that an event of the log's node may have removed or replaced.
    fn forget_lost_entries(&mut self, event: &EventKind) {
        let from = match event {
            EventKind::Truncate { from } => *from,
            EventKind::Snapshot { .. }
            | EventKind::Crash { .. }
            | EventKind::Restart { .. }
            | EventKind::Wipe => Index::ZERO,
            _ => return,
        };
        self.next = self.next.min(from);
        self.found.truncate(self.found.partition_point(|index| *index < from));
    }
}

fn changes_members(entry: &Entry) -> bool {
    matches!(entry.payload, Payload::Configuration(_))
}
