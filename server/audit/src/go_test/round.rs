//! Runs `go test -v` once, and sorts what it prints by test.
//!
//! `go test -json` would sort it too, but loses the beginning or the result of a test behind an unfinished line
//! (golang/go#47032).

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Write;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use anyhow::{Context, bail};
use indicatif::ProgressBar;
use mini_raft_audit::LOG_BYTES_MAX;

use super::flags::Flags;
use super::go::{self, MESSAGE_LINES_MAX, Process};
use super::labs::Labs;

/// The beginning of a line that the hook prints for this command.
const FROM_HOOK: &str = "mini-raft-audit ";

/// How a test has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ending {
    Passed,
    Skipped,
    Failed,
    TimedOut,
    /// Go has printed no result.
    Unknown,
}

/// One run of one test.
pub(super) struct Test {
    /// The name of the test, which is also safe as the name of a file.
    pub(super) name: String,
    pub(super) ending: Ending,
    /// The file with what the test has printed.
    pub(super) output: PathBuf,
    /// One log for each cluster that the test has started.
    pub(super) logs: Vec<PathBuf>,
    /// What the hook could not record, in sentences.
    pub(super) unchecked: BTreeSet<String>,
}

/// What a run of `go test` needs.
pub(super) struct Round<'a> {
    pub(super) labs: &'a Labs,
    pub(super) flags: &'a Flags,
    pub(super) folder: &'a Path,
    pub(super) interrupted: &'a AtomicBool,
    pub(super) bar: &'a ProgressBar,
}

/// The tests that have begun and are not judged yet, each with the file for its output.
#[derive(Default)]
struct Pending {
    /// Only the last of these is running. The result of a parallel test may come after the next has begun.
    open: Vec<(Test, File)>,
    /// The parallel tests that wait for their turn, by name.
    paused: BTreeMap<String, (Test, File)>,
}

impl Pending {
    /// The name of the test that begins or continues with this line.
    fn starting<'a>(&self, line: &'a str) -> Option<&'a str> {
        let continues = test_after("=== CONT ", line).filter(|name| self.paused.contains_key(*name));
        test_after("=== RUN ", line).or(continues)
    }

    /// Sets the running test aside if this line pauses it, and returns whether it does.
    fn pause(&mut self, line: &str) -> bool {
        let Some(name) = test_after("=== PAUSE ", line) else { return false };
        let Some(pausing) = self.open.pop_if(|(test, _)| test.name == name) else { return false };
        self.paused.insert(name.to_owned(), pausing);
        true
    }

    fn note_result(&mut self, line: &str) {
        if let Some((name, ending)) = result(line)
            && let Some((test, _)) = self.open.iter_mut().rfind(|(test, _)| test.name == name)
        {
            test.ending = ending;
        }
    }

    fn is_running(&self) -> bool {
        self.open.last().is_some_and(|(test, _)| test.ending == Ending::Unknown)
    }

    /// The tests that are left to judge when Go has ended.
    fn into_remaining(mut self, succeeded: bool) -> Vec<(Test, File)> {
        // A panic or the tester has ended the process in the middle of this test.
        if !succeeded
            && let Some((test, _)) = self.open.last_mut()
            && test.ending == Ending::Unknown
        {
            test.ending = Ending::Failed;
        }
        for (test, file) in self.paused.into_values() {
            if test.logs.is_empty() {
                // It counts as never run. A file that stays only takes room.
                let _ = fs::remove_file(test.output);
            } else {
                self.open.push((test, file));
            }
        }
        self.open
    }
}

/// What the judged tests of a round add up to.
#[derive(Default)]
struct Totals {
    logs: usize,
    has_failed: bool,
}

impl Totals {
    fn add(&mut self, test: &Test) {
        self.has_failed |= !matches!(test.ending, Ending::Passed | Ending::Skipped);
        self.logs += test.logs.len();
    }

    /// Fails if Go has failed or nothing was recorded, unless a failed test explains that.
    fn check(&self, succeeded: bool, go_lines: &[String]) -> anyhow::Result<()> {
        if self.has_failed {
            return Ok(());
        }
        let said = go::message(go_lines);
        if !succeeded {
            let is_hook = said.contains("mini_raft_audit") || said.contains("miniRaft");
            let advice = "\nThese labs have another layout. Restore the course's labrpc and tester.";
            bail!("`go test` failed:\n  {said}{}", if is_hook { advice } else { "" });
        }
        if self.logs == 0 {
            bail!("no test has started a Raft server; `go test -list .` lists the tests. Go said:\n  {said}");
        }
        Ok(())
    }
}

