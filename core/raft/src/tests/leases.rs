use std::assert_matches;

use super::cluster::Cluster;
use crate::time::Micros;
use crate::*;

fn with_leases(config: &mut Config) {
    config.lease_reads = Some(ClockDrift { percent: 10 });
}

/// Thesis 6.4.1: the lease ends exactly 150 ms / 110 × 90 after the start of the round that a majority answered.
#[test]
fn read_lease_ends_in_time() {
    let read_after = |micros: u64| {
        let mut cluster = Cluster::with(3, with_leases, []);
        cluster.elect(0);
        let lease_until = cluster.now + Micros(122_670);
        cluster.now += Micros(micros);
        cluster.step(0, Input::Read(ReadId(1)));
        let by_lease = Fact::ReadByLease { read_index: Index(1), lease_until };
        assert_eq!(cluster.has_fact(0, |fact| *fact == by_lease), !cluster.reads_ready(0).is_empty());
        cluster.reads_ready(0)
    };
    assert_eq!(read_after(122_669), [1]);
    assert!(read_after(122_670).is_empty());
}

/// The leader forgets the start times of rounds once a majority has answered later ones, even if there are no reads.
#[test]
fn read_lease_remembers_few_rounds() {
    let mut cluster = Cluster::with(3, with_leases, []);
    cluster.elect(0);
    for _ in 0..1_000 {
        cluster.heartbeat(0);
        assert!(cluster.node(0).rounds_remembered() <= 3);
    }
    let unkept = |config: &mut Config| {
        with_leases(config);
        config.check_quorum = false;
    };
    for config in [|_: &mut Config| {}, unkept] {
        let mut cluster = Cluster::with(3, config, []);
        cluster.elect(0);
        for _ in 0..10 {
            cluster.heartbeat(0);
            assert_eq!(
                cluster.node(0).rounds_remembered(),
                0,
                "where there are no leases, none are counted from"
            );
        }
    }
}

/// Leases are off by default. They also need CheckQuorum, without which no voter respects them.
#[test]
fn read_lease_is_off_by_default() {
    let read_with = |config: fn(&mut Config)| {
        let mut cluster = Cluster::with(3, config, []);
        cluster.elect(0);
        cluster.step(0, Input::Read(ReadId(1)));
        cluster.reads_ready(0)
    };
    assert!(read_with(|_| {}).is_empty());
    let unkept = read_with(|config| {
        with_leases(config);
        config.check_quorum = false;
    });
    assert!(unkept.is_empty());
    assert_eq!(read_with(with_leases), [1]);
}

/// Thesis 6.4.1: a voter keeps its promise to a leader with a lease when it restarts and when its term grows.
#[test]
fn a_voter_keeps_the_lease_over_a_restart_and_a_higher_term() {
    for restart in [true, false] {
        let mut cluster = Cluster::with(5, with_leases, []);
        cluster.elect(0);
        cluster.isolate(0);
        for voter in 1..=2 {
            if restart {
                cluster.crash(voter);
                cluster.start(voter);
            } else {
                let late = VoteReply { campaign_term: Term(2), vote_granted: false, last_log: None };
                cluster.inject(4, voter, 2, Body::PreVoteReply(late));
            }
        }
        // Two servers have not heard from the leader for a long time.
        cluster.crash(3);
        cluster.crash(4);
        cluster.start(3);
        cluster.time_out(3);
        cluster.deliver_all();
        cluster.step(0, Input::Read(ReadId(1)));
        assert_eq!(cluster.reads_ready(0), [1], "the lease lasts");
        assert_ne!(cluster.node(3).role(), RoleName::Leader, "restart: {restart}");
    }
}

/// Figure 2, State: a voter does not answer a leader before the term is on its
/// disk. Otherwise, the leader could rely on a promise that the voter forgets in a crash.
#[test]
fn a_voter_grants_no_lease_before_its_term_is_on_disk() {
    let mut cluster = Cluster::with(3, with_leases, []);
    cluster.isolate(2);
    cluster.elect(1);
    cluster.heal();
    cluster.isolate(0);
    cluster.disks[2].slow = true;
    cluster.heartbeat(1);
    assert_eq!(cluster.node(2).current_term(), Term(1));
    // The leader heard from the other server too long ago for a lease.
    cluster.now += Micros::from_millis(101);
    cluster.step(1, Input::Read(ReadId(1)));
    cluster.deliver_all();
    assert!(cluster.reads_ready(1).is_empty());
    cluster.sync(2);
    cluster.deliver_all();
    assert_eq!(cluster.reads_ready(1), [1]);
}

