//! Tests of what each command does, that it does so only once, and of snapshots.

use proptest::prelude::*;

use super::*;
use crate::kv::codec::tests::command;
use crate::kv::command::APPENDED_BYTES_MAX;

fn set(client: &str, request: u64, key: &str, value: &str) -> Bytes {
    encode(client, request, Op::Set { key: key.into(), value: value.into() })
}

fn append(client: &str, request: u64, value: &str) -> Bytes {
    encode(client, request, Op::Append { key: "log".into(), value: value.into() })
}

fn cas(request: u64, expected: Option<&str>, value: &str) -> Bytes {
    encode(
        "c1",
        request,
        Op::Cas { key: "city".into(), expected: expected.map(Arc::from), value: value.into() },
    )
}

fn encode(client: &str, request: u64, op: Op) -> Bytes {
    KvCommand { client: ClientId::new(client), request, op, stamp: None }.encode()
}

fn value(machine: &KvMachine, key: &str) -> Option<String> {
    machine.get(key).map(|value| value.to_string())
}

#[test]
fn each_operation_does_what_it_says() {
    let mut machine = KvMachine::new();
    assert_eq!(machine.apply(&set("c1", 1, "city", "Oslo")), Outcome::Done);
    assert_eq!(value(&machine, "city").as_deref(), Some("Oslo"));
    assert_eq!(machine.apply(&cas(2, Some("Rome"), "Bern")), Outcome::Swapped(false));
    assert_eq!(machine.apply(&cas(3, Some("Oslo"), "Bern")), Outcome::Swapped(true));
    assert_eq!(value(&machine, "city").as_deref(), Some("Bern"));
    let get = Op::Get { key: "city".into() };
    let found = Outcome::Value(Some("Bern".into()));
    assert_eq!(machine.apply(&encode("c1", 4, get)), found);
    let delete = Op::Delete { key: "city".into() };
    assert_eq!(machine.apply(&encode("c1", 5, delete.clone())), Outcome::Done);
    assert_eq!(machine.apply(&encode("c1", 6, delete)), Outcome::Done);
    assert!(machine.is_empty());
    assert_eq!(machine.apply(&cas(7, None, "Lima")), Outcome::Swapped(true));
    assert_eq!(machine.apply(&cas(8, None, "Kyiv")), Outcome::Swapped(false));
    assert_eq!(machine.apply(&append("c1", 9, "a")), Outcome::Done);
    assert_eq!(machine.apply(&append("c1", 10, "b")), Outcome::Done);
    let all: Vec<(&str, &str)> = machine.iter().map(|(key, value)| (&**key, &**value)).collect();
    assert_eq!(all, [("city", "Lima"), ("log", "ab")]);
}

/// A retried request is applied once and gets its first outcome again. An older request is stale.
#[test]
fn a_retry_is_applied_once() {
    let mut machine = KvMachine::new();
    machine.apply(&append("c1", 1, "a"));
    assert_eq!(machine.apply(&append("c1", 1, "a")), Outcome::Done);
    // The number identifies the request, even if the retry has other content.
    assert_eq!(machine.apply(&append("c1", 1, "z")), Outcome::Done);
    machine.apply(&append("c1", 2, "b"));
    assert_eq!(machine.apply(&append("c1", 1, "a")), Outcome::Stale);
    // Each client has its own session.
    machine.apply(&append("c2", 1, "c"));
    assert_eq!(value(&machine, "log").as_deref(), Some("abc"));
}

/// An append up to the limit takes effect. One byte more does not, and a retry gets the same outcome, even after a
/// snapshot, and when there is room again.
#[test]
fn an_append_beyond_the_limit_changes_nothing() {
    let mut machine = KvMachine::new();
    machine.apply(&set("c1", 1, "log", &"a".repeat(APPENDED_BYTES_MAX - 2)));
    assert_eq!(machine.apply(&append("c1", 2, "é")), Outcome::Done);
    let full = machine.clone();
    assert_eq!(machine.apply(&append("c2", 1, "b")), Outcome::TooLong);
    assert_eq!((machine.get("log"), machine.digest()), (full.get("log"), full.digest()));
    let mut restored = KvMachine::restore(&machine.snapshot()).expect("its own snapshot");
    restored.apply(&set("c1", 3, "log", ""));
    assert_eq!(restored.apply(&append("c2", 1, "b")), Outcome::TooLong);
    assert_eq!(restored.apply(&append("c2", 2, "b")), Outcome::Done);
    assert_eq!(value(&restored, "log").as_deref(), Some("b"));
}

