//! Keeps a copy of a cluster apart from its original, and brings the nodes of a move together.
//!
//! A start with a `--peers` that replaces the address of a peer puts a node on the *branch* of that list
//! (`membership/addresses.rs`), and a node that joins takes the branch of its cluster. The branch is a part of the name
//! in every frame and request, so nodes on different branches refuse each other at any address.
//!
//! One list may replace an address at one node, and none at another that knows more or less. So a node that is refused
//! asks the nodes in its list, and takes the branch of one in the three cases of [`follows`]. In none of them can the
//! two nodes run beside copies of themselves.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::join_all;
use mini_raft_protocol::NodeId;
use tokio::time::sleep;

use super::ClusterIdentity;
use super::report::{Question, Report};
use crate::node::peers::connection::PeerConnection;
use crate::settings::NodeTls;
use crate::settings::peers::hash_of;

/// Minimum time between two rounds of questions.
const PAUSE: Duration = Duration::from_millis(200);

/// Runs for as long as the node does.
pub(in crate::node) async fn follow_branch(identity: ClusterIdentity, tls: Option<NodeTls>) {
    let addresses = &identity.0.addresses;
    loop {
        identity.0.refusal.notified().await;
        let ask = async |(id, authority): (NodeId, String)| {
            let connection = PeerConnection::open(&authority, tls.as_ref()).await.ok()?;
            let question = Question { from: identity.report(), known_as: None };
            Some((id, identity.ask(connection, &question).await.ok()??)).filter(|(id, it)| it.id == *id)
        };
        let others = addresses.known().listed.into_iter().filter(|(id, _)| *id != identity.0.id);
        let listed: BTreeMap<_, _> = join_all(others.map(ask)).await.into_iter().flatten().collect();
        let own = identity.report();
        if let Some(peer) = listed.values().find(|peer| follows(&own, peer, addresses.proposed(), &listed)) {
            tracing::info!("this node takes the branch of {}, which fits its --peers", peer.id);
            addresses.set_branch(peer.branch.clone());
        }
        sleep(PAUSE).await;
    }
}

/// Whether the node `own`, which was started with this list, takes the branch of a peer. `found` has the nodes that
/// answer at their addresses in the list.
fn follows(
    own: &Report,
    peer: &Report,
    list: &BTreeMap<NodeId, String>,
    found: &BTreeMap<NodeId, Report>,
) -> bool {
    let is_empty = own.is_empty && own.members.is_empty() && own.branch.is_empty();
    // A flag that is older than the move of a node must not lead anywhere.
    let is_current = |(id, at)| own.addresses.get(id) == Some(at) || found.contains_key(id);
    let has_same_list = peer.branch == hash_of(list) && list.iter().all(is_current);
    own.is_on_other_branch(peer) && (is_empty || returns(own, peer) || has_same_list && !returns(peer, own))
}

/// Whether `node` has never had a leader on its branch, and its list has told it only what the branch that it has left
/// knows too.
fn returns(node: &Report, to: &Report) -> bool {
    // An empty node only repeats its own list. It learns the identity when it has a leader, and with that a log.
    let speaks_for_branch = to.identity.is_some() && (!to.is_empty || to.identity == node.identity);
    // A released version reports only where its members are.
    let is_known = |(id, at)| match to.addresses.is_empty() {
        true => to.members.contains(at),
        false => to.addresses.get(id) == Some(at),
    };
    node.former_branch.as_ref() == Some(&to.branch)
        && speaks_for_branch
        && !to.members.is_empty()
        && node.addresses.iter().filter(|(id, _)| **id != node.id).all(is_known)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::wire::BootId;

    /// A node with data on the first branch. Each letter is the address of one node.
    fn member(id: u32, addresses: &str) -> Report {
        let addresses: BTreeMap<_, _> = (0..).map(NodeId).zip(addresses.chars().map(String::from)).collect();
        Report {
            cluster: "shop".to_owned(),
            identity: Some("founding".to_owned()),
            branch: String::new(),
            former_branch: None,
            replaces: None,
            id: NodeId(id),
            boot: BootId(1),
            authority: addresses[&NodeId(id)].clone(),
            disk: Some(id.into()),
            is_empty: false,
            members: addresses.values().cloned().collect(),
            voters: addresses.keys().copied().collect(),
            addresses,
            leader: None,
            is_active: false,
            is_in_service: true,
        }
    }

    #[test]
    fn a_node_takes_another_branch_only_on_evidence() {
        let list = member(0, "axy").addresses;
        let listed =
            Report { branch: hash_of(&list), former_branch: Some(String::new()), ..member(0, "axy") };
        let led = Report { former_branch: None, ..listed.clone() };
        let informed = member(1, "axy");
        let unidentified = Report { identity: None, ..informed.clone() };
        let empty = Report { is_empty: true, ..unidentified.clone() };
        let waiting = Report { members: BTreeSet::new(), ..empty.clone() };
        let filled = Report { is_empty: true, ..informed.clone() };
        let released = |addresses| Report { addresses: BTreeMap::new(), ..member(1, addresses) };
        let cases = [
            ("it has missed a move", &listed, &informed, true),
            ("the peer has got its log since its start", &listed, &filled, true),
            ("a released peer knows the move", &listed, &released("axy"), true),
            ("it has had a leader", &led, &informed, false),
            ("the peer is of the original", &listed, &member(1, "axc"), false),
            ("the peer is of a released original", &listed, &released("axc"), false),
            ("the peer does not know the replaced node", &listed, &member(1, "ax"), false),
            ("an empty peer has the same list", &listed, &empty, false),
            ("the peer knows no identity", &listed, &unidentified, false),
            ("it is empty", &waiting, &listed, true),
            ("its list has replaced nothing here", &informed, &led, true),
            ("the peer will return", &informed, &listed, false),
            ("its list is older than a move", &member(1, "axz"), &led, false),
        ];
        for (case, own, peer, expected) in cases {
            assert_eq!(follows(own, peer, &list, &[(peer.id, peer.clone())].into()), expected, "{case}");
        }
    }
}
