//! The caption under the stage: one true statement at a time about what happens, why, and what the cluster waits for.

mod look_ahead;
pub mod narrator;
#[cfg(test)]
mod present_tests;
pub(crate) mod statement;
#[cfg(test)]
mod truth_tests;
pub mod view;
