//! Makes the visitor's requests easy to follow: each adds one entry, and none waits behind a request that is stuck.

use mini_raft_core::kv::ClientId;
use mini_raft_core::raft::{NodeId, RoleName};
use mini_raft_core::sim::{Client, Command, World};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{Branches, Timeline};
use mini_raft_course::experiments::CLIENTS;
use mini_raft_sim::servers::{reaches_majority, voting_node};

use crate::session::ActiveRun;

/// A client that has not repeated its request after this time asks only once.
const RETRY_AFTER: Micros = Micros::from_millis(500);

/// Returns the first of the visitor's clients that is not stuck with a request that it sends only once.
pub(crate) fn free_client(world: &World) -> Option<&'static str> {
    CLIENTS
        .into_iter()
        .find(|name| !world.clients().any(|client| &*client.id().0 == *name && is_stuck(client, world)))
}

fn is_stuck(client: &Client, world: &World) -> bool {
    client
        .operation()
        .is_some_and(|operation| operation.attempts == 1 && world.now() > operation.started_at + RETRY_AFTER)
}

/// Makes a request easy to follow in Play. A leader that cannot commit is asked only once, because each repetition would
/// add an entry. Its client then waits long, so the next request is a guest's.
pub(in crate::session) fn simplify_request(command: &mut Command, world: &World) {
    let Command::Request { client, to, once, .. } = command else { return };
    *once |= world.find(*to).is_ok_and(|id| leads_without_majority(world, id));
    *client = ClientId::new(free_client(world).unwrap_or(CLIENTS[0]));
}

/// Does the same for the requests that were under way when their leader lost its majority.
pub(in crate::session) fn simplify_open_requests(run: &mut ActiveRun) {
    for name in CLIENTS {
        if let Some(timeline) = with_request_asked_once(run.timeline(), name) {
            run.edit(|branches, _| *branches.timeline_mut() = timeline);
        }
    }
}

/// Plays the latest actions again, with this client's open request sent only once. The client has not repeated it yet,
/// so the past stays the same. `None` if the request needs no change.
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
    // The client's last requests in the journal still wait in its queue. The open one comes just before them.
    let own = present.journal().iter().enumerate().filter(|(_, (_, command))| is_request_of(command, name));
    let (place, _) = own.rev().nth(client.queued())?;

    // Undo the visitor's actions back to that request, change it, and do them all again.
    let mut earlier = Branches::new(timeline.clone());
    let mut deeds = Vec::new();
    while let Some(deed) = earlier.timeline().present().last_deed().filter(|deed| deed.place >= place) {
        earlier.undo(&mut events);
        deeds.push(deed);
    }
    // A request that came with a link is no action of the visitor.
    let request = deeds.last_mut().filter(|deed| deed.place == place)?;
    let [Command::Request { once, .. }] = &mut request.commands[..] else { return None };
    *once = true;
    let mut again = earlier.timeline().clone();
    for deed in deeds.iter().rev() {
        again.seek(deed.at, &mut events);
        again.act(&deed.commands, &mut events).ok()?;
    }
    (again.event_count() == timeline.event_count()).then_some(again)
}

fn is_request_of(command: &Command, name: &str) -> bool {
    matches!(command, Command::Request { client, .. } if &*client.0 == name)
}

fn leads_without_majority(world: &World, id: NodeId) -> bool {
    voting_node(world, id).is_some_and(|node| node.role() == RoleName::Leader) && !reaches_majority(world, id)
}
