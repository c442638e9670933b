//! What the servers have on their disks when a world begins: `initial` in the scenario format.

mod rules;

use std::collections::BTreeMap;
use std::sync::Arc;

use mini_raft_protocol::{Entry, EntryId, Index, NodeId, Payload, Term};
use serde::{Serialize, Serializer};

pub use rules::InitialError;

use crate::kv::{ClientId, KvCommand, Op};

/// The disks with which the servers begin. All servers start as followers, and know of no committed entry.
///
/// [`Initial::errors`] checks the plain rules of logs. A state may pass them although no run of Raft reaches it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Initial {
    /// The disks. A server that is not listed has an empty one.
    ///
    /// If the logs end in different terms, the servers that are behind may elect a second leader for a term that
    /// already has entries. Either of these prevents that, where T is the highest term of any entry:
    ///
    /// - Every server is in term T or later.
    /// - A majority is in term T, and has voted in it.
    pub disks: BTreeMap<NodeId, InitialDisk>,
}

/// The disk with which one server begins.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct InitialDisk {
    /// The log, from index 1 on. Entries of the same index and term are the same entry on all servers.
    pub log: Vec<InitialEntry>,
    /// `current_term` of Figure 2.
    pub term: Term,
    /// `voted_for` of Figure 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voted_for: Option<NodeId>,
}

/// An entry with which a server begins. Its command sets a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InitialEntry {
    /// The term in which a leader created the entry; at least 1.
    pub term: Term,
    /// The key and its value. If no server gives them for this entry, the entries of term 3 are `x = 3a`, `x = 3b`, ….
    pub set: Option<(Arc<str>, Arc<str>)>,
}

impl Initial {
    /// Maximum number of entries in a log.
    pub const ENTRIES_MAX: usize = 200;
    /// The highest term.
    pub const TERM_MAX: Term = Term(1_000_000);
    /// The client of all given commands. The number of a request is the index of its entry.
    pub(crate) const CLIENT: &str = "initial";

    /// Creates the state in which each server has a log with these terms, is in the term of its last entry, and has not
    /// voted. The first log belongs to `node-0`.
    pub fn of_terms(logs: &[Vec<u64>]) -> Initial {
        let mut disks = BTreeMap::new();
        for (id, terms) in (0..).zip(logs) {
            let disk = InitialDisk {
                log: terms.iter().map(|term| InitialEntry { term: Term(*term), set: None }).collect(),
                term: Term(terms.last().copied().unwrap_or_default()),
                voted_for: None,
            };
            disks.insert(NodeId(id), disk);
        }
        Initial { disks }
    }

    /// Whether no server is listed.
    pub fn is_empty(&self) -> bool {
        self.disks.is_empty()
    }

    /// Returns the latest term of any entry, and a server that has such an entry, if a cluster of `nodes` servers might
    /// still elect a leader in that term or an earlier one.
    ///
    /// No run of Raft reaches such a state: a majority has voted in the term of every entry. From any other state that
    /// keeps the plain rules, Raft keeps all its properties, because every new entry is later than all given ones.
    pub fn term_without_election(&self, nodes: u32) -> Option<(Term, NodeId)> {
        // Of several logs that end with the latest term, this takes the first.
        let (&holder, disk) = self.disks.iter().rev().max_by_key(|(_, disk)| disk.last().term)?;
        let latest = disk.last().term;
        let refusals = self.disks.values().filter(|disk| self.refuses_votes_in(disk, latest)).count();
        let voters = (nodes as usize).saturating_sub(refusals);
        let has_candidate = (0..nodes).any(|id| self.may_campaign_in(NodeId(id), latest));
        (voters > nodes as usize / 2 && has_candidate).then_some((latest, holder))
    }

    /// Whether a server can still become a candidate of this term, which it must not have reached yet.
    fn may_campaign_in(&self, id: NodeId, term: Term) -> bool {
        self.disks.get(&id).map_or(Term::ZERO, |disk| disk.term) < term
    }

    /// Whether the server with this disk refuses everybody who can still become a candidate of this term.
    fn refuses_votes_in(&self, disk: &InitialDisk, term: Term) -> bool {
        disk.term > term
            || (disk.term == term && disk.voted_for.is_some_and(|id| !self.may_campaign_in(id, term)))
    }

    /// Returns the log of a server, with its commands.
    pub fn entries(&self, node: NodeId) -> Vec<Entry> {
        let mut entries = Vec::new();
        for (id, (key, value)) in self.writes(node) {
            let client = ClientId::new(Initial::CLIENT);
            let command = KvCommand { client, request: id.index.0, op: Op::Set { key, value }, stamp: None };
            entries.push(Entry {
                term: id.term,
                index: id.index,
                payload: Payload::Command(command.encode()),
            });
        }
        entries
    }

    /// Returns the entries of a server, each with the key and the value that it sets.
    pub(crate) fn writes(&self, node: NodeId) -> impl Iterator<Item = (EntryId, (Arc<str>, Arc<str>))> {
        self.disks.get(&node).into_iter().flat_map(move |disk| {
            disk.ids().enumerate().map(move |(position, id)| {
                let given = self.disks.values().find_map(|other| other.get(id)?.set.clone());
                let earlier = || disk.log[..position].iter().filter(|entry| entry.term == id.term).count();
                (id, given.unwrap_or_else(|| ("x".into(), default_value(id.term, earlier()).into())))
            })
        })
    }
}

impl InitialDisk {
    /// The term and index of each entry.
    pub(crate) fn ids(&self) -> impl Iterator<Item = EntryId> {
        (1..).zip(&self.log).map(|(index, entry)| EntryId { term: entry.term, index: Index(index) })
    }

    /// The last entry; [`EntryId::ZERO`] if there is none.
    pub(crate) fn last(&self) -> EntryId {
        self.ids().last().unwrap_or(EntryId::ZERO)
    }

    /// The entry with this term and index, if the log has it.
    pub(crate) fn get(&self, id: EntryId) -> Option<&InitialEntry> {
        let position = usize::try_from(id.index.0.checked_sub(1)?).ok()?;
        self.log.get(position).filter(|entry| entry.term == id.term)
    }
}

impl Serialize for InitialEntry {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        #[derive(Serialize)]
        struct Whole<'a> {
            term: Term,
            key: &'a str,
            value: &'a str,
        }
        match &self.set {
            Some((key, value)) => Whole { term: self.term, key, value }.serialize(serializer),
            None => self.term.serialize(serializer),
        }
    }
}

/// Returns the value of the entry that follows `earlier` entries of its term: `3a` to `3z`, then `3aa`, `3bb`, ….
fn default_value(term: Term, earlier: usize) -> String {
    let letter = char::from(b'a' + (earlier % 26) as u8);
    format!("{term}{}", letter.to_string().repeat(earlier / 26 + 1))
}
