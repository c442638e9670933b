//! The texts of the stage.

use crate::model::MessageShape;

/// Returns the accessible name of a lane.
pub(super) fn lane_label(from: u32, to: u32, cut: bool) -> String {
    let state = if cut { "cut" } else { "working" };
    format!("link from node-{from} to node-{to}, {state}")
}

/// Returns the meaning of a shape, for the legend.
pub(super) fn legend(shape: &MessageShape) -> &'static str {
    match shape {
        MessageShape::Entries { .. } => "AppendEntries",
        MessageShape::Heartbeat => "heartbeat",
        MessageShape::AppendReply { .. } => "accepted",
        MessageShape::VoteRequest { pre_vote: false } => "RequestVote",
        MessageShape::VoteRequest { pre_vote: true } => "PreVote",
        MessageShape::VoteReply { .. } => "vote",
        MessageShape::Snapshot => "InstallSnapshot",
        MessageShape::SnapshotReply => "snapshot installed",
        MessageShape::TimeoutNow => "TimeoutNow",
        MessageShape::Pill { request: true, .. } => "a client's request",
        MessageShape::Pill { request: false, .. } => "the answer to a client",
    }
}
