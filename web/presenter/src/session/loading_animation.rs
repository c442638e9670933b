//! The beginning of Play, which the page shows as an animation while its program arrives
//! (`web/assets/loading-animation.svg`).

#[cfg(test)]
mod tests;

use super::PageSession;

/// The real time between two frames of the animation, in milliseconds.
const FRAME_MS: f64 = 20.0;
/// The part of its way that each message has behind it in the last frame.
const LAST_PROGRESS: f64 = 0.3;

impl PageSession {
    /// Goes to the moment that the animation shows after it has played for so long, if the run is the recorded one.
    pub fn catch_up_with_animation(&mut self, played_ms: f64) {
        for _ in 0..(played_ms / FRAME_MS) as u32 {
            if !self.shows_play_scenario() || self.is_past_animation() {
                return;
            }
            self.advance(FRAME_MS, || false);
        }
    }

    /// The animation ends, and holds its last frame, when the first leader's messages have left it.
    fn is_past_animation(&self) -> bool {
        let world = self.world();
        let now = self.run().now();
        world.leader().is_some() && world.flights().all(|flight| flight.progress(now) >= LAST_PROGRESS)
    }
}
