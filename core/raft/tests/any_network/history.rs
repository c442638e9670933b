//! What was elected, stored and committed in a run, and the checks of each new decision against it.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::{
    Configuration, Entry, EntryId, Incarnation, Index, Node, NodeId, Paper, Payload, Persistent, RoleName,
    Snapshot, Term,
};

#[derive(Default)]
pub(crate) struct History {
    first_configuration: Configuration,
    leaders: BTreeMap<Term, NodeId>,
    /// Every entry that any log has had, with the term of the entry before it.
    entries: BTreeMap<EntryId, (Payload, Option<Term>)>,
    /// The committed log. Each entry has the term of the leader that committed it.
    committed: Vec<(Entry, Term)>,
    /// The entries that each server has ever had on a disk with a vote.
    stored: BTreeSet<(NodeId, EntryId)>,
    /// The same for snapshots: the last index that one has covered.
    compacted: BTreeMap<NodeId, Index>,
}

impl History {
    pub(crate) fn new(first_configuration: Configuration) -> History {
        History { first_configuration, ..History::default() }
    }

    pub(crate) fn commit_index(&self) -> Index {
        Index(self.committed.len() as u64)
    }

    pub(crate) fn committed_entry(&self, index: Index) -> Option<&Entry> {
        let position = index.0.checked_sub(1)?;
        self.committed.get(position as usize).map(|(entry, _)| entry)
    }

    pub(crate) fn configuration_at(&self, index: Index) -> &Configuration {
        for (entry, _) in self.committed[..index.0 as usize].iter().rev() {
            if let Payload::Configuration(configuration) = &entry.payload {
                return configuration;
            }
        }
        &self.first_configuration
    }

    /// Records the content of a disk with a vote.
    pub(crate) fn record_disk(&mut self, id: NodeId, content: &Persistent) {
        self.stored.extend(content.entries.iter().map(|entry| (id, entry.id())));
        if let Some(snapshot) = &content.snapshot {
            let compacted = self.compacted.entry(id).or_default();
            *compacted = snapshot.last_included.index.max(*compacted);
        }
    }

    /// Log Matching: an index and a term identify an entry and the one before it, and so the whole log up to there.
    pub(crate) fn check_appended(&mut self, node: &Node<Paper>, entry: &Entry) {
        let content = (entry.payload.clone(), node.log().term_at(entry.index.prev()));
        let first_seen = self.entries.entry(entry.id()).or_insert_with(|| content.clone());
        assert_eq!(*first_seen, content, "two logs differ before a common entry");
    }

    /// Election Safety and Leader Completeness. Also, the leader counts no follower for an entry that it never stored.
    pub(crate) fn check_leader(&mut self, leader: &Node<Paper>) {
        let term = leader.current_term();
        assert_eq!(*self.leaders.entry(term).or_insert(leader.id()), leader.id(), "a term has two leaders");
        let log = leader.log();
        if let Some((entry, _)) = self.committed.iter().rfind(|(_, committed_in)| *committed_in <= term) {
            assert!(
                entry.index < log.first_index() || log.holds(entry.id()),
                "a leader lacks a committed entry"
            );
        }
        for (follower, progress) in leader.progress() {
            if progress.forgetful.is_none()
                && let Some(entry) = log.get(progress.match_index)
            {
                assert!(
                    self.has_stored(follower, entry.id()),
                    "a server counts for an entry that it never stored"
                );
            }
        }
    }

    /// State Machine Safety, and the majority behind a new commit.
    pub(crate) fn check_commit(&mut self, node: &Node<Paper>, before: &Before) {
        let index = node.commit_index();
        assert!(index >= before.commit_index, "a commit index decreased");
        if index == before.commit_index {
            return;
        }
        let last =
            EntryId { index, term: node.log().term_at(index).expect("the log reaches the commit index") };
        if index > self.commit_index() {
            assert_eq!(before.role, RoleName::Leader, "only a leader commits new entries");
            assert_eq!(last.term, node.current_term(), "a leader counted the copies of an old entry");
            // A step can commit both before and after it appends a configuration.
            let has_majority = [&before.configuration, node.configuration()]
                .into_iter()
                .any(|configuration| is_majority(configuration, |id| self.has_stored(id, last)));
            assert!(has_majority, "no majority has stored a committed entry");
        }
        let newly_committed = node.log().iter_from(before.commit_index.next().max(node.log().first_index()));
        for entry in newly_committed.take_while(|entry| entry.index <= index) {
            match self.committed_entry(entry.index) {
                Some(committed) => assert_eq!(entry, committed, "two entries are committed at one index"),
                None => self.committed.push((entry.clone(), last.term)),
            }
        }
    }

    pub(crate) fn check_snapshot(&self, snapshot: &Snapshot) {
        let last = snapshot.last_included;
        assert_eq!(
            self.committed_entry(last.index).map(Entry::id),
            Some(last),
            "a snapshot is not committed"
        );
        assert_eq!(*snapshot.data, last.index.0.to_le_bytes(), "a snapshot has the wrong data");
        assert_eq!(
            *snapshot.configuration,
            *self.configuration_at(last.index),
            "a snapshot has wrong members"
        );
    }

    pub(crate) fn check_admission(&self, id: NodeId, incarnation: Incarnation) {
        let is_committed = self.committed.iter().any(|(entry, _)| match &entry.payload {
            Payload::Configuration(configuration) => configuration.admits(id, incarnation),
            Payload::Noop | Payload::Command(_) => false,
        });
        assert!(is_committed, "a wiped server has a vote, but no committed entry admits it");
    }

    fn has_stored(&self, id: NodeId, entry: EntryId) -> bool {
        let is_compacted = self.compacted.get(&id).is_some_and(|last| entry.index <= *last);
        let is_committed = self.committed_entry(entry.index).map(Entry::id) == Some(entry);
        self.stored.contains(&(id, entry)) || (is_compacted && is_committed)
    }
}

/// The state of a node before a step.
pub(crate) struct Before {
    role: RoleName,
    commit_index: Index,
    configuration: Configuration,
}

impl Before {
    pub(crate) fn of(node: &Node<Paper>) -> Before {
        Before {
            role: node.role(),
            commit_index: node.commit_index(),
            configuration: node.configuration().clone(),
        }
    }
}

/// Counts without [`Configuration::decides`], which is under test.
pub(crate) fn is_majority(configuration: &Configuration, counts: impl Fn(NodeId) -> bool) -> bool {
    let has_most_of = |voters: &[NodeId]| 2 * voters.iter().filter(|id| counts(**id)).count() > voters.len();
    has_most_of(configuration.voters())
        && (!configuration.is_joint() || has_most_of(configuration.outgoing()))
}
