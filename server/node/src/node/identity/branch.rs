//! Keeps a copy of a cluster apart from its original, and brings the nodes of a move together.
//!
//! A start with a `--peers` that moves members puts a node on the *branch* of that list (`membership/addresses.rs`), and
//! a node that joins takes the branch of its cluster. The branch is a part of the name in every frame and request, so
//! nodes on different branches refuse each other at any address.
//!
//! So the nodes of one cluster can end up on several branches. They notice that because they [`agree`] on who the voters
//! are, which a copy and its original never do. Then the weaker branch joins the stronger one.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::{join, join_all};
use mini_raft_protocol::NodeId;
use tokio::time::{sleep, timeout};

use super::ClusterIdentity;
use super::report::Report;
use crate::settings::NodeTls;
use crate::settings::peers::hash_of;

/// Minimum time between two rounds of questions.
const PAUSE: Duration = Duration::from_millis(200);
/// How long a node reports whom it has reached: longer than a peer takes to try again.
const REACHED_FOR: Duration = Duration::from_secs(5);

/// A node that has answered.
struct Found {
    report: Report,
    /// Whether it has done so at its address in the last `--peers`.
    is_as_listed: bool,
}

/// Runs for as long as the node does.
pub(in crate::node) async fn follow_branch(identity: ClusterIdentity, tls: Option<NodeTls>) {
    let (addresses, refusal) = (&identity.0.addresses, &identity.0.refusal);
    refusal.notified().await;
    loop {
        let asked = addresses.all().into_iter().map(|(id, used)| find(&identity, id, used, tls.as_ref()));
        let found: Vec<Found> = join_all(asked).await.into_iter().flatten().collect();
        identity.state().reached = found.iter().map(|it| (it.report.id, it.report.boot)).collect();
        let own = identity.report();
        let mut listed = found.iter().filter(|it| it.is_as_listed && it.report.id != own.id);
        if let Some(peer) = listed.find(|peer| follows(&own, &peer.report, addresses.proposed(), &found)) {
            tracing::info!("this node takes the branch of {}, which fits its --peers", peer.report.id);
            addresses.set_branch(peer.report.branch.clone());
        }
        sleep(PAUSE).await;
        if timeout(REACHED_FOR, refusal.notified()).await.is_err() {
            identity.state().reached.clear();
            refusal.notified().await;
        }
    }
}

/// Asks a node at the address in use and at the listed one. The first counts: a copy may run at that of an old list.
async fn find(identity: &ClusterIdentity, id: NodeId, used: String, tls: Option<&NodeTls>) -> Option<Found> {
    let listed = identity.0.addresses.known().listed.remove(&id);
    let at_listed = async { identity.report_of(id, listed.as_ref().filter(|it| **it != used)?, tls).await };
    let (at_used, at_listed) = join(identity.report_of(id, &used, tls), at_listed).await;
    let listed_boot = at_listed.as_ref().map(|it| it.boot);
    let report = at_used.or(at_listed)?;
    Some(Found { is_as_listed: listed == Some(used) || listed_boot == Some(report.boot), report })
}

/// Whether the node `own`, which was started with this list, takes the branch of a listed peer.
fn follows(own: &Report, peer: &Report, list: &BTreeMap<NodeId, String>, found: &[Found]) -> bool {
    if !own.is_on_other_branch(peer) || own.leader.is_some() {
        return false;
    }
    // An empty node may be on the branch of an original, and repeat the list of its copy.
    let is_witness = |it: &Report| {
        it.branch == hash_of(list) || has_log(it, own) || !it.is_empty && own.identity.is_none()
    };
    // Both nodes must count the same voters, or each could wait for the other.
    let votes = |id| peer.voters.contains(id) && (own.voters.is_empty() || own.voters.contains(id));
    let nodes = || found.iter().map(|it| &it.report).filter(|it| it.id != own.id).chain([own]);
    let size =
        |of: &Report| nodes().filter(|it| it.branch == of.branch && votes(&it.id) && is_witness(it)).count();
    let strength =
        |it: &Report| (it.leader.is_some(), size(it), it.former_branch.is_none(), it.branch.clone());
    // A copy with the flags of its original is not where they say, nor is a node that has moved since.
    let is_in_place = list.get(&own.id).is_some_and(|listed| {
        found.iter().any(|it| it.is_as_listed && it.report.boot == own.boot)
            || *listed == own.authority && peer.reached.get(&own.id) == Some(&own.boot)
    });
    let is_empty = own.is_empty && own.members.is_empty() && own.branch.is_empty();
    // A log from a third branch may be that of a copy. Only the operator can vouch for it, with one list for both nodes.
    let origin = own.former_branch.as_ref().unwrap_or(&own.branch);
    let has_same_list = peer.branch == hash_of(list) || peer.list == Some(hash_of(list));
    let may_share_log = origin.is_empty() || *origin == peer.branch || has_same_list;
    let is_one_cluster = is_in_place && may_share_log && is_witness(peer) && agree(own, peer);
    let is_in_majority = size(own) * 2 > peer.voters.len();
    is_empty || is_one_cluster && strength(peer) > strength(own) || returns(own, peer) && !is_in_majority
}

