//! The texts on the card of a lesson.

use mini_raft_course::attempt::Obstacle;

use crate::msg::Unit;

// Scripts find the playback's buttons by the names Play and Pause, so the main button has longer ones.
pub(super) const PLAY: &str = "Play the run";
pub(super) const PAUSE: &str = "Pause the run";
pub(super) const PLAYING: &str = "Playing …";
pub(super) const DEMONSTRATE: &str = "Play this step";
pub(super) const SEE: &str = "See what happens";
pub(super) const SHOW_WHY: &str = "Show why";
pub(super) const PREDICTION: &str = "That is my prediction";
pub(super) const ANSWER: &str = "That is my answer";
pub(super) const TRY_AGAIN: &str = "Try again";
pub(super) const TRY_YOURSELF: &str = "Try it yourself";
pub(super) const NEXT: &str = "Next";
pub(super) const NEXT_LESSON: &str = "Next lesson";
pub(super) const ALL_LESSONS: &str = "All lessons";
pub(super) const QUESTIONS: &str = "Some questions";
pub(super) const NEXT_QUESTION: &str = "Next question";

pub(super) const DONE: &str = "Done.";
pub(super) const SOLVED: &str = "Solved.";
pub(super) const SOLVED_BEFORE: &str = "You have solved this before.";
pub(super) const SHOWING: &str = "Watch one way to do it.";
pub(super) const SHOWN: &str = "That is one way to do it.";
pub(super) const FAILED: &str = "It cannot be done from here any more.";

pub(super) const CHOSEN: &str = "Your choice.";
pub(super) const LEFT_OUT: &str = "You left it out.";

pub(super) const TOO_EARLY: &str = "That came too early. Do it again, in this order.";
pub(super) const NO_MAJORITY: &str = "No server reaches a majority now.";
pub(super) const PENDING: &str = "The client waits for its answer.";
pub(super) const PLAY_ON: &str = "The client waits for its answer. Play on.";
pub(super) const NOT_SENT: &str = "You have not sent that yet.";

/// Says why a part of a task can no longer come true.
pub(super) fn obstacle(obstacle: Obstacle) -> String {
    match obstacle {
        Obstacle::TermIsOver(term) => format!("Term {term} is over."),
        Obstacle::ElectionIsLost(term) => format!("Too few votes of term {term} are left."),
        Obstacle::SnapshotIsPast(node) => format!("No copy is on its way, and {node} needs no other."),
        Obstacle::EntryIsGone => "No log has that entry any more.".to_owned(),
    }
}

/// Says how a typed word differs from the one in the task.
pub(super) fn mistyped(typed: &str, right: &str) -> String {
    let sent = typed.replace(char::is_whitespace, "␣");
    if typed.to_lowercase() == right.to_lowercase() {
        format!("You sent “{sent}”, not “{right}”: capitals count.")
    } else if typed.replace(char::is_whitespace, "") == right.replace(char::is_whitespace, "") {
        format!("You sent “{sent}”, not “{right}”: spaces count.")
    } else {
        format!("You sent “{sent}”, not “{right}”: spaces and capitals count.")
    }
}

/// Returns where the student is: at this one of so many steps or questions.
pub(super) fn step_label(unit: Unit, number: usize, count: usize) -> String {
    match unit {
        Unit::Lesson(lesson) => format!("Lesson {lesson} · step {number} of {count}"),
        Unit::Question { .. } => format!("Question {number} of {count}"),
        Unit::Practice(number) => format!("Practice {number}"),
        Unit::Decision(number) => format!("Be the server {number}"),
        Unit::Own => format!("A lesson from elsewhere · step {number} of {count}"),
    }
}

/// Returns the hint after so many requests. After the last hint, the first one comes again.
pub(super) fn hint(hints: &[String], requests: usize) -> String {
    let position = requests.checked_sub(1).and_then(|given| given.checked_rem(hints.len()));
    position.map(|at| format!("Hint {} of {}: {}", at + 1, hints.len(), hints[at])).unwrap_or_default()
}

/// Returns what a task does not allow. The page gives the reason when the student tries it.
pub(super) fn rule(acts: &[&str]) -> String {
    if acts.is_empty() { String::new() } else { format!("Not allowed here: {}.", acts.join(", ")) }
}

/// Returns the student's answer.
pub(super) fn said(said: &str) -> String {
    format!("You said: {}.", within_a_sentence(said))
}

/// Quotes the last paragraph of a question beside its answer. The earlier ones describe a moment that may have passed.
pub(super) fn asked(ask: &str) -> String {
    format!("You were asked: “{}”", ask.rsplit_once("\n\n").map_or(ask, |(_, last)| last))
}

/// Says whether the student was right, or has skipped the question.
pub(super) fn verdict(is_right: Option<bool>) -> &'static str {
    match is_right {
        Some(true) => "That is right.",
        Some(false) => "Not quite.",
        None => "",
    }
}

/// Gives the right choices.
pub(super) fn right_answer(names: &[&str]) -> String {
    match names {
        [] => "**None** of the choices is right.".to_owned(),
        _ => format!("The answer: **{answer}**.", answer = within_a_sentence(&names.join(", "))),
    }
}

/// Repeats an answer that is none of today's choices.
pub(super) fn earlier_verdict(answer: &str, is_right: bool) -> String {
    match (within_a_sentence(answer), is_right) {
        (answer, true) => format!("In an earlier form of this question, “{answer}” was right."),
        (answer, false) => format!("In an earlier form of this question, “{answer}” was wrong."),
    }
}

/// Removes the full stops from a list of choices.
fn within_a_sentence(choices: &str) -> String {
    choices.trim_end_matches('.').replace("., ", "; ")
}
