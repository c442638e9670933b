//! A world that waits.

use mini_raft_protocol::{NodeId, RoleName};

use super::harness::{Lab, busy_client, committed, kind};
use crate::cluster::command::MessageFilter;
use crate::cluster::event::MessageKind;
use crate::cluster::{Command, EventKind, Flight};
use crate::scenario::Scenario;

fn waiting_lab() -> (Lab, NodeId) {
    let (mut lab, leader) = Lab::with_leader(3, |setup| setup.config.check_quorum = false);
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
    let (mut lab, _) = Lab::with_leader(3, |setup| setup.clients.push(busy_client("c1", 10)));
    lab.run_ms(200);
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
fn only_hold_and_release_of_all_messages_have_the_count_0() {
    let read = |step: &str| {
        Scenario::from_json(&format!(
            r#"{{"version":1,"nodes":3,"until_ms":9,"steps":[{{"at_ms":1,{step}}}]}}"#
        ))
    };
    let scenario = read(r#""do":"hold","count":0"#).expect("it is right");
    assert_eq!(scenario.steps[0].command, Command::Hold(MessageFilter::UNLIMITED));
    assert_eq!(Scenario::from_json(&scenario.to_json()), Ok(scenario));
    assert!(read(r#""do":"release","count":0"#).is_ok());
    assert!(read(r#""do":"hold","count":0,"to":"node-1""#).is_err());
}
