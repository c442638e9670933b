//! Membership change (§6; thesis chapter 4): learners catch up first, then joint consensus, then the new configuration.
//!
//! A configuration is in use as soon as it is appended, committed or not. If its entry is truncated from the log, the
//! previous configuration is in use again.

use std::borrow::Cow;
use std::collections::btree_map;
use std::sync::Arc;

use super::check_quorum::Majority;
use super::configuration::{Configuration, MembershipChange};
use super::entry::{Entry, Payload};
use super::fact::{Fact, RoleReason};
use super::ids::{EntryId, Incarnation, Index, NodeId};
use super::io::{Answer, Output, ProposalId, Refusal};
use super::node::Node;
use super::progress::Progress;
use super::role::{ChangeUnderWay, Role};
use super::rules::{Rule, Rules};
use crate::time::Micros;

/// The number of election timeouts after which a leader gives up on new servers that have not caught up (thesis 4.2.1).
const CATCH_UP_TIMEOUTS: u64 = 20;

impl<R: Rules> Node<R> {
    /// Returns the configuration in use, which is the latest in this server's log.
    pub fn configuration(&self) -> &Configuration {
        &self.configurations.latest().1
    }

    /// Returns the index of the entry that holds the configuration in use. If no entry in the log does, this is the
    /// last index that the snapshot covers, or 0.
    pub fn configuration_index(&self) -> Index {
        self.configurations.latest().0
    }

    /// Returns the configuration in use at the last applied entry. A snapshot of the state machine at that entry must
    /// include it.
    pub fn applied_configuration(&self) -> &Arc<Configuration> {
        self.configurations.at(self.last_applied())
    }

