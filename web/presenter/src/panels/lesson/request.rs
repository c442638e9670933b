//! Compares the requests that a student has sent with the one that a task asks for, to find out why one does not count.

use mini_raft_course::attempt::checklist::{Requirement, Status};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Client, Command, Finished};
use mini_raft_sim::kv::Op;
use mini_raft_sim::scenario::Check;
use serde_json::Value;

/// The request that a condition names, by the spellings that it accepts.
pub(super) struct Request<'c> {
    keys: Vec<&'c str>,
    /// Empty for a read, or if any value will do.
    pub(super) values: Vec<&'c str>,
    operations: Vec<&'c str>,
    /// Whether the condition says how long the answer may take.
    pub(super) has_time_limit: bool,
}

impl<'c> Request<'c> {
    pub(super) fn of_row(row: &[(Requirement<'c>, Status)]) -> Option<Request<'c>> {
        row.iter().find_map(|(part, _)| Request::of(part.check))
    }

    /// Returns the request that a check asks for. `None` if the check names neither a key nor a value.
    fn of(check: &'c Check) -> Option<Request<'c>> {
        let (keys, values, operations) = match check {
            Check::Applied { key, value: Some(value), .. } => (vec![&**key], vec![&**value], Vec::new()),
            Check::Entry(entry) => (vec![entry.key.as_deref()?], vec![entry.value.as_deref()?], Vec::new()),
            Check::Event(event) => {
                let fields =
                    event.fields().get("command").and_then(Value::as_object).unwrap_or(event.fields());
                (spellings(fields.get("key")), spellings(fields.get("value")), spellings(fields.get("op")))
            }
            Check::Not(check) if matches!(**check, Check::Entry(_)) => return Request::of(check),
            Check::Any(list) | Check::Then(list) => return list.iter().find_map(Request::of),
            Check::While { guard, check } => {
                return Some(Request { has_time_limit: is_time_limit(guard), ..Request::of(check)? });
            }
            _ => return None,
        };
        (!keys.is_empty() || !values.is_empty()).then_some(Request {
            keys,
            values,
            operations,
            has_time_limit: false,
        })
    }

    /// Whether a client has exactly this request under way or in its queue.
    pub(super) fn is_pending(&self, run: &Run) -> bool {
        run.world().clients().any(|client| {
            let sent = run.journal().iter().rev().filter_map(|(_, command)| match command {
                Command::Request { client: id, op, .. } if id == client.id() => Some(op),
                _ => None,
            });
            // A client's queue holds the requests that it was given last.
            let queued = sent.take(client.queued());
            let under_way = client.operation().map(|open| &open.op);
            queued.chain(under_way).any(|op| self.is_like(op) && self.difference(op).is_none())
        })
    }

    /// The last request that was this one, apart from spaces and case.
    pub(super) fn last_like<'r>(&self, run: &'r Run) -> Option<&'r Op> {
        run.journal().iter().rev().find_map(|(_, command)| match command {
            Command::Request { op, .. } if self.is_like(op) => Some(op),
            _ => None,
        })
    }

    /// How this request has ended, if it is the last one of a client.
    pub(super) fn finished<'r>(&self, run: &'r Run) -> Option<&'r Finished> {
        let all = run.world().clients().filter_map(Client::last);
        let same = all.filter(|last| self.is_like(&last.op) && self.difference(&last.op).is_none());
        same.max_by_key(|last| last.ended_at)
    }

    fn is_like(&self, op: &Op) -> bool {
        let is_read = matches!(op, Op::Get { .. });
        let is_same_kind = self.operations.is_empty() || self.operations.contains(&"get") == is_read;
        let mut words = self.words(op).into_iter();
        is_same_kind
            && words.all(|(typed, accepted)| accepted.is_empty() || similar(typed, accepted).is_some())
    }

    /// A word of a similar request that is not accepted, and the one that is.
    pub(super) fn difference<'a>(&'a self, op: &'a Op) -> Option<(&'a str, &'a str)> {
        let mut differing = self.words(op).into_iter().filter(|(typed, accepted)| !accepted.contains(typed));
        differing.find_map(|(typed, accepted)| Some((typed, similar(typed, accepted)?)))
    }

    /// Returns the key and the value of an operation, each with the spellings that are accepted for it.
    fn words<'a>(&'a self, op: &'a Op) -> [(&'a str, &'a [&'a str]); 2] {
        [(op.key(), &self.keys), (op.value().map_or("", |value| value), &self.values)]
    }
}

/// Whether a guard says: "This time must not pass after an event."
fn is_time_limit(guard: &Check) -> bool {
    let Check::Not(banned) = guard else { return false };
    let Check::Then(sequence) = &**banned else { return false };
    matches!(sequence[..], [Check::Event(_), Check::Passed(_)])
}

/// Returns the strings that a field of an event's pattern accepts: a single one, or any of a list.
fn spellings(field: Option<&Value>) -> Vec<&str> {
    match field {
        Some(Value::Array(any)) => any.iter().filter_map(Value::as_str).collect(),
        Some(Value::String(one)) => vec![one],
        _ => Vec::new(),
    }
}

/// Returns the first of these words that differs from the typed one only by spaces or by case.
fn similar<'a>(typed: &str, accepted: &[&'a str]) -> Option<&'a str> {
    accepted.iter().copied().find(|word| normalised(word) == normalised(typed))
}

fn normalised(word: &str) -> String {
    word.replace(char::is_whitespace, "").to_lowercase()
}
