//! Drives the simulation for the open lesson. `Attempt`, of the course's crate, knows the lesson's pages and where the
//! student is. This file gives the `Player` the run that each page needs, and plays and pauses it.
//!
//! - A *card* is a page with something to do or to look at. When its condition is met, playback pauses, and the lesson
//!   *leads on*: it selects what the card is about, or turns the page.
//! - A *task* has a goal, and a run of its own, which is kept when the student leaves the page. To *judge* a card or a
//!   task is to check the run against its condition or goal.
//! - A *demonstration* (`Demo`) performs the steps of a page for the student, at the times that the lesson gives.
//!
//! A *slot* is the key under which a run is stored: see `lesson_slots.rs`.

use std::cell::{OnceCell, RefCell};
use std::rc::Rc;

use mini_raft_course::answer::{AnswerPart, is_same_answer};
use mini_raft_course::attempt::{Action, Attempt, Demo, NewRun, Page, Rest, end_of_requests};
use mini_raft_course::decision::{Case, Consequence};
use mini_raft_course::lesson::{Question, Select};
use mini_raft_course::parts::Parts;
use mini_raft_course::progress::LessonProgress;
use mini_raft_course::syllabus::Syllabus;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Setup, World};
use mini_raft_sim::judge::Standing;
use mini_raft_sim::timeline::Timeline;

use super::answers::{CheckedChoice, checked_choices, in_words, right_answer, stored_answer};
use super::lesson_slots::{LessonBookmark, run_of_lesson, slot_name};
use super::same_action::is_same_action;
use crate::msg::{RunSlot, Selection, Unit};
use crate::session::bookmark::{Bookmark, RunBookmark};
use crate::session::player::{Destination, Handover, NoticeView, Player, SLICE, Tone};
use crate::session::run::ActiveRun;
use crate::session::speed::{SPEED_DEFAULT, speed_between};
use crate::{i18n, text};

/// Lessons are faster than scenarios by this factor, because the student waits for one thing at a time.
const SPEED_FACTOR: f64 = 2.0;

pub struct OpenLesson {
    /// Its position in the course.
    pub unit: Unit,
    /// The lesson, and where the student is in it.
    pub attempt: Attempt,
    /// The right answer of the prediction, once the student has answered or has come to the answer.
    pub right: Option<Vec<AnswerPart>>,
    /// Whether the prediction asks for servers and exactly one is right, so that the student must choose one.
    pub asks_for_one_node: bool,
    /// The case, if the question lets the student be a server.
    pub case: Option<Case>,
    /// What a wrong answer to that question would cause.
    pub consequence: Option<Consequence>,
    /// Its name in the progress. `None` if its progress is not kept.
    pub(super) name: Option<String>,
    /// The name of its slots.
    slot_name: String,
    /// The file of a teacher's lesson.
    pub(super) own_file: Option<String>,
    /// The parts that earlier lessons have introduced.
    pub(super) parts_before: Parts,
    /// The demonstration that plays, or that the student has paused.
    pub(super) demo: Option<Demo>,
    /// The speed with which the present run began. A demonstration follows the student's changes of it.
    pub(super) usual_speed: f64,
    /// What the lesson wants to be selected, until the session has done so.
    pub(super) selection: Option<Selection>,
    /// The run of [`OpenLesson::world_of_question`].
    run_of_question: OnceCell<Run>,
    /// The last [`OpenLesson::choices`] and their language. They are kept because finding their reasons plays the run.
    choices: RefCell<Option<(usize, Rc<[CheckedChoice]>)>>,
    /// Whether the current card or task has only just come true, while the run plays.
    is_just_met: bool,
    /// Whether the current task was out of reach when it was last judged.
    is_lost: bool,
}

impl OpenLesson {
    pub(super) fn new(
        syllabus: &Syllabus,
        unit: Unit,
        name: Option<String>,
        own_file: Option<&str>,
        attempt: Attempt,
    ) -> OpenLesson {
        let lesson = &attempt.lesson;
        let asks_for_one_node = !lesson.is_only_question()
            && matches!(lesson.prediction.answer, Question::Nodes(_))
            && right_answer(lesson).len() == 1;
        let mut open = OpenLesson {
            unit,
            asks_for_one_node,
            parts_before: syllabus.parts_before(unit, &attempt.lesson),
            case: lesson.case(),
            consequence: None,
            attempt,
            right: None,
            run_of_question: OnceCell::new(),
            choices: RefCell::default(),
            slot_name: slot_name(unit, name.as_deref()),
            name,
            own_file: own_file.map(str::to_owned),
            demo: None,
            usual_speed: SPEED_DEFAULT,
            selection: None,
            is_just_met: false,
            is_lost: false,
        };
        open.reveal_answer_if_due();
        open
    }

