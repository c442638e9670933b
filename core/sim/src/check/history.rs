//! Histories that tests write by hand, event by event.

use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{
    AppendEntriesReply, AppendOutcome, Body, Configuration, Entry, EntryId, Fact, HardState, Incarnation,
    Index, InstallSnapshot, InstallSnapshotReply, Message, NodeId, Payload, RoleName, RoleReason, Term,
    VoteReply,
};

use super::Checks;
use crate::cluster::event::{
    ClientAnswer, ClientError, Endpoint, Event, EventKind, NetworkPayload, SnapshotOrigin,
};
use crate::cluster::{Initial, Setup};
use crate::kv::{ClientId, KvCommand, KvMachine, Op, Outcome};

/// A run of three servers. Each method passes one event to the checks.
///
/// Nodes are given by number, and entries as `(term, index)`. `node_terms` has the term that each server's events
/// carry; [`leads`](History::leads) and [`in_term`](History::in_term) raise it.
pub(super) struct History {
    checks: Checks,
    next_seq: u64,
    node_terms: [u64; 3],
    /// The state machine of each server, which [`applies`](History::applies) runs.
    pub(super) machines: [KvMachine; 3],
}

/// An entry by term and index.
pub(super) type Id = (u64, u64);

impl History {
    pub(super) fn new() -> History {
        History::starting_with(Initial::default())
    }

    pub(super) fn starting_with(initial: Initial) -> History {
        History {
            checks: Checks::new(&Setup { nodes: 3, initial, ..Setup::default() }),
            next_seq: 0,
            node_terms: [0; 3],
            machines: Default::default(),
        }
    }

