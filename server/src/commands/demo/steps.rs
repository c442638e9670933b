//! The three acts of the demo.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Context;
use bytes::Bytes;
use mini_raft_node::client::kv::{RequestedConsistency, WriteCondition};
use mini_raft_node::client::view::ClusterView;
use mini_raft_node::client::{CallFailure, ClusterClient, NodeStatus};
use serde_json::json;
use tokio::time::Instant;

use super::cluster::{DemoCluster, WAIT_TIMEOUT};
use super::narrator::Narrator;
use super::writer::{self, DemoWriter, WriteOutcomes};
use crate::output::text::{counted, pad};

/// Number of acknowledged writes before the leader is killed, and after another one has been elected.
const WRITES_BEFORE: u64 = 50;
/// Timeout of a client when no majority is left.
const NO_MAJORITY_TIMEOUT: Duration = Duration::from_secs(2);

/// Five processes start, and one of them is elected.
pub(super) async fn election(cluster: &mut DemoCluster<'_>, narrator: &mut Narrator) -> anyhow::Result<()> {
    narrator.act("Leader election")?;
    narrator.say(
        "Five processes on this machine keep the same list of commands, the log, in the same order. One of them has \
         to lead, but nobody chooses it. Each process waits for a random time. If it has heard from no leader by then, \
         it asks the others for their votes. Each has one vote in a term, and a majority, three of five, elects a \
         leader.",
    )?;
    narrator.pause().await?;
    narrator.now("starting node-0 to node-4")?;
    let started = cluster.cluster.start(WAIT_TIMEOUT, &mut |_| {}).await?.complete()?;
    let leader = started.view.leader().context("nobody leads")?.clone();
    let took = millis(started.took);
    narrator.measurement(
        &format!(
            "{} was elected in term {}, and all follow it {took} ms after the first process was started.",
            leader.id, leader.term
        ),
        json!({ "leader": leader.id, "term": leader.term, "ms": took }),
    )?;
    let leaders = started.view.answers().filter(|status| status.term == leader.term && status.is_leader());
    let count = leaders.count();
    narrator.fact(
        count == 1,
        &format!(
            "Of the five nodes, {} in term {} (Election Safety: at most one a term).",
            counted(count as u64, "leads", "lead"),
            leader.term
        ),
        json!({ "leaders": count }),
    )?;
    narrator.show(&table(&started.view))?;
    narrator.pause().await
}

/// A client writes, and all nodes receive the write.
pub(super) async fn replication(
    cluster: &mut DemoCluster<'_>,
    narrator: &mut Narrator,
) -> anyhow::Result<()> {
    narrator.act("Log replication")?;
    narrator.say(
        "A client writes name = Alice. The leader adds this command to the end of its log and sends it to the others. \
         When three of the five have it on disk, it is committed: even if any two of them crash, it is not lost. Only \
         then does the leader tell the client that the write is done.",
    )?;
    narrator.pause().await?;
    let mut client = cluster.client();
    cluster.leader().await?;
    let began = Instant::now();
    let written = client.set("name", Bytes::from("Alice"), &WriteCondition::Always).await?;
    let took = began.elapsed();
    let written = written.context("a write without a condition was refused")?;
    let index = written.mod_index.context("the cluster did not say which entry the write is")?;
    let term = written.served.term.context("the cluster did not say in which term it wrote")?;
    narrator.measurement(
        &format!(
            "The write is entry {index} of the log, in term {term}, and was acknowledged after {} ms.",
            fine_millis(took)
        ),
        json!({ "index": index, "term": term, "ms": fine_millis(took) }),
    )?;
    let nodes = cluster.cluster.nodes();
    cluster.until_applied(&nodes, index).await?;
    narrator.measurement(
        &format!(
            "All five nodes have applied entry {index}, {} ms after the client began.",
            fine_millis(began.elapsed())
        ),
        json!({ "ms": fine_millis(began.elapsed()) }),
    )?;
    for node in &nodes {
        let held = cluster.held_by(node, "name").await?;
        narrator.fact(
            held.as_deref() == Some(b"Alice"),
            &format!("The copy on {} has name = {}.", node.id, shown(held.as_deref())),
            json!({ "node": node.id, "value": shown(held.as_deref()) }),
        )?;
    }
    narrator.pause().await?;
    many_writes(cluster, narrator).await
}

