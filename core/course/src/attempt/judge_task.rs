//! Judges whether the student has solved the task or done the card, and which commands a task forbids.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::judge::Standing;
use mini_raft_sim::run::Run;
use mini_raft_sim::sim::Command;

use super::{Attempt, LessonPart, answer_card};

impl Attempt {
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

    /// The position of the current part's judge among those of the run.
    fn judge_index(&self) -> Option<usize> {
        match self.part() {
            // Other judges watch a run that belongs to a task.
            LessonPart::Card(card) if self.state.own_run_of.is_none() => self.lesson.judge_of_card(card),
            LessonPart::Task(task) => self.lesson.judge_of_task(task),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use mini_raft_sim::timeline::Timeline;

    use super::*;
    use crate::attempt::begin_run::play;
    use crate::lesson::library;
    use crate::progress::LessonProgress;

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
