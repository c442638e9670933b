//! Tests of what the state machine guarantees for any log.

use std::assert_matches;
use std::collections::BTreeMap;
use std::sync::Arc;

use proptest::prelude::*;

use super::command::{BadCommand, KEY_MAX, REQUEST_KEY_MAX, TAGS_MAX, VALUE_MAX, stamp};
use super::quota::{Forecast, cost};
use super::requests::REQUEST_KEPT_MS;
use super::*;
use crate::limits::{Limits, RequestLimits};

const REQUEST_REMEMBERED_MS: u64 = Limits::DEFAULT.requests.remembered_ms;

fn remembering(count: usize, bytes: usize) -> Store {
    let requests = RequestLimits { count, bytes, ..Limits::DEFAULT.requests };
    Store::new().with_limits(&Limits { requests, ..Limits::DEFAULT })
}

fn put<'a>(key: &'a str, value: &'a [u8], condition: Condition) -> StoreOp<'a> {
    StoreOp::Put { key, value, condition }
}

fn delete(key: &str, condition: Condition) -> StoreOp<'_> {
    StoreOp::Delete { key, condition }
}

fn plain(op: StoreOp<'_>) -> Vec<u8> {
    StoreCommand { at_ms: 0, request: None, op }.encode()
}

fn asked(at_ms: u64, key: &str, op: StoreOp<'_>) -> Vec<u8> {
    let request = RequestKey { key, fingerprint: Fingerprint::of(&op) };
    StoreCommand { at_ms, request: Some(request), op }.encode()
}

#[test]
fn puts_and_deletes_have_the_outcomes_that_http_defines() {
    let mut store = Store::new();
    let mut run = |index, op| store.apply(index, &plain(op)).outcome;
    let none = || Condition::None;
    assert_eq!(run(1, put("a", b"1", none())), WriteResult::Created { mod_index: 1 });
    assert_eq!(run(4, put("a", b"2", none())), WriteResult::Replaced { mod_index: 4 });
    assert_eq!(run(5, delete("a", none())), WriteResult::Deleted { existed: true });
    assert_eq!(run(6, delete("a", none())), WriteResult::Deleted { existed: false });
    assert_eq!(run(7, put("", b"", none())), WriteResult::Malformed);
}

#[test]
fn a_failed_condition_changes_nothing_and_names_the_current_version() {
    let mut store = Store::new();
    store.apply(1, &plain(put("a", b"1", Condition::IfNoneMatchAny)));
    let failed = |current| WriteResult::PreconditionFailed { current };
    let cases = [
        (put("a", b"x", Condition::IfNoneMatchAny), failed(Some(1))),
        (put("a", b"x", Condition::IfMatch(vec![7, 9])), failed(Some(1))),
        (put("b", b"x", Condition::IfMatchAny), failed(None)),
        (put("b", b"x", Condition::IfMatch(vec![1])), failed(None)),
        (delete("a", Condition::IfMatch(vec![])), failed(Some(1))),
        (delete("b", Condition::IfMatchAny), failed(None)),
    ];
    let before = store.get("a");
    for (index, (op, expected)) in (2..).zip(cases) {
        let applied = store.apply(index, &plain(op.clone()));
        assert_eq!((applied.outcome, applied.change), (expected, None), "{op:?}");
    }
    assert_eq!((store.get("a"), store.len()), (before, 1));
    let applied = store.apply(10, &plain(put("a", b"2", Condition::IfMatch(vec![9, 1]))));
    assert_eq!(applied.outcome, WriteResult::Replaced { mod_index: 10 });
    let applied = store.apply(11, &plain(delete("a", Condition::IfMatchAny)));
    assert_eq!(applied.outcome, WriteResult::Deleted { existed: true });
}

#[test]
fn a_retried_request_is_done_once_and_answered_again() {
    let mut store = Store::new();
    let first = store.apply(1, &asked(0, "r1", put("a", b"1", Condition::None)));
    assert_eq!((&first.outcome, first.repeated), (&WriteResult::Created { mod_index: 1 }, false));
    store.apply(2, &plain(put("a", b"2", Condition::None)));
    let again = store.apply(3, &asked(9, "r1", put("a", b"1", Condition::None)));
    assert_eq!((again.outcome, again.repeated, again.change), (first.outcome, true, None));
    assert_eq!(store.get("a").expect("there").value, "2");
}