/// If the simulator lets a server's election timer expire early, the server still waits until its promise ends.
#[test]
fn a_server_keeps_its_own_lease_though_its_timer_runs_out() {
    let mut cluster = Cluster::with(3, with_leases, []);
    cluster.elect(0);
    cluster.isolate(2);
    for _ in 0..5 {
        cluster.heartbeat(0);
    }
    cluster.heal();
    cluster.isolate(0);
    cluster.time_out(1);
    cluster.deliver_all();
    cluster.step(0, Input::Read(ReadId(1)));
    assert_eq!(cluster.reads_ready(0), [1], "the lease lasts");
    assert_eq!(cluster.node(1).role(), RoleName::Follower);
    cluster.now += Micros::from_millis(150);
    cluster.step(1, Input::TimerCheck);
    cluster.deliver_all();
    assert_eq!(cluster.node(1).role(), RoleName::Leader);
}

/// Thesis 3.10, 6.4.1: a voter bound by a lease votes only for the server to which its leader hands over.
#[test]
fn a_voter_that_keeps_a_lease_lets_leadership_be_transferred() {
    let mut cluster = Cluster::with(3, with_leases, []);
    cluster.elect(0);
    cluster.step(0, Input::TransferLeadership(NodeId(1)));
    cluster.deliver_all();
    assert_eq!(cluster.node(1).role(), RoleName::Leader);

    let mut cluster = Cluster::with(3, with_leases, []);
    cluster.elect(0);
    let mut request =
        RequestVote { campaign_term: Term(2), last_log: EntryId::new(1, 1), leadership_transfer: false };
    cluster.inject(2, 1, 2, Body::RequestVote(request));
    assert!(cluster.take_messages_to(2).is_empty(), "it does not even answer");
    request.leadership_transfer = true;
    cluster.inject(2, 1, 2, Body::RequestVote(request));
    let reply = cluster.take_messages_to(2).pop().expect("an answer");
    assert_matches!(reply.body, Body::RequestVoteReply(reply) if reply.vote_granted);
}

/// Thesis 6.4.1: a voter bound by a lease does not campaign, even if its timer is set to expire. It waits until the
/// lease ends.
#[test]
fn a_voter_that_keeps_a_lease_does_not_campaign() {
    let mut cluster = Cluster::with(3, with_leases, []);
    cluster.elect(0);
    cluster.time_out(1);
    assert_eq!(cluster.node(1).role(), RoleName::Follower);
    let deadline = cluster.node(1).election_timer().expect("a follower has one").deadline;
    assert_eq!(deadline, cluster.now + cluster.node(1).config().election_timeout_min);
}

#[test]
fn a_heartbeat_does_not_shorten_a_promise_from_before_a_restart() {
    let mut cluster = Cluster::with(3, with_leases, []);
    cluster.elect(0);
    let until = cluster.now + Micros::from_millis(4000);
    cluster.node_mut(1).keep_lease_until(until);
    cluster.heartbeat(0);
    cluster.time_out(1);
    assert_eq!(cluster.node(1).election_timer().expect("a follower has one").deadline, until);
}

#[test]
fn a_leader_asks_a_majority_until_a_suspended_lease_has_run_out() {
    for (heartbeats, is_by_lease) in [(0, false), (2, false), (3, true)] {
        let mut cluster = Cluster::with(3, with_leases, []);
        cluster.elect(0);
        let now = cluster.now;
        cluster.node_mut(0).suspend_lease(now);
        (0..heartbeats).for_each(|_| cluster.heartbeat(0));
        cluster.step(0, Input::Read(ReadId(1)));
        assert_eq!(cluster.reads_ready(0) == [1], is_by_lease, "after {heartbeats} heartbeats");
        cluster.deliver_all();
        assert_eq!(cluster.reads_ready(0), [1]);
    }
}
