//! The Mini-Raft visualizer: five Raft nodes in the browser, running the real core on a simulated network.
//!
//! A panel derives its view from the [`session::PageSession`] through [`state::RunHandle`], and sends [`msg::Msg`]s.
//! In each frame, the [`frame_loop`] passes these to the session, advances the simulated time, updates the panels' views,
//! and moves the animated elements directly.
//!
//! # What the page remembers of a run
//! | Method of [`session::ActiveRun`] | Content | Also after the moment on the screen? |
//! |---|---|---|
//! | `world()` | the state at that moment | no |
//! | `past()` | the latest 2,000 events, and a few hundred older ones that explain something | no |
//! | `branch_milestones()` | the latest 4,000 role changes, votes, crashes and requests of the branch | yes |
//! | `timeline_summary()` | a summary of the branch for the timeline: leaders, marks, commits | yes |
//!
//! - An hour has a million events, so after a long jump, the session replays the run to fill `past()`.
//! - `RunHandle::view` makes a memo of a pure function of the session. The page computes it only while its panel is
//!   visible: as time passes, at each event, or, for text, eight times a second. Logs, state machines and the timeline
//!   are computed even while a style hides them, because scripts rely on their `data-` attributes.
//! - A branch is a copy of the journal up to some moment, with other commands after it. Branches share checkpoints up to
//!   the first difference. At most twelve are kept; a new one replaces the oldest without a name.
//! - Each future of *What if …* adds one step to the journal, `chance` with a seed, so it can be opened as a branch. A
//!   worker computes the futures from the run in the form of a share link.
//! - The page of a node plays `/v1/cluster/events` with a delay of a tenth of a second. If it falls three seconds behind, it
//!   skips the missed events, and the timeline shows a gap. If it does not read for a second, the node ends the stream.

pub mod app;
pub mod browser;
#[cfg(all(test, target_arch = "wasm32"))]
mod determinism_test;
pub mod frame_loop;
pub mod keyboard;
pub mod model;
pub mod msg;
mod navigation;
pub mod panels;
#[cfg(test)]
mod random_runs;
pub mod session;
pub mod state;
#[cfg(all(test, target_arch = "wasm32"))]
mod test_support;
pub mod text;
pub mod ui;
