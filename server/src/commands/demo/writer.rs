//! A client that writes one key after another during faults, and remembers which writes were acknowledged.

use std::time::Duration;

use anyhow::Context;
use bytes::Bytes;
use mini_raft_node::client::ClusterClient;
use mini_raft_node::client::kv::WriteCondition;
use tokio::sync::{oneshot, watch};
use tokio::task::JoinHandle;
use tokio::time::Instant;

/// The beginning of all its keys.
pub(super) const PREFIX: &str = "ledger/";

#[derive(Debug, Default)]
pub(super) struct WriteOutcomes {
    pub(super) acknowledged: Vec<Acknowledged>,
    /// The numbers of the writes that failed. They may have taken effect.
    pub(super) unknown: Vec<u64>,
}

/// An acknowledged write. Its number is its position among all writes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Acknowledged {
    pub(super) number: u64,
    pub(super) began: Instant,
    pub(super) ended: Instant,
}

impl Acknowledged {
    pub(super) fn took(&self) -> Duration {
        self.ended - self.began
    }
}

pub(super) struct DemoWriter {
    stop: oneshot::Sender<()>,
    progress: watch::Receiver<u64>,
    task: JoinHandle<WriteOutcomes>,
}

impl DemoWriter {
    pub(super) fn start(client: ClusterClient) -> DemoWriter {
        let (stop, stopped) = oneshot::channel();
        let (progress_sender, progress) = watch::channel(0);
        let task = tokio::spawn(write(client, stopped, progress_sender));
        DemoWriter { stop, progress, task }
    }

    /// How many writes have been acknowledged.
    pub(super) fn acknowledged(&self) -> u64 {
        *self.progress.borrow()
    }

    /// Waits until this many writes have been acknowledged.
    pub(super) async fn until(&mut self, acknowledged: u64) -> anyhow::Result<()> {
        self.progress.wait_for(|now| *now >= acknowledged).await.context("the writer has ended")?;
        Ok(())
    }

    /// Stops the writer after its current write, and returns its ledger.
    pub(super) async fn stop(self) -> anyhow::Result<WriteOutcomes> {
        // This fails if the writer has ended by itself. Its ledger is there all the same.
        let _ = self.stop.send(());
        self.task.await.context("the writer has failed")
    }
}

/// The key and the value of a write.
pub(super) fn entry(number: u64) -> (String, String) {
    (format!("{PREFIX}{number:06}"), format!("promise {number}"))
}

/// Writes numbered keys until it is stopped, and publishes how many were acknowledged so far.
async fn write(
    mut client: ClusterClient,
    mut stopped: oneshot::Receiver<()>,
    progress_sender: watch::Sender<u64>,
) -> WriteOutcomes {
    let mut ledger = WriteOutcomes::default();
    let mut number = 0;
    while stopped.try_recv().is_err_and(|error| error == oneshot::error::TryRecvError::Empty) {
        number += 1;
        let (key, value) = entry(number);
        let began = Instant::now();
        match client.set(&key, Bytes::from(value), &WriteCondition::Always).await {
            Ok(_) => {
                ledger.acknowledged.push(Acknowledged { number, began, ended: Instant::now() });
                progress_sender.send_replace(ledger.acknowledged.len() as u64);
            }
            Err(_) => ledger.unknown.push(number),
        }
    }
    ledger
}
