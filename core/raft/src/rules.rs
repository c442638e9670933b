//! The rules that the simulator can leave out, to show what each of them is for.
//!
//! The type of a node says which rules it follows. [`Paper`] has all of them, decided at compile time: real servers use
//! it, so no value at run time can disable a rule. [`Switchable`] carries the set of disabled rules, and is only for
//! the simulator.

use std::fmt;
use std::str::FromStr;

use serde::{Serialize, Serializer};

/// The rules that a node follows.
pub trait Rules: Clone + fmt::Debug {
    /// Whether the code that records facts is compiled in. Only a benchmark leaves it out, to measure its cost while
    /// [`Config::facts`](super::Config::facts) is off.
    const FACTS: bool = true;

    /// Returns `true` if the node follows this rule.
    fn keeps(&self, rule: Rule) -> bool;
}

/// All rules of the paper.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Paper;

impl Rules for Paper {
    #[inline(always)]
    fn keeps(&self, _rule: Rule) -> bool {
        true
    }
}

/// All rules except those left out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Switchable {
    without: u64,
}

impl Switchable {
    /// Creates a set of all rules except these.
    pub fn without(rules: impl IntoIterator<Item = Rule>) -> Switchable {
        Switchable { without: rules.into_iter().fold(0, |set, rule| set | 1 << rule as u32) }
    }
}

impl Rules for Switchable {
    fn keeps(&self, rule: Rule) -> bool {
        self.without & (1 << rule as u32) == 0
    }
}

/// What breaks if a rule is left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breaks {
    /// The safety of the cluster: two leaders in one term, a lost entry, or state machines that differ.
    Safety,
    /// The answers to clients.
    Client,
    /// The progress of the cluster.
    Liveness,
    /// The progress of the cluster for a while: it is slow, or waits for a request or for the restart of a dead server.
    /// Scripts show this, but a random search cannot tell it from a slow cluster.
    Pace,
}

impl Breaks {
    /// Whether a guarantee is violated, and not only progress is missing.
    pub fn is_guarantee(self) -> bool {
        matches!(self, Breaks::Safety | Breaks::Client)
    }
}

/// Marks English that the page translates.
macro_rules! translatable {
    ($words:literal) => {
        $words
    };
}

macro_rules! rules {
    ($($variant:ident, $name:literal, $breaks:ident, $section:expr, $about:expr;)*) => {
        /// A rule that a run may leave out.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Rule {
            $(#[doc = concat!($about, " (", $section, ")")] $variant,)*
        }

        impl Rule {
            /// All rules, in the order of the paper.
            pub const ALL: &'static [Rule] = &[$(Rule::$variant,)*];

            /// Returns the name of the rule in a scenario's `without`.
            pub fn name(self) -> &'static str {
                match self { $(Rule::$variant => $name,)* }
            }

            /// Returns the section that states the rule.
            pub fn section(self) -> &'static str {
                match self { $(Rule::$variant => $section,)* }
            }

            /// Returns the rule in one sentence.
            pub fn about(self) -> &'static str {
                match self { $(Rule::$variant => $about,)* }
            }

            /// Returns what breaks without the rule.
            pub fn breaks(self) -> Breaks {
                match self { $(Rule::$variant => Breaks::$breaks,)* }
            }
        }
    };
}

