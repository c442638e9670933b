//! Deliberately wrong Raft: what a node does when the simulator leaves out a [`Rule`]. Skip this file to learn Raft.
//!
//! Every name begins with `broken_`, so that a reader of the correct code can tell which calls to skip. A variant that
//! only omits a check or swaps a value stays a guard in the correct code. The variants that need the private state of
//! writes are at the end of `durability.rs`.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::configuration::Configuration;
use super::entry::Entry;
use super::fact::RoleReason;
use super::ids::{Index, NodeId, Term};
use super::io::{HardState, Output};
use super::message::Body;
use super::node::Node;
use super::progress::Progress;
use super::rules::{Rule, Rules};

// Conditions that check their own rule. While it is kept, they do nothing and return `false`.
impl<R: Rules> Node<R> {
    /// Returns whether the higher term of this message is overlooked, because the message is a reply.
    pub(crate) fn broken_ignores_higher_term(&self, body: &Body) -> bool {
        !self.rules.keeps(Rule::HigherTermAdopted) && is_reply(body)
    }

    /// Returns whether a message of an old term is handled anyway. The server may even go back to that term.
    pub(crate) fn broken_accept_stale(
        &mut self,
        from: NodeId,
        term: Term,
        body: &Body,
        out: &mut Output,
    ) -> bool {
        let is_from_leader = matches!(body, Body::AppendEntries(_) | Body::InstallSnapshot(_));
        if is_from_leader && !self.rules.keeps(Rule::TermNeverDecreases) {
            self.broken_revert_term(term, from, out);
            return true;
        }
        // One rule keeps old replies out, and another old requests.
        let rule = if is_reply(body) { Rule::VotesOfCurrentTerm } else { Rule::StaleTermRejected };
        !self.rules.keeps(rule)
    }

    /// Returns whether this server ignores requests for votes because its own log does not list it as a voter. That is
    /// wrong because it may have been promoted without knowing it.
    pub(crate) fn broken_ignores_candidates(&self) -> bool {
        !self.rules.keeps(Rule::LearnersVoteWhenAsked) && !self.configuration().is_voter(self.config.id)
    }

    /// Returns whether a vote counts although it was given for another log. Without one of these rules, a candidate
    /// gets votes from its earlier campaigns, and the check of the log would hide the harm that they do.
    pub(crate) fn broken_counts_votes_for_any_log(&self) -> bool {
        let rules = [
            Rule::VotesOfCurrentTerm,
            Rule::VoteIsDurable,
            Rule::TermNeverDecreases,
            Rule::ForgetfulNotCounted,
            Rule::WriteFailureStops,
            Rule::WriteMatchedById,
        ];
        rules.into_iter().any(|rule| !self.rules.keeps(rule))
    }

    /// Returns whether the log counts as matching at `index` just because it is long enough.
    pub(crate) fn broken_matches_any_term(&self, index: Index) -> bool {
        !self.rules.keeps(Rule::PrevLogChecked) && index <= self.log.last().index
    }

    /// Returns whether this leader counts itself for a commit although it is no longer a voter.
    pub(crate) fn broken_counts_removed_leader(&self) -> bool {
        !self.rules.keeps(Rule::RemovedLeaderNotCounted)
            && !self.configuration().is_joint()
            && !self.configuration().is_voter(self.config.id)
    }

    /// Returns whether followers do not get the snapshot because no entry follows it.
    pub(crate) fn broken_withholds_snapshot(&self) -> bool {
        !self.rules.keeps(Rule::SnapshotForLackingStart) && self.log.last() == self.log.snapshot_id()
    }

    /// Returns whether installing a snapshot does the opposite of Figure 13: it discards a log that matches the
    /// snapshot, or keeps one that does not.
    pub(crate) fn broken_inverts_log_retention(&self, log_matches: bool) -> bool {
        let rule = if log_matches { Rule::SnapshotKeepsMatching } else { Rule::SnapshotDropsConflict };
        !self.rules.keeps(rule)
    }
}

