//! Answers whether the servers that are called leaders can be leaders.
//!
//! A leader can append an entry at any time. So it can lead a term only if the logs can also exist with one more entry
//! of that term in its log, and a history of those logs elects it.

use mini_raft_protocol::{EntryId, NodeId, Term};

use super::{Existence, LostElection, TypedLogs};

/// The maximum number of terms that are tried for leaders whose term is not given.
const TRIES_MAX: usize = 40;

/// Why the leaders do not fit the logs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LeaderConflict {
    /// Two servers lead the same term (Election Safety).
    SameTerm { leaders: [NodeId; 2], term: Term },
    /// A leader lacks an entry of its own term (Leader Append-Only).
    LacksEntry {
        leader: NodeId,
        /// A server that has the entry.
        holder: NodeId,
        entry: EntryId,
    },
    /// No history elects these leaders.
    NotElected {
        leaders: Vec<NodeId>,
        /// An election that such a history would need, if one shows the cause.
        election: Option<LostElection>,
    },
}

impl TypedLogs {
    /// Finds out whether logs that keep the plain rules can exist with their leaders.
    pub(super) fn existence_with_leaders(&self) -> Existence {
        let mut tries = TRIES_MAX;
        self.try_terms(&mut tries)
    }

    pub(super) fn leaders(&self) -> Vec<NodeId> {
        (0..).zip(&self.servers).filter(|(_, server)| server.leads()).map(|(id, _)| NodeId(id)).collect()
    }

    /// Returns the logs after each running leader has appended an entry. A leader without a term gets the highest
    /// that may fit, in which it threatens the most entries.
    pub(super) fn after_appends(&self) -> TypedLogs {
        let mut logs = self.clone();
        let mut tries = TRIES_MAX;
        let running_leaders =
            (0..self.servers.len()).filter(|&at| self.servers[at].leads() && !self.servers[at].is_down);
        for leader in running_leaders.clone().filter(|&at| self.servers[at].term.is_none()) {
            let mut terms = logs.terms_for(leader);
            terms.sort_unstable();
            logs.servers[leader].term = terms.into_iter().rfind(|term| {
                matches!(
                    logs.try_term(leader, *term, &mut tries),
                    Existence::Yes(_) | Existence::Undecided | Existence::UndecidedTerms
                )
            });
        }
        for leader in running_leaders {
            let server = &mut logs.servers[leader];
            if let Some(term) = server.term {
                server.log.push(term);
            }
        }
        logs
    }

    /// Returns the terms that a leader may have: its last entry's term, new ones, and then unused earlier ones.
    fn terms_for(&self, leader: usize) -> Vec<u64> {
        let own = self.servers[leader].log.last().copied();
        let mut used = self.logs().concat();
        used.extend(self.servers.iter().filter(|server| server.leads()).filter_map(|server| server.term));
        let latest = used.iter().copied().max().unwrap_or(0);
        let earlier = (own.unwrap_or(0) + 1..latest).filter(|term| !used.contains(term));
        let new = latest + 1..=latest + self.servers.len() as u64;
        own.into_iter().chain(new).chain(earlier).collect()
    }

    fn try_term(&self, leader: usize, term: u64, tries: &mut usize) -> Existence {
        if *tries == 0 {
            return Existence::UndecidedTerms;
        }
        *tries -= 1;
        let mut logs = self.clone();
        logs.servers[leader].term = Some(term);
        logs.try_terms(tries)
    }

    /// Tries each term for the first leader that has none, and recursively for the others. One "yes" is enough, and
    /// a "no" needs all terms to fail. `tries` is the number of terms that may still be tried.
    fn try_terms(&self, tries: &mut usize) -> Existence {
        let Some(leader) = self.servers.iter().position(|server| server.leads() && server.term.is_none())
        else {
            return self.try_leaders();
        };
        let mut first_lost = None;
        let mut undecided = None;
        for term in self.terms_for(leader) {
            match self.try_term(leader, term, tries) {
                yes @ Existence::Yes(_) => return yes,
                open @ (Existence::Undecided | Existence::UndecidedTerms) => undecided = Some(open),
                Existence::WrongLeader(LeaderConflict::NotElected { election: lost, .. }) => {
                    first_lost = first_lost.or(lost)
                }
                _ => {}
            }
        }
        undecided.unwrap_or_else(|| self.not_elected(first_lost))
    }

    /// Once every leader has a term, searches for a history in which each appends one more entry.
    fn try_leaders(&self) -> Existence {
        let mut logs = self.logs();
        for leader in self.leaders() {
            let Some(term @ 1..) = self.servers[leader.0 as usize].term else {
                return self.not_elected(None);
            };
            if let Some(conflict) = self.conflict(leader, term) {
                return Existence::WrongLeader(conflict);
            }
            logs[leader.0 as usize].push(term);
        }
        match self.existence_by_search(&logs) {
            Existence::NoWinner { election, .. } => self.not_elected(Some(election)),
            other => other,
        }
    }

    /// Finds another leader of this term, or an entry of this term that its leader lacks.
    fn conflict(&self, leader: NodeId, term: u64) -> Option<LeaderConflict> {
        let own = &self.servers[leader.0 as usize].log;
        for (other, server) in (0..).map(NodeId).zip(&self.servers) {
            if other != leader && server.leads() && server.term == Some(term) {
                return Some(LeaderConflict::SameTerm { leaders: [leader, other], term: Term(term) });
            }
            let lacking =
                (0..server.log.len()).find(|&at| server.log[at] == term && own.get(at) != Some(&term));
            if let Some(at) = lacking {
                let entry = EntryId::new(term, at as u64 + 1);
                return Some(LeaderConflict::LacksEntry { leader, holder: other, entry });
            }
        }
        None
    }

    fn not_elected(&self, election: Option<LostElection>) -> Existence {
        Existence::WrongLeader(LeaderConflict::NotElected { leaders: self.leaders(), election })
    }
}
