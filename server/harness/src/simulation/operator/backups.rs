//! Takes backups and copies directories while the operator does other jobs, and checks what a recovery makes of them.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use bytes::Bytes;
use hyper::Method;
use mini_raft_node::backup::{Recovery, RecoveryError};
use mini_raft_node::client::{BackupFailure, ClusterClient};
use mini_raft_node::storage::{DirectoryOwner, Storage, StorageOptions};
use mini_raft_node::store::{Store, WriteResult};
use mini_raft_protocol::rng::Rng;
use mini_raft_protocol::{NodeId, Payload, Persistent};
use tokio::sync::watch::Receiver;
use tokio::time::sleep;

use super::{COMMAND_MAX, Operator, node_url};
use crate::simulation::cluster::Console;
use crate::simulation::disk::{Loss, MemoryDisk};
use crate::simulation::http::HttpRequest;
use crate::simulation::network::MachineId;
use crate::simulation::plan::pick_loss;
use crate::simulation::reference::{Reference, ReferenceStore, SharedReference, Verdict, excerpt};

/// What a cluster can be recovered from.
pub(super) enum Source {
    /// A backup, and the last entry that any node had applied when it was asked for.
    Backup { bytes: Vec<u8>, asked_after: u64 },
    /// The disk of this machine, as if it alone had survived.
    Directory { disk: MemoryDisk, machine: usize },
}

/// The directory of a new cluster.
pub(super) struct RecoveredDirectory {
    pub(super) disk: MemoryDisk,
    /// The entry after which its log begins, and the digest of its store.
    pub(super) index: u64,
    pub(super) digest: u64,
    /// What it holds.
    pub(super) keys: BTreeMap<String, Bytes>,
}

/// Collects the sources. It also moves leadership and takes snapshots, which other jobs must bear at any moment.
pub(super) struct BackupTaker {
    console: Console,
    reference: SharedReference,
    healed: Receiver<bool>,
    client: ClusterClient,
    machines: u64,
    rng: Rng,
}

impl BackupTaker {
    /// Creates a backup taker for this operator's cluster, with its own client and random numbers.
    pub(super) fn beside(operator: &mut Operator) -> BackupTaker {
        let urls = (0..operator.plan.machines).map(node_url).collect();
        BackupTaker {
            console: operator.console.clone(),
            reference: operator.reference.clone(),
            healed: operator.healed.clone(),
            client: ClusterClient::new(urls, COMMAND_MAX),
            machines: operator.plan.machines as u64,
            rng: Rng::new(operator.rng.next_u64()),
        }
    }

    /// Collects backups and copies of disks at random moments until the faults have ended, and returns them. In
    /// between, it changes the leader and asks for snapshots.
    pub(super) async fn work(mut self) -> Result<Vec<Source>> {
        let mut sources = Vec::new();
        loop {
            sleep(Duration::from_millis(self.rng.between(200, 3000))).await;
            if *self.healed.borrow() {
                return Ok(sources);
            }
            let machine = self.rng.below(self.machines) as usize;
            match self.rng.below(6) {
                0 => drop(self.client.transfer(None).await),
                1 => drop(self.client.snapshot(&node_url(machine)).await),
                2 => sources.extend(self.back_up().await?),
                3 => sources.extend(self.download_backup(machine).await),
                _ => {
                    let mut disk = self.console.ask(move |cluster| cluster.copy_disk(machine)).await;
                    if self.rng.chance(0.6) {
                        disk = disk.after_power_failure(pick_loss(&mut self.rng));
                    }
                    sources.push(Source::Directory { disk, machine });
                }
            }
        }
    }

