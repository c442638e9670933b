//! Why the user's latest request has no answer yet.

use mini_raft_core::kv::Op;
use mini_raft_core::raft::NodeId;
use mini_raft_sim::servers::reaches_majority;

use super::Analysis;
use super::importance::Importance;
use super::requests::{Progress, is_message_of};
use super::states::runs;
use super::visitor::latest_client;

/// What a request waits for. Each server is the one that its client has asked last.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Wait {
    NotRunning(NodeId),
    /// The server leads, but reaches no majority.
    NoMajority(NodeId),
    /// No server leads.
    NoLeader,
    /// The request or its answer was lost.
    Lost,
    /// The client has sent a write to another server than this leader, or pauses after a refusal.
    Searching {
        leader: NodeId,
    },
    /// Nothing is known to be in its way.
    Answer(NodeId),
}

impl Wait {
    pub(super) fn importance(self) -> Importance {
        match self {
            // Any step of the election or of the request says more.
            Wait::NoLeader | Wait::Answer(_) => Importance::Background,
            Wait::NotRunning(_) | Wait::NoMajority(_) | Wait::Lost | Wait::Searching { .. } => {
                Importance::Request
            }
        }
    }
}

/// Returns why the request waits, if it is open. `leader` is the one that reaches a majority.
pub(super) fn request_wait(analysis: Analysis, leader: Option<NodeId>) -> Option<Wait> {
    let world = analysis.world;
    // A recording does not say which server was asked.
    if world.record().is_some() {
        return None;
    }
    let client = latest_client(world)?;
    let operation = client.operation()?;
    let asked = operation.to;
    if operation.awaiting && !runs(world, asked) {
        return Some(Wait::NotRunning(asked));
    }
    if operation.awaiting && analysis.is_leader(asked) && !reaches_majority(world, asked) {
        // Such a leader may still answer, for example under a lease. That shows only once it has the request.
        let is_under_way = world.flights().any(|flight| is_message_of(client, &flight.payload));
        return Some(if is_under_way { Wait::Answer(asked) } else { Wait::NoMajority(asked) });
    }
    let Some(leader) = leader else { return world.leader().is_none().then_some(Wait::NoLeader) };
    if analysis.request(client)?.progress == Progress::AttemptLost {
        return Some(Wait::Lost);
    }
    // A follower can answer a read.
    let can_answer = asked == leader || matches!(operation.op, Op::Get { .. });
    Some(if operation.awaiting && can_answer { Wait::Answer(asked) } else { Wait::Searching { leader } })
}
