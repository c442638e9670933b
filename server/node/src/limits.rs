//! The limits of a node's queues, batches and histories.
//!
//! Flags set the first three. Real nodes have the defaults of all others, or less if they have little memory.
//! Simulation tests draw them small, so that a short run reaches the code for a full queue, batch or history.

/// The limits of a node. Each is at least 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Maximum number of open connections.
    pub connections: usize,
    /// Maximum number of proposals that wait for their outcome.
    pub proposals: usize,
    /// Maximum number of clients that watch for changes.
    pub watchers: usize,

    /// Maximum number of waiting requests other than reads and writes.
    pub questions: usize,
    /// Maximum number of peers' messages that wait for the actor. Further ones are dropped, as on a bad network.
    pub peer_backlog: usize,
    /// Maximum number of arrivals that the actor handles in one turn, so that timers fire on time.
    pub turn_arrivals: usize,
    /// Maximum number of messages in each queue to a peer. Further ones are dropped.
    pub outbox_messages: usize,
    /// Size from which no more messages are added to those that go to a peer together.
    pub frame_batch_bytes: usize,

    /// Maximum number of entries in one message. The default lets the entries of one sync go out together.
    pub append_entries: u32,
    /// Maximum bytes of commands in one message. A single larger command is allowed.
    pub append_bytes: u64,
    /// Maximum number of messages with entries that are on their way to one follower.
    pub inflight_appends: u32,
    /// Maximum bytes of commands in those messages. The next message to a follower waits behind them. So they must not
    /// take long, even on a slow link or when the follower waits for a processor.
    pub inflight_bytes: u64,
    /// Uncommitted bytes of commands at which a leader refuses further writes.
    pub uncommitted_bytes: u64,
    /// Maximum bytes of a snapshot in one message. A leader sends fewer while a link needs too long for them.
    pub snapshot_chunk_bytes: u32,

    /// Size of a segment of the log on disk. A segment is larger if a single record needs more space.
    pub segment_bytes: u64,
    /// With `--snapshot-every`, the minimum bytes of commands for which the log is compacted because of its size.
    /// Without that flag, a quarter of it is the minimum.
    pub log_bytes: u64,
    /// Additional entries for which the log is kept while a follower needs it. Without the log the follower would need
    /// a snapshot, and then the next one if clients write faster than the snapshot is sent.
    pub needed_log_entries: u64,
    /// Additional bytes for which the log is kept while a follower needs it.
    pub needed_log_bytes: u64,

    /// Maximum number of changes in the history for watchers.
    pub history_changes: usize,
    /// Maximum size of the changes in that history. The latest change stays even if it is larger.
    pub history_bytes: usize,
    /// Maximum number of changes that a watcher takes from the history at once.
    pub watch_batch_changes: usize,
    /// Size after which a watcher takes no further change at once.
    pub watch_batch_bytes: usize,
    /// Maximum size of the values on one page of a list. A single larger value still gets a page.
    pub page_bytes: usize,

    /// Maximum number of lines that the feed keeps.
    pub feed_lines: usize,
    /// Maximum size of those lines. The newest line is kept whatever its length.
    pub feed_bytes: usize,
    /// Number of entries that wait to be applied, above which the feed stops recording if nobody reads it: writing a
    /// line about an entry takes ten times as long as applying it.
    pub feed_backlog: usize,

    /// When the store forgets requests. All nodes of a cluster must have the same times and count here.
    pub requests: RequestLimits,
}

/// How long the store remembers a request with an `Idempotency-Key` after its last use. Times are the cluster's, which
/// never runs faster than a client's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestLimits {
    /// Minimum time, in milliseconds. Clients can safely retry for this long.
    pub kept_ms: u64,
    /// Maximum time, in milliseconds.
    pub remembered_ms: u64,
    /// Maximum number of requests that are remembered for longer than `kept_ms`.
    pub count: usize,
    /// Approximate memory for the requests of the last `kept_ms`, in bytes. By default, more than a million fit.
    pub bytes: usize,
}

impl Limits {
    /// The limits of a real node that has no flags for them.
    pub const DEFAULT: Limits = Limits {
        connections: 1024,
        proposals: 1024,
        watchers: 256,

        questions: 256,
        peer_backlog: 8192,
        turn_arrivals: 1024,
        outbox_messages: 1024,
        frame_batch_bytes: 256 << 10,

        append_entries: 1024,
        append_bytes: 256 << 10,
        inflight_appends: 32,
        inflight_bytes: 4 << 20,
        uncommitted_bytes: 64 << 20,
        snapshot_chunk_bytes: 256 << 10,

        segment_bytes: 4 << 20,
        log_bytes: 64 << 20,
        needed_log_entries: 1_000_000,
        needed_log_bytes: 512 << 20,

        history_changes: 16 << 10,
        history_bytes: 32 << 20,
        watch_batch_changes: 64,
        watch_batch_bytes: 256 << 10,
        page_bytes: 4 << 20,

        feed_lines: 1 << 16,
        feed_bytes: 32 << 20,
        feed_backlog: 4096,

        requests: RequestLimits { kept_ms: 60_000, remembered_ms: 600_000, count: 100_000, bytes: 256 << 20 },
    };

    /// The limits of a node whose memory is enough for a store of this size: the defaults, but with each of the three
    /// largest buffers cut to half that size.
    pub(crate) fn for_store_of(bytes: u64) -> Limits {
        const BUFFER_BYTES_MIN: u64 = 8 << 20;
        let limits = Limits::DEFAULT;
        let half = (bytes / 2).max(BUFFER_BYTES_MIN);
        let requests_bytes = half.min(limits.requests.bytes as u64) as usize;
        Limits {
            uncommitted_bytes: half.min(limits.uncommitted_bytes),
            needed_log_bytes: half.min(limits.needed_log_bytes),
            requests: RequestLimits { bytes: requests_bytes, ..limits.requests },
            ..limits
        }
    }
}
