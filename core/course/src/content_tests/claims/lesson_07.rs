//! Is a majority always enough?

use std::assert_matches;

use super::*;

const LESSON: usize = 7;

const OSLO_ON_A_MAJORITY: Screen = (1, 2);
const LINKS_HEALED: Screen = (4, 2);
const LEADER_WITHOUT_OSLO: Screen = (4, 3);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(0)],
        in_flight: &[(LEADER_WITHOUT_OSLO, &[AppendEntries])],
        last_hint: json!([
            on("crash", 0), on("restart", 4), {"do": "heal"}, on("timeout", 4), {"leader": "node-4"}, on("restart", 0)
        ]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    assert!(node(&world_at(LESSON, OSLO_ON_A_MAJORITY), 0).commit_index() < Index(2));
    let world = world_at(LESSON, LINKS_HEALED);
    assert_eq!([1, 2, 3].map(|id| last(&world, 4) > last(&world, id)), [false, true, true]);
}

/// The task says that the entry is committed if nobody does anything.
#[test]
fn an_old_entry_is_committed_with_a_new_one() {
    let lesson = lesson(LESSON);
    let city_at = |at| city(lesson.start.play(&[], Vec::new(), at).expect("a short run").world(), 0);
    assert_eq!(city_at(lesson.start.at), None);
    assert_eq!(city_at(Micros::from_millis(400)).as_deref(), Some("Oslo"));
}

#[test]
fn the_task_is_lost_once_the_entry_is_committed() {
    assert_loses(LESSON, "");
}

/// The cards play between their steps, and a student may miss that a button has ended a timer. The
/// seed of the lesson gives node-4 the shortest one.
#[test]
fn what_the_cards_show_solves_the_task_with_or_without_a_time_out() {
    let (attempt, start) = first_task(LESSON);
    for time_out in [json!([]), on("timeout", 4)] {
        for late_ms in [0, 10, 30] {
            let shown = json!([on("crash", 0), 0, on("restart", 4), {"do": "heal"}, 0, time_out,
                               {"leader": "node-4"}, on("restart", 0), 3_000]);
            let mut run = start.clone();
            follow(&shown, &mut run, late_ms);
            assert_matches!(attempt.standing(&run), Some(Standing::Met(_)), "{time_out}, {late_ms} ms");
        }
    }
}