/// Measures a series of writes to one key, and checks that all nodes end up with the last value.
async fn many_writes(cluster: &mut DemoCluster<'_>, narrator: &mut Narrator) -> anyhow::Result<()> {
    const COUNT: u32 = 200;
    narrator
        .say("Now many writes, one after the other. Each is on three disks before the next one begins.")?;
    let mut client = cluster.client();
    cluster.leader().await?;
    let began = Instant::now();
    let mut last = 0;
    for number in 0..COUNT {
        let value = Bytes::from(number.to_string());
        let written = client.set("counter", value, &WriteCondition::Always).await?;
        last = written.and_then(|written| written.mod_index).context("a write was not done")?;
    }
    let took = began.elapsed();
    let rate = (f64::from(COUNT) / took.as_secs_f64()).round();
    narrator.measurement(
        &format!(
            "{COUNT} writes in {} ms: {rate} a second, {} ms each.",
            millis(took),
            fine_millis(took / COUNT)
        ),
        json!({ "writes": COUNT, "ms": millis(took), "writes_a_second": rate }),
    )?;
    cluster.until_applied(&cluster.cluster.nodes(), last).await?;
    let expected = (COUNT - 1).to_string();
    let mut same = 0;
    for node in cluster.cluster.nodes() {
        let held = cluster.held_by(&node, "counter").await?;
        if held.as_deref() == Some(expected.as_bytes()) {
            same += 1;
        }
    }
    narrator.fact(
        same == 5,
        &format!("counter = {expected} on {same} of 5 nodes."),
        json!({ "same": same }),
    )?;
    narrator.show(&table(&cluster.look().await))?;
    narrator.pause().await
}

/// The leader is killed under load, and comes back. Then a majority is killed.
pub(super) async fn faults(cluster: &mut DemoCluster<'_>, narrator: &mut Narrator) -> anyhow::Result<()> {
    narrator.act("Fault tolerance")?;
    let (killed, ledger) = kill_the_leader(cluster, narrator).await?;
    check_acknowledged_writes(cluster, narrator, &ledger).await?;
    narrator.pause().await?;
    restart_the_old_leader(cluster, narrator, &killed, &ledger).await?;
    narrator.pause().await?;
    without_a_majority(cluster, narrator).await?;
    check_acknowledged_writes(cluster, narrator, &ledger).await?;
    narrator.say(
        "That is Raft: at most one leader in each term, a log that a majority holds, and promises that no crash can \
         break. `mini-raft start` starts such a cluster for you, and `mini-raft watch` shows it.",
    )
}

/// Kills the leader while a client writes. Returns the id of the killed node, and what became of the writes.
async fn kill_the_leader(
    cluster: &mut DemoCluster<'_>,
    narrator: &mut Narrator,
) -> anyhow::Result<(String, WriteOutcomes)> {
    narrator.say(
        "A client writes without a pause, and notes each write that the cluster acknowledges. An acknowledgement is a \
         promise to keep the write. Meanwhile the leader is killed with SIGKILL, so it cannot warn anybody.",
    )?;
    narrator.pause().await?;
    let mut writer = DemoWriter::start(cluster.client());
    writer.until(WRITES_BEFORE).await?;
    let old = cluster.leader().await?;
    narrator.now(&format!("kill -9 {}, after {} acknowledged writes", old.id, writer.acknowledged()))?;
    let killed_at = Instant::now();
    cluster.cluster.kill(&old.id).await?;
    let survivors = cluster.others(&[&old.id]);
    let newer = |view: &ClusterView| view.leader().filter(|leader| leader.term > old.term).cloned();
    let (new, _) = cluster.until(&survivors, "another node leads, in a later term", newer).await?;
    let leaderless = killed_at.elapsed();
    writer.until(writer.acknowledged() + WRITES_BEFORE).await?;
    let ledger = writer.stop().await?;
    let after = ledger.acknowledged.iter().find(|write| write.ended > killed_at && write.began > killed_at);
    let since_the_kill = ledger.acknowledged.iter().filter(|write| write.ended > killed_at);
    let waited = since_the_kill.map(|write| write.took()).max().unwrap_or_default();
    narrator.fact(
        new.id != old.id && new.term > old.term,
        &format!("{} was elected in term {}. The cluster was without a leader for {} ms.", new.id, new.term, millis(leaderless)),
        json!({ "killed": old.id, "leader": new.id, "term": new.term, "ms_without_leader": millis(leaderless) }),
    )?;
    narrator.fact(
        after.is_some(),
        &format!("The client noticed one slow write, of {} ms, and went on.", millis(waited)),
        json!({ "slowest_write_ms": millis(waited) }),
    )?;
    narrator.show(&format!("{}\n", table(&cluster.look().await)))?;
    Ok((old.id, ledger))
}

