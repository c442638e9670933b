//! A client that reads the feed of one node with pauses. It must get every line, or be told that some are missing.

use std::time::Duration;

use anyhow::{Context, ensure};
use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::{Http, NodeUrl};
use mini_raft_protocol::rng::Rng;
use serde_json::Value;
use tokio::time::{Instant, sleep, timeout_at};

use super::reference::{Reference, SharedReference};

/// Reads the feed for up to a second at a time, judges each line, and reconnects after a short or a long pause. Runs
/// until it is dropped.
pub(super) async fn read_feed(http: Http, node: NodeUrl, reference: SharedReference, mut rng: Rng) {
    let mut last_id: Option<String> = None;
    loop {
        let until = Instant::now() + Duration::from_millis(rng.between(50, 1000));
        if let Ok(mut feed) = FeedSubscription::open(&http, &node, last_id.as_deref()).await {
            while let Ok(Ok(item)) = timeout_at(until, feed.next()).await {
                match item {
                    FeedItem::Lagged => last_id = None,
                    FeedItem::End => {}
                    FeedItem::Line { id, line } => {
                        let mut reference = reference.lock();
                        if let Err(why) = judge(&reference, last_id.as_deref(), &id, &line) {
                            reference
                                .problems
                                .push(format!("the feed of {node} sends {id} {line:.200}: {why}"));
                        }
                        last_id = Some(id);
                    }
                }
            }
        }
        let pause_max_ms = if rng.chance(0.5) { 20 } else { 3000 };
        sleep(Duration::from_millis(rng.between(1, pause_max_ms))).await;
    }
}

/// Judges a line that follows the one with the id `last_id`. Without one, the reader needs a view of the node.
fn judge(reference: &Reference, last_id: Option<&str>, id: &str, line: &str) -> anyhow::Result<()> {
    let line: Value = serde_json::from_str(line)?;
    let (boot, number) = parts_of(id)?;
    match last_id.map(parts_of).transpose()? {
        None => ensure!(line["ev"] == "view", "a view must come first"),
        Some((last_boot, last)) if last_boot == boot => {
            ensure!(number == last + 1, "line {last} came before")
        }
        Some(_) => ensure!(number == 1, "the first lines of this process are missing"),
    }
    if line["ev"] == "apply" {
        let committed = line["index"].as_u64().and_then(|index| reference.committed(index));
        ensure!(
            committed.is_some_and(|committed| line["entry_term"] == committed.entry.term.0),
            "no such entry is committed"
        );
    }
    Ok(())
}

/// The run of the process, and the number of the line.
fn parts_of(id: &str) -> anyhow::Result<(&str, u64)> {
    let (boot, number) = id.split_once('.').context("its id has no number")?;
    Ok((boot, number.parse()?))
}
