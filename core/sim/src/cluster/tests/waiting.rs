//! A world that waits.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{NodeId, RoleName};

use super::harness::{Lab, busy_client, committed, kind};
use crate::cluster::command::MessageFilter;
use crate::cluster::event::MessageKind;
use crate::cluster::{Command, EventKind, Flight, Setup};
use crate::scenario::Scenario;

fn by_hand(setup: &mut Setup) {
    (setup.config.pre_vote, setup.config.check_quorum) = (false, false);
    (setup.config.max_entries_per_append, setup.config.max_inflight) = (1, 1);
    (setup.network.latency, setup.disk.sync) = ((Micros(1_000), Micros(1_000)), (Micros(100), Micros(100)));
}

fn waiting_lab() -> (Lab, NodeId) {
    let (mut lab, leader) = Lab::with_leader(3, by_hand);
    lab.run_ms(100);
    lab.execute(Command::Hold(MessageFilter::UNLIMITED));
    let all = MessageFilter { count: 1, ..MessageFilter::UNLIMITED };
    for id in waiting(&lab) {
        lab.execute(Command::Drop(MessageFilter { id: Some(id), ..all.clone() }));
    }
    lab.forget();
    (lab, leader)
}

fn waiting(lab: &Lab) -> Vec<u64> {
    lab.world.flights().filter(|flight| flight.held()).map(|flight| flight.id).collect()
}

/// No message arrives, and no timer of a server or a client runs out. Afterwards the cluster works as before.
#[test]
fn nothing_happens_by_itself_until_the_waiting_ends() {
    let (mut lab, _) = Lab::with_leader(3, |setup| {
        by_hand(setup);
        setup.clients.push(busy_client("c1", 10));
    });
    lab.run_ms(200);
    lab.run_until_true(|lab| lab.world.flights().next().is_some());
    lab.execute(Command::Hold(MessageFilter::UNLIMITED));
    // Disks finish their writes.
    lab.run_ms(10);
    lab.forget();
    lab.run_ms(60_000);
    assert!(lab.events.is_empty() && lab.world.flights().all(Flight::held) && !waiting(&lab).is_empty());
    let before = committed(&lab);
    lab.execute(Command::Release(MessageFilter::UNLIMITED));
    lab.run_until_true(|lab| committed(lab) > before.plus(5));
}

/// With any one setting that differs from a run by hand, the run goes on as after a command that selects nothing.
#[test]
fn the_count_0_has_no_effect_under_other_settings() {
    let changes: [fn(&mut Setup); 7] = [
        |setup| *setup = Setup { nodes: 3, ..Setup::default() },
        |setup| setup.config.pre_vote = true,
        |setup| setup.config.check_quorum = true,
        |setup| setup.config.max_entries_per_append = 2,
        |setup| setup.config.max_inflight = 2,
        |setup| setup.network.latency.1 = Micros(2_000),
        |setup| setup.disk.sync.1 = Micros(200),
    ];
    for change in changes {
        let after = |command: Command| {
            let (mut lab, _) = Lab::with_leader(3, |setup| {
                by_hand(setup);
                change(setup);
            });
            lab.execute(command);
            lab.forget();
            lab.run_ms(500);
            lab.events
        };
        let expected = after(Command::Drop(MessageFilter::UNLIMITED));
        assert!(!expected.is_empty());
        assert_eq!(after(Command::Hold(MessageFilter::UNLIMITED)), expected);
        assert_eq!(after(Command::Release(MessageFilter::UNLIMITED)), expected);
    }
}

#[test]
fn a_leader_that_times_out_sends_heartbeats_and_they_wait() {
    let (mut lab, leader) = waiting_lab();
    for round in 1..=3 {
        lab.execute(Command::Timeout { node: leader.into() });
        assert_eq!(waiting(&lab).len(), 2 * round);
    }
    assert_eq!(lab.node(leader).role(), RoleName::Leader);
}

#[test]
fn a_step_without_an_id_applies_to_later_messages_and_a_duplicate_waits() {
    let (mut lab, leader) = waiting_lab();
    lab.execute(Command::Timeout { node: leader.into() });
    let first = waiting(&lab);
    lab.execute(Command::Drop(kind(MessageKind::AppendEntries, 2)));
    lab.execute(Command::Timeout { node: leader.into() });
    lab.run_ms(100);
    assert_eq!(waiting(&lab), first);
    lab.execute(Command::Duplicate(MessageFilter {
        id: Some(first[0]),
        ..kind(MessageKind::AppendEntries, 1)
    }));
    lab.run_ms(100);
    assert_eq!(waiting(&lab).len(), 3);
}

#[test]
fn an_open_request_is_sent_again_to_the_named_server() {
    let (mut lab, leader) = waiting_lab();
    let other = lab.followers()[0];
    [leader, other].into_iter().for_each(|to| lab.set("x", "1", to.into()));
    let client = lab.world.clients().next().expect("a client");
    assert_eq!(client.operation().map(|it| (it.request, it.attempts, it.to)), Some((1, 2, other)));
    assert_eq!((client.queued(), lab.count(|it| matches!(it, EventKind::Invoke { .. }))), (0, 1));
}

#[test]
fn only_hold_and_release_of_all_messages_in_a_run_by_hand_have_the_count_0() {
    let read_with = |settings: &str, step: &str| {
        Scenario::from_json(&format!(
            r#"{{"version":1,"nodes":3,{settings}"until_ms":9,"steps":[{{"at_ms":1,{step}}}]}}"#
        ))
    };
    let settings = r#""config":{"pre_vote":false,"check_quorum":false,"max_entries_per_append":1,"max_inflight":1},
        "network":{"latency_ms":[1,1]},"disk":{"sync_ms":[0.1,0.1]},"#;
    let read = |step| read_with(settings, step);
    let scenario = read(r#""do":"hold","count":0"#).expect("it is right");
    assert_eq!(scenario.steps[0].command, Command::Hold(MessageFilter::UNLIMITED));
    assert_eq!(Scenario::from_json(&scenario.to_json()), Ok(scenario));
    assert!(read(r#""do":"release","count":0"#).is_ok());
    assert!(read(r#""do":"hold","count":0,"to":"node-1""#).is_err());
    assert!(read_with("", r#""do":"hold","count":0"#).is_err());
}
