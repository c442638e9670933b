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

/// The node that refuses the disk was down during the last write, so it cannot tell that the disk lacks anything.
#[test]
fn a_disk_that_an_operator_has_replaced_never_votes_again() {
    for first_change in [None, Some("--learner"), Some("--remove")] {
        let test = TestCluster::start(3, &[STEADY]);
        let leader = test.leader().id;
        let [witness, replaced]: [String; 2] = test.others(&leader).try_into().expect("two");
        test.put("key", "old");
        test.all_equal();
        test.kill(&replaced);
        fs::rename(test.data(&replaced), test.path("former")).expect("the disk is unmounted");
        if let Some(flag) = first_change {
            test.done(&["members", flag, &replaced]);
        }
        test.spawn_with(&replaced, &[STEADY]);
        test.until(&replaced, "the end of the start", |status| status.loading.is_none());
        test.done(&["members", "--add", &replaced]);
        test.all_equal();
        test.kill(&witness);
        test.put("key", "new");

        test.kill_together(&[&leader, &replaced]);
        test.wipe(&replaced);
        fs::rename(test.path("former"), test.data(&replaced)).expect("the disk is mounted");
        test.spawn(&witness);
        test.spawn(&replaced);
        test.until_logged(&replaced, "has taken the place of");
        test.until_ended(&replaced);
        test.spawn(&leader);
        assert_eq!(test.get("key").as_deref(), Some("new"), "{first_change:?}");
    }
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
