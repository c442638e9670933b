//! Turns what the user does to a real cluster into requests to its nodes, and handles the answers. All requests go
//! through the node that served the page.

use std::sync::Arc;

use mini_raft_core::kv::{ClientId, Op, Outcome};
use mini_raft_core::raft::{Index, NodeId, Term};
use mini_raft_core::sim::command::LinkTargets;
use mini_raft_core::sim::event::{ClientError, Event, EventKind};
use mini_raft_core::sim::{Command, World};
use mini_raft_core::time::Micros;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

use super::Feed;
use crate::msg::{ClusterMsg, ClusterReply, MemberChange, YOU};
use crate::session::outbox::ClusterRequest;
use crate::session::player::Notices;
use crate::text;

/// The characters to percent-encode: all except the unreserved ones of RFC 3986.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// How long a node stays paused, in milliseconds.
const PAUSE_MS: u32 = 5_000;

/// The status of a reply if no HTTP response has arrived.
const NO_RESPONSE: u16 = 0;
const FIRST_ERROR_STATUS: u16 = 400;
const NOT_FOUND: u16 = 404;
const PRECONDITION_FAILED: u16 = 412;
const GATEWAY_TIMEOUT: u16 = 504;

/// The user's requests that wait for an answer.
#[derive(Default)]
pub(super) struct Requests {
    last_number: u32,
    pending: Vec<(u32, RequestEffect)>,
}

/// What a request does, as far as the page needs to know when the answer arrives.
enum RequestEffect {
    /// An operation of a client, and when it started.
    Operation(Op, Micros),
    /// Cuts or heals links, as these commands would in a simulation.
    Links(Vec<Command>),
    Crash,
    /// Something that the nodes report themselves.
    Reported,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LinkChange {
    Cut,
    Heal,
}

impl Requests {
    /// Returns the requests that do this to the cluster, or why there are none.
    pub(super) fn start(
        &mut self,
        msg: &ClusterMsg,
        world: &World,
        feed: &mut Feed,
    ) -> Result<Vec<ClusterRequest>, &'static str> {
        use RequestEffect::{Crash, Reported};
        Ok(match msg {
            ClusterMsg::Request { op, to, .. } => vec![self.operation(op, *to, feed)?],
            ClusterMsg::Crash(node) => vec![self.post(to_node(*node, "chaos/crash"), String::new(), Crash)],
            ClusterMsg::Pause(node) => {
                vec![self.post(
                    to_node(*node, "chaos/pause"),
                    json!({ "ms": PAUSE_MS }).to_string(),
                    Reported,
                )]
            }
            ClusterMsg::Isolate(node) => {
                self.set_links(world, feed, LinkChange::Cut, |from, to| from == *node || to == *node)
            }
            ClusterMsg::Rejoin(node) => {
                self.set_links(world, feed, LinkChange::Heal, |from, to| from == *node || to == *node)
            }
            ClusterMsg::Cut { from, to } => {
                self.set_links(world, feed, LinkChange::Cut, |a, b| (a, b) == (*from, *to))
            }
            ClusterMsg::Heal { from, to } => {
                self.set_links(world, feed, LinkChange::Heal, |a, b| (a, b) == (*from, *to))
            }
            ClusterMsg::HealAll => self.set_links(world, feed, LinkChange::Heal, |_, _| true),
            ClusterMsg::CutBoth(a, b) | ClusterMsg::HealBoth(a, b) => {
                let change =
                    if matches!(msg, ClusterMsg::CutBoth(..)) { LinkChange::Cut } else { LinkChange::Heal };
                self.set_links(world, feed, change, |from, to| [(*a, *b), (*b, *a)].contains(&(from, to)))
            }
            ClusterMsg::Partition(side) => {
                self.set_links(world, feed, LinkChange::Cut, |a, b| side.contains(&a) != side.contains(&b))
            }
            ClusterMsg::TransferTo(node) => {
                vec![self.post(to_leader("transfer"), json!({ "to": NodeId(*node) }).to_string(), Reported)]
            }
            ClusterMsg::TakeSnapshot(node) => {
                vec![self.post(to_node(*node, "snapshot"), String::new(), Reported)]
            }
            ClusterMsg::Member { node, change } => {
                let list = match change {
                    MemberChange::Add => "add",
                    MemberChange::Learn => "learners",
                    MemberChange::Remove => "remove",
                };
                vec![self.post(to_leader("members"), json!({ list: [NodeId(*node)] }).to_string(), Reported)]
            }
            // All other actions have been refused before.
            _ => Vec::new(),
        })
    }

