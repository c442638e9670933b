//! Scenarios. A scenario is a JSON file with everything that a run depends on.
//!
//! [`Scenario::from_json`] reads version 1 of the format, and names every mistake with its position.
//! [`Scenario::to_json`] writes a scenario, [`link`] packs it into a link, and [`library`] has the scenarios that come
//! with the program. The same scenario gives the same run, byte for byte, natively and in the browser.
//!
//! Formats that contain scenarios, steps or conditions, as lessons do, read them with [`fields`], [`of_value`], [`steps`]
//! and [`condition`].

mod action;
mod event_like;
pub mod expect;
pub mod fields;
mod library;
pub mod link;
mod read;
mod read_expect;
mod read_initial;
pub(crate) mod read_step;
mod values;

#[cfg(test)]
mod strategies;
#[cfg(test)]
mod tests;

pub use action::Action;
pub use event_like::EventLike;
pub use expect::{Check, CutLinks, EntryIs, Expect, LeaderIs, RunningAre, Unmet};
pub use fields::{Mistake, Mistakes};
pub use library::{Builtin, builtin, library};
pub use read::{Bounds, of_value};
pub use read_expect::condition;
pub use read_step::steps;

use mini_raft_protocol::time::Micros;
use serde::Serialize;

use crate::cluster::{Command, Setup};
use crate::json;

/// The description of a run: the initial world, the steps, and the expectations.
///
/// It has no `Deserialize`, because only [`Scenario::from_json`] can name every mistake with its position.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Scenario {
    /// A short name. May be empty.
    pub name: String,
    /// A description in one paragraph. May be empty.
    pub about: String,
    /// The settings of the world.
    #[serde(flatten)]
    pub setup: Setup,
    /// The commands for the world. Steps with the same time happen in this order.
    pub steps: Vec<Step>,
    /// The end of the run.
    #[serde(rename = "until_ms", serialize_with = "json::millis")]
    pub until: Micros,
    /// The conditions that the run must meet.
    pub expect: Vec<Expect>,
    /// The moments at which the page pauses and shows a title. They do not affect the run, and traces leave them out.
    #[serde(rename = "moments", skip_serializing_if = "Vec::is_empty")]
    pub key_moments: Vec<KeyMoment>,
}

/// A moment of a run at which something can be seen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeyMoment {
    /// The simulated time.
    #[serde(rename = "at_ms", serialize_with = "json::millis")]
    pub at: Micros,
    /// What can be seen then, in a few words.
    pub title: String,
}

/// A command for the world, and its time.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Step {
    /// The simulated time.
    #[serde(rename = "at_ms", serialize_with = "json::millis")]
    pub at: Micros,
    /// What is done to the world at that time.
    #[serde(flatten)]
    pub command: Command,
}

impl Scenario {
    /// The version of the format that this program reads and writes.
    pub const VERSION: u64 = 1;

    /// Reads a scenario. Unknown fields and values beyond the [`limits`] are mistakes.
    ///
    /// # Errors
    /// Returns every mistake that could be found, each with its position.
    pub fn from_json(text: &str) -> Result<Scenario, Mistakes> {
        of_value(&fields::parse(text)?)
    }

    /// Writes the scenario in one line, from which [`Scenario::from_json`] reads the same scenario. Most fields are
    /// written even if they have their default values.
    pub fn to_json(&self) -> String {
        #[derive(Serialize)]
        struct File<'a> {
            version: u64,
            #[serde(flatten)]
            scenario: &'a Scenario,
        }
        json::text(&File { version: Scenario::VERSION, scenario: self })
    }

    /// Writes the scenario as a file for people, with a line for each field, step and expectation.
    pub fn to_file(&self) -> String {
        json::layout::spread(&self.to_json())
    }

    /// Moves the end of the run, and removes the steps, expectations and key moments after it. Expectations without a
    /// time then apply to the new end. Returns the numbers of removed steps and removed expectations.
    pub fn end_at(&mut self, until: Micros) -> (usize, usize) {
        let steps = self.steps.len();
        let expect = self.expect.len();
        self.until = until;
        self.steps.retain(|step| step.at <= until);
        self.expect.retain(|expect| expect.at.is_none_or(|at| at <= until));
        self.key_moments.retain(|moment| moment.at <= until);
        (steps - self.steps.len(), expect - self.expect.len())
    }

    /// Returns the steps as [`Run::new`](crate::checked_run::Run::new) takes them.
    pub fn moments(&self) -> Vec<(Micros, Command)> {
        self.steps.iter().map(|step| (step.at, step.command.clone())).collect()
    }
}

/// Limits for scenarios from outside.
///
/// They bound the time and memory that a link or a file from a stranger can cost.
pub mod limits {
    use mini_raft_protocol::time::Micros;

    /// Maximum size of a scenario's JSON, in bytes.
    pub const TEXT_BYTES: usize = 4 << 20;
    /// Maximum of `nodes`.
    pub const NODES: u32 = 9;
    /// Maximum number of `clients`.
    pub const CLIENTS: usize = 20;
    /// Maximum of `keys` of a client.
    pub(crate) const CLIENT_KEYS: u64 = 1_000;
    /// Maximum of each weight in a client's `mix`.
    pub(crate) const WEIGHT: u64 = 1_000;
    /// Maximum of the settings in `config` that are numbers of bytes.
    pub const BYTES: u64 = 64 << 20;
    /// Maximum number of `steps`.
    pub const STEPS: usize = 2_000;
    /// Maximum number of steps that are client requests.
    pub const OPERATIONS: usize = 200;
    /// Maximum number of expectations in `expect`.
    pub const EXPECTATIONS: usize = 500;
    /// Maximum number of conditions in each `all`, `any` and `then`.
    pub(crate) const CONDITIONS: usize = 20;
    /// Maximum number of key moments in `moments`.
    pub const MOMENTS: usize = 50;
    /// Maximum of `until_ms` and all other durations.
    pub const SPAN: Micros = Micros::from_millis(3_600_000);
    /// Maximum length of a key, in bytes.
    pub const KEY_BYTES: usize = 64;
    /// Maximum length of a value, in bytes.
    pub const VALUE_BYTES: usize = 256;
    /// Maximum length of `name`, of a client's name, and of a key moment's title, in characters.
    pub const LABEL_CHARS: usize = 80;
    /// Maximum length of `about`, in characters.
    pub const ABOUT_CHARS: usize = 2_000;
    /// Minimum and maximum `rate` of a clock.
    pub(crate) const CLOCK_RATE: (f64, f64) = (0.01, 100.0);
    /// Maximum `count` of the steps `drop`, `hold`, `release`, `duplicate` and `delay`.
    pub const COUNT: u64 = 10_000;
}
