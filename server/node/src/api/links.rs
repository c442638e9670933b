//! Tries the links from this node to the other members, for `/v1/status?links=true`.

use std::time::Duration;

use futures_util::future::join_all;
use mini_raft_protocol::NodeId;
use serde::Serialize;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use crate::node::PeerAuth;

/// Time limit for a connection, its handshake and a hello together.
const PROBE_TIMEOUT: Duration = Duration::from_millis(2_500);

#[derive(Clone, Debug, Serialize)]
pub(super) struct Link {
    id: NodeId,
    /// `None` if the link works.
    error: Option<String>,
}

/// When the last round of probes began, and its result. Clients that wait together share the next round, so that they
/// cannot make this node open many connections at once.
#[derive(Debug, Default)]
pub(super) struct LinkProbes(Mutex<Option<(Instant, Vec<Link>)>>);

impl LinkProbes {
    /// Tries a new connection to each peer. Calls that wait at the same time share one round of tries, but no call
    /// gets the result of a round that began before it.
    pub(super) async fn run(&self, peer_auth: &PeerAuth, peers: Vec<NodeId>) -> Vec<Link> {
        let asked = Instant::now();
        let mut last = self.0.lock().await;
        if let Some((began, links)) = &*last
            && *began > asked
        {
            return links.clone();
        }
        let began = Instant::now();
        let probes = peers.into_iter().map(|id| async move {
            let error = match timeout(PROBE_TIMEOUT, peer_auth.probe(id)).await {
                Ok(answer) => answer.err().map(|error| format!("{error:#}")),
                Err(_) => Some("no answer in time".to_owned()),
            };
            Link { id, error }
        });
        let links = join_all(probes).await;
        *last = Some((began, links.clone()));
        links
    }
}