    /// Returns the configuration whose majorities decide: the one in use, unless a rule about it is left out.
    pub fn quorum_configuration(&self) -> Cow<'_, Configuration> {
        self.configuration().counted(&self.rules)
    }

    /// Returns whether this server may start an election: it must be a voter, and remember its promises.
    ///
    /// A server that is being removed is a voter until it knows that its removal is committed. Perhaps only this server
    /// has the entry that removes it. Then the others need its vote, but cannot get it because their logs are older
    /// (thesis 4.2.2).
    pub fn may_campaign(&self) -> bool {
        let mut configurations = self.configurations.since(self.commit_index);
        let is_voter = configurations.any(|configuration| configuration.is_voter(self.config.id));
        is_voter && self.forgets().is_none()
    }

    /// Returns the incarnation of this server, if it lost its disk and may neither vote nor count yet; see
    /// [`HardState::forgetful`](super::HardState::forgetful).
    pub fn forgets(&self) -> Option<Incarnation> {
        if self.rules.keeps(Rule::ForgetfulNotCounted) { self.hard_state.forgetful } else { None }
    }

    /// Returns all other members, by id.
    pub(crate) fn others(&self) -> Vec<NodeId> {
        let mut members = self.configuration().members();
        members.retain(|id| *id != self.config.id);
        members
    }

    /// Appends entries to the log. If one of them is a configuration, it is in use from now on.
    pub(crate) fn append_to_log(&mut self, entries: &Arc<[Entry]>, out: &mut Output) {
        let mut changed = false;
        for entry in entries.iter() {
            changed |= self.configurations.appended(entry);
            self.log.append(entry.clone());
        }
        if changed {
            self.configuration_changed(out);
        }
    }

    /// Truncates the log from `from` on. If that removes a configuration, the previous one is in use again.
    pub(crate) fn truncate_log(&mut self, from: Index, out: &mut Output) {
        self.log.truncate_from(from);
        let rolls_back = self.rules.keeps(Rule::ConfigurationRollsBack);
        if rolls_back && self.configurations.truncated(from) {
            self.configuration_changed(out);
        }
    }

    /// Handles a change of the configuration in use: a leader begins to send to new members, and stops sending to those
    /// that left.
    pub(crate) fn configuration_changed(&mut self, out: &mut Output) {
        let (index, configuration) = self.configurations.latest().clone();
        self.note(out, || Fact::ConfigurationInUse { index, configuration: configuration.clone() });
        let id = self.config.id;
        let now = self.now;
        let last = self.log.last().index;
        let Role::Leader(leader) = &mut self.role else { return };
        let members = configuration.members();
        leader.progress.retain(|follower, _| members.contains(follower));
        for follower in members.into_iter().filter(|member| *member != id) {
            if let btree_map::Entry::Vacant(progress) = leader.progress.entry(follower) {
                // The server may have been a member before. A new round tells its old replies from its new ones.
                let round = leader.reads.next_round(now);
                progress.insert(Progress::new(last, now, round));
            }
        }
    }

    /// Begins a requested change of the cluster's members, or refuses it.
    pub(crate) fn change_membership(
        &mut self,
        proposal: ProposalId,
        change: MembershipChange,
        out: &mut Output,
    ) {
        if let Err(refusal) = self.begin_change(proposal, &change, out) {
            self.note(out, || Fact::ChangeRefused { refusal });
            out.answers.push(Answer::ProposalRefused { proposal, refusal });
        }
    }

    /// Returns the configuration that the change leads to, or the reason why it cannot begin now.
    fn target_of_change(&self, change: &MembershipChange) -> Result<Configuration, Refusal> {
        let Role::Leader(leader) = &self.role else {
            return Err(Refusal::NotLeader { leader: self.leader() });
        };
        if let Some(transfer) = leader.transfer {
            return Err(Refusal::Transferring { to: transfer.to });
        }
        let too_early = self.commit_index < leader.first_of_term;
        let refused = (self.is_changing() && self.rules.keeps(Rule::OneChangeAtATime))
            || (too_early && self.rules.keeps(Rule::ChangeAfterOwnTermCommit));
        if refused {
            return Err(Refusal::ChangeUnderWay);
        }
        let configuration = self.configuration();
        let target = configuration.changed_by(change).ok_or(Refusal::BadChange)?;
        // The change needs a majority of the old voters and one of the new, so both must be within reach.
        for voters in [configuration, &target] {
            if let Majority::Lacks(missing) = self.majority_of(voters) {
                return Err(Refusal::MajorityMissing { missing });
            }
        }
        Ok(target)
    }

    /// Returns whether an earlier change of the configuration is not finished yet.
    fn is_changing(&self) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        leader.change.is_some() || self.configuration().is_joint() || !self.has_agreed_configuration()
    }

    /// Records the change as under way, and adds its new servers as learners. `advance_membership` does the rest.
    fn begin_change(
        &mut self,
        proposal: ProposalId,
        change: &MembershipChange,
        out: &mut Output,
    ) -> Result<(), Refusal> {
        let target = self.target_of_change(change)?;
        let first_configuration = self.first_configuration_towards(&target);
        let learners = self.configuration().learners();
        let promotes_learners = target.voters().iter().any(|voter| learners.contains(voter));
        let now = self.now;
        let time_limit = Micros(self.config.election_timeout_max.0.saturating_mul(CATCH_UP_TIMEOUTS));
        let give_up_at = now + time_limit;
        let goal = self.log.last().index;
        if let Some(leader) = self.leader_mut() {
            // Learners that become voters must reply once more, so that the leader notices a loss of their disks.
            let asked_in_round = if promotes_learners { leader.reads.next_round(now) } else { 0 };
            let target = Arc::new(target);
            leader.change =
                Some(ChangeUnderWay { proposal, target, give_up_at, asked_in_round, goal, goal_set_at: now });
        }
        if promotes_learners {
            self.send_round(out);
        }
        if let Some(configuration) = first_configuration {
            self.append_configuration(configuration, out);
        }
        Ok(())
    }

    /// Returns the configuration to append when a change begins, or `None` if all its voters get the log already.
    fn first_configuration_towards(&self, target: &Configuration) -> Option<Configuration> {
        let configuration = self.configuration();
        if self.is_changing() {
            // An earlier change is unfinished. This happens only without `Rule::OneChangeAtATime`.
            return Some(configuration.joint_with(target));
        }
        // thesis 4.2.1: a new server gets the log before its vote counts.
        let mut new_servers = target.voters().to_vec();
        new_servers.retain(|id| !configuration.is_voter(*id) && !configuration.learners().contains(id));
        if new_servers.is_empty() { None } else { Some(configuration.with_learners(new_servers)) }
    }

    /// Returns whether the configuration in use is committed, and no later one can be committed yet, so that a leader
    /// may change it.
    fn has_agreed_configuration(&self) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        if !self.rules.keeps(Rule::ChangeAfterOwnTermCommit) {
            return self.broken_has_agreed_configuration(leader.first_of_term);
        }
        // raft-dev 2015: a leader that has committed nothing in its term may not know of a committed configuration.
        self.configuration_index() <= self.commit_index && self.commit_index >= leader.first_of_term
    }

    /// Continues the change under way as far as possible, at the end of a step.
    ///
    /// Each configuration must be committed before the next one is appended. For example, to replace C with D:
    ///
    /// ```text
    /// voters A B C, learner D    until D has caught up
    /// voters A B C and A B D     joint: every decision needs both majorities
    /// voters A B D               once this is committed, the client gets its answer
    /// ```
    pub(crate) fn advance_membership(&mut self, out: &mut Output) {
        // A step can append only once. If a rule is left out, entries may commit at once, so that there is more to
        // append.
        if self.durability.appends_in_this_step() || !self.has_agreed_configuration() {
            return;
        }
        let caught_up = self.check_catch_up();
        let Role::Leader(leader) = &self.role else { return };
        // thesis 3.10: a further entry would make the successor's log too old to win the election.
        let may_append = leader.transfer.is_none();
        let configuration = self.configuration();
        if configuration.is_joint() {
            // §6: once the joint configuration is committed, no matter which leader began it, the new voters alone can
            // decide.
            if may_append {
                let target = configuration.left();
                self.append_configuration(target, out);
            }
            return;
        }
        if let Some(change) = &leader.change {
            if *change.target == *configuration {
                self.change_is_done(out);
            } else if self.now >= change.give_up_at {
                self.abort_change(Refusal::CatchUpTooSlow, out);
            } else if may_append && let Some(next) = self.admitting_newcomers_of(&change.target) {
                self.append_configuration(next, out);
            } else if may_append && caught_up {
                match self.majority_of(&change.target) {
                    Majority::Answers => self.enter_next_configuration(out),
                    Majority::MayAnswer => {}
                    Majority::Lacks(missing) => self.abort_change(Refusal::MajorityMissing { missing }, out),
                }
            }
        }
        self.leave_if_removed(out);
    }

    /// Appends the next configuration, after all new voters have caught up. If the voters change, this is a joint
    /// configuration, in which old and new voters decide together (§6).
    fn enter_next_configuration(&mut self, out: &mut Output) {
        let Role::Leader(leader) = &self.role else { return };
        let Some(change) = &leader.change else { return };
        let configuration = self.configuration();
        // Servers that lost their disks may have been admitted since the change began. The target must keep that.
        let target = change.target.with_admitted(configuration.admitted().iter().copied());
        let same_voters = target.voters() == configuration.voters();
        let servers: Vec<NodeId> = self.newcomers_of(&target).map(|(id, _)| id).collect();
        if !servers.is_empty() {
            self.note(out, || Fact::CaughtUp { servers, up_to: change.goal });
        }
        let next = if same_voters { target.clone() } else { configuration.joint_with(&target) };
        if let Some(change) = self.leader_mut().and_then(|leader| leader.change.as_mut()) {
            change.target = Arc::new(target);
        }
        self.append_configuration(next, out);
    }

    /// Refuses the change under way. The voters stay the same.
    fn abort_change(&mut self, refusal: Refusal, out: &mut Output) {
        if let Some(change) = self.leader_mut().and_then(|leader| leader.change.take()) {
            self.note(out, || Fact::ChangeRefused { refusal });
            out.answers.push(Answer::ProposalRefused { proposal: change.proposal, refusal });
        }
    }

    /// Returns when the leader gives up the change under way; `None` while a configuration in the log is joint or not
    /// committed yet.
    pub(crate) fn change_deadline(&self) -> Option<Micros> {
        let Role::Leader(leader) = &self.role else { return None };
        let change = leader.change.as_ref()?;
        if self.configuration_index() > self.commit_index || self.configuration().is_joint() {
            return None;
        }
        Some(change.give_up_at)
    }

    /// Returns whether all new voters have caught up, so that the cluster will not wait long for them (thesis 4.2.1).
    ///
    /// While clients write, a new voter never has the whole log. So it only has to reach the end that the log had at
    /// some moment, within an election timeout from that moment. If this takes longer, it has to reach the present end
    /// of the log next.
    fn check_catch_up(&mut self) -> bool {
        let now = self.now;
        let last = self.log.last().index;
        let Role::Leader(leader) = &self.role else { return false };
        let Some(change) = &leader.change else { return false };
        if !self.newcomers_have_reached(change, change.goal) {
            return false;
        }
        let in_time = now < change.goal_set_at + self.config.election_timeout_min;
        if in_time || self.newcomers_have_reached(change, last) {
            return true;
        }
        if let Some(change) = self.leader_mut().and_then(|leader| leader.change.as_mut()) {
            change.goal = last;
            change.goal_set_at = now;
        }
        false
    }

    /// Returns whether all new voters have the log up to `index`.
    fn newcomers_have_reached(&self, change: &ChangeUnderWay, index: Index) -> bool {
        // Only replies since the change began count. Before, the server may have lost its disk without the leader
        // noticing.
        self.newcomers_of(&change.target).all(|(_, progress)| {
            progress.match_index >= index
                && progress.round_answered >= change.asked_in_round
                && progress.forgetful.is_none()
        })
    }

    /// Returns the servers that are voters in `target` but not in the configuration in use, with their progress.
    fn newcomers_of(&self, target: &Configuration) -> impl Iterator<Item = (NodeId, &Progress)> {
        let newcomers = target.voters().iter().filter(|voter| !self.configuration().is_voter(**voter));
        newcomers.filter_map(|voter| Some((*voter, self.progress_of(*voter)?)))
    }

    /// Returns the configuration in use, with the present incarnations of all new voters that lost their disks. Returns
    /// `None` if there are none, or if it admits them already.
    ///
    /// The leader admits these servers while they are still learners. Otherwise, a majority of the next configuration
    /// might need the vote of a server that may not vote.
    fn admitting_newcomers_of(&self, target: &Configuration) -> Option<Configuration> {
        let forgetful =
            self.newcomers_of(target).filter_map(|(id, progress)| Some((id, progress.forgetful?)));
        let next = self.configuration().with_admitted(forgetful);
        (next != *self.configuration()).then_some(next)
    }

    fn change_is_done(&mut self, out: &mut Output) {
        let entry = EntryId {
            index: self.configuration_index(),
            term: self.log.term_at(self.configuration_index()).unwrap_or(self.hard_state.current_term),
        };
        if let Some(change) = self.leader_mut().and_then(|leader| leader.change.take()) {
            out.answers.push(Answer::Applied { proposal: change.proposal, entry });
        }
    }

    /// thesis 4.2.2: a leader that is not in the committed configuration steps down.
    fn leave_if_removed(&mut self, out: &mut Output) {
        let committed = self.configuration_index() <= self.commit_index;
        if committed && matches!(self.role, Role::Leader(_)) && !self.configuration().is_voter(self.config.id)
        {
            // First, the others learn of the commit, so that they do not wait for it, and all committed proposals are
            // answered.
            self.send_round(out);
            self.apply_committed(out);
            let index = self.configuration_index();
            self.become_follower(self.hard_state.current_term, None, RoleReason::Removed { index }, out);
        }
    }

    fn append_configuration(&mut self, configuration: Configuration, out: &mut Output) {
        let entry = Entry {
            term: self.hard_state.current_term,
            index: self.log.last().index.next(),
            payload: Payload::Configuration(Arc::new(configuration)),
        };
        self.append_own(Arc::from([entry]), out);
        self.replicate_to_all(out);
        self.advance_commit(out);
    }

    /// Lets this server vote and count again after a loss of its disk, if a committed configuration admits its present
    /// incarnation. This must be checked whenever a follower's commit index rises.
    ///
    /// The entry names the incarnation, so it was created after the loss. Because it is committed, it follows all
    /// entries that were committed with the lost disk's help, and this server has them again. Every later leader has the
    /// entry too, so a campaign from before the loss cannot win with the lost disk's vote.
    ///
    /// But a candidate that has lost its own disk can campaign in the same term again, with a newer log. The driver must
    /// keep the former vote from reaching it: see [`Config::lost_disk`](crate::Config::lost_disk).
    ///
    /// An uncommitted entry proves none of this. It may come from a deposed leader, whose log lacks entries that the
    /// lost disk acknowledged to a later one.
    pub(crate) fn check_admission(&mut self, out: &mut Output) {
        let Some(incarnation) = self.hard_state.forgetful else { return };
        if let Some(index) = self.configurations.admission_of(self.config.id, incarnation)
            && index <= self.commit_index
        {
            self.hard_state.forgetful = None;
            self.durability.stage_hard_state();
            self.note(out, || Fact::AdmittedAnew { index, incarnation });
        }
    }
}
