//! Lets a leader that is removed hand leadership over, so that the others need not wait for an election timeout.
//!
//! The core leads until the configuration without it is committed, and then steps down (thesis 4.2.2). It accepts no
//! writes meanwhile, so that configuration is its last entry. The follower whose answer commits it has the whole log,
//! and is told to stand for election at once.

use mini_raft_protocol::{Body, Input, Message, Refusal, RoleName};

use super::Actor;

impl Actor {
    /// The refusal of writes while this node leads a cluster in which it has no vote.
    pub(super) fn refusal_while_leaving(&self) -> Option<Refusal> {
        if !self.is_leaving() {
            return None;
        }
        self.successor().map(|to| Refusal::Transferring { to })
    }

    /// Gives a message to the core, and hands leadership to its sender if it completes the removal of this leader.
    pub(super) fn step_and_hand_over(&mut self, message: Message) {
        let was_leaving = self.is_leaving();
        let term = self.node.current_term();
        let sender = message.from;
        self.step(Input::Message(message));
        if was_leaving && self.node.role() != RoleName::Leader && self.node.current_term() == term {
            tracing::info!(to = %sender, "this node is no longer a voter, and hands leadership over");
            self.out.messages.push(Message {
                from: self.node.id(),
                to: sender,
                term,
                body: Body::TimeoutNow,
            });
        }
    }

    fn is_leaving(&self) -> bool {
        self.node.role() == RoleName::Leader && !self.node.configuration().is_voter(self.node.id())
    }
}
