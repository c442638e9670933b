//! `mini-raft check --server`: plays simulated clusters of the nodes that this program ships, on all cores.

use std::collections::BTreeMap;
use std::io::BufWriter;
use std::ops::Range;
use std::path::Path;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::Context;
use mini_raft_core::rng::Rng;
use serde_json::json;

use super::super::text::{Style, harmless, json_text, thousands};
use super::super::{FAILED, OutputFormat, pipe, progress};
use super::report::columns;
use crate::cluster::private;
use crate::recording;
use crate::simulation::plan::SimulationPlan;
use crate::simulation::run::{self, RunReport, play, smallest};
use crate::simulation::story::Story;

/// All runs together.
#[derive(Default)]
struct Sum {
    runs: u64,
    simulated_ms: u64,
    answered: u64,
    acknowledged: u64,
    undecided: u64,
    served_after_ms_max: u64,
    struck: BTreeMap<&'static str, u64>,
    /// The same for the same runs, in whatever order they end.
    hash: u64,
    /// The seeds of the runs that failed, each with what went wrong.
    failures: BTreeMap<u64, Vec<String>>,
}

impl Sum {
    fn add(&mut self, seed: u64, report: RunReport) {
        self.runs += 1;
        self.simulated_ms += report.simulated_ms;
        self.answered += report.answered;
        self.acknowledged += report.acknowledged;
        self.undecided += report.undecided;
        self.served_after_ms_max = self.served_after_ms_max.max(report.served_after_ms);
        self.hash ^= Rng::stream(report.hash.0, seed).next_u64();
        for (name, count) in report.struck {
            *self.struck.entry(name).or_default() += count;
        }
        if !report.problems.is_empty() {
            self.failures.insert(seed, report.problems);
        }
    }

    /// Whether the runs tested nothing.
    fn is_idle(&self) -> bool {
        self.acknowledged == 0 && self.failures.is_empty()
    }
}

