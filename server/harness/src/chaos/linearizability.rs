//! Is there an order of all operations on a key that explains what every client saw (Herlihy and Wing, 1990)?
//!
//! It uses the same search as the core's checks. Keys are independent of each other, so each is judged alone.

use mini_raft_protocol::Term;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::check::{Checks, Property};
use mini_raft_sim::cluster::{Event, EventKind, Setup};
use mini_raft_sim::kv::ClientId;

use super::history::RecordedOperation;

/// The verdict on the history of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HistoryVerdict {
    /// An order of the operations explains it.
    Linearizable,
    /// No order explains it. The text says what cannot be explained.
    Broken(String),
    /// The search was given up.
    Undecided,
}

/// Judges the operations on one key.
pub fn judge(operations: &[RecordedOperation]) -> HistoryVerdict {
    let mut checks = Checks::new(&Setup::default());
    for event in events(operations) {
        checks.observe(&event);
    }
    if !checks.status(Property::Linearizability).holds() {
        let detail = checks.violations().first().map(|(_, violation)| violation.detail.clone());
        HistoryVerdict::Broken(detail.unwrap_or_default())
    } else if checks.undecided() > 0 {
        HistoryVerdict::Undecided
    } else {
        HistoryVerdict::Linearizable
    }
}

/// The beginnings and ends of the operations, in the order of time, in the form that the checks need.
fn events(operations: &[RecordedOperation]) -> Vec<Event> {
    let mut kinds = Vec::with_capacity(2 * operations.len());
    for RecordedOperation { client, op, begins, ends } in operations {
        let client = ClientId::new(&format!("c{client}"));
        let request = *begins as u64;
        kinds.push((*begins, EventKind::Invoke { client: client.clone(), request, op: op.clone() }));
        if let Some((position, result)) = ends {
            let op = op.clone();
            let result = result.clone();
            kinds.push((*position, EventKind::Return { client, request, op, result, served_by: None }));
        }
    }
    kinds.sort_by_key(|(position, _)| *position);
    let mut events = Vec::with_capacity(kinds.len());
    for (seq, (_, kind)) in (0..).zip(kinds) {
        events.push(Event { seq, at: Micros(seq), cause: None, node: None, term: Term::ZERO, kind });
    }
    events
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::sync::Arc;

    use mini_raft_sim::cluster::event::ClientError;
    use mini_raft_sim::kv::{Op, Outcome};

    use super::super::history::HistoryRecorder;
    use super::*;

    fn set(value: &str) -> Op {
        Op::Set { key: "k".into(), value: value.into() }
    }

    fn get() -> Op {
        Op::Get { key: "k".into() }
    }

    fn found(value: Option<&str>) -> Result<Outcome, ClientError> {
        Ok(Outcome::Value(value.map(Arc::from)))
    }

    fn verdict(recorder: &HistoryRecorder) -> HistoryVerdict {
        judge(&recorder.by_key()["k"])
    }

    #[test]
    fn a_read_that_misses_an_acknowledged_write_is_a_violation() {
        let recorder = HistoryRecorder::default();
        let write = recorder.begin(1, set("a"));
        recorder.end(write, Ok(Outcome::Done));
        let read = recorder.begin(2, get());
        recorder.end(read, found(None));
        assert_matches!(verdict(&recorder), HistoryVerdict::Broken(_));
    }

    #[test]
    fn a_write_of_unknown_outcome_may_show_late_or_never_and_a_refused_one_never() {
        for (ending, shown, fine) in [
            (ClientError::Unknown, Some("a"), true),
            (ClientError::Unknown, None, true),
            (ClientError::Rejected, None, true),
            (ClientError::Rejected, Some("a"), false),
        ] {
            let recorder = HistoryRecorder::default();
            let write = recorder.begin(1, set("a"));
            recorder.end(write, Err(ending));
            let read = recorder.begin(2, get());
            recorder.end(read, found(shown));
            assert_eq!(verdict(&recorder) == HistoryVerdict::Linearizable, fine, "{ending:?} {shown:?}");
        }
    }

    #[test]
    fn two_compare_and_sets_of_one_value_cannot_both_have_been_done() {
        let recorder = HistoryRecorder::default();
        for (client, value) in [(1, "a"), (2, "b")] {
            let op = Op::Cas { key: "k".into(), expected: None, value: value.into() };
            let swap = recorder.begin(client, op);
            recorder.end(swap, Ok(Outcome::Swapped(true)));
        }
        assert_matches!(verdict(&recorder), HistoryVerdict::Broken(_));
    }
}
