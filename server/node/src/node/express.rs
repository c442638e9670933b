//! Sends a leader's questions to a peer, on a connection of their own.
//!
//! Data that was sent to a busy peer stays on the connection until the peer reads it. With large values, that can be
//! megabytes. When a leader asks whether its follower is there, the question must not wait behind that data. Otherwise
//! leader and follower would each consider the other dead.

use hyper::StatusCode;
use mini_raft_protocol::NodeId;
use tokio::sync::mpsc::{Receiver, Sender, channel};

use super::connection::PeerConnection;
use super::door::PeerDoor;
use super::links::Passage;
use super::outbox::Numbered;

/// Maximum number of waiting questions. Further ones are dropped: the next question is as good.
const QUEUE_MAX: usize = 2;

/// The task that sends questions to one peer.
pub(super) struct Express {
    peer: NodeId,
    door: PeerDoor,
    questions: Receiver<Numbered>,
}

impl Express {
    /// Starts the task, which connects when there is a question to send.
    pub(super) fn start(peer: NodeId, door: PeerDoor) -> Sender<Numbered> {
        let (outbox, questions) = channel(QUEUE_MAX);
        tokio::spawn(Express { peer, door, questions }.run());
        outbox
    }

    async fn run(mut self) {
        let mut connection = None;
        while let Some(question) = self.questions.recv().await {
            match self.door.links().to(self.peer) {
                Passage::Now => {}
                Passage::After(delay) => tokio::time::sleep(delay).await,
                Passage::Lost => continue,
            }
            connection = self.ask(connection, question).await;
        }
    }

    /// Sends a question on this connection or a new one, and returns the connection if it can be used again.
    async fn ask(&self, connection: Option<PeerConnection>, question: Numbered) -> Option<PeerConnection> {
        let mut connection = match connection.filter(|open| !open.is_closed()) {
            Some(open) => open,
            None => self.door.open_connection(self.peer).await.ok()?,
        };
        let Numbered { message, counter } = question;
        let frame = self.door.sealer(self.peer)?.message_numbered(&message, counter).frame();
        let (status, _) = connection.ask("append-entries", frame).await.ok()?;
        (status == StatusCode::ACCEPTED).then_some(connection)
    }
}
