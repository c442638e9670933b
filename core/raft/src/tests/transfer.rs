use super::cluster::Cluster;
use super::membership::{ask, change, settle};
use crate::time::Micros;
use crate::*;

/// Thesis 3.10: a lost TimeoutNow is sent again, long before the transfer is given up. Regression: one lost message
/// stopped the transfer for an election timeout.
#[test]
fn transfer_lost_timeout_now_is_sent_again() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.step(0, Input::TransferLeadership(NodeId(1)));
    cluster.deliver_while(|message| message.body != Body::TimeoutNow);
    assert_eq!(cluster.node(1).role(), RoleName::Follower);
    cluster.now += Micros::from_millis(49);
    cluster.step(0, Input::TimerCheck);
    assert!(cluster.network.is_empty());
    cluster.heartbeat(0);
    assert_eq!(cluster.node(1).role(), RoleName::Leader);
}

/// Figure 2, thesis 3.10: a target whose disk hangs tells nobody its new term, so the leader stays leader. Regression:
/// the leader stepped down for a candidate that a crash could undo.
#[test]
fn transfer_to_a_server_whose_disk_hangs_deposes_nobody() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.disks[1].slow = true;
    cluster.step(0, Input::TransferLeadership(NodeId(1)));
    cluster.deliver_all();
    assert_eq!((cluster.node(1).role(), cluster.node(1).current_term()), (RoleName::Candidate, Term(2)));
    cluster.heartbeat(0);
    assert_eq!(cluster.node(0).role(), RoleName::Leader);
    cluster.sync(1);
    cluster.deliver_all();
    assert_eq!(cluster.node(1).role(), RoleName::Leader, "it asks for votes when it may");
}

/// Thesis 3.10: a target that is already asking for pre-votes starts a real election at once.
#[test]
fn transfer_to_a_pre_candidate() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    cluster.time_out(1);
    assert_eq!(cluster.node(1).role(), RoleName::PreCandidate);
    cluster.inject(0, 1, 1, Body::TimeoutNow);
    assert_eq!(cluster.node(1).role(), RoleName::Candidate);
}

/// Thesis 3.10: only a voter can take over, so a leader ends the transfer if the target leaves the cluster.
#[test]
fn transfer_to_a_server_that_leaves_is_given_up() {
    let mut cluster = Cluster::new(4);
    cluster.elect(0);
    // The target is behind, so that the transfer waits for it.
    cluster.isolate(3);
    cluster.propose(0, "missed");
    cluster.deliver_all();
    cluster.step(0, Input::TransferLeadership(NodeId(3)));
    assert_eq!(cluster.node(0).transferring_to(), Some(NodeId(3)));
    ask(&mut cluster, 0, change(&[], &[3], &[]));
    assert_eq!(cluster.node(0).transferring_to(), None, "already in the joint configuration");
    settle(&mut cluster, 0);
    assert_eq!(cluster.node(0).role(), RoleName::Leader);
    assert!(!cluster.node(0).configuration().voters().contains(&NodeId(3)));
    let (to, why) = (NodeId(3), TransferFailure::BadTarget);
    assert!(cluster.has_fact(0, |fact| *fact == Fact::TransferAborted { to, why }));
}

/// Thesis 3.10: a candidate starts no new election when it is told to take over. Neither does a server that may not
/// campaign.
#[test]
fn a_transfer_to_an_unfit_server_fails() {
    let mut cluster = Cluster::with(3, |config| config.pre_vote = false, []);
    cluster.time_out(1);
    cluster.inject(0, 1, 1, Body::TimeoutNow);
    assert_eq!((cluster.node(1).role(), cluster.node(1).current_term()), (RoleName::Candidate, Term(1)));
    cluster.add_stranger(3);
    cluster.inject(0, 3, 1, Body::TimeoutNow);
    assert_eq!((cluster.node(3).role(), cluster.node(3).current_term()), (RoleName::Follower, Term(1)));
}
