//! The course on the page: which lesson is open, the student's progress, and what the buttons of a lesson do. The crate
//! `mini-raft-course` knows the order of the lessons, and *judges* a run: it checks whether the run has reached the
//! goal.
//!
//! A lesson is a series of pages: *cards* with something to do or to look at, a question and its answer, *tasks* to
//! solve, and a summary. "The card" is also the panel that shows the current page. In a *demonstration*, the lesson
//! performs the steps of a page itself.
//!
//! The lesson that was opened last is kept when the student leaves it, so there are three ways to ask for it:
//!
//! - `open`: if its panel is shown, which happens only in the mode Learn.
//! - `owner_of`: if a given run belongs to it, in any mode. A task is also judged in the laboratory.
//! - `lesson_of`: if both hold.

pub(super) mod answers;
mod author;
mod lesson_slots;
mod open_lesson;
mod reasons;
mod same_action;
mod shown_parts;
pub(super) mod stored_answers;
#[cfg(test)]
mod tests;

use mini_raft_course::answer::AnswerPart;
use mini_raft_course::attempt::{Action, Attempt, DemoStep, Page};
use mini_raft_course::lesson::{Lesson, Task};
use mini_raft_course::progress::{Damaged, Progress, name_of_own};
use mini_raft_course::syllabus::Syllabus;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::{Command, Setup};
use mini_raft_sim::scenario::Mistakes;
use mini_raft_sim::scenario::link::text_to_link;

pub use self::answers::{CheckedChoice, choices};
pub use self::author::{lesson_draft, lesson_key, lesson_suggestions, question_suggestions};
pub(super) use self::lesson_slots::{CardCopy, LessonBookmark};
pub use self::open_lesson::OpenLesson;
pub use self::shown_parts::{Highlight, named_node};
use super::outbox::{Download, Outbox};
use super::player::Player;
use super::run::ActiveRun;
use crate::links::fragment::{LessonLink, lesson_link};
use crate::msg::{CourseMsg, Direction, RunSlot, Selection, Unit};
use crate::text::refusal::of_command;

/// The lessons, the student's progress in each, and the open one.
#[derive(Default)]
pub struct Course {
    /// The lessons in their order, and the progress.
    pub syllabus: Syllabus,
    /// The progress when it was last merged with the browser's storage.
    synced: Progress,
    /// The file of the last lesson that somebody has made, packed for a link. Empty if it is too long.
    own_link: String,
    /// The lesson that was opened last. If the run on the screen is at one of a lesson's slots, it is that lesson.
    open: Option<OpenLesson>,
    /// Whether the page has its card. [`Course::follow_slot`] derives that from the slot and the mode.
    has_card: bool,
}

pub(super) struct DemoPaces {
    pub(super) present: f64,
    /// The pace while there is something to watch.
    pub(super) watching: f64,
}

impl Course {
    /// The lesson whose card the page shows.
    pub fn open(&self) -> Option<&OpenLesson> {
        if self.has_card { self.open.as_ref() } else { None }
    }

    /// The lesson that is open, or was open last.
    pub(crate) fn latest(&self) -> Option<&OpenLesson> {
        self.open.as_ref()
    }

    /// The open lesson, if this is its run.
    pub fn lesson_of(&self, run: &ActiveRun) -> Option<&OpenLesson> {
        self.open().filter(|open| open.owns(run))
    }

    /// Why these commands are not allowed, if this is the run of a task that forbids them. That holds in every mode,
    /// because the student can return to the task with this run.
    pub(super) fn why_forbidden(&self, run: &ActiveRun, commands: &[Command]) -> Option<&str> {
        let open = self.owner_of(run)?;
        open.attempt.forbids(commands).map(|why| open.words(why))
    }

    /// The task to which this run belongs, in any mode.
    fn task_of(&self, run: &ActiveRun) -> Option<&Task> {
        self.owner_of(run)?.attempt.task_of_run()
    }

    /// Whether this is the run of a task by hand that must not go on by itself.
    pub(crate) fn forbids_running(&self, run: &ActiveRun) -> bool {
        self.task_of(run).is_some_and(|task| task.only_moves)
    }

    /// Whether this is the run of a task that forbids big moves.
    pub(crate) fn forbids_big_moves(&self, run: &ActiveRun) -> bool {
        self.task_of(run).is_some_and(|task| task.only_small_moves)
    }

    /// Whether such a task forbids *Deliver all* too, because its solution does without.
    pub(crate) fn forbids_delivering_all(&self, run: &ActiveRun) -> bool {
        let Some(task) = self.task_of(run).filter(|task| task.only_small_moves) else { return false };
        !task
            .solution
            .iter()
            .any(|step| matches!(&step.command, Command::Release(filter) if filter.id.is_none()))
    }