    /// Handles the answer to a request. The page may have stopped watching since it was sent.
    pub(super) fn on_reply(&mut self, reply: &ClusterReply, feed: Option<&mut Feed>, notices: &mut Notices) {
        let position = self.pending.iter().position(|(number, _)| *number == reply.number);
        match position.map(|position| self.pending.remove(position).1) {
            Some(RequestEffect::Operation(op, since)) => {
                let result = result_of(&op, reply);
                if result.is_err() && !reply.text.is_empty() {
                    notices.refuse_in_english(detail_of(&reply.text));
                }
                let Some(feed) = feed else { return };
                let served_by = reply.by.strip_prefix("node-").and_then(|node| node.parse().ok());
                let served_by = served_by.map(|node| (NodeId(node), Index(reply.index)));
                let client = ClientId::new(YOU);
                let request = reply.number.into();
                // Without an answer, the operation ends now.
                let at = if reply.status == NO_RESPONSE { feed.now() } else { since + Micros(reply.took_us) };
                add_own_event(feed, at, EventKind::Return { client, request, op, result, served_by });
            }
            // A node that crashes cannot answer.
            Some(RequestEffect::Crash) if reply.status == GATEWAY_TIMEOUT => {}
            _ if reply.status >= FIRST_ERROR_STATUS => notices.refuse_in_english(detail_of(&reply.text)),
            Some(RequestEffect::Links(commands)) if reply.status != NO_RESPONSE => {
                let Some(feed) = feed else { return };
                show_links(feed, commands);
            }
            _ => {}
        }
    }

    /// Cuts or heals these directions of links. The sending node of each direction does it.
    fn set_links(
        &mut self,
        world: &World,
        feed: &mut Feed,
        change: LinkChange,
        is_meant: impl Fn(u32, u32) -> bool,
    ) -> Vec<ClusterRequest> {
        let nodes = world.machines().len() as u32;
        let mut requests = Vec::new();
        for from in 0..nodes {
            let peers: Vec<u32> = (0..nodes).filter(|to| *to != from && is_meant(from, *to)).collect();
            if peers.is_empty() {
                continue;
            }
            let names: Vec<NodeId> = peers.iter().copied().map(NodeId).collect();
            let body = json!({ "peers": names, "direction": "out" }).to_string();
            let path = to_node(from, if change == LinkChange::Cut { "chaos/cut" } else { "chaos/heal" });
            let commands = peers.into_iter().map(|to| link_command(from, to, change)).collect();
            // The cuts of a node end with its process, so there is nothing to ask of it.
            if change == LinkChange::Heal && has_ended(world, NodeId(from)) {
                show_links(feed, commands);
            } else {
                requests.push(self.post(path, body, RequestEffect::Links(commands)));
            }
        }
        requests
    }

    fn post(&mut self, path: String, body: String, effect: RequestEffect) -> ClusterRequest {
        ClusterRequest { number: self.register(effect), method: "POST", path, body, expected: None }
    }

    /// Returns a client's request. The page itself records when the request starts and ends.
    fn operation(
        &mut self,
        op: &Op,
        to: Option<u32>,
        feed: &mut Feed,
    ) -> Result<ClusterRequest, &'static str> {
        // Browsers remove `.` and `..` from the path of a URL.
        if matches!(&**op.key(), "." | "..") {
            return Err(text::UNREACHABLE_KEY.get());
        }
        let (method, expected) = match op {
            Op::Append { .. } => return Err(text::live::NO_APPEND.get()),
            Op::Get { .. } => ("GET", None),
            Op::Delete { .. } => ("DELETE", None),
            Op::Set { .. } => ("PUT", None),
            Op::Cas { expected, .. } => ("PUT", Some(expected.as_deref().unwrap_or_default().to_owned())),
        };
        let node = to.map(|node| format!("cluster/node-{node}/")).unwrap_or_default();
        let path = format!("v1/{node}kv/{}?forward=true", encoded(op.key()));
        let body = op.value().map(ToString::to_string).unwrap_or_default();
        let at = feed.now();
        let number = self.register(RequestEffect::Operation(op.clone(), at));
        let client = ClientId::new(YOU);
        let request = number.into();
        add_own_event(feed, at, EventKind::Invoke { client, request, op: op.clone() });
        Ok(ClusterRequest { number, method, path, body, expected })
    }

    /// Notes that a request is under way, and returns its number.
    fn register(&mut self, effect: RequestEffect) -> u32 {
        self.last_number += 1;
        self.pending.push((self.last_number, effect));
        self.last_number
    }
}

