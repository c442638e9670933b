//! Texts for the author of a lesson: what a run offers as a goal, and as the answer of a question.

use mini_raft_core::raft::NodeId;

use super::property;

/// A goal.
pub const TWO_LEADERS: &str = "two servers lead at the same time";
/// A goal.
pub const NO_LEADER: &str = "nobody leads";

/// A kind of answer.
pub const YES_OR_NO: &str = "yes or no: whether the goal of the task is reached";
/// A kind of answer.
pub const WHO_LEADS: &str = "the servers that become the leader";
/// A kind of answer.
pub const WHO_COULD_WIN: &str = "the servers that could win an election at the beginning";

/// Returns the goal that this node leads.
pub fn leads(node: NodeId) -> String {
    format!("{node} leads")
}

/// Returns the goal that this leader is replaced.
pub fn replaced(leader: NodeId) -> String {
    format!("another server than {leader} leads")
}

/// Returns the goal that the leader has executed this command.
pub fn applied(key: &str, value: &str) -> String {
    format!("the leader has applied {key} = {value}")
}

/// Returns the goal that the entry of this command vanishes.
pub fn vanishes(key: &str, value: &str) -> String {
    format!("{key} = {value} is written to a log, and later vanishes from all logs")
}

/// Returns the goal that a property is violated.
pub fn broken(name: &str) -> String {
    format!("{} is violated", property(name))
}

/// Returns the answer: the entries that this node removes.
pub fn removed(node: NodeId) -> String {
    format!("the entries that {node} removes from its log")
}
