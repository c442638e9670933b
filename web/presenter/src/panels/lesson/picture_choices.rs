//! The choices of a question that the student can also click in the picture: servers on the stage, and entries in the logs.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::lesson::{Mark, Question};
use mini_raft_sim::servers::log_of;

use super::view::allows_many;
use crate::msg::Selection;
use crate::session::PageSession;

/// The servers and entries that stand for choices. There are none unless a question waits for its answer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PictureChoices {
    choices: Vec<(Selection, AnswerPart)>,
    /// Whether the answer can have several of them.
    pub many: bool,
}

impl PictureChoices {
    /// The choice for which this object stands.
    pub fn at(&self, object: Selection) -> Option<&AnswerPart> {
        self.choices.iter().find(|(other, _)| *other == object).map(|(_, part)| part)
    }
}

pub fn picture_choices(session: &PageSession) -> PictureChoices {
    let open = session.course.lesson_of(session.run()).filter(|open| open.attempt.waits_for_answer());
    let Some(open) = open else { return PictureChoices::default() };
    let question = &open.attempt.lesson.prediction.answer;
    let mut choices = Vec::new();
    for mark in question.marks(open.world_of_question()) {
        if let Some(object) = object_of(mark, question, session) {
            choices.push((object, AnswerPart::Mark(mark)));
        }
    }
    PictureChoices { choices, many: allows_many(open) }
}

/// Changes an answer after a click on a choice. Among `many`, that adds or removes it. Otherwise it is the whole answer.
pub fn choose(answer: &mut Vec<AnswerPart>, part: &AnswerPart, many: bool) {
    if !many {
        answer.clear();
    }
    if answer.contains(part) {
        answer.retain(|other| other != part);
    } else {
        answer.push(part.clone());
    }
}

fn object_of(mark: Mark, question: &Question, session: &PageSession) -> Option<Selection> {
    match (mark, question) {
        (Mark::Node(node), _) => Some(Selection::Node(node.0)),
        (
            Mark::Entry(id),
            Question::Removed(node) | Question::CouldBeLost(node) | Question::Forgotten(node),
        ) => {
            // A student who looks back may see another entry at this index.
            let shown = log_of(session.world().machine(*node)?).get(id.index)?;
            (shown.id() == id).then_some(Selection::Entry { node: node.0, index: id.index.0 })
        }
        _ => None,
    }
}
