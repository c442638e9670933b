//! Writes a simulated run as a message log.
//!
//! Messages get the names of Figure 2, and clients speak Maelstrom's protocol. The simulator's answers do not name their
//! requests, so the writer finds the request of each.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{AppendOutcome, Body, Entry, Message, NodeId, Payload};
use mini_raft_sim::cluster::event::{ClientAnswer, Endpoint, NetworkPayload};
use mini_raft_sim::cluster::{Command, Event, EventKind, Target};
use mini_raft_sim::kv::{ClientId, KvCommand, Op, Outcome};
use mini_raft_sim::scenario::Scenario;
use mini_raft_sim::scenario_runner::play;

use crate::read::{NO_SUCH_KEY, PRECONDITION_FAILED, RESULT_UNKNOWN, TEMPORARILY_UNAVAILABLE};

/// Writes the events of a simulated run as a message log.
#[derive(Debug, Default)]
pub struct MessageWriter {
    /// The messages under way, by the simulator's id. A duplicate has the id of its original in the log.
    flights: BTreeMap<u64, (u64, Arc<NetworkPayload>)>,
    /// The requests that each server has got and not answered, the oldest first.
    unanswered: BTreeMap<NodeId, Vec<Delivery>>,
    /// The `type` of each request of a client.
    asked: BTreeMap<(ClientId, u64), &'static str>,
}

#[derive(Debug)]
struct Delivery {
    id: u64,
    /// The number and the time of the event.
    event: (u64, Micros),
    request: Arc<NetworkPayload>,
}

impl MessageWriter {
    /// Plays a scenario, and returns its whole log.
    pub fn log_of(scenario: &Scenario) -> String {
        let mut log = String::new();
        let mut writer = MessageWriter::start(scenario, &mut log);
        play(scenario, |event| writer.event(event, &mut log));
        log
    }

