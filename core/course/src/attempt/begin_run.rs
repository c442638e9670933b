//! Begins the run that the current page needs, as if the pages before it had been done.
//!
//! A lesson has several runs: its own, one for each *scene* (cards that play in another cluster), and one for each
//! task. A *judge* watches a run for one condition.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Event, Setup};
use mini_raft_sim::judge::{Judge, Standing};
use mini_raft_sim::scenario::{Check, Scenario, Step, limits};
use mini_raft_sim::timeline::Timeline;
use serde::{Deserialize, Serialize};

use super::{Attempt, AttemptState, Page, checklist};
use crate::decision::Consequence;
use crate::lesson::{Lesson, StartingPoint};
use crate::sites::Site;
use crate::typed_logs::TypedNames;

/// How long the student sees a message travel before it is decided in the wrong way.
const APPROACH: Micros = Micros::from_millis(5);

/// A run that has just begun, at the moment at which it is handed to the student.
pub struct NewRun {
    /// Its scenario, with the title of the lesson, and without an end.
    pub scenario: Scenario,
    /// The run, with the judges of the lesson.
    pub timeline: Timeline,
    /// Its events so far.
    pub events: Vec<Event>,
    /// Whether it is another one of the lesson's runs than the one before.
    pub is_other_run: bool,
}

/// One of the runs of a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum RunOf {
    /// The run of the cards with this scene. It has a judge for each of [`judged_pages`].
    Cards(Option<usize>),
    /// The run of this task, with the judges of [`checklist::checks`].
    Task(usize),
}

impl Default for RunOf {
    fn default() -> RunOf {
        RunOf::Cards(None)
    }
}

/// Where a run begins, what the lesson does in it, and where it ends.
pub(super) struct Script<'l> {
    pub(super) start: &'l StartingPoint,
    pub(super) steps: &'l [Step],
    /// The election timeout that the steps need, if it is not that of the start.
    pub(super) timeout: Option<(Micros, Micros)>,
    pub(super) until: Micros,
    pub(super) checks: Vec<Check>,
}

impl Attempt {
    /// Restarts the run, at the moment at which the student needs it for the current page.
    pub fn begin_run(&mut self) -> NewRun {
        self.begin_run_at(self.moment())
    }

    /// The moment that the text of the current page describes.
    pub fn moment(&self) -> Micros {
        match (self.page(), self.proof_at) {
            (Page::Answer | Page::Idea, Some(at)) => at.max(self.lesson.start.at),
            _ => self.start_time(),
        }
    }

    /// Restarts the run for a demonstration. The demonstration of an answer begins at its question.
    pub fn rewind(&mut self) -> NewRun {
        self.begin_run_at(self.start_time())
    }

    fn begin_run_at(&mut self, at: Micros) -> NewRun {
        let run = self.new_run(self.script().start, at);
        self.state.run_of = self.run_of_page();
        self.state.was_shown = false;
        self.state.shows_consequence = false;
        run
    }

    /// Begins the run that shows what a wrong answer would cause, just before the message of the question arrives.
    pub fn begin_consequence(&mut self, consequence: &Consequence) -> NewRun {
        let start = StartingPoint::new(consequence.scenario.clone(), self.lesson.start.at);
        let at = Micros(consequence.decided_at.0.saturating_sub(APPROACH.0)).max(start.at);
        let mut events = Vec::new();
        let mut timeline = start.begin(self.script().checks, &mut events);
        timeline.seek(at, &mut events);
        self.state.shows_consequence = true;
        NewRun { scenario: self.shown_scenario(&start), timeline, events, is_other_run: false }
    }

    /// Restarts the current task with these settings, because other timers are one way to a goal. Returns `None` if
    /// more than the timers differs, or if the task needs the original ones: for the steps before it, or for its moves.
    pub fn begin_task_with(&mut self, setup: &Setup) -> Option<NewRun> {
        let Page::Task(task) = self.page() else { return None };
        if self.lesson.tasks[task].only_moves && self.script().start.scenario.setup != *setup {
            return None;
        }
        let mut start = self.script().start.clone();
        start.scenario.setup.config.election_timeout = setup.config.election_timeout;
        start.scenario.setup.config.heartbeat = setup.config.heartbeat;
        if start.scenario.setup != *setup || !start.scenario.steps.is_empty() {
            return None;
        }
        self.state.was_shown = false;
        Some(self.new_run(&start, start.at))
    }

