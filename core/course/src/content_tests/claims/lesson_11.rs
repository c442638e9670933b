//! A clock can be wrong

use super::*;

const LESSON: usize = 11;

const SLOW_CLOCK: Screen = (2, 2);
const OLD_LEADER_HAS_OSLO: Screen = (4, 1);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(0)],
        in_flight: &[],
        last_hint: json!([
            isolate(0), {"leaders": 2}, send("Rome"), has_city("leader", "Rome"),
            {"do": "get", "client": "you", "key": "city", "to": "node-0"}
        ]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, SLOW_CLOCK);
    let lease = node(&world, 0).lease().expect("it still leads");
    assert!(world.machines()[0].to_local(world.now()) < lease.end && lease.end < world.now());
    assert_eq!(city(&world_at(LESSON, OLD_LEADER_HAS_OSLO), 0).as_deref(), Some("Oslo"));
}

#[test]
fn the_task_is_also_solved_without_any_hurry() {
    let way = r#"{ "at_ms": 2000, "do": "partition", "groups": [["node-1", "node-2", "node-3", "node-4"]] },
                 { "at_ms": 5000, "do": "set", "client": "you", "key": "city", "value": "Rome" },
                 { "at_ms": 6900, "do": "get", "client": "you", "key": "city", "to": "node-0" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_city_may_be_typed_in_small_letters() {
    assert_solved_in_small_letters(LESSON, "Rome");
}
