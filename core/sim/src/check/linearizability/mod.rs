//! Checks of linearizability: clients see of each key what a single copy of it would show them.
//!
//! There must be an order of all operations on a key in which each takes effect at one moment between its beginning and
//! its end (Herlihy and Wing, 1990). Keys are independent of each other, so each has its own search; see [`key`].
//!
//! An operation without an answer may take effect at any later moment, or never. But once its client has been told the
//! outcome of a later change, every server knows that later request and ignores the earlier one (thesis 6.3). From then
//! on, the earlier operation is over, so that a long run need not remember it.

mod key;

use std::collections::BTreeMap;
use std::sync::Arc;

use key::{Judgement, KeyHistory, KeyOperation};
use mini_raft_protocol::{Index, NodeId};

use super::property::Property;
use super::report::EventViolations;
use crate::cluster::event::Violation;
use crate::cluster::event::{ClientError, Event, EventKind};
use crate::kv::{ClientId, Op, Outcome};

/// The histories of all keys.
#[derive(Clone, Debug, Default)]
pub(super) struct Histories {
    /// The history of each key.
    keys: BTreeMap<Arc<str>, Arc<KeyHistory>>,
    /// Changes that were never answered and may still take effect.
    unanswered: Vec<UnansweredWrite>,
    undecided: u64,
}

/// A change that was never answered.
#[derive(Clone, Debug)]
struct UnansweredWrite {
    client: ClientId,
    request: u64,
    key: Arc<str>,
}

impl Histories {
    /// Creates the histories of keys that begin with one of these values. All other keys are missing at first.
    pub(super) fn starting_with(values: BTreeMap<Arc<str>, Vec<Option<Arc<str>>>>) -> Histories {
        let mut histories = Histories::default();
        for (key, values) in values {
            histories.keys.insert(key, Arc::new(KeyHistory::starting_with(values)));
        }
        histories
    }

    /// Passes the beginning or the end of a client's operation to the search for its key, and reports what that
    /// finds.
    pub(super) fn observe(&mut self, event: &Event, report: &mut EventViolations<'_>) {
        match &event.kind {
            EventKind::Invoke { client, request, op } => {
                let operation = KeyOperation { client: client.clone(), request: *request, op: op.clone() };
                let judgement = self.key(op.key()).begins(operation);
                self.report_judgement(judgement, None, report);
            }
            EventKind::Return { client, request, op, result, served_by } => {
                let judgement = match result {
                    Ok(outcome) => self.answered(client, *request, op, outcome, report),
                    Err(ClientError::Rejected) => self.key(op.key()).rejected(client, *request),
                    Err(ClientError::Unknown) => {
                        if self.key(op.key()).never_answered(client, *request) {
                            self.unanswered.push(UnansweredWrite {
                                client: client.clone(),
                                request: *request,
                                key: op.key().clone(),
                            });
                        }
                        Judgement::Explained
                    }
                };
                self.report_judgement(judgement, *served_by, report);
            }
            _ => {}
        }
    }

    /// Returns how often the search for an order was given up, because there were too many possibilities. Nothing is
    /// then said about that key until a read shows its value again.
    pub(super) fn undecided(&self) -> u64 {
        self.undecided
    }

    /// Judges the outcome that a client was told. A write first closes the client's earlier writes that got no
    /// answer.
    fn answered(
        &mut self,
        client: &ClientId,
        request: u64,
        op: &Op,
        outcome: &Outcome,
        report: &mut EventViolations<'_>,
    ) -> Judgement {
        if !matches!(op, Op::Get { .. }) {
            // Once a write is applied, servers ignore the client's earlier ones (thesis 6.3).
            let earlier: Vec<_> = self.unanswered.extract_if(.., |write| write.client == *client).collect();
            for UnansweredWrite { request, key, .. } in earlier {
                let judgement = self.key(&key).over(client, request);
                self.report_judgement(judgement, None, report);
            }
        }
        self.key(op.key()).answered(client, request, outcome)
    }

    /// Reports a violation, or counts a search that was given up. `served_by` is the server that answered, and its
    /// index.
    fn report_judgement(
        &mut self,
        judgement: Judgement,
        served_by: Option<(NodeId, Index)>,
        report: &mut EventViolations<'_>,
    ) {
        match judgement {
            Judgement::Explained => {}
            Judgement::Undecided => self.undecided += 1,
            Judgement::Impossible { why, expected } => {
                let (nodes, indexes) = served_by.unzip();
                let violation = Violation {
                    property: Property::Linearizability.name(),
                    detail: why,
                    indexes: indexes.into_iter().collect(),
                    nodes: nodes.into_iter().collect(),
                    expected,
                };
                report.add(Property::Linearizability, violation);
            }
        }
    }

    fn key(&mut self, name: &Arc<str>) -> &mut KeyHistory {
        Arc::make_mut(self.keys.entry(name.clone()).or_default())
    }
}

#[cfg(test)]
mod tests;
