//! A node from its start to its end.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use mini_raft_protocol::time::Micros;
use mini_raft_protocol::{Config, Configuration, Incarnation, Node, Output, Paper};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::time::Instant;

use super::actor::{Actor, UnansweredRequests};
use super::applying::Committed;
use super::bootstrap::{self, Bootstrap};
use super::disk::{DiskGauge, DiskHandle};
use super::door::{PeerDoor, random};
use super::groups::Gathered;
use super::handle::NodeHandle;
use super::inbox::{Arrival, inbox};
use super::links::LinkFaults;
use super::loading::{Directory, Loaded, load};
use super::log_on_disk::LogOnDisk;
use super::peers::PeerQueues;
use super::promises::Promises;
use super::reasons::LeaderContact;
use super::snapshot_due::SnapshotDue;
use crate::api;
use crate::feed::{Feed, FeedRecorder};
use crate::platform::os::{self, EndSignal, SignalListener};
use crate::platform::{Listener, stderr};
use crate::settings::NodeSettings;
use crate::storage::{Faults, Presence, Recovered};

/// Maximum number of entries in one message, so that the entries of one sync can go out together.
const ENTRIES_PER_APPEND_MAX: u32 = 1024;

/// Maximum bytes of commands in one message (a single larger command is allowed), and in all messages that are on their
/// way to one follower. The next message to a follower waits behind those. So they must not take long, even on a slow
/// link or when the follower waits for a processor.
const BYTES_PER_APPEND_MAX: u64 = 256 << 10;
const BYTES_UNDER_WAY_MAX: u64 = 4 << 20;

/// Runs a node until it is told to stop (SIGTERM, SIGINT).
///
/// # Errors
/// If something keeps the node from starting, such as a directory that must not be used or an address in use; nothing
/// was changed then. Also if the node must stop, because a peer refuses it or its data directory is gone.
pub fn run(settings: NodeSettings, page: api::PageFiles) -> Result<ExitCode> {
    end_with_a_panic();
    // The address is tried before anything is created: a node that cannot serve leaves no directory behind.
    std::net::TcpListener::bind(settings.listen).map_err(|error| cannot_listen(settings.listen, error))?;
    let faults = settings.inject_disk_faults.as_deref().map(Faults::from_file).transpose()?.map(Arc::new);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let ended = runtime.block_on(on_this_system(settings, page, faults));
    // This does not wait for background work: looking up a peer's name, or reading a large directory, may take very
    // long.
    runtime.shutdown_background();
    ended
}

async fn on_this_system(
    settings: NodeSettings,
    page: api::PageFiles,
    faults: Option<Arc<Faults>>,
) -> Result<ExitCode> {
    let stop = stop_wanted()?;
    for warning in &settings.warnings {
        tracing::warn!("{warning}");
    }
    let listener = TcpListener::bind(settings.listen).await;
    let listener = listener.map_err(|error| cannot_listen(settings.listen, error))?;
    let directory = Directory::Real(faults);
    serve(settings, Surroundings { listener: Listener::Tcp(listener), directory, page, stop }).await
}

/// What a node gets from the process in which it runs.
pub struct Surroundings<S> {
    /// Accepts the connections to the node.
    pub listener: Listener,
    /// The file system with its data directory.
    pub directory: Directory,
    /// The page that it serves.
    pub page: api::PageFiles,
    /// Completes when the node has to stop.
    pub stop: S,
}

