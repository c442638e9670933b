//! The user's progress in the tour of the first scenario.

use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::World;

use crate::msg::ClusterMsg;

/// The next task of the tour.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tour {
    /// To crash a node.
    #[default]
    Crash,
    /// To restart the crashed node.
    Restart {
        /// The crashed node.
        node: u32,
        /// Whether it was the leader.
        led: bool,
    },
    /// To cut a link or to drop a message.
    Disturb {
        /// The node that was restarted.
        node: u32,
    },
    /// To send a client's request.
    Ask,
    /// To go back in time.
    GoBack,
    /// None: the tour is complete.
    Done,
    /// None, and the user has already done something else.
    Over,
}

impl Tour {
    /// Returns the next task after the user has done this.
    pub fn after(self, msg: &ClusterMsg, world: &World) -> Tour {
        match (self, msg) {
            (Tour::Crash | Tour::Restart { .. }, ClusterMsg::Crash(node)) => {
                Tour::Restart { node: *node, led: world.leader() == Some(NodeId(*node)) }
            }
            (Tour::Restart { .. }, ClusterMsg::Restart(node)) => Tour::Disturb { node: *node },
            (
                Tour::Disturb { .. },
                ClusterMsg::Cut { .. }
                | ClusterMsg::Isolate(_)
                | ClusterMsg::Partition(_)
                | ClusterMsg::Drop(_),
            ) => Tour::Ask,
            (Tour::Ask, ClusterMsg::Request { .. }) => Tour::GoBack,
            (Tour::Done, _) => Tour::Over,
            (tour, _) => tour,
        }
    }

    /// Returns the next task after the user has gone back in time.
    pub fn after_going_back(self) -> Tour {
        if self == Tour::GoBack { Tour::Done } else { self }
    }
}
