//! The status of a node: the answer to `GET /v1/status`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::url::NodeUrl;

/// A node and its cluster, as the node sees them. Unknown fields, which a newer node may send, are ignored.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeStatus {
    pub id: String,
    #[serde(default)]
    pub cluster: String,
    /// `follower`, `pre-candidate`, `candidate` or `leader`.
    pub role: String,
    pub term: u64,
    /// The leader, as far as this node knows.
    #[serde(default)]
    pub leader: Option<String>,
    #[serde(default)]
    pub leader_url: Option<NodeUrl>,
    /// The highest entry known to be committed.
    pub commit_index: u64,
    /// The highest entry applied to the store.
    pub last_applied: u64,
    /// The last entry of its log.
    pub last_index: u64,
    /// The last entry that its snapshot covers; 0 without a snapshot.
    #[serde(default)]
    pub snapshot_index: u64,
    #[serde(default)]
    pub voters: Vec<String>,
    /// The previous voters, while a membership change is in progress.
    #[serde(default)]
    pub outgoing: Vec<String>,
    /// The learners, which receive the log and do not vote.
    #[serde(default)]
    pub learners: Vec<String>,
    /// The nodes in this node's settings.
    #[serde(default)]
    pub peers: Vec<ReportedPeer>,
    /// Whether it can serve clients, by itself or through the leader.
    #[serde(default)]
    pub ready: bool,
    /// How long its process has run, in milliseconds.
    #[serde(default)]
    pub uptime_ms: u64,
    #[serde(default)]
    pub version: String,
    /// How many keys its store holds.
    #[serde(default)]
    pub keys: u64,
    /// A hash of its store: equal on nodes that have applied the same entries.
    #[serde(default)]
    pub digest: String,
    /// Whether it lost its disk and does not count until the leader has admitted it again.
    #[serde(default)]
    pub forgetful: bool,
    /// Whether it has joined, and becomes a voter by itself when it has caught up.
    #[serde(default)]
    pub joining: bool,
    /// Why it takes no part: a leader contradicted entries that it has committed. `None` if none did.
    #[serde(default)]
    pub contradiction: Option<String>,
    /// The identity of its cluster, which is new at each founding. `None` until it knows one.
    #[serde(default)]
    pub identity: Option<String>,
    /// The hash of the `--peers` that has last replaced the addresses of its peers, if one has.
    #[serde(default)]
    pub branch: Option<String>,
    /// Why it serves no client: its flags or other nodes say that it belongs to another cluster. `None` otherwise.
    #[serde(default)]
    pub conflict: Option<String>,
    /// Whether its own settings allow leases. `None` if it does not say.
    #[serde(default)]
    pub lease_reads: Option<bool>,
    /// Says which followers keep this leader from using its lease. `None` if none do, and on other nodes.
    #[serde(default)]
    pub lease_obstacle: Option<String>,
    /// Whether its disk is full. Then it accepts nothing new until there is room.
    #[serde(default)]
    pub disk_full: bool,
    /// Whether it knows of committed entries, and has applied none for five election timeouts.
    #[serde(default)]
    pub apply_stalled: bool,
    /// Whether it leads, and an entry has waited five election timeouts for its commit.
    #[serde(default)]
    pub commit_stalled: bool,
    /// Whether its log has had no room in memory for five election timeouts, because its snapshot is still being written.
    #[serde(default)]
    pub snapshot_stalled: bool,
    /// Says that its store is nearly full, or that its quota refuses writes. `None` otherwise.
    #[serde(default)]
    pub quota_warning: Option<String>,
    /// Whether its process is about to end.
    #[serde(default)]
    pub stopping: bool,
    /// How much of its data a starting node has loaded; `None` when all is loaded.
    #[serde(default)]
    pub loading: Option<ReportedLoading>,
    /// Whether its clients may cut it off, pause it and crash it (`/v1/chaos`).
    #[serde(default)]
    pub chaos: bool,
    /// The links that it has cut because a client asked for it. `None` if it does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cuts: Option<ReportedCuts>,
    /// How many client tokens it accepts; 0 if it asks for none. `None` from an older version, which reports neither
    /// dates nor links.
    #[serde(default)]
    pub client_tokens: Option<u8>,
    /// Says that its certificate or its authority has expired. `None` if neither has.
    #[serde(default)]
    pub expired: Option<String>,
    /// Says which of the two expire soon.
    #[serde(default)]
    pub expiring: Vec<String>,
    /// Counters since the node's process started.
    #[serde(default)]
    pub counters: ReportedCounters,
    /// The replication progress of each follower. Only the leader knows it.
    #[serde(default)]
    pub progress: Vec<ReportedProgress>,
}

