//! Checks the nodes that are to become voters: do they run, and have they kept their disks?
//!
//! The core waits for a new voter until it has the log, and gives up after a while. If the node does not run at all,
//! this check reports it sooner, with the cause. And a voter that has lost its disk still counts as a voter in the
//! core, so that adding it would change nothing: a separate change must first make it a learner (see
//! `HardState::forgetful` in the core).

use std::time::Duration;

use hyper::StatusCode;
use mini_raft_protocol::{EntryId, MembershipChange, NodeId, Refusal, RoleName};
use serde::Deserialize;
use tokio::time::{Instant, sleep};

use super::{ChangeError, Coordinator};
use crate::client::{LoadingPhase, ReportedLoading};
use crate::node::peers::connection::PeerConnection;
use crate::node::{ActorStatus, NodeFailure, Rejection};

/// How long a new voter may take to start, and to tell the leader that its disk is lost.
const WAIT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to retry a change while another one is under way.
const CHANGE_WAIT_MAX: Duration = Duration::from_secs(5);
/// The time between two checks.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The part of a node's status that matters here.
#[derive(Debug, Deserialize)]
struct NewVoterStatus {
    forgetful: bool,
    loading: Option<ReportedLoading>,
}

impl NewVoterStatus {
    /// Whether the node still reads its directory. It says that it is not forgetful then, but does not know.
    fn is_reading(&self) -> bool {
        self.loading.as_ref().is_some_and(|loading| loading.doing == LoadingPhase::Reading)
    }
}

impl Coordinator {
    /// The added nodes that are voters already and have lost their disks, as far as the leader knows. Empty if this node
    /// does not lead, because then it cannot change anything.
    ///
    /// # Errors
    /// When an added node does not run, or this one is too busy to tell.
    pub(super) async fn voters_without_disk(&self, added: &[NodeId]) -> Result<Vec<NodeId>, ChangeError> {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        let mut lost = Vec::new();
        for &id in added.iter().filter(|id| **id != self.membership.id) {
            let status = self.node.status().await?;
            if status.role != RoleName::Leader {
                return Ok(Vec::new());
            }
            let reported = self.fetch_status(id, deadline).await?;
            if !reported.forgetful || !is_voter(&status, id) {
                continue;
            }
            // The leader acts only on what the node said in an authenticated message.
            while !self.is_known_to_forget(id).await {
                if Instant::now() >= deadline {
                    return Err(unreachable(
                        id,
                        "has lost its disk, and this leader has not heard of it yet: try again",
                    ));
                }
                sleep(POLL_INTERVAL).await;
            }
            lost.push(id);
        }
        Ok(lost)
    }

    /// Turns voters that have lost their disks into learners, so that the next change can make them voters again.
    ///
    /// # Errors
    /// When the change fails.
    pub(super) async fn take_votes_away(&self, lost: &[NodeId]) -> Result<(), NodeFailure> {
        let change = MembershipChange { learners: lost.to_vec(), ..MembershipChange::default() };
        self.node.change_members(change).await.map(drop)
    }

    /// Makes a change after another one. The core refuses it until that one is complete.
    ///
    /// # Errors
    /// When the change fails, or the other one takes too long.
    pub(super) async fn change_after_another(
        &self,
        change: &MembershipChange,
    ) -> Result<EntryId, NodeFailure> {
        let deadline = Instant::now() + CHANGE_WAIT_MAX;
        loop {
            match self.node.change_members(change.clone()).await {
                Err(NodeFailure::Rejection(Rejection::Refused(Refusal::ChangeUnderWay)))
                    if Instant::now() < deadline =>
                {
                    sleep(POLL_INTERVAL).await;
                }
                result => return result,
            }
        }
    }

    async fn is_known_to_forget(&self, id: NodeId) -> bool {
        let Ok(status) = self.node.status().await else { return false };
        status.progress.iter().any(|peer| peer.id == id && peer.forgetful)
    }

    /// Asks the node for its status until it has started, and has read its directory.
    async fn fetch_status(&self, id: NodeId, deadline: Instant) -> Result<NewVoterStatus, ChangeError> {
        let authority = self.addresses().authority_of(id).unwrap_or_default();
        loop {
            let why = match self.request_status(&authority).await {
                Ok(Some(reported)) if !reported.is_reading() => return Ok(reported),
                Ok(_) if Instant::now() < deadline => {
                    sleep(POLL_INTERVAL).await;
                    continue;
                }
                Ok(_) => "does not get ready: its log says what it waits for".to_owned(),
                Err(why) => why,
            };
            return Err(unreachable(id, &format!("is at {} and {why}", self.addresses().url(&authority))));
        }
    }

    /// Asks once; `None` while the node starts.
    async fn request_status(&self, authority: &str) -> Result<Option<NewVoterStatus>, String> {
        let mut connection = PeerConnection::open(authority, self.tls.as_ref()).await.map_err(no_answer)?;
        let (status, body) =
            connection.get("/v1/status", self.client_token.as_ref()).await.map_err(no_answer)?;
        match status {
            StatusCode::OK => serde_json::from_slice(&body)
                .map(Some)
                .map_err(|error| format!("sends no status of a node ({error})")),
            StatusCode::SERVICE_UNAVAILABLE => Ok(None),
            StatusCode::UNAUTHORIZED => Err(format!(
                "asks for a client token that {} lacks: give all nodes the same --client-token-file",
                self.membership.id
            )),
            other => Err(format!("answers with status {other}")),
        }
    }
}

fn no_answer(error: anyhow::Error) -> String {
    format!("does not answer ({error:#}): make sure that it runs there")
}

fn is_voter(status: &ActorStatus, id: NodeId) -> bool {
    status.voters.contains(&id) || status.outgoing.contains(&id)
}

fn unreachable(id: NodeId, why: &str) -> ChangeError {
    ChangeError::Unreachable(format!("{id} {why}. Nothing was changed"))
}
