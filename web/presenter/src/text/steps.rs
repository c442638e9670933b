//! Texts about the steps of a run.

use mini_raft_core::sim::Command;
use mini_raft_core::time::Micros;

use super::{command, moment};

/// Describes a step and its moment as a clause.
pub fn step(at: Micros, done: &Command) -> String {
    format!("{} at {}", command(done), moment(at))
}
