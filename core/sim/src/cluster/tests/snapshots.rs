use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, Node, NodeId};

use super::harness::{Lab, busy_client};
use crate::cluster::event::SnapshotOrigin;
use crate::cluster::setup::LOG_ENTRIES_MAX;
use crate::cluster::{Command, EventKind, Target};

fn taken(kind: &EventKind) -> bool {
    matches!(kind, EventKind::Snapshot { origin: SnapshotOrigin::Taken, .. })
}

/// Every node takes a snapshot after `snapshot_every` applied entries, and compacts its log.
#[test]
fn a_node_takes_snapshots_at_the_configured_interval() {
    let (mut lab, _) = Lab::with_leader(3, |setup| {
        setup.config.snapshot_every = 10;
        setup.clients.push(busy_client("c1", 40));
    });
    lab.run_ms(3_000);
    for node in lab.nodes() {
        let covered = node.log().snapshot_id().index.0;
        assert!(covered >= 10 && covered.is_multiple_of(10), "{covered}");
        assert!(node.last_applied().0 - covered < 10);
        assert_eq!(node.log().first_index(), Index(covered + 1));
    }
    assert!(lab.count(taken) >= 9);
}

/// A very long log is compacted even if snapshots are turned off, so that fast clients do not fill the memory within an
/// hour.
#[test]
fn a_very_long_log_is_compacted_all_the_same() {
    let mut lab = Lab::with(1, |setup| {
        setup.config.snapshot_every = 0;
        setup.network.latency = (Micros::ZERO, Micros::ZERO);
        setup.disk.sync = (Micros::ZERO, Micros::ZERO);
        setup.clients = (0..5).map(|client| busy_client(&format!("c{client}"), 1)).collect();
    });
    while lab.count(taken) == 0 {
        lab.forget();
        lab.run_ms(100);
        assert!(lab.node(NodeId(0)).log().iter_from(Index(1)).count() as u64 <= LOG_ENTRIES_MAX);
        assert!(lab.world.now() < Micros::from_millis(60_000));
    }
    assert_eq!(lab.node(NodeId(0)).log().snapshot_id().index, Index(LOG_ENTRIES_MAX));
}

#[test]
fn an_interval_of_zero_turns_snapshots_off() {
    let (mut lab, _) = Lab::with_leader(3, |setup| {
        setup.config.snapshot_every = 0;
        setup.clients.push(busy_client("c1", 20));
    });
    lab.run_ms(5_000);
    assert_eq!(lab.count(taken), 0);
}

/// A command takes a snapshot, and is refused if nothing was applied since the last one.
#[test]
fn a_command_can_take_a_snapshot() {
    let (mut lab, leader) = Lab::with_leader(3, |_| {});
    lab.set("city", "Oslo", Target::Leader);
    lab.run_ms(300);
    lab.execute(Command::Snapshot { node: Target::Leader });
    assert_eq!(lab.node(leader).log().snapshot_id(), lab.node(leader).log().last());
    let why = lab.refuse(Command::Snapshot { node: Target::Leader });
    assert_eq!(why, format!("{leader} has applied nothing since its last snapshot"));
}

/// A node that starts from a snapshot has the state machine that the snapshot holds.
#[test]
fn a_restart_from_a_snapshot() {
    let (mut lab, leader) = Lab::with_leader(1, |_| {});
    lab.set("city", "Oslo", Target::Leader);
    lab.run_ms(200);
    let digest = lab.machine(leader).kv().map(|kv| kv.digest());
    lab.execute(Command::Snapshot { node: Target::Leader });
    lab.run_ms(50);
    lab.execute(Command::Crash { node: leader.into() });
    lab.execute(Command::Restart { node: leader.into() });
    assert_eq!(lab.machine(leader).kv().map(|kv| kv.digest()), digest);
    assert!(lab.node(leader).last_applied() > Index(1));
}

/// A crash loses a snapshot that is not durable yet, but no data.
#[test]
fn a_snapshot_is_durable_only_when_synced() {
    let (mut lab, leader) = Lab::with_leader(1, |_| {});
    lab.set("city", "Oslo", Target::Leader);
    lab.run_ms(200);
    lab.execute(Command::Snapshot { node: Target::Leader });
    lab.execute(Command::Crash { node: leader.into() });
    assert!(lab.machine(leader).disk().snapshot().is_none());
    lab.execute(Command::Restart { node: leader.into() });
    lab.run_ms(1_000);
    assert_eq!(lab.machine(leader).kv().and_then(|kv| kv.get("city")).as_deref(), Some("Oslo"));
}

/// A node that lacks entries which the others have compacted gets a snapshot, and restores its state machine from it.
#[test]
fn a_node_that_is_far_behind_gets_a_snapshot() {
    let (mut lab, _) = Lab::with_leader(3, |setup| {
        setup.config.snapshot_every = 10;
        setup.clients.push(busy_client("c1", 30));
    });
    let behind = lab.followers()[0];
    lab.execute(Command::Crash { node: behind.into() });
    lab.run_ms(3_000);
    lab.execute(Command::Restart { node: behind.into() });
    lab.run_ms(1_000);
    let installed = lab
        .events
        .iter()
        .find(|event| matches!(event.kind, EventKind::Snapshot { origin: SnapshotOrigin::Installed, .. }));
    assert_eq!(installed.and_then(|event| event.node), Some(behind));
    assert_eq!(
        lab.count(|kind| matches!(kind, EventKind::Truncate { .. })),
        0,
        "nothing was there to remove"
    );
    let least = lab.nodes().map(Node::last_applied).min().unwrap_or_default();
    assert!(lab.node(behind).last_applied().0 < least.0 + 5 && least > Index(50));
}
