//! What a follower does not begin while earlier writes wait for its disk, which may be slow, hung or full.
//!
//! - **An election.** The node would raise its term in memory at each timeout, without asking anybody for a vote. It
//!   would ignore the leader of a lower term, and depose it when the disk works again.
//! - **A snapshot.** The node would keep each one in memory. The leader offers its newest one again.
//!
//! The node still follows its leader. The leader's window bounds the entries that wait, and the core bounds the replies.

use mini_raft_protocol::{Body, Input, Message, RoleName};

use super::Actor;

/// Number of waiting writes at which a follower adopts no further term, each of which adds one. A leader under load
/// leaves some thousands behind when its disk hangs, and must still follow its successors.
const WAITING_WRITES_MAX: usize = 1 << 16;

impl Actor {
    /// Lets the core do what is due, but postpones an election by another timeout while the disk is busy.
    pub(super) fn check_timers(&mut self) {
        let now = self.now();
        if now < self.node.deadline() {
            return;
        }
        if let Some(timer) = self.node.election_timer()
            && timer.deadline <= now
            && self.is_disk_busy()
        {
            if let Some(leader) = self.node.leader() {
                self.note_lost_leader(leader);
            }
            let timeout = timer.deadline - timer.started_at;
            self.step(Input::SetElectionDeadline(now + timeout.max(self.node.config().election_timeout_min)));
        } else {
            self.fire_timers();
        }
    }

    /// Whether to drop this message, as a network may, because it asks for more than the disk can do now.
    pub(super) fn is_too_much_for_disk(&self, message: &Message) -> bool {
        // As a leader, this node would refuse all writes. If all snapshots hang, leadership would go round for ever.
        if matches!(message.body, Body::TimeoutNow) && self.is_snapshot_stalled() {
            return true;
        }
        if self.node.role() == RoleName::Leader || !self.is_disk_busy() {
            return false;
        }
        if message.term > self.node.current_term() && self.log_on_disk.waiting_writes() >= WAITING_WRITES_MAX
        {
            return true;
        }
        matches!(message.body, Body::InstallSnapshot(_) | Body::TimeoutNow)
    }

    pub(super) fn is_disk_busy(&self) -> bool {
        self.node.waits_for_disk() || self.disk.gauge().is_full()
    }
}