    /// Appends the first line to `out`.
    ///
    /// It lists all servers, including those that a step of the scenario adds later.
    pub fn start(scenario: &Scenario, out: &mut String) -> MessageWriter {
        let mut servers = scenario.setup.nodes;
        let mut members = "";
        for step in &scenario.steps {
            if let Command::Members { add, learners, .. } = &step.command {
                members = r#","membership_changes":true"#;
                for target in add.iter().chain(learners) {
                    if let Target::Node(id) = target {
                        servers = servers.max(id.0 + 1);
                    }
                }
            }
        }
        let earlier = if scenario.setup.initial.is_empty() { "" } else { r#","began_earlier":true"# };
        let nodes: Vec<String> = (0..servers).map(|id| format!("\"{}\"", NodeId(id))).collect();
        let _ = writeln!(
            out,
            r#"{{"format":"raft-messages","version":1,"nodes":[{}],"sessions":true{members}{earlier}}}"#,
            nodes.join(",")
        );
        MessageWriter::default()
    }

    /// Appends the line of an event to `out`, if a message log has such events.
    pub fn event(&mut self, event: &Event, out: &mut String) {
        let node = event.node.unwrap_or(NodeId(0));
        let of_node = |name| format!(r#""{name}","node":"{node}""#);
        let rest = match &event.kind {
            EventKind::Send { message, from, to, payload } => {
                let original = self.flights.values().find(|(_, other)| Arc::ptr_eq(other, payload));
                let id = original.map_or(*message, |(id, _)| *id);
                self.flights.insert(*message, (id, payload.clone()));
                // The log shows a duplicate only as a second delivery.
                if id != *message {
                    return;
                }
                let reply_to = self.take_request(event, from, payload);
                let reply_to = reply_to.map(|id| format!(r#","reply_to":{id}"#)).unwrap_or_default();
                format!(r#""send",{}{reply_to},"body":{{{}}}"#, route(id, from, to), self.body(payload))
            }
            EventKind::Deliver { message, from, to, payload } => {
                let Some((id, _)) = self.flights.remove(message) else { return };
                if let Endpoint::Node(node) = to
                    && is_request(payload)
                {
                    let delivery = Delivery { id, event: (event.seq, event.at), request: payload.clone() };
                    self.unanswered.entry(*node).or_default().push(delivery);
                }
                format!(r#""deliver",{}"#, route(id, from, to))
            }
            EventKind::Drop { message, from, to, .. } => {
                let Some((id, _)) = self.flights.remove(message) else { return };
                format!(r#""drop",{}"#, route(id, from, to))
            }
            EventKind::Apply { entry, .. } => {
                format!(r#"{},"index":{},{}"#, of_node("apply"), entry.index.0, content(entry))
            }
            EventKind::Crash { .. } => {
                self.unanswered.remove(&node);
                of_node("crash")
            }
            EventKind::Restart { .. } => of_node("restart"),
            EventKind::Wipe => of_node("wipe"),
            EventKind::Pause => of_node("pause"),
            EventKind::Resume => of_node("resume"),
            _ => return,
        };
        let _ = writeln!(out, r#"{{"t_us":{},"ev":{rest}}}"#, event.at.0);
    }

    /// Returns the id of the request that a message answers.
    ///
    /// A server answers at once, or after its disk is done. The answers that wait for the disk keep their order.
    fn take_request(&mut self, event: &Event, from: &Endpoint, answer: &NetworkPayload) -> Option<u64> {
        let Endpoint::Node(node) = from else { return None };
        let unanswered = self.unanswered.get_mut(node)?;
        let mut fitting =
            unanswered.iter().enumerate().filter(|(_, delivery)| answers(answer, &delivery.request));
        // Prefer the delivery that just caused the answer, then for a success the oldest of its term, then
        // the oldest of all.
        let cause = event.cause.map(|cause| (cause, event.at));
        let mut found = fitting.clone().find(|(_, delivery)| Some(delivery.event) == cause);
        if found.is_none() && is_append_success(answer) {
            found = fitting.clone().find(|(_, delivery)| term(&delivery.request) == term(answer));
        }
        let (position, _) = found.or_else(|| fitting.next())?;
        Some(unanswered.remove(position).id)
    }

    /// Returns the fields of a message as JSON, without braces. It remembers the type of a client's request, because
    /// the answer is named after it.
    fn body(&mut self, payload: &NetworkPayload) -> String {
        match payload {
            NetworkPayload::Peer(message) => peer_body(message),
            NetworkPayload::Request { client, request, op, .. } => {
                let (name, fields) = operation(op);
                self.asked.insert((client.clone(), *request), name);
                format!(r#"{fields},"msg_id":{request}"#)
            }
            NetworkPayload::Reply { client, request, answer } => {
                let name = self.asked.get(&(client.clone(), *request)).copied().unwrap_or_default();
                let fields = answer_fields(name, answer);
                format!(r#"{fields},"in_reply_to":{request}"#)
            }
        }
    }
}

/// Returns the fields of the answer to a client's request of the type `name`.
fn answer_fields(name: &str, answer: &ClientAnswer) -> String {
    match answer {
        ClientAnswer::Done { outcome, .. } => match outcome {
            Outcome::Done | Outcome::Swapped(true) => format!(r#""type":"{name}_ok""#),
            Outcome::Value(Some(value)) => format!(r#""type":"read_ok","value":{}"#, quoted(value)),
            Outcome::Value(None) => error_fields(NO_SUCH_KEY, "no such key"),
            Outcome::Swapped(false) => error_fields(PRECONDITION_FAILED, "another value"),
            Outcome::TooLong => error_fields(TEMPORARILY_UNAVAILABLE, "too long"),
            Outcome::Stale | Outcome::Expired(_) | Outcome::Malformed => {
                error_fields(RESULT_UNKNOWN, "result forgotten")
            }
        },
        ClientAnswer::NotLeader { .. } => error_fields(TEMPORARILY_UNAVAILABLE, "not the leader"),
        ClientAnswer::Unknown => error_fields(RESULT_UNKNOWN, "result unknown"),
    }
}

fn error_fields(code: i64, text: &str) -> String {
    format!(r#""type":"error","code":{code},"text":"{text}""#)
}

fn is_append_success(payload: &NetworkPayload) -> bool {
    let NetworkPayload::Peer(Message { body: Body::AppendEntriesReply(reply), .. }) = payload else {
        return false;
    };
    matches!(reply.outcome, AppendOutcome::Success { .. })
}

fn is_request(payload: &NetworkPayload) -> bool {
    use Body::*;
    match payload {
        NetworkPayload::Peer(message) => {
            matches!(
                message.body,
                RequestVote(_) | PreVote(_) | AppendEntries(_) | InstallSnapshot(_) | ReadIndex(_)
            )
        }
        NetworkPayload::Request { .. } => true,
        NetworkPayload::Reply { .. } => false,
    }
}

fn term(payload: &NetworkPayload) -> Option<u64> {
    if let NetworkPayload::Peer(message) = payload { Some(message.term.0) } else { None }
}

/// Returns whether `answer` can be the answer to `request`.
fn answers(answer: &NetworkPayload, request: &NetworkPayload) -> bool {
    match (answer, request) {
        (NetworkPayload::Peer(answer), NetworkPayload::Peer(request)) if answer.to == request.from => {
            // The refusal of an old term's request has round 0. In older recordings, it has the request's round.
            let is_stale = request.term < answer.term;
            let fits_round = |answered: u64, asked: u64| answered == asked || (is_stale && answered == 0);
            match (&answer.body, &request.body) {
                (Body::RequestVoteReply(answer), Body::RequestVote(request))
                | (Body::PreVoteReply(answer), Body::PreVote(request)) => {
                    answer.campaign_term == request.campaign_term
                }
                (Body::AppendEntriesReply(answer), Body::AppendEntries(request)) => match answer.outcome {
                    AppendOutcome::Success { .. } => answer.round == request.round,
                    AppendOutcome::Failure { prev_log_index, .. } => {
                        fits_round(answer.round, request.round) && prev_log_index == request.prev_log.index
                    }
                },
                (Body::InstallSnapshotReply(answer), Body::InstallSnapshot(request)) => {
                    fits_round(answer.round, request.round)
                }
                (Body::ReadIndexReply(answer), Body::ReadIndex(request)) => answer.read == request.read,
                _ => false,
            }
        }
        (
            NetworkPayload::Reply { client, request: number, .. },
            NetworkPayload::Request { client: asker, request: asked, .. },
        ) => (client, number) == (asker, asked),
        _ => false,
    }
}

/// Returns the fields of a message between servers as JSON, without braces.
fn peer_body(message: &Message) -> String {
    let mut term = message.term.0;
    let from = message.from;
    let (name, fields) = match &message.body {
        Body::RequestVote(request) | Body::PreVote(request) => {
            // In a pre-vote, the term of the election is not the sender's own yet.
            term = request.campaign_term.0;
            let name = if matches!(message.body, Body::PreVote(_)) { "pre_vote" } else { "request_vote" };
            let index = request.last_log.index.0;
            let term = request.last_log.term.0;
            (name, format!(r#","candidate_id":"{from}","last_log_index":{index},"last_log_term":{term}"#))
        }
        Body::RequestVoteReply(reply) => {
            ("request_vote_reply", format!(r#","vote_granted":{}"#, reply.vote_granted))
        }
        Body::PreVoteReply(reply) => ("pre_vote_reply", format!(r#","vote_granted":{}"#, reply.vote_granted)),
        Body::AppendEntries(request) => {
            let entries = request.entries.iter().map(entry_object).collect::<Vec<_>>().join(",");
            let index = request.prev_log.index.0;
            let term = request.prev_log.term.0;
            let commit = request.leader_commit.0;
            let prev_log = format!(r#""prev_log_index":{index},"prev_log_term":{term}"#);
            (
                "append_entries",
                format!(r#","leader_id":"{from}",{prev_log},"entries":[{entries}],"leader_commit":{commit}"#),
            )
        }
        Body::AppendEntriesReply(reply) => (
            "append_entries_reply",
            match reply.outcome {
                AppendOutcome::Success { match_index } => {
                    format!(r#","success":true,"match_index":{}"#, match_index.0)
                }
                AppendOutcome::Failure { conflict_index, .. } => {
                    format!(r#","success":false,"conflict_index":{}"#, conflict_index.0)
                }
            },
        ),
        Body::InstallSnapshot(request) => {
            let index = request.last_included.index.0;
            let term = request.last_included.term.0;
            let chunk = format!(
                r#""offset":{},"bytes":{},"done":{}"#,
                request.offset,
                request.data.len(),
                request.done
            );
            let last = format!(r#""last_included_index":{index},"last_included_term":{term}"#);
            ("install_snapshot", format!(r#","leader_id":"{from}",{last},{chunk}"#))
        }
        Body::InstallSnapshotReply(reply) => {
            ("install_snapshot_reply", format!(r#","match_index":{}"#, reply.match_index.0))
        }
        Body::TimeoutNow => ("timeout_now", String::new()),
        Body::ReadIndex(_) => ("read_index", String::new()),
        Body::ReadIndexReply(reply) => {
            let index = reply.read_index.map(|index| format!(r#","read_index":{}"#, index.0));
            ("read_index_reply", index.unwrap_or_default())
        }
    };
    format!(r#""type":"{name}","term":{term}{fields}"#)
}

fn entry_object(entry: &Entry) -> String {
    format!(r#"{{"term":{},{}}}"#, entry.term.0, content(entry))
}

/// Returns the field `command` of an entry.
fn content(entry: &Entry) -> String {
    let command = match &entry.payload {
        Payload::Noop => r#""no-op""#.to_owned(),
        Payload::Configuration(configuration) => {
            let voters: Vec<String> =
                configuration.all_voters().iter().map(|id| format!("\"{id}\"")).collect();
            format!(r#"{{"voters":[{}]}}"#, voters.join(","))
        }
        Payload::Command(bytes) => match KvCommand::decode(bytes) {
            Ok(KvCommand { client, request, op, .. }) => {
                format!(r#"{{{},"client":{},"msg_id":{request}}}"#, operation(&op).1, quoted(&client.0))
            }
            Err(_) => "null".to_owned(),
        },
    };
    format!(r#""command":{command}"#)
}

/// Returns the `type` of an operation, and all its fields.
fn operation(op: &Op) -> (&'static str, String) {
    let (name, rest) = match op {
        Op::Get { .. } => ("read", String::new()),
        Op::Set { value, .. } => ("write", format!(r#","value":{}"#, quoted(value))),
        Op::Delete { .. } => ("delete", String::new()),
        Op::Append { value, .. } => ("append", format!(r#","value":{}"#, quoted(value))),
        Op::Cas { expected, value, .. } => {
            let from = expected.as_deref().map_or_else(|| "null".to_owned(), quoted);
            ("cas", format!(r#","from":{from},"to":{}"#, quoted(value)))
        }
    };
    (name, format!(r#""type":"{name}","key":{}{rest}"#, quoted(op.key())))
}

fn route(id: u64, from: &Endpoint, to: &Endpoint) -> String {
    format!(r#""id":{id},"src":{},"dest":{}"#, quoted(&from.to_string()), quoted(&to.to_string()))
}

fn quoted(text: &str) -> String {
    serde_json::to_string(text).unwrap_or_default()
}
