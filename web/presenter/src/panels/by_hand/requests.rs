//! What a receiver checks of the messages that serve clients (§8). Figure 2 does not have them.

use mini_raft_core::kv::{ClientId, Op};
use mini_raft_core::raft::{Body, Fact, Index, Message, Node, NodeId, RoleName, Rule};
use mini_raft_core::sim::event::ClientAnswer;
use mini_raft_core::sim::{Endpoint, Event, EventKind, Machine, NetworkPayload, World};

use crate::text::checked::Checked;
use crate::{t, text, tr};

/// The delivery of one message.
pub(super) struct Arrival<'a> {
    pub(super) before: &'a World,
    pub(super) after: &'a World,
    /// All that it has caused.
    pub(super) events: Vec<&'a Event>,
}

impl Arrival<'_> {
    /// `None` for a message that serves no client.
    pub(super) fn checked(
        &self,
        from: &Endpoint,
        to: &Endpoint,
        payload: &NetworkPayload,
    ) -> Option<Checked> {
        Some(match (payload, from, to) {
            (NetworkPayload::Request { op: Op::Get { .. }, .. }, _, Endpoint::Node(to)) => self.read(*to),
            (NetworkPayload::Request { .. }, _, Endpoint::Node(to)) => self.write(*to),
            (NetworkPayload::Reply { client, request, answer }, Endpoint::Node(from), _) => {
                self.answer(client, *from, *request, answer)
            }
            (NetworkPayload::Peer(message), ..) => match message.body {
                Body::ReadIndex(_) => self.read_index(message),
                Body::ReadIndexReply(reply) => self.read_index_reply(message, reply.read_index),
                _ => return None,
            },
            _ => return None,
        })
    }

    fn write(&self, server: NodeId) -> Checked {
        let mut checked = Checked::by(server);
        let index =
            self.fact(|fact| if let Fact::Proposed { first, .. } = fact { Some(*first) } else { None });
        let stop = index.is_none().then(|| tr!("{server} does not lead, and refuses the request."));
        checked.check(t!("Does it lead?"), true, self.role_of(server), stop);
        let index = index.unwrap_or_default();
        checked.decide(
            0,
            tr!("{server} appends the request as entry {index}. It answers once that is committed."),
        );
        checked
    }

    fn read(&self, server: NodeId) -> Checked {
        let mut checked = Checked::by(server);
        let asked =
            self.fact(|it| if let Fact::ReadIndexAsked { leader } = it { Some(*leader) } else { None });
        let is_refused = self.has(|fact| matches!(fact, Fact::ReadRefused { .. }));
        let stop = is_refused.then(|| tr!("{server} knows no leader, and refuses the read."));
        let values = asked.map_or_else(|| self.role_of(server), |leader| tr!("it follows {leader}"));
        checked.check(t!("Does it lead, or know who does?"), true, values, stop);
        match asked {
            Some(leader) => checked.decide(0, tr!("{server} asks {leader} from which index it may read.")),
            None => self.as_leader(&mut checked, server),
        }
        checked
    }

    fn read_index(&self, &Message { from, to, term, .. }: &Message) -> Checked {
        let mut checked = Checked::by(to);
        let node = self.after.machine(to).and_then(Machine::node);
        let leads = node.is_some_and(|it| it.role() == RoleName::Leader);
        let stop = (!leads).then(|| tr!("{to} does not lead, and gives {from} no index to read at."));
        checked.check(t!("Does it lead?"), true, self.role_of(to), stop);
        let own = node.map(Node::current_term).unwrap_or_default();
        let is_ignored = self.has(|fact| matches!(fact, Fact::StaleTermIgnored { .. }))
            && !self.after.setup().without.contains(&Rule::StaleTermRejected);
        let stop = is_ignored.then(|| tr!("{to} ignores this question of term {term}: it is in term {own}."));
        let values = format!("{term} {} {own}", text::checked::sign(term, own));
        checked.check(t!("Is the term new enough?"), term >= own, values, stop);
        self.as_leader(&mut checked, to);
        checked
    }

    /// Adds what a leader checks before it answers a read.
    fn as_leader(&self, checked: &mut Checked, server: NodeId) {
        let node = self.after.machine(server).and_then(Machine::node);
        let holds = node.is_some_and(|it| it.log().term_at(it.commit_index()) == Some(it.current_term()));
        let values = tr!("its commit index is {index}", index = node.map_or(Index::ZERO, Node::commit_index));
        let stop = self
            .has(|fact| matches!(fact, Fact::ReadWaitsForCommit { .. }))
            .then(|| tr!("{server} lets the read wait until it has committed an entry of its term."));
        checked.check(t!("Has it committed in its own term?"), holds, values, stop);
        let answers = self.sent().any(|(_, payload)| match payload {
            NetworkPayload::Peer(message) => matches!(message.body, Body::ReadIndexReply(_)),
            _ => true,
        });
        let is_confirmed = self.has(|it| matches!(it, Fact::ReadConfirmed { .. } | Fact::ReadByLease { .. }));
        let stop = (!answers)
            .then(|| tr!("{server} holds the read back until a majority confirms that it still leads."));
        let values = if is_confirmed { t!("it needs no other server") } else { t!("not yet") };
        checked.check(t!("Has a majority confirmed that it leads?"), is_confirmed, values.to_owned(), stop);
        checked.decide(checked.lines.len() - 1, tr!("{server} answers the read at once."));
    }

    fn read_index_reply(&self, &Message { from, to, .. }: &Message, index: Option<Index>) -> Checked {
        let mut checked = Checked::by(to);
        let waits = self.has(|fact| matches!(fact, Fact::ReadWaitsForApply { .. }));
        let answers = self.sent().any(|(_, payload)| match payload {
            NetworkPayload::Reply { answer, .. } => {
                index.is_none() || matches!(answer, ClientAnswer::Done { .. })
            }
            _ => false,
        });
        let stop = (!waits && !answers)
            .then(|| tr!("{to} has ended that read, so it has no use for the answer of {from}."));
        checked.check(t!("Is the read still open?"), true, String::new(), stop);
        let stop = index.is_none().then(|| tr!("{from} does not lead, so {to} gives up the read."));
        let values = index.map_or(tr!("none"), |index| tr!("index {index}"));
        checked.check(t!("Does it get an index to read at?"), true, values, stop);
        let node = self.after.machine(to).and_then(Machine::node);
        let (index, applied) = (index.unwrap_or_default(), node.map_or(Index::ZERO, Node::last_applied));
        let stop = waits.then(|| tr!("{to} lets the read wait until it has applied entry {index}."));
        let values = format!("{applied} {} {index}", text::checked::sign(applied, index));
        checked.check(t!("Has it applied that entry?"), true, values, stop);
        checked.decide(2, tr!("{to} has applied entry {index}, and answers the read itself."));
        checked
    }

    fn answer(&self, client: &ClientId, from: NodeId, request: u64, answer: &ClientAnswer) -> Checked {
        let open = self.before.clients().find(|it| it.id() == client).and_then(|it| it.operation());
        let client = text::labels::client(&client.0);
        let mut checked = Checked::by(client);
        let (values, stop) = match open.is_some_and(|it| it.request == request) {
            true => (tr!("request {request} is open"), None),
            false => (
                tr!("request {request} has ended"),
                Some(tr!("The client {client} ignores this answer: that request has ended.")),
            ),
        };
        checked.check(t!("Does it still wait for this answer?"), true, values, stop);
        let ended = self.events.iter().find(|it| matches!(it.kind, EventKind::Return { .. }));
        let outcome = match (ended, self.sent().next()) {
            (Some(ended), _) => text::capital(text::event(ended)),
            (None, Some((to, _))) => {
                tr!("The client {client} gets no result from {from}, and asks {to}.")
            }
            (None, None) => {
                tr!("The client {client} gets no result from {from}. Its request stays open.")
            }
        };
        let (values, has_result) = match answer {
            ClientAnswer::Done { index, .. } => (tr!("at index {index}"), true),
            ClientAnswer::NotLeader { .. } => (tr!("{from} does not lead"), false),
            ClientAnswer::Unknown => (tr!("{from} cannot tell"), false),
        };
        checked.check(
            t!("Is the request carried out?"),
            true,
            values,
            (!has_result).then(|| outcome.clone()),
        );
        checked.decide(1, outcome);
        checked
    }

    fn role_of(&self, server: NodeId) -> String {
        let node = self.after.machine(server).and_then(Machine::node);
        node.map(|it| {
            tr!("it is {role} in term {term}", role = text::role(it.role()), term = it.current_term())
        })
        .unwrap_or_default()
    }

    fn fact<T>(&self, pick: impl Fn(&Fact) -> Option<T>) -> Option<T> {
        self.events.iter().find_map(|it| if let EventKind::Fact(fact) = &it.kind { pick(fact) } else { None })
    }

    fn has(&self, is_such: impl Fn(&Fact) -> bool) -> bool {
        self.fact(|fact| is_such(fact).then_some(())).is_some()
    }

    fn sent(&self) -> impl Iterator<Item = (&Endpoint, &NetworkPayload)> {
        self.events.iter().filter_map(|event| match &event.kind {
            EventKind::Send { to, payload, .. } => Some((to, &**payload)),
            _ => None,
        })
    }
}