    /// Returns the names of the properties violated so far, each once, in order.
    pub(super) fn broken(&self) -> Vec<&'static str> {
        let mut names: Vec<&'static str> = Vec::new();
        for (_, violation) in self.checks.violations() {
            if !names.contains(&violation.property) {
                names.push(violation.property);
            }
        }
        names
    }

    /// Returns the sentences with the evidence so far.
    pub(super) fn details(&self) -> Vec<&str> {
        self.checks.violations().iter().map(|(_, violation)| violation.detail.as_str()).collect()
    }

    pub(super) fn checks(&self) -> &Checks {
        &self.checks
    }

    /// Passes an event on a server to the checks.
    pub(super) fn on(&mut self, node: u32, kind: EventKind) -> &mut History {
        let event = Event {
            seq: self.next_seq,
            at: Micros::from_millis(self.next_seq),
            cause: None,
            node: Some(NodeId(node)),
            term: Term(self.node_terms[node as usize]),
            kind,
        };
        self.next_seq += 1;
        self.checks.observe(&event);
        self
    }

    /// Sets the term that the server's events carry from now on.
    pub(super) fn in_term(&mut self, node: u32, term: u64) -> &mut History {
        self.node_terms[node as usize] = term;
        self
    }

    /// The server becomes leader of this term.
    pub(super) fn leads(&mut self, node: u32, term: u64) -> &mut History {
        let why = RoleReason::ElectionWon { votes: 2, needed: 2 };
        self.role(node, RoleName::Leader, term, why)
    }

    /// The server becomes a follower in this term.
    pub(super) fn follows(&mut self, node: u32, term: u64) -> &mut History {
        let why = RoleReason::HigherTerm { from: NodeId(0), term: Term(term), handed_to: None };
        self.role(node, RoleName::Follower, term, why)
    }

    fn role(&mut self, node: u32, to: RoleName, term: u64, why: RoleReason) -> &mut History {
        let fact = Fact::RoleChanged { from: RoleName::Follower, to, term: Term(term), why };
        self.in_term(node, term).on(node, EventKind::Fact(fact))
    }

    /// The server appends empty entries to its log.
    pub(super) fn appends(&mut self, node: u32, ids: &[Id]) -> &mut History {
        let entries = ids.iter().map(|id| noop(*id)).collect();
        self.on(node, EventKind::Append { entries })
    }

    /// The server appends an entry with a command to its log.
    pub(super) fn appends_command(&mut self, node: u32, id: Id, command: &KvCommand) -> &mut History {
        self.on(node, EventKind::Append { entries: Arc::from([entry(id, command)]) })
    }

    pub(super) fn truncates(&mut self, node: u32, from: u64) -> &mut History {
        self.on(node, EventKind::Truncate { from: Index(from) })
    }

    /// The server's disk now has the log up to this entry.
    pub(super) fn syncs(&mut self, node: u32, last: Id) -> &mut History {
        self.on(node, EventKind::Sync { last: id(last) })
    }

    /// The server appends empty entries to its log and syncs them.
    pub(super) fn stores(&mut self, node: u32, ids: &[Id]) -> &mut History {
        self.appends(node, ids).syncs(node, *ids.last().expect("an entry"))
    }

    pub(super) fn commits(&mut self, node: u32, index: u64) -> &mut History {
        self.on(node, EventKind::Commit { index: Index(index) })
    }

    /// The server applies an empty entry.
    pub(super) fn applies_noop(&mut self, node: u32, id: Id) -> &mut History {
        let digest = self.machines[node as usize].digest();
        self.on(node, EventKind::Apply { entry: noop(id), outcome: None, digest })
    }

    /// The server applies a command to its state machine.
    pub(super) fn applies(&mut self, node: u32, id: Id, command: &KvCommand) -> &mut History {
        let machine = &mut self.machines[node as usize];
        let outcome = Some(machine.apply(&command.encode()));
        let digest = machine.digest();
        self.on(node, EventKind::Apply { entry: entry(id, command), outcome, digest })
    }

    /// The server applies a command to its state machine without regard to sessions.
    pub(super) fn applies_without_session(&mut self, node: u32, id: Id, command: &KvCommand) -> &mut History {
        let machine = &mut self.machines[node as usize];
        let outcome = Some(machine.apply_with(&command.encode(), false));
        let digest = machine.digest();
        self.on(node, EventKind::Apply { entry: entry(id, command), outcome, digest })
    }

    /// The server applies a command with this outcome, and its data stay the same.
    pub(super) fn reports(
        &mut self,
        node: u32,
        id: Id,
        command: &KvCommand,
        outcome: Outcome,
    ) -> &mut History {
        let digest = self.machines[node as usize].digest();
        self.on(node, EventKind::Apply { entry: entry(id, command), outcome: Some(outcome), digest })
    }

    /// The server gets the state of `leader` as a snapshot, and installs it.
    pub(super) fn gets_snapshot(&mut self, node: u32, leader: u32, last_included: Id) -> &mut History {
        let machine = self.machines[leader as usize].clone();
        let body = Body::InstallSnapshot(InstallSnapshot {
            round: 1,
            last_included: id(last_included),
            configuration: Configuration::of_size(3).into(),
            offset: 0,
            data: machine.snapshot(),
            done: true,
        });
        self.machines[node as usize] = machine;
        let (from, to) = (NodeId(leader), NodeId(node));
        let payload = Arc::new(NetworkPayload::Peer(Message { from, to, term: Term(1), body }));
        self.on(node, EventKind::Deliver { message: 0, from: from.into(), to: to.into(), payload });
        self.installs(node, last_included)
    }

    pub(super) fn installs(&mut self, node: u32, last_included: Id) -> &mut History {
        let origin = SnapshotOrigin::Installed;
        self.on(node, EventKind::Snapshot { last_included: id(last_included), origin })
    }

    pub(super) fn compacts(&mut self, node: u32, last_included: Id) -> &mut History {
        let origin = SnapshotOrigin::Taken;
        self.on(node, EventKind::Snapshot { last_included: id(last_included), origin })
    }

    /// The server's vote in this term is on its disk.
    pub(super) fn votes(&mut self, node: u32, term: u64, candidate: u32) -> &mut History {
        self.on(node, EventKind::Vote { candidate: NodeId(candidate), term: Term(term) })
    }

    /// The server tells a candidate that it votes for it.
    pub(super) fn grants(&mut self, node: u32, term: u64, candidate: u32) -> &mut History {
        let reply = VoteReply { campaign_term: Term(term), vote_granted: true, last_log: None };
        self.says(node, candidate, Body::RequestVoteReply(reply))
    }

    /// The server acknowledges entries up to this index.
    pub(super) fn acknowledges(&mut self, node: u32, leader: u32, index: u64) -> &mut History {
        let outcome = AppendOutcome::Success { match_index: Index(index) };
        self.says(
            node,
            leader,
            Body::AppendEntriesReply(AppendEntriesReply { round: 1, forgetful: None, outcome }),
        )
    }

    /// The server acknowledges a snapshot up to this index.
    pub(super) fn acknowledges_snapshot(&mut self, node: u32, leader: u32, index: u64) -> &mut History {
        let reply =
            InstallSnapshotReply { round: 1, forgetful: None, match_index: Index(index), next_offset: 0 };
        self.says(node, leader, Body::InstallSnapshotReply(reply))
    }

    pub(super) fn says(&mut self, from: u32, to: u32, body: Body) -> &mut History {
        let term = Term(self.node_terms[from as usize]);
        let message = Message { from: NodeId(from), to: NodeId(to), term, body };
        self.sends(from, Endpoint::Node(NodeId(to)), NetworkPayload::Peer(message))
    }

    /// The server tells a client the outcome of its request.
    pub(super) fn answers(
        &mut self,
        node: u32,
        client: &str,
        request: u64,
        outcome: Outcome,
    ) -> &mut History {
        let client = ClientId::new(client);
        let answer = ClientAnswer::Done { outcome, index: Index(1) };
        self.sends(node, Endpoint::Client(client.clone()), NetworkPayload::Reply { client, request, answer })
    }

    /// A client begins an operation.
    pub(super) fn begins(&mut self, client: &str, request: u64, op: &Op) -> &mut History {
        let client = ClientId::new(client);
        self.on(0, EventKind::Invoke { client, request, op: op.clone() })
    }

    /// A client's operation ends; node-0 answered it.
    pub(super) fn ends(
        &mut self,
        client: &str,
        request: u64,
        op: &Op,
        result: Result<Outcome, ClientError>,
    ) -> &mut History {
        let (client, served_by) = (ClientId::new(client), result.is_ok().then_some((NodeId(0), Index(7))));
        self.on(0, EventKind::Return { client, request, op: op.clone(), result, served_by })
    }

    fn sends(&mut self, from: u32, to: Endpoint, payload: NetworkPayload) -> &mut History {
        let kind = EventKind::Send {
            message: self.next_seq,
            from: Endpoint::Node(NodeId(from)),
            to,
            payload: Arc::new(payload),
        };
        self.on(from, kind)
    }

    pub(super) fn crashes(&mut self, node: u32) -> &mut History {
        self.on(node, EventKind::Crash { lost: None })
    }

    /// The server starts with this state on its disk, and without a snapshot.
    pub(super) fn restarts(
        &mut self,
        node: u32,
        term: u64,
        voted_for: Option<u32>,
        last: Id,
    ) -> &mut History {
        let hard_state =
            HardState { current_term: Term(term), voted_for: voted_for.map(NodeId), forgetful: None };
        let kind = EventKind::Restart { hard_state, last: id(last), snapshot_index: Index::ZERO };
        self.machines[node as usize] = KvMachine::new();
        self.in_term(node, term).on(node, kind)
    }

    pub(super) fn wipes(&mut self, node: u32) -> &mut History {
        self.on(node, EventKind::Wipe)
    }

    pub(super) fn is_readmitted(&mut self, node: u32) -> &mut History {
        self.on(node, EventKind::Fact(Fact::AdmittedAnew { index: Index(1), incarnation: Incarnation(1) }))
    }
}

/// Returns the command with which `client` appends `value` to the key `log`, as its request `request`.
pub(super) fn append(client: &str, request: u64, value: &str) -> KvCommand {
    let op = Op::Append { key: "log".into(), value: value.into() };
    KvCommand { client: ClientId::new(client), request, op, stamp: None }
}

fn id((term, index): Id) -> EntryId {
    EntryId::new(term, index)
}

fn noop((term, index): Id) -> Entry {
    Entry { term: Term(term), index: Index(index), payload: Payload::Noop }
}

fn entry((term, index): Id, command: &KvCommand) -> Entry {
    Entry { term: Term(term), index: Index(index), payload: Payload::Command(command.encode()) }
}
