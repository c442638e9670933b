//! Too far behind

use super::*;

const LESSON: usize = 14;

pub(super) fn claims() -> Claims {
    Claims {
        answer: RightAnswer::Choice(1),
        in_flight: &[
            ((3, 1), &[InstallSnapshot]),
            ((3, 3), &[InstallSnapshot]),
            ((4, 1), &[InstallSnapshot]),
            // Here, heartbeats and their answers overlap, so some are always in flight.
            ((3, 2), &[InstallSnapshot, AppendEntries]),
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
    let world = world_at(LESSON, (2, 1));
    assert!((0..4).all(|id| node(&world, id).log().snapshot_id().index == Index(4)));
    assert_eq!(indexes(&world_at(LESSON, (3, 3)), 4), (5, 5));
}
