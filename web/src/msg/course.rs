//! Messages about the lessons.

use mini_raft_course::syllabus::Unit;

use super::Direction;

/// A message about the lessons.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CourseMsg {
    /// Opens a lesson where the student left it, or a question.
    Open(Unit),
    /// Closes the card of the lesson. The run stays.
    Leave,
    /// Shows the run of the lesson again, after another one.
    Return,
    /// Shows this step.
    GoTo(usize),
    /// Shows the next or the previous step.
    Turn(Direction),
    /// Answers the question with these choices, or with a number.
    Answer(Vec<String>),
    /// Gives the next hint.
    Hint,
    /// Begins the current step again.
    StartOver,
    /// Plays the solution.
    Show,
    /// Plays what shows that this mark of the answer was wrong, or missing.
    ShowMark(usize),
    /// Saves the progress as a file.
    Save,
}
