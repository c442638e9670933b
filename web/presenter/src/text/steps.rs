//! Texts about the steps of a run.

use mini_raft_core::sim::Command;
use mini_raft_core::time::Micros;

use super::{capital, command, moment, scenario};

/// Maximum number of changes that a description names. The others are counted.
const NAMED_MAX: usize = 3;

/// Describes a step and its moment as a clause.
pub fn step(at: Micros, done: &Command) -> String {
    format!("{} at {}", command(done), moment(at))
}

/// Describes a run that differs from its scenario: the steps that were left out, and the commands that were added by
/// hand.
pub fn changed(name: &str, left_out: &[String], done: &[String]) -> String {
    let list = |steps: &[String]| match steps {
        [most @ .., _] if most.len() >= NAMED_MAX => {
            format!("{}, and {} more", steps[..NAMED_MAX].join(", "), steps.len() - NAMED_MAX)
        }
        _ => steps.join(", "),
    };
    let mut parts = Vec::new();
    if !left_out.is_empty() {
        parts.push(format!("left out: {}", list(left_out)));
    }
    if !done.is_empty() {
        parts.push(format!("done by hand: {}", list(done)));
    }
    format!("{}, changed. {}.", scenario(name), capital(parts.join("; ")))
}
