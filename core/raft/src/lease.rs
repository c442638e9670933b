//! Leases (thesis 6.4.1): for a while, a leader may answer reads without asking anybody.
//!
//! A follower that hears its leader promises to vote for nobody else during the minimum election timeout. So once a
//! majority has answered a round of messages, no other server can be elected for that long after the round began.
//! The exception is a transfer of leadership, which the leader itself has asked for.

use std::ops::Range;

use super::node::Node;
use super::role::Role;
use super::rules::{Rule, Rules};
use crate::time::Micros;

impl<R: Rules> Node<R> {
    /// Promises the leader, after a message from it, to vote for nobody else for the minimum election timeout. Only
    /// clusters with leases need this.
    pub(crate) fn keep_lease(&mut self) {
        if self.config.uses_leases() {
            self.keep_lease_until(self.now + self.config.election_timeout_min);
        }
    }

    /// Votes for nobody at least until this time. The promise may be from before a restart with other settings.
    pub fn keep_lease_until(&mut self, until: Micros) {
        self.lease_kept_until = self.lease_kept_until.max(until);
    }

    /// Stops relying on leases that began up to `now`, because a follower may keep them for too short a time.
    pub fn suspend_lease(&mut self, now: Micros) {
        self.lease_suspended_until = now + self.config.election_timeout_min;
    }

    /// Returns whether the promise of `keep_lease` still holds. This server then ignores requests for votes.
    pub(crate) fn keeps_lease(&self) -> bool {
        self.now < self.lease_kept_until
    }

    /// Returns when the lease of this leader ends, if it has one that it may rely on now.
    pub(crate) fn lease_until(&mut self) -> Option<Micros> {
        if !self.config.uses_leases() {
            return None;
        }
        let round = self.round_of_quorum();
        self.leader_mut()?.reads.forget_begun_before(round);
        let end = self.lease()?.end;
        let is_usable = (self.lease_suspended_until..end).contains(&self.now);
        is_usable.then_some(end)
    }

    /// Returns the latest lease of this leader in its local time, even if it has expired.
    pub fn lease(&self) -> Option<Range<Micros>> {
        let drift = self.config.lease_reads?;
        // Voters respect a lease only with CheckQuorum.
        if !self.config.check_quorum {
            return None;
        }
        let Role::Leader(leader) = &self.role else { return None };
        // Voters make an exception for a server that the leader told to take over.
        if leader.timeout_now_sent && self.rules.keeps(Rule::LeaseEndsWithTransfer) {
            return None;
        }
        if !self.knows_commit_index() {
            return None;
        }
        let promised = self.config.election_timeout_min;
        let duration =
            if self.rules.keeps(Rule::LeaseWithinDrift) { drift.shortened(promised) } else { promised };
        let began_at = leader.reads.began_at(self.round_of_quorum())?;
        Some(began_at..began_at + duration)
    }
}
