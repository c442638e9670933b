//! What each server has just applied to its data.

use std::ops::Range;

use mini_raft_protocol::{Entry, Term};
use mini_raft_sim::cluster::{EventKind, Machine};
use mini_raft_sim::kv::{Op, Outcome};

use super::data::{LOOK_BACK, Repeat, op_of, repeat};
use super::{Analysis, BRIEFLY, EVENTS_MAX};

/// The entries that one server has just applied.
#[derive(Clone, Debug, Default)]
pub struct JustApplied<'a> {
    /// Their indexes. The range is empty if there are none.
    pub indexes: Range<u64>,
    /// The last few that were successful writes, the latest first.
    writes: Vec<&'a Entry>,
}

impl<'a> Analysis<'a> {
    /// Returns what each server has just applied, in the order of the servers.
    pub fn just_applied(self) -> Vec<JustApplied<'a>> {
        let mut servers: Vec<JustApplied> = self.world.machines().iter().map(JustApplied::nothing).collect();
        for event in self.recent(BRIEFLY) {
            let EventKind::Apply { entry, outcome, .. } = &event.kind else { continue };
            let Some(own) = event.node.and_then(|node| servers.get_mut(node.0 as usize)) else { continue };
            // Only entries that lead up to the present data count. A crash or a snapshot has replaced the rest.
            if entry.index.next().0 != own.indexes.start {
                continue;
            }
            own.indexes.start = entry.index.0;
            let has_succeeded = matches!(outcome, Some(Outcome::Done | Outcome::Swapped(true)));
            if has_succeeded && own.writes.len() < LOOK_BACK {
                own.writes.push(entry);
            }
        }
        servers
    }

    /// Returns the entries that any server has applied in the latest events, the latest first.
    pub fn applied_entries(self) -> impl Iterator<Item = &'a Entry> {
        self.past.events.iter().rev().take(EVENTS_MAX).filter_map(|event| match &event.kind {
            EventKind::Apply { entry, .. } => Some(entry),
            _ => None,
        })
    }
}

impl JustApplied<'_> {
    /// Returns the term of the entry that has just given this server its value of a key, if there is one.
    pub fn term_of_write(&self, machine: &Machine, key: &str) -> Option<Term> {
        let value = machine.kv()?.get(key);
        for entry in &self.writes {
            let Some(op) = op_of(entry) else { continue };
            // A repeated request reports success again, but writes nothing.
            if **op.key() == *key
                && results_in(&op, value.as_deref())
                && repeat(machine, entry.index) != Some(Repeat::Skipped)
            {
                return Some(entry.term);
            }
        }
        None
    }

    /// Returns an empty range after the last entry that the server has applied.
    fn nothing(machine: &Machine) -> Self {
        let next = machine.node().map_or(0, |node| node.last_applied().next().0);
        JustApplied { indexes: next..next, writes: Vec::new() }
    }
}

/// Whether a successful write can leave its key with this value.
fn results_in(write: &Op, value: Option<&str>) -> bool {
    match write {
        Op::Append { value: end, .. } => value.is_some_and(|value| value.ends_with(&**end)),
        _ => write.value().map(|written| &**written) == value,
    }
}
