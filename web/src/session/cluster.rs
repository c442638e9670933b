//! Sends the user's actions to a real cluster, as requests to its nodes, and handles the answers. All requests go
//! through the node that served the page.

use std::sync::Arc;

use mini_raft_core::kv::{ClientId, Op, Outcome};
use mini_raft_core::raft::{Index, NodeId, Term};
use mini_raft_core::sim::Command;
use mini_raft_core::sim::command::LinkTargets;
use mini_raft_core::sim::event::{ClientError, Event, EventKind};
use mini_raft_core::time::Micros;
use serde_json::{Value, json};

use super::PageSession;
use super::live::LiveCluster;
use crate::msg::{ClusterMsg, ClusterReply, MemberChange};
use crate::text::{self, YOU};

/// How long a node stays paused, in milliseconds.
const PAUSE_MS: u32 = 5_000;

/// A request to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterRequest {
    /// The number, which the answer repeats.
    pub number: u32,
    /// The HTTP method.
    pub method: &'static str,
    /// The path, relative to the page.
    pub path: String,
    /// The body.
    pub body: String,
    /// The expected value of a compare-and-set. It is empty if the key must not exist. `None` for all other requests.
    pub expected: Option<String>,
}

/// The user's requests to the watched cluster.
#[derive(Default)]
pub(super) struct ClusterRequests {
    last: u32,
    out: Vec<ClusterRequest>,
    under_way: Vec<(u32, RequestEffect)>,
}

impl ClusterRequests {
    /// Notes that a request is under way, and returns its number.
    fn begin(&mut self, effect: RequestEffect) -> u32 {
        self.last += 1;
        self.under_way.push((self.last, effect));
        self.last
    }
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

impl PageSession {
    /// Takes the requests that the page has to send.
    pub fn take_cluster_requests(&mut self) -> Vec<ClusterRequest> {
        std::mem::take(&mut self.requests.out)
    }

    /// Carries out an action on the watched cluster.
    pub(super) fn act_on_cluster(&mut self, msg: &ClusterMsg) {
        use RequestEffect::{Crash, Reported};
        match msg {
            ClusterMsg::Request { op, to, .. } => self.send_operation(op, *to),
            ClusterMsg::Crash(node) => self.post(to_node(*node, "chaos/crash"), String::new(), Crash),
            ClusterMsg::Pause(node) => {
                self.post(to_node(*node, "chaos/pause"), json!({ "ms": PAUSE_MS }).to_string(), Reported)
            }
            ClusterMsg::Isolate(node) => self.set_links(true, |from, to| from == *node || to == *node),
            ClusterMsg::Rejoin(node) => self.set_links(false, |from, to| from == *node || to == *node),
            ClusterMsg::Cut { from, to } => self.set_links(true, |a, b| (a, b) == (*from, *to)),
            ClusterMsg::Heal { from, to } => self.set_links(false, |a, b| (a, b) == (*from, *to)),
            ClusterMsg::HealAll => self.set_links(false, |_, _| true),
            ClusterMsg::Partition(group) => {
                // As in a simulation, this also heals the links within each side.
                self.set_links(false, |a, b| group.contains(&a) == group.contains(&b));
                self.set_links(true, |a, b| group.contains(&a) != group.contains(&b));
            }
            ClusterMsg::TransferTo(node) => {
                self.post(to_leader("transfer"), json!({ "to": NodeId(*node) }).to_string(), Reported)
            }
            ClusterMsg::TakeSnapshot(node) => self.post(to_node(*node, "snapshot"), String::new(), Reported),
            ClusterMsg::Member { node, change } => {
                let list = match change {
                    MemberChange::Add => "add",
                    MemberChange::Learn => "learners",
                    MemberChange::Remove => "remove",
                };
                self.post(to_leader("members"), json!({ list: [NodeId(*node)] }).to_string(), Reported);
            }
            // All other actions have been refused before.
            _ => {}
        }
    }

    /// Cuts or heals these directions of links. The sending node of each direction does it.
    fn set_links(&mut self, cut: bool, is_meant: impl Fn(u32, u32) -> bool) {
        let nodes = 0..self.world().machines().len() as u32;
        for from in nodes.clone() {
            let peers: Vec<u32> = nodes.clone().filter(|to| *to != from && is_meant(from, *to)).collect();
            if peers.is_empty() {
                continue;
            }
            let names: Vec<NodeId> = peers.iter().copied().map(NodeId).collect();
            let body = json!({ "peers": names, "direction": "out" }).to_string();
            let path = to_node(from, if cut { "chaos/cut" } else { "chaos/heal" });
            let command = |to| {
                let (from, to, both) = (NodeId(from).into(), NodeId(to).into(), false);
                match cut {
                    true => Command::Cut { from, to, both },
                    false => Command::Heal { link: Some(LinkTargets { from, to, both }) },
                }
            };
            self.post(path, body, RequestEffect::Links(peers.into_iter().map(command).collect()));
        }
    }

    fn post(&mut self, path: String, body: String, effect: RequestEffect) {
        let number = self.requests.begin(effect);
        self.requests.out.push(ClusterRequest { number, method: "POST", path, body, expected: None });
    }

