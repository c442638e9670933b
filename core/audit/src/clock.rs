//! Notices that the clock of a log starts again, as it does when a second test writes to the same file.
//!
//! A time that goes back does not show this by itself: threads write a little out of order, and servers may have
//! different clocks. So the time of one server must fall at least halfway back to the start, and the next line must
//! not catch up. Neither a late part of an earlier exchange counts, nor one restarted process with a new clock.

use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(crate) struct Clock {
    earliest_us: Option<u64>,
    latest_us: u64,
    /// The latest time of each server and client.
    latest_us_by_node: BTreeMap<usize, u64>,
    /// The servers that have crashed or restarted since the line with `latest_us`.
    crashed: BTreeSet<usize>,
    /// The line since which all times are before `latest_us`.
    behind_since: Option<u64>,
    /// The first of those lines in which a node's own time fell far back.
    fell_at: Option<u64>,
}

impl Clock {
    /// Notes the time of a line that happens at `node`. Until the run `is_under_way`, all times are near its start.
    pub(crate) fn observe(&mut self, line: u64, t_us: u64, node: usize, is_under_way: bool) {
        if t_us >= self.latest_us {
            // The run has outlived these processes, so a new clock of theirs is not a new run.
            for crashed in std::mem::take(&mut self.crashed) {
                self.latest_us_by_node.remove(&crashed);
            }
        }
        let earliest_us = self.earliest_us.map_or(t_us, |earliest| earliest.min(t_us));
        self.earliest_us = Some(earliest_us);
        let own_us = self.latest_us_by_node.entry(node).or_default();
        let has_fallen = t_us < *own_us && t_us <= earliest_us.midpoint(*own_us);
        *own_us = t_us.max(*own_us);
        if t_us >= self.latest_us {
            self.latest_us = t_us;
            self.behind_since = None;
            self.fell_at = None;
            return;
        }
        self.behind_since.get_or_insert(line);
        if has_fallen && is_under_way {
            self.fell_at.get_or_insert(line);
        }
    }

    pub(crate) fn crashed(&mut self, node: usize) {
        self.crashed.insert(node);
    }

    /// Returns whether an event has an old time, but delivers or answers a message from before the time went back.
    pub(crate) fn is_straggler(&self, t_us: u64, message_line: u64) -> bool {
        t_us < self.latest_us && self.behind_since.is_none_or(|since| message_line < since)
    }

    /// Returns the line at which the clock started again, if a line before `line` has shown that.
    pub(crate) fn restart_before(&self, line: u64) -> Option<u64> {
        if self.fell_at? < line { self.behind_since } else { None }
    }
}
