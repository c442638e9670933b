//! The open lesson on the player: begins its runs, plays its demonstrations, and pauses when a step comes true.

use mini_raft_core::sim::Setup;
use mini_raft_core::time::Micros;
use mini_raft_course::attempt::{Attempt, AttemptState, NewRun};
use mini_raft_course::progress::LessonProgress;

use super::answers::{WrongMark, in_words, wrong_marks};
use crate::model::{SPEED_DEFAULT, speed_between};
use crate::msg::Unit;
use crate::session::player::{Handover, Player, SLICE};
use crate::session::run::ActiveRun;
use crate::text;

/// Lessons are faster than scenarios by this factor, because the student waits for one thing at a time.
const SPEED_FACTOR: f64 = 2.0;
/// How long the run goes on after the last step that shows something.
const DEMO_TAIL: Micros = Micros::from_millis(200);

/// The open lesson.
pub struct OpenLesson {
    /// Its position in the course.
    pub unit: Unit,
    /// The lesson, and where the student is in it.
    pub attempt: Attempt,
    /// The right answer of the prediction, in words, once the student has answered.
    pub right: String,
    /// What was wrong in the answer to a question that stands alone.
    pub wrong: Vec<WrongMark>,
    /// Its name in the progress. `None` if its progress is not kept.
    pub(super) name: Option<String>,
    /// The id of the run that belongs to the lesson.
    pub(super) run_id: Option<u64>,
    /// Whether the current card or task has only just come true, while the run plays.
    is_just_met: bool,
}

impl OpenLesson {
    pub(super) fn new(unit: Unit, name: Option<String>, attempt: Attempt, run_id: Option<u64>) -> OpenLesson {
        let mut open = OpenLesson {
            unit,
            attempt,
            right: String::new(),
            wrong: Vec::new(),
            name,
            run_id,
            is_just_met: false,
        };
        open.check_answer();
        open
    }

    /// The student's progress in this lesson.
    pub fn progress(&self) -> &LessonProgress {
        &self.attempt.state.progress
    }

    /// Begins the current task anew with these settings. Returns false if the task does not allow them.
    pub(super) fn begin_task_with(&mut self, setup: &Setup, player: &mut Player) -> bool {
        self.attempt.begin_task_with(setup).map(|run| self.show_run(run, player)).is_some()
    }

    /// If the current card or task has just come true while the run plays, stops at that moment and returns true.
    pub(super) fn pause_if_just_met(&mut self, player: &mut Player) -> bool {
        let is_just_met = std::mem::take(&mut self.is_just_met) && player.is_playing();
        let now = player.run.now();
        // Another step may have come true long ago.
        let Some(at) = self.attempt.met_at().filter(|at| is_just_met && now <= *at + SLICE) else {
            return false;
        };
        player.set_playing(false);
        if at < now && player.run.timeline().is_at_end() {
            player.go_to(at);
            // Nobody has seen what came after it, so it is not another future of a student who acts here.
            player.discard_future();
        }
        true
    }

    pub(super) fn owns(&self, run: &ActiveRun) -> bool {
        self.run_id == Some(run.id())
    }

    /// Judges the current card or task if the lesson's run is on the screen. Returns whether the verdict has changed.
    pub(super) fn judge(&mut self, player: &mut Player) -> bool {
        let has_changed = self.owns(&player.run) && self.attempt.judge(player.run.present());
        if has_changed {
            player.revision += 1;
            self.is_just_met = self.attempt.met_at().is_some() && player.is_playing();
        }
        has_changed
    }

    pub(super) fn answer(&mut self, said: &[String]) {
        let said = text::lesson::answer(said);
        self.compare_with(&said);
        self.attempt.answer(said, &self.right);
    }

    pub(super) fn set_progress(&mut self, progress: LessonProgress) {
        let before = std::mem::replace(&mut self.attempt.state.progress, progress);
        if before.said != self.progress().said {
            self.check_answer();
        }
    }

    /// Returns to the state of a bookmark. If the course keeps the progress, that has the newer answers.
    pub(super) fn resume(&mut self, mut state: AttemptState, player: &mut Player) -> Option<()> {
        if self.name.is_some() {
            state.progress = LessonProgress { at: state.progress.at, ..self.progress().clone() };
        }
        let run = self.attempt.resume(state)?;
        self.check_answer();
        self.hand_over(run, player);
        Some(())
    }

    /// Begins the run anew, at the moment at which the student needs it for the current step.
    pub(super) fn begin_run(&mut self, player: &mut Player) {
        if let Some(run) = self.attempt.begin_run() {
            self.show_run(run, player);
        }
    }

    pub(super) fn begin_run_if_needed(&mut self, player: &mut Player) {
        if self.attempt.needs_new_run(player.run.present(), self.owns(&player.run)) {
            self.begin_run(player);
        }
    }

    /// Returns to the run of the lesson, as the student left it if that is still known.
    pub(super) fn return_to_run(&mut self, player: &mut Player) {
        match player.previous_run_id() {
            _ if self.owns(&player.run) => {}
            Some(id) if self.run_id == Some(id) => player.return_to_previous(),
            _ => self.begin_run(player),
        }
    }

    /// Begins the current step again, and does what it asks for, at the times that the lesson gives.
    pub(super) fn show_solution(&mut self, player: &mut Player) {
        self.begin_run(player);
        self.attempt.demonstrate_solution(player.run.now());
        // The steps before this one may already have completed it.
        player.set_playing(self.attempt.met_at().is_none());
    }

    /// Begins the run of a question again, and plays what shows that a mark was wrong or missing.
    pub(super) fn show_mark(&mut self, position: usize, player: &mut Player) {
        let Some(steps) = self.wrong.get(position).map(|wrong| wrong.steps.clone()) else { return };
        let Some(until) = steps.last().map(|last| last.at + DEMO_TAIL) else { return };
        self.begin_run(player);
        player.playback.set_speed(speed_for(vec![until - player.run.now()]));
        self.attempt.demonstrate(steps, until);
        player.set_playing(true);
    }

    pub(super) fn set_speed(&self, player: &mut Player) {
        player.playback.set_speed(speed_for(self.attempt.waits()));
    }

    fn show_run(&mut self, run: NewRun, player: &mut Player) {
        self.hand_over(run, player);
        self.judge(player);
    }

    fn hand_over(&mut self, run: NewRun, player: &mut Player) {
        let speed = run.is_other_scenario.then(|| speed_for(self.attempt.waits()));
        let handover = Handover { drops_old_run: self.owns(&player.run), resets_breakpoints: true, speed };
        player.begin(ActiveRun::new(run.scenario, run.timeline, run.events), handover);
        player.set_playing(false);
        self.run_id = Some(player.run.id());
    }

    fn check_answer(&mut self) {
        if let Some(said) = self.progress().said.clone() {
            self.compare_with(&said);
        }
    }

    /// Finds the right answer, in the lesson's own run, and what is wrong in this one.
    fn compare_with(&mut self, said: &str) {
        let lesson = &self.attempt.lesson;
        let right =
            lesson.answer().map(|right| in_words(&lesson.prediction.answer, &right)).unwrap_or_default();
        self.right = text::lesson::answer(&right);
        if lesson.cards.is_empty() && said != self.right {
            self.wrong = wrong_marks(lesson, said, &right);
        }
    }
}

/// Returns the speed at which the longest of these waits takes some seconds.
fn speed_for(waits: Vec<Micros>) -> f64 {
    (SPEED_FACTOR * speed_between(waits.into_iter())).max(SPEED_DEFAULT)
}
