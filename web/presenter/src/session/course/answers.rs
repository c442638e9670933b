//! The possible answers of a question in words, and why each is right or wrong.

use mini_raft_core::lesson::{Lesson, Logs, Mark, Question};
use mini_raft_core::scenario::Step;
use mini_raft_core::sim::World;
use mini_raft_core::time::Micros;
use mini_raft_course::answer::{AnswerPart, is_same_answer};
use mini_raft_course::decision::{Case, Decision};
use mini_raft_course::progress::LessonProgress;

use super::stored_answers;
use crate::msg::Unit;
use crate::session::course::reasons::reasons;
use crate::text::{self, condition, lesson as texts};
use crate::{t, tr, trn};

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
    texts::answer(&Vec::from_iter(answer.iter().map(|part| name(unit, lesson, part))))
}

/// Returns the right answer. This plays the lesson's run.
pub(in crate::session) fn right_answer(lesson: &Lesson) -> Vec<AnswerPart> {
    lesson.answer().map(AnswerPart::all_of).unwrap_or_default()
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
    let (question, because) = (&lesson.prediction.answer, texts::words(unit, &lesson.prediction.because));
    let mut choices = Vec::new();
    let mut add = |part: AnswerPart, why: String| {
        choices.push(CheckedChoice {
            is_right: right.contains(&part),
            name: name(unit, lesson, &part),
            part,
            is_chosen: None,
            why,
            steps: Vec::new(),
            shown_at: Micros::ZERO,
        });
    };
    let wrong = given.and_then(<[_]>::first).filter(|part| !right.contains(part)).cloned();
    match (question, case) {
        (_, Some(case)) => {
            let other = match case.decision {
                Decision::GrantVote => Some(Decision::RefuseVote),
                Decision::RefuseVote => Some(Decision::GrantVote),
                Decision::AcceptEntries { .. } => Some(Decision::RefuseEntries),
                Decision::RefuseEntries => Some(Decision::AcceptEntries { removed: Vec::new() }),
                Decision::CommitIndex(_) => None,
            };
            add(AnswerPart::Decision(case.decision.clone()), text::decision::clause(case));
            if let Some(other) = wrong.or(other.map(AnswerPart::Decision)) {
                add(other, tr!("That breaks this rule."));
            }
        }
        (Question::Number { .. }, _) => {
            if let (Some(AnswerPart::Number(typed)), [AnswerPart::Number(count)]) = (wrong, right) {
                let why = if typed < *count { t!("That is too few.") } else { t!("That is too many.") };
                add(AnswerPart::Number(typed), why.to_owned());
            }
            right.iter().for_each(|count| add(count.clone(), because.to_owned()));
        }
        (Question::Choices(all) | Question::Several(all), _) => {
            for (position, choice) in all.iter().enumerate() {
                let part = AnswerPart::Choice(position);
                let why = match (lesson.guide.reasons.get(position), right.contains(&part)) {
                    (Some(Some(why)), _) => texts::words(unit, why).to_owned(),
                    (_, true) if matches!(question, Question::Choices(_)) => because.to_owned(),
                    (_, true) => tr!("In the run, {condition}.", condition = condition::clause(&choice.when)),
                    (_, false) => {
                        tr!("In the run, {condition}.", condition = condition::opposite(&choice.when))
                    }
                };
                add(part, why);
            }
        }
        (Question::Logs(logs), _) => {
            (0..logs.logs.len())
                .for_each(|position| add(AnswerPart::Choice(position), why_log(logs, position)));
        }
        _ => reasons(lesson).into_iter().for_each(|(mark, why)| add(AnswerPart::Mark(mark), why)),
    }
    let is_offered = |part: &AnswerPart| choices.iter().any(|choice| choice.part == *part);
    let Some(given) = given.filter(|given| given.iter().all(is_offered)) else { return choices };
    for choice in &mut choices {
        choice.is_chosen = Some(given.contains(&choice.part));
        if let AnswerPart::Mark(mark) = choice.part
            && lesson.cards.is_empty()
            && choice.is_chosen != Some(choice.is_right)
        {
            (choice.steps, choice.shown_at) = lesson.demonstration(mark);
        }
    }
    choices
}

/// Says why a log can exist, or why not.
fn why_log(logs: &Logs, position: usize) -> String {
    let (log, beside) = (&logs.logs[position], logs.beside.as_deref().unwrap_or_default());
    let shared = log.iter().zip(beside).take_while(|(ours, theirs)| ours == theirs).count();
    if let Some(gap) = log.iter().position(|term| *term == 0) {
        tr!("Entry {index} is missing.", index = gap + 1)
    } else if let Some(fall) = log.windows(2).position(|pair| pair[0] > pair[1]) {
        tr!("The term goes down at entry {index}.", index = fall + 2)
    } else if let Some(term) = logs.term_with_two_pasts(position) {
        tr!("Both logs have term {term}, but they differ before it.")
    } else if logs.beside.is_none() {
        tr!("It has no gap, and its terms never go down.")
    } else if shared == log.len() {
        trn!(
            "The other log begins with the same entry.",
            "The other log begins with the same {count} entries.",
            shared,
            count = shared
        )
    } else {
        tr!("The other log may have missed the entries from {index} on.", index = shared + 1)
    }
}

fn name(unit: Unit, lesson: &Lesson, part: &AnswerPart) -> String {
    match part {
        AnswerPart::Choice(position) => match &lesson.prediction.answer {
            Question::Choices(all) | Question::Several(all) => {
                all.get(*position).map(|it| texts::choice(unit, lesson, &it.say).to_owned())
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
