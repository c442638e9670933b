//! The solutions of a task achieve it, and other attempts do not.

use std::assert_matches;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::scenario::Step;
use mini_raft_sweep::{sampled, short_or_full};

use super::{lesson, lessons, steps};
use crate::lesson::{Lesson, Task};

/// Plays a task with these steps, and returns the run at its end. With a seed, the random events from the beginning of
/// the task on are different.
fn attempt(lesson: &Lesson, task: &Task, steps: &[Step], seed: Option<u64>) -> Run {
    let start = task.start.as_ref().unwrap_or(&lesson.start);
    let mut moments = start.scenario.moments();
    moments.extend(seed.map(|seed| (start.at, Command::Chance { seed })));
    moments.extend(steps.iter().map(|step| (step.at, step.command.clone())));
    let mut events = Vec::new();
    let mut run = Run::new(start.scenario.setup.clone(), moments, &mut events);
    run.watch_from(start.at, vec![task.when.clone()]);
    run.run_until(task.until, &mut events);
    run
}

fn tasks(lesson: &Lesson) -> impl Iterator<Item = (usize, &Task)> {
    lesson.tasks.iter().enumerate().map(|(position, task)| (position + 1, task))
}

fn nothing_and_wrong_attempts(task: &Task) -> impl Iterator<Item = &[Step]> {
    [&[][..]].into_iter().chain(task.wrong.iter().map(|attempt| &attempt.steps[..]))
}

#[test]
fn every_solution_achieves_its_task() {
    for (stem, lesson) in lessons() {
        for (number, task) in tasks(&lesson) {
            let start = task.start.as_ref().unwrap_or(&lesson.start).with_timeout(task.solution_timeout);
            let begun = Task { start: Some(start), ..task.clone() };
            let standing = attempt(&lesson, &begun, &task.solution, None).standing(0);
            assert_matches!(standing, Some(Standing::Met(_)), "{stem}, task {number}");
            let forbidden = task.solution.iter().find_map(|step| task.forbids(&step.command));
            assert_eq!(forbidden, None, "{stem}, task {number}");
        }
    }
}

/// Other random events do not achieve it either.
#[test]
fn neither_waiting_nor_a_wrong_attempt_achieves_a_task() {
    for (stem, lesson) in lessons() {
        for (number, task) in tasks(&lesson) {
            assert!(task.wrong.len() >= 2, "{stem}, task {number}");
            for (position, steps) in nothing_and_wrong_attempts(task).enumerate() {
                for seed in [None, Some(1), Some(2), Some(3)] {
                    let standing = attempt(&lesson, task, steps, seed).standing(0);
                    let is_met = matches!(standing, None | Some(Standing::Met(_)));
                    assert!(!is_met, "{stem}, task {number}, attempt {position}, {seed:?}: {standing:?}");
                }
            }
        }
    }
}

/// The page plays on after the end of a task's solution. At a lesson's speed, two simulated minutes take a student more
/// than five.
#[test]
fn no_task_solves_itself_however_long_the_student_waits() {
    for (stem, lesson) in lessons() {
        for (number, task) in tasks(&lesson) {
            for (position, steps) in nothing_and_wrong_attempts(task).enumerate() {
                let wait_s = if steps.is_empty() { 120 } else { sampled(short_or_full(15, 120)) };
                let mut run = attempt(&lesson, task, steps, None);
                for _ in 0..wait_s {
                    if matches!(run.standing(0), Some(Standing::Open(_))) {
                        run.run_until(run.now() + Micros::from_millis(1_000), &mut Vec::new());
                    }
                }
                assert_eq!(run.judges()[0].met_at(), None, "{stem}, task {number}, attempt {position}");
            }
        }
    }
}

/// Returns how the first task of a lesson stands after these steps, all of which it must allow.
pub(super) fn standing_after(number: usize, json: &str) -> Standing {
    let lesson = lesson(number);
    let (task, steps) = (&lesson.tasks[0], steps(json));
    assert_eq!(steps.iter().find_map(|step| task.forbids(&step.command)), None, "lesson {number}");
    attempt(&lesson, task, &steps, None).standing(0).expect("a judge")
}

#[track_caller]
pub(super) fn assert_solves(number: usize, json: &str) {
    let standing = standing_after(number, json);
    assert_matches!(standing, Standing::Met(_));
}

/// Checks that the first task says that it can no longer be achieved after these steps.
#[track_caller]
pub(super) fn assert_loses(number: usize, json: &str) {
    let standing = standing_after(number, json);
    assert_matches!(standing, Standing::Failed(_));
}

#[track_caller]
pub(super) fn assert_solved_in_small_letters(number: usize, city: &str) {
    let solution = serde_json::to_string(&lesson(number).tasks[0].solution).expect("steps are JSON");
    assert!(solution.contains(city), "the solution does not send {city}");
    assert_solves(number, &solution[1..solution.len() - 1].replace(city, &city.to_lowercase()));
}
