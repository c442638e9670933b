//! The possible futures of a moment. A worker simulates them, and the user can open each as a branch.

mod question;
#[cfg(test)]
mod tests;

use mini_raft_core::odds::Awaited;
use mini_raft_core::raft::{Index, NodeId};
use mini_raft_core::sim::{Command, Machine};
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::{BranchId, Timeline};

pub use self::question::{FUTURES, Futures, answer};
use self::question::{hear, question};
use super::PageSession;
use super::scenario::scenario_of;
use crate::model::log::running;
use crate::msg::{OddsMsg, Selection};
use crate::text;

/// Length of a future, in maximum election timeouts. It leaves time for some failed elections.
const TIMEOUTS: u64 = 10;
/// Maximum length of a future.
const SPAN_MAX: Micros = Micros::from_millis(30_000);

/// The requested futures, and the next task for the worker.
#[derive(Default)]
pub(super) struct OddsState {
    futures: Option<Futures>,
    /// The run at the moment of the request, and its branch. Futures are opened from there, even if the user has moved
    /// on.
    past: Option<(Timeline, BranchId)>,
    task: Option<WorkerTask>,
}

/// A task for the page's worker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WorkerTask {
    /// Answer this question.
    Answer(String),
    /// Stop the simulation of futures.
    Stop,
}

impl PageSession {
    /// The futures that the user requested last.
    pub fn futures(&self) -> Option<&Futures> {
        self.odds.futures.as_ref()
    }

    /// Takes the next task for the worker.
    pub fn take_worker_task(&mut self) -> Option<WorkerTask> {
        self.odds.task.take()
    }

    /// Gives the worker a task, in place of the present one.
    pub(super) fn give_task(&mut self, task: WorkerTask) {
        self.odds.task = Some(task);
    }

    pub(super) fn look_ahead(&mut self, msg: OddsMsg) {
        match msg {
            OddsMsg::Start => {
                // There is only one worker.
                self.end_hunt();
                self.ask_for_futures();
            }
            OddsMsg::Stop => {
                self.odds.task = Some(WorkerTask::Stop);
                if let Some(futures) = &mut self.odds.futures {
                    futures.is_running = false;
                }
            }
            OddsMsg::Open(seed) => self.open_future(seed),
        }
    }

    pub(super) fn on_worker_output(&mut self, part: &str) {
        if self.hear_of_hunt(part) {
            return;
        }
        if let Some(futures) = self.odds.futures.as_mut().filter(|futures| futures.is_running) {
            hear(part, futures);
        }
    }

    fn ask_for_futures(&mut self) {
        if self.is_record() {
            self.refusal = Some(text::record::NO_FUTURES.to_owned());
            return;
        }
        self.set_playing(false);
        // Everything at the present moment must happen before its futures begin.
        self.go_to(self.now());
        let mut past = self.branches.timeline().clone();
        past.give_up_future();
        let mut scenario = scenario_of(&self.scenarios[self.current], &past);
        // The worker needs no expectations, and no time after the last step.
        scenario.expect.clear();
        scenario.until = scenario.steps.iter().fold(Micros(1), |latest, step| latest.max(step.at));
        let longest = scenario.setup.config.election_timeout.1;
        let futures = Futures {
            now: self.now(),
            span: Micros(longest.0 * TIMEOUTS).min(SPAN_MAX),
            entry: self.awaited(),
            known: Vec::new(),
            is_running: true,
            error: String::new(),
        };
        self.odds = OddsState {
            task: Some(WorkerTask::Answer(question(&scenario, &futures))),
            futures: Some(futures),
            past: Some((past, self.branches.current().id)),
        };
    }

    /// Returns the log entry whose commit the futures are examined for: the selected one, or the next one to be
    /// committed if that is committed already.
    fn awaited(&self) -> Awaited {
        let world = self.world();
        let next = Awaited::next(world);
        let Selection::Entry { node, index } = self.selection else { return next };
        let node = world.machine(NodeId(node)).and_then(Machine::node);
        let term = node.and_then(|node| node.log().term_at(Index(index)));
        let is_open = running(world).all(|node| node.commit_index() < Index(index));
        if term.is_some() && is_open { Awaited { index: Index(index), term } } else { next }
    }

    fn open_future(&mut self, seed: u64) {
        let Some((past, branch)) = self.odds.past.clone() else { return };
        self.set_playing(false);
        match self.branches.act_in(past, branch, &[Command::Chance { seed }], &mut self.fresh) {
            Ok(()) => {
                self.after_a_change_of_the_past(self.last_deed_at());
                self.set_playing(true);
            }
            Err(why) => self.refusal = Some(why),
        }
    }
}
