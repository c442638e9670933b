//! The role of a node. Each role has only the state that is valid in it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::configuration::Configuration;
use super::follower_read::FollowerReads;
use super::ids::{Index, NodeId};
use super::io::ProposalId;
use super::progress::Progress;
use super::read::Reads;
use crate::time::Micros;

/// The role of a node (Figure 4, and the pre-candidate of thesis 9.6).
#[derive(Clone, Debug)]
pub(crate) enum Role {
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
pub(crate) struct Follower {
    /// The leader of the current term, once this server has heard from it.
    pub(crate) leader: Option<NodeId>,
    /// When this server last heard from the leader; `None` if it has not in this term.
    pub(crate) leader_heard_at: Option<Micros>,
    /// The reads for which this server asked the leader for an index.
    pub(crate) reads: FollowerReads,
}

/// The votes of an election under way.
#[derive(Clone, Debug, Default)]
pub(crate) struct Campaign {
    /// The servers that granted their vote.
    pub(crate) granted: BTreeSet<NodeId>,
    /// The servers that refused it.
    pub(crate) denied: BTreeSet<NodeId>,
}

/// The volatile state of leaders (Figure 2), and the pending requests of clients.
#[derive(Clone, Debug)]
pub(crate) struct Leader {
    /// `next_index` and `match_index` of every other member.
    pub(crate) progress: BTreeMap<NodeId, Progress>,
    /// Proposals in the log that are not applied yet, in the order of their indexes.
    pub(crate) proposals: Vec<(Index, ProposalId)>,
    /// The reads that wait for an answer.
    pub(crate) reads: Reads,
    /// The index of the entry with which this leader began its term. The leader must commit it before it serves reads.
    pub(crate) first_of_term: Index,
    /// The earliest time of the next CheckQuorum.
    pub(crate) check_quorum_at: Micros,
    /// The transfer of leadership under way.
    pub(crate) transfer: Option<Transfer>,
    /// Whether this leader told another server to take over. That server may do so at any time in this term, so this
    /// leader has no lease any more.
    pub(crate) timeout_now_sent: bool,
    /// The change of the configuration under way, if this leader began it.
    pub(crate) change: Option<ChangeUnderWay>,
    /// The number of bytes of commands in the log that are not committed yet.
    pub(crate) uncommitted_bytes: u64,
}

/// A change of the configuration under way (§6).
#[derive(Clone, Debug)]
pub(crate) struct ChangeUnderWay {
    pub(crate) proposal: ProposalId,
    pub(crate) target: Arc<Configuration>,
    pub(crate) give_up_at: Micros,
    /// A server becomes a voter only after it has answered this round or a later one.
    pub(crate) asked_in_round: u64,
    /// The index that newcomers must reach to catch up: the end of the log at `goal_set_at`.
    pub(crate) goal: Index,
    /// When `goal` was set.
    pub(crate) goal_set_at: Micros,
}

/// A transfer of leadership under way (thesis 3.10).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Transfer {
    pub(crate) to: NodeId,
    pub(crate) give_up_at: Micros,
    /// When the target was last told to take over.
    pub(crate) timeout_now_sent_at: Option<Micros>,
}
