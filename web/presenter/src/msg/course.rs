//! Messages about the lessons.

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::syllabus::Unit;

use super::Direction;

/// A message about the lessons.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CourseMsg {
    /// Opens a lesson where the student left it, or a question.
    Open(Unit),
    /// Shows the run of the lesson again, after another one.
    Return,
    /// Shows the page at this position, or this question of a sheet.
    GoTo(usize),
    /// Does what the main button of the page does. A question is answered with [`CourseMsg::Answer`].
    Proceed,
    /// Shows the next or the previous page.
    Turn(Direction),
    /// Answers the question.
    Answer(Vec<AnswerPart>),
    /// Gives the next hint.
    Hint,
    /// Begins the current page again.
    StartOver,
    /// Shows all parts of the page, or only those that the lessons have introduced.
    ShowEverything(bool),
    /// Plays the solution of a task, or the run that answers a question.
    Show,
    /// Plays what shows that the choice at this position is right, or wrong.
    ShowMark(usize),
    /// Plays what follows if all servers decide as the student did.
    ShowConsequence,
    /// Saves the progress as a file.
    Save,
}
