//! Runs wrong commands beside a cluster that serves. A node must be refused with the right cause, or do no harm, which
//! the clients check. With the right flags, it must work again.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use mini_raft_node::client::admin::MembersChange;
use mini_raft_node::client::{CallFailure, ClusterClient};
use mini_raft_node::storage::DirectoryOwner;
use mini_raft_protocol::NodeId;
use tokio::time::{sleep, timeout};

use super::backups::owner_of;
use super::slips::{OTHER_CLUSTER, Slip};
use super::{COMMAND_MAX, JOB_MAX, Operator, node_url};
use crate::simulation::cluster::ANY_CAUSE;
use crate::simulation::disk::MemoryDisk;
use crate::simulation::flags::{Flags, SECRET_FILE, Tuning};

/// What a start must lead to.
enum Outcome {
    /// The node ends, and its last words contain one of these.
    Refused(Vec<&'static str>),
    Runs,
    RunsOrIsRefused,
}

impl Operator {
    /// Stops a member, and starts it with a mistake before it gets the right command.
    pub(super) async fn restart_wrongly(&mut self) -> Result<()> {
        self.note("job: restart");
        let machine = self.draw_member(None);
        self.stop(machine).await?;
        let right = self.slip(machine, self.members[&machine].clone()).await?;
        self.start_carelessly(machine, right).await
    }

    /// Runs the command of a member a second time, on a spare machine.
    pub(super) async fn start_stray(&mut self) -> Result<()> {
        let (machine, member) = (self.clear_machine(None).await?, self.draw_member(None));
        let flags = self.history.garble(&self.members[&member], Slip::draw(&mut self.rng), &mut self.rng);
        if !self.makes_a_node(machine, &flags) {
            self.start_wrongly(Slip::Twice, machine, flags).await?;
        }
        Ok(())
    }

    /// Starts a node that is a member or becomes one, often after some mistakes.
    pub(super) async fn start_carelessly(&mut self, machine: usize, mut right: Flags) -> Result<()> {
        while self.rng.chance(0.5) {
            right = self.slip(machine, right).await?;
        }
        self.start_member(machine, right).await;
        Ok(())
    }

    /// Makes one mistake with `mini-raft members --remove`. The node may be removed all the same.
    pub(super) async fn remove_wrongly(&mut self, id: NodeId) -> Result<()> {
        let (slip, mut client, mut within) = (Slip::draw(&mut self.rng), self.client(), JOB_MAX);
        let mut change = MembersChange { remove: vec![id.to_string()], ..MembersChange::default() };
        self.note(slip.name());
        match slip {
            Slip::WrongMachine | Slip::OldFlag => {
                let url = node_url(self.rng.below(self.plan.machines as u64) as usize);
                client = ClusterClient::over(self.http.clone(), vec![url], COMMAND_MAX);
            }
            Slip::MistypedFlag => change.remove = vec![format!("node-1{}", id.0)],
            Slip::MissingFlag => change.remove.clear(),
            Slip::Interrupted => within = Duration::from_millis(self.rng.below(1000)),
            Slip::Twice => {}
        }
        match timeout(within, client.change_members(&change)).await {
            Ok(Ok(_)) => {}
            Ok(Err(CallFailure::Unknown(_))) | Err(_) => drop(self.doubtful_ids.insert(id)),
            Ok(Err(why)) => ensure!(
                self.read_log()?.configuration.members().contains(&id),
                "{id} is removed, although the answer is: {why}"
            ),
        }
        Ok(())
    }

    /// Makes one mistake with the `right` command of a machine that is off. Returns the command that mends it.
    async fn slip(&mut self, machine: usize, mut right: Flags) -> Result<Flags> {
        self.agreed.allowed.insert(right.id);
        self.members.insert(machine, right.clone());
        let (slip, other) = (Slip::draw(&mut self.rng), self.draw_member(Some(machine)));
        if slip == Slip::MistypedFlag && self.rng.chance(0.15) {
            // The flag is `--data`.
            let foreign = self.disk_of(other).await;
            let own = self.console.ask(move |cluster| cluster.swap_disk(machine, Some(foreign))).await;
            self.start_wrongly(slip, machine, right.clone()).await?;
            self.console.ask(move |cluster| drop(cluster.swap_disk(machine, Some(own)))).await;
            return Ok(right);
        }
        // The operator may also have the wrong section of the manual open.
        let meant = match self.rng.below(8) {
            0 | 1 => Flags { peers: self.addresses(), join: None, ..right.clone() },
            2 => self.flags_to_join(right.id, machine),
            _ => right.clone(),
        };
        let wrong = self.history.garble(&meant, slip, &mut self.rng);
        let is_empty = owner_of(&self.disk_of(machine).await)?.is_none();
        let is_right_join = wrong.id == right.id && wrong.join.is_some();
        if is_empty && !is_right_join && self.makes_a_node(machine, &wrong) {
            return Ok(right);
        }
        self.start_wrongly(slip, machine, wrong.clone()).await?;
        let has_book = self.read_log()?.book.exists();
        let keeps_list = right.join.is_none() || (has_book && !is_empty);
        if is_empty && !is_right_join {
            // It may have made the directory of another node or cluster.
            self.empty_disk(machine).await;
        } else if !wrong.peers.is_empty() && wrong.peers != right.peers && keeps_list {
            // The node keeps the addresses of a wrong list until a right one replaces them.
            (right.peers, right.cluster) = (self.addresses(), Some(self.cluster_name(other).await?));
            if !has_book {
                // Only the list says where the others still look for a node that moves.
                right.peers.iter_mut().for_each(|(id, at)| *at = id.0 as usize);
            }
        }
        Ok(right)
    }

