//! What the logs show of the selected AppendEntries: the entries that it carries, and the entry that must match.

use mini_raft_protocol::Body;
use mini_raft_sim::cluster::NetworkPayload;
use mini_raft_sim::servers::log_of;

use crate::cluster_view::run_source::RunSource;
use crate::session::PageSession;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct MessageMarks {
    /// `None` for a heartbeat, and if the sender no longer has any of the entries.
    pub carried: Option<Carried>,
    /// `None` if no entry comes before, or the receiver has it in a snapshot, or has a later term and does not look.
    pub previous: Option<Previous>,
}

/// Entries in the sender's log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Carried {
    pub node: u32,
    pub first: u64,
    pub last: u64,
}

/// The place in the receiver's log that must have an entry of this term.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Previous {
    pub node: u32,
    pub index: u64,
    pub term: u64,
    /// The term of the entry that is there.
    pub found: Option<u64>,
}

impl MessageMarks {
    pub(super) fn of(session: &PageSession) -> Option<MessageMarks> {
        let NetworkPayload::Peer(message) = &*session.selected_flight()?.payload else { return None };
        let Body::AppendEntries(append) = &message.body else { return None };
        if session.source() != RunSource::Simulation || session.has_open_question() {
            return None;
        }
        let sender = log_of(session.world().machine(message.from)?);
        let kept = append.entries.iter().filter(|entry| sender.get(entry.index) == Some(*entry));
        let indexes = kept.map(|entry| entry.index.0);
        let ends = indexes.clone().min().zip(indexes.max());
        let carried = ends.map(|(first, last)| Carried { node: message.from.0, first, last });

        let machine = session.world().machine(message.to)?;
        let is_stale = machine.node().is_some_and(|node| node.current_term() > message.term);
        let receiver = log_of(machine);
        let index = append.prev_log.index;
        let previous = (index >= receiver.first_index() && !is_stale).then(|| Previous {
            node: message.to.0,
            index: index.0,
            term: append.prev_log.term.0,
            found: receiver.get(index).map(|entry| entry.term.0),
        });
        Some(MessageMarks { carried, previous })
    }

    /// Returns the indexes at which a column must begin, so that no mark ends inside a fold.
    pub(super) fn boundaries(self) -> Vec<u64> {
        let carried = self.carried.map(|carried| [carried.first, carried.last + 1]);
        let previous = self.previous.map(|previous| [previous.index, previous.index + 1]);
        carried.into_iter().chain(previous).flatten().collect()
    }
}
