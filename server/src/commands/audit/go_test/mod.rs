//! `mini-raft audit --go-test`: runs the tests of the Raft lab of MIT 6.5840, and judges each.
//!
//! The `overlay` compiles `hook.go` into the course's network, where it writes one log for each test. A `round` runs
//! `go test` once, and the `results` keep what the judge says of each log.

mod overlay;
mod results;
mod round;

use std::ffi::OsString;
use std::fs;
use std::ops::ControlFlow;
use std::path::Path;
use std::process::Command;

use anyhow::Context;
use mini_raft_audit::{LOG_BYTES_MAX, Mapping};

use self::overlay::Labs;
use self::results::Results;
use self::round::{FinishedTest, Round};
use super::{Args, Outcome, file, new_folder};
use crate::OutputFormat;
use crate::interrupt::{self, Interrupted};
use crate::output::text::json_text;
use crate::output::{pipe, progress};

pub(super) fn audit(args: &Args, mapping: &Mapping) -> anyhow::Result<Outcome> {
    let here = std::env::current_dir().context("cannot find the current folder")?;
    let labs = Labs::around(&here)?;
    let interrupted = interrupt::flag()?;
    let scratch = tempfile::tempdir().context("cannot create a temporary folder")?;
    let overlay = labs.write_overlay(scratch.path())?;
    let folder = new_folder(args.output.as_deref())?;

    let mut go = Command::new("go");
    // Go 1.19 cannot vet a file that only the overlay has. `-count` keeps Go from printing a stored result instead.
    go.args(["test", "-json", "-vet=off", "-count=1", "-overlay"]).arg(&overlay);
    go.args(args.words.iter().filter(|word| !is_package(word, &here, &labs)));
    // The hook records one test at a time.
    go.arg("-parallel=1");
    // Go prefers PWD, which may lead through a link, and would then not find the overlay's files.
    go.current_dir(&labs.raft).env("PWD", &labs.raft);
    // Go cannot remove its own temporary files when it is killed.
    go.env("GOTMPDIR", scratch.path());
    go.env("MINI_RAFT_AUDIT_FOLDER", &folder).env("MINI_RAFT_AUDIT_BYTES_MAX", LOG_BYTES_MAX.to_string());

    let bar = progress::of_waiting("compiling");
    let mut results = Results::new(&folder);
    let mut judge = |test: FinishedTest| -> anyhow::Result<ControlFlow<()>> {
        bar.set_message(format!("judging {}", test.name));
        let line = results.add(test, |log| file::judge(log, mapping, |_, _| {}))?;
        if args.format == OutputFormat::Text {
            bar.suspend(|| pipe::to_stdout(&line))?;
        }
        Ok(if args.repeat.is_some() && results.is_broken() {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        })
    };
    let rounds = args.repeat.map_or(1, |times| times.unwrap_or(u64::MAX));
    let mut round = Round { go, folder: &folder, interrupted: &interrupted, bar: &bar };
    let mut ends = (0..rounds).map(|_| round.run(&mut judge));
    let stopped = ends.find(|end| !matches!(end, Ok(ControlFlow::Continue(())))).and_then(Result::err);
    bar.finish_and_clear();
    // This removes only a folder in which nothing was recorded.
    let _ = fs::remove_dir(&folder);

    let stopped = match stopped {
        Some(error) if results.is_empty() || !(results.is_broken() || error.is::<Interrupted>()) => {
            return Err(error);
        }
        stopped => stopped,
    };
    let printed = match args.format {
        OutputFormat::Text => results.as_text(),
        OutputFormat::Json => json_text(&results.as_json()),
    };
    Ok(Outcome { printed, is_broken: results.is_broken(), stopped, log: results.log_to_show() })
}

/// Whether this word, such as `./raft1`, names Raft's folder as seen from `here`. Go runs in that folder itself.
fn is_package(word: &OsString, here: &Path, labs: &Labs) -> bool {
    word.as_encoded_bytes().starts_with(b".") && here != labs.raft && here.join(word) == labs.raft
}
