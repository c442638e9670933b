//! The inspector of an event: what happened, the rule behind it, its chain of causes, and its effects.

use mini_raft_protocol::{Body, Clause, Fact, Message, VoteRefusal};
use mini_raft_sim::cluster::{Event, EventKind, NetworkPayload};

use super::message_fields::message_fields;
use super::{ChainView, FieldView, InspectorView, Past, RelatedView, Relation, Section, Why};
use crate::history::causes::{RootCause, cause_of, chain};
use crate::history::silence::isolated_by;
use crate::panels::inspector::strings;
use crate::text;

/// Maximum number of listed steps in a long chain: the latest ones, and the earliest ones.
const NEAR_MAX: usize = 6;
const FAR_MAX: usize = 2;

const LOSSES: Clause = Clause {
    section: "§2",
    rule: "Safety never depends on the network: messages may be delayed, lost, duplicated and reordered.",
};
const SENDS: Clause = Clause {
    section: "Figure 2, Leaders",
    rule: "If last log index ≥ nextIndex for a follower: send AppendEntries with log entries starting at nextIndex.",
};
pub(super) const STABLE: Clause = Clause {
    section: "Figure 2, State",
    rule: "Persistent state is updated on stable storage before responding to RPCs.",
};
const APPLIES: Clause = Clause {
    section: "Figure 2, All Servers",
    rule: "If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to the state machine.",
};
const LOST_IN_A_CRASH: Clause = Clause {
    section: "Figure 2, State",
    rule: "currentTerm, votedFor and log[] are on stable storage; all else is lost and learnt again.",
};
pub(super) const STARTS: Clause =
    Clause { section: "§5.2", rule: "When servers start up, they begin as followers." };

/// Returns the view of an event, or `None` if it is no longer remembered.
pub(super) fn view(past: Past, seq: u64) -> Option<InspectorView> {
    let event = past.event(seq)?;
    let mut fields = Vec::new();
    if event.node.is_some() {
        fields.push(FieldView::of_term("current_term", event.term));
    }
    fields.push(FieldView::new("number", event.seq));
    let mut sections = vec![Section::new("Event", "", fields)];
    sections.extend(message(&event.kind));
    Some(InspectorView {
        heading: match event.node {
            Some(node) => format!("{node}, at {}", text::moment(event.at)),
            None => format!("At {}", text::moment(event.at)),
        },
        term: event.node.map(|_| event.term.0),
        why: Some(Why { question: text::event(event), rule: rule(past, event), ..Why::default() }),
        sections,
        chain: Some(chain_view(past, event)),
        ..InspectorView::default()
    })
}

/// Returns the rule behind an event: the rule of its fact, or of the fact in the same step that explains it.
pub(super) fn rule(past: Past, event: &Event) -> Option<Clause> {
    match &event.kind {
        // The words in traces read as if a restart were enough.
        EventKind::Fact(fact @ Fact::OldAnswerIgnored { .. }) => Some(Clause {
            rule: "A server that is added again, or has lost its disk, is a new one. Its earlier answers do not count.",
            ..fact.clause()
        }),
        EventKind::Fact(fact) => Some(fact.clause()),
        EventKind::Drop { .. } => Some(LOSSES),
        EventKind::Sync { .. } | EventKind::Vote { .. } => Some(STABLE),
        EventKind::Apply { .. } => Some(APPLIES),
        EventKind::Crash { .. } => Some(LOST_IN_A_CRASH),
        EventKind::Wipe => Some(VoteRefusal::LostDisk.clause()),
        EventKind::Restart { .. } => Some(STARTS),
        EventKind::Send { payload, .. } if brings_entries(payload) => Some(SENDS),
        EventKind::Send { .. }
        | EventKind::Append { .. }
        | EventKind::Truncate { .. }
        | EventKind::Commit { .. }
        | EventKind::Snapshot { .. } => cause_of(past, event).and_then(|fact| match &fact.kind {
            EventKind::Fact(fact) => Some(fact.clause()),
            _ => None,
        }),
        _ => None,
    }
}

fn brings_entries(payload: &NetworkPayload) -> bool {
    let NetworkPayload::Peer(Message { body: Body::AppendEntries(append), .. }) = payload else {
        return false;
    };
    !append.entries.is_empty()
}

/// Returns the fields of the message that is sent, delivered or dropped in an event.
fn message(kind: &EventKind) -> Option<Section> {
    let (EventKind::Send { payload, .. }
    | EventKind::Deliver { payload, .. }
    | EventKind::Drop { payload, .. }) = kind
    else {
        return None;
    };
    let fields = message_fields(payload).into_iter().map(|(name, value)| FieldView::new(name, value));
    Some(Section::new("Message", "", fields.collect()))
}

/// Lists the causes of an event, the latest first. Of a long chain, the middle is left out.
fn chain_view(past: Past, event: &Event) -> ChainView {
    // The chain starts with the event itself, which the inspector already shows at the top.
    let chain = chain(past, event);
    let known_from = if chain.root == RootCause::Forgotten { chain.events.last().copied() } else { None };
    let mut causes: Vec<&Event> =
        chain.events.into_iter().skip(1).filter(|event| is_informative(&event.kind)).collect();
    let left_out = causes.len().saturating_sub(NEAR_MAX + FAR_MAX);
    if left_out > 0 {
        causes.drain(NEAR_MAX..NEAR_MAX + left_out);
    }
    let steps = causes.iter().map(|cause| RelatedView {
        event: cause.seq,
        how: Relation::Cause,
        text: isolated_by(past, cause).map_or_else(|| text::brief_event(cause), text::cut_off),
    });
    ChainView {
        steps: steps.collect(),
        left_out: (left_out > 0).then_some((NEAR_MAX, left_out)),
        root: strings::root(chain.root),
        continues_at: known_from.map(|event| (event.at.0, event.seq)),
    }
}

/// Returns whether an event belongs in the list. The events of sending a message or writing to a disk only connect the
/// rules before and after them, so they are left out.
fn is_informative(kind: &EventKind) -> bool {
    match kind {
        EventKind::Fact(fact) => !matches!(fact, Fact::MatchAdvanced { .. }),
        EventKind::Send { .. }
        | EventKind::Deliver { .. }
        | EventKind::Append { .. }
        | EventKind::Sync { .. }
        | EventKind::Vote { .. }
        | EventKind::Commit { .. } => false,
        _ => true,
    }
}
