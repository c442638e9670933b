//! The last job of the simulated operator: disaster recovery, as with `mini-raft recover`.
//!
//! It recovers a data directory from each *source*: a backup, or a copy of a node's directory, taken during the run. In
//! a run with jobs, it then starts a new cluster from one of them (or does so carelessly, in `rivals.rs`):
//!
//! 1. It stops the old nodes, and starts the recovered directory with the id and the address of one of them.
//! 2. It starts the other old nodes again. They have the same secret, but must not disturb the new cluster.
//! 3. One or two empty nodes join the new cluster.
//! 4. The new cluster must refuse a watch index, a cursor and an ETag of the old one, and have exactly the recovered
//!    keys.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use hyper::Method;
use mini_raft_node::client::kv::WriteCondition;
use mini_raft_node::client::{CallFailure, ClusterClient};
use mini_raft_protocol::NodeId;

use super::agreement::Agreed;
use super::backups::{RecoveredDirectory, Source};
use super::health::acknowledges_a_write;
use super::{COMMAND_MAX, JOB_MAX, Operator, node_url};
use crate::simulation::cluster::{Shutdown, SimulatedCluster};
use crate::simulation::flags::Flags;
use crate::simulation::http::HttpRequest;
use crate::simulation::network::MachineId;
use crate::simulation::reference::{ANNOUNCED_PREFIX, SharedReference};

/// The cursor that a cluster which was never recovered gives after the key `sim`.
const OLD_CURSOR: &str = "c2lt";
/// A part of the error with which an old node ends when it meets the recovered cluster.
const CANNOT_JOIN: &[&str] = &["belongs to another cluster"];

impl Operator {
    /// Checks the recovery from each source, and in a run with jobs starts a cluster from one of them.
    pub(super) async fn recover(mut self) -> Result<()> {
        let first = self.pick_member(None);
        let backup = self.last_backup().await?;
        let directory = self.pick_directory(self.members[&first].id)?;
        if self.plan.botches_recovery {
            return self.botch_recovery(&backup).await;
        }
        if !self.plan.has_jobs {
            return Ok(());
        }
        let old_reference = self.reference.clone();
        self.reference = SharedReference::recovered(&self.plan, directory.index, directory.digest);
        let checked = self.run_beside_old_nodes(first, directory, &old_reference).await;
        old_reference.lock().problems.append(&mut self.reference.lock().problems);
        checked.context("in the recovered cluster")
    }

    /// Takes a backup, and adds it to the sources.
    async fn last_backup(&mut self) -> Result<Vec<u8>> {
        let mut bytes = Vec::new();
        let asked_after = self.reference.lock().last_index();
        while let Err(why) = self.client().backup(&mut bytes, |_, _| {}, |_, _| {}).await {
            bytes.clear();
            self.wait(&format!("there is no backup: {why}")).await?;
        }
        self.note("job: back up");
        self.sources.push(Source::Backup { bytes: bytes.clone(), asked_after });
        Ok(bytes)
    }

    /// Recovers a directory for this node from each source, which checks them all, and returns one at random.
    fn pick_directory(&mut self, id: NodeId) -> Result<RecoveredDirectory> {
        let mut directories = Vec::new();
        for source in std::mem::take(&mut self.sources) {
            let name = match source {
                Source::Backup { .. } => "job: recover from a backup",
                Source::Directory { .. } => "job: recover from a directory",
            };
            if let Some(directory) = source.recover(&self.reference.lock(), id)? {
                directories.push((name, directory));
            }
        }
        let (name, directory) = directories.swap_remove(self.rng.below(directories.len() as u64) as usize);
        self.note(name);
        Ok(directory)
    }

