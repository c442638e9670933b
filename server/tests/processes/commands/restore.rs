//! Copies keys with `mini-raft list` and `mini-raft restore`.

use std::fs::{self, File};

use crate::fixture::{Launch, TestCluster, stderr};
use crate::released::without_indexes;

#[test]
fn what_list_has_printed_can_be_written_back() {
    let test = TestCluster::start(1, &[]);
    let values = || without_indexes(test.json(&["list"]));
    fs::write(test.path("binary"), [0xff, 0, b'\n']).expect("a file");
    let mut set = test.command(&["set", "b/2"]);
    set.stdin(File::open(test.path("binary")).expect("it is there"));
    assert!(set.run().status.success());
    test.done(&["set", "a", "ü \"1\""]);
    let before = values();

    fs::write(test.path("backup.json"), test.done(&["list", "--format", "json"])).expect("a file");
    test.done(&["delete", "b/2"]);
    test.done(&["set", "a", "other"]);
    assert_eq!(test.done(&["restore", "backup.json"]), "restored 2 keys\n");
    assert_eq!(values(), before);

    let refused = test.command(&["restore", "binary"]).run();
    assert_eq!(refused.status.code(), Some(2), "{}", stderr(&refused));
}
