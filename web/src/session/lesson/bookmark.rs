//! The part of a bookmark that says where the student is in a lesson.

use serde::{Deserialize, Serialize};

use super::{LessonPart, LessonProgress};
use crate::msg::Unit;
use crate::session::PageSession;

/// The open lesson, apart from its run.
#[derive(Debug, Serialize, Deserialize)]
pub(in crate::session) struct LessonBookmark {
    unit: Unit,
    /// The file of a teacher's lesson.
    own_file: Option<String>,
    /// The step. For a teacher's lesson and for practice, this is also the only copy of the answers.
    progress: LessonProgress,
    hints: usize,
    was_shown: bool,
    tells_late: bool,
    own_run_of: Option<usize>,
    begun_for: Option<usize>,
}

impl LessonBookmark {
    /// Returns the bookmark of the lesson whose run the session shows.
    pub(in crate::session) fn of(session: &PageSession) -> Option<LessonBookmark> {
        let open = session.shown_lesson()?;
        Some(LessonBookmark {
            unit: open.unit,
            own_file: (open.unit == Unit::Own).then(|| session.course.own_file().to_owned()),
            progress: session.course.progress(),
            hints: open.hints,
            was_shown: open.was_shown,
            tells_late: open.tells_late,
            own_run_of: open.own_run_of,
            begun_for: open.begun_for,
        })
    }

    /// Opens the lesson at its step, with a new run that has the same judges as the saved one.
    pub(in crate::session) fn open(&self, session: &mut PageSession) -> Option<()> {
        match &self.own_file {
            Some(file) => session.open_own_lesson(file, 0).ok()?,
            None => {
                session.course.enter(self.unit);
            }
        }
        let parts = &session.course.open().filter(|open| open.unit == self.unit)?.parts;
        let at = self.progress.at.min(parts.len() - 1);
        let begins_at = parts.iter().position(|part| Some(*part) == self.own_run_of.map(LessonPart::Task));
        session.course.resume(&self.progress);
        session.course.note(|progress| progress.at = begins_at.unwrap_or(0));
        session.begin_lesson_run();
        session.course.note(|progress| progress.at = at);
        let open = session.course.open_mut()?;
        (open.hints, open.was_shown, open.tells_late) = (self.hints, self.was_shown, self.tells_late);
        (open.begun_for, open.met_at) = (self.begun_for, None);
        Some(())
    }
}
