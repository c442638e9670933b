//! A student who does literally what a task and its last hint say does not lose the task.

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::scenario::Scenario;
use serde_json::{Value, json};

use super::claims::claims;
use super::{lesson, lessons, steps};
use crate::attempt::{Attempt, Page};
use crate::progress::LessonProgress;

pub(super) fn first_task(number: usize) -> (Attempt, Run) {
    let mut attempt = Attempt::new(lesson(number), LessonProgress::default());
    attempt.go_to(attempt.pages.iter().position(|page| *page == Page::Task(0)).expect("a task"));
    let run = attempt.begin_run().timeline.present().clone();
    (attempt, run)
}

pub(super) fn play(run: &mut Run, millis: u64) {
    run.run_until(run.now() + Micros::from_millis(millis), &mut Vec::new());
}

/// The main button of a task offers to play.
#[test]
fn a_task_that_playing_loses_says_to_act_first() {
    for number in 0..lessons().len() {
        let (attempt, mut run) = first_task(number);
        play(&mut run, 3_000);
        let is_lost = matches!(attempt.standing(&run), Some(Standing::Failed(_)));
        assert!(!is_lost || attempt.text().contains("Act while time is stopped"), "lesson {number}");
    }
}

/// Returns a hint's action on a server, such as "crash".
pub(super) fn on(action: &str, id: u32) -> Value {
    json!({"do": action, "node": NodeId(id)})
}

/// Returns a hint's action on both directions of a link.
pub(super) fn link(action: &str, from: u32, to: u32) -> Value {
    json!({"do": action, "from": NodeId(from), "to": NodeId(to), "both": true})
}

/// Returns the cuts that isolate one of five servers.
pub(super) fn isolate(id: u32) -> Value {
    (0..5).filter(|other| *other != id).map(|other| link("cut", id, other)).collect()
}

pub(super) fn send(city: &str) -> Value {
    json!({"do": "set", "client": "you", "key": "city", "value": city})
}

pub(super) fn members(change: &str, id: u32) -> Value {
    json!({"do": "members", change: [NodeId(id)]})
}

/// Returns the condition that this server has applied this city.
pub(super) fn has_city(server: &str, city: &str) -> Value {
    json!({"applied": {"node": server, "key": "city", "value": city}})
}

/// Follows a hint. A number in it is a time to play, and the student pauses `late_ms` later than the hint says.
pub(super) fn follow(hint: &Value, run: &mut Run, late_ms: u64) {
    if let Some(list) = hint.as_array() {
        list.iter().for_each(|item| follow(item, run, late_ms));
    } else if let Some(millis) = hint.as_u64() {
        play(run, millis + late_ms);
    } else {
        let mut timed = hint.clone();
        timed["at_ms"] = json!(0);
        if hint.get("do").is_some() {
            return run
                .command(steps(&timed.to_string()).remove(0).command, &mut Vec::new())
                .expect("it is possible");
        }
        let file = json!({"version": 1, "nodes": 5, "until_ms": 1, "expect": [timed]});
        let check =
            Scenario::from_json(&file.to_string()).expect("a condition").expect.remove(0).checks.remove(0);
        let limit = run.now() + Micros::from_millis(10_000);
        while check.judge(run.world(), &[]).is_err() {
            assert!(run.now() < limit, "waited in vain for {hint}");
            play(run, 1);
        }
        play(run, late_ms);
    }
}

#[test]
fn the_last_hint_solves_its_task_even_if_the_student_pauses_late() {
    let mut unsolved = Vec::new();
    for number in 0..lessons().len() {
        let hint = claims(number).last_hint;
        let (attempt, start) = first_task(number);
        for late_ms in [0, 10, 30, 100, 300, 1_000] {
            let mut run = start.clone();
            follow(&hint, &mut run, late_ms);
            play(&mut run, 3_000);
            if !matches!(attempt.standing(&run), Some(Standing::Met(_))) {
                unsolved.push((number, late_ms));
            }
        }
    }
    assert_eq!(unsolved, []);
}
