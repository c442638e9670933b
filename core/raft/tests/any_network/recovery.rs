//! After the faults, the cluster commits if a majority of each configuration runs with its disks. It can also admit
//! a wiped server again.

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Index, Input, NodeId, Payload};

use crate::cluster::Cluster;
use crate::history::is_majority;

const TICK: Micros = Micros::from_millis(10);
/// A simulated minute.
const TICKS_MAX: u32 = 6_000;
const MESSAGES_PER_TICK_MAX: u32 = 100_000;

impl Cluster {
    pub(crate) fn check_recovery(&mut self) {
        self.end_faults();
        let goal = self.history.commit_index().next();
        for _ in 0..TICKS_MAX {
            // A change that is under way can still lead to a configuration that needs a missing server.
            if !self.has_majorities_without(None) {
                return;
            }
            self.tick();
            if let Some((wiped, _)) = self.lost_disk
                && self.node(wiped).is_some()
                && self.have_members_applied(goal)
            {
                self.readmit(wiped);
            } else if self.have_members_applied(goal) {
                if self.ids().any(|id| self.node(id).is_none()) {
                    self.reached.insert("a recovery with a server down");
                }
                return;
            }
            for leader in self.leaders() {
                if self.node(leader).is_some_and(|node| node.log().last().index < goal) {
                    self.propose(leader, 1);
                }
            }
        }
        panic!("the cluster does not recover");
    }

    /// Repairs all servers, and then stops some that no majority needs.
    fn end_faults(&mut self) {
        for id in self.ids() {
            self.server(id).is_slow = false;
            self.server(id).applies_late = false;
            if self.node(id).is_none_or(|node| node.is_halted()) {
                self.restart(id);
            }
            self.sync(id, u64::MAX);
        }
        for id in self.ids() {
            if self.rng.chance(0.6) && self.has_majorities_without(Some(id)) {
                self.crash(id);
                self.in_flight.retain(|position| self.bag[*position].message.from != id);
            }
        }
    }

    fn tick(&mut self) {
        self.now.time += TICK;
        for id in self.ids() {
            let now = self.servers[&id].local_time(self.now.time);
            if self.node(id).is_some_and(|node| node.deadline() <= now) {
                self.step(id, Input::TimerCheck);
            }
        }
        for _ in 0..MESSAGES_PER_TICK_MAX {
            let Some(position) = self.in_flight.pop_front() else { return };
            self.deliver(position);
        }
        panic!("the servers exchange messages without end");
    }

    /// Whether the committed configuration has a majority, and so has each uncommitted one of a running server.
    fn has_majorities_without(&self, stopped: Option<NodeId>) -> bool {
        let running: Vec<_> =
            self.ids().filter(|id| Some(*id) != stopped).filter_map(|id| self.node(id)).collect();
        let mut configurations = vec![self.history.configuration_at(self.history.commit_index())];
        for node in &running {
            for entry in node.log().iter_from(node.commit_index().next()) {
                if let Payload::Configuration(configuration) = &entry.payload
                    && self.history.committed_entry(entry.index) != Some(entry)
                {
                    configurations.push(configuration);
                }
            }
        }
        let can_vote = |id| running.iter().any(|node| node.id() == id) && self.servers[&id].disk.has_vote();
        configurations.into_iter().all(|configuration| is_majority(configuration, can_vote))
    }

    fn have_members_applied(&self, index: Index) -> bool {
        let members = self.history.configuration_at(self.history.commit_index()).members();
        let mut running = members.into_iter().filter_map(|id| self.node(id));
        self.history.commit_index() >= index && running.all(|node| node.last_applied() >= index)
    }
}