/// How much of its data a starting node has loaded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct ReportedLoading {
    /// What it does: `reading` its data directory, or `applying` its log.
    pub doing: String,
    /// How much is done.
    pub done: u64,
    /// How much there is to do.
    pub total: u64,
}

impl ReportedLoading {
    /// Describes the progress, as in "reading its data, 40 %".
    pub fn in_words(&self) -> String {
        let what = match self.doing.as_str() {
            "applying" => "applying its log",
            _ => "reading its data",
        };
        format!("{what}, {} %", self.percent())
    }

    /// The progress in per cent.
    pub fn percent(&self) -> u64 {
        let percent = u128::from(self.done) * 100 / u128::from(self.total.max(1));
        u64::try_from(percent).unwrap_or(100).min(100)
    }
}

/// The links that a node has cut through `/v1/chaos/cut`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct ReportedCuts {
    /// The peers to which it sends nothing.
    pub to: Vec<String>,
    /// The peers whose messages it drops.
    pub from: Vec<String>,
}

/// The name and the URL of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct ReportedPeer {
    pub id: String,
    pub url: NodeUrl,
}

/// Counters since the node's process started.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, expecting = "an object")]
pub struct ReportedCounters {
    /// Writes of clients that were applied, also those whose condition was not true.
    pub writes: u64,
    /// Reads of clients that were answered, also those of keys that do not exist.
    pub reads: u64,
    /// Elections in which this node was a candidate.
    pub elections: u64,
    /// How often this node learnt of a new leader.
    pub leader_changes: u64,
    /// Messages for peers, including those that were lost.
    pub messages: u64,
    /// Messages for peers that this node could not send.
    pub messages_lost: u64,
    /// The number of syncs to disk.
    pub syncs: u64,
    /// The mean duration of a sync, in microseconds.
    pub sync_us_mean: Option<f64>,
    /// The median latency of recent writes, in microseconds; `None` if there were none.
    pub write_us_p50: Option<f64>,
    /// The 99th percentile of the latency of recent writes, in microseconds; `None` if there were none.
    pub write_us_p99: Option<f64>,
}

/// The replication progress of a follower, as the leader knows it (Figure 2).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct ReportedProgress {
    /// The follower.
    pub id: String,
    /// The index of the last entry that the follower is known to have.
    pub match_index: u64,
    /// The index of the next entry to send to the follower.
    pub next_index: u64,
}

impl NodeStatus {
    /// All nodes that get the log.
    pub(super) fn members(&self) -> BTreeSet<&str> {
        [&self.voters, &self.outgoing, &self.learners].into_iter().flatten().map(String::as_str).collect()
    }

    /// Whether the node runs a version that reports neither its tokens, nor its certificates' dates, nor its links.
    pub(super) fn is_of_older_version(&self) -> bool {
        self.client_tokens.is_none()
    }

    /// The URL that the node has for itself.
    pub(super) fn own_url(&self) -> Option<&NodeUrl> {
        self.peers.iter().find(|peer| peer.id == self.id).map(|peer| &peer.url)
    }

    /// Whether the node says that it has cut its link with this peer, in either direction.
    pub(super) fn has_cut(&self, peer: &str) -> bool {
        self.cuts.as_ref().is_some_and(|cuts| cuts.to.iter().chain(&cuts.from).any(|id| id == peer))
    }

    /// Whether the node considers itself the leader.
    pub fn is_leader(&self) -> bool {
        self.role == "leader"
    }
}
