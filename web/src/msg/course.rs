//! Messages about the lessons.

use super::Direction;

/// A lesson, or a question that stands alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Unit {
    /// The lesson at this position of the course.
    Lesson(usize),
    /// A question between two lessons.
    Question {
        /// The position of its sheet.
        sheet: usize,
        /// Its position in the sheet.
        question: usize,
    },
    /// The random question with this number.
    Practice(u64),
    /// A lesson from a file or a link.
    Own,
}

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
