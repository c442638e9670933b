//! Leadership transfer (thesis 3.10): the target's log is brought up to date, then it is told to start an election.

use super::fact::{Fact, TransferFailure};
use super::ids::NodeId;
use super::io::{Answer, Output};
use super::message::Body;
use super::node::Node;
use super::role::{Role, Transfer};
use super::rules::Rules;

impl<R: Rules> Node<R> {
    /// Begins to hand leadership over to `to`. This leader appends nothing until `to` leads, or until an election
    /// timeout has passed: it refuses proposals and changes of the members, and a change under way waits.
    pub(crate) fn transfer_leadership(&mut self, to: NodeId, out: &mut Output) {
        let forgets = self.progress_of(to).is_some_and(|progress| progress.forgetful.is_some());
        let may_lead = self.configuration().voters().contains(&to) && !forgets;
        let give_up_at = self.now + self.config.election_timeout_max;
        let id = self.config.id;
        let Some(leader) = self.leader_mut() else {
            self.abort_transfer(to, TransferFailure::NotLeader, out);
            return;
        };
        if to == id || !may_lead {
            self.abort_transfer(to, TransferFailure::BadTarget, out);
            return;
        }
        let before = leader.transfer.replace(Transfer { to, give_up_at, timeout_now_sent_at: None });
        if let Some(before) = before {
            self.abort_transfer(before.to, TransferFailure::Superseded, out);
        }
        self.note(out, || Fact::TransferStarted { to });
        self.check_transfer(out);
    }

    /// Sends TimeoutNow once the target has the whole log, and repeats it because it may be lost. Gives up when the
    /// transfer takes too long.
    pub(crate) fn check_transfer(&mut self, out: &mut Output) {
        let now = self.now;
        let last = self.log.last().index;
        let heartbeat_interval = self.config.heartbeat_interval;
        let Some(leader) = self.leader_mut() else { return };
        let Some(Transfer { to, give_up_at, timeout_now_sent_at }) = leader.transfer else {
            return;
        };
        if give_up_at <= now {
            leader.transfer = None;
            self.abort_transfer(to, TransferFailure::TookTooLong, out);
            return;
        }
        let up_to_date = leader.progress.get(&to).is_some_and(|progress| progress.match_index == last);
        if up_to_date && timeout_now_sent_at.is_none_or(|at| at + heartbeat_interval <= now) {
            leader.transfer = Some(Transfer { to, give_up_at, timeout_now_sent_at: Some(now) });
            leader.timeout_now_sent = true;
            self.note(out, || Fact::TimeoutNowSent { to });
            self.send(to, Body::TimeoutNow, out);
        }
    }

    /// Tells the driver why a transfer has failed, or could not begin.
    fn abort_transfer(&self, to: NodeId, why: TransferFailure, out: &mut Output) {
        self.note(out, || Fact::TransferAborted { to, why });
        out.answers.push(Answer::TransferEnded { to, failure: Some(why) });
    }

    /// Starts an election because the leader asked for it. A candidate has already started one.
    pub(crate) fn timeout_now(&mut self, from: NodeId, out: &mut Output) {
        if !self.may_campaign() {
            self.note_abstention(out);
        } else if matches!(self.role, Role::Follower(_) | Role::PreCandidate(_)) {
            self.campaign_on_transfer(from, out);
        }
    }
}
