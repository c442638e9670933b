//! Chooses what to tell the user when a leader's commit index advances. One advance may commit several entries, but it
//! becomes at most one `News`, about the entry that matters most.
//!
//! The *scripted client* is the one that writes by itself in the mode Play.

use mini_raft_protocol::{Entry, EntryId, Index, Payload};
use mini_raft_sim::cluster::{Event, EventKind};
use mini_raft_sim::kv::{Op, Outcome};

use super::data::{command, op_of};
use super::news::{CommitKind, News};
use super::{Analysis, servers};
use crate::msg::{SCRIPTED_CLIENT, is_you};

impl Analysis<'_> {
    /// Returns the news that a leader has committed the entries after `from`, up to `to`. It is about the first of these
    /// that applies: a write that a retry has brought back, a finished change of members, the user's write of an earlier
    /// term, unconfirmed writes of the scripted client, the user's command, and the last entry.
    pub(super) fn news_of_commit(self, event: &Event, from: Index, to: Index) -> Option<News> {
        let leader = event.node?;
        let last = EntryId { term: event.term, index: to };
        // A recording may not show which entries are committed.
        let is_simulated = self.world.record().is_none();
        let unchanged = |op: &Op, is_own| {
            let news = || News::Committed { leader, op: op.clone(), is_own, kind: CommitKind::Unchanged };
            self.has_failed_to_swap(event, op).then(news)
        };
        // In a lecture, a retry is the teacher's own move.
        if is_simulated
            && !self.is_by_hand()
            && let Some(op) = self.resent_write_in(from, last)
        {
            return Some(unchanged(op, true).unwrap_or(News::RetryCommitted { leader, op: op.clone() }));
        }

        // The leader may have crashed since, so any log with that entry will do.
        let mut logs = servers(self.world).map(|server| server.log());
        let log = logs.find(|log| log.get(to).is_some_and(|entry| entry.id() == last))?;
        // A new leader also commits old entries, which its predecessor has usually committed before.
        let latest_first = (from.0 + 1..=to.0).rev().map_while(|index| log.get(Index(index)));
        let new_entries: Vec<&Entry> = latest_first.take_while(|entry| entry.term == event.term).collect();

        for entry in &new_entries {
            if let Payload::Configuration(members) = &entry.payload
                && !members.is_joint()
            {
                let voters = members.voters().len();
                return Some(News::MembersCommitted { leader, voters, learners: members.learners().len() });
            }
        }
        if is_simulated
            && new_entries.iter().any(|entry| entry.payload == Payload::Noop)
            && let Some(op) = self.inherited_write_in(event)
        {
            let news = News::Committed { leader, op: op.clone(), is_own: true, kind: CommitKind::Inherited };
            return Some(unchanged(op, true).unwrap_or(news));
        }

        if let Some(news) = self.fate_of_scripted_writes(event) {
            return Some(news);
        }

        let own = new_entries.iter().find(|entry| command(entry).is_some_and(|sent| is_you(&sent.client)));
        let entry = own.or(new_entries.first())?;
        let op = command(entry)?.op;
        let is_scripted =
            |entry: &Entry| command(entry).is_some_and(|sent| &*sent.client.0 == SCRIPTED_CLIENT);
        let earlier =
            new_entries.iter().filter(|other| other.index < entry.index && is_scripted(other)).count();
        let kind = if self.is_repeat(log, entry) {
            CommitKind::Repeat
        } else if self.has_failed_to_swap(event, &op) {
            CommitKind::Unchanged
        } else if earlier > 0 {
            CommitKind::WithEarlier(earlier)
        } else {
            CommitKind::Direct
        };
        Some(News::Committed { leader, op, is_own: own.is_some(), kind })
    }

    /// Whether this is a compare-and-set that servers have applied since its commit, and its condition never held.
    fn has_failed_to_swap(self, commit: &Event, op: &Op) -> bool {
        if !matches!(op, Op::Cas { .. }) {
            return false;
        }
        let later = self.past.events.iter().rev().take_while(|event| event.seq > commit.seq);
        let mut swaps = later.filter_map(|event| match &event.kind {
            EventKind::Apply { entry, outcome: Some(Outcome::Swapped(swapped)), .. } => {
                (op_of(entry).as_ref() == Some(op)).then_some(*swapped)
            }
            _ => None,
        });
        swaps.next() == Some(false) && swaps.all(|swapped| !swapped)
    }
}
