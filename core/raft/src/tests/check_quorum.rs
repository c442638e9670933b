use super::cluster::Cluster;
use crate::time::Micros;
use crate::*;

/// Thesis 6.2: a leader steps down exactly at the end of the timeout, or later if its process slept. Without
/// CheckQuorum, it never does.
#[test]
fn checkquorum_is_due_after_the_least_election_timeout() {
    let leads_after = |spans: &[u64], config: fn(&mut Config)| {
        let mut cluster = Cluster::with(3, config, []);
        cluster.elect(0);
        cluster.isolate(0);
        spans.iter().for_each(|micros| cluster.pass(Micros(*micros)));
        cluster.node(0).role() == RoleName::Leader
    };
    let after = 150_000;
    assert!(leads_after(&[after - 1], |_| {}));
    assert!(!leads_after(&[after], |_| {}));
    assert!(!leads_after(&[after + 50_000], |_| {}));
    // An earlier check finds a majority, and sets the next check to the end of the timeout.
    assert!(!leads_after(&[100_001, 49_999], |_| {}));
    assert!(leads_after(&[after * 10], |config| config.check_quorum = false));
}

/// Thesis 6.2: a leader that hears from a majority has nothing to do before the next heartbeat or the next check.
#[test]
fn checkquorum_leader_sleeps_until_something_is_due() {
    let mut cluster = Cluster::with(3, |config| config.heartbeat_interval = Micros::from_millis(140), []);
    cluster.time_out(0);
    cluster.deliver_all();
    assert_eq!(cluster.node(0).role(), RoleName::Leader);
    assert!(cluster.node(0).deadline() > cluster.now, "its first messages are sent");
    for _ in 0..10 {
        cluster.pass(Micros::from_millis(140));
        cluster.deliver_all();
        assert!(cluster.node(0).deadline() > cluster.now);
    }
}
