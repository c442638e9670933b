//! Why each rule matters: the link between the missing rule and the harm, which no single event of a run shows.

use mini_raft_core::raft::Rule;

/// Says what can follow if this rule is left out.
pub(super) fn consequence(rule: Rule) -> &'static str {
    match rule {
        Rule::VoteIsDurable => "After a crash, the server has forgotten its vote, and can give it again.",
        Rule::VoteKeptForTerm | Rule::OneVotePerTerm | Rule::OwnVoteIsAVote => {
            "Two candidates can count the same voter, so both can win one term."
        }
        Rule::VotesOfCurrentTerm => "A candidate can win with old votes of servers that would now refuse it.",
        Rule::PreVoteIsNoVote => "A server gives pre-votes to many candidates, so several can win one term.",
        Rule::StalePreVoteAnswered => "The only server that could win keeps asking in a term that is over.",
        Rule::PreVoteSetsNoTimer => "A server that cannot win delays the elections of those that can.",
        Rule::VotesWithheld => "A removed server hears no leader, so it deposes each one with a higher term.",
        Rule::LogUpToDateTerm => "A long log of old entries can beat a short one with committed entries.",
        Rule::LogUpToDate => "A server that lacks committed entries can win, and then replaces them.",
        Rule::ElectionMajority => "Two groups without a common server can each elect a leader.",
        Rule::StaleTermRejected | Rule::TermNeverDecreases => {
            "An old leader can overwrite what a newer one has written."
        }
        Rule::HigherTermAdopted | Rule::StaleLeaderAnswered => {
            "The old leader keeps leading, but a server that it needs no longer follows it."
        }
        Rule::PrevLogChecked => {
            "The follower only assumes that the logs match. It keeps wrong entries, and takes them for the leader's."
        }
        Rule::ConflictRemoved => {
            "The follower confirms the leader's entry, but keeps another one in its place."
        }
        Rule::MatchingKept | Rule::SnapshotKeepsMatching => {
            "A late message removes entries that the follower has already acknowledged."
        }
        Rule::FollowerCommitBounded => {
            "The follower takes an old entry of its own for the one that the leader has committed."
        }
        Rule::MatchIsProven | Rule::MatchIsCompared => {
            "The leader counts copies of an entry that do not exist."
        }
        Rule::CommitMajority => "The other servers can elect a leader that has never seen the entry.",
        Rule::CommitOnlyCurrentTerm => {
            "A server whose log ends in a later term can still win, and replace the entry."
        }
        Rule::AckAfterSync | Rule::LeaderCountsAfterSync => {
            "The leader counts a copy that a crash can still take away."
        }
        Rule::TermBeforeEntries => {
            "After a crash, the server is back in an old term, and would obey an old leader."
        }
        Rule::LostAppendNoticed => {
            "Nobody notices that entries were lost on the way, so nobody sends them again."
        }
        Rule::ReadNeedsQuorum => "A leader that was replaced answers from its old state.",
        Rule::ReadNeedsOwnTermCommit => {
            "A new leader answers before it knows what the last one has committed."
        }
        Rule::ReadNeedsLaterRound => {
            "Old answers only prove that the server led earlier. Another one may lead by now."
        }
        Rule::SnapshotDropsConflict => {
            "Entries of another history stay behind the snapshot, and pass for the leader's."
        }
        Rule::SnapshotNeverGoesBack => "A late snapshot undoes commands that the server has already applied.",
        Rule::SnapshotForLackingStart => "The follower stays behind until somebody writes again.",
        Rule::TransferSkipsPreVote => "The voters still hear the old leader, so they refuse its successor.",
        Rule::JointNeedsBoth => "The old voters and the new ones can each decide without the others.",
        Rule::OneChangeAtATime | Rule::ChangeAfterOwnTermCommit => {
            "Two configurations can be in use whose majorities have no server in common."
        }
        Rule::ChangeNeedsMajority => {
            "Every decision now needs a server that is gone, even the decision to undo the change."
        }
        Rule::ConfigurationRollsBack => {
            "The server counts majorities among members on which the cluster never agreed."
        }
        Rule::RemovedLeaderNotCounted | Rule::LearnersNotCounted => {
            "A copy counts although its server has no vote, so the next leader can lack the entry."
        }
        Rule::AnswersOfThisMembership => "The leader relies on what the server had before it left.",
        Rule::LearnersVoteWhenAsked => {
            "Candidates need the new voter, which can learn of its vote only from a leader."
        }
        Rule::SnapshotCarriesConfiguration => {
            "The server forgets every change of members, and counts majorities among the wrong ones."
        }
        Rule::SnapshotCarriesSessions => {
            "The server forgets which requests are done, and treats a retry unlike the others."
        }
        Rule::ForgetfulNotCounted => "Others still rely on votes and entries that the server has forgotten.",
        Rule::WriteFailureStops => {
            "The server goes on as if the data were on its disk, and others rely on that."
        }
        Rule::WriteMatchedById => "The end of an old write passes for that of a new entry at the same index.",
        Rule::LeaseWithinDrift => {
            "Servers with faster clocks elect a new leader while the old one still trusts its lease."
        }
        Rule::LeaseEndsWithTransfer => {
            "The successor already commits writes while the old leader still answers reads."
        }
        Rule::SessionsExpireByLog => "Clocks differ, so servers disagree about which requests to refuse.",
        Rule::ExpiredRequestRefused | Rule::RequestAppliedOnce => {
            "A client that got no answer asks again, and its command can be done twice."
        }
    }
}
