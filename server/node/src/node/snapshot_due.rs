//! Decides when a snapshot is due (§7): after a number of entries or bytes.
//!
//! The limit in bytes is 64 MiB of writes, or more if the last snapshot was larger. A leader waits longer while a
//! follower needs the log.

use mini_raft_protocol::NodeId;

/// Minimum bytes of commands for which the log is compacted because of its size. With large values, the log may grow by
/// this much in memory and on disk.
const BYTES_MIN: u64 = 64 << 20;
/// Additional entries or bytes for which the log is kept while a follower needs it. Without the log the follower would
/// need a snapshot, and then the next one if clients write faster than the snapshot is sent.
const ENTRIES_NEEDED_MAX: u64 = 1_000_000;
const BYTES_NEEDED_MAX: u64 = 512 << 20;

/// Counts what was applied since the last snapshot.
#[derive(Debug)]
pub(super) struct SnapshotDue {
    entries_max: u64,
    /// Bytes of the commands that were applied since the last snapshot was begun.
    bytes: u64,
    /// Size of the last snapshot. The next one is worth its cost only after as many bytes of commands.
    snapshot_bytes: u64,
    /// After a failed snapshot: the number of entries from which the next attempt is due.
    put_off_to: Option<u64>,
}

impl SnapshotDue {
    /// A snapshot is due after `every` entries, or up to 50 % more, depending on the node's number, so that the nodes
    /// do not all take their snapshots at the same entry. `snapshot_bytes` is the size of the snapshot that the node
    /// starts with.
    pub(super) fn new(node: NodeId, every: u64, snapshot_bytes: u64) -> SnapshotDue {
        let more = every / 16 * u64::from(node.0 % 8);
        SnapshotDue { entries_max: every.saturating_add(more), bytes: 0, snapshot_bytes, put_off_to: None }
    }

    /// Counts an applied entry, whose command has this many bytes.
    pub(super) fn applied(&mut self, bytes: u64) {
        self.bytes += bytes;
    }

    /// Starts to count anew: a snapshot of everything applied was begun, or has come from the leader.
    pub(super) fn begun(&mut self) {
        self.bytes = 0;
    }

    /// Notes the size of a finished snapshot.
    pub(super) fn taken(&mut self, bytes: u64) {
        self.snapshot_bytes = bytes;
        self.put_off_to = None;
    }

    /// Postpones the next attempt after a failed snapshot. `entries` were applied since the last successful one.
    pub(super) fn postpone(&mut self, entries: u64) {
        let a_while = self.entries_max / 16 + 1;
        self.put_off_to = Some(entries.saturating_add(a_while).max(self.entries_max));
    }

    /// Whether the log should be compacted, when `entries` were applied since its last snapshot.
    pub(super) fn is_due(&self, entries: u64, log_is_needed: bool) -> bool {
        let (entries_more, bytes_more) =
            if log_is_needed { (ENTRIES_NEEDED_MAX, BYTES_NEEDED_MAX) } else { (0, 0) };
        entries >= self.put_off_to.unwrap_or(self.entries_max).saturating_add(entries_more)
            || self.bytes >= self.snapshot_bytes.max(BYTES_MIN).saturating_add(bytes_more)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_entries_or_many_bytes_are_enough() {
        let mut due = SnapshotDue::new(NodeId(0), 100, 0);
        assert!(!due.is_due(99, false) && due.is_due(100, false));
        due.applied(BYTES_MIN - 1);
        assert!(!due.is_due(3, false));
        due.applied(1);
        assert!(due.is_due(3, false));
        due.begun();
        assert!(!due.is_due(3, false));
    }

    #[test]
    fn a_log_that_a_follower_needs_is_kept_longer_but_not_for_ever() {
        let mut due = SnapshotDue::new(NodeId(0), 100, 0);
        assert!(
            !due.is_due(100 + ENTRIES_NEEDED_MAX - 1, true) && due.is_due(100 + ENTRIES_NEEDED_MAX, true)
        );
        due.applied(BYTES_MIN + BYTES_NEEDED_MAX - 1);
        assert!(due.is_due(3, false) && !due.is_due(3, true));
        due.applied(1);
        assert!(due.is_due(3, true));
    }

    /// Otherwise a node with a large store would spend most of its time on writing it again for a few changes.
    #[test]
    fn a_large_store_is_written_when_as_much_has_come_in() {
        let mut due = SnapshotDue::new(NodeId(0), 1_000_000, 0);
        due.taken(3 * BYTES_MIN);
        due.applied(2 * BYTES_MIN);
        assert!(!due.is_due(3, false));
        due.applied(BYTES_MIN);
        assert!(due.is_due(3, false));
    }

    #[test]
    fn what_found_no_room_is_not_tried_again_at_once() {
        let mut due = SnapshotDue::new(NodeId(0), 1_600, 0);
        due.begun();
        due.postpone(1_700);
        assert!(!due.is_due(1_800, false) && due.is_due(1_801, false));
        due.taken(10);
        assert!(!due.is_due(1_599, false) && due.is_due(1_600, false));
        due.postpone(3);
        assert!(!due.is_due(1_599, false) && due.is_due(1_600, false));
    }

    #[test]
    fn five_nodes_take_turns() {
        let mut at: Vec<u64> =
            (0..5).map(|node| SnapshotDue::new(NodeId(node), 10_000, 0).entries_max).collect();
        at.dedup();
        assert_eq!((at.len(), at[0], at[4]), (5, 10_000, 12_500));
    }
}