/// Another key, value or condition under the same `Idempotency-Key` is another request.
#[test]
fn another_request_under_the_same_key_is_a_conflict() {
    let mut store = Store::new();
    store.apply(1, &asked(0, "r1", put("a", b"1", Condition::None)));
    let others = [
        put("a", b"2", Condition::None),
        put("b", b"1", Condition::None),
        put("a", b"1", Condition::IfMatchAny),
        put("a", b"1", Condition::IfMatch(vec![1])),
        delete("a", Condition::None),
    ];
    for (index, op) in (2..).zip(others) {
        let applied = store.apply(index, &asked(0, "r1", op));
        assert_eq!((applied.outcome, applied.repeated), (WriteResult::IdempotencyConflict, false));
    }
    let again = store.apply(9, &asked(0, "r1", put("a", b"1", Condition::None)));
    assert_eq!(again.outcome, WriteResult::Created { mod_index: 1 });
}

/// A failed request that is retried gets its first answer again, even if its condition would hold by now.
#[test]
fn a_failed_request_stays_failed_when_it_is_retried() {
    let mut store = Store::new();
    let request = || asked(0, "r1", put("a", b"1", Condition::IfMatchAny));
    let failed = WriteResult::PreconditionFailed { current: None };
    assert_eq!(store.apply(1, &request()).outcome, failed);
    store.apply(2, &plain(put("a", b"2", Condition::None)));
    assert_eq!(store.apply(3, &request()).outcome, failed);
}

#[test]
fn a_request_is_forgotten_ten_minutes_after_its_last_use() {
    let mut store = Store::new();
    let request = |at_ms| asked(at_ms, "r1", put("a", b"1", Condition::None));
    let ttl = REQUEST_REMEMBERED_MS;
    assert!(!store.apply(1, &request(0)).repeated);
    assert!(store.apply(2, &request(ttl - 1)).repeated);
    assert!(store.apply(3, &request(2 * ttl - 2)).repeated, "the retry was a use");
    assert!(!store.apply(4, &request(3 * ttl - 2)).repeated);
    store
        .apply(5, &StoreCommand { at_ms: 9 * ttl, request: None, op: delete("a", Condition::None) }.encode());
    assert_eq!(store.requests_len(), 0);
    assert!(!store.apply(6, &request(0)).repeated);
    assert_eq!(store.time_ms(), 9 * ttl, "time does not go back");
}

#[test]
fn of_too_many_requests_the_least_recently_used_are_forgotten() {
    let mut store = remembering(3, usize::MAX);
    let request = |at_ms, key| asked(at_ms, key, delete("a", Condition::None));
    for (index, key) in (1..).zip(["r1", "r2", "r3", "r1"]) {
        store.apply(index, &request(0, key));
    }
    store.apply(9, &request(REQUEST_KEPT_MS, "r4"));
    assert_eq!(store.requests_len(), 3);
    assert!(store.apply(10, &request(REQUEST_KEPT_MS, "r1")).repeated);
    assert!(!store.apply(11, &request(REQUEST_KEPT_MS, "r2")).repeated);
}

/// A new leader has not applied all that the one before had applied.
#[test]
fn the_room_of_a_deleted_key_is_not_given_away_twice() {
    let (mut store, write) = (Store::new(), |key| plain(put(key, b"v", Condition::None)));
    store.apply(1, &write("a"));
    let waiting = [plain(delete("a", Condition::None)), write("b")];
    let again = write("a");
    assert!(!Forecast::of(&store, waiting.iter().map(Vec::as_slice)).admit(&again, store.size()));
}

/// A retry within this time is not executed again, however many requests came since.
#[test]
fn no_request_is_forgotten_within_a_minute() {
    let mut store = remembering(3, usize::MAX);
    let request = |at_ms, number: u64| asked(at_ms, &format!("r{number}"), delete("a", Condition::None));
    for number in 1..=1000 {
        store.apply(number, &request(number, number));
    }
    assert!(store.apply(1001, &request(REQUEST_KEPT_MS, 1)).repeated);
    assert!(!store.apply(1002, &request(REQUEST_KEPT_MS + 2, 2)).repeated, "the oldest of too many");
    assert!(store.apply(1003, &request(REQUEST_KEPT_MS + 2, 3)).repeated);
}

