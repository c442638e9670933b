//! The search for an order of the operations on one key, which continues with every operation.
//!
//! This is Wing and Gong's search with a memory of the visited states, in the just-in-time form of Lowe (2017). It
//! keeps all states that are possible at this moment. It puts an operation into the order only when that operation
//! ends, or when another one ends that may have come after it. When an operation ends, only the states that explain its
//! outcome stay. If none is left, no order explains what the clients saw.

use std::sync::Arc;

use crate::kv::{self, ClientId, Op, Outcome};
use crate::text::Quoted;

/// The maximum number of operations under way on one key, including those that were never answered.
const PENDING_MAX: usize = u64::BITS as usize;

/// The maximum number of possibilities to search when an operation ends.
const LINEARIZATIONS_MAX: usize = 1_000;

/// The number of possible values that the evidence names.
const EVIDENCE_MAX: usize = 3;

/// The result of the search after an event.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Judgement {
    /// Some order explains all operations so far, or the search was already given up.
    Explained,
    /// No order explains the operations. `expected` has values that a read could have returned.
    Impossible { why: String, expected: Vec<Option<Arc<str>>> },
    /// The search is given up at this event, because there are too many possibilities.
    Undecided,
}

/// An operation of a client.
#[derive(Debug)]
pub(super) struct KeyOperation {
    pub(super) client: ClientId,
    pub(super) request: u64,
    pub(super) op: Op,
}

/// The history of one key.
#[derive(Clone, Debug)]
pub(super) struct KeyHistory {
    /// The operations under way. Each keeps its position.
    under_way: Vec<Option<PendingOperation>>,
    /// All possible states of the key. It is empty if the state is unknown: after an outcome that nothing explains, and
    /// after the search was given up.
    possible: Vec<Linearization>,
    /// The number of operations that have ended.
    ended: u64,
    /// Set once too many operations are under way to follow them all. The key is then not judged any more.
    is_given_up: bool,
}

#[derive(Clone, Debug)]
struct PendingOperation {
    operation: Arc<KeyOperation>,
    /// The number of operations that had ended before this one began.
    began_after: u64,
    /// Whether the client has given up waiting.
    never_answered: bool,
}

/// A possible state of the key: some order of operations explains all outcomes so far and leads to it.
#[derive(Clone, Debug)]
struct Linearization {
    /// The value of the key.
    value: Option<Arc<str>>,
    /// The changes under way that have taken effect, as a bit for each position.
    done: u64,
    /// The values that each read under way may have seen since it began, by position. For a compare-and-set, `None`
    /// means that it may have failed.
    seen: Vec<(usize, Option<Arc<str>>)>,
}

/// How an operation ended, which an order must explain.
#[derive(Clone, Copy)]
enum OperationEnd<'a> {
    /// The operation had this outcome.
    Answered(&'a Outcome),
    /// The operation did not take effect.
    Rejected,
    /// The operation has taken effect by now, or never will.
    Over,
}

impl Default for KeyHistory {
    fn default() -> KeyHistory {
        KeyHistory::starting_with(vec![None])
    }
}

impl KeyHistory {
    /// Creates the history of a key that begins with one of these values.
    pub(super) fn starting_with(values: Vec<Option<Arc<str>>>) -> KeyHistory {
        let possible = values.into_iter().map(Linearization::of).collect();
        KeyHistory { under_way: Vec::new(), possible, ended: 0, is_given_up: false }
    }

    /// Gives a new operation a free position. If there is none, the search is given up, which is reported only once.
    pub(super) fn begins(&mut self, operation: KeyOperation) -> Judgement {
        let slot = self.under_way.iter().position(Option::is_none).unwrap_or(self.under_way.len());
        if self.is_given_up || slot == PENDING_MAX {
            self.possible.clear();
            let judgement = if self.is_given_up { Judgement::Explained } else { Judgement::Undecided };
            self.is_given_up = true;
            return judgement;
        }
        if slot == self.under_way.len() {
            self.under_way.push(None);
        }
        for possibility in &mut self.possible {
            possibility.record_seen(slot, &operation.op);
        }
        let operation = Arc::new(operation);
        self.under_way[slot] =
            Some(PendingOperation { operation, began_after: self.ended, never_answered: false });
        Judgement::Explained
    }

