//! This version reads everything that a released version wrote: the disks of a cluster, backups, recordings,
//! message logs, scenarios and links. Nobody loses data by an update.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use mini_raft_node::storage::{RealFiles, Remembered};
use mini_raft_protocol::time::Micros;
use mini_raft_sim::cluster::EventKind;
use mini_raft_sim::scenario::{Scenario, link};
use mini_raft_sim::scenario_runner::play;
use mini_raft_sim::timeline::Timeline;
use mini_raft_sim::trace_reader::Reader;
use mini_raft_tests::files::root;
use mini_raft_tests::reference_checker;
use mini_raft_tests::released::{unpacked, versions};
use serde_json::{Value, json};

use crate::fixture::{Launch, TestCluster, code, mini_raft, run_with_input, stderr, stdout};

/// What `mini-raft list` printed for the cluster of a version.
pub(crate) fn keys_of(version: &Path) -> Value {
    let keys = fs::read(version.join("cluster-keys.json")).expect("the keys");
    let keys: Vec<Value> = serde_json::from_slice(&keys).expect("JSON");
    assert!(keys.len() > 10);
    keys.into()
}

/// Listed keys with their values, without the indexes of the entries that wrote them.
pub(crate) fn without_indexes(mut items: Value) -> Value {
    items.as_array_mut().expect("a list").iter_mut().for_each(|item| item["mod_index"] = Value::Null);
    items
}

/// The versions that have left this file. There is at least one.
fn versions_with(file: &str) -> Vec<PathBuf> {
    let found: Vec<PathBuf> = versions().into_iter().filter(|version| version.join(file).exists()).collect();
    assert!(!found.is_empty(), "no version has {file}");
    found
}

/// The cluster of a version, on ports that are free now. No node runs.
fn unpack_cluster(version: &Path) -> TestCluster {
    // No released cluster has more nodes.
    let mut test = TestCluster::new(5);
    tar::Archive::new(&unpacked(version.join("cluster.tar.xz"))[..])
        .unpack(test.path(""))
        .expect("an archive");
    fs::rename(test.path("data"), test.dir()).expect("it is this test's copy");
    let file = test.dir().join("cluster.json");
    let mut manifest: Value = serde_json::from_slice(&fs::read(&file).expect("a manifest")).expect("JSON");
    let nodes = manifest["nodes"].as_array_mut().expect("nodes");
    test.nodes.truncate(nodes.len());
    nodes.iter_mut().zip(test.ports.first..).for_each(|(node, port)| node["port"] = port.into());
    fs::write(file, manifest.to_string()).expect("it is this test's copy");
    test
}

#[test]
fn a_cluster_of_a_released_version_serves_every_key() {
    for version in versions() {
        let test = unpack_cluster(&version);
        for id in test.ids() {
            let found = test.json(&["inspect", test.data(&id).to_str().expect("UTF-8")]);
            assert_eq!(found["whole"], true, "{}: {found:#}", version.display());
        }
        assert_eq!(test.json(&["start", "--timeout", "60"])["failed"], json!([]));
        assert_eq!(test.json(&["list", "--timeout", "60"]), keys_of(&version));
    }
}

/// Every file below a directory, with its content.
fn files_below(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut files = BTreeMap::new();
    for entry in fs::read_dir(dir).expect("a directory") {
        let path = entry.expect("a name").path();
        if path.is_dir() {
            files.extend(files_below(&path));
        } else {
            files.insert(path.clone(), fs::read(path).expect("a file"));
        }
    }
    files
}

#[test]
fn only_a_start_renames_the_segments_and_then_no_data_is_in_a_log_file() {
    let version = root().join("tests/data/released/e477c532");
    let test = unpack_cluster(&version);
    let data = test.data("node-0");
    let before = files_below(&data);
    test.done(&["inspect", data.to_str().expect("UTF-8")]);
    test.done(&["recover", data.to_str().expect("UTF-8"), "--data", "new"]);
    assert!(files_below(&data) == before);

    test.done(&["start", "--timeout", "60"]);
    test.done(&["stop"]);
    for path in files_below(&test.dir()).into_keys() {
        if path.extension().is_some_and(|extension| extension == "log") {
            fs::remove_file(path).expect("it is there");
        }
    }
    assert_eq!(test.json(&["start", "--timeout", "60"])["failed"], json!([]));
    assert_eq!(test.json(&["list", "--timeout", "60"]), keys_of(&version));
}

/// A fourth node has joined this cluster, and was removed again.
#[test]
fn an_address_book_opens_with_all_its_nodes() {
    let test = unpack_cluster(&root().join("tests/data/released/f528bdad"));
    for id in test.ids() {
        let book = Remembered::read(&RealFiles::at(&test.data(&id))).expect("it is whole").addresses.book;
        let addresses: Vec<&str> = book.nodes.values().map(|address| address.authority.as_str()).collect();
        assert_eq!(addresses, [0, 1, 2, 3].map(|number| format!("127.0.0.1:1870{number}")), "{id}");
    }
}

