//! The plain rules that a given state must keep: those that one log, or two logs side by side, can break.

use mini_raft_protocol::{EntryId, Index, NodeId, Term};

use super::{Initial, InitialDisk};

/// A plain rule that a given state breaks. `Display` names the servers, the index and the rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InitialError {
    /// The cluster does not have this server.
    #[error("{node} is not in the cluster: leave it out, or raise \"nodes\" to {}", u64::from(.node.0) + 1)]
    UnknownServer {
        /// The id that no member has.
        node: NodeId,
    },
    /// A server has voted for one that the cluster does not have.
    #[error("{node} has voted for {candidate}, which is not in the cluster")]
    UnknownCandidate {
        /// The server with this vote.
        node: NodeId,
        /// The id that no member has.
        candidate: NodeId,
    },
    /// A log has more than [`Initial::ENTRIES_MAX`] entries.
    #[error("the log of {node} is too long: at most {} entries are allowed", Initial::ENTRIES_MAX)]
    TooLong {
        /// The server with this log.
        node: NodeId,
    },
    /// An entry has the term 0, or a term is above [`Initial::TERM_MAX`].
    #[error("{}", out_of_range(*.node, *.index))]
    TermOutOfRange {
        /// The server whose given state has the mistake.
        node: NodeId,
        /// The index of the entry; `None` for the term of the server.
        index: Option<Index>,
    },
    /// An entry has a lower term than the one before it.
    #[error(
        "{node} has term {term} at index {index}, after term {before}: the terms in a log never decrease"
    )]
    TermDecreases {
        /// The server with this log.
        node: NodeId,
        /// The index of the entry.
        index: Index,
        /// Always lower than `before`.
        term: Term,
        /// The term of the entry before it.
        before: Term,
    },
    /// A server is in an earlier term than its last entry.
    #[error(
        "{node} is in term {term}, but has term {} at index {}: a server's term is never below its last entry's term",
        .last.term, .last.index
    )]
    TermBelowLog {
        /// The server whose given state has the mistake.
        node: NodeId,
        /// The server's current term.
        term: Term,
        /// The entry whose term is later than that.
        last: EntryId,
    },
    /// A server has voted in term 0.
    #[error("{node} has voted, but is in term 0: the first election is in term 1")]
    VoteWithoutTerm {
        /// The server with this vote.
        node: NodeId,
    },
    /// Two logs have the same entry, but differ before it.
    #[error(
        "{} and {} both have term {} at index {}, but differ at index {differs_at}: logs with the same entry are the \
         same up to it (Log Matching)",
        .nodes[0], .nodes[1], .entry.term, .entry.index
    )]
    LogMatching {
        /// The servers whose logs contradict each other.
        nodes: [NodeId; 2],
        /// The entry that both have.
        entry: EntryId,
        /// The first index at which they differ.
        differs_at: Index,
    },
    /// The entries of a term begin at different indexes in two logs.
    #[error(
        "term {term} begins at index {} on {}, but at index {} on {}: one leader makes all entries of a term, so they \
         begin at the same index in every log (Log Matching)",
        .indexes[0], .nodes[0], .indexes[1], .nodes[1]
    )]
    TermBeginsTwice {
        /// The servers whose logs contradict each other.
        nodes: [NodeId; 2],
        /// The term that has two first entries.
        term: Term,
        /// The index of its first entry on each of the servers.
        indexes: [Index; 2],
    },
    /// Two logs give different commands for the same entry.
    #[error(
        "{} and {} have different commands at index {} in term {}: entries of the same index and term are the same \
         entry (Log Matching)",
        .nodes[0], .nodes[1], .entry.index, .entry.term
    )]
    TwoCommands {
        /// The servers whose logs contradict each other.
        nodes: [NodeId; 2],
        /// The index and term that both logs have.
        entry: EntryId,
    },
}

impl Initial {
    /// Returns the plain rules that this state breaks in a cluster of `nodes` servers. A log is compared only with the
    /// correct logs before it, so that one wrong log causes one error.
    pub fn errors(&self, nodes: u32) -> Vec<InitialError> {
        let mut errors = Vec::new();
        let mut correct: Vec<(NodeId, &InitialDisk)> = Vec::new();
        for (&node, disk) in &self.disks {
            if node.0 >= nodes {
                errors.push(InitialError::UnknownServer { node });
                continue;
            }
            let error = log_error(node, disk)
                .or_else(|| correct.iter().find_map(|&(id, other)| logs_error([id, node], [other, disk])));
            match error {
                Some(error) => errors.push(error),
                None => correct.push((node, disk)),
            }
            errors.extend(term_error(node, disk));
            if let Some(candidate) = disk.voted_for
                && candidate.0 >= nodes
            {
                errors.push(InitialError::UnknownCandidate { node, candidate });
            }
        }
        errors
    }
}

/// Checks one log alone: its length, and that its terms are in range and never decrease.
fn log_error(node: NodeId, disk: &InitialDisk) -> Option<InitialError> {
    if disk.log.len() > Initial::ENTRIES_MAX {
        return Some(InitialError::TooLong { node });
    }
    let mut before = Term::ZERO;
    for EntryId { term, index } in disk.ids() {
        if term == Term::ZERO || term > Initial::TERM_MAX {
            return Some(InitialError::TermOutOfRange { node, index: Some(index) });
        }
        if term < before {
            return Some(InitialError::TermDecreases { node, index, term, before });
        }
        before = term;
    }
    None
}

/// Checks a server's current term against its log, the highest allowed term, and its vote.
fn term_error(node: NodeId, disk: &InitialDisk) -> Option<InitialError> {
    let term = disk.term;
    let last = disk.last();
    if term < last.term {
        Some(InitialError::TermBelowLog { node, term, last })
    } else if term > Initial::TERM_MAX && term != last.term {
        // If the last entry has this term too, the log is what is wrong, and `log_error` reports it.
        Some(InitialError::TermOutOfRange { node, index: None })
    } else if term == Term::ZERO && disk.voted_for.is_some() {
        Some(InitialError::VoteWithoutTerm { node })
    } else {
        None
    }
}

/// Compares two logs whose terms never decrease.
fn logs_error(nodes: [NodeId; 2], [one, other]: [&InitialDisk; 2]) -> Option<InitialError> {
    // The logs begin with `common` equal entries. After those, they may share neither an entry nor a term.
    let common = one.ids().take_while(|id| other.get(*id).is_some()).count();
    if let Some(entry) = one.ids().skip(common).find(|id| other.get(*id).is_some()) {
        return Some(InitialError::LogMatching { nodes, entry, differs_at: Index(common as u64 + 1) });
    }
    for ours in one.ids().skip(common) {
        if let Some(theirs) = other.ids().skip(common).find(|id| id.term == ours.term) {
            let indexes = [ours.index, theirs.index];
            return Some(InitialError::TermBeginsTwice { nodes, term: ours.term, indexes });
        }
    }
    for (entry, (ours, theirs)) in one.ids().zip(one.log.iter().zip(&other.log)).take(common) {
        if ours.set.is_some() && theirs.set.is_some() && ours.set != theirs.set {
            return Some(InitialError::TwoCommands { nodes, entry });
        }
    }
    None
}

fn out_of_range(node: NodeId, index: Option<Index>) -> String {
    let max = Initial::TERM_MAX;
    match index {
        Some(index) => format!("the term of {node} at index {index} must be from 1 to {max}"),
        None => format!("the term of {node} must be at most {max}"),
    }
}
