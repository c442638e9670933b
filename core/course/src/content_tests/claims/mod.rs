//! What each lesson claims about its runs, in a file for each lesson. No test here depends on a lesson's words.

mod lesson_00;
mod lesson_01;
mod lesson_02;
mod lesson_03;
mod lesson_04;
mod lesson_05;
mod lesson_06;
mod lesson_07;
mod lesson_08;
mod lesson_09;
mod lesson_10;
mod lesson_11;
mod lesson_12;
mod lesson_13;
mod lesson_14;
mod lesson_15;
mod lesson_16;

use std::assert_matches;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, Index, Node, NodeId, RoleName, Switchable};
use mini_raft_sim::cluster::event::MessageKind::{
    self, AppendEntries, AppendEntriesReply, ClientReply, InstallSnapshot, RequestVote, RequestVoteReply,
};
use mini_raft_sim::cluster::{Machine, World};
use mini_raft_sim::judge::Standing;
use serde_json::{Value, json};

use super::hints::{first_task, follow, has_city, isolate, link, members, on, send};
use super::tasks::{assert_loses, assert_solved_in_small_letters, assert_solves, standing_after};
use super::{Screen, lesson, screen_of, steps};
use crate::answer::AnswerPart;
use crate::attempt::Attempt;
use crate::progress::LessonProgress;

/// What every lesson must state. The tests of the whole course check it.
pub(super) struct Claims {
    /// The answer that the lesson explains. Choices count from 0.
    pub answer: Vec<AnswerPart>,
    /// The screens that talk about messages in flight, with the kinds of these messages.
    pub in_flight: &'static [(Screen, &'static [MessageKind])],
    /// The last hint of the first task: actions in a paused run, and conditions up to which it plays.
    pub last_hint: Value,
}

pub(super) fn claims(number: usize) -> Claims {
    let all = [
        lesson_00::claims,
        lesson_01::claims,
        lesson_02::claims,
        lesson_03::claims,
        lesson_04::claims,
        lesson_05::claims,
        lesson_06::claims,
        lesson_07::claims,
        lesson_08::claims,
        lesson_09::claims,
        lesson_10::claims,
        lesson_11::claims,
        lesson_12::claims,
        lesson_13::claims,
        lesson_14::claims,
        lesson_15::claims,
        lesson_16::claims,
    ];
    all.get(number).expect("add a file for the new lesson to content_tests/claims")()
}

/// Returns the world that a student sees beside this screen of a lesson.
fn world_at(number: usize, screen: Screen) -> World {
    let mut attempt = Attempt::new(lesson(number), LessonProgress::default());
    let (step, page) = screen;
    attempt.go_to(attempt.first_page_of(step - 1) + page - 1);
    assert_eq!(screen_of(&attempt), screen, "lesson {number} has no such screen");
    attempt.begin_run().timeline.present().world().clone()
}

fn node(world: &World, id: u32) -> &Node<Switchable> {
    world.machine(NodeId(id)).and_then(Machine::node).expect("it runs")
}

fn last(world: &World, id: u32) -> EntryId {
    node(world, id).log().last()
}

fn term(world: &World, id: u32) -> u64 {
    node(world, id).current_term().0
}

/// Returns the commit index and the last index of a node.
fn indexes(world: &World, id: u32) -> (u64, u64) {
    (node(world, id).commit_index().0, last(world, id).index.0)
}

fn city(world: &World, id: u32) -> Option<String> {
    let kv = world.machine(NodeId(id)).and_then(Machine::kv).expect("it runs");
    kv.get("city").map(|value| value.to_string())
}

/// Checks a first card that asks to isolate the leader node-0, and to send it a write.
fn assert_first_card_needs_isolation_and_write(number: usize) {
    let no_write =
        r#"{ "at_ms": 600, "do": "partition", "groups": [["node-1", "node-2", "node-3", "node-4"]] }"#;
    let one_cut = r#"{ "at_ms": 600, "do": "cut", "from": "node-0", "to": "node-1" },
                     { "at_ms": 610, "do": "set", "client": "you", "key": "city", "value": "Rome" }"#;
    let lesson = lesson(number);
    let last_page = lesson.card_pages.iter().rfind(|page| page.card == 0).expect("a first card");
    for json in [no_write, one_cut] {
        let checks = last_page.when.iter().cloned().collect();
        let run = lesson.start.play(&steps(json), checks, lesson.until).expect("a short run");
        assert_matches!(run.standing(0), Some(Standing::Open(_)), "{json}");
    }
}
