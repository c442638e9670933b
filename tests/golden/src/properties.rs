//! Checks the properties of Figure 3 in every golden script that leaves out no rule.

use std::collections::BTreeMap;

use mini_raft_protocol::{Entry, EntryId, Index, NodeId, Term};

use super::notation;

/// The observations so far, and the violations found.
#[derive(Default)]
pub(super) struct Properties {
    leaders: BTreeMap<Term, NodeId>,
    /// Each entry's text, and the entry before it.
    entries: BTreeMap<EntryId, (String, EntryId)>,
    applied: BTreeMap<Index, String>,
    broken: Vec<String>,
}

impl Properties {
    /// Election Safety (§5.2): at most one leader in a term.
    pub(super) fn leads(&mut self, id: NodeId, term: Term) {
        let first = *self.leaders.entry(term).or_insert(id);
        if first != id {
            let (first, second) = (notation::node(first), notation::node(id));
            self.broken.push(format!("election safety: {first} and {second} lead in term {term}"));
        }
    }

    /// Log Matching (§5.3): index and term identify an entry and all entries before it.
    pub(super) fn holds(&mut self, entry: &Entry, before: EntryId) {
        let text = notation::entry(entry);
        let first = self.entries.entry(entry.id()).or_insert_with(|| (text.clone(), before));
        if *first != (text.clone(), before) {
            let ((was, after), id) = (first.clone(), entry.id());
            self.broken
                .push(format!("log matching: {id} is `{was}` after {after} and `{text}` after {before}"));
        }
    }

    /// State Machine Safety (§5.4.3): no two servers apply different entries at the same index.
    pub(super) fn applies(&mut self, id: NodeId, entry: &Entry) {
        let text = notation::entry(entry);
        let first = self.applied.entry(entry.index).or_insert_with(|| text.clone());
        if *first != text {
            let (who, was) = (notation::node(id), first.clone());
            self.broken
                .push(format!("state machine safety: {who} applies `{text}` where `{was}` was applied"));
        }
    }

    /// Returns the violations found since the last call.
    pub(super) fn take_broken(&mut self) -> Vec<String> {
        std::mem::take(&mut self.broken)
    }
}
