//! The texts on the card of a lesson.

use mini_raft_core::lesson::Forbidden;

use crate::session::WrongMark;

pub(super) const NEXT: &str = "Next";
pub(super) const NEXT_LESSON: &str = "Next lesson";
pub(super) const ALL_LESSONS: &str = "All lessons";
pub(super) const QUESTIONS: &str = "Some questions";
pub(super) const NEXT_QUESTION: &str = "Next question";

pub(super) const PREDICTION: &str = "That is my prediction";
pub(super) const ANSWER: &str = "That is my answer";

pub(super) const QUESTION: &str = "Question";
pub(super) const TASK: &str = "Task";
pub(super) const IDEA: &str = "The idea";

pub(super) const DONE: &str = "Done. Look at it, then go on.";
pub(super) const SOLVED: &str = "Solved.";
pub(super) const SHOWN: &str = "That is one way to do it. Start over to do it yourself.";
pub(super) const OPEN: &str = "Not yet.";
pub(super) const FAILED: &str = "It cannot be done from here any more. Go back in time, or start over.";

/// The request to watch the run after a prediction.
pub(super) const WATCH: &str = "Now see what happens.";

/// Returns what was wrong in an answer, and why.
pub(super) fn wrong(wrong: &WrongMark) -> String {
    format!("{}: {}", wrong.mark, wrong.why)
}

/// Returns what a task does not allow.
pub(super) fn rule(forbidden: &Forbidden) -> String {
    format!("Not allowed here: {}. {}", forbidden.act, forbidden.why)
}

/// Removes the full stops from a list of choices.
pub(super) fn within_a_sentence(choices: &str) -> String {
    choices.trim_end_matches('.').replace("., ", "; ")
}

/// Returns the result of a prediction, or of a question that stands alone.
pub(super) fn explanation(is_right: bool, is_standalone: bool, right: &str, because: &str) -> String {
    let right = within_a_sentence(right);
    match (is_right, is_standalone) {
        (true, _) => format!("That is right. {because}"),
        (false, true) => format!("The right answer is: {right}. {because}"),
        (false, false) => format!("In the lesson's run, the answer is: {right}. {because}"),
    }
}
