//! Sends the visitor's requests so that they reach the log in order.
//!
//! Requests queue at one client, which retries each until it has an answer. A leader that cannot commit is asked only
//! once, because each retry would add an entry. Such a request is never sent again, so the next one need not wait for
//! its answer, and takes an idle client.

use mini_raft_course::experiments::CLIENTS;
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{NodeId, RoleName};
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Command, Endpoint, World};
use mini_raft_sim::kv::ClientId;
use mini_raft_sim::servers::{reaches_majority, voting_node};
use mini_raft_sim::timeline::Timeline;

use crate::analysis::election::can_elect;
use crate::analysis::visitor::{idle_client, is_at_limit, sending_client};
use crate::msg::is_you;
use crate::text::request::too_many_open;

/// The least time between the arrivals of two requests. It leaves room to send a replacement a little earlier.
const RACE_MARGIN: Micros = Micros(10);

/// Gives a request to one of the visitor's clients, or says why none can take it.
pub(super) fn assign_client(command: &mut Command, world: &World) -> Result<(), String> {
    let Command::Request { client, to, once, .. } = command else { return Ok(()) };
    if let Some(sender) = sending_client(world) {
        // Queue behind the earlier request, even if the leader has lost its majority since.
        *client = sender.id().clone();
    } else {
        *client = ClientId::new(idle_client(world).ok_or_else(too_many_open)?);
        *once |= world.find(*to).is_ok_and(|id| leads_without_majority(world, id));
    }
    Ok(())
}

/// Returns the moment from which a new request cannot overtake an earlier one in the network, if that is still to come.
/// The run advances to that moment before the request is sent, by at most the spread of the latency.
pub(super) fn end_of_race(world: &World) -> Option<Micros> {
    if sending_client(world).is_some() || is_at_limit(world) {
        return None;
    }
    let (least, most) = world.network().default_setup().latency;
    let requests =
        world.flights().filter(|flight| matches!(&flight.from, Endpoint::Client(id) if is_you(id)));
    // A user who delays a message by hand wants it to be overtaken.
    let last_arrival = requests.map(|flight| flight.arrives_at.min(flight.sent_at + most)).max()?;
    let at = last_arrival - least + RACE_MARGIN;
    (at > world.now()).then_some(at)
}

/// Cancels the retries of the requests that were under way when their leader lost its majority.
///
/// For example, the visitor sends a write, and then isolates the leader before it answers. Each retry would add another
/// entry to that leader's log. The flag `once` is part of the request's command, so that step of the journal changes.
/// The client has not repeated the request yet, so the past stays the same.
pub(super) fn cancel_retries(draft: &mut Timeline) {
    for name in CLIENTS {
        if let Some((position, request)) = request_asked_once(draft.present(), name) {
            draft.amend(position, request);
        }
    }
}

/// Returns the position of this client's open request in the journal, and that request without retries. `None` if it
/// needs no change.
fn request_asked_once(present: &Run, name: &str) -> Option<(usize, Command)> {
    let client = present.world().clients().find(|client| &*client.id().0 == name)?;
    let open = client
        .operation()
        .filter(|operation| operation.attempts == 1 && operation.awaiting && !operation.is_asked_once())?;
    if !leads_without_majority(present.world(), open.to) {
        return None;
    }
    // Only a retry leads to the next leader, and so frees the requests in the queue.
    if client.queued() > 0 && can_elect(present.world()) {
        return None;
    }
    // The client's last requests in the journal still wait in its queue. The open one comes just before them.
    let own = present.journal().iter().enumerate().filter(|(_, (_, command))| is_request_of(command, name));
    let (position, (_, request)) = own.rev().nth(client.queued())?;
    let mut request = request.clone();
    if let Command::Request { once, .. } = &mut request {
        *once = true;
    }
    Some((position, request))
}

fn is_request_of(command: &Command, name: &str) -> bool {
    matches!(command, Command::Request { client, .. } if &*client.0 == name)
}

fn leads_without_majority(world: &World, id: NodeId) -> bool {
    voting_node(world, id).is_some_and(|node| node.role() == RoleName::Leader) && !reaches_majority(world, id)
}
