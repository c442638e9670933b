//! An old leader’s last commit

use super::*;

const LESSON: usize = 8;

const OLD_LEADER_BEHIND: Screen = (4, 1);
const ANSWER: Screen = (4, 2);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(0)],
        in_flight: &[],
        last_hint: json!([isolate(1), link("heal", 0, 2)]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    let world = world_at(LESSON, OLD_LEADER_BEHIND);
    assert_eq!([0, 1, 2].map(|id| term(&world, id)), [1, 2, 1]);
    assert_eq!([0, 1].map(|id| indexes(&world, id)), [(1, 2), (3, 3)], "node-1 commits first");
}

#[test]
fn the_task_is_lost_once_node_1_has_committed_the_entry() {
    assert_loses(LESSON, "");
}

#[test]
fn the_task_is_also_solved_if_the_new_leader_lacks_just_one_answer() {
    let way = r#"{ "at_ms": 440, "do": "crash", "node": "node-3" },
                 { "at_ms": 440, "do": "heal", "from": "node-0", "to": "node-2" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn node_0_and_node_2_have_not_heard_of_term_2_when_node_0_commits() {
    let world = world_at(LESSON, ANSWER);
    assert_eq!([0, 2].map(|id| term(&world, id)), [1, 1]);
    assert_eq!(indexes(&world, 0), (2, 2));
}
