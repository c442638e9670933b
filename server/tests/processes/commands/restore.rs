//! Copies keys with `mini-raft list` and `mini-raft restore`.

use std::fs::{self, File};

use serde_json::json;

use crate::fake_nodes::{fake, ok, problem};
use crate::fixture::{BlockOn, Launch, Scratch, TestCluster, code, mini_raft, stderr, until};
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

/// Together on a narrow line, none of them would arrive in time.
#[test]
fn large_values_are_sent_one_after_another() {
    let acts = vec![ok(r#"{"items":[]}"#), problem(503, "no_leader", "not_applied")];
    let (url, node) = fake(acts).block_on();
    let file = Scratch::new("large-values.json");
    let items = ["a", "b", "c"].map(|key| json!({ "key": key, "value": "x".repeat(600_000) }));
    fs::write(file.path(), json!(items).to_string()).expect("a file");
    let _restore = mini_raft(&["restore", file.path(), "--url", url.as_str(), "--timeout", "10m"]).launch();
    until("some retries", || node.asked().len() > 6);
    let asked = node.asked();
    assert!(asked[1..].iter().all(|asked| asked.what == "POST /v1/kv/a"), "{asked:?}");
}

/// Of several keys, others may have been written before the refusal.
#[test]
fn a_refusal_is_certain_for_a_single_key_and_never_blames_the_line() {
    for (keys, expected) in [(&["a"][..], 3), (&["a", "b"], 4)] {
        let acts = vec![ok(r#"{"items":[]}"#), problem(507, "quota_exceeded", "not_applied")];
        let (url, _node) = fake(acts).block_on();
        let file = Scratch::new("refused.json");
        let items: Vec<_> = keys.iter().map(|key| json!({ "key": key, "value": "x" })).collect();
        fs::write(file.path(), json!(items).to_string()).expect("a file");
        let output = mini_raft(&["restore", file.path(), "--url", url.as_str()]).run();
        assert_eq!(code(&output), expected, "{}", stderr(&output));
        assert!(!stderr(&output).contains("--timeout"), "{}", stderr(&output));
    }
}