    /// Asks the node on this machine for a backup, as curl does. The project's client first looks for the leader.
    async fn download_backup(&self, machine: usize) -> Option<Source> {
        let asked_after = self.reference.lock().last_index();
        let request = HttpRequest::new(Method::GET, "/v1/backup").with_option("forward", Some(true));
        let answer = request.exchange(machine as MachineId, COMMAND_MAX).await;
        let bytes = answer.ok().filter(|answer| answer.status() == 200)?.body().to_vec();
        self.console.order(|cluster| cluster.note_job("job: back up"));
        Some(Source::Backup { bytes, asked_after })
    }

    /// Asks for a backup, and sometimes breaks its connection.
    ///
    /// Returns `None` if no whole backup came. Also checks that a backup which is cut short is refused.
    async fn back_up(&mut self) -> Result<Option<Source>> {
        let mut bytes = Vec::new();
        let asked_after = self.reference.lock().last_index();
        let mut breaks_connection = self.rng.chance(0.3);
        let on_progress = |_done, _total| {
            if breaks_connection {
                breaks_connection = false;
                self.console.order(|cluster| cluster.reset_clients());
            }
        };
        let answer = self.client.backup(&mut bytes, on_progress, |_, _| {}).await;
        match answer {
            Ok(_) => {}
            // The connection may have broken after the checksum.
            Err(BackupFailure::Call(_)) if Recovery::of_backup(&bytes[..]).is_ok() => {}
            Err(BackupFailure::Call(_)) if bytes.is_empty() => return Ok(None),
            Err(BackupFailure::Call(_)) => {
                self.console.order(|cluster| cluster.note_job("broken backup"));
                return Ok(None);
            }
            Err(why) => bail!("the operator cannot get a backup: {why}"),
        }
        self.console.order(|cluster| cluster.note_job("job: back up"));
        let cut = self.rng.below(bytes.len() as u64) as usize;
        ensure!(
            Recovery::of_backup(&bytes[..cut]).is_err(),
            "the first {cut} bytes of a backup pass for one"
        );
        Ok(Some(Source::Backup { bytes, asked_after }))
    }
}

impl Source {
    /// Makes a directory for this node, and checks that it holds what it should. Returns `None` if the source has no
    /// entry. The reference must have all entries that the source can know to be committed.
    pub(super) fn recover(&self, reference: &Reference, id: NodeId) -> Result<Option<RecoveredDirectory>> {
        let (recovery, model) = match self {
            Source::Backup { bytes, asked_after } => {
                let recovery = Recovery::of_backup(&bytes[..]).context("a backup cannot be read")?;
                let index = recovery.source.index;
                ensure!(
                    (*asked_after..=reference.last_index()).contains(&index),
                    "a backup has the index {index}, but was asked for after entry {asked_after}"
                );
                (recovery, reference.store_after(index, &[]))
            }
            Source::Directory { disk, machine } => {
                let found = of_directory(disk, reference);
                let found = found.with_context(|| format!("the recovery from the disk of node-{machine}"))?;
                let Some(found) = found else { return Ok(None) };
                found
            }
        };

        let disk = MemoryDisk::new();
        let index = recovery.index();
        let from = recovery.source.index;
        recovery.write(disk.files(), id)?;
        let disk = disk.after_power_failure(Loss::All);
        let snapshot = read(&disk)?.and_then(|found| found.snapshot).context("a recovery is not durable")?;

        let store = Store::restore(&snapshot.data)?;
        let keys = model.keys();
        ensure!(
            store.len() == keys.len(),
            "a recovery of index {from} has {} of {} keys",
            store.len(),
            keys.len()
        );
        for (key, value) in &keys {
            let record = store.get(key).filter(|record| record.value == *value);
            let key = excerpt(key.as_bytes());
            let record =
                record.with_context(|| format!("a recovery of index {from} lacks the value of {key}"))?;
            ensure!(record.mod_index > reference.last_index(), "an old ETag may fit {key} after a recovery");
        }
        let digest = store.digest();
        repeat_requests(store, model, reference)
            .with_context(|| format!("after a recovery of index {from}"))?;
        Ok(Some(RecoveredDirectory { disk, index, digest, keys }))
    }
}

