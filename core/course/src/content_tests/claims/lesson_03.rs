//! Two crowns

use super::*;

const LESSON: usize = 3;

const TWO_LEADERS: Screen = (4, 1);
const STEPPED_DOWN: Screen = (4, 2);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(1)],
        in_flight: &[],
        last_hint: json!([isolate(0), {"leaders": 2}, {"do": "heal"}]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, TWO_LEADERS);
    assert_eq!((term(&world, 0), world.leading().map(|leader| leader.current_term().0)), (1, Some(2)));
}

#[test]
fn the_entry_with_rome_is_gone_but_the_client_asks_again() {
    let mut world = world_at(LESSON, STEPPED_DOWN);
    assert!(!node(&world, 0).log().holds(EntryId::new(1, 3)));
    while world.now() < Micros::from_millis(1_500) {
        world.step(&mut Vec::new());
    }
    let city = world.machine(NodeId(0)).and_then(|machine| machine.kv()?.get("city"));
    assert_eq!(city.as_deref(), Some("Rome"));
}

#[test]
fn the_first_card_is_not_done_by_half_of_what_it_asks() {
    assert_first_card_needs_isolation_and_write(LESSON);
}

/// A copy of a message would reach the old leader although its links are still cut.
#[test]
fn the_task_forbids_to_duplicate_a_message() {
    let duplicate = &steps(r#"{ "at_ms": 900, "do": "duplicate", "to": "node-0" }"#)[0];
    assert!(lesson(LESSON).tasks[0].forbids(&duplicate.command).is_some());
}
