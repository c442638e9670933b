//! Counters of the requests that the node has served, and the latencies of writes.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use hdrhistogram::Histogram;
use serde::Serialize;
use tokio::time::Instant;

use crate::node::ActorStatus;

/// Latencies are measured over one to two periods of this length.
const SPAN: Duration = Duration::from_secs(30);

/// Maximum latency that is recorded, in microseconds. Longer ones count as this one.
const LATENCY_US_MAX: u64 = 60_000_000;

/// Counts since the start of the process, and recent latencies.
#[derive(Debug)]
pub(super) struct ApiCounters {
    writes: AtomicU64,
    reads: AtomicU64,
    write_us: Mutex<Recent>,
}

/// The latencies of the current period and of the previous one.
#[derive(Debug)]
struct Recent {
    now: Histogram<u64>,
    before: Histogram<u64>,
    since: Instant,
}

/// The counters at one moment.
#[derive(Debug, Serialize)]
pub(super) struct CountersView {
    writes: u64,
    reads: u64,
    elections: u64,
    leader_changes: u64,
    messages: u64,
    messages_lost: u64,
    syncs: u64,
    sync_us_mean: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    write_us_p50: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    write_us_p99: Option<u64>,
}

impl Default for ApiCounters {
    fn default() -> ApiCounters {
        let histogram =
            || Histogram::new_with_bounds(1, LATENCY_US_MAX, 2).expect("these are bounds of a histogram");
        let recent = Recent { now: histogram(), before: histogram(), since: Instant::now() };
        ApiCounters { writes: AtomicU64::new(0), reads: AtomicU64::new(0), write_us: Mutex::new(recent) }
    }
}

impl ApiCounters {
    /// Counts an applied write, and records its latency.
    pub(super) fn wrote(&self, took: Duration) {
        self.writes.fetch_add(1, Ordering::Relaxed);
        let mut recent = self.write_us.lock().unwrap_or_else(PoisonError::into_inner);
        recent.rotate();
        recent.now.saturating_record(took.as_micros() as u64);
    }

    /// Counts an answered read.
    pub(super) fn read(&self) {
        self.reads.fetch_add(1, Ordering::Relaxed);
    }

    /// The counters for `/v1/status`. `syncs` is the number of syncs of the disk, and `sync_us` their total time.
    pub(super) fn view(&self, status: &ActorStatus, (syncs, sync_us): (u64, u64)) -> CountersView {
        let mut recent = self.write_us.lock().unwrap_or_else(PoisonError::into_inner);
        recent.rotate();
        CountersView {
            writes: self.writes.load(Ordering::Relaxed),
            reads: self.reads.load(Ordering::Relaxed),
            elections: status.elections,
            leader_changes: status.leader_changes,
            messages: status.messages,
            messages_lost: status.messages_lost,
            syncs,
            sync_us_mean: sync_us.checked_div(syncs).unwrap_or(0),
            write_us_p50: recent.quantile(0.5),
            write_us_p99: recent.quantile(0.99),
        }
    }
}

impl Recent {
    /// Begins a new period of latencies if the current one is over. The previous period is kept, unless it is too old
    /// too.
    fn rotate(&mut self) {
        let passed = self.since.elapsed();
        if passed < SPAN {
            return;
        }
        std::mem::swap(&mut self.now, &mut self.before);
        self.now.reset();
        if passed >= 2 * SPAN {
            self.before.reset();
        }
        self.since = Instant::now();
    }

    fn quantile(&self, quantile: f64) -> Option<u64> {
        let mut both = self.now.clone();
        // This cannot fail, because both histograms have the same bounds.
        let _ = both.add(&self.before);
        (!both.is_empty()).then(|| both.value_at_quantile(quantile))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn latencies_are_reported_as_they_were() {
        let counters = ApiCounters::default();
        for ms in 1..=100 {
            counters.wrote(Duration::from_millis(ms));
        }
        let recent = counters.write_us.lock().unwrap();
        let p99 = recent.quantile(0.99).unwrap();
        assert!((98_000..=101_000).contains(&p99), "{p99}");
        assert!((49_000..=52_000).contains(&recent.quantile(0.5).unwrap()));
    }
}
