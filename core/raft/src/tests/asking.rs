use super::bench::Bench;
use crate::time::Micros;
use crate::*;

/// Thesis 6.2: followers acknowledge entries when these are on disk, which may take longer than an election timeout. If
/// the leader asks them, they answer at once, and it stays leader.
#[test]
fn checkquorum_leader_that_asks_hears_followers_with_busy_disks() {
    let leads_after_a_while = |asks: bool| {
        let mut bench = Bench::new(3);
        bench.elect(0);
        bench.disks[1].slow = true;
        bench.disks[2].slow = true;
        for _ in 0..10 {
            // The leader sends entries so often that no heartbeat is due.
            bench.propose(0, "x");
            if asks {
                bench.step(0, Input::AskFollowers);
            }
            bench.deliver_all();
            bench.pass(Micros::from_millis(40));
        }
        bench.node(0).role() == RoleName::Leader
    };
    assert!(!leads_after_a_while(false));
    assert!(leads_after_a_while(true));
}

#[test]
fn only_a_leader_asks() {
    let mut bench = Bench::new(3);
    bench.step(1, Input::AskFollowers);
    assert!(bench.network.is_empty());
}