#[test]
fn a_backup_is_recovered_with_every_key() {
    for version in versions_with("kv.backup") {
        let test = TestCluster::unstarted(1);
        let url = test.url("node-0");
        test.done(&["recover", version.join("kv.backup").to_str().expect("UTF-8"), "--data", "new"]);
        let mut node = test.command(&["node", "--id", "node-0", "--data", "new", "--peers", &test.peers(1)]);
        test.spawn_command("node-0", node.arg("--peer-secret-file").arg(test.dir().join("secret")));
        let served = test.json(&["list", "--url", url.as_str(), "--timeout", "60"]);
        assert_eq!(without_indexes(served), without_indexes(keys_of(&version)));
    }
}

/// The message log of a version is that of its given state, so it shows the terms and the logs that were read.
#[test]
fn a_given_state_plays_as_it_did() {
    for version in versions_with("given-state.json") {
        let output = mini_raft(&["sim", "--messages", "-"]).arg(version.join("given-state.json")).run();
        assert_eq!(code(&output), 0, "{}", stderr(&output));
        assert_eq!(stdout(&output), String::from_utf8_lossy(&unpacked(version.join("messages.jsonl.xz"))));
    }
}

#[test]
fn a_message_log_is_audited_with_all_its_messages() {
    for version in versions_with("messages.jsonl.xz") {
        let log = String::from_utf8(unpacked(version.join("messages.jsonl.xz"))).expect("UTF-8");
        let output = run_with_input(&["audit", "-", "--format", "json"], &log);
        assert_eq!(code(&output), 0, "{output:?}");
        let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
        assert_eq!(report["lines"], log.lines().count(), "{report}");
        assert_eq!(report["messages"], log.matches(r#""ev":"send""#).count(), "{report}");
    }
}

/// Each line is an event, except the first, the last, and those with `role` and `config`, which
/// only repeat other facts.
#[test]
fn a_recording_opens_with_all_its_events() {
    for version in versions_with("recording.jsonl.xz") {
        let text = String::from_utf8(unpacked(version.join("recording.jsonl.xz"))).expect("UTF-8");
        let mut reader = Reader::new();
        for (number, line) in (1..).zip(text.lines()) {
            reader
                .line(line)
                .unwrap_or_else(|problem| panic!("{}, line {number}: {problem}", version.display()));
        }
        assert!(reader.has_ended());
        let is_event = |line: &&str| {
            !["start", "end", "role", "config"].iter().any(|ev| line.contains(&format!(r#""ev":"{ev}""#)))
        };
        let recorded = text.lines().filter(is_event).count();

        let mut events = Vec::new();
        let mut timeline = Timeline::of_record(Arc::new(reader.record().clone()));
        timeline.seek(Micros::MAX, &mut events);
        // The reader itself adds an event for each lost message.
        let opened = events.iter().filter(|event| !matches!(event.kind, EventKind::Drop { .. })).count();
        assert!(recorded > 100 && opened == recorded, "{opened} of {recorded} events");
        assert_eq!(timeline.present().checks().violations(), []);
        assert_eq!(reference_checker::complaints(&text), [""; 0]);
    }
}

/// `links-scenarios.jsonl` has the scenarios that the released version read from the links that contain one. The
/// tests of the page open the other links, and the lessons and the progress.
#[test]
fn links_open_with_all_their_steps_and_play() {
    for version in versions() {
        let read = |name| fs::read_to_string(version.join(name)).expect("it is there");
        let (links, scenarios) = (read("links.txt"), read("links-scenarios.jsonl"));
        let packed: Vec<&str> = links.lines().filter(|address| address.starts_with("#s=1.")).collect();
        assert!(!packed.is_empty() && packed.len() == scenarios.lines().count());
        for (line, (address, scenario)) in (1..).zip(packed.into_iter().zip(scenarios.lines())) {
            let letters =
                address.strip_prefix("#s=").and_then(|rest| rest.split('&').next()).expect("a link");
            let opened = link::from_link(letters).unwrap_or_else(|fault| panic!("{address}: {fault}"));
            assert_eq!(opened, Scenario::from_json(scenario).expect("a scenario of version 1"));
            let report = play(&opened, |_| {});
            // The link's own version skips these steps too.
            let skipped = if version.ends_with("f528bdad") {
                // The first write comes before there is a leader.
                1
            } else if version.ends_with("ef1546f4") && matches!(line, 2 | 3) {
                // The run here lacks the writes that `demo=` stands for, so it misses a message and a leader.
                2
            } else if ["f18b11ec", "12dad978", "4b97220c", "5381b188", "07cc78c8", "e477c532", "373fd29b"]
                .iter()
                .any(|commit| version.ends_with(commit))
                && line == 2
            {
                // A later step crashes a server that is down already.
                1
            } else {
                0
            };
            assert!(report.ok() && report.skipped.len() == skipped, "{address}: {:?}", report.failures());
        }
    }
}
