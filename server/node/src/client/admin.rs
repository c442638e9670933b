//! Operations on the cluster itself. They have no idempotency key, so a request that may have
//! taken effect is not retried.

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::request::ApiRequest;
use super::retry::CallFailure;
use super::url::NodeUrl;
use super::{ClusterClient, NodeStatus};

/// A membership change, which is made as a whole (§6).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MembersChange {
    /// The nodes that become voters.
    pub add: Vec<String>,
    /// The nodes that are removed.
    pub remove: Vec<String>,
    /// The nodes that become learners: they receive the log, and do not vote.
    pub learners: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Members {
    pub voters: Vec<String>,
    /// The learners, which receive the log and do not vote.
    #[serde(default)]
    pub learners: Vec<String>,
    /// The index of the log entry with this membership.
    pub index: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct ReportedLeader {
    pub leader: String,
    pub term: u64,
}

/// The part of the log that a snapshot covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(expecting = "an object")]
pub struct ReportedSnapshot {
    /// The index of the last entry that the snapshot covers.
    pub index: u64,
    /// The term of that entry.
    pub term: u64,
}

impl ClusterClient {
    /// Returns the status of the first node that answers.
    ///
    /// # Errors
    /// When no node answers.
    pub async fn status(&mut self) -> Result<NodeStatus, CallFailure> {
        self.call(&ApiRequest::get("/v1/status".to_owned())).await?.json()
    }

    /// Changes the members of the cluster.
    ///
    /// # Errors
    /// [`CallFailure`] says whether the request was refused, had no effect, or may have taken effect.
    pub async fn change_members(&mut self, change: &MembersChange) -> Result<Members, CallFailure> {
        self.call(&ApiRequest::post("/v1/members".to_owned(), &json!(change))).await?.json()
    }

    /// Hands the leadership to this node, or to any that has the whole log.
    ///
    /// # Errors
    /// [`CallFailure`] says whether the request was refused, had no effect, or may have taken effect.
    pub async fn transfer(&mut self, to: Option<&str>) -> Result<ReportedLeader, CallFailure> {
        let body = match to {
            Some(node) => json!({ "to": node }),
            None => json!({}),
        };
        self.call(&ApiRequest::post("/v1/transfer".to_owned(), &body)).await?.json()
    }

    /// Makes the node at this URL take a snapshot and drop the part of its log that the snapshot covers.
    ///
    /// # Errors
    /// [`CallFailure`] says whether the request was refused, had no effect, or may have taken effect.
    pub async fn snapshot(&self, node: &NodeUrl) -> Result<ReportedSnapshot, CallFailure> {
        self.pinned_to(node).call(&ApiRequest::post("/v1/snapshot".to_owned(), &json!({}))).await?.json()
    }
}
