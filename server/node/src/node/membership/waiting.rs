//! Logs what a node waits for, from its start until it is ready for the first time.

use std::time::Duration;

use futures_util::future::join_all;
use mini_raft_protocol::NodeId;
use tokio::time::sleep;

use super::Membership;
use super::search::AddressList;
use crate::client::ReportedLoading;
use crate::node::{ActorStatus, NodeFailure, NodeHandle};
use crate::wire::MemberRequest;

/// Delays before a report: the first one, and the upper limit.
const PAUSE_MIN: Duration = Duration::from_secs(3);
const PAUSE_MAX: Duration = Duration::from_secs(60);

/// Returns when it finds the node ready.
pub(in crate::node) async fn explain_wait(membership: Membership, node: NodeHandle) {
    let mut pause = PAUSE_MIN;
    loop {
        sleep(pause).await;
        pause = (pause * 2).min(PAUSE_MAX);
        let (what, mut peers) = match node.status().await {
            Ok(status) if status.ready || status.stopping => return,
            Ok(status) => (describe_wait(&membership, &status), status.members().into_iter().collect()),
            Err(NodeFailure::Loading(ReportedLoading { done, total, .. })) => {
                tracing::info!("this node is not ready: it has read {done} of {total} bytes of its data");
                continue;
            }
            Err(_) => ("it waits for its peers, or for its disk".to_owned(), Vec::new()),
        };
        let is_member = peers.contains(&membership.id);
        if peers.is_empty() {
            peers.extend(membership.addresses().others());
        }
        let errors = join_all(peers.into_iter().map(|peer| error_of(&membership, peer, is_member))).await;
        let mut parts = vec![what];
        parts.extend(errors.into_iter().flatten());
        tracing::warn!("this node is not ready: {}", parts.join("; "));
    }
}

/// Says in words what a node with this status waits for.
fn describe_wait(membership: &Membership, status: &ActorStatus) -> String {
    let id = status.id;
    match status {
        ActorStatus { contradiction: Some(why), .. } | ActorStatus { conflict: Some(why), .. } => why.clone(),
        ActorStatus { missing_file: Some(why), .. } => why.clone(),
        ActorStatus { disk_full: true, .. } => "it waits for room on its disk".to_owned(),
        ActorStatus { leader: None, .. } if !status.members().contains(&id) => {
            "it is not a member, and waits for a leader to add it".to_owned()
        }
        ActorStatus { leader: None, forgetful: true, .. } => format!(
            "it has no vote until a leader admits it, and that leader must reach it at {}. If half of the voters have \
             lost their disks, none can be elected, and `mini-raft status` says what to do",
            membership.addresses().url_of(id).unwrap_or_default()
        ),
        ActorStatus { leader: None, .. } => format!(
            "it waits for a leader, which needs a majority of the voters, and must reach this node at {}. If the \
             node was removed, it waits for `mini-raft members --add {id}`",
            membership.addresses().url_of(id).unwrap_or_default()
        ),
        ActorStatus { forgetful: true, .. } if !membership.is_joining() => format!(
            "it has started without its data. Check --data, and that its disk is mounted. If the data is lost, run \
             `mini-raft members --add {id}`{}",
            if status.learners.contains(&id) { ", and then use --learner" } else { "" }
        ),
        _ => format!(
            "it catches up with the leader, and has applied the log up to entry {}",
            status.last_applied
        ),
    }
}

/// Why this member cannot be reached now, or does not reach this node.
async fn error_of(membership: &Membership, id: NodeId, is_member: bool) -> Option<String> {
    let authority = membership.addresses().authority_of(id)?;
    match membership.identify(&authority).await {
        Ok(found) if found.id != id => Some(format!(
            "{authority} leads to {}, not to {id}: check the --id of that node, and its address",
            found.id
        )),
        Ok(_) if is_member && !membership.addresses().has_moved() => {
            let own = membership.addresses().authority_of(membership.id)?;
            let list: AddressList =
                membership.caller.call(&authority, &MemberRequest::Addresses).await.ok()?;
            let other = list.get(&membership.id)?;
            if *other == own {
                return None;
            }
            Some(format!("{id} looks for this node at {other}, and only --advertise-url tells it of a move"))
        }
        Ok(_) => None,
        Err(error) => Some(format!("{id} at {authority} {error}")),
    }
}
