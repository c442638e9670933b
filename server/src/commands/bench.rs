//! `mini-raft bench`: puts load on a cluster, and measures how long its requests take.

use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::Context;
use bytes::Bytes;
use clap::ValueEnum;
use hdrhistogram::Histogram;
use indicatif::{ProgressBar, ProgressStyle};
use mini_raft_cli::duration;
use mini_raft_node::client::ClusterClient;
use mini_raft_node::client::kv::{RequestedConsistency, WriteCondition};
use serde::Serialize;
use tokio::task::JoinSet;

use crate::output::pipe;
use crate::output::text::{harmless, json_text};
use crate::target::TimedTarget;
use crate::{FAILED, OutputFormat, runtime};

/// Maximum latency that is recorded, in microseconds. Longer ones count as this one.
const LATENCY_US_MAX: u64 = 60_000_000;
const LATENCY_SIGNIFICANT_DIGITS: u8 = 3;

/// The distance between the first keys of two clients. A prime spreads them over the keys.
const KEY_STRIDE: u64 = 7919;

const PROGRESS_INTERVAL_MS: u64 = 100;

/// Put load on a cluster and measure how long its requests take.
///
/// Each client sends one request after another, over a connection of its own, and follows the leader. Nodes on this
/// machine share its processors with the load, so compare the numbers only with others from the same session.
/// `make bench-server` makes such a comparison.
///
/// The command does not remove the keys that it writes, bench-0, bench-1 and so on, so that a later run can read them.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft bench
  mini-raft bench --work read --clients 64 --for 10s
  mini-raft bench --url http://127.0.0.1:8000 --work mixed --format json

Exit status:
  0  measured
  1  every request failed
  2  the command line is wrong, or there is no cluster in that directory")]
pub(crate) struct Args {
    /// What is asked: writes, linearizable reads, or both in turn.
    #[arg(long, value_enum, default_value_t = Work::Write)]
    work: Work,

    /// The number of clients that send requests at the same time.
    #[arg(long, value_name = "N", default_value_t = 16, value_parser = clap::value_parser!(u32).range(1..=1000))]
    clients: u32,

    /// How long to measure, for example 5 (seconds), 500ms or 2m.
    #[arg(long = "for", value_name = "TIME", default_value = "5s", value_parser = duration)]
    span: Duration,

    /// The number of different keys in the requests.
    #[arg(long, value_name = "N", default_value_t = 10_000, value_parser = clap::value_parser!(u64).range(1..))]
    keys: u64,

    /// How large values are, in bytes.
    #[arg(long, value_name = "BYTES", default_value_t = 64, value_parser = clap::value_parser!(u32).range(0..=1 << 20))]
    value_bytes: u32,

    #[command(flatten)]
    asked: TimedTarget,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = OutputFormat::Text)]
    format: OutputFormat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Work {
    Write,
    Read,
    Mixed,
}

/// The result of the measurement.
#[derive(Debug, Serialize)]
struct BenchReport {
    clients: u32,
    seconds: f64,
    requests: u64,
    failures: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    one_failure: Option<String>,
    requests_per_second: f64,
    mean_ms: f64,
    p50_ms: f64,
    p90_ms: f64,
    p99_ms: f64,
    max_ms: f64,
}

/// The requests that failed.
#[derive(Debug, Default)]
struct Failures {
    count: u64,
    /// Why one of them failed.
    one: Option<String>,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let client = args.asked.client()?;
    let bar = progress(args.span);
    let began = Instant::now();
    let (latencies, failures) = runtime::block_on(load(args, &client, &bar))?;
    let seconds = began.elapsed().as_secs_f64();
    bar.finish_and_clear();

    let report = BenchReport {
        clients: args.clients,
        seconds,
        requests: latencies.len(),
        failures: failures.count,
        one_failure: failures.one,
        requests_per_second: latencies.len() as f64 / seconds,
        mean_ms: latencies.mean() / 1e3,
        p50_ms: millis(latencies.value_at_quantile(0.5)),
        p90_ms: millis(latencies.value_at_quantile(0.9)),
        p99_ms: millis(latencies.value_at_quantile(0.99)),
        max_ms: millis(latencies.max()),
    };
    pipe::to_stdout(&match args.format {
        OutputFormat::Json => json_text(&report),
        OutputFormat::Text => text(&report, args.work),
    })?;
    Ok(if report.requests == 0 { ExitCode::from(FAILED) } else { ExitCode::SUCCESS })
}

