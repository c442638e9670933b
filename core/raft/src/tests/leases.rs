use super::bench::Bench;
use crate::time::Micros;
use crate::*;

fn with_leases(config: &mut Config) {
    config.lease_reads = Some(ClockDrift { percent: 10 });
}

/// Thesis 6.4.1: during a lease, the leader answers a read at once. After it, the leader asks a majority.
#[test]
fn read_lease_within_drift_bound() {
    let read_after = |millis: u64, rule: Option<Rule>| {
        let mut bench = Bench::with(3, with_leases, rule);
        bench.elect(0);
        bench.now += Micros::from_millis(millis);
        bench.step(0, Input::Read(ReadId(1)));
        bench.reads_ready(0)
    };
    // 150 ms, shortened by 10 % at both ends: 150 × 90 / 110 = 122.7 ms.
    assert_eq!(read_after(120, None), [1]);
    assert!(read_after(130, None).is_empty());
    assert_eq!(
        read_after(130, Some(Rule::LeaseWithinDrift)),
        [1],
        "without the rule the drift is not allowed for"
    );
}

/// Thesis 6.4.1: the lease ends exactly 150 ms / 110 × 90 after the start of the round that a majority answered.
#[test]
fn read_lease_ends_in_time() {
    let read_after = |micros: u64| {
        let mut bench = Bench::with(3, with_leases, []);
        bench.elect(0);
        let lease_until = bench.now + Micros(122_670);
        bench.now += Micros(micros);
        bench.step(0, Input::Read(ReadId(1)));
        let by_lease = Fact::ReadByLease { read_index: Index(1), lease_until };
        assert_eq!(bench.has_fact(0, |fact| *fact == by_lease), !bench.reads_ready(0).is_empty());
        bench.reads_ready(0)
    };
    assert_eq!(read_after(122_669), [1]);
    assert!(read_after(122_670).is_empty());
}

/// Thesis 6.4.1: a leader has no lease any more after it told another server to take over.
#[test]
fn read_lease_voided_by_transfer_and_stepdown() {
    let read_in_transfer = |rule: Option<Rule>| {
        let mut bench = Bench::with(3, with_leases, rule);
        bench.elect(0);
        bench.step(0, Input::TransferLeadership(NodeId(1)));
        bench.step(0, Input::Read(ReadId(1)));
        bench.reads_ready(0)
    };
    assert!(read_in_transfer(None).is_empty());
    assert_eq!(read_in_transfer(Some(Rule::LeaseEndsWithTransfer)), [1]);
}

