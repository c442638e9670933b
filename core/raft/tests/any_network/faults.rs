//! The random part of a run.

use std::mem::replace;

use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Incarnation, Index, Input, MembershipChange, NodeId, ProposalId};

use crate::cluster::Cluster;
use crate::server::Disk;

type Action = fn(&mut Cluster, NodeId);

/// Each action with its usual weight.
const ACTIONS: [(Action, usize); 20] = [
    (Cluster::deliver_in_order, 30),
    (Cluster::deliver_from_bag, 15),
    (Cluster::delay_messages, 3),
    (Cluster::partition, 2),
    (Cluster::pass_time, 12),
    (Cluster::time_out, 3),
    (Cluster::elect_unnoticed, 2),
    (Cluster::send_write, 5),
    (Cluster::send_read, 6),
    (Cluster::change_members, 4),
    (Cluster::readmit, 3),
    (Cluster::transfer, 2),
    (Cluster::ask_followers, 1),
    (Cluster::take_snapshot, 3),
    (Cluster::sync_some, 10),
    (Cluster::apply, 3),
    (Cluster::change_speed, 2),
    (Cluster::crash_or_restart, 2),
    (Cluster::lose_disk, 1),
    (Cluster::bring_disk_back, 1),
];

impl Cluster {
    pub(crate) fn run_with_faults(&mut self) {
        // Each run favours other actions, so that rare combinations are frequent in some runs.
        let mut actions = Vec::new();
        for (action, weight) in ACTIONS {
            let factor = self.pick(&[1, 3, 9]);
            actions.extend(std::iter::repeat_n(action, weight * factor));
        }
        for _ in 0..self.rng.between(50, 1_000) {
            let action = self.pick(&actions);
            let id = self.any_server();
            action(self, id);
        }
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.rng.below(items.len() as u64) as usize]
    }

    fn any_server(&mut self) -> NodeId {
        NodeId(self.rng.below(self.servers.len() as u64) as u32)
    }

    /// Returns a server that believes that it leads, or else `id`.
    fn leader_or(&mut self, id: NodeId) -> NodeId {
        let leaders = self.leaders();
        if leaders.is_empty() { id } else { self.pick(&leaders) }
    }

    fn deliver_in_order(&mut self, _: NodeId) {
        for _ in 0..self.rng.between(1, 12) {
            let Some(position) = self.in_flight.pop_front() else { return };
            let message = &self.bag[position].message;
            if self.servers[&message.from].side == self.servers[&message.to].side {
                self.deliver(position);
            }
        }
    }

    fn deliver_from_bag(&mut self, _: NodeId) {
        if self.bag.is_empty() {
            return;
        }
        let age_max = self.pick(&[10, 100, u64::MAX]).min(self.bag.len() as u64);
        let age = self.rng.between(1, age_max) as usize;
        self.deliver(self.bag.len() - age);
    }

    fn delay_messages(&mut self, to: NodeId) {
        self.in_flight.retain(|position| self.bag[*position].message.to != to);
    }

    fn partition(&mut self, _: NodeId) {
        let sides = self.rng.between(1, 2);
        for server in self.servers.values_mut() {
            server.side = self.rng.below(sides);
        }
    }

    /// Advances the time. Some servers check their timers late.
    fn pass_time(&mut self, _: NodeId) {
        let longest = Micros::from_millis(self.pick(&[5, 50, 50, 50, 200]));
        self.now.time += self.rng.span(Micros::ZERO, longest);
        for id in self.ids() {
            if self.rng.chance(0.7) {
                self.step(id, Input::TimerCheck);
            }
        }
    }

    fn time_out(&mut self, id: NodeId) {
        self.step(id, Input::SetElectionDeadline(Micros::ZERO));
        self.step(id, Input::TimerCheck);
    }

    /// Cuts off the leader, and gives another server a good chance to win before the leader checks its timers.
    fn elect_unnoticed(&mut self, candidate: NodeId) {
        let leader = self.leader_or(candidate);
        for id in self.ids() {
            self.server(id).side = u64::from(id == leader && id != candidate);
        }
        self.now.time += Micros::from_millis(200);
        self.in_flight.clear();
        self.time_out(candidate);
        for _ in 0..3 {
            self.deliver_in_order(candidate);
        }
    }

    fn send_write(&mut self, id: NodeId) {
        let leader = self.leader_or(id);
        let count = self.rng.below(3);
        self.propose(leader, count);
    }

    fn send_read(&mut self, id: NodeId) {
        if self.rng.chance(0.3) {
            self.read(id, Input::ReadHere);
        } else {
            let leader = self.leader_or(id);
            self.read(leader, Input::Read);
        }
    }

    fn change_members(&mut self, id: NodeId) {
        let mut change = MembershipChange::default();
        for server in self.ids() {
            match self.rng.below(9) {
                0..3 => change.add.push(server),
                3 => change.remove.push(server),
                4 => change.learners.push(server),
                _ => {}
            }
        }
        let leader = self.leader_or(id);
        let id = ProposalId(self.new_id());
        self.step(leader, Input::ChangeMembership { id, change });
    }

    /// Does an operator's next step for the server that lost its disk: takes it out of the voters, or adds it again.
    pub(crate) fn readmit(&mut self, id: NodeId) {
        let Some((wiped, _)) = self.lost_disk else { return };
        let leader = self.leader_or(id);
        let mut change = MembershipChange::default();
        if self.node(leader).is_some_and(|node| node.configuration().is_voter(wiped)) {
            change.learners.push(wiped);
        } else {
            change.add.push(wiped);
        }
        let id = ProposalId(self.new_id());
        self.step(leader, Input::ChangeMembership { id, change });
    }

    fn transfer(&mut self, to: NodeId) {
        let leader = self.leader_or(to);
        self.step(leader, Input::TransferLeadership(to));
    }

    fn ask_followers(&mut self, id: NodeId) {
        self.step(id, Input::AskFollowers);
    }

    /// Reports a snapshot, which may have taken a while.
    fn take_snapshot(&mut self, id: NodeId) {
        let Some(process) = &self.servers[&id].process else { return };
        let index = Index(process.applied.0.saturating_sub(self.rng.below(3)));
        self.step(id, Input::SnapshotTaken { index, data: index.0.to_le_bytes().into() });
    }

    fn sync_some(&mut self, id: NodeId) {
        let count = self.rng.between(1, 4);
        self.sync(id, count);
    }

    fn change_speed(&mut self, id: NodeId) {
        self.server(id).is_slow = self.rng.chance(0.3);
        self.server(id).applies_late = self.rng.chance(0.5);
    }

    fn crash_or_restart(&mut self, id: NodeId) {
        match self.rng.below(12) {
            0 => self.crash(id),
            1 => self.step(id, Input::WriteFailed),
            _ => {
                let stopped = self.ids().find(|id| self.node(*id).is_none_or(|node| node.is_halted()));
                self.restart(stopped.unwrap_or(id));
            }
        }
    }

    /// Only one server is without its disk at a time, but it can lose the replacement too.
    fn lose_disk(&mut self, id: NodeId) {
        if self.lost_disk.as_ref().is_some_and(|(owner, _)| *owner != id) {
            return;
        }
        if self.leaders().len() > 1 {
            self.reached.insert("a disk lost while two servers lead");
        }
        self.crash(id);
        let empty = Disk { incarnation: Some(Incarnation(self.new_id())), ..Disk::default() };
        let lost = replace(&mut self.server(id).disk, empty);
        self.lost_disk.get_or_insert((id, lost));
        self.restart(id);
    }

    fn bring_disk_back(&mut self, _: NodeId) {
        let Some((owner, disk)) = self.lost_disk.take() else { return };
        self.reached.insert("a disk that comes back");
        self.server(owner).process = None;
        self.server(owner).disk = disk;
        self.restart(owner);
    }
}
