//! Texts of the settings.

/// A setting in the form.
pub struct Setting {
    /// The path of its value in the JSON of a scenario.
    pub path: &'static str,
    pub name: &'static str,
    /// The allowed values, or the effect of a switch.
    pub limits: &'static str,
    pub is_switch: bool,
}

const fn setting(path: &'static str, name: &'static str, limits: &'static str) -> Setting {
    Setting { path, name, limits, is_switch: false }
}

const fn switch(path: &'static str, name: &'static str, description: &'static str) -> Setting {
    Setting { path, name, limits: description, is_switch: true }
}

/// How many of the first [`SETTINGS`] the form always shows. People rarely change the others.
pub const COMMON_SETTINGS: usize = 6;

/// The position in [`SETTINGS`] of the shortest election timeout.
pub const ELECTION_TIMEOUT_MIN_POSITION: usize = 1;

/// The position in [`SETTINGS`] of the longest election timeout.
pub const ELECTION_TIMEOUT_MAX_POSITION: usize = 2;

/// The position in [`SETTINGS`] of the time between heartbeats.
pub const HEARTBEAT_POSITION: usize = 3;

/// The position in [`SETTINGS`] of PreVote.
pub(super) const PRE_VOTE_POSITION: usize = 4;

/// The position in [`SETTINGS`] of CheckQuorum.
pub(super) const CHECK_QUORUM_POSITION: usize = 5;

/// All settings, in the order of the form.
pub const SETTINGS: [Setting; 11] = [
    setting("nodes", "Nodes", "1 to 9"),
    setting("config.election_timeout_ms[0]", "Election timeout, from", "ms; over a heartbeat"),
    setting("config.election_timeout_ms[1]", "… to", "ms; up to an hour"),
    setting("config.heartbeat_ms", "Heartbeat every", "ms; from 1"),
    switch("config.pre_vote", "PreVote", "ask before an election"),
    switch("config.check_quorum", "CheckQuorum", "step down without a majority"),
    setting("disk.sync_ms[0]", "A disk syncs in", "ms; from 0"),
    setting("disk.sync_ms[1]", "… to", "ms; up to an hour"),
    setting("config.max_entries_per_append", "Entries in a message", "1 to 10,000"),
    setting("config.max_inflight", "Messages in flight", "0 (no pipelining) to 10,000"),
    setting("config.snapshot_every", "Snapshot every", "entries; 0: 100,000"),
];
