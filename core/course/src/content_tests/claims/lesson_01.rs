//! Who becomes the leader?

use super::*;

const LESSON: usize = 1;

const TIMER_ALMOST_OUT: Screen = (3, 1);
const FIRST_CANDIDATE: Screen = (3, 2);
const HEARTBEATS_ARRIVE: Screen = (4, 2);
const SECOND_TERM: Screen = (4, 4);
const TWO_CANDIDATES: Screen = (4, 6);
const ONE_WINNER: Screen = (4, 7);

pub(super) fn claims() -> Claims {
    Claims {
        answer: AnswerPart::nodes(vec![NodeId(1)]),
        in_flight: &[
            (FIRST_CANDIDATE, &[RequestVote]),
            (TWO_CANDIDATES, &[RequestVote]),
            (ONE_WINNER, &[AppendEntries]),
        ],
        last_hint: json!([on("timeout", 3)]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, TIMER_ALMOST_OUT);
    let left = |id| node(&world, id).election_timer().expect("a timer").deadline - world.now();
    assert!(
        [0, 2, 3, 4].into_iter().all(|id| left(id).0 > 2 * left(1).0),
        "one ring is clearly the emptiest"
    );
    let world = world_at(LESSON, FIRST_CANDIDATE);
    assert!((0..5).all(|id| (node(&world, id).role() == RoleName::Candidate) == (id == 1)));
    assert_eq!(world_at(LESSON, HEARTBEATS_ARRIVE).leader(), Some(NodeId(1)));
    let world = world_at(LESSON, SECOND_TERM);
    assert_eq!((world.leader(), term(&world, 3)), (Some(NodeId(3)), 2));
}

#[test]
fn of_two_candidates_in_one_term_only_one_gets_a_majority() {
    let world = world_at(LESSON, TWO_CANDIDATES);
    assert_eq!([0, 3].map(|id| (node(&world, id).role(), term(&world, id))), [(RoleName::Candidate, 1); 2]);
    let world = world_at(LESSON, ONE_WINNER);
    assert_eq!(
        [0, 1, 2, 3, 4].map(|id| node(&world, id).voted_for()),
        [0, 0, 3, 3, 3].map(|id| Some(NodeId(id)))
    );
    assert_eq!((world.leader(), term(&world, 3)), (Some(NodeId(3)), 1));
}
