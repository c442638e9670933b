//! Counts the writes of all clients of a real cluster. The page sees only its own requests, but every committed entry.

use std::collections::VecDeque;

use mini_raft_protocol::time::Micros;
use serde_json::Value;

/// The writes that the cluster has committed while the page watched it.
#[derive(Default)]
pub(super) struct CommittedWrites {
    /// When each was first applied, in order.
    moments: VecDeque<Micros>,
    /// The highest index that any node has applied. Other nodes apply the same entries, and so does a restarted one.
    applied_index: u64,
}

impl CommittedWrites {
    /// Processes a line of the cluster's event stream.
    pub(super) fn observe(&mut self, line: &str, at: Micros) {
        // Most lines are messages, which need not be parsed a second time.
        if !super::is_event(line, "apply") && !super::is_event(line, "view") {
            return;
        }
        let Ok(event) = serde_json::from_str::<Value>(line) else { return };
        let Some(index) = event["index"].as_u64().or(event["last_applied"].as_u64()) else { return };
        if index <= self.applied_index {
            return;
        }
        self.applied_index = index;
        // A no-op, or a change of the members, has no command.
        if event["command"].is_object() {
            self.moments.push_back(at);
        }
        if self.moments.len() as u64 > super::EVENTS_MAX {
            self.moments.pop_front();
        }
    }

    /// The number of writes after `from`, up to and including `to`.
    pub(super) fn between(&self, from: Micros, to: Micros) -> u64 {
        let before = self.moments.partition_point(|at| *at <= from);
        let until_end = self.moments.partition_point(|at| *at <= to);
        until_end.saturating_sub(before) as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_new_entry_with_a_command_counts_once() {
        let mut writes = CommittedWrites::default();
        writes.observe(r#"{"ev":"view","last_applied":4}"#, Micros(1));
        for (index, command) in [(4, "{}"), (5, "{}"), (5, "{}"), (6, "null"), (7, "{}")] {
            writes
                .observe(&format!(r#"{{"ev":"apply","index":{index},"command":{command}}}"#), Micros(index));
        }
        assert_eq!(writes.between(Micros::ZERO, Micros(7)), 2);
        assert_eq!(writes.between(Micros(5), Micros(6)), 0);
    }
}
