//! The lessons: which one is open, how far the student has come, and the run that belongs to it.

mod author;
mod bookmark;
mod course;
mod marks;
mod progress;
mod run;
#[cfg(test)]
mod tests;

use mini_raft_core::judge::Standing;
use mini_raft_core::lesson::Lesson;
use mini_raft_core::scenario::Mistakes;
use mini_raft_core::sim::Command;
use mini_raft_core::time::Micros;

pub use self::author::{LessonForm, Suggestion, Suggestions};
pub(super) use self::bookmark::LessonBookmark;
pub use self::course::{Course, LessonPart, OpenLesson};
pub use self::marks::{WrongMark, choices};
pub use self::progress::LessonProgress;
use super::PageSession;
use crate::model::fragment::LessonLink;
use crate::msg::{CourseMsg, Direction, Unit};

impl PageSession {
    /// Whether the page shows the run of the open lesson.
    pub fn shows_lesson(&self) -> bool {
        self.shown_lesson().is_some()
    }

    /// The open lesson, while the page shows its run.
    fn shown_lesson(&self) -> Option<&OpenLesson> {
        self.course.open().filter(|open| open.run_number == self.run_number())
    }

    /// Whether the student has not answered the question of the lesson yet, nor skipped it. Until then, the page explains
    /// nothing.
    pub fn is_asked(&self) -> bool {
        let Some(open) = self.shown_lesson() else { return false };
        let progress = self.course.progress();
        progress.said.is_none() && open.parts[progress.at..].contains(&LessonPart::Question)
    }

    /// How the current card or task stands; `None` if only the student knows.
    pub fn standing(&self) -> Option<Standing> {
        self.branches.timeline().present().standing(self.judge()?)
    }

    /// When the current card or task came true, if it has. Unlike its standing, this costs nothing.
    fn met_at(&self) -> Option<Micros> {
        self.branches.timeline().present().judges().get(self.judge()?)?.met_at()
    }

    /// The place of the judge of the current card or task.
    fn judge(&self) -> Option<usize> {
        let open = self.shown_lesson()?;
        match self.course.part()? {
            // Other judges watch a run that belongs to a task.
            LessonPart::Card(card) if open.own_run_of.is_none() => open.lesson.judge_of_card(card),
            LessonPart::Task(task) => open.lesson.judge_of_task(task),
            _ => None,
        }
    }

    /// Why the current task does not allow these commands, if it does not.
    pub(super) fn forbidden_in_task(&self, commands: &[Command]) -> Option<String> {
        let open = self.shown_lesson()?;
        let LessonPart::Task(task) = self.course.part()? else { return None };
        let task = &open.lesson.tasks[task];
        commands.iter().find_map(|command| task.forbids(command)).map(str::to_owned)
    }

    /// Whether the question of the lesson is on the screen, without an answer: the run waits for it.
    pub(super) fn waits_for_answer(&self) -> bool {
        self.is_asked() && self.course.part() == Some(LessonPart::Question)
    }

    pub(super) fn learn(&mut self, msg: CourseMsg) {
        self.refusal = None;
        match msg {
            CourseMsg::Open(unit) => self.open_lesson(unit, None),
            CourseMsg::Leave => self.course.leave(),
            CourseMsg::Return => self.return_to_lesson(),
            CourseMsg::GoTo(step) => match self.course.open().map(|open| open.unit) {
                // The steps of a sheet are its questions.
                Some(Unit::Question { sheet, .. }) => {
                    self.open_lesson(Unit::Question { sheet, question: step }, None);
                }
                _ => self.go_to_step(step),
            },
            CourseMsg::Turn(Direction::Next) => self.go_to_step(self.course.progress().at + 1),
            CourseMsg::Turn(Direction::Previous) => match self.course.previous() {
                Some(unit) => self.open_lesson(unit, None),
                None => self.go_to_step(self.course.progress().at.saturating_sub(1)),
            },
            CourseMsg::Answer(said) => {
                self.course.answer(&said);
                // If no card shows the answer, the page tells it beside the question.
                if !self.course.progress().seen {
                    self.go_to_step(self.course.progress().at + 1);
                }
            }
            CourseMsg::Hint => self.course.give_hint(),
            CourseMsg::StartOver => self.begin_lesson_run(),
            CourseMsg::Show => self.show_how(),
            CourseMsg::ShowMark(position) => self.show_mark(position),
            CourseMsg::Save => self.hand_out(self.course.download()),
        }
        if self.waits_for_answer() {
            self.set_playing(false);
        }
    }

    /// Opens the step that a link names.
    pub(super) fn open_lesson_link(&mut self, link: LessonLink) -> Result<(), String> {
        match link.unit {
            Unit::Lesson(lesson) if lesson >= self.course.lessons().len() => {
                return Err(format!("there are only {} lessons", self.course.lessons().len()));
            }
            Unit::Question { sheet, question } if question >= self.course.questions(sheet).len() => {
                return Err("there is no such question".to_owned());
            }
            unit => self.open_lesson(unit, link.step),
        }
        Ok(())
    }

    /// Opens the lesson of a file or a link, at this step.
    pub(super) fn open_own_lesson(&mut self, text: &str, step: usize) -> Result<(), Mistakes> {
        let lesson = Lesson::from_json(text)?;
        lesson.verify()?;
        self.course.enter_own(lesson, text);
        self.course.go_to(step);
        self.begin_lesson_run();
        self.play_as_fast(self.speed_of_lesson());
        Ok(())
    }

    /// Opens a lesson, at this step or where the student left it, or a question.
    fn open_lesson(&mut self, unit: Unit, step: Option<usize>) {
        // Otherwise, the result of the search would later replace the lesson.
        self.end_hunt();
        let is_new = self.course.enter(unit);
        let at = step.unwrap_or(self.course.progress().at);
        self.course.go_to(at);
        if is_new || step.is_some() {
            self.begin_lesson_run();
        } else {
            self.return_to_lesson();
            if self.needs_another_run() {
                self.begin_lesson_run();
            }
        }
        if is_new {
            self.play_as_fast(self.speed_of_lesson());
        }
    }

    fn go_to_step(&mut self, step: usize) {
        let Some(open) = self.course.open() else { return };
        if step >= open.parts.len() {
            return self.course.next().into_iter().for_each(|next| self.open_lesson(next, None));
        }
        self.course.go_to(step);
        if self.needs_another_run() {
            self.begin_lesson_run();
        }
        self.watch_lesson();
    }
}
