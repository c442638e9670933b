//! Sorts cases by what makes them hard, so that practice can favour the hard ones, and a teacher can choose.

use mini_raft_protocol::{Fact, VoteRefusal};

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
        let (server, ours) = (&case.server, case.server.last());
        let find = |wanted: fn(&Fact) -> bool| case.delivery.facts.iter().find(|fact| wanted(fact));
        Some(match (&case.content, &case.decision) {
            (Content::Vote { last }, Decision::GrantVote) => match last.index.cmp(&ours.index) {
                _ if case.term == server.term && server.voted_for.is_some() => Situation::AsksAgain,
                std::cmp::Ordering::Less => Situation::ShorterButLater,
                _ if *last == ours => Situation::EqualLogs,
                _ => Situation::Longer,
            },
            (Content::Vote { last }, _) => match find(|fact| matches!(fact, Fact::VoteRefused { .. }))? {
                Fact::VoteRefused { why: VoteRefusal::LogNotUpToDate { .. }, .. } => {
                    if last.index > ours.index { Situation::LongerButOlder } else { Situation::Shorter }
                }
                _ if *last < ours => return None,
                Fact::VoteRefused { why: VoteRefusal::AlreadyVoted { .. }, .. } => Situation::VotedForAnother,
                _ => Situation::OldCandidate,
            },
            (Content::Entries { entries, .. }, _) if entries.is_empty() => return None,
            (Content::Entries { .. }, Decision::AcceptEntries { removed }) => match removed[..] {
                [] if case.content.last_index() < ours.index => Situation::LateAndShorter,
                [] => Situation::NewEntries,
                _ => Situation::Conflict,
            },
            (Content::Entries { previous, .. }, _) => {
                match find(|fact| matches!(fact, Fact::AppendRefused { .. })) {
                    Some(Fact::AppendRefused { our_term: Some(_), .. }) => Situation::OtherTermBefore,
                    Some(_) => Situation::Gap,
                    None if server.log.contains(previous) => Situation::OldLeader,
                    None => return None,
                }
            }
            (Content::Stored { match_index }, Decision::CommitIndex(index))
                if *index > server.commit_index =>
            {
                let first = server.log.get(server.commit_index.0 as usize)?;
                if index < match_index {
                    Situation::CommitsLess
                } else if first.term < server.term {
                    Situation::CommitsOldEntries
                } else {
                    Situation::CommitsOwnEntries
                }
            }
            (Content::Stored { match_index }, _) => {
                match find(|fact| matches!(fact, Fact::OldTermNotCounted { .. })) {
                    Some(_) => Situation::OldEntryOnMajority,
                    None if *match_index > server.commit_index => Situation::Minority,
                    None => return None,
                }
            }
        })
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
