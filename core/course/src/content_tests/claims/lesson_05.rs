//! Entries that can be lost

use super::*;

const LESSON: usize = 5;

pub(super) fn claims() -> Claims {
    Claims {
        answer: RightAnswer::Entries(NodeId(0), vec![EntryId::new(1, 3)]),
        in_flight: &[((4, 2), &[AppendEntries])],
        last_hint: json!([isolate(1), link("heal", 0, 1), {"leaders": 2}, {"do": "heal"}]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, (2, 3));
    assert_eq!([0, 2].map(|id| last(&world, id)), [EntryId::new(1, 3), EntryId::new(3, 4)]);
    let world = world_at(LESSON, (4, 3));
    assert_eq!(last(&world, 0), last(&world, 2));
}

#[test]
fn the_first_card_is_not_done_by_half_of_what_it_asks() {
    assert_first_card_needs_isolation_and_write(LESSON);
}

#[test]
fn the_task_is_lost_once_the_entry_is_in_three_logs() {
    assert_loses(LESSON, r#"{ "at_ms": 541, "do": "heal" }"#);
}

#[test]
fn the_task_is_also_solved_if_another_server_gets_the_entry() {
    let way = r#"{ "at_ms": 541, "do": "partition", "groups": [["node-0", "node-2"], ["node-1", "node-3", "node-4"]] },
                 { "at_ms": 1300, "do": "heal" }"#;
    assert_solves(LESSON, way);
}
