//! Data directories that are not what they should be. A node refuses them before it sends anything to its peers, or
//! recovers from the damage.

use std::fs;
use std::path::Path;
use std::process::{Child, Command, Output};

use mini_raft_node::client::ApiRequest;
use mini_raft_node::client::admin::MembersChange;
use serde_json::Value;

use super::harness::{TestCluster, eventually, without};

/// Runs a node that must refuse to start. Returns its exit code and its error output after it has ended by itself.
async fn refused(command: &mut Command) -> (Option<i32>, String) {
    let mut child = command.spawn().expect("it starts");
    eventually("its end", async || child.try_wait().expect("it is this test's child")).await;
    let Output { status, stderr, .. } = child.wait_with_output().expect("it ended");
    (status.code(), String::from_utf8_lossy(&stderr).into_owned())
}

pub(crate) fn copy(from: &Path, to: &Path) {
    fs::create_dir(to).expect("a new directory");
    for entry in fs::read_dir(from).expect("a directory") {
        let entry = entry.expect("an entry");
        let (from, to) = (entry.path(), to.join(entry.file_name()));
        if from.is_dir() {
            copy(&from, &to);
        } else {
            fs::copy(from, to).expect("a copy");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_directory_of_another_node_or_cluster_or_in_use_is_refused() {
    let mut test = TestCluster::start(3, &[]).await;
    test.put("k", "v").await;
    test.cluster.kill("node-2").await.expect("it ends");
    let (own, other) = (test.data("node-2"), test.data("node-1"));

    let in_use = refused(test.node_command("node-2").arg("--data").arg(&other)).await;
    assert_eq!(in_use.0, Some(1), "{}", in_use.1);
    let manifest = fs::read_to_string(test.cluster.dir().join("cluster.json")).expect("a manifest");
    let lock = fs::read_to_string(other.join("LOCK")).expect("a lock");
    assert!(manifest.contains(lock.trim()), "the lock names the process");
    assert!(
        in_use.1.contains(lock.trim()) && in_use.1.contains(other.to_str().expect("UTF-8")),
        "{}",
        in_use.1
    );

    let foreign = test.scratch("foreign");
    copy(&other, &foreign);
    let foreign = refused(test.node_command("node-2").arg("--data").arg(&foreign)).await;
    assert_eq!(foreign.0, Some(1), "{}", foreign.1);
    assert!(foreign.1.contains("node-1") && foreign.1.contains("node-2"), "{}", foreign.1);

    let elsewhere = refused(test.node_command_of("node-2", "elsewhere").arg("--data").arg(&own)).await;
    assert_eq!(elsewhere.0, Some(1), "{}", elsewhere.1);
    assert!(elsewhere.1.contains("\"elsewhere\""), "{}", elsewhere.1);

    // The unchanged directory is accepted.
    test.cluster.spawn("node-2").expect("it starts");
    test.leader().await;
    test.all_equal().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_port_in_use_is_named() {
    let mut test = TestCluster::start(3, &[]).await;
    test.cluster.kill("node-2").await.expect("it ends");
    let taken = test.url("node-1").authority().to_owned();
    let data = test.scratch("new");
    let (code, said) =
        refused(test.node_command("node-2").args(["--listen", &taken]).arg("--data").arg(&data)).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains(&taken) && said.contains("--listen"), "{said}");
    assert!(!data.exists(), "nothing is left behind");
}

/// A user who removes a cluster's directory need not look for its processes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_directory_is_removed_ends() {
    let mut test = TestCluster::start(3, &[]).await;
    test.cluster.kill("node-2").await.expect("it ends");
    test.restart_by_hand("node-2", &[]).await;
    // The removal fails if the node creates a file meanwhile.
    eventually("the removal", async || fs::remove_dir_all(test.data("node-2")).ok()).await;
    let status = eventually("its end", async || test.ended_by_hand("node-2")).await;
    assert!(!status.success(), "{status}");
}

/// A directory on a read-only file system is refused in the same way.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_directory_that_cannot_be_used_is_refused_with_its_path_and_the_reason() {
    let mut test = TestCluster::start(3, &[]).await;
    test.cluster.kill("node-2").await.expect("it ends");
    let file = test.scratch("file");
    fs::write(&file, "no directory").expect("a file");
    let (code, said) = refused(test.node_command("node-2").arg("--data").arg(&file)).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains(file.to_str().expect("UTF-8")), "{said}");

    let faults = test.scratch("faults.json");
    fs::write(&faults, r#"[{ "operation": "create", "error": "read_only" }]"#).expect("a file");
    let data = test.scratch("read-only");
    let mut command = test.node_command("node-2");
    let (code, said) =
        refused(command.arg("--inject-disk-faults").arg(&faults).arg("--data").arg(&data)).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains(data.to_str().expect("UTF-8")) && said.contains("ead-only file system"), "{said}");
    assert!(said.contains("expected no error while "), "{said}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_directory_of_a_later_version_is_refused() {
    let mut test = TestCluster::start(3, &[]).await;
    test.cluster.kill("node-2").await.expect("it ends");
    let (data, state) = (test.data("node-2"), test.data("node-2").join("state.json"));
    let text = fs::read_to_string(&state).expect("a state");
    // The file is complete and has the right checksum, as a later version would leave it.
    let (body, _) = text.rsplit_once(",\n  \"checksum\"").expect("a seal");
    let body = body.replacen("\"format\": 1", "\"format\": 99", 1);
    let checksum_field =
        format!(",\n  \"checksum\": \"crc32c:{:08x}\"\n}}\n", crc32c::crc32c(body.as_bytes()));
    fs::write(&state, body + &checksum_field).expect("it is written");
    let (code, said) = refused(test.node_command("node-2").arg("--data").arg(&data)).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("format 99") && said.contains("state.json"), "{said}");
    fs::write(&state, text).expect("it is written");
    test.cluster.spawn("node-2").expect("it starts");
    test.leader().await;
}

