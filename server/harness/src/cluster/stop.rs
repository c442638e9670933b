//! Stops all nodes: asks them to end, and kills those that take too long.

use std::time::Duration;

use anyhow::bail;
use mini_raft_cli::process::Signal;
use tokio::time::{Instant, sleep};

use super::LocalCluster;

/// Delay between two checks whether a process has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Time limit for the end of a killed process. If it takes longer, something is wrong with the system.
const KILL_MAX: Duration = Duration::from_secs(10);

/// How each node ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stopped {
    /// The nodes that ended when they were asked to.
    pub stopped: Vec<String>,
    /// The nodes that did not, and were killed.
    pub killed: Vec<String>,
    /// The nodes that did not run.
    pub not_running: Vec<String>,
}

impl LocalCluster {
    /// Stops every node with SIGTERM, and kills those that still run after `grace`.
    ///
    /// # Errors
    /// If a process cannot be found or signalled, or still runs after SIGKILL.
    pub async fn stop(&mut self, grace: Duration) -> anyhow::Result<Stopped> {
        let mut stopped = Stopped::default();
        let ids: Vec<String> = self.manifest.nodes.iter().map(|member| member.id.clone()).collect();
        for id in ids {
            if self.signal_if_running(&id, Signal::Terminate)? {
                // A paused process receives the signal only when it goes on.
                self.signal_if_running(&id, Signal::Continue)?;
                stopped.stopped.push(id);
            } else {
                stopped.not_running.push(id);
            }
        }
        let deadline = Instant::now() + grace;
        while Instant::now() < deadline && stopped.stopped.iter().any(|id| self.runs(id)) {
            sleep(POLL_INTERVAL).await;
        }
        for id in stopped.stopped.clone() {
            if self.signal_if_running(&id, Signal::Kill)? {
                self.ended(&id).await?;
                stopped.stopped.retain(|other| *other != id);
                stopped.killed.push(id);
            }
        }
        for id in &stopped.not_running {
            if self.member(id)?.has_unnamed_holder {
                bail!(
                    "{id} still runs, but its disk had no room to note its process: find the process that uses {}, \
                     and send it SIGTERM",
                    self.data_of(id).display()
                );
            }
        }
        Ok(stopped)
    }

    /// Waits for the end of a process that has been killed.
    pub(super) async fn ended(&mut self, id: &str) -> anyhow::Result<()> {
        let deadline = Instant::now() + KILL_MAX;
        while self.runs(id) {
            if Instant::now() >= deadline {
                bail!("{id} was killed but does not end: the system is probably waiting for a disk");
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }
}
