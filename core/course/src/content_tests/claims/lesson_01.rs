//! Who becomes the leader?

use super::*;

const LESSON: usize = 1;

pub(super) fn claims() -> Claims {
    Claims {
        answer: RightAnswer::Nodes(vec![NodeId(1)]),
        in_flight: &[((3, 2), &[RequestVote])],
        last_hint: json!([on("timeout", 3)]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, (3, 1));
    let left = |id| node(&world, id).election_timer().expect("a timer").deadline - world.now();
    assert!(
        [0, 2, 3, 4].into_iter().all(|id| left(id).0 > 2 * left(1).0),
        "one ring is clearly the emptiest"
    );
    let world = world_at(LESSON, (3, 2));
    assert!((0..5).all(|id| (node(&world, id).role() == RoleName::Candidate) == (id == 1)));
    assert_eq!(world_at(LESSON, (4, 2)).leader(), Some(NodeId(1)));
    let world = world_at(LESSON, (4, 4));
    assert_eq!((world.leader(), term(&world, 3)), (Some(NodeId(3)), 2));
}
