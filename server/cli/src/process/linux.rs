//! Processes on Linux: `/proc` describes them, and a pidfd signals them without a race.

use std::os::fd::OwnedFd;
use std::{fs, io};

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::Errno;
use rustix::process::{Pid, PidfdFlags, pidfd_open, pidfd_send_signal};

use super::{OsProcess, Signal};

/// The boot of the machine, and the clock ticks from then to the start of the process.
pub(super) fn started(pid: u32) -> io::Result<String> {
    look_up(pid).map(|(started, _)| started)
}

pub(super) fn is_running(process: &OsProcess) -> bool {
    match look_up(process.pid) {
        Ok((started, _)) if started != process.started => false,
        // The first thread has ended. The other threads may still run, and hold the sockets and locks of the process.
        Ok((_, 'Z' | 'X')) => !has_ended(process.pid),
        Ok(_) => true,
        Err(_) => false,
    }
}

/// Sends a signal to a process. Returns `false` if the process has ended.
pub(super) fn signal(process: &OsProcess, signal: Signal) -> io::Result<bool> {
    // The handle always refers to the same process. So if this is the right process after the handle was opened, the
    // signal reaches it.
    let sent = open(process.pid).and_then(|handle| {
        if is_running(process) { pidfd_send_signal(&handle, signal.number()) } else { Err(Errno::SRCH) }
    });
    match sent {
        Ok(()) => Ok(true),
        Err(Errno::SRCH) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

fn open(pid: u32) -> Result<OwnedFd, Errno> {
    let pid = i32::try_from(pid).ok().and_then(Pid::from_raw).ok_or(Errno::SRCH)?;
    pidfd_open(pid, PidfdFlags::empty())
}

/// Whether all threads of the process with this pid have ended.
fn has_ended(pid: u32) -> bool {
    let Ok(handle) = open(pid) else { return true };
    let mut ends = [PollFd::new(&handle, PollFlags::IN)];
    let at_once = Timespec { tv_sec: 0, tv_nsec: 0 };
    poll(&mut ends, Some(&at_once)).is_ok_and(|count| count == 1)
}

/// Returns when the process with this pid began, and the letter for its state (`man 5 proc`).
fn look_up(pid: u32) -> io::Result<(String, char)> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat"))?;
    let boot = fs::read_to_string("/proc/sys/kernel/random/boot_id")?;
    // The name of the process is in parentheses and may contain any character, even parentheses. So the other fields
    // begin after the last closing one. The state is the third field of the line, the start the 22nd.
    const START_AFTER_STATE: usize = 22 - 3;
    let fields: Vec<&str> = stat.rsplit(')').next().unwrap_or_default().split_whitespace().collect();
    let state = fields.first().and_then(|field| field.chars().next());
    match (state, fields.get(START_AFTER_STATE)) {
        (Some(state), Some(ticks)) => Ok((format!("{}+{ticks}", boot.trim()), state)),
        _ => Err(io::Error::new(io::ErrorKind::InvalidData, "/proc does not look as it should")),
    }
}
