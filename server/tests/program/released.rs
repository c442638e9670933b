//! This version reads everything that a released version wrote: the disks of a cluster, recordings, links, and the
//! scenarios in them. Nobody loses data by an update.

use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use mini_raft_core::play::play;
use mini_raft_core::replay::Reader;
use mini_raft_core::scenario::{Scenario, link};
use mini_raft_core::sim::EventKind;
use mini_raft_core::time::Micros;
use mini_raft_core::timeline::Timeline;
use mini_raft_harness::cluster::{LocalCluster, Started};
use mini_raft_tests::reference_checker;
use mini_raft_tests::released::{unpacked, versions};
use serde_json::Value;

use super::script::{run, stderr, stdout};

/// Timeout, far longer than any step takes.
const LONG: Duration = Duration::from_secs(60);

fn json(args: &[&str]) -> Value {
    let output = run(args);
    assert!(output.status.success(), "{args:?}: {}{}", stdout(&output), stderr(&output));
    serde_json::from_slice(&output.stdout).expect("one JSON value")
}

/// A cluster whose processes end with the test, also if the test fails.
struct Running(LocalCluster);

impl Drop for Running {
    fn drop(&mut self) {
        self.0.kill_own();
    }
}

/// Gives the nodes ports that are free now.
fn move_to_free_ports(cluster: &Path) {
    let file = cluster.join("cluster.json");
    let text = fs::read_to_string(&file).expect("every cluster has one");
    let mut manifest: Value = serde_json::from_str(&text).expect("JSON");
    let nodes = manifest["nodes"].as_array_mut().expect("nodes");
    // All ports stay in use until each node has one, so that no two nodes get the same.
    let listen = |_: &Value| TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
    let held: Vec<TcpListener> = nodes.iter().map(listen).collect();
    for (node, listener) in nodes.iter_mut().zip(&held) {
        node["port"] = listener.local_addr().expect("its address").port().into();
    }
    fs::write(file, manifest.to_string()).expect("it is this test's copy");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_of_a_released_version_serves_every_key() {
    for version in versions() {
        let scratch = tempfile::tempdir().expect("a directory");
        let disks = unpacked(version.join("cluster.tar.xz"));
        tar::Archive::new(&disks[..]).unpack(scratch.path()).expect("an archive");
        let dir = scratch.path().join("data");
        move_to_free_ports(&dir);

        let program = Path::new(env!("CARGO_BIN_EXE_mini-raft"));
        let mut cluster = Running(LocalCluster::open(&dir, program).expect("a cluster"));
        for node in cluster.0.nodes() {
            let data = cluster.0.data_of(&node.id);
            let found = json(&["inspect", data.to_str().expect("UTF-8"), "--format", "json"]);
            assert_eq!(found["whole"], true, "{}: {found:#}", version.display());
        }
        cluster.0.start(LONG, &mut |_| {}).await.and_then(Started::complete).expect("all nodes start");
        let served = json(&["list", "--dir", dir.to_str().expect("UTF-8"), "--format", "json"]);

        let keys = fs::read(version.join("cluster-keys.json")).expect("the keys");
        let keys: Value = serde_json::from_slice(&keys).expect("JSON");
        assert!(keys.as_array().is_some_and(|keys| keys.len() > 10) && served == keys, "{served:#}");
    }
}

/// Each line is an event, except the first, the last, and those with `role` and `config`, which
/// only repeat other facts.
#[test]
fn a_recording_opens_with_all_its_events() {
    for version in versions() {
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
        let told = text.lines().filter(is_event).count();

        let mut events = Vec::new();
        let mut timeline = Timeline::of_record(Arc::new(reader.record().clone()));
        timeline.seek(Micros::MAX, &mut events);
        // The reader itself adds an event for each lost message.
        let opened = events.iter().filter(|event| !matches!(event.kind, EventKind::Drop { .. })).count();
        assert!(told > 100 && opened == told, "{opened} of {told} events");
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
        for (address, scenario) in packed.into_iter().zip(scenarios.lines()) {
            let letters =
                address.strip_prefix("#s=").and_then(|rest| rest.split('&').next()).expect("a link");
            let opened = link::from_link(letters).unwrap_or_else(|fault| panic!("{address}: {fault}"));
            assert_eq!(opened, Scenario::from_json(scenario).expect("a scenario of version 1"));
            let report = play(&opened, |_| {});
            assert!(report.ok() && report.skipped.is_empty(), "{address}: {:?}", report.failures());
        }
    }
}