rules! {
    VoteIsDurable, "vote-is-durable", Safety, translatable!("§5.1, Figure 2"), translatable!("A vote is on stable storage before it is sent.");
    VoteKeptForTerm, "vote-kept-for-term", Safety, "§5.2", translatable!("A vote is forgotten only when the term changes.");
    OneVotePerTerm, "one-vote-per-term", Safety, translatable!("Figure 2, RequestVote 2"), translatable!("A server votes for one candidate in a term.");
    OwnVoteIsAVote, "own-vote-is-a-vote", Safety, translatable!("§5.2, Figure 2, Candidates"), translatable!("A candidate votes for itself, and so for nobody else in that term.");
    VotesOfCurrentTerm, "votes-of-current-term", Safety, "§5.2", translatable!("Only votes of the current term, one of each voter, are counted.");
    PreVoteIsNoVote, "pre-vote-is-no-vote", Safety, translatable!("thesis 9.6"), translatable!("A pre-vote does not count as a vote.");
    StalePreVoteAnswered, "stale-pre-vote-answered", Liveness, translatable!("beyond the paper"), translatable!("A server that asks for a pre-vote in an old term learns the current term.");
    PreVoteSetsNoTimer, "pre-vote-sets-no-timer", Pace, translatable!("beyond the paper"), translatable!("A voter that answers a request for a pre-vote does not reset its election timer.");
    VotesWithheld, "votes-withheld", Liveness, translatable!("thesis 4.2.3"), translatable!("A server that hears from a leader refuses requests for its vote, and ignores their terms.");
    LogUpToDateTerm, "log-up-to-date-term", Safety, "§5.4.1", translatable!("The log with the later last term is more up-to-date, whatever the lengths.");
    LogUpToDate, "log-up-to-date", Safety, "§5.4.1", translatable!("A candidate needs a log at least as up-to-date as the voter's.");
    ElectionMajority, "election-majority", Safety, "§5.2", translatable!("A candidate needs more than half of the votes.");
    StaleTermRejected, "stale-term-rejected", Safety, "§5.1", translatable!("A request of an old term is rejected.");
    TermNeverDecreases, "term-never-decreases", Safety, translatable!("§5.1, Figure 2"), translatable!("A message of an old term does not bring that term back.");
    HigherTermAdopted, "higher-term-adopted", Liveness, "§5.1", translatable!("A reply with a higher term makes a leader or candidate step down.");
    StaleLeaderAnswered, "stale-leader-answered", Liveness, "§5.1", translatable!("A leader of an old term is told the current one.");
    PrevLogChecked, "prev-log-checked", Safety, translatable!("Figure 2, AppendEntries 2"), translatable!("Entries are accepted only where the entry before them matches.");
    ConflictRemoved, "conflict-removed", Safety, translatable!("Figure 2, AppendEntries 3"), translatable!("Entries that conflict with the leader's are removed.");
    MatchingKept, "matching-kept", Safety, translatable!("Figure 2, AppendEntries 3"), translatable!("Entries that match the leader's are kept, also those after them.");
    FollowerCommitBounded, "follower-commit-bounded-by-match", Safety, translatable!("Figure 2, AppendEntries 5"), translatable!("A follower commits no further than its log is known to match.");
    MatchIsProven, "match-is-proven", Safety, translatable!("Figure 2, Leaders"), translatable!("match_index starts at 0 and grows only by what a follower confirmed.");
    MatchIsCompared, "match-is-compared", Safety, translatable!("§5.3, Figure 2"), translatable!("A follower confirms only the entries that were compared with the leader's log, not its whole log.");
    CommitMajority, "commit-majority", Safety, "§5.3", translatable!("A leader commits an entry only when it knows that more than half of the servers hold it.");
    CommitOnlyCurrentTerm, "commit-only-current-term", Safety, translatable!("§5.4.2, Figure 8"), translatable!("A leader counts replicas only of entries of its own term.");
    AckAfterSync, "ack-after-sync", Safety, translatable!("§5.1, Figure 2"), translatable!("A follower acknowledges entries once they are on stable storage.");
    TermBeforeEntries, "term-before-entries", Safety, translatable!("§5.1, Figure 2"), translatable!("A term is on stable storage no later than the entries that came with it.");
    LeaderCountsAfterSync, "leader-counts-after-sync", Safety, translatable!("thesis 10.2.1"), translatable!("A leader counts itself once its own write is on stable storage.");
    LostAppendNoticed, "lost-append-noticed", Liveness, translatable!("§5.3, thesis 10.2.2"), translatable!("A heartbeat names the last entry that was sent, so that a refusal shows the loss of a message.");
    ReadNeedsQuorum, "read-needs-quorum", Client, translatable!("§8, thesis 6.4"), translatable!("A leader confirms that it still leads before it answers a read.");
    ReadNeedsOwnTermCommit, "read-needs-own-term-commit", Client, translatable!("§8, thesis 6.4"), translatable!("A leader commits an entry of its own term before it answers a read.");
    ReadNeedsLaterRound, "read-needs-later-round", Client, translatable!("thesis 6.4"), translatable!("Only a round of messages that began after a read confirms the read.");
    SnapshotKeepsMatching, "snapshot-keeps-matching", Safety, translatable!("Figure 13, rule 6"), translatable!("Entries after a snapshot that matches the log are kept.");
    SnapshotDropsConflict, "snapshot-drops-conflict", Safety, translatable!("Figure 13, rule 7"), translatable!("A snapshot that does not match the log replaces all of it.");
    SnapshotNeverGoesBack, "snapshot-never-goes-back", Safety, translatable!("beyond the paper"), translatable!("An older snapshot does not replace newer state.");
    SnapshotForLackingStart, "snapshot-for-lacking-start", Pace, "§7", translatable!("A follower that lacks the start of the log gets the snapshot, even while no entry follows it.");
    TransferSkipsPreVote, "transfer-skips-pre-vote", Liveness, translatable!("thesis 3.10, 4.2.3"), translatable!("A server told to take over starts a real election, and voters do not withhold their votes.");
    JointNeedsBoth, "joint-needs-both-majorities", Safety, "§6", translatable!("In a joint configuration a decision needs a majority of the old voters and a majority of the new ones.");
    OneChangeAtATime, "one-change-at-a-time", Safety, translatable!("thesis 4.1"), translatable!("A configuration is changed only when the one before it is committed.");
    ChangeAfterOwnTermCommit, "change-after-own-term-commit", Safety, "§6, §5.4.2", translatable!("A new leader commits an entry of its own term before it appends a further configuration.");
    ChangeNeedsMajority, "change-needs-majority", Pace, translatable!("beyond the paper"), translatable!("A leader refuses a change of members if a majority that the change needs does not answer.");
    ConfigurationRollsBack, "configuration-rolls-back", Safety, "§6", translatable!("A configuration that is cut off the log is not in use any more.");
    RemovedLeaderNotCounted, "removed-leader-not-counted", Safety, "§6", translatable!("A leader that is not among the new members does not count itself in their majority.");
    AnswersOfThisMembership, "answers-of-this-membership", Pace, translatable!("beyond the paper"), translatable!("If a server has left and come back, only its answers since then count.");
    LearnersNotCounted, "learners-not-counted", Safety, translatable!("thesis 4.2.1"), translatable!("Only voters count; learners just receive the log.");
    LearnersVoteWhenAsked, "learners-vote-when-asked", Liveness, translatable!("thesis 4.1"), translatable!("A server votes when it is asked, even if its own log does not make it a voter yet.");
    SnapshotCarriesConfiguration, "snapshot-carries-configuration", Safety, "§7", translatable!("A snapshot holds the configuration of its last entry.");
    SnapshotCarriesSessions, "snapshot-carries-sessions", Client, translatable!("§8, thesis 6.3"), translatable!("A snapshot contains the sessions of clients.");
    ForgetfulNotCounted, "forgetful-not-counted", Safety, translatable!("beyond the paper"), translatable!("A server that lost its stable storage neither votes nor counts until it is admitted again.");
    WriteFailureStops, "write-failure-stops", Safety, translatable!("beyond the paper"), translatable!("A server whose write failed stops.");
    WriteMatchedById, "write-matched-by-id", Safety, translatable!("beyond the paper"), translatable!("A completed write is matched by its id, not by an index.");
    LeaseWithinDrift, "lease-within-drift", Client, translatable!("thesis 6.4.1"), translatable!("A lease is shorter than the minimum election timeout, by the greatest drift of the clocks.");
    LeaseEndsWithTransfer, "lease-ends-with-transfer", Client, translatable!("thesis 6.4.1"), translatable!("A leader that told another to take over has no lease any more.");
    SessionsExpireByLog, "sessions-expire-by-log", Safety, translatable!("thesis 6.3"), translatable!("Sessions of clients expire by the times that leaders put into the log, not by a replica's own clock.");
    ExpiredRequestRefused, "expired-request-refused", Client, translatable!("thesis 6.3"), translatable!("A request that may have been applied before its session expired is refused.");
    RequestAppliedOnce, "request-applied-once", Client, translatable!("§8, thesis 6.3"), translatable!("A request that was applied is not applied again; its result is remembered.");
}

