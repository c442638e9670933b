//! Copies keys with `mini-raft list` and `mini-raft restore`.

use std::fs::{self, File};
use std::thread;

use serde_json::{Value, json};

use crate::fake_nodes::{Act, fake, ok, problem};
use crate::fixture::{BlockOn, Launch, Scratch, TestCluster, code, mini_raft, run_with_input, stderr, until};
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

/// The refusals last longer than the timeout, as they do while the cluster has no room for another idempotency key.
#[test]
fn a_write_waits_for_room_and_keeps_its_idempotency_key() {
    let full = r#"{"code":"overloaded","outcome":"not_applied","retry_after_ms":1000}"#;
    let mut acts = vec![ok(r#"{"items":[]}"#)];
    acts.extend(vec![Act::Answer(429, Vec::new(), full.to_owned()); 6]);
    acts.push(ok(""));
    let (url, node) = fake(acts).block_on();
    let output = run_with_input(&["restore", "--url", url.as_str()], r#"[{"key":"a","value":"1"}]"#);
    assert_eq!(code(&output), 0, "{}", stderr(&output));
    let writes = &node.asked()[1..];
    assert!(writes.iter().all(|write| write.key.is_some() && write.key == writes[0].key), "{writes:?}");
}

#[test]
fn a_file_that_is_too_large_is_refused() {
    let file = Scratch::new("too-large.json");
    File::create(file.path()).and_then(|file| file.set_len((1 << 30) + 1)).expect("a sparse file");
    let output = mini_raft(&["restore", file.path()]).run();
    assert!(code(&output) == 2 && stderr(&output).contains("larger than 1 GiB"), "{output:?}");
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

#[test]
fn a_list_of_several_pages_shows_one_moment_while_others_write() {
    let test = TestCluster::start(1, &[]);
    // A page is limited in bytes too, so a few large values make several.
    for number in 0..6 {
        test.put(&format!("k/m{number}"), &"v".repeat(1_000_000));
    }
    for key in ["j", "k/a", "k/z", "k/zz", "l"] {
        test.put(key, "0");
    }
    let before = test.json(&["list", "k/"]);
    assert!(test.client().list("k/", 8, None).block_on().expect("a page").items.len() < 8);
    let mut round = 0;
    for _ in 0..3 {
        let mut command = test.command(&["list", "k/", "--limit", "8", "--format", "json"]);
        let listing = thread::spawn(move || command.run());
        // Each value is first in `k/a`, so `k/z` is never ahead.
        while !listing.is_finished() {
            round += 1;
            test.put("k/a", &round.to_string());
            test.put("k/z", &round.to_string());
        }
        let output = listing.join().expect("it ends");
        let list: Vec<Value> =
            serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", stderr(&output)));
        let [a, unchanged @ .., z] = &list[..] else { panic!("too few keys") };
        assert!(unchanged == &before.as_array().expect("keys")[1..7], "each has its value and its mod_index");
        let number = |item: &Value| item["value"].as_str().and_then(|text| text.parse::<u64>().ok());
        let lead = number(a).zip(number(z)).and_then(|(a, z)| a.checked_sub(z));
        assert!(z["key"] == "k/z" && matches!(lead, Some(0 | 1)), "{a} {z}");
    }
}