/// Whether two nodes reach the same process for each other and for each voter, or else use the same address for it.
fn agree(one: &Report, other: &Report) -> bool {
    let is_same = |id: &NodeId| match one.reached.get(id).zip(other.reached.get(id)) {
        Some((one, other)) => one == other,
        None => one.addresses.get(id) == other.addresses.get(id),
    };
    let accepts = |node: &Report, peer: &Report| {
        // A node that is proven to be no copy may have missed the removal of a dead voter.
        let is_proven = peer.reached.get(&node.id) == Some(&node.boot);
        let counts = |id: &&NodeId| !is_proven || peer.voters.contains(id) || node.reached.contains_key(id);
        node.voters.iter().filter(counts).chain([&node.id]).all(is_same)
    };
    !other.voters.is_empty() && accepts(one, other) && accepts(other, one)
}

/// Whether `node` has the log of the cluster `of` another one. An empty node learns the identity when it has a leader.
fn has_log(node: &Report, of: &Report) -> bool {
    node.identity.is_some() && (!node.is_empty || node.identity == of.identity)
}

/// Whether `node` has never had a leader on its branch, and its list has told it only what the branch that it has left
/// knows too. Its own address may differ: it moves.
fn returns(node: &Report, to: &Report) -> bool {
    // A released version reports only where its members are.
    let is_known = |(id, at)| match to.addresses.is_empty() {
        true => to.members.contains(at),
        false => to.addresses.get(id) == Some(at),
    };
    node.former_branch.as_ref() == Some(&to.branch)
        && has_log(to, node)
        && !to.members.is_empty()
        && node.addresses.iter().filter(|(id, _)| **id != node.id).all(is_known)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use mini_raft_protocol::Term;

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
            reached: BTreeMap::new(),
            list: Some(hash_of(&addresses)),
            promised_wait_us: None,
            replaces: None,
            id: NodeId(id),
            boot: BootId(id.into()),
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

    /// Whether the first node follows the second. All of them answer at their addresses in the list.
    fn first_follows(list: &str, nodes: &[&Report]) -> bool {
        let found: Vec<_> =
            nodes.iter().map(|it| Found { report: (*it).clone(), is_as_listed: true }).collect();
        follows(nodes[0], nodes[1], &member(0, list).addresses, &found)
    }

    fn on(branch: &str, node: Report) -> Report {
        Report { branch: branch.to_owned(), ..node }
    }

    fn with_leader(node: Report) -> Report {
        Report { leader: Some((Term(1), node.id)), ..node }
    }

    #[test]
    fn the_weaker_branch_joins_the_stronger_one_whatever_their_names() {
        let of_list = hash_of(&member(0, "abc").addresses);
        for (few, many) in [("", "b"), ("b", ""), (of_list.as_str(), "")] {
            let [lone, one, other] =
                [(few, 0), (many, 1), (many, 2)].map(|(it, id)| on(it, member(id, "abc")));
            assert!(first_follows("abc", &[&lone, &one, &other]));
            assert!(!first_follows("abc", &[&one, &lone, &other]));
            assert_ne!(first_follows("abc", &[&lone, &one]), first_follows("abc", &[&one, &lone]));
            let led = with_leader(one);
            assert!(first_follows("abc", &[&lone, &led]) && !first_follows("abc", &[&led, &lone]));
        }
    }

    #[test]
    fn only_nodes_that_agree_on_the_voters_come_together() {
        let reaching = |boots: [u64; 3], node| Report {
            reached: (0..).map(NodeId).zip(boots.map(BootId)).collect(),
            ..node
        };
        let serving = reaching([0, 1, 2], with_leader(member(2, "abc")));
        let cases = [
            ("other names of the same nodes", "xyz", [0, 1, 2], true),
            ("a dead node that was removed", "abcx", [0, 1, 2], true),
            ("a copy of another voter", "ayc", [0, 7, 2], false),
            ("a copy with an incomplete list", "xyc", [6, 7, 2], false),
            ("a copy that has only its own address", "xbc", [6, 1, 2], false),
        ];
        for (case, list, boots, expected) in cases {
            let own = Report { boot: BootId(boots[0]), ..reaching(boots, on("new", member(0, list))) };
            let serving = Report { list: own.list.clone(), ..serving.clone() };
            assert_eq!(first_follows(list, &[&own, &serving]), expected, "{case}");
        }
        let elsewhere = Report { boot: BootId(6), ..reaching([0, 1, 2], on("new", member(0, "abc"))) };
        let found = [member(0, "abc"), serving.clone()].map(|report| Found { report, is_as_listed: true });
        assert!(
            !follows(&elsewhere, &serving, &elsewhere.addresses, &found),
            "a copy with the original's flags"
        );
    }

    #[test]
    fn a_copy_that_has_served_stays_a_stranger_in_the_place_of_its_original() {
        let copy = Report { former_branch: Some("copy".to_owned()), ..on("new", member(0, "abc")) };
        let original = Report { list: Some(hash_of(&BTreeMap::new())), ..with_leader(member(1, "abc")) };
        assert!(!first_follows("abc", &[&copy, &original]));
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
            assert_eq!(first_follows("axy", &[own, peer]), expected, "{case}");
        }
    }
}
