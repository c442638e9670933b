//! Reads on a follower (thesis 6.4): it asks its leader for an index, and answers when it has applied that far.

use super::fact::Fact;
use super::ids::{Index, NodeId};
use super::io::{Answer, Output, ReadId, Refusal};
use super::message::{Body, ReadIndex, ReadIndexReply};
use super::node::Node;
use super::read::Requester;
use super::role::{Follower, Role};
use super::rules::Rules;
use crate::time::Micros;

/// The reads of a follower's own clients, the oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct FollowerReads(Vec<ReadHere>);

#[derive(Clone, Copy, Debug)]
struct ReadHere {
    read: ReadId,
    /// The id of the read in the request to the leader.
    asked: ReadId,
    /// The index to read at, once the leader has sent it.
    read_index: Option<Index>,
    give_up_at: Micros,
}

impl FollowerReads {
    /// Returns when the oldest read is given up.
    pub(crate) fn give_up_at(&self) -> Option<Micros> {
        self.0.first().map(|read| read.give_up_at)
    }
}

impl<R: Rules> Node<R> {
    /// Handles a read that this server answers itself, even if it is a follower.
    pub(crate) fn follower_read(&mut self, read: ReadId, out: &mut Output) {
        let give_up_at = self.now + self.config.election_timeout_max;
        match &mut self.role {
            Role::Follower(Follower { leader: Some(leader), reads, .. }) => {
                let leader = *leader;
                let asked = ReadId(self.last_asked.0.wrapping_add(1));
                self.last_asked = asked;
                reads.0.push(ReadHere { read, asked, read_index: None, give_up_at });
                self.note(out, || Fact::ReadIndexAsked { leader });
                self.send(leader, Body::ReadIndex(ReadIndex { read: asked }), out);
            }
            _ => self.read(Requester::Here(read), out),
        }
    }

    /// Handles a follower's request for an index to read at.
    pub(crate) fn handle_read_index(&mut self, from: NodeId, request: ReadIndex, out: &mut Output) {
        self.read(Requester::There(from, request.read), out);
    }

    /// Handles the leader's reply, which has no index if that server does not lead.
    pub(crate) fn handle_read_index_reply(&mut self, reply: ReadIndexReply, out: &mut Output) {
        let last_applied = self.last_applied;
        let Role::Follower(follower) = &mut self.role else { return };
        let Some(position) = follower.reads.0.iter().position(|read| read.asked == reply.read) else {
            return;
        };
        match reply.read_index {
            Some(read_index) => {
                follower.reads.0[position].read_index = Some(read_index);
                if read_index > last_applied {
                    self.note(out, || Fact::ReadWaitsForApply { read_index, last_applied });
                }
            }
            None => {
                let refused = follower.reads.0.remove(position).read;
                self.expire_read(refused, None, out);
            }
        }
    }

    /// Answers the reads whose index this server has applied, at the end of a step.
    pub(crate) fn serve_follower_reads(&mut self, out: &mut Output) {
        let last_applied = self.last_applied;
        let Role::Follower(follower) = &mut self.role else { return };
        follower.reads.0.retain(|asked| match asked.read_index {
            Some(read_index) if read_index <= last_applied => {
                out.answers.push(Answer::ReadReady { read: asked.read, read_index });
                false
            }
            _ => true,
        });
    }

    /// Refuses reads that have waited too long: the request to the leader or the reply may be lost. The client has to
    /// ask again.
    pub(crate) fn expire_follower_reads(&mut self, out: &mut Output) {
        let now = self.now;
        let leader = self.leader();
        while let Role::Follower(follower) = &mut self.role
            && follower.reads.give_up_at().is_some_and(|at| at <= now)
        {
            let given_up = follower.reads.0.remove(0).read;
            self.expire_read(given_up, leader, out);
        }
    }

    /// Refuses all reads, because this server follows another leader or none, and the earlier leader may never reply.
    pub(crate) fn refuse_follower_reads(&mut self, leader: Option<NodeId>, out: &mut Output) {
        let Role::Follower(follower) = &mut self.role else { return };
        for refused in std::mem::take(&mut follower.reads.0) {
            self.expire_read(refused.read, leader, out);
        }
    }

    fn expire_read(&self, read: ReadId, leader: Option<NodeId>, out: &mut Output) {
        self.note(out, || Fact::ReadGivenUp { leader });
        out.answers.push(Answer::ReadRefused { read, refusal: Refusal::NotLeader { leader } });
    }
}
