//! The texts on the card of a lesson.

use mini_raft_course::attempt::Obstacle;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{Command, Target};

use crate::analysis::news::News;
use crate::i18n::in_english;
use crate::msg::{Unit, is_you};
use crate::text::labels::full_stop;
use crate::text::lesson::words;
use crate::text::{self, enumerated};
use crate::{t, tr};

/// Says why a part of a task can no longer come true.
pub(super) fn obstacle(obstacle: Obstacle) -> String {
    match obstacle {
        Obstacle::TermIsOver(term) => tr!("Term {term} is over."),
        Obstacle::ElectionIsLost(term) => tr!("Too few votes of term {term} are left."),
        Obstacle::SnapshotIsPast(node) => tr!("No snapshot is on its way, and {node} does not need another."),
        Obstacle::EntryIsGone => tr!("No log has that entry any more."),
        Obstacle::EntryIsOverruled => {
            tr!("A newer leader has committed without it, so no other log will take it.")
        }
        Obstacle::MajorityHasLeft(term) => tr!("Too many servers have left term {term}."),
        Obstacle::LeaseIsOver(node) => tr!("The lease of {node} is over, and no majority will renew it."),
        Obstacle::ValueIsGone(node) => tr!("{node} has another value, and cannot commit any more."),
        Obstacle::DisksAreLost => tr!("Too many servers have lost their disks."),
    }
}

/// Says what *Show me* has just done: these commands, or before the first one, the timeout that it has set.
pub(super) fn shown_moves(commands: &[&Command], timeout: Option<(Micros, Micros)>) -> String {
    let sentence = |command: &&Command| match command {
        // The usual sentence names the leader, which the first lesson has not introduced.
        Command::Request { client, op, to: Target::Leader, .. } if is_you(client) => {
            text::statement::bare_news(&News::Requested { op: op.clone() })
        }
        // The usual sentence sounds as if it had happened by itself.
        Command::Timeout { node } => tr!("You choose “Time out” for {node}.", node = text::target(*node)),
        other => full_stop(&text::capital(text::command(other))),
    };
    match (commands, timeout) {
        ([], None) => tr!("Watch one way to do it."),
        ([], Some((least, most))) => tr!(
            "The election timeout is now {least} to {most} ms.",
            least = least.as_millis_f64(),
            most = most.as_millis_f64()
        ),
        _ => text::sentences(commands.iter().map(sentence)),
    }
}

/// Says how a typed word differs from the one in the task.
pub(super) fn mistyped(typed: &str, right: &str) -> String {
    let sent = typed.replace(char::is_whitespace, "␣");
    if typed.to_lowercase() == right.to_lowercase() {
        tr!("You sent “{sent}”, not “{right}”: capitals count.")
    } else if typed.replace(char::is_whitespace, "") == right.replace(char::is_whitespace, "") {
        tr!("You sent “{sent}”, not “{right}”: spaces count.")
    } else {
        tr!("You sent “{sent}”, not “{right}”: spaces and capitals count.")
    }
}

/// Returns where the student is: at step or question `number` of `count`.
pub(super) fn step_label(unit: Unit, number: usize, count: usize) -> String {
    match unit {
        Unit::Lesson(lesson) => tr!("Lesson {lesson} · step {number} of {count}"),
        Unit::Question { .. } => tr!("Question {number} of {count}"),
        Unit::Practice(number) => tr!("Practice {number}"),
        Unit::Decision(number) => tr!("Be the server {number}"),
        Unit::Own => tr!("A lesson from elsewhere · step {number} of {count}"),
    }
}

/// Returns the hint for a student who has asked `requests` times. After the last hint, the first one comes again.
pub(super) fn hint(unit: Unit, hints: &[String], requests: usize) -> String {
    if requests == 0 || hints.is_empty() {
        return String::new();
    }
    let at = (requests - 1) % hints.len();
    tr!(
        "Hint {number} of {count}: {hint}",
        number = at + 1,
        count = hints.len(),
        hint = words(unit, &hints[at])
    )
}

/// Returns what a task does not allow. The page gives the reason when the student tries it.
pub(super) fn rule(acts: &[String]) -> String {
    if acts.is_empty() {
        String::new()
    } else {
        tr!("Not allowed here: {actions}.", actions = enumerated(acts))
    }
}

/// Returns the student's answer.
pub(super) fn said(said: &str) -> String {
    tr!("You said: {answer}.", answer = within_a_sentence(said))
}

/// Quotes the last paragraph of a question beside its answer. The earlier ones describe a moment that may have passed.
pub(super) fn asked(ask: &str) -> String {
    tr!("You were asked: “{question}”", question = ask.rsplit_once("\n\n").map_or(ask, |(_, last)| last))
}

/// Says whether the student was right, or has skipped the question.
pub(super) fn verdict(is_right: Option<bool>) -> &'static str {
    match is_right {
        Some(true) => t!("That is right."),
        Some(false) => t!("Not quite."),
        None => "",
    }
}

/// Gives the right choices.
pub(super) fn right_answer(names: &[&str]) -> String {
    match names {
        [] => tr!("**None** of the choices is right."),
        _ => tr!("The answer: **{answer}**.", answer = within_a_sentence(&enumerated(names))),
    }
}

/// Repeats an answer that is not among today's choices. It was stored in English.
pub(super) fn earlier_verdict(answer: &str, is_right: bool) -> String {
    let answer = in_english(|| within_a_sentence(answer));
    if is_right {
        tr!("In an earlier form of this question, “{answer}” was right.")
    } else {
        tr!("In an earlier form of this question, “{answer}” was wrong.")
    }
}

/// Removes the full stops from a list of choices: `It waits., It votes.` becomes `It waits; It votes`.
fn within_a_sentence(choices: &str) -> String {
    const FULL_STOPS: [&str; 2] = [".", "。"];
    let semicolon = t!("between the sentences of a list" => "; ");
    let mut text = choices.to_owned();
    for stop in FULL_STOPS {
        let stop_and_comma = enumerated(&[stop, ""]);
        text = text.trim_end_matches(stop).replace(&stop_and_comma, semicolon);
    }
    text
}
