//! The process of a node: joins the node and its HTTP server, and handles signals and panics.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::io;
use std::net::SocketAddr;
use std::process::ExitCode;
use std::sync::Arc;

use anyhow::{Context, Result};
use mini_raft_cli::signals::{EndSignal, SignalListener};
use tokio::net::TcpListener;
use tokio::sync::watch;

use crate::api;
use crate::node::{Directory, StartingNode};
use crate::platform::os;
use crate::platform::{Listener, spawn_blocking, stderr};
use crate::reload::{reload, warn_of_expiry};
use crate::settings::NodeSettings;
use crate::storage::Faults;

/// Runs a node until it is told to stop (SIGTERM, SIGINT).
///
/// # Errors
/// If something keeps the node from starting, such as a directory that must not be used or an address in use; nothing
/// was changed then. Also if the node must stop, because a peer refuses it or its data directory is gone.
pub fn run(settings: NodeSettings, page: api::PageFiles) -> Result<ExitCode> {
    abort_on_panic();
    // The address is tried before anything is created: a node that cannot serve leaves no directory behind.
    std::net::TcpListener::bind(settings.listen).map_err(|error| cannot_listen(settings.listen, error))?;
    let faults = settings.inject_disk_faults.as_deref().map(Faults::from_file).transpose()?.map(Arc::new);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let ended = runtime.block_on(run_process(settings, page, faults));
    // This does not wait for background work: looking up a peer's name, or reading a large directory, may take very
    // long.
    runtime.shutdown_background();
    ended
}

/// Sets up what only a real process has, its signals and its TCP port, and then runs the node.
async fn run_process(
    settings: NodeSettings,
    page: api::PageFiles,
    faults: Option<Arc<Faults>>,
) -> Result<ExitCode> {
    let stop = shutdown_signal()?;
    reload_on_hangup(&settings)?;
    if let Some(tls) = &settings.tls {
        tokio::spawn(warn_of_expiry(tls.clone(), settings.warnings.clone()));
    }
    for warning in &settings.warnings {
        tracing::warn!("{warning}");
    }
    let listener = TcpListener::bind(settings.listen).await;
    let listener = listener.map_err(|error| cannot_listen(settings.listen, error))?;
    let directory = Directory::Real(faults);
    serve(settings, Environment { listener: Listener::Tcp(listener), directory, page, stop }).await
}

/// What a node gets from the process in which it runs.
pub struct Environment<S> {
    /// Accepts the connections to the node.
    pub listener: Listener,
    /// The file system with its data directory.
    pub directory: Directory,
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
    environment: Environment<impl Future<Output = ()>>,
) -> Result<ExitCode> {
    let Environment { mut listener, directory, page, stop } = environment;
    let limits = match listener {
        Listener::Simulated(_) => api::ConnectionLimits::of(settings.limits.connections),
        _ => api::ConnectionLimits::claim_files(settings.limits.connections)?,
    };
    tokio::pin!(stop);
    let remembered = directory.remembered(&settings.data)?;
    let node = tokio::select! {
        biased;
        node = StartingNode::new(&settings, remembered) => node?,
        () = &mut stop => return Ok(ExitCode::SUCCESS),
        never = api::serve_before_joining(&mut listener, &settings) => match never {},
    };
    let (streams_end, stopping) = watch::channel(false);
    let app = api::App::new(
        &settings,
        api::ApiParts {
            node: node.handle.clone(),
            peer_auth: node.peer_auth.clone(),
            membership: node.membership.clone(),
            gauge: node.gauge.clone(),
            feed: node.feed.clone(),
            stopping,
            page,
        },
    );
    let server = api::serve(listener, app, limits);
    let tls = settings.tls.is_some();
    let cluster = node.membership.cluster();
    tracing::info!(id = %settings.id, listen = %settings.listen, %cluster, tls, "listening");
    tracing::info!(bytes = settings.quota_bytes, "the quota of the store");
    if settings.client_token.is_none() {
        tracing::warn!(
            "there is no --client-token-file: whoever reaches {} can read, change and administer everything. {}, and the \
             peer secret protects only what nodes say to each other",
            settings.listen,
            if tls {
                "TLS does not keep clients out"
            } else {
                "Nothing is encrypted without --tls-cert-file"
            }
        );
    }

    let stop_api = async move {
        streams_end.send_replace(true);
        server.stop().await;
    };
    node.run(&settings, directory, stop, stop_api).await?;
    Ok(ExitCode::SUCCESS)
}

fn cannot_listen(address: SocketAddr, error: io::Error) -> anyhow::Error {
    let advice = match error.kind() {
        io::ErrorKind::AddrInUse => "end the process that uses it, or choose another --listen address",
        _ => "choose an address of this machine with --listen",
    };
    anyhow::anyhow!("cannot listen on {address} ({error}): {advice}")
}

/// Handles signals from now on. Returns a future that waits until the process is asked to end.
fn shutdown_signal() -> Result<impl Future<Output = ()>> {
    let mut terminate = SignalListener::new(EndSignal::Terminate).context("SIGTERM cannot be waited for")?;
    let mut interrupt = SignalListener::new(EndSignal::Interrupt).context("SIGINT cannot be waited for")?;
    os::survive_failed_writes().context("SIGXFSZ and SIGPIPE cannot be handled")?;
    Ok(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    })
}

/// Handles SIGHUP from now on. It never ends the node: tools that rotate logs send it, and `nohup` promises that a
/// closed terminal ends nothing.
fn reload_on_hangup(settings: &NodeSettings) -> Result<()> {
    let mut hangup = SignalListener::new(EndSignal::Hangup).context("SIGHUP cannot be waited for")?;
    let settings = Arc::new(settings.clone());
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            let settings = settings.clone();
            // On another thread, because a file may be slow. This fails only when the process ends.
            let _ = spawn_blocking(move || reload(&settings)).await;
        }
    });
    Ok(())
}

/// Makes a panic in any thread end the process, not the thread alone: it means that an assumption of this program is
/// wrong.
fn abort_on_panic() {
    // The default hook writes directly to standard error. If that blocked, the process would never end.
    std::panic::set_hook(Box::new(|panic| {
        let thread = std::thread::current();
        let backtrace = Backtrace::capture();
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
    use super::abort_on_panic;
    use std::os::unix::process::ExitStatusExt;
    use std::process::Command;

    /// Set in the process that panics.
    const PANIC: &str = "MINI_RAFT_TEST_PANIC";

    /// This test is started a second time, as a process that panics in a thread of its own.
    #[test]
    fn a_panic_in_any_thread_ends_the_process() {
        if std::env::var_os(PANIC).is_some() {
            crate::platform::stderr::start(|_| Vec::new()).expect("a thread");
            abort_on_panic();
            let thread = std::thread::spawn(|| panic!("on purpose"));
            assert!(thread.join().is_err());
            std::process::exit(0);
        }
        let program = std::env::current_exe().expect("this program");
        let mut again = Command::new(program);
        again.args(["--exact", "run::tests::a_panic_in_any_thread_ends_the_process"]);
        let output = again.env(PANIC, "1").output().expect("it can be run again");
        assert_eq!(output.status.signal(), Some(6), "SIGABRT: {output:?}");
        assert!(String::from_utf8_lossy(&output.stderr).contains("on purpose"), "{output:?}");
    }
}
