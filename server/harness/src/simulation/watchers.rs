//! Clients that watch for changes, connect again and again, and must see every change once and in order.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use mini_raft_node::client::feed::{FeedItem, FeedSubscription};
use mini_raft_node::client::{Http, NodeUrl};
use mini_raft_protocol::rng::Rng;
use serde_json::Value;
use tokio::time::{Instant, sleep, timeout_at};

/// What a watcher has seen between two gaps.
#[derive(Clone, Debug, Default)]
struct Span {
    /// It has seen all changes after this index,
    after: u64,
    /// up to this one.
    until: u64,
    /// The changes, by index.
    changes: BTreeMap<u64, Value>,
}

/// What a watcher has seen.
#[derive(Clone, Debug, Default)]
pub(super) struct Watched {
    spans: Vec<Span>,
    /// What must not happen, but did.
    problems: Vec<String>,
}

impl Watched {
    /// Notes that the stream has come this far.
    fn reach(&mut self, position: &str) {
        let Ok(position) = position.parse::<u64>() else { return };
        match self.spans.last_mut() {
            Some(span) => span.until = span.until.max(position),
            None => self.begin_after(position),
        }
    }

    /// Notes that the stream goes on after this index, and that what was before is missing.
    fn begin_after(&mut self, index: u64) {
        self.spans.push(Span { after: index, until: index, changes: BTreeMap::new() });
    }

    /// Notes that the server can no longer tell the changes up to this position.
    fn skip_to(&mut self, position: &str) {
        let until = self.spans.last().map_or(0, |span| span.until);
        match position.parse() {
            Ok(index) if index >= until => self.begin_after(index),
            _ => self.problems.push(format!("a watch skips from index {until} to {position:?}")),
        }
    }

    fn see(&mut self, change: Value) {
        let Some(index) = change["index"].as_u64() else {
            return self.problems.push(format!("a change has no index: {change}"));
        };
        if self.spans.is_empty() {
            self.begin_after(index - 1);
        }
        let span = self.spans.last_mut().expect("there is one now");
        if index <= span.until {
            self.problems.push(format!("the change {change} came after index {}", span.until));
        }
        span.until = span.until.max(index);
        span.changes.insert(index, change);
    }

    /// Whether it has seen the change with this index, or was told that it missed it.
    pub(super) fn knows_of(&self, index: u64) -> bool {
        self.spans.iter().any(|span| span.after >= index || span.changes.contains_key(&index))
    }

    /// Compares what it has seen with the keys of the store, each with the index of its last change. So a change is
    /// missed even if no node tells it. The keys were listed after the change with the index `before`, and the watcher
    /// has come further than that list.
    pub(super) fn differences(&self, keys: &BTreeMap<String, u64>, before: u64) -> Vec<String> {
        let mut problems = Vec::new();
        for (key, index) in keys {
            let span = self.spans.iter().find(|span| span.after < *index && *index <= span.until);
            if span.is_some_and(|span| span.changes.get(index).is_none_or(|change| change["key"] != **key)) {
                problems.push(format!("a watcher has missed that {key} was written at index {index}"));
            }
        }
        let changes = self.spans.last().into_iter().flat_map(|span| &span.changes);
        let last_changes: BTreeMap<_, _> =
            changes.filter_map(|(index, change)| Some((change["key"].as_str()?, (index, change)))).collect();
        for (key, (index, change)) in last_changes {
            if *index < before && change["deleted"] != true && !keys.contains_key(key) {
                problems.push(format!("a watcher has missed that {key} was deleted after index {index}"));
            }
        }
        problems
    }
}

/// Watches until it is dropped, on one node after the other.
pub(super) async fn watch(
    http: Http,
    nodes: Vec<NodeUrl>,
    prefix: &'static str,
    mut rng: Rng,
    watched: Arc<Mutex<Watched>>,
) {
    let note = || watched.lock().unwrap_or_else(PoisonError::into_inner);
    let mut position: Option<String> = None;
    loop {
        let node = &nodes[rng.below(nodes.len() as u64) as usize];
        let until = Instant::now() + Duration::from_millis(rng.between(100, 8000));
        if let Ok(mut feed) = FeedSubscription::watch(&http, node, prefix, position.as_deref()).await {
            while let Ok(Ok(item)) = timeout_at(until, feed.next()).await {
                match item {
                    FeedItem::Lagged => note().skip_to(feed.position()),
                    FeedItem::End => {}
                    FeedItem::Line { line, .. } => {
                        note().see(serde_json::from_str(&line).unwrap_or_default())
                    }
                }
            }
            if !feed.position().is_empty() {
                note().reach(feed.position());
                position = Some(feed.position().to_owned());
            }
        }
        sleep(Duration::from_millis(rng.between(1, 200))).await;
    }
}

