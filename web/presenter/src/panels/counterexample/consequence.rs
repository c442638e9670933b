//! What no single event of a run shows: what a server fails to do without a rule, and how that leads to harm.

use mini_raft_core::raft::{Breaks, Rule};

use crate::{t, tr};

/// Says what a server does without this rule, and what it does with it. A text is empty if the event of the run says it.
pub(super) fn behaviour(rule: Rule, node: &str) -> [String; 2] {
    let waits = tr!("{node} waits for its disk first.");
    let refuses = tr!("{node} refuses that leader, and tells it the current term.");
    let asks = tr!("{node} first asks the others whether it still leads.");
    match rule {
        Rule::VoteIsDurable => {
            [tr!("{node} sends a message that relies on a vote which is not on its disk yet."), waits]
        }
        Rule::VotesOfCurrentTerm => {
            [String::new(), tr!("{node} ignores this vote, because it is from an earlier term.")]
        }
        Rule::PreVoteIsNoVote => {
            [String::new(), tr!("{node} does not count this answer, because it is only a pre-vote.")]
        }
        Rule::StalePreVoteAnswered => {
            [tr!("{node} does not answer a request of an old term."), String::new()]
        }
        Rule::PreVoteSetsNoTimer => [
            tr!("{node} still waits, because each request for a pre-vote has reset its timer."),
            String::new(),
        ],
        Rule::StaleTermRejected => [tr!("{node} obeys a leader of an old term."), refuses],
        Rule::TermNeverDecreases => [String::new(), refuses],
        Rule::HigherTermAdopted => [
            tr!("{node} gets an answer with a higher term, and stays in its own."),
            tr!("{node} becomes a follower in that term."),
        ],
        Rule::StaleLeaderAnswered => [tr!("{node} does not answer a leader of an old term."), refuses],
        Rule::ConflictRemoved => [tr!("{node} keeps an entry that contradicts the leader's."), String::new()],
        Rule::MatchingKept => {
            [String::new(), tr!("{node} keeps the entries that do not contradict the leader's.")]
        }
        Rule::FollowerCommitBounded => [
            String::new(),
            tr!("{node} marks as committed only the entries that it has compared with the leader's."),
        ],
        Rule::MatchIsProven => [String::new(), tr!("{node} counts only the copies that were confirmed.")],
        Rule::MatchIsCompared => {
            [String::new(), tr!("{node} confirms only the entries that it has compared with the leader's.")]
        }
        Rule::SnapshotKeepsMatching => {
            [tr!("{node} installs a snapshot, and removes the matching entries after it."), String::new()]
        }
        Rule::SnapshotDropsConflict => {
            [String::new(), tr!("{node} installs the snapshot, and removes its entries that do not match.")]
        }
        Rule::SnapshotCarriesConfiguration => {
            [tr!("{node} has a snapshot that does not say who the members are."), String::new()]
        }
        Rule::CommitMajority => [String::new(), tr!("{node} waits for a majority.")],
        Rule::AckAfterSync | Rule::LeaderCountsAfterSync | Rule::WriteMatchedById => [String::new(), waits],
        Rule::TermBeforeEntries => [
            tr!("{node} has written entries to its disk without the term that came with them."),
            tr!("{node} has that term on its disk too."),
        ],
        Rule::ReadNeedsQuorum => [tr!("{node} answers the read at once."), asks],
        Rule::ReadNeedsOwnTermCommit => {
            [tr!("{node} starts a read at once, with a commit index that may be too old."), String::new()]
        }
        Rule::ReadNeedsLaterRound => {
            [tr!("{node} confirms a read with answers that are older than the read."), asks]
        }
        Rule::LeaseWithinDrift => [
            tr!("{node} trusts its lease for as long as if all clocks ran at the same speed."),
            tr!("{node} ends its lease earlier, because other clocks may run faster."),
        ],
        Rule::LeaseEndsWithTransfer => [String::new(), asks],
        Rule::SnapshotForLackingStart => {
            [tr!("{node} sends only a heartbeat to a follower that needs its snapshot."), String::new()]
        }
        Rule::JointNeedsBoth => [String::new(), tr!("{node} waits for a majority of the old voters, too.")],
        Rule::ChangeAfterOwnTermCommit => {
            [tr!("{node} changes the members before it has committed anything in its term."), String::new()]
        }
        Rule::ConfigurationRollsBack => [
            tr!("{node} keeps using a configuration whose entry it has removed."),
            tr!("{node} goes back to the previous configuration."),
        ],
        Rule::RemovedLeaderNotCounted | Rule::LearnersNotCounted => {
            [String::new(), tr!("{node} counts only the voters.")]
        }
        Rule::AnswersOfThisMembership => [tr!("{node} treats an old answer as a new one."), String::new()],
        Rule::LearnersVoteWhenAsked => [
            tr!(
                "{node} does not answer a candidate, because its own list of members says that it has no vote."
            ),
            String::new(),
        ],
        Rule::SnapshotCarriesSessions => [
            tr!("{node} has a snapshot that does not say which requests are done."),
            tr!("{node} has a snapshot that says which requests are done."),
        ],
        Rule::WriteFailureStops => {
            [tr!("{node} goes on after a write to its disk has failed."), String::new()]
        }
        Rule::SessionsExpireByLog => [
            tr!("{node} decides by its own clock whether a session has expired."),
            tr!("{node} decides that by the time in the log entry."),
        ],
        Rule::ExpiredRequestRefused => [
            tr!("{node} applies a request whose session has expired."),
            tr!("{node} refuses the request, because it may have been applied before."),
        ],
        Rule::RequestAppliedOnce => [
            tr!("{node} applies a repeated request a second time."),
            tr!("{node} knows the request, and only repeats its result."),
        ],
        _ => Default::default(),
    }
}

