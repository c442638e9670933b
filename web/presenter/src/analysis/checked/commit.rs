//! What a leader checks of the reply to an AppendEntries.

use mini_raft_course::decision::Delivery;
use mini_raft_protocol::{
    AppendEntriesReply, AppendOutcome, Entry, EntryId, Fact, Index, Node, NodeId, RoleName, Rule, Switchable,
    Term,
};

use super::{Check, ReceiverChecks, Sign};
use crate::analysis::commit::{Confirmation, known_confirmation};
use crate::analysis::tally::{Count, counts_of, has_answered};

#[derive(Clone, Debug)]
pub enum CommitCheck {
    Leads(RoleName),
    Accepted(Acknowledgement),
    /// The last entry that this reply has brought onto a majority, or else the last one that it confirms.
    NewOnMajority {
        copies: KnownCopies,
        was: Standing,
    },
    /// The last open entry that is on a majority, or else the first open one. `term` is the leader's term.
    OwnTerm {
        copies: Option<KnownCopies>,
        term: Term,
    },
    /// The voters that have confirmed the leader since a read arrived.
    Read(Vec<Count>),
}

/// What a leader learns of a follower's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acknowledgement {
    /// `match_index` rises.
    More {
        to: Index,
    },
    /// `next_index` falls, by more than one only after a hint.
    Refused {
        from: Index,
        to: Index,
        hint: Option<Hint>,
    },
    Known(Index),
    OutdatedRefusal,
}

/// Why a leader skips entries after a refusal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hint {
    Shorter,
    /// The follower's entry has a term that the leader's log has too.
    SharedTerm(Term),
    ForeignTerm(Term),
}

/// The voters that a leader knows to have an entry.
#[derive(Clone, Debug)]
pub struct KnownCopies {
    pub entry: EntryId,
    pub counts: Vec<Count>,
}

/// What a leader knew of an entry before a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    Committed,
    OnMajority,
    OnMinority,
}

impl KnownCopies {
    /// Counts the copies that a leader knows of. `new_match` is a follower that has just confirmed its log up to an
    /// index.
    fn of(leader: &Node<Switchable>, entry: EntryId, new_match: Option<(NodeId, Index)>) -> KnownCopies {
        let counts = counts_of(leader, Some(Rule::CommitMajority), &|voter| {
            new_match.is_some_and(|(follower, index)| voter == follower && entry.index <= index)
                || known_confirmation(leader, voter, entry.index) == Confirmation::Counted
        });
        KnownCopies { entry, counts }
    }

    fn are_enough(&self) -> bool {
        self.counts.iter().all(Count::is_enough)
    }
}

impl ReceiverChecks {
    /// Adds the lines for a leader that gets this reply: the term, its role, what it learns of the follower's log, the
    /// commit rule, and a waiting read. A reply that only counts for the read gets no lines about the log.
    pub(super) fn append_reply(&mut self, delivery: &Delivery, reply: &AppendEntriesReply) {
        let role = delivery.before.role();
        self.term_of_reply(delivery);
        self.add(Check::Commit(CommitCheck::Leads(role)), Sign::of(role == RoleName::Leader));

        let news = acknowledgement(delivery, reply.outcome);
        let read = if self.decided_at.is_none() { read_line(delivery, reply) } else { None };
        let only_serves_read =
            read.is_some() && matches!(news, Acknowledgement::Known(_) | Acknowledgement::OutdatedRefusal);
        if !only_serves_read {
            let confirmed = if let Acknowledgement::More { to } = news { Some(to) } else { None };
            self.add(Check::Commit(CommitCheck::Accepted(news)), Sign::of(confirmed.is_some()));
            self.add_commit_rule(delivery, reply, confirmed.unwrap_or_default());
            self.decided_at = Some(self.deciding());
        }
        // A read does not depend on the lines about the log.
        self.lines.extend(read);
    }

