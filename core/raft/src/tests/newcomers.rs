use super::bench::Bench;
use super::membership::{ask, change, refusal, settle, voters};
use crate::time::Micros;
use crate::*;

/// Thesis 4.2.1: a distant newcomer always lacks the last entries while clients write. It has caught up when it gets,
/// in less than an election timeout, the entries that the log had at the start of that time. Regression: a newcomer
/// farther away than the majority was never let in.
#[test]
fn member_distant_newcomer_is_let_in_while_clients_write() {
    assert_eq!(voters_with_a_newcomer_at(Micros::from_millis(50)), [0, 1, 2, 3]);
    let election_timeout = Bench::new(3).node(0).config().election_timeout_min;
    assert_eq!(voters_with_a_newcomer_at(election_timeout), [0, 1, 2], "the others would wait for it");
}

/// Returns the voters at the end, if messages to the newcomer take `distance`.
fn voters_with_a_newcomer_at(distance: Micros) -> Vec<u32> {
    let mut bench = Bench::with(3, |config| config.check_quorum = false, []);
    bench.add_stranger(3);
    bench.elect(0);
    ask(&mut bench, 0, change(&[3], &[], &[]));
    let mut on_their_way = Vec::new();
    for _ in 0..20 {
        bench.now += distance;
        bench.step(0, Input::TimerCheck);
        bench.propose(0, "another");
        for late in std::mem::take(&mut on_their_way) {
            bench.step(3, Input::Message(late));
        }
        bench.deliver_while(|message| {
            let is_near = message.to.0 < 3;
            on_their_way.extend((!is_near).then(|| message.clone()));
            is_near
        });
    }
    voters(&bench, 0)
}

/// Thesis 4.2.1: the leader gives up on a server that does not catch up, and the cluster stays as it was.
#[test]
fn member_slow_newcomer_is_given_up() {
    let mut bench = Bench::new(3);
    bench.elect(0);
    ask(&mut bench, 0, change(&[3], &[], &[]));
    for _ in 0..130 {
        bench.pass(Micros::from_millis(50));
        bench.deliver_while(|message| message.to.0 < 3);
    }
    assert_eq!(refusal(&bench, 0), Some(Refusal::CatchUpTooSlow));
    assert_eq!(voters(&bench, 0), [0, 1, 2]);
}

/// The leader's deadline is the time at which it gives up on the newcomer, but only after the newcomer's entry as a
/// learner is committed.
#[test]
fn member_slow_newcomer_has_a_deadline() {
    let config = |config: &mut Config| {
        config.check_quorum = false;
        config.heartbeat_interval = Micros::from_millis(60_000);
    };
    let mut bench = Bench::with(3, config, []);
    bench.elect(0);
    let give_up_at = bench.now + Micros(20 * bench.node(0).config().election_timeout_max.0);
    ask(&mut bench, 0, change(&[3], &[], &[]));
    // The newcomer's first heartbeat is due.
    bench.step(0, Input::TimerCheck);
    assert!(bench.node(0).deadline() > give_up_at, "it is in the log");
    bench.deliver_while(|message| message.to.0 < 3);
    assert_eq!(bench.node(0).deadline(), give_up_at);
}

/// A change in the log is not given up, however long it takes to commit. The leader therefore keeps no deadline for it:
/// that deadline would soon be in the past. Regression: the leader kept one, and simulated time stood still.
/// `mini-raft check --random` finds this with seed 741.
#[test]
fn member_change_in_the_log_is_not_given_up() {
    let mut bench = Bench::with(3, |config| config.check_quorum = false, []);
    bench.elect(0);
    bench.isolate(0);
    ask(&mut bench, 0, change(&[], &[2], &[]));
    assert!(bench.node(0).configuration().is_joint());
    for _ in 0..130 {
        bench.pass(Micros::from_millis(50));
        assert!(bench.node(0).deadline() > bench.now, "the same deadline again");
    }
    assert_eq!(refusal(&bench, 0), None);
    bench.heal();
    settle(&mut bench, 0);
    assert_eq!(voters(&bench, 0), [0, 1]);
}
