//! Why Raft?

use super::*;

const LESSON: usize = 0;

const COPIES_IN_FLIGHT: Screen = (3, 5);
const ANSWER: Screen = (5, 2);
const CONSENSUS: Screen = (6, 2);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(0)],
        in_flight: &[
            (COPIES_IN_FLIGHT, &[AppendEntries]),
            // Here, heartbeats and their answers overlap, so some are always in flight.
            (CONSENSUS, &[AppendEntries]),
        ],
        last_hint: json!([on("crash", 1), send("Paris")]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, COPIES_IN_FLIGHT);
    assert_eq!(
        [0, 1, 2].map(|id| indexes(&world, id)),
        [(1, 2), (1, 1), (1, 1)],
        "only the leader has the request"
    );
}

#[test]
fn the_task_is_also_solved_if_the_client_asks_the_crashed_leader_first() {
    let way = r#"{ "at_ms": 305, "do": "crash", "node": "node-0" },
                 { "at_ms": 310, "do": "set", "client": "you", "key": "city", "value": "Paris", "to": "node-0" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_city_may_be_typed_in_small_letters() {
    assert_solved_in_small_letters(LESSON, "Paris");
}

#[test]
fn rome_is_final_while_node_2_is_down() {
    let world = world_at(LESSON, ANSWER);
    assert_eq!([0, 1].map(|id| city(&world, id) == Some("Rome".to_owned())), [true; 2]);
    assert!(world.machines()[2].node().is_none());
}
