//! Who becomes the leader?

use super::*;

const LESSON: usize = 1;

pub(super) fn claims() -> Claims {
    Claims {
        answer: RightAnswer::Nodes(vec![NodeId(1)]),
        in_flight: &[((3, 2), &[RequestVote]), ((4, 6), &[RequestVote]), ((4, 7), &[AppendEntries])],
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

#[test]
fn of_two_candidates_in_one_term_only_one_gets_a_majority() {
    let world = world_at(LESSON, (4, 6));
    assert_eq!([0, 3].map(|id| (node(&world, id).role(), term(&world, id))), [(RoleName::Candidate, 1); 2]);
    let world = world_at(LESSON, (4, 7));
    assert_eq!(
        [0, 1, 2, 3, 4].map(|id| node(&world, id).voted_for()),
        [0, 0, 3, 3, 3].map(|id| Some(NodeId(id)))
    );
    assert_eq!((world.leader(), term(&world, 3)), (Some(NodeId(3)), 1));
}