/// The node comes back under its old id. It neither votes nor counts for a majority until the leader admits it again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_disk_was_wiped_comes_back_as_a_learner_and_is_admitted_anew() {
    let mut test = TestCluster::start(3, &[]).await;
    let id = test.leader().await.id;
    test.put("k", "v").await;
    test.cluster.kill(&id).await.expect("it ends");
    fs::remove_dir_all(test.data(&id)).expect("it is wiped");
    test.cluster.spawn(&id).expect("it starts");
    let others = without(&test.ids(), &id);
    test.leader_of(&others).await;
    test.all_equal().await;
    let status = test.status(&id).await.expect("a status");
    assert!(status.forgetful && !status.ready && !status.is_leader(), "{status:?}");
    test.logs(&id, "has lost its disk").await;
    // One change of the members admits the node. It takes both steps: first without a vote, then with one.
    let change = MembersChange { add: vec![id.clone()], ..MembersChange::default() };
    let members = test.client().change_members(&change).await.expect("it is admitted");
    assert!(members.voters.contains(&id) && members.learners.is_empty(), "{members:?}");
    eventually("its admission", async || {
        let status = test.status(&id).await.ok()?;
        (status.ready && !status.forgetful && status.voters.contains(&status.id)).then_some(())
    })
    .await;
    test.all_equal().await;
    assert_eq!(test.get("k").await.as_deref(), Some("v"));
    // The node counts for majorities again, so another node can be missing.
    test.cluster.kill(&others[0]).await.expect("it ends");
    test.put("afterwards", "v").await;
}

/// The leader knows what this node acknowledged with the disk that it lost, but has not heard of the loss. It must not
/// mistake the new disk for an old copy of the lost one.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_lost_its_disk_and_starts_twice_before_the_leader_hears_of_it_is_no_old_copy() {
    let mut test = TestCluster::start(3, &["--enable-chaos"]).await;
    let leader = test.leader().await.id;
    let id = without(&test.ids(), &leader)[0].clone();
    test.put("k", "v").await;
    test.all_equal().await;
    let links =
        |what: &str| ApiRequest::post(format!("/v1/chaos/{what}"), &serde_json::json!({ "peers": [&id] }));
    let cut = test.ask(&leader, &links("cut")).await.expect("an answer");
    assert_eq!(cut.status, 204, "{cut:?}");
    test.cluster.kill(&id).await.expect("it ends");
    fs::remove_dir_all(test.data(&id)).expect("it is wiped");
    test.cluster.spawn(&id).expect("it starts");
    eventually("word of the loss, and time to write it down", async || {
        let status = test.status(&id).await.ok()?;
        status.forgetful.then_some(())
    })
    .await;
    test.cluster.kill(&id).await.expect("it ends");
    test.cluster.spawn(&id).expect("it starts");
    eventually("its second start", async || test.status(&id).await.ok()).await;
    let healed = test.ask(&leader, &links("heal")).await.expect("an answer");
    assert_eq!(healed.status, 204, "{healed:?}");
    test.all_equal().await;
    assert!(test.status(&id).await.expect("a status").forgetful);
    assert!(!test.log(&id).contains("old copy"), "{}", test.log(&id));
}

