//! What a receiver checks of the messages that serve clients (§8). Figure 2 does not have them.

use mini_raft_protocol::{Body, Fact, Index, Node, NodeId, RoleName, Rule, Rules, Switchable, Term};
use mini_raft_sim::cluster::event::ClientAnswer;
use mini_raft_sim::cluster::{Endpoint, Event, EventKind, NetworkPayload, World};
use mini_raft_sim::kv::{ClientId, Op};

use super::{Check, ReceiverChecks, Sign};
use crate::analysis::tally::{Count, counts_of};

#[derive(Clone, Debug)]
pub enum RequestCheck {
    /// `entry` is where a leader has appended the write.
    LeadsForWrite {
        role: RoleName,
        term: Term,
        entry: Option<Index>,
    },
    /// `asked` is the leader to which a follower has turned with a read.
    KnowsLeader {
        role: RoleName,
        term: Term,
        asked: Option<NodeId>,
    },
    LeadsForFollower {
        role: RoleName,
        term: Term,
    },
    TermOfQuestion {
        theirs: Term,
        ours: Term,
    },
    CommittedInOwnTerm(Index),
    Confirmed(Vec<Count>),
    IsReadOpen,
    GetsIndex(Option<Index>),
    HasApplied {
        index: Index,
        applied: Index,
    },
    /// Whether the client waits for the request with this number.
    IsOpen(u64),
    /// `end` is the event with which the request has ended, and `next` the server that the client asks now.
    IsDone {
        answer: ClientAnswer,
        end: Option<Box<Event>>,
        next: Option<Endpoint>,
    },
}

type Lines = Vec<(RequestCheck, Sign)>;

/// The delivery of one message.
pub(super) struct Arrival<'a> {
    pub(super) before: &'a World,
    pub(super) after: &'a World,
    pub(super) events: &'a [Event],
}