    /// The settings with which the solution begins the current task, if it needs other timers.
    pub fn setup_of_solution(&self) -> Option<Setup> {
        let script = self.script();
        script.timeout.map(|_| script.start.with_timeout(script.timeout).scenario.setup)
    }

    /// Returns to a saved state. The new run is at its beginning, and has the same judges as the saved one. Returns
    /// `None` if the lesson has no such run.
    pub fn resume(&mut self, state: AttemptState) -> Option<NewRun> {
        let before = std::mem::replace(&mut self.state, state);
        if self.run_of_page() != self.state.run_of {
            self.state = before;
            return None;
        }
        self.met_at = None;
        let start = self.script().start;
        Some(self.new_run(start, start.at))
    }

    /// Whether a turn to the current page must show the run of [`Attempt::begin_run`], instead of going on with this
    /// one, which the attempt has begun last.
    pub fn needs_new_run(&self, run: &Run) -> bool {
        if self.state.run_of != self.run_of_page() || self.state.shows_consequence {
            return true;
        }
        match self.page() {
            Page::Idea => false,
            Page::Task(_) => {
                self.is_shown(run.journal()) || matches!(self.standing(run), Some(Standing::Failed(_)))
            }
            // These texts describe the script's run, whatever the student has done to this one.
            Page::Question | Page::Answer => true,
            // Without conditions, the script has no moment for each card, so only the student moves the run.
            Page::Card(_) => self.lesson.card_pages.iter().any(|page| page.when.is_some()),
        }
    }

    /// Returns how long the student waits, from the start of the current page's run, until each condition comes
    /// true: the task's, or the cards'. Conditions that are true from the start are left out.
    pub fn waits(&self) -> Vec<Micros> {
        let script = self.script();
        let moments: Vec<Micros> = match self.run_of_page() {
            // The first check of a task is its whole condition.
            RunOf::Task(_) => script.times().into_iter().take(1).flatten().collect(),
            RunOf::Cards(scene) => {
                judged_pages(&self.lesson, scene).filter_map(|(page, _)| self.card_times[page]).collect()
            }
        };
        moments.into_iter().filter(|at| *at > script.start.at).map(|at| at - script.start.at).collect()
    }

    /// The sites of the current page's run.
    pub fn sites(&self) -> &[Site] {
        &self.script().start.sites
    }

    /// The script of the current page's run.
    pub(super) fn script(&self) -> Script<'_> {
        Script::of(&self.lesson, self.run_of_page())
    }

    /// The moment at which the current page begins: when the pages before it are done.
    pub(super) fn start_time(&self) -> Micros {
        if let (Page::Question, Some(at)) = (self.page(), self.case_at) {
            return at;
        }
        let start = self.script().start.at;
        let RunOf::Cards(scene) = self.run_of_page() else { return start };
        let done = self.cards_before();
        let earlier = judged_pages(&self.lesson, scene).filter(|(page, _)| *page < done);
        earlier.filter_map(|(page, _)| self.card_times[page]).fold(start, Ord::max)
    }

    /// Returns the run that the current page needs, which need not be the one that was begun last.
    fn run_of_page(&self) -> RunOf {
        let cards = &self.lesson.card_pages;
        match (self.page(), self.state.run_of) {
            (Page::Card(page), _) => RunOf::Cards(cards[page].scene),
            (Page::Task(task), _) => RunOf::Task(task),
            // The student's own solution stays on the screen.
            (Page::Idea, RunOf::Task(task))
                if task < self.lesson.tasks.len() && self.state.progress.solved.contains(&task) =>
            {
                RunOf::Task(task)
            }
            _ => RunOf::Cards(None),
        }
    }

    /// The number of pages of cards before the current page.
    fn cards_before(&self) -> usize {
        self.pages[..self.position()].iter().filter(|page| matches!(page, Page::Card(_))).count()
    }

    fn new_run(&self, start: &StartingPoint, at: Micros) -> NewRun {
        let mut events = Vec::new();
        let timeline = Script { start, ..self.script() }.play_to(at, &mut events);
        let scenario = self.shown_scenario(start);
        NewRun { scenario, timeline, events, is_other_run: self.state.run_of != self.run_of_page() }
    }

    fn shown_scenario(&self, start: &StartingPoint) -> Scenario {
        Scenario {
            name: self.lesson.title.clone(),
            // The description of the scenario would give the answers away.
            about: TypedNames::of(&start.scenario).after(""),
            until: limits::SPAN,
            ..start.scenario.clone()
        }
    }
}

