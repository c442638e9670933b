//! Texts about runs without rules of Raft.

use mini_raft_core::raft::Rule;

/// Says that a scenario shows nothing.
pub const SHOWS_NOTHING: &str = "Nothing goes wrong in this run";

/// Returns every rule: its name in scenarios, its text, and its section in the paper.
pub fn all() -> impl Iterator<Item = [&'static str; 3]> {
    Rule::ALL.iter().map(|rule| [rule.name(), rule.about(), rule.section()])
}

/// Returns the question that a counterexample of this rule answers. The answer is always no.
pub fn question(rule: Rule) -> &'static str {
    match rule {
        Rule::VoteIsDurable => "May a server promise its vote before the vote is on disk?",
        Rule::VoteKeptForTerm => "May a candidate forget its vote when it becomes a follower?",
        Rule::OneVotePerTerm => "May a server vote for two candidates in a term?",
        Rule::OwnVoteIsAVote => "May a candidate also vote for its rival?",
        Rule::VotesOfCurrentTerm => "Do votes of an earlier election count?",
        Rule::PreVoteIsNoVote => "Is “I would vote for you” a vote?",
        Rule::StalePreVoteAnswered => "May the others ignore a server that is behind?",
        Rule::PreVoteSetsNoTimer => "Should a server wait longer because another one asked for its pre-vote?",
        Rule::VotesWithheld => "Should a server that hears its leader listen to candidates?",
        Rule::LogUpToDateTerm => "Is the longer log always the better one?",
        Rule::LogUpToDate => "May a server whose log lacks entries become the leader?",
        Rule::ElectionMajority => "Is one vote less than a majority enough?",
        Rule::StaleTermRejected => "May a leader of an old term still command?",
        Rule::TermNeverDecreases => "May a server go back to an earlier term?",
        Rule::HigherTermAdopted => "May a leader stay when an answer shows a higher term?",
        Rule::StaleLeaderAnswered => "May the others ignore a leader of an old term?",
        Rule::PrevLogChecked => "May a follower take entries without comparing the one before them?",
        Rule::ConflictRemoved => "May a follower keep entries that contradict the leader's?",
        Rule::MatchingKept => "May a late message cut off entries that came after it?",
        Rule::FollowerCommitBounded => {
            "May a follower commit all that the leader has committed, whatever its own log holds?"
        }
        Rule::MatchIsProven => "May a new leader assume that the others have its log?",
        Rule::MatchIsCompared => "May a follower confirm entries that it has not compared?",
        Rule::CommitMajority => "Is an entry safe on one server less than a majority?",
        Rule::CommitOnlyCurrentTerm => "Is an entry of an earlier term safe on a majority?",
        Rule::AckAfterSync => "May a follower say “I have it” before it is on disk?",
        Rule::TermBeforeEntries => "May entries be on disk before their term?",
        Rule::LeaderCountsAfterSync => "May a leader count itself before its own disk has the entry?",
        Rule::LostAppendNoticed => "Does a leader find out by itself that a message was lost?",
        Rule::ReadNeedsQuorum => "May a leader answer a read without asking anybody?",
        Rule::ReadNeedsOwnTermCommit => "May a new leader answer reads at once?",
        Rule::ReadNeedsLaterRound => "Does an answer to an earlier heartbeat confirm a read?",
        Rule::SnapshotKeepsMatching => "May a snapshot always replace the whole log?",
        Rule::SnapshotDropsConflict => {
            "May a server keep entries that do not match the snapshot before them?"
        }
        Rule::SnapshotNeverGoesBack => "May a late snapshot replace a newer state?",
        Rule::SnapshotForLackingStart => {
            "May a leader send a new server its snapshot only with the next entry?"
        }
        Rule::TransferSkipsPreVote => "May voters refuse the server to which the leader hands over?",
        Rule::JointNeedsBoth => "Is one majority enough while the members change?",
        Rule::OneChangeAtATime => "May a change of members begin before the last one is committed?",
        Rule::ChangeAfterOwnTermCommit => "May a new leader change the members at once?",
        Rule::ChangeNeedsMajority => "Should a leader begin a change that no majority can complete?",
        Rule::ConfigurationRollsBack => "Does a configuration count after its entry was removed?",
        Rule::RemovedLeaderNotCounted => "Does a leader that leaves still count itself?",
        Rule::AnswersOfThisMembership => "If a server left and came back, do its old answers count?",
        Rule::LearnersNotCounted => "Do servers without a vote count?",
        Rule::LearnersVoteWhenAsked => {
            "May a server refuse its vote because it has not heard that it has one?"
        }
        Rule::SnapshotCarriesConfiguration => "May a snapshot forget who the members are?",
        Rule::SnapshotCarriesSessions => "May a snapshot forget which requests were done?",
        Rule::ForgetfulNotCounted => "May a server that lost its disk go on as before?",
        Rule::WriteFailureStops => "May a server go on after a write to its disk failed?",
        Rule::WriteMatchedById => "Can a leader tell by the index which of its writes is complete?",
        Rule::LeaseWithinDrift => "May a lease ignore that clocks differ?",
        Rule::LeaseEndsWithTransfer => "May a leader that hands over still answer reads alone?",
        Rule::SessionsExpireByLog => "May each server forget clients by its own clock?",
        Rule::ExpiredRequestRefused => "May a repeated request run if nobody remembers the first one?",
        Rule::RequestAppliedOnce => "May a repeated request be applied again?",
    }
}
