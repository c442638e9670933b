//! What each server has gone through since the run began: its terms, votes and commit indexes, and the entries that it
//! has sent, received and applied.

use std::collections::BTreeMap;

use mini_raft_course::faq::Column;
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Entry, EntryId, Fact, Index, NodeId, Payload, RoleName};
use mini_raft_sim::cluster::{Endpoint, Event, EventKind, NetworkPayload};
use mini_raft_sim::kv::Outcome;

/// The events of a whole branch that some columns need. The page forgets other events when a run gets long.
#[derive(Clone, Default)]
pub(crate) struct SeriesEvents {
    columns: &'static [Column],
    events: Vec<Event>,
}

/// Those events, up to the present moment.
pub(crate) struct WholePast<'a> {
    events: &'a [Event],
}

/// A term, an index or a vote in a series, or the reason why that series goes back or jumps ahead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Number(u64),
    Vote { candidate: NodeId, term: u64 },
    Crash,
    Snapshot,
}

/// The copies of a command that the leader of its term has sent before the commit.
pub(crate) struct Copies {
    pub(crate) leader: NodeId,
    pub(crate) sent_to: BTreeMap<NodeId, usize>,
}

impl SeriesEvents {
    pub(crate) fn new(columns: &'static [Column]) -> SeriesEvents {
        SeriesEvents { columns, events: Vec::new() }
    }

    /// Keeps an event if a column needs it, unless it is kept already. Events come in order.
    pub(crate) fn observe(&mut self, event: &Event) {
        let is_needed = self.columns.iter().any(|column| needs(*column, &event.kind));
        if is_needed && self.events.last().is_none_or(|last| last.seq < event.seq) {
            self.events.push(event.clone());
        }
    }

    /// Forgets the events from this moment on.
    pub(crate) fn cut(&mut self, at: Micros) {
        self.events.retain(|event| event.at < at);
    }

    /// Returns the past of the moment at which `count` events have happened.
    pub(crate) fn past(&self, count: u64) -> WholePast<'_> {
        let end = self.events.partition_point(|event| event.seq < count);
        WholePast { events: &self.events[..end] }
    }
}

impl WholePast<'_> {
    /// Returns each term that a server has entered.
    pub(crate) fn terms(&self, server: NodeId) -> Vec<Step> {
        let mut steps = Vec::new();
        for kind in self.events_of(server) {
            match kind {
                EventKind::Fact(Fact::RoleChanged { term, .. }) => steps.push(Step::Number(term.0)),
                EventKind::Crash { .. } => steps.push(Step::Crash),
                EventKind::Restart { hard_state, .. } => steps.push(Step::Number(hard_state.current_term.0)),
                _ => {}
            }
        }
        steps.dedup();
        steps
    }

    /// Returns each vote of a server. A vote that it repeats in the same term appears once.
    pub(crate) fn votes(&self, server: NodeId) -> Vec<Step> {
        let mut steps = Vec::new();
        for kind in self.events_of(server) {
            match *kind {
                EventKind::Fact(Fact::RoleChanged { to: RoleName::Candidate, term, .. }) => {
                    steps.push(Step::Vote { candidate: server, term: term.0 });
                }
                EventKind::Fact(Fact::VoteGranted { candidate, campaign_term, pre_vote: false, .. }) => {
                    steps.push(Step::Vote { candidate, term: campaign_term.0 });
                }
                EventKind::Crash { .. } => steps.push(Step::Crash),
                _ => {}
            }
        }
        steps.dedup();
        steps
    }

    /// Returns the index of each entry that has arrived at a server, whether it took that entry or not.
    pub(crate) fn received(&self, server: NodeId) -> Vec<u64> {
        let mut indexes = Vec::new();
        for event in self.events {
            if let EventKind::Deliver { to, payload, .. } = &event.kind
                && *to == Endpoint::Node(server)
            {
                indexes.extend(entries_in(payload).iter().map(|entry| entry.index.0));
            }
        }
        indexes
    }

    /// Returns each value of a server's commit index, since its last start.
    pub(crate) fn commit_indexes(&self, server: NodeId) -> Vec<u64> {
        let mut indexes = vec![0];
        for kind in self.events_of(server) {
            match kind {
                EventKind::Commit { index } => indexes.push(index.0),
                EventKind::Crash { .. } => indexes.clear(),
                EventKind::Restart { snapshot_index, .. } => indexes = vec![snapshot_index.0],
                _ => {}
            }
        }
        indexes
    }

    /// Returns the index of each entry that a server has applied.
    pub(crate) fn applied(&self, server: NodeId) -> Vec<Step> {
        let mut steps = Vec::new();
        for kind in self.events_of(server) {
            match kind {
                EventKind::Apply { entry, .. } => steps.push(Step::Number(entry.index.0)),
                EventKind::Crash { .. } => steps.push(Step::Crash),
                EventKind::Restart { snapshot_index, .. } if *snapshot_index > Index::ZERO => {
                    steps.push(Step::Snapshot)
                }
                EventKind::Fact(Fact::SnapshotInstalled { .. }) => steps.push(Step::Snapshot),
                _ => {}
            }
        }
        steps
    }

    /// Returns the result of the last command that a server has applied.
    pub(crate) fn last_outcome(&self, server: NodeId) -> Option<&Outcome> {
        let mut last = None;
        for kind in self.events_of(server) {
            if let EventKind::Apply { outcome: Some(outcome), .. } = kind {
                last = Some(outcome);
            }
        }
        last
    }

    /// Returns the copies of each command, from the oldest command to the newest.
    pub(crate) fn copies(&self) -> Vec<Copies> {
        let mut all: BTreeMap<EntryId, Copies> = BTreeMap::new();
        let mut committed = Index::ZERO;
        for event in self.events {
            if let EventKind::Commit { index } = event.kind {
                committed = committed.max(index);
            }
            let EventKind::Send { from: Endpoint::Node(from), to: Endpoint::Node(to), payload, .. } =
                &event.kind
            else {
                continue;
            };
            for entry in entries_in(payload) {
                let is_command = matches!(entry.payload, Payload::Command(_));
                if is_command && entry.term == event.term && entry.index > committed {
                    let copies =
                        all.entry(entry.id()).or_insert(Copies { leader: *from, sent_to: BTreeMap::new() });
                    *copies.sent_to.entry(*to).or_default() += 1;
                }
            }
        }
        all.into_values().collect()
    }

    fn events_of(&self, server: NodeId) -> impl Iterator<Item = &EventKind> {
        self.events.iter().filter(move |event| event.node == Some(server)).map(|event| &event.kind)
    }
}

/// Elections and messages can go on for ever, so they are kept only for the columns that list them.
fn needs(column: Column, kind: &EventKind) -> bool {
    match kind {
        EventKind::Fact(Fact::RoleChanged { .. } | Fact::VoteGranted { .. }) => {
            matches!(column, Column::Terms | Column::Votes)
        }
        EventKind::Send { payload, .. } => column == Column::Copies && !entries_in(payload).is_empty(),
        EventKind::Deliver { payload, .. } => column == Column::Received && !entries_in(payload).is_empty(),
        EventKind::Crash { .. }
        | EventKind::Restart { .. }
        | EventKind::Commit { .. }
        | EventKind::Apply { .. }
        | EventKind::Fact(Fact::SnapshotInstalled { .. }) => true,
        _ => false,
    }
}

fn entries_in(payload: &NetworkPayload) -> &[Entry] {
    let NetworkPayload::Peer(message) = payload else { return &[] };
    let Body::AppendEntries(request) = &message.body else { return &[] };
    &request.entries
}
