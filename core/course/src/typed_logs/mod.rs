//! Logs that somebody has typed, and the answers to what is usually asked about them.
//!
//! - [`TypedLogs::read`] reads them from a text, and [`TypedLogs::from_link`] from a link.
//! - [`TypedLogs::existence`] finds out whether they can exist, and [`History::scenario`] plays how.
//! - [`TypedLogs::outlook`] tells who could win an election, and which entries are safe.
//! - [`TypedLogs::by_hand`] begins a run with them and their leaders, and [`TypedLogs::scenario`] their link's run.

mod commands;
mod existence;
mod history;
mod leaders;
mod link;
mod names;
mod outlook;
mod read;
mod script;
mod search;
#[cfg(test)]
mod tests;

use std::fmt;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{EntryId, NodeId, Term};
use mini_raft_sim::cluster::{Command, Initial, Setup};
use mini_raft_sim::scenario::{Scenario, Step, limits};

pub use self::commands::LostCommand;
pub use self::existence::{BrokenRule, Existence};
pub use self::history::{Election, History};
pub use self::leaders::LeaderConflict;
pub use self::names::TypedNames;
pub use self::outlook::{Fate, Outlook, Threat};
pub use self::read::{Ambiguity, Choice, CommandConflict, ReadError, Reading, Skipped};
pub use self::search::{LostElection, STEPS_MAX};

/// The maximum number of servers.
pub const SERVERS_MAX: usize = limits::NODES as usize;
/// The maximum number of entries in a log. With it, the requests of every history fit into a scenario.
pub const ENTRIES_MAX: usize = 20;
pub const TERM_MAX: u64 = 99;

/// The logs of all servers of a cluster. In a run, the first server is node-0.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TypedLogs {
    pub servers: Vec<Server>,
}

/// A server and its log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Server {
    /// Its name in the text, such as `S1` or `(a)`.
    pub name: String,
    /// The terms of its entries, from index 1 on. 0 stands for a missing entry.
    pub log: Vec<u64>,
    /// Its current term, if the text says.
    pub term: Option<u64>,
    pub is_down: bool,
    /// Whether the text says, other than by its name, that it is the leader of its current term.
    pub is_leader: bool,
}

impl Server {
    /// Returns whether the text calls it a leader, if only by its name.
    pub fn leads(&self) -> bool {
        self.is_leader || self.name.eq_ignore_ascii_case("leader")
    }

    /// Returns whether it can have voted, led or received entries in this term.
    fn may_have_reached(&self, term: u64) -> bool {
        self.term.is_none_or(|current| current >= term)
    }

    /// Returns its line in a text, given how its entries are written.
    fn line(&self, entries: &str) -> String {
        let leader = if self.is_leader { " (leader)" } else { "" };
        let term = self.term.map(|term| format!(" (term {term})")).unwrap_or_default();
        let down = if self.is_down { " (down)" } else { "" };
        format!("{}: {entries}{leader}{term}{down}\n", self.name)
    }

    /// Writes its log without commands.
    fn terms(&self) -> String {
        let log = &self.log;
        match log[..] {
            [] => "empty".to_owned(),
            // Without brackets, `11` would be two entries.
            [only] if only >= 10 => format!("[{only}]"),
            // Without brackets, `ann: 1 2 3` might be a row of indexes.
            [1..=TERM_MAX, _, ..]
                if !read::is_systematic(&self.name) && log.is_sorted_by(|one, next| one + 1 == *next) =>
            {
                format!("{log:?}")
            }
            _ => {
                let written = |term: &u64| if *term == 0 { "_".to_owned() } else { term.to_string() };
                log.iter().map(written).collect::<Vec<_>>().join(" ")
            }
        }
    }
}

impl TypedLogs {
    /// Adds a server with an empty log and a name that no other has.
    pub fn add_server(&mut self) {
        self.servers.push(Server::default());
        self.name_unnamed();
    }

    /// Returns the scenario that begins with these logs. `None` if they break a [plain rule](BrokenRule).
    pub fn scenario(&self) -> Option<Scenario> {
        if self.servers.is_empty() || !self.broken_rules().is_empty() {
            return None;
        }
        let down = (0..).map(NodeId).zip(&self.servers).filter(|(_, server)| server.is_down);
        let crashes =
            down.map(|(id, _)| Step { at: Micros::ZERO, command: Command::Crash { node: id.into() } });
        Some(Scenario {
            name: "From typed logs".to_owned(),
            about: self.names().after(
                "The servers begin as followers with the logs that you typed, and at least in the highest term of any \
                 entry or leader.",
            ),
            setup: self.setup(),
            steps: crashes.collect(),
            until: Micros::from_millis(3_000),
            expect: Vec::new(),
            key_moments: Vec::new(),
        })
    }

    /// Returns a cluster with these logs on its disks. Each server is at least in the highest term of any entry or
    /// leader.
    fn setup(&self) -> Setup {
        let logs = self.logs();
        let led = self.servers.iter().filter(|server| server.leads()).filter_map(|server| server.term);
        let highest = logs.iter().flatten().copied().chain(led).max().unwrap_or(0);
        let mut initial = Initial::of_terms(&logs);
        for (disk, server) in initial.disks.values_mut().zip(&self.servers) {
            // The logs do not say who has voted. In a lower term, a server could elect a second leader for a term.
            disk.term = Term(server.term.unwrap_or(0).max(highest));
        }
        Setup { nodes: logs.len() as u32, initial, ..Setup::default() }
    }

    fn logs(&self) -> Vec<Vec<u64>> {
        self.servers.iter().map(|server| server.log.clone()).collect()
    }

    fn names(&self) -> TypedNames {
        TypedNames(self.servers.iter().map(|server| server.name.clone()).collect())
    }

    /// Gives each server without a name the usual one for its position, or the next one that is free.
    pub fn name_unnamed(&mut self) {
        for position in 0..self.servers.len() {
            if self.servers[position].name.is_empty() {
                let free_name = (position..).map(usual_name).find(|name| !self.has_name(name));
                self.servers[position].name = free_name.unwrap_or_default();
            }
        }
    }

    fn has_name(&self, name: &str) -> bool {
        self.servers
            .iter()
            .any(|server| without_brackets(&server.name).eq_ignore_ascii_case(without_brackets(name)))
    }
}

impl fmt::Display for TypedLogs {
    /// Writes a line for each server, from which [`TypedLogs::read`] reads the same logs.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.servers.iter().try_for_each(|server| f.write_str(&server.line(&server.terms())))
    }
}

/// Returns the name that the paper has for the server at this position.
fn usual_name(position: usize) -> String {
    format!("S{}", position + 1)
}

fn without_brackets(name: &str) -> &str {
    name.trim_matches(['(', ')'])
}

/// Returns the last entry of a log. Of two logs, the one with the greater last entry is more up-to-date (§5.4.1).
fn last(log: &[u64]) -> EntryId {
    EntryId::new(log.last().copied().unwrap_or(0), log.len() as u64)
}

/// Returns the number of entries with which both logs begin.
fn common_length(one: &[u64], other: &[u64]) -> usize {
    one.iter().zip(other).take_while(|(ours, theirs)| ours == theirs).count()
}

fn majority(servers: usize) -> usize {
    servers / 2 + 1
}
