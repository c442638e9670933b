//! Decides when a snapshot is due (§7).
//!
//! By default, that is when the commands in the log have half the size of the last snapshot (thesis 5.1.2), or when many
//! small entries take as much memory as it does. So the cost of snapshots for each write does not grow with the store.
//! The thesis lets the log grow four times as large as the snapshot, but keeps it on disk. A snapshot is also due when
//! it frees much, after deletes.
//!
//! With `--snapshot-every`, it is due after that many entries, or after 64 MiB of commands, or more if the last snapshot
//! was larger.
//!
//! A leader waits longer while a follower needs the log.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Entry, NodeId, Payload};

use crate::limits::Limits;
use crate::store::command::has_request;
use crate::store::requests::REQUEST_BYTES;

/// Memory that an entry takes besides its command, in bytes: in the log, and as a change in the store.
const ENTRY_BYTES: u64 = 256;

/// Number of entries after which a failed snapshot is tried again, without `--snapshot-every`.
const RETRY_ENTRIES: u64 = 1000;

/// Number of different times at which nodes take their snapshots.
const TURNS: u32 = 8;

/// Counts what was applied since the last snapshot.
#[derive(Debug)]
pub(super) struct SnapshotDue {
    limits: Limits,
    /// The value of `--snapshot-every`.
    every: Option<u64>,
    /// Less than [`TURNS`]. Nodes wait for different times, so that they do not all take a snapshot at the same entry.
    turn: u64,
    /// The log since the last snapshot was begun.
    log: LogSize,
    /// The memory of the log that the snapshot under way replaces, in bytes; `None` if none is under way.
    replaced: Option<u64>,
    /// Since when the snapshot under way is [overdue](Self::is_overdue); `None` if it is not.
    overdue_since: Option<Micros>,
    /// Size of the last snapshot, in bytes.
    snapshot_bytes: u64,
    /// The size of the store in the last snapshot that was begun, and in the one before it, which stays on disk.
    store_sizes: [u64; 2],
    /// After a failed snapshot: the number of entries from which the next attempt is due.
    put_off_to: Option<u64>,
}

#[derive(Clone, Copy, Debug, Default)]
struct LogSize {
    command_bytes: u64,
    memory_bytes: u64,
}

impl SnapshotDue {
    /// Starts with a snapshot of this many bytes, which holds a store of this size.
    pub(super) fn new(
        node: NodeId,
        every: Option<u64>,
        snapshot_bytes: u64,
        store_size: u64,
        limits: &Limits,
    ) -> SnapshotDue {
        SnapshotDue {
            limits: *limits,
            every,
            turn: u64::from(node.0 % TURNS),
            log: LogSize::default(),
            replaced: None,
            overdue_since: None,
            snapshot_bytes,
            store_sizes: [store_size, 0],
            put_off_to: None,
        }
    }

    pub(super) fn applied(&mut self, entry: &Entry) {
        self.count(entry.command_bytes());
        if matches!(&entry.payload, Payload::Command(command) if has_request(command)) {
            self.log.memory_bytes += REQUEST_BYTES as u64;
        }
    }

    /// Counts an entry whose command has this many bytes.
    fn count(&mut self, bytes: u64) {
        self.log.command_bytes += bytes;
        self.log.memory_bytes += bytes + ENTRY_BYTES;
    }

    /// Starts to count from zero: a snapshot of everything applied was begun.
    pub(super) fn begun(&mut self, store_size: u64) {
        // A second attempt also replaces the log that the first one was to replace.
        self.replaced = Some(self.replaced.unwrap_or(0) + std::mem::take(&mut self.log).memory_bytes);
        self.store_sizes = [store_size, self.store_sizes[0]];
    }

    /// Notes the size of a finished snapshot.
    pub(super) fn taken(&mut self, bytes: u64) {
        self.snapshot_bytes = bytes;
        self.replaced = None;
        self.overdue_since = None;
        self.put_off_to = None;
    }

    /// Starts to count from zero after a snapshot from the leader. This node's own one may still be under way.
    pub(super) fn installed(&mut self, store_size: u64, bytes: u64) {
        let is_under_way = self.replaced.is_some();
        self.begun(store_size);
        self.taken(bytes);
        if is_under_way {
            self.replaced = Some(0);
        }
    }

    /// Postpones the next attempt after a failed snapshot. `entries` were applied since the last successful one.
    pub(super) fn postpone(&mut self, entries: u64) {
        self.replaced = None;
        self.overdue_since = None;
        let a_while = self.entries_max().map_or(RETRY_ENTRIES, |entries_max| entries_max / 16 + 1);
        self.put_off_to = Some(entries.saturating_add(a_while));
    }