/// Compares what all watchers have seen. Each must have every change that another one has seen, unless it was told that
/// some are missing there. No client writes a value twice, so no value may come twice.
pub(super) fn problems(watchers: &[Watched]) -> Vec<String> {
    let mut problems: Vec<String> = watchers.iter().flat_map(|watched| watched.problems.clone()).collect();
    let mut all: BTreeMap<u64, &Value> = BTreeMap::new();
    for (index, change) in watchers.iter().flat_map(|it| &it.spans).flat_map(|span| &span.changes) {
        let known = all.entry(*index).or_insert(change);
        if *known != change {
            problems.push(format!("one watcher has seen {known}, and another one {change}"));
        }
    }
    let mut values: BTreeMap<(&str, &str), &Value> = BTreeMap::new();
    for change in all.values() {
        let (Some(key), Some(value)) = (change["key"].as_str(), change["value"].as_str()) else { continue };
        if let Some(before) = values.insert((key, value), change) {
            problems.push(format!("a write was done twice: {before} and {change}"));
        }
    }
    for (number, span) in
        (0..).zip(watchers).flat_map(|(number, it): (u32, _)| it.spans.iter().map(move |span| (number, span)))
    {
        let missed = all
            .range((Bound::Excluded(span.after), Bound::Unbounded))
            .take_while(|(index, _)| **index <= span.until)
            .find(|(index, _)| !span.changes.contains_key(index));
        if let Some((_, change)) = missed {
            problems.push(format!(
                "watcher {number} has missed {change}, between the indexes {} and {}",
                span.after, span.until
            ));
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn watched(after: &str, changes: &[u64]) -> Watched {
        let mut watched = Watched::default();
        watched.reach(after);
        for index in changes {
            watched.see(json!({ "index": index, "key": "k", "value": format!("v{index}") }));
        }
        watched
    }

    #[test]
    fn a_change_that_comes_twice_late_or_never_is_a_problem() {
        let all = watched("3", &[5, 6, 9]);
        assert_eq!(problems(&[all.clone(), watched("5", &[6, 9])]), [""; 0]);
        assert_eq!(problems(&[all.clone(), watched("3", &[5, 9])]).len(), 1, "it has missed one");
        assert_eq!(problems(&[all.clone(), watched("3", &[5, 6, 6, 9])]).len(), 1);
        assert_eq!(problems(&[all.clone(), watched("3", &[6, 5, 9])]).len(), 1);
        let mut told = watched("3", &[5]);
        told.begin_after(8);
        told.see(json!({ "index": 9, "key": "k", "value": "v9" }));
        assert_eq!(problems(&[all.clone(), told]), [""; 0], "it was told that some are missing");
        let mut twice = all;
        twice.see(json!({ "index": 10, "key": "k", "value": "v9" }));
        assert_eq!(problems(&[twice]).len(), 1, "a write was done twice");
    }

    #[test]
    fn a_change_that_no_watcher_has_seen_is_a_problem() {
        let seen = watched("3", &[5, 9]);
        let differences = |keys: &[(&str, u64)]| {
            seen.differences(&keys.iter().map(|(key, index)| ((*key).to_owned(), *index)).collect(), 10).len()
        };
        assert_eq!(differences(&[("k", 9), ("older", 3)]), 0);
        assert_eq!(differences(&[("k", 9), ("untold", 7)]), 1);
        assert_eq!(differences(&[]), 1, "k was deleted");
    }

    #[test]
    fn a_watch_may_skip_only_forwards() {
        for (position, count) in [("8", 0), ("4", 1), ("", 1)] {
            let mut seen = watched("3", &[5]);
            seen.skip_to(position);
            assert_eq!(problems(&[seen]).len(), count, "{position:?}");
        }
    }
}
