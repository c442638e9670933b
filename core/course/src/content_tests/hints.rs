//! A student who does literally what a task and its last hint say does not lose the task.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::scenario::Scenario;
use serde_json::{Value, json};

use super::{lesson, lessons, steps};
use crate::attempt::{Attempt, Page};
use crate::progress::LessonProgress;

fn first_task(number: usize) -> (Attempt, Run) {
    let mut attempt = Attempt::new(lesson(number), LessonProgress::default());
    attempt.go_to(attempt.pages.iter().position(|page| *page == Page::Task(0)).expect("a task"));
    let run = attempt.begin_run().timeline.present().clone();
    (attempt, run)
}

fn play(run: &mut Run, millis: u64) {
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

/// Returns the last hint of each lesson's first task: actions in a paused run, and conditions up to which it plays.
fn last_hints() -> [Value; 17] {
    let node = |id: u32| format!("node-{id}");
    let on = |act: &str, id| json!({"do": act, "node": node(id)});
    let link = |act: &str, from, to, both: bool| json!({"do": act, "from": node(from), "to": node(to), "both": both});
    let isolate = |id| Value::from_iter((0..5).filter(|it| *it != id).map(|it| link("cut", id, it, true)));
    let send = |city: &str| json!({"do": "set", "client": "you", "key": "city", "value": city});
    let has = |at: &str, city: &str| json!({"applied": {"node": at, "key": "city", "value": city}});
    let members = |change: &str, id| json!({"do": "members", change: [node(id)]});
    let snapshot = |act: &str| json!({"do": act, "kind": "install-snapshot"});
    let (heal, two_lead) = (json!({"do": "heal"}), json!({"leaders": 2}));
    let entry = |index: u64, on: u64| json!({"entry": {"index": index, "on": on}});
    let read = json!({"do": "get", "client": "you", "key": "city", "to": "node-0"});
    [
        json!([on("crash", 1), send("Paris")]),
        json!([on("timeout", 3)]),
        json!([on("crash", 3), on("crash", 4), send("Rome")]),
        json!([isolate(0), two_lead, heal]),
        json!([on("timeout", 2)]),
        json!([isolate(1), link("heal", 0, 1, true), two_lead, heal]),
        json!([on("timeout", 1)]),
        json!([on("crash", 0), on("restart", 4), heal, on("timeout", 4), {"leader": "node-4"}, on("restart", 0)]),
        json!([isolate(1), link("heal", 0, 2, true)]),
        json!([
            members("remove", 4),
            100,
            members("add", 4),
            300,
            on("crash", 2),
            on("crash", 3),
            send("Bergen")
        ]),
        json!([Value::from_iter((1..5).map(|id| link("cut", id, 0, false))), send("Oslo")]),
        json!([isolate(0), two_lead, send("Rome"), has("leader", "Rome"), read]),
        json!([on("crash", 0), entry(5, 4), on("restart", 0)]),
        json!([members("remove", 0), 60, on("crash", 0), on("crash", 1), send("Rome")]),
        json!([
            send("Lima"),
            snapshot("duplicate"),
            snapshot("hold"),
            has("node-4", "Lima"),
            snapshot("release")
        ]),
        json!([isolate(4), send("Oslo"), has("leader", "Oslo"), on("crash", 0), heal, on("timeout", 4)]),
        json!([{"do": "transfer", "to": "node-0"}, {"leader": "node-0"}, send("Rome")]),
    ]
}

/// Follows a hint. A number in it is a time to play, and the student pauses `late_ms` later than the hint says.
fn follow(hint: &Value, run: &mut Run, late_ms: u64) {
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
        while check.judge(run.world(), &[]).is_err() {
            assert!(run.now() < Micros::from_millis(10_000), "waited in vain for {hint}");
            play(run, 1);
        }
        play(run, late_ms);
    }
}

#[test]
fn the_last_hint_solves_its_task_even_if_the_student_pauses_late() {
    let (hints, mut unsolved) = (last_hints(), Vec::new());
    assert_eq!(hints.len(), lessons().len(), "`last_hints` needs one entry for each lesson");
    for (number, hint) in hints.iter().enumerate() {
        let (attempt, start) = first_task(number);
        for late_ms in [0, 10, 30, 100, 300, 1_000] {
            let mut run = start.clone();
            follow(hint, &mut run, late_ms);
            play(&mut run, 3_000);
            unsolved.extend(
                (!matches!(attempt.standing(&run), Some(Standing::Met(_)))).then_some((number, late_ms)),
            );
        }
    }
    assert_eq!(unsolved, []);
}

/// The cards play between their steps, and a student may miss that a button has ended a timer. The
/// seed of the lesson gives node-4 the shortest one.
#[test]
fn what_lesson_7_shows_solves_its_task_with_or_without_a_time_out() {
    let on = |act: &str, node: &str| json!({"do": act, "node": node});
    let (attempt, start) = first_task(7);
    for time_out in [json!([]), on("timeout", "node-4")] {
        for late_ms in [0, 10, 30] {
            let shown = json!([on("crash", "node-0"), 0, on("restart", "node-4"), {"do": "heal"}, 0, time_out,
                               {"leader": "node-4"}, on("restart", "node-0"), 3_000]);
            let mut run = start.clone();
            follow(&shown, &mut run, late_ms);
            assert!(matches!(attempt.standing(&run), Some(Standing::Met(_))), "{time_out}, {late_ms} ms");
        }
    }
}
