//! Requests of operators: change the members, transfer leadership, take a snapshot.

use axum::Json;
use axum::extract::{Request, State};
use axum::http::Uri;
use mini_raft_protocol::{Index, MembershipChange, NodeId, Term};
use serde::{Deserialize, Serialize};

use super::App;
use super::problem::Problem;
use super::request::{ForwardOnly, json_of, options_of, path_and_query};
use crate::node::{ChangedMembers, list_ids};

/// The body of `POST /v1/members`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct MembersWanted {
    #[serde(default)]
    add: Vec<NodeId>,
    #[serde(default)]
    remove: Vec<NodeId>,
    #[serde(default)]
    learners: Vec<NodeId>,
}

/// The answer to `POST /v1/members`.
#[derive(Debug, Serialize)]
pub(super) struct MembersView {
    voters: Vec<NodeId>,
    learners: Vec<NodeId>,
    index: Index,
}

pub(super) async fn members(State(app): State<App>, request: Request) -> Result<Json<MembersView>, Problem> {
    let uri = request.uri().clone();
    options_of::<ForwardOnly>(&uri)?;
    let MembersWanted { add, remove, learners } = json_of(request).await?;
    let changed = app.coordinator.change_members(MembershipChange { add, remove, learners }).await;
    let ChangedMembers { voters, learners, index } =
        changed.map_err(|error| Problem::of_change(error, &app, path_and_query(&uri)))?;
    Ok(Json(MembersView { voters, learners, index }))
}

/// The body of `POST /v1/transfer`.
#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct TransferWanted {
    #[serde(default)]
    to: Option<NodeId>,
}

/// The answer to `POST /v1/transfer`.
#[derive(Debug, Serialize)]
pub(super) struct TransferView {
    leader: NodeId,
    term: Term,
}

/// `POST /v1/transfer`: hands leadership to the node in the body, or to any other voter, and names the new leader.
pub(super) async fn transfer(
    State(app): State<App>,
    request: Request,
) -> Result<Json<TransferView>, Problem> {
    let uri = request.uri().clone();
    options_of::<ForwardOnly>(&uri)?;
    let TransferWanted { to } = json_of(request).await?;
    if let Some(stranger) = to.filter(|id| app.url_of(*id).is_none()) {
        let known: Vec<NodeId> = app.peers().map(|(id, _)| id).collect();
        return Err(Problem::unknown_node(stranger, &format!("known are {}", list_ids(&known))));
    }
    let (leader, term) = app.node.transfer(to).await.map_err(|failure| app.problem(failure, &uri))?;
    Ok(Json(TransferView { leader, term }))
}

/// The answer of `POST /v1/snapshot`.
#[derive(Debug, Serialize)]
pub(super) struct SnapshotView {
    index: Index,
    term: Term,
}

pub(super) async fn snapshot(State(app): State<App>, uri: Uri) -> Result<Json<SnapshotView>, Problem> {
    options_of::<ForwardOnly>(&uri)?;
    let covered = app.node.take_snapshot().await.map_err(|failure| app.problem(failure, &uri))?;
    Ok(Json(SnapshotView { index: covered.index, term: covered.term }))
}
