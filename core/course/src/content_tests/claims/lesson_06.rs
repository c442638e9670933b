//! Who may win?

use super::*;

const LESSON: usize = 6;

const LONGER_LOG_REFUSES: Screen = (1, 3);
const SEVEN_LOGS: Screen = (1, 4);
const HIGH_TERM_OLD_LOG: Screen = (3, 2);

pub(super) fn claims() -> Claims {
    Claims {
        answer: AnswerPart::nodes([1, 3, 4].map(NodeId).to_vec()),
        in_flight: &[(LONGER_LOG_REFUSES, &[RequestVoteReply])],
        last_hint: json!([on("timeout", 1)]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, SEVEN_LOGS);
    assert_eq!(world.leader(), None);
    assert_eq!((0..7).filter(|id| last(&world, *id).index > last(&world, 1).index).count(), 4);
    let world = world_at(LESSON, HIGH_TERM_OLD_LOG);
    assert_eq!((term(&world, 6), last(&world, 6).term.0), (7, 3));
    assert!((1..6).all(|id| term(&world, id) < 8 && last(&world, id).term > last(&world, 6).term));
}

#[test]
fn the_task_is_lost_once_another_server_has_won() {
    assert_loses(LESSON, r#"{ "at_ms": 310, "do": "timeout", "node": "node-0" }"#);
}

#[test]
fn the_timer_of_node_1_runs_out_last() {
    let (_, run) = first_task(LESSON);
    let deadline = |id| node(run.world(), id).election_timer().expect("it follows").deadline;
    assert_eq!((0..7).max_by_key(|id| deadline(*id)), Some(1));
}
