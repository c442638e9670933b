//! Tells from the events alone which read a leader counts answers for, and who has answered since that read arrived.

use std::collections::{BTreeMap, VecDeque};

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Fact, NodeId, Term};
use mini_raft_sim::cluster::{EventKind, NetworkPayload};
use mini_raft_sim::kv::Op;

use super::witness::Witness;

/// The reads of a leader in its term. A read is known by the last round that was sent before it arrived.
#[derive(Default)]
pub(crate) struct Reads {
    last_round: u64,
    /// The oldest is first.
    pub(crate) waiting: VecDeque<u64>,
    /// The last read that a majority has confirmed, and when.
    pub(crate) served: Option<(u64, Micros)>,
    answered: BTreeMap<NodeId, u64>,
}

impl Reads {
    pub(crate) fn of(witness: &Witness, leader: NodeId) -> Reads {
        let server = witness.server(leader);
        let as_leader = &witness.events[server.role_since.unwrap_or(0) as usize..];
        let mut reads = Reads::default();
        for event in as_leader.iter().filter(|event| event.node == Some(leader)) {
            match &event.kind {
                EventKind::Send { payload, .. } => reads.see_sent(payload),
                EventKind::Deliver { payload, .. } => reads.see_delivered(payload, server.term),
                EventKind::Fact(Fact::ReadByLease { .. }) => _ = reads.waiting.pop_back(),
                EventKind::Fact(Fact::ReadConfirmed { .. }) => {
                    reads.served = reads.waiting.pop_front().map(|read| (read, event.at));
                }
                _ => {}
            }
        }
        reads
    }

    /// Whether a follower has answered a round that began after this read arrived.
    pub(crate) fn is_confirmed_by(&self, read: u64, follower: NodeId) -> bool {
        self.answered.get(&follower).is_some_and(|round| *round > read)
    }

    fn see_sent(&mut self, payload: &NetworkPayload) {
        let NetworkPayload::Peer(message) = payload else { return };
        match &message.body {
            Body::AppendEntries(request) => self.last_round = request.round,
            Body::InstallSnapshot(request) => self.last_round = request.round,
            _ => {}
        }
    }

    fn see_delivered(&mut self, payload: &NetworkPayload, term: Term) {
        match payload {
            NetworkPayload::Request { op: Op::Get { .. }, .. } => self.waiting.push_back(self.last_round),
            NetworkPayload::Peer(message) if message.term == term => match &message.body {
                Body::ReadIndex(_) => self.waiting.push_back(self.last_round),
                Body::AppendEntriesReply(reply) => self.see_answer(message.from, reply.round),
                Body::InstallSnapshotReply(reply) => self.see_answer(message.from, reply.round),
                _ => {}
            },
            _ => {}
        }
    }

    fn see_answer(&mut self, follower: NodeId, round: u64) {
        let latest = self.answered.entry(follower).or_default();
        *latest = round.max(*latest);
    }
}