/// The leader forgets the start times of rounds once a majority has answered later ones, even if there are no reads.
#[test]
fn read_lease_remembers_few_rounds() {
    let mut bench = Bench::with(3, with_leases, []);
    bench.elect(0);
    for _ in 0..1_000 {
        bench.heartbeat(0);
        assert!(bench.node(0).rounds_remembered() <= 3);
    }
    let unkept = |config: &mut Config| {
        with_leases(config);
        config.check_quorum = false;
    };
    for config in [|_: &mut Config| {}, unkept] {
        let mut bench = Bench::with(3, config, []);
        bench.elect(0);
        for _ in 0..10 {
            bench.heartbeat(0);
            assert_eq!(
                bench.node(0).rounds_remembered(),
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
        let mut bench = Bench::with(3, config, []);
        bench.elect(0);
        bench.step(0, Input::Read(ReadId(1)));
        bench.reads_ready(0)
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
/// Regression: it voted while the leader relied on its lease, so a read could miss a write. 5,000 random runs do not
/// find this.
#[test]
fn a_voter_keeps_the_lease_over_a_restart_and_a_higher_term() {
    for restart in [true, false] {
        let mut bench = Bench::with(5, with_leases, []);
        bench.elect(0);
        bench.isolate(0);
        for voter in 1..=2 {
            if restart {
                bench.crash(voter);
                bench.start(voter);
            } else {
                let late = VoteReply { campaign_term: Term(2), vote_granted: false };
                bench.inject(4, voter, 2, Body::PreVoteReply(late));
            }
        }
        // Two servers have not heard from the leader for a long time.
        bench.crash(3);
        bench.crash(4);
        bench.start(3);
        bench.time_out(3);
        bench.deliver_all();
        bench.step(0, Input::Read(ReadId(1)));
        assert_eq!(bench.reads_ready(0), [1], "the lease lasts");
        assert_ne!(bench.node(3).role(), RoleName::Leader, "restart: {restart}");
    }
}

/// Figure 2, "updated on stable storage before responding": a voter does not answer a leader before the term is on its
/// disk. Otherwise, the leader could rely on a promise that the voter forgets in a crash. Regression: a read could miss
/// a write of another leader.
#[test]
fn a_voter_grants_no_lease_before_its_term_is_on_disk() {
    let mut bench = Bench::with(3, with_leases, []);
    bench.isolate(2);
    bench.elect(1);
    bench.heal();
    bench.isolate(0);
    bench.disks[2].slow = true;
    bench.heartbeat(1);
    assert_eq!(bench.node(2).current_term(), Term(1));
    // The leader heard from the other server too long ago for a lease.
    bench.now += Micros::from_millis(101);
    bench.step(1, Input::Read(ReadId(1)));
    bench.deliver_all();
    assert!(bench.reads_ready(1).is_empty());
    bench.sync(2);
    bench.deliver_all();
    assert_eq!(bench.reads_ready(1), [1]);
}

/// If the simulator lets a server's election timer expire early, the server still waits until its promise ends.
#[test]
fn a_server_keeps_its_own_lease_though_its_timer_runs_out() {
    let mut bench = Bench::with(3, with_leases, []);
    bench.elect(0);
    bench.isolate(2);
    for _ in 0..5 {
        bench.heartbeat(0);
    }
    bench.heal();
    bench.isolate(0);
    bench.time_out(1);
    bench.deliver_all();
    bench.step(0, Input::Read(ReadId(1)));
    assert_eq!(bench.reads_ready(0), [1], "the lease lasts");
    assert_eq!(bench.node(1).role(), RoleName::Follower);
    bench.now += Micros::from_millis(150);
    bench.step(1, Input::TimerCheck);
    bench.deliver_all();
    assert_eq!(bench.node(1).role(), RoleName::Leader);
}

/// Thesis 3.10, 6.4.1: a voter bound by a lease votes only for the server to which its leader hands over.
#[test]
fn a_voter_that_keeps_a_lease_lets_leadership_be_transferred() {
    let mut bench = Bench::with(3, with_leases, []);
    bench.elect(0);
    bench.step(0, Input::TransferLeadership(NodeId(1)));
    bench.deliver_all();
    assert_eq!(bench.node(1).role(), RoleName::Leader);

    let mut bench = Bench::with(3, with_leases, []);
    bench.elect(0);
    let mut request =
        RequestVote { campaign_term: Term(2), last_log: EntryId::new(1, 1), leadership_transfer: false };
    bench.inject(2, 1, 2, Body::RequestVote(request));
    assert!(bench.take_messages_to(2).is_empty(), "it does not even answer");
    request.leadership_transfer = true;
    bench.inject(2, 1, 2, Body::RequestVote(request));
    let reply = bench.take_messages_to(2).pop().expect("an answer");
    assert!(matches!(reply.body, Body::RequestVoteReply(reply) if reply.vote_granted));
}

/// Thesis 6.4.1: a voter bound by a lease does not campaign, even if its timer is set to expire. It waits until the
/// lease ends.
#[test]
fn a_voter_that_keeps_a_lease_does_not_campaign() {
    let mut bench = Bench::with(3, with_leases, []);
    bench.elect(0);
    bench.time_out(1);
    assert_eq!(bench.node(1).role(), RoleName::Follower);
    let deadline = bench.node(1).election_timer().expect("a follower has one").deadline;
    assert_eq!(deadline, bench.now + bench.node(1).config().election_timeout_min);
}