    /// Sends a client's request. The page itself records when the request starts and ends.
    fn send_operation(&mut self, op: &Op, to: Option<u32>) {
        if matches!(&**op.key(), "." | "..") {
            return self.refusal = Some(text::UNREACHABLE_KEY.to_owned());
        }
        let (method, expected) = match op {
            Op::Append { .. } => return self.refusal = Some(text::live::NO_APPEND.to_owned()),
            Op::Get { .. } => ("GET", None),
            Op::Delete { .. } => ("DELETE", None),
            Op::Set { .. } => ("PUT", None),
            Op::Cas { expected, .. } => ("PUT", Some(expected.as_deref().unwrap_or_default().to_owned())),
        };
        let node = to.map(|node| format!("cluster/node-{node}/")).unwrap_or_default();
        let path = format!("v1/{node}kv/{}?forward=true", encoded(op.key()));
        let body = op.value().map(ToString::to_string).unwrap_or_default();
        let at = self.live.as_ref().map_or(Micros::ZERO, LiveCluster::now);
        let number = self.requests.begin(RequestEffect::Operation(op.clone(), at));
        self.requests.out.push(ClusterRequest { number, method, path, body, expected });
        let (client, request) = (ClientId::new(YOU), number.into());
        self.add_own_event(at, EventKind::Invoke { client, request, op: op.clone() });
    }

    /// Handles the answer to a request.
    pub(super) fn handle_cluster_reply(&mut self, reply: &ClusterReply) {
        let ClusterReply { number, status, by, index, took_us, text } = reply;
        let now = self.live.as_ref().map_or(Micros::ZERO, LiveCluster::now);
        let place = self.requests.under_way.iter().position(|(of, _)| of == number);
        let (op, since) = match place.map(|place| self.requests.under_way.remove(place).1) {
            Some(RequestEffect::Operation(op, since)) => (op, since),
            // A node that crashes cannot answer.
            Some(RequestEffect::Crash) if *status == 504 => return,
            _ if *status >= 400 => return self.refusal = Some(detail_of(text)),
            Some(RequestEffect::Links(commands)) if *status > 0 => {
                return commands
                    .into_iter()
                    .for_each(|command| self.add_own_event(now, EventKind::Fault(command)));
            }
            _ => return,
        };
        let result = match (status, &op) {
            (200..300, Op::Get { .. }) => Ok(Outcome::Value(Some(Arc::from(text.as_str())))),
            (404, Op::Get { .. }) => Ok(Outcome::Value(None)),
            (404, Op::Delete { .. }) => Ok(Outcome::Done),
            (412, _) => Ok(Outcome::Swapped(false)),
            (200..300, Op::Cas { .. }) => Ok(Outcome::Swapped(true)),
            (200..300, _) => Ok(Outcome::Done),
            _ if field_of(text, "outcome").as_deref() == Some("not_applied") => Err(ClientError::Rejected),
            _ => Err(ClientError::Unknown),
        };
        if result.is_err() && !text.is_empty() {
            self.refusal = Some(detail_of(text));
        }
        let served_by = by.strip_prefix("node-").and_then(|node| node.parse().ok());
        let served_by = served_by.map(|node| (NodeId(node), Index(*index)));
        let client = ClientId::new(YOU);
        let kind = EventKind::Return { client, request: (*number).into(), op, result, served_by };
        // Without an answer, the operation ends now.
        self.add_own_event(if *status == 0 { now } else { since + Micros(*took_us) }, kind);
    }

    /// Adds an event that the page itself has observed.
    fn add_own_event(&mut self, at: Micros, kind: EventKind) {
        let Some(live) = &mut self.live else { return };
        let event = Event { seq: 0, at, cause: None, node: None, term: Term::ZERO, kind };
        live.reader.add_own(event);
    }
}

/// Returns the path of a request to this node.
fn to_node(node: u32, what: &str) -> String {
    format!("v1/cluster/node-{node}/{what}")
}

/// Returns the path of a request that only the leader can carry out. Other nodes forward it.
fn to_leader(what: &str) -> String {
    format!("v1/{what}?forward=true")
}

/// Returns the explanation in an error response, or the whole response if it is not that of a node.
fn detail_of(problem: &str) -> String {
    field_of(problem, "detail").unwrap_or_else(|| problem.to_owned())
}

fn field_of(problem: &str, name: &str) -> Option<String> {
    let json: Value = serde_json::from_str(problem).ok()?;
    json[name].as_str().map(str::to_owned)
}

/// Percent-encodes a key for a path.
fn encoded(key: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte);
    let encode = |byte| if is_plain(byte) { char::from(byte).to_string() } else { format!("%{byte:02X}") };
    key.bytes().map(encode).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_a_part_of_an_address_whatever_is_in_it() {
        assert_eq!(encoded("a/b?c=ä.."), "a%2Fb%3Fc%3D%C3%A4..");
    }

    #[test]
    fn what_a_node_says_is_told_in_its_words() {
        let problem = r#"{"type":"about:blank","detail":"no leader is known","code":"no_leader"}"#;
        assert_eq!(detail_of(problem), "no leader is known");
        assert_eq!(detail_of("gone"), "gone");
        assert_eq!(detail_of(r#"{"detail":"the key \"a\\b\"","code":"x"}"#), r#"the key "a\b""#);
    }
}
