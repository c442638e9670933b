//! Asks the peers of an empty node whether they know another disk of it, and whether they have a log.
//!
//! The answer to a hello proves who the peer is, and names the disk that it knows. It says nothing about the peer's log,
//! and a node refuses an answer with more fields. So the node then reads `/v1/status` over the same connection.

use anyhow::{Context, Result, bail};
use hyper::StatusCode;
use mini_raft_protocol::{Index, NodeId};
use serde::Deserialize;
use tokio::task::JoinSet;

use super::decision::{Answer, Answers};
use crate::node::membership::Addresses;
use crate::node::peers::auth::PeerAuth;
use crate::node::peers::connection::PeerConnection;
use crate::node::peers::refusal_log::Refused;
use crate::platform::tls::HandshakeFailed;
use crate::settings::ClientToken;

/// The part of a peer's status that describes its log.
#[derive(Debug, Deserialize)]
struct PeerStatus {
    last_index: Index,
    voters: Vec<NodeId>,
    outgoing: Vec<NodeId>,
    forgetful: bool,
}

/// Asks all peers at once, for a node with this disk. The round ends early if a peer knows another disk.
pub(super) async fn ask_all(
    peer_auth: &PeerAuth,
    addresses: &Addresses,
    disk_id: u64,
    token: Option<&ClientToken>,
) -> Answers {
    let mut questions = JoinSet::new();
    for peer in addresses.others() {
        let peer_auth = peer_auth.clone();
        let token = token.cloned();
        questions.spawn(async move {
            let connection = match peer_auth.open_connection(peer).await {
                Ok(connection) => connection,
                // The peer has accepted the connection, so it runs, and may have a log.
                Err(error) if error.is::<HandshakeFailed>() => {
                    return (peer, Answer::Failed(error.to_string()));
                }
                Err(_) => return (peer, Answer::Down),
            };
            let answer = ask(&peer_auth, peer, connection, disk_id, token.as_ref()).await;
            (peer, answer.unwrap_or_else(|error| Answer::Failed(format!("{error:#}"))))
        });
    }
    // This stays for the peers that have not answered when the round ends.
    let cancelled = Answer::Failed("the question was cancelled".to_owned());
    let mut answers: Answers = addresses.others().map(|peer| (peer, cancelled.clone())).collect();
    while let Some(Ok((peer, answer))) = questions.join_next().await {
        let is_decisive = answer == Answer::KnowsOtherDisk;
        answers.insert(peer, answer);
        if is_decisive {
            break;
        }
    }
    answers
}

/// Asks one peer: a hello shows whether it knows another disk of this node, and its status whether it has a log.
async fn ask(
    peer_auth: &PeerAuth,
    peer: NodeId,
    mut connection: PeerConnection,
    disk_id: u64,
    token: Option<&ClientToken>,
) -> Result<Answer> {
    let reply = peer_auth.say_hello(peer, &mut connection).await?;
    if reply.known_disk.is_some_and(|known| known != disk_id) {
        return Ok(Answer::KnowsOtherDisk);
    }
    let (status, body) = connection.get("/v1/status", token).await?;
    answer_of_status(peer, status, &body)
}

/// Reads the status of a peer that has answered a hello, and so has read its data directory.
fn answer_of_status(peer: NodeId, status: StatusCode, body: &[u8]) -> Result<Answer> {
    if status == StatusCode::UNAUTHORIZED {
        bail!("it asks for another client token: give all nodes the same --client-token-file");
    }
    if status != StatusCode::OK {
        let refused = Refused::of(peer, status, body);
        // Only a node with an empty disk is still starting now.
        return if refused.is_starting() { Ok(Answer::Empty) } else { Err(refused.into()) };
    }
    let PeerStatus { last_index, voters, outgoing, forgetful } =
        serde_json::from_slice(body).context("its status cannot be read")?;
    if last_index == Index::ZERO {
        return Ok(Answer::Empty);
    }
    let voters = if forgetful {
        // It may report its own `--peers` as the voters.
        Vec::new()
    } else if outgoing.is_empty() {
        voters
    } else {
        // The change may still be undone. If it is not, the log brings the new voters.
        outgoing
    };
    Ok(Answer::HasLog { last_index, voters })
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn answer(status: u16, body: &Value) -> Option<Answer> {
        let status = StatusCode::from_u16(status).expect("a status");
        answer_of_status(NodeId(1), status, body.to_string().as_bytes()).ok()
    }

    fn status(last_index: u64, outgoing: &[&str], forgetful: bool) -> Value {
        json!({ "last_index": last_index, "voters": ["node-1"], "outgoing": outgoing, "forgetful": forgetful })
    }

    #[test]
    fn a_peer_counts_as_empty_only_if_it_says_so() {
        assert_eq!(answer(200, &status(0, &[], false)), Some(Answer::Empty));
        assert_eq!(answer(503, &json!({ "code": "starting" })), Some(Answer::Empty));
        for (status, code) in [(503, "stopping"), (429, "overloaded"), (401, "unauthorized"), (200, "")] {
            assert_eq!(answer(status, &json!({ "code": code })), None, "{status}");
        }
    }

    #[test]
    fn only_voters_that_the_cluster_has_agreed_on_are_taken() {
        let log = |voters: &[NodeId]| Some(Answer::HasLog { last_index: Index(4), voters: voters.to_vec() });
        assert_eq!(answer(200, &status(4, &[], false)), log(&[NodeId(1)]));
        assert_eq!(answer(200, &status(4, &["node-0"], false)), log(&[NodeId(0)]));
        assert_eq!(answer(200, &status(4, &[], true)), log(&[]));
    }
}