    /// Records that the client has given up waiting. Returns whether the operation may still change something.
    pub(super) fn never_answered(&mut self, client: &ClientId, request: u64) -> bool {
        let Some(slot) = self.slot(client, request) else { return false };
        for possibility in &mut self.possible {
            possibility.seen.retain(|(of, _)| *of != slot);
        }
        if let Some(pending) = &mut self.under_way[slot]
            && !matches!(pending.operation.op, Op::Get { .. })
        {
            pending.never_answered = true;
            self.forget_dominated();
            true
        } else {
            // A read without an answer changes nothing and shows nothing.
            self.under_way[slot] = None;
            false
        }
    }

    pub(super) fn answered(&mut self, client: &ClientId, request: u64, outcome: &Outcome) -> Judgement {
        match outcome {
            Outcome::Done | Outcome::Value(_) | Outcome::Swapped(_) => {
                self.ends(client, request, OperationEnd::Answered(outcome))
            }
            // The outcome is forgotten: the operation may have taken effect before, or not.
            Outcome::Stale | Outcome::Malformed | Outcome::Expired(_) => self.over(client, request),
            Outcome::TooLong => self.rejected(client, request),
        }
    }

    /// Records that the operation certainly did not take effect.
    pub(super) fn rejected(&mut self, client: &ClientId, request: u64) -> Judgement {
        self.ends(client, request, OperationEnd::Rejected)
    }

    /// Records that the operation will not take effect any more, if it has not yet.
    pub(super) fn over(&mut self, client: &ClientId, request: u64) -> Judgement {
        self.ends(client, request, OperationEnd::Over)
    }

    /// Judges the end of an operation, and frees its position. While the state of the key is unknown, any end passes.
    fn ends(&mut self, client: &ClientId, request: u64, end: OperationEnd<'_>) -> Judgement {
        let Some(slot) = self.slot(client, request) else { return Judgement::Explained };
        let ended = self.ended;
        self.ended += 1;
        if self.possible.is_empty() {
            if let Some(PendingOperation { began_after, .. }) = self.under_way[slot].take()
                && let OperationEnd::Answered(Outcome::Value(value)) = end
                && began_after == ended
                && !self.is_given_up
                && self.under_way.iter().flatten().all(|other| other.never_answered)
            {
                // Nothing else happened during this read, so the value of the key is known again.
                self.possible = vec![Linearization::of(value.clone())];
            }
            return Judgement::Explained;
        }
        let judgement = self.search(slot, end);
        self.under_way[slot] = None;
        if judgement != Judgement::Explained {
            self.possible.clear();
        }
        judgement
    }

    /// Keeps only the possible states that explain how the operation at this position ended.
    ///
    /// A state that does not explain it may do so after other operations under way have taken effect. For example, the
    /// key holds "a", a write of "b" is under way, and a read returns "b". The search applies the write, tries again, and
    /// keeps only the state in which the write is done.
    fn search(&mut self, slot: usize, end: OperationEnd<'_>) -> Judgement {
        let mut to_try = std::mem::take(&mut self.possible);
        if let OperationEnd::Over = end {
            // If the operation never takes effect, no other operation need have taken effect before.
            for possibility in &to_try {
                if !possibility.is_done(slot) {
                    self.add(possibility.clone());
                }
            }
        }
        // Search breadth first. Tried states stay in the list, to skip repeats and to describe a violation.
        let mut tried = 0;
        while let Some(possibility) = to_try.get(tried) {
            let before = possibility.clone();
            tried += 1;
            let (explained, try_others_first) = self.explains(&before, slot, end);
            if let Some(mut after) = explained {
                // The next operation may reuse this position, so the state must not refer to it any more.
                after.done &= !(1 << slot);
                after.seen.retain(|(of, _)| *of != slot);
                self.add(after);
            }
            if try_others_first {
                for other in (0..self.under_way.len()).filter(|other| *other != slot) {
                    if let Some(next) = self.after_change(&before, other)
                        && !to_try.iter().any(|known| self.dominates(known, &next))
                    {
                        to_try.push(next);
                    }
                }
            }
            // The number of orders can grow exponentially with the operations under way.
            if to_try.len() > LINEARIZATIONS_MAX {
                return Judgement::Undecided;
            }
        }
        if self.possible.is_empty() {
            return self.describe_violation(slot, end, &to_try);
        }
        Judgement::Explained
    }

