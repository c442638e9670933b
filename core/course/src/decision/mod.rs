//! Be the server: a message arrives, and the student decides what Figure 2 says to do with it.
//!
//! A [`Case`] is a moment of a run. Its decision is read from a copy of the node that gets the message, so no rule of
//! Raft is stated here a second time. [`Consequence`] plays the same run without a rule.

mod consequence;
pub(crate) mod situation;
#[cfg(test)]
mod tests;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{
    AppendEntriesReply, AppendOutcome, Body, EntryId, Fact, Index, Input, Message, Node, NodeId, Output,
    Payload, RoleName, Switchable, Term, VoteRefusal,
};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Event, EventKind, Flight, NetworkPayload, World};
use serde::{Deserialize, Serialize};

pub use self::consequence::{Consequence, Harm};

/// The highest index that a case may name, so that its logs fit on a card.
pub(crate) const INDEX_MAX: Index = Index(12);

/// What a server does with a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Decision {
    /// It answers a RequestVote with yes.
    GrantVote,
    /// It answers a RequestVote with no.
    RefuseVote,
    /// It answers an AppendEntries with success.
    AcceptEntries {
        /// The indexes of its own entries that are gone afterwards, in ascending order.
        removed: Vec<Index>,
    },
    /// It answers an AppendEntries with failure, and leaves its log as it is.
    RefuseEntries,
    /// It leads, and has this commit index afterwards.
    CommitIndex(Index),
}

/// A server, the message that it gets, and what it does.
#[derive(Clone, Debug, PartialEq)]
pub struct Case {
    /// When the message arrives.
    pub at: Micros,
    /// The server before that.
    pub server: Server,
    /// The sender of the message.
    pub from: NodeId,
    /// The term of the message.
    pub term: Term,
    pub content: Content,
    /// What the server does.
    pub decision: Decision,
    /// The whole message, and all that it changes.
    pub delivery: Delivery,
}

/// Any message between servers, and what its receiver makes of it.
#[derive(Clone, Debug)]
pub struct Delivery {
    pub message: Message,
    pub before: Node<Switchable>,
    pub after: Node<Switchable>,
    /// The rules that the receiver applies, with their values.
    pub facts: Vec<Fact>,
}

/// What a server knows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Server {
    pub id: NodeId,
    pub role: RoleName,
    pub term: Term,
    /// Its vote in that term.
    pub voted_for: Option<NodeId>,
    pub log: Vec<EntryId>,
    pub commit_index: Index,
    /// The `match_index` of each follower, if it leads.
    pub matches: Vec<(NodeId, Index)>,
}

/// The part of a message that the decision depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    Vote {
        /// The candidate's last entry.
        last: EntryId,
    },
    Entries {
        /// The entry before the new ones.
        previous: EntryId,
        entries: Vec<EntryId>,
        /// Whether none of them changes anything.
        are_noops: bool,
    },
    /// The reply of a follower that has accepted entries.
    Stored {
        /// The index up to which it has the leader's log.
        match_index: Index,
    },
}

impl Delivery {
    /// Lets a copy of the receiver handle a message at this moment. `None` if it is down.
    pub fn of(world: &World, at: Micros, message: &Message) -> Option<Delivery> {
        let machine = world.machine(message.to)?;
        let (mut node, mut out) = (machine.node()?.clone(), Output::default());
        let before = node.clone();
        node.step(machine.to_local(at), Input::Message(message.clone()), &mut out);
        Some(Delivery { message: message.clone(), before, after: node, facts: out.facts })
    }
}

/// Nodes cannot be compared, so the facts stand for them.
impl PartialEq for Delivery {
    fn eq(&self, other: &Delivery) -> bool {
        (&self.message, &self.facts) == (&other.message, &other.facts)
    }
}

impl Server {
    pub fn last(&self) -> EntryId {
        self.log.last().copied().unwrap_or(EntryId::ZERO)
    }

    fn of(node: &Node<Switchable>) -> Server {
        Server {
            id: node.id(),
            role: node.role(),
            term: node.current_term(),
            voted_for: node.voted_for(),
            log: node.log().iter_from(node.log().first_index()).map(|entry| entry.id()).collect(),
            commit_index: node.commit_index(),
            matches: node.progress().map(|(id, progress)| (id, progress.match_index)).collect(),
        }
    }
}

