//! Be the server: a message arrives, and the student decides what Figure 2 says to do with it.
//!
//! A [`Case`] is a moment of a run. Its decision is read from a copy of the node that gets the message, so no rule of
//! Raft is stated here a second time. [`Consequence`] plays the same run without a rule.

mod consequence;
mod harm;
pub(crate) mod situation;
#[cfg(test)]
mod tests;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{
    AppendEntriesReply, AppendOutcome, Body, EntryId, Fact, Index, Input, Message, Node, NodeId, Output,
    Payload, RoleName, Switchable, Term, VoteRefusal,
};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Event, EventKind, NetworkPayload, World};
use serde::{Deserialize, Serialize};

pub use self::consequence::Consequence;
pub use self::harm::Harm;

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
    /// The number of servers in the run, including those that do not vote.
    pub servers: usize,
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
        let before = machine.node()?.clone();
        let mut after = before.clone();
        let mut out = Output::default();
        after.step(machine.to_local(at), Input::Message(message.clone()), &mut out);
        Some(Delivery {
            message: message.clone(),
            before,
            after,
            facts: out.facts,
            servers: world.machines().len(),
        })
    }
}

/// Nodes cannot be compared, so the facts stand for them.
impl PartialEq for Delivery {
    fn eq(&self, other: &Delivery) -> bool {
        self.message == other.message && self.facts == other.facts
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
            // A case needs the state before its message arrives, but only the step shows which message is next. So
            // a case is prepared for each message that is due.
            let world = run.world();
            let mut due = Vec::new();
            for flight in world.flights() {
                if let NetworkPayload::Peer(message) = &*flight.payload
                    && flight.arrives_at == at
                    && wanted(message)
                    && let Some(case) = Case::of(world, at, message)
                {
                    due.push((flight.id, case));
                }
            }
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
        let server = Server::of(before);
        let decision = decision_in(&delivery, &server.log)?;
        Some(Case { at, server, from: message.from, term: message.term, content, decision, delivery })
    }

    /// The `match_index` of each follower, once the leader has read the message.
    pub fn matches(&self) -> Vec<(NodeId, Index)> {
        let mut matches = self.server.matches.clone();
        for (follower, index) in &mut matches {
            if *follower == self.from
                && let Content::Stored { match_index } = self.content
            {
                *index = match_index;
            }
        }
        matches
    }
}

/// Reads the receiver's decision from the facts of a delivery. `None` if Figure 2 alone does not explain it.
fn decision_in(delivery: &Delivery, log_before: &[EntryId]) -> Option<Decision> {
    let Delivery { message, before, after, facts, .. } = delivery;
    for fact in facts {
        match fact {
            Fact::VoteGranted { .. } => return Some(Decision::GrantVote),
            Fact::VoteRefused {
                why:
                    VoteRefusal::StaleTerm { .. }
                    | VoteRefusal::AlreadyVoted { .. }
                    | VoteRefusal::LogNotUpToDate { .. },
                ..
            } => return Some(Decision::RefuseVote),
            Fact::AppendAccepted { .. } => {
                let gone = log_before.iter().filter(|entry| !after.log().holds(**entry));
                return Some(Decision::AcceptEntries { removed: gone.map(|entry| entry.index).collect() });
            }
            Fact::MatchAdvanced { .. } if counts_everybody(before) => {
                return Some(Decision::CommitIndex(after.commit_index()));
            }
            _ => {}
        }
    }
    let refuses_entries = matches!(message.body, Body::AppendEntries(_))
        && facts
            .iter()
            .any(|fact| matches!(fact, Fact::AppendRefused { .. } | Fact::StaleTermIgnored { .. }));
    refuses_entries.then_some(Decision::RefuseEntries)
}

/// Whether this leader counts its whole log and every follower alike, as in Figure 2.
fn counts_everybody(leader: &Node<Switchable>) -> bool {
    let configuration = leader.configuration();
    leader.durable_index() == leader.log().last().index
        && !configuration.is_joint()
        && configuration.is_voter(leader.id())
        && leader.progress().all(|(id, progress)| configuration.is_voter(id) && progress.forgetful.is_none())
}
