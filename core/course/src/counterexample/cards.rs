//! The card of each stored counterexample: `cards.json`, which has two to four steps under the name of each run.
//!
//! No code can know why a run goes wrong, so the words are written for their run. Besides the fields of [`CardStep`], a
//! step says what its words claim, and a test holds it to that:
//!
//! - `event`, written like the check `event` of a scenario, happens in the millisecond up to `at_ms`.
//! - `expect`, written like an expectation of a scenario, holds at `at_ms`.
//! - `"differs": true` marks a step that does not happen with all rules. Each card has one.
//!
//! The last step is the violation, or the progress that is missing. No test can prove that the words match their
//! checks: after a change, read them against the trace of `mini-raft sim`.

#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use mini_raft_protocol::Rule;
use mini_raft_protocol::time::Micros;
use serde_json::Value;

use super::{Aim, name};

/// One moment of a stored counterexample, in words.
#[derive(Clone, Copy, Debug)]
pub struct CardStep {
    /// The moment that it tells of: `at_ms` in the file.
    pub at: Micros,
    /// What happens, and why it matters.
    pub say: &'static str,
}

/// Returns the card of the [`stored`](super::stored()) counterexample of a rule.
pub fn card(rule: Rule, aim: Aim) -> Option<Vec<CardStep>> {
    // Of each step, `build.rs` has left a list with the moment and the words.
    static BY_NAME: LazyLock<Value> = LazyLock::new(|| {
        serde_json::from_str(include_str!(concat!(env!("OUT_DIR"), "/cards.json"))).expect("it is JSON")
    });
    BY_NAME[name(&[rule], aim)].as_array()?.iter().map(read_step).collect()
}

fn read_step(step: &'static Value) -> Option<CardStep> {
    Some(CardStep { at: Micros::from_millis_f64(step[0].as_f64()?), say: step[1].as_str()? })
}
