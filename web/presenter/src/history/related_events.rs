//! The causes and the effects of the selection. The inspector lists them, and keys lead to them.

use mini_raft_protocol::{Entry, EntryId, Fact, Index, Node, NodeId, RoleName, Switchable};
use mini_raft_sim::cluster::{Event, EventKind, Machine, World};
use mini_raft_sim::servers::{committed_up_to, is_committed, log_of};

use super::causes::{cause_of, contributing_events, cut_of, effects};
use super::past_events::Past;
use crate::msg::Selection;

/// How an event is related to the selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Cause,
    Effect,
    /// It cut the link.
    Cut,
    /// It did this to the entry.
    Proposed,
    Appended,
    Committed,
    Removed,
}

impl Relation {
    /// Returns the words before the event.
    pub fn label(self) -> &'static str {
        match self {
            Relation::Cause => "Because",
            Relation::Effect => "Led to",
            Relation::Cut => "Cut by",
            Relation::Proposed => "Proposed",
            Relation::Appended => "Put into a log",
            Relation::Committed => "Committed",
            Relation::Removed => "Removed",
        }
    }
}

/// Maximum number of effects.
const EFFECTS_MAX: usize = 12;
/// Maximum number of events about a log entry.
const ENTRY_EVENTS_MAX: usize = 12;

/// An event, and how it is related to the selection.
pub type Related<'a> = (Relation, &'a Event);

/// Returns the events that explain the selection, the cause first. For an event, they include its effects. For a node,
/// there are none: see [`reason`].
pub fn related<'a>(world: &World, past: Past<'a>, selection: Selection) -> Vec<Related<'a>> {
    match selection {
        Selection::Nothing | Selection::Node(_) => Vec::new(),
        Selection::Message(id) => {
            let Some(sent) = sending(world, past, id) else { return Vec::new() };
            vec![(Relation::Cause, cause_of(past, sent).unwrap_or(sent))]
        }
        Selection::Link { from, to } => {
            if world.network().is_cut(NodeId(from), NodeId(to))
                && let Some(cut) = cut_of(past, NodeId(from), NodeId(to))
            {
                vec![(Relation::Cut, cut)]
            } else {
                Vec::new()
            }
        }
        Selection::Event(seq) => {
            let Some(event) = past.event(seq) else { return Vec::new() };
            let causes = contributing_events(past, event).into_iter().map(|cause| (Relation::Cause, cause));
            let led_to =
                effects(past, event, EFFECTS_MAX).into_iter().map(|effect| (Relation::Effect, effect));
            causes.chain(led_to).collect()
        }
        Selection::Entry { node, index } => {
            let log = world.machine(NodeId(node)).map(log_of);
            let Some(entry) = log.and_then(|log| log.get(Index(index))) else { return Vec::new() };
            entry_events(past, entry.id(), is_committed(world, entry.id()))
        }
    }
}

/// Returns the event that sent a message. The message is in flight, or was until recently.
pub fn sending<'a>(world: &World, past: Past<'a>, id: u64) -> Option<&'a Event> {
    let sent_by = match world.flight(id) {
        Some(flight) => flight.sent_by,
        None => past.end_of(id)?.cause?,
    };
    past.event(sent_by).filter(|event| matches!(event.kind, EventKind::Send { .. }))
}

/// Returns the events about a log entry: how it was created, committed and removed.
fn entry_events(past: Past<'_>, id: EntryId, is_committed: bool) -> Vec<Related<'_>> {
    let related =
        past.entry_events().filter_map(|event| Some((relation_to_entry(event, id, is_committed)?, event)));
    related.take(ENTRY_EVENTS_MAX).collect()
}

/// Returns what an event did to this entry, if anything. `is_committed` says whether the entry is committed by now.
fn relation_to_entry(event: &Event, id: EntryId, is_committed: bool) -> Option<Relation> {
    match &event.kind {
        EventKind::Append { entries } => {
            entries.iter().any(|entry| entry.id() == id).then_some(Relation::Appended)
        }
        EventKind::Fact(Fact::Proposed { first, count }) if event.term == id.term => {
            let last = Index(first.0 + count.saturating_sub(1));
            (*first..=last).contains(&id.index).then_some(Relation::Proposed)
        }
        // A commit in an earlier term than the entry's own concerns another entry at this index. If this entry is not
        // committed, every commit does.
        EventKind::Fact(Fact::Committed { from, to, .. }) if is_committed && event.term >= id.term => {
            (from.next()..=*to).contains(&id.index).then_some(Relation::Committed)
        }
        // `ours` is the first removed entry. Terms never decrease in a log, so none of an earlier term was removed.
        EventKind::Fact(Fact::ConflictRemoved { ours, last, .. }) if ours.term <= id.term => {
            (ours.index..=*last).contains(&id.index).then_some(Relation::Removed)
        }
        _ => None,
    }
}

/// Returns the event that explains the state of a node, if it is remembered. If the node is a leader that waits for an
/// entry to be committed, this is the event that appended the entry.
pub fn reason<'a>(world: &World, past: Past<'a>, machine: &Machine) -> Option<&'a Event> {
    let node = machine.node();
    if let Some(open) = node.and_then(|node| first_open(world, node)) {
        return past.last_on(machine.id(), |kind| match kind {
            EventKind::Append { entries } => entries.iter().any(|entry| entry.id() == open),
            _ => false,
        });
    }
    let has_lost_disk = node.is_some_and(|node| node.forgets().is_some());
    if has_lost_disk { None } else { past.important.last_of(machine.id()) }
}

/// Returns the first entry that a leader has yet to commit. If another node already knows that an entry is committed,
/// its commit needs no explanation. Such an entry is returned only if there is no other.
pub fn first_open(world: &World, node: &Node<Switchable>) -> Option<EntryId> {
    let log = node.log();
    let committed = node.commit_index();
    if node.role() != RoleName::Leader || committed >= log.last().index {
        return None;
    }
    let known = committed_up_to(world, log).max(committed);
    log.get(known.next()).or_else(|| log.get(committed.next())).map(Entry::id)
}