    /// Returns the possible state after this end, if `before` explains it. Also returns whether the end could be
    /// explained by other operations that took effect first.
    fn explains(
        &self,
        before: &Linearization,
        slot: usize,
        end: OperationEnd<'_>,
    ) -> (Option<Linearization>, bool) {
        let is_done = before.is_done(slot);
        match end {
            // The operation changed nothing, but in this state it has taken effect.
            OperationEnd::Rejected | OperationEnd::Answered(Outcome::Swapped(false)) if is_done => {
                (None, false)
            }
            OperationEnd::Rejected => (Some(before.clone()), false),
            OperationEnd::Answered(Outcome::Value(value)) => {
                if before.has_seen(slot, value) {
                    (Some(before.clone()), false)
                } else {
                    (None, true)
                }
            }
            OperationEnd::Answered(Outcome::Swapped(false)) => {
                let may_have_failed = before.has_seen(slot, &None);
                if may_have_failed { (Some(before.clone()), false) } else { (None, true) }
            }
            // A change that has not taken effect yet does so now, as the next operation or after others.
            OperationEnd::Over | OperationEnd::Answered(_) => {
                if is_done {
                    (Some(before.clone()), false)
                } else {
                    (self.after_change(before, slot), true)
                }
            }
        }
    }

    /// Returns the state after the change at this position takes effect; `None` if it already has or cannot.
    fn after_change(&self, before: &Linearization, slot: usize) -> Option<Linearization> {
        let PendingOperation { operation, .. } = self.under_way[slot].as_ref()?;
        if before.is_done(slot) || self.is_too_late(before, operation) {
            return None;
        }
        let value = match &operation.op {
            Op::Get { .. } => return None,
            Op::Set { value, .. } => Some(value.clone()),
            Op::Delete { .. } => None,
            Op::Cas { expected, value, .. } => {
                if *expected != before.value {
                    return None;
                }
                Some(value.clone())
            }
            // An append that would make the value too long does not take effect.
            Op::Append { value, .. } => Some(kv::appended(before.value.as_ref(), value)?),
        };
        let mut after = Linearization { value, ..before.clone() };
        after.done |= 1 << slot;
        for (other, under_way) in self.under_way.iter().enumerate() {
            if let Some(PendingOperation { operation, never_answered: false, .. }) = under_way {
                after.record_seen(other, &operation.op);
            }
        }
        Some(after)
    }

    /// Returns whether a later request of the same client has taken effect: servers then ignore this one (thesis 6.3).
    fn is_too_late(&self, before: &Linearization, operation: &KeyOperation) -> bool {
        self.under_way.iter().enumerate().any(|(slot, pending)| {
            let Some(PendingOperation { operation: other, .. }) = pending else { return false };
            before.is_done(slot) && other.client == operation.client && other.request > operation.request
        })
    }

    fn add(&mut self, new: Linearization) {
        if !self.possible.iter().any(|known| self.dominates(known, &new)) {
            let mut possible = std::mem::take(&mut self.possible);
            possible.retain(|known| !self.dominates(&new, known));
            possible.push(new);
            self.possible = possible;
        }
    }

    fn forget_dominated(&mut self) {
        for possibility in std::mem::take(&mut self.possible) {
            self.add(possibility);
        }
    }

    /// Returns whether `one` can explain everything later that `other` can: it has the same value, and has used up no
    /// more of the changes that need not take effect.
    ///
    /// Only a change whose client has given up need not take effect. The search drops a state that another
    /// dominates.
    fn dominates(&self, one: &Linearization, other: &Linearization) -> bool {
        let done_only_in_one = one.done & !other.done;
        let done_only_in_other = other.done & !one.done;
        done_only_in_one == 0
            && one.value == other.value
            && (done_only_in_other == 0 || self.are_never_answered(done_only_in_other))
            && other.seen.iter().all(|seen| one.seen.contains(seen))
    }

    /// Returns whether the clients have given up all these operations. `slots` has a bit for each position.
    fn are_never_answered(&self, slots: u64) -> bool {
        self.under_way
            .iter()
            .enumerate()
            .filter(|(slot, _)| slots & (1 << slot) != 0)
            .all(|(_, pending)| pending.as_ref().is_some_and(|pending| pending.never_answered))
    }

