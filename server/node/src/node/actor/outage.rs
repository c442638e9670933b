//! Keeps old changes from a watch that begins while the node has lost its leader.
//!
//! An *outage* lasts from that loss until the node has caught up with a leader again. What the node has missed is like
//! the backlog after a start (`backlog.rs`), but only for the watches that begin during the outage. To earlier watches,
//! these changes are new.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use mini_raft_protocol::{Entry, Index};

use super::Actor;
use super::backlog::FirstLeader;
use crate::platform::{self, StoreStep};

#[derive(Debug, Default)]
pub(super) struct Outage {
    /// `None` until the node knows a leader again.
    leader: Option<FirstLeader>,
    /// The last entry that the node has missed. The watchers that begin during this outage share it.
    missed_end: Arc<AtomicU64>,
}

impl Actor {
    /// Begins or ends an outage, at the end of a turn.
    pub(super) fn update_outage(&mut self) {
        if self.first_leader.is_some() && self.leader().is_none() {
            let outage = self.outage.get_or_insert_default();
            outage.leader = None;
            self.changes.set_missed_end(Some(outage.missed_end.clone()));
        } else if let Some(Outage { leader: Some(leader), .. }) = self.outage
            && self.has_caught_up_with(leader)
        {
            self.outage = None;
            self.changes.set_missed_end(None);
        }
    }

    pub(super) fn note_leader_after_outage(&mut self, leader: FirstLeader) {
        if let Some(outage) = &mut self.outage
            && outage.leader.is_none()
        {
            outage.leader = Some(leader);
            self.extend_missed(leader.commit_index);
        }
    }

    /// Notes which of these newly committed entries the node has missed, before the store applies them.
    pub(super) fn note_missed_in(&self, entries: &[Entry]) {
        if let Some(outage) = &self.outage
            && let Some(last) = FirstLeader::last_old_entry(outage.leader, entries)
        {
            self.extend_missed(last);
        }
    }

    fn extend_missed(&self, end: Index) {
        let Some(outage) = &self.outage else { return };
        outage.missed_end.fetch_max(end.0, Ordering::Relaxed);
        platform::report_store(StoreStep::Missed(end), || self.store.digest());
    }
}
