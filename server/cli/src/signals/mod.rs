//! Signals that ask this process to end. Both files below define the same items.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::*;
#[cfg(windows)]
pub use windows::*;

/// A request to end, which a process gets from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EndSignal {
    /// Ctrl-C.
    Interrupt,
    /// SIGTERM; on Windows, Ctrl-Break.
    Terminate,
    /// The terminal was closed.
    Hangup,
}
