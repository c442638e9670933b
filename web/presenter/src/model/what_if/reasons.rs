//! Why each choice of a computed question is right or wrong, in a sentence.

use mini_raft_core::lesson::{Lesson, Mark, Question, RightAnswer};
use mini_raft_core::raft::VoteRefusal;
use mini_raft_core::sim::World;
use mini_raft_course::attempt::Attempt;
use mini_raft_course::what_if::ballot::{Ballot, LikelyVote, ballot};
use mini_raft_course::what_if::repair::win_once_back;
use mini_raft_course::what_if::risk::{Risk, risk};

use super::strings;
use crate::text::{TWO_MAJORITIES, plural};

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
            of_ballot(&ballot(world, machine)) + &strings::once_back(world, machine)
        }
        (Question::CouldBeLost(node), Mark::Entry(entry)) => of_risk(world, &risk(world, *node, entry)),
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
    let granted = ballot.granted();
    if ballot.votes.is_empty() {
        return strings::ballot(ballot);
    }
    let votes = format!("It would get {}", plural(granted.len() as u64, "vote", "votes"));
    if ballot.could_win {
        return votes + ".";
    }
    if granted.len() >= ballot.needed {
        return format!("{votes}.{TWO_MAJORITIES}");
    }
    // A card has room for counts, but not for the names in each of nine reasons.
    let ahead = ballot.refused().filter(|(_, why)| matches!(why, VoteRefusal::LogNotUpToDate { .. })).count();
    let cut_off = ballot.voters(LikelyVote::Unreachable).len();
    let mut text = format!("Only {}.", plural(granted.len() as u64, "vote", "votes"));
    if ahead > 0 {
        text += &format!(" {} more up-to-date.", plural(ahead as u64, "voter is", "voters are"));
    }
    if cut_off > 0 {
        text += &format!(" {} cut off.", plural(cut_off as u64, "server is", "servers are"));
    }
    text
}

fn of_risk(world: &World, risk: &Risk) -> String {
    match risk {
        Risk::Safe => "Every server that can still win has it.".to_owned(),
        Risk::Rival(rival) => match world.machine(rival.node).and_then(|it| win_once_back(world, it)) {
            Some((back, _)) => format!("{} lacks it, and could win {}.", rival.node, strings::once(back)),
            None => format!("{} lacks it, and could still be elected.", rival.node),
        },
        // A lesson asks about such an entry only if a run shows its loss.
        Risk::Undecided => "A server without it can still be elected, and replace it.".to_owned(),
        _ => strings::risk(risk),
    }
}
