//! A process of this machine, identified by more than its pid, because the system reuses pids.

#[cfg(target_os = "linux")]
mod linux;
#[cfg(all(unix, any(test, not(target_os = "linux"))))]
mod posix;
#[cfg(windows)]
mod windows;

use std::io;

use serde::{Deserialize, Serialize};

#[cfg(target_os = "linux")]
use self::linux as system;
#[cfg(all(unix, not(target_os = "linux")))]
use self::posix as system;
#[cfg(windows)]
use self::windows as system;

/// A process, running or not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
pub struct OsProcess {
    /// The pid. It belongs to this process only while the process runs.
    pub pid: u32,
    /// When the process began, as the system tells it. No other process has the same pid and the same start.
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
        Ok(OsProcess { pid, started: system::started(pid)? })
    }

    /// Whether the process still runs; a paused process does. A zombie, whose parent has not yet collected its exit
    /// status, does not.
    pub fn is_running(&self) -> bool {
        system::is_running(self)
    }

    /// Sends a signal to the process. Returns `false` if the process has ended. A process that has got its pid since is
    /// not signalled.
    ///
    /// # Errors
    /// If the system refuses.
    pub fn signal(&self, signal: Signal) -> io::Result<bool> {
        system::signal(self, signal)
    }
}

#[cfg(unix)]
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

#[cfg(all(test, unix))]
mod tests {
    use std::process::{Child, Command};

    use super::*;

    /// One way to look at processes and to signal them.
    struct System {
        started: fn(u32) -> io::Result<String>,
        is_running: fn(&OsProcess) -> bool,
        signal: fn(&OsProcess, Signal) -> io::Result<bool>,
    }

    /// The implementations for this system and for macOS.
    const SYSTEMS: [System; 2] = [
        System { started: system::started, is_running: OsProcess::is_running, signal: OsProcess::signal },
        System { started: posix::started, is_running: posix::is_running, signal: posix::signal },
    ];

    fn sleeper(system: &System) -> (Child, OsProcess) {
        let child = Command::new("sleep").arg("600").spawn().expect("sleep can be run");
        let process = OsProcess { pid: child.id(), started: (system.started)(child.id()).expect("it runs") };
        (child, process)
    }

    #[test]
    fn a_paused_process_counts_as_running_and_a_zombie_does_not() {
        for system @ System { is_running, signal, .. } in &SYSTEMS {
            let (mut child, process) = sleeper(system);
            assert!(is_running(&process));
            assert!(signal(&process, Signal::Stop).expect("it may be signalled"));
            assert!(is_running(&process));
            assert!(signal(&process, Signal::Kill).expect("it may be signalled"));
            // Until `wait`, it stays a zombie.
            while is_running(&process) {
                std::thread::yield_now();
            }
            child.wait().expect("it ends");
            assert!(!is_running(&process));
            assert!(!signal(&process, Signal::Kill).expect("nobody is signalled"));
        }
    }

    #[test]
    fn a_reused_pid_is_not_signalled() {
        for system @ System { is_running, signal, .. } in &SYSTEMS {
            let (mut child, process) = sleeper(system);
            let before = OsProcess { started: "another boot+1".to_owned(), ..process.clone() };
            assert!(!is_running(&before));
            assert!(!signal(&before, Signal::Kill).expect("nobody is signalled"));
            assert!(is_running(&process));
            child.kill().and_then(|()| child.wait()).expect("it ends");
        }
    }
}
