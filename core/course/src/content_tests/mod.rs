//! Tests of what the files in `lessons/` say.

mod cards;
mod introductions;
mod tasks;

use mini_raft_sim::scenario::{Scenario, Step};

use crate::lesson::Lesson;
use crate::syllabus::Syllabus;

/// Returns all lessons with their names, in the order of the course.
fn lessons() -> Vec<(&'static str, Lesson)> {
    Syllabus::default().lessons().to_vec()
}

/// Returns the lesson with this number.
fn lesson(number: usize) -> Lesson {
    lessons().swap_remove(number).1
}

/// Reads steps. Unlike those in a lesson, they may name nodes that a student adds.
fn steps(json: &str) -> Vec<Step> {
    let scenario = format!(r#"{{ "version": 1, "nodes": 9, "until_ms": 10000, "steps": [{json}] }}"#);
    Scenario::from_json(&scenario).expect("steps without mistakes").steps
}
