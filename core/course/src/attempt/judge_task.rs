//! Decides whether the student has solved a lesson's task or done what a card asks, and which commands a task forbids.
//!
//! The work is done by the *judges* of the simulated run, each of which watches for one condition. This file finds the
//! judge of the current page, and records a solved task in the progress. A task does not count as solved if *Show me*,
//! the demonstration of its solution, made the moves.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::Command;
use mini_raft_sim::judge::{Judge, Standing};
use mini_raft_sim::scenario::Unmet;

use super::begin_run::{RunOf, judged_pages};
use super::checklist::checklist;
use super::{Attempt, Page};
use crate::lesson::Task;

/// The position of the judge of the whole condition, in the run of a task.
const TASK_JUDGE: usize = 0;

impl Attempt {
    /// Why these commands are not allowed, if the lesson's run belongs to a task that forbids them. That holds on every
    /// page, because the student can return to the task with this run.
    pub fn forbids(&self, commands: &[Command]) -> Option<&str> {
        let task = self.task_of_run()?;
        commands.iter().find_map(|command| task.forbids(command))
    }

    /// The task to which the lesson's run belongs.
    pub fn task_of_run(&self) -> Option<&Task> {
        let RunOf::Task(task) = self.state.run_of else { return None };
        self.lesson.tasks.get(task)
    }

    /// Whether the lesson's run belongs to a task.
    pub fn has_run_of_task(&self) -> bool {
        matches!(self.state.run_of, RunOf::Task(_))
    }

    /// How the current card or task stands in the lesson's run; `None` if only the student knows.
    pub fn standing(&self, run: &Run) -> Option<Standing> {
        self.standing_of(self.judge_index()?, run)
    }

    /// Looks whether the current card or task is true in the lesson's run. If so, the task is solved. Returns whether
    /// that or [`Attempt::met_at`] has changed.
    pub fn judge(&mut self, run: &Run) -> bool {
        // Ask the judge directly: `standing` would also work out what is still unmet.
        let mut met_at = self.judge_index().and_then(|index| run.judges().get(index)?.met_at());
        if met_at.is_some() && (self.has_wrong_steps(run) || self.has_solved_itself(run)) {
            met_at = None;
        }
        let has_changed = met_at != self.met_at;
        self.met_at = met_at;
        if let Page::Task(task) = self.page()
            && met_at.is_some()
            && !self.state.progress.solved.contains(&task)
            && !self.is_shown(run.journal())
        {
            self.state.progress.solved.push(task);
            return true;
        }
        has_changed
    }

    /// Whether the current task came true before the student did anything, although its solution has moves. On a lossy
    /// network, for example, leaders change by themselves.
    pub fn has_solved_itself(&self, run: &Run) -> bool {
        let (Page::Task(_), Some(judge)) = (self.page(), self.judge_index()) else { return false };
        let Some(met_at) = run.judges().get(judge).and_then(Judge::met_at) else { return false };
        let script = self.script();
        let scenario = &script.start.scenario;
        let has_acted = run.journal().get(scenario.steps.len()).is_some_and(|(at, _)| *at <= met_at);
        !has_acted && !script.steps.is_empty() && *run.world().setup() == scenario.setup
    }

    /// When the current card or task came true, as of the last [`Attempt::judge`].
    pub fn met_at(&self) -> Option<Micros> {
        self.met_at
    }

    /// Returns whether the condition of the judge at this position is met, open or failed. A task has also failed if
    /// one of its parts is broken or out of reach.
    fn standing_of(&self, judge: usize, run: &Run) -> Option<Standing> {
        Some(match (run.standing(judge)?, self.state.run_of) {
            (Standing::Open(unmet), RunOf::Task(task))
                if checklist(&self.lesson.tasks[task].when, run)
                    .iter()
                    .any(|(_, status)| status.is_failed()) =>
            {
                Standing::Failed(unmet)
            }
            (Standing::Met(_), _) if self.has_solved_itself(run) => {
                Standing::Failed(Unmet { expected: "a move".to_owned(), found: "none".to_owned() })
            }
            (standing, _) => standing,
        })
    }

    /// The position of the current page's judge among the run's judges.
    pub(super) fn judge_index(&self) -> Option<usize> {
        match (self.page(), self.state.run_of) {
            (Page::Card(page), RunOf::Cards(scene)) => {
                judged_pages(&self.lesson, scene).position(|(judged, _)| judged == page)
            }
            (Page::Task(task), RunOf::Task(begun)) if task == begun => Some(TASK_JUDGE),
            _ => None,
        }
    }
}
