//! Windows, where the console sends events instead of signals.

use std::io;

use tokio::signal::windows::{CtrlBreak, CtrlC, CtrlClose, ctrl_break, ctrl_c, ctrl_close};

use super::EndSignal;

/// No process outlasts its console.
pub fn ignores_hangup() -> bool {
    false
}

/// Receives one kind of the console's events, which then no longer ends the process.
#[derive(Debug)]
pub enum SignalListener {
    /// Ctrl-C.
    Interrupt(CtrlC),
    /// Ctrl-Break.
    Terminate(CtrlBreak),
    /// The console is closed.
    Hangup(CtrlClose),
}

impl SignalListener {
    /// Listens from now on. Must be called on a runtime.
    ///
    /// # Errors
    /// If the system refuses.
    pub fn new(kind: EndSignal) -> io::Result<SignalListener> {
        match kind {
            EndSignal::Interrupt => ctrl_c().map(SignalListener::Interrupt),
            EndSignal::Terminate => ctrl_break().map(SignalListener::Terminate),
            EndSignal::Hangup => ctrl_close().map(SignalListener::Hangup),
        }
    }

    /// Waits for the next event. Returns `None` if no more can come.
    pub async fn recv(&mut self) -> Option<()> {
        match self {
            SignalListener::Interrupt(events) => events.recv().await,
            SignalListener::Terminate(events) => events.recv().await,
            SignalListener::Hangup(events) => events.recv().await,
        }
    }
}