/// Checks that every acknowledged write is there, with its value. A write without an answer may be there or not.
async fn check_acknowledged_writes(
    cluster: &DemoCluster<'_>,
    narrator: &mut Narrator,
    ledger: &WriteOutcomes,
) -> anyhow::Result<()> {
    let held = all_held(&mut cluster.client()).await?;
    let promised = ledger.acknowledged.len();
    let mut kept = 0;
    for write in &ledger.acknowledged {
        let (key, value) = writer::entry(write.number);
        if held.get(&key) == Some(&value.into_bytes()) {
            kept += 1;
        }
    }
    let unknown = match ledger.unknown.len() {
        0 => String::new(),
        count => {
            format!(" {} got no answer, and may be there or not.", counted(count as u64, "write", "writes"))
        }
    };
    narrator.fact(
        kept == promised && promised > 0,
        &format!(
            "{promised} writes were acknowledged, {kept} of them are there, {} lost.{unknown}",
            promised - kept
        ),
        json!({ "acknowledged": promised, "kept": kept, "unknown": ledger.unknown.len() }),
    )
}

/// Reads all keys of the demo's writer with their values, page by page.
async fn all_held(client: &mut ClusterClient) -> anyhow::Result<BTreeMap<String, Vec<u8>>> {
    let mut held = BTreeMap::new();
    let mut cursor = None;
    loop {
        let page = client.list(writer::PREFIX, 1_000, cursor.as_deref()).await?;
        for item in page.items {
            let value = item.bytes().with_context(|| format!("no value came with {}", item.key))?;
            held.insert(item.key, value);
        }
        cursor = page.next_cursor;
        if cursor.is_none() {
            return Ok(held);
        }
    }
}

/// Starts the killed node again, and checks that it catches up with the last acknowledged write.
async fn restart_the_old_leader(
    cluster: &mut DemoCluster<'_>,
    narrator: &mut Narrator,
    killed: &str,
    ledger: &WriteOutcomes,
) -> anyhow::Result<()> {
    narrator.say(&format!(
        "{killed} is started again. It finds its term, its vote and its log on its disk. Then it follows the new \
         leader, which sends it the entries that it missed."
    ))?;
    let commit_index = cluster.leader().await?.commit_index;
    narrator.now(&format!("starting {killed} again"))?;
    cluster.cluster.spawn(killed)?;
    let itself: Vec<_> = cluster.cluster.nodes().into_iter().filter(|node| node.id == killed).collect();
    let took = cluster.until_applied(&itself, commit_index).await?;
    let last = ledger.acknowledged.last().context("nothing was written")?.number;
    let (key, value) = writer::entry(last);
    let held = cluster.held_by(&itself[0], &key).await?;
    narrator.fact(
        held == Some(value.into_bytes()),
        &format!("{killed} has caught up with entry {commit_index}, {} ms after its start; it holds the last write.", millis(took)),
        json!({ "node": killed, "index": commit_index, "ms": millis(took) }),
    )
}

