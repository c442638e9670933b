//! Why each choice of a computed question is right or wrong, in a sentence.

use mini_raft_core::lesson::{Lesson, Mark, Question, RightAnswer};
use mini_raft_core::sim::World;
use mini_raft_course::attempt::Attempt;
use mini_raft_course::what_if::ballot::{Ballot, ballot};

use crate::analysis::commit::fate;
use crate::analysis::votes::would_miss;
use crate::text::entry::risk_briefly;
use crate::text::{TWO_MAJORITIES, sentences, vote, what_if};
use crate::{tr, trn};

/// Returns everything that a student can mark, each with its reason. This plays the lesson's run.
pub(super) fn reasons(lesson: &Lesson) -> Vec<(Mark, String)> {
    let question = &lesson.prediction.answer;
    let answer = lesson.answer();
    let run = match question {
        // The cards before the question may have added entries or servers to choose from.
        Question::Removed(_) | Question::Nodes(_) => Attempt::run_at_question(lesson),
        _ => lesson.when_asked(),
    };
    let world = run.world();
    let mut reasons = Vec::new();
    for mark in question.marks(world) {
        let is_right = answer.as_ref().is_some_and(|answer| includes(answer, mark));
        reasons.push((mark, reason(question, world, mark, is_right)));
    }
    reasons
}

fn includes(answer: &RightAnswer, mark: Mark) -> bool {
    match (answer, mark) {
        (RightAnswer::Nodes(nodes), Mark::Node(node)) => nodes.contains(&node),
        (RightAnswer::Entries(_, entries), Mark::Entry(entry)) => entries.contains(&entry),
        (RightAnswer::Marks(marks), _) => marks.contains(&mark),
        _ => false,
    }
}

/// Says why a mark belongs to the right answer, or why it does not.
fn reason(question: &Question, world: &World, mark: Mark, is_right: bool) -> String {
    match (question, mark) {
        (Question::CouldWin(_), Mark::Node(node)) => {
            let Some(machine) = world.machine(node) else { return String::new() };
            sentences([of_ballot(&ballot(world, machine)), what_if::once_back(world, machine)])
        }
        (Question::CouldBeLost(node), Mark::Entry(entry)) => risk_briefly(&fate(world, *node, entry)),
        (Question::Removed(node), _) if is_right => {
            tr!("{node} removes it to match a leader's log.")
        }
        (Question::Removed(node), _) => tr!("{node} keeps it."),
        (Question::Nodes(event), _) if event.fields().get("role").is_some_and(|role| role == "leader") => {
            if is_right {
                tr!("It wins the election.")
            } else {
                tr!("It is not elected.")
            }
        }
        (_, Mark::Node(_)) if is_right => tr!("Yes, it does in this run."),
        (_, Mark::Node(_)) => tr!("No, not in this run."),
        (_, Mark::CommitIndex(_)) if is_right => tr!("The commit index is only in memory."),
        (_, Mark::CommitIndex(_)) => tr!("The snapshot on its disk goes up to this index."),
        (_, Mark::Entry(_) | Mark::Vote(..)) if is_right => tr!("It is not on the disk yet."),
        (_, Mark::Entry(_) | Mark::Vote(..)) => tr!("It is on the disk."),
    }
}

/// Says how many votes a server would get, and why they are too few. A ballot without votes means that the server
/// cannot stand for election.
fn of_ballot(ballot: &Ballot) -> String {
    if ballot.votes.is_empty() {
        return what_if::ballot(ballot);
    }
    let count = ballot.granted().len();
    let lack = if ballot.could_win {
        Vec::new()
    } else if count >= ballot.needed {
        vec![TWO_MAJORITIES.to_string()]
    } else {
        vote::missing_briefly(&would_miss(ballot))
    };
    sentences([trn!("It would get 1 vote.", "It would get {count} votes.", count)].into_iter().chain(lack))
}
