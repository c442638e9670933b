//! Entries that can be lost

use super::*;
use crate::lesson::Mark;

const LESSON: usize = 5;

const NEXT_INDEX_GUESSED: Screen = (2, 3);
const QUESTION: Screen = (3, 1);
const FIRST_TRY_REFUSED: Screen = (4, 2);
const SECOND_TRY: Screen = (4, 3);
const LOG_REPAIRED: Screen = (4, 4);
const ANSWER: Screen = (4, 5);

pub(super) fn claims() -> Claims {
    Claims {
        answer: AnswerPart::marks(vec![Mark::Entry(EntryId::new(1, 3))]),
        in_flight: &[(FIRST_TRY_REFUSED, &[AppendEntries]), (SECOND_TRY, &[AppendEntries])],
        last_hint: json!([isolate(1), link("heal", 0, 1), {"leaders": 2}, {"do": "heal"}]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, NEXT_INDEX_GUESSED);
    assert_eq!([0, 2].map(|id| last(&world, id)), [EntryId::new(1, 3), EntryId::new(3, 4)]);
    let world = world_at(LESSON, LOG_REPAIRED);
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

#[test]
fn the_committed_entry_stays_and_the_repaired_logs_match() {
    assert_eq!(indexes(&world_at(LESSON, QUESTION), 0), (2, 3), "Oslo is committed, and Rome is not");
    let world = world_at(LESSON, ANSWER);
    let log = |id| node(&world, id).log().iter_from(Index(1)).map(|entry| entry.id()).collect::<Vec<_>>();
    assert_eq!(log(0), [(1, 1), (1, 2), (2, 3), (3, 4)].map(|(term, index)| EntryId::new(term, index)));
    assert_eq!(log(0), log(2));
}

#[test]
fn the_second_message_names_entry_2_up_to_which_the_logs_are_equal() {
    let world = world_at(LESSON, SECOND_TRY);
    let (_, progress) = node(&world, 2).progress().find(|(id, _)| *id == NodeId(0)).expect("node-2 leads");
    assert_eq!(progress.next_index, Index(3));
    let is_equal = |index| node(&world, 0).log().get(Index(index)) == node(&world, 2).log().get(Index(index));
    assert_eq!([1, 2, 3].map(is_equal), [true, true, false]);
}
