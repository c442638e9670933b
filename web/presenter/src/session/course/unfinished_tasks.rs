//! The student's work on the tasks of a lesson, kept while another page or another lesson shows another run.

use std::collections::BTreeMap;

use mini_raft_core::scenario::Scenario;
use serde::{Deserialize, Serialize};

use crate::session::player::Player;
use crate::session::run::ActiveRun;

/// The runs of the tasks that the student has left unfinished, by the position of the task.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct UnfinishedTasks(BTreeMap<usize, SavedRun>);

#[derive(Clone, Debug, Serialize, Deserialize)]
struct SavedRun {
    /// The scenario, as JSON. The student may have begun the task with timers that differ from the lesson's.
    scenario: String,
    seed: u64,
    branches: String,
}

impl UnfinishedTasks {
    pub(super) fn keep(&mut self, task: usize, run: &ActiveRun) {
        let scenario = run.scenario.to_json();
        let branches = run.branches().save();
        self.0.insert(task, SavedRun { scenario, seed: run.seed, branches });
    }

    /// Turns the run of a task that has just begun into the kept one, if there is one.
    pub(super) fn restore(&mut self, task: usize, player: &mut Player) {
        if let Some(saved) = self.0.remove(&task)
            && let Ok(scenario) = Scenario::from_json(&saved.scenario)
        {
            player.restore_run(scenario, saved.seed, &saved.branches);
        }
    }
}
