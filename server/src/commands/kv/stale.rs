//! Chooses the node for a stale read, and says what the answer lacks, so that nobody takes the keys of a removed, emptied
//! or restarted node for those of the cluster.

use std::time::Duration;

use futures_util::future::join_all;
use mini_raft_node::client::kv::{FetchedValue, RequestedConsistency, Served};
use mini_raft_node::client::view::status_of;
use mini_raft_node::client::{CallFailure, ClusterClient, NodeStatus};

use crate::output::pipe;
use crate::output::text::escape;

const OUTSIDE: &str = "it has been removed from the cluster, or is not added yet";

pub(super) async fn get(
    client: &mut ClusterClient,
    key: &str,
    status_timeout: Duration,
) -> anyhow::Result<Option<FetchedValue>> {
    prefer_member(client, status_timeout).await?;
    let found = client.get(key, RequestedConsistency::Stale).await?;
    match &found {
        Some(found) => check(client, &found.served).await?,
        None => check_miss(client).await?,
    }
    Ok(found)
}

/// Turns the client to the best of its nodes, unless the first one that answers is a ready member.
///
/// # Errors
/// If no node answers.
pub(super) async fn prefer_member(
    client: &mut ClusterClient,
    status_timeout: Duration,
) -> Result<(), CallFailure> {
    // A user who names one node wants the keys of that node.
    if client.nodes().len() == 1 {
        return Ok(());
    }
    let mut best = match client.status().await {
        Ok(first) if is_outside(&first) || !first.ready => first,
        Err(failure @ CallFailure::Unavailable(_)) => return Err(failure),
        // After any other error, the read may still work, or else it reports the cause.
        _ => return Ok(()),
    };
    let mut urls = client.nodes().to_vec();
    urls.retain(|url| !client.is_silent(url));
    let within = status_timeout.min(client.timeout());
    let answers = join_all(urls.iter().map(|url| status_of(client.http(), url, within))).await;
    for (url, answer) in urls.iter().zip(answers) {
        if let Ok(status) = answer
            && status.cluster == best.cluster
            && rank(&status) > rank(&best)
        {
            client.prefer(url);
            best = status;
        }
    }
    Ok(())
}

/// A node of higher rank is likely to have newer keys.
fn rank(status: &NodeStatus) -> (bool, u64, bool) {
    let is_member = !is_outside(status);
    (status.ready && is_member, status.last_applied, is_member)
}

/// Whether the node knows the members, and is not among them. An outgoing voter does not count as a member, because a
/// removed node may never hear that its removal is complete.
fn is_outside(status: &NodeStatus) -> bool {
    !status.voters.is_empty() && !status.voters.contains(&status.id) && !status.learners.contains(&status.id)
}

/// Asks the node that served a stale read for its status, and warns if the answer lacks more than the latest writes.
///
/// # Errors
/// If the node has applied nothing, so that its answer says nothing about the keys.
pub(super) async fn check(client: &mut ClusterClient, served: &Served) -> anyhow::Result<()> {
    let status = client.status().await.ok();
    // A proxy may have passed this request to another node.
    let status = status.filter(|status| served.by.as_ref().is_none_or(|by| *by == status.id));
    warn(served, status.as_ref())
}

/// Like [`check`], for a stale read that has not found its key.
///
/// # Errors
/// Also if the key may be in entries that the node cannot apply. It may have served that key before a crash.
async fn check_miss(client: &mut ClusterClient) -> anyhow::Result<()> {
    let status = client.status().await.ok();
    if let Some(status) = &status
        && status.leader.is_none()
        && status.last_applied < status.last_index
    {
        let why = unapplied(status.last_applied, status);
        return Err(cannot_tell(&escape(&status.id), &why).into());
    }
    warn(&Served::default(), status.as_ref())
}

fn cannot_tell(node: &str, why: &str) -> CallFailure {
    CallFailure::Unavailable(format!("{node} cannot tell which keys exist, so ask another node: {why}"))
}

fn warn(served: &Served, status: Option<&NodeStatus>) -> anyhow::Result<()> {
    if let Some(warning) = warning_about(served, status)? {
        pipe::to_stderr(&format!("warning: {warning}\n"))?;
    }
    Ok(())
}

