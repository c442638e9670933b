//! `mini-raft audit --go-test`: runs the tests of the Raft lab of MIT 6.5840, and judges each.
//!
//! The `labs` are compiled with the Go files of `hook` in the course's network, which write one log for each test. The
//! Go program in `prepare` finds the places for them. A `round` runs `go test` once, and the `results` keep what the
//! judge says of each log.

mod flags;
mod go;
mod labs;
mod results;
mod round;

use std::fs;
use std::ops::ControlFlow;

use anyhow::Context;
use mini_raft_audit::Mapping;
use mini_raft_cli::OutputFormat;
use mini_raft_cli::interrupt::{self, Interrupted};
use mini_raft_cli::text::json_text;
use mini_raft_cli::{pipe, progress};

use self::flags::Flags;
use self::labs::Labs;
use self::results::Results;
use self::round::Round;
use super::{Args, Outcome, file, new_folder};

/// Runs the lab's tests with a recorder, judges their logs, and returns the report. If the run ends early, the
/// outcome has the results so far, and the error in `stopped`.
pub(super) fn audit(args: &Args, mapping: &Mapping) -> anyhow::Result<Outcome> {
    let here = std::env::current_dir().context("cannot find the current folder")?;
    let raft = labs::find_raft(&here)?;
    let flags = Flags::new(&args.words, &here, &raft);
    let interrupted = interrupt::flag()?;
    let bar = progress::of_waiting("compiling");
    let labs = Labs::prepare(raft, &flags, &interrupted)?;
    let folder = new_folder(args.output.as_deref())?;

    let mut results = Results::new(&folder);
    let round = Round { labs: &labs, flags: &flags, folder: &folder, interrupted: &interrupted, bar: &bar };
    let mut stopped = run_rounds(&round, args, mapping, &mut results).err();
    if stopped.is_none() && (results.has_failed() || results.refusal.is_some()) {
        match round.selected_tests() {
            Ok(tests) => results.note_selected(tests),
            Err(error) => stopped = Some(error.context("cannot list the tests that never ran")),
        }
    }
    bar.finish_and_clear();
    // This removes only a folder in which nothing was recorded.
    let _ = fs::remove_dir(&folder);

    // The error is all that is printed, unless there are results worth a report.
    let has_news = results.is_broken() || results.has_reports();
    let stopped = match results.refusal.take().or(stopped) {
        Some(error) if results.is_empty() || !(has_news || error.is::<Interrupted>()) => {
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

/// Runs `go test` as often as `--repeat` asks, and judges each test when it ends.
fn run_rounds(
    round: &Round<'_>,
    args: &Args,
    mapping: &Mapping,
    results: &mut Results,
) -> anyhow::Result<()> {
    let rounds = match args.repeat {
        None => 1,
        // `--repeat` without a number goes on until something breaks.
        Some(times) => times.unwrap_or(u64::MAX),
    };
    for _ in 0..rounds {
        let end = round.run(&mut |test| {
            round.bar.set_message(format!("judging {}", test.name));
            let line = results.add(test, |log| file::judge(log, mapping, |_, _| {}))?;
            if args.format == OutputFormat::Text {
                round.bar.suspend(|| pipe::to_stdout(&line))?;
            }
            // If the judge cannot read the logs, tests go on only until one has sent entries: the mapping that the
            // error suggests then covers those too.
            let is_done = (args.repeat.is_some() && results.is_broken()) || results.has_whole_mapping();
            Ok(if is_done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        if end.is_break() || results.refusal.is_some() {
            break;
        }
    }
    Ok(())
}
