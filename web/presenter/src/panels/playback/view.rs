//! What the clock shows.

use crate::session::PageSession;

/// The simulated time, and whether the run plays.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ClockView {
    /// Simulated time since the start, in microseconds.
    pub time_us: u64,
    /// Whether it runs.
    pub playing: bool,
    /// Whether there is anything to go back to.
    pub can_step_back: bool,
}

pub fn clock_view(session: &PageSession) -> ClockView {
    ClockView {
        time_us: session.world().now().0,
        playing: session.player.is_playing(),
        can_step_back: session.run().present().items() > 0,
    }
}
