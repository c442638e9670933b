//! The feed of a real node: a reader gets every line, in order, or is told that lines are missing.

use mini_raft_node::client::feed::{FeedItem, FeedSubscription, NoFeed};
use mini_raft_node::client::{ApiRequest, Http};
use rustix::process::Signal;
use serde_json::{Value, json};

use crate::fixture::{BlockOn, Deadline, STEADY, TIMEOUT, TestCluster, eventually, put_once};

fn open(test: &TestCluster, from: Option<&str>) -> Result<FeedSubscription, NoFeed> {
    FeedSubscription::open(&Http::new(), &test.url("node-0"), from).block_on()
}

fn next_item(feed: &mut FeedSubscription) -> FeedItem {
    feed.next().block_on().expect("it goes on")
}

/// The next line, with the id from which a reader continues after it.
fn line(feed: &mut FeedSubscription) -> (String, Value) {
    match next_item(feed) {
        FeedItem::Line { id, line } => (id, serde_json::from_str(&line).expect("JSON")),
        other => panic!("{other:?} is not a line"),
    }
}

/// All lines up to the one that applies a write of this key, including that one.
fn until_applied(feed: &mut FeedSubscription, key: &str) -> Vec<(String, Value)> {
    let mut lines = Vec::new();
    Deadline::after(TIMEOUT, &format!("the line that applies {key}")).repeat(|| {
        lines.push(line(feed));
        let (_, line) = lines.last()?;
        (line["ev"] == "apply" && line["command"]["key"] == key).then_some(())
    });
    lines
}

fn number(line: &Value, field: &str) -> u64 {
    line[field].as_u64().unwrap_or_else(|| panic!("{field} of {line}"))
}

#[test]
fn a_reader_begins_with_the_node_as_it_is_and_then_misses_nothing() {
    let test = TestCluster::start(1, &[]);
    test.put("a", "1");
    let mut feed = open(&test, None).expect("a feed");
    let (_, view) = line(&mut feed);
    assert_eq!((view["ev"].as_str(), view["role"].as_str()), (Some("view"), Some("leader")));
    assert_eq!(view["keys"][0]["value"], "1");
    test.put("b", "2");
    let lines = until_applied(&mut feed, "b");
    let numbers: Vec<u64> = lines.iter().map(|(_, line)| number(line, "seq")).collect();
    let first = number(&view, "seq") + 1;
    assert_eq!(numbers, (first..first + lines.len() as u64).collect::<Vec<_>>());
    let times: Vec<u64> = lines.iter().map(|(_, line)| number(line, "t_us")).collect();
    assert!(times.is_sorted());
    let of_the_write: Vec<&str> = lines
        .iter()
        .filter_map(|(_, line)| line["ev"].as_str())
        .filter(|ev| ["append", "sync", "commit", "apply"].contains(ev))
        .collect();
    assert_eq!(of_the_write, ["append", "sync", "commit", "apply"]);
}

#[test]
fn a_reader_that_was_cut_off_goes_on_where_it_was() {
    let test = TestCluster::start(1, &[]);
    let mut feed = open(&test, None).expect("a feed");
    test.put("a", "1");
    let before = until_applied(&mut feed, "a");
    drop(feed);
    test.put("b", "2");
    let (id, last) = before.last().expect("a line");
    let mut feed = open(&test, Some(id)).expect("a feed");
    let missed = until_applied(&mut feed, "b");
    assert_eq!(number(&missed[0].1, "seq"), number(last, "seq") + 1);
    let mut beyond = open(&test, Some("999999999")).expect("a feed");
    assert_eq!(next_item(&mut beyond), FeedItem::Lagged, "no line of that number was ever there");
    assert_eq!(line(&mut beyond).1["ev"], "view");
}

#[test]
fn a_reader_of_a_node_that_comes_back_sees_how_it_starts_and_how_it_ends() {
    let test = TestCluster::start(1, &[]);
    test.put("a", "1");
    let mut feed = open(&test, None).expect("a feed");
    let (id, _) = line(&mut feed);
    test.kill("node-0");
    test.spawn("node-0");
    let mut feed = eventually("the feed of the new process", || open(&test, Some(&id)).ok());
    let (_, restart) = line(&mut feed);
    assert_eq!((restart["ev"].as_str(), number(&restart, "seq")), (Some("restart"), 1));
    let (_, view) = line(&mut feed);
    assert_eq!((view["ev"].as_str(), number(&view, "last_applied")), (Some("view"), 0));
    until_applied(&mut feed, "a");
    test.signal("node-0", Signal::TERM);
    Deadline::after(TIMEOUT, "the end of the feed")
        .repeat(|| (next_item(&mut feed) == FeedItem::End).then_some(()));
}

#[test]
fn a_position_that_makes_no_sense_is_refused() {
    let test = TestCluster::start(1, &[]);
    let refused = open(&test, Some("yesterday")).expect_err("no position");
    assert!(format!("{refused:?}").contains("400"), "{refused:?}");
}

fn post(test: &TestCluster, id: &str, path: &str) {
    assert!(test.ask(id, &ApiRequest::post(path.to_owned(), &json!({}))).status.is_success(), "{path}");
}

fn next_of_kind(feed: &mut FeedSubscription, ev: &str) -> Value {
    Deadline::after(TIMEOUT, ev).repeat(|| Some(line(feed).1).filter(|line| line["ev"] == ev))
}

#[test]
fn a_view_follows_an_installed_snapshot() {
    let test = TestCluster::start(3, &["--enable-chaos", STEADY]);
    test.make_leader("node-1");
    post(&test, "node-0", "/v1/chaos/cut");
    assert!(test.ask("node-1", &put_once("a", "1")).status.is_success());
    // After a restart, the logs begin with the snapshots.
    for id in test.others("node-0") {
        test.until(&id, "it has the key", |status| status.keys == 1);
        post(&test, &id, "/v1/snapshot");
    }
    for id in test.others("node-0") {
        test.kill(&id);
        test.spawn(&id);
    }
    let mut feed = open(&test, None).expect("a feed");
    post(&test, "node-0", "/v1/chaos/heal");
    next_of_kind(&mut feed, "snapshot");
    assert_eq!(next_of_kind(&mut feed, "view")["keys"][0]["value"], "1");
}