/// Whether the page has seen this node run, and then end.
fn has_ended(world: &World, node: NodeId) -> bool {
    world.machine(node).is_some_and(|machine| machine.boots() > 0 && machine.node().is_none())
}

/// Records that these links are now cut or healed.
fn show_links(feed: &mut Feed, commands: Vec<Command>) {
    let now = feed.now();
    for command in commands {
        add_own_event(feed, now, EventKind::Fault(command));
    }
}

/// Returns the command that cuts or heals one direction of a link in a simulation.
fn link_command(from: u32, to: u32, change: LinkChange) -> Command {
    let from = NodeId(from).into();
    let to = NodeId(to).into();
    if change == LinkChange::Cut {
        Command::Cut { from, to, both: false }
    } else {
        Command::Heal { link: Some(LinkTargets { from, to, both: false }) }
    }
}

/// Turns the HTTP response to an operation into its result. After an error, the result is unknown unless the node says
/// that it has not applied the operation.
fn result_of(op: &Op, reply: &ClusterReply) -> Result<Outcome, ClientError> {
    match (reply.status, op) {
        // Behind a proxy, a condition may have failed because of an earlier attempt of the same write.
        (FIRST_ERROR_STATUS.., _) if field_of(&reply.text, "outcome").as_deref() == Some("unknown") => {
            Err(ClientError::Unknown)
        }
        (200..300, Op::Get { .. }) => Ok(Outcome::Value(Some(Arc::from(reply.text.as_str())))),
        (NOT_FOUND, Op::Get { .. }) => Ok(Outcome::Value(None)),
        (NOT_FOUND, Op::Delete { .. }) => Ok(Outcome::Done),
        (PRECONDITION_FAILED, _) => Ok(Outcome::Swapped(false)),
        (200..300, Op::Cas { .. }) => Ok(Outcome::Swapped(true)),
        (200..300, _) => Ok(Outcome::Done),
        _ => match field_of(&reply.text, "outcome").as_deref() {
            Some("not_applied") => Err(ClientError::Rejected),
            _ => Err(ClientError::Unknown),
        },
    }
}

/// Adds an event that the page itself has observed.
fn add_own_event(feed: &mut Feed, at: Micros, kind: EventKind) {
    feed.reader.add_own(Event { seq: 0, at, cause: None, node: None, term: Term::ZERO, kind });
}

/// Returns the path of a request to this node.
fn to_node(node: u32, what: &str) -> String {
    format!("v1/cluster/node-{node}/{what}")
}

/// Returns the path of a request that only the leader can carry out. Other nodes forward it.
fn to_leader(what: &str) -> String {
    format!("v1/{what}?forward=true")
}

/// Returns the explanation in an error response, or the whole response if it does not come from a node.
fn detail_of(problem: &str) -> String {
    field_of(problem, "detail").unwrap_or_else(|| problem.to_owned())
}

fn field_of(problem: &str, name: &str) -> Option<String> {
    let json: Value = serde_json::from_str(problem).ok()?;
    json[name].as_str().map(str::to_owned)
}

/// Percent-encodes a key for a path.
fn encoded(key: &str) -> String {
    utf8_percent_encode(key, ESCAPED).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_key_is_escaped_for_a_url() {
        assert_eq!(encoded("a/b?c=ä.."), "a%2Fb%3Fc%3D%C3%A4..");
    }

    #[test]
    fn the_error_of_a_node_is_shown_in_its_words() {
        let problem = r#"{"type":"about:blank","detail":"no leader is known","code":"no_leader"}"#;
        assert_eq!(detail_of(problem), "no leader is known");
        assert_eq!(detail_of("gone"), "gone");
        assert_eq!(detail_of(r#"{"detail":"the key \"a\\b\"","code":"x"}"#), r#"the key "a\b""#);
    }
}
