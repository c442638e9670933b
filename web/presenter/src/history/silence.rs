//! Finds the faults because of which a leader heard from no majority, and stepped down.
//!
//! No event causes that: the leader notices that something has *not* happened. So the faults are found by their times.

use mini_raft_core::raft::{Fact, NodeId, RoleReason};
use mini_raft_core::sim::{Command, Endpoint, Event, EventKind, Target};
use mini_raft_core::time::Micros;

use super::causes::{cause_of_loss, cuts};
use super::past_events::Past;

/// The time in which a leader heard from no majority.
#[derive(Clone, Copy)]
struct Silence {
    leader: NodeId,
    since: Micros,
    /// The number of the event in which the leader stepped down.
    until: u64,
}

/// Whether a leader steps down in this event, because it has heard from no majority.
pub(super) fn is_quorum_lost(kind: &EventKind) -> bool {
    matches!(kind, EventKind::Fact(Fact::RoleChanged { why: RoleReason::QuorumLost { .. }, .. }))
}

/// Returns the faults that kept the missing voters from answering, the latest first. That one cost the leader its
/// majority. The list is empty for any other event, and if no such fault is remembered.
pub(crate) fn faults_behind<'a>(past: Past<'a>, event: &Event) -> Vec<&'a Event> {
    let (EventKind::Fact(Fact::RoleChanged { why, .. }), Some(leader)) = (&event.kind, event.node) else {
        return Vec::new();
    };
    let RoleReason::QuorumLost { missing, silent_for, .. } = why else { return Vec::new() };
    let silence =
        Silence { leader, since: Micros(event.at.0.saturating_sub(silent_for.0)), until: event.seq };
    let mut faults: Vec<&Event> = Vec::new();
    for voter in missing.as_slice() {
        let Some(fault) = fault_of(past, silence, *voter) else { continue };
        if !faults.iter().any(|other| other.seq == fault.seq) {
            let position = faults.partition_point(|other| other.seq > fault.seq);
            faults.insert(position, fault);
        }
    }
    faults
}

/// Returns the fault that silenced a voter. Of several, that is the first.
fn fault_of<'a>(past: Past<'a>, silence: Silence, voter: NodeId) -> Option<&'a Event> {
    let faults = [
        stop(past, silence, voter),
        cut(past, silence, silence.leader, voter),
        cut(past, silence, voter, silence.leader),
    ];
    faults.into_iter().flatten().min_by_key(|fault| fault.seq).or_else(|| loss(past, silence, voter))
}

/// Returns the crash or the pause that kept a voter from running during the silence.
fn stop<'a>(past: Past<'a>, silence: Silence, voter: NodeId) -> Option<&'a Event> {
    let changes = past.important.state_changes().iter().rev();
    for event in changes.filter(|event| event.seq < silence.until && event.node == Some(voter)) {
        match event.kind {
            EventKind::Crash { .. } | EventKind::Pause => return Some(event),
            EventKind::Wipe => {}
            // Any other change shows that the voter was running.
            _ if event.at < silence.since => return None,
            _ => {}
        }
    }
    None
}

/// Returns the command that kept this direction of a link cut during the silence.
fn cut<'a>(past: Past<'a>, silence: Silence, from: NodeId, to: NodeId) -> Option<&'a Event> {
    for event in past.important.milestones().rev().filter(|event| event.seq < silence.until) {
        let EventKind::Fault(done) = &event.kind else { continue };
        if cuts(done, from, to) {
            return Some(event);
        }
        if event.at < silence.since && heals(done, from, to) {
            return None;
        }
    }
    None
}

/// Whether a command heals this direction of a link.
fn heals(done: &Command, from: NodeId, to: NodeId) -> bool {
    let ends = (Target::Node(from), Target::Node(to));
    match done {
        Command::Heal { link: None } => true,
        Command::Heal { link: Some(link) } => {
            (link.from, link.to) == ends || (link.both && (link.to, link.from) == ends)
        }
        Command::Partition { .. } => !cuts(done, from, to),
        _ => false,
    }
}

/// Returns the fault because of which a message between the leader and a voter was lost during the silence.
fn loss<'a>(past: Past<'a>, silence: Silence, voter: NodeId) -> Option<&'a Event> {
    let ends = (Endpoint::Node(silence.leader), Endpoint::Node(voter));
    let before = past.events.iter().rev().skip_while(|event| event.seq >= silence.until);
    let lost = before.take_while(|event| event.at >= silence.since).find(|event| match event.kind {
        EventKind::Drop { ref from, ref to, .. } => {
            (from, to) == (&ends.0, &ends.1) || (to, from) == (&ends.0, &ends.1)
        }
        _ => false,
    })?;
    cause_of_loss(past, lost)
}
