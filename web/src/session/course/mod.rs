//! The course on the page: which lesson is open, and the run on the screen that belongs to it. The crate
//! `mini-raft-course` knows the order of the lessons, and judges their tasks.

pub(super) mod answers;
mod author;
mod open_lesson;
#[cfg(test)]
mod tests;

use mini_raft_core::lesson::Lesson;
use mini_raft_core::scenario::Mistakes;
use mini_raft_core::scenario::link::text_to_link;
use mini_raft_core::sim::Setup;
use mini_raft_core::time::Micros;
use mini_raft_course::attempt::{Attempt, AttemptState, DemoStep, LessonPart};
use mini_raft_course::progress::{LessonProgress, Progress};
use mini_raft_course::syllabus::Syllabus;
use serde::{Deserialize, Serialize};

pub use self::answers::{WrongMark, choices};
pub use self::author::{lesson_draft, lesson_suggestions};
pub use self::open_lesson::OpenLesson;
use super::outbox::{Download, Outbox};
use super::player::Player;
use super::run::ActiveRun;
use crate::model::fragment::{LessonLink, lesson_link};
use crate::msg::{CourseMsg, Direction, Unit};

/// The lessons, the student's progress in each, and the open one.
#[derive(Default)]
pub struct Course {
    /// The lessons in their order, and the progress.
    pub syllabus: Syllabus,
    /// The progress when it was last merged with the browser's storage.
    synced: Progress,
    /// The file of the last lesson that somebody has made.
    own_file: String,
    /// That file, packed for a link. Empty if it is too long.
    own_link: String,
    /// The student's progress in that lesson.
    own_progress: LessonProgress,
    open: Option<OpenLesson>,
    /// Whether the student has left the open lesson. The run and the step stay as they are.
    is_left: bool,
}

/// The part of a bookmark that says where the student is in a lesson.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct LessonBookmark {
    unit: Unit,
    /// The file of a teacher's lesson.
    own_file: Option<String>,
    /// For a teacher's lesson and for practice, this has the only copy of the answers.
    state: AttemptState,
}

impl Course {
    /// The open lesson.
    pub fn open(&self) -> Option<&OpenLesson> {
        self.open.as_ref().filter(|_| !self.is_left)
    }

    /// The open lesson, if this is its run.
    pub fn lesson_of(&self, run: &ActiveRun) -> Option<&OpenLesson> {
        self.open().filter(|open| open.owns(run))
    }

    /// The lesson that the student has left, if this is its run.
    pub(super) fn left_lesson_of(&self, run: &ActiveRun) -> Option<Unit> {
        self.open.as_ref().filter(|open| self.is_left && open.owns(run)).map(|open| open.unit)
    }

    /// The link to the current step of the open lesson.
    pub fn link(&self) -> String {
        let link = |open: &OpenLesson| lesson_link(open.unit, &self.own_link, open.progress().at);
        self.open().map(link).unwrap_or_default()
    }

    /// Whether the student is at the last step of a lesson of the course.
    pub fn is_at_end_of_lesson(&self) -> bool {
        self.open().is_some_and(|open| open.attempt.part() == LessonPart::Idea && open.name.is_some())
    }

    /// Whether the student has opened a lesson or answered a question.
    pub fn is_begun(&self) -> bool {
        self.syllabus.progress != Progress::default()
    }

    /// The progress, if it has changed since the last [`Course::sync`].
    pub fn unsynced(&self) -> Option<String> {
        (self.syllabus.progress != self.synced).then(|| self.syllabus.progress.to_json())
    }

    /// Whether this tab has an answer or a solved task that is newer than the last [`Course::sync`].
    pub fn has_new_result(&self) -> bool {
        self.syllabus.progress.result_count() > self.synced.result_count()
    }

    /// Merges the progress with the text in the browser's storage, which another tab may have changed. Returns the text
    /// to store, unless the storage has it already.
    pub fn sync(&mut self, stored: &str) -> Option<String> {
        let stored = Progress::from_json(stored).and_then(Result::ok).unwrap_or_default();
        let mut merged = stored.clone();
        merged.add_changes(&self.synced, &self.syllabus.progress);
        let text = (merged != stored).then(|| merged.to_json());
        // Another tab does not turn the pages of this one.
        if let Some(open) = &self.open
            && let Some(progress) = open.name.as_ref().and_then(|name| merged.lessons.get_mut(name))
        {
            progress.at = open.progress().at;
        }
        self.synced = merged.clone();
        self.replace_progress(merged);
        text
    }

