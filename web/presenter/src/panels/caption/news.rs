//! Reads the news from the remembered events.

use mini_raft_core::raft::{EntryId, Fact, Index, NodeId, Payload, RoleName, RoleReason, Term};
use mini_raft_core::sim::{Command, Event, EventKind, Machine, Target, World};

use super::statement::News;
use super::states::op_of;
use crate::model::past_events::Past;

/// Returns the events that may be news, the latest first, for as long as they are recent.
pub(super) fn recent_events<'a>(past: Past<'a>, is_recent: &dyn Fn(&Event) -> bool) -> Vec<&'a Event> {
    let milestones = past.important.milestones().rev().take_while(|event| is_recent(event));
    let mut events: Vec<&Event> = milestones.collect();
    for request in past.important.requests().filter(|event| is_recent(event)) {
        events.insert(events.partition_point(|later| later.seq > request.seq), request);
    }
    events
}

/// Returns the news in an event, if it has any.
pub(super) fn news(event: &Event, world: &World, past: Past) -> Option<News> {
    Some(match (&event.kind, event.node) {
        (EventKind::Violation(_), _) => News::Violation,
        (EventKind::Invoke { op, .. }, _) => News::Requested { op: op.clone() },
        (EventKind::Fault(command), _) => return of_command(command, event, world, past),
        (EventKind::Fact(fact), Some(node)) => return of_fact(fact, node, event.term, world),
        (EventKind::Crash { .. }, Some(node)) => {
            News::Crashed { node, was_leader: led_before(event, node, past) }
        }
        (EventKind::Restart { hard_state, last, .. }, Some(node)) => {
            // The first start of a server is no news.
            world.machine(node).filter(|machine| machine.boots() > 1)?;
            News::Restarted {
                node,
                is_empty: hard_state.current_term == Term::ZERO && *last == EntryId::ZERO,
            }
        }
        (EventKind::Wipe, Some(node)) => News::Wiped { node },
        (EventKind::Pause, Some(node)) => News::Paused { node },
        (EventKind::Resume, Some(node)) => News::Resumed { node },
        _ => return None,
    })
}

fn of_fact(fact: &Fact, node: NodeId, term: Term, world: &World) -> Option<News> {
    Some(match *fact {
        Fact::RoleChanged { term, why: RoleReason::ElectionWon { votes, .. }, .. } => {
            News::Won { node, term, votes }
        }
        Fact::RoleChanged { from: RoleName::Leader, why, .. } => match why {
            RoleReason::HigherTerm { from, term, .. } => News::Deposed { node, by: from, term },
            RoleReason::QuorumLost { .. } => News::Resigned { node },
            RoleReason::Removed { .. } => News::Retired { node },
            _ => return None,
        },
        Fact::TransferStarted { to } => News::Transfer { from: node, to },
        Fact::ConflictRemoved { ours, last, .. } => {
            News::Replaced { node, count: (last.0 + 1).saturating_sub(ours.index.0) }
        }
        Fact::SnapshotInstalled { .. } => News::SnapshotInstalled { node },
        Fact::ChangeRefused { refusal } => News::ChangeRefused { leader: node, refusal },
        Fact::Committed { from, to, .. } => {
            let mut logs = world.machines().iter().filter_map(Machine::node).map(|server| server.log());
            let log = logs.find(|log| log.get(to).is_some_and(|entry| entry.term == term))?;
            let committed = (from.0 + 1..=to.0).rev().map_while(|index| log.get(Index(index)));
            let mut configurations = committed.filter_map(|entry| match &entry.payload {
                // A new leader commits old entries again, and those are no news.
                Payload::Configuration(configuration) if entry.term == term => Some(configuration),
                _ => None,
            });
            match configurations.find(|configuration| !configuration.is_joint()) {
                Some(members) => {
                    let (voters, learners) = (members.voters().len(), members.learners().len());
                    News::MembersCommitted { leader: node, voters, learners }
                }
                None => News::Committed { leader: node, op: op_of(log.get(to)?)? },
            }
        }
        _ => return None,
    })
}

fn of_command(command: &Command, event: &Event, world: &World, past: Past) -> Option<News> {
    // One action of the user may be several commands, at the same moment.
    let is_simultaneous = |other: &Event| other.at == event.at;
    let links = |of: fn(&Command) -> Option<(NodeId, NodeId, bool)>| -> Vec<(NodeId, NodeId, bool)> {
        let earlier = past.important.milestones().rev().skip_while(|other| other.seq > event.seq);
        let link =
            |other: &Event| if let EventKind::Fault(command) = &other.kind { of(command) } else { None };
        earlier.take_while(|other| is_simultaneous(other)).map_while(link).collect()
    };
    Some(match command {
        Command::Cut { .. } => match one_link(&links(cut_link)) {
            Some((from, to, both)) => News::Cut { from, to, both },
            None => News::Partitioned,
        },
        Command::Heal { .. } => {
            News::Healed { link: one_link(&links(healed_link)).map(|(from, to, _)| (from, to)) }
        }
        Command::Partition { groups } if groups.iter().any(|group| group.len() == world.machines().len()) => {
            News::Healed { link: None }
        }
        Command::Partition { .. } => News::Partitioned,
        Command::Members { add, remove, learners } => {
            let ids = |targets: &[Target]| targets.iter().filter_map(|it| world.find(*it).ok()).collect();
            News::ChangeAsked { add: ids(add), remove: ids(remove), learners: ids(learners) }
        }
        Command::Drop(filter) if filter.id.is_some() => News::Dropped,
        _ => return None,
    })
}

fn cut_link(command: &Command) -> Option<(NodeId, NodeId, bool)> {
    match *command {
        Command::Cut { from: Target::Node(from), to: Target::Node(to), both } => Some((from, to, both)),
        _ => None,
    }
}

fn healed_link(command: &Command) -> Option<(NodeId, NodeId, bool)> {
    let Command::Heal { link: Some(link) } = command else { return None };
    cut_link(&Command::Cut { from: link.from, to: link.to, both: link.both })
}

/// Returns the ends of the link, and whether both directions are meant, if these are all the same link.
fn one_link(links: &[(NodeId, NodeId, bool)]) -> Option<(NodeId, NodeId, bool)> {
    let (from, to, _) = *links.last()?;
    let is_same = links.iter().all(|(one, other, _)| [(from, to), (to, from)].contains(&(*one, *other)));
    is_same.then(|| (from, to, links.iter().any(|(one, _, both)| *both || *one == to)))
}

/// Whether a node was a leader just before this event.
fn led_before(event: &Event, node: NodeId, past: Past) -> bool {
    let mut earlier = past.important.changes(node).filter(|change| change.seq < event.seq);
    let role = earlier.find_map(|change| match &change.kind {
        EventKind::Fact(Fact::RoleChanged { to, .. }) => Some(*to),
        EventKind::Sight { node, .. } => Some(node.role),
        EventKind::Restart { .. } => Some(RoleName::Follower),
        _ => None,
    });
    role == Some(RoleName::Leader)
}