/// The client always writes again before the node is idle, but not so often that the number of records alone makes the
/// node write `state.json`.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn how_far_the_log_reaches_is_noted_though_writes_never_end() {
    const WRITES_MAX: usize = 120;
    let test = TestCluster::start(1, &[]).await;
    test.put("k", "v").await;
    let (state, written) = (test.data("node-0").join("state.json"), test.status("node-0").await);
    let last = written.expect("a status").last_index;
    let noted = || {
        let state: Value = serde_json::from_str(&fs::read_to_string(&state).ok()?).ok()?;
        state["durable"]["index"].as_u64()
    };
    for _ in 0..WRITES_MAX {
        if noted() >= Some(last) {
            return;
        }
        test.put("k", "v").await;
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    panic!("after {WRITES_MAX} writes state.json knows the log up to {:?}, and not to {last}", noted());
}

/// Acknowledged entries at the end of the log become zeros after the node was killed. The next start notices that,
/// because `state.json` says how far the log reached, even without a clean stop.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_log_whose_end_became_zeros_after_a_kill_is_refused() {
    let mut test = TestCluster::start(3, &[]).await;
    let id = without(&test.ids(), &test.leader().await.id).remove(0);
    for number in 0..10 {
        test.put(&format!("k{number}"), "v").await;
    }
    test.all_equal().await;
    let (data, last) = (test.data(&id), test.status(&id).await.expect("a status").last_index);
    eventually("a note of how far the log reaches", async || {
        let state: Value = serde_json::from_str(&fs::read_to_string(data.join("state.json")).ok()?).ok()?;
        (state["durable"]["index"].as_u64() == Some(last)).then_some(())
    })
    .await;
    test.cluster.kill(&id).await.expect("it ends");
    let segments = fs::read_dir(data.join("log")).expect("a log").map(|entry| entry.expect("a file").path());
    let segment =
        segments.filter(|path| path.extension().is_some_and(|it| it == "log")).max().expect("a segment");
    let mut bytes = fs::read(&segment).expect("it can be read");
    let end = bytes.iter().rposition(|byte| *byte != 0).expect("it is not empty");
    bytes[end - 100..].fill(0);
    fs::write(&segment, bytes).expect("it is written");
    let (code, said) = refused(test.node_command(&id).arg("--data").arg(&data)).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("state.json"), "{said}");
}

/// A node that a test starts with its own flags. It ends when this value is dropped.
struct Running(Child);

impl Running {
    fn start(test: &TestCluster, id: &str, flags: &[&str]) -> Running {
        let log =
            fs::File::options().create(true).append(true).open(test.cluster.log_file(id)).expect("a log");
        let mut command = test.node_command(id);
        Running(command.arg("--data").arg(test.data(id)).args(flags).stderr(log).spawn().expect("it starts"))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // A process that has ended already causes an error, which does not matter.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn state(test: &TestCluster, id: &str) -> Option<Value> {
    serde_json::from_str(&fs::read_to_string(test.data(id).join("state.json")).ok()?).ok()
}

async fn have_met(test: &TestCluster, ids: &[&str]) {
    eventually("word of each other's disks", async || {
        let knows = |id: &str, peer: &str| {
            id == peer || state(test, id).is_some_and(|it| it["peer_disks"][peer].is_string())
        };
        ids.iter().all(|id| ids.iter().all(|peer| knows(id, peer))).then_some(())
    })
    .await;
}

/// Users may leave `--new-cluster` in their unit files. Here, node-0 and node-1 acknowledge a write. Then node-1, with
/// an empty disk, and node-2, which never had the write, are a majority that knows nothing of it. But node-2 knows the
/// lost disk of node-1.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_wiped_node_is_no_founder_whatever_flags_it_keeps() {
    const NEW: &[&str] = &["--new-cluster"];
    for (flags, order) in [
        (&[][..], ["node-1", "node-2"]),
        (NEW, ["node-1", "node-2"]),
        (NEW, ["node-2", "node-1"]),
        (&["--new-cluster", "--join"], ["node-1", "node-2"]),
    ] {
        let mut test = TestCluster::start(3, &[]).await;
        have_met(&test, &["node-0", "node-1", "node-2"]).await;
        test.cluster.kill("node-2").await.expect("it ends");
        test.put("acked", "precious").await;
        test.cluster.kill_together(&["node-0".to_owned(), "node-1".to_owned()]).await.expect("they end");
        fs::remove_dir_all(test.data("node-1")).expect("it is wiped");

        let mut running = vec![Running::start(&test, order[0], flags)];
        eventually("a node that listens", async || {
            test.ask(order[0], &ApiRequest::get("/livez".to_owned())).await.ok()
        })
        .await;
        running.push(Running::start(&test, order[1], flags));
        // One answer is enough for node-1 to learn of its loss.
        eventually("word of the loss", async || test.status("node-1").await.ok()?.forgetful.then_some(()))
            .await;
        running.push(Running::start(&test, "node-0", flags));
        assert_eq!(test.get("acked").await.as_deref(), Some("precious"), "{flags:?}, {order:?}");
        test.all_equal().await;
    }
}

