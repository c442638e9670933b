//! The speed of playback: that of the scenario or the one that the user chose, and slower before a key moment.

use mini_raft_core::time::Micros;

use super::{PageSession, SLICE};
use crate::model::{speed_before, speed_between};

impl PageSession {
    /// Advances the world by this much real time at the current speed. Stops early when `out_of_time` returns `true`,
    /// and at the next key moment.
    pub fn advance(&mut self, wall_ms: f64, mut out_of_time: impl FnMut() -> bool) {
        if !self.playing {
            return;
        }
        self.do_shown_steps();
        let (pause, shown) = (self.next_pause(), self.next_shown_step());
        let speed = match pause {
            _ if self.keep_up(wall_ms) => 1.0,
            Some(at) => speed_before(at - self.now(), self.speed),
            None => self.speed,
        };
        let span_us = wall_ms * 1_000.0 * speed + self.remainder_us;
        let whole_us = span_us.floor().max(0.0);
        self.remainder_us = span_us - whole_us;
        let target =
            [pause, shown].into_iter().flatten().fold(self.now() + Micros(whole_us as u64), Ord::min);
        while self.playing && self.now() < target {
            let slice_end = (self.now() + SLICE).min(target);
            self.branches.timeline_mut().seek(slice_end, &mut self.fresh);
            self.process_events();
            // At the end of a record, playback continues with whatever is recorded next.
            if self.playing && self.now() < slice_end {
                self.live.iter_mut().for_each(|live| live.follows = true);
                return;
            }
            if self.playing && pause == Some(slice_end) {
                return self.pause_at_moment();
            }
            if out_of_time() {
                return;
            }
        }
    }

    /// Returns the speed at which a scenario begins: one that suits its key moments, or the user's own in free play.
    pub(super) fn own_speed(&self, place: usize) -> f64 {
        let moments = self.scenarios[place].key_moments.iter().map(|moment| moment.at);
        if place == 0 { self.free_speed } else { speed_between(moments) }
    }

    /// Sets the speed, and moves the slider to it.
    pub(super) fn play_as_fast(&mut self, speed: f64) {
        self.speed = speed;
        self.new_speed = Some(speed);
    }
}