#[test]
fn a_request_that_could_not_be_remembered_is_not_proposed() {
    let mut store = remembering(3, 1000);
    let request = |at_ms, key: &str| asked(at_ms, key, delete("a", Condition::None));
    let mut count = 0;
    while !store.lacks_room_for(&request(0, "new"), 0) {
        count += 1;
        assert!(count < 100, "there is always room");
        store.apply(count, &request(0, &format!("r{count}")));
    }
    assert!(count > 3, "only {count} are remembered");
    assert!(!store.lacks_room_for(&request(0, "r1"), 0), "a repeated one needs no room");
    assert!(
        !store.lacks_room_for(&plain(delete("a", Condition::None)), 0),
        "nor does a command without a request key"
    );
    let restored = Store::restore(&store.freeze().encode()).expect("a snapshot");
    assert_eq!(restored.requests_len() as u64, count, "a snapshot forgets none");
    // Later there is room again, even though nothing was applied in the meantime, and a new request can use it.
    assert!(!store.lacks_room_for(&request(REQUEST_KEPT_MS, "new"), REQUEST_KEPT_MS));
    store.apply(count + 1, &request(REQUEST_KEPT_MS, "new"));
    assert_eq!(store.requests_len(), 3);
    assert!(!store.lacks_room_for(&request(REQUEST_KEPT_MS, "newer"), REQUEST_KEPT_MS));
}

/// A store at its quota refuses only what may grow it.
#[test]
fn a_full_store_admits_what_does_not_grow_it() {
    let mut store = Store::new();
    let done = asked(0, "done", put("gone", b"1", Condition::None));
    store.apply(1, &done);
    store.apply(2, &plain(delete("gone", Condition::None)));
    store.apply(3, &plain(put("a", b"12", Condition::None)));
    assert_eq!(store.size(), cost("a", 2));
    let under_way = asked(0, "under way", put("b", b"1", Condition::None));
    let cases = [
        (plain(put("a", b"123", Condition::None)), false),
        (plain(put("c", b"", Condition::None)), false),
        (plain(put("b", b"12", Condition::IfMatchAny)), false),
        (plain(put("a", b"xy", Condition::None)), true),
        (plain(put("b", b"x", Condition::None)), true),
        (plain(put("a", b"123", Condition::IfNoneMatchAny)), true),
        (plain(delete("a", Condition::None)), true),
        (done, true),
        (under_way.clone(), true),
    ];
    for (command, fits) in &cases {
        // The store may be larger than the quota, or reach it only with the command that is under way.
        for quota in [1, cost("a", 2) + cost("b", 1)] {
            let mut forecast = Forecast::of(&store, [&under_way[..]].into_iter());
            assert_eq!(forecast.admit(command, quota), *fits, "{:?}", StoreCommand::decode(command));
        }
    }
}

/// A store forgets only when it applies a command. So after a quiet time it still has requests that the next command
/// makes it forget.
#[test]
fn a_request_that_is_about_to_be_forgotten_needs_room_in_the_quota() {
    for (count, forgotten_ms) in [(9, REQUEST_REMEMBERED_MS), (0, REQUEST_KEPT_MS)] {
        let mut store = remembering(count, usize::MAX);
        store.apply(1, &asked(0, "r", delete("a", Condition::None)));
        let fits = |at_ms| {
            let command = asked(at_ms, "r", put("a", b"too much", Condition::None));
            Forecast::of(&store, std::iter::empty()).admit(&command, 1)
        };
        assert!(fits(forgotten_ms - 1) && !fits(forgotten_ms));
    }
}

/// A value is in memory once: in its command, or in the last snapshot. Readers do not keep a snapshot alive.
#[test]
fn a_store_shares_its_values_and_lets_go_of_what_a_snapshot_replaces() {
    let mut store = Store::new();
    let command: Arc<[u8]> = plain(put("a", &[7; 100_000], Condition::None)).into();
    store.apply_shared(1, &command);
    assert!(command.as_ptr_range().contains(&store.get("a").expect("it is there").value.as_ptr()));
    let saved = store.freeze().save();
    let snapshot = Arc::clone(saved.bytes());
    store.rebase(saved);
    assert_eq!((Arc::strong_count(&command), Arc::strong_count(&snapshot)), (1, 2));
    let [first, second] = ["a"; 2].map(|key| store.get(key).expect("it is there").value);
    assert_eq!(first.as_ptr(), second.as_ptr(), "readers share a copy");
    store.rebase(store.freeze().save());
    assert_eq!((Arc::strong_count(&snapshot), &first[..]), (1, &[7; 100_000][..]));
}