    pub(super) fn update(&mut self, msg: CourseMsg, player: &mut Player, outbox: &mut Outbox) {
        player.notices.clear_refusal();
        let (unit, step) = self.open().map(|open| (open.unit, open.progress().at)).unzip();
        let step = step.unwrap_or_default();
        match msg {
            CourseMsg::Open(unit) => self.open_unit(unit, None, player),
            CourseMsg::Leave => self.leave(),
            CourseMsg::Return => self.change_open(|open| open.return_to_run(player)),
            CourseMsg::GoTo(step) => match unit {
                // The steps of a sheet are its questions.
                Some(Unit::Question { sheet, .. }) => {
                    self.open_unit(Unit::Question { sheet, question: step }, None, player)
                }
                _ => self.go_to_step(step, player),
            },
            CourseMsg::Turn(Direction::Next) => self.go_to_step(step + 1, player),
            CourseMsg::Turn(Direction::Previous) => match unit.and_then(Unit::previous) {
                Some(unit) => self.open_unit(unit, None, player),
                None => self.go_to_step(step.saturating_sub(1), player),
            },
            CourseMsg::Answer(said) => self.answer(&said, player),
            CourseMsg::Hint => self.change_open(|open| open.attempt.state.hints += 1),
            CourseMsg::StartOver => self.change_open(|open| open.begin_run(player)),
            CourseMsg::Show => self.change_open(|open| open.show_solution(player)),
            CourseMsg::ShowMark(position) => self.change_open(|open| open.show_mark(position, player)),
            CourseMsg::Save => outbox.download = Some(self.download()),
        }
        if self.lesson_of(&player.run).is_some_and(|open| open.attempt.waits_for_answer()) {
            player.set_playing(false);
        }
    }

    /// Judges the current card or task, after the run has moved.
    pub(super) fn on_move(&mut self, player: &mut Player) {
        if self.lesson_of_mut(&player.run).is_some_and(|open| open.judge(player)) {
            self.store_progress();
        }
    }

    /// If the current card or task has just come true while the run plays, stops at that moment and returns true.
    pub(super) fn pause_if_just_met(&mut self, player: &mut Player) -> bool {
        self.lesson_of_mut(&player.run).is_some_and(|open| open.pause_if_just_met(player))
    }

    /// Executes the steps of a demonstration that are due. Returns the time of the next one.
    pub(super) fn play_demo(&mut self, player: &mut Player) -> Option<Micros> {
        loop {
            let attempt = &mut self.lesson_of_mut(&player.run)?.attempt;
            match attempt.take_demo_step(player.run.now()) {
                Some(DemoStep::Execute(command)) => {
                    if let Err(why) = player.execute(&[command]) {
                        player.notices.refuse(why);
                    }
                    self.on_move(player);
                    self.pause_if_just_met(player);
                }
                Some(DemoStep::End) => player.set_playing(false),
                None => return attempt.next_demo_at(),
            }
        }
    }

    /// Stops a demonstration, because the student has taken over.
    pub(super) fn stop_demo(&mut self) {
        self.open.iter_mut().for_each(|open| open.attempt.stop_demo());
    }

    /// Begins the current task anew with these settings. Returns false if there is no task that allows them.
    pub(super) fn begin_task_with(&mut self, setup: &Setup, player: &mut Player) -> bool {
        let has_begun =
            self.lesson_of_mut(&player.run).is_some_and(|open| open.begin_task_with(setup, player));
        if has_begun {
            self.store_progress();
        }
        has_begun
    }

    fn lesson_of_mut(&mut self, run: &ActiveRun) -> Option<&mut OpenLesson> {
        self.open.as_mut().filter(|open| !self.is_left && open.owns(run))
    }

    pub(super) fn leave(&mut self) {
        self.is_left = true;
    }

    /// Opens the step that a link names.
    pub(super) fn open_link(&mut self, link: LessonLink, player: &mut Player) -> Result<(), String> {
        match link.unit {
            Unit::Lesson(lesson) if lesson >= self.syllabus.lessons().len() => {
                return Err(format!("there are only {} lessons", self.syllabus.lessons().len()));
            }
            Unit::Question { sheet, question } if question >= self.syllabus.questions(sheet).len() => {
                return Err("there is no such question".to_owned());
            }
            unit => self.open_unit(unit, link.step, player),
        }
        Ok(())
    }

    /// Opens the lesson of a file or a link, at this step.
    pub(super) fn open_own(&mut self, file: &str, step: usize, player: &mut Player) -> Result<(), Mistakes> {
        self.enter_own(file)?;
        self.change_open(|open| {
            open.attempt.go_to(step);
            open.begin_run(player);
            open.set_speed(player);
        });
        Ok(())
    }

    /// The file of the last lesson that somebody has made.
    pub(super) fn own_file(&self) -> &str {
        &self.own_file
    }

    /// The progress as a file.
    pub(super) fn download(&self) -> Download {
        let text = self.syllabus.progress.to_json();
        Download { name: "mini-raft-progress.json".to_owned(), kind: "application/json", text }
    }

    /// Adds the progress of a file. Returns `None` if the text is another kind of file, and an error if it is damaged.
    pub(super) fn merge_file(&mut self, text: &str) -> Option<Result<(), String>> {
        Some(Progress::from_json(text)?.map(|file| {
            let mut merged = self.syllabus.progress.clone();
            merged.add_file(&file);
            self.replace_progress(merged);
        }))
    }

