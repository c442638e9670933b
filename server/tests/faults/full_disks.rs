//! Full disks: simulated for every operation that may find no space, and a file system that is really full.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use mini_raft_node::client::ApiRequest;
use mini_raft_node::client::kv::WriteCondition;
use rustix::process::{Pid, Signal, kill_process};

use super::directories::copy;
use super::disks::{inject, large};
use super::harness::{TestCluster, eventually, problem, put_once, without};
use super::namespaces::run_inside;

/// Starts a single node with these flags. Returns the cluster, and the file that controls the faults of the node's
/// disk.
pub(crate) async fn alone(flags: &[&str]) -> (TestCluster, PathBuf) {
    let mut test = TestCluster::start(1, &[]).await;
    let faults = test.scratch("faults.json");
    inject(&faults, "[]");
    test.cluster.kill("node-0").await.expect("it ends");
    let injected = faults.to_str().expect("UTF-8").to_owned();
    let flags: Vec<&str> =
        ["--inject-disk-faults", &injected].into_iter().chain(flags.iter().copied()).collect();
    test.restart_by_hand("node-0", &flags).await;
    (test, faults)
}

/// Writes large values to the node until it refuses one for lack of space. Adds the acknowledged ones to
/// `acknowledged`.
async fn fill(test: &TestCluster, id: &str, acknowledged: &mut BTreeMap<String, String>) {
    eventually("a refusal", async || {
        let (key, value) = (format!("k{}", acknowledged.len()), large());
        let reply = test.ask(id, &put_once(&key, &value)).await.ok()?;
        match reply.status.as_u16() {
            // The status is 200 if an earlier attempt with an unknown outcome was done after all.
            200 | 201 => drop(acknowledged.insert(key, value)),
            // The first write that finds no space waits for some, and its outcome is unknown.
            504 => assert_eq!(problem(&reply)["outcome"], "unknown"),
            507 => {
                assert_eq!(problem(&reply)["outcome"], "not_applied");
                return Some(());
            }
            status => panic!("{status}: {reply:?}"),
        }
        None
    })
    .await;
}

/// Waits until the node acknowledges a write again, and adds that write to `acknowledged`.
async fn serves_again(test: &TestCluster, acknowledged: &mut BTreeMap<String, String>) {
    let (key, value) = (format!("k{}", acknowledged.len()), large());
    eventually("service", async || {
        let reply = test.ask("node-0", &put_once(&key, &value)).await.ok()?;
        reply.status.is_success().then_some(())
    })
    .await;
    acknowledged.insert(key, value);
}

/// The writes that find no space were not acknowledged. So the node can end without waiting for space.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_a_full_disk_ends_when_it_is_told_to_and_keeps_what_it_acknowledged() {
    let (mut test, faults) = alone(&[]).await;
    let mut acknowledged = BTreeMap::new();
    inject(&faults, &full("create", "log/spare"));
    fill(&test, "node-0", &mut acknowledged).await;
    let pid = i32::try_from(test.pid_by_hand("node-0")).ok().and_then(Pid::from_raw).expect("a pid");
    kill_process(pid, Signal::TERM).expect("it can be told");
    let status = eventually("its end", async || test.ended_by_hand("node-0")).await;
    assert_eq!(status.code(), Some(0));
    test.cluster.spawn("node-0").expect("it starts");
    for (key, value) in &acknowledged {
        assert_eq!(test.get(key).await.as_ref(), Some(value), "{key} was acknowledged");
    }
}

/// A node makes the next segment of its log before anything relies on it. Whichever operation finds no space for it,
/// the node waits, and goes on when there is some.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whichever_operation_finds_no_room_the_node_goes_on_when_there_is_some() {
    let (test, faults) = alone(&[]).await;
    let mut acknowledged = BTreeMap::new();
    for operation in ["write", "sync"] {
        // The simulated faults know a segment by the name `log/spare` under which it was made. So the disk is full
        // first: the next operation with this name then belongs to a new segment, not to the current one.
        inject(&faults, &full("create", "log/spare"));
        fill(&test, "node-0", &mut acknowledged).await;
        inject(&faults, &full(operation, "log/spare").replace('}', r#", "times": 2 }"#));
        serves_again(&test, &mut acknowledged).await;
    }
    for (key, value) in &acknowledged {
        assert_eq!(test.get(key).await.as_ref(), Some(value), "{key} was acknowledged");
    }
}

/// A snapshot can wait, too. A request for one is refused with the reason, and the node takes a snapshot when there is
/// space.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_room_for_a_snapshot_writes_go_on_and_it_is_taken_later() {
    let (test, faults) = alone(&["--snapshot-every", "10"]).await;
    for operation in ["create", "write", "sync"] {
        inject(&faults, &full(operation, "snapshot.own"));
        let before = test.status("node-0").await.expect("a status").snapshot_index;
        for number in 0..30 {
            test.put(&format!("{operation}{number}"), "v").await;
        }
        let wanted = ApiRequest::post("/v1/snapshot".to_owned(), &serde_json::Value::Null);
        let reply = test.ask("node-0", &wanted).await.expect("an answer");
        assert_eq!(
            (reply.status.as_u16(), &problem(&reply)["code"]),
            (507, &"disk_full".into()),
            "{operation}"
        );
        assert_eq!(test.status("node-0").await.expect("a status").snapshot_index, before, "{operation}");
        inject(&faults, "[]");
        eventually("a snapshot", async || {
            test.put("more", "v").await;
            (test.status("node-0").await.ok()?.snapshot_index >= before + 30).then_some(())
        })
        .await;
    }
}

