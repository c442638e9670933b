//! What an operator can do to the machines of a cluster.

use tokio::sync::{mpsc, oneshot};

use super::{SimulatedCluster, SimulatedNode, new_disk};
use crate::simulation::disk::{Loss, MemoryDisk};
use crate::simulation::fault::CLIENTS;
use crate::simulation::flags::{Flags, Tuning};
use crate::simulation::network::MachineId;
use crate::simulation::reference::SharedReference;

pub(super) type Order = Box<dyn FnOnce(&mut SimulatedCluster) + Send>;

/// Lets a task of a simulated process act on the cluster, between two slices of time.
#[derive(Clone, Debug)]
pub(in crate::simulation) struct Console(pub(super) mpsc::UnboundedSender<Order>);

/// How an operator ends a process.
#[derive(Clone, Copy, Debug)]
pub(in crate::simulation) enum Shutdown {
    Signal,
    Kill,
    Power(Loss),
}

impl Console {
    /// Has this done, and does not wait.
    pub(in crate::simulation) fn order(&self, order: impl FnOnce(&mut SimulatedCluster) + Send + 'static) {
        assert!(self.0.send(Box::new(order)).is_ok(), "the cluster has ended before its operator");
    }

    /// Has this done, and returns the result.
    pub(in crate::simulation) async fn ask<T: Send + 'static>(
        &self,
        order: impl FnOnce(&mut SimulatedCluster) -> T + Send + 'static,
    ) -> T {
        let (reply, replied) = oneshot::channel();
        self.order(|cluster| drop(reply.send(order(cluster))));
        replied.await.expect("the cluster outlasts its operator")
    }
}

impl SimulatedCluster {
    /// Counts what the operator begins to do, under this name, and lists it among the events.
    pub(in crate::simulation) fn note_job(&mut self, name: &'static str) {
        *self.struck.entry(name).or_default() += 1;
        self.event_log.record_named(self.now_ms, name, format_args!("{name}"));
    }

    /// Starts a node on a machine that is off, and again whenever a fault ends it. If it ends with an error that names
    /// one of the `causes`, the machine is off again.
    pub(in crate::simulation) fn switch_on(&mut self, machine: usize, flags: Flags, causes: &[&'static str]) {
        self.event_log.remark(self.now_ms, format_args!("node-{machine} gets the flags {flags}"));
        self.nodes[machine].flags = Some(flags);
        self.allow_refusal(machine, causes);
        self.start_node(machine);
    }

    /// Gives the next processes on this machine these settings.
    pub(in crate::simulation) fn tune(&mut self, machine: usize, tuning: Tuning) {
        self.event_log.remark(self.now_ms, format_args!("node-{machine} gets {tuning:?}"));
        self.nodes[machine].tuning = tuning;
    }

    /// Lets the node on this machine end for these causes from now on.
    pub(in crate::simulation) fn allow_refusal(&mut self, machine: usize, causes: &[&'static str]) {
        self.nodes[machine].allowed_causes = causes.to_vec();
    }

    /// Ends the node on this machine for good. After a signal, that takes a while.
    pub(in crate::simulation) fn switch_off(&mut self, machine: usize, how: Shutdown) {
        if self.nodes[machine].flags.take().is_none() {
            return;
        }
        self.event_log.remark(self.now_ms, format_args!("node-{machine} is switched off: {how:?}"));
        let disk = match how {
            Shutdown::Signal => {
                self.nodes[machine].request_stop();
                return;
            }
            Shutdown::Kill => self.nodes[machine].disk.after_kill(),
            Shutdown::Power(loss) => {
                self.network.cut_power(machine as MachineId);
                self.nodes[machine].disk.after_power_failure(loss)
            }
        };
        self.end_process(machine);
        self.nodes[machine].disk = disk;
    }

    /// Whether no node runs on this machine, and none will start by itself.
    pub(in crate::simulation) fn is_off(&self, machine: usize) -> bool {
        self.nodes[machine].flags.is_none() && self.nodes[machine].process.is_none()
    }

    /// The disk of this machine, as it would be if its process were killed now.
    pub(in crate::simulation) fn copy_disk(&self, machine: usize) -> MemoryDisk {
        self.nodes[machine].disk.after_kill()
    }

    /// Gives a machine that is off this disk, or an empty one. Returns the disk that it had.
    pub(in crate::simulation) fn swap_disk(
        &mut self,
        machine: usize,
        disk: Option<MemoryDisk>,
    ) -> MemoryDisk {
        assert!(self.is_off(machine), "node-{machine} uses its disk");
        std::mem::replace(&mut self.nodes[machine].disk, disk.unwrap_or_else(new_disk)).after_kill()
    }

    /// Adds a machine that is off, with this disk or an empty one, and returns its number. No planned fault strikes it.
    pub(in crate::simulation) fn add_machine(
        &mut self,
        disk: Option<MemoryDisk>,
        reference: SharedReference,
    ) -> usize {
        let disk = disk.unwrap_or_else(new_disk);
        self.nodes.push(SimulatedNode { disk, ..SimulatedNode::off(&self.plan, reference) });
        self.nodes.len() - 1
    }

    /// Lets the next processes on this machine report to the reference of another cluster.
    pub(in crate::simulation) fn report_to(&mut self, machine: usize, reference: SharedReference) {
        self.nodes[machine].reference = reference;
    }

    /// Breaks all connections of the clients.
    pub(in crate::simulation) fn reset_clients(&self) {
        self.network.reset(CLIENTS as MachineId);
    }
}
