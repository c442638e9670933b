//! Checks the nodes that are to become voters: do they run, and have they kept their disks?
//!
//! The core waits for a new voter until it has the log, and gives up after a while. If the node does not run at all,
//! this check reports it sooner, with the cause. And a voter that has lost its disk still counts as a voter in the
//! core, so that adding it would change nothing: a separate change must first make it a learner (see
//! `HardState::forgetful` in the core).

use std::time::Duration;

use axum::body::Bytes;
use axum::http::StatusCode;
use http_body_util::{BodyExt, Full, Limited};
use hyper::Request;
use mini_raft_protocol::{EntryId, MembershipChange, NodeId, Refusal, RoleName};
use serde::Deserialize;
use tokio::time::{Instant, sleep, timeout};

use super::App;
use super::problem::Problem;
use crate::client::{ReportedLoading, innermost};
use crate::node::{ActorStatus, NodeFailure, Rejection};

/// How long a new voter may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a new voter may take to start, and to tell the leader that its disk is lost.
const WAIT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to retry a change while another one is under way.
const CHANGE_WAIT_MAX: Duration = Duration::from_secs(5);
/// The time between two checks.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The most bytes of a status.
const STATUS_BYTES_MAX: usize = 1 << 20;

/// The part of a node's status that matters here.
#[derive(Debug, Deserialize)]
struct NewcomerStatus {
    forgetful: bool,
    loading: Option<ReportedLoading>,
}

impl NewcomerStatus {
    /// Whether the node still reads its directory. It says that it is not forgetful then, but does not know.
    fn is_reading(&self) -> bool {
        self.loading.as_ref().is_some_and(|loading| loading.doing == "reading")
    }
}

/// The added nodes that are voters already and have lost their disks, as far as the leader knows. Empty if this node
/// does not lead, because then it cannot change anything.
///
/// # Errors
/// When an added node does not run, or this one is too busy to tell.
pub(super) async fn voters_without_disk(app: &App, added: &[NodeId]) -> Result<Vec<NodeId>, Problem> {
    let deadline = Instant::now() + WAIT_TIMEOUT;
    let mut lost = Vec::new();
    for &id in added.iter().filter(|id| **id != app.id()) {
        let status = app.node.status().await.map_err(|failure| Problem::of(failure, app, ""))?;
        if status.role != RoleName::Leader {
            return Ok(Vec::new());
        }
        let is_voter = is_voter(&status, id);
        let portrait = fetch_status(app, id, deadline, |it| !is_voter || !it.is_reading()).await?;
        if !portrait.forgetful || !is_voter {
            continue;
        }
        // The leader acts only on what the node said in an authenticated message.
        while !is_known_to_forget(app, id).await {
            if Instant::now() >= deadline {
                return Err(unreachable(id, "has lost its disk, and this leader has not heard of it yet"));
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
pub(super) async fn take_votes_away(app: &App, lost: &[NodeId]) -> Result<(), NodeFailure> {
    let change = MembershipChange { learners: lost.to_vec(), ..MembershipChange::default() };
    app.node.change_members(change).await.map(drop)
}

/// Makes a change after another one. The core refuses it until that one is complete.
///
/// # Errors
/// When the change fails, or the other one takes too long.
pub(super) async fn change_after_another(
    app: &App,
    change: &MembershipChange,
) -> Result<EntryId, NodeFailure> {
    let deadline = Instant::now() + CHANGE_WAIT_MAX;
    loop {
        match app.node.change_members(change.clone()).await {
            Err(NodeFailure::Rejection(Rejection::Refused(Refusal::ChangeUnderWay)))
                if Instant::now() < deadline =>
            {
                sleep(POLL_INTERVAL).await;
            }
            result => return result,
        }
    }
}

fn is_voter(status: &ActorStatus, id: NodeId) -> bool {
    status.voters.contains(&id) || status.outgoing.contains(&id)
}

async fn is_known_to_forget(app: &App, id: NodeId) -> bool {
    let status = app.node.status().await.ok();
    status.is_some_and(|status| status.progress.iter().any(|it| it.id == id && it.forgetful))
}

/// Asks the node for its status until it has started, and the status tells enough.
async fn fetch_status(
    app: &App,
    id: NodeId,
    deadline: Instant,
    tells_enough: impl Fn(&NewcomerStatus) -> bool,
) -> Result<NewcomerStatus, Problem> {
    let url = app.url_of(id).unwrap_or_default();
    loop {
        let why = match timeout(ANSWER_TIMEOUT, ask(app, &url)).await {
            Ok(Ok(Some(portrait))) if tells_enough(&portrait) => return Ok(portrait),
            Ok(Ok(_)) if Instant::now() < deadline => {
                sleep(POLL_INTERVAL).await;
                continue;
            }
            Ok(Ok(_)) => "does not get ready".to_owned(),
            Ok(Err(why)) => format!("does not answer ({why})"),
            Err(_) => format!("does not answer within {} s", ANSWER_TIMEOUT.as_secs()),
        };
        return Err(unreachable(id, &format!("is at {url} and {why}")));
    }
}

/// Asks once; `None` while the node starts.
async fn ask(app: &App, url: &str) -> Result<Option<NewcomerStatus>, String> {
    let request = Request::get(format!("{url}/v1/status")).body(Full::new(Bytes::new()));
    let mut request = request.map_err(|error| error.to_string())?;
    app.authorize(request.headers_mut());
    let response = app.http.request(request).await.map_err(|error| innermost(&error).to_string())?;
    let status = response.status();
    let body = Limited::new(response.into_body(), STATUS_BYTES_MAX).collect().await;
    let body = body.map_err(|error| error.to_string())?.to_bytes();
    match status {
        StatusCode::OK => serde_json::from_slice(&body).map(Some).map_err(|error| error.to_string()),
        StatusCode::SERVICE_UNAVAILABLE => Ok(None),
        other => Err(format!("status {other}")),
    }
}

fn unreachable(id: NodeId, why: &str) -> Problem {
    let detail = format!("{id} {why}: make sure that it runs, then add it again. Nothing was changed");
    Problem::new(StatusCode::CONFLICT, "node_unreachable", detail)
}
