//! The last minute: rates and sums of the nodes' counters.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use mini_raft_node::client::view::ClusterView;
use mini_raft_node::client::{NodeStatus, ReportedCounters};

/// Maximum age of a sample.
pub(super) const SPAN: Duration = Duration::from_secs(60);

/// Samples of the cluster from the last minute.
#[derive(Debug, Default)]
pub(super) struct SampleHistory {
    samples: VecDeque<ClusterSample>,
}

#[derive(Debug)]
struct ClusterSample {
    at: Instant,
    nodes: Vec<(String, Option<NodeSample>)>,
    commit_index: Option<u64>,
    leader: Option<(u64, String)>,
    write_p50_ms: Option<f64>,
    write_p99_ms: Option<f64>,
}

#[derive(Debug)]
struct NodeSample {
    uptime_ms: u64,
    counters: ReportedCounters,
}

impl NodeSample {
    fn of(status: &NodeStatus) -> NodeSample {
        NodeSample { uptime_ms: status.uptime_ms, counters: status.counters.clone() }
    }
}

/// The last minute in numbers.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct MinuteMetrics {
    /// Client operations per second between two samples. The newest rate is the last.
    pub(super) operations_a_second: Vec<f64>,
    /// The median latency of writes in milliseconds, as the leader reports it. The newest is the last.
    pub(super) write_p50_ms: Vec<f64>,
    /// The 99th percentile of the latency of writes, likewise.
    pub(super) write_p99_ms: Vec<f64>,
    /// Elections in which any node was a candidate.
    pub(super) elections: u64,
    /// Changes of the leader, or of its term.
    pub(super) leader_changes: u64,
    /// Committed log entries.
    pub(super) committed: u64,
    /// The percentage of messages between nodes that were sent; `None` if there were no messages.
    pub(super) sent_percent: Option<f64>,
    /// The time between the first and the last sample.
    pub(super) span: Duration,
}

impl SampleHistory {
    /// Adds a sample of this view, and forgets those that are older than [`SPAN`].
    pub(super) fn add(&mut self, view: &ClusterView, at: Instant) {
        let leader = view.leader();
        self.samples.push_back(ClusterSample {
            at,
            nodes: view
                .nodes
                .iter()
                .map(|answer| (answer.node.id.clone(), answer.status.as_ref().ok().map(NodeSample::of)))
                .collect(),
            commit_index: view.answers().map(|status| status.commit_index).max(),
            leader: leader.map(|leader| (leader.term, leader.id.clone())),
            write_p50_ms: leader.and_then(|leader| leader.counters.write_us_p50).map(millis),
            write_p99_ms: leader.and_then(|leader| leader.counters.write_us_p99).map(millis),
        });
        while self.samples.front().is_some_and(|oldest| at.saturating_duration_since(oldest.at) > SPAN) {
            self.samples.pop_front();
        }
    }

    /// Computes the dashboard's numbers from the samples: series for rates and latencies, and totals for the rest.
    pub(super) fn metrics(&self) -> MinuteMetrics {
        let (Some(first), Some(last)) = (self.samples.front(), self.samples.back()) else {
            return MinuteMetrics::default();
        };
        let leaders: Vec<_> = self.samples.iter().filter_map(|sample| sample.leader.as_ref()).collect();
        let messages = self.total(|counters| counters.messages);
        let lost = self.total(|counters| counters.messages_lost);
        let commit_indexes = || self.samples.iter().filter_map(|sample| sample.commit_index);
        let committed_since = commit_indexes().next().unwrap_or(0);
        MinuteMetrics {
            operations_a_second: self
                .intervals()
                .map(|(before, after)| {
                    let operations = counted(before, after, |counters| counters.writes + counters.reads);
                    rate(operations, after.at - before.at)
                })
                .collect(),
            write_p50_ms: self.samples.iter().filter_map(|sample| sample.write_p50_ms).collect(),
            write_p99_ms: self.samples.iter().filter_map(|sample| sample.write_p99_ms).collect(),
            elections: self.total(|counters| counters.elections),
            leader_changes: leaders.windows(2).filter(|pair| pair[0] != pair[1]).count() as u64,
            committed: commit_indexes().max().unwrap_or(0) - committed_since,
            sent_percent: (messages > 0)
                .then(|| messages.saturating_sub(lost) as f64 * 100.0 / messages as f64),
            span: last.at - first.at,
        }
    }

    /// Each sample with the next.
    fn intervals(&self) -> impl Iterator<Item = (&ClusterSample, &ClusterSample)> {
        self.samples.iter().zip(self.samples.iter().skip(1))
    }

    /// How much a counter has grown on all nodes, from the first sample to the last.
    fn total(&self, count: fn(&ReportedCounters) -> u64) -> u64 {
        self.intervals().map(|(before, after)| counted(before, after, count)).sum()
    }
}

/// How much all nodes have counted between two samples. A process that started in between has counted from zero. A node
/// that did not answer at the first sample is left out, unless its process started after that sample.
fn counted(before: &ClusterSample, after: &ClusterSample, count: impl Fn(&ReportedCounters) -> u64) -> u64 {
    let mut sum = 0;
    for (id, now) in &after.nodes {
        let Some(now) = now else { continue };
        let Some((_, then)) = before.nodes.iter().find(|(other, _)| other == id) else { continue };
        sum += match then {
            Some(then) if then.uptime_ms <= now.uptime_ms => {
                count(&now.counters).saturating_sub(count(&then.counters))
            }
            // The uptime has fallen, so the node has restarted.
            Some(_) => count(&now.counters),
            None if now.uptime_ms < (after.at - before.at).as_millis() as u64 => count(&now.counters),
            None => 0,
        };
    }
    sum
}

fn millis(micros: f64) -> f64 {
    micros / 1_000.0
}

fn rate(count: u64, span: Duration) -> f64 {
    if span.is_zero() { 0.0 } else { count as f64 / span.as_secs_f64() }
}
