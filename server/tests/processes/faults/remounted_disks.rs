//! A follower starts once with an empty directory, as if its disk were not mounted, and then with its disk.

use std::fs;

use super::disks::{inject, restart_with_faulty_disk};
use crate::fixture::{BlockOn, STEADY, TestCluster, put_once};

#[test]
fn a_remounted_disk_loses_no_write() {
    write_while_a_disk_is_remounted(EmptyNode::Waits);
}

#[test]
fn a_join_that_cannot_commit_retires_no_disk() {
    write_while_a_disk_is_remounted(EmptyNode::Joins);
}

#[derive(PartialEq)]
enum EmptyNode {
    Waits,
    Joins,
}

/// The other follower's disk is full, so only the remounted disk can complete a majority.
fn write_while_a_disk_is_remounted(empty_node: EmptyNode) {
    let test = TestCluster::start(3, &[STEADY]);
    let leader = test.leader().id;
    let [full, remounted]: [String; 2] = test.others(&leader).try_into().expect("two");
    restart_with_faulty_disk(&test, &full, &[STEADY]);
    test.put("key", "old");
    test.all_equal();
    let mut last_index = test.status(&leader).last_index;
    inject(&test, r#"[{ "operation": "write", "file": "log/", "error": "full" }]"#);

    test.kill(&remounted);
    fs::rename(test.data(&remounted), test.path("unmounted")).expect("the disk is unmounted");
    if empty_node == EmptyNode::Joins {
        test.spawn_with(&remounted, &[STEADY, "--join", &test.url(&leader).to_string()]);
        last_index =
            test.until(&leader, "an entry of the join", |status| status.last_index > last_index).last_index;
    } else {
        test.spawn_with(&remounted, &[STEADY]);
    }
    let write = test.ask_in_background(&leader, put_once("key", "new"));
    test.until(&leader, "the empty directory's acknowledgement of the write", |status| {
        status.progress.iter().any(|follower| follower.match_index > last_index)
    });

    test.kill(&remounted);
    test.wipe(&remounted);
    fs::rename(test.path("unmounted"), test.data(&remounted)).expect("the disk is mounted");
    test.spawn_with(&remounted, &[STEADY]);
    // The client may have run out of time, but the next write commits its entry too.
    write.block_on().expect("an answer");
    test.put("other", "v");

    test.kill_together(&[&leader, &full]);
    test.spawn(&full);
    assert_eq!(test.get("key").as_deref(), Some("new"));
}
