//! Processes on macOS, which has no `/proc`: `ps` describes them, and `kill` signals them. The tests run this on Linux
//! too.

use std::io;
use std::process::Command;

use rustix::io::Errno;
use rustix::process::{Pid, kill_process};

use super::{OsProcess, Signal};

/// The date and the second at which the process began.
pub(super) fn started(pid: u32) -> io::Result<String> {
    look_up(pid).map(|(_, started)| started)
}

pub(super) fn is_running(process: &OsProcess) -> bool {
    look_up(process.pid).is_ok_and(|(state, started)| started == process.started && !state.starts_with('Z'))
}

/// Sends a signal to a process. Returns `false` if the process has ended.
///
/// The signal reaches a wrong process only if the right one ends and its pid is reused between the check and the
/// call.
pub(super) fn signal(process: &OsProcess, signal: Signal) -> io::Result<bool> {
    let Some(pid) = i32::try_from(process.pid).ok().and_then(Pid::from_raw) else { return Ok(false) };
    if !is_running(process) {
        return Ok(false);
    }
    match kill_process(pid, signal.number()) {
        Ok(()) => Ok(true),
        Err(Errno::SRCH) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Returns the state of the process with this pid, and when it began.
fn look_up(pid: u32) -> io::Result<(String, String)> {
    let mut ps = Command::new("/bin/ps");
    ps.args(["-o", "stat=", "-o", "lstart=", "-p", &pid.to_string()]);
    // The date must be the same text for every caller.
    let output = ps.env_clear().env("TZ", "UTC0").output()?;
    match String::from_utf8_lossy(&output.stdout).trim().split_once(' ') {
        Some((state, started)) => Ok((state.to_owned(), started.trim().to_owned())),
        None => Err(io::Error::new(io::ErrorKind::NotFound, format!("there is no process {pid}"))),
    }
}
