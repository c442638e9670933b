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
