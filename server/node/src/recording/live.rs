//! Passes a recording on while it is made: the same lines, in the same order, a moment after they have arrived.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde_json::json;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout_at};

use super::gather::{Following, News};
use super::merge::Merger;
use super::probes::Probes;
use super::trace::{UNKNOWN, start, text_of};
use crate::client::{Http, ReportedPeer};

/// Interval at which new lines are passed on.
const FLUSH_INTERVAL: Duration = Duration::from_millis(40);
/// How long lines are held back, because other nodes may still send earlier ones.
const HOLD: Duration = Duration::from_millis(80);
/// How long before the start an event can have happened: a reader that reconnects also gets the events that it missed.
const LOOKBACK: Duration = Duration::from_secs(60);
/// Maximum wait for the first news of each node after a break. A quiet node may have none.
const RESUME_WAIT: Duration = Duration::from_secs(1);
/// Maximum number of parts that wait for the reader.
const WAITING_MAX: usize = 8;
/// Time after which a reader that takes no parts is disconnected. While it blocks, the feeds of the nodes are not read,
/// which must not look like silence of the nodes. It may connect again, and continues where it stopped.
const READER_TIMEOUT: Duration = Duration::from_secs(1);

/// Lines that are passed on together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineBatch {
    /// Where to continue after these lines, for each node that has any: `node-0=4eec241c87e8a7af.26,…`.
    pub id: String,
    /// The lines, without a line break after the last one.
    pub lines: String,
}

/// Follows these nodes until nothing takes the parts any more. If the id of a line comes with a node, its feed
/// continues after that line. The first line names the cluster's `identity`, if it has one.
///
/// This runs on a thread of its own: the lines of a busy cluster must not delay the heartbeats of the node that passes
/// them on.
///
/// # Errors
/// When there is no thread for it.
pub fn live(
    http: &Http,
    nodes: Vec<(ReportedPeer, Option<String>)>,
    identity: Option<String>,
) -> std::io::Result<mpsc::Receiver<LineBatch>> {
    let http = http.with_new_connections();
    let (sender, parts) = mpsc::channel(WAITING_MAX);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    std::thread::Builder::new().name("live".to_owned()).spawn(move || {
        runtime.block_on(async { LiveMerger::new(&http, nodes, identity).run(sender).await })
    })?;
    Ok(parts)
}

struct LiveMerger {
    following: Following,
    probes: Probes,
    merger: Merger,
    ids: Vec<String>,
    /// The id of each node's last line that was passed on.
    last: Vec<Option<String>>,
    /// The moment from which the times in the lines count.
    zero: Instant,
    start_line: String,
}

impl LiveMerger {
    /// Begins to follow these nodes, each after the line with the given id. The recording's clock starts [`LOOKBACK`]
    /// in the past, so that the lines which a reader has missed get times too.
    fn new(http: &Http, nodes: Vec<(ReportedPeer, Option<String>)>, identity: Option<String>) -> LiveMerger {
        let ids: Vec<String> = nodes.iter().map(|(node, _)| node.id.clone()).collect();
        let now = Instant::now();
        // If there is no such moment, the machine has not run for that long, and no reader can have missed so much.
        let zero = now.checked_sub(LOOKBACK).unwrap_or(now);
        #[expect(clippy::disallowed_methods, reason = "a recording tells its reader when it began")]
        let wall = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let began_ms = wall.saturating_sub(now - zero).as_millis() as u64;
        let named: Vec<serde_json::Value> =
            nodes.iter().map(|(node, _)| json!({ "id": node.id, "url": node.url })).collect();
        let start_line =
            start(&json!({ "nodes": named, "began_ms": began_ms, "identity": identity, "unknown": UNKNOWN }));
        let last: Vec<Option<String>> = nodes.iter().map(|(_, last)| last.clone()).collect();
        let mut merger = Merger::new(ids.len());
        merger.resume((now - zero).as_micros() as u64, &last);
        LiveMerger {
            probes: Probes::new(http, nodes.iter().map(|(node, _)| node.url.clone())),
            following: Following::begin(http, nodes.into_iter(), zero),
            merger,
            ids,
            last,
            zero,
            start_line,
        }
    }

    /// Sends a batch of merged lines at each interval, until the reader is gone or too slow. Events are held back for
    /// [`HOLD`], so that earlier events of other nodes can still come before them.
    async fn run(mut self, sender: mpsc::Sender<LineBatch>) {
        let mut lines = std::mem::take(&mut self.start_line);
        self.wait_for_known_nodes().await;
        loop {
            sleep(FLUSH_INTERVAL).await;
            if self.merger.wake(self.zero.elapsed().as_micros() as u64) {
                // The lines of that time are still unread, and must come before the next `now`.
                sleep(HOLD).await;
            }
            while let Some((node, news)) = self.following.ready() {
                self.take(node, news);
            }
            for node in self.probes.take_answers() {
                self.merger.mark_answered(node, self.zero.elapsed().as_micros() as u64);
            }
            self.probes.send_due();
            let until_us = self.zero.elapsed().saturating_sub(HOLD).as_micros() as u64;
            self.append_events(until_us, &mut lines);
            let part = LineBatch { id: self.cursor(), lines: std::mem::take(&mut lines) };
            if sender.send_timeout(part, READER_TIMEOUT).await.is_err() {
                return;
            }
        }
    }

    /// Waits for news of the nodes that the reader knows from before a break. The crash of one of them in that break must
    /// come before the election that it has caused.
    async fn wait_for_known_nodes(&mut self) {
        let deadline = Instant::now() + RESUME_WAIT;
        let mut awaited: Vec<bool> = self.last.iter().map(Option::is_some).collect();
        while awaited.contains(&true)
            && Instant::now() < deadline
            && let Ok(Some((node, news))) = timeout_at(deadline, self.following.next()).await
        {
            awaited[node] = false;
            self.take(node, news);
        }
    }

    fn take(&mut self, node: usize, news: News) {
        match news {
            News::Line(heard) => {
                self.probes.postpone(node);
                self.merger.push_line(node, heard);
            }
            News::Trouble { is_gone: true, .. } => self.merger.mark_gone(node),
            News::Trouble { .. } => {}
        }
    }

    /// Adds the events up to this time, and a line that says that there are no more.
    fn append_events(&mut self, until_us: u64, lines: &mut String) {
        while let Some(event) = self.merger.next(until_us) {
            let node = event.node;
            if let super::merge::MergedKind::Line { heard, .. } = &event.what {
                self.last[node] = Some(heard.id.clone());
            }
            append_line(lines, &text_of(&self.ids[node], event));
        }
        append_line(lines, &format!(r#"{{"t_us":{until_us},"ev":"now"}}"#));
    }

    fn cursor(&self) -> String {
        let named = self.ids.iter().zip(&self.last);
        let last_ids = named.filter_map(|(node, last)| Some(format!("{node}={}", last.as_ref()?)));
        last_ids.collect::<Vec<_>>().join(",")
    }
}

fn append_line(lines: &mut String, line: &str) {
    if !lines.is_empty() {
        lines.push('\n');
    }
    lines.push_str(line);
}
