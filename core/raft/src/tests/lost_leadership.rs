//! A leader that steps down reports why, with the details that an operator needs.

use super::cluster::Cluster;
use super::membership::{ask, change, settle};
use crate::time::Micros;
use crate::*;

/// Returns why node-0 last stepped down.
fn reason(cluster: &Cluster) -> RoleReason {
    let stepped_down = |fact: &Fact| match fact {
        Fact::RoleChanged { from: RoleName::Leader, to: RoleName::Follower, why, .. } => Some(*why),
        _ => None,
    };
    cluster.facts[0].iter().rev().find_map(stepped_down).expect("the leader has stepped down")
}

fn servers(ids: &[u32]) -> Servers {
    ids.iter().copied().map(NodeId).collect()
}

/// Thesis 6.2: the reason names the servers that did not answer, and the time since a majority did.
#[test]
fn a_leader_without_a_majority_reports_who_was_silent_and_for_how_long() {
    let mut cluster = Cluster::new(5);
    cluster.elect(0);
    [2, 3, 4].into_iter().for_each(|id| cluster.crash(id));
    for _ in 0..4 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_all();
    }
    let missing = servers(&[2, 3, 4]);
    let silent_for = Micros::from_millis(150);
    assert_eq!(reason(&cluster), RoleReason::QuorumLost { heard: 2, needed: 3, missing, silent_for });
}

/// A voter that lost its disk answers, but still counts as missing.
#[test]
fn a_leader_without_a_majority_reports_wiped_voters_as_missing() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.crash(2);
    cluster.crash(1);
    cluster.start_wiped(1);
    for _ in 0..4 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_all();
    }
    let missing = servers(&[1, 2]);
    let silent_for = Micros::from_millis(150);
    assert_eq!(reason(&cluster), RoleReason::QuorumLost { heard: 1, needed: 2, missing, silent_for });
}

/// §6: in a joint configuration the old majority may be the one that is missing.
#[test]
fn a_leader_without_a_majority_of_the_old_voters_reports_them() {
    let mut cluster = Cluster::new(3);
    cluster.add_stranger(3);
    cluster.add_stranger(4);
    cluster.elect(0);
    ask(&mut cluster, 0, change(&[], &[], &[3, 4]));
    settle(&mut cluster, 0);
    cluster.step(0, Input::ChangeMembership { id: ProposalId(1), change: change(&[3, 4], &[1, 2], &[]) });
    cluster.crash(1);
    cluster.crash(2);
    for _ in 0..4 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_all();
    }
    assert!(cluster.node(0).configuration().is_joint());
    let RoleReason::QuorumLost { heard: 1, needed: 2, missing, .. } = reason(&cluster) else {
        panic!("{:?}", reason(&cluster))
    };
    assert_eq!(missing, servers(&[1, 2]));
}

/// Thesis 3.10: the reason tells a higher term that follows from a transfer of leadership from an unexpected one.
#[test]
fn a_higher_term_says_whether_leadership_was_handed_over() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.step(0, Input::TransferLeadership(NodeId(2)));
    cluster.deliver_all();
    let handed_to = Some(NodeId(2));
    assert_eq!(reason(&cluster), RoleReason::HigherTerm { from: NodeId(2), term: Term(2), handed_to });

    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.isolate(0);
    cluster.now += Micros::from_millis(140);
    cluster.time_out(1);
    cluster.deliver_all();
    cluster.heal();
    cluster.inject(1, 0, 7, Body::TimeoutNow);
    let came = RoleReason::HigherTerm { from: NodeId(1), term: Term(7), handed_to: None };
    assert_eq!(reason(&cluster), came);
}

/// Thesis 4.2.2 and Figure 2: after a removal, the reason names the configuration's entry; after a failed write, it
/// says so.
#[test]
fn a_removal_and_a_failed_write_are_reported() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    ask(&mut cluster, 0, change(&[], &[0], &[]));
    settle(&mut cluster, 0);
    let index = cluster.node(0).configuration_index();
    assert_eq!(reason(&cluster), RoleReason::Removed { index });

    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.step(0, Input::WriteFailed);
    assert_eq!(reason(&cluster), RoleReason::WriteFailed);
}