    /// Returns a text of this lesson as the student reads it.
    pub fn words<'t>(&self, text: &'t str) -> &'t str {
        text::lesson::words(self.unit, text)
    }

    pub fn title(&self) -> &str {
        self.words(&self.attempt.lesson.title)
    }

    /// The text of the current page.
    pub fn text(&self) -> &str {
        self.words(self.attempt.text())
    }

    /// The cluster that the question is about. The screen may show another moment, or the run of the answer.
    pub fn world_of_question(&self) -> &World {
        self.run_of_question.get_or_init(|| Attempt::run_at_question(&self.attempt.lesson)).world()
    }

    /// The question in words.
    pub fn question(&self) -> String {
        text::lesson::question(self.unit, &self.attempt.lesson, self.world_of_question())
    }

    /// The choices with their reasons. There are none until [`OpenLesson::right`] is known.
    pub fn choices(&self) -> Rc<[CheckedChoice]> {
        let Some(right) = &self.right else { return Rc::default() };
        let mut kept = self.choices.borrow_mut();
        if kept.as_ref().is_some_and(|(language, _)| *language != i18n::language_id()) {
            *kept = None;
        }
        let (_, choices) = kept.get_or_insert_with(|| {
            let lesson = &self.attempt.lesson;
            let given = self.given_answer(right);
            let choices = checked_choices(self.unit, lesson, self.case.as_ref(), given.as_deref(), right);
            (i18n::language_id(), choices.into())
        });
        Rc::clone(choices)
    }

    /// Whether a demonstration plays or is paused.
    pub fn has_demo(&self) -> bool {
        self.demo.is_some()
    }

    /// The student's progress in this lesson.
    pub fn progress(&self) -> &LessonProgress {
        &self.attempt.state.progress
    }

    /// Shows the page at this position, and pauses. A task has the run that the student has left there. Any other page
    /// gets a new run if it needs one.
    pub(super) fn go_to(&mut self, position: usize, player: &mut Player) {
        self.turn_to(position);
        if let Page::Task(_) = self.attempt.page() {
            self.go_to_task(player);
        } else if !self.has_own_run(player) || self.attempt.needs_new_run(player.run.present()) {
            let run = self.attempt.begin_run();
            if !self.is_on_screen(&run, player) {
                self.show_run(run, Destination::Slot(self.slot_of_page()), player);
            }
        }
        player.set_playing(false);
        self.judge(player);
    }

    /// Shows the step that a link names. If the lesson is shorter, shows its last page, and says so.
    pub(super) fn go_to_step(&mut self, step: usize, player: &mut Player) {
        // The run may stay, but the notice of an earlier link must not.
        player.notices.dismiss();
        self.go_to(self.attempt.first_page_of(step), player);
        let last = self.progress().at;
        if step > last {
            player
                .notices
                .show(NoticeView::short(Tone::Plain, text::lesson::no_such_step(step + 1, last + 1)));
        }
    }

    /// Goes on after a page was played to its end: selects what it is about, or else turns it.
    pub(super) fn lead_on(&mut self, player: &mut Player) {
        // The student may want to try another request.
        if self.invites_requests() {
            return;
        }
        if matches!(self.attempt.page(), Page::Card(_) | Page::Question) && !self.select(player) {
            self.go_to(self.attempt.position() + 1, player);
        }
    }

    /// Selects what the page is about. Returns false if there is nothing, or if that was done before.
    pub(super) fn select(&mut self, player: &Player) -> bool {
        let Some(select) = self.attempt.take_selection() else { return false };
        self.selection = Some(selection(select, player.run.world()));
        true
    }

    /// Notes that the student has selected this. If the main button would select the same, it need not any more.
    pub(super) fn on_select(&mut self, selected: Selection, run: &Run) {
        if let Action::Select(select) = self.attempt.action(run)
            && selection(select, run.world()) == selected
        {
            self.attempt.take_selection();
        }
    }

    /// Begins the page again to which the run on the screen belongs.
    pub(super) fn start_over(&mut self, player: &mut Player) {
        let hints = self.attempt.state.hints;
        let position = match player.run.slot {
            RunSlot::Task { task, .. } => self.position_of_task(task),
            _ => self.attempt.position(),
        };
        self.attempt.go_to(position);
        self.attempt.state.hints = hints;
        let run = self.attempt.begin_run();
        self.show_run(run, Destination::Replacement, player);
    }

    /// Replaces the run of each task that was begun, and shows the first page.
    pub(super) fn restart_lesson(&mut self, player: &mut Player) {
        for task in 0..self.attempt.lesson.tasks.len() {
            let slot = self.slot_of_task(task);
            if player.run.slot == slot || player.slots.has(&slot) {
                self.go_to(self.position_of_task(task), player);
                self.start_over(player);
            }
        }
        self.turn_to(0);
        let run = self.attempt.begin_run();
        self.show_run(run, Destination::Slot(self.slot_of_page()), player);
    }

    /// Begins the current task again with these settings. Returns false if the task does not allow them.
    pub(super) fn begin_task_with(&mut self, setup: &Setup, player: &mut Player) -> bool {
        let Some(run) = self.attempt.begin_task_with(setup) else { return false };
        let mut run = self.active_run(run);
        run.is_touched = true;
        self.hand_over(run, Destination::Replacement, player);
        self.judge(player);
        true
    }

    /// If the current card or task has just come true while the student plays, stops at that moment and returns true.
    pub(super) fn pause_if_just_met(&mut self, player: &mut Player) -> bool {
        let is_just_met = std::mem::take(&mut self.is_just_met) && player.is_playing() && self.demo.is_none();
        if player.run.is_by_hand() {
            // The move pauses at its own end.
            return false;
        }
        if !is_just_met {
            return false;
        }
        let Some(at) = self.attempt.met_at() else { return false };
        let now = player.run.now();
        // Another step may have come true long ago.
        if now > at + SLICE {
            return false;
        }
        player.set_playing(false);
        if at < now && player.run.timeline().is_at_end() {
            player.go_to_nearby(at);
            // Nobody has seen what came after it. Without it, the student's next action begins no branch.
            player.discard_future();
        }
        true
    }

    /// Whether this run is in the slot of the lesson, or of one of its tasks.
    pub(super) fn owns(&self, run: &ActiveRun) -> bool {
        run.slot.lesson() == Some(&self.slot_name)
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

    /// Stops where a task is lost, because only that moment shows why.
    pub(super) fn pause_if_just_lost(&mut self, player: &mut Player) {
        let is_lost = matches!(self.attempt.page(), Page::Task(_))
            && matches!(self.attempt.standing(player.run.present()), Some(Standing::Failed(_)));
        let was_lost = std::mem::replace(&mut self.is_lost, is_lost);
        if is_lost && !was_lost && self.demo.is_none() && !player.run.is_by_hand() {
            player.set_playing(false);
        }
    }

    pub(super) fn answer(&mut self, answer: Vec<AnswerPart>) {
        let lesson = &self.attempt.lesson;
        let right = right_answer(lesson);
        // The stored progress must be the same in every language.
        let words = i18n::in_english(|| in_words(self.unit, lesson, &answer));
        self.attempt.answer(answer, words, &right);
        self.reveal_answer(right);
    }

    /// The student's latest answer in words, unless the question waits for another one.
    pub fn said(&self) -> Option<String> {
        if self.attempt.waits_for_answer() {
            return None;
        }
        let answer = self.attempt.state.latest_answer.as_ref()?;
        Some(in_words(self.unit, &self.attempt.lesson, answer))
    }

    /// The answer that gets the verdict: the latest one, or else the stored one.
    fn given_answer(&self, right: &[AnswerPart]) -> Option<Vec<AnswerPart>> {
        let question = &self.attempt.lesson.prediction.answer;
        self.attempt.state.latest_answer.clone().or_else(|| stored_answer(question, self.progress(), right))
    }

    pub(super) fn set_progress(&mut self, progress: LessonProgress) {
        let before = std::mem::replace(&mut self.attempt.state.progress, progress);
        if (&before.said, &before.answer) != (&self.progress().said, &self.progress().answer) {
            self.reveal_answer_if_due();
        }
    }

    /// Returns to a saved run of this lesson, and to its page. Returns `None`, and stays, if they do not fit the lesson.
    pub(super) fn resume(&mut self, slot: RunSlot, saved: RunBookmark, player: &mut Player) -> Option<()> {
        let mut state = saved.lesson.as_ref()?.state.clone();
        if slot.lesson() != Some(&self.slot_name) {
            return None;
        }
        // If the course keeps the progress, that has the newer answers.
        if self.name.is_some() {
            state.progress = LessonProgress { at: state.progress.at, ..self.progress().clone() };
        }
        let before = self.attempt.state.clone();
        let start = self.attempt.resume(state)?;
        if self.replay(slot, saved, start, player).is_none() {
            self.attempt.state = before;
            return None;
        }
        self.reveal_answer_if_due();
        Some(())
    }

    /// Returns to the current step, with its page and its run as the student left them.
    pub(super) fn return_to_run(&mut self, player: &mut Player) {
        if self.owns(&player.run) {
            return;
        }
        // The last page may have the run of any task.
        let mut slots = vec![RunSlot::Lesson(self.slot_name.clone())];
        slots.extend((0..self.attempt.lesson.tasks.len()).map(|task| self.slot_of_task(task)));
        let is_task = matches!(self.attempt.page(), Page::Task(_));
        if !is_task
            && let Some(slot) = slots.into_iter().rfind(|slot| self.is_left_at_current_step(slot, player))
            && let Some(mut saved) = player.slots.take(&slot).and_then(Bookmark::into_run)
        {
            // "Show everything" belongs to the course, and not to a run.
            if let Some(lesson) = &mut saved.lesson {
                lesson.state.shows_everything = self.attempt.state.shows_everything;
            }
            if self.resume(slot, saved, player).is_some() {
                return;
            }
        }
        self.go_to(self.attempt.position(), player);
    }

    /// Goes on with a demonstration that the student has paused, or with what is left after the student's actions.
    /// Otherwise it plays the page from its beginning.
    pub(super) fn play_page(&mut self, player: &mut Player) {
        if self.demo.as_ref().is_some_and(|demo| demo.can_go_on_at(player.run.now())) {
            player.set_playing(true);
        } else if player.run.later_steps().is_empty()
            && let Some(rest) = self.attempt.rest(player.run.present())
        {
            self.play(rest, player);
        } else {
            self.demonstrate(player);
        }
    }

    /// Returns the step of the page that this action makes, if that step is still left.
    pub(super) fn step_for(&self, action: &[Command], run: &Run) -> Option<Command> {
        let mut left = self.attempt.steps_left(run)?.into_iter().map(|step| step.command);
        left.find(|step| is_same_action(action, step, run.world()))
    }

    /// Plays on after the student's action, if the page has no other one to wait for: to the end of the page after its
    /// last step, and to the answer after a request that it invites.
    pub(super) fn follow_action(&mut self, player: &mut Player) {
        let run = player.run.present();
        let is_request = matches!(run.journal().last(), Some((_, Command::Request { .. })));
        if is_request && self.invites_requests() {
            self.play(Rest { steps: Vec::new(), until: end_of_requests(run) }, player);
            return;
        }
        match self.attempt.rest(run) {
            Some(rest) if rest.steps.is_empty() => self.play(rest, player),
            Some(_) => player.set_playing(false),
            None => {}
        }
    }

    /// Whether the student has changed the run that this page describes, so that the main button must leave it.
    pub fn is_changed(&self, run: &ActiveRun) -> bool {
        let attempt = &self.attempt;
        // Cards without conditions go on with whatever the student has done.
        let has_script = attempt.lesson.card_pages.iter().any(|page| page.when.is_some());
        let is_done_by_hand = attempt.met_at().is_some() && !attempt.is_only_text();
        let describes_run = match attempt.page() {
            Page::Card(_) | Page::Answer => true,
            Page::Question => attempt.action(run.present()) == Action::Demonstrate,
            Page::Task(_) | Page::Idea => false,
        };
        describes_run
            && self.owns(run)
            && run.is_touched
            && has_script
            && !is_done_by_hand
            && !attempt.state.shows_consequence
            && attempt.is_off_script(run.timeline().journal())
            && !self.has_only_invited_actions(run)
    }

    /// Does what the current page asks for, at the times that the lesson gives. If the student has changed the run, or
    /// has moved it, it first returns to the beginning of the page.
    pub(super) fn demonstrate(&mut self, player: &mut Player) {
        let run = self.attempt.rewind();
        // The solution of a task must not get into a run that has the student's work.
        let is_attempt = matches!(self.attempt.page(), Page::Task(_)) && player.run.is_touched;
        if let Some(setup) = self.attempt.setup_of_solution() {
            self.begin_task_with(&setup, player);
        } else if is_attempt || !self.is_on_screen(&run, player) {
            self.show_run(run, self.destination_of_rewind(), player);
        }
        self.demo = Some(self.attempt.demonstrate(player.run.present()));
        player.set_playing(true);
    }

    /// Begins the run of a question again, and plays what shows that a mark was wrong or missing.
    pub(super) fn show_mark(&mut self, position: usize, player: &mut Player) {
        let choices = self.choices();
        let Some(choice) = choices.get(position).filter(|choice| !choice.steps.is_empty()) else { return };
        let steps = choice.steps.clone();
        let until = choice.shown_at;
        let run = self.attempt.rewind();
        self.show_run(run, self.destination_of_rewind(), player);
        self.demo = Some(Demo::new(player.run.present(), steps, until));
        player.set_playing(true);
    }

    /// Plays the run in which all servers decide as the student did, up to its harm.
    pub(super) fn show_consequence(&mut self, player: &mut Player) {
        let Some(consequence) = &self.consequence else { return };
        if consequence.harm.is_none() {
            return;
        }
        let run = self.attempt.begin_consequence(consequence);
        let until = consequence.scenario.until;
        self.hand_over(self.active_run(run), self.destination_of_rewind(), player);
        self.demo = Some(Demo::new(player.run.present(), Vec::new(), until));
        player.set_playing(true);
    }

    pub(super) fn bookmark(&self) -> LessonBookmark {
        LessonBookmark { unit: self.unit, own_file: self.own_file.clone(), state: self.attempt.state.clone() }
    }

    fn play(&mut self, rest: Rest, player: &mut Player) {
        self.demo = Some(Demo::new(player.run.present(), rest.steps, rest.until));
        player.set_playing(true);
    }

    /// Whether the page is a card with nothing to play, which offers the form so that the student tries it.
    fn invites_requests(&self) -> bool {
        self.attempt.is_only_text() && self.is_about_form()
    }

    /// Whether the student has done only what the page asks for or invites, also after the moment on the screen.
    fn has_only_invited_actions(&self, run: &ActiveRun) -> bool {
        let journal = run.timeline().journal();
        if self.invites_requests() {
            let Some(actions) = self.attempt.actions_on_page(journal) else { return false };
            return actions.iter().all(|(_, action)| matches!(action, Command::Request { .. }));
        }
        // Any other action would have ended the demonstration. This saves a trial in each of its frames.
        if self.demo.is_some() {
            return true;
        }
        let mut latest = run.present().clone();
        if let Some((at, _)) = journal[run.later_steps()].last() {
            latest.run_until(*at, &mut Vec::new());
        }
        self.attempt.rest(&latest).is_some()
    }

    fn turn_to(&mut self, position: usize) {
        self.attempt.go_to(position);
        self.demo = None;
        self.selection = Some(Selection::Nothing);
        if self.right.is_none() {
            self.reveal_answer_if_due();
        }
    }

    /// Shows the run of the current task: solved, lost or shown, if the student has left it so.
    fn go_to_task(&mut self, player: &mut Player) {
        let slot = self.slot_of_page();
        if player.run.slot == slot {
            return;
        }
        let had_run = player.slots.has(&slot);
        if let Some(saved) = player.slots.take(&slot).and_then(Bookmark::into_run) {
            let start = self.attempt.begin_run();
            if let Some(lesson) = &saved.lesson {
                self.attempt.state.was_shown = lesson.state.was_shown;
                self.attempt.state.own_moves.clone_from(&lesson.state.own_moves);
                self.attempt.state.hints = lesson.state.hints;
            }
            if self.replay(slot.clone(), saved, start, player).is_some() {
                return;
            }
        }
        let run = self.attempt.begin_run();
        self.show_run(run, Destination::Slot(slot), player);
        if had_run {
            player.notices.show(NoticeView::short(Tone::Bad, text::share::BOOKMARK_LOST.get()));
        }
    }

    fn replay(
        &mut self,
        slot: RunSlot,
        saved: RunBookmark,
        start: NewRun,
        player: &mut Player,
    ) -> Option<()> {
        let speed = self.speed_of_run();
        saved.replay(slot, self.active_run(start), player)?;
        self.usual_speed = speed;
        self.demo = None;
        self.judge(player);
        Some(())
    }

    fn is_left_at_current_step(&self, slot: &RunSlot, player: &Player) -> bool {
        let lesson = player.slots.get(slot).and_then(Bookmark::into_run).and_then(|run| run.lesson);
        lesson.is_some_and(|lesson| lesson.state.progress.at == self.progress().at)
    }

    fn slot_of_page(&self) -> RunSlot {
        match self.attempt.page() {
            Page::Task(task) => self.slot_of_task(task),
            _ => RunSlot::Lesson(self.slot_name.clone()),
        }
    }

    fn slot_of_task(&self, task: usize) -> RunSlot {
        RunSlot::Task { lesson: self.slot_name.clone(), task }
    }

    fn position_of_task(&self, task: usize) -> usize {
        let position = self.attempt.pages.iter().position(|page| *page == Page::Task(task));
        position.unwrap_or(self.attempt.position())
    }

    /// Undo brings back the student's attempt at a task. The runs of the other pages belong to the lesson's script.
    fn destination_of_rewind(&self) -> Destination {
        match self.slot_of_page() {
            RunSlot::Task { .. } => Destination::Replacement,
            slot => Destination::Slot(slot),
        }
    }

    /// The speed at which the longest wait in the run of the current page takes some seconds.
    fn speed_of_run(&self) -> f64 {
        (SPEED_FACTOR * speed_between(self.attempt.waits().into_iter())).max(SPEED_DEFAULT)
    }

    fn is_on_screen(&self, run: &NewRun, player: &Player) -> bool {
        !run.is_other_run && self.has_own_run(player) && is_same_moment(&run.timeline, player.run.timeline())
    }

    /// Whether the lesson's run is on the screen, and is not about to move to another moment.
    fn has_own_run(&self, player: &Player) -> bool {
        self.owns(&player.run) && !player.is_catching_up()
    }

    fn show_run(&mut self, run: NewRun, destination: Destination, player: &mut Player) {
        let needs_own_speed = run.is_other_run || !self.owns(&player.run);
        self.hand_over(self.active_run(run), destination, player);
        if needs_own_speed {
            self.usual_speed = self.speed_of_run();
            player.playback.set_speed(self.usual_speed);
        }
        self.judge(player);
    }

    fn active_run(&self, run: NewRun) -> ActiveRun {
        run_of_lesson(&self.attempt, run, self.bookmark())
    }

    /// Gives the player a new run, paused.
    fn hand_over(&mut self, run: ActiveRun, destination: Destination, player: &mut Player) {
        player.begin(run, Handover { destination, is_paused: true, speed: None });
        self.demo = None;
    }

    fn reveal_answer_if_due(&mut self) {
        if self.progress().said.is_some() || self.attempt.page() == Page::Answer {
            self.reveal_answer(right_answer(&self.attempt.lesson));
        }
    }

    /// Stores the right answer, from which the choices get their reasons. If the student has decided wrongly as a
    /// server, it also finds the consequence.
    fn reveal_answer(&mut self, right: Vec<AnswerPart>) {
        let lesson = &self.attempt.lesson;
        let given = self.given_answer(&right).unwrap_or_default();
        self.choices.take();
        self.consequence = None;
        if !is_same_answer(&given, &right)
            && let Some(case) = &self.case
            && let [AnswerPart::Decision(given)] = &given[..]
        {
            self.consequence = lesson.consequence(case, &|decision| decision == given);
        }
        self.right = Some(right);
    }
}

/// Whether the run on the screen is exactly where a new one would be, and has no later moments.
fn is_same_moment(new: &Timeline, shown: &Timeline) -> bool {
    shown.is_at_end()
        && shown.present().now() == new.present().now()
        && shown.event_count() == new.event_count()
        && shown.journal() == new.journal()
        && shown.present().world().setup() == new.present().world().setup()
}

fn selection(select: Select, world: &World) -> Selection {
    match select {
        Select::Leader => world.leader().map_or(Selection::Nothing, |leader| Selection::Node(leader.0)),
        Select::Node(node) => Selection::Node(node.0),
        Select::Entry(node, index) => Selection::Entry { node: node.0, index: index.0 },
    }
}
