//! The leader refuses a change after which nobody could lead, but allows one that repairs the cluster.

use super::cluster::Cluster;
use super::membership::{ask, change, refusal, settle, voters};
use crate::*;

/// Returns a cluster of `count` servers led by node-0, in which the `dead` ones have been down for longer than an
/// election timeout.
fn cluster_with_dead(count: u32, dead: &[u32], without: Option<Rule>) -> Cluster {
    let mut cluster = Cluster::with(count, |_| {}, without);
    cluster.elect(0);
    dead.iter().for_each(|id| cluster.crash(*id));
    settle(&mut cluster, 0);
    cluster
}

fn missing(ids: &[u32]) -> Option<Refusal> {
    Some(Refusal::MajorityMissing { missing: ids.iter().copied().map(NodeId).collect() })
}

/// Without the rule, the joint configuration is in use but cannot be committed, so the cluster never has a leader
/// again.
#[test]
fn member_change_without_a_majority_is_refused() {
    let remove_a_living_one = |without| {
        let mut cluster = cluster_with_dead(3, &[2], without);
        ask(&mut cluster, 0, change(&[], &[1], &[]));
        settle(&mut cluster, 0);
        cluster
    };
    let cluster = remove_a_living_one(None);
    assert_eq!(refusal(&cluster, 0), missing(&[2]));
    assert_eq!((voters(&cluster, 0), cluster.node(0).role()), (vec![0, 1, 2], RoleName::Leader));

    let mut broken = remove_a_living_one(Some(Rule::ChangeNeedsMajority));
    assert_eq!(refusal(&broken, 0), None);
    for id in [0, 1, 0, 1] {
        broken.now += crate::time::Micros::from_millis(1_000);
        broken.time_out(id);
        broken.deliver_all();
        assert!([0, 1].iter().all(|id| broken.node(*id).role() != RoleName::Leader));
    }
}

/// An operator can repair the cluster: the dead server can be removed or replaced, even together with a living one.
#[test]
fn member_change_that_repairs_the_cluster_is_made() {
    let changed = |change: MembershipChange| {
        let mut cluster = cluster_with_dead(3, &[2], None);
        cluster.add_stranger(3);
        ask(&mut cluster, 0, change);
        settle(&mut cluster, 0);
        assert_eq!(refusal(&cluster, 0), None);
        voters(&cluster, 0)
    };
    assert_eq!(changed(change(&[], &[2], &[])), [0, 1]);
    assert_eq!(changed(change(&[3], &[2], &[])), [0, 1, 3]);
    assert_eq!(changed(change(&[3], &[1], &[])), [0, 2, 3], "the newcomer counts when it has caught up");
    assert_eq!(changed(change(&[], &[1, 2], &[])), [0]);
}

/// A server that lost its disk answers, but does not vote.
#[test]
fn member_change_does_not_count_on_a_lost_disk() {
    let wiped = || {
        let mut cluster = cluster_with_dead(3, &[2], None);
        cluster.start_wiped(2);
        settle(&mut cluster, 0);
        cluster
    };
    let mut cluster = wiped();
    ask(&mut cluster, 0, change(&[], &[1], &[]));
    assert_eq!(refusal(&cluster, 0), missing(&[2]));

    let mut cluster = wiped();
    cluster.add_stranger(3);
    ask(&mut cluster, 0, change(&[3], &[2], &[]));
    settle(&mut cluster, 0);
    assert_eq!((refusal(&cluster, 0), voters(&cluster, 0)), (None, vec![0, 1, 3]));
}

/// A new leader has not heard from all voters yet. It waits for their replies, and refuses a change only if there are
/// none.
#[test]
fn member_change_right_after_an_election_waits_for_answers() {
    let asked_at_once = |dead: &[u32]| {
        let mut cluster = Cluster::new(5);
        dead.iter().for_each(|id| cluster.crash(*id));
        cluster.time_out(0);
        // These three servers are enough to commit in the new term.
        cluster.deliver_while(|message| message.from.0 < 3 && message.to.0 < 3);
        assert_eq!(cluster.node(0).commit_index(), Index(1));
        ask(&mut cluster, 0, change(&[], &[1, 2], &[]));
        assert_eq!((refusal(&cluster, 0), voters(&cluster, 0).len()), (None, 5));
        settle(&mut cluster, 0);
        (refusal(&cluster, 0), voters(&cluster, 0))
    };
    assert_eq!(asked_at_once(&[]), (None, vec![0, 3, 4]));
    assert_eq!(asked_at_once(&[3, 4]), (missing(&[3, 4]), vec![0, 1, 2, 3, 4]));
}

/// If a voter dies while a newcomer catches up, the leader notices it before the new configuration is in use.
#[test]
fn member_change_is_judged_again_when_newcomers_have_caught_up() {
    let mut cluster = Cluster::new(3);
    cluster.add_stranger(3);
    cluster.elect(0);
    cluster.isolate(3);
    ask(&mut cluster, 0, change(&[3], &[0, 1], &[]));
    settle(&mut cluster, 0);
    assert_eq!(cluster.node(0).configuration().learners(), [NodeId(3)]);
    cluster.crash(2);
    settle(&mut cluster, 0);
    cluster.heal();
    settle(&mut cluster, 0);
    assert_eq!((refusal(&cluster, 0), voters(&cluster, 0)), (missing(&[2]), vec![0, 1, 2]));
    assert_eq!(cluster.node(0).role(), RoleName::Leader);
}

#[test]
fn a_voter_is_missing_after_exactly_one_election_timeout_of_silence() {
    for (early_by, expected) in [(1, None), (0, missing(&[1, 2]))] {
        let mut cluster = Cluster::new(3);
        cluster.elect(0);
        cluster.now += cluster.node(0).config().election_timeout_min - time::Micros(early_by);
        ask(&mut cluster, 0, change(&[], &[2], &[]));
        assert_eq!(refusal(&cluster, 0), expected);
    }
}
