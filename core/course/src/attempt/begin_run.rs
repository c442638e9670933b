//! Begins the run that the current step needs.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::run::Run;
use mini_raft_sim::scenario::{Scenario, Step, limits};
use mini_raft_sim::sim::{Event, Setup};
use mini_raft_sim::timeline::Timeline;

use super::{Attempt, AttemptState, LessonPart, answer_card};
use crate::lesson::Lesson;

/// A run that has just begun, at the moment at which it is handed to the student.
pub struct NewRun {
    /// Its scenario, with the title of the lesson, and without an end.
    pub scenario: Scenario,
    /// The run, with the judges of the lesson.
    pub timeline: Timeline,
    /// Its events so far.
    pub events: Vec<Event>,
    /// Whether it comes from another scenario of the lesson than the run before.
    pub is_other_scenario: bool,
}

impl Attempt {
    /// Begins the run anew, at the moment at which the student needs it for the current step.
    pub fn begin_run(&mut self) -> Option<NewRun> {
        self.begin_run_of(&self.lesson.clone(), self.part())
    }

    /// Begins the current task anew with these settings, because other timers are one way to a goal. Returns `None` if
    /// more than the timers differs, or if the task begins after steps that need the original ones.
    pub fn begin_task_with(&mut self, setup: &Setup) -> Option<NewRun> {
        let LessonPart::Task(task) = self.part() else { return None };
        let mut lesson = self.lesson.clone();
        let scenario = &mut lesson.tasks[task].start.as_mut().unwrap_or(&mut lesson.start).scenario;
        scenario.setup.config.election_timeout = setup.config.election_timeout;
        scenario.setup.config.heartbeat = setup.config.heartbeat;
        let fits = scenario.setup == *setup && scenario.steps.is_empty();
        fits.then(|| self.begin_run_of(&lesson, self.part()))?
    }

    /// Returns to a saved state. The new run is at its beginning, and has the same judges as the saved one.
    pub fn resume(&mut self, mut state: AttemptState) -> Option<NewRun> {
        let part = state.own_run_of.map_or(self.parts[0], LessonPart::Task);
        let run = self.parts.contains(&part).then(|| self.begin_run_of(&self.lesson.clone(), part))??;
        state.progress.at = state.progress.at.min(self.parts.len() - 1);
        (self.state, self.met_at) = (state, None);
        Some(run)
    }

    /// Whether the current step needs another run than this one. `is_ours` says whether the run is the one that this
    /// attempt has begun last.
    pub fn needs_new_run(&self, run: &Run, is_ours: bool) -> bool {
        let (lesson, state) = (&self.lesson, &self.state);
        match self.part() {
            // A task begins at the start of its run.
            LessonPart::Task(task) => {
                let has_failed = is_ours && matches!(self.standing(run), Some(Standing::Failed(_)));
                (state.begun_for != Some(task) || has_failed) && !state.progress.solved.contains(&task)
            }
            _ if state.own_run_of.is_some() => true,
            LessonPart::Idea => false,
            // The student has changed the timers for a task.
            _ if is_ours && *run.world().setup() != lesson.start.scenario.setup => true,
            part => {
                let stands = |card| lesson.card(card, run);
                let cards = cards_before(lesson, part);
                let is_missing = (0..cards)
                    .any(|card| matches!(stands(card), Some(Standing::Open(_) | Standing::Failed(_))));
                // The question comes before the run shows the answer.
                let is_seen = matches!(stands(cards), Some(Standing::Met(at)) if at > lesson.start.at);
                is_missing || (is_seen && is_ours && self.waits_for_answer())
            }
        }
    }

    /// Returns the times from the start of the present run to the moments for which the student waits.
    pub fn waits(&self) -> Vec<Micros> {
        let lesson = &self.lesson;
        let (start, moments) = match self.state.own_run_of.map(|task| &lesson.tasks[task]) {
            Some(task) => (task.start.as_ref().map_or(Micros::ZERO, |start| start.at), vec![task.until]),
            None => (lesson.start.at, card_times(lesson).into_iter().flatten().collect()),
        };
        moments.into_iter().filter(|at| *at > start).map(|at| at - start).collect()
    }

    fn begin_run_of(&mut self, lesson: &Lesson, part: LessonPart) -> Option<NewRun> {
        let mut events = Vec::new();
        let (timeline, start, task) = match part {
            LessonPart::Task(task) => {
                (lesson.begin_task(task, &mut events)?, lesson.tasks[task].start.as_ref(), Some(task))
            }
            _ => (begin_before(lesson, part, &mut events), None, None),
        };
        let scenario = Scenario {
            name: lesson.title.clone(),
            // The description of the scenario would give the answers away.
            about: String::new(),
            until: limits::SPAN,
            ..start.unwrap_or(&lesson.start).scenario.clone()
        };
        self.stop_demo();
        let (state, own_run_of) = (&mut self.state, task.filter(|_| start.is_some()));
        let is_other_scenario = state.own_run_of != own_run_of;
        (state.own_run_of, state.begun_for, state.was_shown) = (own_run_of, task, false);
        Some(NewRun { scenario, timeline, events, is_other_scenario })
    }
}

/// Begins the run of a lesson at the moment at which the cards before this part are done.
fn begin_before(lesson: &Lesson, part: LessonPart, events: &mut Vec<Event>) -> Timeline {
    let done_at = card_times(lesson)[..cards_before(lesson, part)].iter().flatten().max().copied();
    let mut timeline = lesson.begin(events);
    if let Some(at) = done_at.filter(|at| *at > lesson.start.at) {
        play(&mut timeline, &lesson.steps, at, events);
    }
    timeline
}

/// Returns how many cards come before this part.
fn cards_before(lesson: &Lesson, part: LessonPart) -> usize {
    match part {
        LessonPart::Card(card) => card,
        LessonPart::Question => answer_card(lesson),
        LessonPart::Task(_) | LessonPart::Idea => lesson.cards.len(),
    }
}

/// Returns when each card is done in the lesson's own run.
fn card_times(lesson: &Lesson) -> Vec<Option<Micros>> {
    let mut events = Vec::new();
    let mut timeline = lesson.begin(&mut events);
    play(&mut timeline, &lesson.steps, lesson.until, &mut events);
    let met_at = |card| match lesson.card(card, timeline.present()) {
        Some(Standing::Met(at)) => Some(at),
        _ => None,
    };
    (0..lesson.cards.len()).map(met_at).collect()
}

/// Does these steps up to this moment, as a student would.
pub(super) fn play(timeline: &mut Timeline, steps: &[Step], until: Micros, events: &mut Vec<Event>) {
    for step in steps.iter().filter(|step| step.at <= until) {
        timeline.seek(step.at, events);
        // A test of the lessons plays all their steps, so none is impossible.
        let _ = timeline.command(step.command.clone(), events);
    }
    timeline.seek(until, events);
}
