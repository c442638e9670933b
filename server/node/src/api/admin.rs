//! Requests of operators: change the members, transfer leadership, take a snapshot.

use std::time::Duration;

use axum::Json;
use axum::extract::{Request, State};
use axum::http::{StatusCode, Uri};
use mini_raft_protocol::{Index, MembershipChange, NodeId, Refusal, RoleName, Term};
use serde::{Deserialize, Serialize};

use super::problem::Problem;
use super::request::{ForwardOnly, json_of, options_of};
use super::{App, applicants, newcomers};
use crate::node::{ActorStatus, NodeFailure, Rejection};

/// Maximum delay on the network of the last message from a node that has died.
const NETWORK_DELAY_MAX: Duration = Duration::from_millis(100);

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
    if let Some(stranger) = add.iter().chain(&learners).find(|id| app.url_of(**id).is_none()) {
        let mend = "start it with --join and the URL of a member, and it adds itself";
        return Err(unknown_node(*stranger, mend));
    }
    applicants::may_add(&app, &add.iter().chain(&learners).copied().collect()).await?;
    let leaving = [&remove[..], &learners].concat();
    let wanted = MembershipChange { add, remove, learners };
    if !app.addresses().book().exists() || leaving.is_empty() {
        return change(&app, wanted, &uri).await.map(Json);
    }
    // A node that is taken out while it joins must not add itself again.
    let _no_join_meanwhile = app.changing_members.lock().await;
    status_if_known(&app, &wanted.remove, &uri).await?;
    let cancelled = applicants::cancel_joins(&app, &leaving, &uri).await?;
    match change(&app, wanted, &uri).await {
        Err(problem) if !cancelled.is_empty() => {
            Err(problem.after(&format!("the join of {} is cancelled", list(&cancelled))))
        }
        result => result.map(Json),
    }
}

/// The status of this node, if it knows all nodes that should be removed.
async fn status_if_known(app: &App, remove: &[NodeId], uri: &Uri) -> Result<ActorStatus, Problem> {
    let status = app.node.status().await.map_err(|failure| app.problem(failure, uri))?;
    match remove.iter().find(|id| app.url_of(**id).is_none() && !status.members().contains(id)) {
        Some(stranger) => Err(unknown_node(*stranger, "no member has this name, so it cannot be removed")),
        None => Ok(status),
    }
}

/// Changes the members. `uri` is that of the request.
pub(super) async fn change(app: &App, change: MembershipChange, uri: &Uri) -> Result<MembersView, Problem> {
    let declined = |failure| app.problem(failure, uri);
    let before = status_if_known(app, &change.remove, uri).await?;
    if before.role == RoleName::Leader {
        // The core counts on each node that it has heard from within an election timeout. After this wait, a node that
        // died just before this request has been silent for longer.
        tokio::time::sleep(app.election_timeout + NETWORK_DELAY_MAX).await;
    }
    let lost = newcomers::voters_without_disk(app, &change.add).await?;
    let entry = if lost.is_empty() {
        app.node.change_members(change.clone()).await.map_err(|failure| match failure {
            NodeFailure::Rejection(Rejection::Refused(Refusal::BadChange)) => bad_change(&before, &change),
            failure => declined(failure),
        })?
    } else {
        newcomers::take_votes_away(app, &lost).await.map_err(declined)?;
        newcomers::change_after_another(app, &change).await.map_err(|failure| {
            let done = format!("only the first step is done, which took the vote of {} away", list(&lost));
            declined(failure).after(&done)
        })?
    };
    let status = app.node.status().await.map_err(|failure| {
        declined(failure).after(&format!("the change is committed by entry {}", entry.index))
    })?;
    Ok(MembersView { voters: status.voters, learners: status.learners, index: entry.index })
}

/// Explains why the core refuses a change that can never succeed.
fn bad_change(before: &ActorStatus, change: &MembershipChange) -> Problem {
    let MembershipChange { add, remove, learners } = change;
    let mut named: Vec<NodeId> = [add, remove, learners].into_iter().flatten().copied().collect();
    named.sort_unstable();
    let belongs = |id: &NodeId| before.voters.contains(id) || before.learners.contains(id);
    let is_so = add.iter().all(|id| before.voters.contains(id))
        && learners.iter().all(|id| before.learners.contains(id))
        && !remove.iter().any(belongs);
    let why = match named.windows(2).find(|two| two[0] == two[1]) {
        Some(twice) => format!("{} is named twice", twice[0]),
        None if is_so => "the members are already as requested".to_owned(),
        None => "nobody would be left to vote".to_owned(),
    };
    Problem::new(StatusCode::CONFLICT, "bad_change", format!("{why}: nothing was changed"))
}

pub(super) fn unknown_node(id: NodeId, mend: &str) -> Problem {
    let detail = format!("no node {id} is known here, it has no address: {mend}");
    Problem::new(StatusCode::BAD_REQUEST, "unknown_node", detail)
}

pub(super) fn list(ids: &[NodeId]) -> String {
    ids.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ")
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

pub(super) async fn transfer(
    State(app): State<App>,
    request: Request,
) -> Result<Json<TransferView>, Problem> {
    let uri = request.uri().clone();
    options_of::<ForwardOnly>(&uri)?;
    let TransferWanted { to } = json_of(request).await?;
    if let Some(stranger) = to.filter(|id| app.url_of(*id).is_none()) {
        let known: Vec<NodeId> = app.peers().map(|(id, _)| id).collect();
        return Err(unknown_node(stranger, &format!("known are {}", list(&known))));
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
