//! The role of a node. Each role has only the state that is valid in it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::configuration::Configuration;
use super::ids::{Index, NodeId};
use super::io::ProposalId;
use super::progress::Progress;
use super::read::Reads;
use super::read_here::ReadsHere;
use crate::time::Micros;

/// The role of a node (Figure 4, and the pre-candidate of thesis 9.6).
#[derive(Clone, Debug)]
pub(super) enum Role {
    Follower(Follower),
    PreCandidate(Campaign),
    Candidate(Campaign),
    Leader(Box<Leader>),
}

/// A role without its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RoleName {
    /// Responds to leaders and candidates.
    Follower,
    /// Asks whether it could win an election.
    PreCandidate,
    /// Asks for votes.
    Candidate,
    /// Replicates its log.
    Leader,
}

impl RoleName {
    /// Returns the name in traces and on the page.
    pub fn as_str(self) -> &'static str {
        match self {
            RoleName::Follower => "follower",
            RoleName::PreCandidate => "pre-candidate",
            RoleName::Candidate => "candidate",
            RoleName::Leader => "leader",
        }
    }
}

impl fmt::Display for RoleName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// What a follower knows of its leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Follower {
    /// The leader of the current term, once this server has heard from it.
    pub(super) leader: Option<NodeId>,
    /// When this server last heard from the leader; `None` if it has not in this term.
    pub(super) leader_heard_at: Option<Micros>,
    /// The reads for which this server asked the leader for an index.
    pub(super) reads: ReadsHere,
}

/// The votes of an election under way.
#[derive(Clone, Debug, Default)]
pub(super) struct Campaign {
    /// The servers that granted their vote.
    pub(super) granted: BTreeSet<NodeId>,
    /// The servers that refused it.
    pub(super) denied: BTreeSet<NodeId>,
}

/// The volatile state of leaders (Figure 2), and the pending requests of clients.
#[derive(Clone, Debug)]
pub(super) struct Leader {
    /// `next_index` and `match_index` of every other member.
    pub(super) progress: BTreeMap<NodeId, Progress>,
    /// Proposals in the log that are not applied yet, in the order of their indexes.
    pub(super) proposals: Vec<(Index, ProposalId)>,
    /// The reads that wait for an answer.
    pub(super) reads: Reads,
    /// The index of the entry with which this leader began its term. The leader must commit it before it serves reads.
    pub(super) first_of_term: Index,
    /// The earliest time of the next CheckQuorum.
    pub(super) check_quorum_at: Micros,
    /// The transfer of leadership under way.
    pub(super) transfer: Option<Transfer>,
    /// Whether this leader told another server to take over. That server may do so at any time in this term, so this
    /// leader has no lease any more.
    pub(super) timeout_now_sent: bool,
    /// The change of the configuration under way, if this leader began it.
    pub(super) change: Option<ChangeUnderWay>,
    /// The number of bytes of commands in the log that are not committed yet.
    pub(super) uncommitted_bytes: u64,
}

/// A change of the configuration under way (§6).
#[derive(Clone, Debug)]
pub(super) struct ChangeUnderWay {
    pub(super) proposal: ProposalId,
    pub(super) target: Arc<Configuration>,
    pub(super) give_up_at: Micros,
    /// A server becomes a voter only after it has answered this round or a later one.
    pub(super) asked_in_round: u64,
    /// The index that newcomers must reach to catch up: the end of the log at `goal_set_at`.
    pub(super) goal: Index,
    /// When `goal` was set.
    pub(super) goal_set_at: Micros,
}

/// A transfer of leadership under way (thesis 3.10).
#[derive(Clone, Copy, Debug)]
pub(super) struct Transfer {
    pub(super) to: NodeId,
    pub(super) give_up_at: Micros,
    /// When the target was last told to take over.
    pub(super) told_at: Option<Micros>,
}
