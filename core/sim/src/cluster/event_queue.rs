//! The event queue: what a world will do, ordered by time. Items of the same moment keep the order in which they were added.

use mini_raft_map::{Key, SharedMap};
use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;

use super::client::ClientIndex;

/// What a world does when an item of its event queue is due.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scheduled {
    /// A node's deadline has come.
    Timer(NodeId),
    /// A disk has finished a sync.
    Sync(NodeId),
    /// A message arrives or is lost, by its id.
    Flight(u64),
    /// A client begins the next operation of its schedule.
    NextOperation(ClientIndex),
    /// A client sends its request again, or gives up waiting for an answer.
    Retry(ClientIndex),
}

/// Identifies an item on the event queue, for its removal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct QueueSlot {
    at: Micros,
    order: u64,
}

impl Key for QueueSlot {
    type Prefix = ();

    fn prefix(&self) {}
}

impl QueueSlot {
    /// When the item is due.
    pub(super) fn at(self) -> Micros {
        self.at
    }
}

/// The event queue of a world. The order of items is total, so a run is deterministic.
#[derive(Clone, Debug, Default)]
pub(super) struct EventQueue {
    items: SharedMap<QueueSlot, Scheduled>,
    next_order: u64,
}

impl EventQueue {
    /// Adds an item, after all others of the same moment.
    pub(super) fn add(&mut self, at: Micros, item: Scheduled) -> QueueSlot {
        let slot = QueueSlot { at, order: self.next_order };
        self.next_order += 1;
        self.items.insert(slot, item);
        slot
    }

    /// Removes an item. Does nothing if the item is no longer on the event queue.
    pub(super) fn remove(&mut self, slot: QueueSlot) {
        self.items.remove(&slot);
    }

    /// When the next item is due; `None` if the event queue is empty.
    pub(super) fn next_at(&self) -> Option<Micros> {
        self.items.first().map(|(slot, _)| slot.at)
    }

    /// Removes the next item and returns it with its time.
    pub(super) fn pop(&mut self) -> Option<(Micros, Scheduled)> {
        self.items.pop_first().map(|(slot, item)| (slot.at, item))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_are_ordered_by_time_and_then_by_insertion() {
        let mut queue = EventQueue::default();
        queue.add(Micros(5), Scheduled::Flight(1));
        let removed = queue.add(Micros(3), Scheduled::Flight(2));
        queue.add(Micros(5), Scheduled::Flight(3));
        queue.add(Micros(4), Scheduled::Flight(4));
        queue.remove(removed);
        assert_eq!(queue.next_at(), Some(Micros(4)));
        let order: Vec<_> = std::iter::from_fn(|| queue.pop()).collect();
        assert_eq!(
            order,
            [
                (Micros(4), Scheduled::Flight(4)),
                (Micros(5), Scheduled::Flight(1)),
                (Micros(5), Scheduled::Flight(3))
            ]
        );
        queue.remove(removed);
    }
}
