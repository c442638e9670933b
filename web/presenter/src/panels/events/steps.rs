//! The view model of the list of steps, built from the run's journal.

use crate::session::PageSession;
use crate::text;

/// Maximum number of steps in the list, which shows those nearest to the present.
const LISTED_MAX: usize = 100;

/// The list of steps. The journal is sorted by time, so the numbers `past` and `known` tell how far the run has come in
/// it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StepsView {
    /// Number of all steps.
    pub count: usize,
    /// Number of steps up to the present.
    pub past: usize,
    /// Number of steps within the known part of the run. The user can go to these.
    pub known: usize,
    /// The listed steps, in order.
    pub steps: Vec<StepLine>,
}

impl StepsView {
    /// Returns the number of steps after the present.
    pub fn rest(&self) -> usize {
        self.count - self.past
    }
}

/// A step of the scenario, or a command of the user.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StepLine {
    /// Its position in the journal.
    pub position: usize,
    /// Its time in the run, in microseconds.
    pub at_us: u64,
    /// Its command as text.
    pub text: String,
}

pub fn steps(session: &PageSession) -> StepsView {
    let timeline = session.run().timeline();
    let journal = timeline.journal();
    let past = timeline.present().journal().len();
    let known = journal.partition_point(|(at, _)| *at <= timeline.end());
    // The present is in the middle of the list, unless it is near an end of the journal.
    let first = past.saturating_sub(LISTED_MAX / 2).min(journal.len().saturating_sub(LISTED_MAX));
    let listed = journal.iter().enumerate().skip(first).take(LISTED_MAX);
    let steps = listed.map(|(position, (at, command))| StepLine {
        position,
        at_us: at.0,
        text: text::command(command),
    });
    StepsView { count: journal.len(), past, known, steps: steps.collect() }
}
