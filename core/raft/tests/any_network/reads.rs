//! The evidence for reads: which requests each server has answered. It does not trust the rounds in the messages.

use std::collections::{BTreeMap, BTreeSet};

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Body, Message, Node, NodeId, Paper, ReadId, Term};

use crate::history::is_majority;

/// How far any clock may deviate from true time.
pub(crate) const DRIFT_PERCENT: u64 = 10;

/// A point in a run. Many steps can have the same time.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment {
    pub(crate) step: u64,
    pub(crate) time: Micros,
}

/// A message, and what only the test knows about it.
#[derive(Clone)]
pub(crate) struct Envelope {
    pub(crate) message: Message,
    sent: Moment,
    /// For a reply from a disk with a vote: when the newest request was sent that the server had received in this term.
    confirms: Option<Moment>,
}

#[derive(Default)]
pub(crate) struct ReadEvidence {
    /// When each read began, by the server that named it.
    began: BTreeMap<(NodeId, ReadId), Moment>,
    /// When the leader of a term sent the newest request that a server has received.
    received: BTreeMap<(Term, NodeId), Moment>,
    /// The same, as far as replies have told that leader.
    confirmed: BTreeMap<(Term, NodeId), Moment>,
    /// The terms whose leaders have told another server to take over.
    transferred: BTreeSet<Term>,
}

impl ReadEvidence {
    pub(crate) fn record_read(&mut self, id: NodeId, read: ReadId, now: Moment) {
        self.began.insert((id, read), now);
    }

    pub(crate) fn record_sending(&mut self, message: Message, has_vote: bool, now: Moment) -> Envelope {
        let mut confirms = None;
        match &message.body {
            Body::AppendEntriesReply(_) | Body::InstallSnapshotReply(_) if has_vote => {
                confirms = self.received.get(&(message.term, message.from)).copied();
            }
            Body::ReadIndex(request) => self.record_read(message.from, request.read, now),
            Body::TimeoutNow => {
                self.transferred.insert(message.term);
            }
            _ => {}
        }
        Envelope { message, sent: now, confirms }
    }

    pub(crate) fn record_arrival(&mut self, Envelope { message, sent, confirms }: &Envelope) {
        if matches!(message.body, Body::AppendEntries(_) | Body::InstallSnapshot(_)) {
            let newest = self.received.entry((message.term, message.to)).or_default();
            *newest = (*newest).max(*sent);
        }
        if let Some(confirms) = confirms {
            let newest = self.confirmed.entry((message.term, message.from)).or_default();
            *newest = (*newest).max(*confirms);
        }
    }

    /// Checks a read of `reader` that the leader releases now. Returns the name of the situation.
    pub(crate) fn check(
        &self,
        leader: &Node<Paper>,
        reader: NodeId,
        read: ReadId,
        now: Moment,
    ) -> &'static str {
        let began = self.began[&(reader, read)];
        if self.majority_answered(leader, |sent| sent >= began) {
            return "a read by a majority";
        }
        let config = leader.config();
        let may_use_lease =
            config.lease_reads.is_some() && !self.transferred.contains(&leader.current_term());
        let shortest_promise = Micros(config.election_timeout_min.0 * 100 / (100 + DRIFT_PERCENT));
        let is_promised = self.majority_answered(leader, |sent| now.time <= sent.time + shortest_promise);
        assert!(may_use_lease && is_promised, "a read has neither a majority nor a lease");
        "a read by a lease"
    }

    fn majority_answered(&self, leader: &Node<Paper>, is_recent: impl Fn(Moment) -> bool) -> bool {
        is_majority(leader.configuration(), |id| {
            let newest = self.confirmed.get(&(leader.current_term(), id));
            id == leader.id() || newest.is_some_and(|sent| is_recent(*sent))
        })
    }
}
