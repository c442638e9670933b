//! Reduces a scenario that fails to the smallest one that fails in the same way.
//!
//! This is delta debugging (Zeller and Hildebrandt, 2002). It leaves out steps in ever smaller groups, and then
//! simplifies everything else, as long as the same problem remains. It repeats both until nothing helps.

use mini_raft_protocol::NodeId;
use mini_raft_protocol::time::Micros;

use super::RECOVERY;
use super::coverage::Exercise;
use super::examine::{Finding, Wrong, examine};
use crate::cluster::{ByteLimits, Command, DiskSetup, Initial, Mix, NetworkSetup, NodeSetup, Setup, Target};
use crate::scenario::{Scenario, Step};

/// The result of minimizing a scenario.
#[derive(Clone, Debug)]
pub struct Minimized {
    /// The smallest scenario that was found.
    pub scenario: Scenario,
    /// What is wrong with it.
    pub finding: Finding,
    /// How many runs the search needed.
    pub runs: u64,
}

/// Searches for the smallest scenario that fails like `scenario` with `finding`, in at most `runs_max` runs.
pub fn minimize(scenario: &Scenario, finding: &Finding, runs_max: u64) -> Minimized {
    // The titles of key moments describe the whole run, and may be wrong for a part of it.
    let scenario = Scenario { key_moments: Vec::new(), ..scenario.clone() };
    let until = scenario.until;
    let best = Minimized { scenario, finding: finding.clone(), runs: 0 };
    let kept_from = match finding.wrong {
        Wrong::Stuck => Some(until - RECOVERY),
        _ => None,
    };
    let mut search = Minimizer { best, runs_max, kept_from };
    search.end_early();
    loop {
        let before = search.best.scenario.clone();
        search.leave_out_steps();
        search.leave_out_clients();
        search.simplify_world();
        search.shorten_given_logs();
        search.simplify_steps();
        if search.best.scenario == before || search.best.runs >= runs_max {
            return search.best;
        }
    }
}

struct Minimizer {
    best: Minimized,
    runs_max: u64,
    /// For a run without progress: when the faults end. The steps from then on must stay, because they repair the
    /// cluster; without them, missing progress would be no bug.
    kept_from: Option<Micros>,
}

impl Minimizer {
    /// Keeps a scenario if it still fails in the same way. Returns whether it does.
    fn try_one(&mut self, mut scenario: Scenario) -> bool {
        if self.best.runs >= self.runs_max || scenario == self.best.scenario {
            return false;
        }
        // A given state that cannot exist breaks properties by itself, and would hide the real cause.
        if has_impossible_start(&scenario.setup) && !has_impossible_start(&self.best.scenario.setup) {
            return false;
        }
        self.best.runs += 1;
        let Some(finding) = examine(&scenario, &mut Exercise::default()) else { return false };
        if !finding.is_like(&self.best.finding) {
            return false;
        }
        if can_end_run_at(finding.wrong) {
            scenario.end_at(finding.at);
        }
        self.best = Minimized { scenario, finding, runs: self.best.runs };
        true
    }

    fn try_change(&mut self, change: impl FnOnce(&mut Scenario)) -> bool {
        let mut scenario = self.best.scenario.clone();
        change(&mut scenario);
        self.try_one(scenario)
    }

    /// Ends the scenario at the violation, since nothing later matters, and drops its expectations.
    fn end_early(&mut self) {
        if can_end_run_at(self.best.finding.wrong) {
            let at = self.best.finding.at;
            self.best.scenario.end_at(at);
            self.try_change(|scenario| scenario.expect.clear());
        }
    }

    /// The number of steps that may be left out or changed. These come first.
    fn changeable_step_count(&self) -> usize {
        let steps = &self.best.scenario.steps;
        self.kept_from.map_or(steps.len(), |from| steps.partition_point(|step| step.at < from))
    }

    /// Tries to remove steps in groups, from the last to the first: halves, then quarters, and so on down to single
    /// steps.
    fn leave_out_steps(&mut self) {
        let mut size = self.changeable_step_count().div_ceil(2);
        while size > 0 {
            let mut end = self.changeable_step_count();
            while end > 0 {
                let begin = end.saturating_sub(size);
                self.try_change(|scenario| drop(scenario.steps.drain(begin..end)));
                // A success may also have ended the scenario earlier, and so removed further steps.
                end = begin.min(self.changeable_step_count());
            }
            size = if size == 1 { 0 } else { size.div_ceil(2) };
        }
    }

    /// Tries to remove each client. For those that must stay, it tries one key, plainer operations and the default
    /// interval.
    fn leave_out_clients(&mut self) {
        for position in (0..self.best.scenario.setup.clients.len()).rev() {
            self.try_change(|scenario| drop(scenario.setup.clients.remove(position)));
        }
        for position in 0..self.best.scenario.setup.clients.len() {
            self.try_change(|scenario| scenario.setup.clients[position].keys = 1);
            let plain = [
                Mix { set: 1, get: 0, cas: 0, delete: 0, append: 0 },
                Mix { set: 1, get: 1, cas: 0, delete: 0, append: 0 },
            ];
            if !plain.contains(&self.best.scenario.setup.clients[position].mix) {
                for mix in plain {
                    if self.try_change(|scenario| scenario.setup.clients[position].mix = mix) {
                        break;
                    }
                }
            }
            self.try_change(|scenario| {
                scenario.setup.clients[position].every = Micros::from_millis(100);
            });
        }
    }