impl Serialize for Rule {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl FromStr for Rule {
    type Err = UnknownRule;

    fn from_str(name: &str) -> Result<Rule, UnknownRule> {
        Rule::ALL.iter().copied().find(|rule| rule.name() == name).ok_or_else(|| UnknownRule(name.to_owned()))
    }
}

/// The error of parsing a [`Rule`]; it holds the unknown name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown rule {0:?}")]
pub struct UnknownRule(pub String);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_leaves_out_its_rules_and_no_other() {
        let rules = Switchable::without([Rule::VoteIsDurable, Rule::RequestAppliedOnce]);
        for rule in Rule::ALL {
            let left_out = matches!(rule, Rule::VoteIsDurable | Rule::RequestAppliedOnce);
            assert_eq!(rules.keeps(*rule), !left_out, "{rule}");
            assert!(Paper.keeps(*rule));
        }
        let twice = Switchable::without([Rule::VoteIsDurable, Rule::VoteIsDurable]);
        assert!(!twice.keeps(Rule::VoteIsDurable), "a rule that is named twice is left out once");
    }

    #[test]
    fn names_are_read_back() {
        for rule in Rule::ALL {
            assert_eq!(rule.name().parse(), Ok(*rule));
        }
        assert!("no-such-rule".parse::<Rule>().is_err());
    }

    /// A reader who leaves out a rule learns what it says, which section states it, and what breaks without it.
    #[test]
    fn every_rule_is_a_sentence_with_its_section() {
        for rule in Rule::ALL {
            assert!(rule.about().ends_with('.') && !rule.section().is_empty(), "{rule}");
        }
        assert_eq!(Rule::CommitOnlyCurrentTerm.section(), "§5.4.2, Figure 8");
        assert_eq!(Rule::OneVotePerTerm.breaks(), Breaks::Safety);
        assert_eq!(Rule::HigherTermAdopted.breaks(), Breaks::Liveness);
        assert_eq!(Rule::ReadNeedsQuorum.breaks(), Breaks::Client);
    }
}
