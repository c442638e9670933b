//! Finds the mistakes of a lesson that show only when it is played.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::scenario::{Check, Mistakes, Step};

use super::{Lesson, Question, StartingPoint};
use crate::attempt::{Attempt, Page};
use crate::progress::LessonProgress;
use crate::trial::EVENTS_MAX;

impl Lesson {
    /// Plays the lesson and the solutions of its tasks.
    ///
    /// # Errors
    /// Names each run that is too long, each solution that misses its goal, a prediction without a right answer,
    /// and each entry in `about` that its screen does not show.
    pub fn verify(&self) -> Result<(), Mistakes> {
        let mut mistakes = Mistakes::default();
        let too_long = format!("more than {EVENTS_MAX} events happen until then");
        if self.start.play(&self.steps, Vec::new(), self.until).is_none() {
            mistakes.add("until_ms", &too_long);
        } else {
            self.verify_prediction(&mut mistakes);
        }
        for (number, scene) in self.scenes.iter().enumerate() {
            if scene.start.play(&scene.steps, Vec::new(), scene.until).is_none() {
                mistakes.add(self.path_to_end_of_scene(number), &too_long);
            }
        }
        for (number, task) in self.tasks.iter().enumerate() {
            let start = task.start.as_ref().unwrap_or(&self.start).with_timeout(task.solution_timeout);
            match start.play(&task.solution, vec![task.when.clone()], task.until) {
                None => mistakes.add(format!("tasks[{number}].until_ms"), &too_long),
                Some(run) if run.judges().iter().any(|judge| judge.met_at().is_some()) => {}
                Some(_) => {
                    let problem = "these steps do not make \"when\" true before until_ms";
                    mistakes.add(format!("tasks[{number}].solution"), problem);
                }
            }
        }
        // This plays the runs without a limit, so none may be too long.
        if mistakes.0.is_empty() {
            self.verify_named_entries(&mut mistakes);
        }
        if mistakes.0.is_empty() { Ok(()) } else { Err(mistakes) }
    }

    /// Adds a mistake for each entry in `about` that is not in its log when the page opens.
    pub(super) fn verify_named_entries(&self, mistakes: &mut Mistakes) {
        let mut attempt = Attempt::new(self.clone(), LessonProgress::default());
        for position in 0..attempt.pages.len() {
            attempt.go_to(position);
            let about = attempt.about().clone();
            if about.entries.is_empty() {
                continue;
            }
            let field = match attempt.page() {
                Page::Card(page) => format!("{}.about", self.path_to_page(page)),
                Page::Question => "prediction.ask_about".to_owned(),
                Page::Answer => "prediction.about".to_owned(),
                Page::Task(task) => format!("tasks[{task}].about"),
                Page::Idea => continue,
            };
            let run = attempt.begin_run();
            for (path, problem) in about.missing_entries(run.timeline.present().world()) {
                mistakes.add(format!("{field}{path}"), problem);
            }
        }
    }

    /// Adds a mistake if the prediction has no certain answer.
    fn verify_prediction(&self, mistakes: &mut Mistakes) {
        if let Question::CouldBeLost(node) = self.prediction.answer {
            if let Err(why) = self.at_risk(node) {
                mistakes.add(
                    "prediction.answer.could_be_lost",
                    format!("{why}; ask about another node or moment"),
                );
            }
        } else if self.answer().is_none() {
            match self.prediction.answer {
                Question::Decides { node, .. } => {
                    mistakes.add("prediction.answer.decides", self.why_no_case(node))
                }
                _ => mistakes.add("prediction.answer.choices", "exactly one choice must be true at until_ms"),
            }
        }
    }

    /// Returns where the file has the `until_ms` of a scene: in the page that begins it.
    fn path_to_end_of_scene(&self, scene: usize) -> String {
        let pages = &self.card_pages;
        let first = pages.iter().position(|page| page.scene == Some(scene)).unwrap_or_default();
        format!("{}.until_ms", self.path_to_page(first))
    }

    /// Returns where the file has this page of a card.
    fn path_to_page(&self, position: usize) -> String {
        let pages = &self.card_pages;
        let card = pages[position].card;
        // The first page of a card is the card itself, and the others are in its list `then`.
        let earlier_pages = pages[..position].iter().filter(|page| page.card == card).count();
        let then = earlier_pages.checked_sub(1).map(|page| format!(".then[{page}]")).unwrap_or_default();
        format!("cards[{card}]{then}")
    }
}

impl StartingPoint {
    /// Plays these steps, with a judge for each check. Returns the run at its end, or `None` if it has too many events.
    pub fn play(&self, steps: &[Step], checks: Vec<Check>, until: Micros) -> Option<Run> {
        let mut events = Vec::new();
        let mut events_left = EVENTS_MAX;
        let mut run = Run::new(self.scenario.setup.clone(), self.moments(steps), &mut events);
        run.watch_from(self.at, checks);
        while run.next_at().is_some_and(|at| at <= until) {
            events.clear();
            run.step(&mut events);
            events_left = events_left.checked_sub(events.len())?;
        }
        run.run_until(until, &mut events);
        Some(run)
    }
}
