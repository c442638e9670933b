//! Who could win an election with typed logs, and what may become of their entries. [`what_if`](crate::what_if) answers
//! both for a world that begins with these logs.
//!
//! In this file, a prefix of a log stands for its last entry: a log has that entry if it starts with the prefix.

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
        let scenario = self.scenario()?;
        let mut world = self.world();
        // A world begins with followers only, so a second one stands for what the leaders may still do.
        let appended = self.after_appends();
        let appended = if appended.broken_rules().is_empty() { &appended } else { self };
        let later_world = appended.world();
        let mut winners = possible_winners(&world);
        winners.extend(possible_winners(&later_world));
        let safe = self.safe_prefix(&world, &later_world)?;

        let mut fates = Vec::new();
        for server in &self.servers {
            fates.push(prefixes(&server.log).map(|prefix| self.fate(prefix, safe, &winners)).collect());
        }
        let entries = self.servers.iter().flat_map(|server| prefixes(&server.log));
        let threat = entries
            .filter(|prefix| !safe.starts_with(prefix))
            .find_map(|prefix| self.threat(prefix, appended));

        // Servers that are down have counted so far, because they may return. In the next election, they have no vote.
        for crash in &scenario.steps {
            world.command(&crash.command, &mut Vec::new()).ok()?;
        }
        let wins_once_back =
            world.machines().iter().filter_map(|machine| win_once_back(&world, machine)).collect();
        Some(Outlook { ballots: ballots(&world), wins_once_back, fates, threat })
    }

    /// Returns the longest prefix of any log that is safe in both worlds.
    fn safe_prefix(&self, now: &World, later: &World) -> Option<&[u64]> {
        let safe_indexes =
            safe_up_to(now).into_iter().zip(safe_up_to(later)).map(|(now, later)| now.min(later));
        let safe_prefixes =
            self.servers.iter().zip(safe_indexes).map(|(server, index)| &server.log[..index.0 as usize]);
        safe_prefixes.max_by_key(|prefix| prefix.len())
    }

    fn fate(&self, prefix: &[u64], safe: &[u64], winners: &[NodeId]) -> Fate {
        if safe.starts_with(prefix) {
            Fate::Safe
        } else if winners.iter().any(|winner| self.servers[winner.0 as usize].log.starts_with(prefix)) {
            Fate::Open
        } else {
            Fate::WithoutWinner
        }
    }

    /// If a majority has the last entry of this prefix, looks for a server that could win without it.
    ///
    /// A rival that could win now is preferred to one that needs another leader to remove copies of the entry
    /// first. Each kind is sought in these logs, and then in `appended`, where each leader has appended an entry.
    fn threat(&self, prefix: &[u64], appended: &TypedLogs) -> Option<Threat> {
        let holders = self.servers.iter().filter(|server| server.log.starts_with(prefix)).count();
        if holders < majority(self.servers.len()) {
            return None;
        }
        for state in [self, appended] {
            if let Some(threat) = self.threat_in(state, prefix, holders) {
                return Some(threat);
            }
        }
        for state in [self, appended] {
            for leader in possible_winners(&state.world()) {
                if let Some(threat) = self.threat_in(&state.cut_back_by(leader, prefix), prefix, holders) {
                    return Some(Threat { could_win_now: false, ..threat });
                }
            }
        }
        None
    }

    /// Returns the threat by a rival that could win at once in `state`, which has come from these logs.
    fn threat_in(&self, state: &TypedLogs, prefix: &[u64], holders: usize) -> Option<Threat> {
        let rival = state.rival(prefix)?;
        let must_append = state.servers[rival.0 as usize].log != self.servers[rival.0 as usize].log;
        Some(Threat { entry: last(prefix), holders, rival, could_win_now: true, must_append })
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

fn ballots(world: &World) -> Vec<Ballot> {
    world.machines().iter().map(|machine| ballot(world, machine)).collect()
}

fn possible_winners(world: &World) -> Vec<NodeId> {
    ballots(world).iter().filter(|ballot| ballot.could_win).map(|ballot| ballot.node).collect()
}

fn prefixes(log: &[u64]) -> impl Iterator<Item = &[u64]> {
    (1..=log.len()).map(|length| &log[..length])
}
