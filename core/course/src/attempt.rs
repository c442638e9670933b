//! A student's way through one lesson: the current step, the run that it needs, and whether its task is solved.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::run::Run;
use mini_raft_sim::scenario::{Scenario, Step, limits};
use mini_raft_sim::sim::{Command, Event, Setup};
use mini_raft_sim::timeline::Timeline;
use serde::{Deserialize, Serialize};

use crate::lesson::Lesson;
use crate::progress::LessonProgress;

/// A part of a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LessonPart {
    /// Something to do or to look at.
    Card(usize),
    /// The question before the run shows the answer.
    Question,
    /// Something to achieve.
    Task(usize),
    /// What the student knows now.
    Idea,
}

/// A lesson that a student has opened. The caller owns the run: it gets one from [`Attempt::begin_run`], and shows it to
/// [`Attempt::judge`] whenever it has moved.
pub struct Attempt {
    /// The lesson.
    pub lesson: Lesson,
    /// Its parts, in their order. The position of a part is the number of a step.
    pub parts: Vec<LessonPart>,
    /// Where the student is.
    pub state: AttemptState,
    /// When the current card or task came true, if it has.
    met_at: Option<Micros>,
    /// The steps that a demonstration still has to do.
    demo_steps: Vec<Step>,
    /// The end of a demonstration for which there is no judge.
    demo_until: Option<Micros>,
}

/// Where a student is in a lesson, apart from the run.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct AttemptState {
    /// The step, the answer and the solved tasks.
    pub progress: LessonProgress,
    /// The number of hints that were given for this step.
    pub hints: usize,
    /// Whether the solution of this step was demonstrated. The task then does not count as solved.
    pub was_shown: bool,
    /// Whether this step tells the answer of the prediction, because the student has skipped the card that shows it.
    pub tells_late: bool,
    /// The task to which the run belongs, if the task has a run of its own.
    own_run_of: Option<usize>,
    /// The task for which the run was begun.
    begun_for: Option<usize>,
}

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

/// What a demonstration does next.
#[derive(Clone, Debug, PartialEq)]
pub enum DemoStep {
    /// It gives this command.
    Execute(Command),
    /// It is over.
    End,
}

impl Attempt {
    /// Opens a lesson with the progress that the student has in it.
    pub fn new(lesson: Lesson, progress: LessonProgress) -> Attempt {
        let mut parts: Vec<LessonPart> = (0..lesson.cards.len()).map(LessonPart::Card).collect();
        parts.insert(answer_card(&lesson), LessonPart::Question);
        parts.extend((0..lesson.tasks.len()).map(LessonPart::Task));
        // A question that stands alone gives its reason with the answer.
        parts.extend((!lesson.cards.is_empty()).then_some(LessonPart::Idea));
        let state = AttemptState { progress, ..AttemptState::default() };
        Attempt { lesson, parts, state, met_at: None, demo_steps: Vec::new(), demo_until: None }
    }

    /// The current part. Stored progress may name a step that the lesson does not have; that counts as the last one.
    pub fn part(&self) -> LessonPart {
        self.parts[self.state.progress.at.min(self.parts.len() - 1)]
    }

    /// Goes to this step, or to the last one.
    pub fn go_to(&mut self, step: usize) {
        self.stop_demo();
        let state = &mut self.state;
        if std::mem::take(&mut state.was_shown) {
            // A task that was demonstrated begins again for the student.
            state.begun_for = None;
        }
        let progress = &mut state.progress;
        progress.at = step.min(self.parts.len() - 1);
        // The card that shows the answer is the step after the question.
        state.tells_late =
            progress.at > self.lesson.prediction.before && progress.said.is_some() && !progress.seen;
        progress.seen |= state.tells_late;
        state.hints = 0;
    }

    /// Whether the student has not answered the question yet, nor skipped it.
    pub fn is_unanswered(&self) -> bool {
        let progress = &self.state.progress;
        progress.said.is_none() && progress.at <= answer_card(&self.lesson)
    }

    /// Whether the question is the current step, and has no answer. The run must wait for it.
    pub fn waits_for_answer(&self) -> bool {
        self.is_unanswered() && self.part() == LessonPart::Question
    }

    /// Takes the student's answer. `right` is the right one, in the same words.
    pub fn answer(&mut self, said: String, right: &str) {
        let card = self.lesson.cards.get(answer_card(&self.lesson));
        let progress = &mut self.state.progress;
        // Without a card that shows the answer, it is told at once.
        progress.seen = card.is_none_or(|card| card.when.is_none());
        progress.missed = said != right;
        progress.said = Some(said);
    }

    /// Why the current task does not allow these commands, if it does not.
    pub fn forbids(&self, commands: &[Command]) -> Option<&str> {
        let LessonPart::Task(task) = self.part() else { return None };
        commands.iter().find_map(|command| self.lesson.tasks[task].forbids(command))
    }

    /// How the current card or task stands in the lesson's run; `None` if only the student knows.
    pub fn standing(&self, run: &Run) -> Option<Standing> {
        run.standing(self.judge_index()?)
    }

