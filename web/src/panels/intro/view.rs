//! The tour for first visitors: which step is next, and what the visitor sees meanwhile.

use mini_raft_core::raft::NodeId;
use mini_raft_core::sim::{Status, World};

use super::strings::{self, TourView};
use crate::model::election::can_elect;
use crate::session::Tour;

/// Returns the next thing to try in this world, for a visitor who has come so far.
pub(super) fn tour_view(tour: Tour, world: &World) -> TourView {
    let is_down =
        |node| world.machine(NodeId(node)).is_some_and(|machine| machine.status() == Status::Crashed);
    let is_led = world.leader().is_some();
    match tour {
        Tour::Ask => strings::ASK,
        Tour::GoBack => strings::GO_BACK,
        Tour::Done => strings::DONE,
        Tour::Over => strings::NOTHING,
        Tour::Crash => strings::CRASH,
        // The visitor has gone back in time, before the crash.
        Tour::Restart { node, .. } if !is_down(node) => strings::CRASH,
        Tour::Disturb { node } if is_down(node) => strings::DISTURB,
        // This comes before the checks for a leader, because a leader without a majority leads until it notices.
        Tour::Restart { .. } | Tour::Disturb { .. } if !can_elect(world) => strings::NO_MAJORITY,
        Tour::Restart { led: true, .. } if is_led => strings::LEADER_REPLACED,
        Tour::Restart { led: true, .. } => strings::LEADER_FELL,
        Tour::Restart { led: false, .. } if is_led => strings::FOLLOWER_FELL,
        Tour::Restart { led: false, .. } => strings::FELL_MEANWHILE,
        Tour::Disturb { .. } if is_led => strings::CATCHES_UP,
        Tour::Disturb { .. } => strings::WAITS_FOR_LEADER,
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_core::kv::Op;

    use super::*;
    use crate::model::test_run::{TestRun, other_than};
    use crate::msg::ClusterMsg;

    fn crash(sample: &mut TestRun, tour: Tour, node: u32) -> Tour {
        let tour = tour.after(&ClusterMsg::Crash(node), sample.world());
        sample.crash(NodeId(node));
        tour
    }

    fn restart(sample: &mut TestRun, tour: Tour, node: u32) -> Tour {
        let tour = tour.after(&ClusterMsg::Restart(node), sample.world());
        sample.restart(NodeId(node));
        tour
    }

    #[test]
    fn each_hint_goes_once_it_is_done() {
        let (mut sample, leader) = TestRun::with_leader();
        let tour_step = |tour, sample: &TestRun| tour_view(tour, sample.world());
        let tour = Tour::default().after(&ClusterMsg::HealAll, sample.world());
        assert_eq!(tour_step(tour, &sample), strings::CRASH);
        let tour = crash(&mut sample, tour, leader.0);
        assert_eq!(tour_step(tour, &sample), strings::LEADER_FELL);
        sample.run_until(|world| world.leader().is_some());
        assert_eq!(tour_step(tour, &sample), strings::LEADER_REPLACED);
        let tour = restart(&mut sample, tour, leader.0);
        assert_eq!(tour_step(tour, &sample), strings::CATCHES_UP);
        let tour = tour.after(&ClusterMsg::Cut { from: 0, to: 1 }, sample.world());
        assert_eq!(tour_step(tour, &sample), strings::ASK);
        let request = ClusterMsg::Request { op: Op::Get { key: "x".into() }, to: None, once: false };
        let tour = tour.after_going_back().after(&request, sample.world());
        assert_eq!(tour_step(tour, &sample), strings::GO_BACK);
        let tour = tour.after_going_back();
        assert_eq!(tour_step(tour, &sample), strings::DONE);
        assert_eq!(tour_step(tour.after(&ClusterMsg::HealAll, sample.world()), &sample), strings::NOTHING);
    }

    /// A cluster works without one follower, but not without a majority.
    #[test]
    fn what_is_said_of_a_crash_depends_on_who_fell_and_who_is_left() {
        let (mut sample, leader) = TestRun::with_leader();
        let mut tour = crash(&mut sample, Tour::default(), other_than(leader, 1).0);
        assert_eq!(tour_view(tour, sample.world()), strings::FOLLOWER_FELL);
        for fallen in [other_than(leader, 2).0, other_than(leader, 3).0] {
            tour = crash(&mut sample, tour, fallen);
        }
        assert_eq!(sample.world().leader(), Some(leader), "it does not know yet that it leads nobody");
        assert_eq!(tour_view(tour, sample.world()), strings::NO_MAJORITY);
        tour = restart(&mut sample, tour, other_than(leader, 3).0);
        tour = crash(&mut sample, tour, leader.0);
        assert_eq!(tour_view(tour, sample.world()), strings::NO_MAJORITY);
        tour = restart(&mut sample, tour, leader.0);
        assert_eq!(tour_view(tour, sample.world()), strings::WAITS_FOR_LEADER);
        sample.run_until(|world| world.leader().is_some());
        assert_eq!(tour_view(tour, sample.world()), strings::CATCHES_UP);
    }

    #[test]
    fn a_crash_that_was_undone_is_not_spoken_of() {
        let (sample, leader) = TestRun::with_leader();
        let tour = Tour::default().after(&ClusterMsg::Crash(leader.0), sample.world());
        assert_eq!(tour_view(tour, sample.world()), strings::CRASH);
    }
}
