//! Who could win an election with typed logs, and what may become of their entries. [`what_if`](crate::what_if) answers
//! both for a world that begins with these logs.

use mini_raft_protocol::{EntryId, NodeId};
use mini_raft_sim::cluster::World;

use super::{TypedLogs, last, majority};
use crate::what_if::ballot::{Ballot, ballot};
use crate::what_if::safety::safe_up_to;

/// What can happen next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outlook {
    /// The result of each server's candidacy.
    pub ballots: Vec<Ballot>,
    /// The fate of each entry of each server. Servers that are down may return, so they count here.
    pub fates: Vec<Vec<Fate>>,
    /// The first entry that a majority has, and that is not safe (Figure 8).
    pub threat: Option<Threat>,
}

/// What may become of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// Every future leader has it.
    Safe,
    /// It is not safe, but a server that could win has it, and could commit it.
    Open,
    /// No server that could win has it.
    WithoutWinner,
}

/// An entry that can be lost although a majority has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Threat {
    /// The entry.
    pub entry: EntryId,
    /// The number of servers that have it.
    pub holders: usize,
    /// The server with the most up-to-date log without it.
    pub rival: NodeId,
    /// Whether the rival could win with these logs. Otherwise, a leader must first remove entries from other logs.
    pub could_win_now: bool,
}

impl TypedLogs {
    /// Returns what can happen next. `None` if the logs break a [plain rule](super::BrokenRule).
    pub fn outlook(&self) -> Option<Outlook> {
        let (scenario, logs) = (self.scenario()?, self.logs());
        let mut world = World::new(&scenario.setup, &mut Vec::new());
        let ballots = |world: &World| -> Vec<Ballot> {
            world.machines().iter().map(|machine| ballot(world, machine)).collect()
        };
        let winners: Vec<NodeId> =
            ballots(&world).iter().filter(|it| it.could_win).map(|it| it.node).collect();
        let safe = logs.iter().zip(safe_up_to(&world)).map(|(log, index)| &log[..index.0 as usize]);
        let safe = safe.max_by_key(|prefix| prefix.len())?;
        // A prefix of a log stands for its last entry.
        let holds = |node: &NodeId, prefix: &[u64]| logs[node.0 as usize].starts_with(prefix);
        let fate = |prefix: &[u64]| match prefix {
            _ if safe.starts_with(prefix) => Fate::Safe,
            _ if winners.iter().any(|winner| holds(winner, prefix)) => Fate::Open,
            _ => Fate::WithoutWinner,
        };
        let threat = logs.iter().flat_map(|log| prefixes(log)).find_map(|prefix| {
            let lacking = || (0..logs.len() as u32).map(NodeId).filter(|node| !holds(node, prefix));
            let rival = lacking().max_by_key(|node| last(&logs[node.0 as usize]))?;
            let (holders, could_win_now) = (logs.len() - lacking().count(), winners.contains(&rival));
            (holders >= majority(logs.len()) && !safe.starts_with(prefix)).then_some(Threat {
                entry: last(prefix),
                holders,
                rival,
                could_win_now,
            })
        });
        let fates = logs.iter().map(|log| prefixes(log).map(fate).collect()).collect();
        for crash in &scenario.steps {
            world.command(&crash.command, &mut Vec::new()).ok()?;
        }
        Some(Outlook { ballots: ballots(&world), fates, threat })
    }
}

fn prefixes(log: &[u64]) -> impl Iterator<Item = &[u64]> {
    (1..=log.len()).map(|length| &log[..length])
}
