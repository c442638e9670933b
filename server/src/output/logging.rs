//! The log of a node, on standard error.

use std::io::{self, IsTerminal, Write};
use std::sync::{Arc, mpsc};

use mini_raft_node::platform::stderr;
use mini_raft_node::settings::LogFormat;
use tracing::{Dispatch, dispatcher};
use tracing_subscriber::EnvFilter;

use super::text::terminal_likes_colour;

/// Starts the log. `filter` has the syntax of [`EnvFilter`], such as `info` or `mini_raft_node=debug`. It has been
/// checked with the settings. The caller must call [`stderr::flush`] before the process ends.
pub(crate) fn start(format: LogFormat, filter: &str) -> anyhow::Result<()> {
    // The report has the format of all other lines, but passes neither the user's filter nor the queue.
    let (sender, formatted) = mpsc::channel();
    let reporter = subscriber(format, "warn", move |line| drop(sender.send(line.to_vec())));
    stderr::start(move |dropped| {
        dispatcher::with_default(&reporter, || {
            tracing::warn!(dropped, "log lines were dropped, because standard error did not accept them");
        });
        formatted.try_recv().unwrap_or_default()
    })?;
    Ok(dispatcher::set_global_default(subscriber(format, filter, stderr::write))?)
}

/// Creates a logger that formats the events which pass `filter`, and gives each line to `output`.
fn subscriber(format: LogFormat, filter: &str, output: impl Fn(&[u8]) + Send + Sync + 'static) -> Dispatch {
    let log = tracing_subscriber::fmt()
        .with_env_filter(EnvFilter::new(filter))
        .with_writer(Arc::new(Lines(output)))
        // The logger's own errors would be printed with `eprintln!`, which blocks or panics.
        .log_internal_errors(false);
    match format {
        LogFormat::Text => log.with_ansi(io::stderr().is_terminal() && terminal_likes_colour()).into(),
        LogFormat::Json => log.json().into(),
    }
}

/// Passes each line to a function. The subscriber writes a whole line at a time.
struct Lines<F>(F);

impl<F: Fn(&[u8])> Write for &Lines<F> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        (self.0)(line);
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
