//! The rules, grouped by subject.

use mini_raft_protocol::Rule;

use crate::i18n::Phrase;
use crate::phrase;

/// Each subject with its rules, those that are easiest to understand first.
pub(super) const TOPICS: &[(Phrase, &[Rule])] = &[
    (
        phrase!("Elections"),
        &[
            Rule::OneVotePerTerm,
            Rule::ElectionMajority,
            Rule::LogUpToDate,
            Rule::LogUpToDateTerm,
            Rule::OwnVoteIsAVote,
            Rule::VoteKeptForTerm,
            Rule::VotesOfCurrentTerm,
            Rule::StaleTermRejected,
            Rule::TermNeverDecreases,
            Rule::HigherTermAdopted,
            Rule::StaleLeaderAnswered,
        ],
    ),
    (
        phrase!("Logs and commits"),
        &[
            Rule::CommitMajority,
            Rule::CommitOnlyCurrentTerm,
            Rule::PrevLogChecked,
            Rule::ConflictRemoved,
            Rule::MatchingKept,
            Rule::FollowerCommitBounded,
            Rule::MatchIsProven,
            Rule::MatchIsCompared,
            Rule::LostAppendNoticed,
        ],
    ),
    (
        phrase!("Disks"),
        &[
            Rule::VoteIsDurable,
            Rule::AckAfterSync,
            Rule::LeaderCountsAfterSync,
            Rule::TermBeforeEntries,
            Rule::ForgetfulNotCounted,
            Rule::WriteFailureStops,
            Rule::WriteMatchedById,
        ],
    ),
    (
        phrase!("Clients"),
        &[
            Rule::ReadNeedsQuorum,
            Rule::ReadNeedsOwnTermCommit,
            Rule::ReadNeedsLaterRound,
            Rule::LeaseWithinDrift,
            Rule::LeaseEndsWithTransfer,
            Rule::RequestAppliedOnce,
            Rule::ExpiredRequestRefused,
            Rule::SessionsExpireByLog,
        ],
    ),
    (
        phrase!("Snapshots"),
        &[
            Rule::SnapshotNeverGoesBack,
            Rule::SnapshotKeepsMatching,
            Rule::SnapshotDropsConflict,
            Rule::SnapshotCarriesSessions,
            Rule::SnapshotCarriesConfiguration,
            Rule::SnapshotForLackingStart,
        ],
    ),
    (
        phrase!("Changes of members"),
        &[
            Rule::JointNeedsBoth,
            Rule::OneChangeAtATime,
            Rule::ChangeAfterOwnTermCommit,
            Rule::ConfigurationRollsBack,
            Rule::RemovedLeaderNotCounted,
            Rule::LearnersNotCounted,
            Rule::LearnersVoteWhenAsked,
            Rule::ChangeNeedsMajority,
            Rule::AnswersOfThisMembership,
        ],
    ),
    (
        phrase!("Pre-votes and transfers"),
        &[
            Rule::PreVoteIsNoVote,
            Rule::StalePreVoteAnswered,
            Rule::VotesWithheld,
            Rule::TransferSkipsPreVote,
            Rule::PreVoteSetsNoTimer,
        ],
    ),
];
