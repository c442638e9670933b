//! Lets a leader ask its followers for an answer when they are silent because they are busy.
//!
//! Followers acknowledge entries only when these are on disk, and while a leader sends entries it sends no heartbeats.
//! With large values or slow disks an acknowledgement can take longer than an election timeout, and a leader that hears
//! no majority for that long steps down. A question is answered at once, because it waits neither for the disk nor
//! behind entries: it has a connection of its own (`peers/priority_link.rs`).

use mini_raft_protocol::Input;

use super::Actor;

impl Actor {
    /// Asks all followers for an answer if one that lacks entries has been silent for a heartbeat interval. This
    /// happens at most once in each interval.
    pub(super) fn ask_silent_followers(&mut self) {
        let now = self.now();
        let interval = self.node.config().heartbeat_interval;
        if now < self.asked_at + interval || self.is_withdrawn() {
            return;
        }
        let last = self.node.log().last().index;
        let is_any_silent = self
            .node
            .progress()
            .any(|(_, progress)| progress.match_index < last && progress.heard_at + interval < now);
        if is_any_silent {
            self.asked_at = now;
            // Messages that are waiting in `out` go the usual way first, so that only the questions are left in it.
            self.handle_output();
            self.step(Input::AskFollowers);
            for question in self.out.messages.drain(..) {
                self.peers.ask(question, |message, frame| self.recorder.sent(&self.node, message, frame));
            }
        }
    }
}