// Wrong steps. The caller has checked that the rule is left out.
impl<R: Rules> Node<R> {
    /// Without [`Rule::TermNeverDecreases`]: goes back to the older term of `leader`.
    #[cold]
    fn broken_revert_term(&mut self, term: Term, leader: NodeId, out: &mut Output) {
        self.hard_state = HardState { current_term: term, voted_for: None, ..self.hard_state };
        self.durability.stage_hard_state();
        self.become_follower(term, Some(leader), RoleReason::LeaderDiscovered { leader }, out);
    }

    /// Without [`Rule::VoteKeptForTerm`]: forgets the vote although the term is the same, so the server can vote twice.
    #[cold]
    pub(crate) fn broken_forget_vote(&mut self) {
        self.hard_state.voted_for = None;
        self.durability.stage_hard_state();
    }

    /// Without [`Rule::MatchIsProven`]: a new leader assumes that every follower has its whole log, including the empty
    /// entry that it is about to append. Real implementations have had this bug.
    #[cold]
    pub(crate) fn broken_assume_logs_match(&self, progress: &mut BTreeMap<NodeId, Progress>) {
        for follower in progress.values_mut() {
            follower.match_index = self.log.last().index.next();
        }
    }

    /// Without [`Rule::MatchingKept`]: removes all uncommitted entries after `prev_index`, even if they match the
    /// leader's. A late request then removes entries that this server has acknowledged.
    #[cold]
    pub(crate) fn broken_truncate_after(&mut self, prev_index: Index, out: &mut Output) {
        self.truncate(prev_index.max(self.commit_index).next(), out);
    }

    /// Without [`Rule::ConflictRemoved`]: returns the position of the first of `entries` beyond the end of the log.
    /// Appending only from there leaves the conflicting entries in place.
    #[cold]
    pub(crate) fn broken_skip_conflicts(&self, entries: &[Entry]) -> usize {
        entries.iter().take_while(|entry| entry.index <= self.log.last().index).count()
    }

    /// Without [`Rule::ChangeAfterOwnTermCommit`]: a leader assumes that each configuration from before its term is
    /// committed.
    #[cold]
    pub(crate) fn broken_has_agreed_configuration(&self, first_of_term: Index) -> bool {
        let index = self.configuration_index();
        index <= self.commit_index || index < first_of_term
    }

    /// Without one of these rules for changes of the members: a new leader sends entries to learners before it has
    /// committed in its term. The released counterexamples of these rules, and links to them, depend on those messages.
    pub(crate) fn broken_sends_to_learners_at_once(&self) -> bool {
        let rules = [Rule::ChangeAfterOwnTermCommit, Rule::OneChangeAtATime, Rule::ConfigurationRollsBack];
        rules.into_iter().any(|rule| !self.rules.keeps(rule))
    }

    /// Without [`Rule::SnapshotCarriesConfiguration`]: a snapshot falls back to the configuration in the settings, as
    /// if the members had never changed.
    #[cold]
    pub(crate) fn broken_snapshot_configuration(&self) -> Arc<Configuration> {
        Arc::new(self.config.configuration.clone())
    }
}

impl Configuration {
    /// Without [`Rule::JointNeedsBoth`] or [`Rule::LearnersNotCounted`]: returns a configuration in which the old
    /// voters do not count, or the learners do.
    #[cold]
    pub(crate) fn broken_counted(&self, rules: &impl Rules) -> Configuration {
        let mut voters = self.voters().to_vec();
        let mut outgoing = self.outgoing().to_vec();
        if !rules.keeps(Rule::JointNeedsBoth) {
            outgoing.clear();
        }
        if !rules.keeps(Rule::LearnersNotCounted) {
            voters.extend(self.learners());
        }
        Configuration::from_parts(voters, outgoing, self.learners().to_vec())
    }
}

fn is_reply(body: &Body) -> bool {
    matches!(
        body,
        Body::RequestVoteReply(_)
            | Body::PreVoteReply(_)
            | Body::AppendEntriesReply(_)
            | Body::InstallSnapshotReply(_)
            | Body::ReadIndexReply(_)
    )
}
