//! Turns what the user does to a real cluster into requests to its nodes, and handles the answers. All requests go
//! through the node that served the page.

use std::sync::Arc;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, NodeId, Term};
use mini_raft_sim::cluster::event::{ClientError, Event, EventKind};
use mini_raft_sim::kv::{ClientId, Op, Outcome};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

use super::Feed;
use super::cuts::{CutRequest, Directions, LinkChange};
use crate::analysis::requests::{Progress, Request, UserRequest};
use crate::msg::{ClusterMsg, ClusterReply, MemberChange, YOU};
use crate::session::outbox::ClusterRequest;
use crate::session::player::Notices;
use crate::text;

/// The characters to percent-encode: all except the unreserved ones of RFC 3986.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// How long a node stays paused, in milliseconds.
const PAUSE_MS: u32 = 5_000;

/// Number of ended operations that are kept. The page lists no more.
const ENDED_MAX: usize = 4;

/// The status of a reply if no HTTP response has arrived.
const NO_RESPONSE: u16 = 0;
const TEMPORARY_REDIRECT: u16 = 307;
const FIRST_ERROR_STATUS: u16 = 400;
const NOT_FOUND: u16 = 404;
const PRECONDITION_FAILED: u16 = 412;
const GATEWAY_TIMEOUT: u16 = 504;

/// The user's requests.
#[derive(Default)]
pub(super) struct Requests {
    last_number: u32,
    pending: Vec<(u32, RequestEffect)>,
    /// The latest operations that have ended. The record gets them only with the next lines of the cluster.
    ended: Vec<EndedOperation>,
}

struct EndedOperation {
    number: u32,
    op: Op,
    result: Result<Outcome, ClientError>,
    served_by: Option<(NodeId, Index)>,
    took: Micros,
}

/// What a request does, as far as the page needs to know when the answer arrives.
enum RequestEffect {
    /// An operation of a client, and when it started.
    Operation(Op, Micros),
    /// Cuts or heals links.
    Links(CutRequest),
    /// Reads a node's cuts. The user has not asked for it, and is not told if it fails.
    Status,
    Crash,
    /// Something that the nodes report themselves.
    Reported,
}

