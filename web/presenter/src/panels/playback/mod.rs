//! Playback: step, play, speed, and the clock.

pub mod strings;
pub mod view;
