//! What stands out while a finding is shown: the lines that prove it, and their messages.

use std::collections::BTreeSet;

use mini_raft_audit::{Finding, Message};
use mini_raft_sim::cluster::event::MessageKind as Kind;

use super::{MessageLog, message_of};
use crate::graphics::term_colour::hue;
use crate::history::causes::CausesView;
use crate::history::diagram_data::{EventTime, Lifeline, SentMessage};

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Proof {
    /// The lines, in the order of the finding's sentences.
    pub steps: Vec<ProofStep>,
    /// The messages of these lines, and the requests that they answer.
    pub messages: Vec<SentMessage>,
    /// The clients among their senders and receivers, with their names.
    pub clients: Vec<(Lifeline, String)>,
    /// The accused server, the entry at issue, and the same messages, for the panels that highlight them.
    pub causes: CausesView,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProofStep {
    /// The number of its sentence, from 1.
    pub number: usize,
    /// Where it happened.
    pub on: Lifeline,
    /// When it happened.
    pub at: EventTime,
}

impl Proof {
    /// The first and the last moment of the steps, and of the requests that lead to them.
    pub fn span_us(&self) -> Option<(u64, u64)> {
        let steps = self.steps.iter().map(|step| step.at.at_us);
        let first = self.messages.iter().map(|message| message.sent.at_us).chain(steps.clone()).min()?;
        Some((first, steps.max()?))
    }
}

impl MessageLog {
    /// Collects what the panels highlight for a finding: a step for each line of its evidence, their messages and
    /// clients, and the accused server.
    pub fn proof(&self, finding: &Finding) -> Proof {
        let mut proof = Proof::default();
        let mut messages = BTreeSet::new();
        for (number, evidence) in (1..).zip(&finding.evidence) {
            let Some((event, at)) = self.event(evidence.line).zip(self.event_time(evidence.line)) else {
                continue;
            };
            let mut actor = self.actor(event);
            if let Some(message) = message_of(event) {
                let sent = &self.history.messages[message];
                messages.insert(message);
                messages.extend(sent.reply_to);
                // A loss happens on no server, and is shown at the receiver.
                actor = actor.or(Some(sent.dest));
            }
            if let Some(actor) = actor {
                proof.steps.push(ProofStep { number, on: self.lifeline(actor), at });
            }
        }
        proof.messages = messages.iter().map(|message| self.arrow(*message)).collect();

        let sent = messages.iter().map(|message| &self.history.messages[*message]);
        let ends: BTreeSet<usize> = sent.flat_map(|sent| [sent.src, sent.dest]).collect();
        let clients = ends.range(self.history.servers..);
        proof.clients =
            clients.map(|client| (self.lifeline(*client), self.history.names[*client].clone())).collect();

        proof.causes.events = proof.steps.iter().map(|step| step.at.event).collect();
        proof.causes.messages = proof.messages.iter().map(|message| message.id).collect();
        let accused = self.report.nodes.iter().position(|name| Some(name) == finding.node.as_ref());
        if let Some((node, span)) = accused.zip(proof.span_us()) {
            proof.causes.spans.insert(node as u32, span);
            if let Some(index) = finding.index.and_then(|index| u64::try_from(index).ok()) {
                proof.causes.entries.insert((node as u32, index, index));
            }
        }
        proof
    }

    /// Returns a message with its whole way, also the part after the present moment.
    fn arrow(&self, message: usize) -> SentMessage {
        let sent = &self.history.messages[message];
        let route = self.routes[message];
        let request = sent.reply_to.map(|request| &self.history.messages[request].message);
        let term = sent.message.term().or_else(|| request?.term());
        SentMessage {
            // A message that the stage does not show gets an id that no flight has.
            id: route.flight.unwrap_or((self.flights.len() + message) as u64),
            from: self.lifeline(sent.src),
            to: self.lifeline(sent.dest),
            kind: kind(&sent.message),
            sent: self.times[route.sent],
            end: route.end.map(|end| self.times[end]),
            lost: route.end.is_some() && route.deliveries == 0,
            hue: term.and_then(|term| hue(u64::try_from(term).ok()?)),
            is_minor: false,
            // The arrow has the number of its step instead, and the finding says what it carries.
            says_yes: None,
        }
    }

    fn lifeline(&self, name: usize) -> Lifeline {
        if name < self.history.servers { Lifeline::Node(name as u32) } else { Lifeline::Client(name as u32) }
    }
}

/// Returns the name that traces have for this kind of message.
fn kind(message: &Message) -> &'static str {
    let kind = match message {
        Message::RequestVote(_) => Kind::RequestVote,
        Message::RequestVoteReply { .. } => Kind::RequestVoteReply,
        Message::PreVote(_) => Kind::PreVote,
        Message::PreVoteReply { .. } => Kind::PreVoteReply,
        Message::AppendEntries(_) => Kind::AppendEntries,
        Message::AppendEntriesReply { .. } => Kind::AppendEntriesReply,
        Message::InstallSnapshot(_) => Kind::InstallSnapshot,
        Message::InstallSnapshotReply { .. } => Kind::InstallSnapshotReply,
        Message::ClientRequest => Kind::ClientRequest,
        Message::ClientReply => Kind::ClientReply,
        Message::Other => return "message",
    };
    kind.as_str()
}
