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

        // The last of these runs. The result of a parallel test may come after the next has begun.
        let mut open: Vec<(Test, File)> = Vec::new();
        let (mut paused, mut said) = (BTreeMap::new(), Vec::new());
        let (mut begun, mut recorded, mut has_failed) = (0, 0, false);
        let mut finish = |(test, _): (Test, File)| {
            has_failed |= !matches!(test.ending, Ending::Passed | Ending::Skipped);
            recorded += test.logs.len();
            judge(test)
        };
        while let Some(line) = process.next_line()? {
            // A parallel test pauses, and continues when it has its turn.
            let continues = test_after("=== CONT ", &line).filter(|name| paused.contains_key(*name));
            if let Some(name) = test_after("=== RUN ", &line).or(continues) {
                for ended in open.extract_if(.., |(test, _)| test.ending != Ending::Unknown) {
                    if finish(ended)?.is_break() {
                        return Ok(ControlFlow::Break(()));
                    }
                }
                begun += 1;
                self.bar.set_message(format!("running {name}"));
                open.push(paused.remove(name).map_or_else(|| self.begin(name, begun), Ok)?);
            } else if let Some(name) = test_after("=== PAUSE ", &line)
                && let Some(pausing) = open.pop_if(|(test, _)| test.name == name)
            {
                paused.insert(name.to_owned(), pausing);
                continue;
            }
            if let Some((name, ending)) = result(&line)
                && let Some((test, _)) = open.iter_mut().rfind(|(test, _)| test.name == name)
            {
                test.ending = ending;
            }
            if let Some((test, file)) = open.last_mut() {
                self.note(test, file, &line)?;
            }
            if open.last().is_some_and(|(test, _)| test.ending == Ending::Unknown) {
                said.clear();
            } else if said.len() < MESSAGE_LINES_MAX {
                said.push(line);
            }
        }
        let succeeded = process.succeeds()?;
        // A panic or the tester has ended the process in the middle of this test.
        if let Some((test, _)) =
            open.last_mut().filter(|(test, _)| test.ending == Ending::Unknown && !succeeded)
        {
            test.ending = Ending::Failed;
        }
        for (test, file) in paused.into_values() {
            if test.logs.is_empty() {
                // It counts as never run. A file that stays only takes room.
                let _ = fs::remove_file(test.output);
            } else {
                open.push((test, file));
            }
        }
        for ended in open {
            if finish(ended)?.is_break() {
                return Ok(ControlFlow::Break(()));
            }
        }
        let said = go::message(&said);
        if !succeeded && !has_failed {
            let is_hook = said.contains("mini_raft_audit") || said.contains("miniRaft");
            let advice = "\nThese labs have another layout. Restore the course's labrpc and tester.";
            bail!("`go test` failed:\n  {said}{}", if is_hook { advice } else { "" });
        } else if recorded == 0 && !has_failed {
            bail!("no test has started a Raft server; `go test -list .` lists the tests. Go said:\n  {said}");
        }
        Ok(ControlFlow::Continue(()))
    }

    /// The tests that the flags select, whether they have run or not.
    pub(super) fn selected_tests(&self) -> anyhow::Result<Vec<String>> {
        let list = |pattern| go::output(self.labs.go_test(self.flags, &["-list", pattern]), self.interrupted);
        // What follows a slash is about subtests.
        let run = self.flags.value("run").and_then(|it| it.split('/').next()).filter(|it| !it.is_empty());
        let skip = self.flags.value("skip").filter(|it| !it.is_empty() && !it.contains('/'));
        let skipped = skip.map(list).transpose()?.unwrap_or_default();
        let mut tests = list(run.unwrap_or("."))?;
        tests.retain(|name| name.starts_with("Test") && is_name(name) && !skipped.contains(name));
        Ok(tests)
    }

    fn begin(&self, name: &str, number: u64) -> anyhow::Result<(Test, File)> {
        let output = self.folder.join(format!("output-{number}.part"));
        let file = File::create(&output).with_context(|| format!("cannot write {}", output.display()))?;
        let (logs, unchecked) = Default::default();
        Ok((Test { name: name.to_owned(), ending: Ending::Unknown, output, logs, unchecked }, file))
    }

    /// Takes a line that a test has printed.
    fn note(&self, test: &mut Test, file: &mut File, line: &str) -> anyhow::Result<()> {
        if test.ending == Ending::Unknown && line.contains("panic: test timed out after ") {
            test.ending = Ending::TimedOut;
        }
        match line.strip_prefix(FROM_HOOK).and_then(|it| it.split_once(' ')) {
            Some(("log", name)) => {
                test.logs.extend(Path::new(name).file_name().map(|it| self.folder.join(it)))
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

/// The name with which the line ends, if the marker precedes it. That of a subtest does not count.
fn test_after<'a>(marker: &str, line: &'a str) -> Option<&'a str> {
    Some(line.rsplit_once(marker)?.1.trim_start()).filter(|name| is_name(name))
}

fn is_name(text: &str) -> bool {
    ["Test", "Example", "Fuzz"].iter().any(|kind| text.starts_with(kind))
        && text.chars().all(|char| char.is_alphanumeric() || char == '_')
}
