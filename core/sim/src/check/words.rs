//! Words that several findings use.

use mini_raft_protocol::{EntryId, Index, NodeId};

/// Names an entry, such as `entry 3 of term 2`, or the place before the first one.
pub(super) fn named(entry: EntryId) -> String {
    if entry.index == Index::ZERO {
        "the start of the log".to_owned()
    } else {
        format!("entry {} of term {}", entry.index, entry.term)
    }
}

/// Says how much of a log is there.
pub(super) fn extent(last: Index) -> String {
    if last == Index::ZERO {
        "none of these entries".to_owned()
    } else {
        format!("it only up to entry {last}")
    }
}

/// Names the server with which `subject` is compared. After a restart, a server can differ from its former self.
pub(super) fn other_or(pronoun: &str, subject: NodeId, other: NodeId) -> String {
    if other == subject { pronoun.to_owned() } else { other.to_string() }
}
