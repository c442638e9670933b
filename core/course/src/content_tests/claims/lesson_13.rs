//! Changing the members

use std::assert_matches;

use mini_raft_protocol::Rule;

use super::*;
use crate::what_if::risk::{Risk, risk};

const LESSON: usize = 13;

const BEFORE_THE_CHANGE: Screen = (1, 1);
const QUESTION: Screen = (2, 1);
const JOINT_CONFIGURATION: Screen = (3, 1);
const ANSWERS_COUNTED: Screen = (3, 2);
const NEXT_LEADER: Screen = (4, 2);
const SPLIT_WHILE_GROWING: Screen = (4, 3);
const ONE_SIDE_COMMITS: Screen = (4, 4);

pub(super) fn claims() -> Claims {
    Claims {
        answer: vec![AnswerPart::Choice(1)],
        in_flight: &[
            (QUESTION, &[AppendEntries]),
            (JOINT_CONFIGURATION, &[AppendEntries]),
            (ANSWERS_COUNTED, &[AppendEntriesReply]),
        ],
        last_hint: json!([members("remove", 0), 60, on("crash", 0), on("crash", 1), send("Rome")]),
    }
}

#[test]
fn the_screens_describe_the_run() {
    assert_eq!(world_at(LESSON, BEFORE_THE_CHANGE).leader(), Some(NodeId(3)));
    assert_ne!(world_at(LESSON, NEXT_LEADER).leader(), Some(NodeId(3)));
}

/// The task is about the four servers with which it begins.
#[test]
fn a_server_that_was_added_does_not_count_as_switched_off() {
    let json = r#"{ "at_ms": 1500, "do": "members", "add": ["node-4"] },
                  { "at_ms": 2500, "do": "crash", "node": "node-2" },
                  { "at_ms": 2500, "do": "crash", "node": "node-4" },
                  { "at_ms": 2510, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    assert_matches!(standing_after(LESSON, json), Standing::Open(_));
}

#[test]
fn the_task_is_also_solved_by_a_larger_cluster() {
    let way = r#"{ "at_ms": 1500, "do": "members", "add": ["node-4"] },
                 { "at_ms": 2500, "do": "crash", "node": "node-2" },
                 { "at_ms": 2500, "do": "crash", "node": "node-1" },
                 { "at_ms": 2510, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    assert_solves(LESSON, way);
}

#[test]
fn the_city_may_be_typed_in_small_letters() {
    assert_solved_in_small_letters(LESSON, "Rome");
}

#[test]
fn the_removal_can_still_be_lost_when_the_question_is_asked() {
    let world = world_at(LESSON, QUESTION);
    assert_matches!(risk(&world, NodeId(3), last(&world, 3)), Risk::Rival(_));
}

#[test]
fn of_two_majorities_that_share_nobody_only_the_old_one_commits() {
    let world = world_at(LESSON, SPLIT_WHILE_GROWING);
    let is_joint = |id| node(&world, id).configuration().is_joint();
    assert_eq!([0, 1, 2, 3, 4].map(is_joint), [true, false, false, true, true]);
    let world = world_at(LESSON, ONE_SIDE_COMMITS);
    assert_eq!([0, 2].map(|id| node(&world, id).role()), [RoleName::Leader; 2]);
    assert_eq!([0, 2].map(|id| indexes(&world, id)), [(2, 3), (3, 3)]);
}

#[test]
fn without_the_joint_majorities_both_sides_commit() {
    let mut scene = lesson(LESSON).scenes.remove(0);
    scene.start.scenario.setup.without = vec![Rule::JointNeedsBoth];
    let run = scene.start.play(&scene.steps, Vec::new(), scene.until).expect("a short run");
    assert!([0, 2].into_iter().all(|id| node(run.world(), id).commit_index() >= Index(3)));
    assert_ne!(node(run.world(), 0).log().get(Index(3)), node(run.world(), 2).log().get(Index(3)));
}
