//! A clean-up job deletes, empties or replaces files of running nodes.

use std::fs;
use std::io;
use std::path::Path;

use mini_raft_node::storage::holder_of;
use rustix::process::{Pid, Signal, kill_process};

use crate::fixture::{STEADY, TestCluster, code, problem, put_once, stderr, until};

fn clean_up(test: &TestCluster, id: &str, job: fn(&Path) -> io::Result<()>) {
    for file in fs::read_dir(test.data(id).join("log")).expect("a log") {
        job(&file.expect("a file").path()).expect("the file is there");
    }
}

fn until_noticed(test: &TestCluster, id: &str) {
    let status = test.until(id, "a missing file", |status| status.missing_file.is_some());
    assert!(status.disk_full && !status.ready, "{status:?}");
    test.until_logged(id, "mini-raft backup");
}

/// The leader refuses writes, and still serves what it has acknowledged.
fn assert_serves_only_reads(test: &TestCluster, leader: &str) {
    let refused = test.ask(leader, &put_once("refused", "v"));
    assert_eq!((refused.status.as_u16(), &problem(&refused)["code"]), (507, &"disk_full".into()));
    assert!(problem(&refused).to_string().contains("was deleted, emptied or replaced"));
    assert_eq!(test.fetch(leader, "/v1/kv/city").status, 200);
    test.done(&["backup", "kv.backup"]);
    let said = test.json(&["status"]);
    assert!(said["health"] == "down" && said["faults"].to_string().contains("mini-raft backup"), "{said}");
    assert!(test.status(leader).is_leader());
}

#[test]
fn a_leader_without_its_log_hands_over_and_acknowledges_nothing() {
    let test = TestCluster::start(3, &[STEADY]);
    test.put("city", "Oslo");
    let id = test.leader().id;
    clean_up(&test, &id, |path| fs::remove_file(path));
    until_noticed(&test, &id);
    let last_before = test.status(&id).last_index;
    test.leader_of(&test.others(&id));
    test.put("afterwards", "v");
    assert_eq!(test.json(&["status"])["health"], "degraded");
    let leader = test.leader_of(&test.others(&id));
    let progress = leader.progress.iter().find(|peer| peer.id == id).expect("a follower");
    assert!(progress.match_index <= last_before && last_before < leader.last_index, "{leader:?}");
    test.signal(&id, Signal::TERM);
    until("the end of the node", || !test.runs(&id));
}

#[test]
fn a_cluster_without_its_logs_acknowledges_nothing_and_serves_a_backup() {
    let test = TestCluster::start(3, &[STEADY]);
    test.put("city", "Oslo");
    let leader = test.leader().id;
    clean_up(&test, "node-0", |path| fs::remove_file(path));
    clean_up(&test, "node-1", |path| fs::write(path, ""));
    clean_up(&test, "node-2", |path| fs::remove_file(path).and_then(|()| fs::create_dir(path)));
    let first = test.ask(&leader, &put_once("first", "v"));
    assert!(first.status.is_server_error(), "{}", first.status);
    for id in test.ids() {
        until_noticed(&test, &id);
    }
    assert_serves_only_reads(&test, &leader);
}

#[test]
fn a_backup_that_fails_for_lack_of_a_leader_names_the_other_way_to_save_the_keys() {
    let test = TestCluster::start(3, &[]);
    test.put("city", "Oslo");
    let leader = test.leader().id;
    for id in test.others(&leader) {
        clean_up(&test, &id, |path| fs::remove_file(path));
        until_noticed(&test, &id);
    }
    test.kill(&leader);
    let failed = test.run(&["backup", "kv.backup", "--timeout", "1"]);
    assert!(code(&failed) == 3 && stderr(&failed).contains("\"Deleted files\""), "{failed:?}");
}

/// The follower with a log would depose the leader, and get no vote.
#[test]
fn a_leader_without_its_log_stays_if_a_follower_lacks_its_log_too() {
    let test = TestCluster::start(3, &[STEADY]);
    test.put("city", "Oslo");
    test.all_equal();
    let leader = test.leader().id;
    let follower = test.others(&leader).remove(0);
    for id in [&follower, &leader] {
        clean_up(&test, id, |path| fs::remove_file(path));
        until_noticed(&test, id);
    }
    assert_serves_only_reads(&test, &leader);
    assert!(!test.log(&leader).contains("a file is missing: leadership is handed over"));
}

#[test]
fn a_node_whose_directory_is_emptied_takes_a_new_lock_and_serves_a_backup() {
    let test = TestCluster::start(1, &[]);
    test.put("city", "Oslo");
    let data = test.data("node-0");
    let pid = test.pid("node-0").expect("it runs");
    // No file may come or go meanwhile.
    test.pause("node-0");
    for entry in fs::read_dir(&data).expect("a directory") {
        let path = entry.expect("a file").path();
        fs::remove_file(&path).or_else(|_| fs::remove_dir_all(&path)).expect("it is there");
    }
    // Without the lock, the cluster's manifest does not lead to the process.
    kill_process(Pid::from_raw(pid as i32).expect("a pid"), Signal::CONT).expect("it runs");
    until("a new lock", || holder_of(&data, Some) == Some(pid));
    until_noticed(&test, "node-0");
    assert_serves_only_reads(&test, "node-0");
}

#[test]
fn a_small_file_is_written_again_after_the_loss_of_the_snapshot() {
    let test = TestCluster::start(1, &[]);
    test.put("city", "Oslo");
    test.done(&["snapshot"]);
    let path = |name: &str| test.data("node-0").join(name);
    until("a snapshot", || path("snapshot.json").exists());
    test.put("afterwards", "v");
    fs::remove_file(path("snapshot.json")).expect("it is there");
    until_noticed(&test, "node-0");
    fs::remove_file(path("state.json")).expect("it is there");
    until("the file", || path("state.json").exists());
}

#[test]
fn the_addresses_and_the_identity_are_written_again() {
    let test = TestCluster::start(3, &[]);
    test.put("city", "Oslo");
    let path = |name: &str| test.data("node-0").join(name);
    let identity = || {
        let file: serde_json::Value = serde_json::from_slice(&fs::read(path("identity.json")).ok()?).ok()?;
        file["identity"].as_str().map(str::to_owned)
    };
    until("a saved identity", || identity().is_some());
    let saved = identity();
    let usual = test.node_command("node-0", &[]);
    let mut without_peers: Vec<&str> = usual.get_args().map(|arg| arg.to_str().expect("text")).collect();
    let at = without_peers.iter().position(|arg| *arg == "--peers").expect("the flag");
    without_peers.drain(at..at + 2);
    // After each restart, the node has only read the files, and not written them.
    for names in
        [&["addresses.json", "identity.json", "state.json"][..], &["addresses.json"], &["identity.json"]]
    {
        for name in names {
            fs::remove_file(path(name)).expect("the file is there");
        }
        until("the files", || names.iter().all(|name| path(name).exists()));
        assert_eq!(identity(), saved);
        test.signal("node-0", Signal::TERM);
        until("the end of the node", || !test.runs("node-0"));
        test.spawn_command("node-0", &mut test.command(&without_peers));
        test.until("node-0", "a leader", |status| status.leader.is_some() && status.peers.len() == 3);
    }
}