/// A retried compare-and-set gets its first outcome again, even if it would now have another.
#[test]
fn a_retry_gets_the_first_outcome() {
    let mut machine = KvMachine::new();
    machine.apply(&set("c2", 1, "city", "Oslo"));
    let swap = cas(1, Some("Oslo"), "Rome");
    assert_eq!(machine.apply(&swap), Outcome::Swapped(true));
    assert_eq!(machine.apply(&swap), Outcome::Swapped(true));
}

#[test]
fn a_retry_is_applied_once_after_a_snapshot() {
    let mut machine = KvMachine::new();
    machine.apply(&append("c1", 4, "a"));
    let mut restored = KvMachine::restore(&machine.snapshot()).unwrap();
    assert_eq!(restored.apply(&append("c1", 4, "a")), Outcome::Done);
    assert_eq!(restored.apply(&append("c1", 3, "x")), Outcome::Stale);
    assert_eq!(value(&restored, "log").as_deref(), Some("a"));
    let session = Session { request: 4, outcome: Outcome::Done, used_at: Micros::ZERO };
    let sessions: Vec<_> = restored.sessions().collect();
    assert_eq!(sessions, [(&ClientId::new("c1"), &session)]);
}

/// Without the rule `request-applied-once` a retry is applied again.
#[test]
fn without_sessions_a_retry_is_applied_again() {
    let mut machine = KvMachine::new();
    machine.apply_with(&append("c1", 1, "a"), false);
    machine.apply_with(&append("c1", 1, "a"), false);
    assert_eq!(value(&machine, "log").as_deref(), Some("aa"));
    assert_eq!(machine.sessions().count(), 0);
}

/// Returns a request with the stamp of a leader whose clock shows `now`, with a session timeout of 100.
fn stamped(client: &str, request: u64, now: u64, since: Option<u64>) -> Bytes {
    let stamp = Stamp { now: Micros(now), timeout: Micros(100), since: since.map(Micros) };
    let op = Op::Append { key: "log".into(), value: client.into() };
    KvCommand { client: ClientId::new(client), request, op, stamp: Some(stamp) }.encode()
}

/// Thesis 6.3: a request that arrives after its session has expired is refused, whatever its number. So is a request of
/// an unknown client. With the time of the log from this refusal, the client can open a new session.
#[test]
fn a_late_retry_is_refused_once_its_session_has_expired() {
    let mut machine = KvMachine::new();
    assert_eq!(machine.apply(&stamped("a", 1, 10, None)), Outcome::Expired(Micros(10)));
    assert_eq!(machine.apply(&stamped("a", 1, 20, Some(10))), Outcome::Done);
    assert_eq!(machine.apply(&stamped("a", 1, 119, Some(10))), Outcome::Done, "a retry in time");
    assert_eq!(machine.apply(&stamped("a", 1, 120, Some(10))), Outcome::Expired(Micros(120)));
    assert_eq!(machine.apply(&stamped("a", 1, 130, None)), Outcome::Expired(Micros(130)));
    assert_eq!(value(&machine, "log").as_deref(), Some("a"));
    assert_eq!(machine.apply(&stamped("a", 2, 140, Some(120))), Outcome::Done);
    assert_eq!(machine.apply(&stamped("a", 1, 141, Some(10))), Outcome::Stale);
    assert_eq!(value(&machine, "log").as_deref(), Some("aa"));
}

/// A session expires when it is unused for the timeout. The next command, of any client, then removes it.
#[test]
fn sessions_that_are_not_used_are_forgotten() {
    let mut machine = KvMachine::new();
    for (client, now) in [("a", 10), ("b", 50), ("b", 90)] {
        machine.apply(&stamped(client, now, now, Some(now)));
    }
    let clients = |machine: &KvMachine| -> Vec<String> {
        machine.sessions().map(|(client, _)| client.to_string()).collect()
    };
    machine.apply(&stamped("c", 1, 109, Some(100)));
    assert_eq!(clients(&machine), ["a", "b", "c"]);
    machine.apply(&stamped("c", 2, 110, Some(100)));
    assert_eq!(clients(&machine), ["b", "c"]);
}

