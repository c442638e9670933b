//! What each fault does to a simulated cluster.

use std::io::ErrorKind;

use super::{Cluster, Fate, Later, new_disk};
use crate::simulation::disk::Failure;
use crate::simulation::fault::{CLIENTS, Fault};
use crate::simulation::network::{Link, MachineId};

/// How long a power failure waits for the operation of the disk at which it should strike.
const POWER_LATEST_MS: u64 = 2000;

impl Cluster {
    /// Begins a fault and schedules its end, unless the state of its node rules it out.
    pub(super) fn strike(&mut self, fault: Fault) {
        for node in &mut self.nodes {
            // A few operations do not matter, such as the removal of a file that nobody reads.
            if let Some(Fate::DiskError(at)) = node.fate
                && node.disk.operations() > at + 20
            {
                node.fate = None;
            }
        }
        let is_possible = match &fault {
            // A node that is down loses its power while it starts.
            Fault::Power { nodes, .. } => self.nodes[nodes[0]].fate.is_none(),
            Fault::Cut { .. }
            | Fault::Delay { .. }
            | Fault::Reset { .. }
            | Fault::Clock { .. }
            | Fault::SlowDisk { .. } => true,
            Fault::Kill { node, .. }
            | Fault::Restart { node, .. }
            | Fault::Pause { node, .. }
            | Fault::DiskError { node, .. }
            | Fault::FullDisk { node, .. }
            | Fault::ClockJump { node, .. }
            | Fault::Wipe { node, .. }
            | Fault::Restore { node, .. } => self.is_up(*node) && !self.nodes[*node].is_paused,
        };
        if !is_possible {
            return;
        }
        *self.struck.entry(fault.name()).or_default() += 1;
        self.story.tell(self.now_ms, 0, fault.name(), [0; 3]);
        match fault {
            Fault::Power { nodes, operations, loss, breaks_disk, for_ms } => {
                let first = nodes[0];
                let node = &mut self.nodes[first];
                node.disk.fail_at(node.disk.operations() + operations, Failure::Death);
                node.fate = Some(Fate::Power { nodes, loss, breaks_disk, for_ms });
                self.decide_in(POWER_LATEST_MS, Later::CutPower(first));
            }
            Fault::Kill { node, for_ms } => {
                self.end_process(node);
                self.nodes[node].disk = self.nodes[node].disk.after_kill();
                self.decide_in(for_ms, Later::Start(node));
            }
            Fault::Restart { node, for_ms } => {
                self.nodes[node].away_ms = for_ms;
                if let Some(stop) = self.nodes[node].stop.take() {
                    // A process that has just ended needs no telling.
                    let _ = stop.send(());
                }
            }
            Fault::Pause { node, for_ms } => {
                self.nodes[node].is_paused = true;
                self.decide_in(for_ms, Later::Resume(node));
            }
            Fault::Cut { links, for_ms } => {
                for (from, to) in &links {
                    self.network.set_link(
                        *from as MachineId,
                        *to as MachineId,
                        Link { is_cut: true, delay_ms: 0 },
                    );
                }
                self.decide_in(for_ms, Later::Mend(links));
            }
            Fault::Delay { node, delay_ms, for_ms } => {
                let others = (0..self.nodes.len()).chain([CLIENTS]).filter(|other| *other != node);
                let links: Vec<_> = others.flat_map(|other| [(node, other), (other, node)]).collect();
                for (from, to) in &links {
                    self.network.set_link(
                        *from as MachineId,
                        *to as MachineId,
                        Link { is_cut: false, delay_ms },
                    );
                }
                self.decide_in(for_ms, Later::Mend(links));
            }
            Fault::DiskError { node, operations, for_ms } => {
                let struck = &mut self.nodes[node];
                let at = struck.disk.operations() + operations;
                struck.disk.fail_at(at, Failure::Error(ErrorKind::Other));
                struck.fate = Some(Fate::DiskError(at));
                struck.away_ms = for_ms;
            }
            Fault::FullDisk { node, for_ms } => {
                let disk = &self.nodes[node].disk;
                disk.fail_at(disk.operations(), Failure::Full);
                self.decide_in(for_ms, Later::MakeRoom(node));
            }
            Fault::SlowDisk { node, speed, for_ms } => {
                self.set_disk_speed(node, speed);
                self.decide_in(for_ms, Later::SpeedUp(node));
            }
            Fault::Clock { node, rate, for_ms } => {
                self.nodes[node].rate = rate;
                self.decide_in(for_ms, Later::SetClock(node));
            }
            Fault::ClockJump { node, by_ms } => {
                if let Some(process) = &mut self.nodes[node].process {
                    process.pause_for(by_ms);
                }
            }
            Fault::Wipe { node, for_ms } => {
                self.end_process(node);
                self.nodes[node].disk = new_disk();
                self.nodes[node].has_lost_disk = true;
                self.decide_in(for_ms, Later::Start(node));
            }
            Fault::Restore { node, age_ms, for_ms } => {
                self.nodes[node].copy = Some(self.nodes[node].disk.copy());
                self.decide_in(age_ms, Later::Restore(node, for_ms));
            }
            Fault::Reset { node, pause_ms, for_ms } => {
                self.carry_out(Later::Reset { node, pause_ms, until_ms: self.now_ms + for_ms });
            }
        }
    }
}