/// The warning for a stale read, from the headers of its answer and the status of the node that served it; `None` if
/// nothing suggests that the node is behind. Fails if the node has applied no entry at all.
fn warning_about(served: &Served, status: Option<&NodeStatus>) -> Result<Option<String>, CallFailure> {
    // Prefer the headers: they describe the read itself, and the status was requested after it.
    let node = escape(served.by.as_deref().or(status.map(|status| status.id.as_str())).unwrap_or("the node"));
    let applied = served.index.or(status.map(|status| status.last_applied));
    // With nothing applied, every key seems to be missing. A script must not take that for an answer.
    if applied == Some(0) {
        let why = match status {
            Some(status) if status.last_index > 0 => unapplied(0, status),
            Some(status) if status.forgetful && !status.joining => "it has lost its disk".to_owned(),
            _ => "it has applied no entry yet".to_owned(),
        };
        return Err(cannot_tell(&node, &why));
    }
    let (Some(applied), Some(status)) = (applied, status) else {
        return Ok(Some(format!("keys may be missing or old: {node} did not report its status")));
    };
    if is_outside(status) {
        return Ok(Some(format!("keys may be missing or old on {node}: {OUTSIDE}")));
    }
    if status.ready {
        return Ok(None);
    }
    // A member that is not ready may still have all keys, so warn only if there is a reason to doubt that.
    let why = if applied < status.last_index {
        unapplied(applied, status)
    } else if status.forgetful && !status.joining {
        format!("it has lost its disk, and has got the log back up to entry {applied}")
    } else if status.leader.is_none() {
        format!("it does not know a leader, and other nodes may have entries after its last one, {applied}")
    } else if status.apply_stalled {
        format!("it has stopped at entry {applied}, although the leader has committed more. Ask another node")
    } else {
        return Ok(None);
    };
    Ok(Some(format!("keys may be missing or old on {node}: {why}")))
}

fn unapplied(applied: u64, status: &NodeStatus) -> String {
    if is_outside(status) {
        return OUTSIDE.to_owned();
    }
    let next = if status.missing_file.is_some() {
        "It has lost a file, so stop no node before you have read \"Deleted files\" in docs/operations.md"
    } else if status.leader.is_some() || status.loading.is_some() {
        "Try again when it has caught up"
    } else {
        "It needs a leader for that. If a majority of the disks is lost, `mini-raft recover` saves all its entries"
    };
    format!("it has not applied entries {} to {} of its log. {next}", applied + 1, status.last_index)
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use serde_json::json;

    use super::*;

    /// A follower without a leader.
    fn alone(last_applied: u64, last_index: u64) -> NodeStatus {
        let status = json!({
            "id": "node-1", "role": "follower", "term": 1,
            "commit_index": last_applied, "last_applied": last_applied, "last_index": last_index,
        });
        serde_json::from_value(status).expect("a status")
    }

    fn at(index: u64) -> Served {
        Served { by: Some("node-1".to_owned()), index: Some(index), term: Some(1) }
    }

    #[test]
    fn a_stale_read_fails_if_its_node_had_applied_nothing() {
        let ready = NodeStatus { ready: true, ..alone(9, 9) };
        for status in [None, Some(&alone(0, 0)), Some(&alone(0, 9)), Some(&ready)] {
            assert_matches!(warning_about(&at(0), status), Err(CallFailure::Unavailable(_)), "{status:?}");
        }
    }

    #[test]
    fn a_warning_names_what_is_missing() {
        let warning = |status: Option<&NodeStatus>| warning_about(&at(5), status).expect("an answer");
        let names =
            |status: Option<&NodeStatus>, text: &str| warning(status).is_some_and(|it| it.contains(text));
        assert!(names(Some(&alone(5, 9)), "entries 6 to 9"));
        let deleted = NodeStatus { missing_file: Some("a segment".to_owned()), ..alone(5, 9) };
        assert!(names(Some(&deleted), "stop no node") && !names(Some(&deleted), "recover"));
        assert!(names(Some(&alone(5, 5)), "does not know a leader"));
        let lost = NodeStatus { forgetful: true, ..alone(5, 5) };
        assert!(names(Some(&lost), "lost its disk"));
        assert!(!names(Some(&NodeStatus { joining: true, ..lost }), "lost its disk"));
        let stalled = NodeStatus { apply_stalled: true, leader: Some("node-0".to_owned()), ..alone(5, 5) };
        assert!(names(Some(&stalled), "stopped at entry 5"));
        assert!(names(None, "did not report"));
        assert_eq!(warning(Some(&NodeStatus { ready: true, ..alone(5, 9) })), None, "the usual lag");
    }
}
