//! Keeps the scripted client out of the visitor's way: it stops at their first action, and never overwrites their value.

use mini_raft_protocol::time::Micros;
use mini_raft_sim::checked_run::Run;
use mini_raft_sim::cluster::{Client, Command, EventKind, World};
use mini_raft_sim::kv::Op;
use mini_raft_sim::timeline::Timeline;

use super::{CITIES, REQUESTS, is_in_script, is_scripted};
use crate::analysis::requests::SCRIPTED_CLIENT;
use crate::session::PageSession;
use crate::t;

/// Longer than a client retries a request.
const LOOK_AHEAD: Micros = Micros::from_millis(11_000);

/// Drops the client's later requests. Once the visitor has acted, the cluster is theirs: after a fault, the client's
/// requests would pile up, and later overwrite theirs.
pub(in crate::session) fn stop_client(draft: &mut Timeline) {
    draft.remove_later_steps(is_scripted);
}

impl PageSession {
    /// Whether an action has stopped the client by this moment of a branch.
    pub(crate) fn is_script_stopped(&self, branch: &Timeline, moment: &Run) -> bool {
        if self.has_run_of_lesson() || !self.run().scenario.steps.iter().any(is_in_script) {
            return false;
        }
        let requests =
            |steps: &[(Micros, Command)]| steps.iter().filter(|(_, command)| is_scripted(command)).count();
        let sent = requests(moment.journal());
        let has_acted = moment.journal().last().is_some_and(|(_, command)| !is_scripted(command));
        has_acted && sent < REQUESTS && sent == requests(branch.journal())
    }
}

/// Returns the moment from which a request of these commands cannot overtake the client's, if that is still to come.
pub(in crate::session) fn end_of_race(world: &World, commands: &[Command]) -> Option<Micros> {
    let (least, most) = world.network().default_setup().latency;
    let at = client(world)?.operation()?.started_at + (most - least) + Micros(1);
    let has_request = commands.iter().any(|command| matches!(command, Command::Request { .. }));
    (has_request && at > world.now()).then_some(at)
}

/// Returns why the visitor must wait with these commands: a request that the client has yet to send or to repeat would
/// overwrite their value. With [`CITIES`], that takes other settings, such as a network that loses messages.
pub(in crate::session) fn why_forbidden(draft: &Timeline, commands: &[Command]) -> Option<&'static str> {
    let [.., Command::Request { op, .. }] = commands else { return None };
    let client = client(draft.present().world())?;
    let key = client.operation()?.op.key();
    // The script of cities never repeats a request, so only one in its queue could come later.
    if matches!(op, Op::Get { .. }) || op.key() != key || (&**key == CITIES.key && client.queued() == 0) {
        return None;
    }
    // A trial in a copy of the run shows whose write to the key gets the highest index in the log.
    let mut trial = draft.clone();
    let mut events = Vec::new();
    trial.act(commands, &mut events).ok()?;
    stop_client(&mut trial);
    trial.seek(draft.present().now() + LOOK_AHEAD, &mut events);
    let ends = events.iter().filter_map(|event| match &event.kind {
        EventKind::Return { client, op, served_by, .. } if op.key() == key => {
            let is_scripted = &*client.0 == SCRIPTED_CLIENT;
            // A request that finds no majority now may get through at any time after a repair.
            Some((served_by.map_or(u64::MAX, |(_, index)| index.0), is_scripted))
        }
        _ => None,
    });
    let (_, is_scripted_last) = ends.max()?;
    // Translators: "app" is the name of a client.
    is_scripted_last.then(|| t!("app is still trying to change this key, and could overwrite your value: wait for its answer, or use another key"))
}

fn client(world: &World) -> Option<&Client> {
    world.clients().find(|client| &*client.id().0 == SCRIPTED_CLIENT)
}
