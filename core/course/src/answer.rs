//! An answer to a question, as a value. It is the same in every language, and whatever words the choices have.

use mini_raft_protocol::NodeId;
use serde::{Deserialize, Serialize};

use crate::lesson::{Decision, Mark};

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
    /// Returns the answer that picks the choices at these positions.
    pub fn choices(positions: Vec<usize>) -> Vec<AnswerPart> {
        positions.into_iter().map(AnswerPart::Choice).collect()
    }

    /// Returns the answer that consists of these marks.
    pub fn marks(marks: Vec<Mark>) -> Vec<AnswerPart> {
        marks.into_iter().map(AnswerPart::Mark).collect()
    }

    /// Returns the answer that marks these nodes.
    pub fn nodes(nodes: Vec<NodeId>) -> Vec<AnswerPart> {
        nodes.into_iter().map(|node| AnswerPart::Mark(Mark::Node(node))).collect()
    }
}

/// Whether two answers have the same parts.
pub fn is_same_answer(one: &[AnswerPart], other: &[AnswerPart]) -> bool {
    one.iter().all(|part| other.contains(part)) && other.iter().all(|part| one.contains(part))
}
