//! The part that each server has in a broken promise. It stays as long as the verdict does.

use mini_raft_core::check::Property;
use mini_raft_core::raft::{EntryId, NodeId, RoleName, Term};
use mini_raft_core::sim::EventKind;
use mini_raft_core::sim::event::Violation;
use mini_raft_course::what_if::logs::log_of;

use super::logs::LogNews;
use super::{Analysis, servers};

/// The properties that a server can break, and how many of the servers that a violation names did so. The first that is
/// broken is told: the later ones are often its consequences.
const OFFENDERS: [(Property, usize); 10] = [
    (Property::ElectionSafety, 2),
    (Property::VoteOnce, 1),
    (Property::StateMachineSafety, 2),
    (Property::LeaderCompleteness, 1),
    (Property::ExactlyOnce, 2),
    (Property::LeaderAppendOnly, 1),
    (Property::LogMatching, 1),
    (Property::CommitMonotonic, 1),
    (Property::TermMonotonic, 1),
    (Property::Durability, 1),
];

/// One side of a broken promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Offence {
    /// It leads this term, and so does its rival.
    SharesTerm { term: Term, rival: NodeId },
    /// It leads without this committed entry.
    Lacks(EntryId),
    /// It was the first to apply the entry that the leader lacks.
    Committed(EntryId),
    /// It has broken this property, and the present state no longer shows how.
    Broke(Property),
}

impl<'a> Analysis<'a> {
    /// Whether any promise has been broken.
    pub fn is_broken(self) -> bool {
        !self.checks.violations().is_empty()
    }

    /// Returns the part of a server in a broken promise, if it has one.
    pub fn offence(self, id: NodeId) -> Option<Offence> {
        if !self.is_broken() {
            return None;
        }
        let leaders = || servers(self.world).filter(|it| it.role() == RoleName::Leader);
        if let Some(term) = leaders().find(|leader| leader.id() == id).map(|own| own.current_term())
            && let Some(rival) = leaders().find(|it| it.id() != id && it.current_term() == term)
        {
            return Some(Offence::SharesTerm { term, rival: rival.id() });
        }
        let of_leader = |(_, it): &&(u64, Violation)| it.nodes.first().copied() == self.world.leader();
        let incomplete = self.violations(Property::LeaderCompleteness).find(of_leader);
        if let Some((leader, LogNews::Lacks { entry, by })) =
            incomplete.and_then(|(_, it)| self.contradiction(it))
        {
            return (id == leader)
                .then_some(Offence::Lacks(entry))
                .or((by == Some(id)).then_some(Offence::Committed(entry)));
        }
        let first = |property| self.violations(property).next().map(|(_, violation)| &violation.nodes);
        match OFFENDERS.into_iter().find_map(|(property, count)| Some((property, first(property)?, count))) {
            Some((property, nodes, count)) => {
                nodes.iter().take(count).any(|node| *node == id).then_some(Offence::Broke(property))
            }
            // While a client has the wrong answer, that says it better.
            None if self.world.clients().any(|it| self.request(it).is_some_and(|it| it.flaw.is_some())) => {
                None
            }
            None => first(Property::Linearizability)?
                .contains(&id)
                .then_some(Offence::Broke(Property::Linearizability)),
        }
    }

    /// Returns the log that still shows a violation, and how. Later violations mostly follow from the first.
    pub(super) fn broken_log(self) -> Option<(NodeId, LogNews)> {
        self.checks.violations().iter().find_map(|(_, violation)| self.contradiction(violation))
    }

    /// Returns the violations of a property, each with the number of the event that showed it.
    pub(super) fn violations(self, property: Property) -> impl Iterator<Item = &'a (u64, Violation)> {
        self.checks.violations().iter().filter(move |(_, violation)| violation.property == property.name())
    }

    fn contradiction(self, violation: &Violation) -> Option<(NodeId, LogNews)> {
        let (world, index) = (self.world, *violation.indexes.first()?);
        let is = |property: Property| violation.property == property.name();
        let mut logs = violation.nodes.iter().filter_map(|node| Some((*node, log_of(world.machine(*node)?))));
        if is(Property::LogMatching) {
            return logs.find_map(|(node, log)| Some((node, LogNews::Mismatched(log.get(index)?.id()))));
        }
        if !is(Property::LeaderCompleteness) && !is(Property::StateMachineSafety) {
            return None;
        }
        let applied = self.past.entry_events().find_map(|event| match &event.kind {
            EventKind::Apply { entry, .. } if entry.index == index => Some((entry.term, event.node)),
            _ => None,
        });
        let (term, by) = applied.or_else(|| Some((world.committed_term_at(index)?, None)))?;
        let entry = EntryId { term, index };
        let (node, _) = logs.find(|(_, log)| log.snapshot_id().index < index && !log.holds(entry))?;
        Some((node, LogNews::Lacks { entry, by }))
    }
}