/// Runs a node until it is told to stop, on the runtime of the caller.
///
/// # Errors
/// As [`run`].
pub async fn serve(
    settings: NodeSettings,
    surroundings: Surroundings<impl Future<Output = ()>>,
) -> Result<ExitCode> {
    let Surroundings { listener, directory, page, stop } = surroundings;
    tokio::pin!(stop);
    let (inbox, arrivals) = inbox();
    let handle = NodeHandle::new(inbox.clone(), settings.limits.proposals);
    let gauge = Arc::<DiskGauge>::default();
    let door = PeerDoor::new(&settings, handle.clone(), LinkFaults::default())?;
    let (streams_end, stopping) = watch::channel(false);
    let feed = Feed::new(door.boot());
    let app = api::App::new(
        &settings,
        api::ApiParts {
            node: handle.clone(),
            door: door.clone(),
            gauge: gauge.clone(),
            feed: feed.clone(),
            stopping,
            page,
        },
    );
    let server = api::serve(listener, app, settings.limits.connections);
    tracing::info!(id = %settings.id, listen = %settings.listen, cluster = %settings.cluster, "listening");
    if settings.client_token.is_none() {
        tracing::warn!(
            "there is no --client-token-file: whoever reaches {} can read, change and administer everything. Nothing is \
             encrypted, and the peer secret protects only what nodes say to each other",
            settings.listen
        );
    }

    let is_real = matches!(directory, Directory::Real(_));
    let loaded = tokio::select! {
        biased;
        loaded = load(&settings, directory, handle.reading()) => loaded?,
        () = &mut stop => {
            tracing::info!("stopping before the data directory is read");
            server.stop().await;
            return Ok(ExitCode::SUCCESS);
        }
    };
    let presence =
        is_real.then(|| Presence::of(&settings.data)).transpose().context("the data directory is gone")?;
    let removed = removed(presence, &settings.data);
    tokio::pin!(removed);
    let Loaded { storage, recovered, store } = loaded;
    let done = {
        let inbox = inbox.clone();
        move |id| inbox.put(Arrival::WriteDone(id))
    };
    let (drafter, promises) = (storage.drafter(), Promises::of(storage.promises()));
    let (disk, disk_thread) = DiskHandle::start(storage, gauge, done).context("no thread for the disk")?;
    door.open(&recovered, disk.clone(), promises.clone());
    handle.reading().finish();

    let bootstrap = tokio::select! {
        biased;
        bootstrap = bootstrap::run(&settings, &recovered, &door, &disk) => bootstrap,
        error = &mut removed => return Err(error),
        () = &mut stop => {
            server.stop().await;
            return Ok(ExitCode::SUCCESS);
        }
    };
    let peers = PeerQueues::start(&door);
    let config = config_of(&settings, &recovered, bootstrap)?;
    let (mut out, epoch, found) = (Output::default(), Instant::now(), recovered.persistent.hard_state);
    let snapshot_bytes = recovered.persistent.snapshot.as_ref().map_or(0, |it| it.data.len() as u64);
    let node = Node::new(config, Paper, recovered.persistent, Micros::ZERO, &mut out);
    // The store was already restored from this snapshot.
    out.restore = None;
    let log_on_disk = LogOnDisk::ending_at(node.log().last());
    let changes = handle.changes();
    changes.begin_anew(store.applied_index() + 1);
    let committed = Committed::after(node.last_applied(), node.log().last().index);
    let recorder = FeedRecorder::start(feed, epoch, found, &node, &out);
    let told = (node.role(), node.current_term(), node.leader());
    let leadership = handle.leadership_board();
    leadership.tell(told.1, told.2);
    let actor = Actor {
        node,
        store,
        committed,
        disk,
        log_on_disk,
        peers,
        promises,
        contradiction: recovered.contradiction,
        arrivals,
        inbox,
        epoch,
        heard: LeaderContact::default(),
        asked_at: Micros::ZERO,
        drafter,
        snapshot_due: SnapshotDue::new(settings.id, settings.snapshot_every, snapshot_bytes),
        out,
        waiting: UnansweredRequests::default(),
        gathered: Gathered::default(),
        stopping: None,
        pause: Duration::ZERO,
        cluster_clock: None,
        leadership,
        told,
        elections: 0,
        leader_changes: 0,
        changes,
        recorder,
    };
    let actor = tokio::spawn(actor.run());
    handle.take_part();

    tokio::select! {
        biased;
        () = &mut stop => {}
        why = door.refused() => anyhow::bail!(
            "{why}. Empty the data directory, and restore no copy: the node then comes back as a learner"
        ),
        error = &mut removed => return Err(error),
    }
    tracing::info!("stopping");
    handle.stop();
    // The actor does not fail: a panic ends the whole process.
    let _ = actor.await;
    streams_end.send_replace(true);
    server.stop().await;
    disk_thread.ended().await;
    tracing::info!("stopped");
    Ok(ExitCode::SUCCESS)
}