    /// Returns the bookmark of the open lesson, if this is its run.
    pub(super) fn bookmark(&self, run: &ActiveRun) -> Option<LessonBookmark> {
        let open = self.lesson_of(run)?;
        let own_file = (open.unit == Unit::Own).then(|| self.own_file.clone());
        Some(LessonBookmark { unit: open.unit, own_file, state: open.attempt.state.clone() })
    }

    /// Opens the lesson of a bookmark at its step, with a new run that has the same judges as the saved one.
    pub(super) fn resume(&mut self, bookmark: &LessonBookmark, player: &mut Player) -> Option<()> {
        match &bookmark.own_file {
            Some(file) => self.enter_own(file).ok()?,
            None => _ = self.enter(bookmark.unit),
        }
        self.open
            .as_mut()
            .filter(|open| open.unit == bookmark.unit)?
            .resume(bookmark.state.clone(), player)?;
        self.store_progress();
        Some(())
    }

    /// Opens a lesson, at this step or where the student left it, or a question.
    fn open_unit(&mut self, unit: Unit, step: Option<usize>, player: &mut Player) {
        let is_new = self.enter(unit);
        self.change_open(|open| {
            open.attempt.go_to(step.unwrap_or(open.progress().at));
            if is_new || step.is_some() {
                open.begin_run(player);
            } else {
                open.return_to_run(player);
                open.begin_run_if_needed(player);
            }
            if is_new {
                open.set_speed(player);
            }
        });
    }

    fn go_to_step(&mut self, step: usize, player: &mut Player) {
        let Some(open) = self.open() else { return };
        if step < open.attempt.parts.len() {
            self.change_open(|open| {
                open.attempt.go_to(step);
                open.begin_run_if_needed(player);
                open.judge(player);
            });
        } else if let Some(next) = self.syllabus.next(open.unit) {
            self.open_unit(next, None, player);
        }
    }

    fn answer(&mut self, said: &[String], player: &mut Player) {
        self.change_open(|open| open.answer(said));
        let Some((unit, progress)) = self.open().map(|open| (open.unit, open.progress().clone())) else {
            return;
        };
        if let Unit::Practice(number) = unit {
            self.syllabus.record_practice(number, &progress);
        }
        // If no card shows the answer, the page tells it beside the question.
        if !progress.seen {
            self.go_to_step(progress.at + 1, player);
        }
    }

    /// Opens a lesson or a question. Returns false if it was open, so that its run exists, or if there is none.
    fn enter(&mut self, unit: Unit) -> bool {
        self.is_left = false;
        if self.open.as_ref().is_some_and(|open| open.unit == unit) {
            return false;
        }
        self.syllabus.lesson(unit).map(|lesson| self.replace_lesson(unit, lesson)).is_some()
    }

    /// Opens a lesson that somebody has made. The answers stay if it is the same file as the last one.
    fn enter_own(&mut self, file: &str) -> Result<(), Mistakes> {
        let lesson = Lesson::from_json(file)?;
        lesson.verify()?;
        if file != self.own_file {
            self.own_progress = LessonProgress::default();
        }
        (self.is_left, self.own_file) = (false, file.to_owned());
        self.own_link = text_to_link(file).unwrap_or_default();
        self.replace_lesson(Unit::Own, lesson);
        Ok(())
    }

    fn replace_lesson(&mut self, unit: Unit, lesson: Lesson) {
        let progress =
            if unit == Unit::Own { self.own_progress.clone() } else { self.syllabus.progress_of(unit) };
        let attempt = Attempt::new(lesson, progress);
        // The run of the previous lesson now belongs to this one, so it is replaced and not kept.
        let run_id = self.open.as_ref().and_then(|open| open.run_id);
        self.open = Some(OpenLesson::new(unit, self.syllabus.name(unit), attempt, run_id));
    }

    /// Changes the open lesson, and keeps its progress.
    fn change_open(&mut self, change: impl FnOnce(&mut OpenLesson)) {
        if let Some(open) = self.open.as_mut().filter(|_| !self.is_left) {
            change(open);
            self.store_progress();
        }
    }

    fn store_progress(&mut self) {
        let Some(open) = &self.open else { return };
        if let Some(name) = &open.name {
            self.syllabus.progress.lessons.insert(name.clone(), open.progress().clone());
        } else if open.unit == Unit::Own {
            self.own_progress = open.progress().clone();
        }
    }

    fn replace_progress(&mut self, progress: Progress) {
        self.syllabus.progress = progress;
        let Some(open) = self.open.as_mut().filter(|open| open.name.is_some()) else { return };
        let progress = self.syllabus.progress_of(open.unit);
        if self.syllabus.name(open.unit) != open.name || progress.at != open.progress().at {
            // The run on the screen belongs to another step, or to a question that has moved in its sheet.
            self.open = None;
        } else {
            open.set_progress(progress);
        }
    }
}
