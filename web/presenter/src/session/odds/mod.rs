//! The possible futures of a moment. A worker simulates them, and the user can open each as a branch.

mod worker_protocol;

use mini_raft_course::odds::{Awaited, commands_of_future};
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, NodeId};
use mini_raft_sim::cluster::World;
use mini_raft_sim::servers::{is_committed, log_of};
use mini_raft_sim::timeline::Timeline;

pub use self::worker_protocol::{FUTURES, Futures, simulate_futures};
use self::worker_protocol::{read_output, request};
use super::outbox::{Outbox, WorkerTask};
use super::player::Player;
use super::run::scenario_of;
use crate::msg::{OddsMsg, Selection};
use crate::text;

/// Length of a future, in maximum election timeouts. It leaves time for some failed elections.
const TIMEOUTS: u64 = 10;
/// Maximum length of a future.
const SPAN_MAX: Micros = Micros::from_millis(30_000);

/// The futures that the user has asked for.
#[derive(Default)]
pub struct OddsState {
    futures: Option<Futures>,
    /// The run at the moment of the request. Futures are opened from there, even if the user has moved on.
    origin: Option<Timeline>,
}

impl OddsState {
    /// The futures that the user requested last.
    pub fn futures(&self) -> Option<&Futures> {
        self.futures.as_ref()
    }

    pub(super) fn update(
        &mut self,
        msg: OddsMsg,
        player: &mut Player,
        selection: Selection,
        outbox: &mut Outbox,
    ) {
        match msg {
            OddsMsg::Start => self.start(player, selection, outbox),
            OddsMsg::Stop => {
                outbox.worker_task = Some(WorkerTask::Stop);
                self.on_worker_lost();
            }
            OddsMsg::Open(seed) => self.open_future(seed, player),
        }
    }

    pub(super) fn on_worker_output(&mut self, part: &str) {
        if let Some(futures) = self.futures.as_mut().filter(|futures| futures.is_running) {
            read_output(part, futures);
        }
    }

    /// Forgets the futures of the run that has left the screen. They cannot become branches of another one.
    pub(super) fn on_new_run(&mut self, outbox: &mut Outbox) {
        if self.futures.as_ref().is_some_and(|futures| futures.is_running) {
            outbox.worker_task = Some(WorkerTask::Stop);
        }
        *self = OddsState::default();
    }

    /// Stops waiting for more futures.
    pub(super) fn on_worker_lost(&mut self) {
        if let Some(futures) = &mut self.futures {
            futures.is_running = false;
        }
    }

    /// Pauses, and asks the worker to simulate the futures of the present moment.
    fn start(&mut self, player: &mut Player, selection: Selection, outbox: &mut Outbox) {
        if player.run.is_recording() {
            player.notices.refuse(text::record::NO_FUTURES.get());
            return;
        }
        player.set_playing(false);
        // Everything at the present moment must happen before its futures begin.
        player.go_to(player.run.now());
        let run = &player.run;
        let past = run.branches().draft();
        let mut scenario = scenario_of(&run.scenario, &past);
        // The worker needs no expectations, no key moments, and no time after the last step.
        scenario.expect.clear();
        scenario.key_moments.clear();
        scenario.until = scenario.steps.iter().fold(Micros(1), |latest, step| latest.max(step.at));
        let longest = scenario.setup.config.election_timeout.1;
        let futures = Futures {
            now: run.now(),
            span: Micros(longest.0 * TIMEOUTS).min(SPAN_MAX),
            entry: awaited(run.world(), selection),
            known: Vec::new(),
            is_running: true,
            error: String::new(),
        };
        outbox.worker_task = Some(WorkerTask::Start(request(&scenario, &futures)));
        *self = OddsState { futures: Some(futures), origin: Some(past) };
    }

    /// Plays the future with this seed, from the moment for which the odds were asked.
    fn open_future(&self, seed: u64, player: &mut Player) {
        let Some(past) = self.origin.clone() else { return };
        player.set_playing(false);
        let commands = commands_of_future(past.present().world(), seed);
        // Undo returns to the branch that is on the screen now.
        let branch = player.run.branches().current().id;
        let left = player.run.timeline().clone();
        match player.run.edit(|branches, events| branches.act_in(past, branch, &commands, events)) {
            Ok(()) => {
                player.enter_other_past(&left);
                player.set_playing(true);
            }
            Err(error) => player.notices.refuse(text::refusal::of_command(error)),
        }
    }
}

/// Returns the log entry whose commit the futures are examined for: the selected one, or the next one to be committed
/// if that is committed already.
fn awaited(world: &World, selection: Selection) -> Awaited {
    let next = Awaited::next(world);
    let Selection::Entry { node, index } = selection else { return next };
    match world.machine(NodeId(node)).and_then(|machine| log_of(machine).get(Index(index))) {
        Some(entry) if !is_committed(world, entry.id()) => {
            Awaited { index: entry.index, term: Some(entry.term) }
        }
        _ => next,
    }
}
