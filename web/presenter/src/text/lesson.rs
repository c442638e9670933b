//! Texts about lessons that several parts of the page show.

use mini_raft_core::lesson::{Lesson, Question};
use mini_raft_core::sim::World;

/// Why the page explains and plays nothing yet.
pub const ANSWER_FIRST: &str = "First answer the question of the lesson: what do you think will happen?";

/// The notice after a file with the progress was opened.
pub const PROGRESS_OPENED: &str = "Your progress in the lessons now includes that in the file.";

/// Joins the parts of an answer.
pub fn answer(parts: &[String]) -> String {
    if parts.is_empty() { "none of them".to_owned() } else { parts.join(", ") }
}

/// Says that a link names a step behind the last one.
pub fn no_such_step(step: usize, count: usize) -> String {
    format!("The link asks for step {step}, but this lesson ends with step {count}. This is its last page.")
}

/// Describes a log by the terms of its entries. A dot is a missing entry.
pub fn log(terms: &[u64]) -> String {
    let terms: Vec<String> =
        terms.iter().map(|term| if *term == 0 { "·".to_owned() } else { term.to_string() }).collect();
    terms.join(" ")
}

/// Returns the question of a lesson. If its answer depends on crashed servers, it says whether they count.
pub fn question(lesson: &Lesson, world: &World) -> String {
    let is_one_down = world.machines().iter().any(|machine| machine.node().is_none());
    let premise = match lesson.prediction.answer {
        Question::CouldWin(_) if lesson.guide.all_back => {
            " Crashed servers count: suppose that all are back, and that all links work."
        }
        Question::CouldWin(_) if is_one_down => " Crashed servers do not count: they stay down.",
        Question::CouldBeLost(_) if is_one_down => " Crashed servers count: they may come back.",
        _ => "",
    };
    format!("{}{premise}", lesson.prediction.ask)
}
