//! Keeps up with the address of one peer: exchanges address books with it, and notices a move that it has given up.

use std::time::Duration;

use mini_raft_protocol::NodeId;
use tokio::time::sleep;

use super::{CallError, Membership};
use crate::wire::{Applicant, MemberRequest};

/// Delay before a failed exchange is repeated.
const PAUSE: Duration = Duration::from_millis(500);

/// Passes each new book to a peer that has answered a hello at this `HOST:PORT`, and takes the peer's if that is later.
/// Returns when the peer has another address.
pub(in crate::node) async fn share_books(membership: Membership, peer: NodeId, authority: Option<String>) {
    let Some(authority) = authority else { return };
    let addresses = membership.addresses();
    let (mut changes, mut shared) = (addresses.subscribe(), 0);
    while addresses.authority_of(peer).as_ref() == Some(&authority) {
        let book = addresses.book();
        let version = book.version;
        if version <= shared {
            // This does not fail: `addresses` holds the sender.
            let _ = changes.changed().await;
            continue;
        }
        match membership.caller.call(&authority, &MemberRequest::Share(book)).await {
            Ok(theirs) => {
                addresses.adopt(&theirs);
                shared = theirs.version;
            }
            Err(CallError::OldVersion) => {
                tracing::warn!(%peer, "{peer} runs an older version, which cannot follow joins and moves: update it");
                shared = version;
            }
            Err(_) => sleep(PAUSE).await,
        }
    }
}

/// Goes back to the former address of a peer that cannot be reached at its new one, if the peer runs there.
pub(in crate::node) async fn look_at_former_address(membership: &Membership, peer: NodeId) {
    let addresses = membership.addresses();
    let Some(former) = addresses.replaced_authority_of(peer) else { return };
    let found = membership.caller.call::<Applicant>(&former, &MemberRequest::Identify).await;
    let is_there = found.is_ok_and(|found| found.id == peer && found.authority == former);
    if is_there && addresses.replaced_authority_of(peer).as_ref() == Some(&former) {
        tracing::info!(%peer, "{peer} runs at {former}, so this node uses that address again");
        addresses.redirect(peer, former);
    }
}