#[test]
fn a_list_comes_in_pages() {
    let mut store = Store::new();
    let keys = ["a", "b/1", "b/2", "b/3", "b0", "c"];
    for (index, key) in (1..).zip(keys) {
        store.apply(index, &plain(put(key, key.as_bytes(), Condition::None)));
    }
    let list = |prefix, after, limit| {
        let RecordPage { items, next } = store.list(prefix, after, limit);
        let keys: Vec<_> = items.iter().map(|(key, _)| key.to_string()).collect();
        (keys, next.map(|key| key.to_string()))
    };
    let names = |keys: &[&str]| keys.iter().map(|key| (*key).to_owned()).collect::<Vec<_>>();
    assert_eq!(list("", None, 10), (names(&keys), None));
    assert_eq!(list("b/", None, 2), (names(&["b/1", "b/2"]), Some("b/2".to_owned())));
    assert_eq!(list("b/", Some("b/2"), 2), (names(&["b/3"]), None));
    assert_eq!(list("b/", None, 3), (names(&["b/1", "b/2", "b/3"]), None));
    assert_eq!(list("b/", Some("a"), 1), (names(&["b/1"]), Some("b/1".to_owned())));
    assert_eq!(list("b/", Some("c"), 9), (names(&[]), None));
    assert_eq!(list("b/", Some("b/1x"), 9), (names(&["b/2", "b/3"]), None), "the key itself may be gone");
}

#[test]
fn a_list_joins_the_snapshot_with_the_changes_since() {
    let (mut store, mut index) = (Store::new(), 0);
    let mut apply = |store: &mut Store, op| {
        index += 1;
        store.apply(index, &plain(op));
    };
    for key in ["a", "b/1", "b/3", "b/5", "b/7", "c"] {
        apply(&mut store, put(key, b"old", Condition::None));
    }
    store.rebase(store.freeze().save());
    for key in ["b/2", "b/3", "b/4", "b0", "d"] {
        apply(&mut store, put(key, b"new", Condition::None));
    }
    for key in ["b/1", "b/4", "b/7", "b0"] {
        apply(&mut store, delete(key, Condition::None));
    }
    let list = |after, limit| {
        let RecordPage { items, next } = store.list("b/", after, limit);
        let items = items.iter().map(|(key, record)| format!("{key}={}", record.value.escape_ascii()));
        (items.collect::<Vec<_>>().join(" "), next.is_some())
    };
    assert_eq!(list(None, 3), ("b/2=new b/3=new b/5=old".to_owned(), false));
    assert_eq!(list(Some("b/1"), 2), ("b/2=new b/3=new".to_owned(), true));
    assert_eq!(list(Some("b/4"), 1), ("b/5=old".to_owned(), false));
    assert_eq!(list(Some("b/5"), 1), (String::new(), false));
}

#[test]
fn a_page_ends_at_its_size_limit() {
    let mut store = Store::new();
    let value = vec![7; VALUE_MAX];
    for (index, key) in (1..).zip(["a", "b", "c", "d", "e", "f"]) {
        store.apply(index, &plain(put(key, &value, Condition::None)));
    }
    let page = store.list("", None, 1000);
    assert_eq!((page.items.len(), page.next.as_deref()), (4, Some("d")));
    assert_eq!(store.list("", Some("d"), 1000).items.len(), 2);
}

#[test]
fn only_what_changed_something_is_reported_as_a_change() {
    let mut store = Store::new();
    let mut changes = Vec::new();
    let ops = [
        put("a", b"1", Condition::None),
        put("b", b"1", Condition::None),
        put("a", b"1", Condition::IfNoneMatchAny),
        delete("a", Condition::None),
        delete("a", Condition::None),
    ];
    for (index, op) in (1..).zip(ops) {
        changes.extend(store.apply(index, &plain(op)).change);
    }
    let changes: Vec<_> = changes.iter().map(|change| (change.index, &*change.key, &change.value)).collect();
    let one = ValueChange::Put(b"1"[..].into());
    assert_eq!(changes, [(1, "a", &one), (2, "b", &one), (4, "a", &ValueChange::Deleted)]);
}

#[test]
fn a_leader_stamps_a_command_last() {
    let op = put("a", b"1", Condition::None);
    let mut bytes = plain(op.clone());
    stamp(&mut bytes, 77);
    assert_eq!(StoreCommand::decode(&bytes), Ok(StoreCommand { at_ms: 77, request: None, op }));
}

