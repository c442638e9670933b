//! Two of three nodes come back from a backup. The third holds the only copy of the writes since then.

use std::fs;
use std::process::{Command, Output};

use mini_raft_harness::cluster::process::Signal;
use mini_raft_node::client::admin::MembersChange;
use mini_raft_node::client::{ApiRequest, ClusterClient};
use serde_json::Value;

use super::directories::copy;
use super::harness::{PROGRAM, TIMEOUT, TestCluster, eventually, put_once, without};

/// Number of keys that are written after the backup.
const KEYS: u64 = 10;

/// A cluster whose leader and one follower are killed, and have their directories from before the last writes.
struct Restored {
    test: TestCluster,
    /// The former leader, then the follower.
    copies: [String; 2],
    survivor: String,
}

impl Restored {
    async fn from_backup() -> Restored {
        let mut test = TestCluster::start(3, &[]).await;
        let leader = test.leader().await.id;
        let [follower, survivor]: [String; 2] = without(&test.ids(), &leader).try_into().expect("two");
        let copies = [leader, follower];
        test.put("early", "v").await;
        test.all_equal().await;
        for id in &copies {
            // No file may change its name while it is copied.
            test.cluster.signal(id, Signal::Stop).expect("it pauses");
            copy(&test.data(id), &test.scratch(id));
            test.cluster.signal(id, Signal::Continue).expect("it goes on");
        }
        for number in 0..KEYS {
            test.put(&format!("late{number}"), "v").await;
        }
        let last = test.leader().await.last_index;
        eventually("the survivor's notes of the leader's disk and of its own commit index", async || {
            let state = fs::read(test.data(&survivor).join("state.json")).ok()?;
            let state: Value = serde_json::from_slice(&state).ok()?;
            let is_noted = |id: &str| state["promises"][id]["index"].as_u64() >= Some(last);
            (is_noted(&copies[0]) && is_noted(&survivor)).then_some(())
        })
        .await;
        test.cluster.kill_together(&copies).await.expect("they end");
        for id in &copies {
            fs::remove_dir_all(test.data(id)).expect("it goes");
            fs::rename(test.scratch(id), test.data(id)).expect("the copy takes its place");
        }
        Restored { test, copies, survivor }
    }

    /// Starts the copies, and waits until one of them leads.
    async fn elect_a_copy(&mut self) {
        self.copies.iter().for_each(|id| self.test.cluster.spawn(id).expect("it starts"));
        self.test.leader_of(&self.copies).await;
    }

    /// Checks that the survivor reports the contradiction everywhere, and serves what it has only when asked for `stale`.
    async fn assert_survivor_objects(&self) {
        let Restored { test, survivor, .. } = self;
        let reason = eventually("a contradiction, and all keys", async || {
            let status = test.status(survivor).await.ok()?;
            status.contradiction.filter(|_| status.keys == KEYS + 1)
        })
        .await;
        eventually("an error in the log", async || {
            test.log(survivor)
                .lines()
                .any(|line| line.contains("ERROR") && line.contains(&reason))
                .then_some(())
        })
        .await;
        let get =
            async |path: &str| test.ask(survivor, &ApiRequest::get(path.to_owned())).await.expect("a reply");
        for path in ["/readyz", "/readyz?verbose"] {
            let reply = get(path).await;
            assert!(
                reply.status == 503 && String::from_utf8_lossy(&reply.body).contains(&reason),
                "{reply:?}"
            );
        }
        assert_eq!(get("/v1/kv/late9?consistency=stale").await.status, 200);
        assert_eq!(get("/v1/kv/late9").await.status, 503);
        assert_eq!(test.ask(survivor, &put_once("k", "v")).await.expect("a reply").status, 503);

        let status = self.run(&["status"]);
        let text = String::from_utf8_lossy(&status.stdout).split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(status.status.code(), Some(1), "{status:?}");
        assert!(text.contains(&format!("{survivor}: {reason}")) && !text.contains("healthy"), "{text}");

        let export = self.run(&["list", "late", "--consistency", "stale", "--format", "json"]);
        let keys: Vec<Value> = serde_json::from_slice(&export.stdout).unwrap_or_default();
        assert!(export.status.success() && keys.len() as u64 == KEYS, "{export:?}");
    }

    /// Runs a command against the survivor.
    fn run(&self, args: &[&str]) -> Output {
        let url = self.test.url(&self.survivor);
        Command::new(PROGRAM).args(args).args(["--url", url.as_str()]).output().expect("it runs")
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_old_copy_of_the_leader_is_refused_by_a_follower_and_no_write_is_lost() {
    let Restored { mut test, copies: [leader, follower], survivor } = Restored::from_backup().await;
    test.spawn_by_hand(&leader, &[]);
    let end = eventually("the end of the former leader", async || test.ended_by_hand(&leader)).await;
    let log = test.log(&leader);
    assert!(!end.success() && log.contains(&format!("{survivor} refuses this node")), "{end}: {log}");
    assert!(log.contains("old copy"), "{log}");
    test.cluster.spawn(&follower).expect("it starts");
    assert_eq!(test.get("late9").await.as_deref(), Some("v"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_committed_entries_are_contradicted_keeps_them_until_an_operator_decides() {
    let mut restored = Restored::from_backup().await;
    let survivor = restored.survivor.clone();
    restored.test.cluster.signal(&survivor, Signal::Stop).expect("it pauses");
    restored.elect_a_copy().await;
    // A hello from before the election may still wait for its answer, which would be a refusal.
    restored.test.cluster.kill_together(&restored.copies).await.expect("they end");
    restored.elect_a_copy().await;
    restored.test.cluster.signal(&survivor, Signal::Continue).expect("it goes on");
    restored.assert_survivor_objects().await;

    let test = &mut restored.test;
    eventually("a record", async || test.data(&survivor).join("contradiction.json").exists().then_some(()))
        .await;
    test.cluster.kill(&survivor).await.expect("it ends");
    // The other history outgrows the survivor's. Its snapshot alone would show no contradiction.
    for number in 0..2 * KEYS {
        test.put(&format!("other{number}"), "v").await;
    }
    let urls: Vec<_> = restored.copies.iter().map(|id| test.url(id)).collect();
    for url in &urls {
        ClusterClient::new(urls.clone(), TIMEOUT).snapshot(url).await.expect("a snapshot");
    }
    test.cluster.spawn(&survivor).expect("it starts");
    restored.assert_survivor_objects().await;

    // The operator decides for the history of the others.
    let test = &mut restored.test;
    test.cluster.kill(&survivor).await.expect("it ends");
    fs::rename(test.data(&survivor), test.scratch("kept")).expect("it is moved");
    test.cluster.spawn(&survivor).expect("it starts");
    test.all_equal().await;
    let change = MembersChange { add: vec![survivor.clone()], ..MembersChange::default() };
    test.client().change_members(&change).await.expect("it is admitted");
    eventually("its readiness", async || test.status(&survivor).await.ok()?.ready.then_some(())).await;
    assert!(restored.run(&["status"]).status.success());
}

/// The core alone would not know after a restart that the entries are committed.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_was_off_while_old_copies_elected_a_leader_notices_the_contradiction() {
    let mut restored = Restored::from_backup().await;
    restored.test.cluster.kill(&restored.survivor).await.expect("it ends");
    restored.elect_a_copy().await;
    restored.test.cluster.spawn(&restored.survivor).expect("it starts");
    restored.assert_survivor_objects().await;
}
