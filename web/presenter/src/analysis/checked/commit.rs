//! What a leader checks of the reply to an AppendEntries.

use mini_raft_core::raft::{
    AppendEntriesReply, AppendOutcome, Entry, EntryId, Fact, Index, RoleName, Rule, Term,
};
use mini_raft_course::decision::Delivery;

use super::{Check, Checked, Sign};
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
    /// The last open entry that is on a majority, or else the first open one. `term` is that of the leader.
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
        from: Index,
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
    fn are_enough(&self) -> bool {
        self.counts.iter().all(Count::is_enough)
    }
}

impl Checked {
    pub(super) fn append_reply(&mut self, delivery: &Delivery, reply: &AppendEntriesReply) {
        let role = delivery.before.role();
        self.term_of_reply(delivery);
        self.add(Check::Commit(CommitCheck::Leads(role)), Sign::of(role == RoleName::Leader));

        let news = acknowledgement(delivery, reply.outcome);
        let read = read(delivery, reply).filter(|_| self.decided_at.is_none());
        if read.is_none() || !matches!(news, Acknowledgement::Known(_) | Acknowledgement::OutdatedRefusal) {
            let confirmed = if let Acknowledgement::More { to, .. } = news { Some(to) } else { None };
            self.add(Check::Commit(CommitCheck::Accepted(news)), Sign::of(confirmed.is_some()));
            self.commit(delivery, reply, confirmed.unwrap_or_default());
            self.decided_at = Some(self.deciding());
        }
        // A read does not depend on the lines about the log.
        self.lines.extend(read);
    }

    /// Counts in the state before the reply, because a commit may change the voters or end the leadership.
    fn commit(&mut self, delivery: &Delivery, reply: &AppendEntriesReply, confirmed: Index) {
        let Delivery { message, before, after, .. } = delivery;
        let copies_with = |entry: EntryId, confirmed: Index| {
            let has = |voter| {
                (voter == message.from && entry.index <= confirmed && reply.forgetful.is_none())
                    || known_confirmation(before, voter, entry.index) == Confirmation::Counted
            };
            KnownCopies { entry, counts: counts_of(before, Some(Rule::CommitMajority), &has) }
        };
        let standing = |entry: EntryId| match entry.index <= before.commit_index() {
            true => Standing::Committed,
            false if copies_with(entry, Index::ZERO).are_enough() => Standing::OnMajority,
            false => Standing::OnMinority,
        };
        let open = || before.log().iter_from(before.commit_index().next()).map(Entry::id);
        let is_counted =
            |it: &EntryId| it.index <= after.commit_index() || copies_with(*it, confirmed).are_enough();
        let on_majority = open().take_while(is_counted).last();

        let new = on_majority.filter(|entry| standing(*entry) == Standing::OnMinority);
        let entry = new.unwrap_or(EntryId {
            index: confirmed,
            term: before.log().term_at(confirmed).unwrap_or_default(),
        });
        let copies = copies_with(entry, confirmed);
        let sign = Sign::of(new.is_some()).by_rule(copies.counts.iter().all(Count::is_majority));
        self.add(Check::Commit(CommitCheck::NewOnMajority { copies, was: standing(entry) }), sign);

        let term = before.current_term();
        let copies = on_majority.or(open().next()).map(|entry| copies_with(entry, confirmed));
        let sign = Sign::of(after.commit_index() > before.commit_index()).by_rule(entry.term == term);
        self.add(Check::Commit(CommitCheck::OwnTerm { copies, term }), sign);
    }
}

fn acknowledgement(Delivery { before, facts, .. }: &Delivery, outcome: AppendOutcome) -> Acknowledgement {
    let has_term = |term| before.log().iter_from(before.log().first_index()).any(|it| it.term == term);
    let news = facts.iter().find_map(|fact| match *fact {
        Fact::MatchAdvanced { from, to, .. } => Some(Acknowledgement::More { from, to }),
        Fact::NextIndexBacked { from, to, conflict_term, .. } if to < from => {
            let hint = (to.next() < from).then(|| match conflict_term {
                None => Hint::Shorter,
                Some(term) if has_term(term) => Hint::SharedTerm(term),
                Some(term) => Hint::ForeignTerm(term),
            });
            Some(Acknowledgement::Refused { from, to, hint })
        }
        _ => None,
    });
    news.unwrap_or(match outcome {
        AppendOutcome::Success { match_index } => Acknowledgement::Known(match_index),
        AppendOutcome::Failure { .. } => Acknowledgement::OutdatedRefusal,
    })
}

/// Returns the line for the read that waits, if this reply counts for it.
fn read(
    Delivery { message, before, facts, .. }: &Delivery,
    reply: &AppendEntriesReply,
) -> Option<(Check, Sign)> {
    let round = before.round_of_read()?;
    let had = |voter| has_answered(before, voter, round);
    let confirms = reply.round >= round && reply.forgetful.is_none();
    let counts = counts_of(before, None, &|voter| had(voter) || (confirms && voter == message.from));
    let is_released = facts.iter().any(|fact| matches!(fact, Fact::ReadConfirmed { .. }));
    let sign = Sign::of(is_released).by_rule(counts.iter().all(Count::is_majority));
    (is_released || counts != counts_of(before, None, &had))
        .then_some((Check::Commit(CommitCheck::Read(counts)), sign))
}
