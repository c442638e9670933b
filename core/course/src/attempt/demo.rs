//! Demonstrates a step: gives its commands at the times that the lesson has for them.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::scenario::Step;
use mini_raft_sim::sim::Command;

use super::{Attempt, LessonPart};

/// What a demonstration does next.
#[derive(Clone, Debug, PartialEq)]
pub enum DemoStep {
    /// It gives this command.
    Execute(Command),
    /// It is over.
    End,
}

impl Attempt {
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
}