/// Gives a recovered store each request again that its source remembers. It must get its first result, and change nothing.
fn repeat_requests(mut store: Store, source: ReferenceStore, reference: &Reference) -> Result<()> {
    let mut requests = source.into_requests();
    for committed in reference.log() {
        if let (Payload::Command(command), Some((write, _))) = (&committed.entry.payload, &committed.write)
            && let Some(first) = requests.remove(write)
        {
            let effect = store.apply(store.applied_index() + 1, command);
            ensure!(effect.repeated && effect.change.is_none(), "{write} is done again");
            let (status, etag) = match effect.outcome {
                WriteResult::Created { mod_index } => (201, Some(mod_index)),
                WriteResult::Replaced { mod_index } => (200, Some(mod_index)),
                WriteResult::Deleted { existed } => (if existed { 204 } else { 404 }, None),
                WriteResult::PreconditionFailed { current } => (412, current),
                WriteResult::IdempotencyConflict | WriteResult::Malformed => bail!("{write} is refused"),
            };
            let again = Verdict { status, etag };
            ensure!(again == first, "{write} gets {again} instead of {first}");
        }
    }
    Ok(())
}

/// Recovers from the disk of one node, and checks which writes the recovery calls certain and uncertain. Returns the
/// recovery and the store that it must have; `None` if the disk has no entries.
fn of_directory(disk: &MemoryDisk, reference: &Reference) -> Result<Option<(Recovery, ReferenceStore)>> {
    let operations = disk.operations();
    let result = Recovery::of_directory(disk);
    ensure!(disk.operations() == operations, "it changes its source");
    let log = read(disk)?.filter(|found| found.snapshot.is_some() || !found.entries.is_empty());
    let Some(Persistent { snapshot, entries, .. }) = log else {
        ensure!(
            matches!(result, Err(RecoveryError::NoEntry | RecoveryError::Directory(_))),
            "it does not refuse a directory without entries"
        );
        return Ok(None);
    };
    let (recovery, survivor) = result?;
    let covered = snapshot.map_or(0, |snapshot| snapshot.last_included.index.0);
    let certain = survivor.certain_index;
    ensure!(certain >= covered, "it doubts entries of the snapshot");
    for entry in entries.iter().filter(|entry| entry.index.0 <= certain) {
        let is_committed =
            reference.committed(entry.index.0).is_some_and(|committed| committed.entry == *entry);
        ensure!(is_committed, "it calls entry {} certain, which was never committed", entry.index);
    }
    let model = reference.store_after(covered, &entries);
    let changes = model.changes_after(certain);
    let listed = survivor.uncertain.iter().map(|write| (write.index, &*write.key, write.deleted));
    ensure!(
        listed.eq(changes.iter().map(|change| (change.index, &*change.key, change.value.is_none()))),
        "its uncertain writes are not the changes after entry {certain}"
    );
    Ok(Some((recovery, model)))
}

/// Whose data directory is on this disk, if there is one.
pub(super) fn owner_of(disk: &MemoryDisk) -> Result<Option<DirectoryOwner>> {
    #[derive(serde::Deserialize)]
    struct State {
        cluster: String,
        node: NodeId,
    }
    let Some(state) = disk.files().read("state.json")? else { return Ok(None) };
    let State { cluster, node } = serde_json::from_slice(&state)?;
    Ok(Some(DirectoryOwner { cluster, node }))
}

/// What a node would start with on a copy of this disk; `None` if it is not a data directory yet.
pub(super) fn read(disk: &MemoryDisk) -> Result<Option<Persistent>> {
    let Some(owner) = owner_of(disk)? else { return Ok(None) };
    let options = StorageOptions { segment_bytes: 1024, ..StorageOptions::default() };
    let (_, found) = Storage::open_in(disk.copy().files(), &owner, options)?;
    Ok(Some(found.persistent))
}
