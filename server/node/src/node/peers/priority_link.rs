//! Sends a leader's questions to a peer, on a connection of their own.
//!
//! Data that was sent to a busy peer stays on the connection until the peer reads it. With large values, that can be
//! megabytes. When a leader asks whether its follower is there, the question must not wait behind that data. Otherwise
//! leader and follower would each consider the other dead.

use hyper::StatusCode;
use mini_raft_protocol::NodeId;
use tokio::sync::mpsc::{Receiver, Sender, channel};

use super::auth::PeerAuth;
use super::connection::PeerConnection;
use super::link_faults::Delivery;
use super::outbox::Numbered;

/// Maximum number of waiting questions. Further ones are dropped: the next question is as good.
const QUEUE_MAX: usize = 2;

/// The task that sends questions to one peer.
pub(super) struct PriorityLink {
    peer: NodeId,
    peer_auth: PeerAuth,
    questions: Receiver<Numbered>,
}

impl PriorityLink {
    /// Starts the task, which connects when there is a question to send.
    pub(super) fn start(peer: NodeId, peer_auth: PeerAuth) -> Sender<Numbered> {
        let (outbox, questions) = channel(QUEUE_MAX);
        tokio::spawn(PriorityLink { peer, peer_auth, questions }.run());
        outbox
    }

    /// Sends each question, and keeps the connection for the next one. Faults injected with `/v1/chaos` apply here
    /// too.
    async fn run(mut self) {
        let mut connection = None;
        while let Some(question) = self.questions.recv().await {
            match self.peer_auth.links().to(self.peer) {
                Delivery::Now => {}
                Delivery::After(delay) => tokio::time::sleep(delay).await,
                Delivery::Lost => continue,
            }
            connection = self.ask(connection, question).await;
        }
    }

    /// Sends a question on this connection or a new one, and returns the connection if it can be used again.
    async fn ask(&self, connection: Option<PeerConnection>, question: Numbered) -> Option<PeerConnection> {
        let mut connection = match connection.filter(|open| !open.is_closed()) {
            Some(open) => open,
            None => self.peer_auth.open_connection(self.peer).await.ok()?,
        };
        let Numbered { message, counter } = question;
        let frame = self.peer_auth.signer(self.peer)?.message_numbered(&message, counter).frame();
        let (status, _) = connection.ask("append-entries", frame).await.ok()?;
        (status == StatusCode::ACCEPTED).then_some(connection)
    }
}
