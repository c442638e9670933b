//! Runs `go test -json` once, and sorts what it prints by test.

use std::fs::File;
use std::io::{BufRead, BufReader, ErrorKind, Write};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;
use std::{io, thread};

use anyhow::{Context, anyhow, bail};
use indicatif::ProgressBar;
use serde::Deserialize;

use super::overlay::SUPPORTED;
use crate::commands::audit::excerpt::shortened;
use crate::commands::audit::processes::ProcessGroup;
use crate::interrupt::Interrupted;

/// The beginning of a line that `hook.go` prints for this command.
const FROM_HOOK: &str = "mini-raft-audit ";

/// The most lines of Go's own output that an error message shows.
const MESSAGE_LINES_MAX: usize = 30;

/// How often the flag for Ctrl-C is read.
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// One run of one test.
pub(super) struct FinishedTest {
    /// The name of the test, which is also safe as the name of a file.
    pub(super) name: String,
    pub(super) passed: bool,
    /// The file with what the test has printed.
    pub(super) output: PathBuf,
    /// One log for each cluster that the test has started.
    pub(super) logs: Vec<PathBuf>,
    /// Whether a log reached the limit of its size before the test ended.
    pub(super) is_cut: bool,
}

/// What a run of `go test` needs.
pub(super) struct Round<'a> {
    pub(super) go: Command,
    pub(super) folder: &'a Path,
    pub(super) interrupted: &'a AtomicBool,
    pub(super) bar: &'a ProgressBar,
}

/// A line of `go test -json`.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Event {
    action: String,
    test: String,
    output: String,
}

impl Round<'_> {
    /// Runs the tests, and passes each to `judge` when it ends, until that says to stop.
    pub(super) fn run(
        &mut self,
        judge: &mut impl FnMut(FinishedTest) -> anyhow::Result<ControlFlow<()>>,
    ) -> anyhow::Result<ControlFlow<()>> {
        let mut group = ProcessGroup::new().context("cannot start a shell")?;
        let events = self.start(&mut group)?;
        let mut running: Option<(FinishedTest, File)> = None;
        let (mut recorded, mut has_failed, mut said) = (0, false, Vec::new());
        let mut finish = |(test, _): (FinishedTest, File), passed: bool| {
            has_failed |= !passed;
            recorded += test.logs.len();
            judge(FinishedTest { passed, ..test })
        };
        while let Some(Event { action, test, output }) = self.next(&events)? {
            let is_running = running.as_ref().is_some_and(|(running, _)| running.name == test);
            let is_test = !test.is_empty() && test.chars().all(|char| char.is_alphanumeric() || char == '_');
            // A parallel test pauses at once, and continues when it has its turn.
            let begins = is_test && (action == "run" || (action == "cont" && !is_running));
            let ends = is_running && matches!(action.as_str(), "pass" | "fail" | "skip");
            running.take_if(|_| is_running && action == "pause");
            // Go may miss the end of a test that leaves a line unfinished.
            if let Some(ended) = running.take_if(|_| ends || begins)
                && finish(ended, action != "fail")?.is_break()
            {
                return Ok(ControlFlow::Break(()));
            }
            if begins {
                running = Some(self.begin(test)?);
            } else if let Some((test, file)) = &mut running {
                self.note(test, file, &output)?;
            } else if !output.trim().is_empty() && said.len() < MESSAGE_LINES_MAX {
                said.push(format!("  {}", shortened(output.trim_end())));
            }
        }
        let succeeded = group.children()[0].wait()?.success();
        // A panic or the tester may have ended the process in the middle of a test.
        if let Some(ended) = running
            && finish(ended, succeeded)?.is_break()
        {
            return Ok(ControlFlow::Break(()));
        }
        let said = said.join("\n");
        if !succeeded && !has_failed {
            let is_hook = said.contains("mini_raft_audit.go") || said.contains("miniRaft");
            let advice = if is_hook {
                format!("\nThese labs have another layout. {SUPPORTED}")
            } else {
                String::new()
            };
            bail!("`go test` failed:\n{said}{advice}");
        } else if recorded == 0 && !has_failed {
            bail!("no test has started a Raft server; `go test -list .` lists the tests. Go said:\n{said}");
        }
        Ok(ControlFlow::Continue(()))
    }

    /// Starts Go. The queue has no limit, because a test that waited for the judge would miss its timeouts.
    fn start(&mut self, group: &mut ProcessGroup) -> anyhow::Result<Receiver<Event>> {
        let (output, writer) = io::pipe()?;
        self.go.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
        let started = group.spawn(&mut self.go).map(drop);
        // The pipe ends only when this process has closed its copies too.
        self.go.stdout(Stdio::null()).stderr(Stdio::null());
        started.map_err(|error| match error.kind() {
            ErrorKind::NotFound => {
                anyhow!("there is no program `go` on the PATH: see https://go.dev/doc/install")
            }
            _ => anyhow!("cannot start `go`: {error}"),
        })?;
        let (sender, events) = mpsc::channel();
        thread::Builder::new().spawn(move || {
            // The compiler's messages are plain text.
            let parse = |line: Vec<u8>| {
                let plain =
                    || Event { output: format!("{}\n", String::from_utf8_lossy(&line)), ..Event::default() };
                serde_json::from_slice(&line).unwrap_or_else(|_| plain())
            };
            BufReader::new(output)
                .split(b'\n')
                .map_while(Result::ok)
                .try_for_each(|it| sender.send(parse(it)).ok())
        })?;
        Ok(events)
    }

    /// The next event; `None` when Go has ended.
    fn next(&self, events: &Receiver<Event>) -> Result<Option<Event>, Interrupted> {
        while !self.interrupted.load(Ordering::Relaxed) {
            match events.recv_timeout(LOOK_EVERY) {
                Err(RecvTimeoutError::Timeout) => {}
                received => return Ok(received.ok()),
            }
        }
        Err(Interrupted("the test that was running was not judged"))
    }

    fn begin(&self, name: String) -> anyhow::Result<(FinishedTest, File)> {
        self.bar.set_message(format!("running {name}"));
        let output = self.folder.join("output.part");
        let file = File::create(&output).with_context(|| format!("cannot write {}", output.display()))?;
        Ok((FinishedTest { name, passed: false, output, logs: Vec::new(), is_cut: false }, file))
    }

    /// Takes a line that a test has printed.
    fn note(&self, test: &mut FinishedTest, file: &mut File, line: &str) -> anyhow::Result<()> {
        match line.strip_prefix(FROM_HOOK).and_then(|it| it.split_once(' ')) {
            Some(("log", name)) => {
                test.logs.extend(Path::new(name.trim()).file_name().map(|it| self.folder.join(it)))
            }
            Some(("full", _)) => test.is_cut = true,
            Some(("error", reason)) => bail!("cannot record {}: {}", test.name, reason.trim()),
            _ => file
                .write_all(line.as_bytes())
                .with_context(|| format!("cannot write {}", test.output.display()))?,
        }
        Ok(())
    }
}