/// Plays the run with this seed, and prints everything that happens in it.
pub(super) fn tell(seed: u64) -> anyhow::Result<ExitCode> {
    let (plan, story) = (SimulationPlan::draw(seed), Story::in_words());
    let report = play(&plan, &story);
    let mut text = story.take_lines().join("\n");
    text.push_str("\n\nfaults:\n");
    strikes(&plan).iter().for_each(|strike| text.push_str(&format!("  {strike}\n")));
    report.problems.iter().for_each(|problem| text.push_str(&format!("{}\n", harmless(problem))));
    pipe::to_stdout(&text)?;
    Ok(if report.problems.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}

/// Plays the runs with these seeds, and prints a report.
pub(super) fn run(
    seeds: &Range<u64>,
    jobs: usize,
    minimize: bool,
    record: Option<&Path>,
    format: OutputFormat,
) -> anyhow::Result<ExitCode> {
    // The file is opened before the runs, so that an error shows at once.
    let open = |path| {
        private::create(path)
            .with_context(|| format!("cannot write to {}", harmless(&path.display().to_string())))
    };
    let file = record.map(open).transpose()?;
    let began = Instant::now();
    let bar = progress::of_runs(seeds.end - seeds.start);
    let (next, (sender, reports)) = (AtomicU64::new(seeds.start), mpsc::channel());
    let sum = thread::scope(|scope| {
        for number in 0..jobs {
            let (sender, next) = (sender.clone(), &next);
            let work = move || {
                loop {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= seeds.end
                        || sender.send((seed, play(&SimulationPlan::draw(seed), &Story::default()))).is_err()
                    {
                        return;
                    }
                }
            };
            let thread = thread::Builder::new().name(format!("run-{number}"));
            thread.spawn_scoped(scope, work).context("cannot start a thread")?;
        }
        drop(sender);
        let mut sum = Sum::default();
        for (seed, report) in reports {
            // A search can take hours, and may be interrupted before its report.
            if !report.problems.is_empty() {
                bar.suspend(|| eprintln!("seed {seed} fails: {}", replay(seed)));
            }
            sum.add(seed, report);
            bar.set_position(sum.runs);
        }
        anyhow::Ok(sum)
    })?;
    bar.finish_and_clear();
    let smallest = sum.failures.first_key_value().filter(|_| minimize).map(|(seed, _)| {
        let waiting = progress::of_waiting("looking for the fewest faults that still make it fail");
        let fails = |plan: &SimulationPlan| !play(plan, &Story::default()).problems.is_empty();
        let smallest = smallest(&SimulationPlan::draw(*seed), fails);
        waiting.finish_and_clear();
        smallest
    });
    if let Some(file) = file {
        let first = sum.failures.first_key_value().map_or(seeds.start, |(seed, _)| *seed);
        let (report, gathering) =
            run::record(&smallest.clone().unwrap_or_else(|| SimulationPlan::draw(first)))?;
        anyhow::ensure!(
            report.problems.is_empty() == sum.failures.is_empty(),
            "a recorded run must be the same as without a recorder, but this one is not"
        );
        recording::write(gathering, BufWriter::new(file)).context("cannot write the recording")?;
    }
    pipe::to_stdout(&match format {
        OutputFormat::Json => as_json(&sum, smallest.as_ref(), seeds, jobs, began.elapsed()),
        OutputFormat::Text => as_text(&sum, smallest.as_ref(), jobs, began.elapsed(), Style::of_stdout()),
    })?;
    let ok = sum.failures.is_empty() && !sum.is_idle();
    Ok(if ok { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}

fn replay(seed: u64) -> String {
    format!("mini-raft check --server --seeds {seed}")
}

/// The faults of a run, one in each line.
fn strikes(plan: &SimulationPlan) -> Vec<String> {
    plan.strikes.iter().map(|strike| format!("{} ms: {}", strike.at_ms, strike.fault)).collect()
}

fn as_json(
    sum: &Sum,
    smallest: Option<&SimulationPlan>,
    seeds: &Range<u64>,
    jobs: usize,
    elapsed: Duration,
) -> String {
    let failure = |(seed, problems): (&u64, &Vec<String>)| json!({ "seed": seed, "problems": problems, "replay": replay(*seed) });
    json_text(&json!({
        "ok": sum.failures.is_empty() && !sum.is_idle(),
        "seeds": [seeds.start, seeds.end],
        "runs": sum.runs,
        "simulated_seconds": sum.simulated_ms as f64 / 1000.0,
        "answered": sum.answered,
        "acknowledged": sum.acknowledged,
        "undecided": sum.undecided,
        "served_after_ms_max": sum.served_after_ms_max,
        "faults": sum.struck,
        "hash": format!("{:016x}", sum.hash),
        "jobs": jobs,
        "seconds": elapsed.as_secs_f64(),
        "failures": sum.failures.iter().map(failure).collect::<Vec<_>>(),
        "fewest_faults": smallest.map(strikes),
    }))
}

fn as_text(
    sum: &Sum,
    smallest: Option<&SimulationPlan>,
    jobs: usize,
    elapsed: Duration,
    style: Style,
) -> String {
    let simulated_s = sum.simulated_ms as f64 / 1000.0;
    let mut text = format!(
        "{} {} in {:.1} s on {jobs} threads: {:.2} simulated hours, {:.0} times as fast as real time\n",
        thousands(sum.runs),
        if sum.runs == 1 { "run" } else { "runs" },
        elapsed.as_secs_f64(),
        simulated_s / 3600.0,
        simulated_s / elapsed.as_secs_f64().max(1e-6),
    );
    text.push_str(&format!(
        "{} operations answered, {} acknowledged writes read back; served at most {} ms after the last fault\n",
        thousands(sum.answered),
        thousands(sum.acknowledged),
        thousands(sum.served_after_ms_max),
    ));
    if sum.undecided > 0 {
        text.push_str(&format!("the check of linearizability gave up on {} keys\n", sum.undecided));
    }
    let struck: Vec<_> = sum.struck.iter().map(|(name, count)| ((*name).to_owned(), *count)).collect();
    text.push_str(&format!("\n{}\n{}\n", style.bold("faults"), columns(&struck)));
    for (seed, problems) in &sum.failures {
        text.push_str(&format!("{} seed {seed}\n", style.bad("FAILED")));
        for problem in problems {
            text.push_str(&format!("  {}\n", harmless(problem)));
        }
        text.push_str(&format!("  {}\n", replay(*seed)));
    }
    if let Some(plan) = smallest {
        text.push_str(&format!("the first of them still fails with these {} faults:\n", plan.strikes.len()));
        strikes(plan).iter().for_each(|strike| text.push_str(&format!("  {strike}\n")));
    }
    if sum.is_idle() {
        text.push_str(&format!("{}: no write was read back\n", style.bad("failed")));
    } else if sum.failures.is_empty() {
        text.push_str(&style.good("passed\n"));
    }
    text
}
