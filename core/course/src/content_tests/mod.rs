//! Tests of what the files in `lessons/` say.

mod cards;
mod claims;
mod dead_ends;
mod hints;
mod introductions;
mod tasks;

use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::{Scenario, Step};

use crate::attempt::Attempt;
use crate::lesson::{Lesson, StartingPoint};
use crate::syllabus::Syllabus;

/// The step and the page within it, both counted from 1, as in "Step 3, page 2" of the progress bar. Links promise the
/// steps, so a new page changes the numbers only within its step.
type Screen = (usize, usize);

fn screen_of(attempt: &Attempt) -> Screen {
    let step = attempt.steps()[attempt.position()];
    (step + 1, attempt.position() - attempt.first_page_of(step) + 1)
}

/// Returns all lessons with their names, in the order of the course.
fn lessons() -> Vec<(&'static str, Lesson)> {
    Syllabus::default().lessons().to_vec()
}

fn lesson(number: usize) -> Lesson {
    lessons().swap_remove(number).1
}

/// Returns the start, the steps and the end of the run of this scene, or else of the lesson.
fn run_of(lesson: &Lesson, scene: Option<usize>) -> (&StartingPoint, &[Step], Micros) {
    match scene.map(|scene| &lesson.scenes[scene]) {
        Some(scene) => (&scene.start, &scene.steps, scene.until),
        None => (&lesson.start, &lesson.steps, lesson.until),
    }
}

/// Reads steps. Unlike those in a lesson, they may name nodes that a student adds.
fn steps(json: &str) -> Vec<Step> {
    let scenario = format!(r#"{{ "version": 1, "nodes": 9, "until_ms": 10000, "steps": [{json}] }}"#);
    Scenario::from_json(&scenario).expect("steps without mistakes").steps
}

#[test]
fn every_file_is_part_of_the_course() {
    let sheets = crate::lesson::sheets();
    let listed: Vec<_> = lessons().iter().map(|it| it.0).chain(sheets.iter().map(|it| it.0)).collect();
    for file in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../lessons")).expect("the folder")
    {
        let name = file.expect("a file").file_name();
        if let Some(stem) = name.to_string_lossy().strip_suffix(".json") {
            assert!(listed.contains(&stem), "add {stem} to a list in lesson/library.rs");
        }
    }
}