/// Says why nobody can be harmed without this rule alone. `None` if somebody can.
pub(super) fn why_harmless(rule: Rule) -> Option<&'static str> {
    // Without such a rule, the cluster stops for good (`Liveness`) or for a while (`Pace`).
    if matches!(rule.breaks(), Breaks::Liveness | Breaks::Pace) {
        Some(t!(
            "Nobody gets a wrong answer, because this rule only keeps the cluster moving. Other rules keep it safe."
        ))
    } else if rule == Rule::SnapshotDropsConflict {
        // The log ends as it did before the snapshot, so elections go as if the snapshot had been lost.
        Some(t!(
            "Nobody gets a wrong answer. No later leader has these entries, so they are never applied. But the \
             server cannot win an election until the next entry replaces them."
        ))
    } else {
        None
    }
}

/// Says what can follow if this rule is left out.
pub(super) fn consequence(rule: Rule) -> &'static str {
    match rule {
        Rule::VoteIsDurable => t!("After a crash, the server has forgotten its vote, and can give it again."),
        Rule::VoteKeptForTerm | Rule::OneVotePerTerm | Rule::OwnVoteIsAVote => {
            t!("Two candidates can count the same voter, so both can win one term.")
        }
        Rule::VotesOfCurrentTerm => {
            t!("A candidate can win with old votes of servers that would now refuse it.")
        }
        Rule::PreVoteIsNoVote => {
            t!("A server gives pre-votes to many candidates, so several can win one term.")
        }
        Rule::StalePreVoteAnswered => {
            t!("The only server that could win keeps asking in a term that is over.")
        }
        Rule::PreVoteSetsNoTimer => {
            t!(
                "A server that cannot win delays the elections of those that can. If its clock is fast, it always asks first."
            )
        }
        Rule::VotesWithheld => {
            t!(
                "A removed server hears no leader, so it starts higher terms, and each leader steps down. A fast \
                 clock makes this happen sooner."
            )
        }
        Rule::LogUpToDateTerm => t!("A long log of old entries can beat a short one with committed entries."),
        Rule::LogUpToDate => t!("A server that lacks committed entries can win, and then replaces them."),
        Rule::ElectionMajority => t!("Two groups without a common server can each elect a leader."),
        Rule::StaleTermRejected | Rule::TermNeverDecreases => {
            t!("An old leader can overwrite what a newer one has written.")
        }
        Rule::HigherTermAdopted | Rule::StaleLeaderAnswered => {
            t!("The old leader keeps leading, but the server with the higher term no longer follows it.")
        }
        Rule::PrevLogChecked => {
            t!(
                "The follower only assumes that the logs match. It keeps wrong entries, and thinks that they are \
                 the leader's."
            )
        }
        Rule::ConflictRemoved => {
            t!("The follower confirms the leader's entry, but keeps another one in its place.")
        }
        Rule::MatchingKept | Rule::SnapshotKeepsMatching => {
            t!("A late message removes entries that the follower has already acknowledged.")
        }
        Rule::FollowerCommitBounded => {
            t!("The follower thinks that its own old entry is the one that the leader has committed.")
        }
        Rule::MatchIsProven | Rule::MatchIsCompared => {
            t!("The leader believes that a follower has an entry which it lacks.")
        }
        Rule::CommitMajority => t!("The other servers can elect a leader that has never seen the entry."),
        Rule::CommitOnlyCurrentTerm => {
            t!("A server whose log ends in a later term can still win, and replace the entry.")
        }
        Rule::AckAfterSync | Rule::LeaderCountsAfterSync => {
            t!("The leader counts a copy that a crash can still take away.")
        }
        Rule::TermBeforeEntries => {
            t!("After a crash, the server is back in an old term, and would obey an old leader.")
        }
        Rule::LostAppendNoticed => {
            t!("Nobody notices that entries were lost on the way, so nobody sends them again.")
        }
        Rule::ReadNeedsQuorum => t!("A leader that was replaced answers from its old state."),
        Rule::ReadNeedsOwnTermCommit => {
            t!("A new leader answers before it knows what the last one has committed.")
        }
        Rule::ReadNeedsLaterRound => {
            t!("Old answers only prove that the server led earlier. Another one may lead by now.")
        }
        Rule::SnapshotDropsConflict => {
            t!(
                "Old entries that do not match stay after the snapshot, so the log ends in a term that is over."
            )
        }
        Rule::SnapshotNeverGoesBack => {
            t!("A late snapshot undoes commands that the server has already applied.")
        }
        Rule::SnapshotForLackingStart => {
            t!("So the follower stays behind until a client sends another change.")
        }
        Rule::TransferSkipsPreVote => {
            t!("The voters still hear the old leader, so they refuse its successor.")
        }
        Rule::JointNeedsBoth => t!("The old voters and the new ones can each decide without the others."),
        Rule::OneChangeAtATime | Rule::ChangeAfterOwnTermCommit => {
            t!("Two configurations can be in use whose majorities have no server in common.")
        }
        Rule::ChangeNeedsMajority => {
            t!("Every decision now needs a server that is gone, even the decision to undo the change.")
        }
        Rule::ConfigurationRollsBack => {
            t!("The server counts majorities with a list of members that the cluster never agreed on.")
        }
        Rule::RemovedLeaderNotCounted | Rule::LearnersNotCounted => {
            t!("A copy counts although its server has no vote, so the next leader can lack the entry.")
        }
        Rule::AnswersOfThisMembership => {
            t!(
                "The leader does not notice that a server is down, and can begin a change that needs that server."
            )
        }
        Rule::LearnersVoteWhenAsked => {
            t!("Candidates need the new voter. But only a leader can tell the new voter that it has a vote.")
        }
        Rule::SnapshotCarriesConfiguration => {
            t!("The server forgets every change of members, and counts majorities with the wrong members.")
        }
        Rule::SnapshotCarriesSessions => {
            t!(
                "The server forgets which requests are done. Unlike the other servers, it can refuse a new request, \
                 or apply a retry again."
            )
        }
        Rule::ForgetfulNotCounted => {
            t!("Others still rely on votes and entries that the server has forgotten.")
        }
        Rule::WriteFailureStops => {
            t!("The server goes on as if the data were on its disk, and others rely on that.")
        }
        Rule::WriteMatchedById => {
            t!("An old write finishes, and the server thinks that a new entry at the same index is on disk.")
        }
        Rule::LeaseWithinDrift => {
            t!("Servers with faster clocks elect a new leader while the old one still trusts its lease.")
        }
        Rule::LeaseEndsWithTransfer => {
            t!("The successor already commits writes while the old leader still answers reads.")
        }
        Rule::SessionsExpireByLog => t!("Clocks differ, so servers disagree about which requests to refuse."),
        Rule::ExpiredRequestRefused | Rule::RequestAppliedOnce => {
            t!("A client that got no answer asks again, and its command can be done twice.")
        }
    }
}
