//! What a node logs when something is wrong: the cause, and what to do about it.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::time::Duration;

use mini_raft_harness::chaos::nemesis::{ChaosFault, PartitionShape};

use super::harness::{TestCluster, eventually, without};

/// A leader that hears from nobody logs that, and names the silent nodes. A follower that has lost its leader logs
/// that, too.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_log_says_why_leadership_was_lost_and_who_was_silent() {
    let mut test = TestCluster::start(3, &["--enable-chaos"]).await;
    let leader = test.leader().await.id;
    let others = without(&test.ids(), &leader);
    let order = [std::slice::from_ref(&leader), &others[..]].concat();
    let fault = ChaosFault::partition(PartitionShape::Halves, &order, Duration::from_secs(3));
    let http = test.http.clone();
    fault.strike(&mut test.cluster, &http).await.expect("links are cut");
    test.leader_of(&others).await;
    eventually("the end of its leadership", async || {
        let log = test.log(&leader);
        let line = log.lines().find(|line| line.contains("lost the leadership: only 1 of the 2"))?;
        others.iter().all(|other| line.contains(other.as_str())).then_some(())
    })
    .await;
    let lost = format!("nothing was heard of {leader} for ");
    eventually(&lost, async || others.iter().any(|other| test.log(other).contains(&lost)).then_some(()))
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn peers_with_different_secrets_both_say_so_until_it_is_mended() {
    let mut test = TestCluster::start(3, &[]).await;
    let id = "node-2";
    test.cluster.kill(id).await.expect("it ends");
    let secret = test.cluster.dir().join("secret");
    let right = std::fs::read(&secret).expect("the secret");
    std::fs::write(&secret, "of another cluster altogether\n").expect("a file");
    test.spawn_by_hand(id, &[]);
    eventually("a warning on both sides", async || {
        let told = |of: &str, by: &str| {
            let refusal = format!("{of} refuses this node");
            let log = test.log(by);
            log.lines().any(|line| line.contains(&refusal) && line.contains("--peer-secret-file"))
        };
        (told("node-0", id) && told(id, "node-0")).then_some(())
    })
    .await;
    std::fs::write(&secret, right).expect("a file");
    test.kill_by_hand(id);
    test.spawn_by_hand(id, &[]);
    eventually("the end of it", async || {
        test.log("node-0").contains("node-2 accepts this node again").then_some(())
    })
    .await;
    test.leader().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_lets_everybody_in_says_so() {
    let mut test = TestCluster::start(1, &[]).await;
    let (id, warning) = ("node-0", "there is no --client-token-file: whoever reaches 127.0.0.1:");
    test.logs(id, warning).await;
    assert_eq!(test.log(id).matches(warning).count(), 1);
    test.cluster.kill(id).await.expect("it ends");
    let token = test.scratch("token");
    std::fs::write(&token, "correct-horse-battery\n").expect("a file");
    std::fs::set_permissions(&token, Permissions::from_mode(0o600)).expect("its owner may");
    test.spawn_by_hand(id, &["--client-token-file", token.to_str().expect("UTF-8")]);
    eventually("its second start", async || {
        (test.log(id).matches("the data directory is read").count() == 2).then_some(())
    })
    .await;
    assert_eq!(test.log(id).matches(warning).count(), 1);
}
