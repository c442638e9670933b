//! Texts of the settings.

/// A setting in the form.
pub struct Setting {
    /// The path of its value in the JSON of a scenario.
    pub path: &'static str,
    pub name: &'static str,
    pub unit: &'static str,
    /// What the name does not say: the effect of a switch, or the meaning of 0.
    pub note: &'static str,
    pub is_switch: bool,
}

const fn setting(path: &'static str, name: &'static str, unit: &'static str, note: &'static str) -> Setting {
    Setting { path, name, unit, note, is_switch: false }
}

const fn switch(path: &'static str, name: &'static str, note: &'static str) -> Setting {
    Setting { path, name, unit: "", note, is_switch: true }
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
    setting("nodes", "Nodes", "", "1 to 9"),
    setting("config.election_timeout_ms[0]", "Election timeout, from", "ms", ""),
    setting("config.election_timeout_ms[1]", "… to", "ms", ""),
    setting("config.heartbeat_ms", "Heartbeat every", "ms", ""),
    switch("config.pre_vote", "PreVote", "Ask before an election."),
    switch("config.check_quorum", "CheckQuorum", "Step down without a majority."),
    setting("disk.sync_ms[0]", "A disk syncs in", "ms", ""),
    setting("disk.sync_ms[1]", "… to", "ms", ""),
    setting("config.max_entries_per_append", "Entries in a message", "", ""),
    setting("config.max_inflight", "Messages in flight", "", "0 means no pipelining."),
    setting("config.snapshot_every", "Snapshot every", "", "In entries. 0 means 100,000."),
];
