//! Tells the moves that *Show me* has made from the student's own. An attempt is the student's when none of the shown
//! moves remains in it.
//!
//! The journal does not say who has made a move. After Undo, the student may even make the same one at the same moment.
//! So the state remembers which of the solution's commands the student has given, and all others count as shown. That
//! also holds after Redo, and in every branch.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::Command;

use super::Attempt;
use super::begin_run::RunOf;

/// How much of a task's solution *Show me* has left in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShownMoves {
    /// The run has no move at all: it has made none yet, or the student has taken all back.
    None,
    /// The run has some of its moves, or has other moves too.
    Partly,
    /// The run is the whole solution.
    All,
}

impl Attempt {
    /// Whether the run with this journal shows the solution, so that it does not count as the student's.
    pub fn is_shown(&self, journal: &[(Micros, Command)]) -> bool {
        self.state.was_shown
            && (!self.has_moves(journal)
                || self.has_shown_timeout()
                || journal.iter().any(|step| self.is_shown_move(step)))
    }

    /// Returns how much of the solution the run with this journal shows. `None` if the run is the student's.
    pub fn shown_moves(&self, journal: &[(Micros, Command)]) -> Option<ShownMoves> {
        if !self.is_shown(journal) {
            return None;
        }
        if !self.has_moves(journal) && !self.has_shown_timeout() {
            return Some(ShownMoves::None);
        }
        let whole_length = self.script().start.scenario.steps.len() + self.steps_to_demonstrate().len();
        let is_whole = journal.len() == whole_length && !self.is_off_script(journal);
        Some(if is_whole { ShownMoves::All } else { ShownMoves::Partly })
    }

    /// Notes that the student has made this move.
    pub fn note_own_move(&mut self, step: &(Micros, Command)) {
        if self.state.was_shown {
            self.state.own_moves.extend(self.as_move_of_solution(step));
        }
    }

    /// Whether *Show me* has set the timers, a move that stays until the task begins again.
    fn has_shown_timeout(&self) -> bool {
        self.task_of_run().is_some_and(|task| task.solution_timeout.is_some())
    }

    fn has_moves(&self, journal: &[(Micros, Command)]) -> bool {
        journal.len() > self.script().start.scenario.steps.len()
    }

    fn is_shown_move(&self, step: &(Micros, Command)) -> bool {
        self.as_move_of_solution(step).is_some_and(|found| !self.state.own_moves.contains(&found))
    }

    /// Returns a step as an item of `own_moves`, if the solution has its command.
    fn as_move_of_solution(&self, (at, command): &(Micros, Command)) -> Option<(u64, usize)> {
        let RunOf::Task(task) = self.state.run_of else { return None };
        let task = &self.lesson.tasks[task];
        let position = task.solution.iter().position(|step| step.command == *command)?;
        // The scenario may have the same command before the task begins.
        let begins_at = task.start.as_ref().unwrap_or(&self.lesson.start).at;
        (*at >= begins_at).then_some((at.0, position))
    }
}
