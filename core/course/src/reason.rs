//! The reasons of Raft that the page can draw. A lesson or a common question chooses one with its field `shows`.

use mini_raft_sim::scenario::fields::Object;
use serde::{Deserialize, Deserializer, de};

/// A picture of why something happens. It names no servers: the page finds them in the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The servers that have the last committed entry, those that can elect a leader, and those that are in both groups.
    Majorities,
    /// The old and the new members, each with their own majority.
    Members,
    /// Each voter compares its last entry with the candidate's.
    VotingRule,
    /// The followers' promise and the leader's lease, in real time.
    Lease,
    /// The last request of a client that each server remembers.
    Session,
    /// The time that messages take between sites, and that a client has waited.
    Distance,
}

impl Reason {
    /// Each reason with its name in a file.
    const NAMES: [(&str, Reason); 6] = [
        ("majorities", Reason::Majorities),
        ("members", Reason::Members),
        ("voting_rule", Reason::VotingRule),
        ("lease", Reason::Lease),
        ("session", Reason::Session),
        ("distance", Reason::Distance),
    ];

    /// Reads `shows` of a page, a prediction or a task.
    pub(crate) fn read(object: &Object<'_>) -> Option<Reason> {
        object.given("shows")?.choice("picture", Reason::NAMES)
    }
}

impl<'de> Deserialize<'de> for Reason {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Reason, D::Error> {
        let name = String::deserialize(deserializer)?;
        match Reason::NAMES.into_iter().find(|(known, _)| *known == name) {
            Some((_, reason)) => Ok(reason),
            None => Err(de::Error::custom(format!("unknown picture {name}"))),
        }
    }
}