fn millis(micros: u64) -> f64 {
    micros as f64 / 1e3
}

/// Runs all clients, and adds up their latencies and failures.
async fn load(
    args: &Args,
    client: &ClusterClient,
    bar: &ProgressBar,
) -> anyhow::Result<(Histogram<u64>, Failures)> {
    let until = tokio::time::Instant::now() + args.span;
    let mut clients = JoinSet::new();
    for number in 0..args.clients {
        clients.spawn(one_client(client.with_new_connections(), ClientLoad::of(args, number), until));
    }
    let mut all = histogram()?;
    let mut failures = Failures::default();
    let mut tick = tokio::time::interval(Duration::from_millis(PROGRESS_INTERVAL_MS));
    loop {
        tokio::select! {
            done = clients.join_next() => match done {
                None => return Ok((all, failures)),
                Some(done) => {
                    let (latencies, failed) = done.context("a client of the load broke")??;
                    all.add(latencies)?;
                    failures.count += failed.count;
                    failures.one = failures.one.or(failed.one);
                }
            },
            _ = tick.tick() => bar.inc(PROGRESS_INTERVAL_MS),
        }
    }
}

#[derive(Clone, Copy)]
struct ClientLoad {
    work: Work,
    keys: u64,
    value_bytes: u32,
    /// The number of its first key.
    first: u64,
}

impl ClientLoad {
    fn of(args: &Args, number: u32) -> ClientLoad {
        ClientLoad {
            work: args.work,
            keys: args.keys,
            value_bytes: args.value_bytes,
            first: u64::from(number) * KEY_STRIDE,
        }
    }
}

/// Sends one request after the other until the time is over. Returns the latencies in microseconds, and the failures.
async fn one_client(
    mut client: ClusterClient,
    load: ClientLoad,
    until: tokio::time::Instant,
) -> anyhow::Result<(Histogram<u64>, Failures)> {
    let mut latencies = histogram()?;
    let mut failures = Failures::default();
    let value = Bytes::from(vec![b'x'; load.value_bytes as usize]);
    for turn in 0u64.. {
        // A short run on a busy machine may be over before this client begins.
        if turn > 0 && tokio::time::Instant::now() >= until {
            break;
        }
        let key = format!("bench-{}", (load.first + turn) % load.keys);
        let writes = load.work == Work::Write || (load.work == Work::Mixed && turn.is_multiple_of(2));
        let began = Instant::now();
        let done = if writes {
            client.set(&key, value.clone(), &WriteCondition::Always).await.map(drop)
        } else {
            client.get(&key, RequestedConsistency::Linearizable).await.map(drop)
        };
        match done {
            Ok(()) => latencies.saturating_record(began.elapsed().as_micros() as u64),
            Err(failure) => {
                failures.count += 1;
                failures.one.get_or_insert_with(|| failure.to_string());
            }
        }
    }
    Ok((latencies, failures))
}

fn histogram() -> anyhow::Result<Histogram<u64>> {
    let histogram = Histogram::new_with_bounds(1, LATENCY_US_MAX, LATENCY_SIGNIFICANT_DIGITS);
    histogram.context("no histogram")
}

fn progress(span: Duration) -> ProgressBar {
    let bar = ProgressBar::new(span.as_millis() as u64);
    let style = ProgressStyle::with_template("load {wide_bar} {eta} left").expect("the template is right");
    bar.with_style(style)
}

fn text(report: &BenchReport, work: Work) -> String {
    let BenchReport { clients, seconds, requests, failures, requests_per_second, .. } = report;
    let mut text = format!(
        "{requests} requests of {clients} clients in {seconds:.1} s: {requests_per_second:.0} a second, {failures} failed\n\
         latency in ms: mean {:.2}, p50 {:.2}, p90 {:.2}, p99 {:.2}, greatest {:.2}\n",
        report.mean_ms, report.p50_ms, report.p90_ms, report.p99_ms, report.max_ms
    );
    if let Some(why) = &report.one_failure {
        text.push_str(&format!("one that failed: {}\n", harmless(why)));
    }
    if work != Work::Read {
        text.push_str("any keys that this run wrote stay in the cluster: their names begin with bench-\n");
    }
    text
}
