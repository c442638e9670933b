//! Texts that explain why an election that the user requested cannot succeed, and that offer an action that works.

use mini_raft_core::raft::NodeId;

/// Says why split votes are impossible while a leader is connected.
pub fn no_split_vote(leader: NodeId) -> String {
    format!("This starts no election: {leader} leads, and its heartbeats reset all election timers.")
}

/// Label of the button that isolates the leader and then splits the vote.
pub fn split_without(leader: NodeId) -> String {
    format!("Cut {leader} off, then split the vote")
}

/// Says why no vote can be split while no node can win an election.
pub const NOBODY_CAN_WIN: &str = "Nobody can win an election now: no node can get a majority of the votes.";

/// Label of the button that restarts and reconnects all nodes, and then splits the vote.
pub const SPLIT_WITH_ALL: &str = "Bring all nodes back, then split the vote";

/// Says why a node gets no votes while there is a leader.
pub fn asks_in_vain(node: NodeId, leader: NodeId) -> String {
    format!("{node} gets no votes: {leader} leads, and a server that hears a leader votes for nobody else.")
}

/// Label of the button that transfers leadership to a node.
pub fn transfer_to(node: NodeId) -> String {
    format!("Transfer leadership to {node}")
}

/// Label of the button that isolates the leader, so that the other nodes grant votes.
pub fn cut_off(leader: NodeId) -> String {
    format!("Cut {leader} off")
}

/// Says why a node gets no votes yet.
pub fn asks_too_early(node: NodeId, leader: NodeId) -> String {
    format!(
        "{node} gets no votes yet: the others have just heard from {leader}. In a moment, they can vote again."
    )
}

/// Says that a node whose election timer ran out does not become a candidate, although it could win.
pub fn is_held_back(node: NodeId) -> String {
    format!("{node} could win an election, but does not become a candidate this time.")
}

/// Says that a node whose election timer ran out cannot win.
pub fn cannot_win(node: NodeId) -> String {
    format!("{node} cannot win an election now.")
}
