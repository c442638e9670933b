use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Fact, NodeId, RoleName};

use super::harness::{Lab, busy_client, committed};
use crate::cluster::command::TimerMove;
use crate::cluster::{Command, DropReason, EventKind, Status, Target};

/// A paused node does nothing: it receives no message, and none of its timers runs out.
#[test]
fn a_paused_node_stands_still() {
    let (mut lab, _) = Lab::with_leader(3, |setup| setup.clients.push(busy_client("c1", 50)));
    let follower = lab.followers()[0];
    lab.run_ms(500);
    lab.execute(Command::Pause { node: follower.into() });
    let before = lab.node(follower).log().last();
    lab.forget();
    lab.run_ms(2_000);
    assert_eq!(lab.machine(follower).status(), Status::Paused);
    assert_eq!(lab.node(follower).log().last(), before);
    assert!(
        lab.events.iter().all(|event| event.node != Some(follower)),
        "its disk may finish, but it tells nobody"
    );
    let messages = lab.world.flights().filter(|flight| flight.waiting).count();
    assert!(messages > 30);
    assert!((messages..=messages + 1).contains(&lab.machine(follower).waiting()), "and the end of that sync");
}

/// When a paused node resumes, it receives all waiting messages at that moment, in order.
#[test]
fn a_resumed_node_sees_what_waited_in_order() {
    let (mut lab, leader) = Lab::with_leader(3, |setup| setup.clients.push(busy_client("c1", 50)));
    let follower = lab.followers()[0];
    lab.execute(Command::Pause { node: follower.into() });
    lab.run_ms(1_000);
    let waiting: Vec<u64> =
        lab.world.flights().filter(|flight| flight.waiting).map(|flight| flight.arrives_at.0).collect();
    lab.forget();
    lab.execute(Command::Resume { node: follower.into() });
    let now = lab.world.now();
    assert!(lab.events.iter().all(|event| event.at == now));
    let delivered = lab.count(|kind| matches!(kind, EventKind::Deliver { .. }));
    assert_eq!(delivered, waiting.len());
    assert_eq!(lab.machine(follower).waiting(), 0);
    lab.run_ms(1_000);
    assert!(lab.node(follower).commit_index().0 + 5 > committed(&lab).0, "it catches up");
    assert_eq!(lab.world.leader(), Some(leader), "it heard from the leader before its timer was looked at");
}

/// The disk continues while the process is paused, but the process learns of a finished sync only when it resumes.
#[test]
fn a_sync_ends_during_a_pause_and_is_reported_after_it() {
    let (mut lab, _) = Lab::with_leader(3, |setup| {
        setup.disk.sync = (Micros(30_000), Micros(30_000));
        setup.clients.push(busy_client("c1", 50));
    });
    lab.run_ms(500);
    let follower = lab.followers()[0];
    lab.run_until_true(|lab| {
        lab.node(follower).waits_for_disk() && lab.machine(follower).disk().sync_done_at().is_some()
    });
    lab.execute(Command::Pause { node: follower.into() });
    lab.run_ms(1_000);
    assert!(lab.node(follower).waits_for_disk());
    let durable = lab.machine(follower).disk().log().last();
    assert_eq!(lab.machine(follower).disk().sync_done_at(), None, "it cannot ask for another sync");
    lab.forget();
    lab.run_ms(1_000);
    let reported = |lab: &Lab| lab.count(|kind| matches!(kind, EventKind::Sync { last } if *last == durable));
    assert_eq!(reported(&lab), 0);
    lab.execute(Command::Resume { node: follower.into() });
    assert_eq!(reported(&lab), 1);
    assert!(lab.node(follower).durable_index() >= lab.machine(follower).disk().log().last().index.prev());
}

/// A leader that was paused for long no longer leads when it resumes: the others have elected a new one.
#[test]
fn a_paused_leader_is_replaced_and_steps_down() {
    let (mut lab, old) = Lab::with_leader(3, |_| {});
    lab.execute(Command::Pause { node: Target::Leader });
    lab.run_ms(2_000);
    let new = lab.world.leader();
    assert!(
        new.is_some_and(|new| new != old),
        "the highest term counts, also while the old one stands still"
    );
    assert_eq!(lab.node(old).role(), RoleName::Leader);
    lab.execute(Command::Resume { node: old.into() });
    lab.run_ms(200);
    assert_eq!(lab.node(old).role(), RoleName::Follower);
    let stepped_down =
        |kind: &EventKind| matches!(kind, EventKind::Fact(Fact::RoleChanged { from: RoleName::Leader, .. }));
    assert_eq!(lab.count(stepped_down), 1);
}

/// A crash of a paused node drops the messages that waited for it.
#[test]
fn a_crash_of_a_paused_node_drops_what_waited() {
    let (mut lab, _) = Lab::with_leader(3, |_| {});
    let follower = lab.followers()[0];
    lab.execute(Command::Pause { node: follower.into() });
    lab.run_ms(500);
    let waiting = lab.world.flights().filter(|flight| flight.waiting).count();
    assert!(waiting > 5);
    lab.forget();
    lab.execute(Command::Crash { node: follower.into() });
    assert_eq!(lab.count(|kind| matches!(kind, EventKind::Drop { why: DropReason::Down, .. })), waiting);
    assert_eq!(lab.world.flights().filter(|flight| flight.waiting).count(), 0);
}

/// A vote that became durable during a pause is reported at the next start, before the node tells any other server.
#[test]
fn a_vote_that_is_synced_during_a_pause_is_reported_after_a_restart() {
    let mut lab = Lab::with(3, |setup| setup.disk.sync = (Micros(30_000), Micros(30_000)));
    let votes = |lab: &Lab| lab.machine(NodeId(1)).node().and_then(|node| node.voted_for()).is_some();
    lab.execute(Command::Timeout { node: Target::Node(NodeId(0)) });
    lab.run_until_true(votes);
    let vote = lab.node(NodeId(1)).voted_for();
    lab.execute(Command::Pause { node: Target::Node(NodeId(1)) });
    lab.run_ms(100);
    let reported = |lab: &Lab| {
        let of_voter = lab.events.iter().filter(|event| event.node == Some(NodeId(1)));
        of_voter.filter(|event| matches!(event.kind, EventKind::Vote { .. })).count()
    };
    lab.execute(Command::Crash { node: Target::Node(NodeId(1)) });
    assert_eq!(reported(&lab), 0);
    lab.execute(Command::Restart { node: Target::Node(NodeId(1)) });
    assert_eq!((lab.node(NodeId(1)).voted_for(), reported(&lab)), (vote, 1));
}

/// Commands that a paused leader or a server without a timer cannot carry out are refused with a reason.
#[test]
fn what_a_paused_server_cannot_do_is_refused() {
    let (mut lab, leader) = Lab::with_leader(3, |_| {});
    let other = lab.followers()[0];
    lab.execute(Command::Pause { node: Target::Leader });
    let stands_still = format!("{leader} leads, but is not running");
    assert_eq!(lab.refuse(Command::Transfer { to: Target::Node(other) }), stands_still);
    let members = Command::Members { add: vec![], remove: vec![Target::Node(other)], learners: vec![] };
    assert_eq!(lab.refuse(members), stands_still);
    let snapshot = Command::Snapshot { node: Target::Node(leader) };
    assert_eq!(lab.refuse(snapshot), format!("{leader} is not running"));
    for id in lab.followers() {
        lab.execute(Command::Crash { node: Target::Node(id) });
    }
    let timers = Command::Timers { how: TimerMove::Align };
    assert_eq!(lab.refuse(timers), "no election timer is running");
}
