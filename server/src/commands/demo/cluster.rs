//! The cluster of the demo, with functions that look at it and wait for changes.

use std::time::Duration;

use anyhow::bail;
use mini_raft_harness::cluster::LocalCluster;
use mini_raft_node::client::kv::RequestedConsistency;
use mini_raft_node::client::view::{ClusterHealth, ClusterView};
use mini_raft_node::client::{ClusterClient, Http, NodeStatus, NodeUrl, ReportedPeer, SILENT_WAIT_MAX};
use tokio::time::{Instant, sleep};

use crate::output::waits;

/// Timeout for every change that must happen.
pub(super) const WAIT_TIMEOUT: Duration = Duration::from_secs(30);
/// Interval between two looks at the cluster. It limits how exactly times are measured.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);
/// Timeout of the clients in the demo.
const CLIENT_MAX: Duration = Duration::from_secs(10);

pub(super) struct DemoCluster<'a> {
    pub(super) cluster: &'a mut LocalCluster,
    http: Http,
}

impl<'a> DemoCluster<'a> {
    pub(super) fn new(cluster: &'a mut LocalCluster) -> anyhow::Result<DemoCluster<'a>> {
        let http = cluster.http()?;
        Ok(DemoCluster { cluster, http })
    }

    /// A client that knows all nodes.
    pub(super) fn client(&self) -> ClusterClient {
        self.client_of(self.cluster.urls(), CLIENT_MAX)
    }

    /// A client that knows only these nodes.
    pub(super) fn client_of(&self, nodes: Vec<NodeUrl>, timeout: Duration) -> ClusterClient {
        ClusterClient::over(self.http.with_new_connections(), nodes, timeout).reporting_waits(waits::note)
    }

    /// The current state of all nodes.
    pub(super) async fn look(&self) -> ClusterView {
        ClusterView::of(&self.http, &self.cluster.nodes(), ANSWER_TIMEOUT).await
    }

    /// Waits for a leader that all nodes which answer follow. During a pause, the machine may have slept.
    pub(super) async fn leader(&self) -> anyhow::Result<NodeStatus> {
        let (leader, _) = self.until(&self.cluster.nodes(), "a node leads", followed_leader).await?;
        Ok(leader)
    }

    /// Looks at these nodes until `seen` returns something. Returns that, and how long it took.
    pub(super) async fn until<T>(
        &self,
        nodes: &[ReportedPeer],
        what: &str,
        seen: impl Fn(&ClusterView) -> Option<T>,
    ) -> anyhow::Result<(T, Duration)> {
        let began = Instant::now();
        while began.elapsed() < WAIT_TIMEOUT {
            if let Some(found) = seen(&ClusterView::of(&self.http, nodes, ANSWER_TIMEOUT).await) {
                return Ok((found, began.elapsed()));
            }
            if began.elapsed() >= SILENT_WAIT_MAX {
                waits::note(&format!("waiting for this: {what}"));
            }
            sleep(POLL_INTERVAL).await;
        }
        bail!("this did not come true within {} s: {what}", WAIT_TIMEOUT.as_secs())
    }

    /// Waits until a leader is ready and all nodes follow it. Returns the leader, and how long it took.
    pub(super) async fn until_healthy(&self) -> anyhow::Result<(NodeStatus, Duration)> {
        self.until(&self.cluster.nodes(), "all nodes follow one leader", leader_if_healthy).await
    }

    /// Waits until all these nodes have applied the entry. Returns how long it took.
    pub(super) async fn until_applied(&self, nodes: &[ReportedPeer], index: u64) -> anyhow::Result<Duration> {
        let what = format!("all have applied entry {index}");
        let ((), took) = self.until(nodes, &what, |view| have_all_applied(view, index).then_some(())).await?;
        Ok(took)
    }

    /// The value of the key in this node's own store, which may be out of date.
    pub(super) async fn held_by(&self, node: &ReportedPeer, key: &str) -> anyhow::Result<Option<Vec<u8>>> {
        let mut client = self.client_of(vec![node.url.clone()], CLIENT_MAX);
        let found = client.get(key, RequestedConsistency::Stale).await?;
        let by = found.as_ref().and_then(|found| found.served.by.as_deref());
        if let Some(by) = by
            && by != node.id
        {
            bail!("{} was asked for what it holds itself, and {by} answered", node.id);
        }
        Ok(found.map(|found| found.value.to_vec()))
    }

    /// All nodes except these.
    pub(super) fn others(&self, than: &[&str]) -> Vec<ReportedPeer> {
        let mut nodes = self.cluster.nodes();
        nodes.retain(|node| !than.contains(&node.id.as_str()));
        nodes
    }
}

fn followed_leader(view: &ClusterView) -> Option<NodeStatus> {
    let leader = view.leader()?;
    let is_followed = view.answers().all(|node| view.follows(node));
    if leader.ready && is_followed { Some(leader.clone()) } else { None }
}

fn leader_if_healthy(view: &ClusterView) -> Option<NodeStatus> {
    let all_answer = view.nodes.iter().all(|node| node.status.is_ok());
    if view.health() == ClusterHealth::Healthy && all_answer { view.leader().cloned() } else { None }
}

fn have_all_applied(view: &ClusterView, index: u64) -> bool {
    view.nodes.iter().all(|node| node.status.as_ref().is_ok_and(|status| status.last_applied >= index))
}