impl Arrival<'_> {
    /// Returns the checks for a client's request, for its answer, or for a ReadIndex and its reply. `None` for any
    /// other message.
    pub(super) fn request_checks(
        &self,
        from: &Endpoint,
        to: &Endpoint,
        payload: &NetworkPayload,
    ) -> Option<ReceiverChecks> {
        let node = if let Endpoint::Node(id) = to { self.after.machine(*id)?.node() } else { None };
        let lines = match payload {
            NetworkPayload::Request { op: Op::Get { .. }, .. } => self.read(node?),
            NetworkPayload::Request { .. } => self.write(node?)?,
            NetworkPayload::Reply { client, request, answer } => self.answer(client, *request, answer),
            NetworkPayload::Peer(message) => match message.body {
                Body::ReadIndex(_) => self.read_index(node?, message.term),
                Body::ReadIndexReply(reply) => self.read_index_reply(node?, reply.read_index),
                _ => return None,
            },
        };
        let mut checks = ReceiverChecks::new(from.clone(), to.clone(), self.after.machines().len());
        for (check, sign) in lines {
            checks.add(Check::Request(check), sign);
        }
        Some(checks)
    }

    /// Returns the one check of a write: whether the server leads. `None` if a leader refuses, as it does while it
    /// hands over.
    fn write(&self, node: &Node<Switchable>) -> Option<Lines> {
        let role = node.role();
        let term = node.current_term();
        let entry = self.facts().find_map(|fact| match fact {
            Fact::Proposed { first, .. } => Some(*first),
            _ => None,
        });
        if entry.is_none() && role == RoleName::Leader {
            return None;
        }
        Some(vec![(RequestCheck::LeadsForWrite { role, term, entry }, Sign::of(entry.is_some()))])
    }

    /// Returns the checks of a client's read. They end after the first if a follower passes the read on to its leader.
    fn read(&self, node: &Node<Switchable>) -> Lines {
        let role = node.role();
        let term = node.current_term();
        let asked = self.facts().find_map(|fact| match fact {
            Fact::ReadIndexAsked { leader } => Some(*leader),
            _ => None,
        });
        let is_refused = self.facts().any(|fact| matches!(fact, Fact::ReadRefused { .. }));
        let mut lines = vec![(RequestCheck::KnowsLeader { role, term, asked }, Sign::of(!is_refused))];
        if asked.is_none() {
            lines.extend(self.as_leader(node));
        }
        lines
    }

    /// Returns what a server checks when a follower of the term `theirs` asks it for an index to read at.
    fn read_index(&self, node: &Node<Switchable>, theirs: Term) -> Lines {
        let role = node.role();
        let ours = node.current_term();
        let is_ignored = self.facts().any(|fact| matches!(fact, Fact::StaleTermIgnored { .. }))
            && node.rules().keeps(Rule::StaleTermRejected);
        let first = [
            (RequestCheck::LeadsForFollower { role, term: ours }, Sign::of(role == RoleName::Leader)),
            (RequestCheck::TermOfQuestion { theirs, ours }, Sign::of(!is_ignored).by_rule(theirs >= ours)),
        ];
        first.into_iter().chain(self.as_leader(node)).collect()
    }

    /// Returns what a leader checks before it answers a read.
    fn as_leader(&self, node: &Node<Switchable>) -> Lines {
        let is_own = node.log().term_at(node.commit_index()) == Some(node.current_term());
        let waits = self.facts().any(|fact| matches!(fact, Fact::ReadWaitsForCommit { .. }));
        // The answer goes to a follower as a ReadIndexReply, or directly to a client.
        let answers = self.sent().any(|(_, payload)| match payload {
            NetworkPayload::Peer(message) => matches!(message.body, Body::ReadIndexReply(_)),
            _ => true,
        });
        let counts = counts_of(node, None, &|voter| voter == node.id());
        let sign = Sign::of(answers).by_rule(counts.iter().all(Count::is_majority));
        vec![
            (RequestCheck::CommittedInOwnTerm(node.commit_index()), Sign::of(!waits).by_rule(is_own)),
            (RequestCheck::Confirmed(counts), sign),
        ]
    }

    /// Returns what a follower checks when it gets the index to read at. `index` is `None` if the leader has refused.
    fn read_index_reply(&self, node: &Node<Switchable>, index: Option<Index>) -> Lines {
        let waits = self.facts().any(|fact| matches!(fact, Fact::ReadWaitsForApply { .. }));
        let answers = self.sent().any(|(_, payload)| match payload {
            NetworkPayload::Reply { answer, .. } => {
                index.is_none() || matches!(answer, ClientAnswer::Done { .. })
            }
            _ => false,
        });
        let applied = node.last_applied();
        vec![
            (RequestCheck::IsReadOpen, Sign::of(waits || answers)),
            (RequestCheck::GetsIndex(index), Sign::of(index.is_some())),
            (RequestCheck::HasApplied { index: index.unwrap_or_default(), applied }, Sign::of(!waits)),
        ]
    }

    /// Returns what a client checks when an answer arrives.
    fn answer(&self, id: &ClientId, request: u64, answer: &ClientAnswer) -> Lines {
        let client = self.before.clients().find(|client| client.id() == id);
        let is_open =
            client.and_then(|client| client.operation()).is_some_and(|open| open.request == request);
        let end = self.events.iter().find(|event| matches!(event.kind, EventKind::Return { .. }));
        let end = end.cloned().map(Box::new);
        let next = self.sent().next().map(|(to, _)| to.clone());
        let is_done = matches!(answer, ClientAnswer::Done { .. });
        vec![
            (RequestCheck::IsOpen(request), Sign::of(is_open)),
            (RequestCheck::IsDone { answer: answer.clone(), end, next }, Sign::of(is_done)),
        ]
    }

    fn facts(&self) -> impl Iterator<Item = &Fact> {
        self.events.iter().filter_map(|event| match &event.kind {
            EventKind::Fact(fact) => Some(fact),
            _ => None,
        })
    }

    fn sent(&self) -> impl Iterator<Item = (&Endpoint, &NetworkPayload)> {
        self.events.iter().filter_map(|event| match &event.kind {
            EventKind::Send { to, payload, .. } => Some((to, &**payload)),
            _ => None,
        })
    }
}
