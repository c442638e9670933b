//! A process of this machine, identified by more than its pid, because the system reuses pids.

use std::fs;
use std::io;

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::process::{Pid, PidfdFlags, pidfd_open, pidfd_send_signal};
use serde::{Deserialize, Serialize};

/// A process, running or not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
pub struct OsProcess {
    /// The pid. It belongs to this process only while the process runs.
    pub pid: u32,
    /// When the process began: the boot of the machine, and the clock ticks since then. No other process ever has the
    /// same pid and the same start.
    pub started: String,
}

/// A signal to a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// Asks the process to end in an orderly way.
    Terminate,
    /// Ends the process at once, without asking it.
    Kill,
    /// Pauses the process, which loses nothing.
    Stop,
    /// Lets a paused process go on.
    Continue,
}

impl OsProcess {
    /// The process that now has this pid.
    ///
    /// # Errors
    /// If no process has this pid.
    pub fn of_pid(pid: u32) -> io::Result<OsProcess> {
        let (started, _) = look_up(pid)?;
        Ok(OsProcess { pid, started })
    }

    /// Whether the process still runs; a paused process does. A zombie, whose parent has not yet collected its exit
    /// status, does not.
    pub fn is_running(&self) -> bool {
        match look_up(self.pid) {
            Ok((started, _)) if started != self.started => false,
            // The first thread has ended. The other threads may still run, and hold the sockets and locks of the
            // process.
            Ok((_, 'Z' | 'X')) => !has_ended(self.pid),
            Ok(_) => true,
            Err(_) => false,
        }
    }

    /// Sends a signal to the process. Returns `false` if the process has ended. A process that has got its pid since is
    /// not signalled.
    ///
    /// # Errors
    /// If the system refuses.
    pub fn signal(&self, signal: Signal) -> io::Result<bool> {
        let Some(pid) = i32::try_from(self.pid).ok().and_then(Pid::from_raw) else {
            return Ok(false);
        };
        // The handle always refers to the same process. So if this is the right process after the handle was opened,
        // the signal reaches it.
        let handle = match pidfd_open(pid, PidfdFlags::empty()) {
            Ok(handle) => handle,
            Err(rustix::io::Errno::SRCH) => return Ok(false),
            Err(error) => return Err(error.into()),
        };
        if !self.is_running() {
            return Ok(false);
        }
        match pidfd_send_signal(&handle, signal.number()) {
            Ok(()) => Ok(true),
            Err(rustix::io::Errno::SRCH) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }
}

impl Signal {
    fn number(self) -> rustix::process::Signal {
        match self {
            Signal::Terminate => rustix::process::Signal::TERM,
            Signal::Kill => rustix::process::Signal::KILL,
            Signal::Stop => rustix::process::Signal::STOP,
            Signal::Continue => rustix::process::Signal::CONT,
        }
    }
}

/// Whether all threads of the process with this pid have ended.
fn has_ended(pid: u32) -> bool {
    let Some(handle) =
        i32::try_from(pid).ok().and_then(Pid::from_raw).map(|pid| pidfd_open(pid, PidfdFlags::empty()))
    else {
        return true;
    };
    let Ok(handle) = handle else { return true };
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
    let fields: Vec<&str> = stat.rsplit(')').next().unwrap_or_default().split_whitespace().collect();
    let state = fields.first().and_then(|field| field.chars().next());
    match (state, fields.get(19)) {
        (Some(state), Some(ticks)) => Ok((format!("{}+{ticks}", boot.trim()), state)),
        _ => Err(io::Error::new(io::ErrorKind::InvalidData, "/proc does not look as it should")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::{Child, Command};

    fn sleeper() -> Child {
        Command::new("sleep").arg("600").spawn().expect("sleep can be run")
    }

    #[test]
    fn a_process_runs_until_it_is_killed_also_if_nobody_takes_note() {
        let mut child = sleeper();
        let process = OsProcess::of_pid(child.id()).expect("it runs");
        assert!(process.is_running());
        assert!(process.signal(Signal::Stop).expect("it may be signalled"));
        assert!(process.is_running());
        assert!(process.signal(Signal::Kill).expect("it may be signalled"));
        child.wait().expect("it ends");
        assert!(!process.is_running());
        assert!(!process.signal(Signal::Kill).expect("nobody is signalled"));
    }

    #[test]
    fn a_pid_that_was_given_again_is_not_signalled() {
        let mut child = sleeper();
        let process = OsProcess::of_pid(child.id()).expect("it runs");
        let before = OsProcess { started: "another boot+1".to_owned(), ..process.clone() };
        assert!(!before.is_running());
        assert!(!before.signal(Signal::Kill).expect("nobody is signalled"));
        assert!(process.is_running());
        child.kill().and_then(|()| child.wait()).expect("it ends");
    }
}