impl Round<'_> {
    /// Runs the tests, and passes each to `judge` when it ends, until that says to stop.
    pub(super) fn run(
        &self,
        judge: &mut impl FnMut(Test) -> anyhow::Result<ControlFlow<()>>,
    ) -> anyhow::Result<ControlFlow<()>> {
        let mut go = self.labs.go_test(self.flags, &[]);
        go.env("MINI_RAFT_AUDIT_FOLDER", self.folder);
        go.env("MINI_RAFT_AUDIT_BYTES_MAX", LOG_BYTES_MAX.to_string());
        let process = Process::start(go, self.interrupted)?;

        let mut pending = Pending::default();
        let mut totals = Totals::default();
        let mut begun = 0;
        // What Go has printed since a test was last running, such as errors of the compiler.
        let mut go_lines = Vec::new();
        while let Some(line) = process.next_line()? {
            if let Some(name) = pending.starting(&line) {
                for (test, _) in pending.open.extract_if(.., |(test, _)| test.ending != Ending::Unknown) {
                    totals.add(&test);
                    if judge(test)?.is_break() {
                        return Ok(ControlFlow::Break(()));
                    }
                }
                begun += 1;
                self.bar.set_message(format!("running {name}"));
                match pending.paused.remove(name) {
                    Some(paused) => pending.open.push(paused),
                    None => pending.open.push(self.begin(name, begun)?),
                }
            } else if pending.pause(&line) {
                continue;
            }
            pending.note_result(&line);
            if let Some((test, file)) = pending.open.last_mut() {
                self.note(test, file, &line)?;
            }
            if pending.is_running() {
                go_lines.clear();
            } else if go_lines.len() < MESSAGE_LINES_MAX {
                go_lines.push(line);
            }
        }

        let succeeded = process.succeeds()?;
        for (test, _) in pending.into_remaining(succeeded) {
            totals.add(&test);
            if judge(test)?.is_break() {
                return Ok(ControlFlow::Break(()));
            }
        }
        totals.check(succeeded, &go_lines)?;
        Ok(ControlFlow::Continue(()))
    }

    /// The tests that the flags select, whether they have run or not.
    pub(super) fn selected_tests(&self) -> anyhow::Result<Vec<String>> {
        // In both patterns, what follows a slash is about subtests.
        let skipped = match self.flags.value("skip") {
            Some(pattern) if !pattern.is_empty() && !pattern.contains('/') => self.list(pattern)?,
            _ => Vec::new(),
        };
        let run = self.flags.value("run").unwrap_or_default();
        let pattern = run.split('/').next().unwrap_or_default();
        let mut tests = self.list(if pattern.is_empty() { "." } else { pattern })?;
        tests.retain(|name| name.starts_with("Test") && is_name(name) && !skipped.contains(name));
        Ok(tests)
    }

    fn list(&self, pattern: &str) -> anyhow::Result<Vec<String>> {
        go::output(self.labs.go_test(self.flags, &["-list", pattern]), self.interrupted)
    }

    /// Begins the record of a test, and creates the file for its output under a temporary name.
    fn begin(&self, name: &str, number: u64) -> anyhow::Result<(Test, File)> {
        let output = self.folder.join(format!("output-{number}.part"));
        let file = File::create(&output).with_context(|| format!("cannot write {}", output.display()))?;
        let test = Test {
            name: name.to_owned(),
            ending: Ending::Unknown,
            output,
            logs: Vec::new(),
            unchecked: BTreeSet::new(),
        };
        Ok((test, file))
    }

    /// Takes a line that a test has printed. Lines of our hook name a message log, something that cannot be checked,
    /// or an error. All others go to the test's output file.
    fn note(&self, test: &mut Test, file: &mut File, line: &str) -> anyhow::Result<()> {
        if test.ending == Ending::Unknown && line.contains("panic: test timed out after ") {
            test.ending = Ending::TimedOut;
        }
        match line.strip_prefix(FROM_HOOK).and_then(|rest| rest.split_once(' ')) {
            Some(("log", path)) => {
                if let Some(name) = Path::new(path).file_name() {
                    test.logs.push(self.folder.join(name));
                }
            }
            Some(("unchecked", sentence)) => {
                test.unchecked.insert(sentence.to_owned());
            }
            Some(("error", reason)) => bail!("cannot record {}: {reason}", test.name),
            _ => {
                writeln!(file, "{line}").with_context(|| format!("cannot write {}", test.output.display()))?
            }
        }
        Ok(())
    }
}

/// The test and its ending, if the line ends like `--- PASS: TestBackup (0.52s)`.
fn result(line: &str) -> Option<(&str, Ending)> {
    let (line, _seconds) = line.strip_suffix("s)")?.rsplit_once(" (")?;
    [("--- PASS:", Ending::Passed), ("--- FAIL:", Ending::Failed), ("--- SKIP:", Ending::Skipped)]
        .into_iter()
        .find_map(|(marker, ending)| Some((test_after(marker, line)?, ending)))
}

/// The name with which the line ends, if the marker precedes it. A subtest's name does not count.
fn test_after<'a>(marker: &str, line: &'a str) -> Option<&'a str> {
    let (_, rest) = line.rsplit_once(marker)?;
    let name = rest.trim_start();
    is_name(name).then_some(name)
}

fn is_name(text: &str) -> bool {
    ["Test", "Example", "Fuzz"].iter().any(|kind| text.starts_with(kind))
        && text.chars().all(|char| char.is_alphanumeric() || char == '_')
}
