//! Watches which nodes lead during a run.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use mini_raft_node::client::view::ClusterView;
use mini_raft_node::client::{Http, ReportedPeer};
use tokio::task::JoinHandle;

/// How often all nodes are asked, and how long one may take to answer.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const ANSWER_TIMEOUT: Duration = Duration::from_millis(500);

/// Looks at a cluster until it is dropped.
#[derive(Debug)]
pub(super) struct Watch {
    seen: Arc<Mutex<Observations>>,
    task: JoinHandle<()>,
}

/// What was seen.
#[derive(Clone, Debug, Default)]
pub(super) struct Observations {
    /// The nodes that said that they lead, for each term.
    pub(super) leaders: BTreeMap<u64, BTreeSet<String>>,
    /// The leader at the last look.
    pub(super) leader: Option<String>,
}

impl Watch {
    pub(super) fn start(http: Http, nodes: Vec<ReportedPeer>) -> Watch {
        let seen = Arc::new(Mutex::new(Observations::default()));
        let task = tokio::spawn(poll_leaders(http, nodes, seen.clone()));
        Watch { seen, task }
    }

    pub(super) fn seen(&self) -> Observations {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Asks all nodes for their status again and again, and notes who leads now and who has led in each term.
async fn poll_leaders(http: Http, nodes: Vec<ReportedPeer>, seen: Arc<Mutex<Observations>>) {
    loop {
        let view = ClusterView::of(&http, &nodes, ANSWER_TIMEOUT).await;
        {
            let mut seen = seen.lock().unwrap_or_else(PoisonError::into_inner);
            for status in view.answers().filter(|status| status.is_leader()) {
                seen.leaders.entry(status.term).or_default().insert(status.id.clone());
            }
            seen.leader = view.leader().map(|leader| leader.id.clone());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

impl Observations {
    /// How often a new term got a leader, after the first one.
    pub(super) fn leader_changes(&self) -> u64 {
        self.leaders.len().saturating_sub(1) as u64
    }

    /// The terms in which more than one node led (§5.2: there must be none).
    pub(super) fn split_terms(&self) -> Vec<u64> {
        let split = self.leaders.iter().filter(|(_, leaders)| leaders.len() > 1);
        split.map(|(term, _)| *term).collect()
    }
}