    /// Starts the recovered directory on the machine `first`, lets the old nodes come back, and adds one or two nodes.
    /// The new cluster must then have exactly the recovered keys.
    async fn run_beside_old_nodes(
        &mut self,
        first: usize,
        directory: RecoveredDirectory,
        old_reference: &SharedReference,
    ) -> Result<()> {
        let RecoveredDirectory { disk, index, mut keys, .. } = directory;
        let mut old = std::mem::take(&mut self.members);
        let id = old.remove(&first).expect("it was drawn from them").id;
        self.agreed = Agreed::after(index, [id]);
        for &machine in old.keys() {
            self.stop(machine).await?;
        }
        self.take_over(first).await?;
        self.insert_disk(first, disk).await;
        self.start_member(first, Flags { advertise_url: Some(first), ..Flags::only(id) }).await;
        self.until_all_agree().await?;
        // Old nodes yield only to a successor that has served. `rivals` judges the runs in which they come sooner.
        while !acknowledges_a_write(first).await {
            self.wait("the recovered node does not acknowledge writes").await?;
        }
        for (&machine, flags) in &old {
            self.switch_on(machine, flags.clone(), CANNOT_JOIN).await;
        }

        // One old node keeps its directory at least, and may even be told to join.
        let (stubborn, flags) = old.pop_first().expect("a cluster keeps two members");
        if self.rng.chance(0.4) {
            self.stop(stubborn).await?;
            self.switch_on(stubborn, Flags { join: Some(first), ..flags }, CANNOT_JOIN).await;
        }

        for _ in 0..self.rng.between(1, 2) {
            let machine = self.pick_spare_machine(Some(stubborn));
            // The new node takes the id of the machine's old one if that is free, or else the lowest free id.
            let old_id = old.remove(&machine).map(|flags| flags.id);
            let id = old_id.into_iter().chain((0..).map(NodeId)).find(|id| !self.agreed.allowed.contains(id));
            self.take_over(machine).await?;
            let flags = self.flags_to_join(id.expect("ids never end"), machine);
            self.start_member(machine, flags).await;
        }
        self.until_all_agree().await?;

        let mut client = ClusterClient::over(self.http.clone(), self.client().nodes().to_vec(), JOB_MAX);
        self.try_old_positions(&mut client, &mut keys, old_reference).await?;
        self.until_all_agree().await?;
        ensure!(list(&mut client).await? == keys, "the keys differ from its source's keys");
        Ok(())
    }

    /// Makes a machine ready for a node of the new cluster.
    pub(super) async fn take_over(&mut self, machine: usize) -> Result<()> {
        self.switch_off(machine, Shutdown::Kill).await?;
        let reference = self.reference.clone();
        let clear = move |cluster: &mut SimulatedCluster| {
            cluster.swap_disk(machine, None);
            cluster.report_to(machine, reference);
        };
        self.console.ask(clear).await;
        Ok(())
    }

    /// Checks that the recovered cluster refuses a watch index, a cursor and an ETag of the old cluster. Otherwise, a
    /// client would not notice that writes were lost.
    async fn try_old_positions(
        &mut self,
        client: &mut ClusterClient,
        keys: &mut BTreeMap<String, Bytes>,
        old_reference: &SharedReference,
    ) -> Result<()> {
        let from = self.rng.between(1, old_reference.lock().last_index() + 1);
        let watch = HttpRequest::new(Method::GET, "/v1/watch");
        let machine = self.pick_member(None);
        let answer = watch.with_option("from", Some(from)).exchange(machine as MachineId, COMMAND_MAX).await;
        let status = answer.map(|answer| answer.status().as_u16());
        ensure!(status == Ok(410), "{} answers a watch from index {from} with {status:?}", node_url(machine));
        let listed = client.list("", 1, Some(OLD_CURSOR)).await;
        ensure!(
            matches!(&listed, Err(CallFailure::Refused(problem)) if problem.status == 410),
            "an old cursor is accepted"
        );

        let Some(key) = keys.keys().find(|key| !key.starts_with(ANNOUNCED_PREFIX)).cloned() else {
            return Ok(());
        };
        // An ETag is the index of the key's last write. If the old cluster has none, any of its indexes will do.
        let tag = old_reference.lock().store.versions(&key).last().map_or(from, |version| version.index);
        let with_old_tag = client.delete(&key, &WriteCondition::Unchanged(format!("\"{tag}\""))).await?;
        ensure!(with_old_tag.is_none(), "the old ETag {tag} of {key} is accepted");
        ensure!(client.delete(&key, &WriteCondition::Always).await?.is_some(), "{key} cannot be deleted");
        keys.remove(&key);
        Ok(())
    }
}

/// Reads all keys with their values, page by page.
async fn list(client: &mut ClusterClient) -> Result<BTreeMap<String, Bytes>> {
    let mut keys = BTreeMap::new();
    let mut cursor = None;
    loop {
        let page = client.list("", 1000, cursor.as_deref()).await?;
        for item in page.items {
            keys.insert(item.key.clone(), item.bytes().context("a key has no value")?.into());
        }
        cursor = page.next_cursor;
        if cursor.is_none() {
            return Ok(keys);
        }
    }
}