#[test]
fn limits_are_kept_to_the_byte() {
    let (key, value, request) = ("k".repeat(KEY_MAX), vec![0; VALUE_MAX], "r".repeat(REQUEST_KEY_MAX));
    let tags = Condition::IfMatch(vec![1; TAGS_MAX]);
    assert!(StoreCommand::decode(&asked(0, &request, put(&key, &value, tags))).is_ok());
    let (longer_key, longer_value) = ([&key, "k"].concat(), vec![0; VALUE_MAX + 1]);
    let longer_request = [&request, "r"].concat();
    let too_much = [
        plain(put(&longer_key, b"", Condition::None)),
        plain(delete(&longer_key, Condition::None)),
        plain(put("a", &longer_value, Condition::None)),
        plain(delete("a", Condition::IfMatch(vec![1; TAGS_MAX + 1]))),
        asked(0, &longer_request, delete("a", Condition::None)),
        asked(0, "", delete("a", Condition::None)),
        plain(delete("", Condition::None)),
        [plain(delete("a", Condition::None)), vec![0]].concat(),
        vec![],
        vec![2],
        vec![1, 0, 0],
    ];
    for bytes in too_much {
        let read = StoreCommand::decode(&bytes);
        assert_matches!(read, Err(BadCommand(_)), "{} bytes", bytes.len());
    }
}

#[test]
fn golden_bytes_of_a_command_and_of_a_snapshot() {
    let command = asked(258, "r1", put("a", b"xy", Condition::IfMatch(vec![3])));
    assert_eq!(hex(&command), GOLDEN_COMMAND);
    assert!(command::has_request(&command) && !command::has_request(&plain(delete("a", Condition::None))));
    let mut store = Store::new();
    store.apply(3, &plain(put("a", b"1", Condition::None)));
    store.apply(4, &command);
    assert_eq!(hex(&store.freeze().encode()), GOLDEN_SNAPSHOT);
    assert!(Store::restore(&store.freeze().encode()).is_ok());
}

const GOLDEN_COMMAND: &str = "01000000000000010201027231639ff6ce973d60a1ee127160c5b65050000161027879020103";
const GOLDEN_SNAPSHOT: &str =
    "4d524b56010482020101016104027879027231639ff6ce973d60a1ee127160c5b650500104048202868a533806dc4263";

fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(bytes)
}

/// A command that a property test generates.
#[derive(Clone, Debug)]
struct Step {
    passed_ms: u64,
    request: Option<u8>,
    key: u8,
    value: Option<Vec<u8>>,
    condition: Condition,
}

fn steps(most: usize) -> impl Strategy<Value = Vec<Step>> {
    let condition = prop_oneof![
        3 => Just(Condition::None),
        1 => Just(Condition::IfMatchAny),
        1 => Just(Condition::IfNoneMatchAny),
        2 => proptest::collection::vec(0..40u64, 0..4).prop_map(Condition::IfMatch),
    ];
    let passed_ms = prop_oneof![9 => 0..1000u64, 1 => 0..2 * REQUEST_REMEMBERED_MS];
    let value = proptest::option::weighted(0.7, proptest::collection::vec(any::<u8>(), 0..20));
    let step = (passed_ms, proptest::option::of(0..12u8), 0..20u8, value, condition).prop_map(
        |(passed_ms, request, key, value, condition)| Step { passed_ms, request, key, value, condition },
    );
    proptest::collection::vec(step, 0..most)
}

/// Encodes the steps as log entries, from index 1 on.
fn log(steps: &[Step]) -> Vec<Vec<u8>> {
    let mut at_ms = 0;
    let mut encode = |step: &Step| {
        at_ms += step.passed_ms;
        let (key, request) = (format!("key/{}", step.key), step.request.map(|number| format!("r{number}")));
        let condition = step.condition.clone();
        let op = match &step.value {
            Some(value) => put(&key, value, condition),
            None => delete(&key, condition),
        };
        match &request {
            Some(request) => asked(at_ms, request, op),
            None => StoreCommand { at_ms, request: None, op }.encode(),
        }
    };
    steps.iter().map(&mut encode).collect()
}

/// The simplest correct model of a store: plain maps, with the time of each request.
#[derive(Default)]
struct Model {
    values: BTreeMap<String, (Vec<u8>, u64)>,
    requests: BTreeMap<String, (Fingerprint, WriteResult, u64)>,
    now_ms: u64,
}

