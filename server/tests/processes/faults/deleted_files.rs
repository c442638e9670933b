//! A clean-up job deletes or empties the segments of running nodes, which save them again from memory.

use std::fs;
use std::io;
use std::path::Path;

use rustix::process::Signal;

use crate::fixture::{TestCluster, until};

fn clean_up(test: &TestCluster, id: &str, job: fn(&Path) -> io::Result<()>) {
    for file in fs::read_dir(test.data(id).join("log")).expect("a log") {
        let path = file.expect("a file").path();
        if path.extension().is_some_and(|extension| extension == "log") {
            job(&path).expect("the file is there");
        }
    }
}

#[test]
fn a_cluster_whose_segments_are_deleted_or_emptied_loses_no_write() {
    let test = TestCluster::start(3, &[]);
    test.put("in-snapshot", "1");
    test.done(&["snapshot"]);
    test.put("in-log", "2");
    clean_up(&test, "node-0", |path| fs::remove_file(path));
    clean_up(&test, "node-1", |path| fs::write(path, ""));
    clean_up(&test, "node-2", |path| fs::remove_file(path));
    test.put("meanwhile", "3");
    for id in test.ids() {
        test.until_logged(&id, "has saved its data again");
    }
    test.put("afterwards", "4");

    test.kill_together(&test.ids());
    for id in test.ids() {
        test.spawn(&id);
    }
    for (key, value) in [("in-snapshot", "1"), ("in-log", "2"), ("meanwhile", "3"), ("afterwards", "4")] {
        assert_eq!(test.get(key).as_deref(), Some(value), "{key}");
    }
}

#[test]
fn a_node_that_is_stopped_right_after_the_deletion_saves_its_data_first() {
    let test = TestCluster::start(1, &[]);
    test.put("city", "Oslo");
    clean_up(&test, "node-0", |path| fs::remove_file(path));
    test.signal("node-0", Signal::TERM);
    until("the end of the node", || !test.runs("node-0"));
    test.spawn("node-0");
    assert_eq!(test.get("city").as_deref(), Some("Oslo"));
}

#[test]
fn the_addresses_and_the_identity_are_saved_again() {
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
