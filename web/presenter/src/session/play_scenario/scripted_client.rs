//! Keeps the scripted client out of the visitor's way: it stops at their first action, and never overwrites their value.

use mini_raft_core::kv::Op;
use mini_raft_core::sim::{Client, Command, EventKind};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;

use super::{CITIES, is, is_scripted};
use crate::analysis::requests::SCRIPTED_CLIENT;
use crate::session::branches::Edit;
use crate::session::{ActiveRun, Player};
use crate::t;

/// Longer than a client retries a request.
const LOOK_AHEAD: Micros = Micros::from_millis(11_000);

/// Whether the client must send nothing new. Once the visitor has acted, the cluster is theirs: after a fault, the
/// client's requests would pile up, and later overwrite theirs.
fn should_stop_client(run: &ActiveRun) -> bool {
    is(&run.scenario) && run.present().last_deed().is_some()
}

/// Drops the client's later requests if it should stop.
pub(in crate::session) fn stop_client_if_needed(run: &mut ActiveRun) {
    if should_stop_client(run) {
        run.edit(|branches, _| drop_later_requests(branches.timeline_mut()));
    }
}

/// Runs a change of the branches. If that undoes or redoes what stopped the client, the client resumes or stops again.
pub(in crate::session) fn keep_client_in_step(
    player: &mut Player,
    change: impl FnOnce(&mut Player) -> Option<Edit>,
) {
    let was_stopped = should_stop_client(&player.run);
    match change(player) {
        Some(Edit::Undone) if was_stopped => resume_client(&mut player.run),
        Some(Edit::Redone) if should_stop_client(&player.run) => {
            stop_client_if_needed(&mut player.run);
            delete_twin(&mut player.run);
        }
        _ => return,
    }
    player.enter_branch(player.run.now());
}

/// Deletes the branch that an undo has left behind, if the present one has become the same run.
fn delete_twin(run: &mut ActiveRun) {
    let journal = run.timeline().journal();
    let twin =
        run.branches().others().find(|(branch, other)| branch.name.is_none() && other.journal() == journal);
    if let Some(id) = twin.map(|(branch, _)| branch.id) {
        run.delete_branch(id);
    }
}

/// Gives the client its later requests back, if what has just been undone was what stopped it.
fn resume_client(run: &mut ActiveRun) {
    // A branch with a known future has all the requests that belong to that future.
    if should_stop_client(run) || !run.timeline().is_at_end() {
        return;
    }
    let kept = run.timeline().journal().iter().filter(|(_, command)| is_scripted(command)).count();
    let scripted = run.scenario.moments().into_iter().filter(|(_, command)| is_scripted(command));
    let dropped: Vec<_> = scripted.skip(kept).collect();
    if run.later_steps().is_empty()
        && dropped.first().is_some_and(|(at, _)| *at > run.now())
        && let Some(timeline) = with_later_steps(run.timeline(), &dropped)
    {
        run.edit(|branches, _| *branches.timeline_mut() = timeline);
    }
}

/// Returns the moment from which a request of these commands cannot overtake the client's, if that is still to come.
pub(in crate::session) fn end_of_race(run: &ActiveRun, commands: &[Command]) -> Option<Micros> {
    let (least, most) = run.world().network().default_setup().latency;
    let at = client(run)?.operation()?.started_at + (most - least) + Micros(1);
    let has_request = commands.iter().any(|command| matches!(command, Command::Request { .. }));
    (has_request && at > run.now()).then_some(at)
}

/// Returns why the visitor must wait with these commands: a request that the client has yet to send or to repeat would
/// overwrite their value. With [`CITIES`], that takes other settings, such as a network that loses messages.
pub(in crate::session) fn why_forbidden(run: &ActiveRun, commands: &[Command]) -> Option<&'static str> {
    let [.., Command::Request { op, .. }] = commands else { return None };
    let client = client(run)?;
    let key = client.operation()?.op.key();
    // The script of cities never repeats a request, so only one in its queue could come later.
    if matches!(op, Op::Get { .. }) || op.key() != key || (&**key == CITIES.key && client.queued() == 0) {
        return None;
    }
    // A trial in a copy of the run shows whose write to the key gets the highest index in the log.
    let mut trial = run.timeline().clone();
    let mut events = Vec::new();
    trial.act(commands, &mut events).ok()?;
    drop_later_requests(&mut trial);
    trial.seek(run.now() + LOOK_AHEAD, &mut events);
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

fn client(run: &ActiveRun) -> Option<&Client> {
    let client = run.world().clients().find(|client| &*client.id().0 == SCRIPTED_CLIENT)?;
    is(&run.scenario).then_some(client)
}

fn drop_later_requests(timeline: &mut Timeline) {
    for position in (timeline.present().journal().len()..timeline.journal().len()).rev() {
        if is_scripted(&timeline.journal()[position].1) {
            timeline.leave_out_later(position..position + 1);
        }
    }
}

/// Plays a run without actions of the visitor again up to its present, with more steps to come. `None` if that gives
/// another past, as when a step shares its microsecond with the present.
fn with_later_steps(timeline: &Timeline, later: &[(Micros, Command)]) -> Option<Timeline> {
    let present = timeline.present();
    let mut events = Vec::new();
    let mut again =
        Timeline::new(present.world().setup().clone(), [timeline.journal(), later].concat(), &mut events);
    again.seek(present.now(), &mut events);
    (again.present().journal() == present.journal()).then_some(again)
}
