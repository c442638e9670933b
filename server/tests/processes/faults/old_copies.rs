//! Two of three nodes come back from a backup. The third holds the only copy of the writes since then.

use std::fs;
use std::process::Output;

use mini_raft_node::client::ClusterClient;
use mini_raft_node::client::admin::MembersChange;
use serde_json::Value;

use crate::fixture::{
    BlockOn, Launch, STEADY, TIMEOUT, TestCluster, copy_dir, eventually, mini_raft, put_once, until,
};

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
    fn from_backup() -> Restored {
        let test = TestCluster::start(3, &[STEADY]);
        let leader = test.leader().id;
        let [follower, survivor]: [String; 2] = test.others(&leader).try_into().expect("two");
        let copies = [leader, follower];
        test.put("early", "v");
        test.all_equal();
        for id in &copies {
            // No file may change its name while it is copied.
            test.pause(id);
            copy_dir(&test.data(id), &test.path(id));
            test.resume(id);
        }
        test.put_many("late", KEYS);
        let last = test.leader().last_index;
        until("the survivor's notes of the leader's disk and of its own commit index", || {
            let state = test.state(&survivor);
            let is_noted = |id: &str| state["promises"][id]["index"].as_u64() >= Some(last);
            is_noted(&copies[0]) && is_noted(&survivor)
        });
        test.kill_together(&copies);
        for id in &copies {
            test.wipe(id);
            fs::rename(test.path(id), test.data(id)).expect("the copy takes its place");
        }
        Restored { test, copies, survivor }
    }

    /// Starts the copies, and waits until one of them leads.
    fn elect_a_copy(&self) {
        self.copies.iter().for_each(|id| self.test.spawn(id));
        self.test.leader_of(&self.copies);
    }

    /// Checks that the survivor reports the contradiction everywhere, and serves what it has only when asked for `stale`.
    fn assert_survivor_objects(&self) {
        let Restored { test, survivor, .. } = self;
        let reason = eventually("a contradiction, and all keys", || {
            let status = test.try_status(survivor).ok()?;
            status.contradiction.filter(|_| status.keys == KEYS + 1)
        });
        until("an error in the log", || {
            test.log(survivor).lines().any(|line| line.contains("ERROR") && line.contains(&reason))
        });
        let get = |path: &str| test.fetch(survivor, path);
        for path in ["/readyz", "/readyz?verbose"] {
            let reply = get(path);
            assert!(
                reply.status == 503 && String::from_utf8_lossy(&reply.body).contains(&reason),
                "{reply:?}"
            );
        }
        assert_eq!(get("/v1/kv/late9?consistency=stale").status, 200);
        assert_eq!(get("/v1/kv/late9").status, 503);
        assert_eq!(test.ask(survivor, &put_once("k", "v")).status, 503);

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
        mini_raft(args).args(["--url", url.as_str()]).run()
    }
}

#[test]
fn an_old_copy_of_the_leader_is_refused_by_a_follower_and_no_write_is_lost() {
    let Restored { test, copies: [leader, follower], survivor } = Restored::from_backup();
    test.spawn_with(&leader, &[]);
    let end = test.until_ended(&leader);
    let log = test.log(&leader);
    assert!(!end.success() && log.contains(&format!("{survivor} refuses this node")), "{end}: {log}");
    assert!(log.contains("old copy"), "{log}");
    test.spawn(&follower);
    assert_eq!(test.get("late9").as_deref(), Some("v"));
}

#[test]
fn a_node_whose_committed_entries_are_contradicted_keeps_them_until_an_operator_decides() {
    let restored = Restored::from_backup();
    let survivor = restored.survivor.clone();
    restored.test.pause(&survivor);
    restored.elect_a_copy();
    // A hello from before the election may still wait for its answer, which would be a refusal.
    restored.test.kill_together(&restored.copies);
    restored.elect_a_copy();
    restored.test.resume(&survivor);
    restored.assert_survivor_objects();

    let test = &restored.test;
    until("a record", || test.data(&survivor).join("contradiction.json").exists());
    test.kill(&survivor);
    // The other history outgrows the survivor's. Its snapshot alone would show no contradiction.
    test.put_many("other", 2 * KEYS);
    let urls: Vec<_> = restored.copies.iter().map(|id| test.url(id)).collect();
    for url in &urls {
        ClusterClient::new(urls.clone(), TIMEOUT).snapshot(url).block_on().expect("a snapshot");
    }
    test.spawn(&survivor);
    restored.assert_survivor_objects();

    // The operator decides for the history of the others.
    let test = &restored.test;
    test.kill(&survivor);
    fs::rename(test.data(&survivor), test.path("kept")).expect("it is moved");
    test.spawn(&survivor);
    test.all_equal();
    let change = MembersChange { add: vec![survivor.clone()], ..MembersChange::default() };
    test.client().change_members(&change).block_on().expect("it is admitted");
    test.until(&survivor, "its readiness", |status| status.ready);
    assert!(restored.run(&["status"]).status.success());
}

/// The core alone would not know after a restart that the entries are committed.
#[test]
fn a_node_that_was_off_while_old_copies_elected_a_leader_notices_the_contradiction() {
    let restored = Restored::from_backup();
    restored.test.kill(&restored.survivor);
    restored.elect_a_copy();
    restored.test.spawn(&restored.survivor);
    restored.assert_survivor_objects();
}