    /// Whether the log should be compacted, when `entries` were applied since its last snapshot, and the store has this
    /// size.
    ///
    /// If a follower still needs the log (`log_is_needed`), the log may grow by an extra amount first. After a failed
    /// snapshot, `put_off_to` is the number of entries at which the node tries again.
    pub(super) fn is_due(&self, entries: u64, store_size: u64, log_is_needed: bool) -> bool {
        let Limits { log_bytes, needed_log_entries, needed_log_bytes, .. } = self.limits;
        let extra_entries = if log_is_needed { needed_log_entries } else { 0 };
        let extra_bytes = if log_is_needed { needed_log_bytes } else { 0 };
        // With `--snapshot-every`.
        if let Some(entries_max) = self.entries_max() {
            let due_entries = entries_max.max(self.put_off_to.unwrap_or(0)).saturating_add(extra_entries);
            let due_bytes = self.snapshot_bytes.max(log_bytes).saturating_add(extra_bytes);
            return entries >= due_entries || self.log.command_bytes >= due_bytes;
        }
        if entries == 0 {
            return false;
        }
        if self.has_log_grown(extra_bytes) {
            return true;
        }
        let is_retried = self.put_off_to.is_some_and(|put_off_to| entries >= put_off_to);
        !log_is_needed && (self.would_free_much(store_size) || is_retried)
    }

    /// Whether the log is large beside the last snapshot: its commands have half that size, or it takes as much memory.
    fn has_log_grown(&self, extra_bytes: u64) -> bool {
        let LogSize { command_bytes, memory_bytes } = self.log;
        if memory_bytes < self.staggered(self.worthwhile_bytes()) + extra_bytes {
            return false;
        }
        command_bytes >= self.staggered(self.snapshot_bytes / 2) + extra_bytes
            || memory_bytes >= self.staggered(self.snapshot_bytes) + extra_bytes
    }

    /// Whether the store is much smaller than what the node keeps for it: less than half of the last snapshot and the log
    /// in memory, or less than a quarter of the previous snapshot on disk.
    fn would_free_much(&self, store_size: u64) -> bool {
        let [last, previous] = self.store_sizes;
        let frees_memory = last + self.log.command_bytes > 2 * store_size + self.worthwhile_bytes();
        let frees_disk = previous > 4 * store_size + self.worthwhile_bytes();
        frees_memory || frees_disk
    }

    /// The least that a snapshot must free to be worth taking.
    fn worthwhile_bytes(&self) -> u64 {
        self.limits.log_bytes / 4
    }

    /// This limit, and up to 22 % more, depending on the node's turn.
    fn staggered(&self, limit: u64) -> u64 {
        limit + limit / 32 * self.turn
    }

    /// Whether writes must wait for the snapshot under way, because the log takes more memory than a node with this
    /// quota can spare.
    pub(super) fn is_overdue(&self, quota: u64) -> bool {
        let log_max = (quota.max(self.snapshot_bytes) / 2 * 3).max(2 * self.limits.log_bytes);
        self.replaced.is_some_and(|replaced| replaced + self.log.memory_bytes >= log_max)
    }

    /// Notes the time at which the snapshot under way becomes overdue.
    pub(super) fn note_if_overdue(&mut self, now: Micros, quota: u64) {
        if self.is_overdue(quota) {
            self.overdue_since.get_or_insert(now);
        }
    }

    pub(super) fn overdue_since(&self) -> Option<Micros> {
        self.overdue_since
    }

