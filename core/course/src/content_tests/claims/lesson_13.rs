//! Changing the members

use super::*;

const LESSON: usize = 13;

pub(super) fn claims() -> Claims {
    Claims {
        answer: RightAnswer::Choice(1),
        in_flight: &[((2, 1), &[AppendEntries]), ((3, 1), &[AppendEntries]), ((3, 2), &[AppendEntriesReply])],
        last_hint: json!([members("remove", 0), 60, on("crash", 0), on("crash", 1), send("Rome")]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    assert_eq!(world_at(LESSON, (1, 1)).leader(), Some(NodeId(3)));
    assert_ne!(world_at(LESSON, (4, 2)).leader(), Some(NodeId(3)));
}

/// The task is about the four servers with which it begins.
#[test]
fn a_server_that_was_added_does_not_count_as_switched_off() {
    let json = r#"{ "at_ms": 1500, "do": "members", "add": ["node-4"] },
                  { "at_ms": 2500, "do": "crash", "node": "node-2" },
                  { "at_ms": 2500, "do": "crash", "node": "node-4" },
                  { "at_ms": 2510, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    assert!(matches!(standing_after(LESSON, json), Standing::Open(_)));
}

#[test]
fn the_task_is_also_solved_by_a_larger_cluster() {
    let way = r#"{ "at_ms": 1500, "do": "members", "add": ["node-4"] },
                 { "at_ms": 2500, "do": "crash", "node": "node-2" },
                 { "at_ms": 2500, "do": "crash", "node": "node-1" },
                 { "at_ms": 2510, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_city_may_be_typed_in_small_letters() {
    assert_solved_in_small_letters(LESSON, "Rome");
}