    /// Returns a text of this run's lesson as the page shows it.
    pub(super) fn words<'a>(&'a self, run: &ActiveRun, written: &'a str) -> &'a str {
        self.owner_of(run).map_or(written, |open| open.words(written))
    }

    /// The link to the current step of the open lesson.
    pub fn link(&self) -> String {
        let Some(open) = self.open() else { return String::new() };
        lesson_link(open.unit, &self.own_link, open.progress().at)
    }

    /// Whether the student is at the last page of a lesson of the course.
    pub fn is_at_end_of_lesson(&self) -> bool {
        self.open().is_some_and(|open| open.attempt.page() == Page::Idea && open.unit != Unit::Own)
    }

    /// Whether the student has opened a lesson or answered a question.
    pub fn is_begun(&self) -> bool {
        self.syllabus.progress.is_course_begun()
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

    /// Handles a message from the card of a lesson. Afterwards, the run is paused if a question waits for its answer.
    pub(super) fn update(&mut self, msg: CourseMsg, player: &mut Player, outbox: &mut Outbox) {
        player.notices.clear_refusal();
        let unit = self.open().map(|open| open.unit);
        let position = self.open().map_or(0, |open| open.attempt.position());
        match msg {
            CourseMsg::Open(unit) => self.open_unit(unit, None, player),
            CourseMsg::Save => outbox.download = Some(self.download()),
            // The other buttons are on the card, and a click may arrive just after that has gone.
            _ if !self.has_card => {}
            CourseMsg::Return => self.return_to_lesson(player),
            _ if !self.owns(&player.run) && !matches!(msg, CourseMsg::ShowEverything(_)) => {}
            CourseMsg::GoTo(position) => match unit {
                Some(Unit::Question { sheet, .. }) => {
                    self.turn_to_unit(Unit::Question { sheet, question: position }, player)
                }
                _ => self.change_open(|open| open.go_to(position, player)),
            },
            CourseMsg::Proceed => self.proceed(player),
            CourseMsg::Turn(Direction::Next) => self.turn_page(player),
            CourseMsg::Turn(Direction::Previous) => match unit.and_then(Unit::previous) {
                Some(unit) if position == 0 => self.turn_to_unit(unit, player),
                _ => self.change_open(|open| open.go_to(position.saturating_sub(1), player)),
            },
            CourseMsg::Answer(answer) => self.answer(answer, player),
            CourseMsg::Hint => self.change_open(|open| open.attempt.state.hints += 1),
            CourseMsg::StartOver => self.start_over(player),
            CourseMsg::ShowEverything(is_on) => {
                self.change_open(|open| open.attempt.state.shows_everything = is_on)
            }
            CourseMsg::Show => self.change_open(|open| open.demonstrate(player)),
            CourseMsg::ShowMark(position) => self.change_open(|open| open.show_mark(position, player)),
            CourseMsg::ShowConsequence => self.change_open(|open| open.show_consequence(player)),
        }
        if self.lesson_of(&player.run).is_some_and(|open| open.attempt.waits_for_answer()) {
            player.set_playing(false);
        }
    }

    /// Judges the current card or task, after the run has moved. A task counts in every mode.
    pub(super) fn on_move(&mut self, player: &mut Player) {
        let Some(open) = self.open.as_mut().filter(|open| open.owns(&player.run)) else { return };
        let has_changed = open.judge(player);
        if self.has_card {
            open.pause_if_just_lost(player);
        }
        if has_changed {
            self.store_progress();
        }
    }

    /// Begins the current page again. Without the card, that is the task whose run is on the screen.
    pub(super) fn start_over(&mut self, player: &mut Player) {
        if self.is_at_last_page() {
            self.change_open(|open| open.restart_lesson(player));
        } else {
            self.change_open(|open| open.start_over(player));
        }
    }

    fn is_at_last_page(&self) -> bool {
        self.open().is_some_and(|open| open.attempt.page() == Page::Idea)
    }

    /// The message of a presenter's remote. It does what the main button does, but passes a question and a task.
    pub(super) fn msg_of_remote(&self, direction: Direction, run: &ActiveRun) -> CourseMsg {
        match self.open().map(|open| open.attempt.action(run.present())) {
            Some(Action::Demonstrate | Action::Select(_)) if direction == Direction::Next => {
                CourseMsg::Proceed
            }
            _ => CourseMsg::Turn(direction),
        }
    }

    /// If the current card or task has just come true while the student plays, stops at that moment, leads on from a
    /// card, and returns true.
    pub(super) fn pause_if_just_met(&mut self, player: &mut Player) -> bool {
        let is_met = self.lesson_of_mut(&player.run).is_some_and(|open| open.pause_if_just_met(player));
        if is_met {
            self.change_open(|open| open.lead_on(player));
        }
        is_met
    }

    /// Executes the steps of a demonstration that are due, and leads on at its end. If it goes on, returns the moment
    /// up to which the run may play, and the factor for the student's speed.
    pub(super) fn play_demo(&mut self, player: &mut Player) -> Option<(Micros, f64)> {
        loop {
            let open = self.lesson_of_mut(&player.run)?;
            match open.demo.as_mut()?.take_step(player.run.now()) {
                DemoStep::Play { until, speed } => return Some((until, speed / open.usual_speed)),
                DemoStep::Execute(command) => {
                    if let Err(error) = player.execute(&[command]) {
                        player.notices.refuse(of_command(error));
                    }
                }
                DemoStep::End => {
                    open.demo = None;
                    player.set_playing(false);
                    player.revision += 1;
                    self.change_open(|open| open.lead_on(player));
                }
            }
        }
    }

    /// Returns the factors by which a demonstration of this run plays faster than the student's speed.
    pub(super) fn demo_paces(&self, run: &ActiveRun) -> Option<DemoPaces> {
        let open = self.lesson_of(run)?;
        let demo = open.demo.as_ref()?;
        Some(DemoPaces {
            present: demo.speed_at(run.now()) / open.usual_speed,
            watching: demo.watching_speed() / open.usual_speed,
        })
    }

    /// Whether the student works on a task, at the speed that the lesson has chosen.
    pub(super) fn paces_task(&self, player: &Player) -> bool {
        self.lesson_of(&player.run).is_some_and(|open| {
            // A bookmark may round the last digit.
            matches!(open.attempt.page(), Page::Task(_))
                && (player.playback.speed() - open.usual_speed).abs() < 1e-12
        })
    }

    /// Takes what the lesson wants to be selected.
    pub(super) fn take_selection(&mut self) -> Option<Selection> {
        self.open.as_mut()?.selection.take()
    }

    /// Returns the commands for a student's action. If it makes a step of the card, that is the step's own command,
    /// which may name what no control can choose, such as the client.
    pub(super) fn commands_for(&self, action: Vec<Command>, run: &ActiveRun) -> Vec<Command> {
        let step = self.lesson_of(run).and_then(|open| open.step_for(&action, run.present()));
        step.map_or(action, |step| vec![step])
    }

    /// Lets a card play on or wait after the student's action. A move by hand pauses at its own end.
    pub(super) fn follow_action(&mut self, player: &mut Player) {
        if !player.run.is_by_hand()
            && let Some(open) = self.lesson_of_mut(&player.run)
        {
            open.follow_action(player);
        }
    }

    /// Lets the student's selection count as the main button, if that would make it.
    pub(super) fn on_select(&mut self, selected: Selection, player: &Player) {
        if let Some(open) = self.lesson_of_mut(&player.run) {
            open.on_select(selected, player.run.present());
        }
    }

    /// Pauses if the student has just changed the run of a card. It would otherwise play on to the next card, which
    /// discards the change. A move by hand pauses at its own end.
    pub(super) fn pause_if_changed(&self, player: &mut Player) {
        let is_changed = self.lesson_of(&player.run).is_some_and(|open| open.is_changed(&player.run));
        if is_changed && !player.run.is_by_hand() {
            player.set_playing(false);
        }
    }

    /// Notes that the student has made the moves that the run has gained since it had this journal.
    pub(super) fn note_own_moves(&mut self, before: &[(Micros, Command)], player: &mut Player) {
        let Some(open) = self.open.as_mut().filter(|open| open.owns(&player.run)) else { return };
        for step in player.run.timeline().journal() {
            if !before.contains(step) {
                open.attempt.note_own_move(step);
            }
        }
        // A move may have reached the goal at once, while it still counted as shown.
        self.on_move(player);
    }

    /// Ends *Show me* if the student has stepped or jumped past its next move, which would now come too late.
    pub(super) fn stop_overtaken_demo(&mut self, player: &Player) {
        let Some(open) = self.lesson_of_mut(&player.run) else { return };
        if matches!(open.attempt.page(), Page::Task(_)) {
            open.demo.take_if(|demo| !demo.can_go_on_at(player.run.now()));
        }
    }

    /// Stops a demonstration, because the student has taken over.
    pub(super) fn stop_demo(&mut self) {
        if let Some(open) = &mut self.open {
            open.demo = None;
        }
    }

    /// Begins the current task again with these settings. Returns false if there is no task that allows them.
    pub(super) fn begin_task_with(&mut self, setup: &Setup, player: &mut Player) -> bool {
        let open = self.open.as_mut().filter(|open| open.owns(&player.run));
        let has_begun = open.is_some_and(|open| open.begin_task_with(setup, player));
        if has_begun {
            self.store_progress();
        }
        has_begun
    }

    /// Whether this run is in one of the slots of the lesson.
    pub(super) fn owns(&self, run: &ActiveRun) -> bool {
        self.owner_of(run).is_some()
    }

    /// The lesson in one of whose slots this run is, in any mode.
    fn owner_of(&self, run: &ActiveRun) -> Option<&OpenLesson> {
        self.open.as_ref().filter(|open| open.owns(run))
    }

    fn lesson_of_mut(&mut self, run: &ActiveRun) -> Option<&mut OpenLesson> {
        self.open.as_mut().filter(|open| self.has_card && open.owns(run))
    }

    /// Opens the step that a link names.
    pub(super) fn open_link(&mut self, link: LessonLink, player: &mut Player) -> Result<(), String> {
        match link.unit {
            Unit::Lesson(lesson) if lesson >= self.syllabus.lessons().len() => {
                return Err(format!("there are only lessons 0 to {}", self.syllabus.lessons().len() - 1));
            }
            Unit::Question { sheet, question } if question >= self.syllabus.questions(sheet).len() => {
                return Err("there is no such question".to_owned());
            }
            Unit::Lesson(_) => self.open_unit(link.unit, link.step, player),
            // The link to a question asks it, even if its answer was the last page on the screen.
            unit => self.open_unit(unit, Some(0), player),
        }
        Ok(())
    }

    /// Opens the lesson of a file or a link, at this step.
    pub(super) fn open_own(&mut self, file: &str, step: usize, player: &mut Player) -> Result<(), Mistakes> {
        self.enter_own(file, player)?;
        self.change_open(|open| open.go_to_step(step, player));
        Ok(())
    }

    /// The progress as a file.
    pub(super) fn download(&self) -> Download {
        let text = self.syllabus.progress.to_json();
        Download { name: "mini-raft-progress.json".to_owned(), kind: "application/json", text }
    }

    /// Adds the progress of a file. Returns `None` if the text is another kind of file, and an error if it is damaged.
    pub(super) fn merge_file(&mut self, text: &str) -> Option<Result<(), Damaged>> {
        Some(Progress::from_json(text)?.map(|file| {
            let mut merged = self.syllabus.progress.clone();
            merged.add_file(&file);
            self.replace_progress(merged);
        }))
    }

    /// Opens a lesson or a question, at this step or where the student left it.
    fn open_unit(&mut self, unit: Unit, step: Option<usize>, player: &mut Player) {
        if self.enter(unit, player).is_none() {
            return;
        }
        match step {
            Some(step) => self.change_open(|open| open.go_to_step(step, player)),
            None => self.return_to_lesson(player),
        }
    }

    /// Goes on to another lesson or question. As within a lesson, each turn to a question asks it again.
    fn turn_to_unit(&mut self, unit: Unit, player: &mut Player) {
        let is_asked = !matches!(unit, Unit::Lesson(_)) && self.open().is_none_or(|open| open.unit != unit);
        self.open_unit(unit, is_asked.then_some(0), player);
    }

    /// Does what the main button of the current page does.
    fn proceed(&mut self, player: &mut Player) {
        let Some(open) = self.lesson_of(&player.run) else { return };
        match open.attempt.action(player.run.present()) {
            Action::Demonstrate | Action::Play if player.is_playing() && !open.is_changed(&player.run) => {
                player.set_playing(false)
            }
            Action::Demonstrate => self.change_open(|open| open.play_page(player)),
            Action::Play => player.set_playing(true),
            Action::Select(_) => self.change_open(|open| {
                if open.is_changed(&player.run) {
                    open.go_to(open.attempt.position(), player);
                }
                open.select(player);
            }),
            Action::StartOver => self.start_over(player),
            Action::Next => self.turn_page(player),
            Action::Answer => {}
        }
    }

    /// Shows the next page, or what comes after the last one.
    fn turn_page(&mut self, player: &mut Player) {
        let Some(OpenLesson { unit, attempt, .. }) = self.open() else { return };
        let next = attempt.position() + 1;
        // A question of a sheet that was never answered keeps its answer to itself.
        let is_skipped =
            *unit != Unit::Own && attempt.lesson.is_only_question() && attempt.state.progress.said.is_none();
        if next < attempt.pages.len() && !is_skipped {
            self.change_open(|open| open.go_to(next, player));
        } else if let Some(next) = self.syllabus.next(*unit) {
            self.turn_to_unit(next, player);
        }
    }

    fn answer(&mut self, answer: Vec<AnswerPart>, player: &mut Player) {
        // The second answer of a double click would turn the page of the verdict.
        if !self.open().is_some_and(|open| open.attempt.waits_for_answer()) {
            return;
        }
        self.change_open(|open| open.answer(answer));
        let Some((unit, progress)) = self.open().map(|open| (open.unit, open.progress().clone())) else {
            return;
        };
        self.syllabus.record_practice(unit, &progress);
        // The button now turns the page, or plays the run that answers the question.
        self.proceed(player);
    }

    /// Makes a lesson or a question the open one. Returns `None` if there is none.
    fn enter(&mut self, unit: Unit, player: &mut Player) -> Option<()> {
        if self.open.as_ref().is_none_or(|open| open.unit != unit) {
            self.replace_lesson(unit, self.syllabus.lesson(unit)?, None, player);
        }
        Some(())
    }

    /// Opens a lesson that somebody has made.
    fn enter_own(&mut self, file: &str, player: &mut Player) -> Result<(), Mistakes> {
        let lesson = Lesson::from_json(file)?;
        lesson.verify()?;
        self.own_link = text_to_link(file).unwrap_or_default();
        self.replace_lesson(Unit::Own, lesson, Some(file), player);
        Ok(())
    }

    /// The name of a unit in the progress. `None` if its progress is not kept.
    fn name(&self, unit: Unit, own_file: Option<&str>) -> Option<String> {
        own_file.map(name_of_own).or_else(|| self.syllabus.name(unit))
    }

    /// Makes this lesson the open one, with its stored progress.
    fn replace_lesson(&mut self, unit: Unit, lesson: Lesson, own_file: Option<&str>, player: &mut Player) {
        let name = self.name(unit, own_file);
        let progress = name.as_ref().map(|name| self.syllabus.progress_in(name)).unwrap_or_default();
        let mut attempt = Attempt::new(lesson, progress);
        // A teacher's card may leave the choice of a server to the student.
        attempt.needs_own_steps = unit != Unit::Own;
        // "Show everything" carries over between the lessons of the course, but not to or from a teacher's own lesson.
        attempt.state.shows_everything = unit != Unit::Own
            && self
                .open
                .as_ref()
                .is_some_and(|open| open.unit != Unit::Own && open.attempt.state.shows_everything);
        let open = OpenLesson::new(&self.syllabus, unit, name, own_file, attempt);
        // The new attempt has not begun the run on the screen, so it must take even that from its bookmark.
        if open.owns(&player.run) {
            player.save();
            player.run.slot = RunSlot::Unnamed;
        }
        self.open = Some(open);
    }

    /// Changes the open lesson, and keeps its progress.
    fn change_open(&mut self, change: impl FnOnce(&mut OpenLesson)) {
        if let Some(open) = &mut self.open {
            change(open);
            self.store_progress();
        }
    }

    fn store_progress(&mut self) {
        let Some(open) = &self.open else { return };
        if let Some(name) = &open.name {
            self.syllabus.progress.lessons.insert(name.clone(), open.progress().clone());
            if open.unit != Unit::Own {
                self.syllabus.progress.latest = Some(name.clone());
            }
        }
    }

    /// Takes over progress that was merged with another tab's or a file's. The open lesson gets its part of it, or
    /// is closed if that puts the student at another step.
    fn replace_progress(&mut self, progress: Progress) {
        self.syllabus.progress = progress;
        let name = self.open.as_ref().and_then(|open| self.name(open.unit, open.own_file.as_deref()));
        let Some(open) = self.open.as_mut().filter(|open| open.name.is_some()) else { return };
        let mut progress = self.syllabus.progress_in(name.as_deref().unwrap_or_default());
        if open.unit == Unit::Own {
            // A teacher's lesson stays open at its step, because the list could not lead back to it once it is closed.
            progress.at = open.progress().at;
        }
        if name != open.name || progress.at != open.progress().at {
            // The run on the screen belongs to another step, or to a question that has moved in its sheet.
            self.open = None;
        } else {
            open.set_progress(progress);
        }
    }
}
