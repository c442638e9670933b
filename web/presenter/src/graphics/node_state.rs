//! The state of a server, which gives it its fill, its shape and its word.

use mini_raft_protocol::RoleName;

use crate::t;

/// The state of a node, as the stage shows it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NodeState {
    /// Answers requests.
    #[default]
    Follower,
    /// Asks whether it could win an election.
    PreCandidate,
    /// Asks for votes.
    Candidate,
    /// Replicates its log.
    Leader,
    Down,
    /// Only in recordings: has not reported its state yet.
    Unheard,
    Paused,
    /// Only in recordings: has sent no events for a while. It is paused, or cannot be reached.
    Silent,
}

impl NodeState {
    /// The name in `data-role`.
    pub fn name(self) -> &'static str {
        match self {
            NodeState::Follower => "follower",
            NodeState::PreCandidate => "pre-candidate",
            NodeState::Candidate => "candidate",
            NodeState::Leader => "leader",
            NodeState::Down | NodeState::Unheard => "down",
            NodeState::Paused | NodeState::Silent => "paused",
        }
    }

    /// The word on the screen.
    pub fn word(self) -> &'static str {
        match self {
            NodeState::Down => t!("down"),
            NodeState::Unheard => t!("not heard"),
            NodeState::Silent => t!("silent"),
            NodeState::Follower => t!("follower"),
            NodeState::PreCandidate => t!("pre-candidate"),
            NodeState::Candidate => t!("candidate"),
            NodeState::Leader => t!("leader"),
            NodeState::Paused => t!("paused"),
        }
    }
}

impl From<RoleName> for NodeState {
    fn from(role: RoleName) -> NodeState {
        match role {
            RoleName::Follower => NodeState::Follower,
            RoleName::PreCandidate => NodeState::PreCandidate,
            RoleName::Candidate => NodeState::Candidate,
            RoleName::Leader => NodeState::Leader,
        }
    }
}