impl Model {
    fn apply(&mut self, index: u64, bytes: &[u8]) -> (WriteResult, bool) {
        let command = StoreCommand::decode(bytes).expect("a command");
        self.now_ms = self.now_ms.max(command.at_ms);
        let known =
            |(_, _, used_ms): &(Fingerprint, WriteResult, u64)| used_ms + REQUEST_REMEMBERED_MS > self.now_ms;
        self.requests.retain(|_, request| known(request));
        let Some(RequestKey { key, fingerprint }) = command.request else {
            return (self.run(index, &command.op), false);
        };
        let done = self.requests.get(key).cloned();
        let (outcome, repeated) = match done {
            Some((other, ..)) if other != fingerprint => return (WriteResult::IdempotencyConflict, false),
            Some((_, outcome, _)) => (outcome, true),
            None => (self.run(index, &command.op), false),
        };
        self.requests.insert(key.to_owned(), (fingerprint, outcome.clone(), self.now_ms));
        (outcome, repeated)
    }

    fn run(&mut self, index: u64, op: &StoreOp<'_>) -> WriteResult {
        let current = self.values.get(op.key()).map(|(_, index)| *index);
        match op {
            op if !op.condition().holds(current) => WriteResult::PreconditionFailed { current },
            StoreOp::Put { key, value, .. } => {
                match self.values.insert((*key).to_owned(), (value.to_vec(), index)) {
                    None => WriteResult::Created { mod_index: index },
                    Some(_) => WriteResult::Replaced { mod_index: index },
                }
            }
            StoreOp::Delete { key, .. } => {
                WriteResult::Deleted { existed: self.values.remove(*key).is_some() }
            }
        }
    }
}