/// No running node knows that node-1 had another disk. So node-1 founds a second cluster with node-2, which never ran
/// before. This is the harm that `--new-cluster` can do if it stays. node-1 ends as soon as a node that knows the lost
/// disk starts, even if node-1 was restarted in between.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_founder_ends_when_a_peer_turns_out_to_know_another_disk_of_it() {
    let mut test = TestCluster::start(3, &[]).await;
    test.cluster.kill_together(&test.ids()).await.expect("they end");
    test.ids().iter().for_each(|id| fs::remove_dir_all(test.data(id)).expect("it is wiped"));
    let start = |id| Running::start(&test, id, &["--new-cluster"]);
    let pair = |a: &str, b: &str| [a.to_owned(), b.to_owned()];

    let first = (start("node-0"), start("node-1"));
    test.leader_of(&pair("node-0", "node-1")).await;
    have_met(&test, &["node-0", "node-1"]).await;
    drop(first);
    fs::remove_dir_all(test.data("node-1")).expect("it is wiped");

    let (node_1, _node_2) = (start("node-1"), start("node-2"));
    test.leader_of(&pair("node-1", "node-2")).await;
    assert_eq!(state(&test, "node-1").expect("a state")["born"], false, "not all have been heard");
    drop(node_1);
    let mut node_1 = start("node-1");
    test.leader_of(&pair("node-1", "node-2")).await;

    let _node_0 = start("node-0");
    eventually("its end", async || node_1.0.try_wait().expect("it is this test's child")).await;
    test.logs("node-1", "node-0 knows another disk of this node").await;
    fs::remove_dir_all(test.data("node-1")).expect("it is emptied, as the message says");
    let _node_1 = start("node-1");
    eventually("word of the loss", async || test.status("node-1").await.ok()?.forgetful.then_some(())).await;
}

/// A new cluster begins with a majority of its nodes. The last node can join it like the others.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_new_cluster_begins_with_a_majority_and_is_certain_of_it_when_all_have_met() {
    let mut test = TestCluster::start(3, &[]).await;
    test.cluster.kill_together(&test.ids()).await.expect("they end");
    test.ids().iter().for_each(|id| fs::remove_dir_all(test.data(id)).expect("it is wiped"));
    let start = |id| Running::start(&test, id, &["--new-cluster"]);
    let _two = (start("node-0"), start("node-1"));
    test.leader_of(&["node-0".to_owned(), "node-1".to_owned()]).await;
    let third = start("node-2");
    test.leader().await;
    test.put("k", "v").await;
    eventually("certainty", async || {
        test.ids().iter().all(|id| state(&test, id).is_some_and(|it| it["born"] == true)).then_some(())
    })
    .await;

    const ADVICE: &str = "--new-cluster has no effect: remove it";
    assert!(!test.log("node-2").contains(ADVICE), "it was new: {}", test.log("node-2"));
    drop(third);
    let _third = start("node-2");
    eventually("advice to remove the flag", async || test.log("node-2").contains(ADVICE).then_some(())).await;
}

