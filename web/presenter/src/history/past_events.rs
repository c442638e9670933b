//! The remembered events of a run.

use std::collections::VecDeque;

use mini_raft_protocol::{Fact, NodeId};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Event, EventKind};

use super::important_events::ImportantEvents;
use super::writes::WriteHistory;

/// The remembered events of a run.
#[derive(Clone, Copy)]
pub struct Past<'a> {
    /// The run, which knows why its steps were skipped.
    pub run: &'a Run,
    /// The latest events, in their order.
    pub events: &'a VecDeque<Event>,
    /// The important events, which are remembered for longer.
    pub important: &'a ImportantEvents,
    /// The writes of the whole branch.
    pub writes: &'a WriteHistory,
    /// Whether the events were read from reports. Most of those name no cause.
    pub is_recording: bool,
}

impl<'a> Past<'a> {
    /// The event of this number, if it is remembered.
    pub fn event(self, seq: u64) -> Option<&'a Event> {
        match self.events.binary_search_by_key(&seq, |event| event.seq) {
            Ok(position) => self.events.get(position),
            Err(_) => self.important.event(seq),
        }
    }

    /// The event that delivered or dropped a message, if it is remembered.
    pub fn end_of(self, id: u64) -> Option<&'a Event> {
        self.events.iter().rev().find(|event| match event.kind {
            EventKind::Deliver { message, .. } | EventKind::Drop { message, .. } => message == id,
            _ => false,
        })
    }

    /// The latest events on this node, in their order.
    pub fn on_node(self, node: NodeId) -> impl DoubleEndedIterator<Item = &'a Event> {
        self.events.iter().filter(move |event| event.node == Some(node))
    }

    /// Returns the latest events, and before them the older changes of logs. Together, they tell what became of log
    /// entries.
    pub fn entry_events(self) -> impl Iterator<Item = &'a Event> {
        let first = self.events.front().map_or(u64::MAX, |event| event.seq);
        let older = self.important.all_changes();
        older.filter(move |event| event.seq < first).chain(self.events)
    }

    /// Returns the last event on this node for which `is_wanted` returns true. This may be an older, important event.
    pub fn last_on(self, node: NodeId, is_wanted: impl Fn(&EventKind) -> bool) -> Option<&'a Event> {
        self.last_before(node, u64::MAX, is_wanted)
    }

    /// Returns the last fact of this node for which `is_wanted` returns true, among the events with numbers below
    /// `before`.
    pub fn last_fact(
        self,
        node: NodeId,
        before: u64,
        is_wanted: impl Fn(&Fact) -> bool,
    ) -> Option<&'a Event> {
        self.last_before(node, before, |kind| matches!(kind, EventKind::Fact(fact) if is_wanted(fact)))
    }

    fn last_before(
        self,
        node: NodeId,
        before: u64,
        is_wanted: impl Fn(&EventKind) -> bool,
    ) -> Option<&'a Event> {
        let first = self.events.front().map_or(before, |event| event.seq.min(before));
        let latest = self.on_node(node).rev().skip_while(|event| event.seq >= before);
        let older = self.important.changes(node).filter(|event| event.seq < first);
        latest.chain(older).find(|event| is_wanted(&event.kind))
    }
}
