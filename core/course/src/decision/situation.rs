//! Sorts cases by what makes them hard, so that practice can favour the hard ones, and a teacher can choose.

use mini_raft_protocol::{EntryId, Fact, Index, VoteRefusal};

use super::{Case, Content, Decision};

/// What a case is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Situation {
    LongerButOlder,
    Shorter,
    VotedForAnother,
    OldCandidate,
    ShorterButLater,
    EqualLogs,
    Longer,
    AsksAgain,
    LateAndShorter,
    NewEntries,
    Conflict,
    OtherTermBefore,
    Gap,
    OldLeader,
    OldEntryOnMajority,
    Minority,
    CommitsOldEntries,
    CommitsOwnEntries,
    CommitsLess,
}

impl Situation {
    /// Sorts a case by the facts of its decision. `None` if it teaches little, as most heartbeats do, or if two reasons
    /// lead to its refusal.
    pub(crate) fn of(case: &Case) -> Option<Situation> {
        match (&case.content, &case.decision) {
            (Content::Vote { last }, Decision::GrantVote) => Some(of_granted_vote(case, *last)),
            (Content::Vote { last }, _) => of_refused_vote(case, *last),
            (Content::Entries { entries, .. }, _) if entries.is_empty() => None,
            (Content::Entries { .. }, Decision::AcceptEntries { removed }) => {
                Some(of_accepted_entries(case, removed))
            }
            (Content::Entries { previous, .. }, _) => of_refused_entries(case, *previous),
            (Content::Stored { match_index }, Decision::CommitIndex(index))
                if *index > case.server.commit_index =>
            {
                of_commit(case, *match_index, *index)
            }
            (Content::Stored { match_index }, _) => of_no_commit(case, *match_index),
        }
    }

    /// Describes the situation for a teacher, in words that follow the name of the server.
    pub(crate) fn words(self) -> &'static str {
        match self {
            Situation::LongerButOlder => "is asked to vote for a longer log with an older term",
            Situation::Shorter => "is asked to vote for a log that is behind",
            Situation::VotedForAnother => "is asked for a second vote in a term",
            Situation::OldCandidate => "is asked for a vote in an old term",
            Situation::ShorterButLater => "is asked to vote for a shorter log with a later term",
            Situation::EqualLogs => "is asked to vote for an equal log",
            Situation::Longer => "is asked to vote for a log that is ahead",
            Situation::AsksAgain => "is asked again by the candidate that has its vote",
            Situation::LateAndShorter => "gets only entries that it has, and has more after them",
            Situation::NewEntries => "gets entries that fit its log",
            Situation::Conflict => "gets entries that conflict with its own",
            Situation::OtherTermBefore => "gets entries that follow another entry than its own",
            Situation::Gap => "gets entries that would leave a gap",
            Situation::OldLeader => "gets entries from the leader of an old term",
            Situation::OldEntryOnMajority => "learns that an entry of an old term is on a majority",
            Situation::Minority => "learns of a copy of an entry, but not yet of a majority",
            Situation::CommitsOldEntries => "learns that a majority has its own entry after old ones",
            Situation::CommitsLess => "learns that a follower has more than a majority has",
            Situation::CommitsOwnEntries => "learns that a majority has an entry of its term",
        }
    }
}

/// Classifies a granted vote: a repeated one, or by how the logs compare. `theirs` is the candidate's last entry.
fn of_granted_vote(case: &Case, theirs: EntryId) -> Situation {
    let ours = case.server.last();
    if case.term == case.server.term && case.server.voted_for.is_some() {
        Situation::AsksAgain
    } else if theirs.index < ours.index {
        Situation::ShorterButLater
    } else if theirs == ours {
        Situation::EqualLogs
    } else {
        Situation::Longer
    }
}

/// Classifies a refused vote by its reason, or returns `None` if it has two. `theirs` is the candidate's last entry.
fn of_refused_vote(case: &Case, theirs: EntryId) -> Option<Situation> {
    let ours = case.server.last();
    let why = case.delivery.facts.iter().find_map(|fact| match fact {
        Fact::VoteRefused { why, .. } => Some(why),
        _ => None,
    })?;
    if let VoteRefusal::LogNotUpToDate { .. } = why {
        Some(if theirs.index > ours.index { Situation::LongerButOlder } else { Situation::Shorter })
    } else if theirs < ours {
        // The candidate's log would be a second reason to refuse.
        None
    } else if let VoteRefusal::AlreadyVoted { .. } = why {
        Some(Situation::VotedForAnother)
    } else {
        Some(Situation::OldCandidate)
    }
}

fn of_accepted_entries(case: &Case, removed: &[Index]) -> Situation {
    if !removed.is_empty() {
        Situation::Conflict
    } else if case.content.last_index() < case.server.last().index {
        Situation::LateAndShorter
    } else {
        Situation::NewEntries
    }
}

fn of_refused_entries(case: &Case, previous: EntryId) -> Option<Situation> {
    match case.delivery.facts.iter().find(|fact| matches!(fact, Fact::AppendRefused { .. })) {
        Some(Fact::AppendRefused { our_term: Some(_), .. }) => Some(Situation::OtherTermBefore),
        Some(_) => Some(Situation::Gap),
        // The term is stale. That is the only reason to refuse if the entries would fit.
        None => case.server.log.contains(&previous).then_some(Situation::OldLeader),
    }
}

/// Sorts a follower's reply that raises the leader's commit index.
fn of_commit(case: &Case, match_index: Index, new_commit_index: Index) -> Option<Situation> {
    let leader = &case.server;
    let first_uncommitted = leader.log.get(leader.commit_index.0 as usize)?;
    if new_commit_index < match_index {
        Some(Situation::CommitsLess)
    } else if first_uncommitted.term < leader.term {
        Some(Situation::CommitsOldEntries)
    } else {
        Some(Situation::CommitsOwnEntries)
    }
}

/// Sorts a follower's reply that commits nothing.
fn of_no_commit(case: &Case, match_index: Index) -> Option<Situation> {
    if case.delivery.facts.iter().any(|fact| matches!(fact, Fact::OldTermNotCounted { .. })) {
        Some(Situation::OldEntryOnMajority)
    } else if match_index > case.server.commit_index {
        Some(Situation::Minority)
    } else {
        None
    }
}
