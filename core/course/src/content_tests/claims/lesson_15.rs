//! Break it

use super::*;

const LESSON: usize = 15;

const QUESTION: Screen = (3, 1);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(1)],
        in_flight: &[],
        last_hint: json!([
            isolate(4), send("Oslo"), has_city("leader", "Oslo"), on("crash", 0), {"do": "heal"}, on("timeout", 4)
        ]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, QUESTION);
    assert_eq!([0, 1, 2, 3, 4].map(|id| indexes(&world, id)), [(2, 2), (1, 2), (1, 2), (1, 2), (1, 1)]);
}