impl Requests {
    /// Returns the requests that do this to the cluster, or why there are none.
    pub(super) fn start(
        &mut self,
        msg: &ClusterMsg,
        feed: &mut Feed,
    ) -> Result<Vec<ClusterRequest>, &'static str> {
        use RequestEffect::{Crash, Reported};
        Ok(match msg {
            ClusterMsg::Request { op, to, once } => vec![self.operation(op, *to, !once, feed)?],
            ClusterMsg::Crash(node) => vec![self.post(to_node(*node, "chaos/crash"), String::new(), Crash)],
            ClusterMsg::Pause(node) => {
                vec![self.post(
                    to_node(*node, "chaos/pause"),
                    json!({ "ms": PAUSE_MS }).to_string(),
                    Reported,
                )]
            }
            ClusterMsg::Isolate(node) => {
                self.set_links(feed, LinkChange::Cut, |from, to| from == *node || to == *node)?
            }
            ClusterMsg::Rejoin(node) => {
                self.set_links(feed, LinkChange::Heal, |from, to| from == *node || to == *node)?
            }
            ClusterMsg::Cut { from, to } => {
                self.set_links(feed, LinkChange::Cut, |a, b| (a, b) == (*from, *to))?
            }
            ClusterMsg::Heal { from, to } => {
                self.set_links(feed, LinkChange::Heal, |a, b| (a, b) == (*from, *to))?
            }
            ClusterMsg::HealAll => self.set_links(feed, LinkChange::Heal, |_, _| true)?,
            ClusterMsg::CutBoth(a, b) | ClusterMsg::HealBoth(a, b) => {
                let change =
                    if matches!(msg, ClusterMsg::CutBoth(..)) { LinkChange::Cut } else { LinkChange::Heal };
                self.set_links(feed, change, |from, to| [(*a, *b), (*b, *a)].contains(&(from, to)))?
            }
            ClusterMsg::Partition(side) => {
                self.set_links(feed, LinkChange::Cut, |a, b| side.contains(&a) != side.contains(&b))?
            }
            ClusterMsg::TransferTo(node) => {
                vec![self.post(
                    to_leader(feed, "transfer?forward=true"),
                    json!({ "to": NodeId(*node) }).to_string(),
                    Reported,
                )]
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
                vec![self.post(
                    to_leader(feed, "members?forward=true"),
                    json!({ list: [NodeId(*node)] }).to_string(),
                    Reported,
                )]
            }
            // All other actions have been refused before.
            _ => Vec::new(),
        })
    }

    /// Forgets the requests that belong to an earlier record.
    pub(super) fn forget_all(&mut self) {
        self.pending.clear();
        self.ended.clear();
    }

    /// Returns the open operations and the latest ended ones, the newest first.
    pub(super) fn operations(&self) -> Vec<UserRequest<'_>> {
        let mut operations = Vec::new();
        for (number, effect) in &self.pending {
            if let RequestEffect::Operation(op, _) = effect {
                let request = Request { op, server: None, progress: Progress::Waits, flaw: None };
                operations.push(UserRequest::outside_run(*number, request, Micros::ZERO, None));
            }
        }
        operations.reverse();
        for EndedOperation { number, op, result, served_by, took } in &self.ended {
            let (server, index) = served_by.unzip();
            let request = Request { op, server, progress: Progress::Ended(result), flaw: None };
            let ended = UserRequest::outside_run(*number, request, *took, index);
            operations.insert(operations.partition_point(|other| other.number > ended.number), ended);
        }
        operations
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
                let took = Micros(reply.took_us);
                if self.ended.len() == ENDED_MAX {
                    self.ended.remove(0);
                }
                let number = reply.number;
                self.ended.push(EndedOperation {
                    number,
                    op: op.clone(),
                    result: result.clone(),
                    served_by,
                    took,
                });
                add_own_event(
                    feed,
                    since + took,
                    EventKind::Return { client, request, op, result, served_by },
                );
            }
            Some(RequestEffect::Status) => {
                let Some(feed) = feed else { return };
                feed.cuts.on_status(reply.number, &reply.text);
                feed.identity.on_status(&reply.text);
            }
            None => {}
            // A node that crashes cannot answer.
            Some(RequestEffect::Crash) if reply.status == GATEWAY_TIMEOUT => {}
            _ if reply.status >= FIRST_ERROR_STATUS => notices.refuse_in_english(detail_of(&reply.text)),
            Some(RequestEffect::Links(request)) if reply.status != NO_RESPONSE => {
                let Some(feed) = feed else { return };
                feed.cuts.on_confirmed(request);
            }
            _ => {}
        }
    }

    /// Returns a request for the status of each node whose cuts are due to be read.
    pub(super) fn poll_statuses(&mut self, feed: &mut Feed) -> Vec<ClusterRequest> {
        let now = feed.reader.record().until();
        let mut requests = Vec::new();
        for node in feed.cuts.due(feed.reader.world(), now) {
            let number = self.register(RequestEffect::Status);
            feed.cuts.on_poll(node, number, now);
            let path = to_node(node.0, "status");
            requests.push(ClusterRequest {
                number,
                method: "GET",
                path,
                body: String::new(),
                expected: None,
            });
        }
        requests
    }

    /// Cuts or heals these directions of links.
    fn set_links(
        &mut self,
        feed: &Feed,
        change: LinkChange,
        is_meant: impl Fn(u32, u32) -> bool,
    ) -> Result<Vec<ClusterRequest>, &'static str> {
        let plan = feed.cuts.plan(feed.reader.world(), change, &is_meant);
        if plan.is_empty() && change == LinkChange::Cut {
            return Err(text::live::NOBODY_TO_CUT.get());
        }
        Ok(plan.into_iter().map(|request| self.post_cut(request)).collect())
    }

    fn post_cut(&mut self, request: CutRequest) -> ClusterRequest {
        let (what, direction) = match request.directions {
            Directions { outgoing: true, incoming: true } => ("chaos/cut", "both"),
            Directions { outgoing: true, incoming: false } => ("chaos/cut", "out"),
            Directions { outgoing: false, incoming: true } => ("chaos/cut", "in"),
            Directions { outgoing: false, incoming: false } => ("chaos/heal", "both"),
        };
        let body = json!({ "peers": request.peers, "direction": direction }).to_string();
        self.post(to_node(request.node.0, what), body, RequestEffect::Links(request))
    }

    fn post(&mut self, path: String, body: String, effect: RequestEffect) -> ClusterRequest {
        ClusterRequest { number: self.register(effect), method: "POST", path, body, expected: None }
    }

    /// Returns a client's request. The page itself records when the request starts and ends.
    fn operation(
        &mut self,
        op: &Op,
        to: Option<u32>,
        forwards: bool,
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
        let what = format!("kv/{}?forward={forwards}", encoded(op.key()));
        let path = to.map_or_else(|| to_leader(feed, &what), |node| to_node(node, &what));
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

/// Turns the HTTP response to an operation into its result. After an error, the result is unknown unless the node says
/// that it has not applied the operation.
fn result_of(op: &Op, reply: &ClusterReply) -> Result<Outcome, ClientError> {
    match (reply.status, op) {
        // Behind a proxy, a condition may have failed because of an earlier attempt of the same write.
        (FIRST_ERROR_STATUS.., _) if field_of(&reply.text, "outcome").as_deref() == Some("unknown") => {
            Err(ClientError::Unknown)
        }
        (200..300, Op::Get { .. }) => Ok(Outcome::Value(Some(Arc::from(reply.text.as_str())))),
        // A node that is asked only once does not forward the request to the leader.
        (TEMPORARY_REDIRECT, _) => Err(ClientError::Rejected),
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

/// Returns the path of a request to the leader. While there is none, it goes to the node that serves the page.
fn to_leader(feed: &Feed, what: &str) -> String {
    match feed.reader.world().leader() {
        Some(leader) => to_node(leader.0, what),
        None => format!("v1/{what}"),
    }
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
