//! Checks of state-machine-safety and exactly-once.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::{Entry, Index, NodeId, Payload, Term};

use super::predecessors::content;
use super::property::Property;
use super::report::EventViolations;
use super::sequence::Sequence;
use crate::cluster::event::{ClientAnswer, Event, EventKind, NetworkPayload};
use crate::kv::{ClientId, KvCommand, KvMachine, Outcome};

/// The first server to apply an index defines the expected entry and its outcome there. A separate state machine
/// recognizes retried requests, and knows their first outcome.
#[derive(Clone, Debug)]
pub(super) struct States {
    machine: KvMachine,
    /// The last applied request of each client and its outcome. They are never forgotten.
    last: BTreeMap<ClientId, (u64, Outcome)>,
    /// The applied entries, by index.
    applied: Sequence<AppliedEntry>,
    /// The digest of each server's state, if it is known.
    digests: BTreeMap<NodeId, u64>,
    /// The servers whose state differs from the other servers'. This is reported once, until their state is the same
    /// again.
    diverged: BTreeSet<NodeId>,
}

/// An applied entry and its outcome.
#[derive(Clone, Debug)]
struct AppliedEntry {
    by: NodeId,
    term: Term,
    content: u64,
    outcome: Option<Outcome>,
    digest: u64,
    /// Set if the entry repeats a request. Boxed, because that is rare and the value is large.
    retry: Option<Box<Retry>>,
}

/// A repeated request, which must not be applied again.
#[derive(Clone, Debug)]
struct Retry {
    client: ClientId,
    request: u64,
    /// The last applied request of this client: the same one, or a later one.
    last: u64,
    /// The expected outcome.
    outcome: Outcome,
}

impl Default for States {
    fn default() -> States {
        States {
            machine: KvMachine::new(),
            last: BTreeMap::new(),
            applied: Sequence::starting_at(1),
            digests: BTreeMap::new(),
            diverged: BTreeSet::default(),
        }
    }
}

impl States {
    /// Checks each applied entry and each answer to a client, and follows the digest of each server's state machine.
    pub(super) fn observe(&mut self, event: &Event, report: &mut EventViolations<'_>) {
        let Some(node) = event.node else {
            return;
        };
        match &event.kind {
            EventKind::Apply { entry, outcome, digest } => {
                self.check_apply(node, entry, outcome.as_ref(), *digest, report);
                self.digests.insert(node, *digest);
            }
            EventKind::Send { payload, .. } => {
                if let NetworkPayload::Reply { client, request, answer: ClientAnswer::Done { outcome, .. } } =
                    &**payload
                {
                    self.check_reply(node, client, *request, outcome, report);
                }
            }
            // A recording of real nodes reports the whole state of this one.
            EventKind::Sight { node: sight, .. } => {
                self.digests.remove(&node);
                let next = sight.last_applied.next().0;
                if next > self.applied.end() {
                    // The earlier entries were applied before the recording began.
                    self.applied = Sequence::starting_at(next);
                }
            }
            // The server's new state does not come from applying an entry.
            EventKind::Restart { .. } | EventKind::Snapshot { .. } => {
                self.digests.remove(&node);
            }
            _ => {}
        }
    }

    /// Forgets the applied entries before this index, which no server will apply again.
    pub(super) fn forget_before(&mut self, index: Index) {
        self.applied.forget_before(index.0);
    }

    #[cfg(test)]
    pub(super) fn remembers(&self, index: Index) -> bool {
        self.applied.get(index.0).is_some()
    }

    /// Compares an applied entry with what the first server to reach this index applied, or records it as the first.
    fn check_apply(
        &mut self,
        node: NodeId,
        entry: &Entry,
        outcome: Option<&Outcome>,
        digest: u64,
        report: &mut EventViolations<'_>,
    ) {
        let index = entry.index.0;
        // After a restart or a snapshot, the server's own digest is unknown. The previous index's digest stands in
        // for it.
        let digest_before = self
            .digests
            .get(&node)
            .or_else(|| self.applied.get(index.saturating_sub(1)).map(|applied| &applied.digest))
            .copied();
        if index == self.applied.end() {
            let applied = AppliedEntry {
                by: node,
                term: entry.term,
                content: applied_content(entry),
                outcome: outcome.cloned(),
                digest,
                retry: self.apply(entry).map(Box::new),
            };
            self.applied.push(applied);
        }
        let Some(applied) = self.applied.get(index) else {
            return;
        };
        let wrong = compare(node, entry, outcome, digest, digest_before, applied);
        let had_diverged = self.diverged.contains(&node);
        if applied.digest == digest {
            self.diverged.remove(&node);
        } else {
            self.diverged.insert(node);
        }
        let Some((property, detail)) = wrong else { return };
        // A state that differs once goes on differing after every entry. That is reported only the first time.
        let is_repetition =
            had_diverged && is_same_entry(entry, applied) && property == Property::StateMachineSafety;
        if !is_repetition {
            report.broken(property, detail, [entry.index], BTreeSet::from([applied.by, node]));
        }
    }

