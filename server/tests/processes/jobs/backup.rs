//! "Back up". `recover.rs` checks what the backups hold.

use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::process::Output;

use mini_raft_node::backup::Recovery;
use rustix::process::Signal;

use super::site::MACHINES;
use super::{Site, manual};
use crate::fake_nodes::{Act, fake, ok, problem};
use crate::fixture::{BlockOn, Launch, TestCluster, code, mini_raft, stderr, stdout, until};

#[test]
fn a_backup_is_private_needs_the_token_and_replaces_the_old_one_only_when_whole() {
    let ([backup], [here, ..]) = (manual::job("Back up"), MACHINES);
    let mut site = Site::with_cluster("");
    let file = site.path(here, "kv.backup");
    site.done(here, &backup);
    assert_eq!(fs::metadata(&file).expect("a file").permissions().mode() & 0o777, 0o600);
    let old = fs::read(&file).expect("a file");
    site.done(here, "head -c 100000 /dev/zero | mini-raft set large --timeout 60");

    for (command, reason) in [
        (format!("env -u MINI_RAFT_CLIENT_TOKEN_FILE {backup}"), "token"),
        // To the command, this limit is like a full disk.
        (format!("trap '' XFSZ; ulimit -f 8; {backup}"), "kv.backup was not written"),
        ("mini-raft backup .".to_owned(), "not a regular file"),
        ("mini-raft backup peer-secret".to_owned(), "peer-secret exists and is not a backup"),
        ("mini-raft backup nowhere/kv.backup".to_owned(), "cannot create a file in nowhere"),
        ("ln -s nowhere/kv.backup away && mini-raft backup away".to_owned(), "cannot follow the link away"),
        ("mini-raft restore kv.backup".to_owned(), "mini-raft recover"),
    ] {
        let output = site.run(here, &command);
        assert!(output.status.code() == Some(2) && stderr(&output).contains(reason), "{command}: {output:?}");
        assert_eq!(fs::read(&file).expect("a file"), old, "{command}");
    }
    assert!(!site.done(here, "ls -A").contains(".mini-raft-draft"), "no draft stays");

    // Every node answers: a follower passes the leader's stream on.
    symlink(&file, site.path(here, "link")).expect("a link");
    for machine in MACHINES {
        let curl = "curl --fail --silent -H \"Authorization: Bearer $(cat client-token)\" -o by-curl";
        site.until_done(here, &format!("{curl} http://{machine}:8000/v1/backup"));
        let by_curl = fs::read(site.path(here, "by-curl")).expect("a file");
        assert_eq!(Recovery::of_backup(&by_curl[..]).expect("a backup").source.keys, 1);
    }
    site.done(here, "mini-raft backup link");
    assert!(fs::read(&file).expect("a file").len() > 100_000 && site.path(here, "link").is_symlink());
}

#[test]
fn a_backup_that_is_ahead_of_the_cluster_or_damaged_is_kept() {
    let test = TestCluster::start(1, &[]);
    let read = |name| fs::read(test.path(name)).expect("a file");
    test.done(&["backup", "kv"]);
    test.put_many("key", 5);
    test.done(&["backup", "kv"]);
    let good = read("kv");

    test.kill("node-0");
    test.wipe("node-0");
    test.spawn("node-0");
    test.leader();
    let output = test.run(&["backup", "kv", "--url", test.url("node-0").as_str()]);
    assert!(code(&output) == 0 && stderr(&output).contains("kept as kv.kept-1: it has 5 keys"), "{output:?}");
    assert_eq!(test.json(&["inspect", "kv"])["keys"], 0);

    test.done(&["backup", "kv"]);
    fs::write(test.path("kv"), &good[..40]).expect("a file");
    test.done(&["backup", "kv"]);
    assert_eq!(read("kv.kept-1"), good);
    assert_eq!(read("kv.kept-2"), good[..40]);
}

#[test]
fn the_backup_of_a_cluster_that_began_again_and_is_ahead_keeps_the_earlier_one() {
    let test = TestCluster::start(1, &[]);
    let url = test.url("node-0");
    let back_up = || test.done(&["backup", "kv", "--url", url.as_str()]);
    test.put("precious", "only copy");
    back_up();
    let earlier = fs::read(test.path("kv")).expect("a file");
    let saved = Recovery::of_backup(&earlier[..]).expect("a backup").source;
    assert!(saved.identity.is_some() && saved.identity == test.status("node-0").identity, "{saved:?}");

    test.kill("node-0");
    test.wipe("node-0");
    test.spawn("node-0");
    for _night in 0..2 {
        test.put_many("key", 10);
        back_up();
    }
    assert_eq!(fs::read(test.path("kv.kept-1")).expect("a file"), earlier);
    assert!(!test.path("kv.kept-2").exists());
}

#[test]
fn inspect_describes_a_whole_backup_and_fails_for_any_other_file() {
    let test = TestCluster::start(1, &[]);
    test.put("city", "Oslo");
    let saved = test.json(&["backup", "kv"]);
    let found = test.json(&["inspect", "kv"]);
    for field in ["cluster", "index", "keys"] {
        assert_eq!(found[field], saved[field], "{field}");
    }
    assert!(test.done(&["inspect", "kv"]).contains(&test.name()));

    let good = fs::read(test.path("kv")).expect("a file");
    let mut changed = good.clone();
    changed[good.len() / 2] ^= 1;
    for (bytes, expected) in [(&changed[..], 1), (&good[..good.len() - 1], 1), (b"", 1), (b"{}", 2)] {
        fs::write(test.path("bad"), bytes).expect("a file");
        let output = test.run(&["inspect", "bad"]);
        assert!(code(&output) == expected && !stdout(&output).contains("whole"), "{output:?}");
    }
}

/// Runs `mini-raft backup` against a leader that answers so, and checks that only the earlier backup is left. If the
/// leader hangs, the command is interrupted.
fn failed_backup(answer: Act) -> Output {
    let hangs = matches!(answer, Act::Hang);
    let (url, leader) = fake(vec![ok(r#"{"items":[]}"#), answer]).block_on();
    leader.is(r#"{"id":"node-0","role":"leader","term":3,"commit_index":9,"last_applied":9,"last_index":9}"#);
    let dir = tempfile::tempdir().expect("a directory");
    let file = dir.path().join("kv.backup");
    fs::write(&file, "mini-raft backup 1\nearlier").expect("a file");
    let mut command = mini_raft(&["backup", "--url", url.as_str()]);
    let mut child = command.arg(&file).launch();
    if hangs {
        until("the request", || leader.asked().len() == 2);
        child.signal(Signal::TERM);
    }
    let output = child.output();
    assert_eq!(fs::read_to_string(&file).expect("a file"), "mini-raft backup 1\nearlier");
    assert_eq!(fs::read_dir(dir.path()).expect("a directory").count(), 1, "no draft stays");
    output
}

#[test]
fn a_cut_stream_a_refusal_and_an_interruption_leave_the_earlier_backup() {
    for (answer, code, reason) in [
        (ok("mini-raft backup 1\n"), 3, "cut off"),
        (problem(403, "forbidden", "not_applied"), 2, "was not written"),
        (Act::Hang, 130, "interrupted"),
    ] {
        let output = failed_backup(answer);
        assert!(output.status.code() == Some(code) && stderr(&output).contains(reason), "{output:?}");
    }
}
