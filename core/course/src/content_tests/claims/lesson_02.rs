//! When is a change safe?

use super::*;

const LESSON: usize = 2;

const QUESTION: Screen = (2, 1);
const COPIES_IN_FLIGHT: Screen = (3, 1);
const ANSWER: Screen = (3, 2);
const LEADER_APPLIES: Screen = (4, 1);
const FOLLOWERS_APPLY: Screen = (4, 2);
const THREE_HAVE_OSLO: Screen = (4, 3);
const MAJORITIES_OVERLAP: Screen = (4, 4);
const NEXT_LEADER: Screen = (4, 5);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Number(2)],
        in_flight: &[
            (QUESTION, &[AppendEntries]),
            (COPIES_IN_FLIGHT, &[AppendEntries]),
            (ANSWER, &[AppendEntries, AppendEntriesReply, ClientReply]),
            (LEADER_APPLIES, &[AppendEntries, AppendEntriesReply, ClientReply]),
            // Here, heartbeats and their answers overlap, so some are always in flight.
            (FOLLOWERS_APPLY, &[AppendEntries, AppendEntriesReply]),
        ],
        last_hint: json!([on("crash", 3), on("crash", 4), send("Rome")]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, LEADER_APPLIES);
    assert_eq!(indexes(&world, 0), (2, 2));
    assert!((1..5).all(|id| indexes(&world, id).0 == 1), "the followers do not know yet");
    assert_eq!([1, 2, 3, 4].map(|id| indexes(&world, id).1), [2, 2, 1, 1], "two copies are late");

    let world = world_at(LESSON, THREE_HAVE_OSLO);
    assert_eq!([0, 1, 2].map(|id| city(&world, id).is_some()), [true; 3]);
    let world = world_at(LESSON, MAJORITIES_OVERLAP);
    assert_eq!(
        [2, 3, 4].map(|id| last(&world, id).index >= Index(2)),
        [true, false, false],
        "only node-2 is in both majorities"
    );
    assert_eq!(world_at(LESSON, NEXT_LEADER).leader(), Some(NodeId(2)));
}

#[test]
fn the_task_is_also_solved_by_a_smaller_cluster() {
    let way = r#"{ "at_ms": 300, "do": "members", "remove": ["node-3", "node-4"] },
                 { "at_ms": 400, "do": "crash", "node": "node-2" },
                 { "at_ms": 400, "do": "crash", "node": "node-3" },
                 { "at_ms": 400, "do": "crash", "node": "node-4" },
                 { "at_ms": 420, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_task_is_also_solved_if_the_servers_crash_while_the_request_is_under_way() {
    let way = r#"{ "at_ms": 300, "do": "set", "client": "you", "key": "city", "value": "Rome" },
                 { "at_ms": 300, "do": "crash", "node": "node-3" },
                 { "at_ms": 300, "do": "crash", "node": "node-4" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_city_may_be_typed_in_small_letters() {
    assert_solved_in_small_letters(LESSON, "Rome");
}
