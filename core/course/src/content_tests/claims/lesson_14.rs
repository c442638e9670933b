//! Too far behind

use super::*;

const LESSON: usize = 14;

const LOGS_COMPACTED: Screen = (2, 1);
const SNAPSHOT_SENT: Screen = (3, 1);
const SNAPSHOT_INSTALLED: Screen = (3, 2);
const COPY_IS_LATE: Screen = (3, 3);
const QUESTION: Screen = (4, 1);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(1)],
        in_flight: &[
            (SNAPSHOT_SENT, &[InstallSnapshot]),
            (COPY_IS_LATE, &[InstallSnapshot]),
            (QUESTION, &[InstallSnapshot]),
            // Here, heartbeats and their answers overlap, so some are always in flight.
            (SNAPSHOT_INSTALLED, &[InstallSnapshot, AppendEntries]),
        ],
        last_hint: json!([
            send("Lima"),
            on_snapshot("duplicate"),
            on_snapshot("hold"),
            has_city("node-4", "Lima"),
            on_snapshot("release")
        ]),
    }
}

fn on_snapshot(action: &str) -> Value {
    json!({"do": action, "kind": "install-snapshot"})
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, LOGS_COMPACTED);
    assert!((0..4).all(|id| node(&world, id).log().snapshot_id().index == Index(4)));
    assert_eq!(indexes(&world_at(LESSON, COPY_IS_LATE), 4), (5, 5));
}
