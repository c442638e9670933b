//! What the driver keeps for each server: a disk, a clock, and perhaps a running process.

use std::collections::VecDeque;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{
    Configuration, Incarnation, Index, Node, Output, Paper, Payload, Persistent, Write,
};

pub(crate) struct Server {
    pub(crate) process: Option<Process>,
    pub(crate) disk: Disk,
    /// The speed of the clock, in percent of true time.
    pub(crate) clock_rate: u64,
    /// Whether writes wait until a random action syncs them.
    pub(crate) is_slow: bool,
    /// Whether one `Output` collects the entries and answers of many steps.
    pub(crate) applies_late: bool,
    /// The server's side of a partition. Messages between the sides are delayed.
    pub(crate) side: u64,
}

pub(crate) struct Process {
    pub(crate) node: Node<Paper>,
    pub(crate) out: Output,
    pub(crate) unsynced: VecDeque<Write>,
    /// The whole state machine: how many entries it has applied.
    pub(crate) applied: Index,
}

#[derive(Default)]
pub(crate) struct Disk {
    pub(crate) content: Persistent,
    /// `None` for the first disk of a server.
    pub(crate) incarnation: Option<Incarnation>,
    /// An index for [`Node::restore_commit_index`].
    pub(crate) commit_index: Index,
}

impl Server {
    pub(crate) fn new(clock_rate: u64) -> Server {
        Server {
            process: None,
            disk: Disk::default(),
            clock_rate,
            is_slow: false,
            applies_late: false,
            side: 0,
        }
    }

    pub(crate) fn local_time(&self, now: Micros) -> Micros {
        Micros(now.0 * self.clock_rate / 100)
    }
}

impl Disk {
    pub(crate) fn is_empty(&self) -> bool {
        self.content == Persistent::default()
    }

    pub(crate) fn has_vote(&self) -> bool {
        self.incarnation.is_none() || (!self.is_empty() && self.content.hard_state.forgetful.is_none())
    }

    pub(crate) fn configurations(&self) -> Vec<&Configuration> {
        let mut configurations = Vec::new();
        if let Some(snapshot) = &self.content.snapshot {
            configurations.push(&*snapshot.configuration);
        }
        for entry in &self.content.entries {
            if let Payload::Configuration(configuration) = &entry.payload {
                configurations.push(configuration);
            }
        }
        configurations
    }
}
