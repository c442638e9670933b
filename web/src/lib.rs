//! The Mini-Raft visualizer: five Raft nodes in the browser, running the real core on a simulated network.
//!
//! This crate has the components and the calls of the browser. [`mini_raft_presenter`] decides what they show.
//! A panel derives its view from the `PageSession` through [`state::RunHandle`], and sends `Msg`s.
//! In each frame, the [`frame_loop`] passes these to the session, advances the simulated time, updates the panels' views,
//! and moves the animated elements directly.

pub mod app;
pub mod browser;
#[cfg(test)]
mod determinism_test;
pub mod frame_loop;
pub mod keyboard;
mod navigation;
pub mod panels;
pub mod state;
#[cfg(test)]
mod test_support;
pub mod ui;