/// A node remembers what its peers have promised, even if it is no longer the leader and there is none.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_old_copy_is_refused_by_a_former_leader_while_nobody_leads() {
    let mut test = TestCluster::start(3, &[]).await;
    let former = test.leader().await.id;
    let others = without(&test.ids(), &former);
    let (id, next) = (&others[0], &others[1]);
    test.put("early", "v").await;
    test.all_equal().await;
    test.cluster.kill(id).await.expect("it ends");
    let copied = test.scratch("copy");
    copy(&test.data(id), &copied);
    test.cluster.spawn(id).expect("it starts");
    test.leader().await;
    for number in 0..10 {
        test.put(&format!("late{number}"), "v").await;
    }
    test.all_equal().await;
    eventually("another leader", async || {
        // The transfer is refused while that node is behind.
        let _ = test.client().transfer(Some(next)).await;
        (test.leader().await.id == *next).then_some(())
    })
    .await;
    test.cluster.kill_together(&others).await.expect("they end");
    fs::remove_dir_all(test.data(id)).expect("it goes");
    copy(&copied, &test.data(id));
    let (code, said) = refused(test.node_command(id).arg("--data").arg(test.data(id))).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("old copy") && said.contains(&former), "{said}");
}

/// A node saves the promises of its peers when it notes how far its log reaches. So an old copy is refused even if all
/// nodes that heard the promises were restarted, in the middle of the same term or later.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_old_copy_is_refused_also_after_all_nodes_were_killed() {
    let mut test = TestCluster::start(3, &[]).await;
    let (ids, leader) = (test.ids(), test.leader().await.id);
    let others = without(&ids, &leader);
    let id = &others[0];
    test.put("early", "v").await;
    test.all_equal().await;
    test.cluster.kill(id).await.expect("it ends");
    let copied = test.scratch("copy");
    copy(&test.data(id), &copied);
    test.cluster.spawn(id).expect("it starts");
    test.leader().await;
    for number in 0..10 {
        test.put(&format!("late{number}"), "v").await;
    }
    test.all_equal().await;
    let (last, state) = (test.leader().await.last_index, test.data(&leader).join("state.json"));
    eventually("a note of what was promised", async || {
        let state: Value = serde_json::from_str(&fs::read_to_string(&state).ok()?).ok()?;
        (state["promises"][id]["index"].as_u64() == Some(last)).then_some(())
    })
    .await;
    test.cluster.kill_together(&ids).await.expect("they end");
    test.cluster.spawn(&leader).expect("it starts");
    // An operator tries an empty directory first. The peers accept that, but must still refuse the old copy afterwards.
    fs::remove_dir_all(test.data(id)).expect("it goes");
    test.cluster.spawn(id).expect("it starts");
    eventually("a node that has lost its disk", async || {
        test.status(id).await.ok().filter(|status| status.forgetful).map(drop)
    })
    .await;
    test.cluster.kill(id).await.expect("it ends");
    fs::remove_dir_all(test.data(id)).expect("it goes");
    copy(&copied, &test.data(id));
    let (code, said) = refused(test.node_command(id).arg("--data").arg(test.data(id))).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("old copy") && said.contains(&leader), "{said}");
    test.cluster.spawn(&others[1]).expect("it starts");
    test.leader_of(&[leader.clone(), others[1].clone()]).await;
    assert_eq!(test.get("late9").await.as_deref(), Some("v"), "the others have it all");
}

/// With an old copy, the node does not remember what it has promised since. Its peers refuse it, and it ends.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_with_an_old_copy_of_its_directory_is_refused_by_its_peers() {
    let mut test = TestCluster::start(3, &[]).await;
    let leader = test.leader().await;
    let id = test.ids().into_iter().find(|id| *id != leader.id).expect("a follower");
    for number in 0..10 {
        test.put(&format!("early{number}"), "v").await;
    }
    test.cluster.kill(&id).await.expect("it ends");
    let copied = test.scratch("copy");
    copy(&test.data(&id), &copied);
    test.cluster.spawn(&id).expect("it starts");
    test.leader().await;
    for number in 0..10 {
        test.put(&format!("late{number}"), "v").await;
    }
    test.all_equal().await;
    test.cluster.kill(&id).await.expect("it ends");
    fs::rename(test.data(&id), test.scratch("new")).expect("it is moved");
    copy(&copied, &test.data(&id));
    let (code, said) = refused(test.node_command(&id).arg("--data").arg(test.data(&id))).await;
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("old copy") && said.contains(&leader.id), "{said}");
    // With the newer directory, its peers accept it.
    fs::remove_dir_all(test.data(&id)).expect("the copy goes");
    fs::rename(test.scratch("new"), test.data(&id)).expect("it is moved back");
    test.cluster.spawn(&id).expect("it starts");
    test.leader().await;
    test.all_equal().await;
}
