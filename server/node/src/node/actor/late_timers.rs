//! Handles the case that the process could not run for a while, because it was stopped or the machine was busy. The
//! node must not conclude that its peers were silent: their messages are still unread in its connections.

use mini_raft_protocol::time::Micros;
use tokio::task::yield_now;

use super::Actor;

/// A timer that is handled this much later was due while the process could not run.
const LATE: Micros = Micros::from_millis(20);

/// Number of turns after which the tasks that read the connections have delivered all waiting messages.
const TURNS: usize = 4;

impl Actor {
    /// If a timer is late, first handles the messages that have arrived meanwhile: one may be from a leader.
    pub(super) async fn drain_sockets(&mut self) {
        for _ in 0..TURNS {
            if self.now() < self.node.deadline() + LATE {
                return;
            }
            yield_now().await;
            self.handle_ready_inputs();
        }
    }
}
