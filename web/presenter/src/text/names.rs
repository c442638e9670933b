//! The names of the nodes on the screen. The servers of a message log and of typed logs keep their own.
//!
//! Everywhere else, a server is its id, and [`Names::node`] alone makes a name of it. A sentence spells an id as
//! `node-0`, as lessons and the checks do, until [`Names::in_text`] puts the name there.
//!
//! The analysis and the sentences use a `NodeId`; `Msg`s, selections and view models use a plain `u32`. A component puts
//! the names into a sentence through `sentence` or `named` of `web/src/ui`. In a tag, call [`Names::node`] yourself,
//! because the presenter needs the final words to compute the badge's width.

use std::sync::Arc;

use mini_raft_course::typed_logs::TypedNames;
use mini_raft_protocol::{NodeId, Payload};
use mini_raft_sim::cluster::{Endpoint, World};
use mini_raft_sim::scenario::Scenario;

use super::labels::{client, entry_words, numbered, numbered_entry_words};
use super::literals;

/// Maximum number of characters of a name. A node on the stage has no room for more.
const LETTERS_MAX: usize = 8;

/// The names of the nodes. By default, they are `node-0`, `node-1`, and so on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names {
    of_log: Option<Arc<[String]>>,
    typed: TypedNames,
    /// Whether a request is called by its number too.
    pub(crate) has_request_numbers: bool,
    /// Whether a request for a vote names the candidate's last entry.
    pub(crate) has_last_entries: bool,
}

impl Names {
    /// Returns the names of the nodes in a run of this scenario.
    pub(crate) fn of(world: &World, scenario: &Scenario) -> Names {
        Names { typed: TypedNames::of(scenario), ..Names::for_scripts(world) }
    }

    /// Returns the names by which scripts find the nodes. Typed names do not change these.
    pub(crate) fn for_scripts(world: &World) -> Names {
        Names { of_log: world.record().and_then(|record| record.names()).cloned(), ..Names::default() }
    }

    /// Returns a sentence with the names in place of the ids. Keys and values stay as they are. The sentences about a
    /// message log have its names already, and those may be spelled like ids.
    pub fn in_text(&self, text: &str) -> String {
        if self.typed == TypedNames::default() { text.to_owned() } else { self.in_place_of_ids(text) }
    }

    /// Like [`Names::in_text`], for a sentence that has ids even in a message log.
    pub(crate) fn in_place_of_ids(&self, text: &str) -> String {
        let mut named = text.to_owned();
        for range in literals(text).into_iter().rev() {
            if let Ok(NodeId(node)) = text[range.clone()].parse() {
                named.replace_range(range, &self.node(node));
            }
        }
        named
    }

    /// Whether the names come from a message log.
    pub fn are_from_message_log(&self) -> bool {
        self.of_log.is_some()
    }

    /// Returns the name of a node. Of a long name, this is the end, in which names usually differ.
    pub fn node(&self, node: u32) -> String {
        let Some(name) = self.of_log.as_ref().and_then(|names| names.get(node as usize)) else {
            return self.typed.get(node).map_or_else(|| NodeId(node).to_string(), isolated);
        };
        match name.chars().count() {
            ..=LETTERS_MAX => name.clone(),
            letters => ['…'].into_iter().chain(name.chars().skip(letters + 1 - LETTERS_MAX)).collect(),
        }
    }

    /// Returns the digit that selects each of so many nodes: the last one in its name. If those do not tell the nodes
    /// apart, the nodes are counted from 1.
    pub fn digits(&self, count: u32) -> Vec<u32> {
        let mut digits = Vec::new();
        for node in 0..count {
            match self.node(node).chars().rev().find_map(|letter| letter.to_digit(10)) {
                Some(digit) if !digits.contains(&digit) => digits.push(digit),
                _ => return (1..=count).collect(),
            }
        }
        digits
    }

    /// Returns the words of a request or of its answer, after its number if the run shows that.
    pub(crate) fn request(&self, number: u64, words: String) -> String {
        if self.has_request_numbers { numbered(number, &words) } else { words }
    }

    /// Returns the function that words an entry in the logs of Play and Learn.
    pub(crate) fn entry_words(&self) -> fn(&Payload) -> String {
        if self.has_request_numbers { numbered_entry_words } else { entry_words }
    }

    /// Like [`Names::endpoint`], in the page's language.
    pub fn shown(&self, endpoint: &Endpoint) -> String {
        match endpoint {
            Endpoint::Node(id) => self.node(id.0),
            Endpoint::Client(id) => client(&id.0).to_owned(),
        }
    }

    /// Returns the name of a node or a client.
    pub fn endpoint(&self, endpoint: &Endpoint) -> String {
        match endpoint {
            Endpoint::Node(id) => self.node(id.0),
            Endpoint::Client(id) => id.to_string(),
        }
    }
}

/// Keeps a name in a right-to-left script from reordering the arrows, numbers and names beside it.
fn isolated(name: String) -> String {
    if name.contains(is_right_to_left) { format!("\u{2068}{name}\u{2069}") } else { name }
}

fn is_right_to_left(letter: char) -> bool {
    matches!(letter, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fefc}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_has_the_digit_of_its_name_or_else_of_its_position() {
        let digits = |names: [&str; 2]| {
            Names { of_log: Some(names.map(str::to_owned).into()), ..Names::default() }.digits(2)
        };
        assert_eq!(Names::default().digits(2), [0, 1]);
        assert_eq!(digits(["S3", "S1"]), [3, 1]);
        assert_eq!(digits(["Ann", "Bo"]), [1, 2]);
        assert_eq!(digits(["a:7000", "b:7000"]), [1, 2]);
    }

    #[test]
    fn a_server_of_a_log_keeps_its_name_or_the_end_of_it() {
        let names = Names {
            of_log: Some(["ü1".to_owned(), "localhost:7002".to_owned()].into()),
            ..Names::default()
        };
        assert_eq!([names.node(0), names.node(1)], ["ü1", "…st:7002"]);
        assert_eq!(Names::default().node(1), "node-1");
    }
}