    /// Looks whether the current card or task is true in the lesson's run. If so, the task is solved, or the answer has
    /// been seen. Returns whether [`Attempt::met_at`] has changed.
    pub fn judge(&mut self, run: &Run) -> bool {
        // Unlike the standing, this costs nothing.
        let met_at = self.judge_index().and_then(|index| run.judges().get(index)?.met_at());
        if std::mem::replace(&mut self.met_at, met_at) == met_at {
            return false;
        }
        if met_at.is_some() {
            self.demo_steps.clear();
            let (part, progress) = (self.part(), &mut self.state.progress);
            match part {
                LessonPart::Card(card) if card == answer_card(&self.lesson) => {
                    progress.seen |= progress.said.is_some();
                }
                LessonPart::Task(task) if !self.state.was_shown && !progress.solved.contains(&task) => {
                    progress.solved.push(task);
                }
                _ => {}
            }
        }
        true
    }

    /// When the current card or task came true, as of the last [`Attempt::judge`].
    pub fn met_at(&self) -> Option<Micros> {
        self.met_at
    }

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

    /// Starts to demonstrate what the current step asks for, in a run that has just begun and is at this moment.
    pub fn demonstrate_solution(&mut self, now: Micros) {
        self.demo_steps = match self.part() {
            LessonPart::Task(task) => self.lesson.tasks[task].solution.clone(),
            _ => self.lesson.steps.iter().filter(|step| step.at > now).cloned().collect(),
        };
        self.state.was_shown = true;
        // No judge says when the answer to a question has been shown.
        self.demo_until = (self.part() == LessonPart::Question).then_some(self.lesson.until);
    }

    /// Starts to demonstrate these steps, up to this moment.
    pub fn demonstrate(&mut self, steps: Vec<Step>, until: Micros) {
        (self.demo_steps, self.demo_until) = (steps, Some(until));
    }

    /// Stops the demonstration, if there is one.
    pub fn stop_demo(&mut self) {
        (self.demo_steps, self.demo_until) = (Vec::new(), None);
    }

    /// The time of the next step of the demonstration, or of its end.
    pub fn next_demo_at(&self) -> Option<Micros> {
        self.demo_steps.first().map(|step| step.at).or(self.demo_until)
    }

    /// Takes the next step of the demonstration if it is due.
    pub fn take_demo_step(&mut self, now: Micros) -> Option<DemoStep> {
        self.next_demo_at().filter(|at| *at <= now)?;
        if self.demo_steps.is_empty() {
            self.demo_until = None;
            return Some(DemoStep::End);
        }
        Some(DemoStep::Execute(self.demo_steps.remove(0).command))
    }

    /// The position of the current part's judge among those of the run.
    fn judge_index(&self) -> Option<usize> {
        match self.part() {
            // Other judges watch a run that belongs to a task.
            LessonPart::Card(card) if self.state.own_run_of.is_none() => self.lesson.judge_of_card(card),
            LessonPart::Task(task) => self.lesson.judge_of_task(task),
            _ => None,
        }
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

/// Returns the position of the card that shows the answer of the prediction. The question is the step before it.
fn answer_card(lesson: &Lesson) -> usize {
    lesson.prediction.before - 1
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
fn play(timeline: &mut Timeline, steps: &[Step], until: Micros, events: &mut Vec<Event>) {
    for step in steps.iter().filter(|step| step.at <= until) {
        timeline.seek(step.at, events);
        // A test of the lessons plays all their steps, so none is impossible.
        let _ = timeline.command(step.command.clone(), events);
    }
    timeline.seek(until, events);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::library;

    /// Returns an attempt at each task of each lesson, with its run.
    fn tasks() -> impl Iterator<Item = (Attempt, usize, Timeline)> {
        library().iter().map(|builtin| builtin.lesson()).flat_map(|lesson| {
            (0..lesson.tasks.len()).map(move |task| {
                let mut attempt = Attempt::new(lesson.clone(), LessonProgress::default());
                let step = attempt.parts.iter().position(|part| *part == LessonPart::Task(task));
                attempt.go_to(step.expect("each task is a step"));
                let timeline = attempt.begin_run().expect("the task exists").timeline;
                (attempt, task, timeline)
            })
        })
    }

    fn play_solution(attempt: &mut Attempt, task: usize, timeline: &mut Timeline) {
        let task = &attempt.lesson.tasks[task];
        play(timeline, &task.solution, task.until, &mut Vec::new());
        assert!(attempt.judge(timeline.present()), "{}", attempt.lesson.title);
    }

    #[test]
    fn a_task_is_solved_when_its_judge_says_so_and_stays_solved() {
        for (mut attempt, task, mut timeline) in tasks() {
            attempt.judge(timeline.present());
            assert!(attempt.state.progress.solved.is_empty(), "{}", attempt.lesson.title);
            play_solution(&mut attempt, task, &mut timeline);
            let again = attempt.begin_run().expect("the task exists").timeline;
            attempt.judge(again.present());
            assert_eq!((attempt.met_at(), &attempt.state.progress.solved[..]), (None, &[task][..]));
        }
    }

    #[test]
    fn a_task_that_was_demonstrated_is_not_solved() {
        let (mut attempt, task, mut timeline) = tasks().next().expect("there are lessons");
        attempt.demonstrate_solution(timeline.present().now());
        play_solution(&mut attempt, task, &mut timeline);
        assert!(attempt.met_at().is_some() && attempt.state.progress.solved.is_empty());
        attempt.go_to(attempt.state.progress.at);
        assert!(attempt.needs_new_run(timeline.present(), true));
    }
}
