//! When nobody wins the election

use super::*;

const LESSON: usize = 4;

const TIMERS_ALIKE: Screen = (1, 1);
const ALL_CANDIDATES: Screen = (3, 2);
const SPLIT_VOTE: Screen = (4, 1);
const ONE_WINNER: Screen = (4, 2);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Number(1)],
        in_flight: &[(ALL_CANDIDATES, &[RequestVote])],
        last_hint: json!([on("timeout", 2)]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, TIMERS_ALIKE);
    let ends = || (0..4).map(|id| node(&world, id).election_timer().expect("a timer").deadline);
    assert!(ends().max().unwrap() - ends().min().unwrap() < Micros::from_millis(30), "a message takes 30 ms");
    let world = world_at(LESSON, SPLIT_VOTE);
    assert!((0..4).all(|id| node(&world, id).votes_denied().count() == 3));
    let world = world_at(LESSON, ONE_WINNER);
    assert_eq!([0, 2, 3].map(|id| node(&world, id).voted_for() == Some(NodeId(1))), [true, true, false]);
}
