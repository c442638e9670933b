//! Checks that a majority answers the leader. Without one, the leader steps down (thesis 6.2), and it refuses a change
//! of members after which it would have none.

use super::configuration::Configuration;
use super::fact::RoleReason;
use super::ids::NodeId;
use super::io::Output;
use super::node::Node;
use super::role::{Leader, Role};
use super::rules::{Rule, Rules};
use super::servers::Servers;
use crate::time::Micros;

/// Whether a majority of a configuration's voters answers the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Majority {
    /// A majority has answered recently.
    Answers,
    /// It depends on voters that have not had time to answer yet.
    MayAnswer,
    /// No majority answers. These voters are missing.
    Lacks(Servers),
}

/// Whether a voter answers the leader.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Voter {
    Answers,
    MayAnswer,
    Missing,
}

impl<R: Rules> Node<R> {
    /// Makes a leader step down if it has heard from no majority for an election timeout (thesis 6.2).
    pub(crate) fn check_quorum(&mut self, out: &mut Output) {
        let now = self.now;
        let timeout = self.config.election_timeout_min;
        let Role::Leader(leader) = &mut self.role else {
            return;
        };
        if !self.config.check_quorum || now < leader.check_quorum_at {
            return;
        }
        let configuration = &self.configurations.latest().1;
        // The latest time since which a full majority has been heard.
        let quorum_heard_at = configuration.reached(0, |voter| heard_at(leader, voter, now), Micros::ZERO);
        if quorum_heard_at + timeout > now {
            leader.check_quorum_at = quorum_heard_at + timeout;
            return;
        }

        // The leader steps down. The values below only serve to report why.
        let is_heard = |voter: NodeId| heard_at(leader, voter, now) + timeout > now;
        let undecided = configuration.undecided(is_heard);
        let missing = undecided.iter().copied().filter(|voter| !is_heard(*voter));
        // A voter that has just lost its disk counts as never heard, which can make `quorum_heard_at` too early. The
        // silence cannot have begun before the time that the last check found.
        let since = quorum_heard_at.max(leader.check_quorum_at - timeout);
        let why = RoleReason::QuorumLost {
            heard: undecided.iter().filter(|voter| is_heard(**voter)).count() as u32,
            needed: (undecided.len() / 2 + 1) as u32,
            missing: missing.collect(),
            silent_for: now - since,
        };
        self.become_follower(self.hard_state.current_term, None, why, out);
    }

    /// Returns whether this leader and the voters that it heard from within an election timeout are a majority of
    /// `target`.
    ///
    /// This check is not in the paper. A joint configuration is in use even if it can never be committed, and no other
    /// can follow it. For example, if a living server is removed while another one is dead, the cluster may never have
    /// a leader again. So the leader checks this while it can still refuse the change.
    pub(crate) fn majority_of(&self, target: &Configuration) -> Majority {
        if !self.rules.keeps(Rule::ChangeNeedsMajority) {
            return Majority::Answers;
        }
        let voters = target.voters();
        let answering = voters.iter().filter(|id| self.voter_status(**id) == Voter::Answers).count();
        let not_missing = voters.iter().filter(|id| self.voter_status(**id) != Voter::Missing).count();
        if answering >= target.quorum() {
            Majority::Answers
        } else if not_missing >= target.quorum() {
            Majority::MayAnswer
        } else {
            Majority::Lacks(
                voters.iter().copied().filter(|id| self.voter_status(*id) == Voter::Missing).collect(),
            )
        }
    }

    /// Returns whether a server has answered this leader within an election timeout, may still do so, or is missing.
    /// One that has lost its disk (`forgetful`) does not count as answering.
    fn voter_status(&self, id: NodeId) -> Voter {
        if id == self.config.id {
            return Voter::Answers;
        }
        if let Some(progress) = self.progress_of(id)
            && progress.forgetful.is_none()
            && progress.heard_at + self.config.election_timeout_min > self.now
        {
            // Without this rule, a leader may change the cluster at once, so it does not wait for a first reply.
            let needs_reply = self.rules.keeps(Rule::ChangeAfterOwnTermCommit);
            if progress.answered || !needs_reply { Voter::Answers } else { Voter::MayAnswer }
        } else if self.configuration().is_voter(id) {
            Voter::Missing
        } else {
            // A new voter has time until the leader gives up the change.
            Voter::MayAnswer
        }
    }
}

/// Returns when the leader last heard from a voter. One that lost its disk counts as never heard.
fn heard_at(leader: &Leader, voter: NodeId, now: Micros) -> Micros {
    match leader.progress.get(&voter) {
        Some(progress) if progress.forgetful.is_none() => progress.heard_at,
        Some(_) => Micros::ZERO,
        // The only voter without progress is the leader itself.
        None => now,
    }
}
