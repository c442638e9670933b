use super::cluster::Cluster;
use super::membership::{ask, change, refusal, settle, voters};
use crate::time::Micros;
use crate::*;

/// Thesis 4.2.1: a distant newcomer always lacks the last entries while clients write. It has caught up when it gets,
/// in less than an election timeout, the entries that the log had at the start of that time.
#[test]
fn member_distant_newcomer_is_let_in_while_clients_write() {
    assert_eq!(voters_with_a_newcomer_at(Micros::from_millis(50)), [0, 1, 2, 3]);
    let election_timeout = Cluster::new(3).node(0).config().election_timeout_min;
    assert_eq!(voters_with_a_newcomer_at(election_timeout), [0, 1, 2], "the others would wait for it");
}

/// Returns the voters at the end, if messages to the newcomer take `distance`.
fn voters_with_a_newcomer_at(distance: Micros) -> Vec<u32> {
    let mut cluster = Cluster::with(3, |config| config.check_quorum = false, []);
    cluster.add_stranger(3);
    cluster.elect(0);
    ask(&mut cluster, 0, change(&[3], &[], &[]));
    let mut on_their_way = Vec::new();
    for _ in 0..20 {
        cluster.now += distance;
        cluster.step(0, Input::TimerCheck);
        cluster.propose(0, "another");
        for late in std::mem::take(&mut on_their_way) {
            cluster.step(3, Input::Message(late));
        }
        cluster.deliver_while(|message| {
            let is_near = message.to.0 < 3;
            on_their_way.extend((!is_near).then(|| message.clone()));
            is_near
        });
    }
    voters(&cluster, 0)
}

/// Thesis 4.2.1: the leader gives up on a server that does not catch up, and the cluster stays as it was.
#[test]
fn member_slow_newcomer_is_given_up() {
    let mut cluster = Cluster::new(3);
    cluster.elect(0);
    ask(&mut cluster, 0, change(&[3], &[], &[]));
    for _ in 0..130 {
        cluster.pass(Micros::from_millis(50));
        cluster.deliver_while(|message| message.to.0 < 3);
    }
    assert_eq!(refusal(&cluster, 0), Some(Refusal::CatchUpTooSlow));
    assert_eq!(voters(&cluster, 0), [0, 1, 2]);
}

/// The leader's deadline is the time at which it gives up on the newcomer, but only after the newcomer's entry as a
/// learner is committed.
#[test]
fn member_slow_newcomer_has_a_deadline() {
    let config = |config: &mut Config| {
        config.check_quorum = false;
        config.heartbeat_interval = Micros::from_millis(60_000);
    };
    let mut cluster = Cluster::with(3, config, []);
    cluster.elect(0);
    let give_up_at = cluster.now + Micros(20 * cluster.node(0).config().election_timeout_max.0);
    ask(&mut cluster, 0, change(&[3], &[], &[]));
    // The newcomer's first heartbeat is due.
    cluster.step(0, Input::TimerCheck);
    assert!(cluster.node(0).deadline() > give_up_at, "it is in the log");
    cluster.deliver_while(|message| message.to.0 < 3);
    assert_eq!(cluster.node(0).deadline(), give_up_at);
}

/// A change in the log is not given up, however long it takes to commit. So the leader drops its deadline: that
/// deadline would soon be in the past.
#[test]
fn member_change_in_the_log_is_not_given_up() {
    let mut cluster = Cluster::with(3, |config| config.check_quorum = false, []);
    cluster.elect(0);
    cluster.isolate(0);
    ask(&mut cluster, 0, change(&[], &[2], &[]));
    assert!(cluster.node(0).configuration().is_joint());
    for _ in 0..130 {
        cluster.pass(Micros::from_millis(50));
        assert!(cluster.node(0).deadline() > cluster.now, "the same deadline again");
    }
    assert_eq!(refusal(&cluster, 0), None);
    cluster.heal();
    settle(&mut cluster, 0);
    assert_eq!(voters(&cluster, 0), [0, 1]);
}

#[test]
fn a_newcomer_must_reach_its_goal_in_less_than_an_election_timeout() {
    for (early_by, has_caught_up) in [(1, true), (0, false)] {
        let mut cluster = Cluster::new(3);
        cluster.add_stranger(3);
        cluster.elect(0);
        ask(&mut cluster, 0, change(&[], &[], &[3]));
        settle(&mut cluster, 0);
        ask(&mut cluster, 0, change(&[3], &[], &[]));
        let delayed = cluster.take_messages_to(3);
        cluster.now += cluster.node(0).config().election_timeout_min - Micros(early_by);
        cluster.propose(0, "beyond the goal");
        cluster.deliver_while(|message| message.to != NodeId(3));
        delayed.into_iter().for_each(|message| cluster.step(3, Input::Message(message)));
        cluster.deliver_while(|message| message.to != NodeId(3));
        assert_eq!(voters(&cluster, 0).contains(&3), has_caught_up);
    }
}