    /// Adds the two lines of the commit rule, for a reply that confirms the log up to `confirmed`: has it brought
    /// an entry onto a majority, and is that entry of the leader's own term?
    ///
    /// Both count in the state before the reply, because a commit may change the voters or end the leadership.
    fn add_commit_rule(&mut self, delivery: &Delivery, reply: &AppendEntriesReply, confirmed: Index) {
        let Delivery { message, before, after, facts, .. } = delivery;
        // The copies of a follower that has lost its disk do not count.
        let new_match = reply.forgetful.is_none().then_some((message.from, confirmed));
        let uncommitted = || before.log().iter_from(before.commit_index().next()).map(Entry::id);
        // If the first commit ends a joint configuration, a second may follow, which counts other voters.
        let last_on_majority = facts.iter().find_map(|fact| match *fact {
            Fact::Committed { to, .. } => before.log().get(to).map(Entry::id),
            Fact::OldTermNotCounted { entry, .. } => Some(entry),
            _ => None,
        });

        let new_on_majority =
            last_on_majority.filter(|entry| standing(before, *entry) == Standing::OnMinority);
        let entry = new_on_majority.unwrap_or(EntryId {
            index: confirmed,
            term: before.log().term_at(confirmed).unwrap_or_default(),
        });
        let copies = KnownCopies::of(before, entry, new_match);
        let sign = Sign::of(new_on_majority.is_some()).by_rule(copies.counts.iter().all(Count::is_majority));
        self.add(Check::Commit(CommitCheck::NewOnMajority { copies, was: standing(before, entry) }), sign);

        let term = before.current_term();
        let next_to_commit = last_on_majority.or(uncommitted().next());
        let copies = next_to_commit.map(|entry| KnownCopies::of(before, entry, new_match));
        let sign = Sign::of(after.commit_index() > before.commit_index()).by_rule(entry.term == term);
        self.add(Check::Commit(CommitCheck::OwnTerm { copies, term }), sign);
    }
}

fn standing(leader: &Node<Switchable>, entry: EntryId) -> Standing {
    if entry.index <= leader.commit_index() {
        Standing::Committed
    } else if KnownCopies::of(leader, entry, None).are_enough() {
        Standing::OnMajority
    } else {
        Standing::OnMinority
    }
}

/// Returns what the leader has learnt of the follower's log. If neither `match_index` has risen nor `next_index`
/// fallen, the reply has brought nothing new.
fn acknowledgement(Delivery { before, facts, .. }: &Delivery, outcome: AppendOutcome) -> Acknowledgement {
    let news = facts.iter().find_map(|fact| match *fact {
        Fact::MatchAdvanced { to, .. } => Some(Acknowledgement::More { to }),
        Fact::NextIndexBacked { from, to, conflict_term, .. } if to < from => {
            let skips_entries = to.next() < from;
            let hint = skips_entries.then(|| hint(before, conflict_term));
            Some(Acknowledgement::Refused { from, to, hint })
        }
        _ => None,
    });
    news.unwrap_or(match outcome {
        AppendOutcome::Success { match_index } => Acknowledgement::Known(match_index),
        AppendOutcome::Failure { .. } => Acknowledgement::OutdatedRefusal,
    })
}

fn hint(leader: &Node<Switchable>, conflict_term: Option<Term>) -> Hint {
    let Some(term) = conflict_term else { return Hint::Shorter };
    let log = leader.log();
    let is_in_log = log.iter_from(log.first_index()).any(|entry| entry.term == term);
    if is_in_log || log.snapshot_id().term == term { Hint::SharedTerm(term) } else { Hint::ForeignTerm(term) }
}

/// Returns the line for the read that waits, if this reply counts for it.
fn read_line(
    Delivery { message, before, after, facts, .. }: &Delivery,
    reply: &AppendEntriesReply,
) -> Option<(Check, Sign)> {
    let round = before.round_of_read()?;
    // Only an answer to the read's round of heartbeats or a later one counts, and none from a lost disk.
    let confirms = reply.round >= round && reply.forgetful.is_none();
    // The same reply may first commit a change of members. The read then counts the new voters.
    let mut until_release = facts.iter().take_while(|fact| !matches!(fact, Fact::ReadConfirmed { .. }));
    let has_new_voters = until_release.any(|fact| matches!(fact, Fact::ConfigurationInUse { .. }));
    let leader = if has_new_voters { after } else { before };
    let counts = counts_of(leader, None, &|voter| {
        has_answered(before, voter, round) || (confirms && voter == message.from)
    });
    let counts_before = counts_of(leader, None, &|voter| has_answered(before, voter, round));
    let is_released = facts.iter().any(|fact| matches!(fact, Fact::ReadConfirmed { .. }));
    if !is_released && counts == counts_before {
        return None;
    }
    let sign = Sign::of(is_released).by_rule(counts.iter().all(Count::is_majority));
    Some((Check::Commit(CommitCheck::Read(counts)), sign))
}
