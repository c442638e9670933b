//! Asked twice, done once

use super::*;

const LESSON: usize = 12;

const REQUEST_REPEATED: Screen = (3, 2);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(1)],
        in_flight: &[(REQUEST_REPEATED, &[AppendEntries, AppendEntriesReply])],
        last_hint: json!([on("crash", 0), {"entry": {"index": 5, "on": 4}}, on("restart", 0)]),
    }
}

#[test]
fn the_task_is_lost_once_the_first_leader_has_answered() {
    assert_loses(LESSON, "");
}

#[test]
fn the_task_is_lost_if_the_first_leader_wins_again_and_answers() {
    let way = r#"{ "at_ms": 1210, "do": "crash", "node": "node-0" },
                 { "at_ms": 1210, "do": "restart", "node": "node-0" },
                 { "at_ms": 1220, "do": "timeout", "node": "node-0" }"#;
    assert_loses(LESSON, way);
}
