use super::cluster::Cluster;
use super::membership::{ask, change, refusal, settle, voters};
use crate::time::Micros;
use crate::*;

/// Thesis 3.10: a lost TimeoutNow is sent again, long before the transfer is given up.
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

/// Figure 2, thesis 3.10: a target whose disk hangs tells nobody its new term, so the leader stays leader.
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

#[test]
fn each_request_for_a_transfer_gets_one_answer() {
    let ended = |to, failure| Answer::TransferEnded { to: NodeId(to), failure };
    let mut cluster = Cluster::new(4);
    cluster.elect(0);
    cluster.step(1, Input::TransferLeadership(NodeId(2)));
    assert_eq!(cluster.answers[1], [ended(2, Some(TransferFailure::NotLeader))]);

    cluster.isolate(3);
    for to in [3, 7, 3] {
        cluster.step(0, Input::TransferLeadership(NodeId(to)));
    }
    for _ in 0..7 {
        cluster.heartbeat(0);
    }
    cluster.step(0, Input::TransferLeadership(NodeId(1)));
    cluster.deliver_all();
    assert_eq!(cluster.node(1).role(), RoleName::Leader);
    let expected = [
        ended(7, Some(TransferFailure::BadTarget)),
        ended(3, Some(TransferFailure::Superseded)),
        ended(3, Some(TransferFailure::TookTooLong)),
        ended(1, None),
    ];
    assert_eq!(cluster.answers[0], expected);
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

/// Thesis 3.10: a leader appends nothing during a transfer, because the successor would then lose its election.
#[test]
fn transfer_refuses_a_change_of_the_members() {
    let mut cluster = Cluster::new(4);
    cluster.elect(0);
    cluster.step(0, Input::TransferLeadership(NodeId(1)));
    ask(&mut cluster, 0, change(&[], &[3], &[]));
    assert_eq!(refusal(&cluster, 0), Some(Refusal::Transferring { to: NodeId(1) }));
    cluster.deliver_all();
    assert_eq!(cluster.node(1).role(), RoleName::Leader);
    assert_eq!(voters(&cluster, 1), [0, 1, 2, 3]);
}

/// Thesis 3.10: wherever a transfer interrupts a change, the change waits, and goes on if the transfer is given up.
#[test]
fn transfer_holds_up_a_change_that_began_before_it() {
    // The first change has appended its learner when the transfer begins, and the second its joint configuration.
    for (wanted, expected) in
        [(change(&[4], &[], &[]), &[0, 1, 2, 3, 4][..]), (change(&[], &[2], &[]), &[0, 1, 3])]
    {
        let mut cluster = Cluster::new(4);
        cluster.add_stranger(4);
        cluster.elect(0);
        ask(&mut cluster, 0, wanted);
        let last = cluster.node(0).log().last();
        // The target never answers, so that the transfer lasts.
        cluster.isolate(3);
        cluster.step(0, Input::TransferLeadership(NodeId(3)));
        cluster.deliver_all();
        cluster.heartbeat(0);
        assert_eq!(cluster.node(0).transferring_to(), Some(NodeId(3)));
        assert_eq!((cluster.node(0).log().last(), cluster.node(0).commit_index()), (last, last.index));
        settle(&mut cluster, 0);
        settle(&mut cluster, 0);
        assert_eq!(voters(&cluster, 0), expected);
        assert!(!cluster.node(0).configuration().is_joint());
    }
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
