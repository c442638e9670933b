//! What a driver can read and set between two steps. No rule of Raft is here.

use std::sync::Arc;

use super::config::Config;
use super::entry::Snapshot;
use super::ids::{Index, NodeId, Term};
use super::log::Log;
use super::node::{ElectionTimer, Node};
use super::progress::Progress;
use super::role::{Campaign, Role, RoleName};
use super::rules::Rules;
use crate::rng::Rng;
use crate::time::Micros;

impl<R: Rules> Node<R> {
    /// Returns `true` if a write failed. This server then ignores all input, and its process should end.
    pub fn is_halted(&self) -> bool {
        self.halted
    }

    /// Returns the id of this server.
    pub fn id(&self) -> NodeId {
        self.config.id
    }

    /// Returns the settings of this server.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Sets the seed for later election timeouts, without changing the running one. Only simulators use this.
    pub fn reseed(&mut self, seed: u64) {
        self.timeouts = Rng::new(seed);
    }

    /// Returns the rules that this server follows.
    pub fn rules(&self) -> &R {
        &self.rules
    }

    /// Returns `current_term` of Figure 2.
    pub fn current_term(&self) -> Term {
        self.hard_state.current_term
    }

    /// Returns `voted_for` of Figure 2.
    pub fn voted_for(&self) -> Option<NodeId> {
        self.hard_state.voted_for
    }

    /// Returns `commit_index` of Figure 2.
    pub fn commit_index(&self) -> Index {
        self.commit_index
    }

    /// Returns `last_applied` of Figure 2.
    pub fn last_applied(&self) -> Index {
        self.last_applied
    }

    /// Returns `log[]` of Figure 2.
    pub fn log(&self) -> &Log {
        &self.log
    }

    /// Shares the memory of entries that this server's log has in common with `other`.
    pub fn share_log_with(&mut self, other: &Log) {
        self.log.share_with(other);
    }

    /// Returns the newest snapshot.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot>> {
        self.log.snapshot()
    }

    /// Returns the last index of the log that is known to be on stable storage.
    pub fn durable_index(&self) -> Index {
        self.durability.index()
    }

    /// Returns `true` if a write is not complete yet.
    pub fn waits_for_disk(&self) -> bool {
        self.durability.is_pending()
    }

    /// Returns the current role.
    pub fn role(&self) -> RoleName {
        match self.role {
            Role::Follower(_) => RoleName::Follower,
            Role::PreCandidate(_) => RoleName::PreCandidate,
            Role::Candidate(_) => RoleName::Candidate,
            Role::Leader(_) => RoleName::Leader,
        }
    }

    /// Returns the leader of the current term, if this server knows it. A leader returns its own id.
    pub fn leader(&self) -> Option<NodeId> {
        match &self.role {
            Role::Leader(_) => Some(self.config.id),
            Role::Follower(follower) => follower.leader,
            Role::PreCandidate(_) | Role::Candidate(_) => None,
        }
    }

    /// Returns the running election timer. A leader has none, and a recorded node's timer is unknown.
    pub fn election_timer(&self) -> Option<ElectionTimer> {
        let runs = !matches!(self.role, Role::Leader(_)) && self.election_timer.deadline < Micros::MAX;
        runs.then_some(self.election_timer)
    }

    /// Returns the servers that granted their vote or pre-vote in the current election; empty outside one.
    pub fn votes_granted(&self) -> impl Iterator<Item = NodeId> {
        self.campaign_state().into_iter().flat_map(|campaign| campaign.granted.iter().copied())
    }

    /// Returns the servers that refused their vote or pre-vote in the current election; empty outside one.
    pub fn votes_denied(&self) -> impl Iterator<Item = NodeId> {
        self.campaign_state().into_iter().flat_map(|campaign| campaign.denied.iter().copied())
    }

    /// Returns what a leader knows of each other member, by id; empty for any other server.
    pub fn progress(&self) -> impl Iterator<Item = (NodeId, &Progress)> {
        let leader = match &self.role {
            Role::Leader(leader) => Some(leader),
            _ => None,
        };
        leader.into_iter().flat_map(|leader| leader.progress.iter().map(|(id, progress)| (*id, progress)))
    }

    /// Returns the server to which this leader is handing over leadership.
    pub fn transferring_to(&self) -> Option<NodeId> {
        match &self.role {
            Role::Leader(leader) => leader.transfer.map(|transfer| transfer.to),
            _ => None,
        }
    }

    fn campaign_state(&self) -> Option<&Campaign> {
        match &self.role {
            Role::PreCandidate(campaign) | Role::Candidate(campaign) => Some(campaign),
            Role::Follower(_) | Role::Leader(_) => None,
        }
    }
}
