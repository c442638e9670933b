//! An answer to a question, as a value. It is the same in every language, and whatever words the choices have.

use serde::{Deserialize, Serialize};

use crate::lesson::{Decision, Mark, RightAnswer};

/// What a student has chosen, marked or typed. An answer has any number of these, in any order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AnswerPart {
    /// The position of a choice or a log, counted from 0.
    Choice(usize),
    Number(u64),
    Mark(Mark),
    Decision(Decision),
}

impl AnswerPart {
    /// Returns the parts of the right answer.
    pub fn all_of(answer: RightAnswer) -> Vec<AnswerPart> {
        match answer {
            RightAnswer::Choice(position) => vec![AnswerPart::Choice(position)],
            RightAnswer::Choices(positions) => positions.into_iter().map(AnswerPart::Choice).collect(),
            RightAnswer::Number(number) => vec![AnswerPart::Number(number)],
            RightAnswer::Nodes(nodes) => nodes.into_iter().map(Mark::Node).map(AnswerPart::Mark).collect(),
            RightAnswer::Entries(_, entries) => {
                entries.into_iter().map(Mark::Entry).map(AnswerPart::Mark).collect()
            }
            RightAnswer::Marks(marks) => marks.into_iter().map(AnswerPart::Mark).collect(),
            RightAnswer::Decision(decision) => vec![AnswerPart::Decision(decision)],
        }
    }
}

/// Whether two answers have the same parts.
pub fn is_same_answer(one: &[AnswerPart], other: &[AnswerPart]) -> bool {
    one.iter().all(|part| other.contains(part)) && other.iter().all(|part| one.contains(part))
}