/// Kills three of the five nodes, shows that a write fails while a stale read works, and starts them again.
async fn without_a_majority(cluster: &mut DemoCluster<'_>, narrator: &mut Narrator) -> anyhow::Result<()> {
    narrator.say(
        "Two of five nodes may fail. Now three are killed. The other two cannot know whether these three are dead or \
         only unreachable. If they decided anything alone, they might contradict the three. So they decide nothing.",
    )?;
    narrator.pause().await?;
    let (leader, _) = cluster.until_healthy().await?;
    let mut victims = vec![leader.id.clone()];
    victims.extend(cluster.others(&[&leader.id]).into_iter().take(2).map(|node| node.id));
    let named: Vec<&str> = victims.iter().map(String::as_str).collect();
    let survivors = cluster.others(&named);
    for id in &victims {
        narrator.now(&format!("kill -9 {id}"))?;
        cluster.cluster.kill(id).await?;
    }
    let urls = survivors.iter().map(|node| node.url.clone()).collect();
    let refused = cluster
        .client_of(urls, NO_MAJORITY_TIMEOUT)
        .set("name", Bytes::from("Bob"), &WriteCondition::Always)
        .await;
    let (is_refused, how) = match &refused {
        Ok(_) => (false, "was acknowledged"),
        Err(CallFailure::Refused(_) | CallFailure::Unavailable(_)) => {
            (true, "was refused, and certainly not done")
        }
        Err(CallFailure::Unknown(_)) => (true, "got no promise: it may be done later, or never"),
    };
    narrator.fact(
        is_refused,
        &format!("With 2 of 5 nodes, a write of name = Bob {how}."),
        json!({ "outcome": how }),
    )?;
    let held = cluster.held_by(&survivors[0], "name").await?;
    narrator.fact(
        held.is_some(),
        &format!(
            "A read that may be out of date is still answered: {} has name = {}.",
            survivors[0].id,
            shown(held.as_deref())
        ),
        json!({ "node": survivors[0].id }),
    )?;
    narrator.now("starting the three again")?;
    for id in &victims {
        cluster.cluster.spawn(id)?;
    }
    let (leader, took) = cluster.until_healthy().await?;
    narrator.measurement(
        &format!(
            "{} was elected in term {}, and all five follow it, {} ms after the start.",
            leader.id,
            leader.term,
            millis(took)
        ),
        json!({ "leader": leader.id, "term": leader.term, "ms": millis(took) }),
    )?;
    check_name(cluster, narrator, &refused).await
}

/// Checks the value of `name`: a refused write must not be there, a write of unknown outcome may be.
async fn check_name<T>(
    cluster: &DemoCluster<'_>,
    narrator: &mut Narrator,
    write: &Result<T, CallFailure>,
) -> anyhow::Result<()> {
    let found = cluster.client().get("name", RequestedConsistency::Linearizable).await?;
    let value = found.map(|found| found.value.to_vec());
    let may_be_bob = matches!(write, Err(CallFailure::Unknown(_)));
    let is_right = match value.as_deref() {
        Some(b"Alice") => true,
        Some(b"Bob") => may_be_bob,
        _ => false,
    };
    narrator.fact(
        is_right,
        &format!("name = {}, as a linearizable read says.", shown(value.as_deref())),
        json!({ "value": shown(value.as_deref()) }),
    )
}

fn table(view: &ClusterView) -> String {
    let mut text = format!("\n    {}  {}  term  commit  applied\n", pad("node", 6), pad("role", 11));
    for node in &view.nodes {
        let (role, numbers) = match &node.status {
            Ok(status) => (status.role.name(), numbers(status)),
            Err(_) => ("unreachable", String::new()),
        };
        text.push_str(format!("    {}  {}{numbers}", pad(&node.node.id, 6), pad(role, 11)).trim_end());
        text.push('\n');
    }
    text
}

fn numbers(status: &NodeStatus) -> String {
    format!("  {:>4}  {:>6}  {:>7}", status.term, status.commit_index, status.last_applied)
}

fn shown(value: Option<&[u8]>) -> String {
    value.map_or("nothing".to_owned(), |value| String::from_utf8_lossy(value).into_owned())
}

fn millis(span: Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap_or(u64::MAX)
}

/// Milliseconds with one decimal, so that a short time does not become 0.
fn fine_millis(span: Duration) -> f64 {
    (span.as_secs_f64() * 10_000.0).round() / 10.0
}
