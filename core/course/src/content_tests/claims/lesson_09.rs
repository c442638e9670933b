//! A server loses its disk

use super::*;

const LESSON: usize = 9;

const LOG_SENT_AGAIN: Screen = (2, 1);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(1)],
        in_flight: &[],
        last_hint: json!([
            members("remove", 4),
            100,
            members("add", 4),
            300,
            on("crash", 2),
            on("crash", 3),
            send("Bergen")
        ]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, LOG_SENT_AGAIN);
    assert_eq!(world.machine(NodeId(4)).map(Machine::wipes), Some(1));
    assert_eq!(last(&world, 4), last(&world, 0), "node-4 has the whole log again");
}

#[test]
fn the_task_is_also_solved_if_the_request_is_sent_before_the_two_servers_crash() {
    let way = r#"{ "at_ms": 700, "do": "members", "remove": ["node-4"] },
                 { "at_ms": 1000, "do": "members", "add": ["node-4"] },
                 { "at_ms": 1500, "do": "set", "client": "you", "key": "city", "value": "Bergen" },
                 { "at_ms": 1500, "do": "crash", "node": "node-2" },
                 { "at_ms": 1500, "do": "crash", "node": "node-3" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_city_may_be_typed_in_small_letters() {
    assert_solved_in_small_letters(LESSON, "Bergen");
}