    /// Whether these flags are right for a new member on this empty machine, or for a cluster of one. No node can know
    /// that the operator has meant something else.
    fn makes_a_node(&self, machine: usize, flags: &Flags) -> bool {
        match flags.join {
            Some(_) => flags.own_url() == Some(machine) && !self.agreed.allowed.contains(&flags.id),
            None => flags.peers.len() == 1,
        }
    }

    /// Runs a node on a machine that is off, until it is refused or the operator notices the mistake.
    pub(super) async fn start_wrongly(&mut self, slip: Slip, machine: usize, flags: Flags) -> Result<()> {
        self.note(slip.name());
        let command = format!("node-{machine} has the flags {flags}");
        let causes = match self.outcome_of(machine, &flags, &self.disk_of(machine).await)? {
            Outcome::Refused(causes) => {
                self.switch_on(machine, flags, &causes).await;
                return self.until_off(machine, "is not refused").await.context(command);
            }
            Outcome::Runs => &[],
            Outcome::RunsOrIsRefused => ANY_CAUSE,
        };
        self.switch_on(machine, flags, causes).await;
        if slip == Slip::Interrupted {
            let longest_ms = 1 << self.rng.between(3, 10);
            sleep(Duration::from_millis(self.rng.below(longest_ms))).await;
        } else {
            sleep(Duration::from_millis(self.rng.between(200, 2500))).await;
            self.rely_on_status(&[machine]).await.context(command)?;
        }
        self.stop(machine).await
    }

    /// What the manual promises for a node with these flags and this disk.
    fn outcome_of(&self, machine: usize, flags: &Flags, disk: &MemoryDisk) -> Result<Outcome> {
        let owner = owner_of(disk)?;
        if owner.is_none() && flags.peers.is_empty() && flags.join.is_none() {
            return Ok(Outcome::Refused(vec!["list all nodes, as in --peers"]));
        }
        let right =
            self.members.get(&machine).filter(|it| owner.as_ref().is_none_or(|owner| owner.node == it.id));
        if right == Some(flags) {
            return Ok(Outcome::Runs);
        }
        if flags.settings(&self.plan, Tuning::usual(&self.plan), None, disk, 1).is_err() {
            return Ok(Outcome::Refused(ANY_CAUSE.to_vec()));
        }
        let other_at =
            |url: Option<usize>| url.filter(|it| *it != machine).and_then(|it| self.members.get(&it));
        let has_foreign_url = other_at(flags.own_url()).is_some_and(|other| other.id != flags.id);
        let has_secret = flags.secret_file == SECRET_FILE;
        let rules = match &owner {
            Some(DirectoryOwner { node, cluster }) => {
                let is_foreign = *node != flags.id || flags.cluster.as_ref().is_some_and(|it| it != cluster);
                let only_moves = flags.peers.is_empty() && flags.join.is_none() && has_secret;
                let is_voter =
                    self.agreed.configuration.is_voter(flags.id) && right.is_some_and(|it| it.join.is_none());
                vec![
                    (is_foreign, "the directory of node-"),
                    (only_moves && is_voter && has_foreign_url, "check --advertise-url"),
                ]
            }
            None if other_at(flags.join).is_some() && flags.join != flags.own_url() => {
                let is_elsewhere =
                    |(id, at): &(_, usize)| *id == flags.id && *at != machine && flags.own_url() != Some(*at);
                let is_refused = flags.cluster.as_deref() == Some(OTHER_CLUSTER)
                    || !has_secret
                    || has_foreign_url
                    || self.addresses().iter().any(is_elsewhere);
                vec![
                    (is_refused && flags.cluster.is_some(), "belongs to another cluster"),
                    (!has_secret, "has another peer secret"),
                    (has_foreign_url, "is the address of"),
                    (is_refused && self.agreed.allowed.contains(&flags.id), "is in use at"),
                ]
            }
            None => Vec::new(),
        };
        let causes: Vec<_> =
            rules.into_iter().filter_map(|(applies, cause)| applies.then_some(cause)).collect();
        // A flag that only an empty node needs must not end a member.
        let has_needless_flags = owner.is_some()
            && other_at(flags.join).is_some()
            && right.is_some_and(|it| {
                *flags == Flags { join: flags.join, new_cluster: flags.new_cluster, ..it.clone() }
            });
        Ok(match causes.is_empty() {
            false => Outcome::Refused(causes),
            true if has_needless_flags => Outcome::Runs,
            true => Outcome::RunsOrIsRefused,
        })
    }

    /// The name of the cluster, as `mini-raft inspect` shows it on the machine of a member.
    pub(super) async fn cluster_name(&self, machine: usize) -> Result<String> {
        Ok(owner_of(&self.disk_of(machine).await)?.context("a member has no directory")?.cluster)
    }
}
