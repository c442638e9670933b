//! Texts about the steps of a run.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::Command;

use super::{command, moment};

/// Describes a step and its moment as a clause.
pub fn step(at: Micros, done: &Command) -> String {
    format!("{} at {}", command(done), moment(at))
}
