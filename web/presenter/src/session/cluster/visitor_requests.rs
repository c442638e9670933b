//! Sends the visitor's requests so that they reach the log in order.
//!
//! Requests queue at one client, which retries each until it has an answer. A leader that cannot commit is asked only
//! once, because each retry would add an entry. Such a request is never sent again, so the next one need not wait for
//! its answer, and takes an idle client.

use mini_raft_core::kv::ClientId;
use mini_raft_core::raft::{NodeId, RoleName};
use mini_raft_core::sim::{Command, Endpoint, World};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{Branches, Timeline};
use mini_raft_course::experiments::CLIENTS;
use mini_raft_sim::servers::{reaches_majority, voting_node};

use crate::analysis::election::can_elect;
use crate::analysis::visitor::{idle_client, is_at_limit, sending_client};
use crate::msg::is_you;
use crate::session::ActiveRun;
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
pub(super) fn end_of_race(run: &ActiveRun) -> Option<Micros> {
    let world = run.world();
    if sending_client(world).is_some() || is_at_limit(world) {
        return None;
    }
    let (least, most) = world.network().default_setup().latency;
    let requests =
        world.flights().filter(|flight| matches!(&flight.from, Endpoint::Client(id) if is_you(id)));
    // A user who delays a message by hand wants it to be overtaken.
    let last_arrival = requests.map(|flight| flight.arrives_at.min(flight.sent_at + most)).max()?;
    let mut at = last_arrival - least + RACE_MARGIN;
    // After a jump back in time, the new request must come before what the user did next in the old future.
    if let Some((next_at, _)) = run.timeline().journal().get(run.later_steps().start)
        && !run.timeline().is_at_end()
    {
        at = at.min(*next_at - Micros(1));
    }
    (at > world.now()).then_some(at)
}

/// Cancels the retries of the requests that were under way when their leader lost its majority.
pub(super) fn cancel_retries(run: &mut ActiveRun) {
    // The replay would discard a known future.
    if !run.timeline().is_at_end() {
        return;
    }
    for name in CLIENTS {
        if let Some(timeline) = with_request_asked_once(run.timeline(), name) {
            run.edit(|branches, _| *branches.timeline_mut() = timeline);
        }
    }
}

/// Plays the latest actions again, with this client's open request sent only once. The client has not repeated it yet,
/// so the past stays the same. `None` if the request needs no change.
///
/// For example, the visitor sends a write, and then isolates the leader before it answers. Each retry would add another
/// entry to that leader's log. The flag `once` is part of the request's command, so both actions are undone, and done
/// again with the flag set.
fn with_request_asked_once(timeline: &Timeline, name: &str) -> Option<Timeline> {
    let present = timeline.present();
    let mut events = Vec::new();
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
    let (position, _) = own.rev().nth(client.queued())?;

    // Undo the visitor's actions back to that request, change it, and do them all again.
    let mut earlier = Branches::new(timeline.clone());
    let mut actions = Vec::new();
    while let Some(action) =
        earlier.timeline().present().last_deed().filter(|action| action.place >= position)
    {
        earlier.undo(&mut events);
        actions.push(action);
    }
    // A request that came with a link is not one of the visitor's actions.
    let request = actions.last_mut().filter(|action| action.place == position)?;
    let [Command::Request { once, .. }] = &mut request.commands[..] else { return None };
    *once = true;
    let mut replay = earlier.timeline().clone();
    for action in actions.iter().rev() {
        replay.seek(action.at, &mut events);
        replay.act(&action.commands, &mut events).ok()?;
    }
    if replay.present().now() < present.now() {
        replay.seek(present.now(), &mut events);
    }
    // A different number of events means that the past has changed after all. The run then stays as it is.
    (replay.event_count() == timeline.event_count()).then_some(replay)
}

fn is_request_of(command: &Command, name: &str) -> bool {
    matches!(command, Command::Request { client, .. } if &*client.0 == name)
}

fn leads_without_majority(world: &World, id: NodeId) -> bool {
    voting_node(world, id).is_some_and(|node| node.role() == RoleName::Leader) && !reaches_majority(world, id)
}
