//! Who could win an election with typed logs, and what may become of their entries. [`what_if`](crate::what_if) answers
//! both for a world that begins with these logs.

use mini_raft_protocol::{EntryId, NodeId};
use mini_raft_sim::cluster::World;

use super::{TypedLogs, common_length, last, majority};
use crate::what_if::ballot::{Ballot, ballot};
use crate::what_if::repair::{Back, win_once_back};
use crate::what_if::risk::{Risk, risk};
use crate::what_if::safety::safe_up_to;

/// What can happen next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outlook {
    /// The result of each server's candidacy.
    pub ballots: Vec<Ballot>,
    /// The elections that can be won only once crashed servers are back.
    pub wins_once_back: Vec<(Back, Ballot)>,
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
    pub entry: EntryId,
    /// The number of servers that have it.
    pub holders: usize,
    /// A server that could win without it.
    pub rival: NodeId,
    /// Whether the rival could win before any leader removes entries from other logs.
    pub could_win_now: bool,
    /// Whether the rival is a leader that must first append an entry.
    pub must_append: bool,
}

impl TypedLogs {
    /// Returns what can happen next. `None` if the logs break a [plain rule](super::BrokenRule).
    pub fn outlook(&self) -> Option<Outlook> {
        let (scenario, logs) = (self.scenario()?, self.logs());
        let mut world = self.world();
        let ballots = |world: &World| -> Vec<Ballot> {
            world.machines().iter().map(|machine| ballot(world, machine)).collect()
        };
        // A world begins with followers only, so a second one stands for what the leaders may still do.
        let appended = self.after_appends();
        let appended = if appended.broken_rules().is_empty() { &appended } else { self };
        let grown = appended.world();
        let winners: Vec<NodeId> = [&world, &grown]
            .into_iter()
            .flat_map(ballots)
            .filter(|it| it.could_win)
            .map(|it| it.node)
            .collect();
        let safe = safe_up_to(&world).into_iter().zip(safe_up_to(&grown)).map(|(now, later)| now.min(later));
        let safe = logs.iter().zip(safe).map(|(log, index)| &log[..index.0 as usize]);
        let safe = safe.max_by_key(|prefix| prefix.len())?;
        // A prefix of a log stands for its last entry.
        let holds = |node: &NodeId, prefix: &[u64]| logs[node.0 as usize].starts_with(prefix);
        let fate = |prefix: &[u64]| match prefix {
            _ if safe.starts_with(prefix) => Fate::Safe,
            _ if winners.iter().any(|winner| holds(winner, prefix)) => Fate::Open,
            _ => Fate::WithoutWinner,
        };
        let threat = logs.iter().flat_map(|log| prefixes(log)).find_map(|prefix| {
            let holders = logs.iter().filter(|log| log.starts_with(prefix)).count();
            if holders < majority(logs.len()) || safe.starts_with(prefix) {
                return None;
            }
            let threat_in = |state: &TypedLogs, could_win_now| {
                let rival = state.rival(prefix)?;
                let must_append = state.servers[rival.0 as usize].log != logs[rival.0 as usize];
                Some(Threat { entry: last(prefix), holders, rival, could_win_now, must_append })
            };
            let after_a_leader = |state: &TypedLogs| {
                let mut winners = ballots(&state.world()).into_iter().filter(|it| it.could_win);
                winners.find_map(|winner| threat_in(&state.cut_back_by(winner.node, prefix), false))
            };
            threat_in(self, true)
                .or_else(|| threat_in(appended, true))
                .or_else(|| after_a_leader(self))
                .or_else(|| after_a_leader(appended))
        });
        let fates = logs.iter().map(|log| prefixes(log).map(fate).collect()).collect();
        for crash in &scenario.steps {
            world.command(&crash.command, &mut Vec::new()).ok()?;
        }
        let wins_once_back = world.machines().iter().filter_map(|it| win_once_back(&world, it)).collect();
        Some(Outlook { ballots: ballots(&world), wins_once_back, fates, threat })
    }

    /// Returns a world with these logs, in which all servers run.
    fn world(&self) -> World {
        World::new(&self.setup(), &mut Vec::new())
    }

    /// Returns a server that could win without the last entry of this prefix.
    fn rival(&self, prefix: &[u64]) -> Option<NodeId> {
        let holder = self.servers.iter().position(|server| server.log.starts_with(prefix))?;
        match risk(&self.world(), NodeId(holder as u32), last(prefix)) {
            Risk::Rival(rival) => Some(rival.node),
            _ => None,
        }
    }

    /// Returns the logs after those with this prefix have removed their conflicts with a leader, and got nothing new.
    fn cut_back_by(&self, leader: NodeId, prefix: &[u64]) -> TypedLogs {
        let mut logs = self.clone();
        for server in logs.servers.iter_mut().filter(|server| server.log.starts_with(prefix)) {
            server.log.truncate(common_length(&server.log, &self.servers[leader.0 as usize].log));
        }
        logs
    }
}

fn prefixes(log: &[u64]) -> impl Iterator<Item = &[u64]> {
    (1..=log.len()).map(|length| &log[..length])
}
