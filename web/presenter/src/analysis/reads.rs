//! The user's reads. They make no entry, so only their messages tell of them.

use std::sync::Arc;

use mini_raft_protocol::NodeId;
use mini_raft_sim::cluster::event::ClientAnswer;
use mini_raft_sim::cluster::{Client, Endpoint, Event, EventKind, Flight, NetworkPayload, World};
use mini_raft_sim::kv::{Op, Outcome};

use super::visitor::own_clients;
use crate::msg::is_you;

/// The answer to a read of the user.
#[derive(Clone, Debug, PartialEq)]
pub struct ReadAnswer {
    pub server: NodeId,
    /// `None` if the key is not set.
    pub value: Option<Arc<str>>,
}

/// Whether the user waits for this server to answer a read.
pub(super) fn is_reading_at(world: &World, server: NodeId) -> bool {
    let mut open = own_clients(world).filter_map(Client::operation);
    open.any(|operation| operation.to == server && matches!(operation.op, Op::Get { .. }))
}

/// Returns an answer that is on its way to the user. One to a read that has timed out does not count: nobody gets it.
pub(super) fn answer_in_flight(world: &World) -> Option<ReadAnswer> {
    world.flights().find_map(|flight| answer_in(flight, world))
}

fn answer_in(flight: &Flight, world: &World) -> Option<ReadAnswer> {
    let NetworkPayload::Reply { client, request, answer } = &*flight.payload else { return None };
    let ClientAnswer::Done { outcome: Outcome::Value(value), .. } = answer else { return None };
    let Endpoint::Node(server) = flight.from else { return None };
    let open = own_clients(world).find(|own| own.id() == client)?.operation()?;
    (open.request == *request).then(|| ReadAnswer { server, value: value.clone() })
}

/// Returns the answer that reaches the user with this event.
pub(super) fn arrived_answer(event: &Event) -> Option<ReadAnswer> {
    let EventKind::Return { client, result: Ok(Outcome::Value(value)), served_by, .. } = &event.kind else {
        return None;
    };
    let (server, _) = (*served_by)?;
    is_you(client).then(|| ReadAnswer { server, value: value.clone() })
}
