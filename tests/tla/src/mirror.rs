//! The part of a server's state that the translation needs to find the next step of the specification.

use std::collections::VecDeque;

use mini_raft_protocol::{NodeId, Write, WriteId};

use super::recording::Kept;

/// The state of one server.
#[derive(Default)]
pub(super) struct Mirror {
    pub(super) role: Role,
    /// The state in memory that will be written to disk.
    pub(super) memory: End,
    disk: End,
    /// The writes of the specification that wait for the disk, the oldest first. Each step of the specification that
    /// changes persistent state has one. The id names the core's write that contains it, once it is known.
    waiting: VecDeque<(End, Option<WriteId>)>,
    /// The core's writes that are not durable yet, each with the state of the disk after it.
    writes: Vec<(WriteId, End)>,
}

/// The roles of the specification.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

/// A summary of the persistent state, just enough to distinguish one write from another. Of the log, it has only the
/// last index.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(super) struct End {
    pub(super) term: u64,
    pub(super) vote: Option<NodeId>,
    pub(super) base: u64,
    pub(super) last: u64,
}

impl From<Kept> for End {
    fn from(kept: Kept) -> End {
        End { term: kept.term, vote: kept.vote, base: kept.base, last: kept.last.index.0 }
    }
}

impl End {
    fn after(self, write: &Write) -> End {
        let mut end = self;
        if let Some(hard_state) = write.hard_state {
            (end.term, end.vote) = (hard_state.current_term.0, hard_state.voted_for);
        }
        if let Some(snapshot) = &write.snapshot {
            end.base = snapshot.last_included.index.0;
            end.last = end.last.max(end.base);
        }
        if let Some(from) = write.truncate_from {
            end.last = from.0 - 1;
        }
        if let Some(last) = write.entries.last() {
            end.last = last.index.0;
        }
        end
    }
}

impl Mirror {
    /// Records that a step of the specification changed the state in memory. `entries` says whether the step changed
    /// entries. Mirrors `Save` in the specification.
    pub(super) fn save(&mut self, end: End, entries: bool) {
        if entries || end != self.memory || !self.waiting.is_empty() {
            self.waiting.push_back((end, None));
        }
        self.memory = end;
    }

    /// Handles the core's writes that have become durable: those that are in `before`, but not in `after`. Returns how
    /// many writes of the specification they complete.
    pub(super) fn complete(&mut self, before: &[WriteId], after: &[Write]) -> usize {
        let done = |id: &WriteId| !after.iter().any(|write| write.id == *id);
        let Some(last) = before.iter().copied().filter(done).max() else { return 0 };
        if let Some((_, end)) = self.writes.iter().rev().find(|(id, _)| *id <= last) {
            self.disk = *end;
        }
        self.writes.retain(|(id, _)| *id > last);
        let count = self.waiting.iter().take_while(|(_, id)| id.is_some_and(|id| id <= last)).count();
        self.waiting.drain(..count);
        count
    }

    /// Assigns the new writes of the specification to the core's writes after a moment of the run. One write of the
    /// core can contain several writes of the specification.
    pub(super) fn assign(&mut self, before: &[WriteId], after: &[Write]) {
        let new: Vec<&Write> = after.iter().filter(|write| !before.contains(&write.id)).collect();
        for (position, write) in new.iter().enumerate() {
            let end = self.writes.last().map_or(self.disk, |(_, end)| *end).after(write);
            self.writes.push((write.id, end));
            let is_last = position + 1 == new.len();
            let upto = if is_last {
                self.waiting.len()
            } else {
                self.waiting.iter().rposition(|(at, id)| id.is_none() && *at == end).map_or(0, |at| at + 1)
            };
            self.waiting.range_mut(..upto).for_each(|(_, of)| *of = of.or(Some(write.id)));
        }
        let last = self.writes.last().map(|(id, _)| *id);
        self.waiting.iter_mut().for_each(|(_, of)| *of = of.or(last));
    }

    /// Handles a restart with this state on disk. Returns how many waiting writes of the specification had become
    /// durable.
    pub(super) fn restart(&mut self, found: End) -> usize {
        let survived = if found == self.disk {
            0
        } else {
            let ends = self.writes.iter().find(|(_, end)| *end == found).map(|(id, _)| *id);
            self.waiting.iter().take_while(|(_, id)| *id <= ends && id.is_some()).count()
        };
        *self = Mirror { memory: found, disk: found, ..Mirror::default() };
        survived
    }
}
