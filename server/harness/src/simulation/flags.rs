//! The flags with which a simulated node starts. The code of real nodes turns them into settings.

use std::fmt;

use mini_raft_node::settings::{NodeArgs, NodeSettings, SettingsMistakes};
use mini_raft_node::wire::Secret;
use mini_raft_protocol::NodeId;

use super::addresses::{PORT, host_of, url_of};
use super::disk::MemoryDisk;
use super::plan::SimulationPlan;

/// The file with the right peer secret.
pub(super) const SECRET_FILE: &str = "peer-secret";

/// The flags in which nodes differ. A number stands for the URL of that machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Flags {
    pub(super) id: NodeId,
    pub(super) peers: Vec<(NodeId, usize)>,
    pub(super) advertise_url: Option<usize>,
    pub(super) join: Option<usize>,
    pub(super) cluster: Option<String>,
    pub(super) new_cluster: bool,
    /// The name of the file with the peer secret. Each file has another secret.
    pub(super) secret_file: &'static str,
}

/// The settings that an operator changes on one machine after the other.
#[derive(Clone, Copy, Debug)]
pub(super) struct Tuning {
    /// The least one; the range is as wide as at the beginning of the run.
    pub(super) election_timeout_ms: u64,
    pub(super) heartbeat_ms: u64,
    pub(super) has_leases: bool,
    pub(super) quota_bytes: u64,
}

impl Tuning {
    /// The settings with which a run begins.
    pub(super) fn usual(plan: &SimulationPlan) -> Tuning {
        let SimulationPlan { election_timeout_ms, has_leases, quota_bytes, .. } = *plan;
        Tuning { election_timeout_ms, heartbeat_ms: 100, has_leases, quota_bytes }
    }
}

impl Flags {
    /// The flags of a node whose directory knows everything else.
    pub(super) fn only(id: NodeId) -> Flags {
        Flags {
            id,
            peers: Vec::new(),
            advertise_url: None,
            join: None,
            cluster: None,
            new_cluster: false,
            secret_file: SECRET_FILE,
        }
    }

    /// The flags of one of the nodes with which the cluster begins.
    pub(super) fn of_founder(plan: &SimulationPlan, machine: usize) -> Flags {
        Flags {
            peers: (0..plan.nodes).map(|machine| (NodeId(machine as u32), machine)).collect(),
            cluster: plan.names_cluster.then(|| "simulated".to_owned()),
            new_cluster: !plan.forgets_new_cluster,
            ..Flags::only(NodeId(machine as u32))
        }
    }

    /// Where these flags say that the node is.
    pub(super) fn own_url(&self) -> Option<usize> {
        self.advertise_url.or(self.peers.iter().find(|(id, _)| *id == self.id).map(|(_, at)| *at))
    }

    /// The settings of a node on a machine with this disk, at the first start there, the second one, and so on.
    /// `public_name` lets clients reach it on that machine although it takes another address for its own.
    pub(super) fn settings(
        &self,
        plan: &SimulationPlan,
        tuning: Tuning,
        public_name: Option<usize>,
        disk: &MemoryDisk,
        start: u64,
    ) -> Result<NodeSettings, SettingsMistakes> {
        let snapshot_every = if plan.changes_flags && start > 1 {
            // Any number from 10 to 1009 will do.
            Some(plan.snapshot_every.unwrap_or(0).saturating_mul(start) % 1000 + 10)
        } else {
            plan.snapshot_every
        };
        let Tuning { election_timeout_ms, heartbeat_ms, has_leases, quota_bytes } = tuning;
        let args = NodeArgs {
            listen: Some(format!("0.0.0.0:{PORT}")),
            allow_anonymous: Some(true.to_string()),
            data: Some("/disk".to_owned()),
            snapshot_every: snapshot_every.map(|entries| entries.to_string()),
            election_timeout_ms: Some(format!(
                "{election_timeout_ms},{}",
                election_timeout_ms + plan.election_timeout_ms
            )),
            heartbeat_ms: Some(heartbeat_ms.to_string()),
            lease_reads_drift_percent: has_leases.then(|| "5".to_owned()),
            public_names: public_name.map(host_of),
            ..self.args()
        };
        let secret = format!("the content of {}", self.secret_file);
        let secret = Secret::new(secret.as_bytes()).expect("it is long enough");
        let settings = NodeSettings::simulated(&args, disk.files(), secret)?;
        // No flag may set them as low as a run does.
        Ok(NodeSettings { quota_bytes, limits: plan.limits, ..settings })
    }

    /// These flags as a real node would have parsed them. The numbers of machines become their URLs.
    fn args(&self) -> NodeArgs {
        let peers: Vec<String> =
            self.peers.iter().map(|(id, machine)| format!("{id}={}", url_of(*machine))).collect();
        NodeArgs {
            id: Some(self.id.to_string()),
            peers: (!peers.is_empty()).then(|| peers.join(",")),
            advertise_url: self.advertise_url.map(url_of),
            join: self.join.map(url_of),
            cluster: self.cluster.clone(),
            new_cluster: self.new_cluster.then(|| true.to_string()),
            peer_secret_file: Some(self.secret_file.to_owned()),
            ..NodeArgs::default()
        }
    }
}

impl fmt::Display for Flags {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let NodeArgs { peers, advertise_url, join, cluster, .. } = self.args();
        write!(f, "--id {} --peer-secret-file {}", self.id, self.secret_file)?;
        let values =
            [("peers", peers), ("advertise-url", advertise_url), ("join", join), ("cluster", cluster)];
        for (name, value) in values {
            if let Some(value) = value {
                write!(f, " --{name} {value}")?;
            }
        }
        f.write_str(if self.new_cluster { " --new-cluster" } else { "" })
    }
}
