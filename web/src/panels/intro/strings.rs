//! The texts of the tour.

/// The next thing to try in the tour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct TourView {
    /// The number of this step, from 1, or `None` after the last step.
    pub(super) step: Option<u8>,
    /// The text. It is empty once the tour is over.
    pub(super) text: &'static str,
}

/// The number of steps.
const STEPS: u8 = 5;

const fn at(step: u8, text: &'static str) -> TourView {
    TourView { step: Some(step), text }
}

pub(super) const CRASH: TourView = at(1, "Choose the leader, the node with the crown, and crash it.");
pub(super) const LEADER_FELL: TourView =
    at(2, "The others miss its heartbeats and elect another leader. Then restart it.");
pub(super) const LEADER_REPLACED: TourView =
    at(2, "Another node leads now. Restart the one that crashed, and see it catch up.");
pub(super) const FOLLOWER_FELL: TourView =
    at(2, "The leader goes on without it: a majority is enough. Restart it, and see it catch up.");
/// A follower crashed while there was no leader.
pub(super) const FELL_MEANWHILE: TourView =
    at(2, "The others elect a leader without it: a majority is enough. Then restart it.");
pub(super) const NO_MAJORITY: TourView = at(
    2,
    "No majority is left: no leader can be elected, and nothing committed. Restart nodes, or heal links.",
);
pub(super) const WAITS_FOR_LEADER: TourView = at(3, "It catches up once a leader is elected.");
pub(super) const CATCHES_UP: TourView =
    at(3, "The leader brings it up to date. Now choose a line to cut it, or a message to drop it.");
pub(super) const DISTURB: TourView = at(3, "Now choose a line to cut it, or a message to drop it.");
pub(super) const ASK: TourView =
    at(4, "Send a request with the form of the state machines, and watch it travel into all logs.");
pub(super) const GO_BACK: TourView = at(5, "Now go back in time: drag the timeline, or press ←.");
pub(super) const DONE: TourView = TourView {
    step: None,
    text: "That was the tour. Do something else from here: the old future is kept as a branch. Press ? for more.",
};
pub(super) const NOTHING: TourView = TourView { step: None, text: "" };

/// Returns the number of a step and the number of all steps.
pub(super) fn progress(step: u8) -> String {
    format!("{step} of {STEPS}")
}
