//! The names that the servers of a run had in the typed text.
//!
//! They are the last sentence of the scenario's description, so links, files and lessons keep them without a new field.

use mini_raft_protocol::NodeId;
use mini_raft_sim::scenario::{Scenario, limits};

use super::read::shortened;

const PREFIX: &str = "Your names: ";

/// The typed name of each node, by id. A run that did not begin with typed logs has none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TypedNames(pub(super) Vec<String>);

impl TypedNames {
    /// Reads the names that [`TypedNames::after`] has written.
    pub fn of(scenario: &Scenario) -> TypedNames {
        TypedNames(read_names(&scenario.about).unwrap_or_default())
    }

    /// Returns the typed name of a node, if it differs from its name in the run. A server that joins later is named
    /// like one that the text has left without a name.
    pub fn get(&self, node: u32) -> Option<String> {
        if let Some(joined) = (node as usize).checked_sub(self.0.len()) {
            let has_own_names = (0..self.0.len() as u32).any(|typed| self.get(typed).is_some());
            if !has_own_names {
                return None;
            }
            return (self.0.len()..).map(super::usual_name).filter(|name| !self.0.contains(name)).nth(joined);
        }
        let name = self.0.get(node as usize).filter(|name| **name != NodeId(node).to_string())?;
        // The reader writes `Node 1` as `node-1`, which in the run is another server.
        Some(name.replace("node-", "Node "))
    }

    /// Returns a description without the names at its end.
    pub fn strip(about: &str) -> &str {
        about.rsplit_once(PREFIX).map_or(about, |(text, _)| text.trim_end())
    }

    /// Returns a description for a scenario: as much of this text as fits, and then the names.
    pub fn after(&self, text: &str) -> String {
        let pairs: Vec<_> = (0..).zip(&self.0).map(|(id, name)| format!("{} = {name}", NodeId(id))).collect();
        let names = if pairs.is_empty() { String::new() } else { format!(" {PREFIX}{}.", pairs.join(", ")) };
        let room = limits::ABOUT_CHARS.saturating_sub(names.chars().count());
        let description: String = text.chars().take(room).chain(names.chars()).collect();
        description.trim_start().to_owned()
    }
}

/// Reads the names from a description that ends as in `Your names: node-0 = S1, node-1 = S2.`
fn read_names(about: &str) -> Option<Vec<String>> {
    let (_, sentence) = about.rsplit_once(PREFIX)?;
    let pairs = sentence.strip_suffix('.')?.split(", ");
    let mut names = Vec::new();
    for (id, pair) in (0..).zip(pairs) {
        let name = pair.strip_prefix(&format!("{} = ", NodeId(id)))?;
        names.push(shortened(name));
    }
    Some(names)
}
