//! The server that comes back

use super::*;

const LESSON: usize = 10;

const BEFORE_THE_RETURN: Screen = (4, 1);
const ANSWER: Screen = (4, 2);
const NOBODY_LEADS: Screen = (4, 3);
const LEADS_AGAIN: Screen = (4, 4);
const PRE_CANDIDATE: Screen = (4, 6);
const RETURN_WITHOUT_ELECTION: Screen = (4, 7);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(1)],
        in_flight: &[],
        last_hint: json!([cuts_towards_leader(), send("Oslo")]),
    }
}

fn cuts_towards_leader() -> Value {
    (1..5).map(|from| json!({"do": "cut", "from": NodeId(from), "to": "node-0", "both": false})).collect()
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, BEFORE_THE_RETURN);
    assert!((0..4).all(|id| last(&world, id) > last(&world, 4) && term(&world, id) < term(&world, 4)));
    assert_eq!(world_at(LESSON, NOBODY_LEADS).leader(), None);

    let world = world_at(LESSON, PRE_CANDIDATE);
    assert_eq!((node(&world, 4).role(), term(&world, 4)), (RoleName::PreCandidate, 1));
    let world = world_at(LESSON, RETURN_WITHOUT_ELECTION);
    assert_eq!(
        (world.leader(), term(&world, 0), node(&world, 4).role()),
        (Some(NodeId(0)), 1, RoleName::Follower)
    );
}

#[test]
fn node_0_steps_down_although_nobody_replaces_it() {
    let world = world_at(LESSON, ANSWER);
    assert_eq!((world.leader(), term(&world, 0)), (None, term(&world, 4)));
    assert_eq!(world_at(LESSON, LEADS_AGAIN).leader(), Some(NodeId(0)));
}
