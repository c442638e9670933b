//! Decides which events meet a break-point.

use mini_raft_core::raft::{Fact, RoleName};
use mini_raft_core::sim::{Endpoint, Event, EventKind};

use crate::msg::{BreakCondition, Breakpoint};

/// Returns whether an event meets a break-point.
pub(super) fn stops(point: &Breakpoint, event: &Event) -> bool {
    let (node, is_it) = match (&event.kind, point.when) {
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
    point.on && is_it && point.node.is_none_or(|wanted| node.is_some_and(|node| node.0 == wanted))
}

#[cfg(test)]
mod tests {
    use mini_raft_core::raft::NodeId;

    use super::*;
    use crate::model::test_run::TestRun;

    fn stopping(sample: &TestRun, when: BreakCondition, node: Option<u32>) -> Vec<&Event> {
        let point = Breakpoint { when, node, on: true };
        sample.events.iter().filter(|event| stops(&point, event)).collect()
    }

    #[test]
    fn an_election_stops_it_where_the_leader_takes_office() {
        let (sample, leader) = TestRun::with_leader();
        let found = stopping(&sample, BreakCondition::Leads, None);
        assert_eq!(found.iter().map(|event| event.node).collect::<Vec<_>>(), [Some(leader)]);
        let other = (leader.0 + 1) % 5;
        assert!(stopping(&sample, BreakCondition::Leads, Some(other)).is_empty());
        assert!(stopping(&sample, BreakCondition::StepsDown, None).is_empty());
    }

    #[test]
    fn a_message_stops_it_at_its_receiver_alone() {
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
    fn one_that_is_switched_off_stops_nothing() {
        let (mut sample, _) = TestRun::with_leader();
        sample.set("city", "Oslo");
        sample.run_for(200);
        assert!(!stopping(&sample, BreakCondition::Commits, None).is_empty());
        let off = Breakpoint { when: BreakCondition::Commits, node: None, on: false };
        assert!(!sample.events.iter().any(|event| stops(&off, event)));
    }
}
