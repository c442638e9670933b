//! Texts about runs without rules of Raft.

use mini_raft_protocol::Rule;

use super::settings::{CHECK_QUORUM_POSITION, PRE_VOTE_POSITION};
use crate::i18n::Phrase;
use crate::{phrase, t, trn};

/// Says that a scenario shows nothing.
pub const SHOWS_NOTHING: Phrase = phrase!("Nothing goes wrong in this run, or it is too long to be examined");
pub(crate) const NO_SEARCH: Phrase = phrase!(
    "These rules only keep the cluster moving, so the page cannot search for a run. Open one of them in “Break it”."
);

/// A rule of Raft, in English.
#[derive(Clone, Copy)]
pub struct RuleText {
    /// Its name in scenarios.
    pub name: &'static str,
    pub about: &'static str,
    /// Its section in the paper.
    pub section: &'static str,
    /// The position in [`SETTINGS`](super::settings::SETTINGS) of the switch without which it has no effect.
    pub needs: Option<usize>,
}

/// Returns every rule.
pub fn all() -> impl Iterator<Item = RuleText> {
    Rule::ALL.iter().map(|rule| RuleText {
        name: rule.name(),
        about: rule.about(),
        section: rule.section(),
        needs: needed_switch(*rule),
    })
}

fn needed_switch(rule: Rule) -> Option<usize> {
    match rule {
        Rule::PreVoteIsNoVote | Rule::StalePreVoteAnswered | Rule::PreVoteSetsNoTimer => {
            Some(PRE_VOTE_POSITION)
        }
        Rule::VotesWithheld | Rule::LeaseWithinDrift | Rule::LeaseEndsWithTransfer => {
            Some(CHECK_QUORUM_POSITION)
        }
        _ => None,
    }
}

/// Returns the question that a counterexample of this rule answers. The answer is always no.
pub fn question(rule: Rule) -> &'static str {
    match rule {
        Rule::VoteIsDurable => t!("May a server promise its vote before the vote is on disk?"),
        Rule::VoteKeptForTerm => t!("May a server forget its vote before the term is over?"),
        Rule::OneVotePerTerm => t!("May a server vote for two candidates in a term?"),
        Rule::OwnVoteIsAVote => t!("May a candidate also vote for its rival?"),
        Rule::VotesOfCurrentTerm => t!("Do votes of an earlier election count?"),
        Rule::PreVoteIsNoVote => t!("Is “I would vote for you” a vote?"),
        Rule::StalePreVoteAnswered => t!("May the others ignore a server that asks in an old term?"),
        Rule::PreVoteSetsNoTimer => {
            t!("Should a server wait longer because another one asked for its pre-vote?")
        }
        Rule::VotesWithheld => t!("Should a server that hears its leader listen to candidates?"),
        Rule::LogUpToDateTerm => t!("Is the longer log always the better one?"),
        Rule::LogUpToDate => t!("May a server that lacks a committed entry become the leader?"),
        Rule::ElectionMajority => t!("May a candidate win without a majority?"),
        Rule::StaleTermRejected => t!("May a leader of an old term still give orders?"),
        Rule::TermNeverDecreases => t!("May a server go back to an earlier term?"),
        Rule::HigherTermAdopted => t!("May a leader stay when an answer shows a higher term?"),
        Rule::StaleLeaderAnswered => t!("May the others ignore a leader of an old term?"),
        Rule::PrevLogChecked => t!("May a follower take entries without comparing the one before them?"),
        Rule::ConflictRemoved => t!("May a follower keep entries that contradict the leader's?"),
        Rule::MatchingKept => t!("May a late message cut off entries that came after it?"),
        Rule::FollowerCommitBounded => {
            t!("May a follower commit all that the leader has committed, whatever its own log holds?")
        }
        Rule::MatchIsProven => t!("May a new leader assume that the others have its log?"),
        Rule::MatchIsCompared => t!("May a follower confirm entries that it has not compared?"),
        Rule::CommitMajority => t!("Is an entry safe before a majority has it?"),
        Rule::CommitOnlyCurrentTerm => t!("Is an entry of an earlier term safe on a majority?"),
        Rule::AckAfterSync => t!("May a follower say “I have it” before it is on disk?"),
        Rule::TermBeforeEntries => t!("May entries be on disk before their term?"),
        Rule::LeaderCountsAfterSync => t!("May a leader count itself before its own disk has the entry?"),
        Rule::LostAppendNoticed => t!("Does a leader find out by itself that a message was lost?"),
        Rule::ReadNeedsQuorum => t!("May a leader without a lease answer a read without asking anybody?"),
        Rule::ReadNeedsOwnTermCommit => t!("May a new leader answer reads at once?"),
        Rule::ReadNeedsLaterRound => t!("Does an answer to an earlier heartbeat confirm a read?"),
        Rule::SnapshotKeepsMatching => t!("May a snapshot always replace the whole log?"),
        Rule::SnapshotDropsConflict => {
            t!("May a server keep entries that do not match the snapshot before them?")
        }
        Rule::SnapshotNeverGoesBack => t!("May a late snapshot replace a newer state?"),
        Rule::SnapshotForLackingStart => {
            t!("May a leader wait for the next write before it sends its snapshot?")
        }
        Rule::TransferSkipsPreVote => t!("May voters refuse the server to which the leader hands over?"),
        Rule::JointNeedsBoth => t!("Is one majority enough while the members change?"),
        Rule::OneChangeAtATime => t!("May a change of members begin before the last one is committed?"),
        Rule::ChangeAfterOwnTermCommit => {
            t!("May a new leader assume that an inherited configuration is committed?")
        }
        Rule::ChangeNeedsMajority => t!("Should a leader begin a change that no majority can complete?"),
        Rule::ConfigurationRollsBack => t!("Does a configuration count after its entry was removed?"),
        Rule::RemovedLeaderNotCounted => t!("Does a leader that leaves count itself among the new members?"),
        Rule::AnswersOfThisMembership => t!("If a server left and came back, do its old answers count?"),
        Rule::LearnersNotCounted => t!("Do servers without a vote count?"),
        Rule::LearnersVoteWhenAsked => {
            t!("May a server refuse to vote because it does not know that it is a voter?")
        }
        Rule::SnapshotCarriesConfiguration => t!("May a snapshot forget who the members are?"),
        Rule::SnapshotCarriesSessions => t!("May a snapshot forget which requests were done?"),
        Rule::ForgetfulNotCounted => t!("May a server that lost its disk go on as before?"),
        Rule::WriteFailureStops => t!("May a server go on after a write to its disk failed?"),
        Rule::WriteMatchedById => t!("Does the index tell a server which write to its disk is complete?"),
        Rule::LeaseWithinDrift => t!("May a lease ignore that clocks differ?"),
        Rule::LeaseEndsWithTransfer => t!("May a leader that hands over still answer reads alone?"),
        Rule::SessionsExpireByLog => t!("May each server forget clients by its own clock?"),
        Rule::ExpiredRequestRefused => t!("May a repeated request run if nobody remembers the first one?"),
        Rule::RequestAppliedOnce => t!("May a repeated request be applied again?"),
    }
}

/// Returns the title of a run without these rules.
pub fn title(rules: &[Rule]) -> String {
    match rules {
        [rule] => question(*rule).to_owned(),
        _ => trn!("1 rule is left out", "{count} rules are left out", rules.len(), count = rules.len()),
    }
}
