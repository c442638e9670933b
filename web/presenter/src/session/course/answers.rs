//! The possible answers of a question in words, and why each is right or wrong.

use mini_raft_course::answer::{AnswerPart, is_same_answer};
use mini_raft_course::decision::{Case, Decision};
use mini_raft_course::lesson::{Choice, Lesson, Logs, Mark, Question};
use mini_raft_course::progress::LessonProgress;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::World;
use mini_raft_sim::scenario::Step;

use super::stored_answers;
use crate::msg::Unit;
use crate::session::course::reasons::{reasons, why_not_decision, why_not_number};
use crate::text::{self, condition, lesson as texts};
use crate::{tr, trn};

/// A possible answer, once the question is answered or skipped.
#[derive(Clone, Debug, PartialEq)]
pub struct CheckedChoice {
    pub part: AnswerPart,
    pub name: String,
    /// Whether it is the right answer, or a part of it.
    pub is_right: bool,
    /// Whether the student chose it. `None` without an answer, and if the question had other choices then.
    pub is_chosen: Option<bool>,
    /// Why it is right or wrong.
    pub why: String,
    /// The steps that show a mistake in the run of the question. Empty if there are none.
    pub steps: Vec<Step>,
    /// When these steps have shown it.
    pub shown_at: Micros,
}

/// Returns the possible answers of a question in this world, with their words. A number is typed, so it has none.
pub fn choices(unit: Unit, lesson: &Lesson, world: &World) -> Vec<(AnswerPart, String)> {
    let question = &lesson.prediction.answer;
    let parts: Vec<AnswerPart> = match question {
        Question::Choices(all) | Question::Several(all) => (0..all.len()).map(AnswerPart::Choice).collect(),
        Question::Logs(logs) => (0..logs.logs.len()).map(AnswerPart::Choice).collect(),
        _ => question.marks(world).into_iter().map(AnswerPart::Mark).collect(),
    };
    parts.into_iter().map(|part| (part.clone(), name(unit, lesson, &part))).collect()
}

/// Returns an answer in words.
pub(in crate::session) fn in_words(unit: Unit, lesson: &Lesson, answer: &[AnswerPart]) -> String {
    let names: Vec<String> = answer.iter().map(|part| name(unit, lesson, part)).collect();
    texts::answer(&names)
}

/// Returns the right answer. This plays the lesson's run.
pub(in crate::session) fn right_answer(lesson: &Lesson) -> Vec<AnswerPart> {
    lesson.answer().unwrap_or_default()
}

/// Returns the stored answer. `None` without one, and if its verdict shows that the choices have changed since.
pub(super) fn stored_answer(
    question: &Question,
    progress: &LessonProgress,
    right: &[AnswerPart],
) -> Option<Vec<AnswerPart>> {
    match &progress.answer {
        Some(answer) => (is_same_answer(answer, right) != progress.missed).then(|| answer.clone()),
        None => stored_answers::read(progress.said.as_deref()?, question),
    }
}

/// Returns all choices with their reasons. Of numbers and commit indexes, these are the student's and the right one.
pub(super) fn checked_choices(
    unit: Unit,
    lesson: &Lesson,
    case: Option<&Case>,
    given: Option<&[AnswerPart]>,
    right: &[AnswerPart],
) -> Vec<CheckedChoice> {
    let wrong = given.and_then(|given| given.first()).filter(|part| !right.contains(part)).cloned();
    let explained = match case {
        Some(case) => explained_decisions(case, wrong),
        None => explained_choices(unit, lesson, wrong, right),
    };
    let mut choices = Vec::new();
    for (part, why) in explained {
        choices.push(CheckedChoice {
            is_right: right.contains(&part),
            name: name(unit, lesson, &part),
            part,
            is_chosen: None,
            why,
            steps: Vec::new(),
            shown_at: Micros::ZERO,
        });
    }
    let Some(given) = given else { return choices };
    // A stored answer may name a choice that the question does not have.
    let is_still_offered = given.iter().all(|part| choices.iter().any(|choice| choice.part == *part));
    if !is_still_offered {
        return choices;
    }
    for choice in &mut choices {
        choice.is_chosen = Some(given.contains(&choice.part));
        // A question that stands alone has no cards. There, each wrong or missing mark gets a run that shows why.
        if let AnswerPart::Mark(mark) = choice.part
            && lesson.is_only_question()
            && choice.is_chosen != Some(choice.is_right)
        {
            (choice.steps, choice.shown_at) = lesson.demonstration(mark);
        }
    }
    choices
}