impl Content {
    /// The highest index that the message names.
    pub fn last_index(&self) -> Index {
        match self {
            Content::Vote { last } => last.index,
            Content::Entries { previous, entries, .. } => entries.last().unwrap_or(previous).index,
            Content::Stored { match_index } => *match_index,
        }
    }

    fn of(body: &Body) -> Option<Content> {
        Some(match body {
            Body::RequestVote(request) => Content::Vote { last: request.last_log },
            Body::AppendEntries(request) => Content::Entries {
                previous: request.prev_log,
                entries: request.entries.iter().map(|entry| entry.id()).collect(),
                are_noops: request.entries.iter().all(|entry| entry.payload == Payload::Noop),
            },
            Body::AppendEntriesReply(AppendEntriesReply {
                outcome: AppendOutcome::Success { match_index },
                ..
            }) => Content::Stored { match_index: *match_index },
            _ => return None,
        })
    }
}

impl Case {
    /// Plays the run until a message that is `wanted` has been decided, and returns that case. `None` if there is none
    /// up to `until`.
    pub(crate) fn next(
        run: &mut Run,
        until: Micros,
        wanted: &dyn Fn(&Message) -> bool,
        events: &mut Vec<Event>,
    ) -> Option<Case> {
        while let Some(at) = run.next_at().filter(|at| *at <= until) {
            let world = run.world();
            let case = |flight: &Flight| match &*flight.payload {
                NetworkPayload::Peer(message) if flight.arrives_at == at && wanted(message) => {
                    Some((flight.id, Case::of(world, at, message)?))
                }
                _ => None,
            };
            // Only the events tell which of the items of one moment is the next.
            let due: Vec<(u64, Case)> = world.flights().filter_map(case).collect();
            let first = events.len();
            run.step(events);
            if let Some(EventKind::Deliver { message, .. }) = events.get(first).map(|event| &event.kind)
                && let Some((_, case)) = due.into_iter().find(|(id, _)| id == message)
            {
                return Some(case);
            }
        }
        None
    }

    /// Lets a copy of the receiver decide. `None` if that takes more than Figure 2 and what a case shows.
    fn of(world: &World, at: Micros, message: &Message) -> Option<Case> {
        let content = Content::of(&message.body)?;
        let before = world.machine(message.to)?.node()?;
        let log = before.log();
        if log.snapshot().is_some() || log.last().index.max(content.last_index()) > INDEX_MAX {
            return None;
        }
        let delivery = Delivery::of(world, at, message)?;
        let (server, Delivery { after, facts, .. }) = (Server::of(before), &delivery);
        let decision = facts.iter().find_map(|fact| match fact {
            Fact::VoteGranted { .. } => Some(Decision::GrantVote),
            Fact::VoteRefused {
                why:
                    VoteRefusal::StaleTerm { .. }
                    | VoteRefusal::AlreadyVoted { .. }
                    | VoteRefusal::LogNotUpToDate { .. },
                ..
            } => Some(Decision::RefuseVote),
            Fact::AppendAccepted { .. } => {
                let gone = server.log.iter().filter(|entry| !after.log().holds(**entry));
                Some(Decision::AcceptEntries { removed: gone.map(|entry| entry.index).collect() })
            }
            Fact::MatchAdvanced { .. } if counts_everybody(before) => {
                Some(Decision::CommitIndex(after.commit_index()))
            }
            _ => None,
        });
        let is_refused =
            |fact: &Fact| matches!(fact, Fact::AppendRefused { .. } | Fact::StaleTermIgnored { .. });
        let refusal = matches!(content, Content::Entries { .. }) && facts.iter().any(is_refused);
        let decision = decision.or(refusal.then_some(Decision::RefuseEntries))?;
        Some(Case { at, server, from: message.from, term: message.term, content, decision, delivery })
    }

    /// The `match_index` of each follower, once the leader has read the message.
    pub fn matches(&self) -> Vec<(NodeId, Index)> {
        let updated = |(id, before): &(NodeId, Index)| match self.content {
            Content::Stored { match_index } if *id == self.from => (*id, match_index),
            _ => (*id, *before),
        };
        self.server.matches.iter().map(updated).collect()
    }
}

/// Whether this leader counts its whole log and every follower alike, as in Figure 2.
fn counts_everybody(leader: &Node<Switchable>) -> bool {
    let configuration = leader.configuration();
    leader.durable_index() == leader.log().last().index
        && !configuration.is_joint()
        && configuration.is_voter(leader.id())
        && leader.progress().all(|(id, progress)| configuration.is_voter(id) && progress.forgetful.is_none())
}
