use super::cluster::Cluster;
use crate::time::Micros;
use crate::*;

/// Thesis 6.2: followers acknowledge entries when these are on disk, which may take longer than an election timeout. If
/// the leader asks them, they answer at once, and it stays leader.
#[test]
fn checkquorum_leader_that_asks_hears_followers_with_busy_disks() {
    let leads_after_a_while = |asks: bool| {
        let mut cluster = Cluster::new(3);
        cluster.elect(0);
        cluster.disks[1].slow = true;
        cluster.disks[2].slow = true;
        for _ in 0..10 {
            // The leader sends entries so often that no heartbeat is due.
            cluster.propose(0, "x");
            if asks {
                cluster.step(0, Input::AskFollowers);
            }
            cluster.deliver_all();
            cluster.pass(Micros::from_millis(40));
        }
        cluster.node(0).role() == RoleName::Leader
    };
    assert!(!leads_after_a_while(false));
    assert!(leads_after_a_while(true));
}

#[test]
fn only_a_leader_probes_followers() {
    let mut cluster = Cluster::new(3);
    cluster.step(1, Input::AskFollowers);
    assert!(cluster.network.is_empty());
}
