//! The clients of a simulated cluster: what they do while faults strike, and what they check afterwards.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use mini_raft_node::client::kv::{WriteCondition, WriteReceipt};
use mini_raft_node::client::{ClusterClient, NodeUrl, ReportedPeer};
use mini_raft_protocol::rng::Rng;
use tokio::sync::watch::Receiver;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::addresses::url_of;
use super::operator::{admit_all, operate};
use super::plan::SimulationPlan;
use super::raw_clients::{PlainClient, PlainKey};
use super::watchers::{self, Watched, watch};
use crate::chaos::history::HistoryRecorder;
use crate::chaos::run::{equal_in_the_end, read_back};
use crate::chaos::workload::{Workload, WorkloadPace};

/// How long the cluster may take to serve clients after the last fault has ended.
const RECOVERY_MAX: Duration = Duration::from_secs(60);
/// Clients in a group. They are few: the search is for rare orders of events, and not for a high load.
const CLIENTS_MAX: u64 = 2;
/// How long an operator waits for the result of a command.
const OPERATOR_MAX: Duration = Duration::from_secs(5);
const PREFIX: &str = "sim/";
/// How many clients are not ours.
const PLAIN_CLIENTS: u64 = 3;
/// How many clients watch for changes.
const WATCHERS: u64 = 3;

/// What the clients saw.
#[derive(Debug, Default)]
pub(super) struct Seen {
    /// What must not happen, but did.
    pub(super) problems: Vec<String>,
    /// All operations.
    pub(super) recorder: Arc<HistoryRecorder>,
    /// How many operations were answered.
    pub(super) answered: u64,
    /// How many writes were read back in the end.
    pub(super) acknowledged: u64,
    /// How long the cluster took to serve after the faults, in milliseconds.
    pub(super) served_after_ms: u64,
}

/// The names and addresses of all nodes.
pub(super) fn peers_of(plan: &SimulationPlan) -> Vec<ReportedPeer> {
    let peer =
        |number| ReportedPeer { id: format!("node-{number}"), url: url_of(number).parse().expect("a URL") };
    (0..plan.nodes).map(peer).collect()
}

/// Uses the cluster until `healed` says that the last fault has ended, and then checks what it holds.
pub(super) async fn use_cluster(plan: SimulationPlan, mut healed: Receiver<bool>, seen: Arc<Mutex<Seen>>) {
    let seed = plan.seed;
    let peers = peers_of(&plan);
    let urls: Vec<NodeUrl> = peers.iter().map(|peer| peer.url.clone()).collect();
    let client = ClusterClient::new(urls.clone(), RECOVERY_MAX);
    let pace = WorkloadPace { clients_max: CLIENTS_MAX, pause_ms: plan.pause_ms };
    let mut load = Workload::start(&client, PREFIX, seed, pace);
    let watchers: Vec<_> = (0..WATCHERS).map(|_| Arc::<Mutex<Watched>>::default()).collect();
    for (number, watched) in (0..).zip(&watchers) {
        let rng = Rng::stream(seed, 100 + number);
        tokio::spawn(watch(client.http().with_new_connections(), urls.clone(), PREFIX, rng, watched.clone()));
    }
    let turn = Arc::<PlainKey>::default();
    let mut plain_clients = JoinSet::new();
    for number in 0..PLAIN_CLIENTS {
        let client = PlainClient {
            nodes: urls.clone(),
            prefix: PREFIX,
            pause_ms: plan.pause_ms,
            turn: turn.clone(),
            recorder: load.recorder.clone(),
            rng: Rng::stream(seed, 300 + number),
        };
        plain_clients.spawn(client.run());
    }
    let operator = plan.is_operated.then(|| {
        let client = ClusterClient::over(client.http().with_new_connections(), urls.clone(), OPERATOR_MAX);
        tokio::spawn(operate(client, peers.clone(), Rng::stream(seed, 200)))
    });
    // This ends only with the run.
    drop(healed.wait_for(|healed| *healed).await);
    if let Some(operator) = operator {
        operator.abort();
    }
    let began = Instant::now();
    let writes = load.tally.writes();
    let mut problems = Vec::new();
    while load.tally.writes() < writes + 5 && began.elapsed() < RECOVERY_MAX {
        sleep(Duration::from_millis(20)).await;
    }
    let served_after_ms = began.elapsed().as_millis() as u64;
    if load.tally.writes() < writes + 5 {
        problems
            .push(format!("no client was served within {} s after the last fault", RECOVERY_MAX.as_secs()));
    }
    load.stop().await;
    plain_clients.shutdown().await;
    let mut acknowledged = 0;
    if problems.is_empty() {
        if let Err(why) = admit_all(client.clone(), &peers, RECOVERY_MAX).await {
            problems.push(why);
        }
        if !equal_in_the_end(client.http(), &peers).await {
            problems.push("the nodes do not hold the same data in the end".to_owned());
        }
        match read_back(client.clone(), PREFIX).await {
            Err(why) => problems.push(format!("the data cannot be read back: {why:#}")),
            Ok(found) => {
                let account = load.ledger.compare(&found);
                acknowledged = account.acknowledged;
                if !account.lost.is_empty() {
                    problems.push(format!("acknowledged writes are lost: {}", account.lost.join(", ")));
                }
                if !account.invented.is_empty() {
                    problems.push(format!("refused writes are there: {}", account.invented.join(", ")));
                }
            }
        }
    }
    if problems.is_empty() {
        problems = watched_to_the_end(client, &watchers).await.unwrap_or_else(|why| vec![format!("{why:#}")]);
    }
    let tally = &load.tally;
    *seen.lock().unwrap_or_else(PoisonError::into_inner) = Seen {
        problems,
        recorder: load.recorder.clone(),
        answered: tally.writes() + tally.unmet() + tally.reads(),
        acknowledged,
        served_after_ms,
    };
}

fn look(watched: &Mutex<Watched>) -> MutexGuard<'_, Watched> {
    watched.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Lists all keys between two last changes, and waits until all watchers have seen these. Returns what went wrong with
/// the watchers.
async fn watched_to_the_end(
    mut client: ClusterClient,
    watchers: &[Arc<Mutex<Watched>>],
) -> anyhow::Result<Vec<String>> {
    let before = mark(&mut client, "before the list").await?;
    let (mut keys, mut cursor) = (BTreeMap::new(), None);
    loop {
        let page = client.list(PREFIX, 1000, cursor.as_deref()).await.context("the keys cannot be listed")?;
        keys.extend(page.items.into_iter().map(|item| (item.key, item.mod_index)));
        cursor = page.next_cursor;
        if cursor.is_none() {
            break;
        }
    }
    let last = mark(&mut client, "after the list").await?;
    let deadline = Instant::now() + RECOVERY_MAX;
    while !watchers.iter().all(|watched| look(watched).knows_of(last)) {
        ensure!(Instant::now() < deadline, "a watcher does not see the last change");
        sleep(Duration::from_millis(20)).await;
    }
    let watchers: Vec<_> = watchers.iter().map(|watched| look(watched).clone()).collect();
    let differences = watchers.iter().flat_map(|watched| watched.differences(&keys, before));
    Ok(watchers::problems(&watchers).into_iter().chain(differences).collect())
}

/// Makes a change, and returns its index.
async fn mark(client: &mut ClusterClient, value: &'static str) -> anyhow::Result<u64> {
    match client.set(&format!("{PREFIX}end"), value.into(), &WriteCondition::Always).await {
        Ok(Some(WriteReceipt { mod_index: Some(index), .. })) => Ok(index),
        other => bail!("a last change is not made: {other:?}"),
    }
}