proptest! {
    #![proptest_config(crate::sweep::slow_cases())]

    /// For any log, the store behaves like its model.
    #[test]
    fn the_store_agrees_with_its_model(steps in steps(120)) {
        let (mut store, mut model) = (Store::new(), Model::default());
        for (index, command) in (1..).zip(log(&steps)) {
            let applied = store.apply(index, &command);
            prop_assert_eq!((applied.outcome, applied.repeated), model.apply(index, &command));
        }
        let items = store.list("", None, usize::MAX).items;
        let values = items.iter().map(|(key, record)| (key.to_string(), (record.value.to_vec(), record.mod_index)));
        prop_assert!(values.eq(model.values));
        prop_assert_eq!(store.requests_len(), model.requests.len());
    }

    /// However far the store of a leader lags behind the log, and whatever quota earlier leaders had, it admits nothing
    /// that grows the store beyond its quota. It admits what does not grow the store, unless conditions or repetitions
    /// hide that.
    #[test]
    fn admitted_commands_keep_the_quota(
        steps in steps(120),
        leaders in proptest::collection::vec((0..12usize, 0..400u64), 120),
    ) {
        let (mut stores, mut admitted) = (vec![Store::new()], Vec::<Vec<u8>>::new());
        let is_plain = |command: &Vec<u8>| {
            let command = StoreCommand::decode(command).expect("a command");
            command.request.is_none() && *command.op.condition() == Condition::None
        };
        for (command, (lag, quota)) in log(&steps).into_iter().zip(leaders) {
            let (applied, last) = (admitted.len().saturating_sub(lag), admitted.len());
            let mut next = stores[last].clone();
            next.apply(last as u64 + 1, &command);
            let unapplied = &admitted[applied..];
            if Forecast::of(&stores[applied], unapplied.iter().map(Vec::as_slice)).admit(&command, quota) {
                prop_assert!(next.size() <= stores[last].size().max(quota));
                stores.push(next);
                admitted.push(command);
            } else if unapplied.iter().chain([&command]).all(is_plain) {
                prop_assert!(next.size() > stores[last].size());
            }
        }
    }

    /// A replica that starts from a snapshot reaches the same state, byte for byte, as one that applied all entries. A
    /// frozen state does not change.
    #[test]
    fn a_store_restored_from_a_snapshot_equals_the_original(steps in steps(80), cut in any::<proptest::sample::Index>()) {
        let entries: Vec<_> = (1..).zip(log(&steps)).collect();
        let cut = cut.index(entries.len() + 1);
        let mut store = Store::new();
        for (index, command) in &entries[..cut] {
            store.apply(*index, command);
        }
        let frozen = store.freeze();
        let bytes = frozen.encode();
        let mut restored = Store::restore(&bytes).expect("a snapshot");
        prop_assert_eq!(restored.freeze().encode(), bytes.clone());
        for (index, command) in &entries[cut..] {
            prop_assert_eq!(store.apply(*index, command), restored.apply(*index, command));
            prop_assert_eq!(store.digest(), restored.digest());
        }
        prop_assert_eq!(restored.freeze().encode(), store.freeze().encode());
        prop_assert_eq!(frozen.encode(), bytes);
    }

    /// A store that moves to its snapshots, each some commands after it was begun, stays equal to one that never does.
    #[test]
    fn a_store_stays_the_same_when_it_moves_to_a_snapshot(steps in steps(120), every in 1..30u64) {
        let (mut store, mut plain) = (remembering(5, usize::MAX), remembering(5, usize::MAX));
        let mut frozen = store.freeze();
        for (index, command) in (1..).zip(log(&steps)) {
            prop_assert_eq!(store.apply(index, &command), plain.apply(index, &command));
            if index % every == 0 {
                store.rebase(frozen.save());
                frozen = store.freeze();
            }
            prop_assert_eq!(store.freeze().encode(), plain.freeze().encode());
            prop_assert_eq!(store.list("key/1", Some("key/12"), 4), plain.list("key/1", Some("key/12"), 4));
        }
        let restored = Store::restore(&store.freeze().encode()).expect("a snapshot");
        prop_assert_eq!(restored.freeze().encode(), plain.freeze().encode());
        prop_assert_eq!((restored.len(), restored.size()), (store.len(), store.size()));
    }

    /// Any changed byte of a snapshot is detected, and so is a missing end.
    #[test]
    fn a_damaged_snapshot_is_refused(
        steps in steps(30),
        at in any::<proptest::sample::Index>(),
        flip in 1..=255u8,
    ) {
        let mut store = Store::new();
        for (index, command) in (1..).zip(log(&steps)) {
            store.apply(index, &command);
        }
        let bytes = store.freeze().encode();
        let at = at.index(bytes.len());
        let mut damaged = bytes.to_vec();
        damaged[at] ^= flip;
        prop_assert!(Store::restore(&damaged.into()).is_err(), "byte {}", at);
        prop_assert!(Store::restore(&bytes[..at].into()).is_err(), "cut at {}", at);
        prop_assert!(Store::restore(&[&bytes[..], &[0]].concat().into()).is_err());
    }

    /// Any bytes are either a command or `Malformed`, and never cause a panic. A decoded command can be encoded again.
    #[test]
    fn hostile_commands_change_nothing(
        steps in steps(4),
        noise in proptest::collection::vec((any::<proptest::sample::Index>(), any::<u8>()), 0..6),
        junk in proptest::collection::vec(any::<u8>(), 0..60),
    ) {
        let mut store = Store::new();
        for (index, mut command) in (1..).zip(log(&steps).into_iter().chain([junk])) {
            for (at, byte) in &noise {
                if !command.is_empty() {
                    let at = at.index(command.len());
                    command[at] = *byte;
                }
            }
            let before = (store.len(), store.requests_len());
            let applied = store.apply(index, &command);
            match StoreCommand::decode(&command) {
                Ok(read) => {
                    let written = read.encode();
                    prop_assert_eq!(StoreCommand::decode(&written), Ok(read));
                }
                Err(_) => {
                    prop_assert_eq!(applied.outcome, WriteResult::Malformed);
                    prop_assert_eq!((store.len(), store.requests_len()), before);
                }
            }
        }
    }

    /// Each request is executed once, however often it is sent, and in any order with others.
    #[test]
    fn retried_requests_are_done_once(order in proptest::collection::vec(0..6u8, 1..60)) {
        let (mut store, mut done, mut changes) = (Store::new(), BTreeMap::new(), 0);
        for (index, request) in (1..).zip(order) {
            let (name, key) = (format!("r{request}"), format!("k{}", request % 2));
            let applied = store.apply(index, &asked(0, &name, put(&key, name.as_bytes(), Condition::None)));
            let first = done.entry(request).or_insert_with(|| applied.outcome.clone());
            prop_assert_eq!(&applied.outcome, &*first);
            changes += usize::from(applied.change.is_some());
        }
        prop_assert_eq!(changes, done.len());
    }
}
