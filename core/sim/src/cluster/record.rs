//! A record of what happened to real nodes, event by event. A [`World`](super::World) can replay it.

use std::sync::Arc;

use mini_raft_map::SharedMap;
use mini_raft_protocol::time::Micros;

use super::event::{Event, EventKind};

/// A list of events in order. It can grow while a world replays it.
///
/// Clones share the events.
#[derive(Clone, Debug)]
pub struct Record {
    nodes: u32,
    /// The names of the servers, in a record of messages.
    names: Option<Arc<[String]>>,
    /// The events by their numbers, which have no gaps.
    events: SharedMap<u64, Event>,
    /// When messages arrived, by their ids.
    arrivals: SharedMap<u64, Micros>,
    next: u64,
    until: Micros,
}

impl Record {
    /// An empty record of this many nodes.
    pub fn new(nodes: u32) -> Record {
        Record {
            nodes,
            names: None,
            events: SharedMap::default(),
            arrivals: SharedMap::default(),
            next: 0,
            until: Micros::ZERO,
        }
    }

    /// An empty record of another program, of which only the messages are known. Its servers have these names. No check
    /// watches such a record, because the checks need to know what happens inside the servers.
    pub fn of_messages(names: Arc<[String]>) -> Record {
        let nodes = names.len() as u32;
        Record { names: Some(names), ..Record::new(nodes) }
    }

    /// The names of the servers, if this is a record [of messages](Record::of_messages).
    pub fn names(&self) -> Option<&Arc<[String]>> {
        self.names.as_ref()
    }

    /// The number of nodes.
    pub fn nodes(&self) -> u32 {
        self.nodes
    }

    /// The number that the next event will get. Numbers begin at 0.
    pub fn next(&self) -> u64 {
        self.next
    }

    /// The number of the first event that is still kept, or of the next event if there is none.
    pub fn first(&self) -> u64 {
        self.events.first().map_or(self.next, |(number, _)| *number)
    }

    /// The moment up to which the record is complete.
    pub fn until(&self) -> Micros {
        self.until
    }

    /// Marks the record as complete up to this moment: no further event will be earlier.
    pub fn extend_to(&mut self, until: Micros) {
        self.until = self.until.max(until);
    }

    /// Adds the next event. An event that claims to be earlier than the end of the record gets the time of that end.
    pub fn add(&mut self, event: Event) {
        let at = self.until.max(event.at);
        let ended = match &event.kind {
            EventKind::Deliver { message, .. } => Some(*message),
            // A record of messages knows when one was lost. Until then, it is on its way.
            EventKind::Drop { message, .. } if self.names.is_some() => Some(*message),
            _ => None,
        };
        if let Some(message) = ended {
            self.arrivals.insert(message, at);
        }
        self.events.insert(self.next, Event { seq: self.next, at, ..event });
        self.next += 1;
        self.until = at;
    }

    /// Removes the events before this one.
    pub fn forget_before(&mut self, number: u64) {
        while let Some((first, _)) = self.events.first()
            && *first < number
        {
            if let Some((_, Event { kind: EventKind::Deliver { message, .. }, .. })) = self.events.pop_first()
            {
                self.arrivals.remove(&message);
            }
        }
    }

    pub(super) fn event(&self, number: u64) -> Option<&Event> {
        self.events.get(&number)
    }

    /// When this message arrived; `None` if the record does not say.
    pub(super) fn arrival(&self, message: u64) -> Option<Micros> {
        self.arrivals.get(&message).copied()
    }
}