    /// `--snapshot-every`, and up to 50 % more.
    fn entries_max(&self) -> Option<u64> {
        self.every.map(|every| every.saturating_add(every / 16 * self.turn))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    fn node_0(every: Option<u64>, snapshot_bytes: u64) -> SnapshotDue {
        SnapshotDue::new(NodeId(0), every, snapshot_bytes, snapshot_bytes, &Limits::DEFAULT)
    }

    /// Counts the entries of this size until a snapshot is due.
    fn entries_until_due(mut due: SnapshotDue, bytes: u64, log_is_needed: bool) -> u64 {
        let mut entries = 0;
        while !due.is_due(entries, due.snapshot_bytes, log_is_needed) {
            due.count(bytes);
            entries += 1;
        }
        entries
    }

    #[test]
    fn the_log_grows_in_proportion_to_the_last_snapshot() {
        let entries = |snapshot, bytes| entries_until_due(node_0(None, snapshot), bytes, false);
        assert_eq!([0, 200 * MIB, 800 * MIB].map(|snapshot| entries(snapshot, MIB)), [16, 100, 400]);
        assert_eq!(entries(200 * MIB, 0), 200 * MIB / ENTRY_BYTES, "even empty entries take memory");
    }

    #[test]
    fn with_the_flag_many_entries_or_many_bytes_are_enough() {
        let entries = |snapshot, bytes| entries_until_due(node_0(Some(500), snapshot), bytes, false);
        assert_eq!([entries(0, 1), entries(0, MIB), entries(200 * MIB, MIB)], [500, 64, 200]);
    }

    #[test]
    fn a_log_that_a_follower_needs_is_kept_longer_but_not_for_ever() {
        let entries = |every, bytes| entries_until_due(node_0(every, 0), bytes, true);
        assert_eq!([entries(None, MIB), entries(Some(100), MIB)], [16 + 512, 64 + 512]);
        assert_eq!(entries(None, 0), (16 + 512) * MIB / ENTRY_BYTES);
        assert_eq!(entries(Some(100), 1), 100 + Limits::DEFAULT.needed_log_entries);
    }

    /// The first snapshot frees the memory. The second one replaces the large file that is kept as the previous one.
    #[test]
    fn large_deletes_make_two_snapshots_due() {
        let mut due = node_0(None, 300 * MIB);
        assert!(!due.is_due(100, 200 * MIB, false));
        for _ in 0..2 {
            assert!(due.is_due(1, MIB, false) && !due.is_due(0, MIB, false));
            due.begun(MIB);
            due.taken(MIB);
        }
        assert!(!due.is_due(1, MIB, false));
    }

    #[test]
    fn a_snapshot_is_postponed_after_a_full_disk() {
        let mut due = node_0(Some(1_600), 0);
        due.begun(0);
        due.postpone(1_700);
        assert!(!due.is_due(1_800, 0, false) && due.is_due(1_801, 0, false));
        due.taken(10);
        assert!(!due.is_due(1_599, 0, false) && due.is_due(1_600, 0, false));
        due.postpone(3);
        assert!(!due.is_due(1_599, 0, false) && due.is_due(1_600, 0, false));
        let mut due = node_0(None, 0);
        due.begun(0);
        due.postpone(320);
        assert!(!due.is_due(1_319, 0, false) && due.is_due(1_320, 0, false));
    }

    #[test]
    fn writes_wait_only_for_a_snapshot_that_is_far_behind() {
        let mut due = node_0(None, 100 * MIB);
        due.count(50 * MIB);
        due.begun(100 * MIB);
        due.count(100 * MIB);
        assert!(due.is_overdue(100 * MIB) && !due.is_overdue(200 * MIB));
        due.taken(100 * MIB);
        assert!(!due.is_overdue(100 * MIB));
    }

    #[test]
    fn a_snapshot_is_overdue_from_when_the_log_is_full_until_it_ends() {
        for end in [SnapshotDue::taken, SnapshotDue::postpone] {
            let mut due = node_0(None, 0);
            due.begun(0);
            due.note_if_overdue(Micros(1), MIB);
            due.count(200 * MIB);
            due.note_if_overdue(Micros(2), MIB);
            due.note_if_overdue(Micros(3), MIB);
            assert_eq!(due.overdue_since(), Some(Micros(2)));
            end(&mut due, 1);
            assert_eq!(due.overdue_since(), None);
        }
    }

    #[test]
    fn a_snapshot_from_the_leader_does_not_hide_that_the_own_one_hangs() {
        let mut due = node_0(None, 0);
        due.installed(0, 1);
        due.count(200 * MIB);
        assert!(!due.is_overdue(MIB), "none is under way");
        due.begun(0);
        due.installed(0, 1);
        assert!(!due.is_overdue(MIB), "the log is empty");
        due.count(200 * MIB);
        assert!(due.is_overdue(MIB));
    }

    #[test]
    fn five_nodes_take_their_snapshots_at_different_times() {
        let at = |every| {
            let due = |node| SnapshotDue::new(NodeId(node), every, 0, 0, &Limits::DEFAULT);
            [0, 1, 4].map(|node| entries_until_due(due(node), 1024 - ENTRY_BYTES, false))
        };
        assert_eq!(at(Some(10_000)), [10_000, 10_625, 12_500]);
        assert_eq!(at(None), [16_384, 16_896, 18_432]);
    }
}
