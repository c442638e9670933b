//! The possible answers of a question in words, and what was wrong in an answer.

use mini_raft_core::lesson::{Lesson, Mark, Question, RightAnswer};
use mini_raft_core::raft::EntryId;
use mini_raft_core::scenario::Step;
use mini_raft_core::sim::World;
use mini_raft_course::what_if::ballot::ballot;

use crate::model::what_if::risk::risk;
use crate::model::what_if::strings;
use crate::text::{self, lesson as texts};

/// A mark that was wrong, or that is missing.
#[derive(Clone, Debug, PartialEq)]
pub struct WrongMark {
    /// What was marked, or should have been.
    pub mark: String,
    /// Why.
    pub why: String,
    /// The steps that show it in the run of the question. Empty if there are none.
    pub steps: Vec<Step>,
}

/// Returns the possible answers of a question in this world. A number is typed, so it has none.
pub fn choices(question: &Question, world: &World) -> Vec<String> {
    match question {
        Question::Choices(choices) | Question::Several(choices) => {
            choices.iter().map(|choice| choice.say.clone()).collect()
        }
        Question::Logs(logs) => logs.logs.iter().map(|log| texts::log(log)).collect(),
        _ => question.marks(world).iter().map(name).collect(),
    }
}

/// Returns the parts of an answer in words.
pub(in crate::session) fn in_words(question: &Question, answer: &RightAnswer) -> Vec<String> {
    let say = |position: &usize| match question {
        Question::Choices(choices) | Question::Several(choices) => choices[*position].say.clone(),
        Question::Logs(logs) => texts::log(&logs.logs[*position]),
        _ => String::new(),
    };
    match answer {
        RightAnswer::Choice(position) => vec![say(position)],
        RightAnswer::Choices(positions) => positions.iter().map(say).collect(),
        RightAnswer::Number(number) => vec![number.to_string()],
        RightAnswer::Nodes(nodes) => nodes.iter().map(ToString::to_string).collect(),
        RightAnswer::Entries(_, entries) => entries.iter().map(entry_name).collect(),
        RightAnswer::Marks(marks) => marks.iter().map(name).collect(),
        RightAnswer::Decision(decision) => vec![text::decision::answer(decision)],
    }
}

/// Returns every mark in which the student's answer and the right one differ.
pub(super) fn wrong_marks(lesson: &Lesson, said: &str, right: &[String]) -> Vec<WrongMark> {
    let timeline = lesson.begin(&mut Vec::new());
    let world = timeline.present().world();
    let question = &lesson.prediction.answer;
    let differs = |mark: &Mark| {
        let name = name(mark);
        texts::parts(said).any(|part| part == name) != right.contains(&name)
    };
    let wrong = |mark: Mark| WrongMark {
        mark: name(&mark),
        why: why(question, world, mark),
        steps: lesson.trial(mark),
    };
    question.marks(world).into_iter().filter(differs).map(wrong).collect()
}

/// Explains whether a mark is right, in the words of the overlays of *What if …*.
fn why(question: &Question, world: &World, mark: Mark) -> String {
    match (question, mark) {
        (_, Mark::Node(node)) => {
            world.machine(node).map(|machine| strings::ballot(&ballot(world, machine))).unwrap_or_default()
        }
        (Question::CouldBeLost(node), Mark::Entry(entry)) => strings::risk(&risk(world, *node, entry)),
        (_, Mark::Entry(entry)) => {
            let Question::Forgotten(node) = question else { return String::new() };
            let unsynced = world.machine(*node).and_then(|machine| machine.disk().first_unsynced());
            let is_on_disk = unsynced.is_none_or(|first| entry.index < first);
            if is_on_disk { "It is on the disk." } else { "It is not on the disk yet." }.to_owned()
        }
        (_, Mark::Vote(..)) => "A server tells nobody of its vote before the vote is on its disk.".to_owned(),
        (_, Mark::CommitIndex(_)) => {
            "The commit index is only in memory. The server learns it again from the leader.".to_owned()
        }
    }
}

fn name(mark: &Mark) -> String {
    match mark {
        Mark::Node(node) => node.to_string(),
        Mark::Entry(entry) => entry_name(entry),
        Mark::Vote(candidate, term) => format!("its vote for {candidate} in term {term}"),
        Mark::CommitIndex(index) => format!("its commit index {index}"),
    }
}

fn entry_name(id: &EntryId) -> String {
    format!("entry {} of term {}", id.index.0, id.term.0)
}
