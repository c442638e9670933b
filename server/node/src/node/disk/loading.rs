//! Reads the data directory on another thread. Meanwhile the node reports its progress, and stops when it is told to.

use std::fs::Metadata;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use anyhow::{Context, Result};
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::client::{LoadingPhase, ReportedLoading};
use crate::limits::Limits;
use crate::platform::spawn_thread;
use crate::settings::NodeSettings;
use crate::storage::{
    DirectoryOwner, Faults, Files, RealFiles, Recovered, Remembered, Storage, StorageOptions,
    UnusableDirectory,
};
use crate::store::Store;
use crate::wire::ClusterId;

/// Progress in reading the data directory. Clones share the same counters.
#[derive(Clone, Debug, Default)]
pub(in crate::node) struct ReadingGauge {
    bytes_read: Arc<AtomicU64>,
    bytes: Arc<AtomicU64>,
    is_done: Arc<AtomicBool>,
}

impl ReadingGauge {
    /// The progress; `None` when everything is read.
    pub(in crate::node) fn now(&self) -> Option<ReportedLoading> {
        let total = self.bytes.load(Ordering::Relaxed);
        let done = self.bytes_read.load(Ordering::Relaxed).min(total);
        if self.is_done.load(Ordering::Acquire) {
            return None;
        }
        Some(ReportedLoading { doing: LoadingPhase::Reading, done, total })
    }

    /// Notes that everything is read.
    pub(in crate::node) fn finish(&self) {
        self.is_done.store(true, Ordering::Release);
    }
}

/// The file system with a node's data directory.
pub enum Directory {
    /// The real file system, with simulated faults if there are any.
    Real(Option<Arc<Faults>>),
    /// The file system of a simulated machine.
    Simulated(Box<dyn Files>),
}

impl Directory {
    /// What the data directory at this path says about its cluster.
    pub(crate) fn remembered(&self, dir: &Path) -> Result<Remembered, UnusableDirectory> {
        match self {
            Directory::Real(_) => Remembered::read(&RealFiles::at(dir)),
            Directory::Simulated(files) => Remembered::read(&**files),
        }
    }

    /// Opens the storage in this directory, and reports to `gauge` how many bytes it has read.
    fn open(
        self,
        dir: &Path,
        identity: &DirectoryOwner,
        gauge: &ReadingGauge,
        segment_bytes: u64,
    ) -> Result<(Storage, Recovered), UnusableDirectory> {
        let options = StorageOptions { segment_bytes, faults: None, bytes_read: gauge.bytes_read.clone() };
        match self {
            Directory::Real(faults) => {
                gauge.bytes.store(bytes_in(dir), Ordering::Relaxed);
                Storage::open(dir, identity, StorageOptions { faults, ..options })
            }
            Directory::Simulated(files) => Storage::open_in(files, identity, options),
        }
    }
}

/// The contents of a data directory.
pub(in crate::node) struct Loaded {
    pub(in crate::node) storage: Storage,
    pub(in crate::node) recovered: Recovered,
    /// The store, restored from the newest snapshot.
    pub(in crate::node) store: Store,
}

/// Reads the data directory, or creates it. If the caller stops waiting, the thread runs on until the process ends.
/// Ending the thread at any moment does no harm, just as a crash does none.
pub(in crate::node) async fn load(
    settings: &NodeSettings,
    cluster: &ClusterId,
    directory: Directory,
    gauge: &ReadingGauge,
) -> Result<Loaded> {
    let dir = settings.data.clone();
    let gauge = gauge.clone();
    let limits = settings.limits;
    let identity = DirectoryOwner { cluster: cluster.to_string(), node: settings.id };
    let (done, loaded) = oneshot::channel();
    let read = move || {
        // This fails if the node was told to stop meanwhile, and nothing waits for the result.
        let _ = done.send(read(&dir, &identity, directory, &gauge, &limits));
    };
    spawn_thread("loading", read).context("no thread to read the disk")?;
    loaded.await.context("the data directory was not read")?
}

/// Opens the storage, and restores the store from the newest snapshot. This blocks its thread.
fn read(
    dir: &Path,
    identity: &DirectoryOwner,
    directory: Directory,
    gauge: &ReadingGauge,
    limits: &Limits,
) -> Result<Loaded> {
    let began = Instant::now();
    let (storage, recovered) = directory.open(dir, identity, gauge, limits.segment_bytes)?;
    for note in &recovered.notes {
        tracing::warn!("{note}");
    }
    let snapshot = recovered.persistent.snapshot.as_ref();
    let store = match snapshot {
        Some(snapshot) => Store::restore(&snapshot.data).context("the newest snapshot cannot be read")?,
        None => Store::default(),
    };
    let store = store.with_limits(limits);
    tracing::info!(
        snapshot_index = snapshot.map_or(0, |snapshot| snapshot.last_included.index.0),
        entries = recovered.persistent.entries.len(),
        ms = began.elapsed().as_millis() as u64,
        "the data directory is read"
    );
    Ok(Loaded { storage, recovered, store })
}

/// About how many bytes there are to read.
fn bytes_in(dir: &Path) -> u64 {
    // Errors are ignored here: reading the files reports them.
    let files = [dir.to_owned(), dir.join("log")].into_iter().filter_map(|dir| std::fs::read_dir(dir).ok());
    let metadata = files.flatten().filter_map(|file| file.ok()?.metadata().ok());
    metadata.filter(Metadata::is_file).map(|file| file.len()).sum()
}
