//! What the page learns of a real cluster later than it has happened. The record has such news at the moment at which it
//! arrives, if at all. The story must not tell it as if it happened then.

use mini_raft_core::raft::{NodeId, RoleName, Term};
use mini_raft_core::replay::Reader;
use mini_raft_core::sim::{Command, Event, EventKind, Machine};
use mini_raft_core::time::Micros;
use serde_json::Value;

use super::{is_event, node_of};

/// The time within which all running nodes usually report their state, or their cuts.
const FIRST_REPORTS: Micros = Micros::from_millis(500);

/// A line of the story that no event of the record can tell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Observation {
    /// The page has no events until this moment.
    Gap { until: Micros },
    /// A node gives its last sign of life. The record has its pause at `noticed`.
    Silence { node: NodeId, noticed: Micros, led_term: Option<Term> },
    /// A node that was down or out of reach from the start reports its state.
    FirstAnswer(NodeId),
    /// Nodes report these cuts, whose age is unknown. The record has them at the `moments` of the reports.
    OldCuts { links: Vec<(NodeId, NodeId)>, moments: Vec<Micros> },
    /// This record replaces another one, because these nodes have joined. Without any, a node has moved or left.
    NewRecord { joined: Vec<NodeId> },
}

/// The observations of one record, each with its moment. Gaps are kept separately.
#[derive(Default)]
pub(super) struct Observations(pub(super) Vec<(Micros, Observation)>);

impl Observation {
    /// Whether this tells the same as an event, and tells it better.
    pub(crate) fn replaces(&self, event: &Event) -> bool {
        match (self, &event.kind) {
            (Observation::Silence { node, noticed, .. }, EventKind::Pause) => {
                event.node == Some(*node) && event.at == *noticed
            }
            (Observation::OldCuts { moments, .. }, EventKind::Fault(Command::Cut { .. })) => {
                moments.contains(&event.at)
            }
            _ => false,
        }
    }
}

impl Observations {
    /// Processes a line that the reader has just read.
    pub(super) fn observe(&mut self, line: &str, is_first_view: bool, reader: &Reader) {
        let now = reader.record().until();
        if is_first_view && now > FIRST_REPORTS {
            self.0.extend(node_of(line).map(|node| (now, Observation::FirstAnswer(node))));
        } else if is_event(line, "pause")
            && let Some(node) = node_of(line)
            && let Some(silent) = silent_for(line)
        {
            let state = reader.world().machine(node).and_then(Machine::node);
            let leader = state.filter(|state| state.role() == RoleName::Leader);
            let led_term = leader.map(|leader| leader.current_term());
            self.0.push((now - silent, Observation::Silence { node, noticed: now, led_term }));
        }
    }

    /// Notes cuts of unknown age. The nodes report theirs one after the other, so close reports share a line.
    pub(super) fn add_old_cuts(&mut self, found: Vec<(NodeId, NodeId)>, now: Micros) {
        if found.is_empty() {
            return;
        }
        match self.0.last_mut() {
            Some((at, Observation::OldCuts { links, moments })) if now <= *at + FIRST_REPORTS => {
                links.extend(found);
                moments.push(now);
            }
            _ => self.0.push((now, Observation::OldCuts { links: found, moments: vec![now] })),
        }
    }
}

/// Reads how long a node had been silent when its pause was noticed.
fn silent_for(line: &str) -> Option<Micros> {
    let event: Value = serde_json::from_str(line).ok()?;
    event["silent_us"].as_u64().map(Micros)
}
