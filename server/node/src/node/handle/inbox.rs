//! The actor's two input queues: what keeps the cluster together never waits behind client requests.

use mini_raft_protocol::{EntryId, Index, Message, NodeId, Term, WriteId};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::{OwnedSemaphorePermit, oneshot};

use super::request::{ActorRequest, DiskStatus};
use crate::feed::FrameId;
use crate::storage::SnapshotDraft;
use crate::store::{SavedState, Store};

#[derive(Debug)]
pub(in crate::node) enum ActorInput {
    /// A message from a peer, and the frame that carried it. `permit` is the message's slot in the backlog.
    Peer { message: Message, frame: FrameId, permit: OwnedSemaphorePermit },
    /// A request from the rest of the process.
    Request(ActorRequest),
    /// This write and those before it are durable.
    WriteDone(WriteId),
    /// The file of a snapshot is durable, but not in use yet. `None` if there was no room for it.
    SnapshotDrafted(Option<(SnapshotDraft, SavedState)>),
    /// The disk thread has freed what it can, after a snapshot found no room.
    RoomMade,
    /// A thread has restored the store from the snapshot that ends at `index` and has this many bytes.
    Restored { index: Index, store: Box<Store>, bytes: u64 },
    /// A peer has started, with this term and last log entry. The answer has a reason to refuse the peer, if that is
    /// less than it acknowledged.
    Hello { peer: NodeId, term: Term, last: EntryId, answer: oneshot::Sender<Option<String>> },
    /// A peer has come back without the disk on which it made its acknowledgements.
    DiskLost(NodeId),
    /// Asks what this node tells its peers about its disk.
    DiskStatus { answer: oneshot::Sender<DiskStatus> },
    /// The process should end: hand leadership over, then stop.
    Stop,
}

/// The sending end of the queues. Clones send to the same queues.
#[derive(Clone, Debug)]
pub(in crate::node) struct Inbox {
    cluster: UnboundedSender<ActorInput>,
    requests: UnboundedSender<ActorInput>,
}

/// The receiving end of the queues.
#[derive(Debug)]
pub(in crate::node) struct InboxReceiver {
    cluster: UnboundedReceiver<ActorInput>,
    requests: UnboundedReceiver<ActorInput>,
}

/// Creates the queues, and returns both ends.
pub(in crate::node) fn inbox() -> (Inbox, InboxReceiver) {
    let ((to_cluster, cluster), (to_requests, requests)) = (unbounded_channel(), unbounded_channel());
    (Inbox { cluster: to_cluster, requests: to_requests }, InboxReceiver { cluster, requests })
}

impl Inbox {
    /// Queues an arrival for the actor.
    pub(in crate::node) fn put(&self, arrival: ActorInput) {
        let queue = match arrival {
            ActorInput::Request(_) => &self.requests,
            _ => &self.cluster,
        };
        // This fails only when the actor has ended, because the process is about to end.
        let _ = queue.send(arrival);
    }
}

impl InboxReceiver {
    /// Waits for the next arrival. Returns `None` when nothing can send one any more.
    pub(in crate::node) async fn next(&mut self) -> Option<ActorInput> {
        tokio::select! {
            biased;
            arrival = self.cluster.recv() => arrival,
            arrival = self.requests.recv() => arrival,
        }
    }

    /// Returns the next arrival, if one is waiting.
    pub(in crate::node) fn ready(&mut self) -> Option<ActorInput> {
        self.cluster.try_recv().or_else(|_| self.requests.try_recv()).ok()
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;
    use std::time::Duration;

    use super::*;

    /// However many clients wait, messages from the disk and the peers come first.
    #[tokio::test]
    async fn client_requests_wait_behind_the_other_inputs() {
        let (inbox, mut arrivals) = inbox();
        for _ in 0..3 {
            inbox.put(ActorInput::Request(ActorRequest::Pause(Duration::ZERO)));
        }
        inbox.put(ActorInput::WriteDone(WriteId(1)));
        inbox.put(ActorInput::WriteDone(WriteId(2)));
        assert_matches!(arrivals.next().await, Some(ActorInput::WriteDone(WriteId(1))));
        assert_matches!(arrivals.ready(), Some(ActorInput::WriteDone(WriteId(2))));
        for _ in 0..3 {
            assert_matches!(arrivals.next().await, Some(ActorInput::Request(_)));
        }
        assert!(arrivals.ready().is_none());
    }
}