    fn slot(&self, client: &ClientId, request: u64) -> Option<usize> {
        self.under_way.iter().position(|pending| {
            let Some(PendingOperation { operation, .. }) = pending else { return false };
            operation.client == *client && operation.request == request
        })
    }

    /// Returns the evidence: the outcome of the operation, and the values that the key can have had. `slot` is its
    /// position among those under way. `tried` has the states that failed to explain it, at least one.
    fn describe_violation(&self, slot: usize, end: OperationEnd<'_>, tried: &[Linearization]) -> Judgement {
        let Some(PendingOperation { operation, .. }) = &self.under_way[slot] else {
            // Not reached: the slot is emptied only after the search.
            return Judgement::Impossible { why: String::new(), expected: Vec::new() };
        };
        let mut held = possible_values(tried, slot, &operation.op);
        let has_more = held.len() > EVIDENCE_MAX;
        held.truncate(EVIDENCE_MAX);
        let mut values = held.iter().map(shown).collect::<Vec<_>>().join(" or ");
        if has_more {
            values.push_str(" or another value that was being written");
        }
        let asked = format!("{} {}", operation.client, asked(&operation.op));
        let answer = match end {
            OperationEnd::Answered(Outcome::Value(value)) => {
                let why = format!("{asked} and got {}, but should have got {values}.", shown(value));
                return Judgement::Impossible { why, expected: held };
            }
            OperationEnd::Answered(outcome) => format!("The answer was \"{outcome}\""),
            // `Over` does not get here, because every state explains it.
            OperationEnd::Rejected | OperationEnd::Over => "The request was rejected".to_owned(),
        };
        let why = format!("{asked}. {answer}, but the key held {values}.");
        Judgement::Impossible { why, expected: Vec::new() }
    }
}

impl Linearization {
    /// Returns the state in which the key has this value, and nothing under way has taken effect.
    fn of(value: Option<Arc<str>>) -> Linearization {
        Linearization { value, done: 0, seen: Vec::new() }
    }

    fn is_done(&self, slot: usize) -> bool {
        self.done & (1 << slot) != 0
    }

    fn has_seen(&self, slot: usize, value: &Option<Arc<str>>) -> bool {
        self.seen.iter().any(|(of, seen)| *of == slot && seen == value)
    }

    /// Records what a read or compare-and-set under way would see if it took effect now.
    fn record_seen(&mut self, slot: usize, op: &Op) {
        let seen = match op {
            Op::Get { .. } => (slot, self.value.clone()),
            Op::Cas { expected, .. } if *expected != self.value => (slot, None),
            _ => return,
        };
        if !self.seen.contains(&seen) {
            self.seen.push(seen);
        }
    }
}

/// Says what a client did, for a sentence that begins with its name.
fn asked(op: &Op) -> String {
    let key = Quoted(op.key());
    match op {
        Op::Get { .. } => format!("read the key {key}"),
        Op::Set { value, .. } => format!("asked to set the key {key} to {}", Quoted(value)),
        Op::Delete { .. } => format!("asked to delete the key {key}"),
        Op::Cas { expected, value, .. } => {
            format!("asked to change the key {key} from {} to {}", shown(expected), Quoted(value))
        }
        Op::Append { value, .. } => format!("asked to append {} to the key {key}", Quoted(value)),
    }
}

/// Returns the values of the key in these states, each once. If the operation at `slot` is a read, this includes the
/// earlier values that it may have seen.
fn possible_values(states: &[Linearization], slot: usize, op: &Op) -> Vec<Option<Arc<str>>> {
    let is_read = matches!(op, Op::Get { .. });
    let mut values = Vec::new();
    for state in states {
        for (of, seen) in &state.seen {
            if is_read && *of == slot && !values.contains(seen) {
                values.push(seen.clone());
            }
        }
        if !values.contains(&state.value) {
            values.push(state.value.clone());
        }
    }
    values
}

fn shown(value: &Option<Arc<str>>) -> String {
    match value {
        Some(value) => Quoted(value).to_string(),
        None => "nothing".to_owned(),
    }
}