/// Returns the right decision and a wrong one, each with its reason. The wrong one is the student's, or else the
/// opposite of the right one.
fn explained_decisions(case: &Case, wrong: Option<AnswerPart>) -> Vec<(AnswerPart, String)> {
    let opposite = match case.decision {
        Decision::GrantVote => Some(Decision::RefuseVote),
        Decision::RefuseVote => Some(Decision::GrantVote),
        Decision::AcceptEntries { .. } => Some(Decision::RefuseEntries),
        Decision::RefuseEntries => Some(Decision::AcceptEntries { removed: Vec::new() }),
        Decision::CommitIndex(_) => None,
    };
    let mut explained = vec![(AnswerPart::Decision(case.decision.clone()), text::decision::clause(case))];
    if let Some(other) = wrong.or(opposite.map(AnswerPart::Decision)) {
        let why = why_not_decision(case, &other);
        explained.push((other, why));
    }
    explained
}

/// Returns the choices of any other question, each with its reason. `wrong` is the student's answer, if it is wrong.
fn explained_choices(
    unit: Unit,
    lesson: &Lesson,
    wrong: Option<AnswerPart>,
    right: &[AnswerPart],
) -> Vec<(AnswerPart, String)> {
    let mut explained = Vec::new();
    match &lesson.prediction.answer {
        Question::Number { .. } => {
            if let (Some(AnswerPart::Number(typed)), [AnswerPart::Number(count)]) = (wrong, right) {
                explained.push((AnswerPart::Number(typed), why_not_number(lesson, typed, *count)));
            }
            let because = texts::words(unit, &lesson.prediction.because);
            for count in right {
                explained.push((count.clone(), because.to_owned()));
            }
        }
        Question::Choices(all) | Question::Several(all) => {
            for (position, choice) in all.iter().enumerate() {
                let part = AnswerPart::Choice(position);
                let why = match &choice.why {
                    Some(why) => texts::words(unit, why).to_owned(),
                    None => why_choice(unit, lesson, choice, right.contains(&part)),
                };
                explained.push((part, why));
            }
        }
        Question::Logs(logs) => {
            for position in 0..logs.logs.len() {
                explained.push((AnswerPart::Choice(position), why_log(logs, position)));
            }
        }
        _ => {
            for (mark, why) in reasons(lesson) {
                explained.push((AnswerPart::Mark(mark), why));
            }
        }
    }
    explained
}

/// Says why a choice is right or wrong, if the lesson gives no reason for that choice.
fn why_choice(unit: Unit, lesson: &Lesson, choice: &Choice, is_right: bool) -> String {
    if is_right && matches!(lesson.prediction.answer, Question::Choices(_)) {
        return texts::words(unit, &lesson.prediction.because).to_owned();
    }
    let condition =
        if is_right { condition::clause(&choice.when) } else { condition::opposite(&choice.when) };
    tr!("In the run, {condition}.")
}

/// Says why a log can exist, or why not.
///
/// A log is a list of terms, with 0 for a missing entry. Positions count from 0, and the sentences' indexes from 1.
fn why_log(logs: &Logs, position: usize) -> String {
    let log = &logs.logs[position];
    let beside = logs.beside.as_deref().unwrap_or_default();
    let shared = log.iter().zip(beside).take_while(|(ours, theirs)| ours == theirs).count();
    if let Some(gap) = log.iter().position(|term| *term == 0) {
        tr!("Entry {index} is missing.", index = gap + 1)
    } else if let Some(fall) = log.windows(2).position(|pair| pair[0] > pair[1]) {
        tr!("The term goes down at entry {index}.", index = fall + 2)
    } else if let Some(term) = logs.term_with_two_pasts(position) {
        tr!("It and the top row have term {term}, but differ before it.")
    } else if logs.beside.is_none() {
        tr!("It has no gap, and its terms never go down.")
    } else if shared == log.len() {
        trn!(
            "The top row begins with the same entry.",
            "The top row begins with the same {count} entries.",
            shared,
            count = shared
        )
    } else {
        tr!("Its entries from {index} on may not have reached the top row.", index = shared + 1)
    }
}

/// Returns a part of an answer in words. Empty for a choice that the question does not have.
fn name(unit: Unit, lesson: &Lesson, part: &AnswerPart) -> String {
    match part {
        AnswerPart::Choice(position) => match &lesson.prediction.answer {
            Question::Choices(all) | Question::Several(all) => {
                all.get(*position).map(|choice| texts::choice(unit, lesson, &choice.say).to_owned())
            }
            Question::Logs(logs) => logs.logs.get(*position).map(|log| texts::log(log)),
            _ => None,
        }
        .unwrap_or_default(),
        AnswerPart::Number(number) => number.to_string(),
        AnswerPart::Mark(Mark::Node(node)) => node.to_string(),
        AnswerPart::Mark(Mark::Entry(id)) => {
            tr!("entry {index} of term {term}", index = id.index, term = id.term)
        }
        AnswerPart::Mark(Mark::Vote(candidate, term)) => tr!("its vote for {candidate} in term {term}"),
        AnswerPart::Mark(Mark::CommitIndex(index)) => tr!("its commit index {index}"),
        AnswerPart::Decision(decision) => text::decision::answer(decision),
    }
}
