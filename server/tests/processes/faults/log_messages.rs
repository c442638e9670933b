//! What a node logs when something is wrong: the cause, and what to do about it.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;

use mini_raft_harness::chaos::nemesis::PartitionShape;

use crate::fixture::{STEADY, TestCluster, eventually, until};

/// A leader that hears from nobody logs that, and names the silent nodes. A follower that has lost its leader logs
/// that, too.
#[test]
fn the_log_says_why_leadership_was_lost_and_who_was_silent() {
    let test = TestCluster::start(3, &["--enable-chaos", STEADY]);
    let leader = test.leader().id;
    let others = test.others(&leader);
    let order = [std::slice::from_ref(&leader), &others[..]].concat();
    test.partition(PartitionShape::Halves, &order);
    test.leader_of(&others);
    eventually("the end of its leadership", || {
        let log = test.log(&leader);
        let line = log.lines().find(|line| line.contains("lost the leadership: only 1 of the 2"))?;
        others.iter().all(|other| line.contains(other.as_str())).then_some(())
    });
    let lost = format!("nothing was heard of {leader} for ");
    until(&lost, || others.iter().any(|other| test.log(other).contains(&lost)));
}

#[test]
fn peers_with_different_secrets_both_say_so_until_it_is_fixed() {
    let test = TestCluster::start(3, &[]);
    let id = "node-2";
    test.kill(id);
    let secret = test.dir().join("secret");
    let right = std::fs::read(&secret).expect("the secret");
    std::fs::write(&secret, "of another cluster altogether\n").expect("a file");
    test.spawn_with(id, &[]);
    until("a warning on both sides", || {
        let warns = |of: &str, by: &str| {
            let refusal = format!("{of} refuses this node");
            let log = test.log(by);
            log.lines().any(|line| line.contains(&refusal) && line.contains("--peer-secret-file"))
        };
        warns("node-0", id) && warns(id, "node-0")
    });
    std::fs::write(&secret, right).expect("a file");
    test.kill(id);
    test.spawn_with(id, &[]);
    test.until_logged("node-0", "node-2 accepts this node again");
    test.leader();
}

#[test]
fn a_node_that_lets_everybody_in_says_so() {
    let test = TestCluster::start(1, &[]);
    let (id, warning) = ("node-0", "there is no --client-token-file: whoever reaches 127.0.0.1:");
    test.until_logged(id, warning);
    assert_eq!(test.log(id).matches(warning).count(), 1);
    test.kill(id);
    let token = test.path("token");
    std::fs::write(&token, "correct-horse-battery\n").expect("a file");
    std::fs::set_permissions(&token, Permissions::from_mode(0o600)).expect("its owner may");
    test.spawn_with(id, &["--client-token-file", token.to_str().expect("UTF-8")]);
    until("its second start", || test.log(id).matches("the data directory is read").count() == 2);
    assert_eq!(test.log(id).matches(warning).count(), 1);
}
