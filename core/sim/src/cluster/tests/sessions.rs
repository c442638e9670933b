use std::collections::BTreeSet;

use mini_raft_protocol::Rule;
use mini_raft_protocol::time::Micros;

use super::harness::{Lab, kind};
use crate::cluster::event::{ClientError, MessageKind};
use crate::cluster::{Command, EventKind, Target};
use crate::kv::{ClientId, Op, Outcome};

const TIMEOUT_MS: u64 = 1_000;

/// A cluster that forgets clients after a second, after the copy of an append to `a` arrived two seconds late.
fn after_a_late_copy(without: Vec<Rule>) -> Lab {
    let (mut lab, _) = Lab::with_leader(3, |setup| {
        setup.config.session_timeout = Some(Micros::from_millis(TIMEOUT_MS));
        setup.without = without;
    });
    append(&mut lab, "a", "1");
    lab.run_ms(300);
    append(&mut lab, "a", "2");
    lab.execute(Command::Duplicate(kind(MessageKind::ClientRequest, 1)));
    lab.execute(Command::Hold(kind(MessageKind::ClientRequest, 1)));
    lab.run_ms(2 * TIMEOUT_MS);
    append(&mut lab, "b", "1");
    lab.run_ms(300);
    lab.execute(Command::Release(kind(MessageKind::ClientRequest, 1)));
    lab.run_ms(300);
    lab
}

/// Lets a client append a value to the key that has the client's name.
fn append(lab: &mut Lab, client: &str, value: &str) {
    let op = Op::Append { key: client.into(), value: value.into() };
    lab.execute(Command::Request { client: ClientId::new(client), op, to: Target::Leader, once: false });
}

/// The values of a key, on all servers.
fn values(lab: &Lab, key: &str) -> BTreeSet<Option<String>> {
    let value = |machine: &crate::cluster::Machine| machine.kv()?.get(key).map(|value| value.to_string());
    lab.world.machines().iter().map(value).collect()
}

fn last_result(lab: &Lab, client: &str) -> Option<Result<Outcome, ClientError>> {
    let client = lab.world.clients().find(|it| it.id().0.as_ref() == client)?;
    client.last().map(|finished| finished.result.clone())
}

/// Thesis 6.3: a copy of a request that arrives after its session expired is refused. Without the rule, it is applied
/// again.
#[test]
fn a_request_of_an_expired_session_is_refused() {
    let lab = after_a_late_copy(Vec::new());
    assert_eq!(values(&lab, "a"), BTreeSet::from([Some("12".to_owned())]));
    let lab = after_a_late_copy(vec![Rule::ExpiredRequestRefused]);
    assert_eq!(values(&lab, "a"), BTreeSet::from([Some("122".to_owned())]));
}

/// All servers expire the same sessions at the same entry. With their own clocks, they would not.
#[test]
fn sessions_expire_by_the_time_of_the_log() {
    let outcomes = |without: Vec<Rule>| -> BTreeSet<String> {
        let lab = after_a_late_copy(without);
        let last = lab.world.machine(mini_raft_protocol::NodeId(0)).and_then(|machine| machine.node());
        let last = last.map(|node| node.last_applied()).expect("it runs");
        let outcome = |kind: &EventKind| match kind {
            EventKind::Apply { entry, outcome, .. } if entry.index == last => Some(format!("{outcome:?}")),
            _ => None,
        };
        lab.events.iter().filter_map(|event| outcome(&event.kind)).collect()
    };
    assert_eq!(outcomes(Vec::new()).len(), 1);
    assert_eq!(outcomes(vec![Rule::SessionsExpireByLog]).len(), 3, "each server reported another time");
}

/// A client that returns after its session expired cannot know whether its request was done. After that it has a new
/// session.
#[test]
fn a_client_that_was_forgotten_starts_again() {
    let mut lab = after_a_late_copy(Vec::new());
    append(&mut lab, "a", "3");
    lab.run_ms(300);
    assert_eq!(last_result(&lab, "a"), Some(Err(ClientError::Unknown)));
    append(&mut lab, "a", "4");
    lab.run_ms(300);
    assert_eq!(last_result(&lab, "a"), Some(Ok(Outcome::Done)));
    assert_eq!(values(&lab, "a"), BTreeSet::from([Some("124".to_owned())]));
}

/// Thesis 6.3: a server that starts from a snapshot knows which requests were applied before it.
#[test]
fn a_session_outlives_the_log() {
    let value_after_restart = |without: Vec<Rule>| {
        let (mut lab, leader) = Lab::with_leader(1, |setup| setup.without = without);
        lab.execute(Command::Drop(kind(MessageKind::ClientReply, 1)));
        append(&mut lab, "a", "1");
        lab.run_ms(100);
        let node = leader.into();
        for command in [Command::Snapshot { node }, Command::Crash { node }, Command::Restart { node }] {
            lab.run_ms(20);
            lab.execute(command);
        }
        lab.run_ms(3_000);
        assert_eq!(last_result(&lab, "a"), Some(Ok(Outcome::Done)));
        lab.machine(leader).kv().and_then(|kv| kv.get("a")).map(|value| value.to_string())
    };
    assert_eq!(value_after_restart(Vec::new()).as_deref(), Some("1"));
    assert_eq!(value_after_restart(vec![Rule::SnapshotCarriesSessions]).as_deref(), Some("11"));
}
