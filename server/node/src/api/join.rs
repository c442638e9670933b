//! `/raft/v1/members`: the requests of nodes that join or move. `node/membership` takes the steps.
//! `/raft/v1/identity`: the question to which cluster this node belongs, which `node/identity` answers.

use std::time::Duration;

use axum::extract::{Request, State};

use super::problem::Problem;
use super::request::read_body_within;
use super::{App, peer};
use crate::wire::MemberRequest;

/// Limits for a request, whose sender is not authenticated before all of it is here. The longest holds a book.
const BODY_BYTES_MAX: usize = 16 << 10;
const BODY_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) async fn report(State(app): State<App>, request: Request) -> Result<Vec<u8>, Problem> {
    let body = read_body_within(request.into_body(), BODY_BYTES_MAX, BODY_TIMEOUT).await?;
    app.peer_auth.identity().answer(&body).map_err(|rejected| peer::refused(&app, &rejected))
}

/// Verifies a signed request about members, and returns the signed reply. Unless the request asks for something else,
/// the reply is this node's address book.
pub(super) async fn serve(State(app): State<App>, request: Request) -> Result<Vec<u8>, Problem> {
    let body = read_body_within(request.into_body(), BODY_BYTES_MAX, BODY_TIMEOUT).await?;
    let codec = app.membership.codec();
    let (nonce, request) = codec.open_request(&body).map_err(|rejected| peer::refused(&app, &rejected))?;
    let problem = |error| Problem::of_change(error, &app, "");
    match request {
        MemberRequest::Identify => {
            let own =
                app.membership.describe_self().ok_or_else(|| problem(app.node.not_ready_reason().into()))?;
            return Ok(codec.reply(nonce, &own));
        }
        MemberRequest::Disks => return Ok(codec.reply(nonce, &app.membership.seen_disks())),
        MemberRequest::Addresses => return Ok(codec.reply(nonce, &app.addresses().accepted_by_cluster())),
        MemberRequest::Share(book) => app.addresses().adopt(&book),
        MemberRequest::MayJoin(id, authority) => {
            app.coordinator.may_join(id, &authority).await.map_err(problem)?
        }
        MemberRequest::Join(applicant) => app.coordinator.join(&applicant).await.map_err(problem)?,
        MemberRequest::Move(applicant) => app.coordinator.relocate(&applicant).await.map_err(problem)?,
    }
    Ok(codec.reply(nonce, &app.addresses().book()))
}