impl<'l> Script<'l> {
    /// Collects the script of one of the lesson's runs. The steps of a task are its solution.
    pub(super) fn of(lesson: &'l Lesson, run: RunOf) -> Script<'l> {
        match run {
            RunOf::Task(task) => {
                let task = &lesson.tasks[task];
                let start = task.start.as_ref().unwrap_or(&lesson.start);
                let (steps, timeout) = (&task.solution, task.solution_timeout);
                Script { start, steps, timeout, until: task.until, checks: checklist::checks(task) }
            }
            RunOf::Cards(scene) => {
                let checks = judged_pages(lesson, scene).map(|(_, check)| check.clone()).collect();
                let (start, steps, until) = match scene.map(|scene| &lesson.scenes[scene]) {
                    Some(own) => (&own.start, &own.steps, own.until),
                    None => (&lesson.start, &lesson.steps, lesson.until),
                };
                Script { start, steps, timeout: None, until, checks }
            }
        }
    }

    /// Returns the steps that are done at this moment, and the later ones. None is done when the run is handed over.
    pub(super) fn split_at(&self, at: Micros) -> (&'l [Step], &'l [Step]) {
        if at <= self.start.at {
            return (&[], self.steps);
        }
        let done = self.steps.iter().take_while(|step| step.at <= at).count();
        self.steps.split_at(done)
    }

    /// Returns when each check comes true.
    pub(super) fn times(&self) -> Vec<Option<Micros>> {
        let start = &self.start.with_timeout(self.timeout);
        // A student's command comes after everything else at its moment, unlike a step of a scenario.
        let timeline =
            Script { start, checks: self.checks.clone(), ..*self }.play_to(self.until, &mut Vec::new());
        timeline.present().judges().iter().map(Judge::met_at).collect()
    }

    /// Does the steps up to this moment, as a student would.
    pub(super) fn play_to(&self, at: Micros, events: &mut Vec<Event>) -> Timeline {
        let mut timeline = self.start.begin(self.checks.clone(), events);
        let (done, _) = self.split_at(at);
        for step in done {
            // A command may have moved the run a microsecond past its step.
            timeline.seek(step.at.max(timeline.present().now()), events);
            // A test of the lessons plays all their steps, so none is impossible.
            let _ = timeline.command(step.command.clone(), events);
        }
        timeline.seek(at, events);
        timeline
    }
}

/// Returns the pages of this scene that have a condition, in the order of their judges.
pub(super) fn judged_pages(lesson: &Lesson, scene: Option<usize>) -> impl Iterator<Item = (usize, &Check)> {
    let pages = lesson.card_pages.iter().enumerate().filter(move |(_, page)| page.scene == scene);
    pages.filter_map(|(position, page)| Some((position, page.when.as_ref()?)))
}

/// Returns when the condition of each page of a card comes true, if everything is done as the lesson says.
pub(super) fn card_times(lesson: &Lesson) -> Vec<Option<Micros>> {
    let mut times = vec![None; lesson.card_pages.len()];
    // `None` is the lesson's own run.
    let scenes = (0..lesson.scenes.len()).map(Some).chain([None]);
    for scene in scenes {
        let script = Script::of(lesson, RunOf::Cards(scene));
        if script.checks.is_empty() {
            continue;
        }
        for ((page, _), at) in judged_pages(lesson, scene).zip(script.times()) {
            times[page] = at;
        }
    }
    times
}