/// Waits until the data directory is removed or moved, and returns the error that says so. That does not happen to a
/// simulated one, which has no `presence`.
async fn removed(presence: Option<Presence>, data: &Path) -> anyhow::Error {
    const LOOK_EVERY: Duration = Duration::from_millis(500);
    let Some(presence) = presence else { return std::future::pending().await };
    loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let presence = presence.clone();
        // Another thread looks, because the disk may hang.
        if tokio::task::spawn_blocking(move || presence.has_ended()).await.unwrap_or(false) {
            let data = data.display();
            return anyhow::anyhow!(
                "{data} was removed or moved: nothing that this node writes would be there after a restart"
            );
        }
    }
}

fn cannot_listen(address: SocketAddr, error: io::Error) -> anyhow::Error {
    let mend = match error.kind() {
        io::ErrorKind::AddrInUse => "end the process that uses it, or choose another --listen address",
        _ => "choose an address of this machine with --listen",
    };
    anyhow::anyhow!("cannot listen on {address} ({error}): {mend}")
}

/// Handles signals from now on. Returns a future that waits until the process is asked to end.
fn stop_wanted() -> Result<impl Future<Output = ()>> {
    let mut terminate = SignalListener::new(EndSignal::Terminate).context("SIGTERM cannot be waited for")?;
    let mut interrupt = SignalListener::new(EndSignal::Interrupt).context("SIGINT cannot be waited for")?;
    // Tools that rotate logs send SIGHUP, and `nohup` promises that a closed terminal ends nothing.
    let mut hangup = SignalListener::new(EndSignal::Hangup).context("SIGHUP cannot be waited for")?;
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            tracing::warn!(
                "SIGHUP is ignored: restart the node to change its settings, or stop it with SIGTERM"
            );
        }
    });
    os::survive_file_size_limit().context("SIGXFSZ cannot be handled")?;
    Ok(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    })
}

fn config_of(settings: &NodeSettings, recovered: &Recovered, bootstrap: Bootstrap) -> Result<Config> {
    let (first_voters, lost_disk) = match bootstrap {
        Bootstrap::FirstDisk { first_voters } => (first_voters, None),
        // The core has already written the loss to disk, or the node was admitted since. The core continues from there.
        Bootstrap::LostDisk if !recovered.fresh => (settings.first_voters(), None),
        Bootstrap::LostDisk => (settings.first_voters(), Some(Incarnation(recovered.disk_id))),
    };
    Ok(Config {
        configuration: Configuration::new(first_voters),
        lost_disk,
        max_entries_per_append: ENTRIES_PER_APPEND_MAX,
        max_bytes_per_append: BYTES_PER_APPEND_MAX,
        max_inflight_bytes: BYTES_UNDER_WAY_MAX,
        // The process log says why leadership was lost, whether or not anybody reads the feed.
        facts: true,
        ..settings.raft_config(random()?)
    })
}

/// Makes a panic in any thread end the process, not the thread alone: it means that an assumption of this program is
/// wrong.
fn end_with_a_panic() {
    // The default hook writes directly to standard error. If that blocked, the process would never end.
    std::panic::set_hook(Box::new(|panic| {
        let (thread, backtrace) = (std::thread::current(), Backtrace::capture());
        let mut text = format!("thread '{}' {panic}\n", thread.name().unwrap_or("<unnamed>"));
        if backtrace.status() == BacktraceStatus::Captured {
            text += &backtrace.to_string();
        }
        stderr::write(text.as_bytes());
        stderr::flush();
        std::process::abort()
    }));
}

#[cfg(all(test, unix))]
mod tests {
    use super::end_with_a_panic;
    use std::os::unix::process::ExitStatusExt;
    use std::process::Command;

    /// Set in the process that panics.
    const PANIC: &str = "MINI_RAFT_TEST_PANIC";

    /// This test is started a second time, as a process that panics in a thread of its own.
    #[test]
    fn a_panic_in_any_thread_ends_the_process() {
        if std::env::var_os(PANIC).is_some() {
            crate::platform::stderr::start(|_| Vec::new()).expect("a thread");
            end_with_a_panic();
            let thread = std::thread::spawn(|| panic!("on purpose"));
            assert!(thread.join().is_err());
            std::process::exit(0);
        }
        let program = std::env::current_exe().expect("this program");
        let mut again = Command::new(program);
        again.args(["--exact", "node::run::tests::a_panic_in_any_thread_ends_the_process"]);
        let output = again.env(PANIC, "1").output().expect("it can be run again");
        assert_eq!(output.status.signal(), Some(6), "SIGABRT: {output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).contains("on purpose"), "{output:?}");
    }
}
