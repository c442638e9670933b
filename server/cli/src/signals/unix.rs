//! Linux and macOS.

use std::io;
use std::process::Command;

use tokio::signal::unix::{Signal, SignalKind, signal};

use super::EndSignal;

/// Whether this process ignores SIGHUP, as under `nohup`. Listening for the signal would undo that.
pub fn ignores_hangup() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    match status.lines().find_map(|line| line.strip_prefix("SigIgn:")) {
        // The lowest bit stands for SIGHUP.
        Some(mask) => u128::from_str_radix(mask.trim(), 16).is_ok_and(|mask| mask & 1 == 1),
        // `sigaction` would need unsafe code. But a child inherits what is ignored.
        None => {
            Command::new("/bin/sh").args(["-c", "kill -HUP $$"]).status().is_ok_and(|exit| exit.success())
        }
    }
}

/// Receives one kind of signal, which then no longer ends the process.
#[derive(Debug)]
pub struct SignalListener(Signal);

impl SignalListener {
    /// Listens from now on. Must be called on a runtime.
    ///
    /// # Errors
    /// If the system refuses.
    pub fn new(kind: EndSignal) -> io::Result<SignalListener> {
        let kind = match kind {
            EndSignal::Interrupt => SignalKind::interrupt(),
            EndSignal::Terminate => SignalKind::terminate(),
            EndSignal::Hangup => SignalKind::hangup(),
        };
        signal(kind).map(SignalListener)
    }

    /// Waits for the next signal. Returns `None` if no more can come.
    pub async fn recv(&mut self) -> Option<()> {
        self.0.recv().await
    }
}
