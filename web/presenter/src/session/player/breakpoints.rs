//! The break-points, and which events meet them.

use mini_raft_protocol::{Fact, RoleName};
use mini_raft_sim::check::Checks;
use mini_raft_sim::cluster::{Endpoint, Event, EventKind};

use crate::msg::{BreakCondition, Breakpoint};

/// The conditions at which playback pauses.
#[derive(Clone)]
pub struct Breakpoints {
    /// The user's break-points.
    pub list: Vec<Breakpoint>,
    /// Whether violations pause nothing. A lesson judges its run itself, and in some, a student has to break a property.
    pub(in crate::session) ignores_violations: bool,
}

impl Default for Breakpoints {
    /// Returns one break-point: a safety check fails.
    fn default() -> Breakpoints {
        let list = vec![Breakpoint { when: BreakCondition::Broken, node: None, on: true }];
        Breakpoints { list, ignores_violations: false }
    }
}

impl Breakpoints {
    /// Returns the first break-point that this event meets, with a copy of the event.
    pub(in crate::session) fn hit(&self, event: &Event, checks: &Checks) -> Option<(Breakpoint, Event)> {
        let point = self.list.iter().find(|point| stops(point, event))?;
        let is_ignored = self.ignores_violations && point.when == BreakCondition::Broken;
        (!is_ignored && !is_repeated(event, checks)).then(|| (*point, event.clone()))
    }
}

/// Returns whether an event meets a break-point.
pub(in crate::session) fn stops(point: &Breakpoint, event: &Event) -> bool {
    let (node, is_right_kind) = match (&event.kind, point.when) {
        (EventKind::Violation(_), BreakCondition::Broken) => return point.on,
        (EventKind::Fact(Fact::RoleChanged { to: RoleName::Leader, .. }), BreakCondition::Leads)
        | (EventKind::Fact(Fact::RoleChanged { from: RoleName::Leader, .. }), BreakCondition::StepsDown)
        | (EventKind::Fact(Fact::ElectionTimedOut { .. }), BreakCondition::TimesOut)
        | (EventKind::Fact(Fact::Committed { .. }), BreakCondition::Commits) => (event.node, true),
        (EventKind::Deliver { to: Endpoint::Node(to), payload, .. }, BreakCondition::Receives(kind)) => {
            (Some(*to), payload.kind().as_str() == kind)
        }
        _ => return false,
    };
    point.on && is_right_kind && point.node.is_none_or(|wanted| node.is_some_and(|node| node.0 == wanted))
}

/// Returns whether this is a violation of a property that was violated before. Only the first violation pauses the run.
fn is_repeated(event: &Event, checks: &Checks) -> bool {
    let EventKind::Violation(violation) = &event.kind else { return false };
    let mut broken = checks.violations().iter().map(|(_, broken)| broken);
    broken.find(|broken| broken.property == violation.property).is_some_and(|first| first != violation)
}

#[cfg(test)]
mod tests {
    use mini_raft_protocol::NodeId;

    use super::*;
    use crate::test_support::test_run::TestRun;

    fn stopping(sample: &TestRun, when: BreakCondition, node: Option<u32>) -> Vec<&Event> {
        let point = Breakpoint { when, node, on: true };
        sample.events.iter().filter(|event| stops(&point, event)).collect()
    }

    #[test]
    fn an_election_breakpoint_stops_when_the_leader_takes_office() {
        let (sample, leader) = TestRun::with_leader();
        let found = stopping(&sample, BreakCondition::Leads, None);
        assert_eq!(found.iter().map(|event| event.node).collect::<Vec<_>>(), [Some(leader)]);
        let other = (leader.0 + 1) % 5;
        assert!(stopping(&sample, BreakCondition::Leads, Some(other)).is_empty());
        assert!(stopping(&sample, BreakCondition::StepsDown, None).is_empty());
    }

    #[test]
    fn a_message_breakpoint_stops_only_at_the_receiver() {
        let (mut sample, leader) = TestRun::with_leader();
        sample.run_for(200);
        let receiver = NodeId((leader.0 + 1) % 5);
        let found = stopping(&sample, BreakCondition::Receives("append-entries"), Some(receiver.0));
        assert!(!found.is_empty());
        assert!(found.iter().all(
            |event| matches!(&event.kind, EventKind::Deliver { to, .. } if *to == Endpoint::Node(receiver))
        ));
        assert!(stopping(&sample, BreakCondition::Receives("append-entries"), Some(leader.0)).is_empty());
    }

    #[test]
    fn a_disabled_breakpoint_stops_nothing() {
        let (mut sample, _) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.run_for(200);
        assert!(!stopping(&sample, BreakCondition::Commits, None).is_empty());
        let off = Breakpoint { when: BreakCondition::Commits, node: None, on: false };
        assert!(!sample.events.iter().any(|event| stops(&off, event)));
    }
}