    /// Applies the entry to the separate state machine. Returns the request if it is a repeated one.
    fn apply(&mut self, entry: &Entry) -> Option<Retry> {
        let Payload::Command(bytes) = &entry.payload else {
            return None;
        };
        let KvCommand { client, request, .. } = KvCommand::decode(bytes).ok()?;
        if request == 0 {
            // A request without a number cannot be told from its repetition.
            return None;
        }
        let last = self.last.get(&client).map_or(0, |(request, _)| *request);
        let outcome = self.machine.apply(bytes);
        if request <= last {
            return Some(Retry { client, request, last, outcome });
        }
        if !matches!(outcome, Outcome::Expired(_)) {
            self.last.insert(client, (request, outcome));
        }
        None
    }

    /// Checks that a client is told the outcome that its request had when it was applied. Reads are not checked,
    /// because they are not in the log.
    fn check_reply(
        &self,
        node: NodeId,
        client: &ClientId,
        request: u64,
        answered: &Outcome,
        report: &mut EventViolations<'_>,
    ) {
        if matches!(answered, Outcome::Value(_) | Outcome::Expired(_)) {
            return;
        }
        let wrong = match self.last.get(client) {
            Some((last, outcome)) if *last == request => {
                (outcome != answered).then(|| format!("the first time it came to \"{outcome}\""))
            }
            // Only the outcome of a client's last request is remembered, so a late answer cannot be checked.
            Some((last, _)) if *last > request => None,
            _ => Some("it was never applied".to_owned()),
        };
        if let Some(wrong) = wrong {
            report.broken(
                Property::ExactlyOnce,
                format!("{node} tells {client} that its request {request} came to \"{answered}\"; {wrong}."),
                [],
                [node],
            );
        }
    }
}

/// Returns a hash of what an entry means to a state machine. A configuration means as little as a no-op, and recordings
/// do not tell the two apart when they are applied.
fn applied_content(entry: &Entry) -> u64 {
    content(if let Payload::Command(_) = entry.payload { &entry.payload } else { &Payload::Noop })
}

/// Returns whether others applied the same entry at this index, so that only the outcome can differ.
fn is_same_entry(entry: &Entry, applied: &AppliedEntry) -> bool {
    applied.term == entry.term && applied.content == applied_content(entry)
}

/// Returns the property that this server violates by applying `entry` with this outcome and digest, with the evidence.
///
/// `applied` is what the first server did at this index. A repeated request must leave the digest at
/// `digest_before`.
fn compare(
    node: NodeId,
    entry: &Entry,
    outcome: Option<&Outcome>,
    digest: u64,
    digest_before: Option<u64>,
    applied: &AppliedEntry,
) -> Option<(Property, String)> {
    let id = entry.id();
    let by = applied.by;
    if applied.term != entry.term {
        let other = applied.term;
        let detail = format!(
            "{node} applied {id} at index {}, where {by} applied an entry of term {other}.",
            id.index
        );
        return Some((Property::StateMachineSafety, detail));
    }
    if applied.content != applied_content(entry) {
        let detail = format!("{node} applied another command with {id} than {by}.");
        return Some((Property::StateMachineSafety, detail));
    }
    if let Some(retry) = &applied.retry {
        let Retry { client, request, last, .. } = &**retry;
        if digest_before.is_some_and(|digest_before| digest_before != digest) {
            let again =
                if last == request { "again".to_owned() } else { format!("after its request {last}") };
            let detail = format!("{node} applied request {request} of {client} {again}, with {id}.");
            return Some((Property::ExactlyOnce, detail));
        }
        if outcome != Some(&retry.outcome) {
            let now = outcome.map(Outcome::to_string).unwrap_or_default();
            let detail = format!(
                "Request {request} of {client}, retried with {id}, came to \"{now}\" on {node}; the first time it came to \"{}\".",
                retry.outcome
            );
            return Some((Property::ExactlyOnce, detail));
        }
    }
    if applied.digest != digest || applied.outcome.as_ref() != outcome {
        let detail = format!("{node} came to another state than {by} with {id}.");
        return Some((Property::StateMachineSafety, detail));
    }
    None
}

#[cfg(test)]
mod tests {
    use super::super::history::{History, append};
    use crate::cluster::EventKind;
    use crate::kv::{ClientId, KvCommand, Op, Outcome};
    use mini_raft_protocol::{Configuration, Entry, Index, Payload, Term};

    fn swap(request: u64, expected: Option<&str>, value: &str) -> KvCommand {
        let op = Op::Cas { key: "k".into(), expected: expected.map(Into::into), value: value.into() };
        KvCommand { client: ClientId::new("c1"), request, op, stamp: None }
    }

