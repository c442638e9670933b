//! What differs between operating systems. Both files below define the same functions.
//!
//! Linux and macOS run everything. Windows runs the commands that need no real node.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::*;
#[cfg(windows)]
pub use windows::*;

/// Checks that real nodes can run on this system.
///
/// # Errors
/// On Windows, where the log could not be made durable, and nodes could not be paused or stopped by signals.
pub fn ensure_nodes_can_run() -> anyhow::Result<()> {
    anyhow::ensure!(
        cfg!(unix),
        "real nodes need Linux, macOS or WSL: run this command there, or try `mini-raft lab`, which simulates them"
    );
    Ok(())
}