/// The time of the log never goes back, even if another leader's clock is behind.
#[test]
fn the_time_of_the_log_never_goes_back() {
    let mut machine = KvMachine::new();
    machine.apply(&stamped("a", 1, 500, Some(500)));
    assert_eq!(machine.apply(&stamped("b", 1, 30, Some(30))), Outcome::Expired(Micros(500)));
    assert_eq!(machine.apply(&stamped("b", 1, 40, Some(500))), Outcome::Done);
    let mut restored = KvMachine::restore(&machine.snapshot()).unwrap();
    assert_eq!(restored, machine);
    assert_eq!(restored.apply(&stamped("c", 1, 50, None)), Outcome::Expired(Micros(500)));
}

#[test]
fn a_clone_is_not_changed_by_the_original() {
    let mut machine = KvMachine::new();
    machine.apply(&set("c1", 1, "city", "Oslo"));
    let before = machine.clone();
    machine.apply(&set("c1", 2, "city", "Rome"));
    assert_eq!(value(&before, "city").as_deref(), Some("Oslo"));
    assert_ne!(before, machine);
}

/// The digest depends only on the present keys and values, not on the commands that led to them.
#[test]
fn the_digest_depends_only_on_the_state() {
    let (mut one, mut two) = (KvMachine::new(), KvMachine::new());
    assert_eq!(one.digest(), 0);
    one.apply(&set("c1", 1, "a", "1"));
    one.apply(&set("c1", 2, "b", "2"));
    two.apply(&set("c2", 7, "b", "1"));
    assert_ne!(one.digest(), two.digest());
    two.apply(&set("c2", 8, "b", "2"));
    two.apply(&set("c3", 1, "a", "1"));
    assert_eq!(one.digest(), two.digest());
    one.apply(&append("c1", 3, "x"));
    assert_ne!(one.digest(), two.digest());
    one.apply(&encode("c1", 4, Op::Delete { key: "log".into() }));
    assert_eq!(one.digest(), two.digest());
}

#[test]
fn a_snapshot_out_of_order_or_with_a_hostile_count_is_refused() {
    let twice = [1, 2, 1, b'k', 0, 1, b'k', 0, 0];
    assert_eq!(KvMachine::restore(&twice), Err(DecodeError::Order));
    let no_time = [1, 0, 0, 0];
    assert_eq!(KvMachine::restore(&no_time), Err(DecodeError::Order));
    let many = [1, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f];
    assert_eq!(KvMachine::restore(&many), Err(DecodeError::Truncated));
}

proptest! {
    /// The same log gives the same state, outcomes and snapshot. A machine restored from a snapshot has the same state,
    /// and later commands have the same effect on it.
    #[test]
    fn equal_logs_give_equal_snapshots(
        log in proptest::collection::vec(command(), 0..40),
        more in proptest::collection::vec(command(), 0..10),
    ) {
        let (mut one, mut two) = (KvMachine::new(), KvMachine::new());
        for command in &log {
            let bytes = command.encode();
            prop_assert_eq!(one.apply(&bytes), two.apply(&bytes));
        }
        prop_assert_eq!(one.snapshot(), two.snapshot());
        let mut restored = KvMachine::restore(&one.snapshot()).unwrap();
        prop_assert_eq!(&restored, &one);
        for command in &more {
            let bytes = command.encode();
            prop_assert_eq!(restored.apply(&bytes), one.apply(&bytes));
        }
        prop_assert_eq!(restored.snapshot(), one.snapshot());
    }

    /// Every command sent twice in a row has the same effect as when sent once.
    #[test]
    fn applying_a_request_twice_equals_applying_it_once(log in proptest::collection::vec(command(), 0..40)) {
        let (mut once, mut twice) = (KvMachine::new(), KvMachine::new());
        for command in &log {
            let bytes = command.encode();
            let outcome = once.apply(&bytes);
            prop_assert_eq!(twice.apply(&bytes), outcome.clone());
            prop_assert_eq!(twice.apply(&bytes), outcome);
        }
        prop_assert_eq!(once, twice);
    }

    /// Arbitrary bytes never cause a panic. They change nothing unless they are a valid command, and restore no machine
    /// unless they are a valid snapshot.
    #[test]
    fn hostile_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..60)) {
        let versioned = [&[super::super::codec::VERSION], &bytes[..]].concat();
        for bytes in [&bytes, &versioned] {
            let mut machine = KvMachine::new();
            if KvCommand::decode(bytes).is_err() {
                prop_assert_eq!(machine.apply(bytes), Outcome::Malformed);
                prop_assert_eq!(&machine, &KvMachine::new());
            }
            if let Ok(restored) = KvMachine::restore(bytes) {
                prop_assert_eq!(&restored.snapshot()[..], &bytes[..]);
            }
        }
    }
}
