//! The addresses and the settings of simulated nodes.

use std::time::Duration;

use mini_raft_node::settings::{LogFormat, NodeSettings, Peer, PublicNames, defaults};
use mini_raft_node::wire::Secret;
use mini_raft_protocol::{ClockDrift, NodeId};

use super::network::MachineId;
use super::plan::SimulationPlan;

const PORT: u16 = 8000;

/// The URL of a node.
pub(super) fn url_of(node: usize) -> String {
    format!("http://{}", authority_of(node as MachineId))
}

/// The `host:port` of a node.
pub(super) fn authority_of(node: MachineId) -> String {
    format!("node-{node}:{PORT}")
}

/// The machine at `host:port`.
pub(super) fn place_of(authority: &str) -> Option<MachineId> {
    authority.strip_prefix("node-")?.strip_suffix(":8000")?.parse().ok()
}

/// The settings with which a node starts for the first time, the second time, and so on.
pub(super) fn settings_of(plan: &SimulationPlan, number: usize, start: u64) -> NodeSettings {
    let is_first = start == 1;
    let snapshot_every = match is_first || !plan.changes_flags {
        true => plan.snapshot_every,
        false => Some(plan.snapshot_every.unwrap_or(0).saturating_mul(start) % 1000 + 10),
    };
    let peer = |node| Peer { id: NodeId(node as u32), url: url_of(node).parse().expect("a URL") };
    NodeSettings {
        id: NodeId(number as u32),
        listen: ([0, 0, 0, 0], PORT).into(),
        advertise_url: None,
        peers: (0..plan.nodes).map(peer).collect(),
        data: "/disk".into(),
        cluster: Some("simulated".parse().expect("a name")),
        secret: Secret::new(b"the secret of a simulated cluster").expect("it is long enough"),
        client_token: None,
        tls: None,
        public_names: PublicNames::default(),
        election_timeout_min: Duration::from_millis(defaults::ELECTION_TIMEOUT_MIN_MS),
        election_timeout_max: Duration::from_millis(defaults::ELECTION_TIMEOUT_MAX_MS),
        heartbeat: Duration::from_millis(defaults::HEARTBEAT_MS),
        snapshot_every,
        quota_bytes: plan.quota_bytes,
        limits: plan.limits,
        lease_reads: plan.has_leases.then_some(ClockDrift { percent: 5 }),
        enable_chaos: false,
        new_cluster: is_first || plan.keeps_new_cluster,
        join: false,
        join_urls: Vec::new(),
        log_format: LogFormat::default(),
        log_filter: String::new(),
        inject_disk_faults: None,
        warnings: Vec::new(),
    }
}
