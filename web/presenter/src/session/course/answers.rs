//! The possible answers of a question in words, and why each is right or wrong.

use mini_raft_core::lesson::{Lesson, Logs, Mark, Question, RightAnswer};
use mini_raft_core::raft::EntryId;
use mini_raft_core::scenario::Step;
use mini_raft_core::sim::World;
use mini_raft_core::time::Micros;
use mini_raft_course::decision::{Case, Decision};

use crate::model::what_if::reasons::reasons;
use crate::text::{self, condition, lesson as texts};

/// A possible answer, once the question is answered or skipped.
#[derive(Clone, Debug, PartialEq)]
pub struct CheckedChoice {
    pub name: String,
    /// Whether it is the right answer, or a part of it.
    pub is_right: bool,
    /// Whether the student chose it. `None` without an answer, and if the choices had other words then.
    pub is_chosen: Option<bool>,
    /// Why it is right or wrong.
    pub why: String,
    /// The steps that show a mistake in the run of the question. Empty if there are none.
    pub steps: Vec<Step>,
    /// When these steps have shown it.
    pub shown_at: Micros,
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

/// Returns all choices with their reasons. Of numbers and commit indexes, these are the student's and the right one.
pub(super) fn checked_choices(
    lesson: &Lesson,
    case: Option<&Case>,
    said: Option<&str>,
    right: &[String],
) -> Vec<CheckedChoice> {
    let (question, because) = (&lesson.prediction.answer, &lesson.prediction.because);
    let mut choices = Vec::new();
    let mut add = |name: String, why: String| {
        choices.push(CheckedChoice {
            is_right: right.contains(&name),
            name,
            is_chosen: None,
            why,
            steps: Vec::new(),
            shown_at: Micros::ZERO,
        });
    };
    let (only, mut marks) = (right.concat(), Vec::new());
    let wrong = said.filter(|said| *said != only);
    match (question, case) {
        (_, Some(case)) => {
            let other = match case.decision {
                Decision::GrantVote => Some(Decision::RefuseVote),
                Decision::RefuseVote => Some(Decision::GrantVote),
                Decision::AcceptEntries { .. } => Some(Decision::RefuseEntries),
                Decision::RefuseEntries => Some(Decision::AcceptEntries { removed: Vec::new() }),
                Decision::CommitIndex(_) => None,
            };
            add(only, text::decision::clause(case));
            if let Some(other) = wrong.map(str::to_owned).or(other.as_ref().map(text::decision::answer)) {
                add(other, "That breaks this rule.".to_owned());
            }
        }
        (Question::Number { .. }, _) => {
            if let Some(wrong) = wrong {
                let is_less = wrong.parse::<u64>().ok() < only.parse().ok();
                add(
                    wrong.to_owned(),
                    if is_less { "That is too few." } else { "That is too many." }.to_owned(),
                );
            }
            add(only, because.clone());
        }
        (Question::Choices(all) | Question::Several(all), _) => {
            for (position, choice) in all.iter().enumerate() {
                let why = match (lesson.guide.reasons.get(position), right.contains(&choice.say)) {
                    (Some(Some(why)), _) => why.clone(),
                    (_, true) if matches!(question, Question::Choices(_)) => because.clone(),
                    (_, true) => format!("In the run, {}.", condition::clause(&choice.when)),
                    (_, false) => format!("In the run, {}.", condition::opposite(&choice.when)),
                };
                add(choice.say.clone(), why);
            }
        }
        (Question::Logs(logs), _) => {
            (0..logs.logs.len())
                .for_each(|position| add(texts::log(&logs.logs[position]), why_log(logs, position)));
        }
        _ => {
            for (mark, why) in reasons(lesson) {
                add(name(&mark), why);
                marks.push(mark);
            }
        }
    }
    let names: Vec<&str> = choices.iter().map(|choice| &*choice.name).collect();
    let Some(chosen) = said.and_then(|said| texts::chosen(said, &names)) else { return choices };
    for (position, choice) in choices.iter_mut().enumerate() {
        choice.is_chosen = Some(chosen.contains(&position));
        if lesson.cards.is_empty() && choice.is_chosen != Some(choice.is_right) {
            (choice.steps, choice.shown_at) =
                marks.get(position).map(|mark| lesson.demonstration(*mark)).unwrap_or_default();
        }
    }
    choices
}

/// Says why a log can exist, or why not.
fn why_log(logs: &Logs, position: usize) -> String {
    let (log, beside) = (&logs.logs[position], logs.beside.as_deref().unwrap_or_default());
    let shared = log.iter().zip(beside).take_while(|(ours, theirs)| ours == theirs).count();
    if let Some(gap) = log.iter().position(|term| *term == 0) {
        format!("Entry {} is missing.", gap + 1)
    } else if let Some(fall) = log.windows(2).position(|pair| pair[0] > pair[1]) {
        format!("The term falls at entry {}.", fall + 2)
    } else if let Some(term) = logs.term_with_two_pasts(position) {
        format!("Both have term {term}, but other entries before it.")
    } else if logs.beside.is_none() {
        "It has no gap, and its terms never fall.".to_owned()
    } else if shared == log.len() {
        format!("The other log begins with the same {}.", text::plural(shared as u64, "entry", "entries"))
    } else {
        format!("From entry {} on, it has entries that the other may have missed.", shared + 1)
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