/// `state.json` can wait. If there is no space for it, no write is refused.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_room_for_the_note_of_how_far_the_log_reaches_writes_go_on() {
    let (mut test, faults) = alone(&[]).await;
    for operation in ["create", "write", "sync"] {
        inject(&faults, &full(operation, "state.json.new"));
        for number in 0..20 {
            test.put(&format!("{operation}{number}"), &large()).await;
        }
    }
    assert_eq!(test.ended_by_hand("node-0"), None, "it runs");
}

/// If space that was reserved is missing after all, the write has no effect, and the node goes on when there is space
/// again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_room_in_the_middle_of_a_segment_refuses_the_write() {
    let (mut test, faults) = alone(&[]).await;
    let mut acknowledged = BTreeMap::new();
    test.put("before", "v").await;
    inject(&faults, &full("write", "log/0"));
    fill(&test, "node-0", &mut acknowledged).await;
    assert_eq!(test.ended_by_hand("node-0"), None, "it runs");
    inject(&faults, "[]");
    serves_again(&test, &mut acknowledged).await;
    test.kill_by_hand("node-0");
    test.cluster.spawn("node-0").expect("it starts");
    assert_eq!(test.get("before").await.as_deref(), Some("v"));
    for (key, value) in &acknowledged {
        assert_eq!(test.get(key).await.as_ref(), Some(value), "{key} was acknowledged");
    }
}

/// After a failed sync it is unknown what is on the disk, whatever the reason. The process ends, and the other nodes
/// have everything that it acknowledged.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_sync_that_finds_no_room_ends_the_process_and_loses_nothing() {
    let (mut test, id, faults) = super::disks::cluster().await;
    test.put("before", "v").await;
    inject(&faults, &full("sync", "log/0"));
    super::disks::a_write_ends_it_and_nothing_is_lost(&mut test, &id).await;
    test.cluster.spawn(&id).expect("it starts");
    test.leader().await;
    test.all_equal().await;
}

/// No fault is simulated here. The system itself reports that there is no space, at whichever operation that happens.
#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "only Linux has namespaces")]
fn a_file_system_that_is_really_full_loses_nothing_and_goes_on_when_there_is_room() {
    run_inside(&["mount", "-t", "tmpfs", "tmpfs", env!("CARGO_TARGET_TMPDIR")], fill_a_real_file_system());
}

async fn fill_a_real_file_system() {
    let mut test = TestCluster::start(3, &["--snapshot-every", "30"]).await;
    let id = test.leader().await.id;
    test.put("before", "v").await;
    test.cluster.kill(&id).await.expect("it ends");
    let (data, kept) = (test.data(&id), test.scratch("kept"));
    fs::rename(&data, &kept).expect("it is moved");
    fs::create_dir(&data).expect("a directory");
    let small = Mounted::at(&data, "24m");
    for entry in fs::read_dir(&kept).expect("a directory") {
        let entry = entry.expect("an entry");
        let (from, to) = (entry.path(), data.join(entry.file_name()));
        if from.is_dir() {
            copy(&from, &to);
        } else {
            fs::copy(from, to).expect("a copy");
        }
    }
    test.cluster.spawn(&id).expect("it starts");
    test.leader().await;
    let mut acknowledged = BTreeMap::new();
    eventually("a full disk", async || {
        // This node leads if possible, so that it is the first to find no space.
        let _ = test.client().transfer(Some(&id)).await;
        let (key, value) = (format!("k{}", acknowledged.len()), large());
        // A write that is refused, or has an unknown outcome, is repeated.
        if test.client().set(&key, value.clone().into(), &WriteCondition::Always).await.is_ok() {
            acknowledged.insert(key, value);
        }
        test.log(&id).contains("the disk is full: no writes").then_some(())
    })
    .await;
    test.leader_of(&without(&test.ids(), &id)).await;
    assert!(test.cluster.runs(&id), "it waits for room");
    test.put("meanwhile", "v").await;
    small.grow("600m");
    test.all_equal().await;
    for (key, value) in &acknowledged {
        assert_eq!(test.get(key).await.as_ref(), Some(value), "{key} was acknowledged");
    }
}

fn full(operation: &str, file: &str) -> String {
    format!(r#"[{{ "operation": "{operation}", "file": "{file}", "error": "full" }}]"#)
}

/// A mounted file system in memory. It is unmounted when this value is dropped, which happens before the cluster is
/// dropped.
struct Mounted(PathBuf);

impl Mounted {
    /// Mounts a file system of this size in this directory.
    fn at(dir: &Path, size: &str) -> Mounted {
        mount(&["-t", "tmpfs", "-o", &format!("size={size},mode=0700"), "tmpfs"], dir);
        Mounted(dir.to_owned())
    }

    fn grow(&self, size: &str) {
        mount(&["-o", &format!("remount,size={size}"), "tmpfs"], &self.0);
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        // This works even while a process still uses the file system.
        let gone = Command::new("umount").arg("-l").arg(&self.0).status();
        assert!(
            gone.is_ok_and(|status| status.success()) || std::thread::panicking(),
            "it cannot be unmounted"
        );
    }
}

fn mount(arguments: &[&str], dir: &Path) {
    let status = Command::new("mount").args(arguments).arg(dir).status().expect("mount can be run");
    assert!(status.success(), "mount {}", arguments.join(" "));
}
