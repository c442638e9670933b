//! The run of a lesson: how it begins, when it stops, and how the page shows what to do.

use mini_raft_core::judge::Standing;
use mini_raft_core::lesson::Lesson;
use mini_raft_core::scenario::{Scenario, Step, limits};
use mini_raft_core::sim::{Event, Setup};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;

use super::LessonPart;
use crate::model::{SPEED_DEFAULT, speed_between};
use crate::session::{PageSession, SLICE, halt};

/// Lessons are faster than scenarios by this factor, because the student waits for one thing at a time.
const HURRY: f64 = 2.0;
/// How long the run goes on after the last step that shows something.
const AFTERMATH: Micros = Micros::from_millis(200);

impl PageSession {
    /// Begins the run anew, at the moment at which the student needs it for the current step.
    pub(super) fn begin_lesson_run(&mut self) {
        if let Some(lesson) = self.course.open().map(|open| open.lesson.clone()) {
            self.begin_run_of(&lesson);
        }
    }

    /// Begins the current task anew with these settings, because other timers are one way to a goal. Returns false if
    /// more than the timers differs, or if the task begins after steps that need the original ones.
    pub(in crate::session) fn begin_task_with(&mut self, setup: &Setup) -> bool {
        let Some(open) = self.shown_lesson() else { return false };
        let Some(LessonPart::Task(task)) = self.course.part() else { return false };
        let mut lesson = open.lesson.clone();
        let scenario = &mut lesson.tasks[task].start.as_mut().unwrap_or(&mut lesson.start).scenario;
        scenario.setup.config.election_timeout = setup.config.election_timeout;
        scenario.setup.config.heartbeat = setup.config.heartbeat;
        let fits = scenario.setup == *setup && scenario.steps.is_empty();
        if fits {
            self.begin_run_of(&lesson);
        }
        fits
    }

    fn begin_run_of(&mut self, lesson: &Lesson) {
        let (Some(open), Some(part)) = (self.course.open(), self.course.part()) else { return };
        let mut events = Vec::new();
        let (timeline, start, task) = match part {
            LessonPart::Task(task) => {
                let start = lesson.tasks[task].start.as_ref();
                (lesson.begin_task(task, &mut events), start, Some(task))
            }
            _ => (Some(begin_before(lesson, part, &mut events)), None, None),
        };
        let Some(timeline) = timeline else { return };
        let own_run_of = task.filter(|_| start.is_some());
        let needs_a_speed = open.own_run_of != own_run_of;
        let scenario = Scenario {
            name: lesson.title.clone(),
            // The description of the scenario would give the answers away.
            about: String::new(),
            until: limits::SPAN,
            ..start.unwrap_or(&lesson.start).scenario.clone()
        };
        if !self.shows_lesson() {
            self.keep_run();
        }
        self.scenarios.truncate(self.library_count);
        (self.current, self.seed) = (self.library_count, scenario.setup.seed);
        self.scenarios.push(scenario);
        self.breaks = vec![halt::AT_FIRST];
        self.course.forget_to_show();
        self.begin(timeline, events);
        self.set_playing(false);
        let run_number = self.run_number();
        if let Some(open) = self.course.open_mut() {
            (open.run_number, open.own_run_of, open.begun_for) = (run_number, own_run_of, task);
            (open.to_do, open.was_shown, open.shown_until) = (Vec::new(), false, None);
        }
        if needs_a_speed {
            self.play_as_fast(self.speed_of_lesson());
        }
        self.watch_lesson();
    }

    /// Whether the current step needs another run than the one on the screen. A task begins at the start of its run.
    pub(super) fn needs_another_run(&self) -> bool {
        let Some(open) = self.course.open() else { return false };
        match self.course.part() {
            Some(LessonPart::Task(task)) => {
                let can_go_on =
                    open.begun_for == Some(task) && !matches!(self.standing(), Some(Standing::Failed(_)));
                !can_go_on && !self.course.progress().solved.contains(&task)
            }
            _ if open.own_run_of.is_some() => true,
            // The student has changed the timers for a task.
            Some(LessonPart::Card(_) | LessonPart::Question)
                if self.shows_lesson()
                    && self.scenarios[self.current].setup != open.lesson.start.scenario.setup =>
            {
                true
            }
            Some(part @ (LessonPart::Card(_) | LessonPart::Question)) => {
                let run = self.branches.timeline().present();
                let stands = |card| open.lesson.card(card, run);
                let cards = cards_before(&open.lesson, part);
                let is_missing = (0..cards)
                    .any(|card| matches!(stands(card), Some(Standing::Open(_) | Standing::Failed(_))));
                // The question comes before the run shows the answer.
                let is_seen = matches!(stands(cards), Some(Standing::Met(at)) if at > open.lesson.start.at);
                is_missing || (is_seen && self.waits_for_answer())
            }
            _ => false,
        }
    }

    /// Returns to the run of the lesson, as the student left it if that is still known.
    pub(super) fn return_to_lesson(&mut self) {
        let Some(open) = self.course.open() else { return };
        if open.run_number == self.run_number() {
            return;
        }
        if self.keeps(open.run_number) { self.return_to_kept() } else { self.begin_lesson_run() }
    }

