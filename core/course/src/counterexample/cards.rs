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

use std::collections::BTreeMap;
use std::sync::LazyLock;

use mini_raft_protocol::Rule;
use mini_raft_protocol::time::Micros;
use serde::Deserialize;

use super::{Aim, name};

const CARDS: &str = include_str!("cards.json");

/// One moment of a stored counterexample, in words.
#[derive(Debug, Deserialize)]
pub struct CardStep {
    at_ms: f64,
    /// What happens, and why it matters.
    pub say: String,
}

impl CardStep {
    /// Returns the moment that it tells of.
    pub fn at(&self) -> Micros {
        Micros::from_millis_f64(self.at_ms)
    }
}

/// Returns the card of the [`stored`](super::stored()) counterexample of a rule.
pub fn card(rule: Rule, aim: Aim) -> Option<&'static [CardStep]> {
    static BY_NAME: LazyLock<BTreeMap<String, Vec<CardStep>>> =
        LazyLock::new(|| serde_json::from_str(CARDS).expect("cards.json has no mistakes"));
    BY_NAME.get(&name(&[rule], aim)).map(Vec::as_slice)
}
