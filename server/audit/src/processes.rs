//! Starts the user's programs so that none of their processes outlives this command.

use std::io;
use std::process::{Child, Command, Stdio};

/// Started programs with all their descendants. Dropping the group ends them.
pub(super) struct ProcessGroup {
    children: Vec<Child>,
    /// A shell that leads the group, and kills it when its input ends. The system closes that input however this
    /// process ends, even by `kill -9`.
    #[cfg(unix)]
    watchdog: Child,
}

impl ProcessGroup {
    /// Creates an empty group. On Unix its first member is a watchdog: a shell that waits until its input closes, and
    /// then kills the whole group. The input closes however this command ends, even by SIGKILL.
    pub(super) fn new() -> io::Result<ProcessGroup> {
        Ok(ProcessGroup {
            children: Vec::new(),
            #[cfg(unix)]
            watchdog: {
                let mut shell = Command::new("/bin/sh");
                shell.args(["-c", "trap '' HUP INT TERM; read -r _; kill -s KILL 0"]);
                std::os::unix::process::CommandExt::process_group(&mut shell, 0);
                shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?
            },
        })
    }

    pub(super) fn spawn(&mut self, command: &mut Command) -> io::Result<&mut Child> {
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(command, self.watchdog.id().cast_signed());
        #[cfg(target_os = "linux")]
        command.env(marked::VARIABLE, marked::value(self.watchdog.id()));
        self.children.push(command.spawn()?);
        Ok(self.children.last_mut().expect("it was just added"))
    }

    /// The programs, in the order of their start.
    pub(super) fn children(&mut self) -> &mut [Child] {
        &mut self.children
    }
}

impl Drop for ProcessGroup {
    /// Kills all processes of the group. Errors are ignored: they mean that a process has ended already.
    fn drop(&mut self) {
        // `wait` first closes the input.
        #[cfg(unix)]
        let _ = self.watchdog.wait();
        for child in &mut self.children {
            #[cfg(windows)]
            let _ = Command::new("taskkill")
                .args(["/F", "/T", "/PID", &child.id().to_string()])
                .stdout(Stdio::null())
                .stderr(Stdio::null())
                .status();
            let _ = child.kill();
            let _ = child.wait();
        }
        #[cfg(target_os = "linux")]
        marked::kill_all(self.watchdog.id());
    }
}

/// A descendant may leave the group, as daemons do. It still has the environment that it inherited. Only Linux
/// lets us search for that, so elsewhere such a process outlives the command.
#[cfg(target_os = "linux")]
mod marked {
    use std::fs;

    use mini_raft_cli::process::{OsProcess, Signal};

    pub(super) const VARIABLE: &str = "MINI_RAFT_AUDIT_GROUP";

    /// A text that no other group has, although the system reuses pids.
    pub(super) fn value(group: u32) -> String {
        let pid = std::process::id();
        let started = OsProcess::of_pid(pid).map(|process| process.started).unwrap_or_default();
        format!("{started}+{pid}+{group}")
    }

    /// Kills every process that has the mark of this group in its environment. That finds those that have left the
    /// group.
    pub(super) fn kill_all(group: u32) {
        let mark = format!("{VARIABLE}={}", value(group));
        // A process may start another before the signal reaches it. One that hangs in the kernel never ends.
        const ROUNDS_MAX: usize = 100;
        for _ in 0..ROUNDS_MAX {
            let Ok(entries) = fs::read_dir("/proc") else { return };
            let mut has_killed = false;
            for entry in entries.flatten() {
                if let Some(process) = process_with_mark(&entry, &mark) {
                    has_killed |= process.signal(Signal::Kill).unwrap_or(false);
                }
            }
            if !has_killed {
                return;
            }
        }
    }

    /// The process of an entry in `/proc`, if its environment has the mark.
    fn process_with_mark(entry: &fs::DirEntry, mark: &str) -> Option<OsProcess> {
        let pid = entry.file_name().to_str()?.parse().ok()?;
        let process = OsProcess::of_pid(pid).ok()?;
        let environment = fs::read(entry.path().join("environ")).ok()?;
        let is_marked = environment.split(|byte| *byte == 0).any(|variable| variable == mark.as_bytes());
        is_marked.then_some(process)
    }
}