    /// Begins the current step again, and does what it asks for, at the times that the lesson gives.
    pub(super) fn show_how(&mut self) {
        self.begin_lesson_run();
        let (now, part) = (self.now(), self.course.part());
        let Some(open) = self.course.open_mut() else { return };
        open.to_do = match part {
            Some(LessonPart::Task(task)) => open.lesson.tasks[task].solution.clone(),
            _ => open.lesson.steps.iter().filter(|step| step.at > now).cloned().collect(),
        };
        open.was_shown = true;
        // No judge says when the answer to a question has been shown.
        open.shown_until = (part == Some(LessonPart::Question)).then_some(open.lesson.until);
        // The steps before this one may already have completed it.
        let is_done = open.met_at.is_some();
        self.set_playing(!is_done);
    }

    /// Begins the run of a question again, and plays what shows that a mark was wrong or missing.
    pub(super) fn show_mark(&mut self, place: usize) {
        let Some(wrong) = self.course.open().and_then(|open| open.wrong.get(place)) else { return };
        let steps = wrong.steps.clone();
        let Some(last) = steps.last().map(|step| step.at) else { return };
        self.begin_lesson_run();
        let (until, now) = (last + AFTERMATH, self.now());
        self.play_as_fast((HURRY * speed_between([until - now].into_iter())).max(SPEED_DEFAULT));
        if let Some(open) = self.course.open_mut() {
            (open.to_do, open.shown_until) = (steps, Some(until));
        }
        self.set_playing(true);
    }

    /// The time of the next step with which the page shows a solution, or of the end of the solution.
    pub(in crate::session) fn next_shown_step(&self) -> Option<Micros> {
        let open = self.shown_lesson()?;
        open.to_do.first().map(|step| step.at).or(open.shown_until)
    }

    /// Carries out the steps of the shown solution that are due.
    pub(in crate::session) fn do_shown_steps(&mut self) {
        while self.next_shown_step().is_some_and(|at| at <= self.now()) {
            let Some(open) = self.course.open_mut() else { return };
            if open.to_do.is_empty() {
                open.shown_until = None;
                return self.set_playing(false);
            }
            let Step { command, .. } = open.to_do.remove(0);
            self.carry_out(&[command]);
        }
    }

    /// Looks whether the current card or task has come true, and notes it.
    pub(in crate::session) fn watch_lesson(&mut self) {
        if !self.shows_lesson() {
            return;
        }
        let met_at = self.met_at();
        let part = self.course.part();
        let Some(open) = self.course.open_mut() else { return };
        if std::mem::replace(&mut open.met_at, met_at) == met_at {
            return;
        }
        self.revision += 1;
        open.is_news = met_at.is_some() && self.playing;
        if met_at.is_none() {
            return;
        }
        open.to_do.clear();
        let (was_shown, asked_before) = (open.was_shown, open.lesson.prediction.before - 1);
        self.course.note(|progress| match part {
            Some(LessonPart::Card(card)) if card == asked_before => progress.seen |= progress.said.is_some(),
            Some(LessonPart::Task(task)) if !was_shown && !progress.solved.contains(&task) => {
                progress.solved.push(task);
            }
            _ => {}
        });
    }

    /// If the current card or task has just come true while the run plays, stops at that moment.
    pub(in crate::session) fn stop_where_it_came_true(&mut self) {
        let Some(open) = self.course.open_mut() else { return };
        let is_news = std::mem::take(&mut open.is_news) && self.playing;
        // Another step may have come true long ago.
        let Some(at) = open.met_at.filter(|at| is_news && self.now() <= *at + SLICE) else { return };
        self.set_playing(false);
        if at < self.now() && self.branches.timeline().is_at_end() {
            self.go_to(at);
            // Nobody has seen what came after it, so it is not another future of a student who acts here.
            self.branches.timeline_mut().give_up_future();
            self.enter_branch(self.now());
        }
    }

    /// The speed at which the longest wait in the present run takes some seconds.
    pub(super) fn speed_of_lesson(&self) -> f64 {
        let Some(open) = self.course.open() else { return self.speed };
        let lesson = &open.lesson;
        let (start, moments) = match open.own_run_of.map(|task| &lesson.tasks[task]) {
            Some(task) => (task.start.as_ref().map_or(Micros::ZERO, |start| start.at), vec![task.until]),
            None => (lesson.start.at, moments(lesson).into_iter().flatten().collect()),
        };
        let waits = moments.into_iter().filter(|at| *at > start).map(|at| at - start);
        (HURRY * speed_between(waits)).max(SPEED_DEFAULT)
    }
}

/// Begins the run of a lesson at the moment at which the cards before this part are done.
fn begin_before(lesson: &Lesson, part: LessonPart, events: &mut Vec<Event>) -> Timeline {
    let done_at = moments(lesson)[..cards_before(lesson, part)].iter().flatten().max().copied();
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
        LessonPart::Question => lesson.prediction.before - 1,
        LessonPart::Task(_) | LessonPart::Idea => lesson.cards.len(),
    }
}

/// Returns when each card is done in the lesson's own run.
fn moments(lesson: &Lesson) -> Vec<Option<Micros>> {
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
fn play(timeline: &mut Timeline, steps: &[Step], until: Micros, events: &mut Vec<Event>) {
    for step in steps.iter().filter(|step| step.at <= until) {
        timeline.seek(step.at, events);
        // A test of the lessons plays all their steps, so none is impossible.
        let _ = timeline.command(step.command.clone(), events);
    }
    timeline.seek(until, events);
}