    /// Two servers that apply different entries at the same index violate state-machine-safety.
    #[test]
    fn different_entries_at_one_index() {
        let (a, b) = (append("c1", 1, "a"), append("c1", 2, "b"));
        let mut history = History::new();
        history.applies(0, (1, 1), &a).applies(1, (1, 1), &a).applies(0, (1, 2), &b);
        assert_eq!(history.broken(), [""; 0]);
        history.applies(1, (2, 2), &b);
        assert_eq!(history.broken(), ["state-machine-safety"]);

        let mut history = History::new();
        history.applies(0, (1, 1), &a).applies(1, (1, 1), &b);
        assert_eq!(history.broken(), ["state-machine-safety"]);
    }

    #[test]
    fn an_applied_configuration_may_be_recorded_as_a_no_op() {
        let payload = Payload::Configuration(Configuration::of_size(3).into());
        let entry = Entry { term: Term(1), index: Index(1), payload };
        let mut history = History::new();
        let digest = history.machines[0].digest();
        history.on(0, EventKind::Apply { entry, outcome: None, digest }).applies_noop(1, (1, 1));
        assert_eq!(history.broken(), [""; 0]);
    }

    /// Two servers that reach different states with the same entries violate state-machine-safety, which is reported
    /// once.
    #[test]
    fn different_states_at_one_index() {
        let mut history = History::new();
        history.applies(0, (1, 1), &append("c1", 1, "a")).applies(0, (1, 2), &append("c1", 2, "b"));
        history.machines[1].apply(&append("c9", 1, "x").encode());
        history.applies(1, (1, 1), &append("c1", 1, "a")).applies(1, (1, 2), &append("c1", 2, "b"));
        assert_eq!(history.details(), ["node-1 came to another state than node-0 with 1@1."]);
    }

    /// A server that restarts applies its log again, and reaches the same states.
    #[test]
    fn a_log_is_applied_again_after_a_restart() {
        let log = [append("c1", 1, "a"), append("c1", 2, "b"), append("c1", 2, "b")];
        let mut history = History::new();
        for _ in 0..2 {
            for (index, command) in (1..).zip(&log) {
                history.applies(0, (1, index), command);
            }
            history.crashes(0).restarts(0, 1, None, (0, 0));
        }
        assert_eq!(history.broken(), [""; 0]);
    }

    /// A retried request that changes the state violates exactly-once, on every server that applies it.
    #[test]
    fn a_retry_is_applied_again() {
        let request = append("c1", 1, "a");
        let mut history = History::new();
        for node in 0..2 {
            history.applies_without_session(node, (1, 1), &request);
        }
        assert_eq!(history.broken(), [""; 0]);
        for node in 0..2 {
            history.applies_without_session(node, (1, 2), &request);
        }
        assert_eq!(history.broken(), ["exactly-once"]);
        assert_eq!(
            history.details(),
            [
                "node-0 applied request 1 of c1 again, with 2@1.",
                "node-1 applied request 1 of c1 again, with 2@1."
            ]
        );
    }

    /// A retried request with another outcome violates exactly-once, even if it changes nothing.
    #[test]
    fn a_retry_with_another_outcome_is_a_violation() {
        let request = swap(1, None, "a");
        let mut history = History::new();
        history.applies(0, (1, 1), &request).applies(0, (1, 2), &request);
        assert_eq!(history.broken(), [""; 0]);
        history.applies_without_session(0, (1, 3), &request);
        assert_eq!(history.broken(), ["exactly-once"]);
    }

    /// A request that arrives after a later one of the same client is not applied.
    #[test]
    fn an_older_request_is_applied() {
        let mut history = History::new();
        history.applies(0, (1, 1), &append("c1", 2, "b")).applies(0, (1, 2), &append("c1", 1, "a"));
        assert_eq!(history.broken(), [""; 0]);
        history.applies_without_session(0, (1, 3), &append("c1", 1, "a"));
        assert_eq!(history.details(), ["node-0 applied request 1 of c1 after its request 2, with 3@1."]);
    }

    /// A server that tells a client another outcome than the first, or the outcome of a request that was never applied,
    /// violates exactly-once.
    #[test]
    fn a_client_gets_another_outcome() {
        let mut history = History::new();
        history.applies(0, (1, 1), &swap(1, None, "a"));
        history.answers(0, "c1", 1, Outcome::Swapped(true)).answers(1, "c1", 1, Outcome::Swapped(true));
        // The result of a read is not in the log, and the outcome of an older request is forgotten.
        history.answers(0, "c1", 2, Outcome::Value(None)).answers(0, "c1", 0, Outcome::Stale);
        assert_eq!(history.broken(), [""; 0]);
        history.answers(0, "c1", 1, Outcome::Swapped(false));
        assert_eq!(history.broken(), ["exactly-once"]);

        let mut history = History::new();
        history.answers(0, "c1", 1, Outcome::Done);
        assert_eq!(
            history.details(),
            ["node-0 tells c1 that its request 1 came to \"done\"; it was never applied."]
        );
    }
}
