//! Why each choice of a computed question is right or wrong, in a sentence.

use mini_raft_core::lesson::{Lesson, Mark, Question, RightAnswer};
use mini_raft_course::attempt::Attempt;
use mini_raft_course::what_if::ballot::{Ballot, ballot};

use super::strings;
use crate::account::commit::fate;
use crate::account::votes::would_miss;
use crate::text::entry::risk_briefly;
use crate::text::{TWO_MAJORITIES, sentences, vote};

/// Returns everything that a student can mark, each with its reason. This plays the lesson's run.
pub fn reasons(lesson: &Lesson) -> Vec<(Mark, String)> {
    let (question, answer) = (&lesson.prediction.answer, lesson.answer());
    let run = match question {
        // The cards before the question may have added entries or servers to choose from.
        Question::Removed(_) | Question::Nodes(_) => Attempt::run_at_question(lesson),
        _ => lesson.when_asked(),
    };
    let world = run.world();
    let is_right = |mark| match (&answer, mark) {
        (Some(RightAnswer::Nodes(nodes)), Mark::Node(node)) => nodes.contains(&node),
        (Some(RightAnswer::Entries(_, entries)), Mark::Entry(entry)) => entries.contains(&entry),
        (Some(RightAnswer::Marks(marks)), _) => marks.contains(&mark),
        _ => false,
    };
    let reason = |mark| match (question, mark) {
        (Question::CouldWin(_), Mark::Node(node)) => {
            let Some(machine) = world.machine(node) else { return String::new() };
            sentences([of_ballot(&ballot(world, machine)), strings::once_back(world, machine)])
        }
        (Question::CouldBeLost(node), Mark::Entry(entry)) => risk_briefly(&fate(world, *node, entry)),
        (Question::Removed(node), _) if is_right(mark) => {
            format!("{node} removes it to match a leader's log.")
        }
        (Question::Removed(node), _) => format!("{node} keeps it."),
        (Question::Nodes(event), _) if event.fields().get("role").is_some_and(|role| role == "leader") => {
            if is_right(mark) { "It wins the election." } else { "It is not elected." }.to_owned()
        }
        (_, Mark::Node(_)) if is_right(mark) => "It does so in this run.".to_owned(),
        (_, Mark::Node(_)) => "It does not in this run.".to_owned(),
        (_, Mark::CommitIndex(_)) if is_right(mark) => "The commit index is only in memory.".to_owned(),
        (_, Mark::CommitIndex(_)) => "The snapshot on its disk ends there.".to_owned(),
        _ if is_right(mark) => "It is not on the disk yet.".to_owned(),
        _ => "It is on the disk.".to_owned(),
    };
    question.marks(world).into_iter().map(|mark| (mark, reason(mark))).collect()
}

fn of_ballot(ballot: &Ballot) -> String {
    if ballot.votes.is_empty() {
        return strings::ballot(ballot);
    }
    let count = ballot.granted().len();
    if ballot.could_win || count >= ballot.needed {
        let votes = if count == 1 {
            "It would get 1 vote.".to_owned()
        } else {
            format!("It would get {count} votes.")
        };
        return if ballot.could_win { votes } else { format!("{votes} {TWO_MAJORITIES}") };
    }
    let only = if count == 1 { "Only 1 vote.".to_owned() } else { format!("Only {count} votes.") };
    sentences([only].into_iter().chain(vote::missing_briefly(&would_miss(ballot))))
}