    /// Tries the smallest cluster that still fails, and then the default of each setting.
    fn simplify_world(&mut self) {
        for nodes in 1..self.best.scenario.setup.nodes {
            if self.try_change(|scenario| leave_out_nodes(scenario, nodes)) {
                break;
            }
        }
        type Change = fn(&mut Setup);
        let changes: [Change; 13] = [
            |setup| setup.network = NetworkSetup::default(),
            |setup| setup.network.loss = 0.0,
            |setup| setup.network.duplicate = 0.0,
            |setup| setup.network.latency = NetworkSetup::default().latency,
            |setup| setup.disk = DiskSetup::default(),
            |setup| setup.config = NodeSetup::default(),
            |setup| setup.config.snapshot_every = NodeSetup::default().snapshot_every,
            |setup| setup.config.max_entries_per_append = NodeSetup::default().max_entries_per_append,
            |setup| setup.config.max_inflight = NodeSetup::default().max_inflight,
            |setup| setup.config.bytes = ByteLimits::default(),
            |setup| setup.config.pre_vote = true,
            |setup| setup.config.check_quorum = true,
            |setup| {
                setup.config.election_timeout = NodeSetup::default().election_timeout;
                setup.config.heartbeat = NodeSetup::default().heartbeat;
            },
        ];
        for change in changes {
            self.try_change(|scenario| change(&mut scenario.setup));
        }
    }

    /// Leaves out the given state, or else the last entries of its logs.
    fn shorten_given_logs(&mut self) {
        self.try_change(|scenario| scenario.setup.initial = Initial::default());
        for id in (0..self.best.scenario.setup.nodes).map(NodeId) {
            let mut count = self.best.scenario.setup.initial.disks.get(&id).map_or(0, |disk| disk.log.len());
            while count > 0 {
                let is_shorter = self.try_change(|scenario| {
                    if let Some(disk) = scenario.setup.initial.disks.get_mut(&id) {
                        disk.log.truncate(disk.log.len().saturating_sub(count));
                    }
                });
                if !is_shorter {
                    count /= 2;
                }
            }
        }
    }

    /// Tries rounder times, for all steps at once and for each alone, and then a simpler command for each step.
    fn simplify_steps(&mut self) {
        // Round the times, for the reader.
        for grain_us in [100_000, 10_000, 1_000] {
            let round = |at: Micros| Micros(at.0 / grain_us * grain_us);
            let free = self.changeable_step_count();
            self.try_change(|scenario| {
                for step in &mut scenario.steps[..free] {
                    step.at = round(step.at);
                }
            });
            for position in 0..self.changeable_step_count() {
                self.try_change(|scenario| {
                    if let Some(step) = scenario.steps.get_mut(position) {
                        step.at = round(step.at);
                    }
                    scenario.steps.sort_by_cached_key(|step| step.at);
                });
            }
        }
        for position in 0..self.changeable_step_count() {
            self.try_change(|scenario| {
                if let Some(step) = scenario.steps.get_mut(position) {
                    simplify(&mut step.command);
                }
            });
        }
    }
}

fn has_impossible_start(setup: &Setup) -> bool {
    setup.initial.term_without_election(setup.nodes).is_some()
}

/// Whether the run can end at this problem.
fn can_end_run_at(wrong: Wrong) -> bool {
    matches!(wrong, Wrong::Broken(_) | Wrong::Endless | Wrong::Panic)
}

/// Simplifies a command: it affects only one matching message, or cuts a link in only one direction.
fn simplify(command: &mut Command) {
    match command {
        Command::Drop(filter) | Command::Hold(filter) | Command::Duplicate(filter) => filter.count = 1,
        Command::Cut { both, .. } => *both = false,
        _ => {}
    }
}

/// Reduces the cluster to this many nodes, and leaves out the disks of others and the steps about them.
fn leave_out_nodes(scenario: &mut Scenario, nodes: u32) {
    scenario.setup.nodes = nodes;
    scenario.setup.initial.disks.retain(|id, disk| {
        disk.voted_for.take_if(|candidate| candidate.0 >= nodes);
        id.0 < nodes
    });
    let is_there = |target: &Target| !matches!(target, Target::Node(NodeId(id)) if *id >= nodes);
    for step in &mut scenario.steps {
        if let Command::Partition { groups } = &mut step.command {
            for group in groups {
                group.retain(is_there);
            }
        }
    }
    scenario.steps.retain(|Step { command, .. }| command.targets().iter().all(is_there));
    scenario.expect.retain(|expect| {
        expect.checks.iter().filter_map(|check| check.target()).all(|target| is_there(&target))
    });
    // An expectation can also name nodes in its parts. What cannot be read again is left out.
    let others = Scenario { expect: Vec::new(), ..scenario.clone() };
    scenario.expect.retain(|expect| {
        let alone = Scenario { expect: vec![expect.clone()], ..others.clone() };
        Scenario::from_json(&alone.to_json()).is_ok()
    });
}
