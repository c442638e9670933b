//! The small moves: a timer runs out, a client asks, or a waiting message is delivered, lost or duplicated.

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::command::MessageFilter;
use mini_raft_sim::cluster::event::MessageKind;
use mini_raft_sim::cluster::{Command, Endpoint, EventKind, Operation, Target, World};
use mini_raft_sim::kv::{ClientId, Op};
use mini_raft_sim::scenario::limits;

use super::by_hand::{GAP, next_rest};
use super::election::leads;
use super::rehearsal::RESTART_TIMERS;
use super::{Refusal, idle_client};
use crate::trial::{Trial, only};

/// A move after which the messages that it causes wait. A message is named by its id.
#[derive(Clone, Debug, PartialEq)]
pub enum SmallMove {
    /// The server asks for votes in a new term. If it leads, it sends its heartbeats.
    TimeOut(NodeId),
    /// A client that has no open request sends this one.
    Ask {
        to: NodeId,
        op: Op,
    },
    /// The [client without an answer](unanswered_client) sends its request again, to this server.
    AskAgain(NodeId),
    Deliver(u64),
    Lose(u64),
    Duplicate(u64),
    /// All messages arrive, and all that they cause, until none waits.
    DeliverAll,
}

/// Returns the client that can ask again: the latest one without an answer. A short cut's client comes last.
pub fn unanswered_client(world: &World) -> Option<(&ClientId, &Operation)> {
    let open = world.clients().filter_map(|client| Some((client.id(), client.operation()?)));
    open.max_by_key(|(_, operation)| (!operation.is_asked_once(), operation.started_at))
}

impl Trial {
    /// Turns a small move into its commands, and gives them.
    pub(super) fn make_small(&mut self, wanted: &SmallMove) -> Result<(), Refusal> {
        let world = self.run.world();
        let commands = match *wanted {
            SmallMove::TimeOut(node) if leads(world, node) => vec![Command::Timeout { node: node.into() }],
            // The second command has no effect while timers wait. It tells this move from a heartbeat in the journal.
            SmallMove::TimeOut(node) => vec![Command::Timeout { node: node.into() }, RESTART_TIMERS],
            SmallMove::Ask { to, ref op } => {
                vec![Command::Request {
                    client: idle_client(world),
                    op: op.clone(),
                    to: to.into(),
                    once: false,
                }]
            }
            SmallMove::AskAgain(to) => {
                let (client, open) = unanswered_client(world).ok_or(Refusal::NotWaiting)?;
                vec![Command::Request {
                    client: client.clone(),
                    op: open.op.clone(),
                    to: to.into(),
                    once: false,
                }]
            }
            SmallMove::Deliver(id) => vec![Command::Release(waiting(world, id)?)],
            SmallMove::Lose(id) => vec![Command::Drop(waiting(world, id)?)],
            SmallMove::Duplicate(id) => vec![Command::Duplicate(waiting(world, id)?)],
            SmallMove::DeliverAll => self.deliver_all()?,
        };
        self.give(commands)
    }

    /// Gives these commands at one moment, and waits until the world is at rest. After a refusal, nothing has changed.
    pub(super) fn give(&mut self, commands: Vec<Command>) -> Result<(), Refusal> {
        self.run.clone().act(&commands, &mut Vec::new()).map_err(Refusal::Impossible)?;
        self.advance(GAP);
        self.try_all(commands);
        self.advance(next_rest(&self.run) - self.run.now());
        Ok(())
    }

    /// Returns the commands that release the waiting messages, and let through all that these cause. A copy of the run
    /// shows how many that will be.
    fn deliver_all(&self) -> Result<Vec<Command>, Refusal> {
        let count = self.run.world().flights().filter(|flight| flight.held()).count() as u32;
        if count == 0 {
            return Err(Refusal::NotWaiting);
        }
        let release = Command::Release(MessageFilter { count, ..MessageFilter::UNLIMITED });
        let mut rehearsal = Trial::new(self.run.clone());
        rehearsal.give(vec![let_through(None, limits::COUNT as u32), release.clone()])?;
        let sent =
            rehearsal.events.iter().filter(|event| matches!(event.kind, EventKind::Send { .. })).count()
                as u64;
        match sent {
            0 => Ok(vec![release]),
            1..=limits::COUNT => Ok(vec![let_through(None, sent as u32), release]),
            _ => Err(Refusal::TooLong),
        }
    }
}

/// Returns the command that spares the next messages from waiting.
pub(super) fn let_through(kind: Option<MessageKind>, count: u32) -> Command {
    Command::Delay { filter: MessageFilter { kind, count, ..MessageFilter::UNLIMITED }, by: Micros::ZERO }
}

/// Selects a waiting message by its id. The other fields tell a reader of the steps which one that is.
fn waiting(world: &World, id: u64) -> Result<MessageFilter, Refusal> {
    let flight = world.flight(id).filter(|flight| flight.held()).ok_or(Refusal::NotWaiting)?;
    Ok(MessageFilter {
        kind: Some(flight.payload.kind()),
        from: server_at(&flight.from),
        to: server_at(&flight.to),
        ..only(flight)
    })
}

fn server_at(end: &Endpoint) -> Option<Target> {
    if let Endpoint::Node(node) = end { Some(Target::Node(*node)) } else { None }
}
