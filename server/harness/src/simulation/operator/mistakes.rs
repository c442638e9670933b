//! The mistakes that people make with flags. The node must be refused with the right cause, or do no harm, which the
//! clients check. With the right flags, it must work again.

use std::time::Duration;

use anyhow::Result;
use tokio::time::sleep;

use super::Operator;
use crate::simulation::cluster::NOT_THE_FIRST;
use crate::simulation::flags::Flags;

/// A machine that does not exist.
const NOWHERE: usize = 99;
const OTHER_SECRET: &str = "another-secret";
const OTHER_CLUSTER: &str = "another-cluster";

/// Parts of the last words of nodes.
const FOREIGN_DIRECTORY: &str = "the directory of node-";
const NO_PEERS: &str = "list all nodes, as in --peers";

/// What a mistake must lead to.
#[derive(Clone, Copy)]
enum Outcome {
    /// The node ends, and names one of these causes.
    Refused(&'static [&'static str]),
    /// The node runs, or ends for one of these causes.
    Harmless(&'static [&'static str]),
}

impl Operator {
    /// Starts a member with a wrong flag or directory, and then with the right one.
    pub(super) async fn restart_wrongly(&mut self) -> Result<()> {
        let machine = self.draw_member(None);
        let other = self.draw_member(Some(machine));
        let other_id = self.members[&other].id;
        let mut right = Flags { advertise_url: Some(machine), ..self.members[&machine].clone() };
        let (mut wrong, mut disk) = (right.clone(), None);
        let (name, outcome) = match self.rng.below(9) {
            0 => {
                wrong.cluster = Some(OTHER_CLUSTER.to_owned());
                ("mistake: other --cluster", Outcome::Refused(&[FOREIGN_DIRECTORY]))
            }
            1 => {
                (wrong.id, wrong.peers) = (other_id, Vec::new());
                ("mistake: id of another node", Outcome::Refused(&[FOREIGN_DIRECTORY]))
            }
            2 => {
                disk = Some(self.console.ask(move |cluster| cluster.copy_disk(other)).await);
                ("mistake: other directory", Outcome::Refused(&[FOREIGN_DIRECTORY]))
            }
            3 => {
                wrong.secret_file = OTHER_SECRET;
                ("mistake: wrong secret", Outcome::Harmless(&[]))
            }
            4 => {
                wrong.advertise_url = Some(NOWHERE);
                ("mistake: wrong own URL", Outcome::Harmless(&[]))
            }
            5 => {
                wrong.advertise_url = Some(other);
                ("mistake: URL of another node", Outcome::Refused(&["check --advertise-url"]))
            }
            6 => {
                (wrong.join, wrong.new_cluster) = (Some(other), true);
                ("mistake: needless flags", Outcome::Harmless(&[]))
            }
            kind => {
                let (name, mut peers) = match kind {
                    7 => ("mistake: stale --peers", Flags::of_founder(&self.plan, 0).peers),
                    _ => ("mistake: short --peers", self.addresses()),
                };
                peers.retain(|(id, at)| *id != right.id && *at != machine && (kind == 7 || *at != other));
                wrong.peers = [peers, vec![(right.id, machine)]].concat();
                // The node keeps the addresses of a wrong list until a right one replaces them.
                (right.peers, right.cluster) = (self.addresses(), Some(self.cluster_name().await?));
                // Without `--cluster`, another list means another name.
                (name, Outcome::Harmless(&[FOREIGN_DIRECTORY]))
            }
        };
        self.stop(machine).await?;
        let own_disk = match disk {
            Some(disk) => Some(self.console.ask(move |cluster| cluster.swap_disk(machine, Some(disk))).await),
            None => None,
        };
        self.start_wrongly(name, machine, wrong, outcome).await?;
        if own_disk.is_some() {
            self.console.ask(move |cluster| drop(cluster.swap_disk(machine, own_disk))).await;
        }
        self.start_member(machine, right).await;
        Ok(())
    }

    /// Starts a new node with a mistake in its `right` flags. Its machine is then off, and ready for these.
    pub(super) async fn join_wrongly(&mut self, machine: usize, right: Flags) -> Result<()> {
        let (mut wrong, member) = (right.clone(), self.draw_member(None));
        let (name, outcome) = match self.rng.below(7) {
            0 => {
                wrong.cluster = Some(OTHER_CLUSTER.to_owned());
                ("mistake: other --cluster", Outcome::Refused(&["belongs to another cluster"]))
            }
            1 => {
                wrong.id = self.members[&member].id;
                ("mistake: id of another node", Outcome::Refused(&["is in use at"]))
            }
            2 => {
                wrong.secret_file = OTHER_SECRET;
                ("mistake: wrong secret", Outcome::Refused(&["has another peer secret"]))
            }
            3 => {
                wrong.advertise_url = Some(NOWHERE);
                ("mistake: wrong own URL", Outcome::Harmless(&[]))
            }
            4 => {
                wrong.advertise_url = Some(member);
                ("mistake: URL of another node", Outcome::Refused(&["is the address of"]))
            }
            5 => {
                wrong.join = None;
                ("mistake: no --join", Outcome::Refused(&[NO_PEERS]))
            }
            _ => {
                wrong.peers = [self.addresses(), vec![(right.id, machine)]].concat();
                (wrong.join, wrong.new_cluster) = (None, self.rng.chance(0.5));
                wrong.cluster = Flags::of_founder(&self.plan, 0).cluster;
                self.start_wrongly(
                    "mistake: --peers for --join",
                    machine,
                    wrong,
                    Outcome::Harmless(&[NOT_THE_FIRST]),
                )
                .await?;
                // Without `--cluster`, it has made the directory of another cluster.
                if !self.plan.names_cluster {
                    self.empty_disk(machine).await;
                }
                return Ok(());
            }
        };
        self.start_wrongly(name, machine, wrong, outcome).await
    }

    /// Starts a member that has lost its disk with the flags that it had, and empties the disk again.
    pub(super) async fn start_without_disk(&mut self, machine: usize, flags: Flags) -> Result<()> {
        let outcome = Outcome::Harmless(&[NOT_THE_FIRST, NO_PEERS]);
        self.start_wrongly("mistake: old flags, new disk", machine, flags, outcome).await?;
        self.empty_disk(machine).await;
        Ok(())
    }

    /// Runs a node on a machine that is off, until it is refused or the operator notices the mistake.
    async fn start_wrongly(
        &mut self,
        name: &'static str,
        machine: usize,
        flags: Flags,
        outcome: Outcome,
    ) -> Result<()> {
        self.note(name);
        let flags = Flags { public_name: Some(machine), ..flags };
        match outcome {
            Outcome::Refused(causes) => {
                self.switch_on(machine, flags, causes).await;
                self.until_off(machine, &format!("is not refused ({name})")).await
            }
            Outcome::Harmless(causes) => {
                self.switch_on(machine, flags, causes).await;
                sleep(Duration::from_millis(self.rng.between(200, 2500))).await;
                self.stop(machine).await
            }
        }
    }

    async fn cluster_name(&mut self) -> Result<String> {
        loop {
            match self.client().status().await {
                Ok(status) => return Ok(status.cluster),
                Err(why) => self.wait(&format!("no member tells the name of the cluster: {why}")).await?,
            }
        }
    }
}
