//! What no single event of a run shows: what a server fails to do without a rule, and how that leads to harm.

use mini_raft_core::raft::{Breaks, Rule};

/// Says what a server does without this rule, and what it does with it. A text is empty if the event of the run says it.
pub(super) fn behaviour(rule: Rule) -> [&'static str; 2] {
    const WAITS: &str = "waits for its disk first";
    const REFUSES: &str = "refuses that leader, and tells it the current term";
    const ASKS: &str = "first asks the others whether it still leads";
    match rule {
        Rule::VoteIsDurable => ["sends a message that relies on a vote which is not on its disk yet", WAITS],
        Rule::VotesOfCurrentTerm => ["", "ignores this vote, which is of an earlier term"],
        Rule::PreVoteIsNoVote => ["", "does not count it: it is only a pre-vote"],
        Rule::StalePreVoteAnswered => ["does not answer a request of an old term", ""],
        Rule::PreVoteSetsNoTimer => ["still waits: each request for a pre-vote has reset its timer", ""],
        Rule::StaleTermRejected => ["obeys a leader of an old term", REFUSES],
        Rule::TermNeverDecreases => ["", REFUSES],
        Rule::HigherTermAdopted => {
            ["gets an answer with a higher term, and stays in its own", "becomes a follower in that term"]
        }
        Rule::StaleLeaderAnswered => ["does not answer a leader of an old term", REFUSES],
        Rule::ConflictRemoved => ["keeps an entry that contradicts the leader's", ""],
        Rule::MatchingKept => ["", "keeps the entries that do not contradict the leader's"],
        Rule::FollowerCommitBounded => ["", "commits only as far as the logs are known to be the same"],
        Rule::MatchIsProven => ["", "counts only the copies that were confirmed"],
        Rule::CommitMajority => ["", "waits for a majority"],
        Rule::AckAfterSync | Rule::LeaderCountsAfterSync | Rule::WriteMatchedById => ["", WAITS],
        Rule::TermBeforeEntries => {
            ["has written entries to its disk without the term that came with them", ""]
        }
        Rule::ReadNeedsQuorum => ["answers a read at once", ASKS],
        Rule::ReadNeedsOwnTermCommit => {
            ["takes up a read at once, with a commit index that may be too old", ""]
        }
        Rule::ReadNeedsLaterRound => ["takes answers from before a read for its confirmation", ASKS],
        Rule::LeaseEndsWithTransfer => ["", ASKS],
        Rule::SnapshotForLackingStart => ["sends only a heartbeat to a follower that needs its snapshot", ""],
        Rule::JointNeedsBoth => ["", "waits for a majority of the old voters, too"],
        Rule::ChangeAfterOwnTermCommit => {
            ["changes the members before it has committed anything in its term", ""]
        }
        Rule::ConfigurationRollsBack => ["keeps using a configuration whose entry it has removed", ""],
        Rule::RemovedLeaderNotCounted | Rule::LearnersNotCounted => ["", "counts only the voters"],
        Rule::AnswersOfThisMembership => ["takes an old answer for a new one", ""],
        Rule::LearnersVoteWhenAsked => ["does not answer a candidate: its own log gives it no vote", ""],
        Rule::SnapshotCarriesSessions => {
            ["has a snapshot that does not say which requests are done", "has that in its snapshot"]
        }
        Rule::WriteFailureStops => ["goes on after a write to its disk has failed", ""],
        Rule::ExpiredRequestRefused => {
            ["applies a request whose session has expired", "refuses it: it may have been applied before"]
        }
        Rule::RequestAppliedOnce => {
            ["applies a repeated request a second time", "knows the request, and only repeats its result"]
        }
        _ => ["", ""],
    }
}

/// Says why nobody can be harmed without this rule alone. `None` if somebody can.
pub(super) fn why_harmless(rule: Rule) -> Option<&'static str> {
    match rule.breaks() {
        Breaks::Liveness | Breaks::Pace => Some(
            "Nobody can be told anything false: this rule only keeps the cluster moving. Other rules keep it safe.",
        ),
        // The log ends as it did before the snapshot, so elections go as if the snapshot had been lost.
        _ if rule == Rule::SnapshotDropsConflict => Some(
            "Nobody can be told anything false: no later leader has these entries, so they are never applied. But the \
             server cannot win an election until the next entry replaces them.",
        ),
        _ => None,
    }
}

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
        Rule::PreVoteSetsNoTimer => {
            "A server that cannot win delays the elections of those that can. If its clock is fast, it always asks first."
        }
        Rule::VotesWithheld => {
            "A removed server hears no leader, so it deposes each one with a higher term, the sooner the faster its clock is."
        }
        Rule::LogUpToDateTerm => "A long log of old entries can beat a short one with committed entries.",
        Rule::LogUpToDate => "A server that lacks committed entries can win, and then replaces them.",
        Rule::ElectionMajority => "Two groups without a common server can each elect a leader.",
        Rule::StaleTermRejected | Rule::TermNeverDecreases => {
            "An old leader can overwrite what a newer one has written."
        }
        Rule::HigherTermAdopted | Rule::StaleLeaderAnswered => {
            "The old leader keeps leading, but the server with the higher term no longer follows it."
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
            "Entries of another history stay behind the snapshot, and the log ends in a term that is over."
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
        Rule::AnswersOfThisMembership => {
            "The leader takes a dead server for alive, and can begin a change that needs it."
        }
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
